package fleet

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

func TestParseCutoff(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 11, 3, 14, 0, 0, 0, time.UTC)
	for text, want := range map[string]time.Time{
		"now": now, "2026-11-03T15:00+01:00": now, "2026-11-03T14:00:02.5Z": now.Add(2 * time.Second),
		"": {}, "2026-11-03": {}, "2026-11-03T13:00": {}, "2026-11-03T15:00Z": {},
	} {
		if got, err := ParseCutoff(text, now); !got.Equal(want) || (err != nil) != want.IsZero() {
			t.Errorf("ParseCutoff(%q) = %v, %v, want %v", text, got, err, want)
		}
	}
}

func TestOnlyNewEnginePasswordsCountAsRotations(t *testing.T) {
	t.Parallel()
	cutoff := time.Unix(100, 0)
	event := func(kind account.EventKind, second, version int64) estate.Event {
		return estate.Event{Kind: kind, Seq: second, Time: time.Unix(second, 0), CredentialVersion: version}
	}
	const rotation, write = account.EventRotation, account.EventWrite

	for name, test := range map[string]struct {
		events []estate.Event
		want   int
	}{
		"two rotations":                 {[]estate.Event{event(rotation, 101, 2), event(write, 102, 2), event(rotation, 103, 3)}, 2},
		"in the second of the cutoff":   {[]estate.Event{event(rotation, 100, 2)}, 0},
		"a failed rotation":             {[]estate.Event{event(rotation, 101, 1)}, 0},
		"served before, verified after": {[]estate.Event{event(rotation, 99, 2), event(rotation, 101, 2)}, 0},
		"overwritten by a person":       {[]estate.Event{event(rotation, 101, 2), event(write, 102, 3)}, 0},
	} {
		status := estate.Status{LastRotation: new(cutoff.Add(time.Minute))}
		if got := rotationsSince(status, append(test.events, event(write, 1, 1)), cutoff); got != test.want {
			t.Errorf("%s: %d rotations, want %d", name, got, test.want)
		}
	}
}

// A crash between the writes of the entry and of its record loses the event of a rotation.
func TestStoredPasswordsCountWithoutTheirEvents(t *testing.T) {
	t.Parallel()
	cutoff := time.Unix(100, 0)
	user := func(name, source string, second int64) account.UserAuditFacts {
		return account.UserAuditFacts{Username: name, SetSource: source, FirstStoredAt: time.Unix(second, 0)}
	}

	for name, test := range map[string]struct {
		current, standby account.UserAuditFacts
		want             int
	}{
		"one was rotated":       {user("A", account.DateFromEngine, 101), user("B", account.DateFromEngine, 99), 1},
		"both were rotated":     {user("A", account.DateFromEngine, 102), user("B", account.DateFromEngine, 101), 2},
		"a person stored one":   {user("A", "", 101), user("B", account.DateFromEngine, 101), 0},
		"rotated at the cutoff": {user("A", account.DateFromEngine, 100), user("B", account.DateFromEngine, 99), 0},
	} {
		status := estate.Status{Username: "A", Standby: &estate.Status{Username: "B"}, LastRotation: new(cutoff.Add(time.Minute))}
		status.Users = []account.UserAuditFacts{test.current, test.standby}
		if got := rotationsSince(status, nil, cutoff); got != test.want {
			t.Errorf("%s: got %d rotations, want %d", name, got, test.want)
		}
	}
}
