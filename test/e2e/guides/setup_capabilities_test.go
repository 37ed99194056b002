//go:build e2e

package guides_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// setupPolicy returns the policy that the setup page writes for a token other than root.
func setupPolicy(u *setupUser) string {
	u.t.Helper()
	u.follow(section(u.t, readSteps(u.t, setupPage, installer), "Without a root token"))
	return u.run(installer, "vault policy read oracle-financials-setup")
}

// grant makes policy the text of the role "setup".
func (u *setupUser) grant(policy string) {
	e2etest.MustDo(u.t, u.vault.Client().Sys().PutPolicyWithContext(u.t.Context(), "oracle-financials-setup", policy))
}

// grantWhatLacks gives the role "setup" exactly the capabilities that a refusal names.
func (u *setupUser) grantWhatLacks(refusal string) {
	var policy strings.Builder
	for _, found := range regexp.MustCompile(`(?:lacks|;) ([a-z ]+) on ([^;:]+)`).FindAllStringSubmatch(refusal, -1) {
		fmt.Fprintf(&policy, "path %q { capabilities = [\"%s\"] }\n", found[2], strings.ReplaceAll(found[1], " and ", `", "`))
	}
	u.grant(policy.String())
}

func TestSetupNamesEachMissingCapability(t *testing.T) {
	t.Parallel()
	u := newSetupUser(t, vaultdev.StartDev)
	policy := setupPolicy(u)

	// An empty mount has no entries to read.
	needed, _, _ := strings.Cut(policy, `, "read"]`+"\n}\n\n"+`path "oracle-financials/moves`)
	capabilities := regexp.MustCompile(`"(read|create|update|sudo)"`).FindAllStringIndex(needed, -1)
	if len(capabilities) < 19 {
		t.Fatalf("the policy lists %d capabilities, want at least 19", len(capabilities))
	}

	u.grant(policy)
	u.wantNoChange(func() {
		for _, at := range capabilities {
			u.grant(policy[:at[0]] + `"list"` + policy[at[1]:])
			u.wantRefusal("setup", "", "lacks "+strings.Trim(policy[at[0]:at[1]], `"`)+" on ")
		}
	})
}

// A token that gets exactly what the first refusal names can finish, whether the mount exists or not.
func TestSetupNamesAllMissingCapabilitiesAtOnce(t *testing.T) {
	t.Parallel()
	u := newSetupUser(t, vaultdev.StartDev)

	for _, flags := range []string{"", "--mount erp-test --user INT_AP", "--user INT_AR --name ar"} {
		u.grant("# nothing")
		refusal, _ := u.shell(t.Context(), "setup", u.command+flags).CombinedOutput()
		u.wantIn(string(refusal), "policy setup --mount ")

		u.grantWhatLacks(string(refusal))
		u.run("setup", u.command+flags)
	}
}

func TestSetupNeedsLessForExistingMount(t *testing.T) {
	t.Parallel()
	u := newSetupUser(t, vaultdev.StartDev)
	u.install()
	_, withoutPlugins, _ := strings.Cut(setupPolicy(u), "# Only if the agent has no login yet.")
	u.grant(withoutPlugins)
	u.run("setup", u.command)

	u.handOutPolicies()
	u.wantIn(u.run("operator", u.command+"--user INT_AP"), "INT_AP works")
	u.wantNoChange(func() {
		u.wantRefusal("operator", "--pod "+atHost(u.oracle.URL(), "127.0.0.1"), "lacks update on oracle-financials/config")
	})
}

// With the page's policy, setup is killed whenever Vault has carried out a write for the first time, and before the reply arrives.
func TestSetupContinuesAfterEachLostReply(t *testing.T) {
	t.Parallel()
	u := newSetupUser(t, vaultdev.StartDev)
	setupPolicy(u)
	target, err := url.Parse(u.vault.Address())
	e2etest.MustDo(t, err)

	var mu sync.Mutex
	var kill context.CancelFunc
	writes := map[string]int{}
	gateway := httputil.NewSingleHostReverseProxy(target)
	gateway.ModifyResponse = func(response *http.Response) error {
		request := response.Request
		if request.Method == http.MethodGet || strings.HasSuffix(request.URL.Path, "-self") {
			return nil
		}

		mu.Lock()
		defer mu.Unlock()
		if writes[request.URL.Path]++; writes[request.URL.Path] == 1 {
			kill()
			<-request.Context().Done()
		}
		return nil
	}
	server := httptest.NewServer(gateway)
	defer server.Close()

	for kills := 0; ; kills++ {
		ctx, cancel := context.WithCancel(t.Context())
		mu.Lock()
		kill = cancel
		mu.Unlock()

		output, err := u.shell(ctx, "setup", "exec "+u.command+"--address "+server.URL).CombinedOutput()
		t.Logf("%s", output)
		killed := ctx.Err() != nil
		cancel()
		if killed {
			continue
		}
		if err != nil || kills < 8 {
			t.Fatalf("setup has ended with %v after %d kills, want success after at least 8", err, kills)
		}
		break
	}

	u.wantIn(u.run(anonymous, "oracle-financials-agent status --config agent.yaml"), "localhost-gl")
	for path, n := range writes {
		if n > 1 && !regexp.MustCompile(`/(secret-id|lookup|login|sweep)$`).MatchString(path) {
			t.Errorf("%s was written %d times, want once", path, n)
		}
	}
	if n := len(u.inbox()); n != 1 {
		t.Errorf("got %d test mails, want 1", n)
	}
}
