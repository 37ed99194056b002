//go:build sim

package backend_test

import (
	"errors"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file lists the problems and the kinds of integration that problem_pairs_test.go and advice_combinations_test.go combine.

// judged is the time at which the problems hold.
var judged = accounttest.Start.Add(3 * time.Hour)

// A problem is one thing that can be wrong with an integration.
type problem struct {
	name string
	// part is what the problem changes. Two problems of one part cannot hold together.
	part  string
	needs func(account.Snapshot) bool // nil if any integration can have the problem
	apply accounttest.Change
}

func hasPassword(s account.Snapshot) bool { return !s.Integration.NoPassword }
func hasTokens(s account.Snapshot) bool   { return s.Token != nil }
func hasSigner(s account.Snapshot) bool   { return s.TokenLoginKind() == account.LoginBySigner }
func hasSecret(s account.Snapshot) bool   { return s.TokenLoginKind() == account.LoginByClientSecret }
func hasDomain(s account.Snapshot) bool   { return s.Ledger.Observation != nil }
func hasBoth(s account.Snapshot) bool     { return hasPassword(s) && hasDomain(s) }
func isPair(s account.Snapshot) bool      { return s.Standby != nil }
func isSingle(s account.Snapshot) bool    { return hasBoth(s) && !isPair(s) }

// A kinds value holds the changes that make each kind of integration, by its name.
type kinds map[string][]accounttest.Change

// healthy returns a healthy integration of each kind, by name.
func (k kinds) healthy() map[string]account.Snapshot {
	all := map[string]account.Snapshot{}
	for name := range k {
		all[name] = k.with(name)
	}
	return all
}

// with returns an integration of the named kind that has the given problems.
func (k kinds) with(name string, problems ...problem) account.Snapshot {
	s := accounttest.Snapshot()
	for _, change := range k[name] {
		change(&s)
	}
	for _, p := range problems {
		p.apply(&s)
	}
	return s
}

func withDomain(s *account.Snapshot) {
	accounttest.WithView(accounttest.With(accounttest.Counted(0), func(v *oracle.UserStatus) { v.Rules.MaxAge = new(90 * account.Day) }))(s)
	s.Integration.Rotation = account.RotationStatus{
		Method: account.MethodDirectory, Phase: account.PhaseIdle, AnyPasswordEverWorked: true, StoredPasswordEverWorked: true,
	}
	s.Integration.CredentialStoredAt = accounttest.Start
}

func withSchedule(s *account.Snapshot) { s.Policy.RotateBeforeExpiry = 5 * account.Day }

func withReads(usage account.Usage) accounttest.Change {
	return func(s *account.Snapshot) { s.Usage = usage }
}

func kindsOfIntegration() kinds {
	return kinds{
		"password":      nil,
		"domain":        {withDomain},
		"schedule":      {withDomain, withSchedule},
		"pair":          {withDomain, withSchedule, accounttest.BesideStandby(withDomain, withSchedule)},
		"unused tokens": {withDomain, accounttest.WithToken(), withReads(account.Usage{PasswordReadAt: judged})},
		"used tokens":   {withDomain, accounttest.WithToken(), withReads(account.Usage{PasswordReadAt: judged, TokenReads: accounttest.OneRead(judged)})},
		"moved":         {withDomain, accounttest.WithToken(), withReads(account.Usage{TokenReads: accounttest.OneRead(judged)})},
		"tokens":        {withDomain, accounttest.TokenOnly()},
		"client secret": {withDomain, accounttest.ClientSecret()},
	}
}

func problems() []problem {
	return slices.Concat(accountProblems(), podProblems(), vaultProblems(), tokenProblems())
}

func expiresIn(left time.Duration) accounttest.Change {
	return func(s *account.Snapshot) { s.Integration.PasswordSetAt = judged.Add(left - 90*account.Day) }
}

func domainShows(change func(*oracle.UserStatus)) accounttest.Change {
	return func(s *account.Snapshot) { change(&s.Ledger.Observation.Status) }
}

func charged(charges ...lockout.Charge) accounttest.Change {
	return func(s *account.Snapshot) {
		for _, c := range charges {
			c.Time = accounttest.Start
			if !c.OtherPassword {
				c.Subject = s.Integration.Subject()
			}
			s.Ledger.Charges = append(s.Ledger.Charges, c)
		}
	}
}

func ofStandby(change accounttest.Change) accounttest.Change {
	return func(s *account.Snapshot) { change(s.Standby) }
}

func accountProblems() []problem {
	lock := domainShows(func(v *oracle.UserStatus) { v.Locked = oracle.Yes })
	deactivate := domainShows(func(v *oracle.UserStatus) { v.Active = oracle.No })
	typo := lockout.Charge{By: lockout.ByEngine, State: lockout.ChargeRefused, OtherPassword: true}

	return []problem{
		{"expires in ten days", "age", hasPassword, expiresIn(10 * account.Day)},
		{"expires in two days", "age", hasPassword, expiresIn(2 * account.Day)},
		{"expires today", "age", hasPassword, expiresIn(time.Hour)},
		{"past its expiry", "age", hasPassword, expiresIn(-account.Day)},
		{"past its maximum age", "age", hasBoth, func(s *account.Snapshot) {
			s.Ledger.Observation.Status.Rules.MaxAge = nil
			expiresIn(-account.Day)(s)
		}},
		{"locked", "lock", hasDomain, lock},
		{"inactive", "activity", hasDomain, deactivate},
		{"must change", "change", hasBoth, domainShows(func(v *oracle.UserStatus) { v.MustChange = oracle.Yes })},
		{"expired early", "expiry", hasBoth, domainShows(func(v *oracle.UserStatus) { v.Expired = oracle.Yes })},
		{"just unlocked", "lock", hasPassword, func(s *account.Snapshot) { s.Ledger.UnblockedAt = judged }},
		{"refused", "login", hasPassword, charged(accounttest.EngineRefused)},
		{"not verified", "login", hasPassword, accounttest.WithLogin(account.LoginNever)},
		{"logins held", "login", hasPassword, charged(typo, typo)},
		{"logins unanswered", "login", hasPassword, charged(accounttest.EngineUnanswered, accounttest.EngineUnanswered)},
		{"proxy stopped", "login", hasPassword, func(s *account.Snapshot) {
			charged(accounttest.EngineUnanswered)(s)
			s.Ledger.ReaderFailures = 3
		}},
		{"failed logins", "count", hasBoth, accounttest.WithForeign(1)},
		{"one attempt left", "count", hasBoth, domainShows(func(v *oracle.UserStatus) { v.FailedLoginCount = new(4) })},
		{"standby locked", "standby's account", isPair, ofStandby(lock)},
		{"standby inactive", "standby's account", isPair, ofStandby(deactivate)},
		{"standby past its expiry", "standby's age", isPair, ofStandby(expiresIn(-account.Day))},
		{"standby lacks a module", "standby's modules", isPair, ofStandby(modulesAnswer(oracle.Accessible, oracle.NoPrivilege))},
	}
}

// checksFind changes the results of the checks with each credential.
func checksFind(change func(*account.Record)) accounttest.Change {
	return func(s *account.Snapshot) {
		change(&s.Record)
		if s.Token != nil {
			change(&s.Token.Record)
		}
	}
}

func modulesAnswer(gl, ap oracle.ModuleResult) accounttest.Change {
	return checksFind(func(r *account.Record) { r.Modules = accounttest.Findings(gl, ap) })
}

func podProblems() []problem {
	return []problem{
		{"module forbidden", "modules", nil, modulesAnswer(oracle.Accessible, oracle.NoPrivilege)},
		{"module missing", "modules", nil, modulesAnswer(oracle.Accessible, oracle.Missing)},
		{"module fails", "modules", nil, modulesAnswer(oracle.Accessible, oracle.ModuleInError)},
		{"all modules forbidden", "modules", nil, modulesAnswer(oracle.NoPrivilege, oracle.NoPrivilege)},
		{"no module left", "modules", nil, modulesAnswer(oracle.NoPrivilege, oracle.Missing)},
		{"pod down", "pod", nil, checksFind(func(r *account.Record) {
			r.InconclusiveCheckCount = 3
			r.FailureReason = account.ReasonTimeout
		})},
		{"host not allowed", "pod", nil, func(s *account.Snapshot) { s.HostAllowed = false }}, // no check reaches the pod
	}
}

func rotationIn(phase account.RotationPhase, failures int) accounttest.Change {
	return func(s *account.Snapshot) {
		r := &s.Integration.Rotation
		r.Phase = phase
		r.BeganAt = judged.Add(-time.Hour)
		r.SendDeadline = r.BeganAt
		r.SettleBackoff.Failures = failures
		r.NewPasswordServed = phase == account.PhaseUnverified && !r.Pair
	}
}

func vaultProblems() []problem {
	return []problem{
		{"disabled", "switch", nil, func(s *account.Snapshot) { s.Integration.Disabled = true }},
		{"paused", "pause", nil, accounttest.WithPause(30 * account.Day)},
		{"storage fails", "storage", nil, func(s *account.Snapshot) { s.StorageFailing = true }},
		{"policy damaged", "unreadable", nil, accounttest.WithDamagedPolicy},
		{"undated", "date", func(s account.Snapshot) bool { return hasPassword(s) && !hasDomain(s) }, func(s *account.Snapshot) {
			s.Integration.PasswordSetAt = clock.Earlier(s.Integration.PasswordSetAt, judged.Add(-2*account.Day))
			accounttest.Undated(s)
		}},
		{"breaks a rule", "rules", nil, func(s *account.Snapshot) { s.EntryValidationMessages = []string{"A rule is broken."} }},
		{"rotation unresolved", "rotation", hasBoth, rotationIn(account.PhaseUnresolved, 0)},
		{"rotation unverified", "rotation", hasBoth, rotationIn(account.PhaseUnverified, 0)},
		{"rotation unconfirmed", "rotation", isSingle, func(s *account.Snapshot) {
			rotationIn(account.PhaseSent, 0)(s)
			s.Integration.Rotation.SendDeadline = judged // a minute later, the rotation would be unsettled
		}},
		{"rotation unsettled", "rotation", isSingle, rotationIn(account.PhaseSent, 1)},
		{"rotation stopped", "rotation", hasBoth, func(s *account.Snapshot) {
			s.Policy.RotationPeriod = 30 * account.Day
			s.Integration.Rotation.Retry = account.BackoffState{Failures: account.MaxRotationRetries, Stopped: true}
			s.Integration.Rotation.Error = account.PolicyRefused
		}},
	}
}

func tokenProblems() []problem {
	certificateEndsIn := func(left time.Duration) accounttest.Change {
		return func(s *account.Snapshot) { s.Token.Signer.Keys[0].NotAfter = judged.Add(left) }
	}
	return []problem{
		{"token refused", "token", hasTokens, func(s *account.Snapshot) { s.Token.Record.LastLoginResult = account.LoginRefused }},
		{"token denied", "token", hasTokens, func(s *account.Snapshot) { s.Token.Record.FailureReason = account.ReasonTokenDenied }},
		{"not signed", "permission", hasSigner, func(s *account.Snapshot) { s.Token.SignerAllowlistErr = errors.New("not allowed") }},
		{"signer disabled", "signer's switch", hasSigner, func(s *account.Snapshot) { s.Token.Signer.Disabled = true }},
		{"signer refused", "signer", hasSigner, func(s *account.Snapshot) { s.Token.Signer.Health.State = account.SignerRefused }},
		{"domain down", "signer", hasSigner, func(s *account.Snapshot) { s.Token.Signer.Health.State = account.SignerUnreachable }},
		{"certificate ends in ten days", "certificate", hasSigner, certificateEndsIn(10 * account.Day)},
		{"certificate ends in two days", "certificate", hasSigner, certificateEndsIn(2 * account.Day)},
		{"certificate expired", "certificate", hasSigner, certificateEndsIn(-time.Hour)},
		{"client's domain down", "pod", hasSecret, func(s *account.Snapshot) { // no token reaches the pod
			s.Token.Record.InconclusiveCheckCount = 3
			s.Token.Record.FailedAtDomain = true
			if s.Token.Record.FailureReason == "" {
				s.Token.Record.FailureReason = account.ReasonTimeout
			}
		}},
		{"secret old", "secret's age", hasSecret, func(s *account.Snapshot) {
			s.Policy.ClientSecretMaxAge = 365 * account.Day
			s.Integration.Client.SecretSetAt = judged.Add(-360 * account.Day)
		}},
	}
}
