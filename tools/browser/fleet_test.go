package browser_test

import (
	"context"
	"encoding/json"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// This file builds the estate of the manual's pictures with the real engine, so that they show its current advice.

const (
	fleetMount = "oracle-financials"
	prodHost   = "fa-eqxz-prod.fa.ocs.oraclecloud.com"
	testHost   = "fa-eqxz-test.fa.ocs.oraclecloud.com"
	prodDomain = "idcs-1f2e.identity.oraclecloud.com"
	testDomain = "idcs-7a90.identity.oraclecloud.com"
)

// The integrations of the fleet that have a problem of their own, and one whose roles have changed.
const (
	lockedOne   = "gl-uk-prod"
	refusedOne  = "cm-us-prod"
	expiringOne = "ap-us-prod"
	expiredOne  = "ar-uk-prod"
	limitedOne  = "fa-us-prod"
	guessedOne  = "ap-emea-prod"
	promotedOne = "gl-us-prod"
)

var (
	fleetOnce    sync.Once
	fleetReport  estate.Mount
	fleetHistory map[string][]estate.Event // by integration
)

// fleet returns a function that returns an agent with 60 integrations on a bad day, and with the history of the named one.
func fleet(name string) func(testing.TB) pagetest.Agent {
	return func(tb testing.TB) pagetest.Agent {
		tb.Helper()
		fleetOnce.Do(func() { synctest.Test(tb.(*testing.T), playFleet) })
		if fleetHistory == nil {
			tb.Fatal("the fleet could not be built")
		}
		return pagetest.Agent{Mounts: []estate.Mount{fleetReport}, Events: fleetHistory[name]}
	}
}

// The pictures must keep showing these problems, whatever the engine says about them.
func TestFleetHasItsProblems(t *testing.T) {
	t.Parallel()
	want := map[string]string{
		lockedOne:   "account_locked",
		refusedOne:  "login_refused",
		expiringOne: "password_expiring",
		expiredOne:  "password_expired",
		limitedOne:  "module_forbidden",
		guessedOne:  "foreign_failed_logins",
	}

	for _, s := range fleet("")(t).Mounts[0].Statuses {
		reason, found := want[s.Name]
		switch {
		case found:
		case strings.HasSuffix(s.Name, "-test"):
			reason = "password_set_elsewhere"
		default:
			reason = "logged_in"
		}

		if string(s.Reason) != reason {
			t.Errorf("%s has the reason %s, want %s: %s", s.Name, s.Reason, reason, s.Message)
		}
	}
}

// A story is a mount with a production pod, which is Mount.Sim, and a test pod.
type story struct {
	*mounttest.Mount
	test  *oraclesim.Server
	names []string
}

// playFleet runs the fleet for the 40 days before pagetest.Now, and stores what the agent would then read.
func playFleet(t *testing.T) {
	time.Sleep(time.Until(pagetest.Now().Add(-40 * day)))
	s := startStory(t)
	s.addIntegrations()
	pod := s.Sim.Pod()

	// The engine works rarely until the last day, so that the weeks pass quickly.
	s.until(2 * day)
	mounttest.Must(t, pod.AddRole(userOf(promotedOne), oraclesim.Role{Code: "ORA_GL_GENERAL_ACCOUNTING_MANAGER_JOB", Name: "General Accounting Manager"}))
	mounttest.Must(t, pod.SetPrivilege(userOf(limitedOne), oraclesim.FixedAssets, oraclesim.AccessDenied))
	s.write("check/"+promotedOne, nil)
	s.write("check/"+limitedOne, nil)

	s.until(6 * time.Hour)
	s.write("policies/default", fields{"check_period": "1h"})
	s.read()

	s.until(5 * time.Hour)
	mounttest.Must(t, pod.Expire(userOf(expiredOne)))

	s.until(3 * time.Hour)
	mounttest.Must(t, pod.SetPassword(userOf(refusedOne), "Changed-Horse-2"))

	s.until(2 * time.Hour)
	s.write("config", fields{"lookup_period": "15m"})
	for _, user := range s.test.Pod().States() { // as a refresh from production does
		mounttest.Must(t, s.test.Pod().SetPassword(user.Name, "Production-Horse-3"))
	}

	s.until(48 * time.Minute)
	s.FailLogins(userOf(lockedOne), 5)
	s.read()

	// These come last, because the check after the one that finds them ends the warning.
	s.until(0)
	s.FailLogins(userOf(guessedOne), 2)
	s.write("check/"+guessedOne, nil)
	s.save()
}

// startStory starts the pods and an engine that reaches them under Oracle's host names.
func startStory(t *testing.T) *story {
	admin := oraclesim.User{Name: mounttest.AdminUser, Password: mounttest.AdminSecret, IdentityAdmin: true}
	s := &story{
		Mount: &mounttest.Mount{T: t, Sim: mounttest.NewPod(t, oraclesim.Switches{}, admin), Storage: &logical.InmemStorage{}},
		test:  mounttest.NewPod(t, oraclesim.Switches{}),
	}
	s.Restart()
	s.Client.Client = oracle.NewClientWithDialer(s.dial)
	mounttest.Must(t, s.Backend.Initialize(t.Context(), &logical.InitializationRequest{Storage: s.Storage}))

	s.write("config", fields{"allowed_hosts": "*.oraclecloud.com", "lookup_period": "0"})
	s.write("policies/default", fields{"check_period": "7d", "rotate_before_expiry": "21d"})
	s.write("directories/domain-prod", s.DomainFields(domainOf(prodDomain, prodHost)))
	s.write("directories/domain-test", s.DomainFields(domainOf(testDomain, testHost)))
	s.write("directories/fusion-prod", s.FusionFields(fields{"url": "https://" + prodHost, "allowed_usernames": "svc_*"}))

	mounttest.Must(t, s.Sim.Pod().Domain.AddApplication(oraclesim.Application{ID: mounttest.Application}))
	s.write("signers/fin", s.SignerFields(domainOf(prodDomain, prodHost)))
	s.TrustSigner("fin")
	return s
}

// domainOf returns the fields that give a directory or a signer its identity domain and its pod.
func domainOf(domain, pod string) fields {
	return fields{"url": "https://" + domain, "allowed_server_hosts": pod, "allowed_usernames": "svc_*"}
}

func (s *story) dial(ctx context.Context, network, address string) (net.Conn, error) {
	host := strings.TrimSuffix(address, ":443")
	sim := s.Sim
	if host == testHost || host == testDomain {
		sim = s.test
	}

	url := sim.URL()
	if host == prodDomain || host == testDomain {
		url = sim.DomainURL()
	}
	return sim.Dialer()(ctx, network, strings.TrimPrefix(url, "https://"))
}

// addIntegrations adds 45 users to the production pod and 15 to the test pod, with passwords of different ages.
func (s *story) addIntegrations() {
	teams := []struct{ module, owner, job string }{
		{"gl", "Group Accounting", "Nightly journal import"},
		{"ap", "Payables", "Supplier invoices"},
		{"ar", "Billing", "Customer receipts"},
		{"cm", "Treasury", "Bank statements"},
		{"fa", "Group Accounting", "Month-end depreciation"},
	}
	regions := strings.Fields("us emea apac uk dach nordics iberia japan anz")

	for i := range 60 {
		sim, host, stage := s.Sim, prodHost, "prod"
		if i >= 45 {
			sim, host, stage = s.test, testHost, "test"
		}
		team := teams[i%len(teams)]
		name := team.module + "-" + regions[i/len(teams)%len(regions)] + "-" + stage
		set := time.Now().Add(-time.Duration(1+i*37%64) * day)
		entry := fields{
			"server_url":  "https://" + host,
			"username":    userOf(name),
			"modules":     strings.ToUpper(team.module),
			"owner":       team.owner,
			"description": team.job,
			"directory":   "domain-" + stage,
		}

		switch {
		case name == expiringOne: // a person changes this password and the next
			set = pagetest.Now().Add(-85*day + time.Hour)
			entry["password_set_time"] = mounttest.FormatTime(set)
			delete(entry, "directory")
		case name == refusedOne:
			set = time.Now()
			delete(entry, "directory")

		case name == limitedOne:
			entry["modules"] = "GL,FA"
		case name == promotedOne: // only Fusion shows roles
			entry["directory"] = "fusion-prod"
			entry["password_set_time"] = mounttest.FormatTime(set)
		case stage == "prod" && i >= 35:
			entry["signer"] = "fin"
		}

		mounttest.Must(s.T, sim.Pod().AddUser(oraclesim.User{Name: userOf(name), Password: mounttest.Password, PasswordSet: set}))
		s.As(logical.Request{DisplayName: "oidc-hannah"}, logical.CreateOperation, "integrations/"+name, s.Fields(entry))
		s.names = append(s.names, name)
	}
	s.read()
}

func userOf(name string) string { return "svc_" + strings.ReplaceAll(name, "-", "_") }

// until lets time pass until the given time before pagetest.Now.
func (s *story) until(before time.Duration) { s.Advance(time.Until(pagetest.Now().Add(-before))) }

func (s *story) write(path string, data fields) { s.Put(path, data) }

// read reads each password as its application. With watch, it gets those that have expired too.
func (s *story) read() {
	for _, name := range s.names {
		s.As(logical.Request{DisplayName: "approle-" + name}, logical.ReadOperation, "creds/"+name, fields{"watch": true})
	}
}

// save reads the report and the histories as the agent does.
func (s *story) save() {
	asJSON := func(path string) []byte {
		data, err := json.Marshal(s.Read(path))
		mounttest.Must(s.T, err)
		return data
	}

	report, err := estate.ParseReportPage(fleetMount, asJSON("report"))
	mounttest.Must(s.T, err)
	fleetReport = estate.Mount{Path: fleetMount}.WithReport(report)

	histories := map[string][]estate.Event{}
	for _, name := range s.names {
		histories[name], err = estate.ParseHistory(fleetMount, name, asJSON("history/"+name))
		mounttest.Must(s.T, err)
	}
	fleetHistory = histories
}
