package main

import (
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/output"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// answer runs a command line on a terminal. When the command asks, answer calls meanwhile, and then enters the word.
func (m *watchedMount) answer(t *testing.T, line, word string, meanwhile func()) (question string, code int) {
	keyboard, screen := terminal(t, 80)
	defer screen.Close()
	m.onStderr = func(text string) {
		if strings.HasSuffix(text, "to confirm: ") {
			question = text
			meanwhile()
			_, err := keyboard.WriteString(word + "\n")
			mounttest.Must(t, err)
		}
	}

	_, code = m.run(t, screen, line)
	return question, code
}

func TestQuestionsNameMountAndPod(t *testing.T) {
	t.Parallel()
	m := newWatchedMount(t)
	m.Put("config", map[string]any{"allowed_hosts": "localhost,127.0.0.1"})
	m.Put("moves/prod", map[string]any{"server_url": m.Sim.URL(), "new_server_url": mounttest.Alias(m.Sim.URL())})
	want := "pod " + oracle.Host(m.Sim.URL()) + " in the mount oracle-financials"

	for _, line := range []string{
		"rotate gl", "rotate g*", "replace gl --before now", "recover --all --before now", "retire gl", "retire gl --force", "move prod",
	} {
		question, _ := m.answer(t, line, "no", func() {})

		if !strings.Contains(question, want) || len(m.writes) > 0 {
			t.Errorf("%s: got the question %q and the writes %v, want %q and no write", line, question, m.writes, want)
		}
		if warns, forced := strings.Contains(question, "Vault cannot see"), strings.HasSuffix(line, "--force"); warns != forced {
			t.Errorf("%s: the question %q warns of a hidden copy: %t, want %t", line, question, warns, forced)
		}
	}
}

func TestTimeLimitStartsAfterAnswer(t *testing.T) {
	t.Parallel()
	const limit = 3 * time.Second
	for line, path := range map[string]string{"rotate gl": "rotate/gl", "retire gl": "retire/gl"} {
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			m := newWatchedMount(t)

			m.answer(t, line+" --timeout "+limit.String(), "yes", func() { time.Sleep(limit) })

			if !slices.Contains(m.writes, path) {
				t.Errorf("got the writes %v, want one to %s", m.writes, path)
			}
		})
	}
}

func TestQuestionForPairNamesThePasswordThatEnds(t *testing.T) {
	t.Parallel()
	m := &watchedMount{Mount: mounttest.NewRotatingMount(t, mounttest.AsPair, oraclesim.Switches{})}
	m.Patch("integrations/gl", map[string]any{"auto_rotate": false})

	// Somebody else rotates while the question is open, so a yes would end the other user's password.
	question, code := m.answer(t, "rotate gl", "yes", func() { m.Put("rotate/gl", map[string]any{"force": true}) })

	if want := "The password of " + mounttest.StandbyUser + " ends"; !strings.Contains(question, want) {
		t.Errorf("question = %q, want %q in it", question, want)
	}
	if code != output.ExitUnknown || len(m.writes) > 0 {
		t.Errorf("got exit code %d and the writes %v, want 3 and no write", code, m.writes)
	}
}
