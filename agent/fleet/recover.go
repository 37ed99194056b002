package fleet

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// CheckOnePod returns an error if the integrations are on several pods. This stops a name pattern that was meant for a test pod from
// also selecting integrations on a production pod.
func CheckOnePod(selected []estate.Status) error {
	for _, s := range selected {
		if first := estate.PodHostPort(selected[0].ServerURL); estate.PodHostPort(s.ServerURL) != first {
			return fmt.Errorf("the selection includes both %s and %s: name the refreshed pod with --pod", first, estate.PodHostPort(s.ServerURL))
		}
	}
	return nil
}

// SignerCheckTasks returns a task for each signer of the selected integrations. The task checks the signer, and succeeds if the identity domain
// has accepted its key after the cutoff.
func (r Rotator) SignerCheckTasks(selected []estate.Status) []Task {
	var tasks []Task
	for _, s := range selected {
		path := "signers/" + s.SignerName()
		hasTask := slices.ContainsFunc(tasks, func(t Task) bool { return t.Mount == s.Mount && t.Name == path })
		if s.SignerName() == "" || hasTask {
			continue
		}

		check := func(ctx context.Context, dryRun bool) Result { return r.checkSigner(ctx, s.Mount, path, dryRun) }
		tasks = append(tasks, Task{Mount: s.Mount, Name: path, Pod: s.ServerURL, Run: check})
	}
	return tasks
}

func (r Rotator) checkSigner(ctx context.Context, mount, path string, dryRun bool) Result {
	if dryRun {
		return Resultf(Planned, "would test whether the identity domain trusts its key")
	}

	var signer estate.Signer
	warnings, err := r.Engine.Write(ctx, mount, path+"/check", nil, &signer)
	if err != nil {
		return Failure(err)
	}
	return signerCheckResult(signer, r.Cutoff).withWarnings(warnings...)
}

// signerCheckResult returns the result for a signer that has just been checked. It requires a success after the cutoff as well as the state ok,
// because a check that could send no request leaves the state unchanged.
func signerCheckResult(signer estate.Signer, cutoff time.Time) Result {
	switch {
	case signer.State != account.SignerOK:
		return Resultf(Failed, "%s", signer.Message).WithDefaultRepairCommand(signer.RepairCommand)
	case signer.LastSuccess == nil || !signer.LastSuccess.After(cutoff):
		return Resultf(Unfinished, "it is not known whether the identity domain trusts its key: run the command again")
	}
	return Resultf(Unchanged, "the identity domain trusts its key")
}

// RecoverAfterPodRefresh is the Action that restores an integration after a pod refresh, in which Oracle overwrites the pod with a copy of
// another. It rotates the stored passwords without first logging in with them. A wrong password would bring the account closer to a lockout.
// A correct password must be replaced anyway, because it also works on the pod that was copied.
func (r Rotator) RecoverAfterPodRefresh(ctx context.Context, s estate.Status, dryRun bool) Result {
	if s.Watched() {
		return skipWatched(s)
	}

	settings, err := readIntegrationSettings(ctx, r.Engine, s)
	if err != nil {
		return Failure(err)
	}

	// Rotate only through a directory. A self-managed rotation needs the current password, which the pod refresh may have changed.
	settings.SelfManaged = false
	if advice, command := r.directoryAdvice(ctx, s); advice != "" && settings.HasPassword {
		return Resultf(Skipped, "its directory cannot log in").withWarnings(advice).WithDefaultRepairCommand(command).warnOfOldPasswords(settings.usernames())
	}

	result := r.rotateAllAccounts(ctx, s, settings, dryRun)
	if result.Outcome == Unchanged && settings.HasPassword && !dryRun {
		// An earlier run has replaced the passwords. Test whether they still log in, and replace them again if they do not.
		s, result = r.forceCheck(ctx, s)
		if result.Outcome.Succeeded() {
			result = r.rotateAllAccounts(ctx, s, settings, dryRun)
		}
	}

	switch {
	case result.Outcome == Failed:
		return r.withRepairAdvice(ctx, s, result).warnOfOldPasswords(settings.usernames())
	case !result.Outcome.Succeeded():
		return result.warnOfOldPasswords(settings.usernames())
	case s.Token != nil:
		result = result.and(r.verifyToken(ctx, s, dryRun))
	}

	// A working password does not prove that the user still has its roles and modules, so verify its access too.
	if dryRun || !result.Outcome.Succeeded() {
		return result
	}
	return result.and(r.verifyModuleAccess(ctx, s))
}

// forceCheck checks an integration in Oracle, and returns its new status. It sets force, because the engine would otherwise delay the check
// after a refused login.
func (r Rotator) forceCheck(ctx context.Context, s estate.Status) (estate.Status, Result) {
	checked, warnings, err := writeAndParseStatus(ctx, r.Engine, s, "check", engine.Fields{"force": true})
	switch {
	case err != nil:
		return s, Failure(err)
	case checked.CheckInconclusive:
		return checked, Resultf(Unfinished, "the check had no result, so run the command again later: %s", checked.Message).
			WithDefaultRepairCommand(checked.RepairCommand).withWarnings(warnings...).throttledIf(checked.Reason == account.ReasonThrottled)
	}
	return checked, Result{Outcome: Unchanged}
}

