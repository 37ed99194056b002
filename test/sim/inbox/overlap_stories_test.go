//go:build sim

package inbox_test

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// These stories have a second problem that the first one could hide.

// wantMailSince checks that a mail after the first n contains the words.
func (s *site) wantMailSince(n int, words string) {
	s.T.Helper()
	if !slices.ContainsFunc(s.receivedAfter(n), func(m receiver.Message) bool { return strings.Contains(m.Text, words) }) {
		s.T.Errorf("no mail after the first %d has %q", n, words)
	}
}

// programAndModule returns a story in which a user loses Payables while a forgotten program fails a login at the given interval. The
// module has to be named within limit.
func programAndModule(interval, limit time.Duration) func(*site) {
	return func(s *site) {
		s.Put("directories/domain", s.DomainFields(nil))
		s.add(1, 1, 5*day, fields{"directory": "domain", "modules": "GL,AP"})
		runProgram := func(length time.Duration) {
			for range max(1, length/interval) {
				s.FailLogins(userOf(1), 1)
				s.pollEvery(skipInterval, interval)
			}
		}

		runProgram(6 * time.Hour)
		s.must(s.pod.SetPrivilege(userOf(1), oraclesim.Payables, oraclesim.AccessDenied))
		runProgram(limit)
		s.wantMailSince(1, "Payables")

		runProgram(3*day - limit)
		s.must(s.pod.SetPrivilege(userOf(1), oraclesim.Payables, oraclesim.AccessGranted))
		s.skip(day + 6*time.Hour)
	}
}

// groupHidesStandby locks the standby of the last member, after a role of all has lost Payables.
func groupHidesStandby(s *site) {
	const standby = "API_03_B"
	s.keepLocks()
	s.AddDirectories("")
	s.must(s.pod.AddUser(oraclesim.User{Name: standby, Password: newPassword}))
	s.add(1, 2, 4*day, fields{"modules": "GL,AP"})
	s.add(3, 3, 4*day, fields{"modules": "GL,AP", "directory": "domain", "standby_username": standby, "standby_password": newPassword})

	for n := 1; n <= 3; n++ {
		s.must(s.pod.SetPrivilege(userOf(n), oraclesim.Payables, oraclesim.AccessDenied))
	}
	s.skip(2 * time.Hour)
	s.must(s.pod.Lock(standby))
	s.skip(day)
	s.wantMailSince(0, "For app-03, the standby")
}

// lockedAfterRepair lets a program with the old password lock the third of five users whose passwords have expired together.
func lockedAfterRepair(s *site) {
	s.keepLocks()
	s.Put("policies/default", fields{"check_period": "15m"})
	s.add(1, 5, 12*day, nil)
	s.pass(time.Hour)
	for n := 1; n <= 5; n++ {
		s.must(s.pod.Expire(userOf(n)))
	}
	s.pass(16 * time.Minute)

	// The third member has had no mail of its own.
	mails := s.received()
	third := slices.DeleteFunc(namesIn(s.podMail()), func(name string) bool { return name == mails[0].Name || name == mails[1].Name })[0]
	var again int
	_, err := fmt.Sscanf(third, "app-%d", &again)
	s.must(err)

	s.runChangePassword(again, newPassword, false)
	s.pass(time.Minute)
	s.lock(again)
	lockedAt := time.Now()
	for n := 1; n <= 5; n++ {
		if n != again {
			s.runChangePassword(n, newPassword, false)
		}
	}

	s.pass(time.Until(lockedAt.Add(75 * time.Minute)))
	mails = s.received()
	if m := mails[len(mails)-1]; !slices.Equal(namesIn(m), []string{third}) || m.Severity != account.SeverityCritical {
		s.T.Errorf("the last mail is %q for %q, want a critical one for %s", m.Title, namesIn(m), third)
	}
}

// podRefusesWithRareChecks returns a story in which the pod refuses eight users for a day. Nobody releases them.
func podRefusesWithRareChecks(period time.Duration, more fields) func(*site) {
	return func(s *site) {
		s.Put("policies/default", fields{"check_period": period.String()})
		s.AddDirectories("")
		for n := 1; n <= 8; n++ {
			s.add(n, n, 6*day, more)
			s.skip(170 * time.Minute)
		}

		s.must(s.pod.Inject(refusesLogins))
		s.skip(day)
		s.pod.ClearFaults()
		s.skip(2*day + period)

		wrongAdvice := slices.DeleteFunc(s.received(), func(m receiver.Message) bool { return !strings.Contains(commandOf(m), "change-password") })
		if len(wrongAdvice) > 2 {
			s.T.Errorf("%d mails advise change-password, want at most 2", len(wrongAdvice))
		}
	}
}

// tokensReleased lets the pod refuse everybody, and then only the token of one locked user.
func tokensReleased(s *site) {
	s.installTokens(6, nil)
	s.pass(2 * time.Hour)
	s.failFor(130*time.Minute, refusesLogins)

	locked := refusesLogins
	locked.User = userOf(4)
	s.must(s.pod.Inject(locked))
	s.paste(s.podMail())
	s.pass(2 * time.Minute)

	mails := s.received()
	last := mails[len(mails)-1]
	if last.Name != nameOf(4) || last.Severity != account.SeverityCritical {
		s.T.Errorf("the last mail is %q, want a critical one for %s", last.Title, nameOf(4))
	}

	s.pod.ClearFaults()
	s.paste(last)
	s.pass(time.Hour)
}

// onlyUserLocked returns a story about the only user of a signer.
func onlyUserLocked(more fields) func(*site) {
	return func(s *site) {
		s.keepLocks()
		s.AddDirectories("")
		s.addSignerWithoutTrialUser()
		s.addTokens(1, more)
		s.pass(2 * time.Hour)

		s.lock(1)
		s.skip(9 * time.Hour)
		s.must(s.pod.Unlock(userOf(1)))
		s.skip(3 * time.Hour)
	}
}
