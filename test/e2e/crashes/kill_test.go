//go:build e2e

package crashes_test

import (
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// wakeLimit is the time within which a killed plugin promises to sweep again without a request.
const wakeLimit = 90 * time.Second

func TestNextRequestAfterAKillWorks(t *testing.T) {
	t.Parallel()
	server := e2etest.OwnVault(t, vaultdev.StartDev)
	m, pod, password := e2etest.NewVerifiedMount(t, server)

	for name, test := range map[string]struct {
		ask  func() e2etest.Answer
		want e2etest.Fields
	}{
		"a read of the credential": {func() e2etest.Answer { return m.Read("creds/gl") }, e2etest.Fields{"password": password}},
		"a check":                  {func() e2etest.Answer { return m.Write("check/gl", nil) }, e2etest.Fields{"state": "ok"}},
		"a write": {
			func() e2etest.Answer {
				return m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password))
			},
			e2etest.Fields{"credential_version": 1, "state": "ok"},
		},
		"a list":   {func() e2etest.Answer { return m.List("status") }, e2etest.Fields{"keys": []string{"gl"}}},
		"a report": {func() e2etest.Answer { return m.Read("report") }, e2etest.Fields{"counts": map[string]any{"ok": 1}, "full": true}},
	} {
		killed := e2etest.KillPlugin(t, server)
		e2etest.FirstAfterKill(t, test.ask).Want(http.StatusOK).Has(test.want)
		if now := e2etest.PluginPIDs(t, server); len(now) != 1 || slices.Contains(killed, now[0]) {
			t.Errorf("after %s the plugins are %v, and %v was killed", name, now, killed)
		}
	}
}

func TestSweepResumesAfterKill(t *testing.T) {
	t.Parallel()
	server := e2etest.OwnVault(t, vaultdev.StartDev)
	m, pod, _ := e2etest.NewVerifiedMount(t, server)
	m.Write("policies/minute", e2etest.Fields{"check_period": 60}).Want(http.StatusNoContent)
	m.Write("integrations/gl", e2etest.Fields{"policy": "minute"}).Want(http.StatusOK)
	killed := e2etest.KillPlugin(t, server)

	// From here on, the test sends no request to the mount.
	before := len(pod.Pod().Requests())
	e2etest.AwaitWithin(t, wakeLimit, "a login of the sweep, without any request of ours", func() bool { return e2etest.Logins(pod, e2etest.User) > 1 })
	if got := pod.Pod().Requests()[before]; !got.HadPassword {
		t.Errorf("the first request after the kill pinged, and nothing had gone unanswered: %+v", got)
	}
	if now := e2etest.PluginPIDs(t, server); len(now) != 1 || slices.Contains(killed, now[0]) {
		t.Errorf("the plugins are %v, and %v was killed", now, killed)
	}
	m.Read("status/gl").Want(http.StatusOK).Has(e2etest.Fields{"state": "ok", "consecutive_failures": 0})
}

