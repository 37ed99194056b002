package oracle_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const (
	fresh        = "Canary-New-9Kx!" // the new password; leak tests search for it too
	changerPlace = "/admin/v1/UserPasswordChanger/"
)

// A setOutcome is the part of a SetResponse that the tests compare.
type setOutcome struct {
	result  oracle.PasswordSetResult
	login   oracle.LoginResult
	outcome oracle.Outcome
	status  int
}

// A settingRow is a test case for a password change at a simulated directory.
type settingRow struct {
	switches oraclesim.Switches
	faults   []oraclesim.Fault
	setUp    func(*oraclesim.Pod) error
	as       oracle.Login // replaces the administrator's login
	password string       // instead of fresh

	want   setOutcome
	words  string // in the detail
	unsent bool   // no password change reached the directory; otherwise exactly one did
	by     string // who changed the password; empty if nobody did
}

// run changes the user's password and checks the result. The client may retry other requests once.
func (row settingRow) run(t *testing.T, kind oracle.DirectoryKind) {
	t.Helper()
	p, directory, id := startSetting(t, kind, row.switches, row.faults...)
	if row.setUp != nil {
		must(t, row.setUp(p.sim.Pod()))
	}
	if row.as.Username != "" {
		directory.Login = row.as
	}

	word := row.password
	if word == "" {
		word = fresh
	}

	got := newClient(t).SetPassword(within(t, patience), directory, id, user, secret.New(word))
	if came := (setOutcome{got.Result, got.Login, got.Answer.Outcome, got.Answer.HTTPStatus}); came != row.want {
		t.Errorf("setting = %+v, want %+v", got, row.want)
	}
	if !strings.Contains(got.Answer.Detail, row.words) || (got.Result == oracle.SetAccepted && got.Answer.Detail != "") {
		t.Errorf("detail = %q, want %q in it", got.Answer.Detail, row.words)
	}
	wantNoCanary(t, "detail", got.Answer.Detail)

	wantSets := 1
	if row.unsent {
		wantSets = 0
	}
	if n := sets(p); n != wantSets {
		t.Errorf("%d requests to set the password, want %d: %s", n, wantSets, simRequests(p))
	}
	if by := changedBy(p); by != row.by {
		t.Errorf("password changed by %q, want %q", by, row.by)
	}
}

// startSetting starts a pod and its domain. It returns the directory of the given kind, and the user's id in that directory.
func startSetting(t *testing.T, kind oracle.DirectoryKind, switches oraclesim.Switches, faults ...oraclesim.Fault) (pod, oracle.Directory, string) {
	t.Helper()
	p, fusion, domain := startDirectories(t, switches, faults...)
	state, err := p.sim.Pod().State(user)
	must(t, err)
	if kind == oracle.IdentityDomain {
		return p, domain, state.DomainID
	}
	return p, fusion, state.ID
}

// sets counts the password changes that reached the pod or its domain.
func sets(p pod) int {
	n := 0
	for _, r := range p.sim.Pod().Requests() {
		if (r.Method == http.MethodPatch && strings.HasPrefix(r.Path, usersPlace+"/")) ||
			(r.Method == http.MethodPut && strings.HasPrefix(r.Path, changerPlace)) {
			n++
		}
	}
	return n
}

// changedBy lists who changed the user's password.
func changedBy(p pod) string {
	var all []string
	for _, change := range p.sim.Pod().PasswordChanges(user) {
		all = append(all, change.By)
	}
	return strings.Join(all, " ")
}

func privileged(p *oraclesim.Pod) error { return p.SetIdentityAdmin(user, true) }

func unprivileged(p *oraclesim.Pod) error { return p.SetIdentityAdmin(rotator, false) }

// formerly returns a setup function that sets the user's password as an administrator.
func formerly(word string) func(*oraclesim.Pod) error {
	return func(p *oraclesim.Pod) error { return p.SetPassword(user, word) }
}

