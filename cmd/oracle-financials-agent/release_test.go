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

func TestReleaseSendsAReplacedPasswordOnlyIfItIsNamedAlone(t *testing.T) {
	t.Parallel()
	const password = "Correct-Horse-9"
	synctest.Test(t, func(t *testing.T) {
		site := startSite(t, &logical.InmemStorage{})
		write := func(path string, data map[string]any) {
			t.Helper()
			_, err := site.Vault.Logical().WriteWithContext(t.Context(), siteMount+"/"+path, data)
			must(t, err)
		}
		want := func(line string, wantCode, wantLogins int) {
			t.Helper()
			site.Pod.ResetLogs()
			stdout, stderr, code := site.Agent(strings.Fields(line)...)
			if logins := len(site.Pod.Logins("gl")); code != wantCode || logins != wantLogins {
				t.Errorf("%s: exit code %d and %d logins of gl, want %d and %d:\n%s", line, code, logins, wantCode, wantLogins, stdout+stderr)
			}
		}

		must(t, site.Pod.Domain.AddClient(oraclesim.Client{ID: "client", Secret: password}))
		write("config", map[string]any{"allowed_hosts": "localhost"})
		write("directories/d", map[string]any{
			"type": "identity_domain", "url": site.DomainURL, "client_id": "client", "client_secret": password,
			"allowed_usernames": "gl,ap", "allowed_server_hosts": "localhost",
		})
		for _, name := range []string{"gl", "ap"} {
			must(t, site.Pod.AddUser(oraclesim.User{Name: name, Password: password}))
			write("integrations/"+name, map[string]any{"server_url": site.URL, "username": name, "password": password, "directory": "d"})
		}
		site.Pass(10 * time.Minute)
		must(t, site.Pod.SetPassword("gl", "Other-Horse-3"))
		write("check/gl", nil)
		must(t, site.Pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusUnauthorized, User: "ap", Count: 1}))
		write("check/ap", nil)

		want("release --pod "+site.URL, 1, 0) // both are held
		want("release --pod "+site.URL, 1, 0) // only gl is held
		want("release gl", 2, 1)
	})
}
