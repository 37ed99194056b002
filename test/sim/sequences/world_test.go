//go:build sim

package sequences_test

import (
	"fmt"
	"regexp"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"

	"github.com/hashicorp/vault/sdk/logical"
	"pgregory.net/rapid"
)

// A world is the state of one sequence: a mount, its processes, a pod, and the test's model of them.
type world struct {
	kind           string // the name of the subtest
	counters       *counters
	rt             *rapid.T
	directory      string // the type of the directory, or noDirectory
	pair           bool
	people, others bool // whether operators and other clients log in, besides the engine
	fullPace       bool // long waits keep the default pace
	checker        *checker
	began          time.Time

	sim            *oraclesim.Server
	pod            *oraclesim.Pod
	usualSwitches  oraclesim.Switches // the pod's switches outside of outages
	podClockOffset time.Duration      // how far the pod's clock is ahead

	storage      *logical.InmemStorage // outlives the processes
	peek         func(key string) *logical.StorageEntry
	*process                   // the active process
	suspended    *process      // a suspended process that another has replaced, or nil
	clockSetBack time.Duration // how far the engine's clock has been set back in total

	followingWarning bool            // followWarning is running
	concurrentWrites []string        // the passwords that writeConcurrently is writing
	followed         map[string]int  // how often finish has followed each advice
	failedAtDomain   map[string]bool // by user: a domain that the pod does not use for logins counts failed ones
	model
}

// newWorld returns the world for a new sequence.
func newWorld(rt *rapid.T, kind string, counted *counters) *world {
	mounttest.StartClock()
	w := &world{
		kind: kind, counters: counted, rt: rt, directory: noDirectory, checker: newChecker(counted), began: time.Now(),
		storage: &logical.InmemStorage{}, failedAtDomain: map[string]bool{}, followed: map[string]int{}, model: newModel(),
	}
	w.startPod()
	w.peek = peeker(w.storage)
	w.process = &process{}
	rt.Cleanup(func() {
		w.suspended.kill()
		w.kill()
	})

	return w
}

// must fails the sequence at once if err is not nil.
func must(rt *rapid.T, err error) {
	rt.Helper()
	if err != nil {
		rt.Fatal(err)
	}
}

// engineTime returns the time that the engine's clock would show after all changes by setEngineClock. Fake time cannot go back,
// so that action shifts the stored times instead.
func (w *world) engineTime() time.Time { return time.Now().Add(-w.clockSetBack) }

// log writes a line to the sequence's log, with the time since its start.
func (w *world) log(format string, values ...any) {
	w.rt.Logf("%12v  %s", time.Since(w.began).Round(time.Second), fmt.Sprintf(format, values...))
}

// sleep lets time pass, with fewer rounds of lookups if the wait is long and has no fault.
func (w *world) sleep(d time.Duration) {
	if w.directory != domainDirectory || w.fullPace || w.hasFault() {
		w.advance(d)
		return
	}
	mounttest.Idle(d, w.advance, func(pace mounttest.Pace) {
		w.mustAnswer(w.rt, logical.UpdateOperation, "config", pace.Config(), nil)
		synctest.Wait()
	})
}

// hasFault reports whether a fault of the pod or of a process lasts, or is yet to happen.
func (w *world) hasFault() bool {
	w.Lock()
	delayedChanges := w.held
	w.Unlock()
	return mounttest.HasFault(w.pod) || delayedChanges > 0 || !w.noFaultPending() || w.injector.isSuspended() || w.suspended != nil
}

// advance lets time pass, and replaces a process that dies meanwhile.
func (w *world) advance(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); {
		time.Sleep(min(time.Until(end), max(d/8, time.Minute)))
		synctest.Wait()
		w.revive()
		w.applyOverdueChanges()
	}
}

// step wraps an action with what must happen before and after every step.
func (w *world) step(name string, action func(*rapid.T)) func(*rapid.T) {
	return func(rt *rapid.T) {
		time.Sleep(time.Second) // no two steps happen at the same instant
		synctest.Wait()
		w.revive()
		w.applyOverdueChanges()
		w.forgetLookUps()
		w.forgetGrants()
		w.log("%s", name)
		action(rt)
		synctest.Wait()
		w.revive()
		w.counters.add("steps", 1)
	}
}

var refusedPassword = regexp.MustCompile(`Oracle rejected this password before, so the engine does not try it again until (\S+)\. `)

// checkRefusalExpires checks that the engine remembers a refused password only for a limited time (promise 7), because Oracle
// also refuses the right password after a lock.
func (w *world) checkRefusalExpires(text string) {
	found := refusedPassword.FindStringSubmatch(text)
	if found == nil {
		return
	}
	until, err := time.Parse(time.RFC3339, found[1])
	if left := time.Until(until); err != nil || left < -time.Second || left > max(time.Hour, w.policy().OperatorLoginWindow)+maxClockStep {
		w.checker.failf("promise 7: a refused password is known until %s, in %v", found[1], left)
	}
}

// maxClockStep is how far in the future a stored time may lie after the clock was set back.
const maxClockStep = 6 * time.Minute
