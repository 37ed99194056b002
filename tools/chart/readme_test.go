package chart_test

import (
	"regexp"
	"strings"
	"testing"
)

var (
	hereDocument = regexp.MustCompile(`(?s)cat > "\$\{MOUNT:\?\}-([^\n]+)" <<END\n(.*?)\nEND\n`)
	valuesToAdd  = regexp.MustCompile("(?s)add these lines to your values.*?```yaml\n(.*?)```")
)

// The chart accepts the values that deploy/README.md and docs/monitoring.md tell operators to copy.
func TestReadmeConfigurationsAreValid(t *testing.T) {
	page := read(t, deploy+"/README.md")
	files := map[string]string{}
	for _, match := range hereDocument.FindAllStringSubmatch(page, -1) {
		files[match[1]] = strings.ReplaceAll(match[2], "$MOUNT", "erp-test")
	}

	if notifying := agentConfig(t, files["agent-values.yaml"]); notifying["heartbeat_url_file"] == nil || notifying["receivers"] == nil {
		t.Error("the values of the page give no heartbeat or no receiver")
	}

	added := valuesToAdd.FindStringSubmatch(read(t, deploy+"/../docs/monitoring.md"))
	if files["agent-values.yaml"] == "" || added == nil {
		t.Fatal("no values for the chart")
	}

	manifests := rendered(t, files["agent-values.yaml"]+"\n"+added[1])
	for _, name := range []string{"deployment.yaml", "servicemonitor.yaml", "prometheusrule.yaml", "dashboard.yaml"} {
		if manifests[name] == "" {
			t.Errorf("the values of the page give no %s", name)
		}
	}
}
