package podtest

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// The schema extensions that hold the state of a domain user's account and password.
const (
	userState     = "urn:ietf:params:scim:schemas:oracle:idcs:extension:userState:User"
	passwordState = "urn:ietf:params:scim:schemas:oracle:idcs:extension:passwordState:User" //nolint:gosec // G101: the name of a schema
)

// lastLoginDate is absent if the domain knows of no login of the user.
const lastLoginDate = userState + ":lastSuccessfulLoginDate"

// stateAttributes returns the attributes that the engine reads.
func stateAttributes() []string {
	return []string{
		userState + ":locked.on", userState + ":locked.expired", userState + ":loginAttempts",
		passwordState + ":expired", passwordState + ":mustChange", passwordState + ":cantExpire",
		passwordState + ":lastSuccessfulSetDate", passwordState + ":applicablePasswordPolicy",
	}
}

// attributesParameter returns the part of a query that asks for all attributes that the engine reads.
func attributesParameter() string {
	attributes := append([]string{"id", "userName", "active", lastLoginDate}, stateAttributes()...)
	return "&attributes=" + url.QueryEscape(strings.Join(attributes, ","))
}

func domainChecks() []check {
	checks := []check{
		{
			name:     "domain-token",
			question: "How long does a token live?",
			needs:    needsDomain,
			assumes:  "3600 seconds",
			ask:      askToken,
		},
		{
			name:     "domain-user",
			question: "What does the domain tell of a user's state?",
			needs:    needsDomain,
			assumes:  "all that the engine reads",
			ask:      askDomainUser,
		},
		{
			name:     "domain-search",
			question: "Does one search for 25 user names, joined by or, find this user?",
			needs:    needsDomain,
			assumes:  "yes, and no other user",
			ask:      askDomainSearch,
		},
		{
			name:     "domain-store",
			question: "Does a login at the pod show in the domain?",
			needs:    needsDomain,
			password: true,
			assumes:  "yes: the domain is the login store",
			ask:      askStore,
		},
	}

	checks = append(checks, policyChecks()...)
	return append(checks, check{
		name:     "domain-engine",
		question: "What does the engine read in the domain?",
		needs:    needsDomain,
		assumes:  "the user, and every fact of its state",
		ask:      askDomainEngine,
	})
}

// askToken gets a token for the domain's client, saves it for the later checks, and judges its lifetime.
func askToken(ctx context.Context, s *session) finding {
	client := s.client
	client.isOAuthClient = true
	answer, err := s.rightLogin(ctx, question{
		base:   s.domain,
		path:   tokenPath,
		accept: acceptJSON,
		by:     client,
		form:   url.Values{"grant_type": {"client_credentials"}, "scope": {"urn:opc:idm:__myscopes__"}},
	})
	if err != nil {
		return notAsked(err)
	}

	object := answer.object()
	token, _ := object["access_token"].(string)
	if answer.status != http.StatusOK || token == "" {
		if object["error"] == "invalid_client" { // some servers report this with a 400
			s.recordLoginAnswer(true)
			s.endReason = refusedRight
		}
		return inconclusive("no token: "+form(answer), answer)
	}

	s.token = credential{username: s.client.username, secret: s.client.secret, token: secret.New(token)}
	s.redactor.add(s.token)

	lifetime, hasLifetime := object["expires_in"].(float64)
	if !hasLifetime {
		return judge(false, "it does not say", answer)
	}
	return judge(lifetime == 3600, fmt.Sprintf("%v seconds", lifetime), answer)
}

// fromDomain sends a request to the domain with the client's token, which does not count as a login.
func (s *session) fromDomain(ctx context.Context, place string) (*exchange, error) {
	if s.token.token.IsZero() {
		return nil, notAskedError{"there is no token"}
	}
	return s.send(ctx, question{base: s.domain, path: "/admin/v1/" + place, accept: acceptJSON, by: s.token})
}

// observation is what the domain reported about a user.
type observation struct {
	known     bool // the domain answered
	lastLogin string
	attempts  float64
	counted   bool // attempts is known
	policyID  string
	missing   []string // the stateAttributes that were absent
}

var plainID = regexp.MustCompile(`^[A-Za-z0-9_-][A-Za-z0-9._-]{0,127}$`)

// observe looks the user up in the domain. If that fails, it returns a finding with the reason.
func (s *session) observe(ctx context.Context) (observed observation, answer *exchange, failure *finding) {
	return s.observeUser(ctx, s.user.username)
}

