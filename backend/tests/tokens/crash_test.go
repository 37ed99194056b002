package tokens_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// mishap is what happens at the n-th operation of storage, or at the n-th request to the domain or the pod.
type mishap struct {
	disk  mounttest.Fault
	fault oraclesim.FaultKind
	pod   bool // else the domain
	dies  bool // the process, with the request
}

func mishaps() []mishap {
	all := []mishap{
		{disk: mounttest.WriteAppliedButFails}, {disk: mounttest.CrashBeforeWrite}, {fault: oraclesim.FaultLostReply, dies: true},
	}
	if mounttest.Soaking() {
		all = append(all, mishap{fault: oraclesim.FaultLostReply}, mishap{disk: mounttest.WriteFails}, mishap{disk: mounttest.CrashAfterWrite},
			mishap{disk: mounttest.ReadFails}, mishap{fault: oraclesim.FaultReset}, mishap{fault: oraclesim.FaultStatus},
			mishap{fault: oraclesim.FaultReset, dies: true}, mishap{fault: oraclesim.FaultLostReply, pod: true}, mishap{fault: oraclesim.FaultLostReply, pod: true, dies: true})
	}
	return all
}

// step is something that changes a signer, its keys, or who gets in by them.
type step struct {
	name      string
	scene     *scene
	directory bool // imports the certificates
	act       func(*mounttest.Mount)
	again     func(*mounttest.Mount) // what a person does who sees that nothing came of it
}

// does makes a request of a person, whatever becomes of it.
func does(operation logical.Operation, path string, data map[string]any) func(*mounttest.Mount) {
	return func(m *mounttest.Mount) { _, _ = m.Do(operation, path, data) }
}

func steps(t *testing.T, s *mounttest.SharedPod) []step {
	t.Helper()
	create := func(m *mounttest.Mount) {
		_, _ = m.Do(logical.UpdateOperation, "signers/fin", m.SignerFields(map[string]any{"directory": "idm"}))
		m.Advance(2 * time.Minute)
	}
	signer := func(more map[string]any) func(*mounttest.Mount) {
		return func(m *mounttest.Mount) {
			m.Ok(logical.UpdateOperation, "signers/fin", m.SignerFields(more))
			if more["directory"] == nil {
				m.TrustSigner("fin")
			}
			m.Advance(2 * time.Hour)
		}
	}
	withGL := func(more map[string]any) func(*mounttest.Mount) {
		return func(m *mounttest.Mount) {
			signer(more)(m)
			m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"signer": "fin"})
		}
	}
	withDirectory := map[string]any{"directory": "idm"}
	rotate := func(m *mounttest.Mount) {
		_, _ = m.Do(logical.UpdateOperation, "signers/fin/rotate", nil)
		m.Advance(5 * time.Minute)
	}
	byHand := func(m *mounttest.Mount) {
		_, _ = m.Do(logical.UpdateOperation, "signers/fin/rotate", nil)
		if answer, err := m.Do(logical.ReadOperation, "signers/fin/certificate", nil); err == nil && !answer.IsError() && !trusts(m.SharedPod.Pod, answer.Data["alias"].(string)) {
			m.TrustSigner("fin")
		}
		_, _ = m.Do(logical.UpdateOperation, "signers/fin/check", nil)
	}
	give, remove := does(logical.PatchOperation, "integrations/gl", map[string]any{"signer": "fin"}), does(logical.PatchOperation, "integrations/gl", map[string]any{"password": nil})
	return []step{
		{"making a signer", newScene(t, s, func(*mounttest.Mount) {}), true, create, create},
		{"renewing by a directory", newScene(t, s, withGL(withDirectory)), true, rotate, nil},
		{"destroying a retired key", newScene(t, s, func(m *mounttest.Mount) {
			withGL(withDirectory)(m)
			rotate(m)
			m.Advance(50 * time.Minute)
		}), true, func(m *mounttest.Mount) { m.Advance(20 * time.Minute) }, nil},
		{"renewing by a person", newScene(t, s, withGL(nil)), false, byHand, nil},
		{"giving gl a signer", newScene(t, s, signer(withDirectory)), true, give, give},
		{"removing the password", newScene(t, s, withGL(withDirectory)), true, remove, remove},
	}
}

