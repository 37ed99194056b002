package wording_test

import (
	"strings"
	"testing"
	"time"
	"unicode"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// A messageCase describes an account, the phrases that its advice must contain, and one that it must not.
type messageCase struct {
	changes []accounttest.Change
	says    []string
	not     string
}

// adviceText returns all of a verdict's advice as one text, with the action in angle brackets, and checks the form of its parts.
func adviceText(t *testing.T, v wording.ExplainedVerdict) string {
	t.Helper()
	checkAdvice(t, v)
	return strings.Join(append([]string{v.Message, "<" + v.RepairCommand + ">"}, v.Warnings...), " ")
}

func checkMessages(t *testing.T, tests map[string]messageCase) {
	t.Helper()
	for name, tt := range tests {
		s := accounttest.Snapshot()
		for _, alter := range tt.changes {
			alter(&s)
		}

		got := adviceText(t, wording.Explain(s.WithMount("erp"), accounttest.Start.Add(accounttest.Shortly)))
		for _, says := range tt.says {
			if !strings.Contains(got, says) {
				t.Errorf("%s: %q does not say %q", name, got, says)
			}
		}
		if tt.not != "" && strings.Contains(got, tt.not) {
			t.Errorf("%s: %q says %q", name, got, tt.not)
		}
	}
}

// Each message names the operator's next step, which depends on what the directory reports.
func TestMessagesNameNextStep(t *testing.T) {
	t.Parallel()
	never := accounttest.WithLogin(account.LoginNever)
	lockedBy := func(why oracle.LockReason) accounttest.Change {
		return accounttest.WithView(accounttest.With(accounttest.LockedView(), func(v *oracle.UserStatus) {
			v.LockReason, v.LockedSince = why, accounttest.Start.Add(time.Minute)
		}))
	}

	checkMessages(t, map[string]messageCase{
		"locked after failed logins": {
			[]accounttest.Change{accounttest.WithRefusals(2), lockedBy(oracle.LockedByPassword)},
			[]string{
				"Applications cannot log in. API_GL is locked after failed logins (2 by the engine)",
				"unlock", "for 1h after an unlock", "<vault write -f erp/check/gl>",
			},
			"",
		},
		"locked, none of ours": {[]accounttest.Change{lockedBy(oracle.LockedByPassword)}, []string{"after failed logins. Stop"}, "by the engine)"},
		"locked by an administrator": {
			[]accounttest.Change{lockedBy(oracle.LockedByAdministrator)},
			[]string{"by an administrator. Stop all applications", "find out why"},
			"wrong password",
		},
		"locked, and paused": {
			[]accounttest.Change{lockedBy(oracle.LockedByPassword), accounttest.WithPause(account.Day)}, []string{"checks are paused"}, "",
		},
		"no end of an administrator's lock": {
			[]accounttest.Change{accounttest.WithView(accounttest.With(accounttest.LockEndingAfter(account.Day), func(v *oracle.UserStatus) {
				v.LockReason = oracle.LockedByAdministrator
			}))},
			[]string{"by an administrator"},
			"the lock ends",
		},
		"locked by a reset": {[]accounttest.Change{lockedBy(oracle.LockedByReset)}, []string{"(failed_reset)"}, "failed logins"},
		"inactive": {
			[]accounttest.Change{accounttest.WithView(accounttest.Uncounted(oracle.No))}, []string{"inactive", "activate or unlock"}, "",
		},
		"must change": {
			[]accounttest.Change{accounttest.WithView(accounttest.MustChangeView)},
			[]string{"must change the password", "<" + changePassword + ">"},
			"",
		},
		"expired": {[]accounttest.Change{accounttest.WithView(accounttest.ExpiredView)}, []string{"has expired", "<" + changePassword + ">"}, ""},
		"unlocked": {
			[]accounttest.Change{
				accounttest.WithRefusals(1), accounttest.WithView(accounttest.LockedView()), accounttest.WithView(accounttest.Counted(0)),
			},
			[]string{"2026-03-02T09:00:00Z", "reconcile/gl action=release"},
			"",
		},
		"no such user": {
			[]accounttest.Change{accounttest.WithRefusals(1), accounttest.WithView(accounttest.NoUserView)},
			[]string{"does not know the user API_GL", "replace_user=true"},
			"",
		},
		"set elsewhere": {
			[]accounttest.Change{accounttest.WithRefusals(1), accounttest.WithView(accounttest.PasswordSetAt(time.Hour))},
			[]string{"set another password for API_GL on 2026-03-02T07:00:00Z", "<" + changePassword + ">"},
			"",
		},
		"refused": {
			[]accounttest.Change{accounttest.WithRefusals(1)},
			[]string{"a locked or disabled account", "a second factor (MFA)", "<" + changePassword + ">", "action=release`"},
			"The likely cause",
		},
		"refused, and not counted": {
			[]accounttest.Change{accounttest.WithRefusals(1), accounttest.WithView(accounttest.Counted(0))},
			[]string{"the directory counted no failed login. The likely cause is an outage, location-based access"},
			"",
		},
		"wrong password": {
			[]accounttest.Change{accounttest.WithRefusals(1), accounttest.WithView(accounttest.Counted(1))},
			[]string{"so the password is probably wrong", "action=adopt password=-)>", "a second factor (MFA)", "action=release`"},
			"",
		},
		"wrong password, spent": {
			[]accounttest.Change{accounttest.WithRefusals(2), accounttest.WithView(accounttest.Counted(2))},
			[]string{"action=adopt password=-)>", "action=release`"},
			"",
		},
		"refused past its age": {
			[]accounttest.Change{accounttest.WithRefusals(2), aged},
			[]string{"whose password probably expired", "`vault write erp/reconcile/gl action=release`"},
			"",
		},
		"the standby, past its age": {
			[]accounttest.Change{accounttest.WithRefusals(2), aged, asStandby},
			[]string{
				"`vault write erp/reconcile/gl account=standby action=release`",
				"erp/integrations/gl standby_password=-)>",
			},
			"",
		},
		"somebody else's failures": {
			[]accounttest.Change{accounttest.WithForeign(1), accounttest.WithView(accounttest.Counted(1))},
			[]string{
				"rejected 1 login of API_GL that the engine did not send",
				"Find and fix the application",
			},
			"left before",
		},
		"one more would lock": {
			[]accounttest.Change{accounttest.WithForeign(4), accounttest.WithView(accounttest.Counted(4))},
			[]string{"The engine has stopped logging in", "remove it from the integration"},
			"Oracle rejected",
		},
		"one more, by a lost login": {
			[]accounttest.Change{accounttest.WithView(accounttest.Counted(3)), accounttest.UnderWay(accounttest.Shortly - time.Minute)},
			[]string{"The engine has stopped logging in", "sign in once with the right password"},
			"Oracle rejected",
		},
		"many of somebody else's": {[]accounttest.Change{accounttest.WithForeign(3)}, []string{"rejected 3 logins"}, "One more failed login"},
		"active again, budget spent": {
			[]accounttest.Change{
				accounttest.WithRefusals(2), accounttest.WithView(accounttest.Uncounted(oracle.No)),
				accounttest.WithView(accounttest.Uncounted(oracle.Yes)),
			},
			[]string{"action=release"},
			"next login is on",
		},
		"never verified": {[]accounttest.Change{never}, []string{"the next scheduled check", "<vault write -f erp/check/gl>"}, ""},
		"never verified, held": {
			[]accounttest.Change{accounttest.WithRefusals(1), never, accounttest.WithDirectory, refusalsOfOtherPassword},
			[]string{"The engine logs in after 2026-03-03T07:00:00Z", "<vault write erp/reconcile/gl action=release>"},
			"",
		},
		"never verified, spent": {
			[]accounttest.Change{accounttest.WithRefusals(2), never, accounttest.WithDirectory, refusalsOfOtherPassword},
			[]string{"reconcile/gl action=release"},
			"scheduled",
		},
		"not reached, and spent": {
			[]accounttest.Change{
				accounttest.WithRefusals(2), never, refusalsOfOtherPassword, accounttest.WithFailures(3, account.ReasonTimeout),
			},
			[]string{"did not respond in time", "<vault write erp/reconcile/gl action=release>"},
			"",
		},
		"not reached, and held": {
			[]accounttest.Change{
				accounttest.WithRefusals(1), never, refusalsOfOtherPassword, accounttest.WithFailures(3, account.ReasonTimeout),
			},
			[]string{"did not respond in time"},
			"action=release",
		},
		"not reached, last attempt": {
			[]accounttest.Change{
				accounttest.WithFailures(3, account.ReasonTimeout), accounttest.WithView(accounttest.Counted(4)),
			},
			[]string{"did not respond in time", "One more failed login locks the account", "sign in once with the right password"},
			"",
		},
		"limited, last attempt": {
			[]accounttest.Change{
				accounttest.WithModules(oracle.Accessible, oracle.NoPrivilege), accounttest.WithView(accounttest.Counted(4)),
			},
			[]string{"has no privilege", "One more failed login locks the account"},
			"",
		},
		"never verified, last attempt": {
			[]accounttest.Change{never, accounttest.WithView(accounttest.Counted(4))},
			[]string{"One more failed login locks the account", "remove it from the integration"},
			"scheduled",
		},
		"never verified, no such user": {
			[]accounttest.Change{accounttest.WithRefusals(1), never, accounttest.WithView(accounttest.NoUserView), refusalsOfOtherPassword},
			[]string{"does not know the user API_GL", "replace_user=true"},
			"scheduled",
		},
	})
}

// aged makes the password older than the policy allows.
func aged(s *account.Snapshot) { s.Policy.PasswordMaxAge = time.Minute }

// asStandby makes the account the standby of a pair.
func asStandby(s *account.Snapshot) { s.Integration.Rotation.IsStandbyAccount = true }

// refusalsOfOtherPassword attributes all charges to a password that was never stored.
func refusalsOfOtherPassword(s *account.Snapshot) {
	for i := range s.Ledger.Charges {
		s.Ledger.Charges[i].Subject = lockout.Subject{}
	}
}

func TestDeniedAddressesTheAccount(t *testing.T) {
	t.Parallel()
	d := lockout.Decision{Denial: lockout.DenyRefusedInARow}
	gl, scim := account.PasswordOwner{Kind: account.OwnerIntegration, Name: "gl"}, account.PasswordOwner{Kind: account.OwnerDirectory, Name: "scim"}
	for want, got := range map[string]string{
		"MOUNT/reconcile/gl account=standby action=release": wording.DenialTextFor(gl, d, account.SideStandby),
		"MOUNT/directories/scim/reconcile action=release":   wording.DenialTextFor(scim, d, account.SideCurrent),
		"`vault read MOUNT/status/gl`":                      wording.DenialTextFor(gl, d, ""),
		"verify_connection=false":                           wording.NewPasswordDenialText(gl, d, account.SideCurrent),
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%q lacks %q", got, want)
		}
	}
}

