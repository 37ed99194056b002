//go:build e2e

package consumers_test

import (
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	yaml "go.yaml.in/yaml/v3"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// manifest holds the fields of a Kubernetes manifest that name what a consumer reads from Vault.
type manifest struct {
	Kind string `yaml:"kind"`
	Spec struct {
		Type             string `yaml:"type"`
		Mount            string `yaml:"mount"`
		Path             string `yaml:"path"`
		AllowStaticCreds bool   `yaml:"allowStaticCreds"`
		Provider         any    `yaml:"provider"`
		Data             []any  `yaml:"data"`
		DataFrom         []struct {
			Extract struct {
				Key string `yaml:"key"`
			} `yaml:"extract"`
		} `yaml:"dataFrom"`
		Target struct {
			Template struct {
				Data map[string]string `yaml:"data"`
			} `yaml:"template"`
		} `yaml:"target"`
		Parameters struct {
			Objects string `yaml:"objects"`
		} `yaml:"parameters"`
	} `yaml:"spec"`
}

func exampleManifest(t *testing.T, path string) (made manifest) {
	t.Helper()
	e2etest.MustDo(t, yaml.Unmarshal(e2etest.ReadAll(t, filepath.Join("..", "..", "..", "docs", "examples", path)), &made))
	return made
}

// The paths and fields in the manifests of docs/examples can be read with the application's policy. Each manifest takes the whole
// credential from one read, because a rotation may happen between two.
func TestManifestsReadExistingFields(t *testing.T) {
	t.Parallel()
	m, pod := e2etest.NewMount(t, e2etest.SharedVault(t), ""), e2etest.StartRotatingPod(t, oraclesim.Switches{})
	m.AddRotating(pod, "gl", e2etest.AsPair)
	m.Write("policies/monthly", e2etest.Fields{"rotation_period": "30d"}).Want(http.StatusNoContent)
	application := m.WithPolicy(e2etest.ApplicationPolicy)
	served := func(mountPath, path string) map[string]any {
		t.Helper()
		below, found := strings.CutPrefix(mountPath+"/"+path, "oracle-financials/")
		if !found {
			t.Fatalf("%s/%s is not on the mount of the examples", mountPath, path)
		}
		return application.Read(strings.Replace(below, "gl-prod", "gl", 1)).Want(http.StatusOK).Data
	}

	unscheduled := exampleManifest(t, "vault-secrets-operator/unscheduled.yaml")
	plain := served(unscheduled.Spec.Mount, unscheduled.Spec.Path)
	if unscheduled.Kind != "VaultStaticSecret" {
		t.Errorf("unscheduled.yaml: kind = %q, want VaultStaticSecret", unscheduled.Kind)
	}
	if unscheduled.Spec.Type != "kv-v1" {
		t.Errorf("unscheduled.yaml: type = %q, want kv-v1", unscheduled.Spec.Type)
	}
	if plain["oracle-financials-password"] == nil {
		t.Errorf("unscheduled.yaml: %s serves no oracle-financials-password, want one", unscheduled.Spec.Path)
	}
	if ttl := plain["ttl"]; ttl != nil {
		t.Errorf("unscheduled.yaml: %s serves the ttl %v, want none", unscheduled.Spec.Path, ttl)
	}

	m.Patch("integrations/gl", e2etest.Fields{"policy": "monthly"}).Want(http.StatusOK)
	scheduled := exampleManifest(t, "vault-secrets-operator/scheduled.yaml")
	planned := served(scheduled.Spec.Mount, scheduled.Spec.Path)
	if scheduled.Kind != "VaultDynamicSecret" {
		t.Errorf("scheduled.yaml: kind = %q, want VaultDynamicSecret", scheduled.Kind)
	}
	if !scheduled.Spec.AllowStaticCreds {
		t.Error("scheduled.yaml: allowStaticCreds = false, want true")
	}
	for _, field := range []string{"ttl", "rotation_period"} {
		if planned[field] == nil {
			t.Errorf("scheduled.yaml: %s serves no %s, want one", scheduled.Spec.Path, field)
		}
	}

	store := exampleManifest(t, "external-secrets/secretstore.yaml")
	external := exampleManifest(t, "external-secrets/externalsecret.yaml")
	vault, _ := store.Spec.Provider.(map[string]any)["vault"].(map[string]any)
	if vault["version"] != "v1" || len(external.Spec.DataFrom) != 1 || len(external.Spec.Data) != 0 {
		t.Fatalf("External Secrets is told to read %+v from %v", external, vault)
	}
	extracted := served(vault["path"].(string), external.Spec.DataFrom[0].Extract.Key)
	named := regexp.MustCompile(`index \. "([^"]+)"`)
	for key, template := range external.Spec.Target.Template.Data {
		if found := named.FindStringSubmatch(template); found == nil || extracted[found[1]] == nil {
			t.Errorf("the template of %s is %s, of which nothing is served", key, template)
		}
	}

	var objects []map[string]string
	e2etest.MustDo(t, yaml.Unmarshal([]byte(exampleManifest(t, "csi/secretproviderclass.yaml").Spec.Parameters.Objects), &objects))
	for _, o := range objects {
		mountPath, path, _ := strings.Cut(o["secretPath"], "/")
		if served(mountPath, path)[o["secretKey"]] == nil || o["secretPath"] != objects[0]["secretPath"] || o["secretKey"] == "ttl" {
			t.Errorf("the CSI provider is told to read %v", o)
		}
	}
	if len(objects) == 0 {
		t.Error("the CSI provider is told to read nothing")
	}
}
