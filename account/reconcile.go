package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// A ReconcileAction is an operator's choice of the valid password.
type ReconcileAction string

// The reconcile actions. Their values are the actions that the reconcile path accepts.
const (
	UseCurrent  ReconcileAction = "use_current"
	UsePending  ReconcileAction = "use_pending"
	UsePrevious ReconcileAction = "use_previous"
	Adopt       ReconcileAction = "adopt" // a password that was set by hand
)

// ReconcileActions lists every action.
func ReconcileActions() []ReconcileAction {
	return []ReconcileAction{UseCurrent, UsePending, UsePrevious, Adopt}
}

// ReconcileOptions holds the arguments of a reconcile request.
type ReconcileOptions struct {
	Action   ReconcileAction
	Side     Side
	Password secret.Value // used only if Action is Adopt
	Actor    string
}

// EstimatePasswordDate returns the best estimate of when the password that an operator chose was set. The date is zero if the operator
// chose the stored password.
func (c Credential) EstimatePasswordDate(o ReconcileOptions, password secret.Value, now time.Time) (time.Time, DateRemark) {
	passwords := c.Side(o.Side)
	input := passwords.DateInputFor(password)
	if o.Action == UsePrevious {
		input.RecalledDate = passwords.PreviousSetAt
	}

	for _, candidate := range passwords.Candidates {
		if candidate.Password.Equal(password) && input.RecalledDate.IsZero() {
			input.RecalledDate = clock.Earlier(candidate.SendDeadline, now)
		}
	}

	date, remark := input.Date(now)
	return date.SetAt, remark
}

// PasswordFor returns the password that the action in o refers to, or zero if there is none.
func (c Credential) PasswordFor(o ReconcileOptions) secret.Value {
	passwords := c.Side(o.Side)
	switch o.Action {
	case UseCurrent:
		return passwords.Stored
	case UsePrevious:
		return passwords.Previous
	case Adopt:
		return o.Password
	case UsePending:
	}

	rotating := passwords == c.AccountToRotate()
	switch {
	case rotating && !c.Progress.Password.IsZero() && c.Progress.Phase != PhasePrepared: // a prepared password was never sent
		return c.Progress.Password
	case rotating && c.Progress.NewPasswordServed:
		return passwords.Stored
	}

	if candidates := passwords.CandidatesExceptStored(); len(candidates) > 0 {
		return candidates[0].Password
	}
	return secret.Value{}
}
