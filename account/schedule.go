package account

import (
	"hash/fnv"
	"time"
)

const (
	// spreadDivisor staggers the checks and rotations of different integrations over a tenth of the schedule's interval.
	spreadDivisor = 10
	// maxCronSpread keeps a check close to the time in the cron expression.
	maxCronSpread = 15 * time.Minute
)

// CheckScheduleKey identifies the check schedule. It is stored with the time of the next check, to detect a change of schedule.
func (p Policy) CheckScheduleKey() string {
	if p.CheckSchedule != "" {
		return "cron " + p.CheckSchedule
	}
	return "period " + p.CheckPeriod.String()
}

// NextCheckSlot returns the time of an integration's first scheduled check after base. A hash of the name staggers the checks: they
// run up to a tenth of the period early or, with a cron schedule, up to a tenth of the interval late.
func (p Policy) NextCheckSlot(name string, base time.Time) time.Time {
	if p.CheckSchedule == "" {
		return base.Add(p.CheckPeriod - staggerOffset(name, p.CheckPeriod/spreadDivisor)).UTC()
	}

	schedule, err := ParseCron(p.CheckSchedule)
	if err != nil {
		return time.Time{} // Validate refuses such a policy
	}

	// Start before base, because an earlier cron time may fall after base once this integration's offset is added.
	slot := schedule.Next(base.Add(-maxCronSpread).UTC())
	for !slot.IsZero() {
		following := schedule.Next(slot)
		if following.IsZero() {
			following = slot
		}
		offset := staggerOffset(name, min(following.Sub(slot)/spreadDivisor, maxCronSpread))
		if at := slot.Add(offset); at.After(base) {
			return at
		}
		slot = schedule.Next(slot)
	}

	return time.Time{}
}

// checkSlotAfter returns the time of the integration's first scheduled check after base. Each watched user has a fixed place in the period.
// An import stores a thousand of them in a minute, and their checks would otherwise all reach the identity domain together.
func (s Snapshot) checkSlotAfter(base time.Time) time.Time {
	p := s.Policy
	if !s.Integration.Watched || p.CheckSchedule != "" {
		return p.NextCheckSlot(s.Integration.Name, base)
	}

	offset := staggerOffset(s.Integration.Name, p.CheckPeriod)
	return base.Add(-offset).Truncate(p.CheckPeriod).Add(p.CheckPeriod + offset).UTC()
}

// staggerOffset maps a name to a duration from 0 up to, but not including, width.
func staggerOffset(name string, width time.Duration) time.Duration {
	if width <= 0 {
		return 0
	}
	h := fnv.New64a()
	_, _ = h.Write([]byte(name))
	return time.Duration(h.Sum64() % uint64(width)) //nolint:gosec // G115: the remainder is below width
}
