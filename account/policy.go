package account

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// Day is exactly 24 hours, regardless of daylight saving time.
const Day = 24 * time.Hour

// Bounds of a policy. Each keeps a setting from harming the account or the pod.
const (
	// MinPeriod is the shortest period or window. Oracle's own monitoring pages probe each module once a minute, and Vault's
	// schedules do not run more often either.
	MinPeriod = time.Minute
	// MaxPeriod keeps dates from overflowing. It is generous because passwords of service accounts are often set to last 9,999 days.
	MaxPeriod = 36500 * Day
	// MaxFailureThreshold limits failure_threshold, because a higher value would only hide an outage.
	MaxFailureThreshold = 1000
)

// Policy says when to check, when to rotate, when to warn, and how many refused logins may be risked.
type Policy struct {
	CheckPeriod      time.Duration `json:"check_period"`     // zero when CheckSchedule is set
	CheckSchedule    string        `json:"check_schedule"`   // five-field cron expression in UTC
	PasswordMaxAge   time.Duration `json:"password_max_age"` // zero if passwords never expire
	ExpiryWarning    time.Duration `json:"expiry_warning"`
	FailureThreshold int           `json:"failure_threshold"` // consecutive transient failures before the state becomes unreachable

	ClientSecretMaxAge time.Duration `json:"client_secret_max_age,omitempty"` // zero if client secrets have no limit

	// Limits holds the login budgets and waits of the lockout guard. In JSON, its fields appear beside the others.
	lockout.Limits

	RotationPeriod           time.Duration `json:"rotation_period"`      // zero if unused
	RotationSchedule         string        `json:"rotation_schedule"`    // five-field cron expression in UTC, or empty
	RotationWindow           time.Duration `json:"rotation_window"`      // how late a rotation may start after its cron time; zero means no limit
	RotateBeforeExpiry       time.Duration `json:"rotate_before_expiry"` // zero if unused
	DisableAutomatedRotation bool          `json:"disable_automated_rotation"`
	PasswordPolicy           string        `json:"password_policy"` // a Vault password policy, or empty for the built-in generator
	PasswordLength           int           `json:"password_length"` // in characters; applies only to the built-in generator

	Modified time.Time `json:"modified"` // when the policy last changed; zero for the built-in default
}

// DefaultPolicy returns the built-in policy. It assumes Oracle's default password age of 90 days, and checks often enough to see a lock
// that ends by itself after 30 minutes.
func DefaultPolicy() Policy {
	return Policy{
		CheckPeriod:      15 * time.Minute,
		PasswordMaxAge:   90 * Day,
		ExpiryWarning:    14 * Day,
		FailureThreshold: 3,
		PasswordLength:   DefaultPasswordLength,
		Limits: lockout.Limits{
			LoginFailureBudget:  lockout.MaxLoginBudget,
			OperatorLoginBudget: lockout.MaxLoginBudget,
			OperatorLoginWindow: time.Hour,
			HoldPeriod:          24 * time.Hour,
			UnlockDelay:         time.Hour,
		},
	}
}

// Validate returns an error for the policy's author if a field is invalid. Of several errors, it returns the first.
func (p Policy) Validate() error {
	return cmp.Or(p.validateCheckSchedule(), p.validateWaits(), p.validateExpiry(), p.validateCounts(), p.validateRotation())
}

func (p Policy) validateCheckSchedule() error {
	if p.CheckSchedule == "" {
		return validateDuration("check_period", p.CheckPeriod, MinPeriod)
	}

	if p.CheckPeriod != 0 {
		return errors.New("check_period and check_schedule exclude each other: send one of them")
	}
	if _, err := ParseCron(p.CheckSchedule); err != nil {
		return fmt.Errorf("check_schedule: %w", err)
	}
	return nil
}

func (p Policy) validateWaits() error {
	if err := validateDuration("hold_period", p.HoldPeriod, MinPeriod); err != nil && p.HoldPeriod != 0 {
		return appendZeroHint(err, "for never")
	}
	return cmp.Or(validateDuration("unlock_delay", p.UnlockDelay, 0), validateDuration("operator_login_window", p.OperatorLoginWindow, MinPeriod))
}

func (p Policy) validateExpiry() error {
	if err := cmp.Or(
		validateDuration("password_max_age", p.PasswordMaxAge, 0),
		validateDuration("client_secret_max_age", p.ClientSecretMaxAge, 0),
		validateDuration("expiry_warning", p.ExpiryWarning, 0),
	); err != nil {
		return err
	}

	if p.PasswordMaxAge > 0 && p.ExpiryWarning >= p.PasswordMaxAge {
		return fmt.Errorf("expiry_warning must be shorter than password_max_age, "+
			"because otherwise every password is expiring from its first day: "+
			"they are %s and %s, and a number without a unit means seconds",
			clock.Span(p.ExpiryWarning), clock.Span(p.PasswordMaxAge))
	}
	return nil
}

