package oracle_test

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const (
	extension = `urn:ietf:params:scim:schemas:oracle:idcs:extension:`
	policyID  = "StandardPasswordPolicy"
	inForce   = `"applicablePasswordPolicy":{"value":"` + policyID + `","$ref":"https://x/"}`
)

func okJSON(text string) http.HandlerFunc { return body(200, "application/json", text) }

// domainUser returns a user as JSON, with the given members at the top level, in userState and in passwordState.
func domainUser(members, state, password string) string {
	return `{"userName":"` + someone + `"` + members + `,"` + extension + `userState:User":{` + state + `},"` + extension +
		`passwordState:User":{` + password + `}}`
}

// Each case covers one fact about a domain's user. A fact that is missing or has the wrong type is unknown.
func TestDomainFacts(t *testing.T) {
	t.Parallel()
	type view = oracle.UserStatus
	tests := map[string]struct {
		members, state, password string
		want                     oracle.UserStatus
	}{
		"nothing": {},
		"a healthy user": {
			`,"id":"a1b2","active":true`, `"locked":{"on":false,"expired":false},"loginAttempts":0`,
			`"expired":false,"mustChange":false,"cantExpire":false,"lastSuccessfulSetDate":"2026-11-01T08:09:10.123Z"`,
			view{
				ID: "a1b2", Active: oracle.Yes, Locked: oracle.No, Expired: oracle.No, MustChange: oracle.No, CannotExpire: oracle.No,
				PasswordSetAt: at(t, "2026-11-01T08:09:10.123Z"), FailedLoginCount: new(0),
			},
		},
		"a locked user": {
			``, `"locked":{"on":true,"reason":0,"lockDate":"2026-11-22T10:00:00+02:00"},"loginAttempts":5`, ``,
			view{Locked: oracle.Yes, LockReason: oracle.LockedByPassword, LockedSince: at(t, "2026-11-22T08:00:00Z"), FailedLoginCount: new(5)},
		},
		"a last login": {
			``, `"lastSuccessfulLoginDate":"2026-11-21T22:23:24.5-01:00"`, ``, view{LastLogin: at(t, "2026-11-21T23:23:24.5Z")},
		},
		"a last login in another place": {`,"lastSuccessfulLoginDate":"2026-11-21T22:23:24Z"`, ``, `"lastSuccessfulLoginDate":"2026-11-21T22:23:24Z"`, view{}},
		"an expired user":               {``, ``, `"expired":true,"mustChange":true`, view{Expired: oracle.Yes, MustChange: oracle.Yes}},
		"expired in userState":          {``, `"locked":{"on":false,"expired":true}`, `"expired":false`, view{Locked: oracle.No, Expired: oracle.Yes}},
		"expired in passwordState":      {``, `"locked":{"expired":false}`, `"expired":true`, view{Expired: oracle.Yes}},
		"not expired in userState":      {``, `"locked":{"expired":false}`, ``, view{}}, // Oracle evaluates this flag only at the next login
		"not expired in passwordState":  {``, ``, `"expired":false`, view{Expired: oracle.No}},
		"a password without end":        {``, ``, `"cantExpire":true`, view{CannotExpire: oracle.Yes}},
		"inactive":                      {`,"active":false`, ``, ``, view{Active: oracle.No}},
		"a lock that is over keeps no date": {
			``, `"locked":{"on":false,"reason":1,"lockDate":"2026-11-22T10:00:00Z"}`, ``, view{Locked: oracle.No},
		},
		"lock details without the flag": {``, `"locked":{"reason":1,"lockDate":"2026-11-22T10:00:00Z"}`, ``, view{}},
		"a lock of another type":        {``, `"locked":true`, ``, view{}},
		"facts as texts": {
			`,"active":"true"`, `"locked":{"on":"true","expired":"false"}`,
			`"expired":"true","mustChange":"false","cantExpire":1`,
			view{},
		},
		"facts that are null":          {`,"active":null`, `"locked":{"on":null},"loginAttempts":null`, `"expired":null,"lastSuccessfulSetDate":null`, view{}},
		"attempts as a text":           {``, `"loginAttempts":"3"`, ``, view{}},
		"negative attempts":            {``, `"loginAttempts":-1`, ``, view{}},
		"attempts in halves":           {``, `"loginAttempts":1.5`, ``, view{}},
		"absurd attempts":              {``, `"loginAttempts":1000001`, ``, view{}},
		"attempts that overflow":       {``, `"loginAttempts":1e400`, ``, view{}},
		"the most attempts accepted":   {``, `"loginAttempts":1000000`, ``, view{FailedLoginCount: new(1_000_000)}},
		"a time without a fraction":    {``, ``, `"lastSuccessfulSetDate":"2026-11-01T08:09:10Z"`, view{PasswordSetAt: at(t, "2026-11-01T08:09:10Z")}},
		"a time without a zone":        {``, ``, `"lastSuccessfulSetDate":"2026-11-01T08:09:10"`, view{}},
		"a time as Fusion writes it":   {``, ``, `"lastSuccessfulSetDate":"2026-11-01 08:09:10.000"`, view{}},
		"a time as a number":           {``, ``, `"lastSuccessfulSetDate":1793520550`, view{}},
		"a time before Fusion":         {``, ``, `"lastSuccessfulSetDate":"1970-01-01T00:00:00Z"`, view{}},
		"a time that cannot be stored": {``, ``, `"lastSuccessfulSetDate":"9999-12-31T23:59:59-23:59"`, view{}},
		"an id with a slash":           {`,"id":"a/../b"`, ``, ``, view{}},
		"an id of dots":                {`,"id":".."`, ``, ``, view{}},
		"an id that is too long":       {`,"id":"` + strings.Repeat("x", 129) + `"`, ``, ``, view{}},
		"facts in other places": {
			`,"locked":{"on":true},"expired":true,"loginAttempts":5`, `"active":false,"on":true`,
			`"locked":{"on":true},"loginAttempts":2`,
			view{},
		},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test.want.Found = oracle.Yes
			p := domain{token: okJSON(tokenAnswer), users: okJSON(counted(domainUser(test.members, test.state, test.password)))}.start(t)
			got := newClient(t).LookUp(within(t, patience), domainAt(p), someone)
			wantLookUp(t, got, oracle.LookupResult{Login: oracle.LoginAccepted, Answer: answered(oracle.OK, 200, ""), Status: test.want})
			if got := asked(p); got != "token Basic, Users Bearer" {
				t.Errorf("asked %s", got)
			}
		})
	}
}

