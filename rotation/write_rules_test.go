package rotation_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const (
	patch  = logical.PatchOperation
	read   = logical.ReadOperation
	remove = logical.DeleteOperation
)

// kind is one kind of entry in the mount that newMountWithEachKind returns.
type kind struct {
	path, urlField, key string
	secrets             fields
	users               []string
}

func (k kind) name() string { return k.path[strings.Index(k.path, "/")+1:] }

func kinds() []kind {
	const password = mounttest.Password
	return []kind{
		{"integrations/single", "server_url", "integration/single", fields{"password": password}, []string{"API_GL"}},
		{"integrations/twins", "server_url", "integration/twins", fields{"password": password, "standby_password": password}, []string{"API_A", "API_B"}},
		{"integrations/keyless", "server_url", "integration/keyless", nil, []string{"API_T"}},
		{"directories/scim", "url", "directory/scim", fields{"password": mounttest.AdminSecret}, nil},
		{"directories/iam", "url", "directory/iam", fields{"client_secret": mounttest.ClientKey}, nil},
		{"signers/fin", "url", "signer/fin", nil, nil},
	}
}

func newMountWithEachKind(t *testing.T) *mounttest.Mount {
	t.Helper()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	for _, name := range []string{"API_A", "API_B", "API_T", "API_X"} {
		mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: name, Password: mounttest.Password}))
	}

	hosts := fields{"allowed_server_hosts": "localhost,127.0.0.1"}
	m.Put("integrations/single", m.Fields())
	m.AddSigner(hosts)
	m.Put("directories/scim", m.FusionFields(nil))
	m.Put("directories/iam", m.DomainFields(hosts))
	shared := fields{"signer": "fin", "directory": "iam"}
	m.Put("integrations/single", m.Fields(shared))
	m.Put("integrations/twins", m.Fields(shared, fields{"username": "API_A", "standby_username": "API_B", "standby_password": mounttest.Password}))
	m.Put("integrations/keyless", tokenOnly(m, "API_T", shared))
	return m
}

func tokenOnly(m *mounttest.Mount, user string, more fields) fields {
	sent := m.Fields(fields{"username": user, "signer": "fin"}, more)
	delete(sent, "password")
	return sent
}

func mentions(t *testing.T, text, want string) {
	t.Helper()
	if !strings.Contains(text, want) {
		t.Errorf("%q does not mention %s", text, want)
	}
}

func wantWarning(t *testing.T, answer *logical.Response, want string) {
	t.Helper()
	mentions(t, strings.Join(answer.Warnings, " "), want)
}

func TestEachRuleHoldsForEachKind(t *testing.T) {
	t.Parallel()
	m := newMountWithEachKind(t)
	stored := m.Stored()
	for name, rule := range map[string]func(*mounttest.Mount, kind){
		"secrets are sent again": secretsAreSentAgain, "endpoint": endpointIsChecked, "removed host": removedHostIsReported,
		"permitted": usersArePermitted, "still in use": referencesAreKept, "damaged": damagedCanBeDeleted,
	} {
		for _, k := range kinds() {
			t.Run(name+"/"+k.path, func(t *testing.T) {
				m.T = t
				m.RestoreSnapshot(stored)
				rule(m, k)
			})
		}
	}
}

func secretsAreSentAgain(m *mounttest.Mount, k kind) {
	pod := strings.TrimPrefix(mounttest.Alias(m.Sim.URL()), "https://")
	m.Patch("signers/fin", fields{"allowed_server_hosts": "localhost," + pod})

	alias := mounttest.Alias(fmt.Sprint(m.Read(k.path)[k.urlField]))
	for field, value := range (fields{k.urlField: alias, "ca_cert": strings.Repeat(string(m.Sim.CACertPEM()), 2)}) {
		sent := mounttest.Merge(mounttest.AsJSON(m.T, m.Read(k.path)), k.secrets) // a read that is written back
		sent[field] = value
		sent["replace_user"] = field == k.urlField

		for omitted := range k.secrets {
			partial := maps.Clone(sent)
			delete(partial, omitted)
			m.Sim.Pod().ResetLogs()
			m.RefusedAs(usererror.SecretRequired, write, k.path, partial, omitted)
			if n := len(m.Sim.Pod().Requests()); n > 0 {
				m.T.Errorf("%d requests with a new %s and no %s", n, field, omitted)
			}
		}

		m.Put(k.path, sent)
	}
}