func TestSetOverSimulatedFusion(t *testing.T) {
	t.Parallel()
	type switches = oraclesim.Switches
	at := func(f oraclesim.Fault) []oraclesim.Fault {
		f.Path = usersPlace + "/"
		return []oraclesim.Fault{f}
	}
	const rotated = "scim:" + rotator

	var (
		set       = setOutcome{oracle.SetAccepted, oracle.LoginAccepted, oracle.OK, 200}
		policy    = setOutcome{oracle.SetInvalid, oracle.LoginUnproved, oracle.UnexpectedContent, 400}
		forbidden = setOutcome{oracle.SetDenied, oracle.LoginAccepted, oracle.Forbidden, 403}
		blocked   = setOutcome{oracle.SetUnknown, oracle.LoginUnproved, oracle.Blocked, 403}
		refused   = setOutcome{oracle.SetDenied, oracle.LoginRefused, oracle.Refused, 401}
		lost      = setOutcome{oracle.SetUnknown, oracle.LoginUnanswered, oracle.NoConnection, 0}
		page      = setOutcome{oracle.SetUnknown, oracle.LoginUnproved, oracle.UnexpectedContent, 200}
		broken    = setOutcome{oracle.SetUnknown, oracle.LoginUnproved, oracle.Unavailable, 503}
		notSent   = setOutcome{oracle.SetNotDone, oracle.LoginUnproved, oracle.NoConnection, 0}
	)

	const rule = "Invalid Password: does not meet password policy"
	tests := map[string]settingRow{
		"a rotator":                               {want: set, by: rotated},
		"the user himself, privileged":            {want: set, by: "self", as: login(), setUp: privileged},
		"the user himself, where that is allowed": {want: set, by: "self", as: login(), switches: switches{SelfChangeWithoutPrivilege: true}},
		"a user who is locked":                    {want: set, by: rotated, setUp: func(p *oraclesim.Pod) error { return p.Lock(user) }},
		"a user who is suspended":                 {want: set, by: rotated, setUp: func(p *oraclesim.Pod) error { return p.Disable(user) }},
		"a password to be changed at once":        {want: set, by: rotated, switches: switches{ResetForcesChange: true}},
		"the same password, with no history":      {want: set, by: rotated, password: password},
		// Oracle reports success, so only a login can show that nothing changed.
		"200 without effect": {want: set, switches: switches{ScimPasswordIgnored: true}},

		"no digit for Simple":             {want: policy, words: rule, password: "nodigits"},
		"no capital for Complex":          {want: policy, words: rule, password: "nocapital1", switches: switches{PasswordPolicy: "complex"}},
		"no special for Very Complex":     {want: policy, words: rule, password: "NoSpecial1", switches: switches{PasswordPolicy: "very_complex"}},
		"too short for Custom":            {want: policy, words: rule, switches: switches{PasswordPolicy: "custom", PasswordMinLength: 30}},
		"a character that is not allowed": {want: policy, words: rule, switches: switches{ForbiddenCharacters: "!"}},
		"the last password":               {want: policy, words: rule, password: password, switches: switches{PasswordHistory: 1}},
		"the last but one": {
			want: policy, words: rule, password: password, setUp: formerly("Other-1234!"),
			switches: switches{PasswordHistory: 2}, by: "admin",
		},
		"too soon":                           {want: policy, words: rule, switches: switches{PasswordMinAge: time.Hour}},
		"a refusal in another pod's words":   {want: policy, words: "Not again.", password: "x", switches: switches{ScimRefusalText: "Not again."}},
		"a refusal where nothing has effect": {want: policy, words: rule, password: "nodigits", switches: switches{ScimPasswordIgnored: true}},

		"no privilege":                 {want: forbidden, setUp: unprivileged},
		"no privilege, in plain text":  {want: blocked, setUp: unprivileged, switches: switches{ForbiddenBody: "plain"}},
		"no privilege, without a word": {want: blocked, setUp: unprivileged, switches: switches{ForbiddenBody: "empty"}},
		"no privilege, said by 401":    {want: refused, setUp: unprivileged, switches: switches{ScimWithoutPrivilege401: true}},
		"no privilege, said by a page": {
			want: setOutcome{oracle.SetUnknown, oracle.LoginUnproved, oracle.UnexpectedContent, 403}, setUp: unprivileged,
			switches: switches{ForbiddenBody: "html"},
		},
		"the user himself, unprivileged":   {want: forbidden, as: login()},
		"the user himself, wrong password": {want: refused, as: login(), setUp: formerly("Other-1234!"), by: "admin"},
		"a wrong password":                 {want: refused, setUp: func(p *oraclesim.Pod) error { return p.SetPassword(rotator, "Other-1234!") }},
		"a rotator who is locked":          {want: refused, setUp: func(p *oraclesim.Pod) error { return p.Lock(rotator) }},
		"from another place, said by 401":  {want: refused, switches: switches{LocationAccess: "unauthorized"}},
		"from another place, said by 403":  {want: blocked, switches: switches{LocationAccess: "forbidden"}},

		"maintenance, 503":    {want: broken, switches: switches{Maintenance: "unavailable", RetryAfter: "0"}},
		"maintenance, a page": {want: page, words: "HTML", switches: switches{Maintenance: "page"}},
		"maintenance, a redirect": {
			want: setOutcome{oracle.SetUnknown, oracle.LoginUnproved, oracle.UnexpectedContent, 302}, words: "redirect",
			switches: switches{Maintenance: "redirect"},
		},
		"503 once, with Retry-After": {want: broken, faults: at(oraclesim.Fault{Kind: "status", Status: 503, RetryAfter: "0", Count: 1})},
		"a sign-in page":             {want: page, words: "Sign In", faults: at(oraclesim.Fault{Kind: "sso_page"})},
		"a body cut short":           {want: page, words: "broke during the response", faults: at(oraclesim.Fault{Kind: "truncated"})},
		"a body of two MiB":          {want: page, words: "1 MiB", faults: at(oraclesim.Fault{Kind: "huge", MiB: 2})},
		"a lost reply":               {want: lost, by: rotated, faults: at(oraclesim.Fault{Kind: "lost_reply"})},
		"a reset":                    {want: lost, faults: at(oraclesim.Fault{Kind: "reset"})},
		"throttled, with Retry-After": {
			want:     setOutcome{oracle.SetNotDone, oracle.LoginUnproved, oracle.Throttled, 429},
			switches: switches{RateLimitEvery: 1, RetryAfter: "0"},
		},
		"a user who is gone": {
			want: setOutcome{oracle.SetNotDone, oracle.LoginUnproved, oracle.NotFound, 404}, words: "not found",
			setUp: func(p *oraclesim.Pod) error { return p.RemoveUser(user) },
		},
		"a connection that is ended": {want: notSent, unsent: true, faults: []oraclesim.Fault{{Kind: "drop"}}},
		"a pod that is down":         {want: notSent, unsent: true, setUp: func(p *oraclesim.Pod) error { return p.SetDown(true) }},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test.run(t, oracle.FusionDirectory)
		})
	}
}

