package notify_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// An office is a notifier that is not running, with the receiver "admins" for everything, and some others.
type office struct {
	*notify.Notifier

	snapshot estate.Snapshot
	log      bytes.Buffer
}

func newOffice(t *testing.T, others ...config.Receiver) *office {
	t.Helper()
	return newOfficeOn(t, notify.NopDisk{}, others...)
}

func newOfficeOn(t *testing.T, disk notify.Disk, others ...config.Receiver) *office {
	t.Helper()
	o := &office{}
	notifier, err := notify.New(notify.Options{
		Source: func() estate.Snapshot { return o.snapshot },
		Disk:   disk,
		Log:    hclog.New(&hclog.LoggerOptions{Output: &o.log}),
	}, nil)
	if err != nil {
		t.Fatal(err)
	}

	o.Notifier = notifier
	o.reload(others...)
	return o
}

func (o *office) reload(others ...config.Receiver) {
	all := []notify.Destination{{Settings: matching("admins", config.Match{}), Receiver: &fakeRefresher{}}}
	for _, settings := range others {
		all = append(all, notify.Destination{Settings: settings, Receiver: &fakeRefresher{}})
	}
	o.SetReceivers(all)
}

// see looks at a mount with the statuses, at the given time after start.
func (o *office) see(after time.Duration, statuses ...estate.Status) {
	o.snapshot = snapshotOf(slices.Clone(statuses)...)
	o.QueueNewMessages(start.Add(after))
}

func matching(name string, match config.Match) config.Receiver {
	settings := defaultReceiver()
	settings.Name = name
	settings.Match = match
	return settings
}

// team returns a receiver for the integrations of the owner with its name.
func team(name string) config.Receiver { return matching(name, config.Match{Owners: []string{name}}) }

func ofTeam(owner string) func(*estate.Status) { return func(s *estate.Status) { s.Owner = owner } }

// namesIn returns the integrations, directories and signers that the messages are about, sorted.
func namesIn(messages ...receiver.Message) (names []string) {
	for _, m := range messages {
		if m.Name != "" {
			names = append(names, m.Name)
		}
		for _, member := range m.GroupMembers {
			names = append(names, member.Name)
		}
	}
	slices.Sort(names)
	return names
}

func TestMatchSelectsAsBulkCommandsDo(t *testing.T) {
	t.Parallel()
	statuses := []estate.Status{
		integration("GL", locked, 1),
		integration("cash", locked, 1, ofTeam("Treasury Europe")),
		integration("cash-test", locked, 1, ofTeam("Treasury Asia"), on("https://test.example.com")),
		integration("gl", locked, 1, ofTeam("Ledger")),
	}

	for _, test := range []struct {
		match config.Match
		want  string
		fault string
	}{
		{config.Match{Names: []string{"gl"}}, "gl", ""},
		{config.Match{Names: []string{"Gl", "m/CAS?"}}, "GL cash gl", ""},
		{config.Match{Pods: []string{"HTTPS://Test.example.com:443/fscmUI"}}, "cash-test", ""},
		{config.Match{Owners: []string{"*"}}, "cash cash-test gl", ""},
		{config.Match{Owners: []string{"treasury*"}, Pods: []string{"pod.*"}}, "cash", ""},
		{config.Match{Owners: []string{"Ledger", "Treasury"}}, "gl", "value 2 of match.owners"},
		{config.Match{Names: []string{"other/gl"}}, "", "value 1 of match.names"},
		{config.Match{Owners: []string{"Ledger"}, Pods: []string{"test.*"}}, "", "all lists"},
	} {
		o := newOffice(t, matching("team", test.match))

		o.see(0, statuses...)

		told := namesIn(o.Take("team")...)
		if got := strings.Join(told, " "); got != test.want {
			t.Errorf("%+v is told of %q, want %q", test.match, got, test.want)
		}

		shown := o.Snapshot().Notifications.Receivers[1]
		if !strings.Contains(shown.EmptyMatchWarning, test.fault) || (shown.EmptyMatchWarning == "") != (test.fault == "") {
			t.Errorf("%+v has the fault %q, want %q", test.match, shown.EmptyMatchWarning, test.fault)
		}
		for _, s := range statuses {
			if got, want := shown.IsNotifiedOf(s), slices.Contains(told, s.Name); got != want {
				t.Errorf("%+v is shown as a receiver of %s: %t, want %t", test.match, s.Name, got, want)
			}
		}
	}
}

func TestMatchThatSelectsNothingIsLoggedOnce(t *testing.T) {
	t.Parallel()
	o := newOffice(t, matching("on-call", config.Match{Pods: []string{pod}}))
	wantWarnings := func(when string, want int) {
		t.Helper()
		if got := strings.Count(o.log.String(), "match.pods"); got != want {
			t.Errorf("%s, the log has %d warnings, want %d:\n%s", when, got, want, &o.log)
		}
	}

	o.snapshot = estate.Snapshot{Mounts: []estate.Mount{{Path: "m"}}}
	if fault := o.Snapshot().Notifications.Receivers[1].EmptyMatchWarning; fault != "" {
		t.Errorf("before the first read, the fault is %q, want none", fault)
	}
	o.see(0, integration("gl", ok, 1))
	wantWarnings("before the move", 0)

	moved := on("https://new.example.com")
	o.see(time.Minute, integration("gl", ok, 1, moved))
	wantWarnings("after the move", 1)

	o.see(time.Hour, integration("ap", ok, 1, moved), integration("gl", ok, 1, moved))
	wantWarnings("after another change", 1)
}

func TestReloadAppliesAnotherMatch(t *testing.T) {
	t.Parallel()
	statuses := []estate.Status{integration("ap", locked, 1), integration("cash", locked, 1), integration("gl", locked, 1)}
	o := newOffice(t, matching("team", config.Match{Names: []string{"ap", "cash"}}))
	o.see(0, statuses...)
	o.Take("team")

	o.reload(matching("team", config.Match{Names: []string{"cash", "gl"}}))
	o.see(time.Minute, statuses...)

	wantSubjects(t, o.Take("team"), "03-02 11:01 critical gl: locked", "03-02 11:01 closed ap: locked")
}