func endpointIsChecked(m *mounttest.Mount, k kind) {
	m.Put("config", fields{"allowed_hosts": "localhost"})
	alias := mounttest.Alias(m.Sim.URL())
	for _, sent := range []fields{{k.urlField: "http://localhost"}, {k.urlField: nil}, {k.urlField: alias}, {"timeout": 61}, {"ca_cert": "text"}} {
		m.Refused(400, patch, k.path, mounttest.Merge(sent, k.secrets))
	}
	broken := string(m.Sim.CACertPEM()) + "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
	wantWarning(m.T, m.Patch(k.path, mounttest.Merge(fields{"ca_cert": broken}, k.secrets)), "ca_cert")
}

func removedHostIsReported(m *mounttest.Mount, k kind) {
	wantWarning(m.T, m.Put("config", fields{"allowed_hosts": "127.0.0.1", "force": true}), k.name())
}

func usersArePermitted(m *mounttest.Mount, k kind) {
	if k.users == nil { // a directory or a signer, which holds the allowlists
		for _, sent := range []fields{{"allowed_usernames": "API_\u200b"}, {"allowed_integrations": "a/b"}, {"allowed_server_hosts": "*:8443"}} {
			m.RefusedAs(usererror.Invalid, patch, k.path, sent)
		}
		wantWarning(m.T, m.Patch(k.path, fields{"allowed_usernames": "*@*", "allowed_integrations": "a-*", "force": true}), "allowed_usernames")
		mentions(m.T, fmt.Sprint(m.Read(k.path)["allowed_integrations"]), "a-*")
		return
	}

	stored, entry := m.Stored(), mounttest.Merge(mounttest.AsJSON(m.T, m.Read(k.path)), k.secrets)
	for _, readOnly := range []string{"password_set", "password_set_source", "credential_version"} {
		delete(entry, readOnly)
	}

	limits := [][2]string{{"allowed_integrations", "other-*"}, {"allowed_server_hosts", "127.0.0.1"}}
	for _, user := range k.users {
		limits = append(limits, [2]string{"allowed_usernames", strings.Replace("API_GL,API_A,API_B,API_T", user, "API_X", 1)})
	}

	for _, path := range []string{"signers/fin", "directories/iam"} {
		for _, limit := range limits {
			m.RestoreSnapshot(stored)
			wantWarning(m.T, m.Patch(path, fields{limit[0]: limit[1], "force": true}), k.name())
			m.Delete(k.path)
			m.RefusedAs(usererror.NotPermitted, write, k.path, entry, limit[0])
		}
	}
}

func referencesAreKept(m *mounttest.Mount, k kind) {
	m.Put("policies/spare", nil)
	m.Put("directories/spare", m.DomainFields(nil))
	all := map[string]string{"policy": "policies/spare", "directory": "directories/spare", "signer": "signers/fin"}
	named := map[string][]string{"integrations": {"policy", "directory", "signer"}, "directories": {"policy"}, "signers": {"directory"}}
	noun, _, _ := strings.Cut(k.path, "/")
	for _, field := range named[noun] {
		m.RefusedAs(usererror.MissingReference, patch, k.path, fields{field: "missing"})
		m.Patch(k.path, fields{field: kind{path: all[field]}.name()})
		m.RefusedAs(usererror.InUse, remove, all[field], nil, k.name())
	}
}

func damagedCanBeDeleted(m *mounttest.Mount, k kind) {
	m.PutEntry(k.key, "damaged")
	m.Restart()
	m.Delete(k.path)
	if _, found := m.Stored()[k.key]; found {
		m.T.Error("it is still stored")
	}
}

func TestSweepRemainingIncludesWorkBeyondLimit(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, &logical.InmemStorage{})
		m.Put("config", fields{"disable_automated_sweep": true})
		for _, name := range []string{"a", "b", "c"} {
			m.Put("integrations/"+name, m.Fields(fields{"username": name, "verify_connection": false}))
		}

		time.Sleep(48 * time.Hour)
		for due := 3; due > 0; due-- {
			mounttest.AssertExactFields(t, m.Put("sweep", fields{"limit": 1, "dry_run": true}).Data, fields{"remaining": due})
			mounttest.AssertExactFields(t, m.Put("sweep", fields{"limit": 1, "wait": 10}).Data, fields{"checked": 1, "remaining": due - 1})
		}
	})
}
