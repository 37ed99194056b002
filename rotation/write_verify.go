package rotation

import (
	"context"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// loginResults holds the results of a write's logins. A field is nil if its login was skipped.
type loginResults struct {
	current, standby *account.Verification
	token            *tokenVerification
	// untried and untriedStandby identify new passwords that are stored without a login.
	untried, untriedStandby lockout.Fingerprint
	dropsModules            bool // the integration is stored with modules=none; see plannedWrite.mayDropModules
	warnings                []string
}

// verifyPasswords carries out the plan for the passwords, and adds the results to logins.
func (w *Writer) verifyPasswords(ctx context.Context, p plannedWrite, logins *loginResults) error {
	if p.plan.CurrentPasswordLogin == LoginAfterRotation {
		logins.warnings = append(logins.warnings, "stored without a login, because a rotation is running: the next check queries the modules")
	}
	if p.plan.CurrentPasswordLogin == LoginDeferred || p.plan.StandbyPasswordLogin == LoginDeferred {
		if err := w.noteUnverifiedPasswords(ctx, p, logins); err != nil {
			return err
		}
	}
	if p.plan.CurrentPasswordLogin != LoginRequired && p.plan.StandbyPasswordLogin != LoginRequired {
		return nil
	}
	if !p.Verify {
		logins.warnings = append(logins.warnings, loginAnywayWarning)
	}

	ctx, cancel := w.jobs.LoginContext(ctx)
	defer cancel()

	if p.plan.CurrentPasswordLogin == LoginRequired {
		if err := w.verifyCurrent(ctx, p, logins); err != nil {
			return err
		}
	}

	switch p.plan.StandbyPasswordLogin {
	case LoginRequired:
		return w.verifyStandby(ctx, p, lockout.Subject{}, logins)
	case LoginOptional:
		return w.verifyStandbyOrWarn(ctx, p, logins)
	default:
		return nil
	}
}

// noteUnverifiedPasswords notes the new passwords that a write stores without a login.
func (w *Writer) noteUnverifiedPasswords(ctx context.Context, p plannedWrite, logins *loginResults) (err error) {
	logins.warnings = append(logins.warnings, "stored without a login: the password is not verified until a check logs in with it")
	if p.Entry.Disabled && len(p.usersWithEarlierPassword) > 0 {
		logins.warnings = append(logins.warnings, earlierPasswordWarning)
	}

	if p.HasNewPassword && p.plan.CurrentPasswordLogin == LoginDeferred {
		logins.untried, err = w.fingerprint(ctx, p.Options, p.Entry.Account(), p.Entry.Password)
	}
	if p.HasNewStandbyLogin && p.plan.StandbyPasswordLogin == LoginDeferred && err == nil {
		standby := p.Entry.Standby
		logins.untriedStandby, err = w.fingerprint(ctx, p.Options, account.IDOf(standby.Username, p.Entry.ServerURL), standby.Password)
	}
	return err
}

// fingerprint returns the fingerprint of a password in a write. A dry run does not create the mount's key for fingerprints.
func (w *Writer) fingerprint(ctx context.Context, options patch.Options, user account.ID, password secret.Stored) (lockout.Fingerprint, error) {
	if options.DryRun {
		if found, err := w.store.HasFingerprintKey(ctx); !found {
			return "", err
		}
	}
	return w.store.Fingerprint(ctx, user, password.Value)
}

// verifyCurrent logs in as the account that applications use.
func (w *Writer) verifyCurrent(ctx context.Context, p plannedWrite, logins *loginResults) (err error) {
	integration := w.cache.SnapshotWithoutCheckResults(p.Name, w.withOldDirectoryIfRemoved(p.old, p.Entry)).Integration

	// If the login uses the stored password, a refusal is recorded as that password's failure.
	subject := lockout.Subject{}
	if stored := p.old.ToAccount(p.Name); !p.HasNewPassword && stored.Account() == integration.Account() {
		subject = stored.Subject()
	}

	logins.current, err = w.verifyAccount(ctx, p, integration, subject, p.Entry.PasswordsEntry)
	if err == nil {
		err = p.judgePasswordModules(integration, logins.current.Findings, logins)
	}
	if err != nil {
		// Oracle may have accepted the stored password although the write fails, for example for a new module.
		sentStored := subject != (lockout.Subject{})
		if sentStored && logins.current != nil && logins.current.Accepted() {
			w.recordLoginAndScheduleCheck(ctx, p.Name, logins.current.Ledger)
		}
	}
	return err
}

// verifyStandby logs in as the standby account. A refusal is recorded as a failure of subject, unless that is zero.
func (w *Writer) verifyStandby(ctx context.Context, p plannedWrite, subject lockout.Subject, logins *loginResults) (err error) {
	standby := w.cache.SnapshotWithoutCheckResults(p.Name, p.Entry).Standby
	logins.standby, err = w.verifyAccount(ctx, p, standby.Integration, subject, *p.Entry.Standby)
	if err == nil {
		err = p.judgePasswordModules(standby.Integration, logins.standby.Findings, logins)
	}
	return withStandbyAccountPrefix(err)
}

// verifyStandbyOrWarn verifies an unchanged standby account for new modules or probes, and turns a failure into a warning. It reads the
// standby's state again, because a check may have found the password refused while the current account logged in.
func (w *Writer) verifyStandbyOrWarn(ctx context.Context, p plannedWrite, logins *loginResults) error {
	if s, _ := w.cache.Snapshot(p.Name); s.Standby != nil && !s.Standby.PasswordUnusable(clock.Now()) {
		if err := w.verifyStandby(ctx, p, s.Standby.Integration.Subject(), logins); !usererror.Is(err) {
			return err
		}
	}

	problem := "it could not log in, so it is not verified for these modules"
	if logins.standby != nil && logins.standby.Accepted() {
		problem = "it has no privilege for " + wording.MissingPrivilegesAdvice(logins.standby.Findings.Modules)
	}

	logins.warnings = append(logins.warnings, standbyPrefix+problem+". For the next step, run `vault read MOUNT/status/"+p.Name+"`")
	return nil
}

// lookUpInNewDirectory looks up the accounts that a write has not logged in with in their new directory, which may know an earlier expiry or a
// lock. If that fails, the next check asks again.
func (w *Writer) lookUpInNewDirectory(ctx context.Context, p plannedWrite, logins loginResults) {
	ctx, cancel := context.WithTimeout(ctx, timeBeforeCommit(ctx, lookupTimeout))
	defer cancel()

	observe := func(s *account.Snapshot, verification *account.Verification) {
		if s == nil || verification != nil {
			return
		}
		if err := w.verifier.Observe(ctx, s.Integration.Account(), w.directories.lookupAttempt(s.Integration, s.Policy)); err != nil {
			w.vault.Logger().Warn("lookup in the integration's new directory failed", "integration", p.Name, "error", err)
		}
	}

	s := w.cache.SnapshotWithoutCheckResults(p.Name, p.Entry)
	observe(&s, logins.current)
	observe(s.Standby, logins.standby)
}

// verifyAccount checks an account with one login. The subject is zero unless the password is the stored one. It returns an error unless
// Oracle accepts the login. The verification may then be nil.
func (w *Writer) verifyAccount(
	ctx context.Context, p plannedWrite, integration account.Integration, subject lockout.Subject, passwords store.PasswordsEntry,
) (*account.Verification, error) {
	user := integration.Account()
	newPassword := subject == lockout.Subject{}
	fingerprint, err := w.fingerprint(ctx, p.Options, user, passwords.Password)
	if err != nil {
		return nil, err
	}

	// An import may be repeated for months, so it never tries a refused password again by itself.
	if p.FromImportCommand && !p.RetryRefused && w.cache.LedgerOf(user).RejectedSince(fingerprint, time.Time{}) {
		return nil, patch.ErrRefusedBefore
	}

	verification, err := w.verifier.Verify(ctx, user, lockout.ByOperator, func(context.Context) (Attempt, error) {
		// The policy and allowed_hosts may have changed during the wait for the account's lock.
		stored, _ := w.cache.EntryOf(p.Name)
		policy, _ := w.cache.Policy(p.Entry.Policy)
		endpoint := w.cache.PodEndpoint(p.Entry)
		login := oracle.Login{Username: passwords.Username, Password: passwords.Password.Value}

		return Attempt{
			Kind:              p.attemptKind(),
			Subject:           subject,
			IntegrationID:     integration.ID,
			CredentialVersion: integration.CredentialVersion,
			Endpoint:          endpoint,
			Fingerprint:       fingerprint,
			Policy:            policy,
			Login: func(ctx context.Context) oracle.SurveyResult {
				return w.oracle.Survey(ctx, endpoint, login, integration.SelectedModuleProbes())
			},
			DirectoryID: integration.DirectoryID,
			Lookup:      w.directories.LookupFuncFor(integration),
			DryRun:      p.DryRun,
		}, store.CheckIntegration(w.cache, p.Name, stored, p.Entry)
	})
	if err != nil {
		return nil, err
	}

	// A dry run goes on as if Oracle had accepted the login.
	allowed := verification.Decision.Denial == lockout.Allowed
	if p.DryRun && allowed {
		verification.Ledger = verification.Ledger.AfterAcceptedLogin()
		verification.Findings.Login = oracle.LoginAccepted
		return &verification, nil
	}

	restores := slices.Contains(p.usersWithEarlierPassword, passwords.Username)
	if restores && verification.Refused() {
		w.noteEarlierPasswordRefused(ctx, user, fingerprint)
	}
	if restores && !verification.Accepted() && !p.Entry.Disabled {
		return nil, errEarlierPasswordUnverified(verification.Decision, verification.Findings, p.Entry.ServerURL, p.storeAsDisabledAdvice())
	}
	if !allowed {
		// The denial may also mean that a concurrent rotation replaced the password.
		err := usererror.LoginDenied(verification.Decision.Denial, "nothing was stored and no login was sent, because %s",
			w.denialText(p.Name, integration, verification.Decision, newPassword))
		if verification.Decision.Denial == lockout.DenyPasswordRefused {
			return nil, withSignerHint(err, p.Entry, newPassword)
		}
		return nil, err
	}

	if err := p.loginError(verification, passwords.Username, w.cache.SnapshotWithoutCheckResults(p.Name, p.Entry)); err != nil {
		if verification.Refused() {
			err = withSignerHint(err, p.Entry, newPassword)
		}
		return &verification, err
	}
	return &verification, nil
}

// attemptKind returns the AttemptKind for the write's password logins, which says whether they may send a refused or replaced password.
func (p plannedWrite) attemptKind() AttemptKind {
	switch {
	case p.RetryRefused && p.MayTryReplacedPassword:
		return confirmedRetry
	case p.RetryRefused:
		return writtenRetry
	case p.MayTryReplacedPassword:
		return confirmedLogin
	}
	return writtenLogin
}

// recordLoginAndScheduleCheck records that the stored password works, and schedules an immediate check to update the status. It is called
// when a write logged in with that password but was then rejected for another reason.
func (w *Writer) recordLoginAndScheduleCheck(ctx context.Context, name string, ledger lockout.Ledger) {
	snapshot, found := w.cache.Snapshot(name)
	if !found {
		return
	}

	now := clock.Now()
	err := w.store.SaveRecord(ctx, snapshot, ledger, account.RecordUpdate{
		At:     now,
		Kind:   account.EventCheck,
		Actor:  account.ActorEngine,
		Decide: func(s account.Snapshot) account.Record { return account.RecordAfterNonCheckLogin(s, now) },
	})
	if err != nil {
		w.vault.Logger().Error("failed to schedule a check", "integration", name, "error", err)
	}
}

// withOldDirectoryIfRemoved returns the entry with which to verify a write. If the write removes the directory, the result still has the old
// directory. Without it, the engine could log in to an account that the directory reports as locked.
func (w *Writer) withOldDirectoryIfRemoved(old, next store.IntegrationEntry) store.IntegrationEntry {
	if next.Directory == "" && old.Account() == next.Account() {
		next.Directory = old.Directory
	}
	return next
}
