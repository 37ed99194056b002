//go:build sim

package podtest

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// Each case changes one of the simulator's switches, and the table must show which assumptions fail.
func TestSwitchesChangeVerdicts(t *testing.T) {
	t.Parallel()
	type switches = oraclesim.Switches
	tests := map[string]struct {
		switches switches
		differ   string // names of checks
		said     string // text in the written table
	}{
		"catalogue open":          {switches{CatalogueWithoutLogin: true}, "", "suppliers/describe: 200"},
		"resource before login":   {switches{ResourceBeforeLogin: true}, "unknown-anonymous", "| 404, "},
		"describe for all":        {switches{DescribeWithoutPrivilege: true}, "describe-forbidden", "suppliers/describe: 200"},
		"empty finder":            {switches{BareFinderEmpty: true}, "bare-finder", "| 200, "},
		"errors in ADF's form":    {switches{ErrorBodyWithoutAccept: true}, "error-unasked", "adf.error+json"},
		"403 empty":               {switches{ForbiddenBody: oraclesim.BodyEmpty}, "forbidden-body", "403, empty body, which proves no login"},
		"403 as a page":           {switches{ForbiddenBody: oraclesim.BodyHTML}, "forbidden-body", "bytes of text/html"},
		"smaller pages":           {switches{PageLimit: 499}, "page-limit", "499 rows"},
		"SCIM for oneself":        {switches{SelfChangeWithoutPrivilege: true}, "own-scim", "it may, or it has the privilege"},
		"another login store":     {switches{DomainNotLoginStore: true}, "domain-store domain-counts", "loginAttempts was 0 and is 0"},
		"or refused":              {switches{DomainRefusesOr: true}, "domain-search", "rejects the search: 400"},
		"filter ignored":          {switches{DomainIgnoresFilterWithOr: true}, "domain-search", "users that it did not ask for"},
		"policy unreadable":       {switches{DomainPolicyUnreadable: true}, "domain-policy", "not for this client: 403"},
		"policy without expiry":   {switches{PolicyWithoutExpiry: true}, "domain-policy", "sets no maximum age"},
		"older passwords":         {switches{PasswordMaxAge: 180 * 24 * time.Hour}, "domain-policy", "180 days"},
		"never expires":           {switches{PasswordMaxAge: oraclesim.NeverExpires}, "domain-policy", "0 days"},
		"earlier warning":         {switches{PasswordExpireWarning: 20 * 24 * time.Hour}, "domain-policy", "warning 20 days"},
		"never lock":              {switches{NeverLocks: true}, "domain-locks", "0 lock"},
		"lock after three":        {switches{LockThreshold: 3}, "domain-locks", "3 lock"},
		"longer lock":             {switches{LockDuration: 90 * time.Minute}, "domain-locks", "90 minutes"},
		"history":                 {switches{PasswordHistory: 4}, "domain-passwords", "the last 4"},
		"longer passwords":        {switches{PasswordPolicy: oraclesim.PolicyCustom, PasswordMinLength: 14}, "domain-passwords", "shorter than 14"},
		"forbidden characters":    {switches{ForbiddenCharacters: "&<"}, "domain-passwords", "2 forbidden characters"},
		"the same with commas":    {switches{ForbiddenCharacters: "&,<"}, "domain-passwords", "2 forbidden characters"},
		"minimum age":             {switches{PasswordMinAge: 24 * time.Hour}, "domain-passwords", "younger than 1"},
		"tokens of half the life": {switches{TokenLifetime: 30 * time.Minute}, "domain-token", "1800 seconds"},
		"switches for writes":     {switches{PatchUnlocks: true, ResetForcesChange: true, ActiveFlipsOnLock: true}, "", ""},
		"refused tokens count":    {switches{BearerRefusalsCount: true}, "token-counts", "loginAttempts was 0 and is 1"},
		"address blocked":         {switches{LocationAccess: oraclesim.LocationForbidden}, "answering", "403, "},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := start(t, test.switches)
			got := p.run(t)
			if differ := strings.Join(got.marked("**DIFFERS**"), " "); differ != test.differ {
				t.Errorf("these differ: %q, want %q\n%s", differ, test.differ, got.shown)
			}
			if !strings.Contains(got.written, test.said) {
				t.Errorf("the table does not say %q:\n%s", test.said, got.written)
			}
			if (got.err == nil) != (test.differ == "") {
				t.Errorf("error %v", got.err)
			}
			if refused := p.refusedLogins(); refused > 1 {
				t.Errorf("%d logins were refused", refused)
			}
		})
	}
}
