package oracle_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const rotator = "ROTATOR" // the user who may use Fusion SCIM

// began is when the simulated accounts were created. It has a fraction of a second on purpose.
var began = time.Date(2026, 11, 22, 10, 11, 12, 345_000_000, time.UTC)

// startDirectories starts a pod with its identity domain. Only AdvanceClock moves its clock.
func startDirectories(t *testing.T, switches oraclesim.Switches, faults ...oraclesim.Fault) (p pod, fusion, domain oracle.Directory) {
	t.Helper()
	sim, err := oraclesim.Start(oraclesim.Config{
		Now: func() time.Time { return began }, Switches: switches, Domain: true,
		Users: []oraclesim.User{
			{Name: user, Password: password}, {Name: rotator, Password: "rotator-" + password, IdentityAdmin: true, PasswordMaxAge: oraclesim.NeverExpires},
		},
		Clients: []oraclesim.Client{{ID: clientID, Secret: clientSecret}},
	})
	must(t, err)
	t.Cleanup(sim.Close)

	for _, fault := range faults {
		must(t, sim.Pod().Inject(fault))
	}
	p = pod{sim: sim, endpoint: endpointAt(sim.URL(), string(sim.CACertPEM()))}
	fusion, domain = fusionAt(p), domainAt(p)
	fusion.Login = oracle.Login{Username: rotator, Password: secret.New("rotator-" + password)}
	domain.Endpoint.ServerURL = sim.DomainURL()
	return p, fusion, domain
}

// simRequests returns the requests that reached the simulated pod and its domain, each as the last path segment.
func simRequests(p pod) string {
	var all []string
	for _, r := range p.sim.Pod().Requests() {
		name := r.Path[strings.LastIndexByte(r.Path, '/')+1:]
		if strings.Contains(r.Path, "PasswordPolicies") {
			name = "policy"
		}
		all = append(all, name)
	}
	return strings.Join(all, " ")
}

