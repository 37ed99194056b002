//go:build sim

package inbox_test

import (
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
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
	// oneMore says what checks at the default period see and hourly ones miss. That costs one more mail, which oneMoreCritical may allow
	// to be critical.
	oneMore         string
	oneMoreCritical bool
	play            func(*site)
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

	{name: "expiry-ignored", mails: 7, critical: 3, oneMore: "the refusal before the repair", oneMoreCritical: true, play: expiryIgnored},
	{name: "undated-password", mails: 6, critical: 1, play: undatedPassword},
	{name: "undated-directory", mails: 3, play: undatedDirectory},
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
	{
		name: "locked-after-release", mails: 9, critical: 5, split: true, oneMore: "the group an hour later", oneMoreCritical: true,
		play: lockedAfterRelease(0, 7),
	},
	{
		name: "two-locked-after-late-release", mails: 11, critical: 7, split: true, oneMore: "other first members",
		play: lockedAfterRelease(26*time.Hour, 1, 18),
	},
	{name: "logins-unanswered", mails: 4, critical: 3, play: loginsUnanswered},
	{name: "pair-after-outage", mails: 4, critical: 1, oneMore: "a refused standby", play: pairAfterOutage},
	{name: "pair-after-refresh", mails: 6, critical: 2, play: pairAfterRefresh},
	{name: "rejected-before-swap", mails: 3, critical: 1, play: rejectedBeforeSwap},
	{name: "stored-without-login", mails: 2, critical: 1, play: storedWithoutLogin(newPassword)},
	{name: "wrong-stored-without-login", mails: 2, critical: 2, unrepaired: true, play: storedWithoutLogin("Wrong-Horse-3")},
	{name: "release-rejected", mails: 6, critical: 6, unrepaired: true, play: releaseRejected},
	{name: "copy-falls-behind", mails: 2, play: copyFallsBehind},

	{name: "program-and-module", mails: 6, play: programAndModule(6*time.Hour, 6*time.Hour)},
	{name: "busy-program-and-module", mails: 5, oneMore: "a check without a foreign failure", play: programAndModule(30*time.Minute, day)},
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
	{
		name: "signer-keeps-failing-for-one", mails: 2, critical: 1, oneMore: "a token that is still valid",
		play: keepsFailing(signer, 1, 170*time.Minute),
	},
	{
		name: "signer-keeps-failing", mails: 2, critical: 1, oneMore: "a token that is still valid",
		play: keepsFailing(signer, integrations, 75*time.Minute),
	},
	{name: "pair-module-fails-briefly", play: failsBriefly(moduleOfPair, 1, mounttest.Unavailable, shortFault)},
	{name: "pair-module-keeps-failing", mails: 2, play: keepsFailing(moduleOfPair, 1, 50*time.Minute)},
	{name: "module-fails-for-one-user", mails: 2, play: moduleFailsForOneUser},

	{name: "watched-lock", mails: 5, critical: 2, play: watchedLock},
	{name: "watched-typo", play: watchedTypo},
	{name: "watched-reminders", mails: 6, play: watchedReminders},
	{name: "watched-deleted", mails: 8, critical: 4, migrates: true, play: watchedDeleted},
	{name: "watched-domain-down", mails: 6, critical: 2, play: watchedDomainDown},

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
