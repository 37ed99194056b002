package switches

import (
	"fmt"
	"time"
)

// NeverExpires is the PasswordMaxAge of a password that does not expire.
const NeverExpires time.Duration = -1

// BodyForm is the body format of an error response.
type BodyForm string

// The body formats.
const (
	BodyEmpty BodyForm = "empty"
	// BodyADF is the error payload of Oracle's ADF REST framework (title, status, o:errorDetails).
	BodyADF   BodyForm = "adf_json"
	BodyPlain BodyForm = "plain"
	BodyHTML  BodyForm = "html"
)

// Validate returns an error if b is not a known format.
func (b BodyForm) Validate() error {
	switch b {
	case BodyEmpty, BodyADF, BodyPlain, BodyHTML:
		return nil
	}
	return fmt.Errorf("body form %q is unknown: use empty, adf_json, plain or html", b)
}

// Maintenance is how a pod in maintenance answers every request.
type Maintenance string

// The maintenance responses. Oracle documents none; these are the responses seen from pods and the proxies in front of them.
const (
	MaintenanceOff Maintenance = "off"
	// MaintenanceUnavailable is 503 with an HTML page and, if Switches.RetryAfter is set, a Retry-After header.
	MaintenanceUnavailable Maintenance = "unavailable"
	// MaintenancePage is 200 with an HTML page.
	MaintenancePage Maintenance = "page"
	// MaintenanceRedirect is 302 to an HTML page elsewhere.
	MaintenanceRedirect Maintenance = "redirect"
)

func (m Maintenance) validate() error {
	switch m {
	case "", MaintenanceOff, MaintenanceUnavailable, MaintenancePage, MaintenanceRedirect:
		return nil
	}
	return fmt.Errorf("maintenance %q is unknown: use off, unavailable, page or redirect", m)
}

// LocationAccess selects how location-based access control responds to a caller whose IP address is not allowed (Oracle Integration,
// ERP adapter prerequisites: 401 Access Denied or 403 Forbidden).
type LocationAccess string

// The values of LocationAccess.
const (
	// LocationOff allows every IP address.
	LocationOff LocationAccess = "off"
	// LocationUnauthorized answers 401, like a refused login.
	LocationUnauthorized LocationAccess = "unauthorized"
	// LocationForbidden answers 403.
	LocationForbidden LocationAccess = "forbidden"
)

func (l LocationAccess) validate() error {
	switch l {
	case "", LocationOff, LocationUnauthorized, LocationForbidden:
		return nil
	}
	return fmt.Errorf("location access %q is unknown: use off, unauthorized or forbidden", l)
}

// Firewall is how Oracle's firewall (WAF for SaaS) answers a request that it blocks. Reports disagree on the format.
type Firewall string

// The values of Firewall.
const (
	FirewallOff  Firewall = "off"
	FirewallText Firewall = "text"
	FirewallHTML Firewall = "html"
)

func (f Firewall) validate() error {
	switch f {
	case "", FirewallOff, FirewallText, FirewallHTML:
		return nil
	}
	return fmt.Errorf("firewall %q is unknown: use off, text or html", f)
}

// PasswordPolicy is a complexity level in the Security Console (Oracle Applications, password policy of a user category).
type PasswordPolicy string

// The complexity levels.
const (
	// PolicySimple requires 8 characters and a digit.
	PolicySimple PasswordPolicy = "simple"
	// PolicyComplex requires 8 characters, an upper case letter and a digit.
	PolicyComplex PasswordPolicy = "complex"
	// PolicyVeryComplex requires 8 characters, an upper case letter, a digit and a special character.
	PolicyVeryComplex PasswordPolicy = "very_complex"
	// PolicyCustom requires Switches.PasswordMinLength characters and nothing else.
	PolicyCustom PasswordPolicy = "custom"
)

// MinPasswordLength is the minimum length under every policy except PolicyCustom.
const MinPasswordLength = 8

func (c PasswordPolicy) validate() error {
	switch c {
	case "", PolicySimple, PolicyComplex, PolicyVeryComplex, PolicyCustom:
		return nil
	}
	return fmt.Errorf("password policy %q is unknown: use simple, complex, very_complex or custom", c)
}

// Audience selects the audience that assertions must have.
type Audience string

// The values of Audience. If Switches.DomainAudience is empty, the domain accepts either audience.
const (
	// AudienceDomain is the domain's own URL, with or without a trailing slash.
	AudienceDomain Audience = "domain"
	// AudienceGeneric is the URL that all domains share, with a trailing slash.
	AudienceGeneric Audience = "generic"
)

func (a Audience) validate() error {
	switch a {
	case "", AudienceDomain, AudienceGeneric:
		return nil
	}
	return fmt.Errorf("domain audience %q is unknown: use domain or generic, or leave it empty for either", a)
}

// ErrorForm is the format of the response to a refused assertion.
type ErrorForm string

// ErrorFormBare answers every error with 400 and no body. The empty ErrorForm answers with JSON (RFC 6749, 5.2).
const ErrorFormBare ErrorForm = "bare"

func (f ErrorForm) validate() error {
	if f == "" || f == ErrorFormBare {
		return nil
	}
	return fmt.Errorf("domain error form %q is unknown: use bare, or leave it empty for JSON", f)
}

// MaxPasswordHistory is how many passwords of a user are remembered, as digests.
const MaxPasswordHistory = 24
