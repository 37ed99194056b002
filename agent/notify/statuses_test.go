package notify_test

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/estate/estatetest"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// start is a Monday, at noon in Berlin.
var start = time.Date(2026, 3, 2, 11, 0, 0, 0, time.UTC)

const day = 24 * time.Hour

// pod is the default server of an integration.
const pod = "https://pod.example.com"

var reminderTime = regexp.MustCompile(`/r[0-9]+$`)

// short removes the pod and the incident's start time from a message ID, which are the same in most tests, and writes a reminder's time as a date.
func short(id string) string {
	id = strings.TrimPrefix(id, "pod.example.com/")
	id = reminderTime.ReplaceAllStringFunc(id, func(suffix string) string {
		seconds, _ := strconv.ParseInt(suffix[2:], 10, 64)
		return time.Unix(seconds, 0).UTC().Format("/r01-02")
	})
	return strings.ReplaceAll(id, fmt.Sprintf("/%d", start.Add(-time.Minute).Unix()), "")
}

var titlePlace = regexp.MustCompile(`^m/| on [a-z]+\.example\.com$`)

// shortTitle removes the mount and the server from a title, which titles_test.go checks.
func shortTitle(title string) string { return titlePlace.ReplaceAllString(title, "") }

// integration returns a status in the given state, with the reason and severity that the engine would report.
func integration(name string, state account.State, seq int64, change ...func(*estate.Status)) estate.Status {
	reasons := map[account.State]account.Reason{
		account.StateOK: account.ReasonLoggedIn, account.StateLocked: account.ReasonLocked, account.StateRejected: account.ReasonLoginRefused,
		account.StateExpired: account.ReasonExpired, account.StateUnreachable: account.ReasonTimeout, account.StateExpiring: account.ReasonExpiring,
		account.StateLimited: account.ReasonModuleForbidden, account.StateUnchecked: account.ReasonNeverChecked, account.StatePaused: account.ReasonPaused,
	}

	severities := map[account.State]account.Severity{
		account.StateOK: account.SeverityOK, account.StatePaused: account.SeverityOK, account.StateUnchecked: account.SeverityUnknown,
		account.StateUnreachable: account.SeverityWarning, account.StateExpiring: account.SeverityWarning, account.StateLimited: account.SeverityWarning,
		account.StateLocked: account.SeverityCritical, account.StateRejected: account.SeverityCritical, account.StateExpired: account.SeverityCritical,
	}

	since := start.Add(-time.Minute)
	status := estate.Status{
		Mount: "m", Name: name, State: state, Severity: severities[state], Reason: reasons[state], LastEventSeq: seq, StateSince: &since,
		Message: "What to do about " + name + ".", ServerURL: pod,
	}
	for _, c := range change {
		c(&status)
	}
	return status
}

func expires(at time.Time) func(*estate.Status) { return func(s *estate.Status) { s.Expiry = &at } }
func on(server string) func(*estate.Status)     { return func(s *estate.Status) { s.ServerURL = server } }

// many returns n integrations in the same state.
func many(n int, state account.State, seq int64, change ...func(*estate.Status)) []estate.Status {
	var all []estate.Status
	for i := range n {
		all = append(all, integration(fmt.Sprintf("i%03d", i), state, seq, change...))
	}
	return all
}

// snapshotOf returns a snapshot of one readable mount. Without statuses, the mount keeps a healthy integration, so that it is not empty.
func snapshotOf(statuses ...estate.Status) estate.Snapshot {
	if len(statuses) == 0 {
		statuses = []estate.Status{integration("other", account.StateOK, 1)}
	}
	return estate.Snapshot{Mounts: []estate.Mount{{Path: "m", Revision: "r", Up: true, Statuses: statuses}}}
}

// defaultReceiver returns settings that send warnings and above, daily reminders and resolutions.
func defaultReceiver() config.Receiver {
	return config.Receiver{Name: "a", MinSeverity: account.SeverityWarning, RepeatInterval: day, SendResolved: true}
}

// A step is a snapshot at a time, and the messages expected then, each as "kind id".
type step struct {
	at   time.Duration // after start
	now  estate.Snapshot
	says []string
}

// runSteps checks the messages of each step. It returns all messages and the final sent log.
func runSteps(t *testing.T, to config.Receiver, steps []step) (all []receiver.Message, told notify.SentLog) {
	t.Helper()
	down := notify.MountDownTimes{}
	for _, s := range steps {
		now := start.Add(s.at)
		down = down.After(s.now, now)
		var messages []receiver.Message
		messages, told = notify.NextMessages(told, findingsOf(s.now, down, now), to, now)
		says := []string{}
		for _, m := range messages {
			says = append(says, string(m.Kind)+" "+short(m.ID))
		}

		if s.says == nil {
			s.says = []string{}
		}
		if diff := cmp.Diff(s.says, says); diff != "" {
			t.Errorf("after %s (-want +got):\n%s", s.at, diff)
		}
		all = append(all, messages...)
	}

	return all, told
}

// findingsOf is like notify.FindingsOf, but first lets the engine's rules judge the snapshot's directories and signers.
func findingsOf(snapshot estate.Snapshot, down notify.MountDownTimes, now time.Time) notify.Findings {
	return notify.FindingsOf(estatetest.JudgedSnapshot(snapshot, now), down, now)
}
