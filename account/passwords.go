package account

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// Passwords is every password of one Oracle user that may be the live one, stored together.
type Passwords struct {
	Username      string
	LoginRevision int64        // new with everything that a login of this user depends on
	Stored        secret.Value // the stored one
	// LoggedIn is set once the stored password has logged in. KnownUser is set once any stored password has, for this user and server.
	// Rotation requires KnownUser; otherwise the author of an integration could take over any user.
	LoggedIn  bool
	KnownUser bool
	// Previous is the last other password that logged in. Two unverified writes do not push it out.
	Previous    secret.Value
	PreviousSet time.Time // when it was set, as far as that was known
	Candidates  []Candidate
	Own         bool      // the engine generated the stored password
	Set         time.Time // when Password was set in Oracle, as far as somebody stated it
	SetByUs     bool      // the engine set the password in Oracle
}

// Candidate is a password that Oracle was asked to set and perhaps did, or may do yet.
type Candidate struct {
	Password secret.Value
	Deadline time.Time // of the request that set it
	// Own marks a generated password that was never served. Only these are sent, so that an operator cannot choose the live password.
	Own bool
	// Acknowledged: Oracle said that it set it. It is kept until another password has logged in, and a day longer.
	Acknowledged bool
}

const (
	// candidateLife is how long a request whose answer was lost may still be carried out: longer than any queue or
	// batch window that was heard of.
	candidateLife = 24 * time.Hour
	// maxCandidates bounds what is kept: with so many, no rotation begins.
	maxCandidates = 5
)

// replaced gives the user another password. The one before is kept: as the last that logged in, or, where no login
// has verified it, as one that may be live all the same.
//
// verified is the instant before it logged in; zero: it has not.
func (k Passwords) replaced(password secret.Value, verified, now time.Time, revision int64) Passwords {
	loggedIn := !verified.IsZero()
	before, set, wasProved, own := k.Stored, k.Set, k.LoggedIn, k.Own
	k.Stored, k.LoggedIn, k.KnownUser = password, loggedIn, k.KnownUser || loggedIn
	k.Set, k.SetByUs, k.Own, k.LoginRevision = now, true, true, revision
	k = k.served(password)
	if loggedIn {
		k = k.Verified(verified)
	}
	if k.Previous.Equal(password) {
		k.Previous, k.PreviousSet = secret.Value{}, time.Time{}
	}
	switch {
	case before.Equal(password):
	case wasProved:
		k.Previous, k.PreviousSet = before, set
	default:
		k = k.kept(Candidate{Password: before, Deadline: now, Own: own, Acknowledged: own && !loggedIn})
	}
	return k
}

// IsOwn says whether the engine drew a password that is kept.
func (k Passwords) IsOwn(password secret.Value) bool {
	return k.Own && k.Stored.Equal(password) ||
		slices.ContainsFunc(k.Candidates, func(c Candidate) bool { return c.Own && c.Password.Equal(password) })
}

// full says whether so many passwords may be live that no further one is sent.
func (k Passwords) full(now time.Time) bool {
	open := 0
	for _, c := range k.Candidates {
		if !c.over(now) {
			open++
		}
	}
	return open >= maxCandidates
}

// Verified records that the stored password logged in after the given time. It clears acknowledgements of other passwords and drops
// candidates that had expired by then. Time alone drops none, because they may never have been tried.
func (k Passwords) Verified(now time.Time) Passwords {
	k.LoggedIn, k.KnownUser = true, true
	k.Candidates = slices.DeleteFunc(slices.Clone(k.Candidates), func(c Candidate) bool { return c.over(now) })
	for i, c := range k.Candidates {
		if c.Acknowledged {
			k.Candidates[i].Acknowledged, k.Candidates[i].Deadline = false, now
		}
	}
	return k
}

// kept remembers a password that Oracle may still set, or said it set.
func (k Passwords) kept(c Candidate) Passwords {
	k.Candidates = without(k.Candidates, c.Password)
	if !c.Password.Equal(k.Stored) && !c.Password.IsZero() {
		k.Candidates = append(k.Candidates, c)
	}
	return k
}

// stillSent is the passwords when a request that sets the stored password may still be carried out: after the next
// rotation that would make it the live one again. It is tried then, and never sent: it was served already.
func (k Passwords) stillSent(deadline time.Time) Passwords {
	for _, c := range k.Candidates {
		if c.Password.Equal(k.Stored) {
			deadline = clock.Later(deadline, c.Deadline)
		}
	}
	k.Candidates = append(without(k.Candidates, k.Stored), Candidate{Password: k.Stored, Deadline: deadline})
	return k
}

// served is the passwords when a candidate becomes the stored password. The request by which it became a candidate may still
// be carried out, and make it the live one again after others: it stays that long, and is never sent.
func (k Passwords) served(password secret.Value) Passwords {
	at := slices.IndexFunc(k.Candidates, func(c Candidate) bool { return c.Password.Equal(password) })
	if at < 0 {
		return k
	}
	return k.stillSent(k.Candidates[at].Deadline)
}

// Others gives the candidates that are not the stored password, the newest first.
func (k Passwords) Others() []Candidate { return newestFirst(without(k.Candidates, k.Stored)) }

// Resendable returns the generated passwords that may be sent again, newest last.
func (k Passwords) Resendable(now time.Time) []Candidate {
	return slices.DeleteFunc(without(k.Candidates, k.Stored), func(c Candidate) bool { return !c.Own || c.over(now) })
}

// rebased corrects the deadlines that a clock wrote which was ahead.
func (k Passwords) rebased(now time.Time) Passwords {
	k.Candidates = slices.Clone(k.Candidates)
	for i, c := range k.Candidates {
		if c.Deadline.After(now.Add(SetTime + clock.MaxStep)) {
			k.Candidates[i].Deadline = now
		}
	}
	return k
}

func (k Passwords) ahead(now time.Time) bool {
	return slices.ContainsFunc(k.Candidates, func(c Candidate) bool { return c.Deadline.After(now.Add(SetTime + clock.MaxStep)) })
}

// over says whether a candidate can no longer turn out to be live, once another password has logged in.
func (c Candidate) over(now time.Time) bool {
	return !c.Acknowledged && now.After(c.Deadline.Add(candidateLife))
}

// forever is later than anybody asks: until another password has logged in.
const forever = 100 * 365 * Day

// KeptUntil is when the last of the candidates can no longer be live, and, where there is no room for another, when
// there is again.
func KeptUntil(candidates []Candidate) (last, full time.Time) {
	for _, c := range candidates {
		last = clock.Later(last, c.until())
	}
	if extra := len(candidates) - maxCandidates; extra >= 0 {
		full = candidates[extra].until() // the oldest come first
	}
	return last, full
}

func (c Candidate) until() time.Time {
	if c.Acknowledged {
		return c.Deadline.Add(forever)
	}
	return c.Deadline.Add(candidateLife)
}

func without(candidates []Candidate, password secret.Value) []Candidate {
	return slices.DeleteFunc(slices.Clone(candidates), func(c Candidate) bool { return c.Password.Equal(password) })
}

// newestFirst gives candidates in the order in which they are tried.
func newestFirst(candidates []Candidate) []Candidate {
	turned := slices.Clone(candidates)
	slices.Reverse(turned)
	return turned
}
