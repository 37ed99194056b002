package account

import (
	"slices"
	"time"
)

// This file finds the warnings that an integration has besides the one that its status shows.

// OtherWarnings returns one verdict for each further reason that is a warning, if the shown verdict is a warning too.
func (s Snapshot) OtherWarnings(shown Verdict, now time.Time) (others []Verdict) {
	if !shown.warning() {
		return nil
	}

	named := []Reason{shown.Reason}
	for _, v := range s.allWarnings(now) {
		if !slices.Contains(named, v.Reason) {
			named = append(named, v.Reason)
			others = append(others, v)
		}
	}
	return others
}

// allWarnings returns the warnings that no pause hides, for an integration without a critical problem.
func (s Snapshot) allWarnings(now time.Time) warningList {
	if s.Integration.Watched {
		return watchedProblems(s, now)
	}

	a := assess(s, now)
	if a.paused() {
		return a.warningsDespitePause()
	}
	return slices.Concat(a.warnings(), a.warningsDespitePause(), a.unknownExpiryWarning())
}

// HiddenModuleOrHostWarning returns the warning about a module or the host that follows from the record r, if the status does not show it because
// the shown verdict, an expiry or an imminent lock, takes precedence.
func (s Snapshot) HiddenModuleOrHostWarning(shown Verdict, r Record, now time.Time) (v Verdict, found bool) {
	if !slices.Contains([]Reason{ReasonPastExpiry, ReasonForeignFailedLogins, ReasonLoginsHeld}, shown.Reason) {
		return Verdict{}, false
	}
	v = s.worstOf(r, now, podUnreachable, moduleForbidden, moduleMissing, moduleError)
	return v, v.warning()
}
