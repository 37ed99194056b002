package podtest

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestLoginWithNewPassword(t *testing.T) {
	t.Parallel()
	type switches = oraclesim.Switches
	for name, test := range map[string]struct {
		switches      switches
		domain        bool
		verdict, said string
		refused       int
	}{
		"at once":                {switches{}, true, "agrees", "accepted ", 0},
		"at once through Fusion": {switches{}, false, "agrees", "accepted ", 0},
		"four seconds late":      {switches{PasswordDelay: 4 * time.Second}, true, "agrees", " and accepted ", 1},
		"a minute late":          {switches{PasswordDelay: time.Minute}, true, "**DIFFERS**", " and refused ", 2},
		"another login store":    {switches{DomainNotLoginStore: true}, true, "**DIFFERS**", "no effect", 2},
		"none was set":           {switches{PasswordMinAge: time.Hour}, true, "untested", "accepted no password", 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := startSetting(t, test.switches, test.domain)
			p.env["TOKEN"] = ""
			p.env["ENDED_TOKEN_FILE"] = ""
			got := p.run(t)
			p.knownPasswords(t, got)

			verdict := got.verdicts()["new-password"]
			said := got.said("new-password")
			if verdict != test.verdict || !strings.Contains(said, test.said) {
				t.Errorf("got %s with %q, want %s with %q", verdict, said, test.verdict, test.said)
			}
			if p.refusedLogins() != test.refused || got.ended() {
				t.Errorf("%d refused logins and error %v, want %d and a complete run", p.refusedLogins(), got.err, test.refused)
			}
		})
	}
}

func TestDelayedLoginDoesNotConfirmPropagationDelay(t *testing.T) {
	t.Parallel()
	for after, want := range map[time.Duration]finding{5100 * time.Millisecond: judge(true, "", nil), 6 * time.Second: inconclusive("", nil)} {
		if got := judgeNewPassword(oracle.LoginAccepted, after, ""); got.verdict != want.verdict {
			t.Errorf("accepted after %v: got %v, want %v", after, got.verdict, want.verdict)
		}
	}
}
