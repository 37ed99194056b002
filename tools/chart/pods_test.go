package chart_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"helm.sh/helm/v3/pkg/chartutil"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/kubernetes/pkg/apis/apps"
	"k8s.io/kubernetes/pkg/apis/batch"
	"k8s.io/kubernetes/pkg/apis/core"
	corev1conversion "k8s.io/kubernetes/pkg/apis/core/v1"
	podsecurity "k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/policy"
	"sigs.k8s.io/yaml"
)

// templates returns the pod templates for the given values, by file name.
func templates(t *testing.T, with string) map[string]core.PodTemplateSpec {
	t.Helper()
	found := map[string]core.PodTemplateSpec{}
	for name, text := range rendered(t, with) {
		if name == "NOTES.txt" {
			continue
		}

		switch object := decode(t, text).(type) {
		case *apps.Deployment:
			found[name] = object.Spec.Template
		case *batch.CronJob:
			found[name] = object.Spec.JobTemplate.Spec.Template
		}
	}

	if len(found) == 0 {
		t.Fatal("no pod")
	}
	return found
}

func pods(t *testing.T, with string) map[string]core.PodSpec {
	t.Helper()
	specs := map[string]core.PodSpec{}
	for name, template := range templates(t, with) {
		specs[name] = template.Spec
	}
	return specs
}

func deployment(t *testing.T, with string) *apps.Deployment {
	t.Helper()
	return decode(t, rendered(t, with)["deployment.yaml"]).(*apps.Deployment)
}

// wantRestricted checks a pod against the strictest Pod Security Standard, with the code that enforces it.
func wantRestricted(t *testing.T, what string, meta *metav1.ObjectMeta, pod *corev1.PodSpec) {
	t.Helper()
	evaluator, err := policy.NewEvaluator(policy.DefaultChecks(), nil)
	if err != nil {
		t.Fatal(err)
	}

	restricted := podsecurity.LevelVersion{Level: podsecurity.LevelRestricted, Version: podsecurity.LatestVersion()}
	for _, result := range evaluator.EvaluatePod(restricted, meta, pod) {
		if !result.Allowed {
			t.Errorf("%s: %s: %s", what, result.ForbiddenReason, result.ForbiddenDetail)
		}
	}
}

// A namespace may enforce the strictest Pod Security Standard.
func TestPodsFitTheRestrictedPodSecurityStandard(t *testing.T) {
	for _, file := range valueFiles(t) {
		for name, template := range templates(t, read(t, file)) {
			var pod corev1.PodSpec
			if err := corev1conversion.Convert_core_PodSpec_To_v1_PodSpec(&template.Spec, &pod, nil); err != nil {
				t.Fatal(err)
			}

			wantRestricted(t, file+": "+name, &template.ObjectMeta, &pod)
		}
	}
}

// Vault's pod may have its security settings only on its own container, so the init container can inherit none.
func TestPluginInitContainerFitsTheRestrictedStandardAlone(t *testing.T) {
	const file = deploy + "/kubernetes/vault-values.yaml"
	var vault struct {
		Server struct {
			InitContainers []corev1.Container `json:"extraInitContainers"`
		} `json:"server"`
	}
	if err := yaml.Unmarshal([]byte(read(t, file)), &vault); err != nil {
		t.Fatal(err)
	}
	if len(vault.Server.InitContainers) == 0 {
		t.Fatalf("%s has no init container, want one", file)
	}

	wantRestricted(t, file, &metav1.ObjectMeta{}, &corev1.PodSpec{InitContainers: vault.Server.InitContainers})
}

// OpenShift refuses a pod that names a user outside of its namespace's range.
func TestUserIDIsOmittedOnOpenShift(t *testing.T) {
	openShift := chartutil.DefaultCapabilities.Copy()
	openShift.APIVersions = append(openShift.APIVersions, "security.openshift.io/v1")

	for _, row := range []struct {
		with    string
		cluster *chartutil.Capabilities
		fixed   bool
	}{
		{"", chartutil.DefaultCapabilities, true},
		{"fixedUser: null", chartutil.DefaultCapabilities, true}, // values of an older chart
		{"fixedUser: false", chartutil.DefaultCapabilities, false},
		{"", openShift, false},
		{"fixedUser: true", openShift, true},
	} {
		files, err := renderOn(t, values(t, row.with+"\ncronJob: {enabled: true}"), row.cluster)
		if err != nil {
			t.Fatal(err)
		}

		for _, name := range []string{"deployment.yaml", "cronjob.yaml"} {
			text := files["oracle-financials-agent/templates/"+name]
			for _, number := range []string{"runAsUser: 65532", "runAsGroup: 65532", "fsGroup: 65532"} {
				if strings.Contains(text, number) != row.fixed {
					t.Errorf("%s with %q has %s: %t", name, row.with, number, !row.fixed)
				}
			}
			if !strings.Contains(text, "runAsNonRoot: true") {
				t.Errorf("%s with %q may run as root", name, row.with)
			}
		}
	}
}