// verifyModuleAccess fails if a user lacks access despite its new password. Refreshing a pod from another pod also overwrites roles.
func (r Rotator) verifyModuleAccess(ctx context.Context, selected estate.Status) Result {
	s, err := r.Engine.Status(ctx, selected.Mount, selected.Name)
	switch side, standby := rotatingAccount(s); {
	case err != nil:
		return Failure(err)
	case hasInaccessibleModule(s) || (s.Critical() && !s.Disabled):
		return Resultf(Failed, "%s", s.Message).WithDefaultRepairCommand(s.RepairCommand)
	case side == account.SideStandby && hasInaccessibleModule(standby):
		return Resultf(Failed, "the standby %s lacks access: %s", standby.Username, standby.Message).WithDefaultRepairCommand(standby.RepairCommand)
	}
	return Result{Outcome: Unchanged}
}

// hasInaccessibleModule reports whether Oracle denies access to a module. It reads the module results directly, because the state of a paused
// integration does not show a denied module.
func hasInaccessibleModule(s estate.Status) bool {
	for _, module := range s.Modules {
		if !module.Accessible() {
			return true
		}
	}
	return false
}

// directoryAdvice returns repair instructions and their command if the integration's directory cannot log in to Oracle, and otherwise "".
func (r Rotator) directoryAdvice(ctx context.Context, s estate.Status) (advice, command string) {
	var d estate.Directory
	path := "directories/" + s.Directory
	if s.Directory == "" || r.Engine.Read(ctx, s.Mount, path, nil, &d) != nil || (d.State != account.DirectoryHeld && d.State != account.DirectoryRejected) {
		return "", ""
	}
	if d.Type != fusionDirectory {
		return path + ": " + d.Message, d.RepairCommand
	}
	return "set a new password for the directory's user in Fusion, and run this command again after an administrator has stored it",
		shell.WithSecret("New password", shell.Mount(s.Mount).Write(path+"/reconcile", "action=adopt", "password=-"))
}

// withRepairAdvice replaces the result of a failed rotation with repair advice if the directory cannot log in or the user no longer exists.
// Both are likely after the pod was overwritten with a copy of another pod.
func (r Rotator) withRepairAdvice(ctx context.Context, s estate.Status, result Result) Result {
	if advice, command := r.directoryAdvice(ctx, s); advice != "" {
		return Resultf(Skipped, "its directory cannot log in").withWarnings(advice).WithDefaultRepairCommand(command)
	}
	now, err := r.Engine.Status(ctx, s.Mount, s.Name)
	if err != nil || now.RotationFailure() != account.NoSuchUser {
		return result
	}
	_, missing := rotatingAccount(now)
	return Resultf(Failed, "the pod no longer has the user %s. Create the user with its roles and any password, and run this command again. If "+
		"you no longer need the user, run `vault delete %s force=true`", cmp.Or(missing.Username, s.Username), shell.Quote(s.Mount+"/integrations/"+s.Name))
}

// verifyToken checks that the integration's tokens work. If they do, the outcome is Done, or Unchanged if a token had already worked after
// the cutoff.
func (r Rotator) verifyToken(ctx context.Context, s estate.Status, dryRun bool) Result {
	outcome := Done
	if r.tokenWorkedSinceCutoff(s.Token, s.Disabled) {
		outcome = Unchanged
	}

	switch {
	case dryRun && outcome == Unchanged:
		return Resultf(Unchanged, "tokens worked after %s", clock.Stamp(r.Cutoff))
	case dryRun:
		return Resultf(Planned, "would test a token")
	}

	checked, result := r.forceCheck(ctx, s)
	engineAnswered := result.Outcome.Succeeded() || checked.CheckInconclusive
	switch {
	case engineAnswered && !r.tokenWorkedSinceCutoff(checked.Token, s.Disabled):
		why := checked.Token.Message
		if checked.CheckInconclusive && checked.Token.Severity == account.SeverityOK {
			// The token's message describes an earlier, successful check, so it cannot explain this failure.
			why = "the check had no result"
		}
		return Resultf(Failed, "no token was verified: %s", why).
			withWarnings(result.Warnings...).
			WithDefaultRepairCommand(checked.Token.RepairCommand).
			throttledIf(checked.Token.Reason == account.ReasonThrottled)
	case !result.Outcome.Succeeded():
		return result
	}
	return Resultf(outcome, "tokens work")
}

// tokenWorkedSinceCutoff reports whether the token has worked since the cutoff and its severity is not critical. It ignores the severity if the
// integration is disabled, and returns true for a nil token.
func (r Rotator) tokenWorkedSinceCutoff(token *estate.TokenAccessStatus, disabled bool) bool {
	if token == nil {
		return true
	}

	workedSinceCutoff := token.LastSuccess != nil && token.LastSuccess.After(r.Cutoff)
	return workedSinceCutoff && (disabled || token.Severity != account.SeverityCritical)
}
