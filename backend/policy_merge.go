package backend

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// mergePolicy applies the request's fields to a policy. A period replaces a stored cron schedule, and vice versa.
func mergePolicy(p account.Policy, f fields) account.Policy {
	byDefault := account.DefaultPolicy()
	schedule, scheduled := f["check_schedule"].(string)
	period, periodic := f["check_period"].(time.Duration)
	switch {
	case scheduled && schedule != "" && !periodic:
		p.CheckSchedule = schedule
		p.CheckPeriod = 0
	case scheduled && schedule != "":
		p.CheckSchedule = schedule
		p.CheckPeriod = period // both were sent: keep both, so that Policy.Validate reports the conflict
	case periodic:
		p.CheckSchedule = ""
		p.CheckPeriod = period
	default: // null, or an empty schedule, brings the default period back
		_, periodSent := f["check_period"]
		_, scheduleSent := f["check_schedule"]
		if scheduleSent || (periodSent && p.CheckSchedule == "") {
			p.CheckSchedule = ""
			p.CheckPeriod = byDefault.CheckPeriod
		}
	}

	if get(f, "rotation_schedule", "") != "" {
		p.RotationPeriod = 0
	}
	if get(f, "rotation_period", time.Duration(0)) != 0 {
		p.RotationSchedule = ""
	}

	schedule = p.RotationSchedule
	set(f, "rotation_schedule", &schedule, "")
	if schedule == "" {
		p.RotationWindow = 0 // a window needs a schedule
	}

	for _, field := range policyRows() {
		if field.name != "check_period" && field.name != "check_schedule" {
			field.merge(&p, f) // Policy.Validate reports conflicting fields later
		}
	}
	return p
}
