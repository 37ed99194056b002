//go:build e2e

package consumers_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/client"
	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// caller is an application that sends requests to Oracle in several loops through package client. It may only read its own credential.
type caller struct {
	client *client.Client

	mu       sync.Mutex
	versions []int // for each loop, the credential version before its last successful request
	asked    int
	withheld int      // requests that the client failed with ErrRefused
	failed   []string // all other errors
}

// call starts the loops with one shared client. They run until the test ends.
func call(t *testing.T, m e2etest.Mount, pod *oraclesim.Server, loops int, options client.Options) *caller {
	t.Helper()
	application := m.WithPolicy(e2etest.ApplicationPolicy)
	options.Vault = application.Client.Logical()
	options.Path = application.Path + "/creds/gl"
	options.Base = e2etest.PodClient(t, pod).Transport
	used, err := client.New(options)
	e2etest.MustDo(t, err)
	c := &caller{client: used, versions: make([]int, loops)}

	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	for loop := range loops {
		running.Go(func() {
			for ctx.Err() == nil {
				version, err := c.ask(ctx)
				c.note(ctx, loop, version, err)
				e2etest.Pause(t, time.Millisecond) // ErrRefused returns at once, so avoid a busy loop
			}
		})
	}
	t.Cleanup(func() {
		cancel()
		running.Wait()
	})

	return c
}

// ask reads one row from the pod, and returns the credential version that the client had before.
func (c *caller) ask(ctx context.Context) (version int, err error) {
	credential, err := c.client.Credential(ctx)
	if err != nil {
		return 0, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, credential.RESTAPIURL+"ledgersLOV?limit=1", nil)
	if err != nil {
		return 0, err
	}
	response, err := c.client.HTTP().Do(request)
	if err != nil {
		return 0, err
	}
	_ = response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return 0, fmt.Errorf("the pod answered %s", response.Status)
	}

	return credential.Version, nil
}

func (c *caller) note(ctx context.Context, loop, version int, err error) {
	if ctx.Err() != nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.asked++

	switch {
	case errors.Is(err, client.ErrRefused):
		c.withheld++
	case err != nil:
		c.failed = append(c.failed, err.Error())
	default:
		c.versions[loop] = version
	}
}

// awaitVersion waits until each loop has had a successful request that started with this version. Without this wait, a request
// could span two rotations and be refused twice, which the client returns as an error.
func (c *caller) awaitVersion(t *testing.T, version int) {
	t.Helper()
	e2etest.Await(t, fmt.Sprintf("the application to use version %d", version), func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		return !slices.ContainsFunc(c.versions, func(v int) bool { return v != version })
	})
}

