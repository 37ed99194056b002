//go:build sim

package crashes_test

import (
	"fmt"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A scenario is an operation that changes a password. Its run function starts the operation and waits for its end.
type scenario struct {
	name  string
	start *snapshot
	run   func(*trial)
	// again is what the operator who started the operation does if it had no effect. It is nil if no operator is watching.
	again func(*trial)
	// refuses is set if Oracle refuses a login even without a fault. One unanswered login then uses up the engine's budget.
	refuses bool
}

// TestNoPasswordIsLostAtAnyCrashPoint takes every operation that changes a password. It lets each storage write and each request to
// Oracle or a directory fail, or be the last of its process. It then starts a new process on the same storage, and runs the sweep.
//
// At every instant, the valid password must be stored, nobody may be locked, and the password that applications read of a pair
// must log in. In the end, applications must read the valid password, no rotation may be in progress, and at most one new password
// may have been sent.
func TestNoPasswordIsLostAtAnyCrashPoint(t *testing.T) {
	t.Parallel()
	for _, w := range mounttest.RotationModes() {
		t.Run(string(w), func(t *testing.T) {
			t.Parallel()
			for _, sc := range scenarios(t, w) {
				var sum outcomes
				sc.tryAllPoints(t, &sum)
				t.Logf("%-16s %-36s %s", w, sc.name, &sum)
			}
		})
	}
}

// tryAllPoints plays a scenario with every fault at each instant, until the instant is not reached. The plain rotation always gets all
// combinations. For the other scenarios the faults take turns: each is played at every third instant, with -short at every seventh, and
// with RAPID_CHECKS alone at all of them. RAPID_SEED shifts the turns.
func (sc scenario) tryAllPoints(t *testing.T, sum *outcomes) {
	t.Helper()
	turns := 3
	switch {
	case sc.name == "rotate" || mounttest.Soaking() && !testing.Short():
		turns = 1
	case testing.Short():
		turns = 7
	}

	shift, _ := strconv.Atoi(os.Getenv("RAPID_SEED"))
	for i, first := range firstPoints(sc.start.way) {
		first.n += (i + shift%turns) % turns
		for p := first; ; p.n += turns {
			tried := sc.try(t, p)
			if tried.excuse != "" && !sc.refuses {
				tried.failure = "a person was needed: " + tried.excuse
			}
			sum.add(t, fmt.Sprintf("%s, %s, %+v", sc.start.way, sc.name, p), tried)
			if !tried.reached {
				break
			}
		}
	}
}

func firstPoints(w mounttest.RotationMode) []point {
	var all []point
	for _, what := range mounttest.WriteFaults() {
		all = append(all, point{what: what, n: 1})
	}
	for _, what := range networkFaultKinds() {
		all = append(all, point{what: what, n: 1})
		if w == mounttest.ThroughDomain {
			all = append(all, point{what: what, domain: true, n: 1})
		}
	}
	return all
}

// try plays one trial. The first fault hits while the password is changed, and the others during the recovery.
func (sc scenario) try(t *testing.T, first point, then ...point) (result outcome) {
	t.Helper()
	sc.start.play(t, func(tr *trial) {
		tr.fullPace = first.n%10 == 3 // about a tenth; even short operations reach the third instant
		tr.arm(first)
		sc.run(tr)
		result.reached = tr.disarm()
		tr.revive()

		for _, p := range then {
			tr.arm(p)
			tr.advance(3 * time.Hour)
			tr.disarm()
			tr.revive()
		}

		result.recovery, result.excuse = tr.awaitRecovery(sc)
		result.failure = tr.firstFailure()
	})

	return result
}

// awaitRecovery lets up to two days pass until the mount is healthy and idle. An operator who is watching repeats the request
// meanwhile. It returns how long the recovery took, and the excuse if it needed an operator.
func (tr *trial) awaitRecovery(sc scenario) (rest time.Duration, excuse string) {
	for _, d := range []time.Duration{time.Minute, 10 * time.Minute, 50 * time.Minute, 5 * time.Hour, 6 * time.Hour, 12 * time.Hour, 24 * time.Hour} {
		tr.advance(d)
		if sc.again != nil && d >= 50*time.Minute {
			sc.again(tr)
		}
		if tr.problem() == "" {
			break
		}
	}

	rest = time.Since(tr.began)
	tr.late.Wait()

	if waited := time.Since(tr.began) > rest; waited || rest > time.Hour {
		tr.advance(7 * time.Hour)
	} else {
		tr.Put("check/gl", nil) // this login shows as much as the next scheduled one
		tr.advance(time.Minute) // a rotation that waited for the login continues
	}

	excuse = tr.callOperator()
	if why := tr.problem(); why != "" {
		tr.failf("in the end: %s", why)
	}
	if len(tr.sent) > 1 {
		tr.failf("%d different passwords were sent", len(tr.sent))
	}
	return rest, excuse
}

// update returns a function that writes to path as an operator, and ignores the result.
func update(path string, data map[string]any) func(*trial) {
	return func(tr *trial) { _, _ = tr.Do(logical.UpdateOperation, path, data) }
}

func scenarios(t *testing.T, w mounttest.RotationMode) []scenario {
	t.Helper()
	first := newSnapshot(t, w, oraclesim.Switches{}, func(*trial) {})
	verified := newSnapshot(t, w, oraclesim.Switches{}, rotateAll)

	scheduled := newSnapshot(t, w, oraclesim.Switches{}, awaitRotation)
	history := newSnapshot(t, w, oraclesim.Switches{PasswordHistory: 5}, rotateAll)
	all := []scenario{
		{name: "the first rotation", start: first, run: update("rotate/gl", nil)},
		{name: "rotate", start: verified, run: update("rotate/gl", nil)},
		{name: "rotate, passwords may not repeat", start: history, run: update("rotate/gl", nil)},
		{name: "schedule", start: scheduled, run: func(tr *trial) { tr.advanceWithoutRevive(3 * time.Minute) }},
	}

	all = append(all, candidateScenarios(t, w)...)
	all = append(all, reconcileScenarios(t, w)...)
	if w == mounttest.ThroughFusion {
		all = append(all, directoryScenarios(t)...)
	}
	return all
}

// awaitRotation lets time pass until a minute before the next scheduled rotation.
func awaitRotation(tr *trial) {
	rotateAll(tr)
	tr.Put("policies/default", map[string]any{"check_period": "6h", "rotation_period": "4d"})
	due, err := time.Parse(time.RFC3339, tr.Read("status/gl")["next_rotation_time"].(string))
	mounttest.Must(tr.T, err)
	tr.advance(time.Until(due) - time.Minute)
}

// advanceWithoutRevive lets time pass, but does not replace a process that dies. The time after the armed fault is idle.
func (tr *trial) advanceWithoutRevive(d time.Duration) {
	end := time.Now().Add(d)
	for tr.hasFault() && time.Now().Before(end) {
		tr.Advance(min(time.Until(end), time.Minute))
		if tr.disk.IsDead() {
			tr.Stop() // its rounds would go on, without any effect
		}
	}
	tr.advance(time.Until(end))
}
