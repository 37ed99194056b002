//go:build sim

package backend_test

import (
	"bytes"
	"flag"
	"fmt"
	"iter"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file judges the advice for every kind of integration with up to three problems, by the rules in advice_rules_test.go. It reads
// single messages. Whether the advice repairs is the subject of test/sim/installation and test/sim/inbox.

const maxProblems = 3

// sameAdvice lists the problems that are left out, because another one gets the same advice or a longer one.
var sameAdvice = []string{"expires today", "no module left", "module fails", "certificate ends in two days"}

var adviceFile = flag.String("advice", "", "write the advice of every state to this `file`, to compare it before and after a change")

func TestAdviceInCombinations(t *testing.T) {
	t.Parallel()
	if *adviceFile != "" {
		mounttest.Must(t, os.WriteFile(*adviceFile, allAdvice(), 0o600))
	}

	for kind := range adviceKinds() {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			states := 0
			breaches := map[string][]advised{}
			for a := range statesOf(kind) {
				states++
				for rule, holds := range adviceRules {
					if !holds(a) {
						breaches[rule] = append(breaches[rule], a)
					}
				}
			}

			t.Logf("judged %d states", states)
			for _, rule := range slices.Sorted(maps.Keys(breaches)) {
				simplest := slices.MinFunc(breaches[rule], func(a, z advised) int { return len(a.problems) - len(z.problems) })
				t.Errorf("%d states break the rule that %s, such as %s:\n%s", len(breaches[rule]), rule, simplest, simplest.all())
			}
		})
	}
}

// allAdvice returns one line for each state, in a fixed order. The line has the advice for the standby and the token too.
func allAdvice() []byte {
	var lines bytes.Buffer
	for _, kind := range slices.Sorted(maps.Keys(adviceKinds())) {
		for a := range statesOf(kind) {
			fmt.Fprintf(&lines, "%s\t%s\t%q", a, a.Severity, a.Advice)
			if a.Standby != nil {
				fmt.Fprintf(&lines, "\tstandby: %q", wording.Explain(*a.Standby, judged).Advice)
			}
			if a.Token != nil {
				fmt.Fprintf(&lines, "\ttoken: %q", wording.ExplainToken(a.Snapshot, judged).Advice)
			}
			lines.WriteByte('\n')
		}
	}
	return lines.Bytes()
}

// An advised value is an integration with problems, and what its status advises.
type advised struct {
	account.Snapshot
	wording.ExplainedVerdict
	kind     string
	problems []problem
}

func (a advised) String() string {
	name := a.kind
	for _, p := range a.problems {
		name += ", " + p.name
	}
	switch a.PasswordLoginsEndAt {
	case deadlineAhead:
		name += ", two weeks before the deadline"
	case deadlinePassed:
		name += ", after the deadline"
	}
	return fmt.Sprintf("%q (%s)", name, a.Reason)
}

// has reports whether one of the named problems holds.
func (a advised) has(names ...string) bool {
	return slices.ContainsFunc(a.problems, func(p problem) bool { return slices.Contains(names, p.name) })
}

// all returns the message, the action and the warnings.
func (a advised) all() string {
	return strings.Join(slices.Concat([]string{a.Message, a.RepairCommand}, a.Warnings), "\n")
}

// statesOf returns each combination of problems that a kind can have. Those with a rejected password come without a password_end_date,
// two weeks before it, and after it.
func statesOf(kind string) iter.Seq[advised] {
	all := adviceKinds()
	healthy := all.with(kind)
	possible := slices.DeleteFunc(slices.Concat(problems(), refusalProblems()), func(p problem) bool {
		return slices.Contains(sameAdvice, p.name) || (p.needs != nil && !p.needs(healthy))
	})

	return func(yield func(advised) bool) {
		for problems := range combinations(nil, possible) {
			s := all.with(kind, problems...)
			if !yield(advise(kind, problems, s)) {
				return
			}

			rejected := slices.ContainsFunc(s.Accounts(), func(one account.Snapshot) bool { return one.Ledger.RefusedLogins() > 0 })
			if !rejected {
				continue
			}
			for _, end := range []time.Time{deadlineAhead, deadlinePassed} {
				if !yield(advise(kind, problems, withDeadline(s, end))) {
					return
				}
			}
		}
	}
}

