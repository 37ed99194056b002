package account_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
)

// maxCronSpread is the documented limit for the delay after a cron slot, which is otherwise a tenth of the gap between slots.
const maxCronSpread = 15 * time.Minute

// checkingBy returns the default policy with a cron schedule for checks.
func checkingBy(cron string) account.Policy {
	p := account.DefaultPolicy()
	p.CheckPeriod, p.CheckSchedule = 0, cron
	return p
}

func checkingEvery(d time.Duration) account.Policy {
	p := account.DefaultPolicy()
	p.CheckPeriod = d
	return p
}

// names returns n numbered names of the given format.
func names(form string, n int) []string {
	list := make([]string, n)
	for i := range list {
		list[i] = fmt.Sprintf(form, i)
	}
	return list
}

func TestNextSlotByPeriod(t *testing.T) {
	t.Parallel()
	for _, period := range []time.Duration{account.MinPeriod, 61*time.Second + 7, time.Hour, account.Day, 90 * account.Day, account.MaxPeriod} {
		for _, name := range append(names("int-%d", 500), "", "GL", strings.Repeat("x", 1000), "ünï") {
			next := checkingEvery(period).NextCheckSlot(name, accounttest.Start)
			if after := next.Sub(accounttest.Start); after <= period-period/10 || after > period {
				t.Errorf("%q checks after %v of a period of %v", name, after, period)
			}
			if again := checkingEvery(period).NextCheckSlot(name, accounttest.Start); !again.Equal(next) {
				t.Errorf("%q: %v, and asked again %v", name, next, again)
			}

			moved := checkingEvery(period).NextCheckSlot(name, accounttest.Start.Add(12345*time.Second))
			if moved.Sub(accounttest.Start) != next.Sub(accounttest.Start)+12345*time.Second {
				t.Errorf("%q: the distance depends on the base", name)
			}
		}
	}

	if next := checkingEvery(time.Hour).NextCheckSlot("a", accounttest.Start.In(time.FixedZone("", 3600))); next.Location() != time.UTC {
		t.Errorf("next is in %v", next.Location())
	}
}

func TestNextSlotByCron(t *testing.T) {
	t.Parallel()
	bases := []time.Time{accounttest.Start, accounttest.Start.Add(-time.Nanosecond), accounttest.Start.Add(time.Nanosecond)}
	for i := range 100 { // irregular steps over some days, so that bases fall before, inside and after spreads
		bases = append(bases, accounttest.Start.Add(time.Duration(i)*(47*time.Minute+13*time.Second+17)))
	}

	for _, text := range []string{
		"* * * * *", "*/5 * * * *", "7,8,59 * * * *", "0 * * * *", "30 6 * * *", "0 6 * * 1-5", "0 0 1 * *", "0 0 1 1 *",
		"0 0 29 2 *", "59 23 31 12 *", "0 6 13 * 5",
	} {
		t.Run(text, func(t *testing.T) {
			t.Parallel()
			schedule, err := account.ParseCron(text)
			if err != nil {
				t.Fatal(err)
			}

			for _, name := range names("int-%d", 8) {
				for _, base := range bases {
					at := checkingBy(text).NextCheckSlot(name, base)
					if !at.After(base) || at.Location() != time.UTC {
						t.Fatalf("%q from %v: %v", name, base, at)
					}

					slot := slotOf(at, schedule.Next)
					late := at.Sub(slot)
					if widest := min(schedule.Next(slot).Sub(slot)/10, maxCronSpread); late < 0 || late >= widest {
						t.Errorf("%q from %v: %v is %v after its slot, more than %v", name, base, at, late, widest)
					}
					if following := schedule.Next(base); slot.After(following) {
						t.Errorf("%q from %v: %v leaves out the slot %v", name, base, at, following)
					}
					if again := checkingBy(text).NextCheckSlot(name, at.Add(-time.Nanosecond)); !again.Equal(at) {
						t.Errorf("%q: asked right before %v, it is %v", name, at, again)
					}
				}
			}
		})
	}
}

