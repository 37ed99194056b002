package account_test

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/propertytest"
)

// crons holds frequent and rare schedules, both regular and irregular.
var crons = []string{
	"* * * * *", "*/7 * * * *", "0 * * * *", "30 2 * * *", "0 2 * * 1-5", "0 0 1 * *", "0 0 1,2,15 * *", "0 0 1 1 *", "* 0 1 1 *", "0 0 29 2 *",
	"59 23 31 12 *", "0 6 13 * 5", "0 0 31 1,12 *",
}

func drawDuration(rt *rapid.T, label string, shortest, longest time.Duration) time.Duration {
	d := time.Duration(rapid.Int64Range(int64(shortest), int64(longest)).Draw(rt, label))
	if rapid.IntRange(0, 9).Draw(rt, label+" is extreme") == 0 {
		d = rapid.SampledFrom([]time.Duration{shortest, longest}).Draw(rt, label)
	}
	return d
}

// anyRotation draws a valid policy.
func anyRotation(rt *rapid.T) account.Policy {
	longest := rapid.SampledFrom([]time.Duration{time.Hour, account.Day, 365 * account.Day, account.MaxPeriod}).Draw(rt, "scale")
	p := account.DefaultPolicy()
	switch rapid.IntRange(0, 2).Draw(rt, "schedule") {
	case 0:
		p.RotationPeriod = drawDuration(rt, "period", account.MinPeriod, longest)
	case 1:
		p.RotationSchedule = rapid.SampledFrom(crons).Draw(rt, "cron")
		if rapid.Bool().Draw(rt, "has a window") {
			p.RotationWindow = drawDuration(rt, "window", time.Hour, max(2*time.Hour, longest))
		}
	}

	if rapid.Bool().Draw(rt, "before expiry") {
		p.ExpiryWarning, p.PasswordMaxAge = 0, drawDuration(rt, "age", 2*account.MinPeriod, account.MaxPeriod)
		p.RotateBeforeExpiry = drawDuration(rt, "ahead", account.MinPeriod, p.PasswordMaxAge-account.MinPeriod)
	}
	if err := p.Validate(); err != nil {
		rt.Fatalf("the test draws a policy that is refused: %v", err)
	}
	return p
}

// anyBasis draws a password's rotation basis and a current time, as a clock that never jumps would produce them.
func anyBasis(rt *rapid.T) (account.NextRotationInput, time.Time) {
	b := account.NextRotationInput{EntryName: rapid.SampledFrom(someNames()).Draw(rt, "name"), MadeCurrentByRotation: rapid.Bool().Draw(rt, "rotated")}
	b.PasswordGenerated = rapid.Bool().Draw(rt, "own")
	year := rapid.SampledFrom([]int{1970, 2026, 2027, 2095, 2099, 9800, 9999}).Draw(rt, "year")
	b.PasswordCurrentSince = time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC).Add(drawDuration(rt, "last", 0, 364*account.Day))
	now := b.PasswordCurrentSince.Add(drawDuration(rt, "since", 0,
		rapid.SampledFrom([]time.Duration{time.Hour, account.Day, 100 * 365 * account.Day}).Draw(rt, "since when")))
	if rapid.Bool().Draw(rt, "expires") {
		b.PasswordSetAt = b.PasswordCurrentSince.Add(-drawDuration(rt, "set", 0, 400*account.Day))
		b.Expiry = b.PasswordSetAt.Add(drawDuration(rt, "life", 0, account.MaxPeriod))
	}

	if rapid.Bool().Draw(rt, "is held back") {
		b.NotBefore = now.Add(drawDuration(rt, "not before", -account.Day, 30*account.Day))
	}
	return b, now
}

func TestNextRotationProperties(t *testing.T) {
	t.Parallel()
	propertytest.Check(t, func(rt *rapid.T) {
		p := anyRotation(rt)
		b, now := anyBasis(rt)
		next := p.NextRotation(b, now)
		if again := p.NextRotation(b, now); !again.Equal(next) {
			rt.Fatalf("%v, and asked again %v", next, again)
		}
		if p.RotationScheduleKey() == "" && !next.IsZero() {
			rt.Fatalf("without a schedule it is %v", next)
		}

		off := p
		off.DisableAutomatedRotation = true
		if got := off.NextRotation(b, now); !got.IsZero() {
			rt.Fatalf("disabled, it is %v", got)
		}

		if next.IsZero() {
			return
		}
		if next.Before(b.PasswordCurrentSince) {
			rt.Fatalf("next = %v, want no earlier than the last rotation at %v", next, b.PasswordCurrentSince)
		}
		if next.Before(b.NotBefore) {
			rt.Fatalf("next = %v, want no earlier than NotBefore, %v", next, b.NotBefore)
		}
		if next.Year() > 9999 {
			rt.Fatalf("next = %v, want a year up to 9999", next)
		}
		if next.Location() != time.UTC {
			rt.Fatalf("next is in %v, want UTC", next.Location())
		}

		if _, err := next.MarshalJSON(); err != nil {
			rt.Fatalf("%v cannot be stored: %v", next, err)
		}
		checkBounds(rt, p, b, now, next)
	})
}

