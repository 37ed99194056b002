package config_test

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

// Each file has the maximum size and a structure that slows YAML parsers down. None takes more than about a second; the limit allows
// for slow machines.
func TestPathologicalFilesParseQuickly(t *testing.T) {
	t.Parallel()
	fill := func(head, body string) string {
		return head + strings.Repeat(body, (config.MaxSize-len(head))/len(body))
	}

	for name, text := range map[string]string{
		"open lists":         fill("", "["),
		"open mappings":      fill("", "{a: "),
		"lists in lists":     fill("", "- "),
		"complex keys":       fill("", "? "),
		"mounts":             fill("mounts: [", "1,"),
		"the same mount":     fill("mounts:\n", "- a\n"),
		"the same key":       fill("", "a: 1\n"),
		"unknown keys":       fill("", "abcdefghijklmnopqrstuvwxyz: 1\n"),
		"receivers":          fill("receivers:\n", "- {}\n"),
		"receivers in a row": fill("receivers: [", "{},"),
		"quiet hours":        fill("receivers:\n- quiet_hours:\n", "  - {days: [mon]}\n"),
		"aliases":            fill("a: &a [x]\nb: [", "*a,"),
		"billion laughs":     "a: &a [x,x]\nb: &b [*a,*a]\nc: &c [*b,*b]\n" + fill("mounts: [", "*c,"),
		"documents":          fill("", "---\n"),
		"quotes":             fill("listen: ", "''"),
		"spaces":             fill("listen: a", " "),
		"lines":              fill("listen: a", "\n"),
		"comments":           fill("", "#\n"),
		"a long word":        fill("listen: ", "a"),
		"a long number":      fill("interval: ", "1"),
		"a long duration":    fill("interval: ", "1s"),
		"a long path":        fill("mounts: [", "a/"),
	} {
		t.Run(name, func(t *testing.T) {
			began := time.Now()
			_, err := config.Parse("agent.yaml", []byte(text), noEnvironment)

			if took := time.Since(began); took > 30*time.Second {
				t.Errorf("took %v", took)
			} else {
				t.Log(took)
			}
			if lines := strings.Count(errorText(err), "\n") + 1; lines > 5000 || strings.Contains(name, "key") && lines > 200 {
				t.Errorf("says %d lines", lines)
			}
		})
	}
}

func TestListLengthIsLimited(t *testing.T) {
	t.Parallel()
	const want = "has more than 1000 entries: remove some"
	_, err := config.Parse("agent.yaml", []byte("mounts: ["+strings.Repeat("a,", 1001)+"]\n"), noEnvironment)
	if errorText(err) != "agent.yaml:1: mounts: "+want {
		t.Errorf("got %.200s", errorText(err))
	}
	_, err = config.Load("", noEnvironment, flagFor("mounts", strings.Repeat("a,", 1000)+"a"))
	if errorText(err) != "--mounts: mounts: "+want {
		t.Errorf("got %.200s", errorText(err))
	}
}
