package account

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"hash/fnv"
	"math/bits"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"github.com/robfig/cron/v3"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

const (
	// spreadDivisor staggers the checks and rotations of different integrations over a tenth of the schedule's interval.
	spreadDivisor = 10
	// maxCronSpread keeps a check close to the time in the cron expression.
	maxCronSpread = 15 * time.Minute
	// maxCron is the maximum length of a cron expression in bytes. It is enough to list every minute of an hour.
	maxCron = 256
)

var errCron = errors.New("must be a cron expression of five fields in UTC (minute hour day month weekday), such as 0 6 * * 1-5, without TZ=")

// errCronNever reports an expression such as 0 0 30 2 *.
var errCronNever = errors.New("matches no date, so correct the cron expression")

// ParseCron reads a five-field cron expression in UTC.
//
// Time zone prefixes are refused before the parser sees them: robfig/cron v3.0.1 panics on "TZ=0"
// (TestParseCronRejectsTimeZoneWithoutPanic).
func ParseCron(text string) (cron.Schedule, error) {
	if len(text) > maxCron || strings.ContainsAny(text, "=@") || len(strings.Fields(text)) != 5 {
		return nil, errCron
	}

	parser := cron.NewParser(cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow)
	schedule, err := parser.Parse(PlainCron(text))
	if err != nil {
		return nil, errCron
	}
	if schedule.Next(time.Unix(0, 0).UTC()).IsZero() {
		return nil, errCronNever
	}
	return schedule, nil
}

// RotationCronWarnings returns a warning for each part of a rotation schedule that probably means more rotations than its author wants.
func RotationCronWarnings(text string) (warnings []string) {
	schedule, _ := ParseCron(text)
	spec, ok := schedule.(*cron.SpecSchedule)
	if !ok {
		return nil
	}

	const star = 1 << 63 // the parser sets this bit for a field that is *
	switch {
	case bits.OnesCount64(spec.Minute&^star) > 1:
		warnings = append(warnings, "rotation_schedule rotates more than once in an hour, because its first field is the minute: "+
			"for once at 02:00, write 0 2 * * *")
	case bits.OnesCount64(spec.Hour&^star) > 1:
		warnings = append(warnings, "rotation_schedule rotates more than once in a day, because its second field is the hour: "+
			"for once at 02:00 on Saturdays, write 0 2 * * SAT")
	}

	if spec.Dom&star == 0 && spec.Dow&star == 0 {
		warnings = append(warnings, "rotation_schedule rotates on each of its days of the month, and also on each of its weekdays, "+
			"because cron cannot mean the first Sunday of a month: write * for one of the two")
	}
	return warnings
}

// ScheduleKey identifies the check schedule. It is stored with the time of the next check, to detect a change of schedule.
func (p Policy) ScheduleKey() string {
	if p.CheckSchedule != "" {
		return "cron " + p.CheckSchedule
	}
	return "period " + p.CheckPeriod.String()
}

// NextSlot returns the time of an integration's first scheduled check after base. A hash of the name staggers the checks: they
// run up to a tenth of the period early or, with a cron schedule, up to a tenth of the interval late.
func (p Policy) NextSlot(name string, base time.Time) time.Time {
	if p.CheckSchedule == "" {
		return base.Add(p.CheckPeriod - spread(name, p.CheckPeriod/spreadDivisor)).UTC()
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
		if at := slot.Add(spread(name, min(following.Sub(slot)/spreadDivisor, maxCronSpread))); at.After(base) {
			return at
		}
		slot = schedule.Next(slot)
	}

	return time.Time{}
}

// spread maps a name to a duration from 0 up to, but not including, width.
func spread(name string, width time.Duration) time.Duration {
	if width <= 0 {
		return 0
	}
	h := fnv.New64a()
	_, _ = h.Write([]byte(name))
	return time.Duration(h.Sum64() % uint64(width)) //nolint:gosec // G115: the remainder is below width
}

// sunday is crontab's second number for Sunday, which the parser does not accept.
const sunday = 7

// PlainCron rewrites weekdays that use 7 for Sunday, such as 7, 5-7 or sat-sun, as lists that every cron parser accepts.
func PlainCron(text string) string {
	fields := strings.Fields(text)
	if len(fields) != 5 {
		return text
	}
	parts := strings.Split(fields[4], ",")
	for i, part := range parts {
		parts[i] = plainWeekdays(part)
	}
	fields[4] = strings.Join(parts, ",")
	return strings.Join(fields, " ")
}

