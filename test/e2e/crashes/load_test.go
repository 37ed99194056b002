//go:build e2e

package crashes_test

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// load rotates several integrations continuously while a test breaks Vault or the plugin. After an interrupted rotation, it waits
// until the engine has settled it. It then checks that creds/ has the valid password and that no account was locked.
type load struct {
	t    *testing.T
	pod  *oraclesim.Server
	all  []e2etest.Rotating
	seed uint64        // seed of all random choices
	rest time.Duration // longest pause between two rotations of one integration
	// grace is how long creds/ may serve an outdated password of a settled integration. A node that has lost its leadership may
	// answer a read before it notices.
	grace time.Duration

	asked  atomic.Pointer[e2etest.Mount] // the mount, at the node that gets the requests
	ending atomic.Bool
	work   sync.WaitGroup

	mu      sync.Mutex
	epoch   context.Context
	cancel  context.CancelFunc
	rotated int            // successful rotations
	found   map[string]int // other rotations, by the phase seen afterwards; idle means not started or already over
	helped  map[string]int // operator actions that were needed
	longest time.Duration  // longest time to settle a rotation
	gone    time.Time      // since when Vault has called a dead plugin process, or zero
}

// settleLimit is how long the engine may take to settle a rotation. It covers the deadline and margin of a request and of its
// repetition, and as much again for the logins in between, which wait for logins that were lost with their process.
const settleLimit = 4 * time.Minute

// newLoad creates perMode integrations for each rotation mode.
func newLoad(t *testing.T, m e2etest.Mount, perMode int) *load {
	t.Helper()
	l := &load{
		t: t, pod: e2etest.StartRotatingPod(t, oraclesim.Switches{NoAPILockLag: true}), seed: e2etest.Seed(t),
		rest: 400 * time.Millisecond, found: map[string]int{}, helped: map[string]int{},
	}
	l.ask(m)

	for n := range perMode {
		for _, w := range e2etest.RotationModes() {
			l.all = append(l.all, m.AddRotating(l.pod, fmt.Sprintf("%s-%d", strings.ReplaceAll(string(w), "_", "-"), n), w))
		}
	}
	return l
}

// ask directs later requests to m. If m is at another node, it cancels the running requests.
func (l *load) ask(m e2etest.Mount) {
	if before := l.asked.Swap(&m); before != nil && before.Client == m.Client {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.cancel != nil {
		l.cancel()
	}
	l.epoch, l.cancel = context.WithCancel(l.t.Context())
}

func (l *load) start() {
	l.t.Cleanup(func() { // in case the test ends early
		l.ending.Store(true)
		l.work.Wait()
	})
	for n, r := range l.all {
		l.work.Go(func() { l.keepRotating(r, rand.New(rand.NewPCG(l.seed, uint64(n)))) })
	}
}

// needsFault reports whether a test that has caused done of the wanted faults should cause another. On a busy machine they can all
// miss the rotations, so up to five times as many are caused until one has interrupted a rotation.
func (l *load) needsFault(done, wanted int) bool {
	l.mu.Lock()
	defer l.mu.Unlock()

	for phase := range l.found {
		if phase != "idle" {
			return done < wanted
		}
	}
	return done < 5*wanted
}

// end waits until the running rotations are settled, and logs the results.
func (l *load) end() {
	l.t.Helper()
	l.ending.Store(true)
	l.work.Wait()
	longestRow := 0
	for _, r := range l.all {
		for _, user := range r.Users {
			state, err := l.pod.Pod().State(user)
			e2etest.MustDo(l.t, err)
			longestRow = max(longestRow, state.RefusedInARowMax)
		}
	}
	idle := l.found["idle"]
	delete(l.found, "idle")
	l.t.Logf("%d rotations of %d integrations went well; others were interrupted, and found in the phases %v (and %d times in none); "+
		"the longest was settled after %s; people had to say %v; at most %d logins in a row were refused",
		l.rotated, len(l.all), l.found, idle, l.longest.Round(time.Second), l.helped, longestRow)
	if len(l.found) == 0 { // on a slow machine all may be interrupted, which only tests more
		l.t.Errorf("no rotation was interrupted, so this test shows nothing")
	}

	interrupted := 0
	for _, n := range l.found {
		interrupted += n
	}
	if lost := l.helped[checkAfterLostRecord]; lost > interrupted {
		l.t.Errorf("%d rotations lost their record, but only %d were interrupted", lost, interrupted)
	}
}

func (l *load) keepRotating(r e2etest.Rotating, random *rand.Rand) {
	last := time.Now() // time of the last successful rotation
	for !l.ending.Load() {
		got, err := l.try("write", "rotate/"+r.Name, nil)
		if well := err == nil && got.Status == http.StatusOK && len(got.Warnings) == 0 && e2etest.Settled(got); well {
			l.count()
			last = time.Now()
		} else {
			l.settle(r)
			if time.Since(last) > settleLimit {
				l.releaseDependencies(r)
				last = time.Now()
			}
			e2etest.Pause(l.t, l.rest) // it may have been refused, and an immediate retry would be refused too
		}

		l.want(r)
		e2etest.Pause(l.t, time.Duration(random.Int64N(int64(l.rest))))
	}
}

func (l *load) count() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.rotated++
}

