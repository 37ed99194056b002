//go:build e2e

package prometheus_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/estate/estatetest"
	"vault-plugin-secrets-oracle-financials/agent/metrics"
	"vault-plugin-secrets-oracle-financials/agent/notify"
)

// These tests run the panels' queries on the agent's own metrics, and compare the result with what package estate tells the other outputs.

// panelQuery returns the query of a panel, for all mounts and integrations.
func panelQuery(t *testing.T, title string) string {
	t.Helper()
	panels := readDashboard(t).Panels
	i := slices.IndexFunc(panels, func(p panel) bool { return p.Title == title })
	if i < 0 {
		t.Fatalf("the dashboard has no panel %q", title)
	}
	return variable.ReplaceAllString(panels[i].Targets[0].Expr, ".*")
}

// wantRows returns promtool's assertion that a query has exactly these samples at the first scrape.
func wantRows(query string, samples ...string) string {
	return fmt.Sprintf("{expr: %q, eval_time: 0m, exp_samples: [%s]},", query, strings.Join(samples, ","))
}

// Each verdict, and each state of a directory or signer, has its own mount.
func TestDashboardRanksRowsBySeverity(t *testing.T) {
	t.Parallel()
	var all mounts
	rows := map[string][]string{}
	expect := func(title string, severity account.Severity, labels string, values ...any) {
		rank := len(estate.Severities()) - 1 - slices.Index(estate.Severities(), severity)
		rows[title] = append(rows[title], fmt.Sprintf("{labels: '{%s}', value: %d}", fmt.Sprintf(labels, values...), rank))
	}

	for _, reason := range account.Reasons() {
		state, _ := reason.ShownAs()
		for _, severity := range reason.Severities() {
			path := fmt.Sprint(reason, "/", severity)
			all = append(all, estate.Mount{Path: path, Statuses: []estate.Status{{Name: "gl", State: state, Reason: reason, Severity: severity}}})
			if severity != account.SeverityOK {
				expect("Problems", severity, `mount=%q,name="gl",state=%q,reason=%q,severity=%q`, path, state, reason, severity)
			}
			if reason != account.ReasonLoggedIn && reason != account.ReasonNoRows {
				expect("Reasons", severity, `mount=%q,name="gl",reason=%q`, path, reason)
			}
		}
	}

	for _, d := range estatetest.DirectoryOfEachReason() {
		state := d.DisplayState()
		path := fmt.Sprint("directory/", state)
		all = append(all, estate.Mount{Path: path, Directories: []estate.Directory{d}})
		expect("Directories", d.Severity, `mount=%q,directory="d",state=%q`, path, state)
	}

	for _, state := range account.SignerStates() {
		for _, disabled := range []bool{false, true} {
			mount := estate.Mount{
				Path:    fmt.Sprint("signer/", state, "/", disabled),
				Signers: []estate.Signer{{Name: "fin", State: state, Disabled: disabled}},
			}
			all = append(all, mount)
			expect("Signers", estatetest.Judged(mount, time.Now()).Signers[0].Severity, `mount=%q,signer="fin",state=%q`, mount.Path, state)
		}
	}

	r := recording{scrapes: []map[string]string{scrape(t, all)}}
	for _, p := range readDashboard(t).Panels {
		if p.listsStates() {
			t.Run(p.Title, func(t *testing.T) {
				t.Parallel()
				testQueries(t, r.input(), wantRows(panelQuery(t, p.Title), rows[p.Title]...))
			})
		}
	}
}

// whereRed returns queries whose results are what the panel paints red for one of its own queries. It ignores Grafana's palette, whose
// colours only tell lines apart.
func (p panel) whereRed(query string) []string {
	var red []string
	if p.Type == "stat" && isRed(p.colourWithoutData()) {
		red = append(red, "absent("+query+")")
	}

	for _, o := range append([]override{{style: p.FieldConfig.Defaults}}, p.FieldConfig.Overrides...) {
		steps := o.style.Thresholds.Steps
		for i, step := range steps {
			within := "(" + query + ")"
			if step.Value != nil {
				within += fmt.Sprint(" >= ", *step.Value)
			}
			if i+1 < len(steps) {
				within += fmt.Sprint(" < ", *steps[i+1].Value)
			}
			if isRed(step.Color) {
				red = append(red, within)
			}
		}

		for _, values := range o.style.Mappings {
			for value, shown := range values {
				if value != "null" && isRed(shown.Color) {
					red = append(red, fmt.Sprintf("(%s) == %s", query, value))
				}
			}
		}

		if isRed(o.style.Color.FixedColor) {
			label := strings.Trim(p.Targets[0].Legend, "{}")
			red = append(red, fmt.Sprintf(`(%s) and on (%s) label_replace(vector(1), %[2]q, %q, "", "")`, query, label, o.name))
		}
	}

	return red
}

// busyAgent is a metrics.Source with a receiver, and a Vault token that expires.
type busyAgent struct {
	mounts
	tokenEnd time.Time
}

func (a busyAgent) TokenExpiry() (time.Time, bool) { return a.tokenEnd, true }
func (busyAgent) Waiting() []notify.Backlog {
	return []notify.Backlog{{Receiver: "mail"}}
}

