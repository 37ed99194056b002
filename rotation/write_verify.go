package rotation

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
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
	untried, untriedStandby account.Fingerprint
}

// RequireVerifications decides what must be verified before m.Entry replaces old, which is zero for a new integration. Callers may then
// leave out a login that cannot be sent, or add one that an operator asks for.
func (m *IntegrationChange) RequireVerifications(old store.IntegrationEntry) {
	next := m.Entry
	m.newProbes = !sameModules(next.Modules, old.Modules) || !maps.Equal(next.Probes, old.Probes)
	newEndpoint := next.ServerURL != old.ServerURL || next.CACert != old.CACert
	newRequests := newEndpoint || next.Username != old.Username || m.newProbes

	m.Verification = !next.NoPassword && (m.NewPassword || newRequests)
	m.StandbyVerification = next.Standby != nil && (m.NewStandby || newEndpoint) // for new probes alone, see probeStandby
	m.TokenVerification = next.Signer != "" && (next.Signer != old.Signer || newRequests)
}

// sameModules reports whether a and b contain the same modules in any order.
func sameModules(a, b []oracle.Module) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}

// verifyWrite sends the password logins that a write needs.
func (w *Writer) verifyWrite(ctx context.Context, req Write, old store.IntegrationEntry, m *IntegrationChange) (verifications, error) {
	if !m.Verification && !m.StandbyVerification {
		return verifications{}, nil
	}
	if err := w.checkNotReplaced(ctx, req, old, m); err != nil {
		return verifications{}, err
	}
	if !req.Verify {
		m.Warnings = append(m.Warnings, "stored without a login: the password is not verified until a check logs in with it")
		return w.untried(ctx, req, m)
	}
	ctx, cancel := w.jobs.LoginContext(ctx)
	defer cancel()
	var made verifications
	var err error
	if m.Verification {
		if made.current, err = w.verifyCurrent(ctx, req, old, m); err != nil {
			return verifications{}, err
		}
	}
	if m.StandbyVerification {
		if made.standby, err = w.verifyStandby(ctx, req, m, account.Subject{}); err != nil {
			return verifications{}, err
		}
	} else if m.newProbes && m.Entry.Standby != nil {
		made.standby, err = w.probeStandby(ctx, req, m)
	}
	return made, err
}

// untried returns the result of a write that sends no login.
func (w *Writer) untried(ctx context.Context, req Write, m *IntegrationChange) (made verifications, err error) {
	if m.NewPassword {
		made.untried, err = w.fingerprint(ctx, req, m.Entry.Account(), m.Entry.Password)
	}
	if m.NewStandby && err == nil {
		standby := m.Entry.Standby
		made.untriedStandby, err = w.fingerprint(ctx, req, account.IDOf(standby.Username, m.Entry.ServerURL), standby.Password)
	}
	return made, err
}

// ErrRefusedBefore is returned for an imported password that Oracle has refused.
var ErrRefusedBefore = usererror.New(usererror.LoginHeld, "nothing was stored and no login was sent, because Oracle refused this password before: "+
	"correct it, or, if it is right and the cause is repaired, send it once more with retry_refused=true (for the agent's import, add --retry-refused)")

func (w *Writer) verifyCurrent(ctx context.Context, req Write, old store.IntegrationEntry, m *IntegrationChange) (*account.Verification, error) {
	integration := w.cache.SnapshotWith(req.Name, w.withFormerDirectory(old, m.Entry)).Integration
	subject := account.Subject{}
	if stored := old.ToAccount(req.Name); !m.NewPassword && stored.Account() == integration.Account() {
		subject = stored.Subject() // the login uses the stored password, so record a refusal as that password's failure
	}
	verification, err := w.verifyAccount(ctx, req, m, integration, subject, m.Entry.PasswordsEntry)
	storedWorks := subject != (account.Subject{}) && verification != nil && verification.Accepted()
	if err != nil && storedWorks {
		w.checkSoon(ctx, req.Name, verification.Ledger)
	}
	return verification, err
}

func (w *Writer) verifyStandby(ctx context.Context, req Write, m *IntegrationChange, subject account.Subject) (*account.Verification, error) {
	standby, earlier := w.cache.SnapshotWith(req.Name, m.Entry).Standby, len(m.Warnings)
	verification, err := w.verifyAccount(ctx, req, m, standby.Integration, subject, *m.Entry.Standby)
	for i := earlier; i < len(m.Warnings); i++ {
		m.Warnings[i] = standbyPrefix + m.Warnings[i]
	}
	return verification, standbyError(err)
}

// probeStandby verifies an unchanged standby account for new modules or probes. What it finds is a warning, because applications do not
// use that account, and no schedule makes it current while it lacks something. The result is nil if no login was sent.
func (w *Writer) probeStandby(ctx context.Context, req Write, m *IntegrationChange) (*account.Verification, error) {
	var verification *account.Verification
	if s, _ := w.cache.Snapshot(req.Name); s.Standby != nil && !s.Standby.PasswordUnusable(time.Now()) {
		var err error
		if verification, err = w.verifyStandby(ctx, req, m, s.Standby.Integration.Subject()); !usererror.Is(err) {
			return verification, err
		}
	}
	problem := "it could not log in, so it is not verified for these modules"
	if verification != nil && verification.Accepted() {
		problem = "it has no privilege for " + account.MissingPrivileges(verification.Findings.Modules)
	}
	m.Warnings = append(m.Warnings, standbyPrefix+problem+"; for the next step, run `vault read MOUNT/status/"+req.Name+"`")
	return verification, nil
}

