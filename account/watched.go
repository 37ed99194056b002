package account

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// A watched user is an integration without any login. The engine knows it only through its identity domain, so none of the rules about
// passwords and tokens apply to it. This file has its rules.

// watchedWarningAttempts is the number of remaining attempts from which failed logins of a watched user are a warning. No login of the
// engine resets Oracle's count, so a single mistyped password would otherwise be reported for weeks.
const watchedWarningAttempts = 2

// Errors returned by Directory.CheckMayWatch.
var (
	ErrCannotWatch = errors.New("a watched user needs a directory of the type identity_domain, because only that shows locks and expiry")
	ErrPodNotKnown = errors.New("the directory is not known to belong to this pod")
)

// CheckMayWatch returns an error if the directory's answers cannot stand for a watched user of the pod at serverURL. No login would show
// that the directory describes a namesake on another pod.
func (d Directory) CheckMayWatch(serverURL string) error {
	switch {
	case d.Kind != oracle.IdentityDomain:
		return ErrCannotWatch
	case !d.BelongsToPod(serverURL):
		return fmt.Errorf("%w, because allowed_server_hosts does not list exactly %s. %s", ErrPodNotKnown, oracle.Host(serverURL), askIfSameDomain)
	}
	return nil
}

// WatchedStatus returns the identity domain's last answer about a watched user, and reports whether there is one. The answer stays valid
// through an outage, because only another answer can show that a problem has ended.
func (s Snapshot) WatchedStatus() (status oracle.UserStatus, known bool) {
	if observation := s.Ledger.Observation; observation != nil && observation.IntegrationID == s.Integration.ID {
		return observation.Status, true
	}
	return oracle.UserStatus{}, false
}

// seenAtLastCheck reports whether the identity domain answered the last time that a check or write asked about a watched user.
func (s Snapshot) seenAtLastCheck() bool {
	_, known := s.WatchedStatus()
	return known && !s.EffectiveRecord().DirectoryAnswerMissing
}

// MayWatch reports whether the settings of the mount and the directory allow a lookup of a watched user.
func (s Snapshot) MayWatch() bool { return s.HostAllowed && s.Integration.DirectoryAllowlistErr == nil }

// WatchedAttemptsLeft returns how many more failed logins lock a watched user, and reports whether logins have failed and can lock it. If the
// domain's policy cannot be read, it assumes Oracle's usual limit.
func (s Snapshot) WatchedAttemptsLeft() (left int, failing bool) {
	status, _ := s.WatchedStatus()
	limit := lockout.MaxInARow + 1
	if status.Rules.LockAfter != nil {
		limit = *status.Rules.LockAfter
	}

	failures := failuresOf(status)
	return max(0, limit-failures), failures > 0 && limit > 0
}

// judgeWatched returns the verdict for a watched user. As for other integrations, a pause hides only warnings.
func judgeWatched(s Snapshot, now time.Time) Verdict {
	problems := watchedProblems(s, now)
	switch {
	case len(problems) > 0:
		return problems[0]
	case now.Before(s.Integration.PausedUntil):
		return verdictOf(ReasonPaused, NoConfidence)
	case !s.seenAtLastCheck():
		return verdictOf(ReasonNeverChecked, NoConfidence)
	}
	return verdictOf(ReasonWatched, Confirmed)
}

// watchedProblems returns the problems of a watched user that no pause hides, the most important first.
func watchedProblems(s Snapshot, now time.Time) (l warningList) {
	status, _ := s.WatchedStatus()
	expiry := s.Expiry()
	left, failing := s.WatchedAttemptsLeft()

	// These problems are critical.
	l.addIf(status.Found == oracle.No, ReasonNoSuchUser, Confirmed)
	l.addIf(status.Locked == oracle.Yes, ReasonLocked, Confirmed)
	l.addIf(status.Active == oracle.No, ReasonInactive, Confirmed)
	l.addIf(status.MustChange == oracle.Yes, ReasonMustChange, Confirmed)
	l.addIf(status.Expired == oracle.Yes, ReasonExpired, Confirmed)
	l.addIf(reached(expiry, now) && !s.maxAgeUnenforced(), ReasonPastExpiry, Inferred)
	l.addIf(s.Integration.Disabled, ReasonDisabledInVault, Confirmed)

	// These are warnings.
	l.addIf(!s.HostAllowed, ReasonHostNotAllowed, Confirmed)
	l.addIf(s.hasOwnConfigProblem(), ReasonConfigurationTrouble, Confirmed)
	l.addIf(failing && left <= watchedWarningAttempts, ReasonForeignFailedLogins, Confirmed)
	l.addIf(reached(s.ExpiryWarnFrom(), now) && now.Before(expiry), ReasonExpiring, Inferred)
	l.addIf(reached(expiry, now) && s.maxAgeUnenforced(), ReasonPastMaxAge, Inferred)
	if now.Before(s.Integration.PausedUntil) {
		l = slices.DeleteFunc(l, Verdict.warning)
	}

	l.addIf(s.StorageFailing, ReasonStorageFailing, NoConfidence)
	return l
}

// RecordAfterWatch returns the record of a watched user after a check or write that has asked the identity domain. It does not update the
// verdict.
func RecordAfterWatch(s Snapshot, answered bool, now time.Time) Record {
	r := s.EffectiveRecord().withNextCheckSlot(s, now)
	r.LastCheck = now
	r.DirectoryAnswerMissing = !answered
	return r
}
