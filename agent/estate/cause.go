package estate

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file decides when the problems of several integrations on a pod have one cause, for every output and receiver. Checks are spread
// out, so one cause shows in one integration after another.

const (
	// CauseWindow is the time within which two problems with the same reason must begin to count as having one cause. It covers the
	// checks of a policy whose check_period is an hour or less.
	CauseWindow = time.Hour

	// MinProblemsPerCause is the smallest number of similar problems that count as having one cause, because two may be a coincidence. It
	// applies to the problems for which MayShareCause is true.
	MinProblemsPerCause = 3

	// MaxUngroupedProblems is the most problems with separate causes that are reported one by one. More are reported as one.
	MaxUngroupedProblems = 10
)

// MayShareCause reports whether one cause can give several integrations of a pod this state and reason, one after another, even if the pod
// is reachable. The cause is a fault of the pod, or that client secrets were generated together and so grow old together.
func MayShareCause(state account.State, reason account.Reason) bool {
	rejectedOrLimited := state == account.StateRejected || state == account.StateLimited
	return rejectedOrLimited ||
		reason == account.ReasonLoginUnanswered || reason == account.ReasonRotationStopped || reason == account.ReasonClientSecretOld
}

// MayShareCause reports whether a fault of the pod can cause the problem. It cannot for a watched user, whose state comes from the identity
// domain alone.
func (k ProblemKey) MayShareCause() bool { return !k.Watched && MayShareCause(k.State, k.Reason) }

// A Symptom holds the facts about an integration's problem that decide its cause and the advice for its pod.
type Symptom struct {
	ProblemKey
	IntegrationName string
	Username        string
	// Began is when the problem began. The engine reports no time for a reason, so Began is when the integration entered its state. It is
	// zero in the state ok, which the integration entered before the problem arose. A caller that has seen the reason appear sets Began to
	// that time.
	Began time.Time
	// LastAcceptedAt is when Oracle last accepted the failing password or token. It is zero unless the problem is a rejected or unanswered
	// login.
	LastAcceptedAt time.Time
	// RefusedAfterRelease means that Oracle rejects the login, and also did so after a release or an unlock.
	RefusedAfterRelease bool
	// PasswordRefusedAt is when Oracle last rejected the password. It is zero while the engine is waiting to retry after an unlock, and if
	// the problem is not a rejected password.
	PasswordRefusedAt time.Time
	// NewPasswordRefused means that the engine has given up a rotation, because Oracle has rejected its new password.
	NewPasswordRefused bool
	// NextFailedLoginLocks means that, according to a directory, one more failed login locks the user. The advice is then to reset Oracle's
	// count of failed logins, and to wait for the engine to log in.
	NextFailedLoginLocks bool
	// PasswordLoginsMaybeEnded means that the end of password logins may explain the rejection.
	PasswordLoginsMaybeEnded bool
	// OracleMessage is what Oracle has said about the rejection.
	OracleMessage string
	// TokenKind is how the integration gets tokens.
	TokenKind account.LoginKind
}

// A ProblemKey holds the fields by which problems are grouped. Problems with equal keys are similar, and may have one cause.
type ProblemKey struct {
	Mount           string
	ServerURL       string
	State           account.State
	Severity        account.Severity
	Reason          account.Reason
	RotationFailure account.RotationFailure // why scheduled rotations fail, if that is the problem
	Watched         bool                    // a watched user needs other advice than an integration with a login
	LockReason      oracle.LockReason       // why a watched user is locked, because a group's advice names the cause of only one lock
}

func (s Status) problemKey() ProblemKey {
	key := ProblemKey{Mount: s.Mount, ServerURL: s.ServerURL, State: s.State, Severity: s.Severity, Reason: s.Reason, Watched: s.Watched()}
	if s.Reason == account.ReasonRotationStopped {
		key.RotationFailure = s.RotationFailure()
	}
	if s.Watched() && s.Reason == account.ReasonLocked {
		key.LockReason = s.DirectoryView.LockReason
	}
	return key
}