// plainWeekdays expands a weekday range that ends on Sunday, such as 5-7 or 1-7/2, into a list. Other input is returned unchanged.
func plainWeekdays(part string) string {
	days, every, stepped := strings.Cut(part, "/")
	first, last, ranged := strings.Cut(days, "-")
	from, known := weekday(first)
	to := from
	if ranged {
		var named bool
		to, named = weekday(last)
		if named && to == 0 && from > 0 { // sat-sun, where sunday is the end of a week
			to = sunday
		}
		known = known && named
	}

	step := 1
	if stepped {
		step, _ = strconv.Atoi(every)
	}

	if !known || to != sunday || from > to || step < 1 {
		return part
	}

	var list []string
	for day := from; day <= to; day += step {
		if text := strconv.Itoa(day % sunday); !slices.Contains(list, text) {
			list = append(list, text)
		}
	}
	return strings.Join(list, ",")
}

// weekday reads a day by its number, 0 to 7, or by its name.
func weekday(text string) (day int, known bool) {
	day = slices.Index([]string{"sun", "mon", "tue", "wed", "thu", "fri", "sat"}, strings.ToLower(text))
	if day >= 0 {
		return day, true
	}
	day, err := strconv.Atoi(text)
	return day, err == nil && day >= 0 && day <= sunday
}

// Limits of schedules and TTLs.
const (
	// lastYear is the last year that RFC 3339 can represent. Later times count as never.
	lastYear = 9999
	// cronHorizon is how far slotAfter skips ahead to search again. It is less than the five years that the cron parser searches.
	cronHorizon = 4 // years
	// longestCronGap exceeds the longest gap between two cron times, which is from 29 February 2096 to 29 February 2104.
	longestCronGap = 9 * 366 * Day
	// firstRotationLead is how long before its expiry a rotation_period replaces a password that the engine did not set, at the latest.
	firstRotationLead = 3 * Day
	// MinCredentialTTL and MaxCredentialTTL bound how long readers are told to cache a credential. A shorter time would only load
	// Vault, and a longer one would hide a manual rotation for more than an hour.
	MinCredentialTTL = time.Minute
	MaxCredentialTTL = time.Hour
)

// RotationBasis is what the next rotation depends on besides the policy.
type RotationBasis struct {
	Name string
	// Last is when a rotation, write or import made the stored credential current. If it is zero, no rotation is scheduled.
	Last time.Time
	// Rotated is true if Last is the time of a rotation. The password's age then counts from Last, even if Set is earlier.
	Rotated bool
	// Set is when the stored password was set in Oracle. If it is zero, Last is used instead.
	Set time.Time
	// Expiry is when the stored password expires, or zero if it never does.
	Expiry time.Time
	// StandbyExpiry is when the standby password of a pair expires, or zero.
	StandbyExpiry time.Time
	// Own and StandbyOwn are true if the engine generated that password.
	Own, StandbyOwn bool
	// NotBefore is the end of a pause or backoff, or zero.
	NotBefore time.Time
}

// NextRotation returns the time of the next scheduled rotation, or zero if there is none. A past time means that it is overdue.
//
// Of the policy's period, cron schedule and rotate_before_expiry, whichever is due first applies. Each counts from the last rotation, even
// a manual one. A hash of the name staggers the rotations: they run early by up to a tenth of the period or of rotate_before_expiry, or
// late by up to a tenth of the gap between cron times.
func (p Policy) NextRotation(b RotationBasis, now time.Time) time.Time {
	if p.DisableAutomatedRotation || b.Last.IsZero() {
		return time.Time{}
	}

	notEarlier := clock.Later(b.Last, b.NotBefore)
	if b.Last.After(now.Add(clock.MaxStep)) {
		// A wrong clock wrote Last, so the password's age is unknown. Rotate at once.
		notEarlier = clock.Later(now, b.NotBefore)
		b.Last = now.Add(-MaxPeriod)
		if !b.Expiry.IsZero() {
			b.Expiry = now
		}
	}

	var next time.Time
	for _, at := range []time.Time{p.byPeriod(b), p.byCron(b, clock.Later(now, b.NotBefore)), p.byExpiry(b), p.byStandbyExpiry(b)} {
		if next.IsZero() || (!at.IsZero() && at.Before(next)) {
			next = at
		}
	}

	if next.IsZero() {
		return next
	}

	next = clock.Later(next, notEarlier).UTC()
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
	return err == nil && !slotAfter(schedule, next.Add(-maxCronSpread)).After(now) && slotAfter(schedule, now).After(next)
}

