//go:build sim

package inbox_test

import (
	"net/http"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// forbids returns a gateway's 403 in the given form, for the requests of p.
func (p part) forbids(form oraclesim.BodyForm) oraclesim.Fault {
	return p.failing(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusForbidden, Body: form})
}

func TestStray403SendsNoMail(t *testing.T) {
	t.Parallel()
	standby := moduleOfPair
	standby.fault.User = mounttest.StandbyUser

	for name, p := range map[string]part{
		"module":  module,
		"token":   moduleByToken,
		"standby": standby,
		"signer":  signer,
		"fusion":  fusionDirectory,
		"domain":  domainDirectory,
	} {
		for _, form := range []oraclesim.BodyForm{"html", "empty"} {
			t.Run(name+"/"+string(form), func(t *testing.T) {
				t.Parallel()
				messages := play(t, func(s *site) {
					p.install(s, 1)
					stray := p.forbids(form)
					stray.Count = 1

					for range 3 {
						s.must(s.pod.Inject(stray))
						s.pass(3 * time.Hour)
					}
					if left := s.pod.Faults(); len(left) > 0 {
						s.T.Errorf("no request has met the faults %v", left)
					}
				})

				for _, m := range messages {
					t.Errorf("got the mail %q: %s", m.Title, m.Text)
				}
			})
		}
	}
}

// moduleGetsAPage lets a gateway forbid the main resource of a module, until somebody names another in probes.
func moduleGetsAPage(s *site) {
	module.install(s, integrations)
	s.pass(2 * time.Hour)
	s.must(s.pod.Inject(module.forbids("html")))
	s.pass(3 * time.Hour)

	for n := 1; n <= integrations; n++ {
		s.Patch("integrations/"+nameOf(n), fields{"probes": fields{"AP": "latest/payablesPayments?limit=1"}})
	}
	s.pass(2 * time.Hour)
}
