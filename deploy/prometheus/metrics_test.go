package prometheus_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	client "github.com/prometheus/client_golang/prometheus"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/metrics"
)

// contract lists the metrics that the agent must export, with their labels.
var contract = map[string][]string{
	"oracle_financials_credential_state":                                  {"mount", "name", "state"},
	"oracle_financials_credential_reason":                                 {"mount", "name", "reason"},
	"oracle_financials_credential_severity":                               {"mount", "name", "severity"},
	"oracle_financials_signer_severity":                                   {"mount", "signer", "severity"},
	"oracle_financials_directory_state":                                   {"mount", "directory", "state"},
	"oracle_financials_credential_password_expiry_timestamp_seconds":      {"mount", "name"},
	"oracle_financials_credential_password_expiry_unknown":                {"mount", "name"},
	"oracle_financials_credential_client_secret_expiry_timestamp_seconds": {"mount", "name"},
	"oracle_financials_credential_last_check_timestamp_seconds":           {"mount", "name"},
	"oracle_financials_credential_last_success_timestamp_seconds":         {"mount", "name"},
	"oracle_financials_credential_next_check_timestamp_seconds":           {"mount", "name"},
	"oracle_financials_credential_last_rotation_timestamp_seconds":        {"mount", "name"},
	"oracle_financials_credential_rotation_due_timestamp_seconds":         {"mount", "name"},
	"oracle_financials_credential_rotation_failed":                        {"mount", "name"},
	"oracle_financials_credential_max_age_unenforced":                     {"mount", "name"},
	"oracle_financials_credential_planned_change_since_timestamp_seconds": {"mount", "name"},
	"oracle_financials_credential_directory_expiring":                     {"mount", "name"},
	"oracle_financials_directory_password_expiry_timestamp_seconds":       {"mount", "directory"},
	"oracle_financials_credential_held":                                   {"mount", "name"},
	"oracle_financials_credential_module_accessible":                      {"mount", "name", "module"},
	"oracle_financials_credentials":                                       {"mount", "access"},
	"oracle_financials_password_end_timestamp_seconds":                    {"mount"},
	"oracle_financials_credential_watched":                                {"mount", "name", "directory"},
	"oracle_financials_credential_needs_password":                         {"mount", "name"},
	"oracle_financials_credential_password_last_read_timestamp_seconds":   {"mount", "name"},
	"oracle_financials_signer_state":                                      {"mount", "signer", "state"},
	"oracle_financials_signer_certificate_expiry_timestamp_seconds":       {"mount", "signer"},
	"oracle_financials_signer_certificate_due_timestamp_seconds":          {"mount", "signer"},
	"oracle_financials_proxy_waiting_requests":                            {"mount", "name"},
	"oracle_financials_proxy_held_paths":                                  {"mount", "name"},
	"oracle_financials_proxy_requests_total":                              {"mount", "name", "result"},
	"oracle_financials_sweep_lag_seconds":                                 {"mount"},
	"oracle_financials_source_up":                                         {"mount"},
	"oracle_financials_notifications_total":                               {"receiver", "result"},
	"oracle_financials_notifications_pending":                             {"receiver"},
	"oracle_financials_notifications_pending_since_timestamp_seconds":     {"receiver"},
	"oracle_financials_notifications_stored":                              nil,
	"oracle_financials_vault_token_expiry_timestamp_seconds":              nil,
	"oracle_financials_config_last_reload_successful":                     nil,
	"oracle_financials_build_info":                                        nil,
}

var (
	metric  = regexp.MustCompile(`(oracle_financials_\w+)(?:\{([^}]*)\})?`)
	matcher = regexp.MustCompile(`(\w+)\s*(?:=~|!~|!=|=)\s*"([^"]*)"`)
)

// contractMetrics returns the metrics in a query, and checks that they and their labels are in the contract.
func contractMetrics(t *testing.T, where, query string) []string {
	t.Helper()
	var named []string
	for _, found := range metric.FindAllStringSubmatch(query, -1) {
		labels, known := contract[found[1]]
		if !known {
			t.Errorf("%s names the metric %s, which the agent does not promise", where, found[1])
			continue
		}

		named = append(named, found[1])
		for _, m := range matcher.FindAllStringSubmatch(found[2], -1) {
			if !slices.Contains(labels, m[1]) {
				t.Errorf("%s asks %s for its label %s, which it does not have", where, found[1], m[1])
			}
		}
	}

	return named
}

// wantKnownValues checks that the states and reasons in a query exist.
func wantKnownValues(t *testing.T, query string) {
	t.Helper()
	for _, found := range metric.FindAllStringSubmatch(query, -1) {
		known := map[string][]string{"state": texts(account.States()), "reason": texts(account.Reasons())}
		if found[1] == "oracle_financials_directory_state" {
			known["state"] = texts(estate.DirectoryStates())
		}
		if found[1] == "oracle_financials_signer_state" {
			known["state"] = texts(account.SignerStates())
		}

		for _, m := range matcher.FindAllStringSubmatch(found[2], -1) {
			for value := range strings.SplitSeq(m[2], "|") {
				if list, closed := known[m[1]]; closed && !slices.Contains(list, value) {
					t.Errorf("%s names the %s %q, which there is not", query, m[1], value)
				}
			}
		}
	}
}

func texts[T ~string](list []T) []string {
	var all []string
	for _, one := range list {
		all = append(all, string(one))
	}
	return all
}

// The agent describes exactly the metrics of the contract, so that no alert or panel depends on a missing one.
func TestAgentMetricsMatchContract(t *testing.T) {
	t.Parallel()
	described := make(chan *client.Desc)
	go func() {
		defer close(described)
		metrics.New(nil, metrics.BuildInfo{}).Describe(described)
		metrics.NewProxyRequests().Describe(described)
		metrics.NewProxyGauges(nil).Describe(described)
	}()

	fact := regexp.MustCompile(`fqName: "(\w+)".*variableLabels: \{([^}]*)\}`)
	seen := map[string]bool{}
	for d := range described {
		found := fact.FindStringSubmatch(d.String())
		if found == nil {
			t.Fatalf("%s cannot be read", d)
		}

		labels, promised := contract[found[1]]
		if !promised {
			t.Errorf("the agent describes %s, which is not in the contract", found[1])
		}

		seen[found[1]] = true
		if got := strings.Join(labels, ","); got != found[2] && found[1] != "oracle_financials_build_info" {
			t.Errorf("%s has the labels %s, want %s", found[1], found[2], got)
		}
	}

	for name := range contract {
		if !seen[name] {
			t.Errorf("the agent does not describe %s", name)
		}
	}
}

func TestAlertsUseOnlyContractMetrics(t *testing.T) {
	t.Parallel()
	for _, r := range alerts(t) {
		name := r.Alert
		if len(contractMetrics(t, name, r.Expr)) == 0 && name != watchdog {
			t.Errorf("%s rests on no metric of ours", name)
		}
		wantKnownValues(t, r.Expr)
	}
}