// byPeriod returns the end of the period. That counts from storing, so a password that was older by then is rotated before it expires.
func (p Policy) byPeriod(b RotationBasis) time.Time {
	if p.RotationPeriod == 0 {
		return time.Time{}
	}
	next := b.Last.Add(p.RotationPeriod - spreadDays(b.Name, p.RotationPeriod/spreadDivisor))
	if p.RotateBeforeExpiry != 0 {
		return next
	}

	// A password that was stored in its last days is left to a person, because storing it must not end it at once.
	storedInTime := func(expiry time.Time) bool { return expiry.Sub(b.Last) > firstRotationLead }
	lead := firstRotationLead + spreadDays(b.Name, firstRotationLead/spreadDivisor)
	if !b.Own && storedInTime(b.Expiry) {
		next = clock.Earlier(next, b.Expiry.Add(-lead))
	}
	if !b.StandbyOwn && storedInTime(b.StandbyExpiry) {
		next = clock.Earlier(next, b.beforeStandbyExpiry(lead))
	}
	return next
}

// byCron returns the first cron time after the last rotation, plus a small offset that staggers the integrations. If the policy has
// a rotation window, it skips cron times whose window closed before the given time. The offset always fits in the window.
func (p Policy) byCron(b RotationBasis, from time.Time) time.Time {
	schedule, err := ParseCron(p.RotationSchedule)
	if err != nil {
		return time.Time{}
	}

	after := b.Last
	if p.RotationWindow != 0 {
		after = clock.Later(after, from.Add(-p.RotationWindow))
	}

	slot := slotAfter(schedule, after)
	if slot.IsZero() {
		return slot
	}

	gap := slotAfter(schedule, slot).Sub(slot)
	return slot.Add(spreadDays(b.Name, min(gap/spreadDivisor, maxCronSpread)))
}

// byExpiry returns the expiry minus rotate_before_expiry, with two exceptions that keep a new password from being due again at once. If a
// password's lifetime is shorter than rotate_before_expiry, the password is rotated halfway through. The lifetime of a rotated password
// counts from the rotation, even if the directory still reports an older date.
func (p Policy) byExpiry(b RotationBasis) time.Time {
	if p.RotateBeforeExpiry == 0 || b.Expiry.IsZero() {
		return time.Time{}
	}

	set := b.Set
	expiry := b.Expiry
	lead := p.RotateBeforeExpiry
	if set.IsZero() {
		set = b.Last
	}

	life := max(0, expiry.Sub(set))
	if b.Rotated && set.Before(b.Last) {
		expiry = b.Last.Add(life)
	}
	if life-lead < MinPeriod {
		lead = life / 2
	}
	return expiry.Add(-lead - spreadDays(b.Name, min(lead, life-lead)/spreadDivisor)) // the offset never moves the rotation to before the password was set
}

// byStandbyExpiry returns when rotate_before_expiry replaces the standby password of a pair.
func (p Policy) byStandbyExpiry(b RotationBasis) time.Time {
	if p.RotateBeforeExpiry == 0 || b.StandbyExpiry.IsZero() {
		return time.Time{}
	}
	return b.beforeStandbyExpiry(p.RotateBeforeExpiry)
}

// beforeStandbyExpiry returns the standby's expiry minus lead. Applications may still be using that password after the accounts swap, so
// it is left alone for half of its remaining lifetime, and for at least twice MaxCredentialTTL.
func (b RotationBasis) beforeStandbyExpiry(lead time.Duration) time.Time {
	grace := max(b.StandbyExpiry.Sub(b.Last)/2, 2*MaxCredentialTTL)
	if !b.Rotated {
		grace = 0
	}
	return clock.Later(b.StandbyExpiry.Add(-lead), b.Last.Add(grace))
}

// spreadDays hashes name to an offset below width, to stagger rotations. Unlike spread it uses SHA-256, because with FNV, names that differ
// only in their last letter would get offsets just hours apart.
func spreadDays(name string, width time.Duration) time.Duration {
	if width <= 0 {
		return 0
	}
	sum := sha256.Sum256([]byte(name))
	return time.Duration(binary.BigEndian.Uint64(sum[:]) % uint64(width)) //nolint:gosec // G115: the remainder is below width
}

// RotationGap returns the interval between the scheduled rotations around at, or zero if none are scheduled.
func (p Policy) RotationGap(at time.Time) time.Duration {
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

// slotAfter returns the first cron time after at. It may search twice, because Next looks only five years ahead and leap days can be eight
// years apart.
func slotAfter(schedule cron.Schedule, at time.Time) time.Time {
	if slot := schedule.Next(at.UTC()); !slot.IsZero() {
		return slot
	}
	return schedule.Next(at.UTC().AddDate(cronHorizon, 0, 0))
}

// slotUpTo returns the latest cron time up to the given time. It uses binary search, because cron.Schedule only looks forward.
func slotUpTo(schedule cron.Schedule, at time.Time) time.Time {
	from := at.Add(-longestCronGap).Truncate(time.Second)
	past := sort.Search(int(longestCronGap/time.Second), func(n int) bool {
		return slotAfter(schedule, from.Add(time.Duration(n)*time.Second)).After(at)
	})
	return from.Add(time.Duration(past) * time.Second)
}
