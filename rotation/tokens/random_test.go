//go:build sim

package tokens_test

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"
	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/propertytest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A history is the state of one random sequence.
type history struct {
	m        *mounttest.Mount
	base     logical.Storage
	switches oraclesim.Switches
	locks    int // how often an administrator has locked the user
	failure  string
}

// An event is something that happens to a mount, its domain or its user.
type event struct {
	What string
	Then time.Duration // the time that passes afterwards
}

// events returns all events by name.
func events() map[string]func(*history) {
	pod := func(h *history) *oraclesim.Pod { return h.m.Sim.Pod() }
	domain := func(down bool) func(*history) {
		return func(h *history) { _ = pod(h).SetDomainDown(down) }
	}
	asks := func(operation logical.Operation, path string, data map[string]any) func(*history) {
		return func(h *history) { _, _ = h.m.Do(operation, path, data) }
	}

	dies := func(what mounttest.Fault, n int) func(*history) {
		return func(h *history) { h.m.Storage.(*mounttest.ProcessStorage).Arm(what, n) }
	}
	return map[string]func(*history){
		"nothing":                func(*history) {},
		"the domain goes down":   domain(true),
		"the domain is up":       domain(false),
		"the application is off": func(h *history) { _ = pod(h).Domain.SetApplicationActive(mounttest.Application, false) },
		"the application is on":  func(h *history) { _ = pod(h).Domain.SetApplicationActive(mounttest.Application, true) },
		"the user is disabled":   func(h *history) { _ = pod(h).Disable(mounttest.User) },
		"the user is enabled":    func(h *history) { _ = pod(h).Enable(mounttest.User) },
		"the user is locked": func(h *history) {
			_ = pod(h).Lock(mounttest.User)
			h.locks++
		},
		"the user is unlocked":          func(h *history) { _ = pod(h).Unlock(mounttest.User) },
		"the certificates are gone":     distrustAll,
		"the process dies":              func(h *history) { h.m.Storage.(*mounttest.ProcessStorage).Kill() },
		"it dies before a write":        dies(mounttest.CrashBeforeWrite, 1),
		"it dies after the third":       dies(mounttest.CrashAfterWrite, 3),
		"a write lies":                  dies(mounttest.WriteAppliedButFails, 2),
		"a person renews":               asks(logical.UpdateOperation, "signers/fin/rotate", nil),
		"a person checks the signer":    asks(logical.UpdateOperation, "signers/fin/check", nil),
		"a person checks gl":            asks(logical.UpdateOperation, "check/gl", nil),
		"a person shortens tokens":      asks(logical.PatchOperation, "signers/fin", map[string]any{"token_ttl": "2m"}),
		"a person takes other scopes":   asks(logical.PatchOperation, "signers/fin", map[string]any{"scope": "urn:other"}),
		"a person removes the password": asks(logical.PatchOperation, "integrations/gl", map[string]any{"password": nil, "replace_user": true}),
		"passwords end": func(h *history) {
			h.switches.PasswordLoginsEnded = true
			_ = pod(h).SetSwitches(h.switches)
		},
		"an application reads": asks(logical.ReadOperation, "token/gl", nil),
	}
}

// distrustAll removes every certificate from the domain.
func distrustAll(h *history) {
	pod := h.m.Sim.Pod()
	for _, c := range pod.Domain.Certificates() {
		for _, id := range c.Applications {
			_ = pod.Domain.UnassignCertificate(id, c.Alias)
		}
		_ = pod.Domain.RemoveCertificate(c.Alias)
	}
}

// advance lets time pass, replaces a process that has died, and checks that the engine has caused no lock.
func (h *history) advance(d time.Duration) {
	h.m.Advance(d)
	if h.m.Storage.(*mounttest.ProcessStorage).IsDead() {
		h.m.Stop()
		h.m.Storage = mounttest.NewProcessStorage(h.base, nil)
		h.m.Restart()
		h.m.Advance(time.Minute)
	}
	if state, err := h.m.Sim.Pod().State(mounttest.User); h.failure == "" && (err != nil || state.Locks > h.locks) {
		h.failure = fmt.Sprintf("the user was locked %d times, by people %d times (%v)", state.Locks, h.locks, err)
	}
}

