//go:build sim

package inbox_test

import (
	"net/http"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// addSigner stores the signer fin, which the identity domain trusts.
func (s *site) addSigner(more fields) {
	s.AddSigner(mounttest.Merge(fields{"allowed_usernames": "API_*," + mounttest.User}, more))
}

// addSignerWithoutTrialUser is like addSigner, but the signer knows only the users of its integrations.
func (s *site) addSignerWithoutTrialUser() {
	s.addSigner(nil)
	s.Patch("signers/fin", fields{"allowed_usernames": "API_*"})
}

// addTokens stores integrations of the signer fin that have no password.
func (s *site) addTokens(count int, more fields) {
	for n := 1; n <= count; n++ {
		s.must(s.pod.AddUser(oraclesim.User{Name: userOf(n), Password: mounttest.Password}))
		s.Put("integrations/"+nameOf(n), mounttest.Merge(fields{
			"server_url": s.Sim.URL(),
			"username":   userOf(n),
			"signer":     "fin",
		}, more))
	}
}

func (s *site) installTokens(count int, more fields) {
	s.addSigner(nil)
	s.addTokens(count, more)
}

// podHangsWithSigner returns a story of integrations that have a password and a signer. Applications read the tokens of the first ones.
func podHangsWithSigner(tokensRead int) func(*site) {
	return func(s *site) {
		s.addSigner(nil)
		s.install(fields{"signer": "fin"})
		for n := 1; n <= tokensRead; n++ {
			s.Read("token/" + nameOf(n))
		}

		s.failFor(3*time.Hour, hangs)
		s.pass(6 * time.Hour)
	}
}

// podReturnsDuringCheck lets an outage end between the token and the password of one check.
func podReturnsDuringCheck(s *site) {
	s.addSigner(nil)
	s.add(1, 1, 8*day, fields{"signer": "fin"})

	s.must(s.pod.Inject(hangs))
	s.pass(4 * time.Hour)
	s.Client.After(func(*mounttest.Call) { s.pod.ClearFaults() }, mounttest.CallSurveyByToken)
	s.Put("check/"+nameOf(1), nil)
	s.pass(3 * time.Hour)
}

// podFailsOnlyForTokens must be mailed, although nobody reads tokens yet.
func podFailsOnlyForTokens(s *site) {
	s.addSigner(nil)
	s.add(1, 1, 8*day, fields{"signer": "fin"})

	end := time.Now().Add(5 * time.Hour)
	s.Client.After(func(call *mounttest.Call) {
		if time.Now().Before(end) {
			unavailable := oracle.Answer{Outcome: oracle.Unavailable, Delivery: oracle.Answered, HTTPStatus: http.StatusServiceUnavailable}
			call.Findings = oracle.SurveyResult{Login: oracle.LoginUnproved, Cause: unavailable}
		}
	}, mounttest.CallSurveyByToken)
	s.pass(8 * time.Hour)
}

func podDownWithOnlyTokens(s *site) {
	s.installTokens(integrations, nil)
	s.pass(100 * time.Minute)
	s.failFor(3*time.Hour+25*time.Minute, mounttest.Unavailable)
	s.pass(4 * time.Hour)
}

// certificateWaits returns a story in which somebody imports a signer's next certificate the given time after its creation. The domain
// has a short fault on the last day.
func certificateWaits(count int, wait time.Duration) func(*site) {
	return func(s *site) {
		s.addSigner(fields{"certificate_ttl": "61d"})
		s.Advance(31 * day)
		s.addTokens(count, nil)
		end := time.Now().Add(wait)

		s.skip(wait - 5*time.Hour)
		for range 2 {
			s.awaitCheck(1)
			s.failFor(shortFault, signer.failing(mounttest.Unavailable))
			s.pass(20 * time.Minute)
		}

		s.pass(time.Until(end))
		s.TrustSigner("fin")
		s.pass(3 * time.Hour)
	}
}

// longTokenLocked locks a user just after a check, while the domain's tokens last eight hours. No directory shows the lock.
func longTokenLocked(s *site) {
	s.keepLocks()
	s.setSwitches(func(switches *oraclesim.Switches) { switches.DomainTokenLife = 8 * time.Hour })
	s.installTokens(3, nil)
	s.pass(2 * time.Hour)

	s.awaitCheck(1)
	s.lock(1)
	m := s.awaitMail(time.Hour + time.Minute)

	s.must(s.pod.Unlock(userOf(1)))
	s.paste(m)
	s.pass(2 * time.Hour)
}

// unusedPasswordExpires has applications that read only tokens. The operator retires the password, as its first reminder says.
func unusedPasswordExpires(s *site) {
	s.addSigner(nil)
	s.add(1, 1, 20*day, fields{"signer": "fin"})
	for range 4 {
		s.Read("token/" + nameOf(1))
		s.skip(10*day - time.Hour)
	}

	s.paste(s.awaitMail(day))
	s.pass(time.Hour)
	mounttest.AssertFields(s.T, "afterwards", s.Read("status/"+nameOf(1)), fields{"access": "token", "severity": "ok"})
}
