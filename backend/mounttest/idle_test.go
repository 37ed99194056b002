//go:build sim

package mounttest_test

import (
	"slices"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// rounds returns the instants of the rounds of lookups in a wait and the ten minutes after it, counted from its start.
func rounds(t *testing.T, wait func(*mounttest.Mount)) (instants []time.Duration) {
	t.Helper()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Put("config", mounttest.DefaultPace.Config())
		m.Put("directories/d", m.DomainFields(nil))
		m.Patch("integrations/gl", map[string]any{"directory": "d"})
		m.Advance(77 * time.Second)

		start := time.Now()
		m.Client.Before(func(*mounttest.Call) {
			instants = append(instants, time.Since(start).Truncate(time.Second))
		}, mounttest.CallSearch)
		wait(m)
		m.Advance(10 * time.Minute)
	})
	return slices.Compact(instants)
}

const longWait = 3*time.Hour + 17*time.Second

func TestIdleLeavesOutOnlyRoundsInTheMiddle(t *testing.T) {
	t.Setenv("FULL_PACE", "")
	all := rounds(t, func(m *mounttest.Mount) { m.Advance(longWait) })

	fewer := rounds(t, func(m *mounttest.Mount) { m.Idle(longWait) })

	if len(fewer) < 20 || len(fewer) > 30 {
		t.Fatalf("got %d of %d rounds, want 20 to 30", len(fewer), len(all))
	}
	if got, want := fewer[:10], all[:10]; !slices.Equal(got, want) {
		t.Errorf("the first rounds are at %v, want %v", got, want)
	}
	if got, want := fewer[len(fewer)-10:], all[len(all)-10:]; !slices.Equal(got, want) {
		t.Errorf("the rounds after the wait are at %v, want %v", got, want)
	}
}

func TestIdleKeepsDefaultPace(t *testing.T) {
	for name, tt := range map[string]struct {
		wait     time.Duration
		fullPace string
		fault    bool
	}{
		"short wait": {wait: 30 * time.Minute},
		"FULL_PACE":  {wait: time.Hour, fullPace: "1"},
		"fault":      {wait: time.Hour, fault: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("FULL_PACE", tt.fullPace)

			got := rounds(t, func(m *mounttest.Mount) {
				if tt.fault {
					mounttest.Must(m.T, m.Sim.Pod().Inject(mounttest.Unavailable))
				}
				m.Idle(tt.wait)
			})

			if want := int(tt.wait.Minutes()) + 10; len(got) != want {
				t.Errorf("got %d rounds, want %d", len(got), want)
			}
		})
	}
}
