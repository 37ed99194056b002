//go:build sim

package inbox_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// longSilence is how long a problem may last while the operator has no mail to act on.
const longSilence = 6 * time.Hour

// A harm is something that the search counts.
type harm string

const (
	deadEnd       harm = "a dead end"
	avoidableLock harm = "a lock by the engine or its advice"
	exceptedLock  harm = "an excepted lock"
	silentOutage  harm = "six critical hours without a mail"
	silentWarning harm = "six hours of a warning without a mail"
	endedPassword harm = "a valid password ended"
)

// tolerated says in how many of a hundred stories each harm may occur. A story with another harm fails.
var tolerated = map[harm]int{exceptedLock: 100, silentOutage: 3, silentWarning: 7, endedPassword: 8}

// TestMailIsEnough plays faults with default settings and an operator who knows only what mails, commands and Fusion's console show.
// Neither the engine nor its advice may lock a user, and every story must end with working applications and nothing critical.
//
// SEED and SEEDS select the stories as for TestIncidentsInAnyOrder.
func TestMailIsEnough(t *testing.T) {
	t.Parallel()
	seeds := seedsOf(t, 100)

	var mu sync.Mutex
	seedsWith := map[harm][]uint64{}
	var locks int
	var downtime time.Duration
	t.Cleanup(func() {
		t.Logf("%d stories have %d locks, and their applications are down for %.0f hours", len(seeds), locks, downtime.Hours())
		for _, h := range []harm{deadEnd, avoidableLock, exceptedLock, silentOutage, silentWarning, endedPassword} {
			found := slices.Sorted(slices.Values(seedsWith[h]))
			t.Logf("%d of %d stories have %s: %v", len(found), len(seeds), h, found)
			if most := tolerated[h] * max(len(seeds), 100) / 100; len(found) > most {
				t.Errorf("got %d stories with %s, want at most %d", len(found), h, most)
			}
		}
	})

	for _, seed := range seeds {
		t.Run(fmt.Sprint("seed-", seed), func(t *testing.T) {
			t.Parallel()
			playAtEitherPeriod(t, seed, func(s *site) {
				e := newEmergency(s, seed)
				harms := e.play()
				s.T.Logf("harms: %q, locks: %d, downtime: %v\n%s", harms, len(e.firm.locks), e.firm.downtime, strings.Join(e.firm.lines, "\n"))

				mu.Lock()
				defer mu.Unlock()
				locks += len(e.firm.locks)
				downtime += e.firm.downtime
				for _, h := range harms {
					seedsWith[h] = append(seedsWith[h], seed)
				}
			})
		})
	}
}

// playAtEitherPeriod plays half of the seeds at the default check_period, and the others with hourly checks.
func playAtEitherPeriod(t *testing.T, seed uint64, story func(*site)) {
	if seed%2 == 0 {
		playAtDefault(t, story)
	} else {
		play(t, story)
	}
}

// play plays the story, judges it, and returns its harms.
func (e *emergency) play() (harms []harm) {
	f := e.firm
	e.install()
	e.precede()
	f.downtime = 0 // an application that has not called yet is not down
	e.strike(e.fault)
	silences := e.repair()

	severity := e.worstSeverity()
	for h, occurred := range map[harm]bool{
		deadEnd:       severity == account.SeverityCritical,
		avoidableLock: slices.ContainsFunc(f.locks, lock.avoidable),
		exceptedLock:  slices.ContainsFunc(f.locks, func(l lock) bool { return !l.avoidable() }),
		silentOutage:  silences[account.SeverityCritical] >= longSilence,
		silentWarning: silences[account.SeverityWarning] >= longSilence,
		endedPassword: f.endedPasswords > 0,
	} {
		if !occurred {
			continue
		}
		harms = append(harms, h)
		if tolerated[h] == 0 {
			f.T.Errorf("the story has %s", h)
		}
	}
	return harms
}

// worstSeverity returns the severity of the firm's worst problem. An application that is down is critical, whatever its status says.
func (e *emergency) worstSeverity() account.Severity {
	if !e.firm.allWork() {
		return account.SeverityCritical
	}

	mount := e.firm.snapshot().Mounts[0]
	var all []account.Severity
	for _, status := range mount.Statuses {
		all = append(all, status.Severity)
	}
	for _, directory := range mount.Directories {
		all = append(all, directory.Severity)
	}

	for _, severity := range []account.Severity{account.SeverityCritical, account.SeverityWarning} {
		if slices.Contains(all, severity) {
			return severity
		}
	}
	return account.SeverityOK
}

// repair lets the operator follow each mail until no problem is left, or two reminders have passed. It returns for each severity the
// longest time that it lasted while no mail was unread.
func (e *emergency) repair() map[account.Severity]time.Duration {
	f := e.firm
	end := time.Now().Add(e.reacts + 52*time.Hour)
	silences := map[account.Severity]time.Duration{}
	var severity account.Severity
	var quietSince, waitsSince time.Time

	for rounds := 0; time.Now().Before(end) && rounds < 8*e.users+4; {
		f.work(f.tick)
		m, found := e.unread()
		if worst := e.worstSeverity(); found || worst != severity {
			severity = worst
			quietSince = time.Now()
		}
		silences[severity] = max(silences[severity], time.Since(quietSince))

		if !found {
			waitsSince = time.Time{}
		} else if waitsSince.IsZero() {
			waitsSince = m.Time
		}

		switch waited := time.Since(waitsSince); {
		case severity == account.SeverityOK && e.secondFault == "":
			return silences
		case !found:
			e.setIdle(time.Since(quietSince) > 130*time.Minute)
		case waited < e.reacts:
			e.setIdle(waited > 10*time.Minute && e.reacts-waited > 40*time.Minute)
		default:
			e.setIdle(false)
			e.attendWithColleague(m)
			e.reacts = min(e.reacts, 40*time.Minute)
			quietSince = time.Now()
			rounds++
		}
	}
	return silences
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
