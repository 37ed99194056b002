package account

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
	// Refused is set if a write has tried the password again, and Oracle refused it. Unlike a Rejection, it outlasts an accepted login.
	Refused bool `json:"refused,omitempty"`
}

func (r Replacement) byRotation() bool { return r.Rotated }

// maxReplaced limits the replaced passwords remembered per user. When the list is full, entries are dropped from the middle. The
// oldest must stay, because a playbook that is run again usually sends the integration's original password.
const maxReplaced = 16

// VerifiedBy records the password of an accepted login. A user has only one password, so the previous password is marked as replaced.
func (l Ledger) VerifiedBy(fingerprint Fingerprint, rotated bool, now time.Time) Ledger {
	l.Replaced = withoutReplaced(l.Replaced, fingerprint)
	if fingerprint == "" || fingerprint == l.AcceptedPassword {
		return l
	}

	if l.AcceptedPassword != "" {
		l.Replaced = append(l.Replaced, Replacement{Fingerprint: l.AcceptedPassword, Time: now})
	}

	for i, r := range l.Replaced {
		if rotated && !r.Rotated {
			l.Replaced[i].Rotated = true
			l.Replaced[i].Time = now
		}
	}

	if extra := len(l.Replaced) - maxReplaced; extra > 0 {
		l.Replaced = slices.Delete(l.Replaced, maxReplaced/2, maxReplaced/2+extra)
	}

	l.AcceptedPassword = fingerprint
	l.AcceptedPasswordSet = time.Time{}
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

// WorkedEarlier reports whether Oracle accepted this password, and has accepted another one since.
func (l Ledger) WorkedEarlier(fingerprint Fingerprint) bool {
	return slices.ContainsFunc(l.Replaced, func(r Replacement) bool { return r.Fingerprint == fingerprint })
}

// WithEarlierRefused records that a write has tried an earlier password again, and that Oracle refused it.
func (l Ledger) WithEarlierRefused(fingerprint Fingerprint, now time.Time) Ledger {
	l.Replaced = slices.Clone(l.Replaced)
	at := slices.IndexFunc(l.Replaced, func(r Replacement) bool { return r.Fingerprint == fingerprint })
	if at < 0 { // it was stored, but no login has shown that another password replaced it
		at = len(l.Replaced)
		l.Replaced = append(l.Replaced, Replacement{Fingerprint: fingerprint, Time: now})
	}
	l.Replaced[at].Refused = true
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
	return slices.DeleteFunc(slices.Clone(all), func(r Replacement) bool { return r.Fingerprint == fingerprint })
}

// CountReset returns the ledger after an operator states that Oracle's failure count is 0 again. It keeps the failed logins that
// still count against a login budget, so that repeated resets do not allow extra attempts. It drops all refused tokens, because a
// token-only user cannot clear them by logging in with a password.
func (l Ledger) CountReset(p Policy, now time.Time) Ledger {
	since := now.Add(-p.OperatorLoginWindow)
	l.Charges = slices.DeleteFunc(slices.Clone(l.Charges), func(c Charge) bool {
		outsideBudgets := c.Token || (c.By == ByPerson && !c.Time.After(since))
		return c.State != ChargePending && outsideBudgets
	})
	l.Rejections = slices.DeleteFunc(slices.Clone(l.Rejections), func(r Rejection) bool { return !r.Time.After(since) })
	return l
}

// HeldFor returns a copy of the ledger in which other entries' logins cannot start a hold for the integration or directory with this ID.
// Several entries can share an Oracle user, and one entry's wrong password must not put the others on hold.
func (l Ledger) HeldFor(id string) Ledger {
	l.Charges = slices.Clone(l.Charges)
	for i, c := range l.Charges {
		l.Charges[i].Other = c.Other || (c.For != Subject{} && c.For.IntegrationID != id)
	}
	return l
}
