package notify_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/estate/estatetest"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// An environment is a mount with its pod.
type environment struct{ mount, pod string }

// healthy returns the environment's mount without a problem, as it was verified at the given time after start.
func (e environment) healthy(after time.Duration) estate.Mount {
	m := e.troubled()
	for i, s := range m.Statuses {
		m.Statuses[i] = integration(s.Name, ok, 3, on(s.ServerURL), startingAt(after), unusedPassword)
		m.Statuses[i].Mount = e.mount
	}
	for i := range m.Directories {
		d := &m.Directories[i]
		d.State, d.Reason, d.Severity, d.Expiry = account.DirectoryOK, account.DirectoryReasonLoggedIn, account.SeverityOK, nil
	}
	signer := &m.Signers[0]
	signer.State, signer.Reason, signer.Severity = account.SignerOK, account.SignerReasonTokenIssued, account.SeverityOK
	m.Sweep.LagSeconds = 0
	return m
}

// troubled returns the environment's mount with a cause for every kind of message about a mount that can be read.
func (e environment) troubled() estate.Mount {
	eleven := func(prefix string, state account.State, changes ...func(*estate.Status)) []estate.Status {
		all := many(11, state, 2, changes...)
		for i := range all {
			all[i].Name = prefix + all[i].Name
		}
		return all
	}

	url := "https://" + e.pod
	m := withSigner(account.SignerRefused, 365*day, slices.Concat(
		[]estate.Status{
			integration("gl", rejected, 2),
			integration("down", unreachable, 2),
			integration("soon", ok, 1, expires(start.Add(20*day))),
			integration("urgent", ok, 1, expires(start.Add(2*day))),
			integration("promoted", ok, 1, gains),
			integration("undated", ok, 1, func(s *estate.Status) { s.ExpiryUnknown = true }),
			integration("unstored", ok, 1, warnsOf(account.ReasonStorageFailing)),
		},
		eleven("locked", locked),
		eleven("reminded", ok, expires(start.Add(10*day))),
		eleven("demoted", ok, loses),
	)...).Mounts[0]

	m.Path = e.mount
	m.PasswordLoginDeadline = new(start.Add(40 * day))
	m.Sweep.LagSeconds = 3600
	m.Signers[0].Mount = e.mount
	m.Signers[0].URL = "https://idcs-" + e.pod
	m.Directories = []estate.Directory{
		{Mount: e.mount, Name: "held", URL: url, State: account.DirectoryHeld},
		{Mount: e.mount, Name: "fusion", URL: url, State: account.DirectoryOK, Expiry: new(start.Add(5 * day))},
	}
	for i := range m.Statuses {
		m.Statuses[i].Mount = e.mount
		m.Statuses[i].ServerURL = url
	}
	return estatetest.Judged(m, start)
}

// look returns the messages of the receiver admins after a look at the mounts.
func (o *office) look(after time.Duration, mounts ...estate.Mount) []receiver.Message {
	o.snapshot.Mounts = mounts
	o.QueueNewMessages(start.Add(after))
	return o.Take("admins")
}

// everyMessage returns what one agent sends while its environments get every problem, recover, are emptied and become unreadable.
func everyMessage(t *testing.T, vault string, all ...environment) (sent []receiver.Message) {
	t.Helper()
	o := newOffice(t)
	o.snapshot.VaultHost = vault
	look := func(after time.Duration, mountOf func(environment) estate.Mount) {
		var mounts []estate.Mount
		for _, e := range all {
			mounts = append(mounts, mountOf(e))
		}
		sent = append(sent, o.look(after, mounts...)...)
	}

	look(0, environment.troubled)
	look(day, environment.troubled)
	look(day+time.Hour, func(e environment) estate.Mount { return e.healthy(day + time.Hour) })
	look(2*day, func(e environment) estate.Mount { return estate.Mount{Path: e.mount, Revision: "r", Up: true} })
	for _, after := range []time.Duration{0, notify.SourceDownAfter} {
		look(2*day+time.Hour+after, func(e environment) estate.Mount { return estate.Mount{Path: e.mount} })
	}
	return sent
}

func titlesOf(messages []receiver.Message) (titles []string) {
	for _, m := range messages {
		titles = append(titles, m.Title)
	}
	slices.Sort(titles)
	return slices.Compact(titles)
}

func TestTitlesNameTheMountAndTheServer(t *testing.T) {
	t.Parallel()
	got := titlesOf(everyMessage(t, "vault:8200", environment{"erp", "pod"}))

	want := []string{
		"erp/directories/fusion: password expires within 7 days on pod",
		"erp/directories/held: held on pod",
		"erp/down: unreachable on pod",
		"erp/gl: rejected on pod",
		"erp/pod: 11 locked",
		"erp/pod: 11 passwords expire within 14 days",
		"erp/pod: password expiry unknown",
		"erp/pod: roles of 11 users changed",
		"erp/promoted: roles of GL_B changed on pod",
		"erp/signers/fin: refused on idcs-pod",
		"erp/soon: password expires within 30 days on pod",
		"erp/urgent: password expires within 3 days on pod",
		"erp/urgent: password expires within a day on pod",
		"erp: all integrations are gone in vault:8200",
		"erp: cannot be read in vault:8200",
		"erp: checks are late in vault:8200",
		"erp: password logins may end on 11 Apr 2026 in vault:8200",
		"erp: results cannot be stored in vault:8200",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("titles (-want +got):\n%s", diff)
	}
}

