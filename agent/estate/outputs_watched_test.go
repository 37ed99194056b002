package estate_test

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// needsLogin matches what is true only of a stored login: that it works, that Oracle rejects it, and the repairs that Vault offers for it.
var needsLogin = regexp.MustCompile(`(?i)can log in|(still|login|last login) work|their passwords cannot be rotated|accepted login|rejects the login|` +
	`stored password|no problems\.|change-password|release|rotate[ /]|not rotating|auto_rotate|retire|a signer,|a signer \(|the signer|last read|REST API`)

// reportOf returns the mount m as the agent reads it from the engine.
func reportOf(m *mounttest.Mount) estate.Mount {
	raw, err := json.Marshal(m.Read("report"))
	mounttest.Must(m.T, err)
	page, err := estate.ParseReportPage("m", raw)
	mounttest.Must(m.T, err)
	return estate.Mount{Path: "m"}.WithReport(page)
}

// watchInstead replaces the integration gl with a watched user, whose password has the given age.
func watchInstead(m *mounttest.Mount, user string, age time.Duration) {
	m.Delete("integrations/gl")
	mounttest.Must(m.T, m.Sim.Pod().AddUser(oraclesim.User{Name: user, Password: mounttest.Password, PasswordSet: time.Now().Add(-age)}))
	m.Put("directories/domain", m.DomainFields(map[string]any{"allowed_server_hosts": oracle.Host(m.Sim.URL())}))
	m.Put("integrations/gl", map[string]any{"server_url": m.Sim.URL(), "username": user, "directory": "domain", "watch_only": true})
}

func TestNoOutputGivesWatchedUserALogin(t *testing.T) {
	t.Parallel()
	const user = "API_VENDOR"
	inPod := func(change func(*oraclesim.Pod, string) error) func(*mounttest.Mount) {
		return func(m *mounttest.Mount) { mounttest.Must(m.T, change(m.Sim.Pod(), user)) }
	}
	outage := mounttest.Unavailable
	outage.Domain = true

	for reason, story := range map[account.Reason]struct {
		ageDays time.Duration
		happen  func(*mounttest.Mount)
	}{
		account.ReasonWatched:             {ageDays: 65, happen: func(m *mounttest.Mount) { m.FailLogins(user, 1) }},
		account.ReasonExpiring:            {ageDays: 80},
		account.ReasonExpired:             {ageDays: 91},
		account.ReasonLocked:              {happen: inPod((*oraclesim.Pod).Lock)},
		account.ReasonInactive:            {happen: inPod((*oraclesim.Pod).Disable)},
		account.ReasonNoSuchUser:          {happen: inPod((*oraclesim.Pod).RemoveUser)},
		account.ReasonMustChange:          {happen: inPod(func(p *oraclesim.Pod, user string) error { return p.SetMustChange(user, true) })},
		account.ReasonForeignFailedLogins: {happen: func(m *mounttest.Mount) { m.FailLogins(user, 3) }},
		account.ReasonDisabledInVault:     {happen: func(m *mounttest.Mount) { m.Patch("integrations/gl", map[string]any{"disabled": true}) }},
		account.ReasonNeverChecked:        {happen: func(m *mounttest.Mount) { mounttest.Must(m.T, m.Sim.Pod().Inject(outage)) }},
		account.ReasonConfigurationTrouble: {happen: func(m *mounttest.Mount) {
			m.Patch("directories/domain", map[string]any{"allowed_usernames": "OTHER", "force": true})
		}},
		account.ReasonPastExpiry: {ageDays: 89, happen: func(m *mounttest.Mount) {
			mounttest.Must(m.T, m.Sim.Pod().Inject(outage))
			m.Advance(25 * time.Hour)
		}},
	} {
		t.Run(string(reason), func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				m.Put("config", map[string]any{"password_end_date": time.Now().Add(40 * account.Day).Format(time.DateOnly)})
				watchInstead(m, user, story.ageDays*account.Day)
				if story.happen != nil {
					story.happen(m)
				}
				m.Advance(time.Minute)
				m.Check()

				mount := reportOf(m)
				if got := mount.Statuses[0].Reason; got != reason {
					m.T.Fatalf("got the reason %s, want %s", got, reason)
				}

				o := outputsAt(m.T, mount, time.Now())
				texts := map[string]string{"table": o.table, "view": o.view, "nagios line": o.nagios, "index": o.index, "page": o.detail}
				for _, message := range o.messages {
					texts["message "+message.Title] = message.Text + " " + message.RepairCommand
				}
				for name, text := range texts {
					if found := needsLogin.FindString(text); found != "" {
						m.T.Errorf("the %s says %q, want nothing that needs a login", name, found)
					}
				}
				if !strings.Contains(o.detail, estate.WatchedDeadlineAdvice) {
					m.T.Errorf("the page lacks the advice for the deadline: %s", o.detail)
				}
				if want := `credential_watched{directory="domain",mount="m",name="gl"} 1`; !strings.Contains(o.metrics, want) {
					m.T.Errorf("the metrics lack %s", want)
				}
			})
		})
	}
}

func TestPageShowsNoModuleForLoginOnly(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Patch("integrations/gl", map[string]any{"modules": oracle.NoModules})
		m.Check()

		o := outputsAt(m.T, reportOf(m), time.Now())
		if !strings.Contains(o.detail, "checks only the login") || matches(o.detail, `none not known|No problems|module is available pass`) {
			m.T.Errorf("got the page %q, want it to say that only the login is checked", o.detail)
		}
	})
}
