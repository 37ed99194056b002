package rotation_test

import (
	"strings"
	"testing"
	"testing/synctest"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestWriteSendsOnlyPlannedLogins(t *testing.T) {
	t.Parallel()
	type test struct {
		mode   mounttest.RotationMode
		given  []step
		sent   fields
		status int
		calls  string // each call and its user; a cached token is not requested again
	}

	addSigner := func(f *fixture) { f.AddSigner(nil) }
	useSigner := func(f *fixture) { f.Patch("integrations/gl", fields{"signer": "fin"}) }
	addDirectory := func(f *fixture) { f.Put("directories/idm", f.FusionFields(nil)) }
	changeStandby := func(f *fixture) { f.setInOracle("second") }

	refuseOnce := func(f *fixture) { // Oracle refuses the stored password of the user who rotates, and later accepts it again
		stored := map[string]string{mounttest.User: "old", mounttest.StandbyUser: "old2"}[f.user]
		f.setInOracle("other")
		f.Check()
		f.setInOracle(stored)
	}

	retry := func(field, password string) fields {
		return fields{field: password, "if_refused": true, "retry_refused": true}
	}
	each(t, map[string]test{
		"description": {mode: pair, sent: fields{"description": "x"}},
		"modules": {
			mode: pair, given: []step{addSigner, useSigner}, sent: fields{"modules": "AP,AR"},
			calls: "lookup API_GL, login API_GL, lookup API_GL_B, login API_GL_B, survey by token",
		},
		"standby password": {
			mode: pair, given: []step{changeStandby}, sent: fields{"standby_password": "Horse-9-second"},
			calls: "lookup API_GL_B, login API_GL_B",
		},
		"signer": {
			mode: pair, given: []step{addSigner}, sent: fields{"signer": "fin"},
			calls: "token API_GL, survey by token, token API_GL_B, survey by token",
		},
		"directory":         {mode: none, given: []step{addDirectory}, sent: fields{"directory": "idm"}, calls: "lookup API_GL"},
		"replaced password": {mode: fusion, given: []step{(*fixture).rotate}, sent: fields{"password": mounttest.Password}, status: 400},
		"password removed":  {mode: none, given: []step{addSigner, useSigner}, sent: fields{"password": nil, "replace_user": true}, calls: "survey by token"},
		"unverified":        {mode: pair, sent: fields{"password": "Horse-9-a", "standby_password": "Horse-9-b", "verify_connection": false}},
		"refused password":  {mode: none, given: []step{refuseOnce}, sent: fields{"password": mounttest.Password}},
		"retried password":  {mode: none, given: []step{refuseOnce}, sent: retry("password", mounttest.Password), calls: "login API_GL"},
		"retried standby": {
			mode: pair, given: []step{refuseOnce}, sent: retry("standby_password", mounttest.StandbyPassword),
			calls: "lookup API_GL_B, login API_GL_B",
		},
		"modules during a rotation": {mode: fusion, given: []step{func(f *fixture) { f.prepare(lockout.ByEngine) }}, sent: fields{"modules": "AP"}},
	}, func(t *testing.T, tt test) {
		synctest.Test(t, func(t *testing.T) {
			f := newFixture(t, tt.mode, oraclesim.Switches{})
			f.Put("config", fields{"disable_automated_sweep": true})
			f.configure()
			for _, step := range tt.given {
				step(f)
			}

			var calls []string
			f.Client.Before(func(call *mounttest.Call) {
				calls = append(calls, strings.TrimSpace(string(call.Kind)+" "+call.Username))
			},
				mounttest.CallLogin, mounttest.CallLookUp, mounttest.CallToken, mounttest.CallSurveyByToken)

			status, text := f.StatusOf(patch, "integrations/gl", tt.sent)
			if got := strings.Join(calls, ", "); got != tt.calls || status != max(tt.status, 200) {
				t.Errorf("sent %q and answered %d %s, want %q", got, status, text, tt.calls)
			}
		})
	})
}
