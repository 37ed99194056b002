package rotation_test

import (
	"maps"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const wrongPassword = "Wrong-Horse-1"

// assertDryRunAgrees sends a request as a dry run and then for real. Both must be refused with the code, or succeed if the code is
// empty. The dry run must neither store anything nor reach Oracle.
func assertDryRunAgrees(m *mounttest.Mount, code usererror.Code, operation logical.Operation, path string, request fields) {
	m.T.Helper()
	send := func(request fields) {
		m.T.Helper()
		if code == "" {
			m.Ok(operation, path, request)
		} else {
			m.RefusedAs(code, operation, path, request)
		}
	}

	stored, requests := m.Stored(), len(m.Sim.Pod().Requests())
	send(mounttest.Merge(fields{"dry_run": true}, request))
	if !maps.Equal(stored, m.Stored()) {
		m.T.Errorf("the dry run of %s changed the storage", path)
	}
	if n := len(m.Sim.Pod().Requests()) - requests; n > 0 {
		m.T.Errorf("the dry run of %s sent %d requests to Oracle", path, n)
	}
	send(request)
}

func TestDryRunAgreesWithPatch(t *testing.T) {
	t.Parallel()
	m := newMountWithEachKind(t)
	m.Put("directories/narrow", m.FusionFields(fields{"allowed_usernames": "API_X"}))
	m.Put("signers/empty", m.SignerFields(fields{"client_id": ""}))

	for _, c := range []struct {
		code    usererror.Code
		request fields
	}{
		{usererror.Invalid, fields{"timeout": "abc"}},
		{usererror.Invalid, fields{"modules": "XX"}},
		{usererror.Invalid, fields{"retry_attempts": 99}},
		{usererror.Invalid, fields{"pause_reason": "without a time"}},
		{usererror.MissingReference, fields{"policy": "missing"}},
		{usererror.NotPermitted, fields{"directory": "narrow"}},
		{usererror.SignerUntrusted, fields{"signer": "empty"}},
		{usererror.CASMismatch, fields{"cas": 7}},
		{"", fields{"owner": "Treasury"}},
		{"", fields{"modules": "GL,AP"}},
		{"", fields{"password": nil, "replace_user": true}},
	} {
		assertDryRunAgrees(m, c.code, patch, "integrations/single", c.request)
	}

	assertDryRunAgrees(m, usererror.NotFound, patch, "integrations/missing", fields{"owner": "Treasury"})
	assertDryRunAgrees(m, usererror.UserTaken, write, "integrations/second", m.Fields(fields{"username": "API_B"}))
	assertDryRunAgrees(m, usererror.HostNotAllowed, write, "integrations/second", m.Fields(fields{"server_url": "https://pod.invalid"}))
	assertDryRunAgrees(m, "", write, "integrations/second", tokenOnly(m, "API_X", nil))
}

func TestDryRunStoresNothingInEmptyMount(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	assertDryRunAgrees(m, "", write, "integrations/gl", m.Fields())
}

func TestDryRunObeysLockoutGuard(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	row := fields{"cas": 0, "auto_rotate": false}
	m.RefusedAs(usererror.LoginRefused, write, "integrations/gl", m.Fields(row, fields{"password": wrongPassword}))
	assertDryRunAgrees(m, usererror.LoginHeld, write, "integrations/gl", m.Fields(row, fields{"password": wrongPassword}))
	m.RefusedAs(usererror.LoginRefused, write, "integrations/gl", m.Fields(row, fields{"password": wrongPassword + "2"}))
	assertDryRunAgrees(m, usererror.LoginHeld, write, "integrations/gl", m.Fields(row))
}

// compareGuesses checks that a dry run answers a right guess in field like a wrong one.
func compareGuesses(m *mounttest.Mount, field, right string, options fields) {
	m.T.Helper()
	var answers [2]struct {
		Status   int
		Text     string
		Warnings []string
	}

	for i, guess := range []string{right, "Guessed-Horse-1"} {
		request := mounttest.Merge(fields{field: guess, "dry_run": true}, options)
		answers[i].Status, answers[i].Text = m.StatusOf(patch, "integrations/gl", request)
		if answers[i].Status == http.StatusOK {
			answers[i].Warnings = m.Patch("integrations/gl", request).Warnings
		}
	}

	if diff := cmp.Diff(answers[0], answers[1]); diff != "" {
		m.T.Errorf("%s with %v: a right and a wrong guess get different answers:\n%s", field, options, diff)
	}
}

func TestDryRunDoesNotRevealPasswordOfOtherAccount(t *testing.T) {
	t.Parallel()
	m := newRotatedPair(t, 1)
	current := m.Read("creds/gl")["password"].(string)
	compareGuesses(m, "password", mounttest.Password, noLogin)
	compareGuesses(m, "standby_password", current, noLogin)

	// The date of a password follows it to the other place of the pair.
	compareGuesses(m, "password", mounttest.Password,
		fields{"username": mounttest.User, "standby_username": nil, "replace_user": true, "verify_connection": false})
}

func TestDryRunDoesNotRevealStoredPassword(t *testing.T) {
	t.Parallel()
	for field, stored := range map[string]string{"password": mounttest.Password, "standby_password": mounttest.StandbyPassword} {
		m := mounttest.NewRotatingMount(t, mounttest.AsPair, oraclesim.Switches{})
		compare := func(options fields) {
			t.Helper()
			compareGuesses(m, field, stored, options)
		}
		compare(fields{"verify_connection": false})
		compare(fields{"if_refused": true})
		for _, wrong := range []string{wrongPassword, wrongPassword + "2"} { // use up the operator's budget
			m.RefusedAs(usererror.LoginRefused, patch, "integrations/gl", fields{field: wrong})
		}

		compare(nil)
	}
}

func TestDryRunDoesNotRevealClientSecret(t *testing.T) {
	t.Parallel()
	withOAuthClient(t, func(m *mounttest.Mount) {
		m.Delete("integrations/gl")
		m.Put("integrations/gl", m.OAuthFields(nil))

		compareGuesses(m, "client_secret", mounttest.OAuthSecret, nil)
		compareGuesses(m, "client_secret", mounttest.OAuthSecret, noLogin)
	})
}

func TestDryRunAgreesWithRotation(t *testing.T) {
	t.Parallel()
	refuse := func(m *mounttest.Mount) {
		m.SetPasswordAsAdmin(mounttest.User, "Changed-Horse-4")
		m.Put("check/gl", nil)
	}

	for name, c := range map[string]struct {
		mode    mounttest.RotationMode
		code    usererror.Code
		arrange func(*mounttest.Mount)
	}{
		"pair":                  {mounttest.AsPair, "", func(*mounttest.Mount) {}},
		"self-managed":          {mounttest.SelfManaged, "", func(*mounttest.Mount) {}},
		"held":                  {mounttest.ThroughDomain, "", refuse},
		"held and self-managed": {mounttest.SelfManaged, usererror.RotationFailed, refuse},
		"paused and disabled": {mounttest.ThroughFusion, "", func(m *mounttest.Mount) {
			m.Patch("integrations/gl", fields{"disabled": true, "pause_reason": "test", "paused_until": mounttest.FormatTime(time.Now().Add(time.Hour))})
		}},
		"excluded user": {mounttest.ThroughDomain, usererror.RotationFailed, func(m *mounttest.Mount) {
			m.Patch("directories/idm", fields{"allowed_usernames": "OTHER", "force": true})
		}},
		"shared account": {mounttest.ThroughDomain, usererror.RotationFailed, func(m *mounttest.Mount) {
			m.Put("directories/own", m.FusionFields(fields{"username": mounttest.User, "password": mounttest.Password, "verify_connection": false}))
		}},
		"never logged in": {mounttest.ThroughFusion, usererror.RotationFailed, func(m *mounttest.Mount) {
			m.Delete("integrations/gl")
			m.Write(fields{"directory": "idm", "verify_connection": false})
		}},
		"refused directory": {mounttest.ThroughFusion, usererror.RotationFailed, func(m *mounttest.Mount) {
			m.SetPasswordAsAdmin(mounttest.AdminUser, "Changed-Horse-4")
			m.Put("check/gl", nil)
		}},
		"host not allowed": {mounttest.ThroughFusion, usererror.RotationFailed, func(m *mounttest.Mount) {
			m.Put("config", fields{"allowed_hosts": "pod.invalid", "force": true})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				m := mounttest.NewRotatingMount(t, c.mode, oraclesim.Switches{})
				c.arrange(m)
				assertDryRunAgrees(m, c.code, write, "rotate/gl", nil)
			})
		})
	}
}
