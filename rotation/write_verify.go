package rotation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// verifications holds the results of a write's logins. A field is nil if its login was skipped.
type verifications struct {
	current, standby *account.Verification
	token            *tokenVerification
	// untried and untriedStandby identify new passwords that are stored without a login.
	untried, untriedStandby lockout.Fingerprint
	warnings                []string
}

// verifyPasswords carries out the plan for the passwords, and adds the results to made.
func (w *Writer) verifyPasswords(ctx context.Context, p plannedWrite, made *verifications) error {
	if p.plan.Current == LoginDeferred || p.plan.Standby == LoginDeferred {
		return w.deferLogins(ctx, p, made)
	}
	if p.plan.Current != LoginRequired && p.plan.Standby != LoginRequired {
		return nil
	}

	ctx, cancel := w.jobs.LoginContext(ctx)
	defer cancel()

	if p.plan.Current == LoginRequired {
		if err := w.verifyCurrent(ctx, p, made); err != nil {
			return err
		}
	}

	switch p.plan.Standby {
	case LoginRequired:
		return w.verifyStandby(ctx, p, lockout.Subject{}, made)
	case LoginOptional:
		return w.probeStandby(ctx, p, made)
	default:
		return nil
	}
}

// deferLogins notes the new passwords of a write that sends no login.
func (w *Writer) deferLogins(ctx context.Context, p plannedWrite, made *verifications) (err error) {
	made.warnings = append(made.warnings, "stored without a login: the password is not verified until a check logs in with it")
	if p.NewPassword {
		made.untried, err = w.fingerprint(ctx, p.Write, p.Entry.Account(), p.Entry.Password)
	}
	if p.NewStandby && err == nil {
		standby := p.Entry.Standby
		made.untriedStandby, err = w.fingerprint(ctx, p.Write, account.IDOf(standby.Username, p.Entry.ServerURL), standby.Password)
	}
	return err
}

// fingerprint returns the fingerprint of a password in a write. A dry run does not create the mount's key for fingerprints.
func (w *Writer) fingerprint(ctx context.Context, req Write, user account.ID, password secret.Stored) (lockout.Fingerprint, error) {
	if req.DryRun {
		if found, err := w.store.HasFingerprints(ctx); !found {
			return "", err
		}
	}
	return w.store.Fingerprint(ctx, user, password.Value)
}

// ErrRefusedBefore is returned for an imported password that Oracle has refused.
var ErrRefusedBefore = usererror.New(usererror.LoginHeld, "nothing was stored and no login was sent, because Oracle refused this password before: "+
	"correct it, or, if it is right and the cause is repaired, send it once more with retry_refused=true (for the agent's import, add --retry-refused)")

// verifyCurrent logs in as the account that applications use.
func (w *Writer) verifyCurrent(ctx context.Context, p plannedWrite, made *verifications) (err error) {
	integration := w.cache.SnapshotWith(p.Name, w.withFormerDirectory(p.old, p.Entry)).Integration
	subject := lockout.Subject{}
	if stored := p.old.ToAccount(p.Name); !p.NewPassword && stored.Account() == integration.Account() {
		subject = stored.Subject() // the login uses the stored password, so record a refusal as that password's failure
	}

	made.current, err = w.verifyAccount(ctx, p, integration, subject, p.Entry.PasswordsEntry)
	if err != nil {
		if storedWorks := subject != (lockout.Subject{}) && made.current != nil && made.current.Accepted(); storedWorks {
			w.checkSoon(ctx, p.Name, made.current.Ledger)
		}
		return err
	}

	made.warnings = append(made.warnings, moduleWarnings(made.current.Findings)...)
	return nil
}

// verifyStandby logs in as the standby account. A refusal is recorded as a failure of subject, unless that is zero.
func (w *Writer) verifyStandby(ctx context.Context, p plannedWrite, subject lockout.Subject, made *verifications) (err error) {
	standby := w.cache.SnapshotWith(p.Name, p.Entry).Standby
	made.standby, err = w.verifyAccount(ctx, p, standby.Integration, subject, *p.Entry.Standby)
	if err != nil {
		return standbyError(err)
	}
	for _, warning := range moduleWarnings(made.standby.Findings) {
		made.warnings = append(made.warnings, standbyPrefix+warning)
	}
	return nil
}

