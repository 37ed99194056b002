package client_test

import (
	"errors"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/client"
)

// panickyPod panics while broken is set.
type panickyPod struct {
	*passwordPod
	broken atomic.Bool
}

func (p *panickyPod) RoundTrip(r *http.Request) (*http.Response, error) {
	if p.broken.Load() {
		panic("a bug in the application's transport")
	}
	return p.passwordPod.RoundTrip(r)
}

// panics reports whether a request panics.
func panics(t *testing.T, c *client.Client) (panicked bool) {
	t.Helper()
	defer func() { panicked = recover() != nil }()
	_, _ = get(t, c, server+"/x")
	return false
}

func TestPanicInBaseFreesItsPlace(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		pod := &panickyPod{passwordPod: newPasswordPod(1)}
		c := newClient(t, newPasswordVault(1), pod, nil)
		wantStatus(t, c, http.StatusOK)

		pod.broken.Store(true)
		for i := range 5 {
			if !panics(t, c) {
				t.Fatalf("the panic of request %d did not reach its caller", i)
			}
		}

		pod.broken.Store(false)
		wantStatus(t, c, http.StatusOK)
	})
}

// A panic after the answer leaves the login in doubt, so the Client tests the password. That must survive a panic too.
func TestPanicAfterTheAnswerStopsNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		pod := &panickyPod{passwordPod: newPasswordPod(1)}
		c := newClient(t, newPasswordVault(1), pod, func(o *client.Options) {
			o.LoginMayHaveFailed = func(*http.Response) bool {
				if len(pod.logins()) == 1 {
					pod.broken.Store(true)
					panic("a bug in the application's hook")
				}
				return false
			}
		})
		if !panics(t, c) {
			t.Fatal("the panic did not reach its caller")
		}

		time.Sleep(time.Minute)
		pod.broken.Store(false)
		wantStatus(t, c, http.StatusOK)
	})
}

// refusedWhileVaultFails returns a client that has a refusal to report to a Vault that fails.
func refusedWhileVaultFails(t *testing.T) (*client.Client, *passwordVault) {
	t.Helper()
	vault, pod := newPasswordVault(1), newPasswordPod(1)
	c := newClient(t, vault, pod, nil)
	wantStatus(t, c, http.StatusOK)
	vault.fail(errors.New("sealed"))
	pod.set("")
	wantStatus(t, c, http.StatusUnauthorized)
	return c, vault
}

func TestIdleClientBacksOffWhileVaultFails(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		_, vault := refusedWhileVaultFails(t)
		time.Sleep(24 * time.Hour)
		reads := vault.count()
		time.Sleep(6 * time.Minute)
		if reads > 600 || vault.count() == reads {
			t.Errorf("%d reads in a day, and %d in the next six minutes", reads, vault.count()-reads)
		}
	})
}

func TestCloseEndsReadsAndRequests(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, vault := refusedWhileVaultFails(t)
		if err := c.Close(); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		reads := vault.count()
		time.Sleep(time.Hour)

		if _, err := get(t, c, server+"/x"); !errors.Is(err, client.ErrClosed) || vault.count() != reads {
			t.Errorf("got %v and %d more reads, want ErrClosed and none", err, vault.count()-reads)
		}
	})
}

func TestCloseEndsWaitingRequest(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		pod := newPasswordPod(1)
		pod.delay = 20 * time.Second
		c := newClient(t, newPasswordVault(1), pod, func(o *client.Options) { o.MaxInFlight = 1 })
		go wantStatus(t, c, http.StatusOK)
		synctest.Wait()
		time.AfterFunc(time.Second, func() { _ = c.Close() })

		began := time.Now()
		if _, err := get(t, c, server+"/x"); !errors.Is(err, client.ErrClosed) || time.Since(began) != time.Second {
			t.Errorf("got %v after %v", err, time.Since(began))
		}
		time.Sleep(time.Minute)
	})
}
