package rotation

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/keylock"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// outageRecoveries remembers the users whose rejections have ended without another password; see account.Snapshot.OutageEnded. Nothing is
// stored, so after a restart an operator resets one more count. It is safe for concurrent use.
type outageRecoveries struct {
	cache            *store.Cache
	lastAttemptLocks keylock.Locks[string] // by pod; held during a release that may spend a last attempt

	mu    sync.Mutex
	byPod map[string]map[account.ID]account.RefusalRecovery
}

// noteRejections remembers when the rejections in a user's stored ledger began, because a reset or an unlock drops their charges.
func (r *outageRecoveries) noteRejections(user account.ID, stored lockout.Ledger) {
	if stored.RefusedLogins() == 0 {
		return
	}
	s, found := r.cache.SnapshotOfAccount(user)
	if !found {
		return
	}
	onset, known := s.RefusalOnset(clock.Now())

	r.mu.Lock()
	defer r.mu.Unlock()
	if !known || r.byPod[user.Pod()][user].LastLogin.Equal(onset.LastLogin) {
		return
	}
	if r.byPod[user.Pod()] == nil {
		r.byPod[user.Pod()] = map[account.ID]account.RefusalRecovery{}
	}
	r.byPod[user.Pod()][user] = account.RefusalRecovery{RefusalOnset: onset}
}

// noteAccepted ends a user's rejections. They count as a recovery only if the password is the one that was rejected.
func (r *outageRecoveries) noteAccepted(user account.ID, stored lockout.Ledger, password lockout.Subject, now time.Time) {
	r.noteRejections(user, stored) // they may have begun before this process

	r.mu.Lock()
	defer r.mu.Unlock()

	switch recovery, found := r.byPod[user.Pod()][user]; {
	case !found || !recovery.Accepted.IsZero():
	case recovery.Password == password:
		recovery.Accepted = now
		r.byPod[user.Pod()][user] = recovery
	default:
		delete(r.byPod[user.Pod()], user)
	}
}

// outageEnded reports whether a release may spend the last attempt of the account s.
func (r *outageRecoveries) outageEnded(s account.Snapshot) bool {
	r.mu.Lock()
	others := slices.Collect(maps.Values(r.byPod[s.Integration.Account().Pod()]))
	r.mu.Unlock()

	return s.OutageEnded(others, clock.Now())
}

// testLastAttempt calls release for a user with one attempt left, with the initiator that the guard allows to spend it if the pod's outage
// has ended. Only one such release of a pod runs at a time, and one that fails ends the exception. So it locks at most one account.
func (r *outageRecoveries) testLastAttempt(
	ctx context.Context, user account.ID, release func(lockout.Initiator) (account.Verification, error),
) (account.Verification, error) {
	unlock, err := r.lastAttemptLocks.Lock(ctx, user.Pod())
	if err != nil {
		return outOfTime(), nil
	}
	defer unlock()

	if s, found := r.cache.SnapshotOfAccount(user); !found || !r.outageEnded(s) {
		return release(lockout.ByRelease)
	}

	result, err := release(lockout.ByOperator)
	mayHaveCounted := err != nil || result.Refused() || result.Findings.Login == oracle.LoginUnanswered
	if mayHaveCounted {
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.byPod, user.Pod())
	}
	return result, err
}
