package backend

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// writeOf returns the engine's options for a write request. HasCAS is set if the request has the cas (check-and-set) field, and allows the
// write to restore a password that a rotation has replaced. HasCAS stays false for an import (cas=0 with auto_rotate=false, or
// if_refused), because an import may be repeated for months from the same outdated file.
func writeOf(req request) rotation.Write {
	cas, versioned := req.fields["cas"]
	ifRefused := get(req.fields, "if_refused", false)
	isImport := ifRefused || (cas == 0 && !get(req.fields, "auto_rotate", true))

	return rotation.Write{
		Name:      req.name,
		Actor:     req.actor,
		Verify:    get(req.fields, "verify_connection", true),
		HasCAS:    versioned && !isImport,
		Import:    isImport,
		DryRun:    get(req.fields, "dry_run", false),
		IfRefused: ifRefused,
		Retry:     get(req.fields, "retry_refused", false),
	}
}

func (b *backend) integrationWrite(ctx context.Context, req request) (*logical.Response, error) {
	now := time.Now().UTC()
	var m integrationDraft
	var losses []string

	build := func(old store.IntegrationEntry, found bool) (rotation.IntegrationRequest, error) {
		if !found && req.Operation == logical.PatchOperation {
			return rotation.IntegrationRequest{}, usererror.UnknownIntegration(req.name)
		}

		err := checkCAS(req.name, req.fields, old)
		if err != nil {
			return rotation.IntegrationRequest{}, err
		}
		if m, err = b.mergeRequest(req, old, found, now); err != nil {
			return rotation.IntegrationRequest{}, err
		}

		m.Unconfirmed = checkSameUsers(old, m.Entry, found, req.fields)
		losses = b.lossWarnings(req.name, old, m.Entry, now)
		return m.IntegrationRequest, nil
	}

	result, err := b.writer.WriteIntegration(ctx, writeOf(req), build)
	if err != nil {
		return nil, err
	}

	if result.Plan.Current == rotation.LoginAfterRotation {
		m.warnings = append(m.warnings, "stored without a login, because a rotation is running: the next check queries the modules")
	}
	m.warnings = slices.Concat(m.warnings, losses, result.Warnings)
	return b.writeResponse(req, m, result, now), nil
}

// lossWarnings returns the warnings for a write that gives up an address, or a signer whose tokens applications read.
func (b *backend) lossWarnings(name string, old, next store.IntegrationEntry, now time.Time) []string {
	warnings := addressWarnings(old, next)
	if s, _ := b.cache.Snapshot(name); old.Signer != "" && next.Signer == "" && s.TokensInUse(now) {
		warnings = append(warnings, "applications have read tokens in the last 35 days, and get none without a signer: "+
			"to give them tokens again, run `vault patch MOUNT/integrations/"+name+" signer="+old.Signer+"`")
	}
	return warnings
}

// checkCAS returns an error if the request has a cas (check-and-set) field that differs from the stored credential_version.
func checkCAS(name string, f fields, old store.IntegrationEntry) error {
	cas, sent := f["cas"].(int)
	switch {
	case !sent || cas == old.CredentialVersion:
		return nil
	case cas == 0:
		return usererror.New(usererror.CASMismatch, "cas is 0, which only creates, but this integration exists with credential_version %d",
			old.CredentialVersion)
	}
	return errCASMismatch(name, old.CredentialVersion)
}

func errCASMismatch(name string, version int) error {
	return usererror.New(usererror.CASMismatch, "cas does not match, because credential_version is now %d: "+
		"to see what changed, run `vault read MOUNT/integrations/%s`", version, name)
}

