package client_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/client"
)

// rotationGap is the time during the rotation of a single account in which Vault serves no working password.
const rotationGap = 3 * time.Second

func TestRefusedRequestIsRepeatedOnceWithNewCredential(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		meanwhile func(*passwordVault, *passwordPod)
		status    int
		logins    []int // after the first, accepted one
		after     time.Duration
	}{
		"a rotation that is over": {
			func(v *passwordVault, o *passwordPod) {
				v.serve(2, nil)
				o.set(password(2))
			}, 200, []int{1, 2}, 0,
		},
		"a rotation whose verification takes a while": {
			func(v *passwordVault, o *passwordPod) {
				o.set(password(2))
				time.AfterFunc(rotationGap, func() { v.serve(2, nil) })
			}, 200, []int{1, 2}, rotationGap,
		},
		"another password, and Vault knows nothing of it": {
			func(_ *passwordVault, o *passwordPod) { o.set("by hand") }, 401, []int{1}, 10 * time.Second,
		},
		"a locked account": {
			func(_ *passwordVault, o *passwordPod) { o.set("") }, 401, []int{1}, 10 * time.Second,
		},
		"the next one is refused, too": {
			func(v *passwordVault, o *passwordPod) {
				v.serve(2, nil)
				o.set("")
			}, 401, []int{1, 2}, 0,
		},
		"another version of the same password": {
			func(v *passwordVault, o *passwordPod) {
				v.serve(2, map[string]any{"password": password(1)})
				o.set("")
			}, 401, []int{1}, 10 * time.Second,
		},
		"another password of the same version": {
			func(v *passwordVault, o *passwordPod) {
				v.serve(1, map[string]any{"password": password(2)})
				o.set("")
			}, 401, []int{1}, 10 * time.Second,
		},
		"two rotations within a second": {
			func(v *passwordVault, o *passwordPod) {
				v.serve(2, map[string]any{"last_vault_rotation": credential(1)["last_vault_rotation"]})
				o.set(password(2))
			}, 200, []int{1, 2}, 0,
		},
		"a clock that was set back": {
			func(v *passwordVault, o *passwordPod) {
				v.serve(2, map[string]any{"last_vault_rotation": "2025-01-01T00:00:00Z"})
				o.set(password(2))
			}, 200, []int{1, 2}, 0,
		},
		"a recreated integration": {
			func(v *passwordVault, o *passwordPod) {
				v.serve(1, map[string]any{"password": password(2), "last_vault_rotation": "2026-06-01T00:00:00Z"})
				o.set(password(2))
			}, 200, []int{1, 2}, 0,
		},
		"a Vault that lags behind": {
			func(v *passwordVault, o *passwordPod) {
				v.serve(0, map[string]any{"credential_version": 0})
				o.set("")
			}, 401, []int{1}, 10 * time.Second,
		},
		"a Vault that is away": {
			func(v *passwordVault, o *passwordPod) {
				v.fail(errors.New("sealed"))
				o.set(password(2))
			}, 401, []int{1}, 10 * time.Second,
		},
		"an account that moved to another server": {
			func(v *passwordVault, o *passwordPod) {
				v.serve(2, map[string]any{"server_url": "https://else.example.com"})
				o.set(password(2))
			},
			401,
			[]int{1},
			0,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				v, o := newPasswordVault(1), newPasswordPod(1)
				c := newClient(t, v, o, nil)
				wantStatus(t, c, 200)

				tc.meanwhile(v, o)
				begun := time.Now()
				wantStatus(t, c, tc.status)
				if got := o.logins()[1:]; !slices.Equal(got, tc.logins) {
					t.Errorf("after the first one the logins were with the versions %v, want %v", got, tc.logins)
				}
				if took := time.Since(begun); took < tc.after || took > tc.after+time.Second {
					t.Errorf("it took %s, want %s", took, tc.after)
				}
				if o.closedBodies != len(o.seen) {
					t.Errorf("of %d answers %d were closed", len(o.seen), o.closedBodies)
				}
			})
		})
	}
}

