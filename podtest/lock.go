package podtest

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// maxLockLogins limits the failed logins that may lock the user. It is twice the assumed threshold.
const maxLockLogins = 10

// tokenMargin is how long a token must still be valid, so that neither the pod's clock nor a slow request explains its refusal.
const tokenMargin = 2 * time.Minute

// What the domain is assumed to show, in the words of lockState.describeSince.
const (
	assumedLock   = "locked.on true, lockDate new, reason 0, loginAttempts 5, lastFailedLoginDate new, lastModified kept"
	assumedUnlock = "locked.on false, lockDate absent, reason absent, loginAttempts 0, lastFailedLoginDate kept, lastModified kept"
)

// lockChecks returns the checks that lock the user by failed logins, and unlock it as an administrator does.
func lockChecks() []check {
	return []check{
		{
			name:     "lock-shown",
			question: "What does the domain show of a lock by failed logins?",
			needs:    needsLock,
			password: true,
			assumes:  assumedLock,
			ask:      askLock,
		},
		{
			name:     "lock-search",
			question: "Does a search of the domain by locked.on find the locked user?",
			needs:    needsLock,
			password: true,
			assumes:  "yes, and only locked users",
			ask:      askLockSearch,
		},
		{
			name:     "lock-token",
			question: "Does a token from before the lock still work?",
			needs:    needsLockAndToken,
			password: true,
			assumes:  "yes: token accepted",
			ask:      askLockToken,
		},
		{
			name:     "unlock-shown",
			question: "What does the domain still show after an unlock?",
			needs:    needsLock,
			password: true,
			assumes:  assumedUnlock,
			ask:      askUnlock,
		},
	}
}

// lockState is what a domain shows of a user's lock. The dates are only compared.
type lockState struct {
	ID       string `json:"id"`
	UserName string `json:"userName"`
	Meta     struct {
		LastModified string `json:"lastModified"`
	} `json:"meta"`
	State struct {
		Locked struct {
			On       *bool  `json:"on"`
			LockDate string `json:"lockDate"`
			Reason   *int   `json:"reason"`
		} `json:"locked"`
		LoginAttempts *int   `json:"loginAttempts"`
		LastFailed    string `json:"lastFailedLoginDate"`
	} `json:"urn:ietf:params:scim:schemas:oracle:idcs:extension:userState:User"`
}

func (l lockState) isLocked() bool { return l.State.Locked.On != nil && *l.State.Locked.On }

func (l lockState) attempts() int {
	if l.State.LoginAttempts == nil {
		return 0
	}
	return *l.State.LoginAttempts
}

// describeSince describes the state, and says of each date whether it has changed since before.
func (l lockState) describeSince(before lockState) string {
	lock := l.State.Locked
	return fmt.Sprintf("locked.on %s, lockDate %s, reason %s, loginAttempts %s, lastFailedLoginDate %s, lastModified %s",
		orAbsent(lock.On), dateChange(before.State.Locked.LockDate, lock.LockDate), orAbsent(lock.Reason), orAbsent(l.State.LoginAttempts),
		dateChange(before.State.LastFailed, l.State.LastFailed), dateChange(before.Meta.LastModified, l.Meta.LastModified))
}

func orAbsent[T bool | int](value *T) string {
	if value == nil {
		return "absent"
	}
	return fmt.Sprint(*value)
}

func dateChange(before, now string) string {
	switch now {
	case "":
		return "absent"
	case before:
		return "kept"
	}
	return "new"
}

func (s *session) readLock(ctx context.Context) (lockState, error) {
	attributes := "id,userName,meta.lastModified," + userState + ":locked," + userState + ":loginAttempts," + userState + ":lastFailedLoginDate"
	answer, err := s.fromDomain(ctx, userFilter(s.user.username)+"&attributes="+url.QueryEscape(attributes))
	if err != nil {
		return lockState{}, err
	}

	var list struct{ Resources []lockState }
	err = json.Unmarshal(answer.body, &list)
	if err != nil || answer.status != http.StatusOK || len(list.Resources) != 1 || !strings.EqualFold(list.Resources[0].UserName, s.user.username) {
		return lockState{}, notAskedError{"the domain did not tell of the user: " + form(answer)}
	}
	return list.Resources[0], nil
}

// unlock asks the domain to unlock a user (REST API for Identity Domains, Unlock a User).
func (s *session) unlock(ctx context.Context, id string) (*exchange, error) {
	quotedID, _ := json.Marshal(id) // a string always marshals
	return s.send(ctx, question{
		base:   s.domain,
		path:   "/admin/v1/UserLockedStateChanger",
		accept: acceptJSON,
		by:     s.token,
		json:   `{"schemas":["urn:ietf:params:scim:schemas:oracle:idcs:UserLockedStateChanger"],"userId":` + string(quotedID) + `,"locked":false}`,
	})
}

// prepareLock returns the state before the lock. It first unlocks the user, who is not locked, so that a client without that
// permission locks nobody. A 400 passes, because a domain may object that there is no lock.
func (s *session) prepareLock(ctx context.Context) (lockState, error) {
	if err := s.mayChange(); err != nil {
		return lockState{}, err
	}

	state, err := s.readLock(ctx)
	if err != nil {
		return state, err
	}

	answer, err := s.unlock(ctx, state.ID)
	if err != nil {
		return state, err
	}
	if answer.status/100 != 2 && answer.status != http.StatusBadRequest {
		return state, notAskedError{"the client could not unlock the user: " + form(answer)}
	}
	return s.readLock(ctx)
}

