//go:build sim

package inbox_test

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/proxy"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/memnet"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// This file has a site whose applications keep calling, and finds out from the pod whose logins have locked a user.

// A firm is a site with an application for each integration.
type firm struct {
	*site

	random         *rand.Rand
	apps           []*application
	directoryUsers []string // the user of a fusion directory, if there is one
	lines          []string // the story

	outageEnds time.Time     // zero unless the pod rejects everybody
	tick       time.Duration // the interval of polls and calls
	afterTick  []func()

	sender   sender              // who is behind the logins that come from Vault
	failures map[string][]sender // by user, the failed logins since the last accepted one
	advised  map[string]bool     // the users that the operator has begun to repair
	counted  map[string]int      // how many locks of each user have been noticed
	locks    []lock

	maxInFlight int // of the proxies; 0 is the default

	endedPasswords int           // how often a person has replaced a valid password that Vault had
	downtime       time.Duration // the sum of the times for which each application was stopped, or failed
}

// An application calls Oracle regularly, unless it is stopped.
type application struct {
	name  string   // of its integration
	users []string // two for a pair
	every time.Duration
	call  func() bool

	proxied, readsTokens bool

	stopped bool
	works   bool
	next    time.Time
}

// A sender is the party behind a login.
type sender string

const (
	byEngine    sender = "engine"
	byCommand   sender = "command"
	byTypo      sender = "wrong password of a person" // mistyped or outdated
	byPerson    sender = "person"
	byProxy     sender = "proxy"
	byStranger  sender = "stranger"
	byApp       sender = "application"
	byRestarted sender = "restarted application" // after the operator has begun the repair
)

// senderPrefix marks the User-Agent of the logins that do not come from Vault.
const senderPrefix = "sent by "

// A lock is one that failed logins have caused.
type lock struct {
	user     string
	failures []sender
}

// avoidable reports whether the engine or its advice has caused the lock. That includes a mistyped or outdated password. The manual excepts
// only programs that are outside the guard, until the advice has stopped them.
func (l lock) avoidable() bool {
	if slices.Contains(l.failures, byRestarted) {
		return true
	}
	return !slices.Contains(l.failures, byApp) && !slices.Contains(l.failures, byStranger)
}

func newFirm(s *site, random *rand.Rand) *firm {
	return &firm{
		site:     s,
		random:   random,
		tick:     time.Minute,
		sender:   byEngine,
		failures: map[string][]sender{},
		advised:  map[string]bool{},
		counted:  map[string]int{},
	}
}

// say adds a line to the story.
func (f *firm) say(format string, values ...any) {
	f.lines = append(f.lines, time.Now().UTC().Format("02 15:04 ")+fmt.Sprintf(format, values...))
}

// tellIfFailed prints the story of a test that has failed.
func (f *firm) tellIfFailed() {
	if f.T.Failed() {
		f.T.Log("\n" + strings.Join(f.lines, "\n"))
	}
}

// addApplication adds one that sends so many concurrent requests through a proxy. With 0 workers, it reads creds/ before each request.
func (f *firm) addApplication(name string, users []string, workers int, every time.Duration) {
	app := &application{
		name:    name,
		users:   users,
		every:   every,
		proxied: workers > 0,
		call:    func() bool { return f.callDirectly(name) },
		next:    time.Now().Add(time.Duration(f.random.Int64N(int64(every)))),
	}
	if app.proxied {
		app.call = f.startProxy(name, workers)
	}
	f.apps = append(f.apps, app)
}

// addTokenReader adds an application that reads token/ before each request. Oracle counts only the engine's refused tokens, so that each
// lock is the engine's.
func (f *firm) addTokenReader(name, user string, every time.Duration) {
	countRefusals := func(counts bool) {
		f.setSwitches(func(switches *oraclesim.Switches) { switches.BearerRefusalsCount = counts })
	}
	countRefusals(true)

	f.addApplication(name, []string{user}, 0, every)
	app := f.application(name)
	app.readsTokens = true
	app.call = func() bool {
		answer, err := f.Do(logical.ReadOperation, "token/"+name, nil)
		f.countLogins()
		countRefusals(false)
		defer countRefusals(true)
		defer f.pod.ResetLogs()
		return err == nil && !answer.IsError() && f.OracleAccepts(answer.Data)
	}
}

