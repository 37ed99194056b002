// Package fusion is the API of the pod itself: ERP resources, SCIM, userAccounts and SOAP services.
package fusion

import (
	"net/http"

	"vault-plugin-secrets-oracle-financials/internal/oraclesim/domain"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim/journal"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim/users"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim/wire"
)

// API is the pod's own: ERP and HCM resources behind a password or an access token.
type API struct {
	users     *users.Users
	domain    *domain.Domain // whose tokens it takes
	resources *Catalogue
	counted   journal.Counter
	documents documentStore
}

// NewAPI serves users, who log in by a password or by a token of the domain, what the catalogue lists.
func NewAPI(users *users.Users, domain *domain.Domain, resources *Catalogue) *API {
	return &API{users: users, domain: domain, resources: resources}
}

// Serve carries out a request that no fault concerns.
func (a *API) Serve(w http.ResponseWriter, r *http.Request) {
	switches := a.users.Switches()
	if a.barred(w, r, switches) {
		return
	}
	target := a.locate(r.URL.Path)
	_, isDescription := serviceDescription(r)
	switch {
	case switches.ResourceBeforeLogin && target.kind == targetNone:
		wire.NotFound(w)
	case switches.CatalogueWithoutLogin && target.kind == targetCatalogue, isDescription && r.Header.Get("Authorization") == "":
		a.Dispatch(w, r, "")
	default:
		a.WithLogin(w, r, a.Dispatch)
	}
}

// WithLogin authenticates, and goes on only when that succeeds.
func (a *API) WithLogin(w http.ResponseWriter, r *http.Request, next func(http.ResponseWriter, *http.Request, string)) {
	if isMessage(r) {
		a.withMessageLogin(w, r, next)
		return
	}
	user, accepted := a.admit(r)
	if !accepted {
		wire.Unauthorized(w)
		return
	}
	next(w, r, user)
}

// Dispatch hands the request of an authenticated user to its API.
func (a *API) Dispatch(w http.ResponseWriter, r *http.Request, user string) {
	a.serveTarget(w, r, a.locate(r.URL.Path), user)
}

// admit authenticates one request, by its access token or by its password. It returns the user's name as the pod spells it.
func (a *API) admit(r *http.Request) (name string, accepted bool) {
	if value, carried := wire.BearerToken(r); carried {
		return a.users.LoginWithToken(a.domain.JudgeToken(value), r)
	}
	return a.users.Login(r)
}