// Symptom returns the facts about the integration's problem.
func (s Status) Symptom() Symptom {
	symptom := Symptom{
		ProblemKey:               s.problemKey(),
		IntegrationName:          s.Name,
		Username:                 s.Username,
		RefusedAfterRelease:      s.RefusedAfterRelease,
		NewPasswordRefused:       s.RotationFailure() == account.NotProved && !s.RotationInProgress(),
		NextFailedLoginLocks:     s.AttemptsBeforeLockout != nil && *s.AttemptsBeforeLockout == 1,
		PasswordLoginsMaybeEnded: s.PasswordLoginsMaybeEnded,
		OracleMessage:            s.OracleMessage,
		TokenKind:                s.TokenKind(),
	}
	if s.refusedWithNoRetry() {
		symptom.PasswordRefusedAt = orZero(s.LastCheck)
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

// refusedWithNoRetry reports whether Oracle rejected the password at the last check, and the engine is not waiting to retry after an
// unlock. It is false for a disabled integration, because the person who disabled it sees the result of each login and needs no
// notification.
func (s Status) refusedWithNoRetry() bool {
	waitsForPerson := s.Held && s.HeldUntil == nil
	retryAhead := s.Reason == account.ReasonUnlockedWaiting && !waitsForPerson
	return s.PasswordRefused && s.InconclusiveCheckCount == 0 && !retryAhead && !s.Disabled
}

// SharesCauseBegunAt reports whether s has the same cause as a similar problem that began at the time previous. It does if s began within
// CauseWindow of that time, or if Oracle has accepted no login of its user since. In the second case, the fault may be just as old, and was
// noticed late because checks are rare.
func (s Symptom) SharesCauseBegunAt(previous time.Time) bool {
	return s.Began.Sub(previous) < CauseWindow || (!s.LastAcceptedAt.IsZero() && s.LastAcceptedAt.Before(previous))
}

// A Cause lists at least MinProblemsPerCause problems that one fault of their pod explains, the earliest first.
type Cause []Symptom

// CausesByIntegration maps the mount and name of an integration to the Cause that it shares with other integrations. It omits those
// that share none.
type CausesByIntegration map[[2]string]Cause

// Of returns the cause of an integration, or nil.
func (c CausesByIntegration) Of(mount, name string) Cause { return c[[2]string{mount, name}] }

// CausesIn finds the integrations whose problems have a common cause, and returns the Cause of each.
func CausesIn(statuses []Status) CausesByIntegration {
	var symptoms []Symptom
	for _, s := range statuses {
		if s.problemKey().MayShareCause() && s.ServerURL != "" {
			symptoms = append(symptoms, s.Symptom())
		}
	}
	return GroupByCause(symptoms)
}

// GroupByCause finds the common causes of symptoms, for which MayShareCause must be true. A cause is a series of similar problems, ordered
// by Began, in which SharesCauseBegunAt links each problem to the one before it.
func GroupByCause(symptoms []Symptom) CausesByIntegration {
	symptoms = slices.Clone(symptoms)
	slices.SortStableFunc(symptoms, func(a, z Symptom) int { return a.Began.Compare(z.Began) })

	series := map[ProblemKey][]Cause{}
	for n, key := range groupingKeyPerSymptom(symptoms) {
		s := symptoms[n]
		all := series[key]
		if last := len(all) - 1; last >= 0 && s.SharesCauseBegunAt(all[last][len(all[last])-1].Began) {
			all[last] = append(all[last], s)
		} else {
			series[key] = append(all, Cause{s})
		}
	}

	causes := CausesByIntegration{}
	for _, all := range series {
		for _, cause := range slices.DeleteFunc(all, func(c Cause) bool { return len(c) < MinProblemsPerCause }) {
			for _, s := range cause {
				causes[[2]string{s.Mount, s.IntegrationName}] = cause
			}
		}
	}
	return causes
}

// groupingKeyPerSymptom returns the key by which each symptom is grouped. If Oracle still rejects a pod's users after a release, their reasons
// change one after another, although the cause stays the same. To keep those users in one group, their keys all get the reason
// ReasonLoginRefused.
func groupingKeyPerSymptom(symptoms []Symptom) (keys []ProblemKey) {
	waits := func(s Symptom) bool { return s.RefusedAfterRelease && s.Reason == account.ReasonUnlockedWaiting }
	released := map[string]bool{}
	for _, s := range symptoms {
		released[s.ServerURL] = released[s.ServerURL] || waits(s)
	}

	for _, s := range symptoms {
		if waits(s) || (s.Reason == account.ReasonWrongPassword && released[s.ServerURL]) {
			s.Reason = account.ReasonLoginRefused
		}
		keys = append(keys, s.ProblemKey)
	}
	return keys
}
