//go:build sim

package inbox_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// longSilence is how long applications may be down while the operator has no mail to act on.
const longSilence = 6 * time.Hour

// TestMailIsEnough plays one fault in each story, with default settings and an operator who reads only the mails. Neither the engine nor
// its advice may lock a user, and the applications must work again. One story in a hundred may have a long silence.
//
// SEED and SEEDS select the stories as for TestIncidentsInAnyOrder.
func TestMailIsEnough(t *testing.T) {
	t.Parallel()
	seeds := seedsOf(t, 16)

	var silent atomic.Int64
	t.Cleanup(func() {
		t.Logf("%d of %d stories have %s without a mail", silent.Load(), len(seeds), longSilence)
		if most := int64(len(seeds) / 100); silent.Load() > most {
			t.Errorf("got %d silent stories, want at most %d; -v prints them", silent.Load(), most)
		}
	})

	for _, seed := range seeds {
		t.Run(fmt.Sprint("seed-", seed), func(t *testing.T) {
			t.Parallel()
			play(t, func(s *site) {
				if silence := newEmergency(s, seed).play(); silence >= longSilence {
					silent.Add(1)
				}
			})
		})
	}
}

// An emergency is one story of the search.
type emergency struct {
	*shift

	directory string // none, fusion or domain
	kind      string // plain, managed or pair
	workers   int    // see firm.addApplication
	every     time.Duration
	fault     string
	users     int

	reacts        time.Duration // how long the first mail stays unread
	knowsOriginal bool          // the operator has the password of a user that was never rotated
}

func newEmergency(s *site, seed uint64) *emergency {
	random := rand.New(rand.NewPCG(seed, 107))
	word := func(words ...string) string { return words[random.IntN(len(words))] }
	number := func(numbers ...int) int { return numbers[random.IntN(len(numbers))] }
	minutes := func(numbers ...int) time.Duration { return time.Duration(number(numbers...)) * time.Minute }
	oneIn := func(n int) bool { return random.IntN(n) == 0 }

	e := &emergency{
		shift:     newShift(newFirm(s, random), habits{}),
		directory: word("none", "fusion", "domain"),
		kind:      word("plain", "managed", "managed", "pair"),
		workers:   number(0, 0, 0, 1, 1, 2, 3),
		every:     minutes(5, 5, 15, 60),
		fault:     word("changed", "replaced", "expired", "locked", "locked", "suspended", "outage"),
		users:     number(1, 1, 1, 3),
	}
	if e.directory == "none" { // the other kinds need a directory
		e.kind = "plain"
	}

	keepsLocks := oneIn(2)
	if keepsLocks {
		s.keepLocks()
	}
	lag := minutes(0, 30, 60, 60)
	s.setSwitches(func(switches *oraclesim.Switches) {
		switches.APILockLag = lag
		switches.NoAPILockLag = lag == 0
	})

	e.reacts = minutes(5, 5, 10, 10, 40, 40, 180, 1560)
	e.step = minutes(1, 3, 10)
	e.mistypes = oneIn(3)
	e.knowsOriginal = oneIn(2)
	e.triesStored = oneIn(2)
	e.calledAway = oneIn(4)

	e.say("%d %s users, directory %s, %d workers every %s; locks stay: %t, the API lags for %s",
		e.users, e.kind, e.directory, e.workers, e.every, keepsLocks, lag)
	return e
}

// play plays the story, judges it, and returns the longest time in which applications were down and no mail was unread.
func (e *emergency) play() (silence time.Duration) {
	f := e.firm
	defer f.tellIfFailed()

	e.install()
	e.strike()
	silence = e.repair()

	if !f.allWork() {
		f.T.Error("the applications are still down after two reminders, want them to work")
	}
	for _, l := range f.locks {
		if l.avoidable() {
			f.T.Errorf("%s was locked by %q, want no lock by the engine or its advice", l.user, l.failures)
		}
	}
	if silence >= longSilence && !f.T.Failed() {
		f.T.Logf("no mail came for %s:\n%s", silence, strings.Join(f.lines, "\n"))
	}
	return silence
}

