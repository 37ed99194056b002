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

	a := assess(s, now)
	all := a.warningsDespitePause()
	if !a.paused() {
		all = slices.Concat(a.warnings(), all, a.unknownExpiryWarning())
	}

	named := []Reason{shown.Reason}
	for _, v := range all {
		if !slices.Contains(named, v.Reason) {
			named = append(named, v.Reason)
			others = append(others, v)
		}
	}
	return others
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
