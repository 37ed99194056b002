package domain

import (
	"maps"
	"net/http"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/policy"
	"vault-plugin-secrets-oracle-financials/oraclesim/scim"
	"vault-plugin-secrets-oracle-financials/oraclesim/switches"
)

// maxDomainPassword is the longest password a domain's policy may allow (OCI IAM, modify a custom password policy).
const maxDomainPassword = 500

// day is the unit of password ages in the domain's policy.
const day = 24 * time.Hour

// policyID returns the ID of the domain's only password policy.
func policyID() string { return scim.Identifier("password policy") }

// policies serves GET PasswordPolicies and GET PasswordPolicies/{id}.
func (c *call) policies() {
	if c.switches.DomainPolicyUnreadable {
		failDomain(c.w, http.StatusForbidden, "You do not have permission to perform this operation.", "")
		return
	}

	part, err := scim.ParseWindow(c.r.URL.Query(), domainPage)
	if err != nil {
		failDomain(c.w, http.StatusBadRequest, "Invalid request: "+err.Error()+".", "")
		return
	}

	var policies []map[string]any
	if c.id == "" || c.id == policyID() {
		attributes := domainPolicy(c.switches, "https://"+c.r.Host)
		if c.switches.PolicyWithoutExpiry {
			delete(attributes, "passwordExpiresAfter")
		}
		maps.Copy(attributes, c.domain.policyRules().Attributes())
		policies = append(policies, attributes)
	}

	c.show(policies, part)
}

// domainPolicy builds the domain's password policy from the switches. The units follow identity_domains_password_policy in the
// Terraform provider for OCI. All users share this policy, even those with their own maximum password age.
func domainPolicy(s switches.Switches, host string) map[string]any {
	need := policy.Required(s)
	expiresAfter := 0 // never
	if s.PasswordMaxAge > 0 {
		expiresAfter = int(s.PasswordMaxAge / day)
	}

	attempts := s.LockThreshold
	if s.NeverLocks {
		attempts = 0
	}

	return map[string]any{
		"id":                    policyID(),
		"schemas":               []string{domainSchema("PasswordPolicy")},
		"meta":                  map[string]any{"resourceType": "PasswordPolicy", "location": host + adminRoot + "PasswordPolicies/" + policyID()},
		"name":                  "fusionPasswordPolicy",
		"priority":              1,
		"passwordStrength":      "Custom",
		"passwordExpiresAfter":  expiresAfter,
		"passwordExpireWarning": int(s.PasswordExpireWarning / day),
		"maxIncorrectAttempts":  attempts,
		"lockoutDuration":       int(s.LockDuration / time.Minute),
		"numPasswordsInHistory": s.PasswordHistory,
		"minPasswordAge":        int(s.PasswordMinAge / day),
		"minLength":             need.Length,
		"maxLength":             maxDomainPassword,
		"minUpperCase":          need.Upper,
		"minNumerals":           need.Digits,
		"minSpecialChars":       need.Special,
		"disallowedChars":       s.ForbiddenCharacters,
	}
}
