package estate_test

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/metrics"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/output"
	statuspage "vault-plugin-secrets-oracle-financials/agent/page"
	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/agent/web"
)

type fields = pagetest.Fields

const (
	ok       = account.SeverityOK
	warning  = account.SeverityWarning
	critical = account.SeverityCritical
)

// daemon is a fake agent that also provides metrics.
type daemon struct{ pagetest.Agent }

func (daemon) ReloadedOK() bool                      { return true }
func (daemon) TokenExpiry() (time.Time, bool)        { return time.Time{}, false }
func (daemon) Notifications() []notify.DeliveryCount { return nil }
func (daemon) Waiting() []notify.Backlog             { return nil }
func (daemon) Stored() bool                          { return true }

// outputs holds what each output says about the mount m, whose only integration is gl.
type outputs struct {
	table, view, json, nagios      string
	exitCode                       int
	index, detail, report, metrics string // the pages are reduced to their text
	messages                       []receiver.Message
}

func outputsAt(t *testing.T, mount estate.Mount, now time.Time) outputs {
	t.Helper()
	log, agent := hclog.NewNullLogger(), daemon{pagetest.Agent{Mounts: []estate.Mount{mount}}}
	write := func(e output.StatusView, format output.Format) string {
		var text strings.Builder
		if err := e.Write(&text, format, output.Style{}); err != nil {
			t.Fatal(err)
		}
		return text.String()
	}

	registry := prometheus.NewRegistry()
	registry.MustRegister(metrics.New(agent, metrics.BuildInfo{}))

	handler := web.New(agent, statuspage.New(agent, agent, log), registry, log)
	get := func(path string) string {
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
		if w.Code != http.StatusOK {
			t.Fatalf("%s answers %d", path, w.Code)
		}
		return w.Body.String()
	}

	all := output.StatusView{Statuses: mount.Statuses, TroubledServices: mount.ServicesInTrouble(), ServicesSetExitCode: true, Now: now}
	messages, _ := notify.NextMessages(notify.SentLog{}, notify.FindingsOf(agent.Snapshot(), nil, now), config.Receiver{MinSeverity: warning}, now)
	return outputs{
		table: write(all, output.Text), view: write(output.StatusView{Statuses: mount.Statuses, Now: now, Detailed: true}, output.Text),
		json: strings.Join(strings.Fields(write(all, output.JSON)), ""), nagios: write(all, output.Nagios), exitCode: all.ExitCode(),
		index: withoutTags(get("/")), detail: withoutTags(get("/integrations/m/gl")), report: get("/api/v1/report"), metrics: get("/metrics"),
		messages: messages,
	}
}

var tag = regexp.MustCompile(`<[^>]*>`)

func withoutTags(html string) string {
	return strings.Join(strings.Fields(tag.ReplaceAllString(html, " ")), " ")
}

func matches(text, pattern string) bool { return regexp.MustCompile(pattern).MatchString(text) }

// severityIn returns the severity that stands in text where the pattern has SEVERITY, or ok if the pattern does not match.
func severityIn(text, pattern string) account.Severity {
	found := regexp.MustCompile(strings.Replace(pattern, "SEVERITY", "(?i:(critical|warning|unknown|ok))", 1)).FindStringSubmatch(text)
	if found == nil {
		return ok
	}
	return account.Severity(strings.ToLower(found[1]))
}

func (o outputs) notified() account.Severity {
	if len(o.messages) == 0 {
		return ok
	}
	return o.messages[0].Severity
}

func (o outputs) exited() account.Severity {
	return []account.Severity{ok, warning, critical, account.SeverityUnknown}[o.exitCode]
}

// agree fails the test for each output whose answer is not want.
func agree[T comparable](t *testing.T, question string, want T, answers map[string]T) {
	t.Helper()
	for name, got := range answers {
		if got != want {
			t.Errorf("%s: the %s says %v, want %v", question, name, got, want)
		}
	}
}

// A statusCase is an integration whose password is due to expire in 77 days, and what the outputs must say about it.
type statusCase struct {
	reason  account.Reason
	more    fields
	expires bool // the date is shown as the password's expiry
	maxAge  bool // the date is shown as the policy's limit, which Oracle does not enforce
	held    bool
}