// A change that Oracle applies after the connection broke has an unknown result.
func TestLatePasswordChangeIsUnknown(t *testing.T) {
	t.Parallel()
	for kind, path := range map[oracle.DirectoryKind]string{oracle.FusionDirectory: usersPlace, oracle.IdentityDomain: changerPlace} {
		t.Run(string(kind), func(t *testing.T) {
			t.Parallel()
			p, directory, id := startSetting(t, kind, oraclesim.Switches{},
				oraclesim.Fault{Kind: "late", Path: path, Domain: kind == oracle.IdentityDomain})
			got := newClient(t).SetPassword(within(t, patience), directory, id, user, secret.New(fresh))
			if got.Result != oracle.SetUnknown || got.Answer.Delivery != oracle.Unanswered || changedBy(p) != "" {
				t.Errorf("setting = %+v, changed by %q", got, changedBy(p))
			}
			if n := p.sim.Pod().ReleaseLate(); n != 1 || changedBy(p) == "" || sets(p) != 1 {
				t.Errorf("%d of %d requests came late, changed by %q", n, sets(p), changedBy(p))
			}
		})
	}
}

// rights returns a setup function that gives the domain's client only the given rights.
func rights(all ...oraclesim.Right) func(*oraclesim.Pod) error {
	return func(p *oraclesim.Pod) error {
		if err := p.Domain.RemoveClient(clientID); err != nil {
			return err
		}
		return p.Domain.AddClient(oraclesim.Client{ID: clientID, Secret: clientSecret, Rights: all})
	}
}

