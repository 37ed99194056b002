package fleet

import (
	"context"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// Release returns the action that tries to lift the hold on an account's logins by sending one test login. By setting countReset,
// the operator states that Oracle's count of failed logins is zero again.
func Release(e *engine.Client, countReset bool) Action {
	return func(ctx context.Context, selected estate.Status, dryRun bool) Result {
		if len(sidesToRelease(selected)) == 0 {
			return Resultf(Unchanged, "is not held")
		}
		if dryRun {
			return planRelease(ctx, e, selected, countReset)
		}

		s, err := e.Status(ctx, selected.Mount, selected.Name)
		if err != nil {
			return Failure(err)
		}

		var warnings []string
		for _, side := range sidesToRelease(s) {
			if accountOn(side, s).RefusedLogins > accountOn(side, selected).RefusedLogins {
				// Do not risk a lockout: Oracle already refused a login to this account during this command, perhaps in ReleaseDirectories.
				continue
			}
			var more []string
			s, more, err = writeAndParseStatus(ctx, e, s, "reconcile", releaseFields(side, countReset))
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
		if why, command := unverifiedReleaseAdvice(selected, s, countReset); why != "" {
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
func planRelease(ctx context.Context, e *engine.Client, s estate.Status, countReset bool) Result {
	result := Resultf(Planned, "would test each held account with one login")
	for _, side := range sidesToRelease(s) {
		warnings, err := DryRun(e.Write)(ctx, s.Mount, "reconcile/"+s.Name, releaseFields(side, countReset), nil)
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
func unverifiedReleaseAdvice(before, after estate.Status, countReset bool) (message, command string) {
	if before.Token != nil && before.Token.Reason == account.ReasonTokenRefused && after.Token != nil &&
		after.Token.Severity != account.SeverityOK && !isLater(after.Token.LastSuccess, before.Token.LastSuccess) {
		return after.Token.Message, after.Token.RepairCommand
	}

	for _, side := range sidesToRelease(before) {
		was := accountOn(side, before)
		is := accountOn(side, after)
		// With countReset, RefusedLogins is zero whatever Oracle answered, so look for an inconclusive check too.
		if was.Held && !before.RotationInProgress() && (is.RefusedLogins > 0 || (countReset && after.CheckInconclusive)) &&
			!isLater(is.LastSuccess, was.LastSuccess) {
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

// ReleaseDirectories returns a task to release each held directory of the selected integrations. A task is skipped unless the directory has
// type fusion and every integration on its pod is selected, because operators can release directories only pod by pod.
func ReleaseDirectories(e *engine.Client, all estate.Snapshot, selected []estate.Status, countReset bool) []Task {
	var tasks []Task
	for _, d := range directoriesOf(all, selected) {
		if d.State != account.DirectoryHeld {
			continue
		}

		path := "directories/" + d.Name
		wholePod := countOnPod(selected, d) == countOnPod(all.Statuses(), d)
		release := func(ctx context.Context, dryRun bool) Result {
			switch {
			case d.Type != fusionDirectory:
				return Resultf(Skipped, "is held, and only an administrator can release it").
					WithDefaultRepairCommand(shell.Mount(d.Mount).Write(path+"/reconcile", "action=release"))
			case !wholePod:
				return Resultf(Skipped, "is held, and can be released only together with its whole pod").
					WithDefaultRepairCommand(estate.AgentCommandLine("release", d.Mount, "--pod", d.URL))
			case dryRun:
				return Resultf(Planned, "would test its password with one login")
			}
			return releasePodOfDirectory(ctx, e, d, countReset)
		}
		tasks = append(tasks, Task{Mount: d.Mount, Name: path, Pod: d.URL, Run: release})
	}
	return tasks
}

// countOnPod returns how many of the integrations have the directory's mount and address.
func countOnPod(statuses []estate.Status, d estate.Directory) (count int) {
	for _, s := range statuses {
		if s.Mount == d.Mount && s.ServerURL == d.URL {
			count++
		}
	}
	return count
}

// releasePodOfDirectory releases the directory's pod, and reads the directory again to see whether its hold has ended.
func releasePodOfDirectory(ctx context.Context, e *engine.Client, d estate.Directory, countReset bool) Result {
	warnings, err := e.Write(ctx, d.Mount, "release", engine.Fields{"server_url": d.URL, "count_reset": countReset}, nil)
	if err != nil {
		return Failure(err)
	}
	if err := e.Read(ctx, d.Mount, "directories/"+d.Name, nil, &d); err != nil {
		return Failure(err)
	}

	if d.State == account.DirectoryHeld {
		return Resultf(Failed, "still held: %s", d.Message).WithDefaultRepairCommand(d.RepairCommand).withWarnings(warnings...)
	}
	return Resultf(Done, "released; the state is %s", d.State)
}

// fusionDirectory is the type of a directory that logs in to the pod as a user.
const fusionDirectory = "fusion"

func directoriesOf(all estate.Snapshot, selected []estate.Status) []estate.Directory {
	var used []estate.Directory
	for _, mount := range all.Mounts {
		for _, d := range mount.Directories {
			if slices.ContainsFunc(selected, func(s estate.Status) bool { return s.Mount == d.Mount && s.Directory == d.Name }) {
				used = append(used, d)
			}
		}
	}
	return used
}
