package domain

import (
	"crypto/rand"
	"net/http"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/scim"
	"vault-plugin-secrets-oracle-financials/oraclesim/users"
	"vault-plugin-secrets-oracle-financials/oraclesim/wire"
)

// domainSchema returns the URN of an Oracle-specific resource type.
func domainSchema(name string) string { return "urn:ietf:params:scim:schemas:oracle:idcs:" + name }

// missingAttributes is the messageId of the error for an incomplete request body. No other ID has been observed for this error.
const missingAttributes = "error.common.validation.missingReqAttributes"

// changeBody is the request body of the four resources that change a user. Each resource uses only some fields.
type changeBody struct {
	Password string `json:"password"`
	UserID   string `json:"userId"`
	Locked   *bool  `json:"locked"`
	Active   *bool  `json:"active"`
	// BypassNotification tells a real domain not to e-mail the user. The simulator ignores it.
	BypassNotification bool `json:"bypassNotification"`
}

// read decodes the request body for the named resource. On failure it writes an error response and returns false.
func (c *call) read(name string) (changeBody, bool) {
	var body changeBody
	ok := c.decode(domainSchema(name), &body)
	return body, ok
}

// decode parses a request body, whose "schemas" field must contain the given schema. On failure it writes an error response and
// returns false. The response never quotes a value from the body.
func (c *call) decode(schema string, body any) bool {
	var named struct {
		Schemas []string `json:"schemas"`
	}
	if err := wire.DecodeJSON(c.r, &named, body); err != nil {
		failDomain(c.w, http.StatusBadRequest, "Invalid request: "+err.Error()+".", "")
		return false
	}
	if !slices.Contains(named.Schemas, schema) {
		c.failMissing("schemas")
		return false
	}

	return true
}

func (c *call) failMissing(attribute string) {
	failDomain(c.w, http.StatusBadRequest, "Missing required attribute(s): "+attribute+".", missingAttributes)
}

// change calls f with the domain's account for id and responds with the result. An error from f is reported as a policy violation.
func (c *call) change(id, schema string, status int, f func(*users.Account, time.Time) (map[string]any, error)) {
	var shown map[string]any
	var err error
	found := c.domain.users.Visit(scim.ByID(id), users.DomainID, func(a *users.Account, now time.Time) {
		shown, err = f(a.InDomain(c.switches), now)
	})
	if !found {
		c.id = id
		c.notFound()
		return
	}

	if err != nil {
		failDomain(c.w, http.StatusBadRequest, "The password does not meet the password policy: "+err.Error()+".", "")
		return
	}

	shown["schemas"] = []string{domainSchema(schema)}
	c.answer(status, shown)
}

// changePassword sets a user's password to the value in the request (OCI SDK, UserPasswordChanger).
func (c *call) changePassword() {
	const name = "UserPasswordChanger"
	body, ok := c.read(name)
	if !ok {
		return
	}
	if body.Password == "" {
		c.failMissing("password")
		return
	}

	rules := c.domain.policyRules()
	c.change(c.id, name, http.StatusOK, func(a *users.Account, now time.Time) (map[string]any, error) {
		if err := rules.Allow(body.Password, a.Name, c.switches); err != nil {
			return nil, err
		}
		err := a.SetByDirectory(body.Password, "domain:"+c.client, now, c.switches)
		return map[string]any{"id": a.DomainID, "userName": a.Name}, err
	})
}

// resetPassword sets a random password and does not reveal it (OCI command line, user-password-resetter put).
func (c *call) resetPassword() {
	const name = "UserPasswordResetter"
	if _, ok := c.read(name); !ok {
		return
	}
	c.change(c.id, name, http.StatusOK, func(a *users.Account, now time.Time) (map[string]any, error) {
		a.ReplacePassword(rand.Text(), users.ByReset+c.client, now)
		return map[string]any{"id": a.DomainID}, nil
	})
}

// changeLock locks or unlocks a user (Identity Cloud Service, UserLockedStateChanger). Switches.APILockLag applies to an unlock.
func (c *call) changeLock() {
	const name = "UserLockedStateChanger"
	body, ok := c.read(name)
	if !ok {
		return
	}
	if body.UserID == "" || body.Locked == nil {
		c.failMissing("userId,locked")
		return
	}

	c.change(body.UserID, name, http.StatusCreated, func(a *users.Account, now time.Time) (map[string]any, error) {
		if *body.Locked {
			a.LockByAdmin(now, c.switches)
		} else {
			a.Unlock(now, c.switches)
		}
		return map[string]any{"userId": a.DomainID, "locked": a.Locked()}, nil
	})
}

// changeStatus activates or deactivates a user (UserStatusChanger).
func (c *call) changeStatus() {
	const name = "UserStatusChanger"
	body, ok := c.read(name)
	if !ok {
		return
	}
	if body.Active == nil {
		c.failMissing("active")
		return
	}

	c.change(c.id, name, http.StatusOK, func(a *users.Account, now time.Time) (map[string]any, error) {
		a.Disabled = !*body.Active
		a.Modified = now
		return map[string]any{"id": a.DomainID, "active": !a.Disabled}, nil
	})
}