// Every denial has a message that names a remedy.
func TestDenialText(t *testing.T) {
	t.Parallel()
	until := accounttest.Start.Add(time.Hour)
	for denial, says := range map[lockout.Denial]string{
		lockout.DenyInFlight:           "until 2026-03-02T07:00:00Z",
		lockout.DenyHeld:               "release the hold or store another password",
		lockout.DenyHeldForPerson:      "`vault write MOUNT/reconcile/gl action=release`",
		lockout.DenyOperatorBudget:     "try again after 2026-03-02T07:00:00Z",
		lockout.DenyUnansweredTooOften: "action=release",
		lockout.DenyPasswordRefused:    "`vault read MOUNT/status/gl`",
		lockout.DenyLocked:             "`vault read MOUNT/status/gl`",
		lockout.DenyLastAttempt:        "`vault patch MOUNT/integrations/gl directory=null`",
		lockout.DenyAccountUnable:      "`vault read MOUNT/status/gl`",
		lockout.DenyUnlockedWaiting:    "unlock_delay",
		lockout.DenyRefusedInARow:      "`vault write MOUNT/reconcile/gl action=release count_reset=true`",
		lockout.DenyPasswordReplaced:   "a rotation replaced this password on 2026-03-02T07:00:00Z",
	} {
		decision := lockout.Decision{Denial: denial, Until: until, PasswordReplacedAt: until}
		if got := wording.DenialTextFor((account.PasswordOwner{Kind: account.OwnerIntegration, Name: "gl"}),
			decision, account.SideCurrent); !strings.Contains(got, says) {
			t.Errorf("%s: %q", denial, got)
		}
		if got := wording.DenialText(decision); strings.Contains(got, "MOUNT") {
			t.Errorf("%s: the text for storage has a command: %q", denial, got)
		}
	}

	if got := wording.DenialText(lockout.Decision{}); got != "" {
		t.Errorf("allowed: %q", got)
	}
}