// TestNoKeyIsLostAtAnyCrashPoint lets every single operation of storage and every single request fail, or be the last of its process,
// in everything that changes who gets in by a key. Holds at every instant: while the domain trusts a stored key, it goes on to trust
// one. In the end everything rests by itself, with one key, its certificate alone in the domain, and nobody locked.
func TestNoKeyIsLostAtAnyCrashPoint(t *testing.T) {
	t.Parallel()
	s := mounttest.NewSharedPod(t, "tokens")
	stride := 1
	if testing.Short() {
		stride = 2
	}
	for _, st := range steps(t, s) {
		points := 0
		for _, what := range mishaps() {
			for n := 1; ; n += stride {
				reached, lost := st.try(t, what, n)
				if lost != "" {
					t.Errorf("%s, %+v at %d: %.700s", st.name, what, n, lost)
				}
				if !reached {
					break
				}
				points++
			}
		}
		t.Logf("%-28s %d points", st.name, points)
		if points < 4 {
			t.Errorf("%s: only %d points were tried", st.name, points)
		}
	}
}

// try plays one trial: the mishap, and what comes of it.
func (st step) try(t *testing.T, what mishap, n int) (reached bool, lost string) {
	t.Helper()
	st.scene.play(t, func(m *mounttest.Mount) {
		m.Advance(0)
		disk := m.Storage.(*mounttest.ProcessStorage)
		base := disk.Storage
		had := false
		holds := func(string) {
			has := slices.ContainsFunc(keysOf(base), func(k storedKey) bool { return k.Private != "" && trusts(m.SharedPod.Pod, k.Alias) })
			if had && !has && lost == "" {
				lost = "a key that the domain trusts was forgotten"
			}
			had = had || has
		}
		holds("")
		disk.OnWrite(holds)
		if what.disk != "" {
			disk.Arm(what.disk, n)
		} else {
			mounttest.Must(t, m.SharedPod.Pod.Inject(oraclesim.Fault{Kind: what.fault, Domain: !what.pod, Skip: n - 1, Count: 1, Status: map[bool]int{true: 503}[what.fault == oraclesim.FaultStatus]}))
			m.Spy.AfterCall(func(mounttest.Call) {
				if what.dies && len(m.SharedPod.Pod.Faults()) == 0 {
					disk.Kill()
				}
			})
		}
		st.act(m)
		m.Advance(0) // what the engine does by itself ends, too
		if reached = disk.Disarm(); what.disk == "" {
			reached = len(m.SharedPod.Pod.Faults()) == 0
			m.Spy.AfterCall(nil)
			m.SharedPod.Pod.ClearFaults()
		}
		if disk.IsDead() {
			m.Stop()
			m.Advance(3 * time.Second)
			m.Storage = mounttest.NewProcessStorage(base, holds)
			m.Restart()
		}
		if why := st.rests(m); lost == "" {
			lost = why
		}
	})
	return reached, lost
}

// rests lets time pass until all is as it should be, for two days at most.
func (st step) rests(m *mounttest.Mount) (why string) {
	for _, d := range []time.Duration{time.Minute, 10 * time.Minute, time.Hour, 2 * time.Hour, 9 * time.Hour, day, day} {
		m.Advance(d)
		if state, err := m.SharedPod.Pod.State(mounttest.User); err != nil || state.Locks > 0 {
			return fmt.Sprintf("the user was locked %d times (%v)", state.Locks, err)
		}
		if why = unrest(m, st.directory); why == "" {
			return ""
		}
		if st.again != nil {
			st.again(m)
		}
	}
	return fmt.Sprintf("in the end: %s", why)
}
