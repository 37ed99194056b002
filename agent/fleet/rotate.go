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
	// settleTime limits the wait for one rotation to finish, so that stuck rotations do not block the other tasks for their pod.
	settleTime = 2 * time.Minute
	// settlePoll is the interval at which the status of an unfinished rotation is read.
	settlePoll = time.Second
)

// Rotator replaces the passwords that were set before a cutoff. A second run with the same cutoff does only the remaining work.
type Rotator struct {
	Engine *engine.Client
	Cutoff time.Time
	// AfterRefresh means that a pod was overwritten with a copy of another. That leaks no client secret, so none needs to be replaced.
	AfterRefresh bool
}

// Rotate is the action that rotates an integration once. For a pair of accounts, the previous password stays valid.
func (r Rotator) Rotate(ctx context.Context, s estate.Status, dryRun bool) Result {
	settings, err := readEntry(ctx, r.Engine, s)
	switch {
	case err != nil:
		return Failure(err)
	case s.HasClientSecret():
		return Resultf(Unchanged, "has a client secret, which the engine does not regenerate")
	case !settings.HasPassword:
		return Resultf(Unchanged, "has no password")
	case settings.Directory == "" && !settings.SelfManaged:
		return Resultf(Skipped, "cannot be rotated until it has a directory: name one with `%s`",
			shell.Mount(s.Mount).Patch("integrations/"+s.Name, "directory=NAME"))
	}

	result := r.ensureRotations(ctx, s, 1, dryRun)
	if result.Outcome == Unchanged && s.Critical() {
		return result.withWarnings(fmt.Sprintf("its state is %s, although it needs no rotation: %s", s.State, s.Message)).WithAction(s.Action)
	}
	return result
}

// replacePasswords rotates each account of an integration. If the engine cannot rotate them, the result gives the manual steps.
func (r Rotator) replacePasswords(ctx context.Context, s estate.Status, settings entry, dryRun bool) Result {
	if s.HasClientSecret() { // the invalidation judges it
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

	stored := len(newPasswords(history, r.Cutoff)) > 0 && !heldAt(s, s.Username, r.Cutoff)
	if stored && s.RefusedLogins == 0 && s.LastSuccess != nil && s.LastSuccess.After(r.Cutoff) {
		return Resultf(Unchanged, "another password was stored after %s", stamp(r.Cutoff))
	}

	byHand := wording.ReminderFacts{Mount: shell.Mount(s.Mount), Name: s.Name, Username: settings.Username}.Advice()
	return Resultf(Skipped, "has no directory. %s", byHand.Message).WithAction(byHand.Action)
}

// ensureRotations rotates until the integration has had the wanted number of rotations since the cutoff.
func (r Rotator) ensureRotations(ctx context.Context, selected estate.Status, wanted int, dryRun bool) Result {
	s, err := r.Engine.Status(ctx, selected.Mount, selected.Name)
	if err != nil {
		return Failure(err)
	}

	result := Resultf(Unchanged, "was already rotated after %s", stamp(r.Cutoff))
	switch {
	case s.Phase == account.PhaseUnresolved:
		return Resultf(Skipped, "%s", s.Message).WithAction(s.Action)
	case s.RotationOpen() && dryRun:
		return Resultf(Planned, "would finish the open rotation, and rotate again if necessary")
	case s.RotationOpen():
		// Resume through reconcile/, not rotate/. The rotation may have finished in the meantime, and rotate/ would then start another.
		side, _ := rotatingAccount(s)
		s, result = r.advance(ctx, s, "reconcile", engine.Fields{"action": "release", "account": side})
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
	case dryRun && missing == 1:
		return planRotation(ctx, r.Engine, s, Resultf(Planned, "would rotate once"))
	case dryRun && missing > 1:
		return planRotation(ctx, r.Engine, s, Resultf(Planned, "would rotate twice, to replace both passwords of the pair"))
	}

	for range missing {
		// The cas (check-and-set) field prevents an extra rotation if another run or the scheduler has rotated in the meantime.
		s, result = r.advance(ctx, s, "rotate", engine.Fields{"cas": s.CredentialVersion})
		if result.Outcome != Done {
			return result
		}
	}

	if wanted > 1 && result.Outcome == Done {
		return Resultf(Done, "both passwords of the pair are new; the version is %d", s.CredentialVersion).withWarnings(result.Warnings...)
	}
	return result
}

// advance starts or continues a rotation by writing to path. It waits up to settleTime for the rotation, and returns the new status.
func (r Rotator) advance(ctx context.Context, before estate.Status, path string, fields engine.Fields) (estate.Status, Result) {
	s, warnings, err := writeForStatus(ctx, r.Engine, before, path, fields)
	if err != nil {
		return s, Failure(err)
	}

	waited := s.RotationOpen()
	deadline := clock.Monotonic().Add(settleTime)
	keepWaiting := func(s estate.Status) bool { return !blocked(before, s) && clock.Monotonic().Before(deadline) }
	s, err = oneshot.AwaitRotation(ctx, r.Engine, oneshot.IntegrationRef{Mount: before.Mount, Name: before.Name}, s, settlePoll, keepWaiting)

	// The rotation must have ended without an error. One that this call started must also have stored the new password itself.
	// For a resumed one, ensureRotations finds that out from the history.
	resumed := before.RotationOpen()
	switch {
	case err != nil:
		return s, Failure(err)
	case s.RotationOpen():
		_, rotating := rotatingAccount(s)
		return s, Resultf(Unfinished, "the rotation is still open, so run the command again later: %s", rotating.Message).
			WithAction(rotating.Action).throttledIf(rotating.Reason == account.ReasonThrottled)
	case s.Phase == account.PhaseUnresolved:
		return s, Resultf(Failed, "%s", s.Message).WithAction(s.Action)
	case s.RotationError != "":
		return s, Resultf(Failed, "not rotated: %s", s.RotationError)
	case s.CredentialVersion == before.CredentialVersion && s.Reason == account.ReasonStandbyTrouble:
		return s, Resultf(Failed, "not rotated: %s", s.Message).WithAction(s.Action).withWarnings(warnings...)
	case s.CredentialVersion == before.CredentialVersion && !resumed:
		return s, Resultf(Unfinished, "the rotation has not started yet: run the command again").withWarnings(warnings...)
	case !resumed && oneshot.OutcomeOf(before, s, waited) != oneshot.Rotated:
		return s, Resultf(Unfinished, "not rotated, because somebody stored another password in the meantime: to replace it, run the command again")
	case waited: // the warnings are from when the rotation was still open
		warnings = nil
	}

	return s, Resultf(Done, "rotated; the version is %d", s.CredentialVersion).withWarnings(warnings...)
}

// blocked reports whether the login that would verify a rotation's new password has to wait for long: the lockout guard prevents it, or
// Oracle has just refused it, so that the engine waits for unlock_delay.
func blocked(before, s estate.Status) bool {
	_, was := rotatingAccount(before)
	_, rotating := rotatingAccount(s)
	return s.Phase == account.PhaseUnverified && (rotating.Held || rotating.RefusedLogins > was.RefusedLogins)
}
