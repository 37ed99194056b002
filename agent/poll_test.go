package agent_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

func TestPollRequestsSweepOnlyForDueWork(t *testing.T) {
	t.Parallel()
	type outcome struct{ Reads, Sweeps, Lag int }
	late := estate.Sweep{DueCount: 1, LagSeconds: 3600}
	for name, tc := range map[string]struct {
		backlog estate.Sweep
		stuck   bool
		sweep   error
		want    outcome
	}{
		"idle":                   {want: outcome{Reads: 1}},
		"due":                    {backlog: estate.Sweep{DueCount: 1, LagSeconds: 20}, want: outcome{Reads: 1, Sweeps: 1, Lag: 20}},
		"late until the sweep":   {backlog: late, want: outcome{Reads: 2, Sweeps: 1}},
		"late despite the sweep": {backlog: late, stuck: true, want: outcome{Reads: 2, Sweeps: 1, Lag: 3600}},
		"late without a sweep":   {backlog: late, sweep: errSealed, want: outcome{Reads: 1, Sweeps: 1, Lag: 3600}},
	} {
		synctest.Test(t, func(t *testing.T) {
			m := newMount("a")
			m.backlog = tc.backlog
			m.stuck = tc.stuck
			m.sweep = tc.sweep

			s := run(t, map[string]*mount{"m": m})
			s.stop()

			got := outcome{Reads: len(m.requests), Sweeps: len(m.sweeps), Lag: s.mount(t, "m").Sweep.LagSeconds}
			if got != tc.want {
				t.Errorf("%s: got %+v, want %+v", name, got, tc.want)
			}
		})
	}
}

func TestIdlePollDoesNotLogThatSweepsWorkAgain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newMount("a")
		m.sweep = &engine.Fault{Kind: engine.Denied, Text: "Vault denies it."}
		s := run(t, map[string]*mount{"m": m})
		defer s.stop()
		s.log.take(t)

		var shown []string
		for _, due := range []int{1, 0, 1, 0} {
			s.vault.change(func() { m.backlog.DueCount = due })
			s.advance(2 * time.Minute)
			shown = append(shown, s.mount(t, "m").SweepStartFault)
		}

		if diff := cmp.Diff([]string{"warn: sweep cannot be started"}, s.log.take(t)); diff != "" {
			t.Errorf("log (-want +got):\n%s", diff)
		}
		if diff := cmp.Diff([]string{"Vault denies it.", "", "Vault denies it.", ""}, shown); diff != "" {
			t.Errorf("errors shown (-want +got):\n%s", diff)
		}
	})
}