// With two rotations in a row, a request that is refused twice fails. A request that only waited for the password in between still
// gets its retry with the last one.
func TestWaitingRequestKeepsItsRetry(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		v, o := newPasswordVault(1), newPasswordPod(1)
		c := newClient(t, v, o, nil)
		wantStatus(t, c, 200)

		o.delay = time.Second / 10
		o.set(password(3))
		v.serve(2, nil)
		time.AfterFunc(time.Second, func() { v.serve(3, nil) })
		var mu sync.Mutex

		statuses := map[int]int{}
		var running sync.WaitGroup
		for range 2 { // both are refused at first; a third could take the turn with the password in between
			running.Go(func() {
				status, _ := get(t, c, server+"/x")
				mu.Lock()
				defer mu.Unlock()
				statuses[status]++
			})
		}
		running.Wait()

		if got := o.logins()[1:]; statuses[200] != 1 || statuses[401] != 1 || !slices.Equal(got, []int{1, 1, 2, 3}) {
			t.Errorf("statuses %v after logins with the versions %v", statuses, got)
		}
	})
}

// The client sends nothing until Vault serves another credential, however long that takes.
func TestRefusedCredentialIsNeverSentAgain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		v, o := newPasswordVault(1), newPasswordPod(2)
		c := newClient(t, v, o, nil)
		wantStatus(t, c, 401)

		for range 1000 {
			if _, err := get(t, c, server+"/x"); !errors.Is(err, client.ErrRefused) {
				t.Fatalf("got %v, want ErrRefused", err)
			}
			time.Sleep(time.Minute)
		}

		if _, err := c.Credential(t.Context()); !errors.Is(err, client.ErrRefused) || !strings.Contains(err.Error(), credsPath) {
			t.Errorf("Credential: %v, want ErrRefused and where it was read", err)
		}
		if got := o.logins(); !slices.Equal(got, []int{1}) {
			t.Errorf("logins %v, want one", got)
		}

		v.serve(2, nil)
		time.Sleep(time.Minute)
		wantStatus(t, c, 200)

		// Vault serves the first password again, as after a restore or with a node that lags far behind.
		v.serve(1, map[string]any{"last_vault_rotation": "2026-06-01T00:00:00Z"})
		time.Sleep(time.Hour)
		if _, err := get(t, c, server+"/x"); !errors.Is(err, client.ErrRefused) {
			t.Errorf("got %v, want ErrRefused", err)
		}
		if got := o.logins(); !slices.Equal(got, []int{1, 2}) {
			t.Errorf("logins %v, want the refused one no second time", got)
		}
	})
}

func TestForgiveLetsOneRequestTryAgain(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		play   func(*testing.T, *client.Client, *passwordVault, *passwordPod)
		logins []int
	}{
		"refused again, then accepted": {func(t *testing.T, c *client.Client, _ *passwordVault, o *passwordPod) {
			o.set("")
			wantStatus(t, c, 401)
			c.Forgive()
			wantStatus(t, c, 401)
			c.Forgive()
			o.set(password(1))
			wantStatus(t, c, 200)
		}, []int{1, 1, 1, 1}},
		"concurrent requests": {func(t *testing.T, c *client.Client, _ *passwordVault, o *passwordPod) {
			o.set("")
			wantStatus(t, c, 401)
			c.Forgive()
			o.delay = time.Second
			concurrently(t, 10, func() { _, _ = get(t, c, server+"/x") })
		}, []int{1, 1, 1}},
		"Vault goes back to an older one": {func(t *testing.T, c *client.Client, v *passwordVault, o *passwordPod) {
			o.set("")
			wantStatus(t, c, 401)

			v.serve(2, nil)
			time.Sleep(time.Minute)
			wantStatus(t, c, 401)

			c.Forgive()
			o.set(password(1))
			v.serve(1, map[string]any{"last_vault_rotation": "2026-06-01T00:00:00Z"})
			time.Sleep(time.Hour)
			wantStatus(t, c, 200)
		}, []int{1, 1, 2, 1}},
		"a request that was refused is not repeated with it": {func(t *testing.T, c *client.Client, _ *passwordVault, o *passwordPod) {
			o.set("")
			time.AfterFunc(time.Second, c.Forgive)
			wantStatus(t, c, 401)
		}, []int{1, 1}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				v, o := newPasswordVault(1), newPasswordPod(1)
				c := newClient(t, v, o, nil)
				wantStatus(t, c, 200)
				tc.play(t, c, v, o)
				if got := o.logins(); !slices.Equal(got, tc.logins) {
					t.Errorf("logins %v, want %v", got, tc.logins)
				}
			})
		})
	}
}

