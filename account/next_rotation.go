package account

import (
	"crypto/sha256"
	"encoding/binary"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

const (
	// lastYear is the last year that RFC 3339 can represent. Later times count as never.
	lastYear = 9999
	// firstRotationLead is the least time before its expiry at which a policy with a rotation_period rotates a password that the engine did
	// not generate.
	firstRotationLead = 3 * Day
	// lastTryLead is how long before the password's expiry, or before the end of the rotation_window, the engine retries a rotation that
	// failed because of an outage.
	lastTryLead = 5 * time.Minute
)

// NextRotationInput holds the facts about an entry that, together with its policy, determine the time of the next rotation.
type NextRotationInput struct {
	EntryName string
	// PasswordCurrentSince is when a rotation, write or import made the stored credential current. If it is zero, no rotation is scheduled.
	PasswordCurrentSince time.Time
	// MadeCurrentByRotation is true if PasswordCurrentSince is the time of a rotation. The password's age then counts from
	// PasswordCurrentSince, even if PasswordSetAt is earlier.
	MadeCurrentByRotation bool
	// PasswordSetAt is when the stored password was set in Oracle. If it is zero, PasswordCurrentSince is used instead.
	PasswordSetAt time.Time
	// Expiry is when the stored password expires, or zero if it never does.
	Expiry time.Time
	// StandbyExpiry is when the standby password of a pair expires, or zero.
	StandbyExpiry time.Time
	// PasswordGenerated and StandbyPasswordGenerated are true if the engine generated that password.
	PasswordGenerated, StandbyPasswordGenerated bool
	// NotBefore is the end of a pause or backoff, or zero.
	NotBefore time.Time
}

// NextRotation returns the time of the next scheduled rotation, or zero if there is none. A past time means that it is overdue.
//
// Of the policy's period, cron schedule and rotate_before_expiry, whichever is due first applies. Each counts from the last rotation, even
// a manual one. A hash of the name staggers the rotations: they run early by up to a tenth of the period or of rotate_before_expiry, or
// late by up to a tenth of the gap between cron times.
func (p Policy) NextRotation(b NextRotationInput, now time.Time) time.Time {
	if p.DisableAutomatedRotation || b.PasswordCurrentSince.IsZero() {
		return time.Time{}
	}

	// If a clock that was ahead wrote PasswordCurrentSince, the password's age is unknown. Treat the password as very old, so that it is rotated at
	// once.
	earliest := clock.Later(b.PasswordCurrentSince, b.NotBefore)
	if b.PasswordCurrentSince.After(now.Add(clock.MaxStep)) {
		earliest = clock.Later(now, b.NotBefore)
		b.PasswordCurrentSince = now.Add(-MaxPeriod)
		if !b.Expiry.IsZero() {
			b.Expiry = now
		}
	}

	next := earliestNonZero(p.rotationDueByPeriod(b), p.rotationDueByCron(b, clock.Later(now, b.NotBefore)),
		p.rotationDueByExpiry(b), p.rotationDueByStandbyExpiry(b))
	if next.IsZero() {
		return next
	}

	next = clock.Later(next, earliest).UTC()
	if next.Year() > lastYear {
		return time.Time{}
	}
	return next
}

// RotationDue reports whether a rotation at the time next is due. It is if next has passed, or if the time in the cron expression has
// passed and only the offset that staggers the integrations remains.
func (p Policy) RotationDue(next, now time.Time) bool {
	switch {
	case next.IsZero(), next.Sub(now) > maxCronSpread:
		return false
	case !next.After(now):
		return true
	}
	schedule, err := ParseCron(p.RotationSchedule)
	if err != nil {
		return false
	}
	cronTimePassed := !slotAfter(schedule, next.Add(-maxCronSpread)).After(now)
	onlyOffsetLeft := slotAfter(schedule, now).After(next)
	return cronTimePassed && onlyOffsetLeft
}

// rotationDueByPeriod returns when rotation_period makes a rotation due, or zero if the policy has no period. The period counts from when
// the password was stored, so a password that was already old then could expire first. Such a password is rotated before its expiry
// instead.
func (p Policy) rotationDueByPeriod(b NextRotationInput) time.Time {
	if p.RotationPeriod == 0 {
		return time.Time{}
	}
	next := b.PasswordCurrentSince.Add(p.RotationPeriod - rotationOffset(b.EntryName, p.RotationPeriod/spreadDivisor))
	if p.RotateBeforeExpiry != 0 {
		return next
	}

	if lead, ok := b.leadOfFirstRotation(b.Expiry); ok && !b.PasswordGenerated {
		next = clock.Earlier(next, b.Expiry.Add(-lead))
	}
	if lead, ok := b.leadOfFirstRotation(b.StandbyExpiry); ok && !b.StandbyPasswordGenerated {
		next = clock.Earlier(next, b.standbyRotationDueAt(lead))
	}
	return next
}

// leadOfFirstRotation returns how long before its expiry a person's password is rotated. Storing a password must not cause its immediate
// rotation. So the offset is at most a tenth of the time that is left, and ok is false for a password that was stored too late, which a
// person must replace.
func (in NextRotationInput) leadOfFirstRotation(expiry time.Time) (lead time.Duration, ok bool) {
	left := expiry.Add(-firstRotationLead).Sub(in.PasswordCurrentSince)
	if left < MinPeriod {
		return 0, false
	}
	return firstRotationLead + rotationOffset(in.EntryName, min(firstRotationLead, left)/spreadDivisor), true
}

// rotationDueByCron returns the first cron time after the last rotation, plus a small offset that staggers the integrations. If the policy has a
// rotation window, it skips cron times whose window closed before from. The offset always fits in the window.
func (p Policy) rotationDueByCron(b NextRotationInput, from time.Time) time.Time {
	schedule, err := ParseCron(p.RotationSchedule)
	if err != nil {
		return time.Time{}
	}

	after := b.PasswordCurrentSince
	if p.RotationWindow != 0 {
		after = clock.Later(after, from.Add(-p.RotationWindow))
	}

	slot := slotAfter(schedule, after)
	if slot.IsZero() {
		return slot
	}

	gap := slotAfter(schedule, slot).Sub(slot)
	return slot.Add(rotationOffset(b.EntryName, min(gap/spreadDivisor, maxCronSpread)))
}

// lastRotationRetryInWindow returns when to retry a failed rotation for the last time before the open rotation_window closes. It returns zero if no
// window is open or that time has passed.
func (p Policy) lastRotationRetryInWindow(now time.Time) time.Time {
	schedule, err := ParseCron(p.RotationSchedule)
	if err != nil {
		return time.Time{}
	}

	return lastRotationRetryBefore(slotUpTo(schedule, now).Add(p.RotationWindow), now)
}

// lastRotationRetryBefore returns when to retry a failed rotation for the last time before end. It returns zero if that time has passed.
func lastRotationRetryBefore(end, now time.Time) time.Time {
	last := end.Add(-lastTryLead)
	if !last.After(now) {
		return time.Time{}
	}
	return last.UTC()
}

// rotationDueByExpiry returns when rotate_before_expiry makes a rotation due, or zero if it does not apply. Two rules keep a new password
// from being due again at once: its lifetime counts from its rotation, and a short-lived password is rotated halfway through.
func (p Policy) rotationDueByExpiry(b NextRotationInput) time.Time {
	if p.RotateBeforeExpiry == 0 || b.Expiry.IsZero() {
		return time.Time{}
	}

	set := b.PasswordSetAt
	if set.IsZero() {
		set = b.PasswordCurrentSince
	}
	life := max(0, b.Expiry.Sub(set))

	// The lifetime of a rotated password counts from the rotation, even if the directory still reports an older date.
	expiry := b.Expiry
	if b.MadeCurrentByRotation && set.Before(b.PasswordCurrentSince) {
		expiry = b.PasswordCurrentSince.Add(life)
	}

	// A password that lives shorter than rotate_before_expiry is rotated halfway through.
	lead := p.RotateBeforeExpiry
	if life-lead < MinPeriod {
		lead = life / 2
	}

	// The offset is small enough to keep the result after the time when the password was set.
	offset := rotationOffset(b.EntryName, min(lead, life-lead)/spreadDivisor)
	return expiry.Add(-lead - offset)
}

// rotationDueByStandbyExpiry returns when rotate_before_expiry replaces the standby password of a pair.
func (p Policy) rotationDueByStandbyExpiry(b NextRotationInput) time.Time {
	if p.RotateBeforeExpiry == 0 || b.StandbyExpiry.IsZero() {
		return time.Time{}
	}
	return b.standbyRotationDueAt(p.RotateBeforeExpiry)
}

// standbyRotationDueAt returns the standby's expiry minus lead. Applications may still be using that password after the accounts swap, so
// it is left alone for half of its remaining lifetime, and for at least twice MaxCredentialTTL.
func (in NextRotationInput) standbyRotationDueAt(lead time.Duration) time.Time {
	grace := max(in.StandbyExpiry.Sub(in.PasswordCurrentSince)/2, 2*MaxCredentialTTL)
	if !in.MadeCurrentByRotation {
		grace = 0
	}
	return clock.Later(in.StandbyExpiry.Add(-lead), in.PasswordCurrentSince.Add(grace))
}

// rotationOffset hashes name to an offset below width, to stagger rotations. Unlike staggerOffset it uses SHA-256, because with FNV, names
// that differ only in their last letter would get offsets just hours apart.
func rotationOffset(name string, width time.Duration) time.Duration {
	if width <= 0 {
		return 0
	}
	sum := sha256.Sum256([]byte(name))
	return time.Duration(binary.BigEndian.Uint64(sum[:]) % uint64(width)) //nolint:gosec // G115: the remainder is below width
}

// RotationIntervalAt returns the interval between the scheduled rotations around at, or zero if none are scheduled.
func (p Policy) RotationIntervalAt(at time.Time) time.Duration {
	switch {
	case p.DisableAutomatedRotation:
		return 0
	case p.RotationPeriod != 0:
		return p.RotationPeriod
	case p.RotationSchedule != "":
		schedule, err := ParseCron(p.RotationSchedule)
		if err != nil {
			return 0
		}
		return max(0, slotAfter(schedule, at).Sub(slotUpTo(schedule, at)))
	case p.RotateBeforeExpiry != 0:
		return max(0, p.PasswordMaxAge-p.RotateBeforeExpiry)
	}

	return 0
}
