//go:build sim

package tokens_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// A secretChange is a request about the integration ap, which has a client secret before or after it.
type secretChange struct {
	start     *snapshot
	inOracle  func(*mounttest.Mount) // optional; what an administrator does before the request
	operation logical.Operation
	path      string
	fields    func(*mounttest.Mount) map[string]any

	old, next string // what applications get before and after the request; see servedLogin
	refused   string // the one of them that Oracle refuses, if any
	state     string // after the request and a check, or "" if the integration is gone
}

const (
	nothingServed = "nothing"
	signerServed  = "a signer's token"
	wrongSecret   = "idcscs-mistyped"
)

func secretChanges(t *testing.T) map[string]secretChange {
	t.Helper()
	const (
		secondSecret = "idcscs-second-2c3d"
		first        = mounttest.OAuthID + " " + mounttest.OAuthSecret
		second       = mounttest.OAuthID + " " + secondSecret
		wrong        = mounttest.OAuthID + " " + wrongSecret
		path         = "integrations/ap"
	)

	empty := newSnapshot(t, func(*mounttest.Mount) {})
	withPassword := newSnapshot(t, func(m *mounttest.Mount) {
		m.Put(path, m.Fields(map[string]any{"username": mounttest.StandbyUser, "password": mounttest.StandbyPassword}))
	})
	withSecret := newSnapshot(t, func(m *mounttest.Mount) {
		m.Put("signers/fin", m.SignerFields(nil))
		m.TrustSigner("fin")
		m.Put("signers/fin/check", nil)
		m.AddOAuthClient(mounttest.OAuthID, mounttest.OAuthSecret)
		m.Put(path, m.OAuthFields(nil))
	})

	regenerate := func(m *mounttest.Mount) {
		mounttest.Must(m.T, m.Sim.Pod().Domain.SetApplicationSecret(mounttest.OAuthID, secondSecret))
	}
	only := func(fields map[string]any) func(*mounttest.Mount) map[string]any {
		return func(*mounttest.Mount) map[string]any { return fields }
	}
	allWith := func(more map[string]any) func(*mounttest.Mount) map[string]any {
		return func(m *mounttest.Mount) map[string]any { return m.OAuthFields(more) }
	}

	return map[string]secretChange{
		"the first write": {
			start: empty, operation: logical.CreateOperation, path: path, fields: allWith(nil),
			old: nothingServed, next: first, state: "ok",
		},
		"a new secret": {
			start: withSecret, operation: logical.PatchOperation, path: path, fields: only(map[string]any{"client_secret": secondSecret}),
			inOracle: regenerate, old: first, next: second, refused: first, state: "ok",
		},
		"a wrong secret without verification": {
			start: withSecret, operation: logical.PatchOperation, path: path,
			fields: only(map[string]any{"client_secret": wrongSecret, "verify_connection": false}),
			old:    first, next: wrong, refused: wrong, state: "rejected",
		},
		"from a password to a secret": {
			start: withPassword, operation: logical.PatchOperation, path: path,
			fields: allWith(map[string]any{"password": nil, "replace_user": true}),
			old:    mounttest.StandbyUser + " " + mounttest.StandbyPassword, next: first, state: "ok",
		},
		"from a secret to a signer": {
			start: withSecret, operation: logical.PatchOperation, path: path,
			fields: only(map[string]any{"signer": "fin", "client_secret": nil}),
			old:    first, next: signerServed, state: "ok",
		},
		"a check": {
			start: withSecret, operation: logical.UpdateOperation, path: "check/ap", fields: only(nil),
			old: first, next: first, state: "ok",
		},
		"a check of a regenerated secret": {
			start: withSecret, operation: logical.UpdateOperation, path: "check/ap", fields: only(nil),
			inOracle: regenerate, old: first, next: first, refused: first, state: "rejected",
		},
		"a delete": {
			start: withSecret, operation: logical.DeleteOperation, path: path, fields: only(nil),
			old: first, next: nothingServed,
		},
	}
}