// application returns the application of an integration, or nil.
func (f *firm) application(name string) *application {
	if i := slices.IndexFunc(f.apps, func(app *application) bool { return app.name == name }); i >= 0 {
		return f.apps[i]
	}
	return nil
}

func (f *firm) callDirectly(name string) bool {
	answer, err := f.Do(logical.ReadOperation, "creds/"+name, nil)
	if err != nil || answer.IsError() {
		return false
	}
	return f.logIn(byApp, answer.Data["username"].(string), answer.Data["password"].(string))
}

// startProxy starts the proxy of an integration, and returns a function that calls it and reports whether all requests have succeeded.
func (f *firm) startProxy(name string, workers int) func() bool {
	transport := proxy.NewTransport(nil)
	transport.DisableKeepAlives = true
	transport.DialTLSContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		time.Sleep(100 * time.Millisecond) // so the requests overlap
		return f.Sim.Dialer()(ctx, network, address)
	}
	handler, err := proxy.New(proxy.Options{
		Config:    config.Proxy{Mount: mountPath, Integration: name, MaxInFlight: f.maxInFlight},
		Vault:     f.vault.API.Logical(),
		Transport: transport,
		Log:       hclog.NewNullLogger(),
	})
	f.must(err)

	server := memnet.Serve(handler)
	f.T.Cleanup(func() {
		server.Close()
		time.Sleep(time.Minute) // for the proxy's last requests
	})

	client := &http.Client{Transport: &http.Transport{DialContext: server.Dial, DisableKeepAlives: true}, Timeout: time.Minute}
	return func() bool {
		var requests sync.WaitGroup
		results := make([]bool, workers)
		for i := range results {
			requests.Go(func() { results[i] = succeeds(client, f.ledgerRequest("http://localhost", byProxy)) })
		}
		requests.Wait()
		synctest.Wait()
		return !slices.Contains(results, false)
	}
}

// logIn sends a request with a password to the pod, and reports whether it has succeeded.
func (s *site) logIn(by sender, user, password string) bool {
	request := s.ledgerRequest(s.Sim.URL(), by)
	request.SetBasicAuth(user, password)
	return succeeds(mounttest.HTTPClient(s.Sim), request)
}

func (s *site) ledgerRequest(server string, by sender) *http.Request {
	request, err := http.NewRequestWithContext(s.T.Context(), http.MethodGet, server+"/fscmRestApi/resources/latest/ledgersLOV?limit=1", nil)
	s.must(err)
	request.Header.Set("User-Agent", senderPrefix+string(by))
	return request
}

func succeeds(client *http.Client, request *http.Request) bool {
	response, err := client.Do(request)
	if err != nil {
		return false
	}
	defer response.Body.Close()

	_, err = io.Copy(io.Discard, response.Body)
	return err == nil && response.StatusCode == http.StatusOK
}

// rejectEverybody lets the pod answer each login with 401 for a while, without counting it.
func (f *firm) rejectEverybody(length time.Duration) {
	f.must(f.pod.Inject(refusesLogins))
	f.outageEnds = time.Now().Add(length)
}

// work lets time pass while applications call and the agent polls.
func (f *firm) work(length time.Duration) {
	f.sendAs(byEngine, func() {
		for end := time.Now().Add(length); time.Now().Before(end); {
			step := min(f.tick, time.Until(end))
			f.Advance(step)
			f.countDowntime(step)
			if !f.outageEnds.IsZero() && time.Now().After(f.outageEnds) {
				f.say("the outage ends")
				f.pod.ClearFaults()
				f.outageEnds = time.Time{}
			}

			f.callApplications()
			f.countLogins()
			if f.written.Load() || f.tick > time.Minute || time.Now().Minute()%10 == 0 {
				f.readReport()
			}
			f.look()
			for _, hook := range f.afterTick {
				hook()
			}
		}
	})
}

func (f *firm) callApplications() {
	for _, app := range f.apps {
		if !app.stopped && !time.Now().Before(app.next) {
			app.works = app.call()
			app.next = time.Now().Add(app.every)
		}
	}
}

// countDowntime adds the time that has just passed for each application that was down.
func (f *firm) countDowntime(passed time.Duration) {
	for _, app := range f.apps {
		if app.stopped || !app.works {
			f.downtime += passed
		}
	}
}