// withRotation modifies the rotation status.
func withRotation(alter func(*account.RotationStatus)) accounttest.Change {
	return func(s *account.Snapshot) { alter(&s.Integration.Rotation) }
}

// stoppedBy returns the changes for an integration whose rotations stopped after ten failures with the given cause.
func stoppedBy(why account.RotationFailure, detail string) []accounttest.Change {
	return []accounttest.Change{
		accounttest.WithDirectory, accounttest.RotatesMonthly, accounttest.AfterTenFailures,
		withRotation(func(r *account.RotationStatus) { r.Error, r.Detail = why, detail }),
	}
}

func standbyHasPrevious(s *account.Snapshot) {
	s.Standby.Integration.Rotation.HasPreviousPassword = true
}

func TestRotationMessages(t *testing.T) {
	t.Parallel()
	unresolved, unverified := accounttest.InPhase(account.PhaseUnresolved), accounttest.InPhase(account.PhaseUnverified)
	previous := withRotation(func(r *account.RotationStatus) { r.HasPreviousPassword = true })
	kept := withRotation(func(r *account.RotationStatus) { r.Candidates = 1 })
	served := withRotation(func(r *account.RotationStatus) { r.NewPasswordServed = true })
	refusedOnce := withRotation(func(r *account.RotationStatus) {
		r.NewPasswordRefusals, r.NewPasswordRefusedAt = 1, accounttest.Start.Add(150*time.Minute)
	})

	refused := accounttest.WithLogin(account.LoginRefused)
	unlockedNow := accounttest.WithLedger(lockout.Ledger{UnblockedAt: accounttest.Start.Add(170 * time.Minute)})
	standbyLocked := accounttest.BesideStandby(accounttest.WithView(accounttest.LockedView()))
	missedItsWindow := func(s *account.Snapshot) {
		s.Integration.Rotation.Retry.Stopped = false
		s.Record.ReportedState.Reason = account.ReasonRotationStopped
	}
	checkMessages(t, map[string]messageCase{
		"not settled": {
			[]accounttest.Change{unresolved},
			[]string{
				"password of API_GL is valid after a rotation",
				"Neither the new nor the previous password works",
				"erp/reconcile/gl action=use_pending`", "use_current", "action=adopt password=-)>",
			},
			"use_previous",
		},
		"not settled, and one before that": {
			[]accounttest.Change{unresolved, previous},
			[]string{"action=use_previous"},
			"",
		},
		"not settled, the budget is spent": {
			[]accounttest.Change{unresolved, accounttest.WithRefusals(2)}, []string{"login_failure_budget allows no further login"}, "Neither",
		},
		"not settled, spent without a 401": {
			[]accounttest.Change{unresolved, accounttest.WithLedger(accounttest.LostTwice)},
			[]string{"login_failure_budget allows no further login"},
			"Neither",
		},
		"not settled, and locked": {
			[]accounttest.Change{unresolved, accounttest.WithView(accounttest.LockedView())},
			[]string{"the account is locked"},
			"Neither",
		},
		"not settled, one more would lock": {
			[]accounttest.Change{unresolved, accounttest.WithView(accounttest.Counted(4))},
			[]string{"One more failed login locks"},
			"Neither",
		},
		"not settled, and unlocked recently": {[]accounttest.Change{unresolved, unlockedNow}, []string{"No login is allowed now"}, "Neither"},
		"not settled, of a pair": {
			[]accounttest.Change{accounttest.PairInPhase(account.PhaseUnresolved), previous},
			[]string{"password of API_GL_2", "reconcile/gl account=standby action=use_pending"},
			"use_previous",
		},
		"not settled, of a pair, and more": {
			[]accounttest.Change{accounttest.PairInPhase(account.PhaseUnresolved), standbyHasPrevious},
			[]string{"action=use_previous"},
			"",
		},
		"not verified": {
			[]accounttest.Change{unverified},
			[]string{
				"Oracle reported a new password for API_GL", "Applications still read the previous password",
				"The engine logs in shortly", "<vault write erp/reconcile/gl action=release>",
			},
			"account=",
		},
		"not verified, and served":   {[]accounttest.Change{unverified, served}, []string{"Applications already read the new password"}, "previous"},
		"not verified, refused once": {[]accounttest.Change{unverified, refusedOnce}, []string{"The engine logs in at 2026-03-02T09:30:00Z"}, ""},
		"not verified, the budget is spent": {
			[]accounttest.Change{
				unverified, accounttest.WithLedger(accounttest.HeldTwice), accounttest.WithLogin(account.LoginAccepted),
			},
			[]string{"The engine does not log in by itself", "action=release>"},
			"",
		},
		"not verified, of a pair": {
			[]accounttest.Change{accounttest.PairInPhase(account.PhaseUnverified)},
			[]string{"a new password for API_GL_2", "reconcile/gl account=standby action=release"},
			"",
		},
		"the standby has a problem": {
			[]accounttest.Change{accounttest.BesideStandby(refused)},
			[]string{"cannot switch to the standby account API_GL_2", "account=standby action=adopt password=-)>"},
			"",
		},
		"stopped": {
			stoppedBy(account.DirectoryUnanswered, ""),
			[]string{
				"The engine stopped rotating after 10 failures in a row",
				"the directory idm was unavailable. When the cause is fixed", "<vault write -f erp/rotate/gl>",
			},
			"",
		},
		"stopped, with Oracle's words": {
			stoppedBy(account.PolicyRefused, "HTTP 400: too short."),
			[]string{
				"(HTTP 400: too short). Adjust password_policy or password_length in the policy. When the cause is fixed",
			},
			"..",
		},
		"failed, and the standby is locked": {
			append(stoppedBy(account.PolicyRefused, "too young"), missedItsWindow, standbyLocked),
			[]string{"still work. The scheduled rotation failed, because the password is younger", "it is locked. First unlock the user"},
			"",
		},
		"stopped, without a directory": {
			[]accounttest.Change{accounttest.RotatesMonthly, accounttest.AfterTenFailures},
			[]string{"the pod did not respond to the query about the user"},
			"directories/",
		},
		"refused, and being replaced": {
			[]accounttest.Change{
				accounttest.WithRefusals(1), accounttest.WithView(accounttest.Counted(0)), accounttest.InPhase(account.PhaseSent),
				withRotation(func(r *account.RotationStatus) {
					r.SendDeadline = accounttest.Start.Add(accounttest.Shortly + time.Second)
				}),
			},
			[]string{"wait for the rotation's result. <>"},
			"MFA",
		},
		"refused, and nothing else is kept": {[]accounttest.Change{refused}, []string{"Enter the valid password"}, "use_"},
		"refused, and one is kept": {
			[]accounttest.Change{refused, kept},
			[]string{"erp/reconcile/gl action=use_pending`"},
			"use_previous",
		},
		"refused, and one before": {
			[]accounttest.Change{refused, previous},
			[]string{"erp/reconcile/gl action=use_previous`"},
			"use_pending",
		},
		"refused, one kept and one before": {
			[]accounttest.Change{refused, kept, previous},
			[]string{"action=use_pending", "action=use_previous"},
			"",
		},
		"it logs in, and one is kept": {[]accounttest.Change{kept, previous}, []string{"The login works, and every selected module responds."}, "use_"},
	})
}

