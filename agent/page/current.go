package page

import (
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// A status mixes the current state with dates that follow from a password's age, and with results of earlier checks. The functions in
// this file decide which of those still hold, so that the page shows nothing that contradicts the state.

// passwordFaultText returns the words that are shown in place of an expiry date that does not apply.
func passwordFaultText(fault estate.PasswordFaultBeforeExpiry) string {
	switch fault {
	case estate.PasswordExpired:
		return "already expired"
	case estate.PasswordMustChange:
		return "must be changed now"
	case estate.PasswordUnusable:
		return "password does not work"
	case estate.PasswordUnknown:
		return "current password unknown"
	case estate.NoPasswordFault:
	}

	return ""
}

// effectivePasswordExpiry returns the time by which passwords are sorted, which is normally the expiry date. It returns now if Oracle has
// expired the password early or requires a new one, and nil if no date applies.
func effectivePasswordExpiry(r statusWithMount, now time.Time) *time.Time {
	switch r.PrematurePasswordFault(now) {
	case estate.NoPasswordFault:
		return r.Expiry
	case estate.PasswordExpired, estate.PasswordMustChange:
		return new(now)
	case estate.PasswordUnusable, estate.PasswordUnknown:
	}
	return nil
}

// affectsOnlyPassword reports whether the reason concerns the password alone, so that tokens may still work.
func affectsOnlyPassword(reason account.Reason) bool {
	switch reason { //nolint:exhaustive // the others can stop tokens too
	case account.ReasonExpired, account.ReasonLoginRefusedPastAge, account.ReasonMustChange, account.ReasonWrongPassword, account.ReasonSetElsewhere,
		account.ReasonPasswordLoginsEnded, account.ReasonUnresolved, account.ReasonUnsettled, account.ReasonUnverified, account.ReasonUnconfirmed:
		return true
	}
	return false
}

// problemMayAffectTokens reports whether the integration has a problem that may stop its tokens too, although the token's own status is not
// critical. An example is a refused login without a known cause: the user may be locked, and the token's last check may have passed only
// because the token was issued before the lock.
func problemMayAffectTokens(r statusWithMount) bool {
	return r.Token != nil && r.Token.Severity != account.SeverityCritical && stopsTokens(r)
}

// stepRepair replaces a step of the move to tokens while the integration has a problem that must be repaired first.
const stepRepair estate.MigrationStep = "repair"

// stepUnknown replaces every step while the mount or the integration cannot be read.
const stepUnknown estate.MigrationStep = ""

// displayedMigrationSteps returns the steps that the page shows, in their order.
func displayedMigrationSteps() []estate.MigrationStep {
	return append([]estate.MigrationStep{stepRepair}, estate.MigrationSteps()...)
}

// impliesWorkingToken reports whether an integration reaches the step only after its token has worked.
func impliesWorkingToken(step estate.MigrationStep) bool {
	return step.Finished() || slices.Contains([]estate.MigrationStep{estate.StepReaders, estate.StepMove, estate.StepWait, estate.StepRemove}, step)
}

// nextMigrationStep returns the next step of the move to tokens, or stepRepair if a problem must be repaired before that step. The step is
// unknown while the mount or an entry cannot be read, because it depends on whether the token works and on who has read the password since.
func nextMigrationStep(r statusWithMount) estate.MigrationStep {
	if !r.mount.Up || r.Unreadable() {
		return stepUnknown
	}

	step := r.NextMigrationStep()
	if obstacleToStep(r, step) != noObstacle {
		return stepRepair
	}
	return step
}

// badgeSince returns when the condition that r's badge names began. It returns nil if the badge names a reason instead of the state,
// because only the start of the state is known, and a state can be much older than its present reason.
func badgeSince(r statusWithMount) *time.Time {
	if !strings.HasPrefix(badgeOf(r).Label, stateLabel(r.State)) {
		return nil
	}
	return r.StateSince
}

// attemptsBeforeLockout returns the failed logins that remain before a lockout, or nil if that is unknown or the account is locked already.
func attemptsBeforeLockout(r statusWithMount) *int {
	if r.State == account.StateLocked || r.Reason == account.ReasonInactive {
		return nil
	}
	return r.AttemptsBeforeLockout
}

// directoryViewOutdated reports whether the directory's data about the user is outdated: a login has worked since the data was read, and
// the integration's state says that logins still work.
func directoryViewOutdated(r statusWithMount, s statusDetails) bool {
	text, _ := s.DirectoryView["observed_time"].(string)
	observed, err := time.Parse(time.RFC3339, text)
	return err == nil && r.State.LoginWorks() && r.LastSuccess != nil && r.LastSuccess.After(observed)
}
