//go:build sim

package switches_test

import (
	"maps"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// switchCase tests the engine against a pod on which one switch of the simulator is on.
type switchCase struct {
	on        oraclesim.Switches
	late      bool // turn the switch on only after the integration is verified
	directory string
	run       func(*mounttest.Mount, *oraclesim.Pod)
}

func switchCases() map[string]switchCase {
	all := map[string]switchCase{}
	for _, part := range []map[string]switchCase{lockSwitches, passwordSwitches, restSwitches, gatewaySwitches, domainSwitches, tokenSwitches} {
		maps.Copy(all, part)
	}
	return all
}

func TestPodSwitches(t *testing.T) {
	t.Parallel()
	for field, s := range switchCases() {
		t.Run(field, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, s.play)
		})
	}
}

func (s switchCase) play(t *testing.T) {
	mounttest.StartClock()
	early := s.on
	if s.late {
		early = oraclesim.Switches{}
	}
	m := mounttest.NewDirectoryMount(t, early, "")
	m.Put("policies/default", map[string]any{"failure_threshold": 1})

	if s.directory == "" {
		m.Write()
	} else {
		m.Write(map[string]any{"directory": s.directory})
	}

	m.Advance(time.Second) // the password is no longer new
	mounttest.Must(t, m.Sim.Pod().SetSwitches(s.on))
	m.Sim.Pod().ResetLogs()
	s.run(m, m.Sim.Pod())
}

// checkDaily is like Mount.CheckDaily, but lets fake time pass. Mount.SkipTime moves the stored password date back, so the identity domain
// would seem to show a later date at each check.
func checkDaily(m *mounttest.Mount, days int) map[string]any {
	m.T.Helper()
	for range days {
		m.Check()
		m.Advance(25 * time.Hour)
	}
	return m.Read("status/gl")
}

// A new switch of the simulator needs a case that shows how the engine behaves with it.
func TestEverySwitchHasCase(t *testing.T) {
	t.Parallel()
	all := switchCases()
	kind := reflect.TypeFor[oraclesim.Switches]()
	for i := range kind.NumField() {
		field := kind.Field(i).Name
		s, found := all[field]
		switch {
		case !found:
			t.Errorf("%s has no test", field)
		case reflect.ValueOf(s.on).Field(i).IsZero():
			t.Errorf("the test of %s leaves it off", field)
		}

		delete(all, field)
	}

	for field := range all {
		t.Errorf("%s is no switch", field)
	}
}
