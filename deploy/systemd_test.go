package deploy_test

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// unit maps "Section.Key" to its values in a unit file, in their order.
type unit map[string][]string

func readUnit(t *testing.T, name string) unit {
	t.Helper()
	section, found := "", unit{}
	for line := range strings.Lines(strings.ReplaceAll(read(t, "systemd/"+name), "%N", strings.TrimSuffix(name, ".service"))) {
		line = strings.TrimSpace(line)
		key, value, isSetting := strings.Cut(line, "=")
		switch {
		case line == "" || strings.HasPrefix(line, "#"):
		case strings.HasPrefix(line, "["):
			section = strings.Trim(line, "[]")
		case isSetting:
			found[section+"."+key] = append(found[section+"."+key], value)
		default:
			t.Fatalf("%s: %q is neither a section nor a setting", name, line)
		}
	}

	return found
}

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// Monitoring and the login to Vault depend on these settings.
func TestUnitsHaveRequiredSettings(t *testing.T) {
	for name, wanted := range map[string]map[string]string{
		"oracle-financials-agent.service": {
			"Service.Type":               "notify",
			"Service.ExecStart":          "/usr/local/bin/oracle-financials-agent run --config /etc/oracle-financials-agent/agent.yaml",
			"Service.ExecReload":         "/usr/local/bin/oracle-financials-agent reload",
			"Service.RuntimeDirectory":   "oracle-financials-agent",
			"Service.Restart":            "always",
			"Service.WatchdogSec":        "2min",
			"Service.StateDirectory":     "oracle-financials-agent",
			"Unit.StartLimitIntervalSec": "0", // never stop restarting
			"Service.Environment":        "ORACLE_FINANCIALS_AGENT_STATE_DIR=%S/oracle-financials-agent",
			"Install.WantedBy":           "multi-user.target",
			"Service.SuccessExitStatus":  "",
			"Service.StateDirectoryMode": "0700",
			"Service.LoadCredential":     "role-id:/etc/oracle-financials-agent/role-id secret-id:/etc/oracle-financials-agent/secret-id",
			"Service.SystemCallFilter":   "@system-service ~@privileged @resources",
			"Service.ProtectSystem":      "strict",
			"Service.NoNewPrivileges":    "yes",
			"Service.DynamicUser":        "yes",
			"Service.LimitCORE":          "0",
		},
		"oracle-financials-sweep.service": {
			"Service.Type":              "oneshot",
			"Service.ExecStart":         "/usr/local/bin/oracle-financials-agent sweep --fail-before-expiry --config /etc/oracle-financials-agent/sweep.yaml",
			"Service.SuccessExitStatus": "1", // a warning does not fail the unit; critical and unknown do
			"Service.Restart":           "",  // the next sweep is the retry
			"Service.StateDirectory":    "oracle-financials-sweep",
			"Service.Environment": "ORACLE_FINANCIALS_AGENT_STATE_DIR=/var/lib/oracle-financials-agent " +
				"XDG_CACHE_HOME=%S/oracle-financials-sweep", // remembers a refused login
			"Service.TimeoutStartSec": "20min",
		},
		"oracle-financials-proxy@.service": {
			"Service.Type":               "notify",
			"Service.ExecStart":          "/usr/local/bin/oracle-financials-agent proxy %i --config /etc/oracle-financials-agent/proxy-%i.yaml",
			"Service.Restart":            "always",
			"Unit.StartLimitIntervalSec": "0",    // never stop restarting
			"Service.TimeoutStartSec":    "2min", // longer than the first read of the credential may take
			"Service.TimeoutStopSec":     "30s",  // longer than running requests may take to finish
			"Service.Environment":        "XDG_CACHE_HOME=%S/oracle-financials-proxy-%i",
			"Service.StateDirectory":     "oracle-financials-proxy-%i",
			"Service.RuntimeDirectory":   "oracle-financials-proxy-%i",
			"Service.LoadCredential":     "role-id:/etc/oracle-financials-agent/proxy-%i-role-id secret-id:/etc/oracle-financials-agent/proxy-%i-secret-id",
		},
		"oracle-financials-sweep.timer": {
			"Timer.Persistent":         "true",
			"Timer.RandomizedDelaySec": "2min",
			"Timer.OnCalendar":         "*:00/15",
			"Timer.Unit":               "oracle-financials-sweep.service",
			"Install.WantedBy":         "timers.target",
		},
	} {
		unit := readUnit(t, name)
		for setting, want := range wanted {
			if got := strings.Join(unit[setting], " "); got != want {
				t.Errorf("%s: %s is %q, and should be %q", name, setting, got, want)
			}
		}
	}

	// An empty value drops every capability, but a missing setting drops none.
	got := readUnit(t, "oracle-financials-agent.service")["Service.CapabilityBoundingSet"]
	if want := []string{""}; !slices.Equal(got, want) {
		t.Errorf("the agent's CapabilityBoundingSet = %q, want %q", got, want)
	}
}

// The services differ in how they start and stop, but have the same sandbox settings.
func TestServicesHaveSameSandbox(t *testing.T) {
	agent := readUnit(t, "oracle-financials-agent.service")
	mayDiffer := map[string]bool{
		"Service.Type": true, "Service.ExecStart": true, "Service.ExecReload": true, "Service.Restart": true,
		"Service.RestartSec": true, "Service.WatchdogSec": true, "Service.TimeoutStopSec": true, "Service.TimeoutStartSec": true,
		"Service.SuccessExitStatus": true, "Service.Environment": true, "Service.StateDirectory": true, "Service.StateDirectoryMode": true,
		"Service.RuntimeDirectory": true, "Service.LoadCredential": true, "Service.MemoryMax": true,
	}

	sweep := readUnit(t, "oracle-financials-sweep.service")
	proxy := readUnit(t, "oracle-financials-proxy@.service")
	compared := 0
	for _, pair := range [][2]unit{{agent, sweep}, {sweep, agent}, {agent, proxy}, {proxy, agent}} {
		for setting, values := range pair[0] {
			if !strings.HasPrefix(setting, "Service.") || mayDiffer[setting] {
				continue
			}
			compared++
			if other, said := pair[1][setting]; !said || strings.Join(values, "\n") != strings.Join(other, "\n") {
				t.Errorf("%s is %q in one service and %q in the other", setting, values, other)
			}
		}
	}

	if compared < 40 {
		t.Errorf("only %d settings compared", compared)
	}
}
