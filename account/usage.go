package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// This file decides what the reads from Vault show about an integration's password. An application with its own copy reads nothing, so the
// absence of reads shows nothing, and a single read of a token may be a person's.

// UsageWindow is how long a credential counts as in use after a read. It covers monthly jobs.
const UsageWindow = 35 * Day

// InUse reports whether a credential was read within UsageWindow before now.
func InUse(read, now time.Time) bool { return !read.IsZero() && now.Before(read.Add(UsageWindow)) }

// Usage describes the reads of an integration's password and tokens.
type Usage struct {
	PasswordReadAt time.Time // when applications last asked for the password
	TokenReads     ReadSeries
	RecordedSince  time.Time // when the recording of reads began
}

// A ReadSeries is a sequence of reads without a gap of UsageWindow. The zero value has no read.
type ReadSeries struct{ First, Last time.Time }

// With returns the series that r and other form together. If a gap of UsageWindow separates them, it returns the later one.
func (r ReadSeries) With(other ReadSeries) ReadSeries {
	if other.Last.Before(r.Last) {
		r, other = other, r
	}
	if InUse(r.Last, other.First) {
		other.First = clock.Earlier(r.First, other.First)
	}
	return other
}

// MoveProvedAt returns when the move to tokens is proved, if applications go on reading tokens and nobody reads the password again. It
// returns zero while no token is read.
func (u Usage) MoveProvedAt(now time.Time) time.Time {
	if !InUse(u.TokenReads.Last, now) {
		return time.Time{}
	}
	return clock.Later(u.TokenReads.First, u.PasswordReadAt).Add(UsageWindow)
}

// TokensInUse reports whether an application has read a token within UsageWindow.
func (s Snapshot) TokensInUse(now time.Time) bool { return InUse(s.Usage.TokenReads.Last, now) }

// PasswordUnused reports whether applications have read tokens within UsageWindow, but not the stored password. If they have read neither,
// the password still counts as needed, because an application may have a copy.
func (s Snapshot) PasswordUnused(now time.Time) bool {
	return s.AccessKind() == AccessBoth && s.TokensInUse(now) && !InUse(s.Usage.PasswordReadAt, now)
}

// MoveProved reports whether applications have read tokens, and no password, throughout the last UsageWindow. Unlike PasswordUnused, it
// cannot follow from a single read, and it also applies after the password was removed.
func (s Snapshot) MoveProved(now time.Time) bool { return reached(s.Usage.MoveProvedAt(now), now) }

// ReadersLeftRefusedPassword reports whether the readers of a refused password seem to have moved to tokens within UsageWindow. A token was
// read after the password, and nobody has asked for the password since its refusal, or for as long as any ttl lasts.
func (s Snapshot) ReadersLeftRefusedPassword(now time.Time) bool {
	read := s.Usage.PasswordReadAt
	quietSince := clock.Later(s.Refusal().FirstRefusedAt(), now.Add(-MaxCredentialTTL))
	return InUse(read, now) && !s.Usage.TokenReads.Last.Before(read) && !read.After(quietSince)
}
