package account_test

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
)

// rotating returns the default policy, modified by change.
func rotating(change func(*account.Policy)) account.Policy {
	p := account.DefaultPolicy()
	change(&p)
	return p
}

func rotatingEvery(d time.Duration) account.Policy {
	return rotating(func(p *account.Policy) { p.RotationPeriod = d })
}

func rotatingBy(cron string, window time.Duration) account.Policy {
	return rotating(func(p *account.Policy) { p.RotationSchedule, p.RotationWindow = cron, window })
}

func rotatingBefore(expiry time.Duration) account.Policy {
	return rotating(func(p *account.Policy) { p.RotateBeforeExpiry = expiry })
}

// someNames returns enough integration names to cover the whole spread.
func someNames() []string {
	return append(names("int-%d", 200), "", "GL", strings.Repeat("x", 1000), "ünï")
}

// on returns a time in March 2026, which begins on a Sunday.
func on(day, hour, minute int) time.Time {
	return time.Date(2026, 3, day, hour, minute, 0, 0, time.UTC)
}

// A rotationCase is a test case for NextRotation. For all of someNames, the results must lie in [first, end). If end is zero,
// they must equal first.
type rotationCase struct {
	policy     account.Policy
	basis      account.NextRotationInput
	now        time.Time
	first, end time.Time
}

func (p rotationCase) check(t *testing.T) {
	t.Helper()
	var earliest, latest time.Time
	for _, name := range someNames() {
		p.basis.EntryName = name
		next := p.policy.NextRotation(p.basis, p.now)
		outside := next.Before(p.first) || !next.Before(p.end)
		if p.end.IsZero() {
			outside = !next.Equal(p.first)
		}
		if outside {
			t.Fatalf("%q: %v, want from %v to %v", name, next, p.first, p.end)
		}
		if next.Location() != time.UTC {
			t.Errorf("%q: next is in %v", name, next.Location())
		}

		if earliest.IsZero() || next.Before(earliest) {
			earliest = next
		}
		if next.After(latest) {
			latest = next
		}
	}

	if width := p.end.Sub(p.first); !p.end.IsZero() && latest.Sub(earliest) < width*9/10 {
		t.Errorf("spread from %v to %v, want about all of %v", earliest, latest, width)
	}
}

// early returns p with the expected range of an early spread: from tenthOf/10 before at, up to and including at.
func early(p rotationCase, at time.Time, tenthOf time.Duration) rotationCase {
	p.first, p.end = at.Add(1-tenthOf/10), at.Add(1)
	return p
}

