package rotation_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// blockPod keeps the engine from the pod's REST resources, but not from its directory.
func (f *fixture) blockPod(fault oraclesim.Fault) {
	fault.Path = "/fscmRestApi"
	mounttest.Must(f.T, f.pod.Inject(fault))
}

func TestFirstRequestedRotationNeedsOraclesAnswer(t *testing.T) {
	t.Parallel()
	for name, fault := range map[string]oraclesim.Fault{
		"no connection":   lostRequest,
		"maintenance":     mounttest.Unavailable,
		"a filter's page": {Kind: oraclesim.FaultSSOPage},
		"a filter's 403":  {Kind: oraclesim.FaultStatus, Status: 403},
		"a gateway's 404": {Kind: oraclesim.FaultStatus, Status: 404},
	} {
		for _, mode := range []mounttest.RotationMode{domain, fusion} {
			runRotation(t, name, mode, func(f *fixture) {
				f.blockPod(fault)
				f.RefusedAs(usererror.RotationFailed, write, "rotate/gl", nil)
				f.expect("", "idle | old | pod_unanswered")
				f.expectInOracle("old")
				f.pod.ClearFaults()
				f.rotate()
				f.expect("+", "idle | new1 previous=old")
			})
		}
	}
}

func TestRotationThatHarmsNoReaderNeedsNoPing(t *testing.T) {
	t.Parallel()
	disable := func(f *fixture) { f.Patch("integrations/gl", fields{"disabled": true}) }
	for name, tt := range map[string]struct {
		mode  mounttest.RotationMode
		given step
	}{
		"disabled":       {domain, disable},
		"rotated before": {domain, (*fixture).rotateOnce},
		"pair":           {pair, func(*fixture) {}},
	} {
		runRotation(t, name, tt.mode, func(f *fixture) {
			tt.given(f)
			before := len(f.pod.PasswordChanges(f.user))
			f.blockPod(lostRequest)
			f.rotate()
			if len(f.pod.PasswordChanges(f.user)) == before {
				f.T.Errorf("the password was not replaced: %s", f.state())
			}
		})
	}
}
