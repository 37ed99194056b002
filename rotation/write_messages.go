package rotation

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/input"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// This file builds the errors and warnings about the logins of a write.

const standbyPrefix = "standby account: "

// withStandbyAccountPrefix prefixes a user error with "standby account".
func withStandbyAccountPrefix(err error) error {
	user, ok := errors.AsType[*usererror.Error](err)
	if !ok {
		return err
	}
	marked := *user
	marked.Text = standbyPrefix + user.Text
	return &marked
}

// userInError returns how an error names a user of a write to the entry old. A name that is not stored may be a misplaced password.
func userInError(old store.Entry, username string) string {
	if store.HasUser(old, username) {
		return username
	}
	return "the user"
}

// withoutNewUser returns Oracle's answer with a placeholder wherever it repeats a user name that the entry old does not have.
func withoutNewUser(answer oracle.Answer, old store.Entry, username string) oracle.Answer {
	if !store.HasUser(old, username) {
		answer.Detail = regexp.MustCompile("(?i)"+regexp.QuoteMeta(username)).ReplaceAllLiteralString(answer.Detail, input.Placeholder)
	}
	return answer
}

// denialText explains why a write to the named integration may not log in to an account.
func (w *Writer) denialText(name string, i account.Integration, d lockout.Decision, newPassword bool) string {
	owner := account.PasswordOwner{Kind: account.OwnerIntegration, Name: name}
	side := account.SideCurrent
	stored, _ := w.cache.EntryOf(name)
	user := stored.Username
	if i.Rotation.IsStandbyAccount {
		side = account.SideStandby
		user = ""
		if stored.Standby != nil {
			user = stored.Standby.Username
		}
	}

	if newPassword || !strings.EqualFold(user, i.Username) {
		return wording.NewPasswordDenialText(owner, d, side)
	}
	return wording.DenialTextFor(owner, d, side)
}

// loginError returns an error unless Oracle accepted the user's login. The snapshot is that of the entry to store.
func (p plannedWrite) loginError(verification account.Verification, username string, s account.Snapshot) error {
	verification.Findings.Cause = withoutNewUser(verification.Findings.Cause, p.old, username)

	serverURL := s.Integration.ServerURL
	f := verification.Findings
	switch f.Login {
	case oracle.LoginAccepted:
	case oracle.LoginRefused:
		return errRejected(verification, s)
	case oracle.LoginUnanswered:
		return usererror.New(usererror.LoginUnanswered,
			"nothing was stored, because %s Oracle may have received the login, so "+
				"it counts against operator_login_budget. "+usererror.SkipLoginHint, wording.PodUnreachableMessage(f, serverURL))
	case oracle.LoginUnproved:
		return usererror.ThrottledIf(f.Cause.Throttled(), usererror.New(usererror.Unreachable, "nothing was stored, because %s "+
			usererror.SkipLoginHint, wording.PodUnreachableMessage(f, serverURL)))
	}

	return nil
}

// errRejected returns the error for a login that Oracle has rejected. It guesses the cause only if nothing shows one.
func errRejected(verification account.Verification, s account.Snapshot) error {
	now := clock.Now()
	policy := s.Policy
	ledger := verification.Ledger
	risk := fmt.Sprintf("about five failed logins lock it (%d so far)", ledger.FailedLogins())
	quote := wording.Quote(verification.Findings.Cause.Detail)

	cause := wording.Paragraph(quote, wording.ObservedRefusalCauseText(ledger))
	step := "Check the account in Fusion before you try again, because " + risk
	switch until, lags := ledger.ActiveUnlockDelayEnd(policy.Limits, now); {
	case lags:
		cause = wording.Paragraph(quote, "After a recent unlock, Oracle may reject the right password until "+clock.Stamp(until)+".")
		step = "If the password is right, store it with verify_connection=false, which sends no login. Be careful with the account, because " + risk
	case s.NearPasswordLoginsEnd(now) && !ledger.ShowsProblem():
		ended := wording.DeadlineAdvice
		if s.Token != nil {
			ended = "Oracle may also have ended password logins."
		}
		cause = wording.Paragraph(quote, "The password may be wrong.", ended)
	case quote != "" || ledger.ShowsLockedOrInactive():
		step += ". After an unlock, wait an hour"
	case cause == "":
		cause = "The user name or password is probably wrong."
	}
	return usererror.New(usererror.LoginRefused, "nothing was stored, because Oracle rejected the login (HTTP 401). %s %s", cause, step)
}

// withSignerHint adds advice to the error about a rejected password if the entry has a signer: the integration can use tokens without a
// password. Otherwise it returns err unchanged.
func withSignerHint(err error, entry store.IntegrationEntry, newPassword bool) error {
	user, ok := errors.AsType[*usererror.Error](err)
	if !ok || entry.Signer == "" {
		return err
	}

	hinted := *user
	if newPassword {
		hinted.Text += ". With a signer, you can leave out the password"
	} else {
		hinted.Text += ". If applications read only tokens, retire the stored password first"
	}
	return &hinted
}

// errNoPrivilege returns the error for modules that answered 403 although Oracle accepted the credential. The argument proof is the
// message's word for that credential: "login" or "token".
func errNoPrivilege(proof string, f oracle.SurveyResult, modulesAssumed bool) error {
	text := wording.MissingPrivilegesAdvice(f.Modules)
	switch {
	case modulesAssumed:
		text = wording.Paragraph(wording.ForbiddenModulesText(f.Modules)+".", wording.QuoteForbidden(f.Modules),
			"GL is only the default, so name the user's modules, as in modules=AP,AR or modules=none.", wording.FileTransferAdvice)
	case len(modulesWith(f, oracle.NoPrivilege)) == len(f.Modules):
		text = wording.Paragraph(text+".", wording.LocationAdvice, wording.FileTransferAdvice)
	}
	return usererror.New(usererror.NoPrivilege, "nothing was stored. The %s works, but Oracle returns 403 for %s", proof, text)
}

func modulesWith(f oracle.SurveyResult, result oracle.ModuleResult) []string {
	var names []string
	for _, finding := range f.Modules {
		if finding.Result == result {
			names = append(names, string(finding.Module))
		}
	}
	return names
}

func moduleWarnings(f oracle.SurveyResult) []string {
	var warnings []string
	if len(modulesWith(f, oracle.NoPrivilege)) > 0 {
		warnings = append(warnings, "the login works, but Oracle returns 403 for "+wording.MissingPrivilegesAdvice(f.Modules))
	}
	if missing := wording.NotFoundModulesText(f.Modules); missing != "" {
		warnings = append(warnings, "this pod has no REST resource for "+missing+": deselect the module, or set probes to a resource that the pod has")
	}
	if names := modulesWith(f, oracle.Empty); len(names) > 0 {
		warnings = append(warnings, fmt.Sprintf("%s returned no row: if applications lack data, give the "+
			"user data access in Fusion", strings.Join(names, ", ")))
	}
	if text := wording.ModuleErrorsAdvice(f.Modules); text != "" {
		warnings = append(warnings, text)
	}

	return warnings
}
