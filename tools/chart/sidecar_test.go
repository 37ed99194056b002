package chart_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/kubernetes/pkg/apis/apps"
	"k8s.io/kubernetes/pkg/apis/core"
	"sigs.k8s.io/yaml"
)

const sidecarFile = deploy + "/kubernetes/proxy-sidecar.yaml"

// An API server accepts the example, the agent accepts its configuration, and only the pod itself can reach the proxy.
func TestKubernetesAcceptsTheProxyBesideAnApplication(t *testing.T) {
	var kinds []string
	for _, text := range strings.Split(read(t, sidecarFile), "\n---\n") {
		object := decode(t, text)
		for _, fault := range faults(t, object) {
			t.Error(fault)
		}

		switch o := object.(type) {
		case *core.ConfigMap:
			kinds = append(kinds, "configuration")
			var config any
			if err := yaml.UnmarshalStrict([]byte(o.Data["agent.yaml"]), &config); err != nil {
				t.Fatal(err)
			}
			if err := agentSchema(t).Validate(config); err != nil {
				t.Error(err)
			}

		case *apps.Deployment:
			kinds = append(kinds, "pod")
			proxy := o.Spec.Template.Spec.InitContainers[0]
			if proxy.RestartPolicy == nil || *proxy.RestartPolicy != core.ContainerRestartPolicyAlways {
				t.Error("the proxy ends before the application starts")
			}
			if strings.Contains(strings.Join(proxy.Args, " "), "listen") || len(proxy.Ports) > 0 {
				t.Error("others than the pod reach the proxy")
			}
		}
	}

	if diff := cmp.Diff([]string{"configuration", "pod"}, kinds); diff != "" {
		t.Error(diff)
	}
}