// A scheduled rotation happens while requests are queued.
func TestQueuedRequestUsesLatestCredential(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		v, o := newPasswordVault(1), newPasswordPod(1)
		o.delay = 10 * time.Second
		c := newClient(t, v, o, func(options *client.Options) { options.MaxAge, options.MaxInFlight = 4*time.Second, 1 })
		time.AfterFunc(2*time.Second, func() {
			v.serve(2, nil)
			o.set(password(2))
		})

		var all sync.WaitGroup
		all.Go(func() { wantStatus(t, c, 200) })
		time.Sleep(time.Second)
		all.Go(func() { wantStatus(t, c, 200) }) // waits, because the first has no answer yet
		time.Sleep(4 * time.Second)
		all.Go(func() { wantStatus(t, c, 200) }) // triggers a read of Vault
		all.Wait()

		if got := o.logins(); !slices.Equal(got, []int{1, 2, 2}) {
			t.Errorf("logins %v, want the first with version 1 and the others with 2", got)
		}
	})
}

// A refusal triggers a read at once, even if the last read has just failed.
func TestRefusalAsksVaultAtOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		v, o := newPasswordVault(1), newPasswordPod(1)
		c := newClient(t, v, o, nil)
		wantStatus(t, c, 200)

		v.fail(errors.New("sealed"))
		time.Sleep(time.Hour)
		wantStatus(t, c, 200)
		synctest.Wait()

		v.serve(2, nil)
		o.set(password(2))
		begun := time.Now()
		wantStatus(t, c, 200)
		if time.Since(begun) != 0 {
			t.Errorf("it took %s", time.Since(begun))
		}
	})
}

func TestNegativeRotationWaitReturnsRefusalAfterOneRead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		v, o := newPasswordVault(1), newPasswordPod(2)
		c := newClient(t, v, o, func(options *client.Options) { options.RotationWait = -1 })
		begun := time.Now()
		wantStatus(t, c, 401)
		if time.Since(begun) != 0 || v.count() != 2 {
			t.Errorf("it took %s and %d readings, want none and two", time.Since(begun), v.count())
		}
	})
}

// At most MaxInFlight requests are refused. All succeed with the next credential, and they share their reads of Vault.
func TestConcurrentRequestsSurviveRotation(t *testing.T) {
	t.Parallel()
	for _, maxInFlight := range []int{0, 1, 4} {
		t.Run(fmt.Sprint(maxInFlight), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				v, o := newPasswordVault(1), newPasswordPod(1)
				v.delay, o.delay = 100*time.Millisecond, 200*time.Millisecond

				c := newClient(t, v, o, func(options *client.Options) { options.MaxInFlight = maxInFlight })
				wantStatus(t, c, 200)

				o.set(password(2))
				time.AfterFunc(time.Second, func() { v.serve(2, nil) })
				concurrently(t, 100, func() { wantStatus(t, c, 200) })
				want := max(maxInFlight, 1)
				if maxInFlight == 0 {
					want = 2
				}

				if got := o.refused[password(1)]; got != want || o.refused[password(2)] != 0 {
					t.Errorf("%d logins were refused, want %d; and %d with the new one", got, want, o.refused[password(2)])
				}
				if o.maxInFlight != want || v.maxInFlight != 1 || v.count() > 6 {
					t.Errorf("%d logins were under way at once, want %d; %d readings of Vault, want one; %d in all",
						o.maxInFlight, want, v.maxInFlight, v.count())
				}
			})
		})
	}
}

// A wrong password then costs one login, not one for each waiting request.
func TestUnverifiedCredentialAllowsOneRequestAtATime(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		v, o := newPasswordVault(1), newPasswordPod(2)
		o.delay = time.Second

		c := newClient(t, v, o, nil)
		var refused, withheld atomic.Int32
		concurrently(t, 50, func() {
			switch status, err := get(t, c, server+"/x"); {
			case status == 401:
				refused.Add(1)
			case errors.Is(err, client.ErrRefused):
				withheld.Add(1)
			}
		})

		if refused.Load() != 1 || withheld.Load() != 49 || len(o.logins()) != 1 {
			t.Errorf("%d refused, %d withheld, logins %v, want 1, 49 and 1", refused.Load(), withheld.Load(), o.logins())
		}
	})
}

