//go:build sim

package inbox_test

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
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
			s.unlock(receiver.Message{Text: status["message"].(string), Action: status["action"].(string)}, n)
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