func TestLockReasons(t *testing.T) {
	t.Parallel()
	for reason, want := range map[string]oracle.LockReason{
		"0": oracle.LockedByPassword, "1": oracle.LockedByAdministrator, "2": oracle.LockedByReset, "3": oracle.LockedByMFA,
		"4": oracle.LockedByFederatedMFA, "5": oracle.LockedByDatabaseLogin, "6": oracle.LockReasonNotKnown, "-1": oracle.LockReasonNotKnown,
		`"0"`: oracle.LockReasonNotKnown, "null": oracle.LockReasonNotKnown, "0.5": oracle.LockReasonNotKnown,
	} {
		p := domain{token: okJSON(tokenAnswer), users: okJSON(counted(domainUser("", `"locked":{"on":true,"reason":`+reason+`}`, "")))}.start(t)
		view := newClient(t).LookUp(within(t, patience), domainAt(p), someone).Status
		if view.Locked != oracle.Yes || view.LockReason != want {
			t.Errorf("reason %s = %q, want %q", reason, view.LockReason, want)
		}
	}
}

// A lookup also reads the user's password policy. If that fails, only the rules are missing.
func TestDomainPolicies(t *testing.T) {
	t.Parallel()
	const days = 24 * time.Hour
	policy := func(members string) http.HandlerFunc { return okJSON(`{"id":"` + policyID + `"` + members + `}`) }
	tests := map[string]struct {
		state  string
		policy http.HandlerFunc
		want   oracle.PasswordAndLockRules
		asked  string
	}{
		"a policy": {
			inForce, policy(`,"passwordExpiresAfter":120,"passwordExpireWarning":7,"maxIncorrectAttempts":5,"lockoutDuration":30,"minLength":12`),
			oracle.PasswordAndLockRules{
				MaxAge: new(120 * days), ExpiryWarningPeriod: new(7 * days), LockAfter: new(5), LockDuration: new(30 * time.Minute),
				Password: &oracle.PasswordRules{MinLength: 12},
			},
			policyID,
		},
		"never": {
			inForce, policy(`,"passwordExpiresAfter":0,"passwordExpireWarning":0,"maxIncorrectAttempts":0,"lockoutDuration":0`),
			oracle.PasswordAndLockRules{MaxAge: new(time.Duration(0)), ExpiryWarningPeriod: new(time.Duration(0)), LockAfter: new(0)},
			policyID,
		},
		"of which nothing is said": {inForce, policy(``), oracle.PasswordAndLockRules{WasReadButEmpty: true}, policyID},
		"null and texts": {
			inForce,
			policy(`,"passwordExpiresAfter":null,"passwordExpireWarning":"7","maxIncorrectAttempts":"5","lockoutDuration":true`),
			oracle.PasswordAndLockRules{WasReadButEmpty: true},
			policyID,
		},
		"negative": {
			inForce,
			policy(`,"passwordExpiresAfter":-1,"passwordExpireWarning":-1,"maxIncorrectAttempts":-1,"lockoutDuration":-1`),
			oracle.PasswordAndLockRules{WasReadButEmpty: true},
			policyID,
		},
		"absurd": {
			inForce,
			policy(`,"passwordExpiresAfter":36501,"passwordExpireWarning":1e9,"maxIncorrectAttempts":1000001,` +
				`"lockoutDuration":52560001`),
			oracle.PasswordAndLockRules{WasReadButEmpty: true},
			policyID,
		},
		"durations that overflow": {
			inForce, policy(`,"passwordExpiresAfter":9223372036854775807,"lockoutDuration":9223372036854775807`),
			oracle.PasswordAndLockRules{WasReadButEmpty: true},
			policyID,
		},
		"the longest durations accepted": {
			inForce, policy(`,"passwordExpiresAfter":36500,"lockoutDuration":52560000`),
			oracle.PasswordAndLockRules{MaxAge: new(36500 * days), LockDuration: new(36500 * days)},
			policyID,
		},
		"another policy":         {inForce, okJSON(`{"id":"Other","passwordExpiresAfter":120}`), oracle.PasswordAndLockRules{}, policyID},
		"a policy without an id": {inForce, okJSON(`{"passwordExpiresAfter":120}`), oracle.PasswordAndLockRules{}, policyID},
		"a list of policies":     {inForce, okJSON(counted(`{"id":"` + policyID + `","passwordExpiresAfter":120}`)), oracle.PasswordAndLockRules{}, policyID},
		"not permitted":          {inForce, body(403, "application/json", `{"Errors":[{"code":"403"}]}`), oracle.PasswordAndLockRules{}, policyID},
		"not accepted":           {inForce, body(401, "text/html", "<p>"), oracle.PasswordAndLockRules{}, policyID},
		"not there":              {inForce, nil, oracle.PasswordAndLockRules{}, policyID},
		"with another status": {
			inForce, body(400, "application/json", `{"id":"`+policyID+`","passwordExpiresAfter":120}`),
			oracle.PasswordAndLockRules{},
			policyID,
		},
		"a page": {
			inForce, body(200, "text/html", `{"id":"`+policyID+`","passwordExpiresAfter":120}`),
			oracle.PasswordAndLockRules{},
			policyID,
		},
		"too much": {
			inForce, policy(`,"passwordExpiresAfter":120,"x":"` + strings.Repeat("x", oracle.MaxAnswer) + `"`),
			oracle.PasswordAndLockRules{},
			policyID,
		},
		"no policy named":         {``, policy(`,"passwordExpiresAfter":120`), oracle.PasswordAndLockRules{}, ""},
		"a name that is null":     {`"applicablePasswordPolicy":null`, policy(``), oracle.PasswordAndLockRules{}, ""},
		"a name of another type":  {`"applicablePasswordPolicy":{"value":7}`, policy(``), oracle.PasswordAndLockRules{}, ""},
		"a name as a text":        {`"applicablePasswordPolicy":"` + policyID + `"`, policy(``), oracle.PasswordAndLockRules{}, ""},
		"a name that leads away":  {`"applicablePasswordPolicy":{"value":"../Users"}`, policy(``), oracle.PasswordAndLockRules{}, ""},
		"a name that leads up":    {`"applicablePasswordPolicy":{"value":".."}`, policy(``), oracle.PasswordAndLockRules{}, ""},
		"a name with a query":     {`"applicablePasswordPolicy":{"value":"x?y"}`, policy(``), oracle.PasswordAndLockRules{}, ""},
		"a name that is too long": {`"applicablePasswordPolicy":{"value":"` + strings.Repeat("x", 129) + `"}`, policy(``), oracle.PasswordAndLockRules{}, ""},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := domain{token: okJSON(tokenAnswer), users: okJSON(counted(domainUser("", "", test.state))), policy: test.policy}.start(t)
			got := newClient(t).LookUp(within(t, patience), domainAt(p), someone)
			wantLookUp(t, got, oracle.LookupResult{
				Login: oracle.LoginAccepted, Answer: answered(oracle.OK, 200, ""), Status: oracle.UserStatus{Found: oracle.Yes, Rules: test.want},
			})

			want := "token Basic, Users Bearer"
			if test.asked != "" {
				want += ", " + test.asked + " Bearer"
			}

			if got := asked(p); got != want {
				t.Errorf("asked %s, want %s", got, want)
			}
		})
	}
}