func TestNextRotation(t *testing.T) {
	t.Parallel()
	at := func(last time.Time) account.NextRotationInput {
		return account.NextRotationInput{PasswordCurrentSince: last}
	}
	pausedUntil := func(end time.Time) account.NextRotationInput {
		return account.NextRotationInput{PasswordCurrentSince: accounttest.Start, NotBefore: end}
	}
	night, nightWindow := rotatingBy("0 2 * * *", 0), rotatingBy("0 2 * * *", time.Hour)
	weekdays := rotatingBy("0 2 * * 1-5", 0)
	disabled := rotatingEvery(account.Day)
	disabled.DisableAutomatedRotation = true

	const quarter = 15 * time.Minute
	tests := map[string]rotationCase{
		"nothing is scheduled":           {policy: account.DefaultPolicy(), basis: at(accounttest.Start), now: accounttest.Start},
		"automated rotation is disabled": {policy: disabled, basis: at(accounttest.Start), now: accounttest.Start.Add(100 * account.Day)},
		"there is no password yet":       {policy: rotatingEvery(account.Day), now: accounttest.Start},
		"an invalid schedule":            {policy: rotatingBy("monthly", 0), basis: at(accounttest.Start), now: accounttest.Start},
		"a period": early(rotationCase{policy: rotatingEvery(account.Day), basis: at(accounttest.Start), now: accounttest.Start},
			accounttest.Start.Add(account.Day), account.Day),
		"a missed period stays due": early(rotationCase{
			policy: rotatingEvery(account.Day), basis: at(accounttest.Start), now: accounttest.Start.Add(100 * account.Day),
		}, accounttest.Start.Add(account.Day), account.Day),
		"the longest period": early(rotationCase{
			policy: rotatingEvery(account.MaxPeriod), basis: at(accounttest.Start), now: accounttest.Start,
		}, accounttest.Start.Add(account.MaxPeriod), account.MaxPeriod),
		"a period in another zone": early(rotationCase{
			policy: rotatingEvery(account.Day), basis: at(accounttest.Start.In(time.FixedZone("", 3600))), now: accounttest.Start,
		}, accounttest.Start.Add(account.Day), account.Day),
		"a period during a pause": {policy: rotatingEvery(account.Day), basis: pausedUntil(on(20, 12, 0)), now: on(10, 0, 0), first: on(20, 12, 0)},
		"a period after a pause": early(rotationCase{
			policy: rotatingEvery(account.Day), basis: pausedUntil(on(2, 12, 0)), now: on(2, 7, 0),
		}, accounttest.Start.Add(account.Day), account.Day),
		"a cron":                 {night, at(accounttest.Start), accounttest.Start, on(3, 2, 0), on(3, 2, 15)},
		"a cron in another zone": {night, at(accounttest.Start.In(time.FixedZone("", -36000))), accounttest.Start, on(3, 2, 0), on(3, 2, 15)},
		"a cron over a weekend":  {weekdays, at(on(6, 2, 20)), on(6, 2, 20), on(9, 2, 0), on(9, 2, 15)},
		"a cron of every minute": {
			rotatingBy("* * * * *", 0), at(accounttest.Start), accounttest.Start, accounttest.Start.Add(time.Minute),
			accounttest.Start.Add(66 * time.Second),
		},
		"a cron every hour":                    {rotatingBy("0 * * * *", 0), at(accounttest.Start), accounttest.Start, on(2, 7, 0), on(2, 7, 6)},
		"at the slot itself":                   {night, at(on(3, 2, 0)), on(3, 2, 0), on(4, 2, 0), on(4, 2, 15)},
		"by a person, right after the slot":    {night, at(on(3, 2, 0).Add(1)), on(3, 2, 1), on(4, 2, 0), on(4, 2, 15)},
		"by a person, right before the slot":   {night, at(on(3, 2, 0).Add(-1)), on(3, 2, 0), on(3, 2, 0), on(3, 2, 15)},
		"a missed slot stays due":              {night, at(accounttest.Start), on(20, 12, 0), on(3, 2, 0), on(3, 2, 15)},
		"a slot inside its window":             {nightWindow, at(accounttest.Start), on(3, 3, 0).Add(-1), on(3, 2, 0), on(3, 2, 15)},
		"a slot whose window has passed":       {nightWindow, at(accounttest.Start), on(3, 3, 0), on(4, 2, 0), on(4, 2, 15)},
		"many slots whose windows have passed": {nightWindow, at(accounttest.Start), on(20, 12, 0), on(21, 2, 0), on(21, 2, 15)},
		"windows that overlap":                 {rotatingBy("0 * * * *", 3*time.Hour), at(accounttest.Start), on(3, 12, 30), on(3, 10, 0), on(3, 10, 6)},
		"served inside a window that overlaps": {rotatingBy("0 * * * *", 3*time.Hour), at(on(3, 12, 10)), on(3, 12, 30), on(3, 13, 0), on(3, 13, 6)},
		"a window that never passes":           {rotatingBy("0 2 * * *", account.MaxPeriod), at(accounttest.Start), on(20, 12, 0), on(3, 2, 0), on(3, 2, 15)},
		"a pause that ends inside the window":  {nightWindow, pausedUntil(on(3, 2, 30)), on(2, 12, 0), on(3, 2, 30), time.Time{}},
		"a pause that ends after the window":   {nightWindow, pausedUntil(on(3, 12, 0)), on(2, 12, 0), on(4, 2, 0), on(4, 2, 15)},
		"a pause that ends after a slot":       {night, pausedUntil(on(3, 12, 0)), on(2, 12, 0), on(3, 12, 0), time.Time{}},
		"a pause that has ended":               {nightWindow, pausedUntil(on(2, 12, 0)), on(3, 2, 30), on(3, 2, 0), on(3, 2, 15)},
		"29 February": {
			rotatingBy("0 0 29 2 *", 0), at(accounttest.Start), accounttest.Start, time.Date(2028, 2, 29, 0, 0, 0, 0, time.UTC),
			time.Date(2028, 2, 29, 0, 15, 0, 0, time.UTC),
		},
		"29 February over the year 2100": {
			rotatingBy("0 0 29 2 *", 0), at(time.Date(2096, 2, 29, 1, 0, 0, 0, time.UTC)), accounttest.Start.AddDate(75, 0, 0),
			time.Date(2104, 2, 29, 0, 0, 0, 0, time.UTC), time.Date(2104, 2, 29, 0, 15, 0, 0, time.UTC),
		},
		"29 February over it, in another zone": {
			rotatingBy("0 0 29 2 *", 0), at(time.Date(2096, 2, 29, 1, 0, 0, 0, time.UTC).In(time.FixedZone("", 36000))),
			accounttest.Start.AddDate(75, 0, 0), time.Date(2104, 2, 29, 0, 0, 0, 0, time.UTC),
			time.Date(2104, 2, 29, 0, 15, 0, 0, time.UTC),
		},
		"29 February, missed, with a short window": {
			rotatingBy("0 0 29 2 *", time.Hour), at(accounttest.Start), time.Date(2028, 3, 1, 0, 0, 0, 0, time.UTC),
			time.Date(2032, 2, 29, 0, 0, 0, 0, time.UTC), time.Date(2032, 2, 29, 0, 15, 0, 0, time.UTC),
		},
		"past the last year by a period": {
			policy: rotatingEvery(account.MaxPeriod), basis: at(accounttest.Start.AddDate(7950, 0, 0)),
			now: accounttest.Start.AddDate(7950, 0, 0),
		},
		"past the last year by cron": {
			policy: rotatingBy("0 0 1 1 *", 0), basis: at(accounttest.Start.AddDate(7973, 0, 0)),
			now: accounttest.Start.AddDate(7973, 0, 0),
		},
		"in the last year": {
			rotatingBy("0 0 31 12 *", 0), at(accounttest.Start.AddDate(7973, 0, 0)), accounttest.Start.AddDate(7973, 0, 0),
			accounttest.Start.AddDate(7973, 9, 29).Add(-6 * time.Hour),
			accounttest.Start.AddDate(7973, 9, 29).Add(-6*time.Hour + quarter),
		},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test.check(t)
		})
	}
}