// For each failure of a directory, the test checks the result of the directory's own login and the requests sent. The client may
// retry once.
func TestLookUpFailuresOnSimulator(t *testing.T) {
	t.Parallel()
	type fault = oraclesim.Fault
	scim, users, token := "/hcmRestApi/scim", domainPlace, tokenPlace
	tests := map[string]struct {
		kind     oracle.DirectoryKind
		switches oraclesim.Switches
		setUp    func(*oraclesim.Pod) error
		faults   []fault
		login    oracle.LoginResult
		outcome  oracle.Outcome
		delivery oracle.Delivery
		requests string
	}{
		"fusion, wrong password": {
			kind: "fusion", setUp: func(p *oraclesim.Pod) error { return p.SetPassword(rotator, "Other-1234!") },
			login: "refused", outcome: "refused", delivery: "answered", requests: "Users",
		},
		"fusion, locked": {
			kind: "fusion", setUp: func(p *oraclesim.Pod) error { return p.Lock(rotator) },
			login: "refused", outcome: "refused", delivery: "answered", requests: "Users",
		},
		"fusion, no privilege": {
			kind: "fusion", setUp: func(p *oraclesim.Pod) error { return p.SetIdentityAdmin(rotator, false) },
			login: "accepted", outcome: "forbidden", delivery: "answered", requests: "Users",
		},
		"fusion, no privilege, said by 401": {
			kind: "fusion", switches: oraclesim.Switches{ScimWithoutPrivilege401: true},
			setUp: func(p *oraclesim.Pod) error { return p.SetIdentityAdmin(rotator, false) },
			login: "refused", outcome: "refused", delivery: "answered", requests: "Users",
		},
		"fusion, no privilege, said by a page": {
			kind: "fusion", switches: oraclesim.Switches{ForbiddenBody: oraclesim.BodyHTML},
			setUp: func(p *oraclesim.Pod) error { return p.SetIdentityAdmin(rotator, false) },
			login: "unproved", outcome: "unexpected_content", delivery: "answered", requests: "Users Users",
		},
		"fusion in maintenance": {
			kind: "fusion", switches: oraclesim.Switches{Maintenance: oraclesim.MaintenancePage},
			login: "unproved", outcome: "unexpected_content", delivery: "answered", requests: "Users",
		},
		"fusion that redirects": {
			kind: "fusion", switches: oraclesim.Switches{Maintenance: oraclesim.MaintenanceRedirect},
			login: "unproved", outcome: "unexpected_content", delivery: "answered", requests: "Users",
		},
		"fusion, throttled": {
			kind: "fusion", switches: oraclesim.Switches{RateLimitEvery: 1, RetryAfter: "0"},
			login: "unproved", outcome: "throttled", delivery: "answered", requests: "Users Users",
		},
		"fusion, throttled once": {
			kind: "fusion", faults: []fault{{Kind: "status", Status: 429, RetryAfter: "0", Count: 1, Path: scim}},
			login: "accepted", outcome: "rows", delivery: "answered", requests: "Users Users",
		},
		"fusion, a lost reply": {
			kind: "fusion", faults: []fault{{Kind: "lost_reply", Path: scim}},
			login: "unanswered", outcome: "no_connection", delivery: "unanswered", requests: "Users",
		},
		"fusion, late": {
			kind: "fusion", faults: []fault{{Kind: "late", Path: scim}},
			login: "unanswered", outcome: "no_connection", delivery: "unanswered", requests: "Users",
		},
		"fusion, nothing sent": {
			kind: "fusion", faults: []fault{{Kind: "drop"}}, login: "unproved", outcome: "no_connection", delivery: "not_sent",
		},

		"domain, wrong secret": {
			kind: "identity_domain", setUp: func(p *oraclesim.Pod) error { return p.Domain.SetClientSecret(clientID, "other") },
			login: "refused", outcome: "refused", delivery: "answered", requests: "token",
		},
		"domain, no such client": {
			kind: "identity_domain", setUp: func(p *oraclesim.Pod) error { return p.Domain.RemoveClient(clientID) },
			login: "refused", outcome: "refused", delivery: "answered", requests: "token",
		},
		"domain, no right": {
			kind: "identity_domain", setUp: func(p *oraclesim.Pod) error {
				if err := p.Domain.RemoveClient(clientID); err != nil {
					return err
				}
				return p.Domain.AddClient(oraclesim.Client{ID: clientID, Secret: clientSecret, Rights: []oraclesim.Right{oraclesim.RightChangeState}})
			},
			login: "accepted", outcome: "forbidden", delivery: "answered", requests: "token Users",
		},
		"domain down": {
			kind: "identity_domain", setUp: func(p *oraclesim.Pod) error { return p.SetDomainDown(true) },
			login: "unproved", outcome: "no_connection", delivery: "not_sent",
		},
		"domain, the pod down": {
			kind: "identity_domain", setUp: func(p *oraclesim.Pod) error { return p.SetDown(true) },
			login: "accepted", outcome: "rows", delivery: "answered", requests: "token Users policy",
		},
		"domain, a lost token": {
			kind: "identity_domain", faults: []fault{{Kind: "lost_reply", Domain: true, Path: token}},
			login: "unanswered", outcome: "no_connection", delivery: "unanswered", requests: "token",
		},
		"domain, a token that hangs once": {
			kind: "identity_domain", faults: []fault{{Kind: "reset", Domain: true, Path: token, Count: 1}},
			login: "unanswered", outcome: "no_connection", delivery: "unanswered", requests: "token",
		},
		"domain, a token throttled once": {
			kind: "identity_domain", faults: []fault{{Kind: "status", Status: 429, RetryAfter: "0", Domain: true, Path: token, Count: 1}},
			login: "accepted", outcome: "rows", delivery: "answered", requests: "token token Users policy",
		},
		"domain, a look-up lost once": {
			kind: "identity_domain", faults: []fault{{Kind: "lost_reply", Domain: true, Path: users, Count: 1}},
			login: "accepted", outcome: "rows", delivery: "answered", requests: "token Users Users policy",
		},
		"domain, a look-up lost": {
			kind: "identity_domain", faults: []fault{{Kind: "lost_reply", Domain: true, Path: users}},
			login: "accepted", outcome: "no_connection", delivery: "unanswered", requests: "token Users Users",
		},
		"domain, throttled": {
			kind: "identity_domain", switches: oraclesim.Switches{DomainRateLimit: 1, RetryAfter: "0"},
			login: "accepted", outcome: "throttled", delivery: "answered", requests: "token Users Users",
		},
		"domain, a policy that breaks": {
			kind: "identity_domain", faults: []fault{{Kind: "truncated", Domain: true, Path: policyPlace}},
			login: "accepted", outcome: "rows", delivery: "answered", requests: "token Users policy",
		},
		"domain, a page for a token": {
			kind: "identity_domain", faults: []fault{{Kind: "sso_page", Domain: true, Path: token}},
			login: "unproved", outcome: "unexpected_content", delivery: "answered", requests: "token",
		},
		"domain, a page for a user": {
			kind: "identity_domain", faults: []fault{{Kind: "sso_page", Domain: true, Path: users}},
			login: "accepted", outcome: "unexpected_content", delivery: "answered", requests: "token Users",
		},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p, fusion, domain := startDirectories(t, test.switches, test.faults...)
			if test.setUp != nil {
				must(t, test.setUp(p.sim.Pod()))
			}

			directory := map[oracle.DirectoryKind]oracle.Directory{"fusion": fusion, "identity_domain": domain}[test.kind]
			look := newClient(t).LookUp(within(t, patience), directory, user)

			if look.Login != test.login {
				t.Errorf("login = %s, want %s", look.Login, test.login)
			}
			if look.Answer.Outcome != test.outcome {
				t.Errorf("outcome = %s (%q), want %s", look.Answer.Outcome, look.Answer.Detail, test.outcome)
			}
			if look.Answer.Delivery != test.delivery {
				t.Errorf("delivery = %s, want %s", look.Answer.Delivery, test.delivery)
			}
			if got := simRequests(p); got != test.requests {
				t.Errorf("requests = %q, want %q", got, test.requests)
			}
			if found := look.Status.Found == oracle.Yes; found != (test.outcome == oracle.OK) || (!found && !cmp.Equal(look.Status, oracle.UserStatus{})) {
				t.Errorf("view = %+v", look.Status)
			}
		})
	}
}

