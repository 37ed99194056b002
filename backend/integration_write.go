package backend

import (
	"context"
	"slices"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
)

func (b *backend) integrationWrite(ctx context.Context, req request) (*logical.Response, error) {
	p := integrationPatch(req)
	if p.DryRun && (p.Password.HasValue() || p.StandbyPassword.HasValue()) {
		// The response reveals whether the password is one that Oracle refused or that was replaced. A dry run leaves no audit event, so
		// the attempt is logged.
		b.Logger().Info("dry run compares a password with rejected and replaced passwords", "integration", req.name, "actor", req.actor)
	}

	before, _ := b.cache.Snapshot(req.name)
	result, err := b.writer.WriteIntegration(ctx, p)
	if err != nil {
		return nil, err
	}

	var noResult string
	if result.RepeatsUntestedSecret {
		noResult = b.checkRepeatedSecret(ctx, req)
	}

	snapshot, found := b.cache.Snapshot(req.name)
	if p.DryRun {
		snapshot = result.Snapshot
	} else if !found { // a concurrent request has deleted it
		return nil, nil
	}

	now := clock.Now()
	snapshot = snapshot.WithMount(req.MountPoint) // so that commands in the advice name this mount
	w := writtenIntegration{patch: p, result: result, before: before, snapshot: snapshot, now: now}
	_, w.verdict = account.StateAt(w.snapshot, now)
	if result.Change.RemovesPassword {
		w.removedPasswordReaders = b.cache.RecentReaders(req.name, now)
	}

	answer := withWarnings(&logical.Response{Data: w.data()}, w.warnings())
	if noResult != "" {
		markCheckInconclusive(answer, noResult)
	}
	return answer, nil
}

// checkRepeatedSecret runs a check after a write of the stored password or client secret, so that the write's state has evidence. If that
// gives no result, it returns the reason. It never fails, because the write has taken effect.
func (b *backend) checkRepeatedSecret(ctx context.Context, req request) (noResult string) {
	began := clock.Now()
	s, _ := b.cache.Snapshot(req.name)
	unverified := ", so this write verified nothing. To see the state, run `vault read MOUNT/status/" + req.name + "`"
	switch {
	case s.Integration.Disabled, began.Before(s.Integration.PausedUntil):
		return "the integration is paused or disabled" + unverified
	case !s.Integration.Watched && slices.ContainsFunc(s.Accounts(), func(one account.Snapshot) bool { return one.Ledger.FailedLogins() > 0 }):
		return "an earlier login has failed or is still running" + unverified
	}

	decision, err := b.engine.Check(ctx, rotation.CheckRequest{Name: req.name, Trigger: rotation.TriggerRequest, Actor: req.actor})
	if err != nil {
		return "the check failed (" + usererror.Cause(err) + ")" + unverified
	}
	s, _ = b.cache.Snapshot(req.name)
	return noResultText(s, "", decision, began)
}

// A writtenIntegration holds what the response to a successful write is built from.
type writtenIntegration struct {
	patch                  patch.Integration
	result                 rotation.IntegrationWriteResult
	before                 account.Snapshot // zero for a new integration
	snapshot               account.Snapshot // the integration after the write
	verdict                account.Verdict
	removedPasswordReaders []string
	now                    time.Time
}

func (w writtenIntegration) data() map[string]any {
	data := map[string]any{
		"credential_version": w.snapshot.Integration.CredentialVersion,
		"state":              string(w.verdict.State),
		"severity":           string(w.verdict.Severity),
	}
	if w.patch.DryRun {
		data = map[string]any{"dry_run": true}
	}

	addTimes(data, map[string]time.Time{
		"next_rotation_time":   w.result.NextRotation,
		"password_expiry_time": w.passwordExpiry(),
	})
	return data
}

// passwordExpiry returns when the password expires, or zero if the integration has only tokens. In that case verdict.Expiry is the expiry
// of the signer's certificate.
func (w writtenIntegration) passwordExpiry() time.Time {
	if w.snapshot.Integration.OnlyTokens() {
		return time.Time{}
	}
	return w.verdict.Expiry
}

