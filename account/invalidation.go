package account

import (
	"fmt"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// An InvalidationAttempt is the last attempt to give a user a password that nobody knows.
type InvalidationAttempt struct {
	BeganAt time.Time   `json:"time"` // when the attempt began
	Result  AuditResult `json:"result"`
}

// A FormerUser is an Oracle user whose password an integration no longer holds. A password that applications read may still log in.
type FormerUser struct {
	Username  string    `json:"username"`
	RemovedAt time.Time `json:"since"`
	// ReplacedOnServerURL is the URL of the user's pod if a write gave the integration another user or pod. The former user may then belong
	// to somebody else, so the engine never resets its password. The field is empty for a standby that was only removed.
	ReplacedOnServerURL string `json:"replaced_on,omitempty"`
	// NeverLoggedIn is set for a standby whose stored password never worked. Nothing proves that such a user belonged to the integration, so
	// the engine never resets its password.
	NeverLoggedIn    bool                `json:"never_logged_in,omitempty"`
	LastInvalidation InvalidationAttempt `json:"invalidation,omitzero"`
	// IsOAuthClient is set if the integration held a client secret for this user instead of a password. Username is then the client ID, and
	// ReplacedOnServerURL is the identity domain's URL.
	IsOAuthClient bool `json:"client,omitempty"`
}

// ResetResult says what an invalidation did with one user.
type ResetResult string

// The results of an invalidation for one user.
const (
	ResetInvalidated        ResetResult = "invalidated"         // a login proved the new password
	ResetAlreadyInvalidated ResetResult = "already_invalidated" // an earlier invalidation is recent enough
	ResetWouldInvalidate    ResetResult = "would_invalidate"    // the user needs a reset
	ResetUnverified         ResetResult = "unverified"          // a new password was sent, but no login proved it
	ResetFailed             ResetResult = "failed"              // no password was set
	ResetSkipped            ResetResult = "skipped"             // the engine may not reset the user, or does not need to
)

// A PasswordResetReport is the result of an invalidation for one user.
type PasswordResetReport struct {
	Username  string
	Result    ResetResult
	Complete  bool // nothing is left to do for this user
	Message   string
	Throttled bool // Oracle's rate limit (429) stopped the reset before it changed anything

	ClientSecret bool // the result is about the client secret of this name, and not about a password
}

// AuditResult returns the result for the audit record of a reset that was attempted.
func (r PasswordResetReport) AuditResult() AuditResult {
	if r.Result == ResetInvalidated {
		return ResultVerified
	}
	if r.Result == ResetUnverified {
		return ResultUnverified
	}
	return ResultFailed
}

// IncompleteResetMessages returns the messages about the users whose old passwords may still log in.
func IncompleteResetMessages(resets []PasswordResetReport) (messages []string) {
	for _, r := range resets {
		if !r.Complete {
			messages = append(messages, r.Message)
		}
	}
	return messages
}

// OnlyThrottled reports whether Oracle's rate limit stopped a reset, and the invalidation is safe to repeat. It is not safe if any reset is
// unverified and incomplete, because repeating that reset could add another failed login.
func OnlyThrottled(resets []PasswordResetReport) bool {
	return slices.ContainsFunc(resets, func(r PasswordResetReport) bool { return r.Throttled }) &&
		!slices.ContainsFunc(resets, func(r PasswordResetReport) bool { return r.Result == ResetUnverified && !r.Complete })
}

// AllInvalidated reports whether the reset of the integration's own user, which is resets[0], was verified by a login, and every other
// user's reset was either verified or not needed.
func AllInvalidated(resets []PasswordResetReport) bool {
	open := func(r PasswordResetReport) bool {
		return !r.Complete || r.Result == ResetUnverified || r.Result == ResetWouldInvalidate
	}
	return len(resets) > 0 && resets[0].Result != ResetSkipped && !slices.ContainsFunc(resets, open)
}

// A PasswordResetTarget holds the facts that decide whether to reset the password of one user.
type PasswordResetTarget struct {
	FormerUser
	Integration            Integration // with Username set to this user
	StillUsedWithTokens    bool        // the integration still uses this user, but only with tokens
	PasswordNeverStored    bool        // the integration never held a password of this user
	PasswordResetWaived    bool        // an operator has told the engine to leave the user alone
	UsedByOtherEntry       bool        // another integration or a directory logs in as this user
	Ledger                 lockout.Ledger
	PodEndedPasswordLogins bool // the pod seems to have ended password logins, so no login can verify the reset
}

// PlanReset decides what to do with the user. It returns ResetWouldInvalidate unless the user must be skipped, or has been invalidated since
// the given time.
func (t PasswordResetTarget) PlanReset(since time.Time) PasswordResetReport {
	const complete, incomplete = true, false // complete: nothing is left to do for this user
	skip := func(isComplete bool, format string, args ...any) PasswordResetReport {
		return t.newReport(ResetSkipped, isComplete, t.Username+" "+fmt.Sprintf(format, args...))
	}

	// Skip a user that does not belong to this integration alone, or that may never have belonged to it.
	replacedSinceLeaving := !t.StillUsedWithTokens && t.Ledger.PasswordReplacedAfter(t.RemovedAt)
	switch {
	case t.PasswordResetWaived:
		return skip(complete, "was released by an operator and was not reset, so Oracle may accept a password that Vault does not hold")
	case replacedSinceLeaving && (t.UsedByOtherEntry || t.ReplacedOnServerURL != ""):
		return skip(complete, "was not reset, because it has got another password since it left this integration")
	case t.UsedByOtherEntry: // nothing is left to do if this integration never held the user's password
		return skip(t.PasswordNeverStored, "was not reset, because another integration or a directory uses it, so its old password may still log in: "+
			"replace the password there and repeat the command, or %s", t.forgetUserAdvice())
	case t.ReplacedOnServerURL != "":
		return skip(incomplete, "on %s was replaced by another user or pod and was not reset, so its old password may still log in: "+
			"reset it in Fusion, then %s", oracle.Host(t.ReplacedOnServerURL), t.forgetUserAdvice())
	case t.NeverLoggedIn:
		return skip(incomplete, "was not reset, because its stored password never logged in: "+
			"if the user is yours, reset it in Fusion; then %s", t.forgetUserAdvice())
	}

	// An earlier invalidation makes a reset unnecessary, unless somebody has set another password since.
	invalidated := t.LastInvalidation.Result == ResultVerified && !t.LastInvalidation.BeganAt.Before(since)
	if invalidated && !t.Ledger.PasswordChangedSinceLogin() {
		return t.newReport(ResetAlreadyInvalidated, complete,
			fmt.Sprintf("the password of %s was invalidated at %s", t.Username, clock.Stamp(t.LastInvalidation.BeganAt)))
	}

	// Only a directory can reset the password.
	switch i := t.Integration; {
	case i.Directory == "" && t.PasswordNeverStored:
		return skip(complete, "was not reset, because there is no directory: Oracle may accept a password that Vault never held")
	case i.Directory == "":
		return skip(incomplete, "was not reset, because there is no directory, so its old password may still log in: "+
			"reset it in Fusion, then %s", t.forgetUserAdvice())
	case i.DirectoryPermissionError() != nil:
		return skip(incomplete, "was not reset, so its old password may still log in (directory: %v)", i.DirectoryPermissionError())
	case i.DirectoryState == DirectoryHeld, i.DirectoryState == DirectoryRejected:
		return t.newReport(ResetWouldInvalidate, incomplete, fmt.Sprintf("the password of %s cannot be reset while the directory cannot log in: "+
			"for the next step, run `vault read MOUNT/directories/%s`", t.Username, i.Directory))
	}

	// The password can be reset, but the engine may be unable to verify the reset with a login.
	switch {
	case t.PodEndedPasswordLogins:
		return t.newReport(ResetWouldInvalidate, complete,
			"would reset the password of "+t.Username+" without a proof, because password logins seem to have ended")
	case len(t.Ledger.Charges) > 0:
		return t.newReport(ResetWouldInvalidate, complete,
			"would reset the password of "+t.Username+", but its failed logins may allow no login to prove that")
	}
	return t.newReport(ResetWouldInvalidate, complete, "would invalidate the password of "+t.Username)
}

func (t PasswordResetTarget) newReport(result ResetResult, complete bool, message string) PasswordResetReport {
	return PasswordResetReport{Username: t.Username, Result: result, Complete: complete, Message: message}
}

func (t PasswordResetTarget) forgetUserAdvice() string {
	return forgetAdvice(t.Integration.Name, t.Username)
}

// forgetAdvice returns the part of a message that says how to make an integration forget a former user.
func forgetAdvice(integration, username string) string {
	if !shell.Literal(username) {
		return "let the integration forget the user by a request in JSON, because the vault command misreads this name " +
			"(see `vault path-help MOUNT/integrations/" + integration + "`)"
	}
	return "run `" + shell.AnyMount.Patch("integrations/"+integration, "forget_former_users="+shell.Quote(username)) + "`"
}

// FailedReport returns the result for a user whose password was not set.
func (t PasswordResetTarget) FailedReport(why RotationFailure, detail string) PasswordResetReport {
	if why == NoSuchUser && !t.StillUsedWithTokens {
		return t.newReport(ResetSkipped, true, t.Username+" was not reset, because the directory has no such user")
	}
	if detail != "" {
		detail = ", " + detail
	}

	repair := "run `vault read MOUNT/directories/" + t.Integration.Directory + "` and repair what it names"
	if why == DirectoryRefused && t.Integration.DirectoryState == DirectoryOK {
		repair = "make sure that the directory " + t.Integration.Directory + " has " + PasswordRight(t.Integration.DirectoryKind)
	}
	return t.newReport(ResetFailed, false, fmt.Sprintf("the password of %s was not reset and may still log in (%s%s): %s, then repeat the command",
		t.Username, why, detail, repair))
}

// UnverifiedReport returns the result for a user whose new password was sent, but is not proved for the given reason.
func (t PasswordResetTarget) UnverifiedReport(why string) PasswordResetReport {
	return t.newReport(ResetUnverified, false, fmt.Sprintf("the invalidation of %s is unverified, so the old password may still log in: %s; "+
		"repeat the command after a repair, or reset the password in Fusion and %s", t.Username, why, t.forgetUserAdvice()))
}

// UntestableReport returns the result for a user whose new password was set, but cannot be verified because Oracle seems to have ended
// password logins.
func (t PasswordResetTarget) UntestableReport() PasswordResetReport {
	return t.newReport(ResetUnverified, true, fmt.Sprintf("the invalidation of %s is unverified: the directory accepted a new password, "+
		"but no login was sent, because password logins seem to have ended", t.Username))
}

// ReportFromVerification returns the result of the login with the new password. If the guard denied that login, denial says why.
func (t PasswordResetTarget) ReportFromVerification(v Verification, denial string) PasswordResetReport {
	switch {
	case v.Accepted():
		return t.newReport(ResetInvalidated, true, "invalidated the password of "+t.Username)
	case v.Refused():
		return t.UnverifiedReport("the pod rejected the new password; the user may be locked, the pod may check logins in another directory, " +
			"or it may have ended password logins (only if every pod of the mount has, run `vault write MOUNT/config password_end_date=YYYY-MM-DD`)")
	case v.Decision.Denial != lockout.Allowed:
		return t.UnverifiedReport("no login was sent: " + denial)
	}
	return t.UnverifiedReport("the login with the new password had no result (" + SurveyFailureText(v.Findings) + ")")
}

// InvalidationLoginDenialText returns the reason not to verify an invalidation by logging in with the new password, or "" if there is none. The
// status is the directory's report from before the reset. The login is denied if its failure would reach lockout.MaxInARow, because token
// checks stop at that count.
func InvalidationLoginDenialText(l lockout.Ledger, status oracle.UserStatus) string {
	switch {
	case status.Active == oracle.No:
		return "no login was sent, because the user is inactive"
	case l.NextFailureStopsTokens():
		return "no login was sent, because more failed logins could lock the account"
	}
	return ""
}

// PodEndedPasswordLogins reports whether the integration's pod seems to have ended password logins, so that no password can be tested there. Set
// found if the engine has detected that end for any user of the pod. Otherwise the result is true after the announced end date, unless a
// password has logged in to the pod since that date. Set workedSince if that is known of a password that Vault no longer holds.
func (s Snapshot) PodEndedPasswordLogins(found, workedSince bool, now time.Time) bool {
	if s.Integration.DirectoryKind == oracle.FusionDirectory { // a fusion directory itself logs in to the pod with a password
		return false
	}
	return found || (s.PastPasswordLoginsEnd(now) && !workedSince && s.PodPasswordLoginAt.Before(s.PasswordLoginsEndAt))
}

// DomainShowsLoginsEnded reports whether Oracle seems to have ended password logins for this user, and an identity domain rules out that
// somebody changed the password instead. Only then is it likely that logins have ended for the pod's other users too.
func (s Snapshot) DomainShowsLoginsEnded() bool {
	status, fresh := s.Ledger.FreshStatus()
	return s.PasswordLoginsEnded() && fresh && !status.PasswordSetAt.IsZero()
}