func (p Policy) validateCounts() error {
	if p.FailureThreshold < 1 || p.FailureThreshold > MaxFailureThreshold {
		return fmt.Errorf("failure_threshold must be from 1 to %d", MaxFailureThreshold)
	}
	if p.LoginFailureBudget < 1 || p.LoginFailureBudget > lockout.MaxLoginBudget {
		return errors.New("login_failure_budget must be 1 or 2, because Oracle locks an account after about five failed logins")
	}
	if p.OperatorLoginBudget < 1 || p.OperatorLoginBudget > lockout.MaxLoginBudget {
		return errors.New("operator_login_budget must be 1 or 2, because Oracle locks an account after about five failed logins")
	}
	return nil
}

func validateDuration(field string, d, lowest time.Duration) error {
	if d < lowest || d > MaxPeriod {
		return fmt.Errorf("%s must be from %s to %s", field, clock.Span(lowest), clock.Span(MaxPeriod))
	}
	return nil
}

// Bounds of a policy's rotation fields.
const (
	// MinRotationWindow matches Vault's own engines. It leaves time for a failover and a few retries.
	MinRotationWindow = time.Hour
	// MinPasswordLength is enough to make a generated password with four character classes unguessable.
	MinPasswordLength = 16
	// MaxPasswordLength limits password_length, because longer passwords add no security.
	MaxPasswordLength = 64
	// DefaultPasswordLength is three times what Oracle's strictest built-in password policy asks for.
	DefaultPasswordLength = 24
)

// passwordPolicyName matches the values allowed for password_policy. Vault's own naming rules are looser, but a lookup of any other name
// would fail or treat the name as a path.
var passwordPolicyName = regexp.MustCompile(`^\w[\w.-]*(/\w[\w.-]*)*$`)

// maxPasswordPolicyName bounds the name, in characters.
const maxPasswordPolicyName = 128

func (p Policy) validateRotation() error {
	if err := cmp.Or(p.validateRotationSchedule(), p.validateBeforeExpiry()); err != nil {
		return err
	}
	if name := p.PasswordPolicy; name != "" && (len(name) > maxPasswordPolicyName || !passwordPolicyName.MatchString(name)) {
		return fmt.Errorf(`password_policy must be the name of a Vault password policy: letters, digits, "_", "-", "." and "/", at most %d characters`,
			maxPasswordPolicyName)
	}
	if p.PasswordLength < MinPasswordLength || p.PasswordLength > MaxPasswordLength {
		return fmt.Errorf("password_length must be from %d to %d", MinPasswordLength, MaxPasswordLength)
	}

	return nil
}

func (p Policy) validateRotationSchedule() error {
	if p.RotationSchedule == "" {
		if p.RotationWindow != 0 {
			return errors.New("rotation_window needs rotation_schedule: send both, or no window")
		}
		if p.RotationPeriod == 0 {
			return nil
		}
		return appendZeroHint(validateDuration("rotation_period", p.RotationPeriod, MinPeriod), "for none")
	}

	if p.RotationPeriod != 0 {
		return errors.New("rotation_period and rotation_schedule exclude each other: send one of them")
	}
	if _, err := ParseCron(p.RotationSchedule); err != nil {
		return fmt.Errorf("rotation_schedule: %w", err)
	}
	if p.RotationWindow == 0 {
		return nil
	}

	return appendZeroHint(validateDuration("rotation_window", p.RotationWindow, MinRotationWindow), "for none")
}

func (p Policy) validateBeforeExpiry() error {
	if p.RotateBeforeExpiry == 0 {
		return nil
	}
	if err := validateDuration("rotate_before_expiry", p.RotateBeforeExpiry, MinPeriod); err != nil {
		return appendZeroHint(err, "for never")
	}
	if p.PasswordMaxAge == 0 {
		return errors.New("rotate_before_expiry needs a password_max_age, because passwords never expire in this policy: " +
			"send one, or 0 for rotate_before_expiry")
	}

	if p.PasswordMaxAge-p.RotateBeforeExpiry < MinPeriod {
		return fmt.Errorf("rotate_before_expiry must be shorter than password_max_age by %s or more, "+
			"because otherwise every password is rotated as soon as it is set",
			clock.Span(MinPeriod))
	}
	return nil
}

// appendZeroHint appends a hint such as ", or 0 for never" to a range error. It returns nil if err is nil.
func appendZeroHint(err error, meaning string) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w, or 0 %s", err, meaning)
}

// RotationScheduleKey returns a string that identifies the rotation schedule, or "" if there is none.
func (p Policy) RotationScheduleKey() string {
	if p.DisableAutomatedRotation {
		return ""
	}

	key := ""
	switch {
	case p.RotationSchedule != "":
		key = "window " + p.RotationWindow.String() + " cron " + p.RotationSchedule
	case p.RotationPeriod != 0:
		key = "period " + p.RotationPeriod.String()
	}

	if p.RotateBeforeExpiry != 0 {
		key = fmt.Sprintf("%s before expiry of %s, %s", p.RotateBeforeExpiry, p.PasswordMaxAge, key)
	}
	return key
}
