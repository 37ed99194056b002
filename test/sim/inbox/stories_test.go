//go:build sim

package inbox_test

import (
	"net/http"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A story is something that happens to an installation, with the most mails that it may send. Ends are included, but not the
// announcement of the deadline.
type story struct {
	name     string // of its file in testdata, which a story without mails does not have
	mails    int
	critical int
	// earlier is the number of integrations, from the first, that have a problem of their own. Mails about only these are not counted.
	earlier int
	// unrepaired is set if the story ends while a problem is open.
	unrepaired bool
	// split is set if a group ends while some of its members still fail.
	split bool
	// migrates is set if problems may end because a directory is deleted, or because a signer gives a rejection another reason.
	migrates bool
	play     func(*site)
}

// promised names the stories whose budgets must hold at both periods in every run. make soak plays all stories at both.
var promised = []string{
	"password-expires", "pod-down", "pod-down-after-one-unreachable", "pod-refuses", "pod-refuses-after-three-refused", "module-fails",
	"lock-repaired", "locked-each-hour", "directory-expires", "foreign-failures", "one-afternoon", "module-fails-briefly",
	"module-fails-briefly-for-one", "fusion-fails-briefly", "domain-fails-briefly", "signer-fails-briefly", "pod-hangs-with-signer",
	"certificate-waits", "undated-pod",
}

var stories = []story{
	{name: "password-expires", mails: 2, play: passwordExpires},
	{name: "pod-down", mails: 2, critical: 1, play: podDown},
	{name: "pod-down-with-directory", mails: 2, critical: 1, play: podDownWithDirectory},
	{name: "pod-down-after-one-unreachable", mails: 2, critical: 1, earlier: 1, unrepaired: true, play: podDownAfterOneUnreachable},
	{name: "pod-refuses", mails: 7, critical: 4, play: podRefuses},
	{name: "pod-refuses-with-domain", mails: 7, critical: 4, play: podRefusesWithDomain},
	{name: "pod-refuses-after-three-refused", mails: 7, critical: 4, earlier: 3, unrepaired: true, play: podRefusesAfterThreeRefused},
	{name: "module-fails", mails: 7, play: moduleFails},
	{name: "module-gets-a-page", mails: 7, play: moduleGetsAPage},
	{name: "lock-repaired", mails: 3, critical: 2, play: lockRepaired},
	{name: "locked-each-hour", mails: 1, critical: 1, unrepaired: true, play: lockedEachHour},
	{name: "directory-expires", mails: 6, critical: 2, play: directoryExpires},
	{name: "foreign-failures", mails: 8, play: foreignFailures},

	{name: "expiry-ignored", mails: 7, critical: 3, play: expiryIgnored},
	{name: "undated-password", mails: 6, critical: 1, play: undatedPassword},
	{name: "undated-pod", mails: 5, critical: 1, play: undatedPod},
	{name: "undated-entry-damaged", mails: 4, critical: 1, play: undatedEntryDamaged},
	{name: "frozen-rotation", mails: 2, play: frozenRotation},
	{name: "eleven-expire", mails: 2, play: elevenExpire},
	{name: "pod-released", mails: 7, critical: 4, unrepaired: true, play: podReleased},
	{name: "refusal", mails: 2, critical: 1, play: refusal},
	{name: "one-refused-with-domain", mails: 2, critical: 1, play: oneRefusedWithDomain},
	{name: "lock-with-domain", mails: 2, critical: 1, play: lockWithDomain},
	{name: "directory-excludes-one", mails: 2, play: directoryExcludes("API_0*,API_1*")},
	{name: "directory-excludes-all", mails: 2, play: directoryExcludes("REPORTS")},
	{name: "four-locks", mails: 8, critical: 4, play: fourLocks},
	{name: "pair-with-copies", mails: 2, play: pairWithCopies},
	{name: "abandoned-change", mails: 4, critical: 2, play: abandonedChange},
	{name: "namespace", mails: 4, critical: 2, play: inNamespace},
	{name: "explained-lock", mails: 2, critical: 1, play: explainedLock},
	{name: "pod-refuses-with-explanation", mails: 7, critical: 4, play: podRefusesWithExplanation},
	{name: "maintenance-page", mails: 2, critical: 1, play: maintenancePage},
	{name: "deleted-user", mails: 2, critical: 1, play: deletedUser},
	{name: "locked-standby", mails: 2, play: lockedStandby(0)},
	{name: "locked-standby-for-a-day", mails: 3, play: lockedStandby(26 * time.Hour)},

	{name: "window-missed", mails: 3, play: windowMissed(1, "domain", 4*time.Hour)},
	{name: "window-missed-by-pod", mails: 3, play: windowMissed(integrations, "fusion", time.Hour)},
	{name: "window-missed-twice", mails: 3, play: windowMissedTwice},
	{name: "window-missed-in-outage", mails: 4, critical: 1, play: windowMissedInOutage},
	{name: "rotations-stop", mails: 8, play: rotationsStop},
	{name: "locked-after-release", mails: 9, critical: 5, split: true, play: lockedAfterRelease(0, 7)},
	{name: "two-locked-after-late-release", mails: 11, critical: 7, split: true, play: lockedAfterRelease(26*time.Hour, 1, 18)},
	{name: "logins-unanswered", mails: 4, critical: 3, play: loginsUnanswered},
	{name: "pair-after-outage", mails: 4, critical: 1, play: pairAfterOutage},
	{name: "pair-after-refresh", mails: 6, critical: 2, play: pairAfterRefresh},
	{name: "rejected-before-swap", mails: 3, critical: 1, play: rejectedBeforeSwap},
	{name: "stored-without-login", mails: 2, critical: 1, play: storedWithoutLogin(newPassword)},
	{name: "wrong-stored-without-login", mails: 2, critical: 2, unrepaired: true, play: storedWithoutLogin("Wrong-Horse-3")},
	{name: "release-rejected", mails: 6, critical: 6, unrepaired: true, play: releaseRejected},
	{name: "copy-falls-behind", mails: 2, play: copyFallsBehind},

	{name: "program-and-module", mails: 6, play: programAndModule(6*time.Hour, 6*time.Hour)},
	{name: "busy-program-and-module", mails: 5, play: programAndModule(30*time.Minute, day)},
	{name: "group-hides-standby", mails: 4, unrepaired: true, play: groupHidesStandby},
	{name: "locked-after-repair", mails: 7, critical: 4, unrepaired: true, play: lockedAfterRepair},
	{name: "pod-refuses-with-six-hour-checks", mails: 11, critical: 8, play: podRefusesWithRareChecks(6*time.Hour, nil)},
	{name: "pod-refuses-with-daily-checks", mails: 11, critical: 8, play: podRefusesWithRareChecks(day, nil)},
	{name: "pod-refuses-with-daily-checks-and-domain", mails: 11, critical: 8, play: podRefusesWithRareChecks(day, fields{"directory": "domain"})},
	{name: "tokens-released", mails: 9, critical: 5, split: true, play: tokensReleased},
	{name: "only-user-locked", mails: 2, critical: 1, play: onlyUserLocked(nil)},
	{name: "only-user-locked-with-domain", mails: 2, critical: 1, play: onlyUserLocked(fields{"directory": "domain"})},

	{name: "one-afternoon", mails: 5, play: oneAfternoon},
	{name: "one-password-forgotten", mails: 6, critical: 2, play: onePasswordForgotten},
	{name: "reminder-during-outage", mails: 5, critical: 1, play: reminderDuringOutage},

	{name: "pod-hangs-with-signer", mails: 2, critical: 1, play: podHangsWithSigner(0)},
	{name: "pod-hangs-with-tokens-in-use", mails: 2, critical: 1, play: podHangsWithSigner(7)},
	{name: "pod-returns-during-check", mails: 2, critical: 1, play: podReturnsDuringCheck},
	{name: "pod-fails-only-for-tokens", mails: 2, play: podFailsOnlyForTokens},
	{name: "pod-down-with-only-tokens", mails: 2, critical: 1, play: podDownWithOnlyTokens},
	{name: "certificate-waits", mails: 3, play: certificateWaits(integrations, 14*day)},
	{name: "certificate-ignored", mails: 8, critical: 3, play: certificateWaits(1, 29*day+9*time.Hour)},

	{name: "long-token-locked", mails: 2, critical: 1, play: longTokenLocked},
	{name: "unused-password-expires", mails: 2, play: unusedPasswordExpires},

	{name: "deadline-heeded", mails: 6, migrates: true, play: deadlineHeeded},
	{name: "passwords-end-early", mails: 14, critical: 4, migrates: true, play: passwordsEndEarly},
	{name: "passwords-end-on-time", mails: 14, critical: 4, migrates: true, play: passwordsEndOnTime},
	{name: "passwords-end-late", mails: 19, critical: 6, migrates: true, play: passwordsEndLate},
	{name: "passwords-end-for-two-days", mails: 16, critical: 6, migrates: true, play: passwordsEndForTwoDays},
	{name: "passwords-never-end", mails: 2, critical: 1, play: passwordsNeverEnd},

	{name: "module-fails-briefly-for-one", play: failsBriefly(module, 1, mounttest.Unavailable, shortFault)},
	{name: "module-fails-briefly", play: failsBriefly(module, integrations, mounttest.Unavailable, shortFault)},
	{name: "module-keeps-failing-for-one", mails: 2, play: keepsFailing(module, 1, 23*time.Minute)},
	{name: "module-keeps-failing", mails: 7, play: keepsFailing(module, integrations, 95*time.Minute)},
	{name: "token-module-fails-briefly-for-one", play: failsBriefly(moduleByToken, 1, mounttest.Unavailable, shortFault)},
	{name: "token-module-fails-briefly", play: failsBriefly(moduleByToken, integrations, mounttest.Unavailable, shortFault)},
	{name: "token-module-keeps-failing-for-one", mails: 2, play: keepsFailing(moduleByToken, 1, 130*time.Minute)},
	{name: "token-module-keeps-failing", mails: 7, play: keepsFailing(moduleByToken, integrations, 47*time.Minute)},
	{name: "fusion-fails-briefly-for-one", play: failsBriefly(fusionDirectory, 1, mounttest.Unavailable, shortFault)},
	{name: "fusion-fails-briefly", play: failsBriefly(fusionDirectory, integrations, mounttest.Unavailable, shortFault)},
	{name: "fusion-keeps-failing-for-one", mails: 2, play: keepsFailing(fusionDirectory, 1, 9*time.Minute)},
	{name: "fusion-keeps-failing", mails: 2, play: keepsFailing(fusionDirectory, integrations, 310*time.Minute)},
	{name: "fusion-hangs-for-hours", mails: 2, play: fusionHangsForHours},
	{name: "domain-fails-briefly-for-one", play: failsBriefly(domainDirectory, 1, mounttest.Unavailable, shortFault)},
	{name: "domain-fails-briefly", play: failsBriefly(domainDirectory, integrations, mounttest.Unavailable, shortFault)},
	{name: "domain-keeps-failing-for-one", mails: 2, play: keepsFailing(domainDirectory, 1, 41*time.Minute)},
	{name: "domain-keeps-failing", mails: 2, play: keepsFailing(domainDirectory, integrations, 12*time.Minute)},
	{name: "signer-fails-briefly-for-one", play: failsBriefly(signer, 1, mounttest.Unavailable, shortFault)},
	{name: "signer-fails-briefly", play: failsBriefly(signer, integrations, mounttest.Unavailable, shortFault)},
	{name: "signer-keeps-failing-for-one", mails: 2, critical: 1, play: keepsFailing(signer, 1, 170*time.Minute)},
	{name: "signer-keeps-failing", mails: 2, critical: 1, play: keepsFailing(signer, integrations, 75*time.Minute)},
	{name: "pair-module-fails-briefly", play: failsBriefly(moduleOfPair, 1, mounttest.Unavailable, shortFault)},
	{name: "pair-module-keeps-failing", mails: 2, play: keepsFailing(moduleOfPair, 1, 50*time.Minute)},
	{name: "module-fails-for-one-user", mails: 2, play: moduleFailsForOneUser},

	{name: "secret-regenerated", mails: 2, critical: 1, play: secretRegenerated},
	{name: "secret-deactivated", mails: 2, critical: 1, play: applicationDeactivated},
	{name: "secret-user-missing", mails: 8, critical: 7, play: clientUserMissingForAWeek},
	{name: "secret-domain-fails-briefly", play: failsBriefly(secretsDomain, integrations, mounttest.Unavailable, shortFault)},
	{name: "secret-domain-silent-for-one", mails: 2, critical: 1, play: secretsDomainSilent(1, 3*time.Hour, hangs)},
	{name: "secret-domain-silent", mails: 3, critical: 2, play: secretsDomainSilent(integrations, 3*time.Hour, mounttest.Unavailable)},
	{name: "secret-domain-silent-with-signer", mails: 4, critical: 3, play: secretsDomainSilentWithSigner},
	{name: "secret-grant-ends-for-a-day", mails: 3, critical: 2, play: grantEnds(day, (*site).skip, true)},
	{name: "secret-grant-ends-one-by-one", mails: 7, critical: 4, play: grantEnds(3*time.Hour, (*site).pass, true)},
	{name: "secret-grant-returns-by-itself", mails: 4, critical: 3, play: grantEnds(day, (*site).skip, false)},
	{name: "secret-grant-ends-for-a-week", mails: 9, critical: 8, play: grantEnds(7*day, (*site).skip, true)},
	{name: "secret-grant-ends-for-good", mails: 2, critical: 1, play: grantEndsForGood},
	{name: "secret-yearly-limit-for-one", mails: 2, play: yearlyLimit(1)},
	{name: "secret-yearly-limit", mails: 2, play: yearlyLimit(integrations)},
	{name: "secret-yearly-limit-ignored", mails: 14, unrepaired: true, play: yearlyLimitIgnored},
}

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
	s.Put("directories/fusion", s.FusionFields(nil))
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
	s.changePassword(s.received()[0], 1, true)

	before, err := s.pod.State(userOf(1))
	s.must(err)
	s.paste(s.received()[2])
	if after, _ := s.pod.State(userOf(1)); after.FailedInARow != before.FailedInARow {
		s.T.Errorf("the release has sent the replaced password of %s", userOf(1))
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
	s.Put("directories/fusion", s.FusionFields(nil))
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
		s.Put("directories/fusion", s.FusionFields(nil))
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
