package rotation

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file words the errors and warnings about the logins of a write.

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

// denialText explains why a write to the named integration may not log in to an account.
func (w *Writer) denialText(name string, i account.Integration, d lockout.Decision, newPassword bool) string {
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

// loginError returns an error unless Oracle accepted the login.
func loginError(verification account.Verification, policy account.Policy, serverURL string) error {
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
				usererror.SkipLoginHint, account.CouldNotAsk(f, serverURL))
	case oracle.LoginUnproved:
		return usererror.ThrottledIf(f.Cause.Throttled(), usererror.New(usererror.Unreachable, "nothing was stored: "+
			"%s "+usererror.SkipLoginHint, account.CouldNotAsk(f, serverURL)))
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
	if missing := account.MissingModules(f.Modules); missing != "" {
		warnings = append(warnings, "this pod has no REST resource for "+missing+": deselect the module, or set probes to a resource that the pod has")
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
