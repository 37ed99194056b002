package chart_test

import (
	"strings"
	"testing"

	monitoring "github.com/prometheus-operator/prometheus-operator/pkg/apis/monitoring/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/kubernetes/pkg/apis/batch"
	"k8s.io/kubernetes/pkg/apis/core"
	"k8s.io/kubernetes/pkg/apis/networking"
)

const everything = "testdata/values/everything.yaml"

// The Service selects the daemon's pod but not a sweep's, which has no port. The ServiceMonitor selects that Service.
func TestServiceMonitorScrapesOnlyDaemon(t *testing.T) {
	files := rendered(t, read(t, everything))
	pods := templates(t, read(t, everything))
	service := decode(t, files["service.yaml"]).(*core.Service)
	selector := labels.SelectorFromSet(service.Spec.Selector)
	if !selector.Matches(labels.Set(pods["deployment.yaml"].Labels)) {
		t.Error("the Service does not find the daemon")
	}
	if selector.Matches(labels.Set(pods["cronjob.yaml"].Labels)) {
		t.Error("the Service would send scrapes to a sweep")
	}
	if port := pods["deployment.yaml"].Spec.Containers[0].Ports[0]; service.Spec.Ports[0].TargetPort.StrVal != port.Name {
		t.Errorf("the Service leads to %s, and the container's port is %s", service.Spec.Ports[0].TargetPort.StrVal, port.Name)
	}

	monitor := decodeInto(t, files["servicemonitor.yaml"], &monitoring.ServiceMonitor{})
	found, err := metav1.LabelSelectorAsSelector(&monitor.Spec.Selector)
	if err != nil {
		t.Fatal(err)
	}
	if !found.Matches(labels.Set(service.Labels)) {
		t.Error("the ServiceMonitor does not find the Service")
	}
	endpoint := monitor.Spec.Endpoints[0]
	if endpoint.Port != service.Spec.Ports[0].Name || endpoint.Path != "/metrics" {
		t.Errorf("the ServiceMonitor asks %s%s", endpoint.Port, endpoint.Path)
	}
}

// The port is written in several places.
func TestPortIsConsistent(t *testing.T) {
	if listen := agentConfig(t, "")["listen"]; listen != ":9720" {
		t.Errorf("the agent listens on %v, which the pod's other parts don't reach", listen)
	}
	if port := deployment(t, "").Spec.Template.Spec.Containers[0].Ports[0].ContainerPort; port != 9720 {
		t.Errorf("the container's port is %d", port)
	}
	policy := decode(t, rendered(t, read(t, everything))["networkpolicy.yaml"]).(*networking.NetworkPolicy)
	if port := policy.Spec.Ingress[0].Ports[0].Port.IntValue(); port != 9720 {
		t.Errorf("the network policy opens %d", port)
	}
}

func TestNetworkPolicySelectsBothPods(t *testing.T) {
	policy := decode(t, rendered(t, read(t, everything))["networkpolicy.yaml"]).(*networking.NetworkPolicy)
	selector, err := metav1.LabelSelectorAsSelector(&policy.Spec.PodSelector)
	if err != nil {
		t.Fatal(err)
	}
	for name, pod := range templates(t, read(t, everything)) {
		if !selector.Matches(labels.Set(pod.Labels)) {
			t.Errorf("%s is outside of the network policy", name)
		}
	}
}

// Without a starting deadline, a CronJob makes up for a missed run however late that is. With another time zone, or with
// concurrent runs, it would also run at unexpected times.
func TestCronJobScheduleIsPredictable(t *testing.T) {
	spec := decode(t, rendered(t, "cronJob: {enabled: true}")["cronjob.yaml"]).(*batch.CronJob).Spec
	if spec.StartingDeadlineSeconds == nil || *spec.StartingDeadlineSeconds < 10 {
		t.Error("no starting deadline")
	}
	if spec.TimeZone == nil || *spec.TimeZone != "Etc/UTC" {
		t.Error("not in UTC")
	}
	if spec.ConcurrencyPolicy != batch.ForbidConcurrent {
		t.Error("two sweeps may run at once")
	}
	if limit := spec.JobTemplate.Spec.BackoffLimit; limit == nil || *limit != 0 {
		t.Error("a failed sweep is run again at once")
	}
}

func TestLongNameFitsTheCronJobAndRenamesNothingElse(t *testing.T) {
	name := strings.Repeat("a", 45) + "-bcde"
	files := rendered(t, "cronJob: {enabled: true}\nfullnameOverride: "+name)
	job := decode(t, files["cronjob.yaml"]).(*batch.CronJob).Name
	if len(job) > 52 || strings.Contains(job, "--") || !strings.Contains(files["NOTES.txt"], "cronjob/"+job+" ") {
		t.Errorf("the CronJob is %s, and the notes say:\n%s", job, files["NOTES.txt"])
	}
	if !strings.Contains(files["persistentvolumeclaim.yaml"], "name: "+name) {
		t.Errorf("the volume is renamed:\n%s", files["persistentvolumeclaim.yaml"])
	}
}

// A parent chart passes the value of its dependency's condition on.
func TestEnabledIsAccepted(t *testing.T) {
	if _, err := render(t, values(t, "enabled: true")); err != nil {
		t.Error(err)
	}
}

// The agent's service account token has Vault as its audience, so it is useless elsewhere.
func TestVaultTokenHasVaultAudience(t *testing.T) {
	for _, method := range []string{"kubernetes", "jwt", "approle"} {
		with := "vaultToken: {audience: vault-1}\nconfig: {vault: {auth: {method: " + method + ", role: r, secret_id_file: /s}}}"
		audience := ""
		for _, volume := range deployment(t, with).Spec.Template.Spec.Volumes {
			if volume.Name == "vault-token" {
				audience = volume.Projected.Sources[0].ServiceAccountToken.Audience
			}
		}

		if want := map[string]string{"kubernetes": "vault-1", "jwt": "vault-1"}[method]; audience != want {
			t.Errorf("%s: the token is for %q, and should be for %q", method, audience, want)
		}
	}
}

// The Vault role is bound to this service account and namespace, and the operator learns their names only from the notes.
func TestNotesNameServiceAccount(t *testing.T) {
	for _, with := range []string{"", "fullnameOverride: x", "serviceAccount: {name: mine}", "serviceAccount: {create: false, name: theirs}"} {
		want := "bound_service_account_names=" + deployment(t, with).Spec.Template.Spec.ServiceAccountName + " "
		if notes := rendered(t, with)["NOTES.txt"]; !strings.Contains(notes, want) || !strings.Contains(notes, "bound_service_account_namespaces=monitoring ") {
			t.Errorf("with %q the notes do not say %q:\n%s", with, want, notes)
		}
	}
}
