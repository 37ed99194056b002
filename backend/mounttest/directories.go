package mounttest

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// The credentials that may look up and change users: an administrator of the pod, and a client of the identity domain.
const (
	AdminUser   = "VAULT_ADMIN"
	AdminSecret = "Admin-Horse-77"
	ClientID    = "0a1b2c"
	ClientKey   = "Client-Horse-55"
)

// NewDomainMount starts an engine, and a pod that has an identity domain and an administrator. The mount has no entries yet.
func NewDomainMount(t *testing.T, switches oraclesim.Switches) *Mount {
	t.Helper()
	sim, err := oraclesim.Start(oraclesim.Config{
		Switches: switches, Domain: true,
		Users: []oraclesim.User{
			{Name: User, Password: Password},
			{Name: AdminUser, Password: AdminSecret, IdentityAdmin: true},
			{Name: "CFO", Password: "Victim-Horse-1"},
		},
		Clients: []oraclesim.Client{{ID: ClientID, Secret: ClientKey}},
	})
	Must(t, err)
	t.Cleanup(sim.Close)
	m := &Mount{T: t, Sim: sim, Storage: &logical.InmemStorage{}}
	m.Restart()
	m.Ok(logical.UpdateOperation, "config", map[string]any{"allowed_hosts": "localhost,127.0.0.1"})
	return m
}

// FusionFields returns the fields of a directory of type fusion, overridden by more.
func (m *Mount) FusionFields(more map[string]any) map[string]any {
	return Merge(map[string]any{
		"type": "fusion", "url": m.podURL(), "username": AdminUser, "password": AdminSecret,
		"allowed_usernames": "API_*", "ca_cert": string(m.Sim.CACertPEM()),
	}, more)
}

// DomainFields returns the fields of a directory of type identity_domain, overridden by more.
func (m *Mount) DomainFields(more map[string]any) map[string]any {
	return Merge(map[string]any{
		"type": "identity_domain", "url": m.domainURL(), "client_id": ClientID, "client_secret": ClientKey,
		"allowed_usernames": "API_*", "allowed_server_hosts": m.host(), "ca_cert": string(m.Sim.CACertPEM()),
	}, more)
}

// Merge copies more into fields, and returns fields.
func Merge(fields, more map[string]any) map[string]any {
	for name, value := range more {
		fields[name] = value
	}
	return fields
}

// DirectoryKinds returns the fields of a directory of each type, by type.
func (m *Mount) DirectoryKinds() map[string]map[string]any {
	return map[string]map[string]any{"fusion": m.FusionFields(nil), "identity_domain": m.DomainFields(nil)}
}

// StoredWithoutLedgers is like Stored, but omits the login ledgers, which change even when a login is refused.
func (m *Mount) StoredWithoutLedgers() map[string]string {
	m.T.Helper()
	all := m.Stored()
	maps.DeleteFunc(all, func(key, _ string) bool { return strings.HasPrefix(key, "ledger/") })
	return all
}

// CountRequests counts the matching requests that reached the pod or the identity domain.
func (m *Mount) CountRequests(matches func(oraclesim.Request) bool) int {
	n := 0
	for _, request := range m.Sim.Pod().Requests() {
		if matches(request) {
			n++
		}
	}
	return n
}

// PodRequest sends a request to the pod as another client would, and returns its HTTP status.
func (m *Mount) PodRequest(method, path, name, secret, body string) int {
	m.T.Helper()
	req, err := http.NewRequestWithContext(m.T.Context(), method, m.podURL()+path, strings.NewReader(body))
	Must(m.T, err)
	req.SetBasicAuth(name, secret)
	req.Header.Set("Content-Type", "application/json")
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(m.Sim.CACertPEM())
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}
	defer transport.CloseIdleConnections()
	answer, err := (&http.Client{Transport: transport}).Do(req)
	Must(m.T, err)
	Must(m.T, answer.Body.Close())
	return answer.StatusCode
}

// SetPasswordAsAdmin sets a user's password over SCIM, as the pod's administrator.
func (m *Mount) SetPasswordAsAdmin(name, secret string) {
	m.T.Helper()
	state, err := m.Sim.Pod().State(name)
	Must(m.T, err)
	body := `{"schemas":["urn:scim:schemas:core:2.0:User"],"password":"` + secret + `"}`
	if status := m.PodRequest(http.MethodPatch, "/hcmRestApi/scim/Users/"+state.ID, AdminUser, AdminSecret, body); status != http.StatusOK {
		m.T.Fatalf("setting a password over SCIM answers %d", status)
	}
}

var storedTime = regexp.MustCompile(`"2\d\d\d-\d\d-\d\dT[0-9:.]+Z"`)

// SkipTime lets d pass for the pod and the engine. In fake time it is Advance. Otherwise it moves every stored time back by d, and
// restarts the engine.
func (m *Mount) SkipTime(d time.Duration) {
	m.T.Helper()
	if m.SharedPod != nil {
		m.Advance(d)
		return
	}
	m.Sim.Pod().AdvanceClock(d)
	for key, text := range m.Stored() {
		moved := storedTime.ReplaceAllStringFunc(text, func(stamp string) string {
			at, err := time.Parse(time.RFC3339Nano, strings.Trim(stamp, `"`))
			Must(m.T, err)
			return `"` + at.Add(-d).Format(time.RFC3339Nano) + `"`
		})
		Must(m.T, m.Storage.Put(m.T.Context(), &logical.StorageEntry{Key: key, Value: []byte(moved)}))
	}
	m.Restart()
}

