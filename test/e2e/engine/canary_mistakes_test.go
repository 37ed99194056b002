//go:build e2e

package engine_test

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"maps"
	"math/big"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// canaries are secrets that a user sends by mistake: a password, a numeric password, a password as a field name, and a password
// in the query of a read.
type canaries struct {
	text        string
	number      int64
	name, query string
}

func newCanaries() canaries {
	// A float64 holds fifteen digits exactly, so rounding cannot hide the number.
	n, err := rand.Int(rand.Reader, big.NewInt(9e14))
	if err != nil {
		panic(err)
	}
	return canaries{text: e2etest.NewPassword(), number: 1e14 + n.Int64(), name: "name" + rand.Text(), query: "query" + rand.Text()}
}

// numberForms returns the ways in which the number could be printed.
func (c canaries) numberForms() []string {
	digits := strconv.FormatInt(c.number, 10)
	return []string{digits, strings.TrimRight(digits[:1]+"."+digits[1:], "0")}
}

// shapes returns the JSON values in which a canary could arrive.
func (c canaries) shapes() []any {
	return []any{
		c.text,
		[]any{c.text},
		map[string]any{"a": c.text},
		[]any{[]any{c.text}},
		map[string]any{"a": []any{c.text}},
		c.number, -c.number, json.Number(fmt.Sprintf("%d.5", c.number)), strconv.FormatInt(c.number, 10),
		[]any{c.number},
		map[string]any{"a": c.number},
		map[string]any{c.name: "x"},
		c.text + "\n",
	}
}

// mistake is a request with a canary, and its expected status. The value anyRefusal matches every 4xx status.
type mistake struct {
	send func() e2etest.Answer
	want int
}

const anyRefusal = 0

func (s mistake) wanted(status int) bool {
	return status == s.want || s.want == anyRefusal && status >= 400 && status < 500
}

// aliases are the connector's field names, without their prefix.
var aliases = []string{"server-url", "username", "password", "timeout", "retry-attempts"}

// mistakes returns all requests with a canary.
func (c canaries) mistakes(pod *oraclesim.Server, m e2etest.Mount) []mistake {
	return slices.Concat(c.integrationMistakes(pod, m), c.settingMistakes(m), c.actionMistakes(m))
}

// integrationMistakes returns requests that put each shape into each field of an integration, on create, update and patch.
func (c canaries) integrationMistakes(pod *oraclesim.Server, m e2etest.Mount) []mistake {
	names := []string{
		"server_url", "username", "password", "timeout", "retry_attempts", "modules", "probes", "policy", "password_set_time",
		"ca_cert", "paused_until", "pause_reason", "verify_connection", "cas", "password_set", "password_set_source",
		"credential_version", "client_id", "client_secret", "token_url", "scope", "client_secret_set_time", "unknown",
	}

	for _, alias := range aliases {
		names = append(names, "oracle-financials-"+alias)
	}

	var all []mistake
	add := func(sent e2etest.Fields) {
		create := e2etest.Integration(pod, "API_NEW", e2etest.NewPassword())
		for name := range sent {
			// An alias replaces the field itself.
			delete(create, strings.ReplaceAll(strings.TrimPrefix(name, "oracle-financials-"), "-", "_"))
		}

		maps.Copy(create, sent)
		all = append(all,
			mistake{func() e2etest.Answer { return m.Write("integrations/new", create) }, http.StatusBadRequest},
			mistake{func() e2etest.Answer { return m.Write("integrations/gl", sent) }, http.StatusBadRequest},
			mistake{func() e2etest.Answer { return m.Patch("integrations/gl", sent) }, http.StatusBadRequest},
		)
	}

	for _, name := range names {
		for _, shape := range c.shapes() {
			add(e2etest.Fields{name: shape})
		}
	}

	for _, sent := range []e2etest.Fields{
		{c.name: "x"},
		{"server_url": "https://" + e2etest.User + ":" + c.text + "@localhost"},
		{"server_url": "https://localhost/" + c.text},
		{"server_url": "https://localhost?password=" + c.text},
		{"server_url": "https://" + c.text + ".example.com"},
		{"probes": map[string]any{"GL": "11.13.18.05/../" + c.text}},
		{"probes": "GL=https://" + c.text},
		{"modules": "GL," + c.text},
		{"password": c.text, "oracle-financials-password": c.text + "x"},
		{"paused_until": "2999-01-01T00:00:00Z", "pause_reason": c.text + "\n" + c.text},
		{"ca_cert": "-----BEGIN CERTIFICATE-----\n" + c.text + "\n-----END CERTIFICATE-----\n"},
	} {
		add(sent)
	}

	return all
}

