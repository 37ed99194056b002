package commandtest

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const (
	day    = 24 * time.Hour
	maxAge = day // of the integrations' policy; Oracle itself expires no password

	policy, signer           = "monthly", "fin"
	client, application      = "client", "application"
	adminUser, firstPassword = "VAULT_ADMIN", "First-Horse-1"
	signInPath               = "/sign-in"
)

type fields = map[string]any

// A Site is an empty pod with an identity domain, a mount of the engine, and the agent.
type Site struct {
	Pod         *oraclesim.Pod
	URL, NewURL string // two addresses of the pod, at localhost and 127.0.0.1
	DomainURL   string
	CACert      string
	CloseURL    func() // makes URL refuse connections; may be nil

	Vault *api.Client // has all permissions
	Mount string
	// Agent runs a command line for the mount, with the permissions of deploy/policies/operator.hcl.
	Agent func(args ...string) (stdout, stderr string, code int)
	// Pass lets fake time pass. It is nil on the real clock.
	Pass func(time.Duration)
}

// Configure writes the entries that need no request to Oracle. Generating the signer's key is slow, so a caller may configure one mount
// and copy its storage for each call of Play.
func (s Site) Configure(t *testing.T) {
	t.Helper()
	w := &world{Site: s, t: t}
	w.write("config", fields{"allowed_hosts": "localhost,127.0.0.1", "password_end_date": time.Now().AddDate(2, 0, 0).Format(time.DateOnly)})
	w.write("config", fields{"lookup_period": "5d"}) // weeks pass in these tests
	w.write("policies/default", fields{"check_period": "7d"})
	w.write("policies/"+policy, fields{"check_period": "7d", "password_max_age": maxAge.String(), "expiry_warning": "1h"})
	w.write("signers/"+signer, fields{
		"url": s.DomainURL, "ca_cert": s.CACert, "client_id": application, "scope": s.Pod.Domain.FusionScope(),
		"allowed_usernames": "API_*", "allowed_server_hosts": s.serverHosts(),
	})
}

func (s Site) serverHosts() string { return strings.ReplaceAll(s.URL+","+s.NewURL, "https://", "") }

// A world is a Site during one call of Play.
type world struct {
	Site
	t            *testing.T
	rand         *rand.Rand
	command      Command
	behaviour    Behaviour
	integrations []*integration
	cutoff       time.Time // when the operator first ran the command
	lateAt       time.Time // when Oracle handled the requests that a fault had delayed
	step         string    // for error messages
}

// switches returns the simulator's switches. Oracle refuses the current password as a new one, so each entry in its record of changes
// is a different password, even if the engine repeats a request.
func switches(separateDomain bool) oraclesim.Switches {
	return oraclesim.Switches{PolicyWithoutExpiry: true, PasswordHistory: 1, DomainNotLoginStore: separateDomain}
}

// connect makes Oracle trust the signer, and writes the directories that the cells need.
func (w *world) connect(cells []Cell) {
	w.must(w.Pod.SetSwitches(switches(w.behaviour.separateDomain)))
	w.must(w.Pod.AddUser(oraclesim.User{Name: adminUser, Password: firstPassword, IdentityAdmin: true}))
	w.must(w.Pod.Domain.AddClient(oraclesim.Client{ID: client, Secret: firstPassword}))
	w.must(w.Pod.Domain.AddApplication(oraclesim.Application{ID: application}))
	var key struct{ Alias, Certificate string }
	w.read("signers/"+signer+"/certificate", &key)
	w.must(w.Pod.Domain.ImportCertificate(key.Alias, []byte(key.Certificate)))
	w.must(w.Pod.Domain.AssignCertificate(application, key.Alias, []byte(key.Certificate)))
	w.write("signers/"+signer+"/check", nil)
	w.write("directories/"+string(Domain), fields{
		"type": "identity_domain", "url": w.DomainURL, "ca_cert": w.CACert, "client_id": client, "client_secret": firstPassword,
		"allowed_usernames": "API_*", "allowed_server_hosts": w.serverHosts(),
	})

	if slices.ContainsFunc(cells, func(c Cell) bool { return c.Way == Fusion || c.beganAsPair() }) {
		w.write("directories/"+string(Fusion), fields{
			"type": "fusion", "url": w.URL, "ca_cert": w.CACert, "username": adminUser, "password": firstPassword, "allowed_usernames": "API_*",
		})
	}
}

// pass lets time pass. On the real clock it waits only for the next second, which is the resolution of the engine's times.
func (w *world) pass(d time.Duration) {
	if w.Pass != nil {
		w.Pass(d)
		return
	}
	<-time.After(time.Second)
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) errorf(it *integration, format string, args ...any) {
	w.t.Helper()
	w.t.Errorf("%s, %s: %s", it.name, w.step, fmt.Sprintf(format, args...))
}

func pick[T any](w *world, options ...T) T { return options[w.rand.IntN(len(options))] }

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

func (w *world) write(path string, data fields) {
	w.t.Helper()
	_, err := w.Vault.Logical().Write(w.Mount+"/"+path, data)
	w.must(err)
}

