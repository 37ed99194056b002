//go:build sim

package tokens_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A fault is a failure at the n-th storage operation, or at the n-th request to the domain or the pod.
type fault struct {
	disk    mounttest.Fault
	network oraclesim.FaultKind
	pod     bool // the request goes to the pod, not the domain
	dies    bool // the process dies with the request
}

func faults() []fault {
	all := []fault{
		{disk: mounttest.WriteAppliedButFails}, {disk: mounttest.CrashBeforeWrite}, {network: oraclesim.FaultLostReply, dies: true},
	}
	if mounttest.Soaking() {
		all = append(all, fault{network: oraclesim.FaultLostReply}, fault{disk: mounttest.WriteFails}, fault{disk: mounttest.CrashAfterWrite},
			fault{disk: mounttest.ReadFails}, fault{network: oraclesim.FaultReset}, fault{network: oraclesim.FaultStatus},
			fault{network: oraclesim.FaultReset, dies: true}, fault{network: oraclesim.FaultLostReply, pod: true},
			fault{network: oraclesim.FaultLostReply, pod: true, dies: true})
	}
	return all
}

// A scenario is an operation that changes a signer, its keys, or the integrations that use it.
type scenario struct {
	name      string
	start     *snapshot
	directory bool // a directory imports the certificates
	act       func(*mounttest.Mount)
	again     func(*mounttest.Mount) // what an operator does if the operation had no effect
}

// request returns a function that makes an operator's request, and ignores the result.
func request(operation logical.Operation, path string, data map[string]any) func(*mounttest.Mount) {
	return func(m *mounttest.Mount) { _, _ = m.Do(operation, path, data) }
}

func scenarios(t *testing.T) []scenario {
	t.Helper()
	create := func(m *mounttest.Mount) {
		_, _ = m.Do(logical.UpdateOperation, "signers/fin", m.SignerFields(map[string]any{"directory": "idm"}))
		m.Advance(2 * time.Minute)
	}

	signer := func(more map[string]any) func(*mounttest.Mount) {
		return func(m *mounttest.Mount) {
			m.Put("signers/fin", m.SignerFields(more))
			if more["directory"] == nil {
				m.TrustSigner("fin")
			}
			m.Advance(2 * time.Hour)
		}
	}

	withGL := func(more map[string]any) func(*mounttest.Mount) {
		return func(m *mounttest.Mount) {
			signer(more)(m)
			m.Patch("integrations/gl", map[string]any{"signer": "fin"})
		}
	}

	withDirectory := map[string]any{"directory": "idm"}
	rotate := func(m *mounttest.Mount) {
		_, _ = m.Do(logical.UpdateOperation, "signers/fin/rotate", nil)
		m.Advance(5 * time.Minute)
	}

	byHand := func(m *mounttest.Mount) {
		_, _ = m.Do(logical.UpdateOperation, "signers/fin/rotate", nil)
		m.Advance(time.Second) // the sweep tests the next key at once, and must not crash between the two reads of the certificate
		answer, err := m.Do(logical.ReadOperation, "signers/fin/certificate", nil)
		if err == nil && !answer.IsError() && !trusts(m.Sim.Pod(), answer.Data["alias"].(string)) {
			m.TrustSigner("fin")
		}
		_, _ = m.Do(logical.UpdateOperation, "signers/fin/check", nil)
	}

	give := request(logical.PatchOperation, "integrations/gl", map[string]any{"signer": "fin"})
	remove := request(logical.PatchOperation, "integrations/gl", map[string]any{"password": nil, "replace_user": true})
	return []scenario{
		{"making a signer", newSnapshot(t, func(*mounttest.Mount) {}), true, create, create},
		{"renewing by a directory", newSnapshot(t, withGL(withDirectory)), true, rotate, nil},
		{"destroying a retired key", newSnapshot(t, func(m *mounttest.Mount) {
			withGL(withDirectory)(m)
			rotate(m)
			m.Advance(50 * time.Minute)
		}), true, func(m *mounttest.Mount) { m.Advance(20 * time.Minute) }, nil},
		{"renewing by a person", newSnapshot(t, withGL(nil)), false, byHand, nil},
		{"giving gl a signer", newSnapshot(t, signer(withDirectory)), true, give, give},
		{"removing the password", newSnapshot(t, withGL(withDirectory)), true, remove, remove},
	}
}

