package notify_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
)

// restored makes a status that of a snapshot from an hour before the problem.
func restored(s *estate.Status) {
	s.StateSince = new(start.Add(-day))
	s.LastCheck = new(start.Add(-time.Hour))
}

func TestRestoredStatusEndsNoProblem(t *testing.T) {
	t.Parallel()
	checked := func(s *estate.Status) { s.LastCheck = new(start.Add(time.Hour)) }
	for _, problem := range []account.State{locked, rejected, unreachable} {
		for _, before := range []account.State{ok, limited} {
			for _, n := range []int{1, 12} {
				expect := newRestartingPlanner(t, onlyCritical())
				critical := func(s *estate.Status) { s.Severity = account.SeverityCritical }
				expect(1, 0, many(n, problem, 5, critical)...)
				expect(0, time.Minute, many(n, before, 1, restored)...)
				expect(0, 30*time.Minute, many(n, before, 1, restored)...)
				expect(0, 31*time.Minute, many(n, problem, 2, critical)...)
				expect(0, 32*time.Minute, many(n, before, 1, restored)...)
				if end := expect(1, time.Hour, many(n, before, 1, restored, checked)...)[0]; end.CloseReason != "" {
					t.Errorf("%d %s, restored as %s: got %+v", n, problem, before, end)
				}
			}
		}
	}
}

func TestRestoredWarningDoesNotReplaceALock(t *testing.T) {
	t.Parallel()
	expect := newRestartingPlanner(t, defaultReceiver())
	expect(1, 0, integration("gl", locked, 5))
	expect(0, time.Minute, integration("gl", limited, 1, restored))
}

func TestChangeInVaultEndsItsProblemWithoutACheck(t *testing.T) {
	t.Parallel()
	expect := newRestartingPlanner(t, defaultReceiver())
	expect(1, 0, integration("gl", unreachable, 2, warnsOf(account.ReasonHostNotAllowed)))
	expect(1, time.Minute, integration("gl", ok, 1, restored))
}

func TestRestoredDirectoryOrSignerEndsNoProblem(t *testing.T) {
	t.Parallel()
	var sentLog notify.SentLog
	for i, step := range []struct {
		directory account.DirectoryState
		signer    account.SignerState
		answered  time.Duration
		messages  int
	}{
		{account.DirectoryRejected, account.SignerRefused, -time.Hour, 2},
		{account.DirectoryOK, account.SignerOK, -time.Hour, 0},
		{account.DirectoryOK, account.SignerOK, 2 * time.Hour, 2},
	} {
		now, answered := start.Add(time.Duration(i)*time.Hour), new(start.Add(step.answered))
		s := snapshotOf()
		s.Mounts[0].Directories = []estate.Directory{{Mount: "m", Name: "idm", State: step.directory, LastSuccess: answered}}
		s.Mounts[0].Signers = []estate.Signer{{Mount: "m", Name: "fin", State: step.signer, LastSuccess: answered}}

		sent, next := notify.NextMessages(sentLog, findingsOf(s, nil, now), defaultReceiver(), now)
		if len(sent) != step.messages {
			t.Errorf("step %d: got %+v", i, sent)
		}
		sentLog = next
	}
}
