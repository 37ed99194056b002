//go:build sim

package inbox_test

import (
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// podMail returns the first mail about several integrations.
func (s *site) podMail() receiver.Message {
	mails := s.received()
	return mails[slices.IndexFunc(mails, func(m receiver.Message) bool { return m.MemberCount > 0 })]
}

// lockedAfterRelease returns a story in which some users get locked while the pod rejects everybody, for 70 minutes plus longer.
func lockedAfterRelease(longer time.Duration, locked ...int) func(*site) {
	return func(s *site) {
		s.keepLocks()
		s.install(nil)
		s.failFor(70*time.Minute+longer, refusesLogins)
		for _, n := range locked {
			s.must(s.pod.Lock(userOf(n)))
		}

		s.paste(s.podMail())
		before := len(s.received())
		s.pass(2 * time.Minute)
		for _, n := range locked {
			names := func(m receiver.Message) bool { return m.Name == nameOf(n) && m.Severity == account.SeverityCritical }
			if !slices.ContainsFunc(s.received()[before:], names) {
				s.T.Fatalf("no mail has named %s within two minutes of the release", nameOf(n))
			}
		}

		s.pass(95 * time.Minute)
		for _, n := range locked {
			status := s.Put("check/"+nameOf(n), nil).Data // as that mail says
			s.unlock(receiver.Message{Text: status["message"].(string), RepairCommand: status["action"].(string)}, n)
		}
		s.pass(2 * time.Hour)
	}
}

// releaseRejected lets four passwords expire before their recorded date, which looks like a fault of the pod.
func releaseRejected(s *site) {
	s.install(nil)
	for _, n := range []int{2, 9, 12, 17} {
		s.must(s.pod.Expire(userOf(n)))
	}
	s.pass(time.Hour)

	first := s.podMail()
	s.paste(first)
	for _, limit := range []time.Duration{time.Minute, 61 * time.Minute, day} {
		if m := s.awaitMail(limit); commandOf(m) == commandOf(first) {
			s.T.Errorf("a mail offers the rejected release again: %s", m.Text)
		}
	}
}

// loginsUnanswered lets the pod answer pings, but no login, for three hours. Nobody acts on the mails.
func loginsUnanswered(s *site) {
	s.add(1, integrations, 0, nil)
	s.pass(time.Hour)
	for n := 1; n <= integrations; n++ {
		s.must(s.pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultLostReply, User: userOf(n)}))
	}
	s.pass(3 * time.Hour)
	s.pod.ClearFaults()
	s.pass(4 * time.Hour)
}

// newPairShift returns an operator who knows no password, at a firm whose only integration is a pair behind a busy proxy.
func newPairShift(s *site) *shift {
	f := newFirm(s, rand.New(rand.NewPCG(1, 1)))
	users := []string{userOf(1), userOf(1) + "_B"}
	s.Put("directories/d", s.FusionFields(datedNow()))
	s.must(s.pod.AddUser(oraclesim.User{Name: users[1], Password: mounttest.Password}))
	s.add(1, 1, 0, fields{"directory": "d", "standby_username": users[1], "standby_password": mounttest.Password})

	f.addApplication(nameOf(1), users, 3, 5*time.Minute)
	f.work(20 * time.Minute)
	return newShift(f, habits{step: 3 * time.Minute})
}

// followForHours follows the mails of some hours, after which the application must work with no valid password ended and no user locked.
func (s *shift) followForHours() {
	f := s.firm
	for range 4 * 6 {
		s.pass(10 * time.Minute)
		busyPod{s}.attendAll()
	}
	if !f.allWork() || f.endedPasswords > 0 || len(f.locks) > 0 {
		f.T.Errorf("got %d valid passwords ended and %d locks, want none, and a working application", f.endedPasswords, len(f.locks))
	}
	f.tellIfFailed()
}

func pairAfterOutage(s *site) {
	o := newPairShift(s)
	o.firm.rejectEverybody(20 * time.Minute)
	o.pass(25 * time.Minute)
	o.followForHours()
}

func pairAfterRefresh(s *site) {
	o := newPairShift(s)
	for _, user := range append(o.firm.apps[0].users, mounttest.AdminUser) {
		s.must(s.pod.SetPassword(user, strangersPassword))
	}
	o.followForHours()
}

func rejectedBeforeSwap(s *site) {
	o := newPairShift(s)
	s.must(s.pod.SetPassword(userOf(1), strangersPassword))
	o.followForHours()
}

// storedWithoutLogin returns a story in which two typing mistakes use up the operators' logins, so that a password is stored unverified.
func storedWithoutLogin(password string) func(*site) {
	return func(s *site) {
		s.add(1, 1, 0, nil)
		s.must(s.pod.SetPassword(userOf(1), newPassword))
		s.awaitMail(2 * time.Hour)

		for _, typo := range []string{"Typo-Horse-1", "Typo-Horse-2"} {
			s.Refused(http.StatusBadRequest, logical.PatchOperation, "integrations/"+nameOf(1), fields{"password": typo})
		}
		s.Patch("integrations/"+nameOf(1), fields{"password": password, "verify_connection": false})
		s.pass(4 * time.Hour)
	}
}
