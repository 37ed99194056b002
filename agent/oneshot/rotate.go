package oneshot

import (
	"cmp"
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// rotationPollInterval is the interval at which Rotate polls the status of an unfinished rotation.
const rotationPollInterval = 2 * time.Second

// RotationOutcome is how a rotation ended.
type RotationOutcome string

// The outcomes.
const (
	Rotated    RotationOutcome = "rotated"    // applications now get a new password
	NotRotated RotationOutcome = "nothing"    // the rotation failed, or changed nothing
	Unresolved RotationOutcome = "unresolved" // it is unknown which password is valid, and an operator must decide
	Running    RotationOutcome = "goes_on"    // the command stopped waiting, but the engine continues the rotation
)

// RotationResult is the result of Rotate.
type RotationResult struct {
	Status                   estate.Status
	Outcome                  RotationOutcome
	CredentialVersionChanged bool // the credential's version is not the one from before the rotation
}

// RotationProgress describes a new phase of a rotation. The first one reported also carries the warnings of the engine's response.
type RotationProgress struct {
	Phase    account.RotationPhase
	Warnings []string
}

// Rotate rotates an integration's password, and waits until the rotation ends or needs a person, or until ctx ends. It calls report for
// each new phase. An error means that the rotation did not start, or that its result is unknown.
func Rotate(ctx context.Context, e Engine, name IntegrationRef, report func(RotationProgress)) (RotationResult, error) {
	before, err := e.Status(ctx, name.Mount, name.Name)
	if err != nil {
		return RotationResult{}, err
	}

	status, warnings, err := e.Rotate(ctx, name.Mount, name.Name)
	if err != nil {
		return outcomeOfError(ctx, e, name, report, err)
	}

	report(RotationProgress{status.RotationPhase, warnings})
	phase := status.RotationPhase
	hasToWait := status.RotationInProgress()

	keepWaiting := func(s estate.Status) bool {
		if s.RotationPhase != phase {
			phase = s.RotationPhase
			report(RotationProgress{Phase: phase})
		}
		return !verificationAwaitsOperator(s)
	}

	// Keep polling through an outage or a failover of Vault.
	status, err = AwaitRotation(ctx, e, name, status, rotationPollInterval, keepWaiting, engine.Unreachable, engine.Sealed, engine.StandbyNode)
	return RotationResult{
		Status:                   status,
		Outcome:                  RotationOutcomeOf(before, status, hasToWait),
		CredentialVersionChanged: status.CredentialVersion != before.CredentialVersion,
	}, err
}

// verificationAwaitsOperator reports whether the login that would verify the new password has to wait for an unlock or a release.
func verificationAwaitsOperator(s estate.Status) bool {
	rotating := cmp.Or(s.Standby, &s)
	return s.RotationPhase == account.PhaseUnverified && rotating.Held && (rotating.HeldUntil == nil || rotating.State == account.StateLocked)
}

// AwaitRotation polls an integration whose status is s until its rotation is no longer open, keepWaiting returns false, or ctx ends.
// It calls keepWaiting with every status, and returns the last one. A failed read ends the wait unless its kind is tolerated.
func AwaitRotation(
	ctx context.Context, e Engine, name IntegrationRef, s estate.Status,
	interval time.Duration, keepWaiting func(estate.Status) bool, tolerated ...engine.FaultKind,
) (estate.Status, error) {
	for keepWaiting(s) && s.RotationInProgress() && clock.Sleep(ctx, interval) {
		now, err := e.Status(ctx, name.Mount, name.Name)
		if err == nil {
			s = now
		} else if !engine.IsKind(err, tolerated...) {
			return s, err
		}
	}
	return s, nil
}

// outcomeOfError interprets rotateErr, the error of a request to rotate. If the integration's status shows that the rotation started and
// failed, it returns the outcome NotRotated and reports the error as a warning. Otherwise it returns rotateErr.
func outcomeOfError(ctx context.Context, e Engine, name IntegrationRef, report func(RotationProgress), rotateErr error) (RotationResult, error) {
	fault := engine.FaultOf(rotateErr)
	if fault.Kind != engine.Refused {
		return RotationResult{}, rotateErr
	}
	now, err := e.Status(ctx, name.Mount, name.Name)
	if err != nil || !fault.IsRotationFailureIn(now) {
		return RotationResult{}, rotateErr // rotateErr is more useful than an error from reading the status
	}
	report(RotationProgress{Phase: now.RotationPhase, Warnings: []string{rotateErr.Error()}})
	return RotationResult{Status: now, Outcome: NotRotated}, nil
}

// RotationOutcomeOf derives a rotation's outcome by comparing the current status with the status before the rotation. If the command had to
// wait for the rotation, a higher credential version does not prove success, because a person may have ended the rotation by storing a
// password.
func RotationOutcomeOf(before, now estate.Status, waited bool) RotationOutcome {
	switch {
	case now.RotationPhase == account.PhaseUnresolved:
		return Unresolved
	case now.RotationInProgress():
		return Running
	case now.RotationError != "":
		// Test for an error before comparing versions. The version also rises if a rotation gives applications its new password and then
		// returns to the old one.
		return NotRotated
	case hasNewerRotation(before, now), wasServedPasswordVerified(before, now), !waited && now.CredentialVersion > before.CredentialVersion:
		return Rotated
	}

	return NotRotated
}

func hasNewerRotation(before, now estate.Status) bool {
	return now.LastRotation != nil && (before.LastRotation == nil || now.LastRotation.After(*before.LastRotation))
}

// wasServedPasswordVerified reports whether a login has verified the unverified password of an earlier rotation, which applications were
// already reading. The rotation then finishes without a new credential version.
func wasServedPasswordVerified(before, now estate.Status) bool {
	served := before.RotationPhase == account.PhaseUnverified && before.Standby == nil && before.LastRotation != nil
	return served && now.CredentialVersion == before.CredentialVersion && now.LastSuccess != nil && !now.LastSuccess.Before(*before.LastRotation)
}
