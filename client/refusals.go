package client

import (
	"slices"
	"time"
)

// remembered is how many refused credentials are known again.
const remembered = 32

// refusals are the credentials that Oracle refused last, the oldest first.
type refusals []refusal

type refusal struct {
	Credential
	hold time.Time // until then no other token of this user is sent either; zero: a fresh one may be, at once
}

func (r refusals) with(refused Credential, hold time.Time) refusals {
	r = append(r, refusal{refused, hold})
	return r[max(0, len(r)-remembered):]
}

// include says whether this credential was refused.
func (r refusals) include(got Credential) bool {
	for _, old := range r {
		if got.same(old.Credential) {
			return true
		}
	}
	return false
}

// hold is until when no token of this user is sent; zero or past: one may be.
func (r refusals) hold(got Credential) time.Time {
	var last time.Time
	for _, old := range r {
		if got.renews(old.Credential) && old.hold.After(last) {
			last = old.hold
		}
	}
	return last
}

// without forgets the refusal of a credential, and ends the hold on its user's tokens.
func (r refusals) without(valid Credential) refusals {
	for i := range r {
		if valid.renews(r[i].Credential) {
			r[i].hold = time.Time{}
		}
	}
	return slices.DeleteFunc(r, func(old refusal) bool { return valid.same(old.Credential) })
}
