package lockout

import "time"

// Limits are the fields of a policy that say how many failed logins may be risked, and how long to wait after one.
type Limits struct {
	// LoginFailureBudget is the number of refused or unanswered logins in a row that the engine itself may cause.
	LoginFailureBudget int `json:"login_failure_budget"`
	// OperatorLoginBudget is the number of refused or unanswered logins that operators may cause within each OperatorLoginWindow.
	OperatorLoginBudget int           `json:"operator_login_budget"`
	OperatorLoginWindow time.Duration `json:"operator_login_window"`
	// HoldPeriod is the wait after a refused login. Zero disables automatic retries.
	HoldPeriod time.Duration `json:"hold_period"`
	// UnlockDelay is the wait between an unlock and the next login.
	UnlockDelay time.Duration `json:"unlock_delay"`
}

// MaxLoginBudget caps LoginFailureBudget and OperatorLoginBudget, so that their sum stays below the five failed logins at which
// Oracle usually locks an account.
const MaxLoginBudget = 2

// MaxInARow limits consecutive refused or unanswered logins by the engine, operators and readers together. The budgets are not
// enough, because operators get new attempts after each OperatorLoginWindow.
const MaxInARow = 4

// reservedAttempts is the number of attempts that the guard leaves to other clients when it relies on a directory's failure count to allow
// an extra login or token.
const reservedAttempts = 2
