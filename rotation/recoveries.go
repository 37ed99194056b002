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

// outageEndDetector remembers the users whose password Oracle rejected and later accepted again. Such a recovery suggests that an outage of
// the pod has ended, so that a release may spend another user's last attempt (see account.Snapshot.OutageEnded). Nothing is stored, so
// after a restart an operator has to reset Oracle's count for one more user to produce a new recovery. It is safe for concurrent use.
type outageEndDetector struct {
	cache          *store.Cache
	releaseMuByPod keylock.Locks[string] // by pod; held during a release that may spend a last attempt

	mu    sync.Mutex
	byPod map[string]map[account.ID]account.RefusalRecovery
}

// noteRefusalOnset remembers when Oracle began to reject a user's password, if the stored ledger has rejections. The ledger cannot tell that
// later, because a count reset or an unlock removes their charges.
func (d *outageEndDetector) noteRefusalOnset(user account.ID, stored lockout.Ledger) {
	if stored.RefusedLogins() == 0 {
		return
	}
	s, found := d.cache.SnapshotOfAccount(user)
	if !found {
		return
	}
	onset, known := s.RefusalOnset(clock.Now())

	d.mu.Lock()
	defer d.mu.Unlock()
	if !known || d.byPod[user.Pod()][user].LastLogin.Equal(onset.LastLogin) {
		return
	}
	if d.byPod[user.Pod()] == nil {
		d.byPod[user.Pod()] = map[account.ID]account.RefusalRecovery{}
	}
	d.byPod[user.Pod()][user] = account.RefusalRecovery{RefusalOnset: onset}
}

// noteAccepted records that Oracle has accepted a login of a user whom it was rejecting. That counts as a recovery only if the accepted
// password is the one that was rejected.
func (d *outageEndDetector) noteAccepted(user account.ID, stored lockout.Ledger, password lockout.Subject, now time.Time) {
	d.noteRefusalOnset(user, stored) // the rejections may have begun before this process started

	d.mu.Lock()
	defer d.mu.Unlock()

	switch recovery, found := d.byPod[user.Pod()][user]; {
	case !found || !recovery.Accepted.IsZero():
	case recovery.Subject == password:
		recovery.Accepted = now
		d.byPod[user.Pod()][user] = recovery
	default:
		delete(d.byPod[user.Pod()], user)
	}
}

// outageEnded reports whether another user's recovery shows that an outage caused the rejections of the account s, and has ended. A release
// may then spend the account's last attempt.
func (d *outageEndDetector) outageEnded(s account.Snapshot) bool {
	d.mu.Lock()
	others := slices.Collect(maps.Values(d.byPod[s.Integration.Account().Pod()]))
	d.mu.Unlock()

	return s.OutageEnded(others, clock.Now())
}

// releaseAtLastAttempt calls release for a user with one attempt left. If the pod's outage has ended, it passes ByOperator, for which the guard
// allows that attempt; otherwise it passes ByRelease. Only one such release runs for a pod at a time, and one that Oracle may have counted
// as failed discards the pod's recoveries. So a wrong guess locks at most one account.
func (d *outageEndDetector) releaseAtLastAttempt(
	ctx context.Context, user account.ID, release func(lockout.Initiator) (account.Verification, error),
) (account.Verification, error) {
	unlock, err := d.releaseMuByPod.Lock(ctx, user.Pod())
	if err != nil {
		return outOfTime(), nil
	}
	defer unlock()

	if s, found := d.cache.SnapshotOfAccount(user); !found || !d.outageEnded(s) {
		return release(lockout.ByRelease)
	}

	result, err := release(lockout.ByOperator)
	mayHaveCounted := err != nil || result.Refused() || result.Findings.Login == oracle.LoginUnanswered
	if mayHaveCounted {
		d.mu.Lock()
		defer d.mu.Unlock()
		delete(d.byPod, user.Pod())
	}
	return result, err
}