func TestNextRotationBeforeExpiry(t *testing.T) {
	t.Parallel()
	const day, fortnight = account.Day, 14 * account.Day

	// lives returns the basis for a password that was set the given time before Start and has the given lifetime.
	lives := func(before, life time.Duration) account.NextRotationInput {
		return account.NextRotationInput{
			PasswordCurrentSince: accounttest.Start, PasswordSetAt: accounttest.Start.Add(-before),
			Expiry: accounttest.Start.Add(life - before),
		}
	}
	ofRotation := func(b account.NextRotationInput) account.NextRotationInput {
		b.MadeCurrentByRotation = true
		return b
	}

	withPeriod := func(d time.Duration) account.Policy {
		p := rotatingBefore(fortnight)
		p.RotationPeriod = d
		return p
	}

	withWindow := rotatingBy("0 2 1 1 *", time.Hour)
	withWindow.RotateBeforeExpiry = fortnight
	disabled := rotatingBefore(fortnight)
	disabled.DisableAutomatedRotation = true

	before := rotatingBefore(fortnight)
	tests := map[string]rotationCase{
		"a password that expires": early(rotationCase{policy: before, basis: lives(0, 90*day), now: accounttest.Start},
			accounttest.Start.Add(76*day), fortnight),
		"a password that never does": {
			policy: before,
			basis:  account.NextRotationInput{PasswordCurrentSince: accounttest.Start, PasswordSetAt: accounttest.Start}, now: accounttest.Start,
		},
		"a password whose age nobody knows": early(rotationCase{
			policy: before, basis: account.NextRotationInput{PasswordCurrentSince: accounttest.Start, Expiry: accounttest.Start.Add(90 * day)},
			now: accounttest.Start,
		}, accounttest.Start.Add(76*day), fortnight),
		"an expiry without rotate_before_expiry": {policy: account.DefaultPolicy(), basis: lives(0, 90*day), now: accounttest.Start.Add(91 * day)},
		"automated rotation is disabled":         {policy: disabled, basis: lives(0, 90*day), now: accounttest.Start.Add(91 * day)},
		"missed, and expired meanwhile": early(rotationCase{
			policy: before, basis: lives(0, 90*day), now: accounttest.Start.Add(100 * day),
		}, accounttest.Start.Add(76*day), fortnight),
		"imported in the middle of its life": early(rotationCase{
			policy: before, basis: lives(45*day, 90*day), now: accounttest.Start,
		}, accounttest.Start.Add(31*day), fortnight),
		"imported near its end":        {policy: before, basis: lives(80*day, 90*day), now: accounttest.Start, first: accounttest.Start},
		"imported when it had expired": {policy: before, basis: lives(100*day, 90*day), now: accounttest.Start, first: accounttest.Start},
		"imported near its end, in a pause": {
			policy: before,
			basis: account.NextRotationInput{
				PasswordCurrentSince: accounttest.Start, PasswordSetAt: accounttest.Start.Add(-80 * day), Expiry: accounttest.Start.Add(10 * day),
				NotBefore: accounttest.Start.Add(day),
			},
			now: accounttest.Start, first: accounttest.Start.Add(day),
		},
		"nearly the whole life ahead of its end": early(rotationCase{
			policy: rotatingBefore(89 * day), basis: lives(0, 90*day), now: accounttest.Start,
		}, accounttest.Start.Add(day), day),
		"a directory that lets it live as long": early(rotationCase{
			policy: before, basis: lives(0, fortnight), now: accounttest.Start,
		}, accounttest.Start.Add(7*day), 7*day),
		"a directory that lets it live a bit more": early(rotationCase{
			policy: before, basis: lives(0, fortnight+time.Minute-1), now: accounttest.Start,
		}, accounttest.Start.Add(7*day+30*time.Second), 7*day),
		"the shortest life that is long enough": early(rotationCase{
			policy: before, basis: lives(0, fortnight+time.Minute), now: accounttest.Start,
		}, accounttest.Start.Add(time.Minute), time.Minute),
		"a directory that lets it live two days": early(rotationCase{
			policy: before, basis: lives(0, 2*day), now: accounttest.Start,
		}, accounttest.Start.Add(day), day),
		"a life that ended before it began": {
			policy: before,
			basis: account.NextRotationInput{
				PasswordCurrentSince: accounttest.Start, PasswordSetAt: accounttest.Start.Add(day), Expiry: accounttest.Start.Add(-day),
			},
			now: accounttest.Start, first: accounttest.Start,
		},
		"rotated, and the directory shows it": early(rotationCase{
			policy: before, basis: ofRotation(lives(-time.Second, 90*day)), now: accounttest.Start,
		}, accounttest.Start.Add(76*day+time.Second), fortnight),
		"rotated, and set once more since": early(rotationCase{
			policy: before, basis: ofRotation(lives(-10*day, 90*day)), now: accounttest.Start,
		}, accounttest.Start.Add(86*day), fortnight),
		"rotated, and nobody knows when it was set": early(rotationCase{
			policy: before,
			basis:  ofRotation(account.NextRotationInput{PasswordCurrentSince: accounttest.Start, Expiry: accounttest.Start.Add(90 * day)}),
			now:    accounttest.Start,
		}, accounttest.Start.Add(76*day), fortnight),
		"rotated, and it never expires": {
			policy: before,
			basis:  ofRotation(account.NextRotationInput{PasswordCurrentSince: accounttest.Start, PasswordSetAt: accounttest.Start.Add(-90 * day)}),
			now:    accounttest.Start,
		},
		"rotated, and the directory is slow": early(rotationCase{
			policy: before, basis: ofRotation(lives(90*day, 90*day)), now: accounttest.Start,
		}, accounttest.Start.Add(76*day), fortnight),
		"rotated by the year, and it is slow": early(rotationCase{
			policy: before, basis: ofRotation(lives(5000*day, 90*day)), now: accounttest.Start,
		}, accounttest.Start.Add(76*day), fortnight),
		"a period that is shorter": early(rotationCase{
			policy: withPeriod(30 * day), basis: lives(0, 90*day), now: accounttest.Start,
		}, accounttest.Start.Add(30*day), 30*day),
		"a period that is longer": early(rotationCase{
			policy: withPeriod(365 * day), basis: lives(0, 90*day), now: accounttest.Start,
		}, accounttest.Start.Add(76*day), fortnight),
		"a slot that is later, and outside windows": early(rotationCase{
			policy: withWindow, basis: lives(0, 90*day), now: accounttest.Start,
		}, accounttest.Start.Add(76*day), fortnight),
		"the oldest password": early(rotationCase{
			policy: rotatingBefore(account.MaxPeriod / 2), basis: lives(0, account.MaxPeriod), now: accounttest.Start,
		}, accounttest.Start.Add(account.MaxPeriod/2), account.MaxPeriod/2),
		"set when time began": early(rotationCase{
			policy: before,
			basis: account.NextRotationInput{
				PasswordCurrentSince: accounttest.Start, PasswordSetAt: time.Unix(-1<<40, 0), Expiry: accounttest.Start.Add(90 * day),
			},
			now: accounttest.Start,
		}, accounttest.Start.Add(76*day), fortnight),
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test.check(t)
		})
	}
}

