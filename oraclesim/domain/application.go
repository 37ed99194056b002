package domain

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/oraclesim/users"
)

// An Application is a confidential OAuth application with the pod's scope. It gets access tokens for users by signed assertions, and
// for itself by the client_credentials grant. If a [Client] has the same ID, both describe the same application, which can then also
// administer the domain.
type Application struct {
	// ID is the client ID. It must not be empty or contain a colon (RFC 7617).
	ID string
	// Secret authenticates the application in a Basic header. If it is empty, the application must use a signed assertion.
	Secret string
	// Inactive creates a deactivated application, which cannot get tokens.
	Inactive bool
}

// ApplicationState describes an application, without its secret.
type ApplicationState struct {
	ID        string `json:"id"`
	Active    bool   `json:"active"`
	HasSecret bool   `json:"has_secret"`
	// ScopeRemoved reports whether the application lacks the pod's scope.
	ScopeRemoved bool `json:"scope_removed"`
	// Certificates lists the aliases of the assigned certificates, oldest assignment first.
	Certificates []string `json:"certificates"`
}

type application struct {
	secret       users.Digest // zero if there is no secret
	active       bool
	scopeRemoved bool
	aliases      []string // aliases in Domain.clientCertificates
}

// ErrUnknownApplication is returned, wrapped, if an application does not exist.
var ErrUnknownApplication = errors.New("the domain has no such application")

// AddApplication adds an application to the domain.
func (d *Domain) AddApplication(a Application) error {
	if a.ID == "" || strings.Contains(a.ID, ":") {
		return fmt.Errorf("application id %q must be non-empty and hold no colon", a.ID)
	}

	d.mu.Lock()
	defer d.mu.Unlock()

	if _, exists := d.applications[a.ID]; exists {
		return fmt.Errorf("application %q exists already", a.ID)
	}

	added := &application{active: !a.Inactive}
	if a.Secret != "" {
		added.secret = users.DigestOf(a.Secret)
	}

	d.applications[a.ID] = added
	return nil
}

// RemoveApplication deletes an application and the certificates that only it uses. Its tokens stay valid, as in a real domain.
func (d *Domain) RemoveApplication(id string) error {
	return d.changeApplication(id, func(a *application) error {
		delete(d.applications, id)
		for _, alias := range a.aliases {
			d.deleteIfUnassigned(alias)
		}
		return nil
	})
}

// SetApplicationActive activates or deactivates an application. Its tokens stay valid.
func (d *Domain) SetApplicationActive(id string, on bool) error {
	return d.changeApplication(id, func(a *application) error {
		a.active = on
		return nil
	})
}

// SetApplicationSecret replaces an application's secret, as regenerating it does. The old secret stops working at once, also for a
// [Client] with the same ID. Its tokens stay valid.
func (d *Domain) SetApplicationSecret(id, secret string) error {
	return d.changeApplication(id, func(a *application) error {
		if secret == "" {
			return fmt.Errorf("application %q needs a secret", id)
		}

		a.secret = users.DigestOf(secret)
		if c, ok := d.clients[id]; ok {
			c.secret = a.secret
		}
		return nil
	})
}

// SetApplicationScope gives the pod's scope to an application, or removes it. Without the scope, neither grant issues tokens for the
// pod. Its tokens stay valid.
func (d *Domain) SetApplicationScope(id string, on bool) error {
	return d.changeApplication(id, func(a *application) error {
		a.scopeRemoved = !on
		return nil
	})
}

// scopeRemoved reports whether id names an application that lacks the pod's scope. The caller must hold d.mu.
func (d *Domain) scopeRemoved(id string) bool {
	a, ok := d.applications[id]
	return ok && a.scopeRemoved
}

// Applications returns the applications, sorted by ID.
func (d *Domain) Applications() []ApplicationState {
	d.mu.Lock()
	defer d.mu.Unlock()

	var states []ApplicationState
	for _, id := range slices.Sorted(maps.Keys(d.applications)) {
		a := d.applications[id]
		states = append(states, ApplicationState{
			ID:           id,
			Active:       a.active,
			HasSecret:    a.secret != users.Digest{},
			ScopeRemoved: a.scopeRemoved,
			Certificates: append([]string{}, a.aliases...),
		})
	}

	return states
}

// changeApplication calls f on the application with the given ID while holding d.mu.
func (d *Domain) changeApplication(id string, f func(*application) error) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	a, ok := d.applications[id]
	if !ok {
		return fmt.Errorf("application %q: %w", id, ErrUnknownApplication)
	}
	return f(a)
}