// A token is reused until the domain refuses it. One whose lifetime is shorter than the margin is never reused.
func TestTokenReuseOnSimulator(t *testing.T) {
	t.Parallel()
	p, _, domain := startDirectories(t, oraclesim.Switches{})
	client := newClient(t)
	look := func(want oracle.LoginResult, asked string) {
		t.Helper()
		p.sim.Pod().ResetLogs()
		got := client.LookUp(within(t, patience), domain, user)
		if got.Login != want || !got.Answered() || simRequests(p) != asked {
			t.Errorf("%s, %+v after %q, want %s after %q", got.Login, got.Answer, simRequests(p), want, asked)
		}
	}
	look(oracle.LoginAccepted, "token Users policy")
	look(oracle.LoginUnproved, "Users policy")
	p.sim.Pod().Domain.RevokeTokens()
	look(oracle.LoginAccepted, "Users token Users policy")
	p.sim.Pod().AdvanceClock(2 * time.Hour) // moves only the domain's clock
	look(oracle.LoginAccepted, "Users token Users policy")

	p.sim.Pod().Domain.RevokeTokens()
	p.sim.Pod().ResetLogs()
	if got, ok := client.LookUpByCachedToken(within(t, patience), domain, user); ok || simRequests(p) != "Users" {
		t.Errorf("by a token that was revoked: %+v, %v after %q", got, ok, simRequests(p))
	}
	if slices.ContainsFunc(p.sim.Pod().Requests(), func(r oraclesim.Request) bool { return r.HadPassword }) {
		t.Error("a look-up by token sent the secret")
	}

	must(t, p.sim.Pod().SetSwitches(oraclesim.Switches{TokenLifetime: time.Minute})) // less than the margin
	look(oracle.LoginAccepted, "token Users policy")
	look(oracle.LoginAccepted, "token Users policy")
}

