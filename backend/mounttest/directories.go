package mounttest

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/oraclesim"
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
	return start(&Mount{T: t, Sim: NewPod(t, switches, domainUsers()...), Storage: &logical.InmemStorage{}})
}

// NewTLSMount is like NewDomainMount, but with a pod from NewTLSPod.
func NewTLSMount(t *testing.T) *Mount {
	t.Helper()
	return start(&Mount{T: t, Sim: NewTLSPod(t, domainUsers()...), Storage: &logical.InmemStorage{}})
}

func domainUsers() []oraclesim.User {
	return []oraclesim.User{
		{Name: User, Password: Password},
		{Name: AdminUser, Password: AdminSecret, IdentityAdmin: true},
		{Name: "CFO", Password: "Victim-Horse-1"},
	}
}

// FusionFields returns the fields of a directory of type fusion, overridden by more.
func (m *Mount) FusionFields(more map[string]any) map[string]any {
	return Merge(map[string]any{
		"type": "fusion", "url": m.Sim.URL(), "username": AdminUser, "password": AdminSecret,
		"allowed_usernames": "API_*", "ca_cert": string(m.Sim.CACertPEM()),
	}, more)
}

// DomainFields returns the fields of a directory of type identity_domain, overridden by more.
func (m *Mount) DomainFields(more map[string]any) map[string]any {
	return Merge(map[string]any{
		"type": "identity_domain", "url": m.Sim.DomainURL(), "client_id": ClientID, "client_secret": ClientKey,
		"allowed_usernames": "API_*", "allowed_server_hosts": "localhost", "ca_cert": string(m.Sim.CACertPEM()),
	}, more)
}

// Merge copies more into fields, and returns fields.
func Merge(fields, more map[string]any) map[string]any {
	maps.Copy(fields, more)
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

var storedTime = regexp.MustCompile(`"2\d\d\d-\d\d-\d\dT[0-9:.]+Z"`)

// SkipTime lets d pass for the pod and the engine. For a mount that sweeps it is Advance. Otherwise it moves every stored time back by d, and
// restarts the engine.
func (m *Mount) SkipTime(d time.Duration) {
	m.T.Helper()
	if m.Sweeps {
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
			t.Errorf("%s: %s is %v, want %v (%v: %v)", what, name, got[name], value, got["state"], got["message"])
		}
	}
}

// Check checks the integration gl, and returns its status.
func (m *Mount) Check() map[string]any {
	m.T.Helper()
	return m.Put("check/gl", nil).Data
}

// NewDirectoryMount returns a mount after AddDirectories.
func NewDirectoryMount(t *testing.T, switches oraclesim.Switches, directory string) *Mount {
	t.Helper()
	return NewDomainMount(t, switches).AddDirectories(directory)
}

// AddDirectories adds the directories "domain" and "fusion", and returns m. If directory names one of them, it also adds the integration
// gl, which uses it.
func (m *Mount) AddDirectories(directory string) *Mount {
	m.T.Helper()
	m.Put("directories/domain", m.DomainFields(nil))
	m.Put("directories/fusion", m.FusionFields(map[string]any{"password_set_time": time.Now().Format(time.RFC3339)}))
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

		case storageSentence.MatchString(was["message"]):
			was["message"] = storageSentence.ReplaceAllString(was["message"], "")
		}
	}

	if diff := cmp.Diff(before, after); diff != "" {
		m.T.Errorf("%s: memory and storage differ:\n%s", what, diff)
	}
}

// storageSentence matches the sentence that a message has while writes fail.
var storageSentence = regexp.MustCompile(` Vault's storage refuses[^.]*\.`)

// readAll returns the fields of each directory, integration and status by path, without those that are kept only in memory.
func (m *Mount) readAll() map[string]map[string]string {
	m.T.Helper()
	all := map[string]map[string]string{}
	for noun, list := range map[string]string{"directories/": "directories/", "integrations/": "integrations/", "status/": "integrations/"} {
		keys, _ := m.List(list)["keys"].([]string)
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
	return fmt.Sprint(m.List(path)["keys"])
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