// TestClientSecretSurvivesFailureAtEachOperation lets each storage operation of a request fail, or be the last of its process.
//
// Applications must then get the whole old credential or the whole new one. The trial continues in two ways: the operator repeats the
// request, which must end in the right state, or stores a wrong secret, for which no earlier result may vouch. A process that has survived
// plays both with and without a restart, because its memory holds the tokens of the failed request.
func TestClientSecretSurvivesFailureAtEachOperation(t *testing.T) {
	t.Parallel()
	storageFaults := []mounttest.Fault{mounttest.WriteAppliedButFails, mounttest.CrashBeforeWrite}
	if !testing.Short() {
		storageFaults = append(mounttest.WriteFaults(), mounttest.ReadFails)
	}

	for name, change := range secretChanges(t) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			points := 0
			for _, fault := range storageFaults {
				for n := 1; change.tryEndings(t, fault, n); n++ {
					points++
				}
			}

			t.Logf("%d points", points)
			if points < 2 {
				t.Errorf("only %d points were tried", points)
			}
		})
	}
}

// tryEndings plays each ending after the fault at the n-th operation. It reports whether the request has that many.
func (c secretChange) tryEndings(t *testing.T, fault mounttest.Fault, n int) (reached bool) {
	t.Helper()
	for _, restart := range []bool{true, false} {
		if !restart && (fault == mounttest.CrashBeforeWrite || fault == mounttest.CrashAfterWrite) {
			continue
		}

		for _, ending := range []func(*mounttest.Mount, string){c.repeat, storeWrongSecret} {
			c.start.play(t, func(m *mounttest.Mount) {
				point := fmt.Sprintf("%s at %d, restart %v", fault, n, restart)
				var acknowledged bool
				if reached, acknowledged = c.interrupt(m, fault, n, restart); reached {
					c.assertWhole(m, point, acknowledged)
					c.assertEarlierRefused(m, point)
					ending(m, point)
				}
			})
			if !reached {
				return false
			}
		}
	}
	return true
}

// interrupt makes the request with a fault at its n-th operation.
func (c secretChange) interrupt(m *mounttest.Mount, fault mounttest.Fault, n int, restart bool) (reached, acknowledged bool) {
	m.AddOAuthClient(mounttest.OAuthID, mounttest.OAuthSecret)
	if c.inOracle != nil {
		c.inOracle(m)
	}
	m.Advance(0)

	disk := m.Storage.(*mounttest.ProcessStorage)
	disk.Arm(fault, n)
	status, _ := m.StatusOf(c.operation, c.path, c.fields(m))
	m.Advance(0)
	reached = disk.Disarm()

	if restart {
		m.Stop()
		m.Storage = mounttest.NewProcessStorage(disk.Inner, nil)
		m.Restart()
	}
	return reached, status == 200
}

// assertWhole checks that applications get the old credential or the new one, and the new one if the request was acknowledged.
func (c secretChange) assertWhole(m *mounttest.Mount, point string, acknowledged bool) {
	m.T.Helper()
	login, data := servedLogin(m)
	if login != c.next && (login != c.old || acknowledged) {
		m.T.Fatalf("%s: applications get %s, want %s or, unless acknowledged (%v), %s", point, login, c.next, acknowledged, c.old)
	}
	if login == nothingServed {
		return
	}

	if got, want := m.OracleAccepts(data), login != c.refused; got != want {
		m.T.Errorf("%s: Oracle accepts %s: %v, want %v", point, login, got, want)
	}
	if strings.HasSuffix(login, wrongSecret) {
		assertUnproved(m, point)
	}
}

// assertEarlierRefused checks that an outdated playbook cannot bring back a secret that the request has replaced.
func (c secretChange) assertEarlierRefused(m *mounttest.Mount, point string) {
	m.T.Helper()
	if login, _ := servedLogin(m); c.refused != c.old || login == c.old {
		return
	}

	fields := map[string]any{"client_secret": mounttest.OAuthSecret, "verify_connection": false}
	if status, _ := m.StatusOf(logical.PatchOperation, "integrations/ap", fields); status != 400 {
		m.T.Fatalf("%s: a write of the earlier secret answers %d, want 400", point, status)
	}
}

