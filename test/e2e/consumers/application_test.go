//go:build e2e

package consumers_test

import (
	"context"
	"math/rand/v2"
	"net/http"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// application reads creds/ at short intervals, and sends a GET to Oracle with each result. As applications should, it never
// repeats a password that Oracle has refused, because it would lock its own account.
type application struct {
	e2etest.Mount
	client *http.Client
	pod    *oraclesim.Server

	mu       sync.Mutex
	version  string        // credential version of the last accepted login
	moved    chan struct{} // closed when version changes
	refused  map[string]int
	logins   int
	withheld int // reads that returned a password that was already refused
}

// readEvery is how often the application reads.
const readEvery = 50 * time.Millisecond

func startApplication(t *testing.T, m e2etest.Mount, pod *oraclesim.Server) *application {
	t.Helper()
	a := &application{
		Mount: m.WithPolicy(e2etest.ApplicationPolicy), client: e2etest.PodClient(t, pod),
		pod: pod, moved: make(chan struct{}), refused: map[string]int{},
	}

	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		tick := time.NewTicker(readEvery)
		defer tick.Stop()
		for ctx.Err() == nil {
			a.useOnce(ctx)
			select {
			case <-tick.C:
			case <-ctx.Done():
			}
		}
	})
	t.Cleanup(func() {
		cancel()
		running.Wait()
	})

	return a
}

// useOnce reads the credential and logs in with it.
func (a *application) useOnce(ctx context.Context) {
	creds, err := a.Try(ctx, "read", "creds/gl", func(ctx context.Context, c *api.Logical, full string) error {
		_, err := c.ReadWithContext(ctx, full)
		return err
	})

	if err != nil || creds.Status != http.StatusOK {
		if ctx.Err() == nil {
			a.T.Errorf("creds answers %d: %v", creds.Status, err)
		}
		return
	}

	version := creds.Text("credential_version")
	if a.refusedBefore(version) {
		return
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, creds.Text("rest_api_url")+"ledgersLOV?limit=1", nil)
	if err != nil {
		a.T.Error(err)
		return
	}
	request.SetBasicAuth(creds.Text("username"), creds.Text("password"))
	response, err := a.client.Do(request)
	if err != nil {
		return
	}
	_ = response.Body.Close()
	a.note(version, response.StatusCode)
}

func (a *application) refusedBefore(version string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.refused[version] == 0 {
		return false
	}
	a.withheld++
	return true
}

func (a *application) note(version string, status int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.logins++
	if status != http.StatusOK {
		a.refused[version]++
	}
	if version != a.version && status == http.StatusOK {
		a.version = version
		close(a.moved)
		a.moved = make(chan struct{})
	}
}

// await waits until the application has logged in with this credential version.
func (a *application) await(version string) {
	a.T.Helper()
	limit := time.NewTimer(e2etest.WaitLimit)
	defer limit.Stop()
	for {
		a.mu.Lock()
		now, moved := a.version, a.moved
		a.mu.Unlock()
		if now == version {
			return
		}

		select {
		case <-moved:
		case <-limit.C:
			a.T.Fatalf("the application logged in with version %s last, want %s", now, version)
		}
	}
}