// probeStandby verifies an unchanged standby account for new modules or probes, and turns a failure into a warning. It reads the standby's
// state again, because a check may have found the password refused while the current account logged in.
func (w *Writer) probeStandby(ctx context.Context, p plannedWrite, made *verifications) error {
	if s, _ := w.cache.Snapshot(p.Name); s.Standby != nil && !s.Standby.PasswordUnusable(time.Now()) {
		if err := w.verifyStandby(ctx, p, s.Standby.Integration.Subject(), made); !usererror.Is(err) {
			return err
		}
	}

	problem := "it could not log in, so it is not verified for these modules"
	if made.standby != nil && made.standby.Accepted() {
		problem = "it has no privilege for " + account.MissingPrivileges(made.standby.Findings.Modules)
	}

	made.warnings = append(made.warnings, standbyPrefix+problem+"; for the next step, run `vault read MOUNT/status/"+p.Name+"`")
	return nil
}

// askDirectory looks up the accounts that a write has not logged in with in their new directory, which may know an earlier expiry or a
// lock. If that fails, the next check asks again.
func (w *Writer) askDirectory(ctx context.Context, p plannedWrite, made verifications) {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()

	observe := func(s *account.Snapshot, verification *account.Verification) {
		if s == nil || verification != nil {
			return
		}
		if err := w.verifier.Observe(ctx, s.Integration.Account(), w.tokenChecker.attempt(*s)); err != nil {
			w.vault.Logger().Warn("the new directory of an integration could not be asked", "integration", p.Name, "error", err)
		}
	}

	s := w.cache.SnapshotWith(p.Name, p.Entry)
	observe(&s, made.current)
	observe(s.Standby, made.standby)
}

const standbyPrefix = "standby account: "

// standbyError prefixes a user error with "standby account".
func standbyError(err error) error {
	var user *usererror.Error
	if !errors.As(err, &user) {
		return err
	}
	marked := *user
	marked.Text = standbyPrefix + user.Text
	return &marked
}

// verifyAccount checks an account with one login. It returns an error if the write must be rejected. The verification is nil if the login
// was not allowed.
func (w *Writer) verifyAccount(
	ctx context.Context, p plannedWrite, integration account.Integration, subject lockout.Subject, passwords store.PasswordsEntry,
) (*account.Verification, error) {
	var policy account.Policy
	fingerprint, err := w.fingerprint(ctx, p.Write, integration.Account(), passwords.Password)
	if err != nil {
		return nil, err
	}
	if p.Import && !p.Retry && w.cache.LedgerOf(integration.Account()).RejectedSince(fingerprint, time.Time{}) {
		return nil, ErrRefusedBefore
	}

	verification, err := w.verifier.Verify(ctx, integration.Account(), lockout.ByPerson, func(context.Context) (Attempt, error) {
		stored, _ := w.cache.EntryOf(p.Name)
		policy, _ = w.cache.Policy(p.Entry.Policy)
		endpoint := w.cache.PodEndpoint(p.Entry) // allowed_hosts may have changed during the wait for the lock
		login := oracle.Login{Username: passwords.Username, Password: passwords.Password.Value}

		return Attempt{
			Kind:              p.attemptKind(),
			Subject:           subject,
			IntegrationID:     integration.ID,
			CredentialVersion: integration.CredentialVersion,
			Endpoint:          endpoint,
			Fingerprint:       fingerprint,
			Policy:            policy,
			Login: func(ctx context.Context) oracle.Findings {
				return w.oracle.Survey(ctx, endpoint, login, integration.Plans())
			},
			Directory: integration.DirectoryID,
			Look:      w.directories.Looker(integration),
			DryRun:    p.DryRun,
		}, store.CheckIntegration(w.cache, p.Name, stored, p.Entry)
	})
	if err != nil {
		return nil, err
	}
	if verification.Decision.Denial != lockout.Allowed {
		// The denial may also mean that a concurrent rotation replaced the password.
		return nil, usererror.New(usererror.LoginHeld, "nothing was stored and no login was sent: %s",
			w.denied(p.Name, integration, verification.Decision, subject == lockout.Subject{}))
	}

	if p.DryRun {
		verification.Ledger = verification.Ledger.Accepted()
		verification.Findings.Login = oracle.LoginAccepted
		return &verification, nil
	}

	if verification.Refused() && subject == (lockout.Subject{}) {
		w.noteRefusal(ctx, p.old, passwords, integration.ServerURL, fingerprint)
	}
	if err := refusal(verification, policy, p.Entry.ServerURL); err != nil {
		return &verification, err
	}

	// A module that the account had before must not keep its valid password from being stored.
	isNew := func(module string) bool { return !p.hadModule(integration.Account(), module) }
	if slices.ContainsFunc(modulesWith(verification.Findings, oracle.NoPrivilege), isNew) {
		return &verification, errNoPrivilege("login", verification.Findings, p.ModulesAssumed)
	}
	return &verification, nil
}