// combinations returns chosen, alone and with further problems of other parts, up to maxProblems in all.
func combinations(chosen, further []problem) iter.Seq[[]problem] {
	return func(yield func([]problem) bool) {
		if !yield(chosen) || len(chosen) == maxProblems {
			return
		}
		for i, p := range further {
			if slices.ContainsFunc(chosen, func(other problem) bool { return other.part == p.part }) {
				continue
			}
			for more := range combinations(append(slices.Clip(chosen), p), further[i+1:]) {
				if !yield(more) {
					return
				}
			}
		}
	}
}

func advise(kind string, problems []problem, s account.Snapshot) advised {
	s = s.WithMount("erp")
	a := advised{Snapshot: s, ExplainedVerdict: wording.Explain(s, judged), kind: kind, problems: problems}
	if blocked := wording.RefusalBlocksRotationWarning(s, judged); blocked != "" {
		a.Warnings = append(a.Warnings, blocked)
	}
	return a
}

var (
	deadlineAhead  = judged.Add(14 * account.Day)
	deadlinePassed = accounttest.Start.Add(-account.Day)
)

func withDeadline(s account.Snapshot, end time.Time) account.Snapshot {
	s.PasswordLoginsEndAt = end
	if s.Standby != nil {
		s.Standby = new(withDeadline(*s.Standby, end))
	}
	return s
}

// adviceKinds returns kindsOfIntegration, and those that differ from them only in their advice.
func adviceKinds() kinds {
	loggedIn := func(s *account.Snapshot) {
		s.Integration.Rotation = account.RotationStatus{Phase: account.PhaseIdle, AnyPasswordEverWorked: true, StoredPasswordEverWorked: true}
	}
	fusion := func(s *account.Snapshot) {
		withDomain(s)
		s.Ledger.Observation.Status = accounttest.Uncounted(oracle.Yes)
		s.Ledger.Observation.ObservedAt = accounttest.Start // before any rejection
		s.Integration.DirectoryKind = oracle.FusionDirectory
	}
	copies := func(s *account.Snapshot) { s.Integration.NoAutoRotate = true }
	longAgo := judged.Add(-account.UsageWindow)
	onlyTokensRead := withReads(account.Usage{TokenReads: account.ReadSeries{First: longAgo, Last: judged}, RecordedSince: longAgo})
	oneTokenRead := withReads(account.Usage{TokenReads: accounttest.OneRead(judged), RecordedSince: longAgo})
	pair := accounttest.BesideStandby(withDomain, withSchedule)

	all := kindsOfIntegration()
	maps.Copy(all, kinds{
		"fusion schedule":       {fusion, withSchedule},
		"pair with copies":      {withDomain, copies, accounttest.BesideStandby(withDomain, copies)},
		"moved pair":            {withDomain, withSchedule, pair, accounttest.WithToken(), onlyTokensRead},
		"both without domain":   {loggedIn, accounttest.WithToken(), withReads(account.Usage{PasswordReadAt: judged, TokenReads: accounttest.OneRead(judged)})},
		"moved long ago":        {withDomain, accounttest.WithToken(), onlyTokensRead},
		"moved without domain":  {loggedIn, accounttest.WithToken(), onlyTokensRead},
		"moved only today":      {loggedIn, accounttest.WithToken(), oneTokenRead},
		"tokens without domain": {accounttest.TokenOnly()},
		"secret without domain": {accounttest.ClientSecret()},
	})
	return all
}

