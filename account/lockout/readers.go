package lockout

import (
	"slices"
	"time"
)

// This file divides an account's attempts among the proxies and clients that send its password. Oracle counts the failed logins of all of
// them towards one lock, and each knows only its own.

const (
	// SafeReaders is how many busy readers cannot lock an account: each fails once, and one check confirms that.
	SafeReaders = MaxInARow - 1
	// busyPeriod is how long after a read a reader may still cause a failed login that the engine has not heard of. The reader sends logins
	// for a second before it reads again, and Oracle takes up to two seconds to refuse one.
	busyPeriod = 3 * time.Second
	// soleReaderLimit is the number of logins in flight for a reader that has the password to itself.
	soleReaderLimit = 2
	// maxReaders limits the readers that are remembered for a password. Any further ones are not counted.
	maxReaders = 64
)

// Readers lists the proxies and clients that are busy with one password, or whose failed logins still count. It is kept in memory only.
type Readers []reader

type reader struct {
	id       string
	readAt   time.Time
	returned bool // the reader was already busy at its last read
	failures int  // its own failed logins, without those that it has taken over from reports
	limit    int  // the highest number of logins in flight that it was allowed within busyPeriod of limitAt
	limitAt  time.Time
}

func (r reader) busy(now time.Time) bool { return now.Sub(r.readAt).Abs() < busyPeriod }

// failing reports whether the reader has failed logins, and goes on reporting them.
func (r reader) failing(now time.Time) bool { return r.failures > 0 && r.busy(now) }

// unreportedLogins returns how many logins of the reader may have failed, or may still fail, without the engine knowing.
func (r reader) unreportedLogins(now time.Time) int {
	if now.Sub(r.limitAt).Abs() >= busyPeriod {
		return 0
	}
	return r.limit
}

// WithRead returns the readers after the one with this ID has asked for the password, and has stated its own failed logins.
func (rs Readers) WithRead(id string, failures int, l Ledger, now time.Time) Readers {
	rs = without(rs, func(r reader) bool { return !r.busy(now) && (r.failures == 0 || l.ReaderFailures == 0) })

	i := slices.IndexFunc(rs, func(r reader) bool { return r.id == id })
	if i < 0 {
		if len(rs) >= maxReaders {
			return rs
		}
		return append(rs, reader{id: id, readAt: now, failures: failures})
	}

	if failures > rs[i].failures { // the logins that it was allowed are now counted as failures
		rs[i].limit = 0
	}
	rs[i].returned = rs[i].busy(now)
	rs[i].readAt = now
	rs[i].failures = failures
	return rs
}

// WithLimit returns the readers after the one with this ID was told how many logins it may have in flight.
func (rs Readers) WithLimit(id string, limit int, now time.Time) Readers {
	i := slices.IndexFunc(rs, func(r reader) bool { return r.id == id })
	if i < 0 || limit < rs[i].unreportedLogins(now) { // logins under the higher limit may still be in flight
		return rs
	}

	rs = slices.Clone(rs)
	rs[i].limit = limit
	rs[i].limitAt = now
	return rs
}

// FailuresBeside returns how many failed logins to count for the readers other than the one with this ID, when that one reports a failure.
// Each busy one counts once, because the password has probably failed for it too, and its report may come after the engine's check.
func (rs Readers) FailuresBeside(id string, now time.Time) (failures int) {
	for _, r := range rs {
		if r.id != id {
			failures += max(r.failures, min(r.unreportedLogins(now), 1))
		}
	}
	return failures
}

// Busy returns the number of readers that are busy with the password.
func (rs Readers) Busy(now time.Time) (busy int) {
	for _, r := range rs {
		if r.busy(now) {
			busy++
		}
	}
	return busy
}

// LoginLimit returns how many logins the reader with this ID may have in flight. Set mayCheck if the engine would check the password after
// a report of a failed login.
func (rs Readers) LoginLimit(id string, l Ledger, mayCheck bool, now time.Time) int {
	own := reader{id: id}
	if i := slices.IndexFunc(rs, func(r reader) bool { return r.id == id }); i >= 0 {
		own = rs[i]
	}

	// Readers report less than MaxInARow. That count stands for a damaged ledger, which must not stop applications.
	reported := l.ReaderFailures
	if reported >= MaxInARow {
		reported = 0
	}

	failures, pending := rs.loginsBeside(own, now)
	failures = max(failures+own.failures, reported)

	// A reader that knows of all failures keeps within the count by its own rules. After a rest it begins with one login, because
	// other replicas often begin at the same moment.
	if pending == 0 && failures == own.failures {
		if own.returned && rs.Busy(now) == 1 && len(l.Charges) == 0 {
			return soleReaderLimit
		}
		return 1
	}

	// More readers than are safe must still be able to work.
	if rs.Busy(now) > SafeReaders {
		pending = min(pending, SafeReaders-1)
	}

	// Keep an attempt for the check that a first failure will cause, or that a reported one is causing.
	byEngine := l.FailedLogins() - l.ReaderFailures
	if failures == 0 || (reported > 0 && mayCheck && slices.ContainsFunc(rs, func(r reader) bool { return r.failing(now) })) {
		byEngine = max(byEngine, 1)
	}

	if failures+pending+byEngine >= MaxInARow {
		return 0
	}
	return 1
}

// loginsBeside returns the failed logins of the readers other than own, and the logins that they may add to those.
func (rs Readers) loginsBeside(own reader, now time.Time) (failures, pending int) {
	for _, r := range rs {
		if r.id == own.id {
			continue
		}

		logins := r.unreportedLogins(now)
		if r.failing(now) && own.failures == 0 { // leave room for its test, which is what clears its failures
			logins = max(logins, 1)
		}
		failures += r.failures
		pending += logins
	}
	return failures, pending
}