// observeUser looks the named user up in the domain. If that fails, it returns a finding with the reason.
func (s *session) observeUser(ctx context.Context, name string) (observed observation, answer *exchange, failure *finding) {
	answer, err := s.fromDomain(ctx, userFilter(name)+attributesParameter())
	if err != nil {
		f := notAsked(err)
		return observed, nil, &f
	}

	resources, _ := answer.object()["Resources"].([]any)
	if answer.status != http.StatusOK || len(resources) != 1 {
		f := inconclusive(fmt.Sprintf("not one user of this name: %s", form(answer)), answer)
		return observed, answer, &f
	}

	user, _ := resources[0].(map[string]any)
	observed.known = true
	for _, path := range stateAttributes() {
		if valueAt(user, path) == nil {
			_, attribute, _ := strings.Cut(path, "User:")
			observed.missing = append(observed.missing, attribute)
		}
	}
	observed.lastLogin, _ = valueAt(user, lastLoginDate).(string)
	observed.attempts, observed.counted = valueAt(user, userState+":loginAttempts").(float64)

	// askPolicy puts the ID into a URL path unescaped, so an ID with unusual characters is dropped.
	if id, _ := valueAt(user, passwordState+":applicablePasswordPolicy.value").(string); plainID.MatchString(id) {
		observed.policyID = id
	}
	return observed, answer, nil
}

// valueAt returns an attribute by its schema and path, or nil if it is absent.
func valueAt(user map[string]any, path string) any {
	at := strings.LastIndex(path, ":")
	inner, _ := user[path[:at]].(map[string]any)
	parent, child, nested := strings.Cut(path[at+1:], ".")
	if !nested {
		return inner[parent]
	}
	object, _ := inner[parent].(map[string]any)
	return object[child]
}

func askDomainUser(ctx context.Context, s *session) finding {
	observed, answer, failure := s.observe(ctx)
	if failure != nil {
		return *failure
	}
	s.observation = observed
	if len(observed.missing) == 0 {
		return judge(true, fmt.Sprintf("all %d attributes", len(stateAttributes())), answer)
	}
	return judge(false, "without "+strings.Join(observed.missing, ", "), answer)
}

// askDomainSearch asks for the user among names that nobody has. The user is in the middle, because a domain might evaluate only the
// first or the last term.
func askDomainSearch(ctx context.Context, s *session) finding {
	if !s.observation.known {
		return inconclusive("not asked: the domain did not tell of the user", nil)
	}

	names := make([]string, 25)
	for i := range names {
		names[i] = fmt.Sprintf("PODTEST_NO_SUCH_USER_%02d", i)
	}
	names[len(names)/2] = s.user.username

	answer, err := s.fromDomain(ctx, userFilter(names...)+attributesParameter())
	if err != nil {
		return notAsked(err)
	}

	var list struct {
		Total     *int `json:"totalResults"`
		Resources []struct{ UserName string }
	}
	switch err := json.Unmarshal(answer.body, &list); {
	case err != nil || answer.status != http.StatusOK || list.Total == nil:
		return judge(false, "no: the domain rejects the search: "+form(answer), answer)
	case len(list.Resources) == 0:
		return judge(false, "no: the search returns nobody", answer)
	case *list.Total != 1 || len(list.Resources) != 1 || !strings.EqualFold(list.Resources[0].UserName, s.user.username):
		return judge(false, "the search returns users that it did not ask for", answer)
	}

	return judge(true, "yes, and no other user", answer)
}

// askStore logs in at the pod and checks whether the domain has recorded the login. This shows without a refused login that the
// two share their accounts.
func askStore(ctx context.Context, s *session) finding {
	if !s.observation.known {
		return inconclusive("not asked: the domain did not tell of the user", nil)
	}

	login, err := s.get(ctx, ledgers+"?onlyData=true&limit=1", acceptADF)
	if err != nil {
		return notAsked(err)
	}

	observed, answer, failure := s.observe(ctx)
	if failure != nil {
		return *failure
	}

	moved := observed.lastLogin != s.observation.lastLogin
	s.observation = observed
	if moved {
		return judge(true, "yes, the date of the last login moved", answer)
	}
	return judge(false, fmt.Sprintf("no: a login (%d) did not move the date of the last one, or not at once", login.status), answer)
}
