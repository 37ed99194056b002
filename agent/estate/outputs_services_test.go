package estate_test

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// The stories of this file bring a directory or a signer of the real engine into each of its states. Every output of the agent must then
// say what a read of that entry says.

const unknown = account.SeverityUnknown

// A serviceStory leads to a directory d or a signer fin with the reason and the severity. The outputs call that state shown.
type serviceStory struct {
	reason   string
	severity account.Severity
	shown    string
	play     func(*mounttest.Mount)
}

func daysAgo(days time.Duration) string {
	return time.Now().Add(-days * account.Day).Format(time.RFC3339)
}

func addFusion(m *mounttest.Mount, more fields) {
	m.Put("directories/d", m.FusionFields(mounttest.Merge(fields{"password_set_time": daysAgo(1)}, more)))
	m.Patch("integrations/gl", fields{"directory": "d"})
}

func addDomain(m *mounttest.Mount, more fields) {
	m.Put("directories/d", m.DomainFields(more))
	m.Patch("integrations/gl", fields{"directory": "d"})
}

func changeDirectoryPassword(m *mounttest.Mount) {
	mounttest.Must(m.T, m.Sim.Pod().SetPassword(mounttest.AdminUser, "Another-Horse-7"))
}

// rotateDirectory starts a rotation of the directory's own password whose change request meets the fault.
func rotateDirectory(m *mounttest.Mount, fault oraclesim.Fault) {
	fault.Method = http.MethodPatch
	mounttest.Must(m.T, m.Sim.Pod().Inject(fault))
	m.StatusOf(logical.UpdateOperation, "directories/d/rotate", nil)
	m.Sim.Pod().ClearFaults()
}

var directoryStories = map[string]serviceStory{
	"works": {"logged_in", ok, "ok", func(m *mounttest.Mount) { addFusion(m, nil) }},
	"unchecked": {"never_checked", unknown, "unchecked", func(m *mounttest.Mount) {
		m.Put("directories/d", m.DomainFields(fields{"verify_connection": false}))
	}},
	"held": {"logins_held", warning, "held", func(m *mounttest.Mount) {
		addFusion(m, nil)
		changeDirectoryPassword(m)
		m.Check()
	}},
	"rejected": {"login_refused", warning, "rejected", func(m *mounttest.Mount) {
		addFusion(m, nil)
		changeDirectoryPassword(m)
		m.Check()
		m.Put("config", fields{"disable_automated_sweep": true})
		m.Advance(25 * time.Hour)
	}},
	"forbidden": {"rights_missing", warning, "forbidden", func(m *mounttest.Mount) {
		addFusion(m, nil)
		mounttest.Must(m.T, m.Sim.Pod().SetIdentityAdmin(mounttest.AdminUser, false))
		m.Check()
	}},
	"unreachable": {"directory_unreachable", warning, "unreachable", func(m *mounttest.Mount) {
		addDomain(m, nil)
		mounttest.Must(m.T, m.Sim.Pod().SetDomainDown(true))
		m.Check()
		m.Advance(10 * time.Minute)
		m.Check()
	}},
	"failed rotation": {"rotation_failed", warning, "rotation_failed", func(m *mounttest.Mount) {
		addFusion(m, nil)
		rotateDirectory(m, oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusBadRequest})
		if message, _ := m.Read("directories/d")["message"].(string); !strings.Contains(message, "400") {
			m.T.Errorf("the message is %q, want Oracle's answer in it", message)
		}
	}},
	"unresolved rotation": {"rotation_unresolved", critical, "unresolved", func(m *mounttest.Mount) {
		addFusion(m, nil)
		rotateDirectory(m, oraclesim.Fault{Kind: oraclesim.FaultLostReply})
		changeDirectoryPassword(m)
		m.Advance(3 * time.Hour)
	}},
	"expiring": {"password_expiring", warning, "expiring", func(m *mounttest.Mount) {
		addFusion(m, fields{"password_set_time": daysAgo(80)})
	}},
	"expiring and unchecked": {"password_expiring", warning, "expiring", func(m *mounttest.Mount) {
		m.Put("directories/d", m.FusionFields(fields{"password_set_time": daysAgo(80), "verify_connection": false}))
	}},
	"expiring before its scheduled rotation": {"logged_in", ok, "ok", func(m *mounttest.Mount) {
		m.Put("policies/own", fields{"rotate_before_expiry": "5d"})
		addFusion(m, fields{"password_set_time": daysAgo(80), "policy": "own"})
	}},
	"expiring after its overdue rotation": {"password_expiring", warning, "expiring", func(m *mounttest.Mount) {
		m.Put("policies/own", fields{"rotate_before_expiry": "5d"})
		m.Put("config", fields{"disable_automated_sweep": true})
		addFusion(m, fields{"password_set_time": daysAgo(80), "policy": "own"})
		m.Advance(6 * account.Day)
	}},
	"undated": {"expiry_unknown", warning, "expiry_unknown", func(m *mounttest.Mount) {
		m.Put("directories/d", m.FusionFields(nil))
		m.Advance(account.Day)
	}},
	"old client secret": {"client_secret_old", warning, "client_secret_old", func(m *mounttest.Mount) {
		m.Put("policies/own", fields{"client_secret_max_age": "100d"})
		addDomain(m, fields{"policy": "own", "client_secret_set_time": daysAgo(95)})
	}},
}