// repeat makes the request again, and checks its result.
func (c secretChange) repeat(m *mounttest.Mount, point string) {
	m.T.Helper()
	m.Advance(10 * time.Minute) // a token whose answer nobody stored can no longer arrive
	operation := c.operation
	if operation == logical.CreateOperation {
		operation = logical.UpdateOperation
	}
	if status, text := m.StatusOf(operation, c.path, c.fields(m)); status != 200 {
		m.T.Fatalf("%s: the repeated request fails: %s", point, text)
	}
	c.assertWhole(m, point+", repeated", true)

	if c.state == "" {
		for key, text := range m.Stored() {
			if strings.Contains(text, mounttest.OAuthSecret) {
				m.T.Errorf("%s: %s still has the secret", point, key)
			}
		}
		return
	}

	m.Advance(7 * time.Hour) // if the entry was stored without its result, the next scheduled check supplies that
	mounttest.AssertFields(m.T, point, m.Read("status/ap"), map[string]any{"state": c.state})
	if c.next == signerServed {
		if warnings := m.Put("retire/ap/invalidate", nil).Warnings; !strings.Contains(fmt.Sprint(warnings), "forget_former_users=") {
			m.T.Errorf("%s: the secret that has left is forgotten: %q", point, warnings)
		}
	}
}

// storeWrongSecret stores a wrong secret without verification, and checks that nothing vouches for it.
func storeWrongSecret(m *mounttest.Mount, point string) {
	m.T.Helper()
	fields := m.OAuthFields(map[string]any{"client_secret": wrongSecret + "-again", "verify_connection": false})
	switch login, data := servedLogin(m); {
	case data["password"] != nil: // only a verified secret may replace a password
		fields["password"], fields["replace_user"] = nil, true
		m.Refused(400, logical.PatchOperation, "integrations/ap", fields)
		return
	case login == nothingServed:
		m.Put("integrations/ap", fields)
	default:
		m.Patch("integrations/ap", mounttest.Merge(fields, map[string]any{"signer": nil}))
	}

	assertUnproved(m, point+", then a wrong secret")
	m.Restart()
	assertUnproved(m, point+", then a wrong secret and a restart")
}

// assertUnproved checks that ap shows no sign of a secret that works.
func assertUnproved(m *mounttest.Mount, point string) {
	m.T.Helper()
	if status := m.Read("status/ap"); mounttest.LoginAccepted(status) {
		m.T.Errorf("%s: the state is %v", point, status["state"])
	}
	if m.Put("retire/ap/invalidate", map[string]any{"before": "2026-01-01T00:00:00Z"}).Data["complete"] != false {
		m.T.Errorf("%s: the invalidation is complete", point)
	}
	if status, _ := m.StatusOf(logical.ReadOperation, "token/ap", nil); status == 200 {
		m.T.Errorf("%s: token/ serves a token", point)
	}
}

// servedLogin returns what an application of ap gets, as a name with its secret, signerServed or nothingServed, and as data.
func servedLogin(m *mounttest.Mount) (login string, data map[string]any) {
	m.T.Helper()
	if status, _ := m.StatusOf(logical.ReadOperation, "integrations/ap", nil); status == 404 {
		m.Refused(404, logical.ReadOperation, "creds/ap", nil)
		return nothingServed, nil
	}
	if status, _ := m.StatusOf(logical.ReadOperation, "creds/ap", nil); status != 200 {
		return signerServed, m.Read("token/ap")
	}

	data = m.Read("creds/ap")
	var parts []string
	for _, field := range []string{"username", "password", "client_id", "client_secret"} {
		if text, found := data[field].(string); found {
			parts = append(parts, text)
		}
	}
	return strings.Join(parts, " "), data
}
