//go:build sim

package inbox_test

import (
	"slices"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const (
	shortFault = 90 * time.Second

	invoicesPath = "/fscmRestApi/resources/11.13.18.05/invoices"
	usersPath    = "/hcmRestApi/scim/"
)

// A part is something that can fail while the pod accepts logins.
type part struct {
	fault   oraclesim.Fault // selects its requests
	install func(s *site, count int)
}

var (
	module = part{
		fault:   oraclesim.Fault{Path: invoicesPath},
		install: func(s *site, count int) { s.add(1, count, 3*day, fields{"modules": "GL,AP"}) },
	}
	moduleByToken = part{
		fault:   oraclesim.Fault{Path: invoicesPath},
		install: func(s *site, count int) { s.installTokens(count, fields{"modules": "GL,AP"}) },
	}
	moduleOfPair = part{
		fault: oraclesim.Fault{Path: invoicesPath},
		install: func(s *site, _ int) {
			s.AddDirectories("")
			s.add(1, 1, 3*day, fields{
				"modules":          "GL,AP",
				"directory":        "fusion",
				"standby_username": mounttest.StandbyUser,
				"standby_password": mounttest.StandbyPassword,
			})
		},
	}
	fusionDirectory = part{
		fault: oraclesim.Fault{Path: usersPath},
		install: func(s *site, count int) {
			s.Put("directories/fusion", s.FusionFields(datedNow()))
			s.add(1, count, 11*day, fields{"directory": "fusion"})
		},
	}
	domainDirectory = part{
		fault: oraclesim.Fault{Domain: true},
		install: func(s *site, count int) {
			s.Put("directories/domain", s.DomainFields(nil))
			s.add(1, count, 23*day, fields{"directory": "domain"})
		},
	}
	signer = part{
		fault:   oraclesim.Fault{Domain: true},
		install: func(s *site, count int) { s.installTokens(count, nil) },
	}
)

var hangs = oraclesim.Fault{Kind: oraclesim.FaultHang}

// failing returns the given fault, limited to the requests of p.
func (p part) failing(fault oraclesim.Fault) oraclesim.Fault {
	fault.Domain = p.fault.Domain
	fault.Path = p.fault.Path
	fault.User = p.fault.User
	return fault
}

// awaitCheck lets time pass until just before the next check of an integration.
func (s *site) awaitCheck(n int) {
	s.poll()
	s.pass(time.Until(*s.snapshot().Mounts[0].Statuses[n-1].NextCheck) - 7*time.Second)
}

// showsTrouble reports whether the status of any entry shows a problem.
func (s *site) showsTrouble() bool {
	mount := s.snapshot().Mounts[0]
	return slices.ContainsFunc(mount.Statuses, func(status estate.Status) bool { return !status.OK() || status.FailingDomainURL != "" }) ||
		slices.ContainsFunc(mount.Directories, func(d estate.Directory) bool { return estate.NeedsAttention(d.Severity) }) ||
		slices.ContainsFunc(mount.Signers, func(signer estate.Signer) bool { return estate.NeedsAttention(signer.Severity) })
}

// failsBriefly returns a story in which a part fails during six checks in a row, each time for the given length.
func failsBriefly(p part, count int, fault oraclesim.Fault, length time.Duration) func(*site) {
	return func(s *site) {
		p.install(s, count)
		s.pass(2 * time.Hour)

		shown := false
		for range 6 {
			s.awaitCheck(1)
			s.failFor(length, p.failing(fault))
			s.poll()
			shown = shown || s.showsTrouble()
			s.pass(13 * time.Minute)
		}
		s.pass(2 * time.Hour)

		if !shown {
			s.T.Error("no status has shown any of the faults")
		}
	}
}

// keepsFailing returns a story in which a part fails for the given length, which has to be mailed soon after a status has shown it.
func keepsFailing(p part, count int, length time.Duration) func(*site) {
	return func(s *site) {
		p.install(s, count)
		s.pass(2 * time.Hour)
		s.awaitCheck(1)

		end := time.Now().Add(length)
		s.must(s.pod.Inject(p.failing(mounttest.Unavailable)))
		for !s.showsTrouble() && time.Now().Before(end) {
			s.pass(time.Minute)
		}
		s.awaitMail(6 * time.Minute)

		s.pass(time.Until(end))
		s.pod.ClearFaults()
		s.pass(3 * time.Hour)
	}
}

// moduleFailsForOneUser must be mailed, although the checks of all other integrations show that the module works.
func moduleFailsForOneUser(s *site) {
	p := module
	p.fault.User = userOf(1)
	keepsFailing(p, integrations, 140*time.Minute)(s)
}

// stallSpreads lets a module hang, and then all logins. A retry would hold the account.
func stallSpreads(s *site) {
	module.install(s, 1)
	s.awaitCheck(1)
	s.failFor(2*time.Minute, module.failing(hangs))

	s.failFor(12*time.Minute, oraclesim.Fault{Kind: oraclesim.FaultHang, User: userOf(1)})
	s.pass(3 * time.Hour)
}

// hangsNowAndThen returns a story in which checks of other integrations succeed between the faults.
func hangsNowAndThen(p part) func(*site) {
	return func(s *site) {
		p.install(s, integrations)
		s.pass(2 * time.Hour)

		for _, minutes := range []int{17, 22, 95, 14, 130, 120} {
			s.failFor(4*time.Minute, p.failing(hangs))
			s.pass(time.Duration(minutes) * time.Minute)
		}
	}
}

// fusionHangsForHours must end without a release.
func fusionHangsForHours(s *site) {
	fusionDirectory.install(s, integrations)
	s.pass(2 * time.Hour)
	s.failFor(9*time.Hour, fusionDirectory.failing(hangs))
	s.pass(2 * time.Hour)
}

func TestOtherShortFaultsSendNothing(t *testing.T) {
	t.Parallel()
	directoryLogins := fusionDirectory
	directoryLogins.fault.User = mounttest.AdminUser

	reset := oraclesim.Fault{Kind: oraclesim.FaultReset}
	for name, story := range map[string]func(*site){
		"module hangs":                       hangsNowAndThen(module),
		"only logins of the directory hang":  hangsNowAndThen(directoryLogins),
		"a stall spreads":                    stallSpreads,
		"module fails for four minutes":      failsBriefly(module, 13, mounttest.Unavailable, 4*time.Minute),
		"fusion directory hangs for one":     failsBriefly(fusionDirectory, 1, hangs, shortFault),
		"fusion directory hangs for many":    failsBriefly(fusionDirectory, 37, hangs, 4*time.Minute),
		"fusion directory resets":            failsBriefly(fusionDirectory, integrations, reset, shortFault),
		"domain hangs":                       failsBriefly(domainDirectory, 7, hangs, shortFault),
		"domain resets":                      failsBriefly(domainDirectory, 2, reset, 200*time.Second),
		"signer hangs":                       failsBriefly(signer, 1, hangs, shortFault),
		"signer is in maintenance for a bit": failsBriefly(signer, 5, oraclesim.Fault{Kind: oraclesim.FaultMaintenancePage}, 4*time.Minute),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, m := range play(t, story) {
				t.Errorf("got the mail %q at %s, want none", m.Title, m.Time)
			}
		})
	}
}
