package users

import (
	"net/http"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/switches"
)

// BearerReason is the outcome of authentication with an access token. Clients never see it: every refusal is the same 401.
type BearerReason string

// The values of BearerReason.
const (
	BearerAccepted BearerReason = "accepted"
	// BearerForeign means that the token is malformed or was not issued by the pod's domain.
	BearerForeign BearerReason = "foreign"
	// BearerWrongAudience means that the token is for administering the domain, not for the pod.
	BearerWrongAudience BearerReason = "wrong_audience"
	BearerExpired       BearerReason = "expired"
	BearerRevoked       BearerReason = "revoked"
	// BearerClientCredentials means that the token was issued for a client, and Switches.ClientCredentialsEnded is set.
	BearerClientCredentials BearerReason = "client_credentials"
	BearerUnknownUser       BearerReason = "unknown_user"
	BearerDisabled          BearerReason = "disabled"
	// BearerLocked means that the user is locked, or was unlocked less than Switches.APILockLag ago.
	BearerLocked BearerReason = "locked"
)

// BearerReasons returns all values of BearerReason.
func BearerReasons() []BearerReason {
	return []BearerReason{
		BearerAccepted, BearerForeign, BearerWrongAudience, BearerExpired, BearerRevoked, BearerClientCredentials, BearerUnknownUser,
		BearerDisabled, BearerLocked,
	}
}

// A BearerRequest records one attempt to authenticate at the pod with an access token.
type BearerRequest struct {
	// Time is read from the pod's clock.
	Time     time.Time    `json:"time"`
	Method   string       `json:"method"`
	Path     string       `json:"path"`
	Accepted bool         `json:"accepted"`
	Reason   BearerReason `json:"reason"`
	// TokenID is the ID of the UserToken, or empty if the domain did not issue the token for the pod.
	TokenID string `json:"token_id"`
}

// A bearerEntry is a logged BearerRequest. All users share one log, because a token can outlive its user.
type bearerEntry struct {
	user string // normalized by accountKey
	BearerRequest
}

// BearerRequests returns the requests made with a user's access tokens, oldest first. They do not count as logins. If user is empty,
// it returns the requests whose token identified no user.
func (u *Users) BearerRequests(user string) []BearerRequest {
	u.mu.Lock()
	defer u.mu.Unlock()
	var requests []BearerRequest
	for _, entry := range u.bearers.All() {
		if entry.user == accountKey(user) {
			requests = append(requests, entry.BearerRequest)
		}
	}
	return requests
}

// JudgedToken is the result of the domain's check of an access token, before the user's account is checked.
type JudgedToken struct {
	ID, User string
	Reason   BearerReason
}

// LoginWithToken authenticates a request by its access token. It returns the user name in its stored letter case.
func (u *Users) LoginWithToken(t JudgedToken, r *http.Request) (name string, accepted bool) {
	u.mu.Lock()
	defer u.mu.Unlock()

	now := u.now()
	a := u.accounts[accountKey(t.User)]
	if a != nil {
		u.refresh(a, now)
		name = a.Name
	}
	if t.Reason == BearerAccepted {
		t.Reason = a.judgeBearer(now, u.switches)
	}

	accepted = t.Reason == BearerAccepted
	if !accepted && a != nil && u.switches.BearerRefusalsCount {
		a.streak.add(false)
		a.refuse(true, now, u.switches)
	}

	u.bearers.Add(bearerEntry{
		user: accountKey(t.User),
		BearerRequest: BearerRequest{
			Time:     now,
			Method:   r.Method,
			Path:     r.URL.Path,
			Accepted: accepted,
			Reason:   t.Reason,
			TokenID:  t.ID,
		},
	})

	return name, accepted
}

// judgeBearer decides whether the account's state allows a request with a valid token. By default a locked account is accepted. The
// password's state never matters. The receiver is nil for an unknown user; otherwise the caller must refresh it first.
func (a *Account) judgeBearer(now time.Time, s switches.Switches) BearerReason {
	switch {
	case a == nil:
		return BearerUnknownUser
	case a.Disabled:
		return BearerDisabled
	case s.LockedUserTokenRefused && (now.Before(a.LockedUntil) || now.Before(a.lagUntil)):
		return BearerLocked
	}
	return BearerAccepted
}