func TestTitlesOmitTheDefaultMountOnlyIfItIsAlone(t *testing.T) {
	t.Parallel()
	usual := environment{"oracle-financials", "pod"}

	for want, all := range map[string][]environment{
		"gl: rejected on pod":                   {usual},
		"oracle-financials/gl: rejected on pod": {usual, {"erp", "pod"}},
	} {
		if got := titlesOf(everyMessage(t, "vault", all...)); !slices.Contains(got, want) {
			t.Errorf("titles = %q, want %q among them", got, want)
		}
	}
}

// Names, users and times are the same in both environments, as after a pod's refresh.
func TestTestAndProductionShareNoTitleOrID(t *testing.T) {
	t.Parallel()
	prod := environment{"oracle-financials", "prod"}
	test := environment{"erp-test", "prod"}
	both := everyMessage(t, "vault", prod, test)
	of := func(e environment) []receiver.Message {
		return slices.DeleteFunc(slices.Clone(both), func(m receiver.Message) bool { return m.Mount != e.mount })
	}

	for name, sent := range map[string][2][]receiver.Message{
		"one agent":  {of(prod), of(test)},
		"two agents": {everyMessage(t, "vault", prod), everyMessage(t, "vault", test)},
		"two Vaults": {everyMessage(t, "vault", prod), everyMessage(t, "vault-test", environment{prod.mount, "test"})},
	} {
		if len(sent[0]) == 0 || len(sent[0]) != len(sent[1]) {
			t.Errorf("%s: got %d and %d messages, want the same for both", name, len(sent[0]), len(sent[1]))
		}
		for _, a := range sent[0] {
			for _, z := range sent[1] {
				if a.Title == z.Title || a.ID == z.ID {
					t.Errorf("%s: %q (%s) looks like %q (%s)", name, a.Title, a.ID, z.Title, z.ID)
				}
			}
		}
	}
}

// The agent of commit 3e3dcca6 has told the receiver admins of the troubled environment at start, with bare names and IDs, in testdata.
func TestOpenAlertsEndAsTheyBegan(t *testing.T) {
	t.Parallel()
	prod := environment{"oracle-financials", "pod"}
	added := environment{"erp-test", "test"}.healthy(0)

	for name, row := range map[string]struct {
		upgraded bool
		added    []estate.Mount
	}{
		"after an upgrade":                    {true, nil},
		"after an upgrade with another mount": {true, []estate.Mount{added}},
		"after a reload with another mount":   {false, []estate.Mount{added}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := newOffice(t)
			if row.upgraded {
				o = officeStoredBy(t, "3e3dcca6")
			}
			o.snapshot.VaultHost = "vault"
			began := slices.DeleteFunc(o.look(0, prod.troubled()), func(m receiver.Message) bool { return m.Kind == receiver.Roles })
			if bare := slices.Contains(titlesOf(began), "gl: rejected"); len(began) != 13 || bare != row.upgraded {
				t.Fatalf("the alerts began as %q", titlesOf(began))
			}

			repeated := o.look(time.Hour, append(row.added, prod.troubled())...)
			resent := o.Refreshed("admins")
			ended := o.look(2*time.Hour, append(row.added, prod.healthy(2*time.Hour))...)

			if len(repeated) > 0 {
				t.Errorf("got %q, want nothing a second time", titlesOf(repeated))
			}
			for _, m := range resent {
				if !slices.ContainsFunc(began, func(first receiver.Message) bool { return alertOf(first) == alertOf(m) }) {
					t.Errorf("Alertmanager gets the new alert %s", alertOf(m))
				}
			}
			var want, got []string
			for _, m := range began {
				want = append(want, strings.Join([]string{alertOf(m), m.ID, m.Title}, " | "))
			}
			for _, m := range ended {
				got = append(got, strings.Join([]string{alertOf(m), m.Thread, m.Title}, " | "))
			}
			slices.Sort(want)
			slices.Sort(got)
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("alert, thread and title (-start +end):\n%s", diff)
			}
		})
	}
}

// alertOf returns the fields from which PagerDuty's dedup_key and Alertmanager's labels are made.
func alertOf(m receiver.Message) string {
	if m.Kind == receiver.Resolved {
		m.Kind, m.Severity = m.ReplacedAlert.Kind, m.ReplacedAlert.Severity
	}
	return strings.Join([]string{m.ProblemKey, string(m.Kind), string(m.Severity), m.Mount, m.Name, m.ServerURL}, " ")
}