// AssertFields checks that each field of want prints the same in got. what labels a failure.
func AssertFields(t *testing.T, what string, got, want map[string]any) {
	t.Helper()
	for name, value := range want {
		if fmt.Sprint(got[name]) != fmt.Sprint(value) {
			t.Errorf("%s: %s is %v, not %v (%v: %v)", what, name, got[name], value, got["state"], got["message"])
		}
	}
}

// Check checks the integration gl, and returns its status.
func (m *Mount) Check() map[string]any {
	m.T.Helper()
	return m.Ok(logical.UpdateOperation, "check/gl", nil).Data
}

// FailLogins makes n logins with a wrong password, as another client would.
func (m *Mount) FailLogins(name string, n int) {
	m.T.Helper()
	for range n {
		if status := m.PodRequest("GET", "/fscmRestApi/resources/11.13.18.05/ledgersLOV", name, "Foreign-Horse-1", ""); status != 401 {
			m.T.Fatalf("somebody else's login answers %d", status)
		}
	}
}

// NewDirectoryMount returns a mount with the directories "domain" and "fusion". If directory names one of them, the mount also has the
// integration gl, which uses it.
func NewDirectoryMount(t *testing.T, switches oraclesim.Switches, directory string) *Mount {
	t.Helper()
	m := NewDomainMount(t, switches)
	m.Ok(logical.UpdateOperation, "directories/domain", m.DomainFields(nil))
	m.Ok(logical.UpdateOperation, "directories/fusion", m.FusionFields(nil))
	if directory != "" {
		m.Write(map[string]any{"directory": directory})
	}
	m.Sim.Pod().ResetLogs()
	return m
}

// AssertSameAfterRestart checks that a new process shows the same directories, integrations and statuses as the running one. The
// warning about failing storage is the exception, because it exists only in memory.
func (m *Mount) AssertSameAfterRestart(what string) {
	m.T.Helper()
	before := m.readAll()
	m.Restart()
	after := m.readAll()
	for path, was := range before {
		is := after[path]
		switch {
		case was["reason"] == "storage_failing" && (is["severity"] == "ok" || is["severity"] == "unknown"):
			// The warning has replaced the verdict and its repair.
			for _, field := range []string{"state", "severity", "reason", "confidence", "message", "action"} {
				delete(was, field)
				delete(is, field)
			}
		case strings.Contains(was["message"]+was["warnings"], storageWarning):
			dropStorageWarning(was)
			dropStorageWarning(is)
		}
	}
	if diff := cmp.Diff(before, after); diff != "" {
		m.T.Errorf("%s: memory and storage differ:\n%s", what, diff)
	}
}

// storageWarning begins the sentence that a status has while writes fail.
const storageWarning = "Vault's storage refuses"

// dropStorageWarning removes the sentence about failing storage from a status that readAll returned. That sentence can push any but the
// first from the message into the warnings, so it leaves the first in the message and sorts the others into the warnings.
func dropStorageWarning(status map[string]string) {
	text := strings.TrimSpace(status["message"] + " " + strings.Trim(status["warnings"], "[]"))
	sentences := strings.SplitAfter(text+" ", ". ")
	others := slices.DeleteFunc(sentences[1:], func(s string) bool { return strings.HasPrefix(s, storageWarning) })
	slices.Sort(others)
	status["message"], status["warnings"] = sentences[0], strings.Join(others, "")
}

// readAll returns the fields of each directory, integration and status by path, without those that are kept only in memory.
func (m *Mount) readAll() map[string]map[string]string {
	m.T.Helper()
	all := map[string]map[string]string{}
	for noun, list := range map[string]string{"directories/": "directories/", "integrations/": "integrations/", "status/": "integrations/"} {
		keys, _ := m.Ok(logical.ListOperation, list, nil).Data["keys"].([]string)
		for _, name := range keys {
			read := map[string]string{}
			for field, value := range m.Read(noun + name) {
				if field != "usage" && field != "last_success_time" {
					read[field] = fmt.Sprint(value)
				}
			}
			all[noun+name] = read
		}
	}
	return all
}

// Listed lists a path, and returns the keys as text.
func (m *Mount) Listed(path string) string {
	m.T.Helper()
	return fmt.Sprint(m.Ok(logical.ListOperation, path, nil).Data["keys"])
}

// RejectedFingerprints returns the fingerprints of the rejected passwords in all login ledgers.
func (m *Mount) RejectedFingerprints() []string {
	m.T.Helper()
	var all []string
	for key, text := range m.Stored() {
		if !strings.HasPrefix(key, "ledger/") {
			continue
		}
		var entry struct {
			Ledger struct {
				Rejections []struct{ Fingerprint string }
			}
		}
		Must(m.T, json.Unmarshal([]byte(text), &entry))
		for _, r := range entry.Ledger.Rejections {
			all = append(all, r.Fingerprint)
		}
	}
	return all
}
