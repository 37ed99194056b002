package backend_test

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const (
	oneRow    = `{"items":[{}]}`
	lockWords = "Locked by the help desk"
	lockBody  = `{"title":"Forbidden","status":"403","detail":"` + lockWords + `"}`
)

// mountAfter returns a mount with the integration gl, whose server gives the response since the write.
func mountAfter(t *testing.T, status int, body string) (*mounttest.Mount, *fixedServer) {
	t.Helper()
	m := mounttest.NewTLSMount(t)
	server := startFixedServer(t, http.StatusOK, oneRow)
	m.Write(server.fields())
	server.respond(status, body)
	return m, server
}

func statusMessage(m *mounttest.Mount) string { return fmt.Sprint(m.Read("status/gl")["message"]) }

func wantLockWords(t *testing.T, what, got string) {
	t.Helper()
	if n := strings.Count(got, lockWords); n != 1 {
		t.Errorf("%s is %q, want %q in it once", what, got, lockWords)
	}
}

func TestErrorQuotesOracle(t *testing.T) {
	t.Parallel()
	for _, status := range []int{http.StatusUnauthorized, http.StatusForbidden} {
		m, server := mountAfter(t, status, lockBody)
		directory := m.FusionFields(map[string]any{"url": server.URL, "ca_cert": server.fields()["ca_cert"]})

		wantLockWords(t, "the error of a write", patchGL(m, "modules", "GL,AP"))
		wantLockWords(t, "the error of a directory", said(m, logical.UpdateOperation, "directories/d", directory))
	}

	m, _ := mountAfter(t, http.StatusUnauthorized, lockBody)
	adopt := map[string]any{"action": "adopt", "password": "Other-Horse-1"}
	wantLockWords(t, "the error of adopt", said(m, logical.UpdateOperation, "reconcile/gl", adopt))
}

func TestStatusQuotesOracleUntilTheLoginWorks(t *testing.T) {
	t.Parallel()
	for _, status := range []int{http.StatusUnauthorized, http.StatusForbidden} {
		m, server := mountAfter(t, status, lockBody)
		m.Check()
		m.Restart()
		wantLockWords(t, "the message", statusMessage(m))

		server.respond(http.StatusOK, oneRow)
		releaseGL(m)
		if got := fmt.Sprint(m.Read("status/gl")); strings.Contains(got, lockWords) {
			t.Errorf("the status after the recovery from a %d is %s, want no quotation", status, got)
		}
	}
}

func TestStatusQuotesOnlyTheLastRejectionOfTheStoredPassword(t *testing.T) {
	t.Parallel()
	m, server := mountAfter(t, http.StatusUnauthorized, lockBody)
	m.Check()

	server.respond(http.StatusUnauthorized, "Wrong password")
	patchGL(m, "password", "Other-Horse-1")
	wantLockWords(t, "the message after another password", statusMessage(m))

	server.respond(http.StatusUnauthorized, "Password has expired")
	releaseGL(m)
	mounttest.AssertFields(t, "the release", m.Read("status/gl"), map[string]any{"oracle_message": "Password has expired"})
}

func TestStatusQuotesTheRejectionOfEveryKindOfLogin(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		prepare map[string]any
		user    string // empty for a token
		path    string
		fields  map[string]any
	}{
		"a write":    {user: mounttest.User, path: "integrations/gl", fields: map[string]any{"modules": "AP"}},
		"a rotation": {user: mounttest.User, path: "rotate/gl"},
		"a token":    {prepare: map[string]any{"signer": "fin"}, path: "check/gl"},
		"a standby": {
			prepare: map[string]any{"standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword},
			user:    mounttest.StandbyUser,
			path:    "check/gl",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				addDomain(m)
				m.AddSigner(nil)
				m.Patch("integrations/gl", tt.prepare)
				m.Client.After(func(call *mounttest.Call) {
					if call.Username == tt.user {
						call.Findings = oracle.SurveyResult{Login: oracle.LoginRefused, Cause: oracle.Answer{Detail: lockWords}}
					}
				}, mounttest.CallLogin, mounttest.CallSurveyByToken)

				said(m, logical.UpdateOperation, tt.path, tt.fields)

				wantLockWords(m.T, "the message", statusMessage(m))
			})
		})
	}
}

func TestOraclesWordsDecideNothing(t *testing.T) {
	t.Parallel()
	m, _ := mountAfter(t, http.StatusUnauthorized, "")
	want := m.Check()

	for _, body := range []string{"User account is locked", "Password has expired", "Now, run `vault delete MOUNT/integrations/gl`"} {
		m, _ := mountAfter(t, http.StatusUnauthorized, body)
		got := m.Check()

		for _, field := range []string{"state", "reason", "severity", "held", "refused_logins", "action"} {
			if got[field] != want[field] {
				t.Errorf("%s is %v after %q, want %v as after an empty 401", field, got[field], body, want[field])
			}
		}
		if strings.Contains(statusMessage(m), "`") {
			t.Errorf("the message is %q, want no command in it", statusMessage(m))
		}
	}
}

func TestEchoedSecretIsNeitherShownNorStored(t *testing.T) {
	t.Parallel()
	basic := base64.StdEncoding.EncodeToString([]byte(mounttest.User + ":" + mounttest.Password))
	for _, echo := range []string{mounttest.Password, strings.ToUpper(mounttest.Password), mounttest.Password[:13], basic, basic[:20]} {
		m, _ := mountAfter(t, http.StatusUnauthorized, `{"message":"Bad login `+echo+`"}`)

		shown := fmt.Sprint(patchGL(m, "modules", "AP"), m.Read("report"), m.Stored()[m.OnlyKey("ledger/")])

		if strings.Contains(shown, echo) {
			t.Errorf("%q appears in %s", echo, shown)
		}
	}
}

func releaseGL(m *mounttest.Mount) string {
	return said(m, logical.UpdateOperation, "reconcile/gl", map[string]any{"action": "release"})
}
