package fleet

import (
	"context"
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/oneshot"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

const (
	// rotationWaitTimeout limits the wait for one rotation to finish, so that stuck rotations do not block the other tasks for their pod.
	rotationWaitTimeout = 2 * time.Minute
	// rotationPollInterval is the interval at which the status of an unfinished rotation is read.
	rotationPollInterval = time.Second
)

// Rotator replaces the passwords that were set before a cutoff. A second run with the same cutoff does only the remaining work.
type Rotator struct {
	Engine *engine.Client
	Cutoff time.Time
	// IsPodRefreshRecovery means that the command follows a pod refresh, which overwrites a pod with a copy of another. A refresh leaks no client
	// secret, so none needs to be replaced.
	IsPodRefreshRecovery bool

	// sparesCopies means that nobody has confirmed the rotation of this integration by its name, so none starts if auto_rotate is false.
	sparesCopies bool
}

// Rotate returns the action that rotates an integration of the selection once. For a pair of accounts, the previous password stays valid.
// With auto_rotate=false, the action starts a rotation only if the selection names the integration exactly.
func (r Rotator) Rotate(selection Selection) Action {
	return func(ctx context.Context, s estate.Status, dryRun bool) Result {
		// Whoever names an integration wants it rotated. A wider selection must be able to succeed although some have no password.
		if selection.NamesExactly(s) {
			return r.rotateOnce(ctx, s, Skipped, dryRun)
		}

		careful := r
		careful.sparesCopies = true
		return careful.rotateOnce(ctx, s, Unchanged, dryRun)
	}
}

// rotateOnce rotates an integration. If that has no password, the result has the outcome withoutPassword.
func (r Rotator) rotateOnce(ctx context.Context, s estate.Status, withoutPassword Outcome, dryRun bool) Result {
	settings, err := readIntegrationSettings(ctx, r.Engine, s)
	switch {
	case err != nil:
		return Failure(err)
	case s.Watched() && withoutPassword == Skipped:
		return Resultf(Skipped, watchedAdvice)
	case s.Watched():
		return Resultf(Unchanged, "is only watched, so Vault has no password to rotate")
	case s.HasClientSecret():
		return Resultf(withoutPassword, "has a client secret, which the engine does not regenerate")
	case !settings.HasPassword && withoutPassword == Skipped:
		return Resultf(Skipped, "has no password: leave it out. If its retired password has leaked, use the command replace")
	case !settings.HasPassword:
		return Resultf(Unchanged, "has no password")
	case settings.Directory == "" && !settings.SelfManaged:
		return Resultf(Skipped, "cannot be rotated until it has a directory: name one with `%s`",
			shell.Mount(s.Mount).Patch("integrations/"+s.Name, "directory=NAME"))
	}

	result := r.ensureRotations(ctx, s, 1, dryRun)
	if result.Outcome == Unchanged && s.Critical() {
		return result.withWarnings(fmt.Sprintf("its state is %s, although it needs no rotation: %s", s.State, s.Message)).
			WithDefaultRepairCommand(s.RepairCommand)
	}
	return result
}

// rotateAllAccounts rotates each account of an integration. If the engine cannot rotate them, the result gives the manual steps.
func (r Rotator) rotateAllAccounts(ctx context.Context, s estate.Status, settings integrationSettings, dryRun bool) Result {
	if s.HasClientSecret() {
		// The engine cannot replace a client secret. The invalidation that follows reports whether a person has replaced it.
		return Result{Outcome: Unchanged}
	}
	if !settings.HasPassword {
		return Resultf(Unchanged, "has no password")
	}
	if settings.Directory != "" || settings.SelfManaged {
		return r.ensureRotations(ctx, s, len(settings.usernames()), dryRun)
	}

	history, err := r.Engine.History(ctx, s.Mount, s.Name)
	if err != nil {
		return Failure(err)
	}

	stored := len(newPasswordEventKinds(history, r.Cutoff)) > 0 && !passwordStoredByCutoff(s, s.Username, r.Cutoff)
	if stored && s.RefusedLogins == 0 && s.LastSuccess != nil && s.LastSuccess.After(r.Cutoff) {
		return Resultf(Unchanged, "another password was stored after %s", clock.Stamp(r.Cutoff))
	}

	byHand := wording.ReminderFacts{Mount: shell.Mount(s.Mount), Name: s.Name, Username: settings.Username}.Advice()
	return Resultf(Skipped, "has no directory. %s", byHand.Message).WithDefaultRepairCommand(byHand.RepairCommand)
}

// ensureRotations rotates until the integration has had the wanted number of rotations since the cutoff.
func (r Rotator) ensureRotations(ctx context.Context, selected estate.Status, wanted int, dryRun bool) Result {
	s, err := r.Engine.Status(ctx, selected.Mount, selected.Name)
	if err != nil {
		return Failure(err)
	}

	result := Resultf(Unchanged, "was already rotated after %s", clock.Stamp(r.Cutoff))
	switch {
	case s.RotationPhase == account.PhaseUnresolved:
		return Resultf(Skipped, "%s", s.Message).WithDefaultRepairCommand(s.RepairCommand)
	case s.RotationInProgress() && dryRun && r.spares(s):
		return Resultf(Planned, "would finish the open rotation, and start no other")
	case s.RotationInProgress() && dryRun:
		return Resultf(Planned, "would finish the open rotation, and rotate again if necessary")
	case s.RotationInProgress():
		// Resume through reconcile/, not rotate/. The rotation may have finished in the meantime, and rotate/ would then start another.
		side, _ := rotatingAccount(s)
		s, result = r.requestAndAwaitRotation(ctx, s, "reconcile", engine.Fields{"action": "release", "account": side})
		if result.Outcome != Done {
			return result
		}
	}

	// The history shows what an earlier run, or the rotation just finished, has already done.
	history, err := r.Engine.History(ctx, s.Mount, s.Name)
	if err != nil {
		return Failure(err)
	}

	missing := wanted - rotationsSince(s, history, r.Cutoff)
	switch {
	case missing > 0 && r.spares(s):
		return skipRotationOff(s)
	case dryRun && missing == 1:
		return dryRunRotation(ctx, r.Engine, s, Resultf(Planned, "would rotate once"))
	case dryRun && missing > 1:
		return dryRunRotation(ctx, r.Engine, s, Resultf(Planned, "would rotate twice, to replace both passwords of the pair"))
	}

	for range missing {
		// The cas (check-and-set) field prevents an extra rotation if another run or the scheduler has rotated in the meantime. It also
		// confirms the rotation to the engine.
		s, result = r.requestAndAwaitRotation(ctx, s, "rotate", engine.Fields{"cas": s.CredentialVersion})
		if result.Outcome != Done {
			return result
		}
	}

	if wanted > 1 && result.Outcome == Done {
		return Resultf(Done, "both passwords of the pair are new; the version is %d", s.CredentialVersion).withWarnings(result.Warnings...)
	}
	return result
}

// spares reports whether r must not start a rotation of the integration. Being disabled in Vault is no exception, because that does not
// stop an application with its own copy.
func (r Rotator) spares(s estate.Status) bool { return r.sparesCopies && s.RotationOff() }

// skipRotationOff returns the result for an integration that Rotator.spares. It has no repair command, because only the owner of the
// applications knows which of the two commands is safe.
func skipRotationOff(s estate.Status) Result {
	byName := fmt.Sprintf("stop those with a copy, and rotate it by name with `%s`", estate.AgentCommandLine("rotate", s.Mount, s.Name))
	if s.Standby != nil {
		byName = fmt.Sprintf("make sure that none has a copy of the password of %s, and run `%s`", s.Standby.Username, s.PairRotationCommand())
	}
	return Resultf(Skipped, "has auto_rotate=false, so an application may keep a copy of the password, and lock the user after a rotation. "+
		"If all applications read Vault, run `%s`. Otherwise %s", estate.AgentCommandLine("set", s.Mount, s.Name)+" auto_rotate=true", byName)
}

// requestAndAwaitRotation starts or continues a rotation by writing to path. It waits up to rotationWaitTimeout for the rotation, and returns
// the new status.
func (r Rotator) requestAndAwaitRotation(ctx context.Context, before estate.Status, path string, fields engine.Fields) (estate.Status, Result) {
	s, warnings, err := writeAndParseStatus(ctx, r.Engine, before, path, fields)
	if err != nil {
		return s, Failure(err)
	}

	waited := s.RotationInProgress()
	deadline := clock.Monotonic().Add(rotationWaitTimeout)
	keepWaiting := func(s estate.Status) bool {
		return !isVerificationBlocked(before, s) && clock.Monotonic().Before(deadline)
	}
	s, err = oneshot.AwaitRotation(ctx, r.Engine, oneshot.IntegrationRef{Mount: before.Mount, Name: before.Name}, s,
		rotationPollInterval, keepWaiting)

	// The result is Done only if the rotation ended without an error. If this call started the rotation, the stored password must also come
	// from it, and not from a person. For a resumed rotation, ensureRotations checks that in the history.
	resumed := before.RotationInProgress()
	switch {
	case err != nil:
		return s, Failure(err)
	case s.RotationInProgress():
		_, rotating := rotatingAccount(s)
		return s, Resultf(Unfinished, "the rotation is still open, so run the command again later: %s", rotating.Message).
			WithDefaultRepairCommand(rotating.RepairCommand).throttledIf(rotating.Reason == account.ReasonThrottled)
	case s.RotationPhase == account.PhaseUnresolved:
		return s, Resultf(Failed, "%s", s.Message).WithDefaultRepairCommand(s.RepairCommand)
	case s.RotationError != "":
		return s, Resultf(Failed, "not rotated: %s", s.RotationError)
	case s.CredentialVersion == before.CredentialVersion && s.Reason == account.ReasonStandbyTrouble:
		return s, Resultf(Failed, "not rotated: %s", s.Message).WithDefaultRepairCommand(s.RepairCommand).withWarnings(warnings...)
	case s.CredentialVersion == before.CredentialVersion && !resumed:
		return s, Resultf(Unfinished, "the rotation has not started yet: run the command again").withWarnings(warnings...)
	case !resumed && oneshot.RotationOutcomeOf(before, s, waited) != oneshot.Rotated:
		return s, Resultf(Unfinished, "not rotated, because somebody stored another password in the meantime: to replace that password too, run "+
			"the command again")
	case waited: // the warnings describe the rotation while it was unfinished, and are out of date
		warnings = nil
	}

	return s, Resultf(Done, "rotated; the version is %d", s.CredentialVersion).withWarnings(warnings...)
}

// isVerificationBlocked reports whether the login that would verify a rotation's new password will not be sent soon. Either the lockout guard
// holds the account, or Oracle has just refused such a login and the engine waits for unlock_delay.
func isVerificationBlocked(before, s estate.Status) bool {
	_, was := rotatingAccount(before)
	_, rotating := rotatingAccount(s)
	return s.RotationPhase == account.PhaseUnverified && (rotating.Held || rotating.RefusedLogins > was.RefusedLogins)
}
