package backend_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/helper/testhelpers/schema"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// These tests take the fields from the schemas of the paths, so a new field fails them until a read returns what was written.

// The reasons why a field is not read back.
const (
	isSecret = "a secret, which no read shows"
	isOption = "an option of the request, which is not stored"
	isAlias  = "another name for a field"
	isName   = "a part of the path"
	isOutput = "set by the engine"
)

// A fieldSample is a value for one field. A text field without a sample is patched with some text, and a flag with true.
type fieldSample struct {
	value    any
	read     any            // what a read returns, if that does not print like value
	with     map[string]any // other fields that the patch needs
	creation bool           // the entry is created with the value, which a patch could not simply change
}

// An entryKind describes how to write each field of one kind of entry.
type entryKind struct {
	path        string
	statusPath  string                                // optional; shows the text fields that its schema shares with the entry
	readable    string                                // the function that builds the response to a read
	create      func(t *testing.T) *mounttest.Mount   // returns a mount that has the entry
	samples     func(m *mounttest.Mount) fieldSamples // by field
	notReadBack map[string][]string                   // fields by reason
	otherType   []string                              // fields that only a directory of the other type has
}

type fieldSamples map[string]fieldSample

func TestEveryFieldOfIntegrationIsReadBack(t *testing.T) {
	t.Parallel()
	assertReadBack(t, entryKind{
		path:       "integrations/gl",
		statusPath: "status/gl",
		readable:   "integrationResponseData",
		create: func(t *testing.T) *mounttest.Mount {
			t.Helper()
			m := newMountWithServices(t)
			mounttest.Must(t, m.Sim.Pod().SetIdentityAdmin(mounttest.User, true))
			mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: mounttest.StandbyUser, Password: mounttest.StandbyPassword}))
			m.AddOAuthClient(mounttest.OAuthID, mounttest.OAuthSecret)
			return m
		},
		samples: func(m *mounttest.Mount) fieldSamples {
			standby := map[string]any{"directory": "fusion", "standby_password": mounttest.StandbyPassword}
			client := m.OAuthFields(map[string]any{"password": nil, "replace_user": true})
			return fieldSamples{
				"server_url":        {value: m.Sim.URL(), creation: true},
				"username":          {value: mounttest.User, creation: true},
				"ca_cert":           {value: strings.TrimSpace(string(m.Sim.CACertPEM())), creation: true},
				"timeout":           {value: "12s", read: 12},
				"retry_attempts":    {value: 7},
				"modules":           {value: []string{"GL", "AP"}},
				"probes":            {value: map[string]any{"GL": "11.13.18.05/ledgersLOV?limit=2"}},
				"policy":            {value: "other"},
				"signer":            {value: "fin"},
				"directory":         {value: "fusion"},
				"proxy_url":         {value: "http://127.0.0.1:9721"},
				"password_set_time": {value: stampIn(-time.Hour)},
				"paused_until":      {value: stampIn(time.Hour), with: map[string]any{"pause_reason": "refresh"}},
				"pause_reason":      {value: "refresh", with: map[string]any{"paused_until": stampIn(time.Hour)}},
				"auto_rotate":       {value: false},
				"self_managed":      {value: true, with: map[string]any{"accept_broad_privilege": true}},
				"standby_username":  {value: mounttest.StandbyUser, with: standby},

				"client_id":              {value: mounttest.OAuthID, with: client},
				"token_url":              {value: m.Sim.DomainURL(), read: m.Sim.DomainURL() + "/oauth2/v1/token", with: client},
				"scope":                  {value: m.Sim.Pod().Domain.FusionScope(), with: client},
				"client_secret_set_time": {value: stampIn(-time.Hour), with: client},
			}
		},
		notReadBack: map[string][]string{
			isName:   {"name"},
			isSecret: {"password", "standby_password", "client_secret"},
			isOption: {
				"accept_broad_privilege", "verify_connection", "cas", "rotate_proxy_password", "forget_former_users", "dry_run",
				"if_refused", "retry_refused", "replace_user", "force",
			},
			isAlias: {
				"oracle-financials-server-url", "oracle-financials-username", "oracle-financials-password",
				"oracle-financials-timeout", "oracle-financials-retry-attempts",
			},
			isOutput: {"password_set", "password_set_source", "former_usernames", "credential_version"},
			"only a new integration takes it, and watched_test.go reads it back": {"watch_only"},
		},
	})
}

