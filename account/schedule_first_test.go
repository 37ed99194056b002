package account_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
)

func TestPeriodRotatesAnOlderPasswordBeforeItExpires(t *testing.T) {
	t.Parallel()
	day := func(n int) time.Time { return accounttest.Start.AddDate(0, 0, n) }
	for name, test := range map[string]struct {
		basis    account.NextRotationInput
		lead     time.Duration // rotate_before_expiry
		from, to int           // days after storing
	}{
		"a new password":                {basis: account.NextRotationInput{Expiry: day(90)}, from: 54, to: 60},
		"an old password":               {basis: account.NextRotationInput{Expiry: day(25)}, from: 21, to: 22},
		"stored in its last three days": {basis: account.NextRotationInput{Expiry: day(2)}, from: 54, to: 60},
		"stored a moment before them":   {basis: account.NextRotationInput{Expiry: day(3).Add(time.Nanosecond)}, from: 54, to: 60},
		"a password that never expires": {from: 54, to: 60},
		"the engine's own password":     {basis: account.NextRotationInput{Expiry: day(25), PasswordGenerated: true}, from: 54, to: 60},
		"with rotate_before_expiry":     {basis: account.NextRotationInput{Expiry: day(25)}, lead: account.Day, from: 23, to: 24},
		"an older standby":              {basis: account.NextRotationInput{Expiry: day(25), StandbyExpiry: day(10)}, from: 6, to: 7},
		"an expired standby":            {basis: account.NextRotationInput{Expiry: day(25), StandbyExpiry: day(-1)}, from: 21, to: 22},
		"the engine's own standby": {
			basis: account.NextRotationInput{PasswordGenerated: true, StandbyExpiry: day(10), StandbyPasswordGenerated: true},
			from:  54, to: 60,
		},
		"a standby that was just in use": {
			basis: account.NextRotationInput{PasswordGenerated: true, MadeCurrentByRotation: true, StandbyExpiry: day(4)},
			from:  2, to: 2,
		},
		"a standby that has weeks to live": {
			basis: account.NextRotationInput{PasswordGenerated: true, MadeCurrentByRotation: true, StandbyExpiry: day(25)},
			from:  21, to: 22,
		},
	} {
		policy := account.Policy{RotationPeriod: 60 * account.Day, RotateBeforeExpiry: test.lead}
		basis := test.basis
		basis.PasswordCurrentSince = day(0)

		for _, integration := range names("int-%d", 20) {
			basis.EntryName = integration
			if next := policy.NextRotation(basis, day(0)); next.Before(day(test.from)) || next.After(day(test.to)) {
				t.Errorf("%s: %s rotates after %v, want %d to %d days", name, integration, next.Sub(day(0)), test.from, test.to)
			}
		}
	}
}

// The offset that staggers rotations is up to seven hours. It must not use up the hour that is left before the last three days.
func TestPasswordStoredJustBeforeItsLastThreeDaysIsNotRotatedAtOnce(t *testing.T) {
	t.Parallel()
	stored, policy := accounttest.Start, account.Policy{RotationPeriod: 60 * account.Day}
	expiry := stored.Add(3*account.Day + time.Hour)

	for name, basis := range map[string]account.NextRotationInput{
		"the password": {Expiry: expiry},
		"the standby":  {PasswordGenerated: true, StandbyExpiry: expiry},
	} {
		basis.PasswordCurrentSince = stored
		for _, integration := range names("int-%d", 20) {
			basis.EntryName = integration
			if wait := policy.NextRotation(basis, stored).Sub(stored); wait < 54*time.Minute || wait > time.Hour {
				t.Errorf("%s of %s rotates after %v, want 54 to 60 minutes", name, integration, wait)
			}
		}
	}
}