// Each case is the domain's response to a user query with a valid token. The login is always accepted, because a token was
// issued. The query carries only that token, so it may be retried.
func TestDomainAnswers(t *testing.T) {
	t.Parallel()
	json := func(status int, text string) http.HandlerFunc { return body(status, "application/json", text) }
	known := domainUser(`,"active":true`, "", "")

	rows, none := answered(oracle.OK, 200, ""), answered(oracle.NoRows, 200, "")
	odd := func(words string) oracle.Answer { return answered(oracle.UnexpectedContent, 200, words) }
	tests := map[string]struct {
		users http.HandlerFunc
		want  oracle.Answer
		view  oracle.UserStatus
		tries int
	}{
		"a user": {json(200, counted(known)), rows, oracle.UserStatus{Found: oracle.Yes, Active: oracle.Yes}, 1},
		"in SCIM's own type": {
			body(200, "application/scim+json;charset=UTF-8", counted(known)), rows,
			oracle.UserStatus{Found: oracle.Yes, Active: oracle.Yes},
			1,
		},
		"nobody":              {json(200, counted()), none, oracle.UserStatus{Found: oracle.No}, 1},
		"not counted":         {json(200, list(known)), odd(""), oracle.UserStatus{}, 1},
		"nobody, not counted": {json(200, list()), odd(""), oracle.UserStatus{}, 1},
		"a count as a text":   {json(200, `{"totalResults":"0","Resources":[]}`), odd(""), oracle.UserStatus{}, 1},
		"nobody, no list":     {json(200, `{"totalResults":0}`), none, oracle.UserStatus{Found: oracle.No}, 1},
		"nobody, a null list": {json(200, `{"totalResults":0,"Resources":null}`), none, oracle.UserStatus{Found: oracle.No}, 1},
		"nobody, an object":   {json(200, `{"totalResults":0,"Resources":{}}`), odd(""), oracle.UserStatus{}, 1},
		"somebody, no list":   {json(200, `{"totalResults":1}`), odd(""), oracle.UserStatus{}, 1},
		"a page alone":        {json(200, `{"itemsPerPage":0}`), odd(""), oracle.UserStatus{}, 1},
		"counted, not shown":  {json(200, `{"totalResults":1,"Resources":[]}`), odd("another number of users than it counted"), oracle.UserStatus{}, 1},
		"shown, not counted": {
			json(200, `{"totalResults":0,"Resources":[`+known+`]}`), odd("another number of users than it counted"),
			oracle.UserStatus{},
			1,
		},
		"two":     {json(200, counted(known, known)), odd("more than one user"), oracle.UserStatus{}, 1},
		"another": {json(200, counted(`{"userName":"admin","active":true}`)), odd("another user"), oracle.UserStatus{}, 1},
		"a page":  {body(200, "text/html", "<title>Sign In</title>"), odd("Sign In"), oracle.UserStatus{}, 1},
		"400": {
			json(400, `{"schemas":["urn:ietf:params:scim:api:messages:2.0:Error"],"detail":"Bad filter.","status":"400"}`),
			answered(oracle.UnexpectedContent, 400, "Bad filter."),
			oracle.UserStatus{},
			1,
		},
		"401":         {body(401, "text/html", "<p>"), answered(oracle.Forbidden, 401, ""), oracle.UserStatus{}, 1},
		"403":         {json(403, `{"detail":"Not authorized.","status":403}`), answered(oracle.Blocked, 403, "Not authorized."), oracle.UserStatus{}, 2},
		"403 SCIM":    {json(403, `{"schemas":["urn:ietf:params:scim:api:messages:2.0:Error"]}`), answered(oracle.Forbidden, 403, ""), oracle.UserStatus{}, 1},
		"404":         {nil, answered(oracle.NotFound, 404, "not found"), oracle.UserStatus{}, 1},
		"429":         {retryAfter("0", 429), answered(oracle.Throttled, 429, ""), oracle.UserStatus{}, 2},
		"503":         {retryAfter("0", 503), answered(oracle.Unavailable, 503, ""), oracle.UserStatus{}, 2},
		"no response": {hijacked(""), oracle.Answer{Outcome: oracle.NoConnection, Delivery: oracle.Unanswered, Detail: "EOF"}, oracle.UserStatus{}, 2},
		"broken":      {breakInBody(200), odd("broke during the response"), oracle.UserStatus{}, 1},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := domain{token: okJSON(tokenAnswer), users: test.users}.start(t)
			got := newClient(t).LookUp(within(t, patience), domainAt(p), someone)
			wantLookUp(t, got, oracle.LookupResult{Login: oracle.LoginAccepted, Answer: test.want, Status: test.view})
			if want := "token Basic" + strings.Repeat(", Users Bearer", test.tries); asked(p) != want {
				t.Errorf("asked %s, want %s", asked(p), want)
			}
		})
	}
}