// settingMistakes returns such requests for policies and the mount's configuration.
func (c canaries) settingMistakes(m e2etest.Mount) []mistake {
	policy := []string{
		"check_period", "check_schedule", "password_max_age", "expiry_warning", "failure_threshold", "login_failure_budget",
		"operator_login_budget", "operator_login_window", "hold_period", "password",
	}
	var all []mistake

	for _, shape := range c.shapes() {
		for _, name := range policy {
			sent := e2etest.Fields{name: shape}
			all = append(all,
				mistake{func() e2etest.Answer { return m.Write("policies/new", sent) }, http.StatusBadRequest},
				mistake{func() e2etest.Answer { return m.Write("policies/default", sent) }, http.StatusBadRequest},
				mistake{func() e2etest.Answer { return m.Patch("policies/default", sent) }, http.StatusBadRequest},
			)
		}

		for _, name := range []string{"max_concurrent_checks", "max_concurrent_checks_per_host", "disable_automated_sweep", "password"} {
			all = append(all, mistake{func() e2etest.Answer { return m.Write("config", e2etest.Fields{name: shape}) }, http.StatusBadRequest})
		}
	}

	// A single word is a valid host name and would be stored, so send only values that cannot be one.
	for _, hosts := range []any{
		"https://" + c.text, c.text + " " + c.text, c.text + "/", []any{[]any{c.text}}, map[string]any{"a": c.text}, c.number, map[string]any{c.name: "x"},
	} {
		all = append(all, mistake{func() e2etest.Answer { return m.Write("config", e2etest.Fields{"allowed_hosts": hosts}) }, http.StatusBadRequest})
	}

	for _, path := range []string{"policies/new", "policies/default", "config"} {
		all = append(all, mistake{func() e2etest.Answer { return m.Write(path, e2etest.Fields{c.name: c.text}) }, http.StatusBadRequest})
	}
	return all
}

// actionMistakes returns such requests for check/ and sweep, and for paths that accept no writes.
func (c canaries) actionMistakes(m e2etest.Mount) []mistake {
	var all []mistake
	for _, shape := range c.shapes() {
		for path, names := range map[string][]string{"check/gl": {"force", "least_privilege", "password"}, "sweep": {"dry_run", "wait", "password"}} {
			for _, name := range names {
				all = append(all, mistake{func() e2etest.Answer { return m.Write(path, e2etest.Fields{name: shape}) }, http.StatusBadRequest})
			}
		}
		for _, path := range []string{"creds/gl", "connector/gl", "status/gl", "report", "info"} {
			all = append(all, mistake{func() e2etest.Answer { return m.Write(path, e2etest.Fields{"password": shape}) }, anyRefusal})
		}
	}

	for _, path := range []string{"check/gl", "sweep"} {
		all = append(all, mistake{func() e2etest.Answer { return m.Write(path, e2etest.Fields{c.name: c.text}) }, http.StatusBadRequest})
	}

	for name, want := range map[string]int{"since": http.StatusBadRequest, "limit": http.StatusBadRequest, "after": http.StatusOK, "password": http.StatusOK} {
		for _, sent := range []string{c.query, c.query + "-x"} {
			all = append(all, mistake{func() e2etest.Answer { return m.ReadWith("report", map[string][]string{name: {sent}}) }, want})
		}
	}

	return append(all,
		mistake{func() e2etest.Answer { return m.Write("sweep", e2etest.Fields{"limit": c.text}) }, http.StatusBadRequest},
		mistake{func() e2etest.Answer { return m.Write("check/absent", e2etest.Fields{"password": c.text}) }, http.StatusBadRequest},
		mistake{func() e2etest.Answer { return m.Write("absent", e2etest.Fields{"password": c.text}) }, http.StatusNotFound},
	)
}
