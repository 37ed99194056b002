//go:build sim

package crashes_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// candidateScenarios returns the scenarios that begin with a candidate: a password whose change was settled as not applied, but
// that is kept because Oracle may still apply it.
func candidateScenarios(t *testing.T, w mounttest.RotationMode) []scenario {
	t.Helper()
	kept := newSnapshot(t, w, oraclesim.Switches{}, leaveCandidate)
	applied := newSnapshot(t, w, oraclesim.Switches{}, func(tr *trial) {
		leaveCandidate(tr)
		tr.pod().ReleaseLate()
	})
	return []scenario{
		{name: "rotate, with one kept", start: kept, run: update("rotate/gl", nil)},
		{name: "check, one was applied late", start: applied, refuses: true, run: update("check/gl", nil)},
		{name: "sweep, one was applied late", start: applied, refuses: true, run: func(tr *trial) { tr.advanceWithoutRevive(7 * time.Hour) }},
	}
}

// leaveCandidate starts a rotation whose requests are delayed, and lets a login settle it.
func leaveCandidate(tr *trial) {
	rotateAll(tr)
	fault := oraclesim.Fault{Kind: oraclesim.FaultLate, Method: "PATCH", Path: "/hcmRestApi/scim", Count: 2}
	switch tr.way {
	case mounttest.SelfManaged:
		fault.Count = 1
	case mounttest.ThroughDomain:
		fault = oraclesim.Fault{Kind: oraclesim.FaultLate, Domain: true, Path: "/admin/v1/UserPasswordChanger", Count: 1}
	case mounttest.ThroughFusion, mounttest.AsPair:
	}

	mounttest.Must(tr.T, tr.pod().Inject(fault))
	tr.Put("rotate/gl", nil)
	tr.advance(time.Hour)

	h, _, _ := tr.readEntry("integration/gl")
	if keys := h.target(); h.Rotation.Turn.Phase != "" || len(keys.Candidates) != 1 || tr.live(keys.Username) != keys.Password {
		tr.T.Fatalf("nothing is kept: rotation_phase %q, %d candidates", h.Rotation.Turn.Phase, len(keys.Candidates))
	}
}