// callUnder rotates an integration several times while a caller uses it, and returns the number of refused logins. All of the
// caller's requests must succeed, in every mode.
func callUnder(t *testing.T, w e2etest.RotationMode, rotations, loops int, options client.Options) (refused int) {
	t.Helper()
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	pod := e2etest.StartRotatingPod(t, oraclesim.Switches{})
	r := m.AddRotating(pod, "gl", w)
	random := rand.New(rand.NewPCG(e2etest.Seed(t), 0))
	c := call(t, m, pod, loops, options)
	c.awaitVersion(t, 1)

	for n := range rotations {
		e2etest.Pause(t, time.Duration(random.Int64N(int64(readEvery))))
		m.Write("rotate/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"credential_version": n + 2, "rotation_phase": "idle"})
		c.awaitVersion(t, n+2)
	}

	for _, user := range r.Users {
		refused += e2etest.Refusals(pod, user)
		if state, err := pod.Pod().State(user); err != nil || state.Locks > 0 {
			t.Errorf("%s was locked %d times (%v)", user, state.Locks, err)
		}
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.failed) > 0 || c.withheld > 0 {
		t.Errorf("of %d requests %d failed and %d were withheld, want none: %q", c.asked, len(c.failed), c.withheld, c.failed)
	}

	t.Logf("%s: %d rotations, %d loops: %d requests, none failed, %d failed logins", w, rotations, loops, c.asked, refused)
	return refused
}

// A pair's next account is verified before it is served, and the previous one stays valid until the following rotation. A client
// that reads in between is never refused.
func TestClientOfPairIsNeverRefused(t *testing.T) {
	t.Parallel()
	for _, loops := range []int{1, 8} {
		t.Run(fmt.Sprint(loops), func(t *testing.T) {
			t.Parallel()
			refused := callUnder(t, e2etest.AsPair, e2etest.Rounds(t, "SOAK_ROTATIONS", 10), loops, client.Options{MaxAge: readEvery, MaxInFlight: loops})
			if refused != 0 {
				t.Errorf("%d logins of the application were refused, want none", refused)
			}
		})
	}
}

// The client relies on ttl alone to follow two scheduled rotations, which takes two minutes.
func TestClientFollowsScheduleOfPair(t *testing.T) {
	t.Parallel()
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	pod := e2etest.StartRotatingPod(t, oraclesim.Switches{})
	r := m.AddRotating(pod, "gl", e2etest.AsPair)
	m.Write("policies/each", e2etest.Fields{"rotation_period": "60s"}).Want(http.StatusOK)
	m.Patch("integrations/gl", e2etest.Fields{"policy": "each"}).Want(http.StatusOK)
	c := call(t, m, pod, 1, client.Options{})
	e2etest.Await(t, "two scheduled rotations", func() bool {
		e2etest.Pause(t, time.Second)
		return m.Read("creds/gl").Text("credential_version") == "3"
	})

	e2etest.Pause(t, time.Second) // let the application log in
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.failed) > 0 || c.withheld > 0 || c.versions[0] < 2 {
		t.Errorf("of %d requests %d failed and %d were withheld, the last with version %d: %q", c.asked, len(c.failed), c.withheld, c.versions[0], c.failed)
	}
	for _, user := range r.Users {
		if n := e2etest.Refusals(pod, user); n > 0 {
			t.Errorf("%d logins of %s were refused", n, user)
		}
	}
}

// With one account, a rotation makes the running requests fail: one for a single loop, and at most MaxInFlight for several. The
// client repeats all of them with the new password.
func TestClientOfOneAccountIsRefusedAtMostOncePerRotation(t *testing.T) {
	t.Parallel()
	const stalls = 2 // if a busy machine silences Vault for seven seconds, the client tests the old password itself
	for _, w := range []e2etest.RotationMode{e2etest.ThroughFusion, e2etest.ThroughDomain, e2etest.SelfManaged} {
		for loops, most := range map[int]int{1: 1, 8: 3} {
			t.Run(fmt.Sprint(w, loops), func(t *testing.T) {
				t.Parallel()
				rotations := e2etest.Rounds(t, "SOAK_ROTATIONS", 5)
				if refused := callUnder(t, w, rotations, loops, client.Options{}); refused > most*rotations+stalls {
					t.Errorf("%d logins were refused in %d rotations, want %d in each at most", refused, rotations, most)
				}
			})
		}
	}
}

// The client does not repeat a password that was changed in Oracle, however many requests the application makes. When Vault has a
// new password, the client continues without a restart.
func TestClientWithWrongPasswordDoesNotLockAccount(t *testing.T) {
	t.Parallel()
	m, pod, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	const loops = 8
	c := call(t, m, pod, loops, client.Options{RotationWait: time.Second})
	c.awaitVersion(t, 1)
	elsewhere := e2etest.ChangeInOracle(t, pod, e2etest.User)

	e2etest.Await(t, "the client to withhold a hundred requests", func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		return c.withheld > 100
	})

	if n := e2etest.Refusals(pod, e2etest.User); n < 1 || n > 4 {
		t.Errorf("%d logins were refused, want at most MaxInFlight, 3, and the check of the engine", n)
	}
	m.Write("integrations/gl", e2etest.Fields{"password": elsewhere}).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok"})

	c.awaitVersion(t, 2)
	if state, err := pod.Pod().State(e2etest.User); err != nil || state.Locks > 0 {
		t.Errorf("the account was locked %d times (%v)", state.Locks, err)
	}
	if n := e2etest.Refusals(pod, e2etest.User); n > 4 {
		t.Errorf("%d logins were refused in all, want 4 at most", n)
	}
}
