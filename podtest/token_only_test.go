package podtest

import (
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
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
			if got.err != nil {
				t.Errorf("error %v:\n%s", got.err, got.shown)
			}

			want := "scim-user scim-form scim-schemas scim-engine domain-store own-scim refused-login domain-counts " + changing
			if left := strings.Join(got.marked("untested"), " "); left != want {
				t.Errorf("untested are %q, want %q\n%s", left, want, got.shown)
			}
			n := strings.Count(got.written, "not asked: needs a password of the user (--password-file)")
			if n != 2+len(strings.Fields(changing)) {
				t.Errorf("%d rows name the missing password:\n%s", n, got.written)
			}
			p.wantNoPassword(t)
			wantNoSecrets(t, got, user, nobody, clientID, "localhost")
		})
	}
}

// wantNoPassword checks that no request to the pod or its domain had a password, except for the clients' secrets.
func (p pod) wantNoPassword(t *testing.T) {
	t.Helper()
	for _, r := range p.sim.Pod().Requests() {
		if r.HadPassword && (!r.Domain || (r.User != clientID && r.User != application)) {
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
		err     error
	}{{false, "agrees", nil}, {true, "untested", ErrEnded}} {
		p := startTokenOnly(t, oraclesim.Switches{ScimWithoutPrivilege401: test.refuses})
		delete(p.env, "ENDED_TOKEN_FILE")
		if got := p.run(t); got.verdicts()["own-scim"] != test.verdict || !errors.Is(got.err, test.err) {
			t.Errorf("SCIM refuses: %t, own-scim is %q, error %v\n%s", test.refuses, got.verdicts()["own-scim"], got.err, got.shown)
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
		"no user":         {given("PASSWORD", "", "TOKEN", ended, "USERNAME", ""), "give USERNAME; "},
		"of another user": {given("PASSWORD", "", "TOKEN", ended, "USERNAME", nobody), "TOKEN must be one of the user in USERNAME"},
		"has ended":       {given("PASSWORD", "", "TOKEN", ended), "TOKEN has ended"},
	} {
		got := runWith(t, test.env)
		if !got.rejected() || !strings.Contains(got.message(), test.want) || strings.Contains(got.message(), "\n") {
			t.Errorf("%s: error %v, want %q", name, got.err, test.want)
		}
	}
}
