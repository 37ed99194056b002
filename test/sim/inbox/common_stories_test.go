//go:build sim

package inbox_test

import (
	"fmt"
	"net/http"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// This file has the stories of the common problems: an expiry, an outage of the pod, a rejection and a lock.

// installWithOldPassword is like install, but the password of the first integration has the given age.
func (s *site) installWithOldPassword(age time.Duration) {
	s.add(1, 1, age, nil)
	s.add(2, integrations, 0, nil)
}

func passwordExpires(s *site) {
	s.installWithOldPassword(59 * day)
	s.changePassword(s.awaitMail(2*day), 1, false)
	s.pass(2 * day)
}

// expiryIgnored lets nobody act before Oracle refuses the password.
func expiryIgnored(s *site) {
	s.installWithOldPassword(59 * day)
	s.pass(31*day - time.Hour)
	s.changePassword(s.awaitMail(2*time.Hour), 1, false)
	s.pass(2 * time.Hour)
}

func elevenExpire(s *site) {
	s.add(1, 11, 59*day, nil)
	s.add(12, integrations, 0, nil)

	m := s.awaitMail(2 * day)
	for n := 1; n <= 11; n++ {
		m.GroupMembers = m.GroupMembers[min(1, n-1):]
		s.changePassword(m, n, false)
	}
	s.pass(2 * time.Hour)
}

func (s *site) failFor(length time.Duration, fault oraclesim.Fault) {
	s.must(s.pod.Inject(fault))
	s.pass(length)
	s.pod.ClearFaults()
}

func podDown(s *site) {
	s.install(nil)
	s.failFor(3*time.Hour, mounttest.Unavailable)
	s.pass(6 * time.Hour)
}

func podDownWithDirectory(s *site) {
	s.Put("directories/fusion", s.FusionFields(datedNow()))
	s.install(fields{"directory": "fusion"})
	s.failFor(3*time.Hour, mounttest.Unavailable)
	s.pass(6 * time.Hour)
}

func podDownAfterOneUnreachable(s *site) {
	s.install(nil)
	broken := mounttest.Unavailable
	broken.User = userOf(1)
	s.must(s.pod.Inject(broken))
	s.pass(2*day + 6*time.Hour)

	s.failFor(3*time.Hour, mounttest.Unavailable)
	s.must(s.pod.Inject(broken))
	s.pass(6 * time.Hour)
}

var refusesLogins = oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusUnauthorized}

// refuseEverybody lets the pod answer 401 for an hour. Nobody releases a hold, so the engine waits for hold_period.
func (s *site) refuseEverybody() {
	s.failFor(time.Hour, refusesLogins)
	s.pass(day + 6*time.Hour)
}

func podRefuses(s *site) {
	s.install(nil)
	s.refuseEverybody()
}

// podReleased follows the pod's advice while somebody has left the change of one password unfinished.
func podReleased(s *site) {
	s.install(nil)
	s.failFor(time.Hour, refusesLogins)
	var first int
	_, err := fmt.Sscanf(s.received()[0].Name, "app-%d", &first)
	s.must(err)
	s.changePassword(s.received()[0], first, true)

	before, err := s.pod.State(userOf(first))
	s.must(err)
	s.paste(s.received()[2])
	if after, _ := s.pod.State(userOf(first)); after.FailedInARow != before.FailedInARow {
		s.T.Errorf("the release has sent the replaced password of %s", userOf(first))
	}
	s.pass(10 * time.Minute)
}

func podRefusesWithDomain(s *site) {
	s.installWithDomain()
	s.refuseEverybody()
}

// oneRefusedWithDomain lets the pod refuse one user for a while, which its identity domain does not explain.
func oneRefusedWithDomain(s *site) {
	s.installWithDomain()
	fault := refusesLogins
	fault.User = userOf(1)
	s.failFor(70*time.Minute, fault)
	s.pasteWithoutPassword(s.received()[0])
	s.pass(10 * time.Minute)
}

func podRefusesAfterThreeRefused(s *site) {
	s.install(nil)
	for n := 1; n <= 3; n++ {
		s.must(s.pod.SetPassword(userOf(n), newPassword))
	}
	s.pass(5 * time.Hour)
	s.refuseEverybody()
}

func moduleFails(s *site) {
	s.install(fields{"modules": "GL,AP"})
	fault := mounttest.Unavailable
	fault.Path = invoicesPath
	s.failFor(time.Hour, fault)
	s.pass(6 * time.Hour)
}

// lock lets another program lock the user of an integration.
func (s *site) lock(n int) { s.FailLogins(userOf(n), oraclesim.DefaultLockThreshold) }

// keepLocks turns the pod's automatic unlock off.
func (s *site) keepLocks() {
	s.setSwitches(func(switches *oraclesim.Switches) { switches.LockDuration = 7 * day })
}

func lockRepaired(s *site) {
	s.keepLocks()
	s.install(nil)
	s.lock(1)
	s.unlock(s.awaitMail(time.Hour), 1)
	s.pass(3 * time.Hour)
}

func lockedEachHour(s *site) {
	s.installWithDomain()
	s.must(s.pod.SetPassword(userOf(1), newPassword))
	for range 12 {
		s.lock(1)
		s.pass(time.Hour + 10*time.Minute)
	}
}