// The message says whether an operator or the engine renews the password.
func TestExpiringPasswordMessages(t *testing.T) {
	t.Parallel()
	way := withRotation(func(r *account.RotationStatus) { r.Method, r.AnyPasswordEverWorked = account.MethodDirectory, true })
	monthly := func(s *account.Snapshot) {
		accounttest.RotatesMonthly(s)
		s.Integration.CredentialStoredAt = accounttest.Start.Add(55 * account.Day)
	}

	tests := map[string]struct {
		changes []accounttest.Change
		says    string
	}{
		"a person":                        {nil, "<" + changePassword + ">"},
		"the engine, in time":             {[]accounttest.Change{monthly}, "so there is nothing to do. <>"},
		"the engine, but not by schedule": {[]accounttest.Change{way, rotatedBefore}, "set rotate_before_expiry in the policy. <vault write -f erp/rotate/gl>"},
		"the engine, but only after it": {
			[]accounttest.Change{monthly, func(s *account.Snapshot) {
				s.Policy.RotationPeriod = 300 * account.Day
				s.Integration.Rotation.PasswordGenerated = true
			}},
			"<vault write -f erp/rotate/gl>",
		},
		"the engine, but not while stopped": {
			[]accounttest.Change{
				monthly, accounttest.AfterTenFailures,
				func(s *account.Snapshot) { s.Record.Modules = accounttest.Findings("accessible", "accessible") },
			},
			"When the cause is fixed, run the command to rotate the password. The scheduled rotation has failed too. <vault write -f erp/rotate/gl>",
		},
	}

	for name, tt := range tests {
		s := accounttest.Snapshot()
		for _, alter := range tt.changes {
			alter(&s)
		}
		v := wording.Explain(s.WithMount("erp"), accounttest.Start.Add(80*account.Day))
		if got := adviceText(t, v); v.Reason != account.ReasonExpiring || !strings.Contains(got, tt.says) {
			t.Errorf("%s: %s: %q", name, v.Reason, got)
		}
	}
}