// checkBounds checks next against the documented limits of the policy's period, cron schedule and window.
func checkBounds(rt *rapid.T, p account.Policy, b account.NextRotationInput, now, next time.Time) {
	from := b.PasswordCurrentSince
	if b.NotBefore.After(from) {
		from = b.NotBefore
	}

	if p.RotationPeriod > 0 && p.RotateBeforeExpiry == 0 {
		ideal := b.PasswordCurrentSince.Add(p.RotationPeriod)
		earliest := ideal.Add(-p.RotationPeriod / 10)
		const lead = 3 * account.Day
		if latest := b.Expiry.Add(-lead); !b.PasswordGenerated && latest.After(b.PasswordCurrentSince) {
			ideal = clock.Earlier(ideal, latest)
			earliest = clock.Earlier(earliest, latest.Add(-lead/10))
		}

		if next.Before(earliest) || next.After(ideal) && next.After(from) {
			rt.Fatalf("%v is not from %v to %v", next, earliest, ideal)
		}
	}

	if p.RotationSchedule == "" || p.RotateBeforeExpiry != 0 {
		return
	}

	slot := slotOf(next, slotsOf(rt, p.RotationSchedule))
	if p.RotationWindow > 0 && next.Sub(slot) >= p.RotationWindow {
		rt.Fatalf("%v is past the window of %v", next, slot)
	}
	if late := next.Sub(slot); late >= maxCronSpread && !next.Equal(b.NotBefore) {
		rt.Fatalf("%v is %v after its slot", next, late)
	}
}

// slotsOf returns a function that finds the first slot after a time, even beyond the years that the parser searches.
func slotsOf(rt *rapid.T, cron string) func(time.Time) time.Time {
	schedule, err := account.ParseCron(cron)
	if err != nil {
		rt.Fatal(err)
	}
	return func(at time.Time) time.Time {
		slot := schedule.Next(at)
		for years := 1; slot.IsZero(); years++ {
			slot = schedule.Next(at.AddDate(years, 0, 0))
		}
		return slot
	}
}

// nextByWalking computes the next rotation by trying one slot after another.
func nextByWalking(rt *rapid.T, p account.Policy, b account.NextRotationInput, now time.Time) time.Time {
	after, from := slotsOf(rt, p.RotationSchedule), now
	if b.NotBefore.After(now) {
		from = b.NotBefore
	}
	bare := p
	bare.RotationWindow = 0

	for slot := after(b.PasswordCurrentSince); ; slot = after(slot) {
		if p.RotationWindow > 0 && !slot.Add(p.RotationWindow).After(from) {
			continue
		}
		at := bare.NextRotation(account.NextRotationInput{EntryName: b.EntryName, PasswordCurrentSince: slot.Add(-time.Second)}, slot)
		if at.Before(b.NotBefore) {
			return b.NotBefore
		}
		return at
	}
}

// NextRotation jumps to the first open window. It must be the one that a walk over all slots finds.
func TestNextRotationMatchesSlotBySlotSearch(t *testing.T) {
	t.Parallel()
	propertytest.Check(t, func(rt *rapid.T) {
		b, _ := anyBasis(rt)
		b.PasswordCurrentSince = accounttest.Start.Add(drawDuration(rt, "last", 0, account.Day))
		b.PasswordSetAt = time.Time{}
		b.Expiry = time.Time{}
		p := rotatingBy(rapid.SampledFrom(crons[1:9]).Draw(rt, "cron"), drawDuration(rt, "window", time.Hour, 3*account.Day))
		now := b.PasswordCurrentSince.Add(drawDuration(rt, "since", 0, 40*account.Day))
		b.NotBefore = time.Time{}
		if rapid.Bool().Draw(rt, "is held back") {
			b.NotBefore = now.Add(drawDuration(rt, "not before", -account.Day, 5*account.Day))
		}

		if got, want := p.NextRotation(b, now), nextByWalking(rt, p, b, now); !got.Equal(want) {
			rt.Fatalf("%v, and by walking %v", got, want)
		}
	})
}

