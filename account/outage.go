package account

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
)

// This file decides when one user's login shows that an outage has caused another user's rejections, so that a release may spend that
// user's last attempt. One accepted user proves nothing about the rest, so both must have begun to fail at the same time.

// A RefusalOnset is the period in which Oracle began to reject a password that had worked.
type RefusalOnset struct {
	Password     lockout.Subject
	LastLogin    time.Time
	FirstRefusal time.Time
}

// RefusalOnset returns when Oracle may have begun to reject the stored password. It returns false unless that password has worked before, and
// nothing else explains the rejection.
func (s Snapshot) RefusalOnset(now time.Time) (RefusalOnset, bool) {
	refusal := s.Refusal()
	lastLogin := s.EffectiveRecord().LastSuccess
	explained := s.Ledger.ShowsProblem() || s.ReplacedInOracle() || s.PasswordExpired(now) || s.ChecksBarred()
	if !refusal.Charged || lastLogin.IsZero() || explained {
		return RefusalOnset{}, false
	}
	return RefusalOnset{Password: s.Integration.Subject(), LastLogin: lastLogin, FirstRefusal: refusal.first}, true
}

func (o RefusalOnset) overlaps(other RefusalOnset) bool {
	return o.LastLogin.Before(other.FirstRefusal) && other.LastLogin.Before(o.FirstRefusal)
}

// A RefusalRecovery is a series of rejections that has ended with an accepted login, although the password is the same.
type RefusalRecovery struct {
	RefusalOnset
	Accepted time.Time // zero while the rejections last
}

// OutageEnded reports whether one of the recoveries of the pod's other users shows that Oracle has probably stopped rejecting this one.
func (s Snapshot) OutageEnded(others []RefusalRecovery, now time.Time) bool {
	onset, known := s.RefusalOnset(now)
	return known && slices.ContainsFunc(others, func(r RefusalRecovery) bool {
		return !r.Accepted.IsZero() && r.overlaps(onset) && !s.Ledger.RefusedSince(r.Accepted)
	})
}

// FirstAccountToRepair returns the one of a pod's accounts whose recovery would probably let a release test the others. It returns false if no
// recovery would help another account.
func FirstAccountToRepair(accounts []Snapshot, now time.Time) (Snapshot, bool) {
	type candidate struct {
		RefusalOnset
		index int
	}
	var all []candidate
	for i, s := range accounts {
		if onset, known := s.RefusalOnset(now); known {
			all = append(all, candidate{onset, i})
		}
	}
	if len(all) == 0 {
		return Snapshot{}, false
	}

	// The users that failed first or last are the likeliest to have a problem of their own.
	slices.SortStableFunc(all, func(a, z candidate) int { return a.FirstRefusal.Compare(z.FirstRefusal) })
	middle := all[len(all)/2]
	helps := slices.ContainsFunc(all, func(c candidate) bool { return c.index != middle.index && c.overlaps(middle.RefusalOnset) })
	return accounts[middle.index], helps
}
