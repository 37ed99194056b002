package lockout

import (
	"slices"
	"time"
)

// A ReplacedPassword records a user's former password. A password counts as replaced once Oracle accepts a login with a different password.
type ReplacedPassword struct {
	Fingerprint Fingerprint `json:"fingerprint"`
	Time        time.Time   `json:"time"`
	// Rotated is set if a rotation has since set another password.
	Rotated bool `json:"rotated,omitempty"`
	// RefusedOnReuse is set if a write has tried the password again, and Oracle refused it. Unlike a RejectedPassword, it outlasts an
	// accepted login.
	RefusedOnReuse bool `json:"refused,omitempty"`
}

// maxReplaced limits the replaced passwords remembered per user. When the list is full, entries are dropped from the middle. The
// oldest must stay, because a playbook that is run again usually sends the integration's original password.
const maxReplaced = 16

// WithAcceptedPassword records the password of an accepted login. A user has only one password, so the previous password is marked as replaced.
// Set rotated if a rotation may have set the accepted password.
func (l Ledger) WithAcceptedPassword(fingerprint Fingerprint, rotated bool, now time.Time) Ledger {
	l.ReplacedPasswords = withoutReplaced(l.ReplacedPasswords, fingerprint)
	if fingerprint == "" || fingerprint == l.AcceptedPassword {
		return l
	}

	if l.AcceptedPassword != "" {
		l.ReplacedPasswords = append(l.ReplacedPasswords, ReplacedPassword{Fingerprint: l.AcceptedPassword, Time: now})
	}
	l.AcceptedPassword = fingerprint
	l.AcceptedPasswordSetAt = time.Time{} // the new password's date is not known yet

	// A rotation replaces all earlier passwords, including those that an operator had replaced before.
	for i, r := range l.ReplacedPasswords {
		if rotated && !r.Rotated {
			l.ReplacedPasswords[i].Rotated = true
			l.ReplacedPasswords[i].Time = now
		}
	}

	// If the list is too long, drop entries from the middle. The oldest stay, because a playbook that is run again usually sends the
	// original password.
	if extra := len(l.ReplacedPasswords) - maxReplaced; extra > 0 {
		const middle = maxReplaced / 2
		l.ReplacedPasswords = slices.Delete(l.ReplacedPasswords, middle, middle+extra)
	}
	return l
}

// ReplacedByRotation reports whether, and when, a rotation replaced the password with this fingerprint. A password can be restored in
// Oracle, so it stops counting as replaced once Oracle accepts it or an operator stores it again.
func (l Ledger) ReplacedByRotation(fingerprint Fingerprint) (at time.Time, replaced bool) {
	for _, r := range l.ReplacedPasswords {
		if fingerprint != "" && r.Fingerprint == fingerprint && r.Rotated {
			return r.Time, true
		}
	}
	return time.Time{}, false
}

// PasswordReplacedAfter reports whether Oracle accepted another password for the user after the given time.
func (l Ledger) PasswordReplacedAfter(at time.Time) bool {
	return slices.ContainsFunc(l.ReplacedPasswords, func(r ReplacedPassword) bool { return r.Time.After(at) })
}

// AcceptedThenReplaced reports whether Oracle accepted this password, and has accepted another one since.
func (l Ledger) AcceptedThenReplaced(fingerprint Fingerprint) bool {
	return slices.ContainsFunc(l.ReplacedPasswords, func(r ReplacedPassword) bool { return r.Fingerprint == fingerprint })
}

// WithOldPasswordRefused records that a write has tried an earlier password again, and that Oracle refused it.
func (l Ledger) WithOldPasswordRefused(fingerprint Fingerprint, now time.Time) Ledger {
	l.ReplacedPasswords = slices.Clone(l.ReplacedPasswords)
	if i := slices.IndexFunc(l.ReplacedPasswords, func(r ReplacedPassword) bool { return r.Fingerprint == fingerprint }); i >= 0 {
		l.ReplacedPasswords[i].RefusedOnReuse = true
		return l
	}

	// The password was stored, but no login has shown that another one replaced it.
	l.ReplacedPasswords = append(l.ReplacedPasswords, ReplacedPassword{Fingerprint: fingerprint, Time: now, RefusedOnReuse: true})
	return l
}

// OldPasswordRefused reports whether WithOldPasswordRefused has recorded this password, and it has neither worked nor been stored since.
func (l Ledger) OldPasswordRefused(fingerprint Fingerprint) bool {
	return slices.ContainsFunc(l.ReplacedPasswords, func(r ReplacedPassword) bool { return r.Fingerprint == fingerprint && r.RefusedOnReuse })
}

// maxCommitDelay is the longest time between the login of a write and its commit. The write may verify a standby account and a token meanwhile.
const maxCommitDelay = time.Minute

// JustReplaced reports whether Oracle accepted another password than this one so recently that the write of it may not be stored yet.
func (l Ledger) JustReplaced(fingerprint Fingerprint, now time.Time) bool {
	return slices.ContainsFunc(l.ReplacedPasswords, func(r ReplacedPassword) bool {
		return r.Fingerprint == fingerprint && now.Sub(r.Time).Abs() < maxCommitDelay
	})
}

func withoutReplaced(all []ReplacedPassword, fingerprint Fingerprint) []ReplacedPassword {
	return without(all, func(r ReplacedPassword) bool { return r.Fingerprint == fingerprint })
}