// settle waits until the engine has settled an interrupted rotation.
func (l *load) settle(r e2etest.Rotating) {
	begun, seen := time.Now(), ""
	for l.t.Context().Err() == nil {
		status, err := l.try("read", "status/"+r.Name, nil)
		if err == nil && status.Status == http.StatusOK {
			if seen == "" {
				seen = status.Text("rotation_phase")
				l.note(l.found, seen)
			}
			if e2etest.Settled(status) {
				l.took(time.Since(begun))
				return
			}

			if needsOperator(status) {
				l.help(r, status)
			}
			if lacksRecord(status) {
				l.check(r)
			}
		}

		if time.Since(begun) > settleLimit {
			l.t.Errorf("%s was not settled within %s: %s %v", r.Name, settleLimit, status.Raw, err)
			return
		}
		e2etest.Pause(l.t, 200*time.Millisecond)
	}
}

// needsOperator reports whether the engine has used up its login budget on lost or refused logins. That is the only case in which
// the rotation protocol waits for an operator.
func needsOperator(status e2etest.Answer) bool {
	state := status.Text("state")
	return state == "unresolved" || state == "rejected" || status.Text("reason") == "login_unanswered" || needsReset(status)
}

func needsReset(status e2etest.Answer) bool {
	return strings.Contains(status.Text("action"), "count_reset=true")
}

// lacksRecord reports whether a rotation has ended without its check record, which it stores after the password. The status then knows
// no login with that password until the next check, which is scheduled for later than this test lasts.
func lacksRecord(status e2etest.Answer) bool {
	return status.Text("rotation_phase") == "idle" && status.Text("reason") == "never_checked"
}

const checkAfterLostRecord = "check after a lost record"

// check requests the check that the status offers.
func (l *load) check(r e2etest.Rotating) {
	if done, err := l.try("write", "check/"+r.Name, nil); err == nil && e2etest.Settled(done) {
		l.note(l.helped, checkAfterLostRecord)
	}
}

// help acts as an operator who follows the advice in the status, but enters no password. So it succeeds only if the engine holds the valid one.
func (l *load) help(r e2etest.Rotating, status e2etest.Answer) {
	user, actions := "current", []string{"release"}
	if status.Text("state") == "unresolved" {
		actions = []string{"use_pending", "use_current", "use_previous"}
		if r.Mode == e2etest.AsPair {
			user = "standby"
		}
	}

	reset := needsReset(status)
	if reset {
		user = l.resetCount(r, status)
	}

	for _, action := range actions {
		if l.reconcile("reconcile/"+r.Name, e2etest.Fields{"action": action, "account": user, "count_reset": reset}) {
			l.note(l.helped, fmt.Sprintf("%s of %s in %s (%s), count_reset=%t", action, r.Mode, status.Text("state"), status.Text("reason"), reset))
			return
		}
	}
}

// releaseDependencies acts as an operator who finds out why a healthy integration is not rotated: its directory or its standby
// account is held.
func (l *load) releaseDependencies(r e2etest.Rotating) {
	if r.Mode == e2etest.AsPair && l.reconcile("reconcile/"+r.Name, e2etest.Fields{"action": "release", "account": "standby"}) {
		l.note(l.helped, "release of a standby")
	}
	if r.Mode != e2etest.ThroughFusion && r.Mode != e2etest.AsPair {
		return
	}
	directory, err := l.try("read", "directories/"+r.Name, nil)
	if err == nil && directory.Text("state") != "ok" && l.reconcile("directories/"+r.Name+"/reconcile", e2etest.Fields{"action": "release"}) {
		l.note(l.helped, "release of a directory in "+directory.Text("state"))
	}
}

