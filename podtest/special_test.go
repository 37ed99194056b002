package podtest

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// startSetting starts a pod whose settings permit new passwords, through the domain or else through Fusion SCIM.
func startSetting(t *testing.T, switches oraclesim.Switches, domain bool) pod {
	t.Helper()
	p := start(t, switches)
	delete(p.env, "SPEND_ONE_REFUSED_LOGIN")
	p.env["SET_PASSWORDS"], p.env["NEW_PASSWORD_FILE"] = user, filepath.Join(t.TempDir(), "new")
	if !domain {
		p.env["DIRECTORY_DOMAIN_URL"], p.env["DIRECTORY_CLIENT_ID"], p.env["DIRECTORY_CLIENT_SECRET"] = "", "", ""
	}
	return p
}

// knownPasswords returns the given password and the lines of the file, and checks that no output has one of them.
func (p pod) knownPasswords(t *testing.T, got result) []string {
	t.Helper()
	text, err := os.ReadFile(p.env["NEW_PASSWORD_FILE"])
	if !os.IsNotExist(err) && len(text) == 0 {
		t.Errorf("a file without passwords was left: %v", err)
	}

	known := append([]string{password}, strings.Fields(string(text))...)
	for _, secret := range known {
		if strings.Contains(strings.Join(strings.Fields(got.shown+got.message()+got.written), ""), secret) {
			t.Errorf("the output holds %q", secret)
		}
	}
	return known
}

func TestSpecialCharacters(t *testing.T) {
	t.Parallel()
	const counts, allowed, refused, unknown = "it counts", "it is allowed, but", "it is forbidden", "no evidence"
	const strict, day = oraclesim.PolicyVeryComplex, 24 * time.Hour
	type switches = oraclesim.Switches

	for name, test := range map[string]struct {
		switches switches
		age      time.Duration // of the given password
		said     [3]string
	}{
		"demanded":          {switches{PasswordPolicy: strict, PasswordHistory: 24}, 0, [3]string{counts, counts, counts}},
		"not demanded":      {switches{}, 0, [3]string{allowed, allowed, allowed}},
		"last forbidden":    {switches{PasswordPolicy: strict, ForbiddenCharacters: ".#"}, 0, [3]string{counts, counts, refused}},
		"all forbidden":     {switches{PasswordPolicy: strict, ForbiddenCharacters: "_-."}, 0, [3]string{refused, refused, refused}},
		"too young":         {switches{PasswordMinAge: day}, 0, [3]string{unknown, unknown, unknown}},
		"one change":        {switches{PasswordMinAge: day}, day, [3]string{unknown, unknown, unknown}},
		"one strict change": {switches{PasswordPolicy: strict, PasswordMinAge: day}, day, [3]string{counts, unknown, unknown}},
	} {
		for directory, domain := range map[string]bool{"the domain": true, "Fusion SCIM": false} {
			t.Run(name+" in "+directory, func(t *testing.T) {
				t.Parallel()
				p := startSetting(t, test.switches, domain)
				p.env["TOKEN"], p.env["ENDED_TOKEN_FILE"] = "", ""
				p.sim.Pod().AdvanceClock(test.age)

				got := p.run(t)
				for i, c := range specialChecks()[1:] {
					verdict := map[string]string{counts: "agrees", allowed: "untested", refused: "**DIFFERS**", unknown: "untested"}[test.said[i]]
					if said := got.said(c.name); !strings.HasPrefix(said, test.said[i]) || !strings.Contains(said, directory) ||
						got.verdicts()[c.name] != verdict {
						t.Errorf("%s is %s with %q, want %s with %q", c.name, got.verdicts()[c.name], said, verdict, test.said[i])
					}
				}

				known := p.knownPasswords(t, got)
				if !p.sim.Pod().HasPassword(user, known[len(known)-1]) || p.refusedLogins() > 0 {
					t.Errorf("the last known password is not the user's, or %d logins were refused", p.refusedLogins())
				}
				if strings.Contains(got.shown, "password was changed") != (len(known) > 1) {
					t.Errorf("%d passwords were set:\n%s", len(known)-1, got.shown)
				}
			})
		}
	}
}

// The second password gets no clear answer, whether or not it was set.
func TestUnansweredPasswordStaysKnown(t *testing.T) {
	t.Parallel()
	for _, fault := range []oraclesim.Fault{{Kind: oraclesim.FaultLostReply}, {Kind: oraclesim.FaultSSOPage}} {
		p := startSetting(t, oraclesim.Switches{}, false)
		fault.Method = "PATCH"
		fault.Skip = 1
		fault.Count = 1
		must(t, p.sim.Pod().Inject(fault))

		got := p.run(t)

		if !got.ended() {
			t.Errorf("%s: error = %v, want %v", fault.Kind, got.err, ErrEnded)
		}
		if want := "may have changed"; !strings.Contains(got.shown, want) {
			t.Errorf("%s: want %q in the output:\n%s", fault.Kind, want, got.shown)
		}

		known := p.knownPasswords(t, got)
		if len(known) != 3 {
			t.Fatalf("%s: %d known passwords, want 3", fault.Kind, len(known))
		}
		works := func(text string) bool { return p.sim.Pod().HasPassword(user, text) }
		if !slices.ContainsFunc(known[1:], works) {
			t.Errorf("%s: neither new password works, want one that does", fault.Kind)
		}
	}
}

func TestUnsavedPasswordIsNotSet(t *testing.T) {
	t.Parallel()
	p := startSetting(t, oraclesim.Switches{}, true)
	s := p.session(t)
	var err error
	s.saved, err = createPasswordFile(s.newPasswords)
	must(t, err)
	must(t, s.saved.file.Close())
	askSurvey(t.Context(), s)
	if f := askNewPassword(t.Context(), s); f.verdict != untested || !p.sim.Pod().HasPassword(user, password) {
		t.Errorf("a password was set: %+v", f)
	}
}

func TestDeniedPasswordIsNoEvidence(t *testing.T) {
	t.Parallel()
	p := startSetting(t, oraclesim.Switches{}, true)
	must(t, p.sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 409, Domain: true, Method: "PUT", Count: 1}))
	got := p.run(t)
	if said := got.said("special-hyphen"); !strings.Contains(said, "set no password") || len(p.knownPasswords(t, got)) != 1 {
		t.Errorf("special-hyphen says %q", said)
	}
}

// If no answer proves the password, the name may be somebody else's.
func TestUnprovedUserIsNotChanged(t *testing.T) {
	t.Parallel()
	p := startSetting(t, oraclesim.Switches{}, true)
	must(t, p.sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 404, User: user}))
	p.run(t)
	for _, r := range p.sim.Pod().Requests() {
		if r.Method != "GET" && r.Path != "/oauth2/v1/token" {
			t.Errorf("%s %s was sent", r.Method, r.Path)
		}
	}
}