func directoryExpires(s *site) {
	set := time.Now().Add(-59 * day)
	s.Put("directories/fusion", s.FusionFields(fields{"password_set_time": clock.Stamp(set)}))
	s.add(1, integrations, 0, fields{"directory": "fusion"})
	s.pass(30*day - time.Hour)
	s.paste(s.awaitMail(2 * time.Hour))
	s.pass(2 * time.Hour)
}

func foreignFailures(s *site) {
	s.installWithDomain()
	for range 7 * 4 {
		s.FailLogins(userOf(1), 1)
		s.pass(6 * time.Hour)
	}
	s.pass(day)
}

// refusal lets a colleague change a password in Fusion.
func refusal(s *site) {
	s.install(nil)
	s.must(s.pod.SetPassword(userOf(1), newPassword))
	s.changePassword(s.awaitMail(time.Hour), 1, false)
	s.pass(2 * time.Hour)
}

// lockVisibly locks a user whose identity domain shows that, and returns the mail, which has to name the integration within minutes.
func (s *site) lockVisibly(n int) receiver.Message {
	s.lock(n)
	m := s.awaitMail(7 * time.Minute)
	if m.Name != nameOf(n) {
		s.T.Errorf("the mail after the lock of %s is %q", nameOf(n), m.Title)
	}
	return m
}

func lockWithDomain(s *site) {
	s.keepLocks()
	s.installWithDomain()
	m := s.lockVisibly(1)
	s.must(s.pod.Unlock(userOf(1)))
	s.paste(m)
	s.pass(3 * time.Hour)
}

func fourLocks(s *site) {
	s.keepLocks()
	s.installWithDomain()
	for n := 1; n <= 4; n++ {
		s.lockVisibly(n)
		s.pass(25 * time.Minute)
	}

	for n := 1; n <= 4; n++ {
		s.must(s.pod.Unlock(userOf(n)))
	}
	s.pass(3 * time.Hour)
}

func pairWithCopies(s *site) {
	s.Put("directories/fusion", s.FusionFields(datedNow()))
	s.add(1, 1, 59*day, fields{
		"directory":        "fusion",
		"auto_rotate":      false,
		"standby_username": mounttest.StandbyUser,
		"standby_password": mounttest.StandbyPassword,
	})
	s.add(2, integrations, 0, nil)
	s.paste(s.awaitMail(2 * day))
	s.pass(2 * time.Hour)
}

// abandonedChange lets a colleague finish a change whose operator has left after the step in Fusion.
func abandonedChange(s *site) {
	s.installWithOldPassword(59 * day)
	s.changePassword(s.awaitMail(2*day), 1, true)
	s.awaitMail(15 * time.Minute)
	s.changePassword(s.awaitMail(time.Hour), 1, false)
	s.pass(3 * time.Hour)
}

// inNamespace has a mail with a command of the agent, and one with a vault command.
func inNamespace(s *site) {
	s.vault.API.SetNamespace("finance")
	refusal(s)

	s.must(s.pod.SetPrivilege(userOf(2), oraclesim.GeneralLedger, oraclesim.AccessDenied))
	m := s.awaitMail(time.Hour)
	s.must(s.pod.SetPrivilege(userOf(2), oraclesim.GeneralLedger, oraclesim.AccessGranted))
	s.paste(m)
	s.pass(time.Hour)
}

// explain lets every 401 to a password have the given text, which the simulator's has not.
func (s *site) explain(text string) {
	s.Client.After(func(call *mounttest.Call) {
		if call.Findings.Cause.HTTPStatus == http.StatusUnauthorized {
			call.Findings.Cause.Detail = text
		}
	}, mounttest.CallLogin)
}

func explainedLock(s *site) {
	s.explain("User account is locked")
	lockRepaired(s)
}

func podRefusesWithExplanation(s *site) {
	s.explain("Sign-in is suspended.")
	podRefuses(s)
}

func maintenancePage(s *site) {
	s.add(1, 1, 17*day, nil)
	s.failFor(4*time.Hour+20*time.Minute, oraclesim.Fault{Kind: oraclesim.FaultMaintenancePage})
	s.pass(3 * time.Hour)
}

func deletedUser(s *site) {
	s.installWithDomain()
	s.must(s.pod.RemoveUser(userOf(1)))
	s.changePassword(s.awaitMail(time.Hour), 1, false)
	s.pass(3 * time.Hour)
}

// lockedStandby returns a story in which a fusion directory cannot show the lock, and somebody follows the last mail after the delay.
func lockedStandby(delay time.Duration) func(*site) {
	return func(s *site) {
		s.keepLocks()
		s.Put("directories/fusion", s.FusionFields(datedNow()))
		s.add(1, 1, 9*day, fields{"directory": "fusion", "standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword})
		s.FailLogins(mounttest.StandbyUser, oraclesim.DefaultLockThreshold)
		s.awaitMail(2 * time.Hour)
		s.pass(delay)

		mails := s.received()
		last := mails[len(mails)-1]
		s.must(s.pod.Unlock(mounttest.StandbyUser))
		if strings.Contains(last.Text, "wait 1h") {
			s.pass(time.Hour)
		}
		s.paste(last)
		s.pass(10 * time.Minute)
	}
}
