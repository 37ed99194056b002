package policies_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/deploy/policies"
)

func paths(text string) (all []string) {
	for _, found := range regexp.MustCompile(`(?m)^path "(.*)" \{$`).FindAllStringSubmatch(text, -1) {
		all = append(all, found[1])
	}
	return all
}

// No path of a policy is left at the shipped mount or integration, which may be production's.
func TestEveryPathIsAdapted(t *testing.T) {
	t.Parallel()
	for _, policy := range policies.All() {
		if policy == policies.Setup {
			continue // it also has paths of Vault itself
		}

		shipped, err := os.ReadFile(string(policy) + ".hcl")
		if err != nil {
			t.Fatal(err)
		}

		got := paths(policy.ForIntegration("team/erp", "ap"))
		if policy == policies.Import {
			got = paths(policies.ImportFrom("team/erp", "users"))
		}

		if want := strings.Count(string(shipped), `path "`); len(got) != want || want == 0 {
			t.Errorf("%s has %d paths, want %d", policy, len(got), want)
		}
		for _, path := range got {
			if !strings.HasPrefix(path, "team/erp/") || strings.Contains(path, "oracle") || strings.HasSuffix(path, "/ap") != policy.NeedsIntegration() {
				t.Errorf("%s has the path %s", policy, path)
			}
		}
	}
}

func TestSetupPolicyNamesOnlyItsMountAndRole(t *testing.T) {
	t.Parallel()
	got := paths(policies.SetupOf("team/erp", "erp-agent"))

	for _, want := range []string{"sys/mounts/team/erp", "sys/policies/acl/erp-agent", "auth/approle/role/erp-agent/secret-id", "team/erp/config"} {
		if !slices.Contains(got, want) {
			t.Errorf("got the paths %q, want %s among them", got, want)
		}
	}
	for _, path := range got {
		if strings.Contains(path, "oracle") && path != "sys/plugins/catalog/secret/vault-plugin-secrets-oracle-financials" {
			t.Errorf("the path %s still has a shipped name", path)
		}
	}
}

func TestNamesStayText(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ text, want string }{
		{policies.Agent.ForMounts("erp", `a"b\`), `a\"b\\/report`},
		{policies.Proxy.ForIntegration("erp/gl-prod", "oracle-financials"), "erp/gl-prod/token/oracle-financials"},
		{policies.ImportFrom("oracle", `secret/"x`), `oracle/data/secret/\"x/*`},
	} {
		if got := paths(c.text); !slices.Contains(got, c.want) {
			t.Errorf("got the paths %q, want %s among them", got, c.want)
		}
	}
}
