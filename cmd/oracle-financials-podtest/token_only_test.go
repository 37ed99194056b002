package main

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// startTokenOnly starts a pod for a run that has no password, only tokens and a client of the domain.
func startTokenOnly(t *testing.T, switches oraclesim.Switches) pod {
	t.Helper()
	p := start(t, switches)
	for _, name := range []string{"PASSWORD", "DIRECTORY_USERNAME", "DIRECTORY_PASSWORD_FILE"} {
		delete(p.env, name)
	}
	return p
}

// A run without a password sends none, and leaves only the checks untested that need one. It does not matter whether the pod still
// accepts passwords.
func TestTokenOnlyRunSendsNoPassword(t *testing.T) {
	t.Parallel()
	for _, ended := range []bool{false, true} {
		t.Run(fmt.Sprintf("password logins ended %t", ended), func(t *testing.T) {
			t.Parallel()
			p := startTokenOnly(t, oraclesim.Switches{PasswordLoginsEnded: ended})
			got := p.run(t)
			if got.code != exitAgrees || got.complaints != "" {
				t.Errorf("exit code %d, complaints %q:\n%s", got.code, got.complaints, got.shown)
			}
			want := "scim-user scim-form scim-schemas scim-engine domain-store own-scim refused-login domain-counts " + changing
			if left := strings.Join(got.marked("untested"), " "); left != want {
				t.Errorf("untested are %q, want %q\n%s", left, want, got.shown)
			}
			if n := strings.Count(got.written, "not asked: needs a password of the user (--password-file)"); n != 3+len(strings.Fields(changing)) {
				t.Errorf("%d rows name the missing password:\n%s", n, got.written)
			}
			p.wantNoPassword(t)
			wantNoSecrets(t, got, user, nobody, clientID, "localhost")
		})
	}
}

// wantNoPassword checks that no request to the pod or its domain had a password, except for the client's secret.
func (p pod) wantNoPassword(t *testing.T) {
	t.Helper()
	for _, r := range p.sim.Pod().Requests() {
		if r.HadPassword && (!r.Domain || r.User != clientID) {
			t.Errorf("%s %s carries a password of %s", r.Method, r.Path, r.User)
		}
	}
}

// If no expired token is given, the run may risk a refusal of the user's own token by SCIM.
func TestTokenOnlyRunQueriesSCIM(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		refuses bool
		verdict string
		code    int
	}{{false, "agrees", exitAgrees}, {true, "untested", exitEnded}} {
		p := startTokenOnly(t, oraclesim.Switches{ScimWithoutPrivilege401: test.refuses})
		delete(p.env, "ENDED_TOKEN_FILE")
		if got := p.run(t); got.verdicts()["own-scim"] != test.verdict || got.code != test.code {
			t.Errorf("SCIM refuses: %t, own-scim is %q, exit code %d\n%s", test.refuses, got.verdicts()["own-scim"], got.code, got.shown)
		}
	}
}

// A wrong setting gets a one-line error, and an expired token is not sent.
func TestTokenOnlyRunRejectsBadSettings(t *testing.T) {
	t.Parallel()
	ended := "e30." + base64.RawURLEncoding.EncodeToString([]byte(`{"sub":"`+user+`","exp":1700000000}`)) + ".e30"
	for name, test := range map[string]struct {
		env  map[string]string
		want string
	}{
		"neither":         {given("PASSWORD", ""), "give --password-file (or --token-file"},
		"no user":         {given("PASSWORD", "", "TOKEN", ended, "USERNAME", ""), "give --username; "},
		"of another user": {given("PASSWORD", "", "TOKEN", ended, "USERNAME", nobody), "TOKEN must be one of the user in ORACLE_FINANCIALS_USERNAME"},
		"has ended":       {given("PASSWORD", "", "TOKEN", ended), "ORACLE_FINANCIALS_TOKEN has ended"},
	} {
		got := runWith(t, test.env)
		if got.code != exitUsage || !strings.Contains(got.complaints, test.want) || strings.Count(got.complaints, "\n") != 1 {
			t.Errorf("%s: exit code %d, %q, want %q", name, got.code, got.complaints, test.want)
		}
	}
}