// slotOf returns the last slot of a schedule at or before the given time.
func slotOf(at time.Time, next func(time.Time) time.Time) time.Time {
	slot := next(at.Add(-maxCronSpread - time.Second))
	for following := next(slot); !following.After(at); following = next(slot) {
		slot = following
	}
	return slot
}

// Consecutive checks neither skip nor repeat a slot.
func TestNextSlotServesEachSlotOnce(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"*/7 * * * *", "0 */2 * * *", "15 6 * * 1-5", "0 0 1,2,15 * *"} {
		schedule, err := account.ParseCron(text)
		if err != nil {
			t.Fatal(err)
		}

		for _, name := range names("int-%d", 8) {
			at, slot := accounttest.Start, slotOf(checkingBy(text).NextCheckSlot(name, accounttest.Start), schedule.Next)
			for range 100 {
				at = checkingBy(text).NextCheckSlot(name, at)
				if served := slotOf(at, schedule.Next); !served.Equal(slot) {
					t.Fatalf("%s for %q: %v serves the slot %v, want %v", text, name, at, served, slot)
				}
				slot = schedule.Next(slot)
			}
		}
	}
}

func TestNextSlotOfInvalidScheduleIsZero(t *testing.T) {
	t.Parallel()
	if next := checkingBy("not a schedule").NextCheckSlot("a", accounttest.Start); !next.IsZero() {
		t.Errorf("next = %v, want none", next)
	}
}

func TestParseCron(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{ // the first after Monday, 2 March 2026, 06:00:00 UTC
		"* * * * *":         "2026-03-02T06:01:00Z",
		"0 6 * * 1-5":       "2026-03-03T06:00:00Z",
		"  0  6\t*  * 1 ":   "2026-03-09T06:00:00Z",
		"*/15 * * * *":      "2026-03-02T06:15:00Z",
		"0 0 29 2 *":        "2028-02-29T00:00:00Z",
		"0 6 * JAN MON":     "2027-01-04T06:00:00Z",
		"0 0 13 * FRI":      "2026-03-06T00:00:00Z", // either the day or the weekday matches, as in cron
		"5,10-12/2 6 ? * ?": "2026-03-02T06:05:00Z",
	} {
		schedule, err := account.ParseCron(text)
		if err != nil {
			t.Errorf("ParseCron(%q): %v", text, err)
			continue
		}
		if got := schedule.Next(accounttest.Start).Format(time.RFC3339); got != want {
			t.Errorf("%q is next at %s, want %s", text, got, want)
		}
	}
}

func TestParseCronRejectsInvalidExpression(t *testing.T) {
	t.Parallel()
	const rule, never, last = "must be a cron expression of five fields in UTC", "matches no date", "no last day"
	for text, words := range map[string]string{
		"": rule, "* * * *": rule, "* * * * * *": rule, "@hourly": rule, "@every 1m": rule, "@every 1m * * *": rule,
		"60 * * * *": rule, "* 24 * * *": rule, "* * 0 * *": rule, "* * 32 * *": rule, "* * * 13 *": rule, "* * * * 8": rule,
		"*/0 * * * *": rule, "5-1 * * * *": rule, "-1 * * * *": rule, "1- * * * *": rule, "*/ * * * *": rule, "a * * * *": rule,
		"1/99999999999999999999 * * * *": rule, "0 6 * * 1-5; rm": rule, "0 6 * * Montag": rule,
		strings.Repeat("1,", 200) + "1 * * * *": "at most 256 characters",
		"0 0 30 2 *":                            never, "0 0 31 4,6,9,11 *": never, "0 0 31 FEB *": never,
		"0 2 L * *": last, "0 2 15,l * *": last, "0 2 L-1 JUL ?": last, "0 2 LW * *": last, "0 2 ? * 5L": last, "0 2 32 JUL *": rule,
	} {
		schedule, err := account.ParseCron(text)
		if schedule != nil || err == nil || !strings.Contains(err.Error(), words) {
			t.Errorf("ParseCron(%q) = %v, %v, want %q", text, schedule, err, words)
		}
	}
}

