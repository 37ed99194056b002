package estate

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// SweepProgress holds the results of a sweep so far, or the plan of a dry run.
type SweepProgress struct {
	Mount     string       `json:"-"`
	Due       int          `json:"due"`
	Checked   int          `json:"checked"`
	Rotated   int          `json:"rotated"`
	Skipped   int          `json:"skipped"`
	Failed    int          `json:"failed"` // checks that could not be run or stored, and failed rotations
	Remaining int          `json:"remaining"`
	Results   []SweptEntry `json:"results"`
}

// SweptEntry is a sweep's action on one integration or directory.
type SweptEntry struct {
	Name     string        `json:"name"`   // directories have the prefix "directory/"
	Action   string        `json:"action"` // check, rotate or skip
	State    account.State `json:"state"`
	Reason   string        `json:"reason"`
	DueSince *time.Time    `json:"due_since"`
}
