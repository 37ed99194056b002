package estate

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// This file decides when the problems of several integrations on a pod have one cause, for every output and receiver. Checks are spread
// out, so one cause shows in one integration after another.

const (
	// CauseWindow is the time within which two problems with the same reason have one cause. It is the default period of checks.
	CauseWindow = time.Hour

	// MinProblemsPerCause is the fewest problems of a state that MayShareCause which have one cause. Two may be a coincidence.
	MinProblemsPerCause = 3

	// MaxUngroupedProblems is the most problems with separate causes that are reported one by one. More are reported as one.
	MaxUngroupedProblems = 10
)

// MayShareCause reports whether a fault of the pod can give one integration after another this problem, although the pod may be reachable.
// The same holds for client secrets that were generated together, and grow old together.
func MayShareCause(state account.State, reason account.Reason) bool {
	gatheringState := state == account.StateRejected || state == account.StateLimited
	return gatheringState || reason == account.ReasonLoginUnanswered || reason == account.ReasonRotationStopped || reason == account.ReasonClientSecretOld
}

// A Symptom holds the facts about an integration's problem that decide its cause and the advice for its pod.
type Symptom struct {
	ProblemKey
	Name     string
	Username string
	// Began is when the integration got its state, because the engine reports no time for a reason. It is zero for the state ok, which is
	// older than its problem. A caller that has seen the reason appear sets that time.
	Began time.Time
	// LastAcceptedAt is when Oracle last accepted the password or token that it rejects or does not answer. It is zero for other problems.
	LastAcceptedAt time.Time
	// RefusedAfterRelease means that Oracle has rejected the login after a release too.
	RefusedAfterRelease bool
	// PasswordRefusedAt is when Oracle last rejected the password. It is zero while a retry is ahead, and for other problems.
	PasswordRefusedAt time.Time
	// NewPasswordRefused means that the engine has given up a rotation, because Oracle has rejected its new password.
	NewPasswordRefused bool
	// HasOneAttemptLeft means that a directory shows one attempt left, so the advice is to reset that count and to wait for the engine's login.
	HasOneAttemptLeft bool
	// PasswordLoginsMaybeEnded means that the end of password logins may explain the rejection.
	PasswordLoginsMaybeEnded bool
	// OracleMessage is what Oracle has said about the rejection.
	OracleMessage string
	// TokenKind is how the integration gets tokens.
	TokenKind account.LoginKind
}

// A ProblemKey holds what similar problems have in common.
type ProblemKey struct {
	Mount           string
	ServerURL       string
	State           account.State
	Severity        account.Severity
	Reason          account.Reason
	RotationFailure account.RotationFailure // why scheduled rotations fail, if that is the problem
}

// Symptom returns the facts about the integration's problem.
func (s Status) Symptom() Symptom {
	symptom := Symptom{
		ProblemKey:               ProblemKey{Mount: s.Mount, ServerURL: s.ServerURL, State: s.State, Severity: s.Severity, Reason: s.Reason},
		Name:                     s.Name,
		Username:                 s.Username,
		RefusedAfterRelease:      s.RefusedAfterRelease,
		NewPasswordRefused:       s.RotationFailure() == account.NotProved && !s.RotationInProgress(),
		HasOneAttemptLeft:        s.AttemptsLeft != nil && *s.AttemptsLeft == 1,
		PasswordLoginsMaybeEnded: s.PasswordLoginsMaybeEnded,
		OracleMessage:            s.OracleMessage,
		TokenKind:                s.TokenKind(),
	}
	if s.refusedWithNoRetry() {
		symptom.PasswordRefusedAt = orZero(s.LastCheck)
	}
	if s.Reason == account.ReasonRotationStopped {
		symptom.RotationFailure = s.RotationFailure()
	}
	if s.State != account.StateOK {
		symptom.Began = orZero(s.StateSince)
	}

	switch {
	case s.State != account.StateRejected && s.Reason != account.ReasonLoginUnanswered:
	case s.Token != nil && s.Token.Reason == s.Reason:
		symptom.LastAcceptedAt = orZero(s.Token.LastSuccess)
	default:
		symptom.LastAcceptedAt = orZero(s.LastSuccess)
	}
	return symptom
}

// refusedWithNoRetry reports whether Oracle has rejected the password at the last check, and the engine has no retry ahead. The person who
// has disabled an integration sees the result of each login.
func (s Status) refusedWithNoRetry() bool {
	waitsForPerson := s.Held && s.HeldUntil == nil
	retryAhead := s.Reason == account.ReasonUnlockedWaiting && !waitsForPerson
	return s.PasswordRefused && s.InconclusiveCheckCount == 0 && !retryAhead && !s.Disabled
}

// SharesEarlierCause reports whether s has the cause of a similar problem that began at the given time. With rare checks, a rejection may be just
// as old, if its user has not logged in since.
func (s Symptom) SharesEarlierCause(previous time.Time) bool {
	return s.Began.Sub(previous) < CauseWindow || (!s.LastAcceptedAt.IsZero() && s.LastAcceptedAt.Before(previous))
}

// A Cause lists at least MinProblemsPerCause problems that one fault of their pod explains, the earliest first.
type Cause []Symptom

// Causes holds the cause of each integration that shares one with others, by mount and name.
type Causes map[[2]string]Cause

// Of returns the cause of an integration, or nil.
func (c Causes) Of(mount, name string) Cause { return c[[2]string{mount, name}] }

// CausesIn returns the causes among the integrations.
func CausesIn(statuses []Status) Causes {
	var symptoms []Symptom
	for _, s := range statuses {
		if MayShareCause(s.State, s.Reason) && s.ServerURL != "" {
			symptoms = append(symptoms, s.Symptom())
		}
	}
	return GroupByCause(symptoms)
}

// GroupByCause returns the causes among problems for which MayShareCause is true. Each is a series of one kind, in which a problem follows the last.
func GroupByCause(symptoms []Symptom) Causes {
	symptoms = slices.Clone(symptoms)
	slices.SortStableFunc(symptoms, func(a, z Symptom) int { return a.Began.Compare(z.Began) })

	series := map[ProblemKey][]Cause{}
	for n, kind := range mergedProblemKeys(symptoms) {
		s := symptoms[n]
		all := series[kind]
		if last := len(all) - 1; last >= 0 && s.SharesEarlierCause(all[last][len(all[last])-1].Began) {
			all[last] = append(all[last], s)
		} else {
			series[kind] = append(all, Cause{s})
		}
	}

	causes := Causes{}
	for _, all := range series {
		for _, cause := range slices.DeleteFunc(all, func(c Cause) bool { return len(c) < MinProblemsPerCause }) {
			for _, s := range cause {
				causes[[2]string{s.Mount, s.Name}] = cause
			}
		}
	}
	return causes
}

// mergedProblemKeys returns the kind of each problem. A rejected release changes the reason of one user after another, but not their cause, so the
// pod's refusals then have one kind.
func mergedProblemKeys(symptoms []Symptom) (kinds []ProblemKey) {
	waits := func(s Symptom) bool { return s.RefusedAfterRelease && s.Reason == account.ReasonUnlockedWaiting }
	released := map[string]bool{}
	for _, s := range symptoms {
		released[s.ServerURL] = released[s.ServerURL] || waits(s)
	}

	for _, s := range symptoms {
		if waits(s) || (s.Reason == account.ReasonWrongPassword && released[s.ServerURL]) {
			s.Reason = account.ReasonLoginRefused
		}
		kinds = append(kinds, s.ProblemKey)
	}
	return kinds
}
