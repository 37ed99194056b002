package output_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/output"
)

func view(t *testing.T, severity account.Severity, state account.State, fields string) string {
	t.Helper()
	e := output.StatusView{Detailed: true, Statuses: []estate.Status{status(t, "m", "gl", severity, state, fields)}}
	return render(t, e, output.Text, output.Style{})
}

func TestViewOfLockedUser(t *testing.T) {
	t.Parallel()
	got := view(t, account.SeverityCritical, account.StateLocked, `"username":"INT_GL","server_url":"https://pod.example",
		"action":"vault write -f m/check/gl","state_since":"2026-11-23T11:55:00Z","password_expiry_time":"2026-12-16T12:00:00Z",
		"last_check_time":"2026-11-23T11:55:00Z","next_check_time":"2026-11-23T12:10:00Z","held":true,"owner":"Treasury",
		"warnings":["Without the agent: x","a","b"]`)

	want := `Name        gl
User        INT_GL
Pod         pod.example
State       locked, critical (why), for 5m
Why         What to do about gl.
What to do  vault write -f m/check/gl
Expiry      the password expires on 2026-12-16, in 23d
Last check  2026-11-23 11:55 UTC, 5m ago
Next check  2026-11-23 12:10 UTC, in 10m; the lockout guard holds logins with this password
Owner       Treasury
Warning     a
Warning     b
`
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestViewAgreesWithState(t *testing.T) {
	t.Parallel()
	const (
		ok, warning, critical = account.SeverityOK, account.SeverityWarning, account.SeverityCritical

		expiry   = `"password_expiry_time":"2027-02-08T12:00:00Z",`
		rotation = `"next_rotation_time":"2027-02-08T12:00:00Z",`
		next     = `"next_check_time":"2026-11-23T13:00:00Z",`
		token    = `"token":{"signer":"fin","state":"ok","severity":"ok","certificate_expiry_time":"2026-11-20T12:00:00Z"},`
	)

	for name, test := range map[string]struct {
		severity            account.Severity
		state               account.State
		fields, has, hasNot string
	}{
		"age assumed":         {ok, account.StateOK, expiry + `"password_set_source":"assumed"`, "or earlier", "expired"},
		"expired early":       {critical, account.StateExpired, expiry + `"reason":"password_expired"`, "expired", "77d"},
		"replaced in Oracle":  {critical, account.StateRejected, expiry + `"reason":"password_set_elsewhere"`, "rejected", "77d"},
		"certificate expired": {critical, account.StateExpired, expiry + token + `"reason":"certificate_expired"`, "3d ago", "77d"},
		"no expiry in Oracle": {ok, account.StateOK, expiry + `"rules":{"max_age_enforced":false}`, "password_max_age", "expires"},
		"token only":          {ok, account.StateOK, token + `"access":"token","auto_rotate":false`, "certificate", "Rotation"},
		"locked, with tokens": {critical, account.StateLocked, token + `"access":"both"`, "signer fin", "fin: ok"},
		"rotation ahead":      {ok, account.StateOK, rotation + `"held":false`, "77d", "guard"},
		"rotation held":       {critical, account.StateLocked, rotation + `"held":true`, "until a person acts", "77d"},
		"hold ends in time":   {critical, account.StateRejected, next + `"held":true,"held_until":"2026-11-23T13:00:00Z"`, "in 60m", "guard"},
		"disabled":            {critical, account.StateDisabled, next + `"disabled":true`, "in 60m", "Next check  none"},
		"paused":              {ok, account.StatePaused, next + `"reason":"paused"`, "in 60m", "What to do  "},
		"never checked":       {account.SeverityUnknown, account.StateUnchecked, `"held":false`, "none yet", "Expiry"},
		"rotation running":    {warning, account.StateUnverified, `"rotation_phase":"sent"`, "after the rotation", "person"},
		"failed check":        {ok, account.StateOK, `"last_check_time":"2026-11-23T11:00:00Z","consecutive_failures":1`, "without a result", "yet"},
		"standby in trouble": {
			warning, account.StateOK, `"standby":{"username":"B","state":"locked","severity":"critical","action":"repair B"}`, "repair B\n", "B: ok",
		},
		"standby with the same action": {
			warning, account.StateOK, `"action":"repair B","standby":{"username":"B","state":"locked","severity":"critical","action":"repair B"}`,
			"repair B", "B: ok",
		},
		"standby with the same diagnosis": {
			warning, account.StateOK, `"standby":{"state":"locked","severity":"critical","message":"What to do about gl. Wait."}`, " Wait.\n", "gl. Wait",
		},
		"token with further advice": {
			warning, account.StateOK, `"token":{"state":"rejected","severity":"critical","warnings":["repair fin"]}`, "repair fin\n", "no password",
		},
		"token in trouble": {
			warning, account.StateOK, `"token":{"state":"rejected","severity":"critical","action":"repair fin"}`, "repair fin\n", "no password",
		},
	} {
		got := view(t, test.severity, test.state, test.fields)
		if !strings.Contains(got, test.has) || strings.Contains(got, test.hasNot) || strings.Count(got, "repair") > 1 {
			t.Errorf("%s: want %q and no %q in:\n%s", name, test.has, test.hasNot, got)
		}
	}
}

func TestTableHidesExpiryOfExpiredPassword(t *testing.T) {
	t.Parallel()
	s := status(t, "m", "gl", account.SeverityCritical, account.StateExpired, `"password_expiry_time":"2027-02-08T12:00:00Z"`)
	if got := render(t, output.StatusView{Statuses: []estate.Status{s}}, output.Text, output.Style{}); strings.Contains(got, "77d") {
		t.Error(got)
	}
}

func TestTableQualifiesAssumedExpiry(t *testing.T) {
	t.Parallel()
	for source, want := range map[string]bool{account.DateAssumed: true, account.DateFromDirectory: false} {
		s := status(t, "m", "gl", account.SeverityOK, account.StateOK, `"password_expiry_time":"2027-02-08T12:00:00Z"`)
		s.PasswordSetSource = source
		got := render(t, output.StatusView{Statuses: []estate.Status{s}}, output.Text, output.Style{})
		if strings.Contains(got, "in 77d or earlier") != want {
			t.Errorf("with a date from %s:\n%s", source, got)
		}
	}
}

func TestCommandInWarningIsNotWrapped(t *testing.T) {
	t.Parallel()
	const command = "`vault write m/reconcile/gl action=release`."
	s := status(t, "m", "gl", account.SeverityCritical, account.StateRejected, `"warnings":["If it is right, run `+command+`"]`)
	got := render(t, output.StatusView{Statuses: []estate.Status{s}, Detailed: true}, output.Text, output.Style{Width: 40})
	if !strings.Contains(got, "run\n") || !strings.Contains(got, " "+command+"\n") {
		t.Error(got)
	}
}

func TestActionCanBePasted(t *testing.T) {
	t.Parallel()
	const simple, piped = "vault write m/reconcile/gl action=release", `printf %s "$p" | vault patch m/integrations/gl password=- username='A  B'`
	for _, action := range []string{simple, piped} {
		s := status(t, "m", "gl", account.SeverityCritical, account.StateRejected, "")
		s.RepairCommand = action

		for _, detailed := range []bool{false, true} {
			got := render(t, output.StatusView{Statuses: []estate.Status{s}, Detailed: detailed}, output.Text, output.Style{Width: 30})
			if strings.Count(got, "  "+action+"\n") != 1 {
				t.Errorf("want %q once in:\n%s", action, got)
			}
		}

		want := map[string]string{simple: simple, piped: "oracle-financials-agent status --mount m gl"}[action]
		if got := render(t, output.StatusView{Statuses: []estate.Status{s}}, output.Nagios, output.Style{}); !strings.HasSuffix(got, want+"\n") {
			t.Errorf("want %q at the end of:\n%s", want, got)
		}
	}
}