func TestLoginInterruptedByKillIsCounted(t *testing.T) {
	t.Parallel()
	server := e2etest.OwnVault(t, vaultdev.StartDev)
	m, hanging, password := e2etest.NewVerifiedMount(t, server)
	// This integration's password was changed in Oracle, and its login arrives after the plugin has died.
	old := e2etest.NewPassword()
	late := e2etest.StartPod(t, oraclesim.User{Name: e2etest.User, Password: old})
	m.Write("integrations/late", e2etest.Integration(late, e2etest.User, old)).Want(http.StatusOK)
	e2etest.ChangeInOracle(t, late, e2etest.User)
	e2etest.Inject(t, hanging, oraclesim.Fault{Kind: oraclesim.FaultHang})
	e2etest.Inject(t, late, oraclesim.Fault{Kind: oraclesim.FaultSlow, Delay: 20 * time.Second, Count: 1})
	asked := map[string]*oraclesim.Server{"gl": hanging, "late": late}
	var inFlight sync.WaitGroup
	for name, pod := range asked {
		pod.Pod().ResetLogs()
		inFlight.Go(func() { m.Write("check/"+name, nil) }) // Vault's response does not matter
		e2etest.AwaitRequest(t, pod, "the login of "+name, func(r oraclesim.Request) bool { return r.HadPassword })
	}
	e2etest.KillPlugin(t, server)
	inFlight.Wait()
	hanging.Pod().ClearFaults()

	for name, pod := range asked {
		check := func() e2etest.Answer { return m.Write("check/"+name, nil) }
		e2etest.FirstAfterKill(t, check).Want(http.StatusOK).HasMessage("may be running until")
		m.Write("check/"+name, e2etest.Fields{"force": true}).Want(http.StatusOK).HasMessage("may be running until")
		if n := len(pod.Pod().Requests()); n != 1 {
			t.Errorf("%s: while a login may still arrive, %d further requests were sent", name, n-1)
		}
	}
	e2etest.AwaitLostLogin(t, m, "gl")
	requests := hanging.Pod().Requests()[1:]
	if len(requests) != 2 || requests[0].HadPassword || !requests[1].HadPassword {
		t.Errorf("the next check sent %+v, want a ping without a password and then the login", requests)
	}
	m.Read("status/gl").Want(http.StatusOK).Has(e2etest.Fields{"state": "ok", "held": false})
	m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"password": password})

	e2etest.AwaitLostLogin(t, m, "late")
	m.Read("status/late").Want(http.StatusOK).Has(e2etest.Fields{"refused_logins": 1})
	for range 5 {
		m.Write("check/late", nil).Want(http.StatusOK).HasMessage("no login was sent")
		m.Write("sweep", e2etest.Fields{"wait": 1}).Want(http.StatusOK)
	}
	if n := e2etest.Refusals(late, e2etest.User); n != 2 {
		t.Errorf("the engine caused %d failed logins, want login_failure_budget, 2: one lost with its process, one answered", n)
	}
	for range 5 {
		m.Write("check/late", e2etest.Fields{"force": true}).Want(http.StatusOK)
	}
	if state, err := late.Pod().State(e2etest.User); err != nil || state.Locked || state.FailedInARow != 4 {
		t.Errorf("engine and people together: %+v, %v; want 4 refused logins and no lock", state, err)
	}
}

func TestKilledWriteStoresNothingButCountsLogin(t *testing.T) {
	t.Parallel()
	server := e2etest.OwnVault(t, vaultdev.StartDev)
	password := e2etest.NewPassword()
	pod := e2etest.StartPod(t, oraclesim.User{Name: e2etest.User, Password: password})
	m := e2etest.NewMount(t, server, "")
	e2etest.Inject(t, pod, oraclesim.Fault{Kind: oraclesim.FaultHang, Count: 1})
	written := e2etest.Integration(pod, e2etest.User, password)
	var inFlight sync.WaitGroup
	inFlight.Go(func() { m.Write("integrations/gl", written) })
	e2etest.AwaitRequest(t, pod, "the login of the write", func(r oraclesim.Request) bool { return r.HadPassword })
	e2etest.KillPlugin(t, server)
	inFlight.Wait()
	e2etest.FirstAfterKill(t, func() e2etest.Answer { return m.Read("creds/gl") }).Want(http.StatusNotFound)
	e2etest.WantNothingStored(t, m)

	// No integration may log in as this user while the lost login can still arrive.
	for _, path := range []string{"integrations/gl", "integrations/other"} {
		m.Write(path, written).Want(http.StatusBadRequest).HasMessage("may be running until")
	}

	e2etest.Await(t, "the end of the lost login's time", func() bool {
		return m.Write("integrations/gl", written).Status == http.StatusOK
	})

	requests := pod.Pod().Requests()
	if len(requests) != 3 || requests[1].HadPassword || !requests[2].HadPassword {
		t.Errorf("the pod saw %+v, want the lost login, a ping without a password, and one login", requests)
	}
}
