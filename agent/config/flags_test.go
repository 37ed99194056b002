package config_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

func flagFor(key, text string) config.Flag {
	return config.Flag{Name: "--" + key, Key: key, Value: text}
}

func TestFlagOverridesFileAndIsNamedInErrors(t *testing.T) {
	t.Parallel()
	got := must(config.Load(exampleFile, noEnvironment,
		flagFor("mounts", "/a/,b"), flagFor("interval", "2s"), flagFor("listen", ":1"), flagFor("external_url", "https://b/"),
		flagFor("web_config_file", "./w"), flagFor("state_dir", "/s"), flagFor("log_level", "error"), flagFor("log_format", "JSON"),
	))(t)
	want := must(config.Load(exampleFile, noEnvironment))(t)
	want.Mounts = []string{"a", "b"}
	want.Interval = 2 * time.Second
	want.Listen = ":1"
	want.WebConfigFile = "./w"
	want.StateDir = "/s"
	want.ExternalURL, want.LogLevel, want.LogFormat = "https://b", "error", "json"
	if !got.Equal(want) {
		t.Errorf("got %+v", got)
	}

	_, err := config.Load(exampleFile, noEnvironment, flagFor("listen", "9720"))
	if diff := cmp.Diff("--listen: listen: must be host:port, such as 127.0.0.1:9720, "+
		"or :9720 for all addresses of this machine, or none to disable HTTP", errorText(err)); diff != "" {
		t.Error(diff)
	}
}

func TestFlagSuppliesStateDirForReceivers(t *testing.T) {
	t.Parallel()
	file := []byte("receivers: [{name: ops, type: alertmanager, url: 'https://alerts.example.com'}]\n")
	if _, err := config.Parse("agent.yaml", file, noEnvironment); !strings.Contains(errorText(err), "state_dir") {
		t.Errorf("without the flag: %v", err)
	}
	if c, err := config.Parse("/etc/agent.yaml", file, noEnvironment, flagFor("state_dir", "./state")); err != nil || c.StateDir != "./state" {
		t.Errorf("with the flag: %q, %v", c.StateDir, err)
	}
}

func errorText(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

func TestInvalidFlagIsRejected(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct{ key, text, want string }{
		"a key that only a file can set": {"receivers", "x", "--flag: receivers: can be set in the configuration file only"},
		"an unknown key":                 {"listne", "x", "--flag: listne: can be set in the configuration file only"},
		"no value":                       {"log_level", " ", "--flag: log_level: has no value: set one, or remove the setting"},
		"no mount":                       {"mounts", "", "--flag: mounts: has no value: set one, or remove the setting"},
		"no unit":                        {"interval", "90", "--flag: interval: is a number without a unit: write 60s for sixty seconds, or 24h for a day"},
		"neither true nor false":         {"public_page", "no", "--flag: public_page: must be true or false"},
		"no number":                      {"interval", "soon", "--flag: interval: must be a number with a unit, ms, s, m or h: write 60s, or 24h for a day"},
	} {
		_, err := config.Load("", noEnvironment, config.Flag{Name: "--flag", Key: row.key, Value: row.text})
		if errorText(err) != row.want {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestListenNoneDisablesHTTP(t *testing.T) {
	t.Parallel()
	for text, serves := range map[string]bool{"none": false, ":0": true, "localhost:9720": true, "[::]:9720": true} {
		file := must(config.Parse("agent.yaml", []byte("listen: \""+text+"\"\n"), noEnvironment))(t)
		flagged := must(config.Load("", noEnvironment, flagFor("listen", text)))(t)

		if (file.Listen != "") != serves {
			t.Errorf("%s: Listen = %q, want an address: %t", text, file.Listen, serves)
		}
		for source, c := range map[string]config.Config{"file": file, "flag": flagged} {
			if got := c.ServesHTTP(); got != serves {
				t.Errorf("%s from a %s: Serves() = %t, want %t", text, source, got, serves)
			}
			if err := c.ValidateValues(); err != nil {
				t.Errorf("%s from a %s: Check() = %v, want nil", text, source, err)
			}
		}
	}

	if (config.Config{Listen: config.ListenNone}).ServesHTTP() {
		t.Error("none serves")
	}
}

func TestErrorsOfZeroConfigHaveNoLocation(t *testing.T) {
	t.Parallel()
	want := `vault.auth.method: must be token, token_file, approle, kubernetes, jwt or cert
mounts: is empty: name at least one mount of the engine, such as oracle-financials
interval: is too short: set at least 1s
log_level: must be trace, debug, info, warn or error
log_format: must be standard or json`
	if diff := cmp.Diff(want, errorText(config.Config{}.ValidateValues())); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff(want, errorText(config.Config{}.ValidateValuesAndFiles())); diff != "" {
		t.Error(diff)
	}
}