// robfig/cron v3.0.1 looks for a space after a time zone and panics where there is none.
func TestParseCronRejectsTimeZoneWithoutPanic(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"TZ=0", "CRON_TZ=0", "TZ=", "TZ=UTC", "TZ=UTC * * * * *", "CRON_TZ=Asia/Tokyo 0 6 * * *", "TZ=UTC 6 * * *",
		"TZ=0\t*\t*\t*\t*", "TZ=\t0 * * * *", "TZ=../../etc/passwd * * * *",
	} {
		if schedule, err := account.ParseCron(text); schedule != nil || err == nil {
			t.Errorf("ParseCron(%q) = %v, %v", text, schedule, err)
		}
	}
}

// FuzzParseCron checks that nothing panics, that an accepted schedule always has a next time, and that Validate and NextCheckSlot
// agree with ParseCron.
func FuzzParseCron(f *testing.F) {
	for _, seed := range []string{
		"* * * * *", "0 6 * * 1-5", "*/15 * * * *", "0 0 29 2 *", "0 0 30 2 *", "TZ=0", "CRON_TZ=", "TZ=UTC * * * * *", "CRON_TZ=UTC 0 6 * * *",
		"@daily", "@every 0s", "0 6 ? JAN MON", "1-59/7,3 * * * *", "5/0 * * * *", "\u00a00 6 * * *", "0\n6\n*\n*\n*", "0/9223372036854775807 * * * *",
	} {
		f.Add(seed, int64(0))
		f.Add(seed, int64(86_399_999_999_999))
	}

	f.Fuzz(func(t *testing.T, text string, after int64) {
		base := accounttest.Start.Add(time.Duration(uint64(after) % uint64(40*365*account.Day)))
		schedule, err := account.ParseCron(text)
		if invalid := checkingBy(text).Validate(); (err == nil) != (invalid == nil) && text != "" {
			t.Errorf("ParseCron(%q): %v, Validate: %v", text, err, invalid)
		}
		if err != nil {
			return
		}

		slot := base
		for range 5 {
			next := schedule.Next(slot)
			if !next.After(slot) || next.Location() != time.UTC || next.Second() != 0 {
				t.Fatalf("%q: after %v comes %v", text, slot, next)
			}
			slot = next
		}

		if at := checkingBy(text).NextCheckSlot("a", base); !at.After(base) {
			t.Errorf("%q: the slot after %v is %v", text, base, at)
		}
	})
}

// As in crontab(5), both 0 and 7 mean Sunday, alone and at the end of a range.
func TestParseCronAcceptsSevenAsSunday(t *testing.T) {
	t.Parallel()
	for text, days := range map[string]string{
		"0 2 * * 7": "Sun", "0 2 * * 0": "Sun", "0 2 * * sun": "Sun", "0 2 * * 6,7": "Sun Sat", "0 2 * * 5-7": "Sun Fri Sat",
		"0 2 * * sat-sun": "Sun Sat", "0 2 * * FRI-SUN": "Sun Fri Sat", "0 2 * * 1-7": "Sun Mon Tue Wed Thu Fri Sat",
		"0 2 * * 0-7": "Sun Mon Tue Wed Thu Fri Sat", "0 2 * * 1-7/2": "Sun Mon Wed Fri", "0 2 * * 1-5": "Mon Tue Wed Thu Fri",
		"0 2 * * */7": "Sun", "0  2 * *\t7": "Sun",
	} {
		schedule, err := account.ParseCron(text)
		if err != nil {
			t.Errorf("%q: %v", text, err)
			continue
		}

		got := ""
		at := time.Date(2026, 2, 28, 12, 0, 0, 0, time.UTC) // a Saturday
		for range 7 {
			at = at.AddDate(0, 0, 1)
			if next := schedule.Next(at.Add(-12 * time.Hour)); next.YearDay() == at.YearDay() {
				got += " " + at.Weekday().String()[:3]
			}
		}

		if got != " "+days {
			t.Errorf("%q comes on%s, want %s", text, got, days)
		}
	}

	for _, text := range []string{"0 2 * * 8", "0 2 * * 7-8", "0 2 * * 7-5", "0 2 * * 1-7/0", "0 2 * * 7-", "0 2 7 * 7x", "0 2 * * -7"} {
		if _, err := account.ParseCron(text); err == nil {
			t.Errorf("%q is taken", text)
		}
	}
}

