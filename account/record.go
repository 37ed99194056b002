package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// LastLoginResult is the result of the last login that Oracle accepted or refused.
type LastLoginResult string

// The results of a login.
const (
	LoginNever    LastLoginResult = ""
	LoginAccepted LastLoginResult = "accepted"
	LoginRefused  LastLoginResult = "refused"
)

// A Record holds the results of an integration's checks. It holds no secret.
type Record struct {
	Subject lockout.Subject `json:"of"` // the credential that the results apply to

	LastLoginResult LastLoginResult  `json:"login,omitempty"`
	LastCheck       time.Time        `json:"last_check,omitzero"`   // the last check that ended, whatever it found
	LastSuccess     time.Time        `json:"last_success,omitzero"` // the last accepted login
	Modules         []oracle.Finding `json:"modules,omitempty"`
	// ExcessModules lists the modules that the user can access although they are not selected. It is meaningful only if ExcessProbed is set,
	// which means that a least-privilege check probed those modules.
	ExcessModules []oracle.Module `json:"excess,omitempty"`
	ExcessProbed  bool            `json:"excess_asked,omitempty"`
	// TokenAlsoRefused is set if the user's tokens were refused along with the password, which points to a problem with the account.
	TokenAlsoRefused bool `json:"user_refused,omitempty"`
	// PodTokenRefusalText is the text that the pod sent with its refusal of a token. The ledger keeps such a text for a password, but cannot
	// keep it for a token, because an accepted password login removes refused tokens from the ledger.
	PodTokenRefusalText string `json:"token_explanation,omitempty"`
	// ForeignFailures is the directory's count of failed logins by other clients at the last check, or nil if it has no count.
	ForeignFailures *int `json:"foreign_failures,omitempty"`
	// DirectoryAnswerMissing is set if the integration's directory did not answer at the last check.
	DirectoryAnswerMissing bool `json:"directory_silent,omitempty"`
	// HadCheckGap is set if checks have paused for longer than maxCheckGap since the last accepted login.
	HadCheckGap bool `json:"interrupted,omitempty"`

	// InconclusiveCheckCount counts consecutive checks without a usable answer. FailureReason is the reason for the last one.
	InconclusiveCheckCount int       `json:"failures,omitempty"`
	FailureReason          Reason    `json:"cause,omitempty"`
	FailureDetail          string    `json:"cause_detail,omitempty"`
	TokenRetryAt           time.Time `json:"retry_at,omitzero"`   // when a token check is due outside the schedule
	FailedAtDomain         bool      `json:"at_domain,omitempty"` // the cause is the identity domain, not the pod

	// NextCheckSlot is the time of the next scheduled check. SlotComputedAt is when it was computed, and CheckScheduleKey
	// identifies the schedule used.
	NextCheckSlot    time.Time `json:"slot,omitzero"`
	SlotComputedAt   time.Time `json:"slot_base,omitzero"`
	CheckScheduleKey string    `json:"slot_key,omitempty"`

	ReportedState ReportedState `json:"shown"`
}

// loggedInAndProbed reports whether Oracle accepted the last login, and a check has probed the integration's modules, if it has any.
func (r Record) loggedInAndProbed(i Integration) bool {
	return r.LastLoginResult == LoginAccepted && (len(r.Modules) > 0 || i.LoginOnly())
}

// withLoginResult returns the record after Oracle accepted or refused a login, which ends a series of checks without a usable answer.
func (r Record) withLoginResult(login LastLoginResult) Record {
	r.LastLoginResult = login
	r.PodTokenRefusalText = ""
	r.InconclusiveCheckCount = 0
	r.FailureReason = ""
	r.FailureDetail = ""
	return r
}

// withLoginOf returns r with the result and times of the last login copied from old, along with the facts that explain that result.
func (r Record) withLoginOf(old Record) Record {
	r.LastLoginResult = old.LastLoginResult
	r.LastCheck = old.LastCheck
	r.LastSuccess = old.LastSuccess
	r.TokenAlsoRefused = old.TokenAlsoRefused
	r.HadCheckGap = old.HadCheckGap
	return r
}

// withAccepted returns the record after a check whose login Oracle accepted. Set leastPrivilege if the check also probed the modules
// that are not selected.
func (r Record) withAccepted(i Integration, f oracle.SurveyResult, leastPrivilege bool, now time.Time) Record {
	selected, excess := splitFindings(i, f.Modules)

	r = r.withLoginResult(LoginAccepted)
	r.LastSuccess = now
	r.Modules = selected
	r.ExcessModules = accessibleModules(excess)
	r.ExcessProbed = leastPrivilege
	return r
}

// afterInconclusiveCheck returns the record after a check without a usable answer. The result of the last login stays.
func (r Record) afterInconclusiveCheck(i Integration, f oracle.SurveyResult) Record {
	selected, _ := splitFindings(i, f.Modules)

	r.InconclusiveCheckCount++
	r.FailureReason = unverifiedLoginReason(f, selected)
	r.FailureDetail = SurveyFailureText(f)
	return r
}
