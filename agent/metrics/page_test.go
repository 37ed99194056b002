package metrics_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"vault-plugin-secrets-oracle-financials/agent/metrics"
)

// People write alerts by the page, so it has a row for each metric, with its labels, and for no other.
func TestThePageHasEveryMetric(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/agent.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n## Metrics\n")
	section, _, _ = strings.Cut(section, "\n## ")
	rows := strings.Count(section, "\n| `")
	described := make(chan *prometheus.Desc, 100)
	metrics.New(&source{}, build).Describe(described)
	metrics.NewProxyRequests().Describe(described)
	metrics.NewProxyGauges(nil).Describe(described)
	close(described)
	parts := regexp.MustCompile(`fqName: "oracle_financials_(\w+)".*variableLabels: \{([^}]*)\}`)
	for desc := range described {
		rows--
		found := parts.FindStringSubmatch(desc.String())
		labels := ""
		if found[2] != "" {
			labels = "`" + strings.ReplaceAll(found[2], ",", "`, `") + "` "
		}
		if row := "\n| `" + found[1] + "` | " + labels + "|"; !strings.Contains(section, row) {
			t.Errorf("docs/agent.md has no row %s", strings.TrimSpace(row))
		}
	}
	if rows != 0 {
		t.Errorf("docs/agent.md has %d rows too many", rows)
	}
}
