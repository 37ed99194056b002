package domain

import (
	"crypto/rand"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/switches"
	"vault-plugin-secrets-oracle-financials/oraclesim/wire"
)

// Paths of an identity domain (OCI IAM Identity Domains API, and Oracle Identity Cloud Service before it).
const (
	OAuthPath        = "/oauth2/v1/token"
	authenticatePath = "/sso/v1/sdk/authenticate"
	adminRoot        = "/admin/v1/"
)

// ownScopes is the scope that grants a client all rights of its application roles.
const ownScopes = "urn:opc:idm:__myscopes__"

// typeSCIM is the media type of the domain's answers (RFC 7644).
const typeSCIM = "application/scim+json"

// unauthorizedPage is the response to an invalid access token. All other responses of a domain are JSON.
const unauthorizedPage = "<!DOCTYPE html><html><head><title>401 Unauthorized</title></head><body>Unauthorized</body></html>\n"

// API is the HTTP API of the identity domain. It issues tokens and lets clients administer users.
type API struct{ domain *Domain }

// NewAPI returns the API of d.
func NewAPI(d *Domain) *API { return &API{domain: d} }

// Serve handles a request to which no injected fault applies.
func (a *API) Serve(w http.ResponseWriter, r *http.Request) {
	a.setECID(w)
	w.Header().Set("Date", a.domain.users.Now().UTC().Format(http.TimeFormat))
	if a.domain.throttles() || (r.URL.Path == OAuthPath && a.domain.throttlesToken()) {
		wire.RetryAfter(w, a.domain.users.Switches())
		failDomain(w, http.StatusTooManyRequests, "Too many requests.", "")
		return
	}

	if r.URL.Path == OAuthPath {
		a.serveToken(w, r)
		return
	}
	a.WithLogin(w, r, a.Dispatch)
}

// setECID sets the response header that Oracle Support uses to find a request.
func (a *API) setECID(w http.ResponseWriter) { w.Header().Set("X-ORACLE-DMS-ECID", ecid()) }

func ecid() string { return strings.ToLower(rand.Text()) }

// throttles counts a request and reports whether it exceeds the rate limit.
func (d *Domain) throttles() bool {
	_, inSecond := d.counter.Add(d.users.Now)
	limit := d.users.Switches().DomainRateLimit
	return limit > 0 && inSecond > limit
}

// throttlesToken reports whether a token request exceeds the limit per minute. Rejected requests do not count towards the limit.
func (d *Domain) throttlesToken() bool {
	limit := d.users.Switches().DomainTokensPerMinute
	now := d.users.Now()
	if limit == 0 {
		return false
	}

	d.mu.Lock()
	defer d.mu.Unlock()

	d.tokenRequests = slices.DeleteFunc(d.tokenRequests, func(at time.Time) bool { return now.Sub(at).Abs() >= time.Minute })
	if len(d.tokenRequests) >= limit {
		return true
	}

	d.tokenRequests = append(d.tokenRequests, now)
	return false
}

// WithLogin calls next if the request has a valid access token or is for the token endpoint.
func (a *API) WithLogin(w http.ResponseWriter, r *http.Request, next func(http.ResponseWriter, *http.Request, string)) {
	id := a.domain.ClientOf(r)
	if id == "" && r.URL.Path != OAuthPath {
		a.setECID(w)
		wire.WriteBody(w, http.StatusUnauthorized, wire.TypeHTML, unauthorizedPage)
		return
	}
	next(w, r, id)
}

// Dispatch routes a request from the authenticated client with the given ID.
func (a *API) Dispatch(w http.ResponseWriter, r *http.Request, id string) {
	a.setECID(w)
	switch r.URL.Path {
	case OAuthPath:
		a.serveToken(w, r)
		return
	case authenticatePath:
		a.authenticate(w, r)
		return
	}

	rest, ok := strings.CutPrefix(strings.TrimSuffix(r.URL.Path, "/"), adminRoot)
	parts := strings.Split(rest, "/")
	resource, known := domainResources()[parts[0]]
	if !ok || !known || len(parts) > 2 {
		failDomain(w, http.StatusNotFound, "No such resource.", "")
		return
	}

	call := call{domain: a.domain, w: w, r: r, client: id, switches: a.domain.users.Switches()}
	if len(parts) == 2 {
		call.id = parts[1]
	}

	serve, served := resource.operations[r.Method]
	if !served || !methodFitsID(r.Method, call.id) {
		failDomain(w, http.StatusMethodNotAllowed, "The simulator does not serve "+r.Method+" here.", "")
		return
	}

	switch status := a.domain.denial(id, parts[0], resource.right); status {
	case 0:
		serve(&call)
	case http.StatusUnauthorized:
		failDomain(w, status, "You are not authorized to perform this action.", "error.common.common.accessDenied")
	default:
		failDomain(w, status, "You do not have permission to perform this operation.", "")
	}
}

// methodFitsID reports whether a resource ID is present as the method requires: never for POST, optionally for GET, else always.
func methodFitsID(method, id string) bool {
	switch method {
	case http.MethodGet:
		return true
	case http.MethodPost:
		return id == ""
	}
	return id != ""
}

// A domainResource is a resource type of the domain, with the right needed to use it.
type domainResource struct {
	right      Right
	operations operations
}

// operations maps HTTP methods to the handlers of a resource type.
type operations map[string]func(*call)

func domainResources() map[string]domainResource {
	return map[string]domainResource{
		"Users":                    {RightReadUsers, operations{http.MethodGet: (*call).users}},
		"PasswordPolicies":         {RightReadUsers, operations{http.MethodGet: (*call).policies}},
		"UserPasswordChanger":      {RightChangePasswords, operations{http.MethodPut: (*call).changePassword}},
		"UserPasswordResetter":     {RightChangePasswords, operations{http.MethodPut: (*call).resetPassword}},
		"UserLockedStateChanger":   {RightChangeState, operations{http.MethodPost: (*call).changeLock}},
		"UserStatusChanger":        {RightChangeState, operations{http.MethodPut: (*call).changeStatus}},
		"OAuthPartnerCertificates": {RightManageCertificates, partnerStore().operations()},
		"OAuthClientCertificates":  {RightManageCertificates, clientStore().operations()},
		"Apps":                     {RightManageCertificates, operations{http.MethodGet: (*call).apps, http.MethodPatch: (*call).patchApp}},
	}
}

// A call is one request from an authorized client.
type call struct {
	domain   *Domain
	w        http.ResponseWriter
	r        *http.Request
	client   string
	id       string // resource ID from the path, if any
	switches switches.Switches
}

func (c *call) answer(status int, body any) { wire.WriteJSON(c.w, status, typeSCIM, body) }

// URNs of the domain's errors (OCI IAM, REST API responses).
const (
	scimErrorSchema   = "urn:ietf:params:scim:api:messages:2.0:Error"
	domainErrorSchema = "urn:ietf:params:scim:api:oracle:idcs:extension:messages:Error"
)

// failDomain writes a SCIM error, which encodes the status as a string. An empty messageID is omitted, because some errors of a real
// domain have none.
func failDomain(w http.ResponseWriter, status int, detail, messageID string) {
	body := map[string]any{
		"schemas": []string{scimErrorSchema, domainErrorSchema},
		"detail":  detail,
		"status":  strconv.Itoa(status),
	}
	if messageID != "" {
		body[domainErrorSchema] = map[string]string{"messageId": messageID}
	}
	wire.WriteJSON(w, status, typeSCIM, body)
}