// askDirectory looks up the accounts that a write has not logged in with in their new directory, which may know an earlier expiry or a
// lock. If that fails, the next check asks again.
func (w *Writer) askDirectory(ctx context.Context, name string, entry store.IntegrationEntry, made verifications) {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	observe := func(s *account.Snapshot, verification *account.Verification) {
		if s == nil || verification != nil {
			return
		}
		if err := w.verifier.Observe(ctx, s.Integration.Account(), w.tokenChecker.attempt(*s)); err != nil {
			w.vault.Logger().Warn("the new directory of an integration could not be asked", "integration", name, "error", err)
		}
	}
	s := w.cache.SnapshotWith(name, entry)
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

// verifyAccount checks an account with one login. It returns an error if the write must be rejected.
func (w *Writer) verifyAccount(
	ctx context.Context, req Write, m *IntegrationChange, integration account.Integration, subject account.Subject, passwords store.PasswordsEntry,
) (*account.Verification, error) {
	var policy account.Policy
	fingerprint, err := w.fingerprint(ctx, req, integration.Account(), passwords.Password)
	if err != nil {
		return nil, err
	}
	if req.Import && !req.Retry && w.cache.LedgerOf(integration.Account()).RejectedSince(fingerprint, time.Time{}) {
		return nil, ErrRefusedBefore
	}
	verification, err := w.verifier.Verify(ctx, integration.Account(), account.ByPerson, func(context.Context) (Attempt, error) {
		stored, _ := w.cache.EntryOf(req.Name)
		policy, _ = w.cache.Policy(m.Entry.Policy)
		endpoint := w.cache.PodEndpoint(m.Entry) // allowed_hosts may have changed during the wait for the lock
		login := oracle.Login{Username: passwords.Username, Password: secret.New(passwords.Password)}
		return Attempt{
			Kind: req.attemptKind(), Subject: subject, IntegrationID: integration.ID, CredentialVersion: integration.CredentialVersion,
			Endpoint: endpoint, Fingerprint: fingerprint, Policy: policy,
			Login: func(ctx context.Context) oracle.Findings {
				return w.oracle.Survey(ctx, endpoint, login, integration.Plans())
			},
			Directory: integration.DirectoryID, Look: w.directories.Looker(integration), DryRun: req.DryRun,
		}, store.CheckIntegration(w.cache, req.Name, stored, m.Entry)
	})
	if err != nil {
		return nil, err
	}
	if verification.Decision.Denial != account.Allowed {
		// The denial may also mean that a concurrent rotation replaced the password.
		return nil, usererror.New(usererror.LoginHeld, "nothing was stored and no login was sent: %s",
			w.denied(req.Name, integration, verification.Decision, subject == account.Subject{}))
	}
	if req.DryRun {
		verification.Ledger, verification.Findings.Login = verification.Ledger.Accepted(), oracle.LoginAccepted
		return &verification, nil
	}
	if verification.Refused() && subject == (account.Subject{}) {
		w.noteRefusal(ctx, integration.Account(), passwords, fingerprint)
	}
	if err := refusal(verification, policy, m.Entry.ServerURL); err != nil {
		return &verification, err
	}
	if err := m.checkPrivileges("login", verification.Findings); err != nil {
		return &verification, err
	}
	m.Warnings = append(m.Warnings, moduleWarnings(verification.Findings)...)
	return &verification, nil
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
func (w *Writer) denied(name string, i account.Integration, d account.Decision, newPassword bool) string {
	owner, side := account.Owner{Kind: account.OwnerIntegration, Name: name}, account.SideCurrent
	stored, _ := w.cache.EntryOf(name)
	user := stored.Username
	if i.Rotation.Standby {
		side, user = account.SideStandby, ""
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
func (w *Writer) checkSoon(ctx context.Context, name string, ledger account.Ledger) {
	snapshot, found := w.cache.Snapshot(name)
	if !found {
		return
	}
	now := time.Now()
	err := w.store.SaveRecord(ctx, snapshot, ledger, account.Change{
		At: now, Kind: account.EventCheck, Actor: account.ActorEngine,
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
		hold := account.HoldOf(verification.Ledger, policy, time.Now())
		hold.Refused += verification.Ledger.ReaderFailures // Oracle counts those of applications too
		if until, lags := verification.Ledger.LagsUntil(policy, time.Now()); lags {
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

// checkPrivileges returns an error if a module answered 403 to a valid login or token, which proof names.
func (m *IntegrationChange) checkPrivileges(proof string, f oracle.Findings) error {
	forbidden := modulesWith(f, oracle.NoPrivilege)
	if len(forbidden) == 0 {
		return nil
	}
	var tried []string
	for _, finding := range f.Modules {
		tried = append(tried, string(finding.Module))
	}
	selection := "The engine tried modules=" + strings.Join(tried, ",")
	if m.ModulesAssumed {
		selection += ", which is only the default: if the user works with other modules, send those, as in modules=AP,AR"
	}
	text := fmt.Sprintf("nothing was stored: the %s works, but Oracle answers 403, so the user has no privilege for %s. %s",
		proof, account.MissingPrivileges(f.Modules), selection)
	if len(forbidden) == len(f.Modules) {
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