// The rotation is overdue a day after Start. Each case says whether it begins then, or a check comes first.
func TestDueChoosesRotationOrCheck(t *testing.T) {
	t.Parallel()
	const day = account.Day
	scheduled := func(s *account.Snapshot) {
		accounttest.RotatesMonthly(s)
		s.Integration.CredentialStoredAt = accounttest.Start.Add(-40 * day)
	}

	full := func(s *account.Snapshot) { s.Integration.Rotation.CandidatesFullUntil = accounttest.Start.Add(2 * day) }
	tests := map[string]struct {
		changes []accounttest.Change
		action  account.SweepAction
	}{
		"the schedule wants it":       {nil, account.ActionRotate},
		"a refused login is charged":  {[]accounttest.Change{accounttest.WithLedger(accounttest.HeldOnce)}, account.ActionCheck},
		"a lost login is charged":     {[]accounttest.Change{accounttest.WithLedger(accounttest.Spent(accounttest.EngineUnanswered))}, account.ActionCheck},
		"the directory shows a lock":  {[]accounttest.Change{accounttest.WithView(accounttest.LockedView())}, account.ActionCheck},
		"one more refusal would lock": {[]accounttest.Change{accounttest.WithView(accounttest.Counted(4))}, account.ActionCheck},
		"nobody can set it": {
			[]accounttest.Change{func(s *account.Snapshot) { s.Integration.Rotation.Method = account.MethodNone }},
			account.ActionCheck,
		},
		"no password has logged in": {[]accounttest.Change{func(s *account.Snapshot) {
			s.Integration.Rotation.AnyPasswordEverWorked = false
		}}, account.ActionCheck},
		"a directory logs in as the user": {[]accounttest.Change{func(s *account.Snapshot) {
			s.Integration.Rotation.UserSharedWithDirectory = true
		}}, account.ActionCheck},
		"the host is not allowed": {[]accounttest.Change{func(s *account.Snapshot) { s.HostAllowed = false }}, account.ActionCheck},
		"the directory does not serve it": {
			[]accounttest.Change{func(s *account.Snapshot) { s.Integration.DirectoryAllowlistErr = account.ErrUserNotAllowed }},
			account.ActionCheck,
		},
		"no rotation by schedule":    {[]accounttest.Change{func(s *account.Snapshot) { s.Policy.RotationPeriod = 0 }}, account.ActionCheck},
		"rotations are switched off": {[]accounttest.Change{func(s *account.Snapshot) { s.Policy.DisableAutomatedRotation = true }}, account.ActionCheck},
		"five are kept":              {[]accounttest.Change{full}, account.ActionCheck},
		"too many failed":            {[]accounttest.Change{accounttest.AfterTenFailures}, account.ActionCheck},
		"a check is due, too": {[]accounttest.Change{func(s *account.Snapshot) {
			s.Record.NextCheckSlot = accounttest.Start
		}}, account.ActionRotate},
		"a pair":                          {[]accounttest.Change{accounttest.BesideStandby()}, account.ActionRotate},
		"a pair whose standby is charged": {[]accounttest.Change{accounttest.BesideStandby(accounttest.WithLedger(accounttest.HeldOnce))}, account.ActionCheck},
		"a pair whose current is charged": {
			[]accounttest.Change{accounttest.BesideStandby(), accounttest.WithLedger(accounttest.HeldOnce)}, account.ActionRotate,
		},
		"the next one is not for two weeks": {
			[]accounttest.Change{func(s *account.Snapshot) { s.Integration.CredentialStoredAt = accounttest.Start.Add(-10 * day) }},
			account.ActionCheck,
		},
	}

	for name, tt := range tests {
		s := accounttest.Snapshot()
		s.Record.NextCheckSlot = accounttest.Start.Add(day + 17*time.Minute)
		scheduled(&s)
		for _, alter := range tt.changes {
			alter(&s)
		}

		now := accounttest.Start.Add(day)
		action, at := s.NextSweepAction(now)
		if action != tt.action {
			t.Errorf("%s: %s at %v after start", name, action, at.Sub(accounttest.Start))
		}
		if action == account.ActionRotate && at.After(now) {
			t.Errorf("%s: rotated %v after start", name, at.Sub(accounttest.Start))
		}
	}
}

