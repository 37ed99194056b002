package rotation

import (
	"encoding/json"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

func TestPlanWrite(t *testing.T) {
	t.Parallel()
	// An entry is a list of JSON fields, of which a later one replaces an earlier one.
	const (
		single    = `"server_url": "https://pod.example", "username": "API_GL", "modules": ["GL", "AP"],`
		standby   = `"standby": {"username": "API_GL_2"},`
		signer    = `"signer": "fin",`
		tokenOnly = `"signer": "fin", "no_password": true,`
		rotating  = `"rotation": {"turn": {"phase": "sent"}},`
		url       = `"server_url": "https://new.example",`
		modules   = `"modules": ["AR"],`
		directory = `"directory": "idm",`
	)

	const none, later, deferred, required, optional = NoLogin, LoginAfterRotation, LoginDeferred, LoginRequired, LoginOptional
	type request = patch.IntegrationChange

	locked := accounttest.WithView(accounttest.LockedView())
	tests := map[string]struct {
		old, change string
		req         request
		state       accounttest.Change // how the stored integration differs from a healthy one
		want        WritePlan          // for a write with verification
	}{
		"new integration":                  {change: single, req: request{HasNewPassword: true}, want: WritePlan{CurrentPasswordLogin: required}},
		"new integration with only tokens": {change: single + tokenOnly, want: WritePlan{CurrentTokenLogin: required}},
		"description or same password":     {old: single + standby + signer + directory, change: `"description": "x",`},
		"modules in another order":         {old: single + standby + signer, change: `"modules": ["AP", "GL"],`},
		"new password": {
			old: single + standby + signer, req: request{HasNewPassword: true},
			want: WritePlan{CurrentPasswordLogin: required},
		},
		"new standby password": {
			old: single + standby + signer, req: request{HasNewStandbyLogin: true},
			want: WritePlan{StandbyPasswordLogin: required},
		},
		"new user": {
			old: single + standby + signer, change: `"username": "B",`,
			want: WritePlan{CurrentPasswordLogin: required, CurrentTokenLogin: required},
		},
		"new probe":            {old: single, change: `"probes": {"GL": "x"},`, want: WritePlan{CurrentPasswordLogin: required}},
		"new directory":        {old: single, change: directory, want: WritePlan{LookUpInNewDirectory: true}},
		"directory removed":    {old: single + directory, change: `"directory": "",`},
		"new signer of a pair": {old: single + standby, change: signer, want: WritePlan{CurrentTokenLogin: required, StandbyTokenLogin: required}},
		"signer removed":       {old: single + standby + signer, change: `"signer": "",`},

		"new URL":     {old: single + standby + signer, change: url, want: WritePlan{required, required, required, required, false, none}},
		"new CA":      {old: single + standby + signer, change: `"ca_cert": "x",`, want: WritePlan{required, required, required, none, false, none}},
		"new modules": {old: single + standby + signer, change: modules, want: WritePlan{required, optional, required, none, false, none}},
		"new modules in a rotation": {
			old: single + standby + signer + rotating, change: modules, want: WritePlan{CurrentPasswordLogin: later, CurrentTokenLogin: required},
		},
		"new URL of a locked pair": {
			old: single + standby, change: url, state: func(s *account.Snapshot) { locked(s); locked(s.Standby) },
			want: WritePlan{CurrentPasswordLogin: required, StandbyPasswordLogin: required},
		},

		"refused password retried": {old: single + standby, req: request{SideToRetry: account.SideCurrent}, want: WritePlan{CurrentPasswordLogin: required}},
		"refused standby retried":  {old: single + standby, req: request{SideToRetry: account.SideStandby}, want: WritePlan{StandbyPasswordLogin: required}},

		"password removed, no token has worked": {old: single + signer, change: tokenOnly, req: request{RemovesPassword: true}},
		"password removed, a token has worked": {
			old: single + signer, change: tokenOnly, req: request{RemovesPassword: true}, state: accounttest.WithToken(),
			want: WritePlan{CurrentTokenLogin: required},
		},
		"password kept, a token has worked": {old: single + signer, state: accounttest.WithToken()},

		"move": {
			old: single + standby, change: url, req: request{IsPodMove: true},
			want: WritePlan{CurrentPasswordLogin: required, StandbyPasswordLogin: required},
		},
		"move, rotating":      {old: single + rotating, change: url, req: request{IsPodMove: true}},
		"move, rotating pair": {old: single + standby + rotating, change: url, req: request{IsPodMove: true}, want: WritePlan{CurrentPasswordLogin: required}},
		"move, current locked": {
			old: single + standby, change: url, req: request{IsPodMove: true}, state: locked,
			want: WritePlan{StandbyPasswordLogin: required},
		},
		"move, standby locked": {
			old: single + standby, change: url, req: request{IsPodMove: true}, state: accounttest.BesideStandby(locked),
			want: WritePlan{CurrentPasswordLogin: required},
		},
	}

	for name, tt := range tests {
		old := decodeEntry(t, tt.old)
		tt.req.Entry = decodeEntry(t, tt.old+tt.change)
		stored := accounttest.Snapshot()
		if old.Standby != nil {
			accounttest.BesideStandby()(&stored)
		}
		if tt.state != nil {
			tt.state(&stored)
		}

		// Without verification, a write defers the logins that its changes require, and omits the others.
		without := map[LoginRequirement]LoginRequirement{later: later, required: deferred}
		unverified := WritePlan{CurrentPasswordLogin: without[tt.want.CurrentPasswordLogin], StandbyPasswordLogin: without[tt.want.StandbyPasswordLogin]}
		if !tt.req.RemovesPassword {
			unverified.CurrentTokenLogin = without[tt.want.CurrentTokenLogin]
		}
		for options, want := range map[patch.Options]WritePlan{{Verify: true}: tt.want, {Verify: true, DryRun: true}: tt.want, {}: unverified} {
			if got := planWrite(options, tt.req, old, stored, accounttest.Start.Add(accounttest.Shortly)); got != want {
				t.Errorf("%s, with %+v: got %+v, want %+v", name, options, got, want)
			}
		}
	}
}

func decodeEntry(t *testing.T, fields string) (entry store.IntegrationEntry) {
	t.Helper()
	if err := json.Unmarshal([]byte("{"+strings.TrimSuffix(fields, ",")+"}"), &entry); err != nil {
		t.Fatal(err)
	}
	return entry
}
