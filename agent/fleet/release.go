package fleet

import (
	"context"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// ReleaseTasks returns the tasks that try to lift the holds on the selected integrations and on their directories, by one test login each.
// By setting countReset, the operator states that Oracle's count of failed logins is zero again.
//
// If the selection has all held integrations of a pod, the engine releases that pod first. It knows each user's count, and so spares the last
// attempts while the pod is still failing.
func ReleaseTasks(e *engine.Client, all estate.Snapshot, selected []estate.Status, o ReleaseOptions) []Task {
	pods := wholePodReleases(all, selected)
	return append(releaseDirectories(e, all, selected, pods, o.CountReset), Tasks(selected, release(e, pods, o))...)
}

// ReleaseOptions configure ReleaseTasks.
type ReleaseOptions struct {
	CountReset bool // the operator states that Oracle has reset its failure counts
	// OneByName means that the operator has named a single integration. Only then is a password sent that the directory shows as ended,
	// because somebody may have set the same one again.
	OneByName bool
}

// sides returns the accounts of s that the command tests.
func (o ReleaseOptions) sides(s estate.Status) []account.Side {
	return slices.DeleteFunc(sidesToRelease(s), func(side account.Side) bool { return !o.OneByName && accountOn(side, s).PasswordEnded })
}

// ReleaseNeedsOthers reports whether ReleaseTasks needs every integration of the mounts, and not only the selected ones that named holds.
// It does if the selection could amount to a whole pod.
func ReleaseNeedsOthers(named estate.Snapshot) bool {
	return len(wholePodReleases(named, named.Statuses())) > 0
}

// release returns the action that releases one integration, unless the release of its pod has done so.
func release(e *engine.Client, pods podReleases, o ReleaseOptions) Action {
	return func(ctx context.Context, selected estate.Status, dryRun bool) Result {
		if selected.Watched() {
			return Resultf(Unchanged, "is only watched, so Vault has no hold to lift")
		}
		if len(sidesToRelease(selected)) == 0 {
			return Resultf(Unchanged, "is not held")
		}
		if len(o.sides(selected)) == 0 {
			return Resultf(Skipped, "no login was sent, because the password has expired or was replaced: %s", selected.Message).
				WithDefaultRepairCommand(selected.RepairCommand)
		}
		if dryRun {
			return planRelease(ctx, e, selected, o)
		}

		pod, err := pods.run(ctx, e, selected.Mount, selected.ServerURL, o.CountReset)
		if err != nil {
			return Failure(err)
		}
		s, err := e.Status(ctx, selected.Mount, selected.Name)
		if err != nil {
			return Failure(err)
		}

		var warnings []string
		for _, side := range o.sides(s) {
			before, now := accountOn(side, selected), accountOn(side, s)
			inPodRelease := slices.Contains(pod.Held, s.Name)
			if now.RefusedLogins > before.RefusedLogins || (inPodRelease && isLater(now.LastCheck, before.LastCheck)) {
				continue // a login has already failed during this command, and another would risk a lock
			}
			if inPodRelease && len(pod.Released) == 0 { // the pod may still be failing, so accept that the engine has sent no login
				s.CheckInconclusive = true
				warnings = pod.warnings
				continue
			}

			var more []string
			s, more, err = writeAndParseStatus(ctx, e, s, "reconcile", releaseFields(side, o.CountReset))
			if err != nil {
				return Failure(err)
			}
			warnings = append(warnings, more...)
		}

		if isReleaseInconclusive(s) {
			// Leave out the status's advice, which may ask for a new password although the stored one is valid.
			return Resultf(Failed, "still held, and not verified").withWarnings(warnings...)
		}
		if len(sidesToRelease(s)) > 0 {
			return Resultf(Failed, "still held: %s", s.Message).WithDefaultRepairCommand(s.RepairCommand).withWarnings(warnings...).
				throttledIf(s.Reason == account.ReasonThrottled)
		}
		if why, command := unverifiedReleaseAdvice(selected, s); why != "" {
			return Resultf(Unfinished, "the hold is lifted, but Oracle has accepted no login: %s", why).
				WithDefaultRepairCommand(command).withWarnings(warnings...)
		}
		return Resultf(Done, "released; the state is %s", s.State).withWarnings(warnings...)
	}
}

// isReleaseInconclusive reports whether the test login of a release had no result, and the account is still held for failed logins with no
// known cause such as a lock. The engine's warning then gives the next step.
func isReleaseInconclusive(s estate.Status) bool {
	unexplained := []account.Reason{account.ReasonLoginRefused, account.ReasonWrongPassword, account.ReasonLoginUnanswered}
	return s.Held && s.CheckInconclusive && slices.Contains(unexplained, s.Reason)
}

// planRelease is the dry run of Release.
func planRelease(ctx context.Context, e *engine.Client, s estate.Status, o ReleaseOptions) Result {
	result := Resultf(Planned, "would test each held account with one login")
	for _, side := range o.sides(s) {
		warnings, err := DryRun(e.Write)(ctx, s.Mount, "reconcile/"+s.Name, releaseFields(side, o.CountReset), nil)
		if err != nil {
			return Failure(err)
		}
		result = result.withWarnings(warnings...)
	}
	return result
}

func releaseFields(side account.Side, countReset bool) engine.Fields {
	return engine.Fields{"action": "release", "account": side, "count_reset": countReset}
}

// unverifiedReleaseAdvice returns the message and repair command for a password or token whose hold was lifted although Oracle accepted no
// login, and otherwise empty strings. That happens if the test login gets no answer, or if a token is refused for a different reason than
// before.
func unverifiedReleaseAdvice(before, after estate.Status) (message, command string) {
	if before.Token != nil && before.Token.Reason == account.ReasonTokenRefused && after.Token != nil &&
		after.Token.Severity != account.SeverityOK && !isLater(after.Token.LastSuccess, before.Token.LastSuccess) {
		return after.Token.Message, after.Token.RepairCommand
	}

	for _, side := range sidesToRelease(before) {
		was := accountOn(side, before)
		is := accountOn(side, after)
		if was.Held && !before.RotationInProgress() && !isLater(is.LastSuccess, was.LastSuccess) {
			return is.Message, is.RepairCommand
		}
	}
	return "", ""
}

func isLater(a, b *time.Time) bool { return a != nil && (b == nil || a.After(*b)) }

// sidesToRelease returns the accounts that Release acts on. Each has a hold on its logins, a refused token or an unfinished rotation.
func sidesToRelease(s estate.Status) []account.Side {
	var sides []account.Side
	if s.Held || (s.Token != nil && s.Token.Reason == account.ReasonTokenRefused) {
		sides = append(sides, account.SideCurrent)
	}
	if side, rotating := rotatingAccount(s); rotating.Held || s.RotationInProgress() {
		sides = append(sides, side)
	}
	return slices.Compact(sides)
}

func accountOn(side account.Side, s estate.Status) estate.Status {
	if side == account.SideStandby {
		_, s = rotatingAccount(s)
	}
	return s
}