func TestEveryFieldOfDirectoryIsReadBack(t *testing.T) {
	t.Parallel()
	notReadBack := map[string][]string{
		isName:   {"name"},
		isSecret: {"password", "client_secret"},
		isOption: {"verify_connection", "retry_refused", "replace_user", "force"},
		isOutput: {
			"secret_set", "state", "severity", "message", "action", "warnings", "last_success_time", "held_since", "rotation_phase",
			"last_rotation_time", "last_rotation_error", "rotated", "password_expiry_time", "next_rotation_time", "own_pods",
			"client_secret_expiry_time", "audit_users", "reason", "disable_automated_rotation",
		},
	}

	t.Run("fusion", func(t *testing.T) {
		t.Parallel()
		assertReadBack(t, entryKind{
			path:     "directories/fusion",
			readable: "directoryResponseData",
			create:   newMountWithServices,
			samples: func(m *mounttest.Mount) fieldSamples {
				samples := serviceSamples(m)
				samples["type"] = fieldSample{value: "fusion", creation: true}
				samples["url"] = fieldSample{value: m.Sim.URL(), creation: true}
				samples["username"] = fieldSample{value: mounttest.AdminUser, creation: true}
				samples["policy"] = fieldSample{value: "other"}
				samples["password_set_time"] = fieldSample{value: stampIn(-time.Hour)}
				return samples
			},
			notReadBack: notReadBack,
			otherType:   []string{"client_id", "client_secret_set_time", "allowed_server_hosts"},
		})
	})

	t.Run("identity_domain", func(t *testing.T) {
		t.Parallel()
		assertReadBack(t, entryKind{
			path:     "directories/domain",
			readable: "directoryResponseData",
			create:   newMountWithServices,
			samples: func(m *mounttest.Mount) fieldSamples {
				samples := serviceSamples(m)
				samples["type"] = fieldSample{value: "identity_domain", creation: true}
				samples["url"] = fieldSample{value: m.Sim.DomainURL(), creation: true}
				samples["client_id"] = fieldSample{value: mounttest.ClientID, creation: true}
				samples["allowed_server_hosts"] = fieldSample{value: []string{"127.0.0.1"}}
				samples["client_secret_set_time"] = fieldSample{value: stampIn(-time.Hour)}
				return samples
			},
			notReadBack: notReadBack,
			otherType:   []string{"username", "policy", "password_set_time"},
		})
	})
}

func TestEveryFieldOfSignerIsReadBack(t *testing.T) {
	t.Parallel()
	assertReadBack(t, entryKind{
		path:     "signers/fin",
		readable: "signerResponseData",
		create:   newMountWithServices,
		samples: func(m *mounttest.Mount) fieldSamples {
			samples := serviceSamples(m)
			samples["url"] = fieldSample{value: m.Sim.DomainURL(), creation: true}
			samples["allowed_server_hosts"] = fieldSample{value: []string{"127.0.0.1"}}
			samples["directory"] = fieldSample{value: "domain"}
			samples["token_ttl"] = fieldSample{value: "5m", read: 5 * 60}
			samples["certificate_ttl"] = fieldSample{value: "200d", read: 200 * 86400}
			samples["renew_before"] = fieldSample{value: "20d", read: 20 * 86400}
			return samples
		},
		notReadBack: map[string][]string{
			isName:   {"name"},
			isOption: {"replace_user", "force"},
			isOutput: {"state", "severity", "reason", "state_since", "message", "action", "warnings", "last_success_time", "certificates", "durations"},
		},
	})
}

// newMountWithServices returns a mount with the integration gl, and the entries that it could use: the directories fusion and domain,
// the signer fin and the policy other.
func newMountWithServices(t *testing.T) *mounttest.Mount {
	t.Helper()
	m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "")
	m.Write()
	m.AddSigner(nil)
	m.Put("policies/other", map[string]any{"password_max_age": "80d"})
	return m
}

