package podtest

import (
	"maps"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// wantNoLoginAfterRefusal checks the log of the pod and its domain for a password after a refused or unanswered login.
func (p pod) wantNoLoginAfterRefusal(t *testing.T) {
	t.Helper()
	over := false
	for i, r := range p.sim.Pod().Requests() {
		if over && r.HadPassword {
			t.Fatalf("request %d, %s, carries a secret of %s after a login that was refused or not answered", i, r.Path, r.User)
		}
		over = over || r.HadPassword && (r.Status == 401 || r.Status == 0)
	}
	if refused := p.refusedLogins(); refused > 1 {
		t.Errorf("%d logins were refused", refused)
	}
}

// A refusal of the given password ends the run, with or without permission for a refused login.
func TestRefusedPasswordEndsRun(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		setUp func(*oraclesim.Pod) error
		env   map[string]string
		said  string
	}{
		"wrong":         {func(p *oraclesim.Pod) error { return p.SetPassword(user, "Other-1234!") }, nil, "catalogue"},
		"locked":        {func(p *oraclesim.Pod) error { return p.Lock(user) }, nil, "catalogue"},
		"disabled":      {func(p *oraclesim.Pod) error { return p.Disable(user) }, nil, "catalogue"},
		"expired":       {func(p *oraclesim.Pod) error { return p.Expire(user) }, nil, "catalogue"},
		"unknown":       {nil, map[string]string{"USERNAME": "NOBODY", "TOKEN": "", "SPEND_ONE_REFUSED_LOGIN": "NOBODY"}, "catalogue"},
		"no permission": {func(p *oraclesim.Pod) error { return p.Lock(user) }, map[string]string{"SPEND_ONE_REFUSED_LOGIN": ""}, "catalogue"},
		"admin":         {func(p *oraclesim.Pod) error { return p.Lock(admin) }, nil, "scim-user"},
		"client":        {func(p *oraclesim.Pod) error { return p.Domain.SetClientSecret(clientID, "other") }, nil, "domain-token"},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := start(t, oraclesim.Switches{})
			if test.setUp != nil {
				must(t, test.setUp(p.sim.Pod()))
			}
			maps.Copy(p.env, test.env)

			got := p.run(t)
			if !got.ended() || !strings.Contains(got.message(), "was refused") {
				t.Errorf("error %v", got.err)
			}

			refused := 0
			for _, r := range p.sim.Pod().Requests() {
				if r.HadPassword && r.Status == 401 {
					refused++
				}
			}

			if refused != 1 {
				t.Errorf("%d logins were refused, want the one that ended the run", refused)
			}
			if v := got.verdicts()["refused-login"]; v != "untested" {
				t.Errorf("refused-login is %q after another refusal", v)
			}
			p.wantNoLoginAfterRefusal(t)
		})
	}
}

// Without SPEND_ONE_REFUSED_LOGIN, the checks that could cause a refused login are skipped.
func TestNoRefusedLoginWithoutPermission(t *testing.T) {
	t.Parallel()
	p := start(t, oraclesim.Switches{})
	delete(p.env, "SPEND_ONE_REFUSED_LOGIN")
	got := p.run(t)
	if refused := p.refusedLogins(); refused != 0 || got.err != nil {
		t.Errorf("%d logins were refused, error %v", refused, got.err)
	}
	if left := strings.Join(got.marked("untested"), " "); left != "own-scim refused-login domain-counts "+changing {
		t.Errorf("untested are %q", left)
	}
}

// Without directories, their checks stay untested and the others run.
func TestRunWithoutDirectories(t *testing.T) {
	t.Parallel()
	p := start(t, oraclesim.Switches{})
	for name := range p.env {
		if strings.HasPrefix(name, "DIRECTORY_") {
			delete(p.env, name)
		}
	}

	got := p.run(t)
	if got.err != nil {
		t.Errorf("error %v", got.err)
	}
	for _, name := range got.marked("untested") {
		if !strings.HasPrefix(name, "scim-") && !strings.HasPrefix(name, "domain-") && !strings.Contains("token-counts "+changing, name) {
			t.Errorf("%s is untested", name)
		}
	}
	if v := got.verdicts()["refused-login"]; v != "agrees" {
		t.Errorf("refused-login is %q", v)
	}
}

func TestUnreachablePodCountsNoRefusedLogin(t *testing.T) {
	t.Parallel()
	p := start(t, oraclesim.Switches{})
	must(t, p.sim.Pod().SetDown(true))
	began := time.Now()
	got := p.run(t)
	if !got.ended() || !strings.Contains(got.written, "refused logins: 0.") || len(got.marked("untested")) != countChecks() {
		t.Errorf("error %v:\n%s", got.err, got.shown)
	}
	if time.Since(began) > requestTimeout {
		t.Error("it asked again and again")
	}
}