// askLock sends wrong passwords until the domain shows a lock. It stops at one that the domain does not count, because the domain
// could then not end the pod's lock either.
func askLock(ctx context.Context, s *session) finding {
	before, err := s.prepareLock(ctx)
	if err != nil {
		return notAsked(err)
	}

	s.lock = before
	for sent := 1; sent <= maxLockLogins; sent++ {
		if sent > 1 {
			s.noLoginReason = "" // an exception to the rule that no password follows a refusal
		}

		refusedBefore := s.refused
		answer, err := s.wrongLogin(ctx)
		s.mayBeLocked = s.mayBeLocked || s.refused > refusedBefore
		if err != nil {
			return notAsked(err)
		}
		if answer.status != http.StatusUnauthorized {
			return inconclusive("a wrong password was not refused: "+form(answer), answer)
		}

		state, err := s.readLock(ctx)
		if err != nil {
			return notAsked(err)
		}

		counted := state.attempts() > s.lock.attempts()
		s.lock = state
		switch {
		case state.isLocked():
			return judge(state.describeSince(before) == assumedLock, state.describeSince(before), nil)
		case !counted:
			return inconclusive("stopped, because the domain did not count a failed login, or not at once", nil)
		}
	}

	return judge(false, fmt.Sprintf("no lock after %d failed logins: %s", maxLockLogins, s.lock.describeSince(before)), nil)
}

// askLockSearch asks for all locked users, in the largest page that a domain gives. A domain that ignores the filter returns the user
// too, so the others must be locked as well.
func askLockSearch(ctx context.Context, s *session) finding {
	if !s.lock.isLocked() {
		return inconclusive("not asked: the domain had shown no lock", nil)
	}

	query := url.Values{
		"filter":     {userState + ":locked.on eq true"},
		"attributes": {"id," + userState + ":locked"},
		"count":      {"1000"},
	}
	answer, err := s.fromDomain(ctx, "Users?"+strings.ReplaceAll(query.Encode(), "+", "%20"))
	if err != nil {
		return notAsked(err)
	}

	var list struct {
		Total     *int `json:"totalResults"`
		Resources []lockState
	}
	switch err := json.Unmarshal(answer.body, &list); {
	case answer.status == http.StatusBadRequest:
		return judge(false, "no: the domain rejects the filter: "+form(answer), answer)
	case err != nil || answer.status != http.StatusOK || list.Total == nil:
		return inconclusive("no list of users: "+form(answer), answer)
	case slices.ContainsFunc(list.Resources, func(user lockState) bool { return !user.isLocked() }):
		return judge(false, "the search also returns users that are not locked", answer)
	case slices.ContainsFunc(list.Resources, func(user lockState) bool { return user.ID == s.lock.ID }):
		return judge(true, "yes, and only locked users", answer)
	case *list.Total > len(list.Resources):
		return inconclusive("the user is not on the first page of locked users", answer)
	}

	return judge(false, "no, or not at once", answer)
}

// askLockToken sends the signer's token again while the user is locked. It uses the engine's client, which stops at the first refusal
// and never ends the run, so that the unlock follows whatever the pod answers.
func askLockToken(ctx context.Context, s *session) finding {
	switch ends := s.signerToken.ends; {
	case s.endReason != "":
		return notAsked(ErrEnded)
	case !s.lock.isLocked():
		return inconclusive("not asked: the domain had shown no lock", nil)
	case !s.tokenAccepted:
		return inconclusive("not asked: the pod had not accepted the token before the lock", nil)
	case !ends.IsZero() && ends.Sub(s.now()) < tokenMargin:
		return inconclusive("not asked: the token has ended, or is about to", nil)
	}

	findings := s.survey(ctx, s.signerToken)
	if findings.Login == oracle.LoginAccepted {
		return judge(true, "yes: token accepted", nil)
	}
	if findings.Login != oracle.LoginRefused {
		return inconclusive("the token could not be tried: "+string(findings.Cause.Outcome), nil)
	}

	// The domain may have counted the refusal, which askUnlock must not take for an effect of the unlock.
	if state, err := s.readLock(ctx); err == nil {
		s.lock = state
	}
	if s.trials != nil && !s.trials.lastSet.IsZero() {
		return inconclusive("token refused, perhaps because this run has changed the password", nil)
	}
	return judge(false, "no: token refused", nil)
}

// askUnlock unlocks the user after any failed login of askLock, because a lock may have begun that it did not see.
func askUnlock(ctx context.Context, s *session) finding {
	if !s.mayBeLocked {
		return inconclusive("not asked: the user was not locked", nil)
	}

	answer, err := s.unlock(ctx, s.lock.ID)
	if err != nil {
		return notAsked(err)
	}
	if !s.lock.isLocked() {
		return inconclusive("the domain had shown no lock", answer)
	}
	if answer.status/100 != 2 {
		return inconclusive("the user was not unlocked: "+form(answer), answer)
	}

	state, err := s.readLock(ctx)
	if err != nil {
		return notAsked(err)
	}

	s.unlocked = !state.isLocked()
	return judge(state.describeSince(s.lock) == assumedUnlock, state.describeSince(s.lock), answer)
}
