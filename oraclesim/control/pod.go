package control

import (
	"net/http"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/fusion"
	"vault-plugin-secrets-oracle-financials/oraclesim/switches"
	"vault-plugin-secrets-oracle-financials/oraclesim/users"
)

// switchesBody is the JSON form of Switches. Its fields shadow the embedded durations, so that they are encoded as text.
type switchesBody struct {
	switches.Switches
	LockDuration          textDuration `json:"lock_duration"`
	APILockLag            textDuration `json:"api_lock_lag"`
	PasswordMaxAge        maxAge       `json:"password_max_age"`
	PasswordExpireWarning textDuration `json:"password_expire_warning"`
	PasswordMinAge        textDuration `json:"password_min_age"`
	PasswordDelay         textDuration `json:"password_delay"`
	TokenLifetime         textDuration `json:"token_lifetime"`
	DomainTokenLife       textDuration `json:"domain_token_life"`
}

func newSwitchesBody(s switches.Switches) switchesBody {
	return switchesBody{
		Switches:              s,
		LockDuration:          textDuration(s.LockDuration),
		APILockLag:            textDuration(s.APILockLag),
		PasswordMaxAge:        maxAge(s.PasswordMaxAge),
		PasswordExpireWarning: textDuration(s.PasswordExpireWarning),
		PasswordMinAge:        textDuration(s.PasswordMinAge),
		PasswordDelay:         textDuration(s.PasswordDelay),
		TokenLifetime:         textDuration(s.TokenLifetime),
		DomainTokenLife:       textDuration(s.DomainTokenLife),
	}
}

func (b switchesBody) switches() switches.Switches {
	s := b.Switches
	s.LockDuration = time.Duration(b.LockDuration)
	s.APILockLag = time.Duration(b.APILockLag)
	s.PasswordMaxAge = time.Duration(b.PasswordMaxAge)
	s.PasswordExpireWarning = time.Duration(b.PasswordExpireWarning)
	s.PasswordMinAge = time.Duration(b.PasswordMinAge)
	s.PasswordDelay = time.Duration(b.PasswordDelay)
	s.TokenLifetime = time.Duration(b.TokenLifetime)
	s.DomainTokenLife = time.Duration(b.DomainTokenLife)
	return s
}

func (c *control) showSwitches(*http.Request) (any, error) {
	return newSwitchesBody(c.pod.Switches()), nil
}

// patchSwitches changes only the switches in the request body. A zero value restores the default.
func (c *control) patchSwitches(r *http.Request) (any, error) {
	body := newSwitchesBody(c.pod.Switches())
	if err := decode(r, &body); err != nil {
		return nil, err
	}
	if err := c.pod.SetSwitches(body.switches()); err != nil {
		return nil, err
	}
	return c.showSwitches(r)
}

// resourceBody is the JSON form of a fusion.Resource.
type resourceBody struct {
	Name        string       `json:"name"`
	Module      users.Module `json:"module"`
	Attributes  []string     `json:"attributes"`
	NeedsFinder bool         `json:"needs_finder"`
	Empty       bool         `json:"-"`
}

func (c *control) listResources(*http.Request) (any, error) {
	var resources []resourceBody
	for _, r := range c.pod.Resources() {
		resources = append(resources, resourceBody(r))
	}
	return map[string]any{"resources": neverNull(resources)}, nil
}

func (c *control) addResource(r *http.Request) (any, error) {
	var body resourceBody
	if err := decode(r, &body); err != nil {
		return nil, err
	}
	if err := c.pod.AddResource(fusion.Resource(body)); err != nil {
		return nil, err
	}
	return c.listResources(r)
}

func (c *control) removeResource(r *http.Request) (any, error) {
	if err := c.pod.RemoveResource(r.PathValue("name")); err != nil {
		return nil, err
	}
	return c.listResources(r)
}

func (c *control) removeModule(r *http.Request) (any, error) {
	if err := c.pod.RemoveModule(users.Module(r.PathValue("module"))); err != nil {
		return nil, err
	}
	return c.listResources(r)
}