// warnings returns the warnings of the write, followed by those about the integration's state after it.
func (w writtenIntegration) warnings() []string {
	s := w.snapshot
	warnings := slices.Concat(w.result.Warnings, w.passwordInUseWarnings(), w.ageWarnings(), w.refusedPasswordWarnings())

	// With auto_rotate=false, warn about the rotation schedule only if the write has a field that affects rotations.
	p := w.patch
	aboutRotation := p.AutoRotate.HasValue() || p.Policy.HasValue() || p.Directory.HasValue() || p.SelfManaged.HasValue()
	if warning := wording.ScheduleWarning(s, w.now); warning != "" && (aboutRotation || !w.result.Entry.NoAutoRotate) {
		warnings = append(warnings, warning)
	}
	if err := s.Integration.DirectoryWrongPodErr; err != nil {
		warnings = append(warnings, err.Error())
	}
	if status, _ := s.Ledger.FreshStatus(); status.Found == oracle.No && w.result.LoginPlan.LookUpInNewDirectory {
		warnings = append(warnings, "the directory "+s.Integration.Directory+" does not know the user of "+p.Name+", so it probably "+
			"belongs to another pod. Check the directory's url before anybody rotates a password")
	}

	for _, warning := range append(
		[]string{wording.UnreadDomainPolicyWarning(s), wording.LifetimeOverrideWarning(s, w.now)},
		wording.ConfigurationWarnings(s, w.now)...) {
		if warning != "" && !slices.Contains(warnings, warning) {
			warnings = append(warnings, warning)
		}
	}
	return warnings
}

// passwordInUseWarnings returns warnings if applications may lose the password that they use: the write makes a rotation due at once, gives
// a single account a rotation schedule, or removes the password from Vault.
func (w writtenIntegration) passwordInUseWarnings() (warnings []string) {
	name := w.patch.Name
	if w.snapshot.Policy.RotationDue(w.result.NextRotation, w.now) {
		warnings = append(warnings, "the policy rotates this password now"+ownCopyAdvice(name))
	}
	if w.result.EnablesInPlaceRotation {
		warnings = append(warnings, singleAccountRotationWarning(name))
	}
	if w.result.Change.RemovesPassword {
		warnings = append(warnings, passwordStillReadWarnings(name, w.removedPasswordReaders)...)
		warnings = append(warnings, passwordStillValidWarning(w.snapshot, w.result.Entry, w.now))
	}
	return warnings
}

// ageWarnings returns the warnings about the dates and the expiry of the passwords.
func (w writtenIntegration) ageWarnings() []string {
	change := w.result.Change
	warnings := accountDateWarnings(change.PasswordDateRemark, w.snapshot)
	if w.snapshot.Standby != nil {
		warnings = append(warnings, accountDateWarnings(change.StandbyDateRemark, *w.snapshot.Standby)...)
	}
	if change.SecretDateRemark == account.AgeAssumed && w.snapshot.Policy.ClientSecretMaxAge > 0 {
		warnings = append(warnings, "the client secret's age is counted from now, because no date was given. The audit needs the day on which "+
			"the secret was generated, so run `vault patch MOUNT/integrations/"+w.patch.Name+" client_secret_set_time=YYYY-MM-DD`")
	}
	expiries := expiriesOf(slices.Values(w.before.Accounts()))
	warnings = append(warnings, postponedExpiryWarnings(expiries, slices.Values(w.snapshot.Accounts()))...)

	expiry := w.passwordExpiry()
	expired := !expiry.IsZero() && !w.now.Before(expiry)
	if expired && w.verdict.Reason != account.ReasonPastMaxAge {
		wrongDate := ", or correct password_set_time or the policy's password_max_age"
		if w.snapshot.Integration.Watched { // its date comes from the identity domain
			wrongDate = ""
		}
		warnings = append(warnings, "the password has expired by its age: "+
			"replace it as `vault read MOUNT/status/"+w.patch.Name+"` says"+wrongDate)
	}

	samePassword := w.patch.Password.HasValue() && !change.HasNewPassword
	sameDate := change.PasswordDateRemark == account.NoRemark && w.patch.PasswordSetTime.Value.IsZero()
	if samePassword && sameDate {
		warnings = append(warnings, samePasswordWarnings(w.snapshot, w.now)...)
	}
	return warnings
}

// refusedPasswordWarnings returns a warning for each password that the write has sent again, if Oracle refuses it.
func (w writtenIntegration) refusedPasswordWarnings() (warnings []string) {
	s := w.snapshot
	plan := w.result.LoginPlan
	if w.patch.Password.Sent && !plan.CurrentPasswordLogin.NeedsVerification() && s.Refusal().StoredPasswordRefused {
		warnings = append(warnings, "Oracle has rejected this password, so the engine does not send it again: "+
			wording.ReleaseAdvice(s, "if the account was unlocked since", w.now))
	}

	standbyRefused := s.Standby != nil && s.Standby.Refusal().StoredPasswordRefused
	if w.patch.StandbyPassword.Sent && !plan.StandbyPasswordLogin.NeedsVerification() && standbyRefused {
		warnings = append(warnings, "Oracle has rejected this password of the standby account, so the engine does not send it again: "+
			wording.ReleaseAdvice(*s.Standby, "if the account was unlocked since", w.now))
	}
	return warnings
}
