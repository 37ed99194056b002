package account

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// Passwords holds every password of one Oracle user that may be valid. They are stored together.
type Passwords struct {
	Username      string
	LoginRevision int64        // changes with every setting that affects this user's login
	Stored        secret.Value // the password believed to be valid
	// StoredPasswordEverWorked is set once Oracle has accepted Stored. AnyPasswordEverWorked is set once Oracle has accepted any password stored
	// for this user and server. Rotation requires AnyPasswordEverWorked; otherwise the author of an integration could take over any user.
	StoredPasswordEverWorked bool
	AnyPasswordEverWorked    bool
	// Previous is the most recent earlier password that is known to have worked.
	Previous      secret.Value
	PreviousSetAt time.Time // when Previous was set, if known
	Candidates    []Candidate
	Generated     bool      // the engine generated the stored password
	SetAt         time.Time // when the stored password was set in Oracle, as stated by an operator or assumed
	SetByUs       bool      // the engine set the password in Oracle
}

// A Candidate is a password that Oracle was asked to set. Oracle may have set it already, or may still do so.
type Candidate struct {
	Password     secret.Value
	SendDeadline time.Time // the deadline of the password change request
	// GeneratedUnserved marks a password that the engine generated, and that applications never got or that never worked while it was
	// stored. A later rotation may reuse only such candidates, so that an operator cannot choose the password that a rotation sets.
	GeneratedUnserved bool
	// ConfirmedByOracle is set if Oracle confirmed that it set this password. The candidate is then kept until a day after Oracle accepts a
	// login with another password.
	ConfirmedByOracle bool
}

const (
	// candidateLife is how long Oracle might take to apply an unanswered request. It exceeds every known queue or batch window.
	candidateLife = 24 * time.Hour
	// MaxCandidates limits the passwords per user that Oracle may still set. At the limit, no further rotation starts.
	MaxCandidates = 5
)

// withNewPassword stores a new password. The old password becomes Previous if it ever worked, and joins Candidates otherwise. The verified
// argument is the time just before a successful login with the new password, or zero if there was no such login.
func (p Passwords) withNewPassword(password secret.Value, verified, now time.Time, revision int64) Passwords {
	old := p
	loggedIn := !verified.IsZero()

	p.Stored = password
	p.StoredPasswordEverWorked = false
	p.SetAt = now
	p.SetByUs = true
	p.Generated = true
	p.LoginRevision = revision
	p = p.withStoredKeptIfCandidate(password) // if the new password was a candidate, it remains one
	if loggedIn {
		p = p.AfterAcceptedLogin(verified)
	}

	if p.Previous.Equal(password) { // the previous password is the stored one again
		p.Previous = secret.Value{}
		p.PreviousSetAt = time.Time{}
	}

	switch {
	case old.Stored.Equal(password): // There is no old password to keep.
	case old.StoredPasswordEverWorked:
		p.Previous = old.Stored
		p.PreviousSetAt = old.SetAt
	default:
		// Until a login verifies the new password, Oracle may still have the old generated password, so its candidate must not expire.
		keepUntilLogin := old.Generated && !loggedIn
		p = p.withCandidate(Candidate{Password: old.Stored, SendDeadline: now, GeneratedUnserved: old.Generated, ConfirmedByOracle: keepUntilLogin})
	}
	return p
}

// IsGenerated reports whether the engine generated password. It looks only at Stored and Candidates.
func (p Passwords) IsGenerated(password secret.Value) bool {
	return (p.Generated && p.Stored.Equal(password)) ||
		slices.ContainsFunc(p.Candidates, func(c Candidate) bool { return c.GeneratedUnserved && c.Password.Equal(password) })
}

// atCandidateLimit reports whether there are too many unexpired candidates to send another password.
func (p Passwords) atCandidateLimit(now time.Time) bool {
	open := 0
	for _, c := range p.Candidates {
		if !c.expired(now) {
			open++
		}
	}
	return open >= MaxCandidates
}

// AfterAcceptedLogin records a successful login with the stored password; now is the time just before that login. The login shows that no other
// password is valid, so expired candidates can now be dropped safely. Candidates that Oracle had confirmed setting expire candidateLife
// from now.
func (p Passwords) AfterAcceptedLogin(now time.Time) Passwords {
	p.StoredPasswordEverWorked = true
	p.AnyPasswordEverWorked = true
	p.Candidates = slices.DeleteFunc(slices.Clone(p.Candidates), func(c Candidate) bool { return c.expired(now) })
	for i, c := range p.Candidates {
		if c.ConfirmedByOracle {
			p.Candidates[i].ConfirmedByOracle = false
			p.Candidates[i].SendDeadline = now
		}
	}
	return p
}