func TestRotationWaitsForPauseAndRetryDelay(t *testing.T) {
	t.Parallel()
	now := accounttest.Start.Add(account.Day)
	failed := func(s *account.Snapshot) {
		s.Integration.Rotation.Retry = account.BackoffState{}.AfterFailure(now.Add(-time.Second), 1)
	}

	for name, tt := range map[string]struct {
		changes []accounttest.Change
		want    time.Duration
	}{
		"in a pause":                {[]accounttest.Change{accounttest.WithPause(2 * account.Day)}, account.Day},
		"one failed a second ago":   {[]accounttest.Change{failed}, 59 * time.Second},
		"one failed, in a pause":    {[]accounttest.Change{failed, accounttest.WithPause(2 * account.Day)}, account.Day},
		"one failed, after a pause": {[]accounttest.Change{failed, accounttest.WithPause(account.Day)}, 59 * time.Second},
		"five are kept": {[]accounttest.Change{func(s *account.Snapshot) {
			s.Integration.Rotation.CandidatesFullUntil = now.Add(time.Minute)
		}}, time.Minute},
		"five were kept": {[]accounttest.Change{func(s *account.Snapshot) {
			s.Integration.Rotation.CandidatesFullUntil = now.Add(-time.Minute)
		}}, 0},
		"one failed, and five are kept": {
			[]accounttest.Change{failed, func(s *account.Snapshot) { s.Integration.Rotation.CandidatesFullUntil = now.Add(time.Minute) }},
			time.Minute,
		},
	} {
		s := accounttest.Snapshot()
		accounttest.RotatesMonthly(&s)
		s.Integration.CredentialStoredAt, s.Record.NextCheckSlot = accounttest.Start.Add(-40*account.Day), now.Add(5*account.Day)
		for _, alter := range tt.changes {
			alter(&s)
		}

		action, at := s.NextSweepAction(now)
		if late := max(at.Sub(now), 0); action != account.ActionRotate || late != tt.want {
			t.Errorf("%s: %s in %v", name, action, at.Sub(now))
		}
	}
}

// After the stored password is refused, a kept candidate is tried at once, unless it was already tried.
func TestCandidateIsDueAfterRefusal(t *testing.T) {
	t.Parallel()
	now := accounttest.Start.Add(account.Day)
	stored := lockout.Subject{IntegrationID: "id", LoginRevision: 1}

	refused := func(by lockout.Initiator, of lockout.Subject) lockout.Charge {
		return lockout.Charge{By: by, State: lockout.ChargeRefused, Subject: of}
	}
	engines, another := refused(lockout.ByEngine, stored), refused(lockout.ByEngine, lockout.Subject{})
	tests := map[string]struct {
		kept   int
		ledger lockout.Ledger
		budget int
		due    bool
	}{
		"refused, and one is kept":     {1, accounttest.Spent(engines).WithRejectedPassword("a", accounttest.Start), 2, true},
		"refused by a person's login":  {1, accounttest.Spent(refused(lockout.ByOperator, stored)).WithRejectedPassword("a", accounttest.Start), 2, true},
		"refused, and none is kept":    {0, accounttest.Spent(engines).WithRejectedPassword("a", accounttest.Start), 2, false},
		"not refused":                  {1, lockout.Ledger{}, 2, false},
		"the last was not answered":    {1, accounttest.Spent(accounttest.EngineUnanswered), 2, false},
		"another password was refused": {1, accounttest.Spent(another).WithRejectedPassword("a", accounttest.Start), 2, false},
		"the kept one was refused since": {1, accounttest.Spent(engines, another).
			WithRejectedPassword("a", accounttest.Start).WithRejectedPassword("b", accounttest.Start), 2, false},
		"the kept one was refused before": {
			1,
			accounttest.Spent(refused(lockout.ByOperator, lockout.Subject{}), engines).WithRejectedPassword("a",
				accounttest.Start).WithRejectedPassword("b",
				accounttest.Start),
			2, false,
		},
		"the same was refused twice": {
			1, accounttest.Spent(refused(lockout.ByOperator, lockout.Subject{}), engines).WithRejectedPassword("a", accounttest.Start),
			2, false,
		},
		"a budget of one":                     {1, accounttest.Spent(engines).WithRejectedPassword("a", accounttest.Start), 1, false},
		"unlocked, so that no login is right": {1, lockout.Ledger{Charges: accounttest.Spent(engines).Charges, UnblockedAt: now.Add(-time.Minute)}, 2, false},
	}

	for name, tt := range tests {
		s := accounttest.Snapshot()
		s.Record.NextCheckSlot = now.Add(time.Hour)
		s.Ledger, s.Policy.LoginFailureBudget, s.Integration.Rotation.Candidates = tt.ledger, tt.budget, tt.kept
		s.Integration.Rotation.Phase = account.PhaseIdle

		action, at := s.NextSweepAction(now)
		if due := !at.IsZero() && !at.After(now); due != tt.due || action != account.ActionCheck {
			t.Errorf("%s: due to %s at %v after start", name, action, at.Sub(accounttest.Start))
		}
		if due := !s.DirectoryRotationDueAt(now).IsZero(); due != tt.due {
			t.Errorf("%s: of a directory: %v", name, due)
		}

		whole := accounttest.Snapshot()
		whole.Record.NextCheckSlot = now.Add(time.Hour)
		accounttest.BesideStandby(func(other *account.Snapshot) { *other = s })(&whole)
		if _, at := whole.NextSweepAction(now); at.After(now) == tt.due {
			t.Errorf("%s: of a standby: at %v after start", name, at.Sub(accounttest.Start))
		}
	}
}