// Other responses leave the credential unverified, so requests still go one at a time. They do not mark it as refused.
func TestOnlySuccessProvesACredential(t *testing.T) {
	t.Parallel()
	for status, want := range map[int]int{200: 2, 201: 2, 302: 1, 404: 1, 503: 1} {
		synctest.Test(t, func(t *testing.T) {
			v, o := newPasswordVault(1), newPasswordPod(1)
			o.delay, o.status = time.Second, status
			c := newClient(t, v, o, nil)
			concurrently(t, 10, func() { wantStatus(t, c, status) })
			if o.maxInFlight != want {
				t.Errorf("after answers of %d there were %d at once, want %d", status, o.maxInFlight, want)
			}
		})
	}
}

// concurrently calls do in n goroutines and waits for them.
func concurrently(t *testing.T, n int, do func()) {
	t.Helper()
	var all sync.WaitGroup
	for range n {
		all.Go(do)
	}
	all.Wait()
}

func TestPasswordGoesToItsServerOnly(t *testing.T) {
	t.Parallel()
	for address, want := range map[string]bool{
		server + "/x": true, server + ":443/x": true, "https://POD.example.com/x": true,
		"http://pod.example.com/x": false, server + ":8443/x": false, "https://example.com/x": false,
		"https://pod.example.com.evil.example/x": false, "https://pod.example.com@evil.example/x": false,
	} {
		o := newPasswordPod(1)
		status, err := get(t, newClient(t, newPasswordVault(1), o, nil), address)
		if (status == 200) != want || (len(o.seen) > 0) != want {
			t.Errorf("%s: status %d (%v) after %d logins, want it sent: %t", address, status, err, len(o.seen), want)
		}
		if err != nil && strings.Contains(err.Error(), canary) {
			t.Errorf("%s: the error shows the password: %v", address, err)
		}
	}
}

func TestBodyIsResentOnlyWithGetBody(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		again  bool
		status int
		bodies []string
	}{
		"it can be read again":     {true, 200, []string{"hello", "hello"}},
		"it can be read only once": {false, 401, []string{"hello"}},
	} {
		v, o := newPasswordVault(1), newPasswordPod(2)
		c := newClient(t, v, o, nil)
		if _, err := c.Credential(t.Context()); err != nil {
			t.Fatal(err)
		}
		v.serve(2, nil)
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, server+"/x", strings.NewReader("hello"))
		if err != nil {
			t.Fatal(err)
		}
		if !tc.again {
			request.GetBody = nil
		}

		request.Header.Set("Authorization", "Bearer mine")
		response, err := c.HTTP().Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()

		if response.StatusCode != tc.status || !slices.Equal(o.bodies, tc.bodies) {
			t.Errorf("%s: status %d after %q, want %d after %q", name, response.StatusCode, o.bodies, tc.status, tc.bodies)
		}
		if request.Header.Get("Authorization") != "Bearer mine" {
			t.Errorf("%s: the caller's request was changed", name)
		}
	}
}

func TestRequestEndsWithItsTimeoutAndWithItsContext(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		v, o := newPasswordVault(1), newPasswordPod(1)
		o.delay = time.Hour
		c := newClient(t, v, o, nil)

		begun := time.Now()
		_, err := get(t, c, server+"/x")
		if !errors.Is(err, context.DeadlineExceeded) || time.Since(begun) != 30*time.Second || !strings.Contains(err.Error(), "timeout of 30s") {
			t.Errorf("after %s: %v, want the credential's timeout of 30s", time.Since(begun), err)
		}

		mine := errors.New("mine")
		ctx, cancel := context.WithTimeoutCause(t.Context(), time.Second, mine)
		defer cancel()
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, server+"/x", nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := c.RoundTrip(request); !errors.Is(err, mine) { //nolint:bodyclose // there is none
			t.Errorf("got %v, want the caller's cause", err)
		}

		wantStatus(t, newClient(t, v, o, func(options *client.Options) { options.NoTimeout = true }), 200)
		synctest.Wait()

		o.mu.Lock()
		o.delay = 0
		o.mu.Unlock()
		wantStatus(t, c, 200)
	})
}

func TestRedirectIsReturnedAndNotFollowed(t *testing.T) {
	t.Parallel()
	o := newPasswordPod(1)
	o.status = http.StatusFound
	wantStatus(t, newClient(t, newPasswordVault(1), o, nil), http.StatusFound)
}