// If a clock that was far ahead stored the last rotation, the next one is due at once instead of in years, but still inside the
// window.
func TestNextRotationAfterFutureTimestamp(t *testing.T) {
	t.Parallel()
	ahead := account.NextRotationInput{PasswordCurrentSince: accounttest.Start.Add(5 * 365 * account.Day), MadeCurrentByRotation: true}
	ahead.PasswordSetAt, ahead.Expiry = ahead.PasswordCurrentSince, ahead.PasswordCurrentSince.Add(90*account.Day)
	paused := ahead
	paused.NotBefore = accounttest.Start.Add(time.Hour)
	bit := account.NextRotationInput{PasswordCurrentSince: accounttest.Start.Add(5 * time.Minute)}
	bitMore := account.NextRotationInput{PasswordCurrentSince: accounttest.Start.Add(5*time.Minute + 1)}
	disabled := rotatingEvery(account.Day)
	disabled.DisableAutomatedRotation = true

	tests := map[string]rotationCase{
		"a period":                 {policy: rotatingEvery(account.Day), basis: ahead, now: accounttest.Start, first: accounttest.Start},
		"the longest period":       {policy: rotatingEvery(account.MaxPeriod), basis: ahead, now: accounttest.Start, first: accounttest.Start},
		"a cron":                   {policy: rotatingBy("0 2 * * *", 0), basis: ahead, now: accounttest.Start, first: accounttest.Start},
		"a cron with a window":     {rotatingBy("0 2 * * *", time.Hour), ahead, accounttest.Start, on(3, 2, 0), on(3, 2, 15)},
		"a cron inside its window": {policy: rotatingBy("30 5 * * *", time.Hour), basis: ahead, now: accounttest.Start, first: accounttest.Start},
		"before an expiry":         {policy: rotatingBefore(account.Day), basis: ahead, now: accounttest.Start, first: accounttest.Start},
		"in a pause":               {policy: rotatingEvery(account.Day), basis: paused, now: accounttest.Start, first: accounttest.Start.Add(time.Hour)},
		"no schedule":              {policy: account.DefaultPolicy(), basis: ahead, now: accounttest.Start},
		"disabled":                 {policy: disabled, basis: ahead, now: accounttest.Start},
		"a clock that differs a bit": early(rotationCase{policy: rotatingEvery(account.Day), basis: bit, now: accounttest.Start},
			bit.PasswordCurrentSince.Add(account.Day), account.Day),
		"a clock that differs more":      {policy: rotatingEvery(account.Day), basis: bitMore, now: accounttest.Start, first: accounttest.Start},
		"a password that never expires":  {policy: rotatingBefore(account.Day), basis: bitMore, now: accounttest.Start},
		"a bit, and a slot between both": {rotatingBy("3 6 * * *", 0), bit, accounttest.Start, on(3, 6, 3), on(3, 6, 18)},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test.check(t)
		})
	}
}