func TestSetOverSimulatedDomain(t *testing.T) {
	t.Parallel()
	type switches = oraclesim.Switches
	at := func(place string, f oraclesim.Fault) []oraclesim.Fault {
		f.Domain, f.Path = true, place
		return []oraclesim.Fault{f}
	}
	const changed = "domain:" + clientID

	var (
		set    = setOutcome{oracle.SetAccepted, oracle.LoginAccepted, oracle.OK, 200}
		policy = setOutcome{oracle.SetInvalid, oracle.LoginAccepted, oracle.UnexpectedContent, 400}
		lost   = setOutcome{oracle.SetUnknown, oracle.LoginAccepted, oracle.NoConnection, 0}
		page   = setOutcome{oracle.SetUnknown, oracle.LoginAccepted, oracle.UnexpectedContent, 200}
		// Without a token no password is set, whatever happened to the token request.
		refused = setOutcome{oracle.SetDenied, oracle.LoginRefused, oracle.Refused, 401}
		token   = func(login oracle.LoginResult, outcome oracle.Outcome, status int) setOutcome {
			return setOutcome{oracle.SetNotDone, login, outcome, status}
		}
	)

	tests := map[string]settingRow{
		"a client":                           {want: set, by: changed},
		"a client with this right alone":     {want: set, by: changed, setUp: rights(oraclesim.RightChangePasswords)},
		"a user who is locked":               {want: set, by: changed, setUp: func(p *oraclesim.Pod) error { return p.Lock(user) }},
		"a password to be changed at once":   {want: set, by: changed, switches: switches{ResetForcesChange: true}},
		"a pod that is down":                 {want: set, by: changed, setUp: func(p *oraclesim.Pod) error { return p.SetDown(true) }},
		"the same password, with no history": {want: set, by: changed, password: password},
		// The domain sets the password, but the pod does not use it. Only a login can show that.
		"a domain that is not the login store": {want: set, switches: switches{DomainNotLoginStore: true}},

		"no digit for Simple":             {want: policy, words: "password policy", password: "nodigits"},
		"no capital for Complex":          {want: policy, words: "upper case", password: "nocapital1", switches: switches{PasswordPolicy: "complex"}},
		"no special for Very Complex":     {want: policy, words: "special", password: "NoSpecial1", switches: switches{PasswordPolicy: "very_complex"}},
		"too short for Custom":            {want: policy, words: "fewer than 30", switches: switches{PasswordPolicy: "custom", PasswordMinLength: 30}},
		"a character that is not allowed": {want: policy, words: "not allowed", switches: switches{ForbiddenCharacters: "!"}},
		"the last password":               {want: policy, words: "one of the last 1", password: password, switches: switches{PasswordHistory: 1}},
		"too soon":                        {want: policy, words: "younger than", switches: switches{PasswordMinAge: time.Hour}},

		"no right": {
			want: setOutcome{oracle.SetDenied, oracle.LoginAccepted, oracle.Forbidden, 403}, words: "permission",
			setUp: rights(oraclesim.RightReadUsers),
		},
		"a new token that is no use": {
			want:   setOutcome{oracle.SetDenied, oracle.LoginAccepted, oracle.Forbidden, 401},
			faults: at(changerPlace, oraclesim.Fault{Kind: "status", Status: 401, Body: "html"}),
		},
		"a user who is gone": {
			want:  setOutcome{oracle.SetNotDone, oracle.LoginAccepted, oracle.NotFound, 404},
			setUp: func(p *oraclesim.Pod) error { return p.RemoveUser(user) },
		},
		"throttled, with Retry-After": {
			want:     setOutcome{oracle.SetNotDone, oracle.LoginAccepted, oracle.Throttled, 429},
			switches: switches{DomainRateLimit: 1, RetryAfter: "0"},
		},
		"503 once, with Retry-After": {
			want:   setOutcome{oracle.SetUnknown, oracle.LoginAccepted, oracle.Unavailable, 503},
			faults: at(changerPlace, oraclesim.Fault{Kind: "status", Status: 503, RetryAfter: "0", Count: 1}),
		},
		"a lost reply":     {want: lost, by: changed, faults: at(changerPlace, oraclesim.Fault{Kind: "lost_reply", Count: 1})},
		"a reset":          {want: lost, faults: at(changerPlace, oraclesim.Fault{Kind: "reset", Count: 1})},
		"a sign-in page":   {want: page, faults: at(changerPlace, oraclesim.Fault{Kind: "sso_page"})},
		"a body cut short": {want: page, words: "broke during the response", faults: at(changerPlace, oraclesim.Fault{Kind: "truncated"})},

		"a wrong secret": {want: refused, unsent: true, setUp: func(p *oraclesim.Pod) error { return p.Domain.SetClientSecret(clientID, "other") }},
		"no such client": {want: refused, unsent: true, setUp: func(p *oraclesim.Pod) error { return p.Domain.RemoveClient(clientID) }},
		"a token endpoint that is down": {
			want: token("unproved", "unavailable", 503), unsent: true,
			faults: at(tokenPlace, oraclesim.Fault{Kind: "status", Status: 503, RetryAfter: "0"}),
		},
		"a token endpoint down at first": {
			want: set, by: changed,
			faults: at(tokenPlace, oraclesim.Fault{Kind: "status", Status: 503, RetryAfter: "0", Count: 1}),
		},
		"a token that is lost":   {want: token("unanswered", "no_connection", 0), unsent: true, faults: at(tokenPlace, oraclesim.Fault{Kind: "lost_reply"})},
		"a token that is a page": {want: token("unproved", "unexpected_content", 200), unsent: true, faults: at(tokenPlace, oraclesim.Fault{Kind: "sso_page"})},
		"a token that is forbidden": {
			want: token("unproved", "blocked", 403), unsent: true,
			faults: at(tokenPlace, oraclesim.Fault{Kind: "status", Status: 403}),
		},
		"a domain that is down": {
			want: token("unproved", "no_connection", 0), unsent: true,
			setUp: func(p *oraclesim.Pod) error { return p.SetDomainDown(true) },
		},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test.run(t, oracle.IdentityDomain)
		})
	}
}

