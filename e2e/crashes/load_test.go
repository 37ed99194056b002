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

	"vault-plugin-secrets-oracle-financials/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// load rotates integrations, each of them one rotation after the other, while a test breaks what they run on. Whenever a
// rotation does not end well, it waits until the engine has settled it by itself, and then wants the live password in
// creds and no account locked.
type load struct {
	t    *testing.T
	pod  *oraclesim.Server
	all  []e2etest.Rotating
	seed uint64        // of whatever is left to chance here
	rest time.Duration // the longest between two rotations of one integration
	// grace is for how long creds may serve what is not live any more, of an integration that is settled: a Vault that has
	// lost its leadership may answer a read before it knows.
	grace time.Duration

	asked  atomic.Pointer[e2etest.Mount] // at whom requests are sent
	ending atomic.Bool
	work   sync.WaitGroup

	mu      sync.Mutex
	epoch   context.Context
	cancel  context.CancelFunc
	rotated int            // rotations that were answered with success
	found   map[string]int // those that were not, by the phase in which they were found; idle: they did not begin, or had ended
	helped  map[string]int // what a person had to say
	longest time.Duration  // until one was settled
	gone    time.Time      // since when Vault has asked a process that is dead; zero: it does not
}

// settleLimit is how long a rotation may take to be settled: twice a request's deadline and margin, for a resent one, and
// as much for the logins between, which wait for charges that were lost with their process.
const settleLimit = 4 * time.Minute

// newLoad makes integrations of each way: so many.
func newLoad(t *testing.T, m e2etest.Mount, perWay int) *load {
	t.Helper()
	l := &load{t: t, pod: e2etest.StartRotatingPod(t, oraclesim.Switches{}), seed: e2etest.Seed(t), rest: 400 * time.Millisecond, found: map[string]int{}, helped: map[string]int{}}
	l.ask(m)
	for n := range perWay {
		for _, w := range e2etest.Ways() {
			l.all = append(l.all, m.AddRotating(l.pod, fmt.Sprintf("%s-%d", strings.ReplaceAll(string(w), "_", "-"), n), w))
		}
	}
	return l
}

// ask directs requests to a mount from now on, and calls off those that are under way at another Vault.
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
	l.t.Cleanup(func() { // where the test ended early
		l.ending.Store(true)
		l.work.Wait()
	})
	for n, r := range l.all {
		l.work.Go(func() { l.keepRotating(r, rand.New(rand.NewPCG(l.seed, uint64(n)))) })
	}
}

// end lets what is under way be settled, and says what it came to.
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
	l.t.Logf("%d rotations of %d integrations went well; others were interrupted, and found in the phases %v (and %d times in none); the longest was settled after %s; people had to say %v; at most %d logins in a row were refused",
		l.rotated, len(l.all), l.found, idle, l.longest.Round(time.Second), l.helped, longestRow)
	if len(l.found) == 0 { // that every one was interrupted, on a slow machine, only verifies more
		l.t.Errorf("no rotation was interrupted, so this test shows nothing")
	}
}

func (l *load) keepRotating(r e2etest.Rotating, chance *rand.Rand) {
	last := time.Now() // that it rotated
	for !l.ending.Load() {
		got, err := l.try("write", "rotate/"+r.Name, nil)
		if well := err == nil && got.Status == http.StatusOK && len(got.Warnings) == 0 && e2etest.Settled(got); well {
			l.count()
			last = time.Now()
		} else {
			l.settle(r)
			if time.Since(last) > settleLimit {
				l.free(r)
				last = time.Now()
			}
			e2etest.Pause(l.t, l.rest) // it may not have begun, and then for a reason that lasts
		}
		l.want(r)
		e2etest.Pause(l.t, time.Duration(chance.Int64N(int64(l.rest))))
	}
}

func (l *load) count() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.rotated++
}

// settle waits until the engine has settled what was interrupted.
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
			if forPeople(status) {
				l.help(r, status)
			}
		}
		if time.Since(begun) > settleLimit {
			l.t.Errorf("%s was not settled within %s: %s %v", r.Name, settleLimit, status.Raw, err)
			return
		}
		e2etest.Pause(l.t, 200*time.Millisecond)
	}
}

// forPeople says of a status that the engine waits for a person: it spent its budget on logins that were lost with their
// processes, or were refused. The protocol leaves this to people, and nothing else.
func forPeople(status e2etest.Answer) bool {
	return status.Text("state") == "unresolved" || status.Text("reason") == "login_unanswered" || status.Text("state") == "rejected"
}

// help is a person who does what the status says.
func (l *load) help(r e2etest.Rotating, status e2etest.Answer) {
	user, actions := "current", []string{"release"}
	if status.Text("state") == "unresolved" {
		actions = []string{"use_pending", "use_current", "use_previous"}
		if r.Way == e2etest.AsPair {
			user = "standby"
		}
	}
	for _, action := range actions {
		if l.reconcile("reconcile/"+r.Name, e2etest.Fields{"action": action, "account": user}) {
			l.note(l.helped, fmt.Sprintf("%s of %s in %s (%s)", action, r.Way, status.Text("state"), status.Text("reason")))
			return
		}
	}
}

// free is a person who looks why an integration that is well is not rotated any more: its directory, or the standby of a
// pair, waits for a person.
func (l *load) free(r e2etest.Rotating) {
	if r.Way == e2etest.AsPair && l.reconcile("reconcile/"+r.Name, e2etest.Fields{"action": "release", "account": "standby"}) {
		l.note(l.helped, "release of a standby")
	}
	if r.Way != e2etest.ThroughFusion && r.Way != e2etest.AsPair {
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

// want complains unless creds serves the live password and no account was ever locked. While Vault is down it waits; and
// while a rotation is under way that went on without its request.
func (l *load) want(r e2etest.Rotating) {
	begun := time.Now()
	for l.t.Context().Err() == nil {
		creds, err := l.try("read", "creds/"+r.Name, nil)
		fault := ""
		if err == nil && creds.Status == http.StatusOK {
			if fault = r.Lost(l.pod.Pod(), creds); fault == "" {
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

// goneFor is for how long Vault asks a dead process before somebody reloads the plugin: it notices most deaths at once.
const goneFor = 30 * time.Second

// revive is an operator who reloads a plugin of which Vault has not noticed that it died: a process that is killed while Vault
// is just starting it is asked for ever (docs/troubleshooting.md).
func (l *load) revive(got e2etest.Answer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch dead := got.Status == http.StatusInternalServerError && bytes.Contains(got.Raw, []byte("connection refused")); {
	case !dead:
		l.gone = time.Time{}
	case l.gone.IsZero():
		l.gone = time.Now()
	case time.Since(l.gone) > goneFor:
		_, err := l.asked.Load().Client.Logical().WriteWithContext(l.epoch, "sys/plugins/reload/backend", e2etest.Fields{"plugin": e2etest.PluginName})
		l.helped[fmt.Sprintf("reload of the plugin (%v)", err)]++
		l.gone = time.Time{}
	}
}

// awaitSet waits for the next request that sets a password, so that what is done then comes into its middle; but not for
// long: when all wait to be settled, the next such request would be a settling.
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