// serviceSamples returns the samples for the fields that directories and signers have in common.
func serviceSamples(m *mounttest.Mount) fieldSamples {
	return fieldSamples{
		"ca_cert":              {value: strings.TrimSpace(string(m.Sim.CACertPEM())), creation: true},
		"timeout":              {value: "12s", read: 12},
		"allowed_usernames":    {value: []string{"API_GL"}},
		"allowed_integrations": {value: []string{"gl"}},
	}
}

func stampIn(d time.Duration) string { return time.Now().Add(d).UTC().Format(time.RFC3339) }

// assertReadBack tests each field in the schema of the entry's path, unless the kind gives a reason not to.
func assertReadBack(t *testing.T, kind entryKind) {
	t.Helper()
	m := kind.create(t)
	fields := routeOf(m, kind.path).Fields
	stored := m.Stored()

	reasons := map[string]string{}
	for reason, names := range kind.notReadBack {
		for _, name := range names {
			reasons[name] = reason
			if fields[name] == nil {
				t.Errorf("%s has no field %s: remove it from notReadBack", kind.path, name)
			}
		}
	}

	for name, field := range fields {
		if reasons[name] != "" || slices.Contains(kind.otherType, name) {
			continue
		}

		// Each field starts from the same entry, so that no patch depends on another.
		t.Run(name, func(t *testing.T) {
			parent := m.T
			m.T = t
			defer func() { m.T = parent }()

			m.RestoreSnapshot(stored)
			assertFieldReadBack(m, kind, name, sampleFor(m, kind, name, field))
		})
	}
}

// sampleFor returns the kind's sample for a field, or else one that suits the field's type.
func sampleFor(m *mounttest.Mount, kind entryKind, name string, field *framework.FieldSchema) fieldSample {
	m.T.Helper()
	sample, listed := kind.samples(m)[name]
	switch {
	case listed:
	case field.Type == framework.TypeString:
		sample.value = "value-of-" + name
	case field.Type == framework.TypeBool:
		sample.value = true
	default:
		m.T.Fatalf("the test has no value for %s: add one to samples, or list the field with its reason in notReadBack", name)
	}

	if sample.read == nil {
		sample.read = sample.value
	}
	return sample
}

func assertFieldReadBack(m *mounttest.Mount, kind entryKind, name string, sample fieldSample) {
	t := m.T
	t.Helper()
	shows := func(path string) bool { return fmt.Sprint(m.Read(path)[name]) == fmt.Sprint(sample.read) }

	if !sample.creation {
		if shows(kind.path) {
			t.Fatalf("%s is %v before the patch, which then proves nothing: add another value to samples", name, sample.read)
		}
		patch := mounttest.Merge(map[string]any{name: sample.value}, sample.with)
		if status, text := m.StatusOf(logical.PatchOperation, kind.path, patch); status != http.StatusOK {
			t.Fatalf("the patch %v is refused: %s\nAdd a valid value to samples, or list the field with its reason in notReadBack.", patch, text)
		}
	}

	// After a restart, the read shows what was stored.
	m.Restart()
	if !shows(kind.path) {
		t.Fatalf("%s is read as %v, want %v: store it in the write, and add it to %s. "+
			"If it is not meant to be read, list it with its reason in notReadBack.", name, m.Read(kind.path)[name], sample.read, kind.readable)
	}

	if kind.statusPath == "" {
		return
	}

	// The read itself fails if the status shows a field that its schema, statusSchema, lacks.
	shownInStatus := shows(kind.statusPath)
	if statusHasText(m, kind.statusPath, name) && !shownInStatus {
		t.Errorf("%s has %s in its schema, but does not show %v: add it to addDescriptiveFields", kind.statusPath, name, sample.read)
	}
}

// statusHasText reports whether the schema of a status has a text field with this name.
func statusHasText(m *mounttest.Mount, path, name string) bool {
	m.T.Helper()
	field := schema.GetResponseSchema(m.T, routeOf(m, path), logical.ReadOperation).Fields[name]
	return field != nil && field.Type == framework.TypeString
}

func routeOf(m *mounttest.Mount, path string) *framework.Path {
	m.T.Helper()
	router, ok := m.Backend.(interface {
		Route(path string) *framework.Path
	})
	if !ok {
		m.T.Fatal("the backend does not show its routes")
	}
	return router.Route(path)
}
