//go:build sim

package notify_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// reader models a person who believes the last message about each key, and checks each new message against the earlier ones.
type reader struct {
	t    *testing.T
	to   config.Receiver
	open map[string]receiver.Message // by key
	last map[string]receiver.Message // by key
	ids  map[string]bool
	// critical holds the keys whose last message, alone or in a group, was critical. Their resolution may be sent in quiet hours.
	critical map[string]bool
}

func newReader(t *testing.T, to config.Receiver) *reader {
	return &reader{t: t, to: to, open: map[string]receiver.Message{}, last: map[string]receiver.Message{}, ids: map[string]bool{}, critical: map[string]bool{}}
}

// same reports whether the later message z says nothing that a did not.
func same(a, z receiver.Message) bool {
	isNew := func(member receiver.GroupMember) bool {
		return !slices.ContainsFunc(a.GroupMembers, func(named receiver.GroupMember) bool { return named.Name == member.Name })
	}
	if z.State == string(locked) && z.Expiry != nil && !a.Time.After(*z.Expiry) && !z.Time.Before(*z.Expiry) {
		return false // an unlock is no longer enough
	}
	return (a.Kind == receiver.Resolved) == (z.Kind == receiver.Resolved) && a.Kind != receiver.Expiry && z.Kind != receiver.Expiry &&
		a.State == z.State && a.Reason == z.Reason && a.Severity == z.Severity && !slices.ContainsFunc(z.GroupMembers, isNew)
}

func (r *reader) read(m receiver.Message) {
	if r.ids[m.ID] && !strings.Contains(m.ID, "/expiry/") { // an expiry date that returns keeps its ID
		r.t.Errorf("the id %s was used for two messages", m.ID)
	}

	r.ids[m.ID] = true
	before, told := r.last[m.ProblemKey]
	if told && same(before, m) && m.Time.Sub(before.Time) < r.to.RepeatInterval {
		r.t.Errorf("%s is told again after %s", m.ID, m.Time.Sub(before.Time))
	}

	_, open := r.open[m.ProblemKey]
	switch {
	case m.Kind == receiver.Resolved && !open:
		r.t.Errorf("%s ends what was not told", m.ID)
	case m.Kind == receiver.Reminder && !open:
		r.t.Errorf("%s reminds of what was not told", m.ID)
	}

	if notify.InQuietHours(r.to.QuietHours, m.Time) {
		endsCritical := m.Kind == receiver.Resolved && r.critical[m.ProblemKey]
		if m.Severity != account.SeverityCritical && !endsCritical {
			r.t.Errorf("got %s (%s, %s) in quiet hours, want only critical messages and their resolutions", m.ID, m.Kind, m.Severity)
		}
	}

	r.critical[m.ProblemKey] = m.Severity == account.SeverityCritical
	if strings.HasPrefix(m.ProblemKey, "together/") && m.Kind != receiver.Resolved {
		for _, member := range m.GroupMembers {
			key := "integration/m/" + member.Name
			r.critical[key] = m.Severity == account.SeverityCritical
			delete(r.last, key) // the group's message is its last one
		}
	}

	r.last[m.ProblemKey], r.open[m.ProblemKey] = m, m
	if m.Kind == receiver.Resolved {
		delete(r.open, m.ProblemKey)
	}
	r.forgetMember(m.Name)
}

// forgetMember removes an integration that has had a later message of its own, or has failed again, from the last message of each group.
func (r *reader) forgetMember(name string) {
	for key, m := range r.last {
		m.GroupMembers = slices.DeleteFunc(slices.Clone(m.GroupMembers), func(member receiver.GroupMember) bool { return member.Name == name })
		r.last[key] = m
	}
}

// knows reports whether the reader has an open message with the integration's current state.
func (r *reader) knows(s estate.Status) bool {
	for _, m := range r.open {
		named := m.Name == s.Name || slices.ContainsFunc(m.GroupMembers, func(member receiver.GroupMember) bool { return member.Name == s.Name })
		if named && m.State == string(s.State) && m.Severity == s.Severity {
			return true
		}
	}
	return false
}

func TestLastMessageIsTrueAfterRandomChanges(t *testing.T) {
	t.Parallel()
	night := []config.QuietHours{{From: 22 * 60, To: 7 * 60, TimeZone: "Europe/Berlin"}}
	states := []account.State{ok, ok, ok, locked, rejected, limited, expiring, unreachable, paused, account.StateUnchecked}
	for seed := range uint64(450) {
		draw := rand.New(rand.NewPCG(seed, 6))
		to := defaultReceiver()
		if seed%3 == 1 {
			to.QuietHours = night
		}
		if seed%5 == 2 {
			to.MinSeverity = account.SeverityCritical
		}

		if seed >= 300 {
			to.Type = config.ReceiverEmail
		}
		r := newReader(t, to)
		all := many(30, ok, 1, expires(start.Add(20*day)))
		for i := range all {
			all[i].ServerURL = []string{pod, "https://other.example.com"}[i%2]
		}

		var told notify.SentLog
		now := start
		look := func() {
			var messages []receiver.Message
			messages, told = notify.NextMessages(told, findingsOf(snapshotOf(all...), nil, now), to, now)
			for _, m := range messages {
				r.read(m)
			}
		}

		become := func(i int, state account.State) {
			before := all[i].State
			all[i] = integration(all[i].Name, state, all[i].LastEventSeq+1, on(all[i].ServerURL), expires(*all[i].Expiry))
			if all[i].Critical() && state != before { // a critical group names a member again that returns
				r.forgetMember(all[i].Name)
			}
		}
		for range 150 {
			switch state := states[draw.IntN(len(states))]; draw.IntN(10) {
			case 0: // a whole pod
				for i := range all {
					if i%2 == 0 {
						become(i, state)
					}
				}

			case 1, 2, 3, 4: // one integration
				become(draw.IntN(len(all)), state)
			case 5:
				i := draw.IntN(len(all))
				all[i].Expiry = new(now.Add(time.Duration(draw.IntN(50*24)) * time.Hour))
			}

			now = now.Add(time.Duration(1+draw.IntN(200)) * time.Minute)
			look()
		}

		for range 30 { // nothing changes for more than a day, so that quiet hours end
			now = now.Add(time.Hour)
			look()
		}
		for _, s := range all {
			if s.Severity == account.SeverityCritical && !r.knows(s) {
				t.Errorf("seed %d: nobody knows that %s is %s", seed, s.Name, s.State)
			}
		}

		for i := range all {
			all[i] = integration(all[i].Name, ok, all[i].LastEventSeq+1, on(all[i].ServerURL))
		}
		for range 60 { // resolved incidents are forgotten after a day
			now = now.Add(time.Hour)
			look()
		}

		if len(r.open) > 0 || len(told.Entries) > 0 || len(told.Expiries) > len(all) {
			t.Errorf("seed %d: all is well, and somebody believes %v; %d entries are left", seed, keys(r.open), len(told.Entries))
		}
		if t.Failed() {
			t.Fatalf("seed %d, receiver %+v", seed, to)
		}
	}
}

func keys(open map[string]receiver.Message) []string {
	var all []string
	for _, m := range open {
		all = append(all, fmt.Sprintf("%s (%s)", m.ProblemKey, m.ID))
	}
	return all
}
