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
	isImport := ifRefused || cas == 0 && !get(req.fields, "auto_rotate", true)
	return rotation.Write{
		Name: req.name, Actor: req.actor, Verify: get(req.fields, "verify_connection", true), HasCAS: versioned && !isImport, Import: isImport,
		DryRun: get(req.fields, "dry_run", false), IfRefused: ifRefused, Retry: get(req.fields, "retry_refused", false),
	}
}

func (b *backend) integrationWrite(ctx context.Context, req request) (*logical.Response, error) {
	now := time.Now().UTC()
	m, err := b.writer.WriteIntegration(ctx, writeOf(req), func(old store.IntegrationEntry, found bool) (rotation.IntegrationChange, error) {
		if !found && req.Operation == logical.PatchOperation {
			return rotation.IntegrationChange{}, usererror.UnknownIntegration(req.name)
		}
		if err := checkCAS(req.name, req.fields, old); err != nil {
			return rotation.IntegrationChange{}, err
		}
		m, err := b.mergeRequest(req, old, found, now)
		if err != nil {
			return rotation.IntegrationChange{}, err
		}
		m.Unconfirmed = checkSameUsers(old, m.Entry, found, req.fields)
		m.Warnings = append(m.Warnings, addressWarnings(old, m.Entry)...)
		if s, _ := b.cache.Snapshot(req.name); old.Signer != "" && m.Entry.Signer == "" && s.TokensInUse(now) {
			m.Warnings = append(m.Warnings, "applications have read tokens in the last 35 days, and get none without a signer: "+
				"to give them tokens again, run `vault patch MOUNT/integrations/"+req.name+" signer="+old.Signer+"`")
		}
		return m, nil
	})
	if err != nil {
		return nil, err
	}
	return b.writeResponse(req, m, now), nil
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

func (b *backend) writeResponse(req request, m rotation.IntegrationChange, now time.Time) *logical.Response {
	dryRun := get(req.fields, "dry_run", false)
	snapshot, found := b.cache.Snapshot(req.name)
	if dryRun {
		snapshot = m.Planned
	} else if !found {
		return nil
	}
	snapshot = snapshot.At(req.MountPoint)
	_, verdict := account.StateAt(snapshot, now)
	answer := &logical.Response{Data: map[string]any{
		"credential_version": snapshot.Integration.CredentialVersion,
		"state":              string(verdict.State), "severity": string(verdict.Severity),
	}}
	if dryRun {
		answer.Data = map[string]any{"dry_run": true}
	}
	addTimes(answer.Data, map[string]time.Time{"next_rotation_time": m.NextRotation})
	if snapshot.Policy.RotationDue(m.NextRotation, time.Now()) {
		m.Warnings = append(m.Warnings, "the policy rotates this password now"+ownCopyAdvice(req.name))
	}
	if m.StartsInPlace {
		m.Warnings = append(m.Warnings, inPlaceWarning(req.name))
	}
	if m.RemovesPassword {
		m.Warnings = append(m.Warnings, readerWarnings(req.name, b.cache.RecentReaders(req.name, now))...)
		m.Warnings = append(m.Warnings, stillLogsIn(req.name, m.Entry))
	}
	m.Warnings = append(m.Warnings, accountDateWarnings(m.Date, snapshot)...)
	if snapshot.Standby != nil {
		m.Warnings = append(m.Warnings, accountDateWarnings(m.StandbyDate, *snapshot.Standby)...)
	}
	if !verdict.Expiry.IsZero() && !snapshot.Integration.NoPassword {
		answer.Data["password_expiry_time"] = clock.Stamp(verdict.Expiry)
		if !now.Before(verdict.Expiry) && verdict.Reason != account.ReasonPastMaxAge {
			m.Warnings = append(m.Warnings, "the password has expired by its age: "+
				"replace it as `vault read MOUNT/status/"+req.name+"` says, or correct password_set_time or the policy's password_max_age")
		}
	}
	if req.fields["password"] != nil && !m.NewPassword && m.Date == account.NoRemark && get(req.fields, "password_set_time", time.Time{}).IsZero() {
		m.Warnings = append(m.Warnings, samePasswordWarnings(snapshot, now)...)
	}
	if _, sent := req.fields["password"]; sent && !m.Verification && snapshot.Refusal().Refused {
		m.Warnings = append(m.Warnings, "Oracle refused this password before, so no login was sent: "+
			"if the account was unlocked since, run `vault write MOUNT/reconcile/"+req.name+" action=release`")
	}
	if _, sent := req.fields["standby_password"]; sent && !m.StandbyVerification && standbyRefused(snapshot) {
		m.Warnings = append(m.Warnings, "Oracle refused this password of the standby account before, so no login was sent: "+
			"if the account was unlocked since, run `vault write MOUNT/reconcile/"+req.name+" account=standby action=release`")
	}
	aboutRotation := slices.ContainsFunc([]string{"auto_rotate", "policy", "directory", "self_managed"}, req.fields.has)
	if warning := snapshot.ScheduleWarning(now); warning != "" && (aboutRotation || !m.Entry.NoAutoRotate) {
		m.Warnings = append(m.Warnings, warning)
	}
	if err := snapshot.Integration.NotOwnPod; err != nil {
		m.Warnings = append(m.Warnings, err.Error())
	}
	for _, warning := range append([]string{snapshot.PolicyWarning(), snapshot.LifetimeWarning(now)}, snapshot.ConfigurationWarnings(now)...) {
		if warning != "" && !slices.Contains(m.Warnings, warning) {
			m.Warnings = append(m.Warnings, warning)
		}
	}
	return withWarnings(answer, m.Warnings)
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
