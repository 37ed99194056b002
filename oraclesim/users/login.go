package users

import (
	"net/http"
	"time"
)

// Reason is the outcome of a login. Clients never see it: every refusal is the same 401.
type Reason string

// The values of Reason.
const (
	ReasonAccepted      Reason = "accepted"
	ReasonWrongPassword Reason = "wrong_password"
	ReasonLocked        Reason = "locked"
	// ReasonLockLag means that the user was unlocked less than Switches.APILockLag ago.
	ReasonLockLag  Reason = "lock_lag"
	ReasonExpired  Reason = "expired"
	ReasonDisabled Reason = "disabled"
	// ReasonFederated means that the user must use single sign-on instead of a password.
	ReasonFederated Reason = "federated"
	// ReasonMustChange means that the password is correct but must be changed at the next sign-in.
	ReasonMustChange Reason = "must_change"
	// ReasonPasswordLoginsEnded means that the pod no longer accepts passwords. Neither the password nor the account was checked.
	ReasonPasswordLoginsEnded Reason = "password_logins_ended"
)

// A Login records one attempt by a known user to authenticate with a password, such as in a Basic header or a UsernameToken.
type Login struct {
	// Time is read from the pod's clock.
	Time     time.Time `json:"time"`
	Accepted bool      `json:"accepted"`
	Reason   Reason    `json:"reason"`
	Path     string    `json:"path"`
	// ClientAgent is the User-Agent header.
	ClientAgent string `json:"client_agent"`
}

// Logins returns the user's logins, oldest first, or nil for an unknown user.
func (u *Users) Logins(user string) []Login {
	u.mu.Lock()
	defer u.mu.Unlock()
	a, ok := u.accounts[accountKey(user)]
	if !ok {
		return nil
	}
	return a.logins.All()
}

// Login authenticates one request by its password. It returns the user name in its stored letter case.
func (u *Users) Login(r *http.Request) (name string, accepted bool) {
	user, password, ok := r.BasicAuth()
	if !ok {
		return "", false
	}
	return u.LoginWith(user, password, r)
}

// LoginWith is like Login, but uses the given user name and password instead of the Basic header.
func (u *Users) LoginWith(user, password string, r *http.Request) (name string, accepted bool) {
	u.mu.Lock()
	defer u.mu.Unlock()

	a, ok := u.accounts[accountKey(user)]
	if !ok {
		return "", false
	}

	now := u.now()
	u.refresh(a, now)
	reason := ReasonPasswordLoginsEnded
	if !u.switches.PasswordLoginsEnded {
		reason = a.login(password, now, u.switches)
	}

	accepted = reason == ReasonAccepted
	a.logins.Add(Login{Time: now, Accepted: accepted, Reason: reason, Path: r.URL.Path, ClientAgent: r.UserAgent()})
	return a.Name, accepted
}

// LoginAtDomain authenticates a user at the identity domain.
func (u *Users) LoginAtDomain(user, password string, r *http.Request) (reason Reason, known bool) {
	u.mu.Lock()
	defer u.mu.Unlock()

	a, known := u.accounts[accountKey(user)]
	if !known {
		return ReasonWrongPassword, false
	}

	now := u.now()
	u.refresh(a, now)
	reason = a.InDomain(u.switches).login(password, now, u.switches)

	a.logins.Add(Login{
		Time:        now,
		Accepted:    reason == ReasonAccepted,
		Reason:      reason,
		Path:        r.URL.Path,
		ClientAgent: r.UserAgent(),
	})
	return reason, true
}