// hadModule reports whether the stored integration checks the module for this account, and with the same probe as the written one.
func (p plannedWrite) hadModule(user account.ID, module string) bool {
	sameProbe := p.old.Probes[module] == p.Entry.Probes[module]
	return sameProbe && slices.Contains(p.old.Modules, oracle.Module(module)) && slices.Contains(p.old.Accounts(), user)
}

// attemptKind returns the kind of the password logins of a write to an integration.
func (req Write) attemptKind() AttemptKind {
	switch {
	case req.Retry && req.HasCAS:
		return confirmedRetry
	case req.Retry:
		return writtenRetry
	case req.HasCAS:
		return confirmedLogin
	}
	return writtenLogin
}

// denied explains why a write to the named integration may not log in to an account.
func (w *Writer) denied(name string, i account.Integration, d lockout.Decision, newPassword bool) string {
	owner := account.Owner{Kind: account.OwnerIntegration, Name: name}
	side := account.SideCurrent
	stored, _ := w.cache.EntryOf(name)
	user := stored.Username
	if i.Rotation.Standby {
		side = account.SideStandby
		user = ""
		if stored.Standby != nil {
			user = stored.Standby.Username
		}
	}

	if newPassword || !strings.EqualFold(user, i.Username) {
		return owner.DeniedNew(d, side)
	}
	return owner.Denied(d, side)
}

// checkSoon records that the stored password works, and schedules an immediate check to update the status. It is called when a write
// logged in with that password but was then rejected for another reason.
func (w *Writer) checkSoon(ctx context.Context, name string, ledger lockout.Ledger) {
	snapshot, found := w.cache.Snapshot(name)
	if !found {
		return
	}

	now := time.Now()
	err := w.store.SaveRecord(ctx, snapshot, ledger, account.Change{
		At:     now,
		Kind:   account.EventCheck,
		Actor:  account.ActorEngine,
		Decide: func(s account.Snapshot) account.Record { return account.AcceptedElsewhere(s, now) },
	})
	if err != nil {
		w.vault.Logger().Error("a check could not be made due", "integration", name, "error", err)
	}
}

// withFormerDirectory returns the entry with which to verify a write. If the write removes the directory, the result still has the old
// directory. Without it, the engine could log in to an account that the directory reports as locked.
func (w *Writer) withFormerDirectory(old, next store.IntegrationEntry) store.IntegrationEntry {
	if next.Directory == "" && old.Account() == next.Account() {
		next.Directory = old.Directory
	}
	return next
}

