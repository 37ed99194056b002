package rotation_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

const day = 24 * time.Hour

// warns patches a path, and reports whether a warning has the words.
func (f *fixture) warns(words, path string, data fields) bool {
	f.T.Helper()
	answer := f.Patch(path, data)
	return answer != nil && strings.Contains(fmt.Sprint(answer.Warnings), words)
}

// monthlyAt returns a schedule that has the given time.
func monthlyAt(at time.Time) string {
	at = at.UTC()
	return fmt.Sprintf("%d %d %d * *", at.Minute(), at.Hour(), at.Day())
}

func TestPolicyWriteWarnsIfItRotatesAtOnce(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		slot    time.Duration // from now
		more    fields
		rotates bool
	}{
		"the slot was yesterday":       {-day, nil, true},
		"the slot has just passed":     {0, nil, true},
		"the slot's window has closed": {-day, fields{"rotation_window": "4h"}, false},
		"the slot is tomorrow":         {day, nil, false},
		"rotations are frozen":         {-day, fields{"disable_automated_rotation": true}, false},
	} {
		for _, mode := range []mounttest.RotationMode{domain, pair} {
			runRotation(t, name, mode, func(f *fixture) {
				f.rotateOnce()
				f.setPolicy(fields{"rotation_schedule": monthlyAt(time.Now().Add(10 * day))})
				f.run(3 * day)
				version := f.Read("creds/gl")["credential_version"]
				moved := mounttest.Merge(fields{"rotation_schedule": monthlyAt(time.Now().Add(tt.slot))}, tt.more)
				warned := f.warns("rotates the passwords of gl", "policies/default", moved)
				f.run(16 * time.Minute)

				if rotated := f.Read("creds/gl")["credential_version"] != version; rotated != tt.rotates || warned != tt.rotates {
					f.T.Errorf("rotated: %t, warned: %t", rotated, warned)
				}
			})
		}
	}
}

func TestPolicyWriteWarnsIfItsScheduleMissesTheExpiry(t *testing.T) {
	t.Parallel()
	runRotation(t, "monthly", domain, func(f *fixture) {
		f.run(79 * day) // the password expires in ten days
		for _, tt := range []struct {
			slot  time.Duration
			warns bool
		}{{5 * day, false}, {20 * day, true}, {6 * day, false}} {
			moved := fields{"rotation_schedule": monthlyAt(time.Now().Add(tt.slot)), "rotation_window": "4h"}
			if f.warns("for gl, the password expires", "policies/default", moved) != tt.warns {
				f.T.Errorf("the next rotation is in %v; want a warning: %t", tt.slot, tt.warns)
			}
		}
	})
}

func TestEndOfFreezeWarnsOfOverdueRotation(t *testing.T) {
	t.Parallel()
	runRotation(t, "period", domain, func(f *fixture) {
		f.rotateOnce()
		f.setPolicy(fields{"rotation_period": "5d", "disable_automated_rotation": true})
		f.run(6 * day)
		f.expectInOracle("old")
		if !f.warns("rotates the passwords of gl", "policies/default", fields{"disable_automated_rotation": false}) {
			f.T.Error("no warning")
		}
	})
}

func TestPauseThatOutlastsThePasswordWarns(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		policy func() fields
		pause  time.Duration
		warns  bool
	}{
		"before expiry, short": {func() fields { return fields{"rotate_before_expiry": "7d"} }, 87 * day, false},
		"before expiry, long":  {func() fields { return fields{"rotate_before_expiry": "7d"} }, 95 * day, true},
		"period, long":         {func() fields { return fields{"rotation_period": "30d"} }, 95 * day, true},
		"no schedule":          {func() fields { return nil }, 95 * day, false},
		"the last window is missed": {
			func() fields {
				return fields{"rotation_schedule": monthlyAt(time.Now().Add(10 * day)), "rotation_window": "4h"}
			}, 80 * day, true,
		},
	} {
		runRotation(t, name, domain, func(f *fixture) {
			const words = "the pause postpones"
			f.setPolicy(tt.policy())

			warned := f.warns(words, "integrations/gl", fields{"paused_until": mounttest.FormatTime(time.Now().Add(tt.pause)), "pause_reason": "close"})
			if shown := strings.Contains(fmt.Sprint(f.Read("status/gl")["warnings"]), words); warned != tt.warns || shown != tt.warns {
				f.T.Errorf("the write warns: %t, the status warns: %t", warned, shown)
			}
		})
	}
}

func TestPauseInThePastWarns(t *testing.T) {
	t.Parallel()
	runRotation(t, "pauses", domain, func(f *fixture) {
		today, later := time.Now().UTC().Format(time.DateOnly), mounttest.FormatTime(time.Now().Add(day))
		for i, tt := range []struct {
			sent  fields
			warns bool
		}{
			{fields{"paused_until": today, "pause_reason": "update"}, true},
			{fields{"paused_until": today}, true},
			{fields{"paused_until": later, "pause_reason": "update"}, false},
			{fields{"paused_until": today, "pause_reason": "update"}, true},
			{fields{"paused_until": later, "pause_reason": "update"}, false},
			{fields{"paused_until": today}, false}, // ends the pause
			{fields{"paused_until": nil}, false},
		} {
			if f.warns(today+"T00:00:00Z", "integrations/gl", tt.sent) != tt.warns {
				f.T.Errorf("write %d, %v: want a warning: %t", i, tt.sent, tt.warns)
			}
		}
	})
}

// A quarter can have exactly the 90 days of a password's life.
func TestRotationAtMomentOfExpiryDoesNotPreventIt(t *testing.T) {
	t.Parallel()
	for lead, wantAction := range map[time.Duration]bool{5 * time.Second: true, 2 * time.Minute: false} {
		runRotation(t, lead.String(), fusion, func(f *fixture) {
			f.setPolicy(fields{"rotation_schedule": monthlyAt(time.Now().Add(10 * day)), "rotation_window": "4h"})
			set := f.statusTime("next_rotation_time").Add(lead - 90*day)
			f.Patch("integrations/gl", fields{"password_set_time": mounttest.FormatTime(set)})

			status := f.Read("status/gl")
			if strings.Contains(fmt.Sprint(status["action"]), "rotate/gl") != wantAction {
				f.T.Errorf("got %s; want a rotation as the action: %t", mounttest.AdviceOf(status), wantAction)
			}
			if account.RotatesInTime(f.statusTime("next_rotation_time"), f.statusTime("password_expiry_time"), false, time.Now()) == wantAction {
				f.T.Errorf("want reminders of the expiry: %t", wantAction)
			}
		})
	}
}