// For each state of an account, the test checks what both directories report.
func TestUserStatusOnSimulator(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	simple := &oracle.PasswordRules{MinLength: 8, MaxLength: 500, MinDigits: 1}

	rules := oracle.PasswordAndLockRules{
		MaxAge: new(90 * day), ExpiryWarningPeriod: new(10 * day),
		LockAfter: new(5), LockDuration: new(time.Hour), Password: simple,
	}
	healthy := oracle.UserStatus{
		Found: oracle.Yes, Active: oracle.Yes, Locked: oracle.No, Expired: oracle.No, MustChange: oracle.No, CannotExpire: oracle.No,
		PasswordSetAt: began, FailedLoginCount: new(0), Rules: rules,
	}
	domain := func(change func(*oracle.UserStatus)) oracle.UserStatus {
		view := healthy
		change(&view)
		return view
	}

	fusion := oracle.UserStatus{Found: oracle.Yes, Active: oracle.Yes, Roles: []string{"Financial Integration Specialist"}, RolesKnown: true}
	suspended := fusion
	suspended.Active = oracle.No

	refuse := func(t *testing.T, p pod, n int) {
		t.Helper()
		for range n {
			wrong := oracle.Login{Username: user, Password: secret.New("wrong")}
			if got := ask(within(t, patience), newClient(t), p.endpoint, wrong); got.Outcome != oracle.Refused {
				t.Fatalf("a wrong password: %+v", got)
			}
		}
	}

	tests := map[string]struct {
		switches       oraclesim.Switches
		setUp          func(*testing.T, pod)
		fusion, domain oracle.UserStatus
	}{
		"healthy": {fusion: fusion, domain: healthy},
		"an accepted login": {
			setUp: func(t *testing.T, p pod) {
				t.Helper()
				refuse(t, p, 1)
				p.sim.Pod().AdvanceClock(time.Hour)
				if got := ask(within(t, patience), newClient(t), p.endpoint, login()); got.Outcome != oracle.OK {
					t.Fatalf("the right password: %+v", got)
				}
			},
			fusion: fusion, domain: domain(func(v *oracle.UserStatus) { v.LastLogin = began.Add(time.Hour) }),
		},
		"two refused logins": {
			setUp: func(t *testing.T, p pod) {
				t.Helper()
				refuse(t, p, 2)
			},
			fusion: fusion, domain: domain(func(v *oracle.UserStatus) { v.FailedLoginCount = new(2) }),
		},
		"locked after failed logins": {
			setUp: func(t *testing.T, p pod) {
				t.Helper()
				refuse(t, p, 5)
			},
			fusion: fusion,
			domain: domain(func(v *oracle.UserStatus) {
				v.Locked = oracle.Yes
				v.LockReason = oracle.LockedByPassword
				v.LockedSince = began
				v.FailedLoginCount = new(5)
			}),
		},
		"locked, on a pod that shows it": {
			switches: oraclesim.Switches{ActiveFlipsOnLock: true},
			setUp: func(t *testing.T, p pod) {
				t.Helper()
				must(t, p.sim.Pod().Lock(user))
			},
			fusion: suspended,
			domain: domain(func(v *oracle.UserStatus) {
				v.Locked, v.LockReason, v.LockedSince = oracle.Yes, oracle.LockedByAdministrator, began
			}),
		},
		"a lock that ended": {
			setUp: func(t *testing.T, p pod) {
				t.Helper()
				refuse(t, p, 5)
				p.sim.Pod().AdvanceClock(61 * time.Minute)
			},
			fusion: fusion, domain: healthy,
		},
		"suspended": {
			setUp: func(t *testing.T, p pod) {
				t.Helper()
				must(t, p.sim.Pod().Disable(user))
			},
			fusion: suspended,
			domain: domain(func(v *oracle.UserStatus) { v.Active = oracle.No }),
		},
		"expired": {
			setUp: func(t *testing.T, p pod) {
				t.Helper()
				p.sim.Pod().AdvanceClock(90*day + time.Second)
			},
			fusion: fusion,
			domain: domain(func(v *oracle.UserStatus) { v.Expired = oracle.Yes }),
		},
		"set anew": {
			setUp: func(t *testing.T, p pod) {
				t.Helper()
				p.sim.Pod().AdvanceClock(40 * day)
				must(t, p.sim.Pod().SetPassword(user, "Other-1234!"))
			},
			fusion: fusion, domain: domain(func(v *oracle.UserStatus) { v.PasswordSetAt = began.Add(40 * day) }),
		},
		"to be changed": {
			setUp: func(t *testing.T, p pod) {
				t.Helper()
				must(t, p.sim.Pod().SetMustChange(user, true))
			},
			fusion: fusion, domain: domain(func(v *oracle.UserStatus) { v.MustChange = oracle.Yes }),
		},
		"more roles": {
			setUp: func(t *testing.T, p pod) {
				t.Helper()
				must(t, p.sim.Pod().AddRole(user, oraclesim.Role{Code: "ORA_X", Name: "Payables Clerk"}))
			},
			fusion: oracle.UserStatus{
				Found: oracle.Yes, Active: oracle.Yes, Roles: []string{"Financial Integration Specialist", "Payables Clerk"}, RolesKnown: true,
			},
			domain: healthy,
		},
		"no roles": {
			setUp: func(t *testing.T, p pod) {
				t.Helper()
				must(t, p.sim.Pod().RemoveRole(user, oraclesim.RoleFinancialIntegrationSpecialist))
			},
			fusion: oracle.UserStatus{Found: oracle.Yes, Active: oracle.Yes, RolesKnown: true}, domain: healthy,
		},
		"another policy": {
			switches: oraclesim.Switches{
				LockThreshold: 3, LockDuration: 30 * time.Minute, PasswordMaxAge: oraclesim.NeverExpires,
				PasswordExpireWarning: 7 * day,
			},
			fusion: fusion,
			domain: domain(func(v *oracle.UserStatus) {
				v.CannotExpire = oracle.Yes
				v.Rules = oracle.PasswordAndLockRules{
					MaxAge: new(time.Duration(0)), ExpiryWarningPeriod: new(7 * day), LockAfter: new(3),
					LockDuration: new(30 * time.Minute), Password: simple,
				}
			}),
		},
		"other rules for passwords": {
			switches: oraclesim.Switches{PasswordPolicy: oraclesim.PolicyVeryComplex, ForbiddenCharacters: "<&"},
			setUp: func(t *testing.T, p pod) {
				t.Helper()
				p.sim.Pod().Domain.SetDomainRules(oraclesim.DomainRules{
					MinLength: 14, MaxLength: 30, MinLowerCase: 2, MinUpperCase: 3, MinNumerals: 4, MinSpecialChars: 5, MaxSpecialChars: 6, MinAlphas: 7,
					MinAlphaNumerals: 8, MinUniqueChars: 9, MaxRepeatedChars: 10, StartsWithAlphabet: true, AllowedChars: "cab!", RequiredChars: "!",
					DisallowedSubstrings: []string{"welcome"}, UserNameDisallowed: true,
				})
			},
			fusion: fusion,
			domain: domain(func(v *oracle.UserStatus) {
				v.Rules.Password = &oracle.PasswordRules{
					MinLength: 14, MaxLength: 30, MinLower: 2, MinUpper: 3, MinDigits: 4, MinSpecial: 5, MaxSpecial: 6, MinAlphas: 7,
					MinAlphanumerics: 8, MinUnique: 9, MaxRepeated: 10, StartsWithLetter: true, AllowedChars: "!abc", ForbiddenChars: "&<",
					RequiredChars: "!", NoUsername: true,
				}
			}),
		},
		"a policy that cannot be read": {
			switches: oraclesim.Switches{DomainPolicyUnreadable: true}, fusion: fusion,
			domain: domain(func(v *oracle.UserStatus) { v.Rules = oracle.PasswordAndLockRules{} }),
		},
		"a domain that is not the login store": {
			switches: oraclesim.Switches{DomainNotLoginStore: true},
			setUp: func(t *testing.T, p pod) {
				t.Helper()
				refuse(t, p, 5)
			},
			fusion: fusion, domain: healthy,
		},
		"deleted": {
			setUp: func(t *testing.T, p pod) {
				t.Helper()
				must(t, p.sim.Pod().RemoveUser(user))
			},
			fusion: oracle.UserStatus{Found: oracle.No}, domain: oracle.UserStatus{Found: oracle.No},
		},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p, fusion, domain := startDirectories(t, test.switches)
			id, err := p.sim.Pod().State(user)
			must(t, err)
			if test.fusion.Found == oracle.Yes {
				test.fusion.ID, test.domain.ID = id.ID, id.DomainID
			}
			if test.setUp != nil {
				test.setUp(t, p)
			}

			p.sim.Pod().ResetLogs()
			client := newClient(t)
			for _, row := range []struct {
				directory oracle.Directory
				want      oracle.UserStatus
			}{{fusion, test.fusion}, {domain, test.domain}} {
				look := client.LookUp(within(t, patience), row.directory, strings.ToLower(user))
				if diff := cmp.Diff(row.want, look.Status, cmpopts.EquateEmpty()); diff != "" || look.Login != oracle.LoginAccepted || !look.Answered() {
					t.Errorf("%s: %s, %+v: %s", row.directory.Kind, look.Login, look.Answer, diff)
				}
			}

			want := "Users token Users policy"
			if test.fusion.Found == oracle.No {
				want = "Users token Users"
			}

			if got := simRequests(p); got != want {
				t.Errorf("asked %s, want %s", got, want)
			}
			if logins := p.sim.Pod().Logins(user); len(logins) != 0 {
				t.Errorf("the user that was looked up logged in: %+v", logins)
			}
		})
	}
}