// withCandidate adds c to the candidates, unless its password is empty or is the stored password.
func (p Passwords) withCandidate(c Candidate) Passwords {
	p.Candidates = candidatesWithout(p.Candidates, c.Password)
	if !c.Password.Equal(p.Stored) && !c.Password.IsZero() {
		p.Candidates = append(p.Candidates, c)
	}
	return p
}

// withStoredAsCandidate adds the stored password to the candidates, because a request to set it is still unanswered. Oracle could apply that
// request after the next rotation, which would bring this password back. The engine may log in with such a candidate, but never
// asks Oracle to set it again, because applications have seen it.
func (p Passwords) withStoredAsCandidate(deadline time.Time) Passwords {
	for _, c := range p.Candidates {
		if c.Password.Equal(p.Stored) {
			deadline = clock.Later(deadline, c.SendDeadline)
		}
	}
	p.Candidates = append(candidatesWithout(p.Candidates, p.Stored), Candidate{Password: p.Stored, SendDeadline: deadline})
	return p
}

// withStoredKeptIfCandidate updates Candidates after password has become the stored password. If password is a candidate, it remains one, because
// a delayed request could set it again.
func (p Passwords) withStoredKeptIfCandidate(password secret.Value) Passwords {
	at := slices.IndexFunc(p.Candidates, func(c Candidate) bool { return c.Password.Equal(password) })
	if at < 0 {
		return p
	}
	return p.withStoredAsCandidate(p.Candidates[at].SendDeadline)
}

// CandidatesExceptStored returns the candidates that are not the stored password, the newest first.
func (p Passwords) CandidatesExceptStored() []Candidate {
	others := candidatesWithout(p.Candidates, p.Stored)
	slices.Reverse(others)
	return others
}

// Resendable returns the unexpired, generated candidates that a rotation may ask Oracle to set again, newest last.
func (p Passwords) Resendable(now time.Time) []Candidate {
	return slices.DeleteFunc(candidatesWithout(p.Candidates, p.Stored), func(c Candidate) bool { return !c.GeneratedUnserved || c.expired(now) })
}

// withFutureTimesClamped corrects deadlines written by a clock that was ahead.
func (p Passwords) withFutureTimesClamped(now time.Time) Passwords {
	p.Candidates = slices.Clone(p.Candidates)
	for i, c := range p.Candidates {
		if c.SendDeadline.After(now.Add(SetTimeout + clock.MaxStep)) {
			p.Candidates[i].SendDeadline = now
		}
	}
	return p
}

func (p Passwords) hasFutureTimestamps(now time.Time) bool {
	return slices.ContainsFunc(p.Candidates, func(c Candidate) bool { return c.SendDeadline.After(now.Add(SetTimeout + clock.MaxStep)) })
}

// expired reports whether the candidate has expired. An expired candidate is dropped once Oracle accepts another password.
func (c Candidate) expired(now time.Time) bool {
	return !c.ConfirmedByOracle && now.After(c.SendDeadline.Add(candidateLife))
}

// acknowledgedCandidateLife is the nominal lifetime of a candidate that Oracle confirmed setting. Such a candidate starts to expire only
// when Oracle accepts another password.
const acknowledgedCandidateLife = 100 * 365 * Day

// CandidatesFullUntil returns when a full list of candidates has room again, or zero if the list is not full.
func CandidatesFullUntil(candidates []Candidate) time.Time {
	extra := len(candidates) - MaxCandidates
	if extra < 0 {
		return time.Time{}
	}
	return candidates[extra].discardAt() // the oldest come first
}

func (c Candidate) discardAt() time.Time {
	if c.ConfirmedByOracle {
		return c.SendDeadline.Add(acknowledgedCandidateLife)
	}
	return c.SendDeadline.Add(candidateLife)
}

func candidatesWithout(candidates []Candidate, password secret.Value) []Candidate {
	return slices.DeleteFunc(slices.Clone(candidates), func(c Candidate) bool { return c.Password.Equal(password) })
}
