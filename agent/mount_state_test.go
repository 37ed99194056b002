package agent_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

func TestPollLogsOnlyChanges(t *testing.T) {
	t.Parallel()
	never := estate.Mount{Path: "m", ReadFault: "the mount has not been read yet"}
	read := estate.Mount{Path: "m", Revision: "p-1", Version: "v1", Up: true}
	page := []estate.ReportPage{{Revision: "p-2", EngineVersion: "v1"}}
	newer := []estate.ReportPage{{Revision: "q-2", Full: true, EngineVersion: "v2"}}
	denied := &engine.Fault{Kind: engine.Denied, Text: "Vault denies it."}

	unreachable := func(text string) error { return &engine.Fault{Kind: engine.Unreachable, Text: text} }
	reset := agent.NewMountState(read.WithReadFault("read tcp 10.0.0.1:41002: connection reset"), engine.Unreachable, "")
	for name, row := range map[string]struct {
		before agent.MountState
		pages  []estate.ReportPage
		fault  error
		sweep  error
		lines  []string
	}{
		"the first report":                   {agent.NewMountState(never, "", ""), page, nil, nil, []string{"info: first report read"}},
		"the first report after trouble":     {agent.NewMountState(never, engine.Sealed, ""), page, nil, nil, []string{"info: first report read"}},
		"one more report":                    {agent.NewMountState(read, "", ""), page, nil, nil, nil},
		"the first trouble":                  {agent.NewMountState(never, "", ""), nil, errSealed, nil, []string{"error: mount cannot be read"}},
		"trouble after a report":             {agent.NewMountState(read, "", ""), nil, errSealed, nil, []string{"error: mount cannot be read"}},
		"the same trouble":                   {agent.NewMountState(read.WithReadFault(errSealed.Error()), engine.Sealed, ""), nil, errSealed, nil, nil},
		"the same trouble from another port": {reset, nil, unreachable("read tcp 10.0.0.1:50377: connection reset"), nil, nil},
		"another cause of the same kind":     {reset, nil, unreachable("x509: unknown authority"), nil, []string{"error: mount cannot be read"}},
		"other trouble":                      {agent.NewMountState(read, engine.Unreachable, ""), nil, errSealed, nil, []string{"error: mount cannot be read"}},
		"no more trouble":                    {agent.NewMountState(read, engine.Sealed, ""), page, nil, nil, []string{"info: mount can be read again"}},
		"a new version":                      {agent.NewMountState(read, "", ""), newer, nil, nil, []string{"info: engine version changed"}},
		"a new version after trouble": {
			agent.NewMountState(read, engine.Sealed, ""), newer, nil, nil,
			[]string{"info: mount can be read again", "info: engine version changed"},
		},
		"no sweep":                         {agent.NewMountState(read, "", ""), page, nil, denied, []string{"warn: sweep cannot be started"}},
		"still no sweep":                   {agent.NewMountState(read, "", engine.Denied), page, nil, denied, nil},
		"a sweep again":                    {agent.NewMountState(read, "", engine.Denied), page, nil, nil, []string{"info: sweeps can be started again"}},
		"an error keeps the sweep's state": {agent.NewMountState(read, "", engine.Denied), nil, errSealed, nil, []string{"error: mount cannot be read"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			after, lines := agent.ApplyPoll(row.before, row.pages, row.fault, row.sweep, noon)
			if diff := cmp.Diff(row.lines, lines); diff != "" {
				t.Errorf("lines (-want +got):\n%s", diff)
			}
			if _, again := agent.ApplyPoll(after, []estate.ReportPage{{Revision: "q-2", EngineVersion: after.Mount().Version}},
				nil, row.sweep, noon); row.fault == nil && len(again) > 0 {
				t.Errorf("the same once more is said again: %q", again)
			}
		})
	}
}

func TestFailedPollShowsItsError(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		fault error
		text  string
		same  engine.FaultKind // the kind that the error counts as
	}{
		"an error in the engine":  {errSealed, "Vault is sealed: unseal it.", engine.Sealed},
		"a wrapped error":         {fmt.Errorf("page 2: %w", errSealed), "Vault is sealed: unseal it.", engine.Sealed},
		"something else":          {errors.New("EOF"), "EOF", engine.Broken},
		"a timeout":               {context.DeadlineExceeded, "context deadline exceeded", engine.Unreachable},
		"a canceled request":      {fmt.Errorf("get: %w", context.Canceled), "get: context canceled", engine.Unreachable},
		"a page that was refused": {&engine.Fault{Kind: engine.Refused, Text: "No such revision."}, "No such revision.", engine.Refused},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			read := estate.Mount{Revision: "p-1", Up: true}

			after, _ := agent.ApplyPoll(agent.NewMountState(read, "", ""), nil, row.fault, nil, noon)
			if got := after.Mount(); got.Up || got.ReadFault != row.text {
				t.Errorf("got %+v", got)
			}

			if _, lines := agent.ApplyPoll(agent.NewMountState(read.WithReadFault(row.text), row.same, ""), nil, row.fault, nil, noon); len(lines) > 0 {
				t.Errorf("it is of another kind than %s: %q", row.same, lines)
			}
		})
	}
}

func TestFormatCountsListsWorstStateFirst(t *testing.T) {
	t.Parallel()
	for want, counts := range map[string]map[account.State]int{
		"":                          nil,
		"ok=3":                      {account.StateOK: 3, account.StateLocked: 0},
		"locked=2 expiring=1 ok=30": {account.StateOK: 30, account.StateExpiring: 1, account.StateLocked: 2},
		"ok=1 asleep=4 moved=2":     {"moved": 2, account.StateOK: 1, "asleep": 4},
	} {
		if got := agent.FormatCounts(counts); got != want {
			t.Errorf("%v: got %q, want %q", counts, got, want)
		}
	}
}
