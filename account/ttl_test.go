package account_test

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/internal/propertytest"
)

func TestCredentialTTL(t *testing.T) {
	t.Parallel()
	scheduled := accounttest.Snapshot()
	accounttest.RotatesMonthly(&scheduled)
	accounttest.InPhase(account.PhaseIdle)(&scheduled)

	due := scheduled.NextRotation(accounttest.Start)
	running := func(phase account.RotationPhase, served bool) accounttest.Change {
		return func(s *account.Snapshot) {
			r := &s.Integration.Rotation
			r.Phase, r.NewPasswordServed, r.BeganAt = phase, served, due.Add(time.Hour)
		}
	}

	unchanged, pair := func(*account.Snapshot) {}, accounttest.BesideStandby()
	paused := func(s *account.Snapshot) { s.Integration.PausedUntil = due.Add(account.Day) }
	tests := map[string]struct {
		change   accounttest.Change
		afterDue time.Duration
		want     time.Duration
	}{
		"due tomorrow":                 {unchanged, -account.Day, time.Hour},
		"due in half an hour":          {unchanged, -30 * time.Minute, 30 * time.Minute},
		"due in 90.5 seconds":          {unchanged, -90500 * time.Millisecond, 90 * time.Second},
		"due in ten seconds":           {unchanged, -10 * time.Second, 10 * time.Second},
		"due in less than a second":    {unchanged, -time.Millisecond, time.Second},
		"due":                          {unchanged, 0, time.Second},
		"overdue by under two minutes": {unchanged, 2*time.Minute - 1, time.Second},
		"overdue by two minutes":       {unchanged, 2 * time.Minute, time.Minute},
		"due, but paused":              {paused, time.Second, time.Minute},
		"due, but held":                {accounttest.WithLedger(accounttest.HeldTwice), time.Second, time.Minute},
		"started late":                 {running(account.PhaseSent, false), time.Hour + time.Second, time.Second},
		"running for two minutes":      {running(account.PhaseSent, false), time.Hour + 2*time.Minute, time.Minute},
		"new password served":          {running(account.PhaseUnverified, true), time.Hour + time.Second, time.Minute},
		"no schedule":                  {func(s *account.Snapshot) { s.Policy.RotationPeriod = 0 }, -account.Day, time.Minute},
		"automated rotation disabled":  {func(s *account.Snapshot) { s.Policy.DisableAutomatedRotation = true }, -account.Day, time.Minute},
		"cannot be rotated":            {func(s *account.Snapshot) { s.Integration.Rotation.Method = account.MethodNone }, -account.Day, time.Minute},
		"pair, due tomorrow":           {pair, -account.Day, time.Hour},
		"pair, due in half an hour":    {pair, -30 * time.Minute, 30 * time.Minute},
		"pair, due in ten seconds":     {pair, -10 * time.Second, time.Minute},
		"pair, due":                    {pair, 0, time.Minute},
	}

	for name, test := range tests {
		s := scheduled
		test.change(&s)
		if got := s.CredentialTTL(due.Add(test.afterDue)); got != test.want {
			t.Errorf("%s: CredentialTTL = %v, want %v", name, got, test.want)
		}
	}
}

func TestCredentialTTLEndsByNextRotation(t *testing.T) {
	t.Parallel()
	propertytest.Check(t, func(rt *rapid.T) {
		s := accounttest.Snapshot()
		accounttest.RotatesMonthly(&s)
		accounttest.InPhase(account.PhaseIdle)(&s)
		s.Policy.RotationPeriod = time.Duration(rapid.Int64Range(int64(time.Minute), int64(account.MaxPeriod)).Draw(rt, "period"))

		if rapid.Bool().Draw(rt, "by cron") {
			s.Policy.RotationPeriod = 0
			s.Policy.RotationSchedule = rapid.SampledFrom([]string{"*/5 * * * *", "0 2 * * 1-5", "0 0 1 * *", "0 0 29 2 *"}).Draw(rt, "cron")
			s.Policy.RotationWindow = rapid.SampledFrom([]time.Duration{0, time.Hour}).Draw(rt, "window")
		}

		offset := time.Duration(rapid.Int64Range(-7200, 3*86400).Draw(rt, "seconds after the due time")) * time.Second
		now := s.NextRotation(accounttest.Start).Add(offset)
		ttl, left := s.CredentialTTL(now), s.NextRotation(now).Sub(now)
		if ttl < time.Second || ttl > time.Hour {
			rt.Fatalf("CredentialTTL = %v, want from 1s to 1h", ttl)
		}
		if left >= time.Second && ttl > left {
			rt.Fatalf("CredentialTTL = %v, want at most the %v until the next rotation", ttl, left)
		}
	})
}
