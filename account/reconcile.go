package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// A ReconcileAction is an operator's choice of the valid password.
type ReconcileAction string

// The statements. Their values are actions of the reconcile path.
const (
	UseCurrent  ReconcileAction = "use_current"
	UsePending  ReconcileAction = "use_pending"
	UsePrevious ReconcileAction = "use_previous"
	Adopt       ReconcileAction = "adopt" // a password that was set by hand
)

// Statements lists every statement.
func Statements() []ReconcileAction {
	return []ReconcileAction{UseCurrent, UsePending, UsePrevious, Adopt}
}

// ReconcileOptions holds the arguments of a reconcile request.
type ReconcileOptions struct {
	Statement ReconcileAction
	Side      Side
	Password  secret.Value // used only if Statement is Adopt
	Actor     string
}

// DateOf returns the best estimate of when the password that an operator chose was set. The date is zero for the stored one.
func (c Credential) DateOf(o ReconcileOptions, password secret.Value, now time.Time) (time.Time, DateRemark) {
	passwords := c.Side(o.Side)
	request := passwords.DateRequestFor(password)
	if o.Statement == UsePrevious {
		request.RecalledDate = passwords.PreviousSet
	}

	for _, candidate := range passwords.Candidates {
		if candidate.Password.Equal(password) && request.RecalledDate.IsZero() {
			request.RecalledDate = clock.Earlier(candidate.Deadline, now)
		}
	}

	date, remark := request.Date(now)
	return date.Set, remark
}

// PasswordFor returns the password that a statement refers to, or zero if there is none.
func (c Credential) PasswordFor(o ReconcileOptions) secret.Value {
	passwords := c.Side(o.Side)
	switch o.Statement {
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
	case rotating && c.Progress.Served:
		return passwords.Stored
	}

	if candidates := passwords.Others(); len(candidates) > 0 {
		return candidates[0].Password
	}
	return secret.Value{}
}
