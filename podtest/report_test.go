package podtest

import (
	"errors"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestReportHasVersionAndDifferencesFirst(t *testing.T) {
	t.Parallel()
	got := start(t, oraclesim.Switches{PageLimit: 499}).run(t)
	head, rows, _ := strings.Cut(got.written, "---|\n")
	if !errors.Is(got.err, ErrDiffers) || !strings.HasPrefix(rows, "| **DIFFERS** | `page-limit` |") || !strings.Contains(head, program) {
		t.Errorf("error %v:\n%s", got.err, got.written)
	}
}

// A refused password, or a module that the user may not read, says nothing against an assumption.
func TestUserWithoutAccessCausesNoDifference(t *testing.T) {
	t.Parallel()
	payables := map[oraclesim.Module]oraclesim.Access{oraclesim.Payables: oraclesim.AccessGranted}
	for name, test := range map[string]struct {
		user oraclesim.User
		err  error
	}{
		"only Payables":  {oraclesim.User{Name: "OTHER", Password: password, Access: payables}, nil},
		"wrong password": {oraclesim.User{Name: "OTHER", Password: "Other-1234!"}, ErrEnded},
	} {
		p := start(t, oraclesim.Switches{})
		must(t, p.sim.Pod().AddUser(test.user))
		p.env = map[string]string{"SERVER_URL": p.env["SERVER_URL"], "CA_CERT": p.env["CA_CERT"], "USERNAME": "OTHER", "PASSWORD": password}
		got := p.run(t)
		if !errors.Is(got.err, test.err) || len(got.marked("**DIFFERS**")) > 0 || len(got.marked("agrees")) == 0 {
			t.Errorf("%s: error %v:\n%s", name, got.err, got.shown)
		}
	}
}

func TestUserWithOnlyIntegrationsTestsFormOfAnswers(t *testing.T) {
	t.Parallel()
	p := start(t, oraclesim.Switches{})
	must(t, p.sim.Pod().AddUser(oraclesim.User{Name: "OTHER", Password: password, Access: map[oraclesim.Module]oraclesim.Access{}}))
	p.env = map[string]string{"SERVER_URL": p.env["SERVER_URL"], "CA_CERT": p.env["CA_CERT"], "USERNAME": "OTHER", "PASSWORD": password}

	got := p.run(t)
	for _, name := range []string{"erpintegrations", "survey", "describe", "error-asked", "error-unasked", "envelope", "total-results"} {
		if v := got.verdicts()[name]; v != "agrees" {
			t.Errorf("%s is %q", name, v)
		}
	}
	if got.err != nil || !strings.Contains(got.written, "rows: 0") || strings.Count(got.written, "| erpintegrations: ") != 5 {
		t.Errorf("error %v:\n%s", got.err, got.shown)
	}
}

func TestIntegrationsWithoutCollection(t *testing.T) {
	t.Parallel()
	for status, want := range map[int]string{200: "**DIFFERS**", 403: "untested", 404: "**DIFFERS**"} {
		p := start(t, oraclesim.Switches{})
		must(t, p.sim.Pod().Inject(oraclesim.Fault{
			Kind: oraclesim.FaultStatus, Status: status, Body: oraclesim.BodyADF, Path: resourcesPath + integrations,
		}))
		if got := p.run(t).verdicts()["erpintegrations"]; got != want {
			t.Errorf("after %d it is %q, want %q", status, got, want)
		}
	}
}