// rotateUnder rotates an integration several times while an application uses it, and returns the number of the application's
// refused logins. Each rotation starts shortly after the application has picked up the previous one.
func rotateUnder(t *testing.T, w e2etest.RotationMode, rotations int, meet func(n int, pod *oraclesim.Server)) (refused int) {
	t.Helper()
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	pod := e2etest.StartRotatingPod(t, oraclesim.Switches{})
	r := m.AddRotating(pod, "gl", w)
	random := rand.New(rand.NewPCG(e2etest.Seed(t), 0))
	a := startApplication(t, m, pod)
	a.await("1")

	var longest time.Duration
	for n := range rotations {
		meet(n, pod)
		version := strconv.Itoa(n + 2)
		rotated := m.Write("rotate/gl", nil).Want(http.StatusOK)
		if rotated.Text("credential_version") == version {
			longest = max(longest, time.Since(lastChange(pod, r)))
		}
		a.await(version) // also if the engine had to settle the rotation
		e2etest.Await(t, "the rotation to end", func() bool { return e2etest.Settled(m.Read("status/gl")) })
		e2etest.Pause(t, time.Duration(random.Int64N(int64(readEvery))))
	}

	if fault := r.Problem(pod.Pod(), m.Read("creds/gl")); fault != "" {
		t.Error(fault)
	}

	for _, user := range r.Users {
		state, err := pod.Pod().State(user)
		e2etest.MustDo(t, err)
		if state.Locks > 0 || state.RefusedInARowMax > 1 {
			t.Errorf("%s was locked %d times, and refused %d times in a row", user, state.Locks, state.RefusedInARowMax)
		}
	}

	a.mu.Lock()
	defer a.mu.Unlock()

	for version, n := range a.refused {
		refused += n
		if n > 1 {
			t.Errorf("version %s was refused %d times, so the application is not what this test says it is", version, n)
		}
	}

	t.Logf("%s: through %d rotations the application logged in %d times, %d of them were refused, and it held back %d times; "+
		"from Oracle's change to the promotion it took %s at most",
		w, rotations, a.logins, refused, a.withheld, longest.Round(time.Millisecond))
	return refused
}

// lastChange returns when Oracle last changed a password of the integration.
func lastChange(pod *oraclesim.Server, r e2etest.Rotating) (last time.Time) {
	for _, user := range r.Users {
		for _, change := range pod.Pod().PasswordChanges(user) {
			if change.Time.After(last) {
				last = change.Time
			}
		}
	}
	return last
}

// With a pair, no login of an application is refused, even if a rotation fails. A password stays valid until the second rotation
// after it was served. The application must read once between two rotations, and the test waits for that.
func TestApplicationOfPairIsNeverRefused(t *testing.T) {
	t.Parallel()
	trouble := []oraclesim.FaultKind{oraclesim.FaultLostReply, oraclesim.FaultReset}

	// After five lost responses for one account within a day, the engine waits, because each request may still be executed.
	const inTrouble = 40 // rotations, of which every fifth fails; the accounts take turns
	refused := rotateUnder(t, e2etest.AsPair, e2etest.Rounds(t, "SOAK_ROTATIONS", 10), func(n int, pod *oraclesim.Server) {
		if n%5 == 3 && n < inTrouble {
			e2etest.Inject(t, pod, oraclesim.Fault{Kind: trouble[n/5%2], Method: http.MethodPatch, Path: "/hcmRestApi/scim/", Count: 1})
		}
	})
	if refused != 0 {
		t.Errorf("%d logins of the application were refused, want none", refused)
	}
}

// With one account, creds/ serves an invalid password from Oracle's change until the engine has verified and stored the new one.
// A password that was read just before the change is also invalid when it arrives. This gap cannot be closed, because Oracle has
// only one password for a user.
//
// An application that does not repeat a refused password is refused at most once in each rotation. The same holds for each
// further application. If as many as Oracle's lock threshold log in during the gap, they lock the account, because the engine's
// own login resets the count only at the end of the gap. Such a user needs a pair.
func TestApplicationOfOneAccountIsRefusedAtMostOncePerRotation(t *testing.T) {
	t.Parallel()
	for _, w := range []e2etest.RotationMode{e2etest.ThroughFusion, e2etest.ThroughDomain, e2etest.SelfManaged} {
		t.Run(string(w), func(t *testing.T) {
			t.Parallel()
			rotations := e2etest.Rounds(t, "SOAK_ROTATIONS", 10)
			if refused := rotateUnder(t, w, rotations, func(int, *oraclesim.Server) {}); refused > rotations {
				t.Errorf("%d logins of the application were refused in %d rotations, want one in each at most", refused, rotations)
			}
		})
	}
}