// allWork reports whether every application runs, and has got in at its last call.
func (f *firm) allWork() bool {
	return f.outageEnds.IsZero() && !slices.ContainsFunc(f.apps, func(app *application) bool { return app.stopped || !app.works })
}

// sendAs runs act, and attributes Vault's logins in that time to a sender.
func (f *firm) sendAs(by sender, act func()) {
	f.countLogins()
	before := f.sender
	f.sender = by

	act()
	synctest.Wait()
	f.countLogins()
	f.sender = before
}

// countLogins follows the pod's count of failed logins, and notes each new lock.
func (f *firm) countLogins() {
	users := slices.Clone(f.directoryUsers)
	for _, app := range f.apps {
		users = append(users, app.users...)
	}

	for _, user := range users {
		for _, login := range f.pod.Logins(user) {
			f.countLogin(user, login)
		}
		for _, request := range f.pod.BearerRequests(user) {
			f.countLogin(user, oraclesim.Login{Accepted: request.Accepted, Reason: oraclesim.Reason(request.Reason)})
		}
		f.noteLock(user)
	}
	f.pod.ResetLogs()
}

func (f *firm) countLogin(user string, login oraclesim.Login) {
	by := f.sender
	if name, outside := strings.CutPrefix(login.ClientAgent, senderPrefix); outside {
		by = sender(name)
	}
	if by == byApp && f.advised[user] {
		by = byRestarted
	}

	switch {
	case login.Accepted && len(f.failures[user]) > 0:
		f.say("    %s logs in as %s", by, user)
		f.failures[user] = nil
	case !login.Accepted && login.Reason != oraclesim.ReasonLocked:
		f.say("    %s fails as %s: %s", by, user, login.Reason)
		f.failures[user] = append(f.failures[user], by)
	}
}

// noteLock notes a new lock of the user, unless an administrator has set it.
func (f *firm) noteLock(user string) {
	state, err := f.pod.State(user)
	if err != nil || state.Locks == f.counted[user] { // a story may delete the user
		return
	}

	if failures := f.failures[user]; state.Locked && len(failures) >= oraclesim.DefaultLockThreshold {
		l := lock{user: user, failures: failures[len(failures)-oraclesim.DefaultLockThreshold:]}
		f.say("    %s is LOCKED by %q", user, l.failures)
		f.locks = append(f.locks, l)
	}
	f.counted[user] = state.Locks
	f.failures[user] = nil
}

var storedPassword = regexp.MustCompile(`"(?:password|secret)":"([^"]+)"`)

// storedPasswords returns those in the entry that has the user. Only the judge may look there.
func (f *firm) storedPasswords(user string) (passwords []string) {
	key := "directory/d"
	if i := slices.IndexFunc(f.apps, func(app *application) bool { return slices.Contains(app.users, user) }); i >= 0 {
		key = "integration/" + f.apps[i].name
	}
	entry, err := f.Storage.Get(f.T.Context(), key)
	f.must(err)

	for _, found := range storedPassword.FindAllStringSubmatch(string(entry.Value), -1) {
		passwords = append(passwords, found[1])
	}
	return passwords
}

// noteNewPassword counts a password that a person is about to replace, if it is valid and Vault has it.
func (f *firm) noteNewPassword(user string) {
	state, err := f.pod.State(user)
	f.must(err)

	isValid := func(password string) bool { return f.pod.HasPassword(user, password) }
	if !state.Expired && slices.ContainsFunc(f.storedPasswords(user), isValid) {
		f.say("    the password of %s was VALID", user)
		f.endedPasswords++
	}
}

// senderOf returns who is behind the login of a command for which a person has entered the password. The stored one counts as a release.
func (f *firm) senderOf(user, password string) sender {
	if password == "" || f.pod.HasPassword(user, password) || slices.Contains(f.storedPasswords(user), password) {
		return byCommand
	}
	return byTypo
}

// setCredential gives a user a password, or a client a secret.
func (s *site) setCredential(user, credential string) {
	if strings.HasPrefix(user, clientPrefix) {
		s.must(s.pod.Domain.SetApplicationSecret(user, credential))
	} else {
		s.must(s.pod.SetPassword(user, credential))
	}
}