// refusal returns an error unless Oracle accepted the login.
func refusal(verification account.Verification, policy account.Policy, serverURL string) error {
	f := verification.Findings
	switch f.Login {
	case oracle.LoginAccepted:
	case oracle.LoginRefused:
		hold := lockout.HoldOf(verification.Ledger, policy.Limits, time.Now())
		hold.Refused += verification.Ledger.ReaderFailures // Oracle counts those of applications too
		if until, lags := verification.Ledger.LagsUntil(policy.Limits, time.Now()); lags {
			return usererror.New(usererror.LoginRefused,
				"nothing was stored, because Oracle refused this user name and password (HTTP 401). "+
					"They may be right, because the account may have been unlocked recently and Oracle's API may refuse it until %s; "+
					"%s in a row now: if the password is right, store it with verify_connection=false, "+
					"and the engine verifies it later", clock.Stamp(until), refusedLogins(hold.Refused))
		}

		if words := account.DirectoryText(verification.Ledger); words != "" {
			return usererror.New(usererror.LoginRefused, "nothing was stored, "+
				"because Oracle refused this user name and password (HTTP 401):%s %s in a row now", words, refusedLogins(hold.Refused))
		}

		return usererror.New(usererror.LoginRefused,
			"nothing was stored, because Oracle refused this user name and password (HTTP 401) and gave no reason: "+
				"they may be wrong, the account may be locked, expired or disabled, or a sign-on policy may ask for a second factor; "+
				"%s in a row now, and Oracle locks an account after about five: look at the account in Fusion before you try again, "+
				"and wait for an hour after an unlock", refusedLogins(hold.Refused))
	case oracle.LoginUnanswered:
		return usererror.New(usererror.LoginUnanswered,
			"nothing was stored: %s Oracle may have received the login, so it counts against operator_login_budget. "+
				"To store it anyway, send verify_connection=false.", account.CouldNotAsk(f, serverURL))
	case oracle.LoginUnproved:
		return usererror.ThrottledIf(f.Cause.Throttled(), usererror.New(usererror.Unreachable, "nothing was stored: "+
			"%s To store it anyway, send verify_connection=false.", account.CouldNotAsk(f, serverURL)))
	}

	return nil
}

// errNoPrivilege returns the error for modules that answered 403 to a valid login or token, which proof names.
func errNoPrivilege(proof string, f oracle.Findings, modulesAssumed bool) error {
	var tried []string
	for _, finding := range f.Modules {
		tried = append(tried, string(finding.Module))
	}

	selection := "The engine tried modules=" + strings.Join(tried, ",")
	if modulesAssumed {
		selection += ", which is only the default: if the user works with other modules, send those, as in modules=AP,AR"
	}

	text := fmt.Sprintf("nothing was stored: the %s works, but Oracle answers 403, so the user has no privilege for %s. %s",
		proof, account.MissingPrivileges(f.Modules), selection)
	if len(modulesWith(f, oracle.NoPrivilege)) == len(f.Modules) {
		text += ". " + account.LocationAdvice + " " + account.FileTransferAdvice
	}
	return usererror.New(usererror.NoPrivilege, "%s", text)
}

func refusedLogins(n int) string {
	if n == 1 {
		return "that is 1 failed login"
	}
	return fmt.Sprintf("those are %d failed logins", n)
}

func modulesWith(f oracle.Findings, result oracle.ModuleResult) []string {
	var names []string
	for _, finding := range f.Modules {
		if finding.Result == result {
			names = append(names, string(finding.Module))
		}
	}
	return names
}

func moduleWarnings(f oracle.Findings) []string {
	var warnings []string
	if len(modulesWith(f, oracle.NoPrivilege)) > 0 {
		warnings = append(warnings, "the login works, but Oracle answers 403, so the user has no privilege for "+account.MissingPrivileges(f.Modules))
	}
	if names := modulesWith(f, oracle.Missing); len(names) > 0 {
		warnings = append(warnings, fmt.Sprintf("this pod has no REST resource for %s: "+
			"deselect the module, or set probes to a resource that the pod has", strings.Join(names, ", ")))
	}
	if names := modulesWith(f, oracle.Empty); len(names) > 0 {
		warnings = append(warnings, fmt.Sprintf("%s returned no row: "+
			"if applications miss data, give the user data access in Fusion", strings.Join(names, ", ")))
	}
	if text := account.ModuleErrors(f.Modules); text != "" {
		warnings = append(warnings, text)
	}

	return warnings
}