// TestNoKeyIsLostAtAnyCrashPoint takes every operation that changes a signer's keys or users. It lets each storage operation and
// each request fail, or be the last of its process.
//
// Once the domain trusts a stored key, it must trust one at every instant. In the end, the mount must recover by itself, with one
// key, only that key's certificate in the domain, and nobody locked.
func TestNoKeyIsLostAtAnyCrashPoint(t *testing.T) {
	t.Parallel()
	stride := 1
	if testing.Short() {
		stride = 2
	}

	for _, sc := range scenarios(t) {
		points := 0
		for _, what := range faults() {
			for n := 1; ; n += stride {
				reached, failure := sc.try(t, what, n)
				if failure != "" {
					t.Errorf("%s, %+v at %d: %.700s", sc.name, what, n, failure)
				}
				if !reached {
					break
				}
				points++
			}
		}

		t.Logf("%-28s %d points", sc.name, points)
		if points < 4 {
			t.Errorf("%s: only %d points were tried", sc.name, points)
		}
	}
}

// try plays one trial with the fault at the n-th operation. It returns whether that operation was reached, and the first failure.
func (sc scenario) try(t *testing.T, what fault, n int) (reached bool, failure string) {
	t.Helper()
	sc.start.play(t, func(m *mounttest.Mount) {
		m.Advance(0)
		disk := m.Storage.(*mounttest.ProcessStorage)

		base := disk.Inner
		had := false
		holds := func(string) {
			has := slices.ContainsFunc(keysOf(base), func(k storedKey) bool { return k.Private != "" && trusts(m.Sim.Pod(), k.Alias) })
			if had && !has && failure == "" {
				failure = "a key that the domain trusts was forgotten"
			}
			had = had || has
		}

		holds("")
		disk.OnWrite(holds)

		if what.disk != "" {
			disk.Arm(what.disk, n)
		} else {
			mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{
				Kind: what.network, Domain: !what.pod, Skip: n - 1, Count: 1,
				Status: map[bool]int{true: 503}[what.network == oraclesim.FaultStatus],
			}))

			m.Client.After(func(*mounttest.Call) {
				if what.dies && len(m.Sim.Pod().Faults()) == 0 {
					disk.Kill()
				}
			})
		}

		sc.act(m)
		m.Advance(0) // wait for the engine's background work too

		reached = disk.Disarm()
		if what.disk == "" {
			reached = len(m.Sim.Pod().Faults()) == 0
			m.Client.SetHook(nil)
			m.Sim.Pod().ClearFaults()
		}

		if disk.IsDead() {
			m.Stop()
			m.Advance(3 * time.Second)
			m.Storage = mounttest.NewProcessStorage(base, holds)
			m.Restart()
		}

		if why := sc.awaitRecovery(m); failure == "" {
			failure = why
		}
	})

	return reached, failure
}

// awaitRecovery lets about two days pass until the mount is healthy. It returns the remaining problem, or "".
func (sc scenario) awaitRecovery(m *mounttest.Mount) (why string) {
	for _, d := range []time.Duration{time.Minute, 10 * time.Minute, time.Hour, 2 * time.Hour, 9 * time.Hour, day, day} {
		m.Advance(d)
		if state, err := m.Sim.Pod().State(mounttest.User); err != nil || state.Locks > 0 {
			return fmt.Sprintf("the user was locked %d times (%v)", state.Locks, err)
		}
		why = findProblem(m, sc.directory)
		if why == "" {
			return ""
		}

		if sc.again != nil {
			sc.again(m)
		}
	}

	return fmt.Sprintf("in the end: %s", why)
}