func statusCases() map[string]statusCase {
	unenforced := fields{"rules": fields{"password_max_age": 90 * 86400, "expiry_warning": 80 * 86400, "max_age_enforced": false}}
	holdUntil := func(d time.Duration) fields { return fields{"held": true, "held_until": pagetest.In(d)} }
	return map[string]statusCase{
		"ok":                    {reason: account.ReasonLoggedIn, expires: true},
		"expiring":              {reason: account.ReasonExpiring, expires: true},
		"limited":               {reason: account.ReasonModuleForbidden, expires: true},
		"locked":                {reason: account.ReasonLocked, more: fields{"held": true}, expires: true, held: true},
		"held for a day":        {reason: account.ReasonLoginRefused, more: holdUntil(account.Day), expires: true, held: true},
		"hold has ended":        {reason: account.ReasonLoginRefused, more: holdUntil(-time.Minute), expires: true},
		"locked and expired":    {reason: account.ReasonLocked, more: fields{"directory_view": fields{"expired": true}}},
		"inactive and expired":  {reason: account.ReasonInactive, more: fields{"directory_view": fields{"expired": true}}},
		"expired early":         {reason: account.ReasonExpired},
		"must change":           {reason: account.ReasonMustChange},
		"set elsewhere":         {reason: account.ReasonSetElsewhere},
		"wrong password":        {reason: account.ReasonWrongPassword},
		"missing user":          {reason: account.ReasonNoSuchUser},
		"unresolved":            {reason: account.ReasonUnresolved},
		"unsettled":             {reason: account.ReasonUnsettled},
		"logins ended":          {reason: account.ReasonPasswordLoginsEnded},
		"only tokens work":      {reason: account.ReasonPasswordTrouble},
		"no expiry in Oracle":   {reason: account.ReasonLoggedIn, more: unenforced, maxAge: true},
		"near its maximum age":  {reason: account.ReasonExpiring, more: unenforced, maxAge: true},
		"locked without expiry": {reason: account.ReasonLocked, more: unenforced, maxAge: true},
	}
}

func (c statusCase) check(t *testing.T) {
	gl := pagetest.OK("gl").With(pagetest.Because(c.reason)).With(fields{
		"password_expiry_time": pagetest.In(77 * account.Day), "directory": "d", "next_rotation_time": pagetest.In(78 * account.Day),
	})

	o := outputsAt(t, pagetest.Mount(t, "m", nil, gl.With(c.more)), pagetest.Now())
	_, severity := c.reason.ShownAs()
	agree(t, "severity", severity, map[string]account.Severity{
		"table": severityIn(o.table, `\ngl +\S+ +SEVERITY `), "view": severityIn(o.view, `State +\w+, (?:with a )?SEVERITY`),
		"JSON": severityIn(o.json, `"severity":"SEVERITY"`), "Nagios line": severityIn(o.nagios, `^ORACLE-FINANCIALS SEVERITY`),
		"exit code": o.exited(), "index": severityIn(o.index, `\(SEVERITY\) gl `), "page": severityIn(o.detail, `\(SEVERITY\)`),
		"report": severityIn(o.report, `"severity":"SEVERITY"`), "metric": severityIn(o.metrics, `credential_severity\{.*severity="SEVERITY"`),
		"notification": o.notified(),
	})

	expires := map[string]bool{
		"table": matches(o.table, `2027-02-08, in 77d`), "view": matches(o.view, `expires on 2027-02-08`),
		"summary": matches(o.index, `next password to expire`), "list": matches(o.index, `svc_gl in 77 days`),
		"chart": matches(o.index, `See them by date`) && !matches(o.index, `already past|without a known date|does not expire`),
		"page":  matches(o.detail, `Expiry 8 Feb 2027|expires soon|life are left`),
	}

	if len(o.messages) > 0 {
		expires["notification"] = o.messages[0].Expiry != nil && !o.messages[0].HideExpiry
	}
	agree(t, "Oracle expires the password on that date", c.expires, expires)

	agree(t, "the date is only the policy's", c.maxAge, map[string]bool{
		"table": matches(o.table, `never \(max age in 77d\)`), "view": matches(o.view, `none in Oracle`),
		"list": matches(o.index, `none; maximum age in 77 days`), "page": matches(o.detail, `Maximum age 8 Feb 2027`),
		"JSON": matches(o.json, `"max_age_enforced":false`), "report": matches(o.report, `"max_age_enforced":false`),
		"metric": matches(o.metrics, `max_age_unenforced\{.*\} 1`),
	})

	agree(t, "logins are held", c.held, map[string]bool{ // the JSON of a command is the engine's own fresh answer
		"view": matches(o.view, `guard holds logins`), "index": matches(o.index, `the engine waits`), "page": matches(o.detail, `the engine waits`),
		"report": matches(o.report, `"held":true`), "metric": matches(o.metrics, `credential_held\{.*\} 1`),
	})
}

// Every output gets the same mount, and must say the same about it.
func TestOutputsAgree(t *testing.T) {
	t.Parallel()
	for name, c := range statusCases() {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				time.Sleep(time.Until(pagetest.Now())) // the page and the metrics read the clock
				c.check(t)
			})
		})
	}
}

// The agent shows the severity that a newer engine gives a state, even if the agent does not know that state.
func TestOutputsShowDirectoryOfNewerEngine(t *testing.T) {
	t.Parallel()
	directory := pagetest.Directory("x").With(fields{"state": "asleep", "reason": "sleeping", "severity": critical})
	o := outputsAt(t, pagetest.Mount(t, "m", []fields{directory}, pagetest.OK("gl")), pagetest.Now())

	agree(t, "severity", critical, map[string]account.Severity{
		"table":        severityIn(o.table, "directories/x: asleep, SEVERITY"),
		"exit code":    o.exited(),
		"index":        severityIn(o.index, `\(SEVERITY\) Directory x `),
		"notification": o.notified(),
	})
}