// refusalProblems returns the problems that change the advice after a rejection, but no severity.
func refusalProblems() []problem {
	refused := accounttest.EngineRefused
	byPerson := accounttest.OperatorRefused
	token := lockout.Charge{By: lockout.ByEngine, State: lockout.ChargeRefused, Token: true}
	hasPasswordAndSigner := func(s account.Snapshot) bool { return hasPassword(s) && hasSigner(s) }

	return []problem{
		{"refused twice", "login", hasPassword, charged(refused, refused)},
		{"refused four times", "login", hasPassword, charged(refused, refused, byPerson, byPerson)},
		{"release refused", "login", hasPassword, func(s *account.Snapshot) {
			charged(refused, byPerson)(s)
			s.Ledger.UnblockedAt = judged
			s.Ledger.Charges[len(s.Ledger.Charges)-1].Time = judged
		}},
		{"refused after a release", "login", hasPassword, func(s *account.Snapshot) {
			charged(refused, byPerson, refused)(s)
			s.Ledger.RefusedAfterUnlockDelay = true
		}},
		{"refused after a proxy's failure", "login", hasPassword, func(s *account.Snapshot) {
			charged(refused, refused, byPerson)(s)
			s.Ledger.ReaderFailures = 1
		}},
		{"refused after a busy proxy", "login", hasPassword, func(s *account.Snapshot) {
			charged(refused)(s)
			s.Ledger.ReaderFailures = 3
		}},
		{"replaced", "login", hasBoth, func(s *account.Snapshot) {
			charged(refused)(s)
			s.Ledger.Observation.Status.PasswordSetAt = judged.Add(-time.Hour / 2)
		}},
		{"refused while the application was off", "login", hasPasswordAndSigner, func(s *account.Snapshot) {
			charged(refused)(s)
			then := *s
			then.Token = new(*s.Token)
			then.Token.Signer.Health = account.SignerHealth{State: account.SignerRefused, Refusal: oracle.ClientRefused}
			then.Token.Record.FailureReason = account.ReasonTokenDenied
			check := account.Verification{Findings: oracle.SurveyResult{Login: oracle.LoginRefused}}
			s.Record.TokenAlsoRefused = account.RecordAfterCheck(then, check, false, accounttest.Start).TokenAlsoRefused
		}},
		{"new password refused", "rotation", hasBoth, func(s *account.Snapshot) {
			rotationIn(account.PhaseUnverified, 0)(s)
			s.Integration.Rotation.NewPasswordRefusals = 1
			s.Integration.Rotation.NewPasswordRefusedAt = judged
			rotated := s
			if s.Standby != nil {
				rotated = s.Standby
			}
			charged(lockout.Charge{By: lockout.ByOperator, State: lockout.ChargeRefused, OtherPassword: true})(rotated)
		}},
		{"directory rejected", "directory", isPair, func(s *account.Snapshot) { s.Integration.DirectoryState = account.DirectoryRejected }},
		{"directory may only read", "rotation", hasBoth, func(s *account.Snapshot) { s.Integration.Rotation.Error = account.DirectoryRefused }},
		{"standby refused", "standby's login", isPair, ofStandby(charged(refused))},
		{"others log in", "others", hasPassword, func(s *account.Snapshot) {
			s.PodPasswordLoginAt = judged.Add(time.Second)
			if s.Standby != nil {
				s.Standby.PodPasswordLoginAt = s.PodPasswordLoginAt
			}
		}},
		{"token untested", "token", hasTokens, func(s *account.Snapshot) { s.Token.Record = account.Record{} }},
		{"four tokens refused", "token", hasTokens, func(s *account.Snapshot) {
			charged(token, token, token, token)(s)
			s.Token.Record = account.Record{}
		}},
		{"grant refused four times", "token", hasSecret, func(s *account.Snapshot) {
			charged(token, token, token, token)(s)
			s.Token.Record.LastLoginResult = account.LoginRefused
		}},
	}
}