// addSigner creates a signer that works, and whose certificate lasts for 40 days.
func addSigner(m *mounttest.Mount) {
	m.AddSigner(fields{"certificate_ttl": "40d", "renew_before": "20d"})
}

// useTokens gives gl the signer, and reads a token as an application would.
func useTokens(m *mounttest.Mount) {
	addSigner(m)
	m.Patch("integrations/gl", fields{"signer": "fin"})
	m.Read("token/gl")
}

func checkSigner(m *mounttest.Mount) { m.StatusOf(logical.UpdateOperation, "signers/fin/check", nil) }

var signerStories = map[string]serviceStory{
	"works":    {"token_issued", ok, "ok", addSigner},
	"unproven": {"signer_unproven", unknown, "unproven", func(m *mounttest.Mount) { m.Put("signers/fin", m.SignerFields(nil)) }},
	"refused": {"signer_refused", critical, "refused", func(m *mounttest.Mount) {
		useTokens(m)
		mounttest.Must(m.T, m.Sim.Pod().Domain.SetApplicationActive(mounttest.Application, false))
		checkSigner(m)
	}},
	"unreachable": {"domain_unreachable", warning, "unreachable", func(m *mounttest.Mount) {
		addSigner(m)
		mounttest.Must(m.T, m.Sim.Pod().SetDomainDown(true))
		checkSigner(m)
		m.Advance(10 * time.Minute)
		checkSigner(m)
	}},
	"unreachable and in use": {"domain_unreachable", critical, "unreachable", func(m *mounttest.Mount) {
		useTokens(m)
		mounttest.Must(m.T, m.Sim.Pod().SetDomainDown(true))
		for range 3 {
			m.Advance(time.Hour)
			m.Check()
		}
	}},
	"disabled": {"signer_disabled", warning, "disabled", func(m *mounttest.Mount) {
		addSigner(m)
		m.Patch("signers/fin", fields{"disabled": true})
	}},
	"disabled and in use": {"signer_disabled", critical, "disabled", func(m *mounttest.Mount) {
		useTokens(m)
		m.Patch("signers/fin", fields{"disabled": true})
	}},
	"expiring": {"certificate_expiring", warning, "certificate_expiring", func(m *mounttest.Mount) {
		addSigner(m)
		m.Advance(22 * account.Day)
	}},
	"expired without a sweep": {"certificate_expired", critical, "certificate_expired", func(m *mounttest.Mount) {
		addSigner(m)
		m.Put("config", fields{"disable_automated_sweep": true})
		m.Advance(41 * account.Day)
	}},
}

func TestOutputsAgreeWithEngineOnDirectories(t *testing.T) {
	t.Parallel()
	playServiceStories(t, "directories/d", directoryStories, account.DirectoryReasons())
}

func TestOutputsAgreeWithEngineOnSigners(t *testing.T) {
	t.Parallel()
	playServiceStories(t, "signers/fin", signerStories, account.SignerReasons())
}

// playServiceStories plays each story, and fails if one of the reasons has none.
func playServiceStories[Reason ~string](t *testing.T, path string, stories map[string]serviceStory, reasons []Reason) {
	for name, story := range stories {
		reasons = slices.DeleteFunc(reasons, func(r Reason) bool { return string(r) == story.reason })
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				m := mounttest.NewRunningMount(t, oraclesim.Switches{}, &logical.InmemStorage{})
				m.Put("config", fields{"lookup_period": "13h", "password_end_date": ""})
				m.Put("policies/default", fields{"check_period": "1d"})
				m.Write(fields{"password_set_time": daysAgo(0)})
				story.play(m)

				story.compare(t, path, m.Read(path), outputsAt(t, reportedMount(m), time.Now()))
			})
		})
	}

	if len(reasons) > 0 {
		t.Errorf("no story leads to the reasons %v", reasons)
	}
}

