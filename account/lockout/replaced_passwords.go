package lockout

import (
	"slices"
	"time"
)

// A Replacement records a user's former password. A password counts as replaced once Oracle accepts a login with a different password.
type Replacement struct {
	Fingerprint Fingerprint `json:"fingerprint"`
	Time        time.Time   `json:"time"`
	// Rotated is set if a rotation has since set another password.
	Rotated bool `json:"rotated,omitempty"`
	// Refused is set if a write has tried the password again, and Oracle refused it. Unlike a RejectedPassword, it outlasts an accepted login.
	Refused bool `json:"refused,omitempty"`
}

// maxReplaced limits the replaced passwords remembered per user. When the list is full, entries are dropped from the middle. The
// oldest must stay, because a playbook that is run again usually sends the integration's original password.
const maxReplaced = 16

// WithAcceptedPassword records the password of an accepted login. A user has only one password, so the previous password is marked as replaced.
// Set rotated if a rotation may have set the accepted password.
func (l Ledger) WithAcceptedPassword(fingerprint Fingerprint, rotated bool, now time.Time) Ledger {
	l.Replaced = withoutReplaced(l.Replaced, fingerprint)
	if fingerprint == "" || fingerprint == l.AcceptedPassword {
		return l
	}

	if l.AcceptedPassword != "" {
		l.Replaced = append(l.Replaced, Replacement{Fingerprint: l.AcceptedPassword, Time: now})
	}
	l.AcceptedPassword = fingerprint
	l.AcceptedPasswordSet = time.Time{} // the new password's date is not known yet

	// A rotation replaces all earlier passwords, including those that an operator had replaced before.
	for i, r := range l.Replaced {
		if rotated && !r.Rotated {
			l.Replaced[i].Rotated = true
			l.Replaced[i].Time = now
		}
	}

	// Keep the newest, and the oldest, which a playbook that is run again usually sends.
	if extra := len(l.Replaced) - maxReplaced; extra > 0 {
		const middle = maxReplaced / 2
		l.Replaced = slices.Delete(l.Replaced, middle, middle+extra)
	}
	return l
}

// ReplacedOn reports whether, and when, a rotation replaced the password with this fingerprint. A password can be restored in Oracle, so it
// stops counting as replaced once Oracle accepts it or an operator stores it again.
func (l Ledger) ReplacedOn(fingerprint Fingerprint) (at time.Time, replaced bool) {
	for _, r := range l.Replaced {
		if fingerprint != "" && r.Fingerprint == fingerprint && r.Rotated {
			return r.Time, true
		}
	}
	return time.Time{}, false
}

// ReplacedAfter reports whether Oracle accepted another password for the user after the given time.
func (l Ledger) ReplacedAfter(at time.Time) bool {
	return slices.ContainsFunc(l.Replaced, func(r Replacement) bool { return r.Time.After(at) })
}

// WorkedEarlier reports whether Oracle accepted this password, and has accepted another one since.
func (l Ledger) WorkedEarlier(fingerprint Fingerprint) bool {
	return slices.ContainsFunc(l.Replaced, func(r Replacement) bool { return r.Fingerprint == fingerprint })
}

// WithEarlierRefused records that a write has tried an earlier password again, and that Oracle refused it.
func (l Ledger) WithEarlierRefused(fingerprint Fingerprint, now time.Time) Ledger {
	l.Replaced = slices.Clone(l.Replaced)
	if i := slices.IndexFunc(l.Replaced, func(r Replacement) bool { return r.Fingerprint == fingerprint }); i >= 0 {
		l.Replaced[i].Refused = true
		return l
	}

	// The password was stored, but no login has shown that another one replaced it.
	l.Replaced = append(l.Replaced, Replacement{Fingerprint: fingerprint, Time: now, Refused: true})
	return l
}

// RefusedAsEarlier reports whether WithEarlierRefused has recorded this password, and it has neither worked nor been stored since.
func (l Ledger) RefusedAsEarlier(fingerprint Fingerprint) bool {
	return slices.ContainsFunc(l.Replaced, func(r Replacement) bool { return r.Fingerprint == fingerprint && r.Refused })
}

// commitTime is the longest time between the login of a write and its commit. The write may verify a standby account and a token meanwhile.
const commitTime = time.Minute

// JustReplaced reports whether Oracle accepted another password than this one so recently that the write of it may not be stored yet.
func (l Ledger) JustReplaced(fingerprint Fingerprint, now time.Time) bool {
	return slices.ContainsFunc(l.Replaced, func(r Replacement) bool {
		return r.Fingerprint == fingerprint && now.Sub(r.Time).Abs() < commitTime
	})
}

func withoutReplaced(all []Replacement, fingerprint Fingerprint) []Replacement {
	return without(all, func(r Replacement) bool { return r.Fingerprint == fingerprint })
}
