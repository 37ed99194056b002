// Package fusion is the API of the pod itself: ERP resources, SCIM, userAccounts and SOAP services.
package fusion

import (
	"net/http"

	"vault-plugin-secrets-oracle-financials/oraclesim/domain"
	"vault-plugin-secrets-oracle-financials/oraclesim/journal"
	"vault-plugin-secrets-oracle-financials/oraclesim/users"
	"vault-plugin-secrets-oracle-financials/oraclesim/wire"
)

// API serves the pod's ERP and HCM resources, which require a password or an access token.
type API struct {
	users     *users.Users
	domain    *domain.Domain // validates access tokens
	resources *Catalogue
	counter   journal.Counter
	documents documentStore
}

// NewAPI returns an API that serves the given resources. Users log in with a password or with a token from domain.
func NewAPI(users *users.Users, domain *domain.Domain, resources *Catalogue) *API {
	return &API{users: users, domain: domain, resources: resources}
}

// Serve handles a request to which no injected fault applies.
func (a *API) Serve(w http.ResponseWriter, r *http.Request) {
	switches := a.users.Switches()
	if a.rejectEarly(w, r, switches) {
		return
	}

	target := a.locate(r.URL.Path)
	_, isDescription := serviceDescription(r)
	switch {
	case switches.ResourceBeforeLogin && target.kind == targetNone:
		wire.NotFound(w)
	case switches.CatalogueWithoutLogin && (target.kind == targetCatalogue || target.kind == targetDescribe),
		isDescription && r.Header.Get("Authorization") == "":
		a.Dispatch(w, r, "")
	default:
		a.WithLogin(w, r, a.Dispatch)
	}
}

// WithLogin authenticates the request and calls next if that succeeds.
func (a *API) WithLogin(w http.ResponseWriter, r *http.Request, next func(http.ResponseWriter, *http.Request, string)) {
	if isMessage(r) {
		a.withMessageLogin(w, r, next)
		return
	}
	user, accepted := a.authenticate(r)
	if !accepted {
		wire.Unauthorized(w)
		return
	}
	next(w, r, user)
}

// Dispatch routes a request from an authenticated user.
func (a *API) Dispatch(w http.ResponseWriter, r *http.Request, user string) {
	a.serveTarget(w, r, a.locate(r.URL.Path), user)
}

// authenticate checks the request's access token or password, and returns the user name in its stored letter case.
func (a *API) authenticate(r *http.Request) (name string, accepted bool) {
	if value, carried := wire.BearerToken(r); carried {
		return a.users.LoginWithToken(a.domain.JudgeToken(value), r)
	}
	return a.users.Login(r)
}
