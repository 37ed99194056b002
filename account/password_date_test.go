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
		request = account.DateRequest
		date    = account.PasswordDate
	)
	const next, corrected = account.NextPassword, account.CorrectedPassword
	now := accounttest.Start
	ago := func(days time.Duration) time.Time { return now.Add(-days * account.Day) }
	stated := func(days time.Duration) date { return date{Set: ago(days), Source: account.SetByOperator} }

	assumed := func(days time.Duration) date { return date{Set: ago(days), Source: account.SetAssumed} }
	rotated := date{Set: ago(10).Add(time.Millisecond), Source: account.SetByEngine}
	for name, row := range map[string]struct {
		request request
		want    date
		remark  account.DateRemark
	}{
		"a first password":              {request{Change: corrected, OtherAccount: true}, assumed(0), account.AgeAssumed},
		"a first password with a date":  {request{Change: corrected, OtherAccount: true, Stated: ago(80)}, stated(80), account.NoRemark},
		"no date or an empty one":       {request{Stored: stated(85)}, stated(85), account.NoRemark},
		"null":                          {request{Stored: stated(85), Reset: true}, assumed(0), account.AgeAssumed},
		"null after a rotation":         {request{Stored: rotated, Reset: true}, assumed(0), account.AgeAssumed},
		"a date that was read":          {request{Stored: rotated, Stated: ago(10)}, rotated, account.NoRemark},
		"a date that was forgotten":     {request{Stored: assumed(0), Previous: ago(88), Stated: ago(3)}, stated(3), account.NoRemark},
		"set again in Fusion":           {request{Stored: rotated, Stated: ago(1), OnlyDate: true}, stated(1), account.NoRemark},
		"a job that sends today":        {request{Stored: stated(85), Stated: ago(0)}, stated(0), account.MadeYounger},
		"two passwords on one day":      {request{Change: next, Stored: stated(0), Previous: ago(0), Stated: ago(0)}, stated(0), account.NoRemark},
		"a playbook after a rotation":   {request{Stored: rotated, Stated: ago(70)}, rotated, account.OwnDateKept},
		"only a date after a rotation":  {request{Stored: rotated, Stated: ago(11), OnlyDate: true}, rotated, account.OwnDateKept},
		"a new password":                {request{Change: next, Stored: stated(88)}, assumed(0), account.AgeAssumed},
		"a new password with its date":  {request{Change: next, Stored: stated(88), Stated: ago(2)}, stated(2), account.NoRemark},
		"a new password, the old date":  {request{Change: next, Stored: stated(88), Stated: ago(88)}, assumed(0), account.StaleIgnored},
		"the same write again":          {request{Stored: assumed(1), Previous: ago(88), Stated: ago(88)}, assumed(1), account.StaleIgnored},
		"and with the next password":    {request{Change: next, Stored: assumed(80), Previous: ago(170), Stated: ago(250)}, assumed(0), account.StaleIgnored},
		"a playbook after a repair":     {request{Stored: stated(1), Previous: ago(10), Stated: ago(70)}, stated(1), account.StaleIgnored},
		"a refresh, in one request":     {request{Change: next, Stored: stated(10), Stated: ago(84)}, stated(84), account.BeforePrevious},
		"a refresh, with only the date": {request{Stored: assumed(0), Previous: ago(10), Stated: ago(84), OnlyDate: true}, stated(84), account.BeforePrevious},
		"a corrected password":          {request{Change: corrected, Stored: stated(85), Stated: ago(85)}, stated(85), account.NoRemark},
		"a corrected address":           {request{OtherAccount: true, Stored: stated(85), Stated: ago(85)}, stated(85), account.NoRemark},
		"another account":               {request{OtherAccount: true, Stored: stated(85)}, assumed(0), account.AgeAssumed},
		"another account, older": {
			request{Change: next, OtherAccount: true, Stored: rotated, Previous: ago(40), Stated: ago(50)}, stated(50), account.NoRemark,
		},
		"another account, a read date":  {request{OtherAccount: true, Stored: rotated, Stated: ago(10)}, assumed(0), account.StaleIgnored},
		"back from a typo":              {request{Change: corrected, Stored: assumed(0), Previous: ago(85), RecalledDate: ago(85)}, assumed(85), account.NoRemark},
		"back from a typo, with a date": {request{Change: corrected, Previous: ago(85), RecalledDate: ago(85), Stated: ago(85)}, stated(85), account.NoRemark},
	} {
		if got, remark := row.request.Date(now); got != row.want || remark != row.remark {
			t.Errorf("%s: got %v with the remark %d, want %v with %d", name, got, remark, row.want, row.remark)
		}
	}
}
