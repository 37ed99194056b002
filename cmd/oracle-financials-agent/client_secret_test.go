//go:build sim

package main

import (
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// TestCommandsWithClientSecret runs the commands for incidents and moves, with the operator's policy.
func TestCommandsWithClientSecret(t *testing.T) {
	t.Parallel()
	const client = "4f5a6b"
	synctest.Test(t, func(t *testing.T) {
		site := startSite(t, &logical.InmemStorage{})
		write := func(path string, data map[string]any) {
			t.Helper()
			_, err := site.Vault.Logical().WriteWithContext(t.Context(), siteMount+"/"+path, data)
			must(t, err)
		}
		store := func(secret string) {
			t.Helper()
			must(t, site.Pod.Domain.SetApplicationSecret(client, secret))
			write("integrations/ap", map[string]any{
				"server_url": site.URL, "client_id": client, "client_secret": secret, "token_url": site.DomainURL, "scope": site.Pod.Domain.FusionScope(),
			})
		}
		want := func(line string, code int, words string) {
			t.Helper()
			stdout, stderr, got := site.Agent(strings.Fields(line)...)
			output := strings.Join(strings.Fields(stdout+stderr), " ")
			if got != code || !strings.Contains(output, words) || strings.Contains(output, "the signer") {
				t.Errorf("%s: exit code %d, want %d with %q and no signer:\n%s", line, got, code, words, stdout+stderr)
			}
		}

		must(t, site.Pod.Domain.AddApplication(oraclesim.Application{ID: client}))
		must(t, site.Pod.AddUser(oraclesim.User{Name: client, Password: "Unknown-Horse-4"}))
		write("config", map[string]any{"allowed_hosts": "localhost,127.0.0.1"})
		store("idcscs-first")
		site.Pass(time.Hour)
		before := " --yes --before " + time.Now().UTC().Format(time.RFC3339)
		site.Pass(time.Minute)

		want("status ap", 0, "from a client secret")
		want("rotate --all --yes", 0, "does not regenerate")
		want("rotate a* --yes --before now", 0, "does not regenerate")
		want("rotate ap --yes --before now", 2, "does not regenerate")
		want("rotate "+siteMount+"/AP --dry-run", 2, "does not regenerate")
		want("retire --all --yes --invalidate", 0, "the client secret stays")
		want("set --all signer=fin", 0, "nothing was set")
		want("set --all client_secret=x", 3, "client_secret=@FILE")

		want("replace --all"+before, 2, "regenerate it in the identity domain")
		want("recover --pod "+site.URL+before, 0, "")
		store("idcscs-second")
		want("replace --all"+before, 0, "has worked")

		// The engine still has a valid token, which shows nothing while the domain issues none.
		for _, status := range []int{http.StatusServiceUnavailable, http.StatusTooManyRequests} {
			site.Pass(time.Minute)
			must(t, site.Pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: status, RetryAfter: "60", Domain: true}))
			want("check ap", 3, "identity domain")
			want("recover --pod "+site.URL+" --yes --before now", 2, "verified: the check had no result")
			site.Pod.ClearFaults()
			site.Pass(time.Minute)
			want("check ap", 0, "")
		}

		// A refresh removes the user.
		must(t, site.Pod.RemoveUser(client))
		want("recover --pod "+site.URL+before, 2, "active user")
		must(t, site.Pod.AddUser(oraclesim.User{Name: client, Password: "Unknown-Horse-4"}))
		want("recover --pod "+site.URL+before, 0, "")

		// The command cannot replace a directory's secret either. No reader has received that, so it is only named.
		must(t, site.Pod.Domain.AddClient(oraclesim.Client{ID: "admin", Secret: "idcscs-admin"}))
		write("directories/idm", map[string]any{
			"type": "identity_domain", "url": site.DomainURL, "client_id": "admin", "client_secret": "idcscs-admin",
			"allowed_usernames": "API_*", "allowed_server_hosts": "localhost",
		})
		want("replace --all"+before, 0, "directories/idm")

		want("export --dry-run --pod "+site.URL, 0, "0 compliant, 0 not compliant, 2 unknown")
		want("export --dry-run --pod other.example.com", 3, "--pod matches none")

		write("moves/pod", map[string]any{"server_url": site.URL, "new_server_url": site.NewURL})
		want("move pod --yes", 0, "")
		want("status ap", 0, newAddress)
	})
}
