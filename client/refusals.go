package client

import (
	"slices"
	"time"
)

// maxRefusals is the number of refused credentials that a Client remembers.
const maxRefusals = 32

// refusals lists recently refused credentials, oldest first.
type refusals []refusal

type refusal struct {
	Credential
	blockedUntil time.Time // no token of this user is sent before this time; may be zero
}

func (r refusals) with(refused Credential, blockedUntil time.Time) refusals {
	r = append(r, refusal{refused, blockedUntil})
	return r[max(0, len(r)-maxRefusals):]
}

func (r refusals) contains(got Credential) bool {
	return slices.ContainsFunc(r, func(old refusal) bool { return got.same(old.Credential) })
}

// blockedUntil returns when the Client may again send tokens for got.Username. It returns the zero time if no block is recorded.
func (r refusals) blockedUntil(got Credential) time.Time {
	var last time.Time
	for _, old := range r {
		if got.renews(old.Credential) && old.blockedUntil.After(last) {
			last = old.blockedUntil
		}
	}
	return last
}

// without removes a credential from the list, and unblocks the tokens of its user.
func (r refusals) without(valid Credential) refusals {
	for i := range r {
		if valid.renews(r[i].Credential) {
			r[i].blockedUntil = time.Time{}
		}
	}
	return slices.DeleteFunc(r, func(old refusal) bool { return valid.same(old.Credential) })
}
