package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/prose"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// storedUsers holds the names of a pod's integrations, by what setup does with them.
type storedUsers struct {
	connect   []string // they get the directory
	scheduled []string // the directory allows them, but they would rotate with it
	elsewhere []string // they have another directory
}

// sortUsers decides which of the pod's integrations get the directory, and adds their users to its list. It notes those that it can never serve.
func (r *run) sortUsers(ctx context.Context) (users storedUsers, err error) {
	var candidates []estate.Status
	for _, s := range r.mount().Statuses {
		switch {
		case s.ServerURL != r.Pod, s.Directory == r.directory.Name:
		case s.Unreadable():
			r.notef("Skipped %s, because storage cannot read it.", s.Name)
		case s.Directory != "":
			users.elsewhere = append(users.elsewhere, s.Name)
		default:
			candidates = append(candidates, s)
		}
	}

	for _, s := range candidates {
		var entry struct {
			SelfManaged bool `json:"self_managed"`
		}
		if err := r.readEntry(ctx, "integrations", s.Name, &entry); err != nil {
			return users, err
		}
		if entry.SelfManaged {
			r.notef("Skipped %s, because it sets its own password. To let the directory do that, patch self_managed=false, and run setup again.", s.Name)
			continue
		}

		// Every pair has a directory, so a candidate has one account.
		if r.directory, err = withUser(r.directory, s.Name, s.Username, r.Pod); err != nil {
			r.notef("Skipped %s: %v.", s.Name, err)
			continue
		}

		switch scheduled, err := r.hasSchedule(ctx, s); {
		case err != nil:
			return users, err
		case scheduled:
			users.scheduled = append(users.scheduled, s.Name)
		default:
			r.mayForEntry(ctx, "integrations", s.Name, "patch")
			users.connect = append(users.connect, s.Name)
		}
	}
	return users, nil
}

// hasSchedule reports whether a directory would let the integration's policy rotate its password, now or later. It reads the policy,
// because next_rotation_time is absent during a freeze, and until a password has worked.
func (r *run) hasSchedule(ctx context.Context, s estate.Status) (bool, error) {
	if s.RotationOff() || s.Watched() || s.Access == account.AccessToken {
		return false, nil
	}

	var policy struct {
		Period       int64  `json:"rotation_period"`
		Schedule     string `json:"rotation_schedule"`
		BeforeExpiry int64  `json:"rotate_before_expiry"`
	}
	err := r.readEntry(ctx, "policies", cmp.Or(s.Policy, "default"), &policy)
	return policy.Period != 0 || policy.Schedule != "" || policy.BeforeExpiry != 0, err
}

// checkNoRotationResumes returns an error if an integration has the directory already, and would rotate because this run ends its
// exclusion from allowed_usernames or allowed_hosts.
func (r *run) checkNoRotationResumes(ctx context.Context, before estate.Directory) error {
	wasCutOff := !oracle.HostAllowed(r.hostsBefore, r.Domain) || !oracle.HostAllowed(r.hostsBefore, r.Pod)
	var resumed []string
	for _, s := range r.mount().Statuses {
		if s.Directory != before.Name || !serves(r.directory, s) || (serves(before, s) && !wasCutOff) {
			continue
		}

		scheduled, err := r.hasSchedule(ctx, s)
		if err != nil {
			return err
		}
		if scheduled {
			resumed = append(resumed, s.Name)
		}
	}

	if len(resumed) == 0 {
		return nil
	}
	return fmt.Errorf("the directory %s would serve %s again, and scheduled rotations would resume: first run `%s`, "+
		"or write allowed_usernames and allowed_hosts yourself", before.Name, someOf(resumed), r.setCommand(resumed, "auto_rotate=false"))
}

// giveDirectory gives the directory to the integrations. One that the engine refuses does not stop the others, but fails the run.
func (r *run) giveDirectory(ctx context.Context, names []string) error {
	if len(names) == 0 {
		return nil
	}
	if r.rehearsal {
		r.sayf("would give it to %s", someOf(names))
		return nil
	}

	var given, troubled []string
	for _, name := range names {
		var patched struct{ Severity account.Severity }
		warnings, err := r.Engine.Patch(ctx, r.Mount, "integrations/"+name, engine.Fields{"directory": r.directory.Name}, &patched)
		switch {
		case engine.IsKind(err, engine.Refused, engine.NotFound):
			r.unmet = errors.Join(r.unmet, fmt.Errorf("%s did not get the directory: %w", name, err))
			continue
		case err != nil:
			return err
		}

		r.addNotes(warnings)
		given = append(given, name)
		if patched.Severity != account.SeverityOK {
			troubled = append(troubled, name)
		}
	}

	if len(given) > 0 {
		r.sayf("given to %s", someOf(given))
	}
	if len(troubled) > 0 {
		r.notef("The state of %s is not ok. For the cause, run `%s`.", someOf(troubled), estate.AgentCommandLine("status", r.Mount))
	}
	return nil
}

// noteSkippedUsers names the integrations that could use the directory, but do not get it.
func (r *run) noteSkippedUsers(users storedUsers) {
	if len(users.scheduled) > 0 {
		r.notef("Skipped %s, because the directory would start scheduled rotations. To connect without them, run `%s`. "+
			"Omit auto_rotate=false only if no application has its own copy of a password.",
			prose.And(users.scheduled), r.setCommand(users.scheduled, "auto_rotate=false", "directory="+r.directory.Name))
	}
	if len(users.elsewhere) > 0 {
		r.notef("Another directory still serves %s.", someOf(users.elsewhere))
	}
}

// setCommand returns the agent's command that changes fields of the integrations.
func (r *run) setCommand(names []string, fields ...string) string {
	return estate.AgentCommandLine("set", r.Mount, names...) + " " + strings.Join(fields, " ")
}

// someOf joins names as in "a, b and c", and replaces those after the tenth by their number.
func someOf(names []string) string {
	const most = 10
	if len(names) > most {
		names = append(slices.Clone(names[:most]), fmt.Sprint(len(names)-most, " more"))
	}
	return prose.And(names)
}