// healthyAgents returns agents that have nothing to report. Each lacks whatever its name does not mention.
func healthyAgents(now time.Time) map[string]metrics.Source {
	in := func(d time.Duration) *time.Time { return new(now.Add(d)) }
	with := func(mount estate.Mount, status estate.Status) mounts {
		status.Name = "gl"
		status.Reason = account.ReasonLoggedIn
		status.State, status.Severity = status.Reason.ShownAs()
		mount.Path = "m"
		mount.Up = true
		mount.Statuses = []estate.Status{status}
		return mounts{mount}
	}

	password := estate.Status{Access: account.AccessPassword}
	token := estate.Status{Access: account.AccessToken}
	rotating := estate.Status{Expiry: in(2 * account.Day), NextRotation: in(36 * time.Hour)}
	unenforced := estate.Status{Expiry: in(time.Hour), Rules: estate.PasswordRules{MaxAgeEnforced: new(false)}}
	directory := estate.Directory{Name: "d", State: account.DirectoryOK, Expiry: rotating.Expiry, NextRotation: rotating.NextRotation}
	signer := estate.Signer{
		Name:         "fin",
		State:        account.SignerOK,
		RenewBefore:  int64(account.Day.Seconds()),
		Certificates: []estate.Certificate{{Phase: account.KeyCurrent, NotAfter: in(2 * account.Day)}},
	}

	return map[string]metrics.Source{
		"empty mount":                         mounts{{Path: "m", Up: true}},
		"password without expiry":             with(estate.Mount{}, password),
		"password long before the end date":   with(estate.Mount{PasswordLoginDeadline: in(200 * account.Day)}, password),
		"password before its rotation":        with(estate.Mount{}, rotating),
		"password that Oracle never expires":  with(estate.Mount{}, unenforced),
		"only tokens before the end date":     with(estate.Mount{PasswordLoginDeadline: in(10 * account.Day)}, token),
		"only tokens after the end date":      with(estate.Mount{PasswordLoginDeadline: in(-account.Day)}, token),
		"directory before its rotation":       with(estate.Mount{Directories: []estate.Directory{directory}}, password),
		"signer before its next certificate":  with(estate.Mount{Signers: []estate.Signer{signer}}, token),
		"receiver and a token before renewal": busyAgent{with(estate.Mount{}, password), now.Add(2 * time.Minute)},
	}
}

func TestNothingIsRedWhileAllIsWell(t *testing.T) {
	t.Parallel()
	assertions := wantRows(`ALERTS{severity!="none"}`) // the rules agree that all is well
	for _, p := range readDashboard(t).Panels {
		for _, target := range p.Targets {
			for _, red := range p.whereRed(variable.ReplaceAllString(target.Expr, ".*")) {
				assertions += wantRows(red)
			}
		}
	}

	now := time.Now()
	for name, agent := range healthyAgents(now) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := recording{began: now} // a parallel test may start minutes later
			r.addSource(t, agent)

			testQueries(t, r.input(), assertions)
		})
	}
}

// Each panel that TestNothingIsRedWhileAllIsWell keeps calm is still red for its own trouble.
func TestDeadlinesAreRedWhenMissed(t *testing.T) {
	t.Parallel()
	past := time.Now().Add(-time.Hour)
	var r recording
	r.addSource(t, busyAgent{
		tokenEnd: past,
		mounts: mounts{{
			Path:                  "m",
			PasswordLoginDeadline: &past,
			Statuses:              []estate.Status{{Name: "gl", Access: account.AccessPassword, Expiry: &past}},
			Signers:               []estate.Signer{{Name: "fin", Certificates: []estate.Certificate{{Phase: account.KeyCurrent, NotAfter: &past}}}},
		}},
	})

	deadlines := []string{"Days to expiry", "Password logins end in", "Days to the end of a signer's certificate", "Vault token ends in"}
	var assertions string
	for _, p := range readDashboard(t).Panels {
		if slices.Contains(deadlines, p.Title) {
			red := strings.Join(p.whereRed(panelQuery(t, p.Title)), " or ")
			assertions += wantRows("count("+red+")", "{value: 1}")
		}
	}

	testQueries(t, r.input(), assertions)
}

// Status.PasswordEndedBeforeExpiry decides which dates status and the page hide. The metric keeps those dates, because a monitor's alert would
// otherwise end just when a password expires early. So the panel's query lists the reasons, and this test keeps that list true.
func TestDashboardShowsNoExpiryThatStatusHides(t *testing.T) {
	t.Parallel()
	now := time.Now()
	var all mounts
	var shown, exported []string
	for _, reason := range account.Reasons() {
		for when, expiry := range map[string]time.Time{"ahead": now.Add(90 * account.Day), "past": now.Add(-account.Day)} {
			// No metric tells whether the directory shows an expiry behind a lock, so the panel has to assume that it does.
			status := estate.Status{Name: "gl", Reason: reason, Expiry: &expiry, DirectoryView: estate.DirectoryUserStatus{Expired: true}}
			status.State, status.Severity = reason.ShownAs()
			path := fmt.Sprint(reason, "/", when)
			all = append(all, estate.Mount{Path: path, Statuses: []estate.Status{status}})

			row := fmt.Sprintf(`{labels: '{mount=%q}', value: 1}`, path)
			exported = append(exported, row)
			if !status.PasswordEndedBeforeExpiry(now) && !status.ExpiresByPolicyOnly() {
				shown = append(shown, row)
			}
		}
	}

	var r recording
	r.addSource(t, all)

	testQueries(t, r.input(), wantRows("count by (mount) ("+panelQuery(t, "Days to expiry")+")", shown...)+
		wantRows("count by (mount) (oracle_financials_credential_password_expiry_timestamp_seconds)", exported...))
}