// The chart promises these restrictions in addition to the standard.
func TestPodsAreReadOnlyAndHaveNoClusterToken(t *testing.T) {
	for _, file := range valueFiles(t) {
		for name, pod := range pods(t, read(t, file)) {
			if readOnly := pod.Containers[0].SecurityContext.ReadOnlyRootFilesystem; readOnly == nil || !*readOnly {
				t.Errorf("%s: %s: the root file system can be written", file, name)
			}
			if token := pod.AutomountServiceAccountToken; token == nil || *token {
				t.Errorf("%s: %s: a token for the cluster is mounted", file, name)
			}
			for _, mount := range pod.Containers[0].VolumeMounts {
				if !mount.ReadOnly && mount.MountPath != "/var/lib/oracle-financials-agent" {
					t.Errorf("%s: %s: %s can be written", file, name, mount.MountPath)
				}
			}
		}
	}
}

func TestOnlyOneDaemonRuns(t *testing.T) {
	for _, file := range valueFiles(t) {
		if rendered(t, read(t, file))["deployment.yaml"] == "" {
			continue
		}
		spec := deployment(t, read(t, file)).Spec
		if spec.Replicas != 1 || spec.Strategy.Type != apps.RecreateDeploymentStrategyType {
			t.Errorf("%s: %d replicas, %s: two would write one volume", file, spec.Replicas, spec.Strategy.Type)
		}
	}
}

// The paths are the agent's aliases for Kubernetes of /-/healthy and /-/ready.
func TestProbesAskForHealthAndReadiness(t *testing.T) {
	for with, want := range map[string]core.HTTPGetAction{
		"":                     {Scheme: core.URISchemeHTTP},
		"web: {scheme: HTTPS}": {Scheme: core.URISchemeHTTPS},
	} {
		container := deployment(t, with).Spec.Template.Spec.Containers[0]
		want.Port = intstr.FromString("http")
		want.Path = "/healthz"
		if diff := cmp.Diff(&want, container.LivenessProbe.HTTPGet); diff != "" {
			t.Errorf("liveness with %q:\n%s", with, diff)
		}

		want.Path = "/readyz"
		if diff := cmp.Diff(&want, container.ReadinessProbe.HTTPGet); diff != "" {
			t.Errorf("readiness with %q:\n%s", with, diff)
		}
	}

	tcp := deployment(t, "web: {probe: TCP, configSecret: x}").Spec.Template.Spec.Containers[0]
	if tcp.LivenessProbe.TCPSocket == nil || tcp.ReadinessProbe.TCPSocket == nil {
		t.Error("with probe TCP the probes still ask by HTTP, which sends no client certificate")
	}
}

func TestConfigChangeReplacesPod(t *testing.T) {
	checksum := func(with string) string {
		return deployment(t, with).Spec.Template.Annotations["checksum/config"]
	}
	before := checksum("")
	if before == "" {
		t.Fatal("no checksum")
	}
	if checksum("config: {interval: 5m}") == before {
		t.Error("another configuration has the same checksum, so the pod would keep the old one")
	}
	if checksum("service: {port: 80}") != before {
		t.Error("the checksum changes with what is no configuration, so the agent would be restarted for nothing")
	}
}

func TestStateIsPersistentByDefault(t *testing.T) {
	for with, want := range map[string]string{
		"":                                   "fusion-oracle-financials-agent",
		"persistence: {existingClaim: mine}": "mine",
		"persistence: {enabled: false}":      "",
	} {
		got := ""
		for _, volume := range deployment(t, with).Spec.Template.Spec.Volumes {
			if volume.Name == "state" && volume.PersistentVolumeClaim != nil {
				got = volume.PersistentVolumeClaim.ClaimName
			}
		}

		if got != want {
			t.Errorf("with %q the claim is %q, and should be %q", with, got, want)
		}

		_, made := rendered(t, with)["persistentvolumeclaim.yaml"]
		if made != (with == "") {
			t.Errorf("with %q a claim is made: %t", with, made)
		}
	}
}

// The pods run the commands run and sweep, with the file from the ConfigMap.
func TestPodsStartTheDaemonAndASweep(t *testing.T) {
	for name, command := range map[string][]string{"deployment.yaml": {"run"}, "cronjob.yaml": {"sweep", "--fail-before-expiry"}} {
		want := slices.Concat(command, []string{"--config=/etc/oracle-financials-agent/config/config.yaml"})
		if got := pods(t, "cronJob: {enabled: true}")[name].Containers[0].Args; !slices.Equal(got, want) {
			t.Errorf("%s starts %q, and should start %q", name, got, want)
		}
	}
}

// If the Deployment selected a sweep's pod, it would count that pod as the daemon.
func TestDeploymentDoesNotSelectSweepPods(t *testing.T) {
	selector, err := metav1.LabelSelectorAsSelector(deployment(t, "").Spec.Selector)
	if err != nil {
		t.Fatal(err)
	}
	for name, pod := range templates(t, "cronJob: {enabled: true}") {
		if got, want := selector.Matches(labels.Set(pod.Labels)), name == "deployment.yaml"; got != want {
			t.Errorf("the Deployment selects the pod of %s: %t", name, got)
		}
	}
}
