package backend

import (
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// mergePolicy applies the request's fields to a policy. A period replaces a stored cron schedule, and vice versa. If a request has
// both, both are kept, so that Policy.Validate reports the conflict.
func mergePolicy(p account.Policy, f fields) account.Policy {
	p = mergeCheckTimes(p, f)

	// Clear the stored rotation fields that the request replaces. The loop below applies the request's own values afterwards.
	if get(f, "rotation_schedule", "") != "" {
		p.RotationPeriod = 0
	}
	if get(f, "rotation_period", time.Duration(0)) != 0 {
		p.RotationSchedule = ""
	}
	nextSchedule := p.RotationSchedule
	applyField(f, "rotation_schedule", &nextSchedule, "")
	if nextSchedule == "" {
		p.RotationWindow = 0 // rotation_window is valid only with a rotation_schedule
	}

	for _, field := range policyRows() {
		if field.name != "check_period" && field.name != "check_schedule" {
			field.merge(&p, f)
		}
	}
	return p
}

// mergeCheckTimes returns p with the request's check_period and check_schedule applied. Setting only one of the two clears the other.
func mergeCheckTimes(p account.Policy, f fields) account.Policy {
	schedule, _ := f["check_schedule"].(string)
	period, hasPeriod := f["check_period"].(time.Duration)
	_, scheduleSent := f["check_schedule"]
	_, periodSent := f["check_period"]

	switch {
	case schedule != "" || hasPeriod: // if only one of the two fields has a value, this clears the other
		p.CheckSchedule = schedule
		p.CheckPeriod = period
	case scheduleSent, periodSent && p.CheckSchedule == "": // removing the schedule or the period restores the default period
		p.CheckSchedule = ""
		p.CheckPeriod = account.DefaultPolicy().CheckPeriod
	}
	return p
}

// capNewPolicyMaxAge lowers the password_max_age of a new policy to lifetime, the value in the policy "default", and returns a warning
// that says so. The pod determines how long passwords live, so with a longer value the engine would miss an expiry. If the lower value
// would make p invalid, the function only warns.
func capNewPolicyMaxAge(p *account.Policy, lifetime time.Duration) []string {
	if lifetime == 0 || lifetime >= p.PasswordMaxAge {
		return nil
	}

	shorter := *p
	shorter.PasswordMaxAge = lifetime
	if shorter.Validate() != nil {
		return []string{fmt.Sprintf("password_max_age is %s, because the %s of the policy default is too short for this expiry_warning or "+
			"rotate_before_expiry. If your passwords last only %[2]s, they will expire without a warning. In that case, shorten expiry_warning "+
			"or rotate_before_expiry, and send password_max_age",
			clock.Span(p.PasswordMaxAge), clock.Span(lifetime))}
	}

	*p = shorter
	return []string{"password_max_age is " + clock.Span(lifetime) + ", as in the policy default. Later changes to the default policy do not " +
		"affect this policy"}
}