func TestRotationGap(t *testing.T) {
	t.Parallel()
	both := rotatingBefore(14 * account.Day)
	both.RotationPeriod = 30 * account.Day
	disabled := both
	disabled.DisableAutomatedRotation = true

	const day = account.Day
	tests := map[string]struct {
		policy account.Policy
		at     time.Time
		want   time.Duration
	}{
		"nothing is scheduled":                    {account.DefaultPolicy(), accounttest.Start, 0},
		"disabled":                                {disabled, accounttest.Start, 0},
		"a period":                                {rotatingEvery(30 * day), accounttest.Start, 30 * day},
		"a period and an expiry":                  {both, accounttest.Start, 30 * day},
		"only an expiry":                          {rotatingBefore(14 * day), accounttest.Start, 76 * day},
		"an invalid schedule":                     {rotatingBy("monthly", 0), accounttest.Start, 0},
		"every night":                             {rotatingBy("0 2 * * *", 0), accounttest.Start, day},
		"every night, at the slot":                {rotatingBy("0 6 * * *", 0), accounttest.Start, day},
		"every minute":                            {rotatingBy("* * * * *", 0), accounttest.Start.Add(30 * time.Second), time.Minute},
		"weekdays, on Friday before the slot":     {rotatingBy("0 2 * * 1-5", 0), on(6, 1, 59), day},
		"weekdays, right before the slot":         {rotatingBy("0 2 * * 1-5", 0), on(6, 2, 0).Add(-1), day},
		"weekdays, on Friday at the slot":         {rotatingBy("0 2 * * 1-5", 0), on(6, 2, 0), 3 * day},
		"weekdays, on Sunday":                     {rotatingBy("0 2 * * 1-5", 0), on(8, 12, 0), 3 * day},
		"weekdays, on Sunday, in another zone":    {rotatingBy("0 2 * * 1-5", 0), on(8, 12, 0).In(time.FixedZone("", -36000)), 3 * day},
		"weekdays, on Friday, in another zone":    {rotatingBy("0 2 * * 1-5", 0), on(6, 2, 0).In(time.FixedZone("", -36000)), 3 * day},
		"weekdays, on Monday after the slot":      {rotatingBy("0 2 * * 1-5", 0), on(9, 2, 0).Add(1), day},
		"each minute of one hour a year, in it":   {rotatingBy("* 0 1 1 *", 0), time.Date(2026, 1, 1, 0, 30, 30, 0, time.UTC), time.Minute},
		"each minute of one hour a year, outside": {rotatingBy("* 0 1 1 *", 0), accounttest.Start, 364*day + 23*time.Hour + time.Minute},
		"29 February":                             {rotatingBy("0 0 29 2 *", 0), accounttest.Start, 1461 * day},
		"29 February over the year 2100":          {rotatingBy("0 0 29 2 *", 0), time.Date(2104, 2, 28, 23, 59, 59, 0, time.UTC), 2921 * day},
		"29 February right after the longest gap": {rotatingBy("0 0 29 2 *", 0), time.Date(2104, 2, 29, 0, 0, 0, 0, time.UTC), 1461 * day},
		"in the last year":                        {rotatingBy("0 2 * * *", 0), accounttest.Start.AddDate(7973, 0, 0), day},
	}
	for name, test := range tests {
		if got := test.policy.RotationIntervalAt(test.at); got != test.want {
			t.Errorf("%s: %v, want %v", name, got, test.want)
		}
	}
}
