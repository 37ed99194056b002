//go:build e2e

package crashes_test

import (
	"bytes"
	"fmt"
	"net/http"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// The test compares two mounts in one process. They have the same integration names, and so the same check times, once in every
// minute. One is unmounted during its sweep. When the other has checked each integration again, the first would have done so too.
func TestUnmountStopsRunningSweep(t *testing.T) {
	t.Parallel()
	server := e2etest.OwnVault(t, vaultdev.StartDev)
	silenced, witness := newSweeping(t, server, "-silenced"), newSweeping(t, server, "-witness")
	if pids := e2etest.PluginPIDs(t, server); len(pids) != 1 {
		t.Fatalf("the mounts run in the processes %v, want one", pids)
	}

	// Responses are slow and checks run one at a time, so that the unmount falls into the middle of the sweep.
	e2etest.Inject(t, silenced.pod, oraclesim.Fault{Kind: oraclesim.FaultSlow, Delay: time.Second})
	silenced.pod.Pod().ResetLogs() // a whole sweep may have run during the setup
	e2etest.Await(t, "the sweep to begin", func() bool { return silenced.checked() > 0 })
	if err := silenced.Client.Sys().UnmountWithContext(t.Context(), silenced.Path); err != nil {
		t.Fatal(err)
	}

	begun := silenced.checked()
	if begun == sweepSize {
		t.Fatal("the sweep was over before the mount was, so this test shows nothing")
	}

	seen := witness.rounds()
	e2etest.Await(t, "each check of the other mount to be made once more", func() bool {
		for name, n := range witness.rounds() {
			if n == seen[name] {
				return false
			}
		}
		return true
	})

	if n := silenced.checked(); n != begun {
		t.Errorf("after it was unmounted, the engine sent %d further requests", n-begun)
	}

	// The sweep must have stopped, not merely fail. One error is allowed, because the running login may have had no storage left.
	if faults := engineErrors(t, server); len(faults) > 1 {
		t.Errorf("the engine logged, after it was unmounted:\n%s", bytes.Join(faults, []byte("\n")))
	}
}

// engineErrors returns the errors that the plugin has logged. Vault logs its own under other names.
func engineErrors(t *testing.T, server *vaultdev.Server) (faults [][]byte) {
	t.Helper()
	for line := range bytes.Lines(e2etest.ReadAll(t, server.LogPath())) {
		if bytes.Contains(line, []byte("[ERROR]")) && bytes.Contains(line, []byte(".vault-plugin-secrets-oracle-financials-")) {
			faults = append(faults, line)
		}
	}
	return faults
}

// sweepSize is the number of integrations in each mount.
const sweepSize = 6

// sweeping is a mount whose integrations are checked once in every calendar minute, one at a time.
type sweeping struct {
	e2etest.Mount
	pod *oraclesim.Server
}

func newSweeping(t *testing.T, server *vaultdev.Server, suffix string) sweeping {
	t.Helper()
	pod := e2etest.StartPod(t)
	m := e2etest.NewMount(t, server, suffix)
	m.Write("config", e2etest.Fields{"max_concurrent_checks_per_host": 1}).Want(http.StatusNoContent)
	m.Write("policies/minute", e2etest.Fields{"check_schedule": "* * * * *"}).Want(http.StatusNoContent)

	for n := range sweepSize {
		name, password := sweepUser(n), e2etest.NewPassword()
		if err := pod.Pod().AddUser(oraclesim.User{Name: name, Password: password}); err != nil {
			t.Fatal(err)
		}
		// Skip the verification, so that every request at the pod comes from the sweep.
		m.Write("integrations/"+name, e2etest.Integration(pod, name, password).With(e2etest.Fields{
			"policy": "minute", "verify_connection": false,
		})).Want(http.StatusOK)
	}
	return sweeping{m, pod}
}

// checked counts the requests of the sweep.
func (s sweeping) checked() int { return len(s.pod.Pod().Requests()) }

// rounds counts the logins of each user.
func (s sweeping) rounds() map[string]int {
	rounds := map[string]int{}
	for n := range sweepSize {
		rounds[sweepUser(n)] = e2etest.Logins(s.pod, sweepUser(n))
	}
	return rounds
}

func sweepUser(n int) string { return fmt.Sprintf("API_%d", n) }
