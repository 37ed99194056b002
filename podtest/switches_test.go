package podtest

import (
	"slices"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// The simulator's defaults are the assumptions of docs/contributors/oracle.md, so every check agrees that needs no change of the user.
func TestDefaultSimulatorAgrees(t *testing.T) {
	t.Parallel()
	p := start(t, oraclesim.Switches{})
	got := p.run(t)
	if got.err != nil {
		t.Errorf("error %v, want none:\n%s", got.err, got.shown)
	}
	if all := got.verdicts(); len(all) != countChecks() || len(got.marked("agrees")) != countChecks()-len(strings.Fields(changing)) {
		t.Errorf("verdicts are %v, want agreement for all but %s", all, changing)
	}
	if refused := p.refusedLogins(); refused != 1 {
		t.Errorf("%d logins were refused, want the one that was permitted", refused)
	}
	for _, r := range p.sim.Pod().Requests() {
		if r.Method != "GET" && r.Path != "/oauth2/v1/token" {
			t.Errorf("%s %s: a run only reads", r.Method, r.Path)
		}
	}
}

// changing lists the checks that change the user or send a wrong client secret, which the settings of start do not permit.
const changing = "refused-secret " +
	"new-password special-underscore special-hyphen special-full-stop lock-shown lock-search lock-token unlock-shown"

func countChecks() int {
	n := 0
	for _, topic := range topics() {
		n += len(topic.checks)
	}
	return n
}

// After a response that ends the run, the remaining checks stay untested and no password is sent.
func TestEndsEarly(t *testing.T) {
	t.Parallel()
	type switches = oraclesim.Switches
	tests := map[string]struct {
		switches switches
		differ   []string
		said     string
		silent   bool // no password may be sent at all
	}{
		"503": {
			switches{Maintenance: oraclesim.MaintenanceUnavailable, RetryAfter: "7"},
			[]string{"answering", "rate-headers"},
			"Retry-After: 7", true,
		},
		"a page":           {switches{Maintenance: oraclesim.MaintenancePage}, []string{"answering"}, "no password or token was sent", true},
		"firewall as text": {switches{Firewall: oraclesim.FirewallText}, []string{"answering"}, "WAF for SaaS", true},
		"firewall as HTML": {switches{Firewall: oraclesim.FirewallHTML}, []string{"answering"}, "WAF for SaaS", true},
		"a redirect":       {switches{Maintenance: oraclesim.MaintenanceRedirect}, []string{"answering", "redirects"}, "(another host)", true},
		"too many":         {switches{RateLimitEvery: 9, RetryAfter: "30"}, []string{"rate-headers"}, "Retry-After: 30, with a 429", false},
		"barred by a 401": {
			switches{LocationAccess: oraclesim.LocationUnauthorized, LocationAccessCountsLogin: true},
			nil,
			"not allowed from this address", false,
		},
		"SCIM by 401": {switches{ScimWithoutPrivilege401: true}, []string{"own-scim"}, "401, empty body", false},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := start(t, test.switches)
			got := p.run(t)
			if !got.ended() {
				t.Errorf("error %v, want %v", got.err, ErrEnded)
			}
			if differ := got.marked("**DIFFERS**"); !slices.Equal(differ, test.differ) {
				t.Errorf("these differ: %q, want %q\n%s", differ, test.differ, got.shown)
			}
			if !strings.Contains(got.written, test.said) {
				t.Errorf("the table does not say %q:\n%s", test.said, got.written)
			}
			if test.silent && len(p.sim.Pod().Logins(user)) > 0 {
				t.Error("a password was sent to what is no REST API")
			}

			if refused := p.refusedLogins(); refused > 1 {
				t.Errorf("%d logins were refused", refused)
			}
		})
	}
}
