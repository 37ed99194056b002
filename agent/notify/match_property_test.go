//go:build sim

package notify_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

var (
	randomOwners = []string{"tax", "cash", "cash", "cash", ""}
	randomPods   = []string{pod, pod, "https://test.example.com"}
	randomStates = []account.State{ok, ok, ok, locked, rejected, rejected, limited, expiring, unreachable, paused, account.StateUnchecked}
)

func drawFrom[T any](draw *rand.Rand, values []T) T { return values[draw.IntN(len(values))] }

// A randomMount has integrations whose states, owners and expiries change at random.
type randomMount struct {
	draw     *rand.Rand
	statuses []estate.Status
	elapsed  time.Duration
}

func newRandomMount(seed uint64) *randomMount {
	draw := rand.New(rand.NewPCG(seed, 86))
	return &randomMount{
		draw: draw,
		statuses: many(1+draw.IntN(30), ok, 1, func(s *estate.Status) {
			s.Owner = drawFrom(draw, randomOwners)
			s.ServerURL = drawFrom(draw, randomPods)
			s.Expiry = new(start.Add(time.Duration(draw.IntN(35*24)) * time.Hour))
		}),
	}
}

func (m *randomMount) setState(i int, state account.State) {
	s := m.statuses[i]
	m.statuses[i] = integration(s.Name, state, s.LastEventSeq+1, on(s.ServerURL), ofTeam(s.Owner), expires(*s.Expiry), startingAt(m.elapsed))
}

// change lets up to 90 minutes pass, and makes one change.
func (m *randomMount) change() {
	m.elapsed += time.Duration(1+m.draw.IntN(90)) * time.Minute
	state := drawFrom(m.draw, randomStates)
	i := m.draw.IntN(len(m.statuses))
	s := &m.statuses[i]

	switch m.draw.IntN(9) {
	case 0:
		for other := range m.statuses {
			if m.statuses[other].ServerURL == s.ServerURL {
				m.setState(other, state)
			}
		}

	case 1, 2:
		s.Owner = drawFrom(m.draw, randomOwners)
	case 3:
		s.Expiry = new(start.Add(m.elapsed + time.Duration(m.draw.IntN(35*24))*time.Hour))
	case 4:
		failedCheckAt(m.elapsed)(s)
	case 5:
		s.RefusedAfterRelease = s.State == rejected
	default:
		m.setState(i, state)
	}
}

// randomTeams returns up to four receivers with random matches.
func randomTeams(draw *rand.Rand) (teams []config.Receiver) {
	for n := range draw.IntN(5) {
		teams = append(teams, matching(fmt.Sprint("team-", n), config.Match{
			Names:  drawFrom(draw, [][]string{{"*"}, {"i00?"}, {"i001", "m/i01*"}, {"typo"}}),
			Pods:   drawFrom(draw, [][]string{nil, {pod}, {"test.*"}}),
			Owners: drawFrom(draw, [][]string{nil, {"tax"}, {"CASH", "tax"}}),
		}))
	}
	return teams
}

func TestReceiverWithoutMatchGetsTheSameWhateverOthersSelect(t *testing.T) {
	t.Parallel()
	compared := 0
	for seed := range uint64(100) {
		mount := newRandomMount(seed)
		plain := matching("plain", config.Match{})
		plain.Type = drawFrom(mount.draw, config.ReceiverTypes())
		star := matching("star", config.Match{Names: []string{"*"}})
		star.Type = plain.Type
		alone := newOffice(t, plain)
		shared := newOffice(t)

		for step := range 120 {
			if step%25 == 0 { // the teams come first, so that it shows if they change the findings
				shared.reload(append(randomTeams(mount.draw), star, plain)...)
			}
			mount.change()
			alone.see(mount.elapsed, mount.statuses...)
			shared.see(mount.elapsed, mount.statuses...)

			want := slices.Concat(alone.Take("plain"), alone.Refreshed("plain"))
			for _, name := range []string{"plain", "star"} {
				if got := slices.Concat(shared.Take(name), shared.Refreshed(name)); !reflect.DeepEqual(got, want) {
					t.Fatalf("seed %d, step %d: %s gets\n%+v\nwant\n%+v", seed, step, name, got, want)
				}
			}
			compared += len(want)
		}
	}

	if compared < 10_000 {
		t.Errorf("compared %d messages, want at least 10,000", compared)
	}
}

// A teamReader knows the alerts that the receiver of one owner has open.
type teamReader struct {
	t      *testing.T
	owner  string
	mount  *randomMount
	office *office
	open   map[string]receiver.Message // by key
}

// read lets time pass and takes the new messages. It checks that they name only the owner's integrations, and end only open alerts.
func (r *teamReader) read(wait time.Duration) []receiver.Message {
	r.mount.elapsed += wait
	r.office.see(r.mount.elapsed, r.mount.statuses...)

	messages := r.office.Take(r.owner)
	for _, m := range messages {
		if m.Kind == receiver.Resolved {
			if _, open := r.open[m.ProblemKey]; !open {
				r.t.Errorf("%s ends an alert that is not open", m.ID)
			}
			delete(r.open, m.ProblemKey)
			continue
		}

		r.open[m.ProblemKey] = m
		for _, s := range r.mount.statuses {
			if s.Owner != r.owner && strings.Contains(fmt.Sprint(namesIn(m), m.Title, m.Text, m.RepairCommand), s.Name) {
				r.t.Errorf("%s names %s of the owner %q, want only those of %s", m.ID, s.Name, s.Owner, r.owner)
			}
		}
	}
	return messages
}

// checkQuietDay checks that a day without changes brings only reminders, which name each of the owner's critical problems.
func (r *teamReader) checkQuietDay() {
	var reminded []string
	for range 26 {
		for _, m := range r.read(time.Hour) {
			if m.Kind == receiver.Trouble && m.State == string(rejected) {
				r.t.Errorf("%s is announced without a change", m.ID)
			}
			reminded = append(reminded, namesIn(m)...)
		}
	}

	for _, s := range r.mount.statuses {
		if s.Owner == r.owner && s.Critical() && !slices.Contains(reminded, s.Name) {
			r.t.Errorf("the team is reminded of %v, want %s too, which is %s", reminded, s.Name, s.State)
		}
	}
}

func TestTeamHearsOfExactlyItsOwnAfterRandomChanges(t *testing.T) {
	t.Parallel()
	for seed := range uint64(200) {
		mount := newRandomMount(seed)
		settings := team(randomOwners[seed%2])
		settings.Type = drawFrom(mount.draw, config.ReceiverTypes())
		r := &teamReader{t: t, owner: settings.Name, mount: mount, office: newOffice(t, settings), open: map[string]receiver.Message{}}

		for range 20 + mount.draw.IntN(100) {
			mount.change()
			r.read(0)
		}
		for range 6 { // cooldowns end
			r.read(time.Hour)
		}
		r.checkQuietDay()

		for i := range mount.statuses {
			mount.statuses[i].Owner = "successor"
		}
		r.read(time.Minute)
		r.read(time.Minute)
		if len(r.open) > 0 {
			t.Errorf("after the handover, %v stay open, want none", keys(r.open))
		}

		if t.Failed() {
			t.Fatalf("seed %d", seed)
		}
	}
}
