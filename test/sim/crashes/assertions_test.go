package crashes_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// The tests named TestTrap cover fourteen ways in which obvious rules lose a password or lock an account. A search found each of
// them. They run on the whole engine and the whole simulator.

// runAfterRotation runs act in a parallel subtest for each way of setting a password, after one verified rotation of each
// account.
func runAfterRotation(t *testing.T, switches oraclesim.Switches, over []mounttest.RotationMode, act func(*testing.T, *trial)) {
	t.Helper()
	t.Parallel()
	for _, w := range over {
		t.Run(string(w), func(t *testing.T) {
			t.Parallel()
			newSnapshot(t, w, switches, func(tr *trial) {
				rotateAll(tr)
				tr.pod().ResetLogs()
				act(tr.T, tr)
			})
		})
	}
}

// target returns the account that the next rotation changes.
func (tr *trial) target() storedUser {
	h, _, _ := tr.readEntry("integration/gl")
	return h.target()
}

// failChanges makes the next n password changes fail in the given way.
func (tr *trial) failChanges(kind oraclesim.FaultKind, n int) {
	tr.T.Helper()
	fault := oraclesim.Fault{Kind: kind, Method: "PATCH", Path: "/hcmRestApi/scim", Count: n}
	if tr.way == mounttest.ThroughDomain {
		fault = oraclesim.Fault{Kind: kind, Domain: true, Path: "/admin/v1/UserPasswordChanger", Count: n}
	}
	mounttest.Must(tr.T, tr.pod().Inject(fault))
}

// rotate requests a rotation as an operator, and ignores the result.
func (tr *trial) rotate() { _, _ = tr.Do(logical.UpdateOperation, "rotate/gl", nil) }

// wantStatus compares fields of the status of the rotating account with want.
func (tr *trial) wantStatus(when string, want map[string]any) {
	tr.T.Helper()
	status := tr.Read("status/gl")
	if _, about := want["rotation_phase"]; tr.way == mounttest.AsPair && !about {
		status = status["standby"].(map[string]any)
	}
	mounttest.AssertFields(tr.T, string(tr.way)+", "+when, status, want)
}

// wantHealthy asserts that applications read the valid password, and that no rotation is in progress.
func (tr *trial) wantHealthy(when string) {
	tr.T.Helper()
	if why := tr.problem(); why != "" {
		tr.T.Errorf("%s, %s: %s", tr.way, when, why)
	}
}

// wantServed asserts that applications read the given password.
func (tr *trial) wantServed(when, password string) {
	tr.T.Helper()
	if h, _, _ := tr.readEntry("integration/gl"); h.Password != password {
		tr.T.Errorf("%s, %s: applications read another password", tr.way, when)
	}
}

// logins returns the user's logins since the pod's logs were reset, with + for an accepted one and - for a refused one.
func (tr *trial) logins(name string) string {
	var b strings.Builder
	for _, login := range tr.pod().Logins(name) {
		if login.Accepted {
			b.WriteByte('+')
		} else {
			b.WriteByte('-')
		}
	}
	return b.String()
}

// wantLogins asserts that the user's logins match one of want.
func (tr *trial) wantLogins(when, name string, want ...string) {
	tr.T.Helper()
	if got := tr.logins(name); !slices.Contains(want, got) {
		tr.T.Errorf("%s, %s: the logins of %s were %q, not %q", tr.way, when, name, got, want)
	}
}

// rotateAll rotates every account of the integration once, so that each has a previous password.
func rotateAll(tr *trial) {
	tr.Put("rotate/gl", nil)
	if tr.way == mounttest.AsPair {
		tr.advance(time.Minute)
		tr.Put("rotate/gl", nil)
	}
	tr.advance(time.Minute) // otherwise a directory would give the next password the same date
	tr.sent = nil
}

const handPassword = "By-Hand-Horse-8"
