package account

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
)

// During an outage, Oracle may reject valid passwords. This file decides when one user's accepted login shows that an outage also caused
// another user's rejections and is over, so that a release may use the other user's last attempt before a lock. One accepted login alone
// proves nothing about other users, so both users must have begun to fail at the same time.

// A RefusalOnset is the period in which Oracle began to reject a password that had worked.
type RefusalOnset struct {
	Subject      lockout.Subject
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
	return RefusalOnset{Subject: s.Integration.Subject(), LastLogin: lastLogin, FirstRefusal: refusal.firstRefusedAt}, true
}

func (o RefusalOnset) overlaps(other RefusalOnset) bool {
	return o.LastLogin.Before(other.FirstRefusal) && other.LastLogin.Before(o.FirstRefusal)
}

// A RefusalRecovery records when Oracle began to reject a password, and when it accepted the same password again.
type RefusalRecovery struct {
	RefusalOnset
	Accepted time.Time // when Oracle accepted the password again; zero while it still rejects it
}

// OutageEnded reports whether Oracle has probably stopped rejecting this user's password. That is so if another user of the pod began to be
// rejected at the same time and has since logged in, and Oracle has not refused this user after that login.
func (s Snapshot) OutageEnded(others []RefusalRecovery, now time.Time) bool {
	onset, known := s.RefusalOnset(now)
	return known && slices.ContainsFunc(others, func(r RefusalRecovery) bool {
		return !r.Accepted.IsZero() && r.overlaps(onset) && !s.Ledger.RefusedSince(r.Accepted)
	})
}

// PodAccountToRepairFirst returns the rejected account of a pod that an operator should repair first. If its password works again, that shows
// the end of an outage, and releases may test the accounts that began to fail at the same time. It returns false if there is no such other
// account.
func PodAccountToRepairFirst(accounts []Snapshot, now time.Time) (Snapshot, bool) {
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

	// Choose the median by first refusal, because the users that failed first or last are the likeliest to have a problem of their own.
	slices.SortStableFunc(all, func(a, z candidate) int { return a.FirstRefusal.Compare(z.FirstRefusal) })
	middle := all[len(all)/2]
	helps := slices.ContainsFunc(all, func(c candidate) bool { return c.index != middle.index && c.overlaps(middle.RefusalOnset) })
	return accounts[middle.index], helps
}