// As time passes, the next rotation never moves earlier. Without a window, a rotation that is due stays due.
func TestNextRotationNeverMovesBack(t *testing.T) {
	t.Parallel()
	propertytest.Check(t, func(rt *rapid.T) {
		p := anyRotation(rt)
		b, now := anyBasis(rt)
		if rapid.IntRange(0, 3).Draw(rt, "clock") == 0 {
			now = b.PasswordCurrentSince.Add(-drawDuration(rt, "clock behind", 0, 30*account.Day))
		}
		next := p.NextRotation(b, now)
		due := rotationDue(p, b, now)

		later := now.Add(drawDuration(rt, "later", 0, 100*account.Day))
		moved := p.NextRotation(b, later)
		if !moved.IsZero() && (next.IsZero() || moved.Before(next)) {
			rt.Fatalf("at %v it is %v, at %v it is %v", now, next, later, moved)
		}

		// A due rotation stays due, unless its window can close or the clock is behind the last rotation.
		if p.RotationWindow != 0 || !now.After(b.PasswordCurrentSince) {
			return
		}
		if due && !rotationDue(p, b, later) {
			rt.Fatalf("not due at %v, want it still due as at %v", later, now)
		}
	})
}

// No rotation follows another at once, whatever dates the directory reports and however late. The only exception is a cron slot
// right after a late rotation.
func TestRotationsAreNeverBackToBack(t *testing.T) {
	t.Parallel()
	propertytest.Check(t, func(rt *rapid.T) {
		p := anyRotation(rt)
		b, now := anyBasis(rt)
		next := p.NextRotation(b, now)
		if next.IsZero() || p.RotationSchedule != "" {
			return
		}
		b.PasswordCurrentSince, b.MadeCurrentByRotation, b.NotBefore = next, true, time.Time{}
		life := b.Expiry.Sub(b.PasswordSetAt)
		if rapid.Bool().Draw(rt, "the directory shows it") && !b.PasswordSetAt.IsZero() {
			b.PasswordSetAt, b.Expiry = b.PasswordCurrentSince, b.PasswordCurrentSince.Add(life)
		}

		shortest := account.MinPeriod * 9 / 10
		if !b.Expiry.IsZero() {
			shortest = min(shortest, life*9/20)
		}

		if again := p.NextRotation(b, next); !again.IsZero() && again.Sub(next) < shortest {
			rt.Fatalf("rotated at %v, and again at %v, of a life of %v", next, again, life)
		}
	})
}

func TestRotationGapProperties(t *testing.T) {
	t.Parallel()
	propertytest.Check(t, func(rt *rapid.T) {
		p := anyRotation(rt)
		b, _ := anyBasis(rt)
		gap := p.RotationIntervalAt(b.PasswordCurrentSince)
		if (gap == 0) != (p.RotationScheduleKey() == "") || gap != 0 && gap < account.MinPeriod {
			rt.Fatalf("the gap is %v", gap)
		}

		if p.RotationSchedule == "" {
			return
		}
		after := slotsOf(rt, p.RotationSchedule)

		next := after(b.PasswordCurrentSince)
		before := next.Add(-gap)
		if before.After(b.PasswordCurrentSince) || !after(before.Add(-time.Second)).Equal(before) || !after(before).Equal(next) {
			rt.Fatalf("around %v the gap is %v, and the next slot %v", b.PasswordCurrentSince, gap, next)
		}
	})
}

// Rotations of 1,000 integrations are spread evenly over 20 intervals, even if the spread is days wide.
func TestRotationsSpreadEvenly(t *testing.T) {
	t.Parallel()
	const n, parts = 1000, 20
	for _, period := range []time.Duration{time.Hour, account.Day, 90 * account.Day, 365 * account.Day, account.MaxPeriod} {
		for _, form := range []string{"int-%d", "%05d", "INT_%04X", "gl-%d-prod"} {
			var counts [parts]int
			for _, name := range names(form, n) {
				next := rotatingEvery(period).NextRotation(
					account.NextRotationInput{EntryName: name, PasswordCurrentSince: accounttest.Start}, accounttest.Start)
				counts[int64(accounttest.Start.Add(period).Sub(next))/(int64(period)/10/parts+1)]++
			}

			for _, count := range counts {
				if count < n/parts/2 || count > n/parts*3/2 {
					t.Errorf("%s over a period of %v: %v", form, period, counts)
					break
				}
			}
		}
	}
}

func rotationDue(p account.Policy, b account.NextRotationInput, now time.Time) bool {
	next := p.NextRotation(b, now)
	return !next.IsZero() && !next.After(now)
}
