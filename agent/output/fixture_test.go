package output_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/output"
)

// now returns the current time of every test.
func now() time.Time { return time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC) }

func at(d time.Duration) *time.Time {
	t := now().Add(d)
	return &t
}

// status parses a status in the engine's format. fields holds additional JSON members.
func status(t *testing.T, mount, name string, severity account.Severity, state account.State, fields string) estate.Status {
	t.Helper()
	raw := `{"state":"` + string(state) + `","severity":"` + string(severity) + `","reason":"why","message":"What to do about ` + name + `."`
	if fields != "" {
		raw += "," + fields
	}
	read, err := estate.ParseStatus(mount, name, []byte(raw+"}"))
	if err != nil {
		t.Fatal(err)
	}
	return read
}

// several returns n statuses with the same severity and state.
func several(t *testing.T, n int, severity account.Severity, state account.State) []estate.Status {
	t.Helper()
	var statuses []estate.Status
	for i := range n {
		statuses = append(statuses, status(t, "m", "u"+string(rune('a'+i/26))+string(rune('a'+i%26)), severity, state, `"days_until_expiry":9`))
	}
	return statuses
}

// render returns the output for e in the format f.
func render(t *testing.T, e output.StatusView, f output.Format, style output.Style) string {
	t.Helper()
	if e.Now.IsZero() {
		e.Now = now()
	}
	var text strings.Builder
	if err := e.Write(&text, f, style); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

// firstLine returns the two parts of the first line of the Nagios output: the summary and the performance data.
func firstLine(t *testing.T, e output.StatusView) (text, data string) {
	t.Helper()
	line, _, _ := strings.Cut(render(t, e, output.Nagios, output.Style{}), "\n")
	text, data, found := strings.Cut(line, " | ")
	if !found || strings.Count(line, "|") != 1 {
		t.Fatalf("not one bar in %q", line)
	}
	return text, data
}

// decodeJSON decodes a JSON object.
func decodeJSON(t *testing.T, text string) map[string]any {
	t.Helper()
	var read map[string]any
	if err := json.Unmarshal([]byte(text), &read); err != nil {
		t.Fatalf("%v in %s", err, text)
	}
	return read
}
