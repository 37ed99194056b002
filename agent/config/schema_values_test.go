package config_test

import (
	"fmt"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

// The values are at the boundaries of what each key accepts.
func TestSchemaAndLoaderAgreeOnValues(t *testing.T) {
	t.Parallel()
	const receiver = "state_dir: /s\nreceivers: [{name: a, type: slack, url_file: /a, %s}]"
	const quiet = "state_dir: /s\nreceivers: [{name: a, type: slack, url_file: /a, quiet_hours: [{%s}]}]"
	const hook = "state_dir: /s\nreceivers: [{name: a, type: webhook, secret_file: /s, url: %q}]"
	const jwt = "vault: {auth: {method: jwt, jwt_file: /j, mount: %q}}"

	const email = "state_dir: /s\nreceivers: [{name: a, type: email, %s}]"
	schema := compileSchema(t)
	for _, row := range []struct {
		file    string // a format string that takes the value
		valid   []string
		invalid []string
	}{
		{"interval: %s", []string{"1s", "1000ms", "1.5m", "1h30m", "48h"}, []string{"0", "1", "0s3", "+1s", "1us", "1 s", ".5s", "''", "~", "[1s]"}},
		{
			"listen: %q",
			[]string{":0", ":65535", "a-b.example.com:1", "[::1]:80", "none", "None", "0.0.0.0:9720"},
			[]string{"", "nobody", ":", "a", ":123456", "a:b:1", "::1:80", "a b:1", "unix:/s", "[::1]"},
		},
		{
			"external_url: %q",
			[]string{"http://a", "https://a:1/b/", "https://[::1]:8200"},
			[]string{"", "a:9720", "unix:///run/a", "https://", "https://a?b", "https://a#b", "https://u:p@a", "https:///a"},
		},
		{"state_dir: %q", []string{"/", "/a b/ü", "./x", "../x", "/%n"}, []string{"", "x", "~/x", ".x", "..", "/a\nb", "/\x00", "/\x7f", "file:///x"}},
		{"mounts: [%q]", []string{"a", "/a/", "a/b.c_d~e@f:g=h+i-j", "1"}, []string{"", "/", "a//b", "a b", "ä", "a,b", "a?b", "a%b"}},
		{"log_level: %s", []string{"trace", "debug", "info", "warn", "error", "'info'", "INFO", "Warn"}, []string{"off", "warning", "1", "true"}},
		{"public_page: %s", []string{"true", "false", "True"}, []string{"yes", "1", "'true'"}},
		{"proxies: [{name: a, login: %s}]", []string{"connector", "none", "None"}, []string{"no", "false", "null", "''"}},
		{"log_format: %s", []string{"standard", "json", "JSON"}, []string{"text"}},
		{
			"vault: {address: %q}",
			[]string{"http://a", "https://a:1/b/", "unix:///run/v.sock", "https://[::1]:8200"},
			[]string{
				"", "a:8200", "ftp://a", "https://", "https://a?b",
				"https://a#b", "https://u:p@a", "https://u@a", "unix://", "https:///a",
			},
		},
		{"vault: {namespace: %q}", []string{"a", "a/b/"}, []string{"", "a//b", "a b"}},
		{jwt, []string{"jwt", "auth/jwt", "/a/b/"}, []string{"", "a b", "a//b"}},
		{
			"state_dir: /s\nreceivers: [{name: a, type: slack, url_file: /a}, {name: b, type: teams, url_file: /b, match: %s}]",
			[]string{"{names: [a, m/b]}", "{pods: ['https://a:1/']}", "{names: ['*'], pods: [a], owners: [Trésorerie]}"},
			[]string{"{}", "[]", "null", "{names: []}", "{pods: a}", "{owners: ['']}", "{owners: [' ']}", "{owners: [1]}", "{states: [ok]}"},
		},
		{
			"state_dir: /s\nreceivers: [{name: a, type: slack, url_file: /a, match: {names: [a]}}, {name: b, type: teams, url_file: /b, %s}]",
			[]string{"min_severity: ok", "min_severity: unknown", "min_severity: Warning"},
			[]string{"min_severity: critical", "match: {names: ['*']}"},
		},
		{
			receiver,
			[]string{
				"min_severity: ok", "min_severity: Critical", "repeat_interval: 0",
				"repeat_interval: '0'", "repeat_interval: 1m", "send_resolved: true", "quiet_hours: []",
			},
			[]string{
				"min_severity: none", "repeat_interval: 5", "repeat_interval: ''", "send_resolved: yes",
				"send_resolved: 1", "quiet_hours: {}", "name: a", "routing_key_file: /r", "tls: none", "to: [a@b]", "password_file: /p",
				"token_url: 'https://a'", "client_id: c", "client_secret_file: /s", "scope: s",
			},
		},
		{
			fmt.Sprintf(email, "from: a@b, to: [c@d], smtp_server: %q"),
			[]string{"smtp.example.com:587", "127.0.0.1:25", "[::1]:465"},
			[]string{"", "smtp.example.com", ":25", "a:0", "a:smtp", "smtp://a:25", "u:p@a:25"},
		},
		{
			fmt.Sprintf(email, "smtp_server: 'a:25', to: [c@d], from: %q"),
			[]string{"a@b", "o'neil+vault@example.com", "Vault <a@b>", `"Vault, Zürich" <a@b>`},
			[]string{"", "a", "a@b, c@d", "a@b; c@d", "ü@b", "a@ü", `"a b"@c`, "a@b\r\nBcc: c@d"},
		},
		{
			fmt.Sprintf(email, "smtp_server: 'a:25', from: a@b, %s"),
			[]string{"to: [c@d, e@f]", "to: [c@d], tls: None", "to: [c@d], tls: implicit, username: u, password_file: /p"},
			[]string{
				"tls: none", "to: []", "to: c@d", "to: [c@d, c@d]", "to: [c@d], tls: true", "to: [c@d], tls: opportunistic",
				"to: [c@d], username: u", "to: [c@d], password_file: /p", "to: [c@d], tls: none, username: u, password_file: /p",
				"to: [c@d], url: 'https://a'", "to: [c@d], secret_file: /s",
			},
		},
		{
			fmt.Sprintf(email, "smtp_server: 'a:25', from: a@b, to: [c@d], username: u, client_id: c, client_secret_file: /s, scope: s, token_url: %q"),
			[]string{"https://login.example.com/tenant/oauth2/v2.0/token", "https://127.0.0.1:8443"},
			[]string{"", "login.example.com", "http://login.example.com/token", "http://127.0.0.1", "https://", "https://u:p@a", "https://a/?b"},
		},
		{
			fmt.Sprintf(email, "smtp_server: 'a:25', from: a@b, to: [c@d], token_url: 'https://a', %s"),
			[]string{"username: u, client_id: c, client_secret_file: ./s, scope: s, tls: implicit"},
			[]string{
				"client_id: c, client_secret_file: /s, scope: s",
				"username: u, client_secret_file: /s, scope: s",
				"username: u, client_id: c, scope: s",
				"username: u, client_id: c, client_secret_file: /s",
				"username: u, client_id: c, client_secret_file: s, scope: s",
				"username: u, client_id: c, client_secret_file: /s, scope: s, tls: none",
				"username: u, client_id: c, client_secret_file: /s, scope: s, password_file: /p",
			},
		},
		{
			fmt.Sprintf(email, "smtp_server: 'a:25', from: a@b, to: [c@d], username: u, password_file: /p, %s"),
			[]string{"tls: starttls"},
			[]string{"token_url: 'https://a'", "client_id: c", "client_secret_file: /s", "scope: s"},
		},
		{
			quiet,
			[]string{
				"from: 00:00, to: 24:00, time_zone: UTC", "from: 23:59, to: 00:00, time_zone: Asia/Tokyo, days: [sun]",
				"from: 01:00, to: 02:00, time_zone: UTC, days: []", "from: 01:00, to: 02:00, time_zone: UTC, days: [Sun, MON]",
			},
			[]string{
				"from: 24:00, to: 01:00, time_zone: UTC", "from: 1:00, to: 02:00, time_zone: UTC",
				"from: 01:00, to: 02:60, time_zone: UTC", "from: 01:00, to: 02:00", "from: 01:00, time_zone: UTC",
				"to: 01:00, time_zone: UTC", "from: 01:00, to: 02:00, time_zone: UTC, days: [sonntag]",
				"from: 01:00, to: 02:00, time_zone: UTC, days: [sun, sun]",
			},
		},
		{
			"state_dir: /s\nreceivers: [{name: a, %s}]",
			[]string{"type: Slack, url_file: /a", "type: PagerDuty, routing_key_file: /a", "type: WEBHOOK, url: https://a, secret_file: /s"},
			[]string{
				"type: Slack", "type: Slack, url_file: /a, secret_file: /s",
				"type: PagerDuty, url_file: /a", "type: Webhook, url: https://a", "type: Email, url_file: /a",
			},
		},
		{
			"vault: {auth: {%s}}",
			[]string{"method: Token", "method: AppRole, role_id: a, secret_id_file: /s", "method: JWT, jwt_file: /j"},
			[]string{"method: AppRole, role_id: a", "method: JWT", "method: Token, role: a"},
		},
		{
			"proxies: [{name: gl, %s}]",
			[]string{
				"listen: 'unix:/run/gl.sock'", "listen: ':9721'", "login: connector",
				"login: Connector", "mount: /a/b/", "server_ca_cert: /a", "web_config_file: ./a",
			},
			[]string{
				"listen: none", "listen: 'unix:gl.sock'", "listen: /run/gl.sock",
				"login: everybody", "login: ''", "mount: a b", "server_ca_cert: a", "port: 1", "name: gl",
			},
		},
		{"proxies: [{name: %q}]", []string{"gl-prod", "a.b", "_"}, []string{"", "-a", "a/b", "../creds/x", "a b"}},
		{hook, []string{"http://a", "https://a.example.com:1/b"}, []string{"", "a", "unix:///s", "https://u:p@a", "https://a?b=c", "https://a b"}},
	} {
		for valid, values := range map[bool][]string{true: row.valid, false: row.invalid} {
			for _, value := range values {
				text := fmt.Sprintf(row.file, value)
				_, err := config.Parse("agent.yaml", []byte(text), noEnvironment)
				if got := validateBySchema(schema, []byte(text)); (err == nil) != valid || (got == nil) != valid {
					t.Errorf("%s\nwanted to be taken: %v\nloader: %v\nschema: %v", text, valid, err, got)
				}
			}
		}
	}
}

func TestSchemaAndLoaderAgreeOnKeysOfEveryReceiverType(t *testing.T) {
	t.Parallel()
	schema := compileSchema(t)
	var spellings []string
	for _, kind := range config.ReceiverTypes() {
		spellings = append(spellings, string(kind), strings.ToUpper(string(kind)))
	}

	for _, kind := range spellings {
		for _, keys := range []string{
			"",
			"url: https://a",
			"url_file: /a",
			"url_file: /a, secret_file: /s",
			"url_file: /a, routing_key_file: /k",
			"smtp_server: 'a:587', from: a@example.com, to: [b@example.com]",
		} {
			text := fmt.Appendf(nil, "state_dir: /s\nreceivers: [{name: a, type: %s, %s}]", kind, keys)
			_, want := config.Parse("agent.yaml", text, noEnvironment)
			if got := validateBySchema(schema, text); (got == nil) != (want == nil) {
				t.Errorf("%s with the keys {%s}: the schema says %v, want the loader's verdict: %v", kind, keys, got, want)
			}
		}
	}
}
