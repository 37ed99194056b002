package oracle_test

import (
	"net/http"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestFiltersOwn401IsNoRefusal(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		challenges []string
		named      string // "" if the answer is Oracle's
	}{
		"NTLM":                     {[]string{"NTLM"}, "NTLM"},
		"two lines":                {[]string{"Negotiate", "NTLM"}, "NTLM or Negotiate"},
		"parameters":               {[]string{`Digest realm="a, Basic b", qop="auth"`}, "Digest"},
		"Oracle":                   {[]string{`Basic realm="owsm", Bearer, oit`}, ""},
		"a gateway adds its own":   {[]string{"Negotiate", `Basic realm="owsm"`}, ""},
		"no challenge":             {nil, ""},
		"a scheme that is unknown": {[]string{"OAM-Auth"}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := startServer(t, func(w http.ResponseWriter, _ *http.Request) {
				w.Header()["Www-Authenticate"] = tt.challenges
				w.WriteHeader(http.StatusUnauthorized)
			})
			client, login := newClient(t), oracle.Login{Username: "API", Password: secret.New("Some-Horse-1")}
			found := client.Survey(within(t, patience), p.endpoint, login, []oracle.ModuleProbes{oracle.ProbesFor(oracle.GeneralLedger, "")})
			want, pinged := oracle.LoginRefused, oracle.Answered
			if tt.named != "" { // the login stays charged, and the failed ping keeps the next one back
				want, pinged = oracle.LoginUnanswered, oracle.Unanswered
			}

			if found.Login != want || !strings.Contains(found.Cause.Detail, tt.named) || p.logins() != 1 {
				t.Errorf("got %+v after %d logins", found, p.logins())
			}
			if ping := client.Ping(within(t, patience), p.endpoint); ping.Delivery != pinged {
				t.Errorf("the ping got %+v", ping)
			}
		})
	}
}