// reportedMount returns what the agent knows after it has read the engine's report.
func reportedMount(m *mounttest.Mount) estate.Mount {
	raw, err := json.Marshal(m.Read("report"))
	mounttest.Must(m.T, err)
	report, err := estate.ParseReportPage("m", raw)
	mounttest.Must(m.T, err)
	return estate.Mount{Path: "m"}.WithReport(report)
}

// compare checks the engine's answer to a read of path, and that the outputs agree with it.
func (s serviceStory) compare(t *testing.T, path string, engine map[string]any, o outputs) {
	if engine["reason"] != s.reason || engine["severity"] != string(s.severity) {
		t.Fatalf("the engine says %v, %v: %v; want %s, %s", engine["reason"], engine["severity"], engine["message"], s.reason, s.severity)
	}

	// The report and the metrics list every entry.
	kind, name, _ := strings.Cut(path, "/")
	everyEntry := map[string]account.Severity{"report": severityIn(o.report, `"reason":"`+s.reason+`",[^}]*?"severity":"SEVERITY"`)}
	if kind == "signers" {
		everyEntry["metric"] = severityIn(o.metrics, `signer_severity\{.*severity="SEVERITY"`)
	} else if !matches(o.metrics, `directory_state\{.*state="`+s.shown+`"\} 1`) {
		t.Errorf("the metric lacks the state %s, from which the alerts take their severity", s.shown)
	}
	agree(t, "severity", s.severity, everyEntry)

	// The other outputs list only problems.
	mail := receiver.Message{Severity: ok}
	isAboutEntry := func(m receiver.Message) bool { return m.Name == path || m.State == "unreachable" } // an outage is named after its host
	if i := slices.IndexFunc(o.messages, isAboutEntry); i >= 0 {
		mail = o.messages[i]
	}
	problem := s.severity
	if !estate.NeedsAttention(problem) {
		problem = ok
	}
	agree(t, "severity", problem, map[string]account.Severity{
		"table":       severityIn(o.table, path+": "+s.shown+", SEVERITY"),
		"JSON":        severityIn(o.json, `"name":"`+name+`","state":"`+s.shown+`","severity":"SEVERITY"`),
		"Nagios line": severityIn(o.nagios, `^ORACLE-FINANCIALS SEVERITY`),
		"Nagios text": severityIn(o.nagios, path+" is "+s.shown+` \(SEVERITY`),
		"exit code":   o.exited(),
		"page":        severityIn(o.index, `\(SEVERITY\) (?:for [^(]+? )?(?:Directory|Signer) `+name+` `),
		"mail":        mail.Severity,
	})
	if problem == ok {
		return
	}

	message, _ := engine["message"].(string)
	action, _ := engine["action"].(string)
	if action == "" && s.severity == critical {
		t.Errorf("the engine offers no command: %s", message)
	}

	opening, _, _ := strings.Cut(message, ".")
	agree(t, "has the engine's advice", true, map[string]bool{
		"table": strings.Contains(strings.Join(strings.Fields(o.table), " "), action) && strings.Contains(o.json, strings.ReplaceAll(opening, " ", "")),
		"mail":  strings.HasPrefix(mail.Text, message) && strings.HasSuffix(mail.RepairCommand, action[strings.LastIndex(action, "/")+1:]),
	})
}

// An integration is left to the reminders of its directory only if the expiry of the directory's password is its only trouble.
func TestExpiringDirectoryHidesNoExcludedIntegration(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		isTold := func() map[string]bool {
			o := outputsAt(m.T, reportedMount(m), time.Now())
			return map[string]bool{
				"mail":   slices.ContainsFunc(o.messages, func(m receiver.Message) bool { return m.Name == "gl" }),
				"table":  matches(o.table, `password through the directory`),
				"metric": !matches(o.metrics, `credential_directory_expiring\{.*name="gl"`),
				"page":   matches(o.index, `password through the directory`),
			}
		}

		addFusion(m, fields{"password_set_time": daysAgo(80)})
		m.Put("integrations/ap", m.Fields(fields{"username": mounttest.StandbyUser, "password": mounttest.StandbyPassword, "directory": "d"}))
		agree(m.T, "tells of gl while only the directory expires", false, isTold())

		m.Patch("directories/d", fields{"allowed_usernames": mounttest.StandbyUser, "force": true})
		agree(m.T, "tells of gl after its exclusion", true, isTold())
	})
}
