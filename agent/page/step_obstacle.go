package page

import (
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file decides whether the engine, by what its report shows, would refuse the command of a step. The table in test/sim/steps runs each
// command on the real engine, and needs a row for each case here.

// An obstacle keeps the move to tokens from continuing, or the page from offering a command.
type obstacle int

const (
	noObstacle obstacle = iota

	obstacleOwnProblem         // the problem that the integration's state names
	obstacleStandby            // the standby account would get no working token
	obstacleModule             // a selected module is forbidden, which fails the test of a token
	obstacleFailedLogins       // the lockout guard lets the engine send no token
	obstacleNoResponse         // the last check got no usable response, which the state shows only after failure_threshold checks
	obstacleSigner             // the signer gets no tokens
	obstacleDirectoryExcludes  // the directory is missing or does not allow the user, which fails every write
	obstacleInvalidationFailed // somebody has asked to end the removed password, and Oracle still has it

	obstacleDirectoryFails      // the directory cannot reach Oracle, log in or do its work
	obstacleDirectoryMayNotSet  // the engine does not let the directory set a password of the integration
	obstacleDirectoryLacksRight // the last rotation suggests that the directory may only read
	obstacleOtherUsers          // a former user or a standby may be one whose reset the engine cannot finish
)

// obstacleToStep returns what must be repaired before a step. It runs for each integration of a mount, so it must not look at the others.
func obstacleToStep(r statusWithMount, step estate.MigrationStep) obstacle {
	switch {
	case step == estate.StepSigner:
		return obstacleToSigner(r)
	case !impliesWorkingToken(step):
		return noObstacle
	case isFailing(r) && !passwordLoginsSeemEnded(r):
		return obstacleOwnProblem
	case step == estate.StepRemove:
		return obstacleToRemoval(r)
	case step == estate.StepDone && r.InvalidationFailed:
		return obstacleInvalidationFailed
	}
	return noObstacle
}

// obstacleToSigner returns why the assignment of a signer would fail. That write tests a token of each account.
func obstacleToSigner(r statusWithMount) obstacle {
	if stopsTokens(r) && !passwordLoginsSeemEnded(r) {
		return obstacleOwnProblem
	}
	if o := obstacleToVerifiedWrite(r, r.Status); o != noObstacle {
		return o
	}

	if r.Standby != nil {
		standby := statusWithMount{r.Standby, r.mount}
		endedToo := passwordLoginsSeemEnded(r) && standby.Reason == account.ReasonLoginRefused
		if (stopsTokens(standby) && !endedToo) || obstacleToVerifiedWrite(r, r.Standby) != noObstacle {
			return obstacleStandby
		}
	}

	if r.mount.OnlyFailingSignersAllow(r.Status) {
		return obstacleSigner
	}
	return noObstacle
}

// obstacleToRemoval returns why retire/ would keep the password. It tests a token of the current account, and needs a working signer.
func obstacleToRemoval(r statusWithMount) obstacle {
	switch {
	case slices.ContainsFunc(r.mount.Signers, func(s estate.Signer) bool { return s.Name == r.SignerName() && r.mount.SignerFails(s) }):
		return obstacleSigner
	case r.Token.Reason == account.ReasonModuleForbidden:
		return obstacleModule
	}
	return obstacleToVerifiedWrite(r, r.Status)
}

// obstacleToVerifiedWrite returns why a write of r would fail if it keeps the given account, and tests its token. It reads the facts
// and not the reason, because a reason names only the most important problem.
func obstacleToVerifiedWrite(r statusWithMount, user *estate.Status) obstacle {
	for _, module := range user.Modules {
		if module.Result == string(oracle.NoPrivilege) {
			return obstacleModule
		}
	}

	// A token that the pod has accepted since overrules the results of the password's logins.
	tokenIsLater := user.Token != nil && user.Token.LastSuccess != nil && user.LastCheck != nil && !user.Token.LastSuccess.Before(*user.LastCheck)
	switch left := user.AttemptsBeforeLockout; {
	case left != nil && *left <= 1, user.RefusedLogins >= lockout.MaxInARow && !tokenIsLater:
		return obstacleFailedLogins
	case user.InconclusiveCheckCount > 0 && !tokenIsLater:
		return obstacleNoResponse
	}

	if r.Directory != "" {
		if directory, found := r.mount.DirectoryOf(r.Status); !found || !directory.Allows(r.Status, user.Username) {
			return obstacleDirectoryExcludes
		}
	}
	return noObstacle
}

// obstacleToInvalidation returns why retire/ with invalidate=true would fail for an integration with a directory.
func obstacleToInvalidation(r statusWithMount) obstacle {
	directory, found := r.mount.DirectoryOf(r.Status)
	switch {
	case !found || !r.mount.MaySetPasswords(directory, r.Status):
		return obstacleDirectoryMayNotSet
	case directory.State != account.DirectoryOK && directory.State != account.DirectoryUnchecked:
		return obstacleDirectoryFails
	case r.RotationFailure() == account.DirectoryRefused:
		return obstacleDirectoryLacksRight
	case len(r.FormerUsernames) > 0:
		return obstacleOtherUsers
	case r.Standby != nil && (r.Standby.LastSuccess == nil || stopsTokens(statusWithMount{r.Standby, r.mount})):
		return obstacleOtherUsers
	}
	return noObstacle
}

// rotationKeepsPassword reports whether the engine refuses to remove the password because of a rotation. In the later phases, the removal
// abandons the rotation instead.
func rotationKeepsPassword(r statusWithMount) bool {
	return r.RotationPhase == account.PhasePrepared || r.RotationPhase == account.PhaseSent
}

// isFailing reports whether an account has a critical problem, or one that keeps it from logging in.
func isFailing(r statusWithMount) bool {
	return r.Critical() || (needsAttention(r) && !r.State.LoginWorks())
}

// stopsTokens reports whether an account's login fails for a cause that may stop its tokens too.
func stopsTokens(r statusWithMount) bool {
	return needsAttention(r) && !r.State.LoginWorks() && !affectsOnlyPassword(r.Reason)
}

// passwordLoginsSeemEnded reports whether Oracle may have ended password logins. That is no obstacle, because moving to tokens is its repair.
func passwordLoginsSeemEnded(r statusWithMount) bool {
	return r.Reason == account.ReasonPasswordLoginsEnded || r.PasswordLoginsMaybeEnded
}