func (e *emergency) install() {
	f := e.firm
	entry := fields{}
	switch e.directory {
	case "fusion":
		f.Put("directories/d", f.FusionFields(nil))
		entry["directory"] = "d"
	case "domain":
		f.Put("directories/d", f.DomainFields(nil))
		entry["directory"] = "d"
	}

	for n := 1; n <= e.users; n++ {
		users := []string{userOf(n)}
		if e.kind == "pair" {
			users = append(users, userOf(n)+"_B")
			f.must(f.pod.AddUser(oraclesim.User{Name: users[1], Password: mounttest.Password}))
			entry["standby_username"] = users[1]
			entry["standby_password"] = mounttest.Password
		}
		f.add(n, n, 0, entry)

		if e.kind == "managed" {
			f.Advance(time.Minute)
			f.Put("rotate/"+nameOf(n), nil)
		} else if e.knowsOriginal {
			e.noteOn(userOf(n)).password = mounttest.Password
		}
		f.addApplication(nameOf(n), users, e.workers, e.every)
	}

	// A proxy sends concurrent requests only with a password that has worked.
	f.Advance(time.Duration(1+f.random.IntN(20)) * time.Minute)
	for _, app := range f.apps {
		app.call()
	}
	f.work(2 * time.Minute)
}

func (e *emergency) strike() {
	f := e.firm
	f.say("FAULT: %s", e.fault)
	for _, app := range f.apps {
		app.works = false
		switch user := app.users[0]; e.fault {
		case "changed": // by a colleague, who passes the password on
			e.setPassword(user)
		case "replaced": // by somebody unknown, or by a refresh
			f.must(f.pod.SetPassword(user, strangersPassword))
		case "expired":
			f.must(f.pod.Expire(user))
		case "locked":
			for range oraclesim.DefaultLockThreshold {
				f.logIn(byStranger, user, strangersPassword)
			}
		case "suspended":
			f.must(f.pod.Disable(user))
		}
	}

	if e.fault == "outage" {
		f.rejectEverybody(time.Duration(20+f.random.IntN(100)) * time.Minute)
		e.hadOutage = true
	}
}

// repair lets the operator follow each mail until the applications work, or two reminders have passed. It returns the longest silence.
func (e *emergency) repair() (silence time.Duration) {
	f := e.firm
	end := time.Now().Add(e.reacts + 52*time.Hour)
	lastMail := time.Now() // when the operator last had a mail to act on
	var waitsSince time.Time

	for rounds := 0; time.Now().Before(end) && rounds < 8*e.users; {
		f.work(f.tick)
		m, found := e.unread()
		if !found {
			silence = max(silence, time.Since(lastMail))
			waitsSince = time.Time{}
		} else if waitsSince.IsZero() {
			waitsSince = m.Time
		}

		switch waited := time.Since(waitsSince); {
		case f.allWork():
			return silence
		case !found:
			e.setIdle(time.Since(lastMail) > 130*time.Minute)
		case waited < e.reacts:
			e.setIdle(waited > 10*time.Minute && e.reacts-waited > 40*time.Minute)
			lastMail = time.Now()
		default:
			e.setIdle(false)
			e.attend(m)
			e.reacts = min(e.reacts, 40*time.Minute)
			lastMail = time.Now()
			rounds++
		}
	}
	return silence
}

// setIdle makes the hours in which nobody does anything cheap, by fewer polls, calls and look-ups.
func (e *emergency) setIdle(idle bool) {
	tick := time.Minute
	lookups := mounttest.DefaultPace
	if idle {
		tick = 30 * time.Minute
		lookups = mounttest.Pace(time.Hour)
	}

	if tick != e.firm.tick {
		e.firm.tick = tick
		e.firm.Put("config", lookups.Config())
	}
}