// compareRefusal checks that status/ and creds/ agree on whether the password is refused, if both can be read. From then on, the
// password counts as in use.
func (h *history) compareRefusal() {
	creds, err := h.m.Do(logical.ReadOperation, "creds/gl", map[string]any{"watch": true})
	if err != nil || creds.IsError() {
		return
	}
	if err := mounttest.CompareRefusal(h.m.Read("status/gl"), creds.Data); err != nil && h.failure == "" {
		h.failure = err.Error()
	}
}

// repair ends all faults outside the engine, and lets an operator follow the advice in the status once.
func (h *history) repair() {
	pod, all := h.m.Sim.Pod(), events()
	for _, what := range []string{"the domain is up", "the application is on", "the user is enabled", "the user is unlocked"} {
		all[what](h)
	}

	h.m.Storage.(*mounttest.ProcessStorage).Disarm()
	h.compareRefusal()
	_, _ = h.m.Do(logical.PatchOperation, "signers/fin", map[string]any{"scope": pod.Domain.FusionScope()})
	h.advance(2 * day)

	switch text := mounttest.VaultAction(h.m.Read("status/gl")); {
	case strings.Contains(text, "action=release"):
		_, _ = h.m.Do(logical.UpdateOperation, "reconcile/gl", map[string]any{"action": "release", "count_reset": true})
	case strings.Contains(text, "action=adopt"): // no event changes the password
		_, _ = h.m.Do(logical.UpdateOperation, "reconcile/gl", map[string]any{"action": "adopt", "password": mounttest.Password})
	case strings.Contains(text, "integrations/gl password=-"): // the advice is to set a password in Fusion, and to store it
		const next = "Advised-Horse-42"
		_ = pod.SetPassword(mounttest.User, next)
		_, _ = h.m.Do(logical.PatchOperation, "integrations/gl", map[string]any{"password": next})
	}

	h.advance(2 * day)
}

// TestTokensInAnyOrder plays random events on a signer with a directory. The engine must lock nobody. Once Oracle works again,
// everything must recover, and the signer must need no operator.
func TestTokensInAnyOrder(t *testing.T) {
	if f := flag.Lookup("rapid.checks"); !mounttest.Soaking() && f.Value.String() == f.DefValue { // make soak draws more
		mounttest.Must(t, f.Value.Set("6"))
	}

	t.Parallel() // only after the flag is set, because parallel tests read it
	begin := newSnapshot(t, func(m *mounttest.Mount) {
		m.Put("signers/fin", m.SignerFields(mounttest.Merge(map[string]any{"directory": "idm"}, shortLived)))
		m.Advance(2 * time.Hour)
		m.Patch("integrations/gl", map[string]any{"signer": "fin"})
	})

	names := []string{}
	for name := range events() {
		names = append(names, name)
	}

	slices.Sort(names) // otherwise the same seed would draw different plans
	drawn := rapid.Custom(func(rt *rapid.T) event {
		return event{
			rapid.SampledFrom(names).Draw(rt, "what"),
			rapid.SampledFrom([]time.Duration{time.Second, time.Minute, time.Hour, 7 * time.Hour, 3 * day}).Draw(rt, "then"),
		}
	})

	propertytest.Check(t, func(rt *rapid.T) {
		plan := rapid.SliceOfN(drawn, 1, 12).Draw(rt, "plan")
		failure := ""
		begin.play(t, func(m *mounttest.Mount) {
			h := &history{m: m, base: m.Storage.(*mounttest.ProcessStorage).Inner}
			for _, e := range plan {
				events()[e.What](h)
				h.advance(e.Then)
			}

			h.repair()
			h.compareRefusal()
			failure = h.failure
			if failure == "" {
				failure = findProblem(h.m, true)
			}
		})

		if failure != "" {
			rt.Fatal(failure)
		}
	})
}