// The test checks the format of the requests, and that they name every attribute that is returned only on request.
func TestDomainRequestFormat(t *testing.T) {
	t.Parallel()
	forms := make(chan url.Values, 1)
	p := domain{
		token: func(w http.ResponseWriter, r *http.Request) {
			_ = r.ParseForm()
			forms <- r.PostForm
			okJSON(tokenAnswer)(w, r)
		},
		users: okJSON(counted(domainUser("", "", inForce))), policy: okJSON(`{}`),
	}.start(t)

	newClient(t).LookUp(within(t, patience), domainAt(p), someone)
	requests := p.requests()
	if len(requests) != 3 {
		t.Fatalf("asked %s", asked(p))
	}
	if diff := cmp.Diff(url.Values{"grant_type": {"client_credentials"}, "scope": {"urn:opc:idm:__myscopes__"}}, <-forms); diff != "" {
		t.Error(diff)
	}

	id, word, _ := requests[0].BasicAuth()
	got := []string{id, word, requests[0].Header.Get("Content-Type"), requests[0].URL.RawQuery, requests[1].Header.Get("Authorization"), requests[2].RequestURI}
	want := []string{clientID, url.QueryEscape(clientSecret), "application/x-www-form-urlencoded", "", "Bearer " + accessToken, policyPlace + policyID}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}

	named := strings.Split(requests[1].URL.Query().Get("attributes"), ",")
	for _, attribute := range []string{
		"userName", "active", "userState:User:locked", "userState:User:locked.expired", "userState:User:loginAttempts",
		"userState:User:lastSuccessfulLoginDate", "passwordState:User:expired",
		"passwordState:User:mustChange", "passwordState:User:cantExpire", "passwordState:User:lastSuccessfulSetDate",
		"passwordState:User:applicablePasswordPolicy",
	} {
		if strings.Contains(attribute, ":") {
			attribute = extension + attribute
		}
		if !slices.Contains(named, attribute) {
			t.Errorf("%s is not asked for in %q", attribute, named)
		}
	}

	for _, r := range requests {
		if r.Header.Get("Accept") != "application/json" || !r.Close || r.ProtoMajor != 1 {
			t.Errorf("%s: header %v, close %v, protocol %s", r.URL.Path, r.Header, r.Close, r.Proto)
		}
	}
}