func TestRotationCronWarnings(t *testing.T) {
	t.Parallel()
	for schedule, want := range map[string]int{
		"": 0, "0 2 10 * *": 0, "0 2 * * SAT": 0, "0 2 1,15 */3 *": 0, "0 2 ? * 0": 0, "0 2 * * 7": 0, "5-5 2 * * *": 0,
		"* 2 * * *": 1, "0 * * * SAT": 1, "0 2,14 1 * *": 1, "0 2 1-7 * 0": 1, "0 2 1-7 * SUN": 1, "0 2 1-7 * */7": 1, "0 */6 1 * 1": 2,

		// Daily, on weekdays, weekly, monthly, twice a month, quarterly and yearly.
		"0 2 * * *": 0, "0 2 */1 * *": 0, "0 2 1-31 1-12 *": 0, "0 6 * * 1-5": 0, "0 2 * * SAT,SUN": 0, "0 2 * * 1-5/2": 0, "0 2 * * */1": 0,
		"0 2 * 1-11 SAT": 0, "0 2 31 * *": 0, "0 0 1 * *": 0, "0 2 1,15 * *": 0, "0 2 15,30 * *": 0, "0 2 1 */3 *": 0, "0 2 1,31 */3 *": 0,
		"0 2 1 JAN,JUL *": 0, "0 2 29 2 *": 0,

		// A step in the days.
		"0 2 */30 * *": 1, "0 2 */90 * *": 1, "0 2 */14 * *": 1, "0 2 */2 * *": 1, "0 2 1/45 * ?": 1, "0 2 1-31/7 * *": 1, "0 2 * * */2": 1,

		// Adjacent days, also across the end of a month or year.
		"0 2 28-31 * *": 1, "0 2 1-7 * *": 1, "0 0 14,15 * *": 1, "59 23 1,31 * *": 1, "0 2 1,30 * *": 1, "0 2 1,28 * *": 1,
		"0 2 1,29 2,3 *": 1, "0 2 1,31 1,12 *": 1, "0 2 28-31 3,6,9,12 *": 1, "0 2,14 1,2 * *": 2,

		// Months without a day.
		"0 2 * */3 *": 1, "0 2 ? JAN,JUL *": 1, "0 2 1-31 6 *": 1, "0 2 * */3 1-5": 1,
	} {
		if got := account.RotationCronWarnings(schedule); len(got) != want {
			t.Errorf("%q: %q, want %d", schedule, got, want)
		}
	}
}