func (l *load) reconcile(path string, said e2etest.Fields) bool {
	done, err := l.try("write", path, said)
	return err == nil && done.Status == http.StatusOK
}

func (l *load) note(where map[string]int, what string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	where[what]++
}

func (l *load) took(d time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.longest = max(l.longest, d)
}

// want checks that creds/ serves the valid password and that no account was ever locked. It waits while Vault is down, and while
// a rotation continues after its request has ended.
func (l *load) want(r e2etest.Rotating) {
	begun := time.Now()
	for l.t.Context().Err() == nil && !l.t.Failed() {
		creds, err := l.try("read", "creds/"+r.Name, nil)
		fault := ""
		if err == nil && creds.Status == http.StatusOK {
			fault = r.Problem(l.pod.Pod(), creds)
			if fault == "" {
				return
			}
		}

		status, err := l.try("read", "status/"+r.Name, nil)
		switch answered := err == nil && status.Status == http.StatusOK; {
		case fault != "" && answered && !e2etest.Settled(status):
			l.settle(r)
			begun = time.Now()
		case fault != "" && answered && time.Since(begun) > l.grace+time.Second:
			l.t.Errorf("%s; its status is %s", fault, status.Raw)
			l.ending.Store(true)
			return

		case time.Since(begun) > settleLimit:
			l.t.Errorf("creds/%s was not served for %s: %d %v", r.Name, settleLimit, creds.Status, err)
			return
		}

		e2etest.Pause(l.t, 100*time.Millisecond)
	}
}

// try sends one request, which may fail.
func (l *load) try(verb, path string, data e2etest.Fields) (e2etest.Answer, error) {
	l.mu.Lock()
	ctx := l.epoch
	l.mu.Unlock()
	got, err := try(ctx, *l.asked.Load(), verb, path, data)
	l.revive(got)
	return got, err
}

// deadPluginLimit is how long Vault may call a dead process before the test reloads the plugin. Vault notices most deaths at once.
const deadPluginLimit = 30 * time.Second

// revive acts as an operator who reloads a plugin whose death Vault has missed. If a process is killed while Vault starts it,
// Vault keeps calling it forever (docs/runbook/README.md).
func (l *load) revive(got e2etest.Answer) {
	l.mu.Lock()
	defer l.mu.Unlock()

	switch dead := got.Status == http.StatusInternalServerError && bytes.Contains(got.Raw, []byte("connection refused")); {
	case !dead:
		l.gone = time.Time{}
	case l.gone.IsZero():
		l.gone = time.Now()
	case time.Since(l.gone) > deadPluginLimit:
		_, err := l.asked.Load().Client.Logical().WriteWithContext(l.epoch, "sys/plugins/reload/backend", e2etest.Fields{"plugin": e2etest.PluginName})
		l.helped[fmt.Sprintf("reload of the plugin (%v)", err)]++
		l.gone = time.Time{}
	}
}

// awaitSet waits for the next request that sets a password, so that the caller's fault hits a running rotation. It gives up after
// two seconds, because all integrations may be waiting to be settled.
func (l *load) awaitSet() {
	now := l.pod.Pod().Now()
	ctx, cancel := context.WithTimeout(l.t.Context(), 2*time.Second)
	defer cancel()
	_, _ = l.pod.Pod().AwaitRequest(ctx, func(r oraclesim.Request) bool { return e2etest.SetsPassword(r) && r.Time.After(now) })
}

// try sends one read or write, which may fail without failing the test.
func try(ctx context.Context, m e2etest.Mount, verb, path string, data e2etest.Fields) (e2etest.Answer, error) {
	return m.Try(ctx, verb, path, func(ctx context.Context, c *api.Logical, full string) (err error) {
		if verb == "read" {
			_, err = c.ReadWithContext(ctx, full)
		} else {
			_, err = c.WriteWithContext(ctx, full, data)
		}
		return err
	})
}