// A cached token saves a login. A revoked token sets nothing; SetPassword then renews it once, and SetPasswordByCachedToken does not.
func TestSetWithTokens(t *testing.T) {
	t.Parallel()
	p, directory, id := startSetting(t, oracle.IdentityDomain, oraclesim.Switches{})
	client := newClient(t)
	byToken := func() (oracle.SetResponse, bool) {
		return client.SetPasswordByCachedToken(within(t, patience), directory, id, user, secret.New(fresh))
	}
	whole := func() (oracle.SetResponse, bool) {
		return client.SetPassword(within(t, patience), directory, id, user, secret.New(fresh)), true
	}
	step := func(name string, set func() (oracle.SetResponse, bool), login oracle.LoginResult, result oracle.PasswordSetResult, done bool, asked string) {
		t.Helper()
		p.sim.Pod().ResetLogs()
		changes := changedBy(p)
		got, ok := set()

		if got.Login != login {
			t.Errorf("%s: login = %s, want %s", name, got.Login, login)
		}
		if got.Result != result {
			t.Errorf("%s: result = %s (%+v), want %s", name, got.Result, got.Answer, result)
		}
		if ok != done {
			t.Errorf("%s: done = %v, want %v", name, ok, done)
		}
		if requests := simRequests(p); requests != asked {
			t.Errorf("%s: requests = %q, want %q", name, requests, asked)
		}
		if changed := changedBy(p) != changes; changed != (result == oracle.SetAccepted) {
			t.Errorf("%s: changed %v", name, changed)
		}
	}

	const accepted, unproved = oracle.LoginAccepted, oracle.LoginUnproved
	const set, not, denied = oracle.SetAccepted, oracle.SetNotDone, oracle.SetDenied
	step("no token yet", byToken, unproved, not, false, "")
	step("the first", whole, accepted, set, true, "token "+id)
	step("with it", whole, unproved, set, true, id)
	step("by it alone", byToken, unproved, set, true, id)
	p.sim.Pod().Domain.RevokeTokens()
	step("revoked", byToken, unproved, not, false, id)
	step("not used again", byToken, unproved, not, false, "")
	step("renewed", whole, accepted, set, true, "token "+id)
	p.sim.Pod().Domain.RevokeTokens()
	step("revoked and renewed in one", whole, accepted, set, true, id+" token "+id)

	must(t, rights(oraclesim.RightReadUsers)(p.sim.Pod()))
	step("without the right", whole, accepted, denied, true, id+" token "+id) // replacing the client revoked its token
	step("without the right, by token", byToken, unproved, denied, true, id)
	must(t, p.sim.Pod().Domain.SetClientSecret(clientID, "other"))
	p.sim.Pod().Domain.RevokeTokens()
	step("revoked, and a wrong secret", whole, oracle.LoginRefused, denied, true, id+" token")

	must(t, p.sim.Pod().Domain.SetClientSecret(clientID, clientSecret))
	must(t, p.sim.Pod().Inject(oraclesim.Fault{Kind: "status", Status: 401, Domain: true, Path: changerPlace}))
	step("a new token that is no use", whole, accepted, denied, true, "token "+id)
	step("which is not used again", byToken, unproved, not, false, "")
}
