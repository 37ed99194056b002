//go:build sim

package notify_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

func (l *process) over() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.dead
}

// applyPhase sets the statuses for one phase of the scenario. It returns false after the last phase.
func applyPhase(from *source, phase int) bool {
	phases := []func(){
		func() { from.set(append(many(3, ok, 1), integration("x", ok, 1))...) },
		func() { from.set(append(many(3, unreachable, 2), integration("x", locked, 2))...) },
		func() { from.set(append(many(3, unreachable, 2), integration("x", rejected, 3))...) },
		func() {
			from.set(append(many(3, ok, 3), integration("x", rejected, 3), integration("y", limited, 4))...)
		},
		func() { from.set(append(many(12, locked, 4), integration("x", ok, 4))...) },
		func() { from.set(append(many(12, ok, 5), integration("z", locked, 9))...) },
	}

	if phase >= len(phases) {
		return false
	}
	phases[phase]()
	return true
}

// runWithCrashes runs the scenario, three minutes a phase, with a reliable and a flaky receiver. The first two processes each crash
// after the given number of steps. It returns the messages of each receiver and the number of crashes.
func runWithCrashes(t *testing.T, steps int) (got [2][]receiver.Message, killed int) {
	synctest.Test(t, func(t *testing.T) {
		disk, from := &fakeDisk{}, &source{}
		reliable, flaky := &fakeReceiver{began: time.Now()}, &fakeReceiver{began: time.Now()}
		flaky.answer = func(n int) error {
			if n%3 == 1 {
				return errNoAnswer
			}
			return nil
		}

		applyPhase(from, 0)
		var s *fixture
		var now *process
		begin := func() {
			now = &process{left: steps}
			if killed >= 2 {
				now.left = -1
			}
			disk.process, reliable.process, flaky.process = now, now, now
			s = run(t, disk, from, to("sure", reliable), to("flaky", flaky))
		}

		begin()
		for phase := 1; ; phase++ {
			for range 90 {
				advance(2 * time.Second)
				if now.over() {
					s.stop()
					killed++
					begin()
				}
			}

			if !applyPhase(from, phase) {
				break
			}
		}

		s.stop()
		got = [2][]receiver.Message{reliable.messages(), flaky.messages()}
	})

	return got, killed
}

// idsByContent counts the deliveries of each message ID, grouped by the message's content.
func idsByContent(messages []receiver.Message) map[string]map[string]int {
	all := map[string]map[string]int{}
	for _, m := range messages {
		says := fmt.Sprintf("%s %s %s (%d)", m.Kind, m.Title, m.Severity, m.MemberCount)
		if all[says] == nil {
			all[says] = map[string]int{}
		}
		all[says][m.ID]++
	}
	return all
}

func TestCrashLosesNoMessageAndRepeatsKeepTheirID(t *testing.T) {
	t.Parallel()
	whole, _ := runWithCrashes(t, -1)
	want := map[string]bool{}
	for says := range idsByContent(whole[0]) {
		want[says] = true
	}
	if len(want) < 8 {
		t.Fatalf("the story has only %d messages: %v", len(want), want)
	}

	repeats := 0
	for steps := 0; ; steps++ {
		got, killed := runWithCrashes(t, steps)
		for i, name := range []string{"sure", "flaky"} {
			told := map[string]bool{}
			for says, ids := range idsByContent(got[i]) {
				told[says] = true
				if len(ids) != 1 {
					t.Errorf("killed after %d steps: %s was told %q under %d ids: %v", steps, name, says, len(ids), ids)
				}
				for _, n := range ids {
					repeats += n - 1
				}
			}

			if diff := cmp.Diff(want, told); diff != "" {
				t.Errorf("killed after %d steps: what %s was told (-want +got):\n%s", steps, name, diff)
			}

			last := map[string]string{}
			for _, m := range got[i] {
				last[m.ProblemKey] = m.ID
			}

			for _, m := range whole[0] {
				if m.Kind == receiver.Trouble && m.Name == "z" && last[m.ProblemKey] != m.ID {
					t.Errorf("killed after %d steps: the last that %s heard of z is %s", steps, name, last[m.ProblemKey])
				}
			}
		}

		if t.Failed() {
			return
		}
		if killed == 0 {
			t.Logf("killed twice at each of %d instants: nothing lost, %d repeats with the same id", steps, repeats)
			return
		}
	}
}
