//go:build sim

package inbox_test

import (
	"cmp"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// Polls and rounds of lookups are most of the cost of a plot. They have the default pace only for activeTime after a change of the pod.
const (
	activeTime   = 4 * time.Minute
	quietPolls   = 10 * time.Minute
	quietLookups = mounttest.Pace(2 * time.Hour)
)

// TestIncidentsInAnyOrder plays overlapping faults, repairs and restarts, and checks the invariants of search_judge_test.go for each receiver.
//
// SEED sets the first seed, and SEEDS their number. A failure prints its story, and SEED with the subtest's number and SEEDS=1 repeats it.
func TestIncidentsInAnyOrder(t *testing.T) {
	t.Parallel()
	for _, seed := range seedsOf(t, 40) {
		t.Run(fmt.Sprint("seed-", seed), func(t *testing.T) {
			t.Parallel()
			play(t, func(s *site) { newPlot(s, seed).play() })
		})
	}
}

// seedsOf returns the seeds that SEED and SEEDS select, or the usual number of seeds from 0.
func seedsOf(t *testing.T, usual int) (seeds []uint64) {
	first, err := strconv.ParseUint(cmp.Or(os.Getenv("SEED"), "0"), 10, 64)
	mounttest.Must(t, err)
	count, err := strconv.Atoi(cmp.Or(os.Getenv("SEEDS"), strconv.Itoa(usual)))
	mounttest.Must(t, err)

	for n := range uint64(count) {
		seeds = append(seeds, first+n)
	}
	return seeds
}

// A plot is one story of the search.
type plot struct {
	*company

	random    *rand.Rand
	theme     theme
	disk      memoryDisk
	directory string // domain, fusion or none
	period    time.Duration
	subjects  []*subject
	readers   []*reader

	windowCloses time.Time // the end of the only rotation window
	changed      time.Time // when the judge last saw a change of the pod
	pace         mounttest.Pace

	events []event // sorted by time
	lines  []string
	broken map[string]bool // the invariants that this story has broken
}

// A subject is an integration of a plot.
type subject struct {
	name       string
	users      []string // two for a pair
	tokensOnly bool
	scheduled  bool

	troubles map[trouble]*period // those that the pod shows
	worked   time.Time           // when the agent last saw a state in which the login works
	released time.Time           // when a release of the recovered pod last sent its login
}

func oneOf[T any](p *plot, choices ...T) T { return choices[p.random.IntN(len(choices))] }

// upTo returns whole minutes, from one to limit.
func (p *plot) upTo(limit time.Duration) time.Duration {
	return time.Duration(1+p.random.Int64N(int64(limit/time.Minute))) * time.Minute
}

func newPlot(s *site, seed uint64) *plot {
	p := &plot{company: newCompany(s), random: rand.New(rand.NewPCG(seed, 0)), broken: map[string]bool{}}
	p.theme = oneOf(p, themes...)
	p.directory = oneOf(p, p.theme.directories...)
	p.period = oneOf(p, p.theme.periods...)
	p.readers = p.newReaders()

	// The delays of retries vary, but are the same in every run.
	p.Jitter = func() float64 { return account.MinRetryJitter + float64(time.Now().Unix()%51)/100 }
	p.restartEngine()
	p.restartAgent()

	switches := p.pod.Switches()
	switches.LockDuration = oneOf(p, 30*day, 30*day, 30*time.Minute)
	switches.NoAPILockLag = oneOf(p, true, false)
	switches.LockedUserTokenRefused = oneOf(p, true, false)
	p.must(p.pod.SetSwitches(switches))
	p.say("directory %q, checks every %s, locks last %s, tokens of locked users refused: %t",
		p.directory, p.period, switches.LockDuration, switches.LockedUserTokenRefused)
	return p
}

func (p *plot) play() {
	defer func() {
		if p.T.Failed() {
			p.T.Log("\n" + strings.Join(p.lines, "\n"))
		}
	}()

	p.install()
	for range 2 + p.random.IntN(4) {
		fault := oneOf(p, p.theme.faults...)
		p.after(p.upTo(oneOf(p, time.Hour, 3*time.Hour, 10*time.Hour)), func() { fault(p) })
	}
	for range p.random.IntN(3) {
		p.after(p.upTo(day), oneOf(p, p.restartEngine, p.restartAgent))
	}
	p.run(oneOf(p, p.theme.lengths...) + 2*p.period)

	p.repairEverything()
	for end := time.Now().Add(day + notify.FlapCooldown + 2*p.period); p.hasOpenAlerts() && time.Now().Before(end); {
		p.run(time.Hour)
	}
	p.checkEnds()
}

// install stores integrations of several kinds at different times, so that their checks spread.
func (p *plot) install() {
	policy := fields{"check_period": p.period.String()}
	p.Put("policies/default", policy)
	p.Put("policies/rotated", policy)

	kinds := oneOf(p, p.theme.kinds...)
	if slices.Contains(kinds, "tokens") {
		p.addSignerWithoutTrialUser()
	}
	switch p.directory {
	case "domain":
		p.Put("directories/domain", p.DomainFields(nil))
	case "fusion":
		p.Put("directories/fusion", p.FusionFields(datedNow()))
	}

	age := oneOf(p, 3*day, 3*day, 3*day, 78*day)
	for n := range oneOf(p, 1, 1, 3, 4, 5, 6, 8) {
		p.addSubject(n+1, oneOf(p, kinds...), oneOf(p, 3*day, age))
		p.run(p.upTo(min(p.period, 3*time.Hour)))
	}

	opens := time.Now().Add(p.upTo(10 * time.Hour))
	schedule := fmt.Sprintf("%d %d %d * *", opens.Minute(), opens.Hour(), opens.Day())
	p.Patch("policies/rotated", fields{"rotation_schedule": schedule, "rotation_window": "1h"})
	p.windowCloses = opens.Add(time.Hour)
	p.say("rotations are scheduled for %s", schedule)
}

func (p *plot) addSubject(n int, kind string, age time.Duration) {
	s := &subject{name: nameOf(n), users: []string{userOf(n)}, tokensOnly: kind == "tokens", troubles: map[trouble]*period{}}
	set := time.Now().Add(-age)
	p.owners[s.name] = oneOf(p, treasury, payables, payables)
	entry := fields{"server_url": p.Sim.URL(), "username": userOf(n), "modules": "GL,AP,AR", "owner": p.owners[s.name]}

	if !s.tokensOnly {
		entry["password"] = mounttest.Password
		entry["password_set_time"] = clock.Stamp(set)
	}
	if kind == "tokens" || kind == "both" {
		entry["signer"] = "fin"
	}
	if p.directory == "domain" || (p.directory == "fusion" && !s.tokensOnly) {
		entry["directory"] = p.directory
	}
	if p.directory != "" && kind == "pair" { // a pair needs a directory
		s.users = append(s.users, userOf(n)+"_B")
		entry["standby_username"] = s.users[1]
		entry["standby_password"] = mounttest.Password
	}
	if p.directory != "" && !s.tokensOnly && oneOf(p, true, false) {
		s.scheduled = true
		entry["policy"] = "rotated"
	}

	for _, user := range s.users {
		p.must(p.pod.AddUser(oraclesim.User{Name: user, Password: mounttest.Password, PasswordSet: set}))
	}
	p.Put("integrations/"+s.name, entry)
	if !s.tokensOnly {
		p.Read("creds/" + s.name) // as its applications do
	}

	p.poll()
	p.subjects = append(p.subjects, s)
	p.say("%s of %s: %s, users %s, scheduled: %t, password's age %s", s.name, p.owners[s.name], kind, s.users, s.scheduled, age)
}

// after lets something happen later.
func (p *plot) after(delay time.Duration, happen func()) {
	p.events = append(p.events, event{at: time.Now().Add(delay), happen: happen})
	slices.SortStableFunc(p.events, func(a, z event) int { return a.at.Compare(z.at) })
}

// run lets time pass with its events. The agent polls within a minute of each event and of each write of the engine.
func (p *plot) run(length time.Duration) {
	polled := time.Now()
	for end := polled.Add(length); time.Now().Before(end); {
		p.Advance(time.Minute)
		happened := false
		for len(p.events) > 0 && !p.events[0].at.After(time.Now()) {
			next := p.events[0]
			p.events = p.events[1:]
			next.happen()
			happened = true
		}

		if happened || p.written.Load() || p.pace == mounttest.DefaultPace || time.Since(polled) >= quietPolls {
			polled = time.Now()
			p.poll()
			p.judge()
			p.adjustPace()
		}
	}
}

func (p *plot) adjustPace() {
	pace := quietLookups
	if time.Since(p.changed) < activeTime {
		pace = mounttest.DefaultPace
	}
	if pace != p.pace {
		p.pace = pace
		p.Put("config", pace.Config())
	}
}

// say adds a line to the story.
func (p *plot) say(format string, values ...any) {
	p.lines = append(p.lines, time.Now().Format("02 15:04 ")+fmt.Sprintf(format, values...))
}

func (p *plot) restartEngine() {
	p.say("Vault starts")
	p.Restart()
	p.Client.NoJitter = true
}

func (p *plot) restartAgent() {
	p.say("the agent starts")
	p.startAgent(&p.disk, p.receivers())
}

// A memoryDisk keeps the notifier's state across its restarts.
type memoryDisk struct {
	notify.NopDisk

	data []byte
}

// Read implements notify.Disk.
func (d *memoryDisk) Read() ([]byte, error) {
	if d.data == nil {
		return nil, fs.ErrNotExist
	}
	return d.data, nil
}

// Write implements notify.Disk.
func (d *memoryDisk) Write(data []byte) error {
	d.data = data
	return nil
}