func (b *backend) writeResponse(req request, m integrationDraft, result rotation.IntegrationResult, now time.Time) *logical.Response {
	dryRun := get(req.fields, "dry_run", false)
	snapshot, found := b.cache.Snapshot(req.name)
	if dryRun {
		snapshot = result.Snapshot
	} else if !found {
		return nil
	}

	snapshot = snapshot.At(req.MountPoint)
	_, verdict := account.StateAt(snapshot, now)
	answer := &logical.Response{Data: map[string]any{
		"credential_version": snapshot.Integration.CredentialVersion,
		"state":              string(verdict.State),
		"severity":           string(verdict.Severity),
	}}
	if dryRun {
		answer.Data = map[string]any{"dry_run": true}
	}

	addTimes(answer.Data, map[string]time.Time{"next_rotation_time": result.NextRotation})
	if snapshot.Policy.RotationDue(result.NextRotation, time.Now()) {
		m.warnings = append(m.warnings, "the policy rotates this password now"+ownCopyAdvice(req.name))
	}
	if result.StartsInPlace {
		m.warnings = append(m.warnings, inPlaceWarning(req.name))
	}
	if m.RemovesPassword {
		m.warnings = append(m.warnings, readerWarnings(req.name, b.cache.RecentReaders(req.name, now))...)
		m.warnings = append(m.warnings, stillLogsIn(req.name, m.Entry))
	}

	m.warnings = append(m.warnings, accountDateWarnings(m.date, snapshot)...)
	if snapshot.Standby != nil {
		m.warnings = append(m.warnings, accountDateWarnings(m.standbyDate, *snapshot.Standby)...)
	}

	if !verdict.Expiry.IsZero() && !snapshot.Integration.NoPassword {
		answer.Data["password_expiry_time"] = clock.Stamp(verdict.Expiry)
		if !now.Before(verdict.Expiry) && verdict.Reason != account.ReasonPastMaxAge {
			m.warnings = append(m.warnings, "the password has expired by its age: "+
				"replace it as `vault read MOUNT/status/"+req.name+"` says, or correct password_set_time or the policy's password_max_age")
		}
	}

	if req.fields["password"] != nil && !m.NewPassword && m.date == account.NoRemark && get(req.fields, "password_set_time", time.Time{}).IsZero() {
		m.warnings = append(m.warnings, samePasswordWarnings(snapshot, now)...)
	}
	if _, sent := req.fields["password"]; sent && !result.Plan.Current.NeedsVerification() && snapshot.Refusal().Refused {
		m.warnings = append(m.warnings, "Oracle refused this password before, so no login was sent: "+
			"if the account was unlocked since, run `vault write MOUNT/reconcile/"+req.name+" action=release`")
	}
	if _, sent := req.fields["standby_password"]; sent && !result.Plan.Standby.NeedsVerification() && standbyRefused(snapshot) {
		m.warnings = append(m.warnings, "Oracle refused this password of the standby account before, so no login was sent: "+
			"if the account was unlocked since, run `vault write MOUNT/reconcile/"+req.name+" account=standby action=release`")
	}

	aboutRotation := slices.ContainsFunc([]string{"auto_rotate", "policy", "directory", "self_managed"}, req.fields.has)
	if warning := snapshot.ScheduleWarning(now); warning != "" && (aboutRotation || !m.Entry.NoAutoRotate) {
		m.warnings = append(m.warnings, warning)
	}
	if err := snapshot.Integration.NotOwnPod; err != nil {
		m.warnings = append(m.warnings, err.Error())
	}

	for _, warning := range append([]string{snapshot.PolicyWarning(), snapshot.LifetimeWarning(now)}, snapshot.ConfigurationWarnings(now)...) {
		if warning != "" && !slices.Contains(m.warnings, warning) {
			m.warnings = append(m.warnings, warning)
		}
	}
	return withWarnings(answer, m.warnings)
}

// firstReminder is how long before an expiry the agent first asks for a new password.
const firstReminder = 30 * account.Day

// samePasswordWarnings returns a warning for a person who has entered the stored password, if that is due to be replaced.
func samePasswordWarnings(s account.Snapshot, now time.Time) []string {
	expiry := s.Expiry()
	if _, byDirectory := s.PasswordSet(); byDirectory || expiry.IsZero() || now.Before(clock.Earlier(s.WarnFrom(), expiry.Add(-firstReminder))) {
		return nil
	}
	return []string{"this is the stored password, so it keeps its expiry date: if it was set again in Fusion, " +
		"run `vault patch MOUNT/integrations/" + s.Integration.Name + " password_set_time=YYYY-MM-DD`"}
}

// ownCopyAdvice returns the end of the warning that a write triggers an immediate rotation of the named integration.
func ownCopyAdvice(name string) string {
	return fmt.Sprintf(", so applications with their own copy must get the new one with `vault read MOUNT/creds/%s`: "+
		"to stop scheduled rotations, run `vault patch MOUNT/integrations/%[1]s auto_rotate=false`", name)
}

// inPlaceWarning returns the warning for a write that gives the named single accounts a rotation schedule.
func inPlaceWarning(names ...string) string {
	return "each scheduled rotation of " + usererror.SomeOf(names) + " ends the password that applications are using, and several workers " +
		"can lock the account before they read the new one: to prevent that, use a pair of accounts (standby_username), " +
		"tokens (signer), or the agent's proxy"
}

// readerWarnings returns a warning that names the recent readers of a password, if there are any.
func readerWarnings(name string, readers []string) []string {
	if len(readers) == 0 {
		return nil
	}
	return []string{"the password has had readers in the last 35 days (" + usererror.SomeOf(readers) + "): " +
		"let them use tokens instead, as in `vault read MOUNT/token/" + name + "`"}
}