func (w *world) patch(path string, data fields) {
	w.t.Helper()
	_, err := w.Vault.Logical().JSONMergePatch(w.t.Context(), w.Mount+"/"+path, data)
	w.must(err)
}

// read decodes the data at path into out, and returns the HTTP status.
func (w *world) read(path string, out any) int {
	w.t.Helper()
	response, err := w.Vault.Logical().ReadRaw(w.Mount + "/" + path)
	if response == nil {
		w.t.Fatal(err)
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusOK {
		w.must(json.NewDecoder(response.Body).Decode(&struct{ Data any }{out}))
	}
	return response.StatusCode
}

func (w *world) check(it *integration) {
	w.t.Helper()
	w.write("check/"+it.name, fields{"force": true})
}

// An entry holds fields of integrations/NAME.
type entry struct {
	Username    string `json:"username"`
	Standby     string `json:"standby_username"`
	HasPassword bool   `json:"password_set"`
}

func (e entry) users() []string {
	return slices.DeleteFunc([]string{e.Username, e.Standby}, func(user string) bool { return user == "" })
}

func (w *world) readEntry(it *integration) (e entry) {
	w.read("integrations/"+it.name, &e)
	return e
}

// A status holds fields of status/NAME.
type status struct {
	State, Severity, Reason, Message string

	Held    bool
	Refused int    `json:"refused_logins"`
	Phase   string `json:"rotation_phase"`
	Token   struct{ Reason string }

	Standby *status
}

// waitsForPerson reports whether the engine risks no further login for now, or does not know which password to try.
func (s *status) waitsForPerson() bool {
	return s != nil && (s.Held || s.Refused > 0 || s.Phase == "unresolved")
}

func (w *world) readStatus(it *integration) (s status) {
	w.read("status/"+it.name, &s)
	return s
}

// A credential holds fields of creds/NAME or token/NAME.
type credential struct {
	login
	Token     string `json:"token"`
	ServerURL string `json:"server_url"`
}

// readServed reads creds/ or token/ as an application does. It enables a disabled integration for the time of the read.
func (w *world) readServed(it *integration, folder string) (c credential, served bool) {
	if it.disabled {
		w.patch("integrations/"+it.name, fields{"disabled": false})
		defer w.patch("integrations/"+it.name, fields{"disabled": true})
	}
	served = w.read(folder+it.name, &c) == http.StatusOK
	return c, served
}

// readCreds reads creds/, and remembers the password as served.
func (w *world) readCreds(it *integration) (credential, bool) {
	c, served := w.readServed(it, "creds/")
	if served && !slices.Contains(it.served, c.login) {
		it.served = append(it.served, c.login)
	}
	return c, served
}

// works reports whether a password logs in at the pod, without a login that Oracle or the engine could notice. The password of a
// deactivated user counts as working, because it logs in again as soon as the user is activated.
func (w *world) works(l login) bool {
	reason, err := w.Pod.TryPassword(l.Username, l.Password)
	w.must(err)
	return reason == oraclesim.ReasonAccepted || reason == oraclesim.ReasonDisabled && w.Pod.HasPassword(l.Username, l.Password)
}

// acceptsToken sends a request with the token to the pod. Such a request is not a login, and leaves the count of failed logins alone.
func (w *world) acceptsToken(token string) bool {
	request := httptest.NewRequestWithContext(w.t.Context(), http.MethodGet, w.URL+"/fscmRestApi/resources/11.13.18.05/ledgersLOV", nil)
	request.Header.Set("Authorization", "Bearer "+token)
	response := httptest.NewRecorder()
	w.Pod.Handler(false, nil).ServeHTTP(response, request)
	return response.Code == http.StatusOK
}

// signIn logs in as a person does, which resets Oracle's count of failed logins.
func (w *world) signIn(l login) {
	w.Pod.LoginWith(l.Username, l.Password, httptest.NewRequestWithContext(w.t.Context(), http.MethodGet, w.URL+signInPath, nil))
}

// accepted reports whether the pod has accepted the engine's password of the user since the command first ran. For an integration
// without a password it looks for a token.
func (w *world) accepted(it *integration, user string) bool {
	if it.hasPassword() {
		return slices.ContainsFunc(w.Pod.Logins(user), func(l oraclesim.Login) bool { return l.Accepted && l.Path != signInPath })
	}
	return slices.ContainsFunc(w.Pod.BearerRequests(user), func(r oraclesim.BearerRequest) bool { return r.Accepted })
}

func (w *world) state(user string) oraclesim.State {
	state, err := w.Pod.State(user)
	w.must(err)
	return state
}

// changes returns the simulator's record of the passwords that the engine has set for a user.
func (w *world) changes(user string) []oraclesim.PasswordChange {
	return slices.DeleteFunc(w.Pod.PasswordChanges(user), func(c oraclesim.PasswordChange) bool { return c.By == "admin" })
}

func (w *world) countChanges(it *integration) (n int) {
	for _, user := range it.users() {
		n += len(w.changes(user))
	}
	return n
}
