package lockout_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
)

func TestReplacedOnKnowsRotatedPasswords(t *testing.T) {
	t.Parallel()
	many := []string{"first"}
	for n := range 40 {
		many = append(many, fmt.Sprint("*", n))
	}

	for name, tt := range map[string]struct {
		loggedIn      []string // in order; those with a star were set by a rotation
		replaced, not []string
	}{
		"none yet":                   {[]string{"first"}, nil, []string{"first", "", "never"}},
		"the first, by a rotation":   {[]string{"first", "*a"}, []string{"first"}, []string{"*a"}},
		"each one before":            {[]string{"first", "*a", "*b"}, []string{"first", "*a"}, []string{"*b"}},
		"by people only":             {[]string{"first", "second", "first"}, nil, []string{"first", "second"}},
		"by people, then a rotation": {[]string{"first", "second", "*a"}, []string{"first", "second"}, []string{"*a"}},
		"set again by hand":          {[]string{"first", "*a", "first"}, []string{}, []string{"first"}},
		"the first of many":          {many, []string{"first", "*0", "*38"}, []string{"*39"}},
	} {
		var l lockout.Ledger
		for _, password := range tt.loggedIn {
			l = l.WithAcceptedPassword(lockout.Fingerprint(password), strings.HasPrefix(password, "*"), accounttest.Start)
		}

		for _, password := range tt.replaced {
			if _, replaced := l.ReplacedByRotation(lockout.Fingerprint(password)); !replaced {
				t.Errorf("%s: %q is not known as replaced: %+v", name, password, l.ReplacedPasswords)
			}
		}
		for _, password := range tt.not {
			if at, replaced := l.ReplacedByRotation(lockout.Fingerprint(password)); replaced {
				t.Errorf("%s: %q is replaced on %v", name, password, at)
			}
		}
		if len(l.ReplacedPasswords) > 16 {
			t.Errorf("%s: %d are kept", name, len(l.ReplacedPasswords))
		}
	}
}

// AfterCountReset drops an operator's failed logins, except those that still count against operator_login_budget.
func TestAfterCountReset(t *testing.T) {
	t.Parallel()
	p := defaultLimits
	refused := lockout.Charge{By: lockout.ByOperator, State: lockout.ChargeRefused}
	l := accounttest.Spent(refused, refused, refused, refused) // an hour apart, the last at start
	for after, left := range map[time.Duration]int{0: 1, 59 * time.Minute: 1, time.Hour: 0} {
		if got := l.AfterCountReset(p, accounttest.Start.Add(after)); len(got.Charges) != left || len(l.Charges) != 4 {
			t.Errorf("after %v %d are left", after, len(got.Charges))
		}
	}

	pending := lockout.Charge{ID: "x", By: lockout.ByEngine, Time: accounttest.Start.Add(-5 * time.Hour), SendDeadline: accounttest.Start}
	if got := (lockout.Ledger{}).WithCharge(pending).AfterCountReset(p, accounttest.Start); len(got.Charges) != 1 {
		t.Error("a login under way is forgotten")
	}
}
