package notify_test

import (
	"os"
	"slices"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// troubledEstate returns the problems of which the agent of commit 26a7c401 has told a receiver at start, in testdata. That agent sent a
// message for each of the refusals and of the directory's users, and learned of the replaced password from the action.
func troubledEstate() estate.Snapshot {
	several := func(prefix string, n int, state account.State, changes ...func(*estate.Status)) []estate.Status {
		all := many(n, state, 2, changes...)
		for i := range all {
			all[i].Name = prefix + all[i].Name
		}
		return all
	}
	replaced := func(s *estate.Status) {
		s.Action = "oracle-financials-agent change-password " + s.Name
		s.PasswordReplaced = new(true)
	}
	ofDirectory := func(s *estate.Status) { s.Directory = "fusion" }

	snapshot := snapshotOf(slices.Concat(
		several("changing", 1, account.StateDisabled, disabledUntil(120)),
		several("configured", 3, ok, warnsOf(account.ReasonConfiguration), ofDirectory),
		several("down", 4, unreachable, on("https://other.example.com")),
		several("expiring", 1, expiring, expires(start.Add(10*day))),
		several("foreign", 1, ok, warnsOf(account.ReasonForeignFailures)),
		several("limited", 12, limited),
		several("locked", 1, locked, replaced),
		several("refused", 5, rejected),
		several("reminded", 11, ok, expires(start.Add(20*day))),
		several("urgent", 1, expiring, expires(start.Add(2*day))),
	)...)
	snapshot.Mounts[0].Directories = []estate.Directory{{
		Mount:  "m",
		Name:   "fusion",
		URL:    pod,
		State:  account.DirectoryOK,
		Action: "vault write -f m/directories/fusion/rotate",
		Expiry: new(start.Add(10 * day)),
	}}
	return snapshot
}

func TestStateOf26a7c401SendsNothingTwice(t *testing.T) {
	t.Parallel()
	data, err := os.ReadFile("testdata/stored-by-26a7c401.json")
	if err != nil {
		t.Fatal(err)
	}
	state, err := notify.Decode(data)
	if err != nil {
		t.Fatal(err)
	}

	ledger := state.Receivers["a"].Ledger
	next := func(snapshot estate.Snapshot, after time.Duration) (sent []receiver.Message) {
		now := start.Add(after)
		sent, ledger = notify.Next(ledger, notify.Look(snapshot, nil, now), defaultReceiver(), now)
		return sent
	}

	// Only the directory's own reminder is new.
	var sent []receiver.Message
	for after := time.Minute; after < 2*time.Hour; after += time.Minute {
		sent = append(sent, next(troubledEstate(), after)...)
	}
	if len(sent) != 1 || sent[0].Name != "directories/fusion" {
		t.Fatalf("got %+v", sent)
	}

	// Each alert of the earlier agent ends once.
	open := map[string]bool{sent[0].Key: true}
	for _, m := range state.Receivers["a"].Pending {
		open[m.Key] = true
	}
	healthy := troubledEstate()
	healthy.Mounts[0].Directories[0].Expiry = nil
	for i, s := range healthy.Mounts[0].Statuses {
		healthy.Mounts[0].Statuses[i] = integration(s.Name, ok, 3, func(s *estate.Status) { s.LastCheck = new(start.Add(2 * time.Hour)) })
	}
	for _, m := range slices.Concat(next(healthy, 2*time.Hour), next(healthy, 2*time.Hour+day)) {
		if m.Kind != receiver.Resolved || m.Outcome != "" || !open[m.Key] {
			t.Errorf("got %+v", m)
		}
		delete(open, m.Key)
	}
	if len(open) > 0 {
		t.Errorf("these alerts have no end: %v", open)
	}
}