// expectedAdvice holds the next step that each failure's message must name. Other failures only state the cause.
var expectedAdvice = map[account.RotationFailure]string{
	account.NoWay: "directory=DIRECTORY", account.NeverLoggedIn: "MOUNT/check/gl", account.LoginsCharged: "Fix the login first",
	account.LoginHeldBack: "MOUNT/status/gl", account.TooManyCandidates: "Wait until", account.GeneratorFailed: "password_policy",
	account.DirectoryUnanswered: "the directory idm", account.DirectoryRefused: "Use REST Service - Identity Integration",
	account.DirectoryForbids: "allowed_usernames", account.NoSuchUser: "replace_user=true", account.PolicyRefused: "password_length",
	account.OutcomeUnknown: "MOUNT/status/gl", account.SharedAccount: "its own user",
}

func TestEveryRotationFailureHasMessage(t *testing.T) {
	t.Parallel()
	seen := map[string]account.RotationFailure{}
	for _, why := range account.Failures() {
		for _, directory := range []string{"idm", ""} {
			if directory == "" && why == account.DirectoryForbids {
				continue // this failure cannot occur without a directory
			}

			words := wording.RotationNotStartedText(account.Integration{Name: "gl", Directory: directory}, why)
			first := []rune(words + " ")[0]
			switch {
			case words == "":
				t.Errorf("%s says nothing", why)
			case strings.Contains(words, "%!"), strings.Contains(words, "  "), strings.HasSuffix(words, "."),
				strings.HasSuffix(words, "/"), unicode.IsUpper(first) && first != 'O':
				t.Errorf("%s is not said in the middle of a sentence: %q", why, words)
			}

			if other, taken := seen[words]; taken && other != why {
				t.Errorf("%s and %s say the same", why, other)
			}

			seen[words] = why
			words += wording.RotationFailureAdvice(account.PasswordOwner{Kind: account.OwnerIntegration, Name: "gl"}, why,
				account.Integration{Directory: directory})
			if directory != "" && !strings.Contains(words, expectedAdvice[why]) {
				t.Errorf("%s does not name %q: %q", why, expectedAdvice[why], words)
			}
		}
	}

	if words := wording.RotationErrorText(account.Integration{}); words != "" {
		t.Errorf("nothing failed: %q", words)
	}

	failed := account.Integration{Directory: "idm", Rotation: account.RotationStatus{Error: account.NotDone, Detail: "HTTP 404: no such user."}}
	if words := wording.RotationErrorText(failed); !strings.HasSuffix(words, " (HTTP 404: no such user)") {
		t.Errorf("with Oracle's words: %q", words)
	}
}