// A client's id and secret are form-encoded in the Basic header, so that any character arrives intact.
func TestClientCredentialsAreFormEncoded(t *testing.T) {
	t.Parallel()
	for id, word := range map[string]string{
		"vault+rotator 100%": "a+b c%20&=/?ä",
		clientID:             clientSecret,
		"idcs_plain-1.2~3":   "0123-abcd_EF",
	} {
		p, _, domain := startDirectories(t, oraclesim.Switches{})
		must(t, p.sim.Pod().Domain.RemoveClient(domain.Login.Username))
		must(t, p.sim.Pod().Domain.AddClient(oraclesim.Client{ID: id, Secret: word}))
		domain.Login = oracle.Login{Username: id, Password: secret.New(word)}

		if look := newClient(t).LookUp(within(t, patience), domain, user); look.Login != oracle.LoginAccepted || !look.Answered() {
			t.Errorf("%s: %+v", id, look)
		}
		for _, r := range p.sim.Pod().Requests() {
			if r.Path == tokenPlace && r.User != id {
				t.Errorf("the simulator logs %q for %q", r.User, id)
			}
		}
	}
}

// The encoding leaves the ids and secrets that Oracle generates unchanged, in case a domain does not decode them. A user's name
// and password are never encoded.
func TestPlainCredentialsAreSentUnchanged(t *testing.T) {
	t.Parallel()
	const id, word = "0123456789abcdef0123456789abcdef", "idcscs-01234567-89ab-cdef-0123-456789abcdef"
	p := domain{token: okJSON(tokenAnswer), users: okJSON(counted())}.start(t)
	client, fusion := newClient(t), fusionAt(p)
	own := domainAt(p)
	own.Login = oracle.Login{Username: id, Password: secret.New(word)}
	fusion.Login = oracle.Login{Username: "a+b c%", Password: secret.New("d+e f%")}
	client.LookUp(within(t, patience), own, someone)
	client.LookUp(within(t, patience), fusion, someone)
	requests := p.requests()
	var got []string
	for _, at := range []int{0, len(requests) - 1} {
		name, password, _ := requests[at].BasicAuth()
		got = append(got, name, password)
	}

	if sent, want := strings.Join(got, "|"), id+"|"+word+"|a+b c%|d+e f%"; sent != want {
		t.Errorf("sent %s, want %s", sent, want)
	}
}
