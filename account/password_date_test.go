package account_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
)

func TestDateOfAPassword(t *testing.T) {
	t.Parallel()
	type (
		request = account.PasswordDateInput
		date    = account.PasswordDate
	)
	const next, corrected = account.NextPassword, account.CorrectedPassword
	now := accounttest.Start
	ago := func(days time.Duration) time.Time { return now.Add(-days * account.Day) }
	stated := func(days time.Duration) date { return date{SetAt: ago(days), Source: account.DateFromOperator} }

	assumed := func(days time.Duration) date { return date{SetAt: ago(days), Source: account.DateAssumed} }
	rotated := date{SetAt: ago(10).Add(time.Millisecond), Source: account.DateFromEngine}
	for name, row := range map[string]struct {
		request request
		want    date
		remark  account.DateRemark
	}{
		"a first password":             {request{RelationToStored: corrected, AccountChanged: true}, assumed(0), account.AgeAssumed},
		"a first password with a date": {request{RelationToStored: corrected, AccountChanged: true, StatedSetAt: ago(80)}, stated(80), account.NoRemark},
		"no date or an empty one":      {request{Stored: stated(85)}, stated(85), account.NoRemark},
		"null":                         {request{Stored: stated(85), ResetToNow: true}, assumed(0), account.AgeAssumed},
		"null after a rotation":        {request{Stored: rotated, ResetToNow: true}, assumed(0), account.AgeAssumed},
		"a date that was read":         {request{Stored: rotated, StatedSetAt: ago(10)}, rotated, account.NoRemark},
		"a date that was forgotten":    {request{Stored: assumed(0), PreviousSetAt: ago(88), StatedSetAt: ago(3)}, stated(3), account.NoRemark},
		"set again in Fusion":          {request{Stored: rotated, StatedSetAt: ago(1), ChangesOnlyDate: true}, stated(1), account.NoRemark},
		"a job that sends today":       {request{Stored: stated(85), StatedSetAt: ago(0)}, stated(0), account.MadeYounger},
		"two passwords on one day": {
			request{RelationToStored: next, Stored: stated(0), PreviousSetAt: ago(0), StatedSetAt: ago(0)}, stated(0), account.NoRemark,
		},
		"a playbook after a rotation":  {request{Stored: rotated, StatedSetAt: ago(70)}, rotated, account.OwnDateKept},
		"only a date after a rotation": {request{Stored: rotated, StatedSetAt: ago(11), ChangesOnlyDate: true}, rotated, account.OwnDateKept},
		"a new password":               {request{RelationToStored: next, Stored: stated(88)}, assumed(0), account.AgeAssumed},
		"a new password with its date": {request{RelationToStored: next, Stored: stated(88), StatedSetAt: ago(2)}, stated(2), account.NoRemark},
		"a new password, the old date": {request{RelationToStored: next, Stored: stated(88), StatedSetAt: ago(88)}, assumed(0), account.StaleIgnored},
		"the same write again":         {request{Stored: assumed(1), PreviousSetAt: ago(88), StatedSetAt: ago(88)}, assumed(1), account.StaleIgnored},
		"and with the next password": {
			request{RelationToStored: next, Stored: assumed(80), PreviousSetAt: ago(170), StatedSetAt: ago(250)},
			assumed(0), account.StaleIgnored,
		},
		"a playbook after a repair": {request{Stored: stated(1), PreviousSetAt: ago(10), StatedSetAt: ago(70)}, stated(1), account.StaleIgnored},
		"a refresh, in one request": {request{RelationToStored: next, Stored: stated(10), StatedSetAt: ago(84)}, stated(84), account.BeforePrevious},
		"a refresh, with only the date": {
			request{Stored: assumed(0), PreviousSetAt: ago(10), StatedSetAt: ago(84), ChangesOnlyDate: true},
			stated(84), account.BeforePrevious,
		},
		"a corrected password": {request{RelationToStored: corrected, Stored: stated(85), StatedSetAt: ago(85)}, stated(85), account.NoRemark},
		"a corrected address":  {request{AccountChanged: true, Stored: stated(85), StatedSetAt: ago(85)}, stated(85), account.NoRemark},
		"another account":      {request{AccountChanged: true, Stored: stated(85)}, assumed(0), account.AgeAssumed},
		"another account, older": {
			request{RelationToStored: next, AccountChanged: true, Stored: rotated, PreviousSetAt: ago(40), StatedSetAt: ago(50)}, stated(50), account.NoRemark,
		},
		"another account, a read date": {request{AccountChanged: true, Stored: rotated, StatedSetAt: ago(10)}, assumed(0), account.StaleIgnored},
		"back from a typo": {
			request{RelationToStored: corrected, Stored: assumed(0), PreviousSetAt: ago(85), RecalledDate: ago(85)},
			assumed(85), account.NoRemark,
		},
		"back from a typo, with a date": {
			request{RelationToStored: corrected, PreviousSetAt: ago(85), RecalledDate: ago(85), StatedSetAt: ago(85)},
			stated(85), account.NoRemark,
		},
	} {
		if got, remark := row.request.Date(now); got != row.want || remark != row.remark {
			t.Errorf("%s: got %v with the remark %d, want %v with %d", name, got, remark, row.want, row.remark)
		}
	}
}