// The message for a login that a rotation blocks says when the block ends, if that is known.
func TestDeniedDuringRotation(t *testing.T) {
	t.Parallel()
	until := wording.DenialText(lockout.Decision{Denial: lockout.DenyRotationUnderWay, Until: accounttest.Start})
	if !strings.Contains(until, "2026-03-02T06:00:00Z") {
		t.Error(until)
	}
	if words := wording.DenialText(lockout.Decision{Denial: lockout.DenyRotationUnderWay}); words == "" || strings.Contains(words, "0001") {
		t.Error(words)
	}
}

func TestUnverifiedRotationPromisesNoLoginThatTheGuardDenies(t *testing.T) {
	t.Parallel()
	stopped := func(s *account.Snapshot) {
		s.Ledger = accounttest.Spent(accounttest.EngineUnanswered)
		s.Ledger.ReaderFailures = 3
		s.Integration.Rotation = account.RotationStatus{Phase: account.PhaseUnverified, NewPasswordServed: true, BeganAt: accounttest.Start}
		s.Integration.Rotation.NewPasswordRefusals = 1
	}
	checkMessages(t, map[string]messageCase{
		"a fusion directory": {[]accounttest.Change{accounttest.WithDirectory, stopped}, []string{"count_reset=true>"}, "The engine logs in"},
	})
}
