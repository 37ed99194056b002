package domain

import (
	"crypto/rand"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/oraclesim/switches"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim/wire"
)

// Paths of an identity domain (OCI IAM Identity Domains API, and Oracle Identity Cloud Service before it).
const (
	OAuthPath        = "/oauth2/v1/token"
	authenticatePath = "/sso/v1/sdk/authenticate"
	adminRoot        = "/admin/v1/"
)

// ownScopes is the scope that grants a client what its application roles hold.
const ownScopes = "urn:opc:idm:__myscopes__"

// typeSCIM is the media type of the domain's answers (RFC 7644).
const typeSCIM = "application/scim+json"

// unauthorizedPage is what a domain answers to an access token that is not good, where everything else is JSON.
const unauthorizedPage = "<!DOCTYPE html><html><head><title>401 Unauthorized</title></head><body>Unauthorized</body></html>\n"

// API is the identity domain: tokens for clients, and the administration of users for those who hold one.
type API struct{ domain *Domain }

// NewAPI serves a domain.
func NewAPI(d *Domain) *API { return &API{domain: d} }

// Serve carries out a request that no fault concerns.
func (a *API) Serve(w http.ResponseWriter, r *http.Request) {
	a.identify(w)
	w.Header().Set("Date", a.domain.users.Now().UTC().Format(http.TimeFormat))
	if a.domain.throttles() || r.URL.Path == OAuthPath && a.domain.throttlesToken() {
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

// identify gives an answer the header by which Oracle's support finds a request.
func (a *API) identify(w http.ResponseWriter) { w.Header().Set("X-ORACLE-DMS-ECID", ecid()) }

func ecid() string { return strings.ToLower(rand.Text()) }

// throttles counts a request and says whether it gets 429.
func (d *Domain) throttles() bool {
	_, inSecond := d.counted.Add(d.users.Now)
	limit := d.users.Switches().DomainRateLimit
	return limit > 0 && inSecond > limit
}

// throttlesToken reports whether a token request exceeds the limit per minute, and counts it otherwise.
func (d *Domain) throttlesToken() bool {
	limit, now := d.users.Switches().DomainTokensPerMinute, d.users.Now()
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

// WithLogin lets a request pass whose access token is good.
func (a *API) WithLogin(w http.ResponseWriter, r *http.Request, next func(http.ResponseWriter, *http.Request, string)) {
	id := a.domain.ClientOf(r)
	if id == "" && r.URL.Path != OAuthPath {
		a.identify(w)
		wire.WriteBody(w, http.StatusUnauthorized, wire.TypeHTML, unauthorizedPage)
		return
	}
	next(w, r, id)
}

// Dispatch hands the request of a client to its resource.
func (a *API) Dispatch(w http.ResponseWriter, r *http.Request, id string) {
	a.identify(w)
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
	if !served || !addressed(r.Method, call.id) {
		failDomain(w, http.StatusMethodNotAllowed, "The simulator does not serve "+r.Method+" here.", "")
		return
	}
	if !a.domain.clientHas(id, resource.right) {
		failDomain(w, http.StatusForbidden, "You do not have permission to perform this operation.", "")
		return
	}
	serve(&call)
}

// addressed says whether a method is meant for a whole resource type, which has no id, or for the one resource of an id.
func addressed(method, id string) bool {
	switch method {
	case http.MethodGet:
		return true
	case http.MethodPost:
		return id == ""
	}
	return id != ""
}

// domainResource is one resource type of the domain, with the right that it takes.
type domainResource struct {
	right      Right
	operations operations
}

// operations are what a resource type serves, by method.
type operations map[string]func(*call)

func domainResources() map[string]domainResource {
	return map[string]domainResource{
		"Users":                    {RightReadUsers, operations{http.MethodGet: (*call).users}},
		"PasswordPolicies":         {RightReadUsers, operations{http.MethodGet: (*call).policies}},
		"UserPasswordChanger":      {RightChangePasswords, operations{http.MethodPut: (*call).changePassword}},
		"UserPasswordResetter":     {RightChangePasswords, operations{http.MethodPut: (*call).resetPassword}},
		"UserLockedStateChanger":   {RightChangeState, operations{http.MethodPost: (*call).changeLock}},
		"UserStatusChanger":        {RightChangeState, operations{http.MethodPut: (*call).changeStatus}},
		"OAuthPartnerCertificates": {RightManageCertificates, partnerPlace().operations()},
		"OAuthClientCertificates":  {RightManageCertificates, clientPlace().operations()},
		"Apps":                     {RightManageCertificates, operations{http.MethodGet: (*call).apps, http.MethodPatch: (*call).patchApp}},
	}
}

// call is one request of a client, which has the right to it.
type call struct {
	domain   *Domain
	w        http.ResponseWriter
	r        *http.Request
	client   string
	id       string // of the resource, may be empty
	switches switches.Switches
}

func (c *call) answer(status int, body any) { wire.WriteJSON(c.w, status, typeSCIM, body) }

// URNs of the domain's errors (OCI IAM, REST API responses).
const (
	scimErrorSchema   = "urn:ietf:params:scim:api:messages:2.0:Error"
	domainErrorSchema = "urn:ietf:params:scim:api:oracle:idcs:extension:messages:Error"
)

// failDomain answers in SCIM's form; status is a string in it. Functional failures carry no message id.
func failDomain(w http.ResponseWriter, status int, detail, messageID string) {
	body := map[string]any{
		"schemas": []string{scimErrorSchema, domainErrorSchema}, "detail": detail, "status": strconv.Itoa(status),
	}
	if messageID != "" {
		body[domainErrorSchema] = map[string]string{"messageId": messageID}
	}
	wire.WriteJSON(w, status, typeSCIM, body)
}
