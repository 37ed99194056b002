package wording_test

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestUnreadDomainPolicyWarning(t *testing.T) {
	t.Parallel()
	read := accounttest.WithView(accounttest.Counted(0))
	tests := map[string]struct {
		kind  oracle.DirectoryKind
		views []accounttest.Change
		want  bool
	}{
		"read":                 {oracle.IdentityDomain, []accounttest.Change{read}, false},
		"never read":           {oracle.IdentityDomain, []accounttest.Change{accounttest.WithoutPolicy}, true},
		"read only before":     {oracle.IdentityDomain, []accounttest.Change{read, accounttest.WithoutPolicy}, true},
		"read again":           {oracle.IdentityDomain, []accounttest.Change{read, accounttest.WithoutPolicy, read}, false},
		"not asked yet":        {oracle.IdentityDomain, nil, false},
		"Fusion has no policy": {oracle.FusionDirectory, []accounttest.Change{accounttest.WithoutPolicy}, false},
	}

	for name, test := range tests {
		s := accounttest.Snapshot()
		s.Integration.DirectoryKind = test.kind
		for _, see := range test.views {
			see(&s)
		}
		if got := wording.UnreadDomainPolicyWarning(s); strings.Contains(got, "password policy") != test.want {
			t.Errorf("%s: UnreadDomainPolicyWarning = %q, want a warning: %v", name, got, test.want)
		}
	}
}

func TestLifetimeOverrideWarning(t *testing.T) {
	t.Parallel()
	const day = account.Day
	lives := func(age time.Duration) accounttest.Change {
		return accounttest.WithView(accounttest.With(accounttest.Counted(0), func(v *oracle.UserStatus) { v.Rules.MaxAge = &age }))
	}
	exempt := accounttest.WithView(accounttest.With(accounttest.Counted(0), func(v *oracle.UserStatus) { v.CannotExpire = oracle.Yes }))

	policy := func(maxAge, before, period time.Duration) accounttest.Change {
		return func(s *account.Snapshot) {
			s.Policy.PasswordMaxAge = maxAge
			s.Policy.RotateBeforeExpiry = before
			s.Policy.RotationPeriod = period
			s.Policy.Modified = accounttest.Start
		}
	}

	limit := policy(90*day, 0, 0)
	for name, row := range map[string]struct {
		changes []accounttest.Change
		warns   bool
	}{
		"no policy was written":     {[]accounttest.Change{lives(120 * day)}, false},
		"a longer lifetime":         {[]accounttest.Change{limit, lives(120 * day)}, true},
		"the same lifetime":         {[]accounttest.Change{limit, lives(90 * day)}, false},
		"a lifetime of 0":           {[]accounttest.Change{limit, lives(0)}, true},
		"a domain without expiry":   {[]accounttest.Change{limit, accounttest.WithView(accounttest.Counted(0))}, false},
		"an exempt user":            {[]accounttest.Change{policy(90*day, 21*day, 0), exempt}, true},
		"an exempt standby":         {[]accounttest.Change{limit, lives(90 * day), accounttest.BesideStandby(limit, exempt)}, true},
		"exempt, and no limit":      {[]accounttest.Change{policy(0, 0, 0), exempt}, false},
		"a period that is short":    {[]accounttest.Change{policy(90*day, 0, 60*day), exempt}, false},
		"a period that is too long": {[]accounttest.Change{policy(90*day, 0, 100*day), exempt}, true},
		"too long for a pair":       {[]accounttest.Change{policy(90*day, 0, 60*day), exempt, accounttest.BesideStandby()}, true},
		"only tokens":               {[]accounttest.Change{limit, exempt, accounttest.TokenOnly()}, false},
	} {
		s := accounttest.Snapshot()
		for _, change := range row.changes {
			change(&s)
		}
		if got := wording.LifetimeOverrideWarning(s, accounttest.Start); strings.Contains(got, "rotation_period") != row.warns {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
