package directories_test

import (
	"maps"
	"reflect"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// switched is a pod about which one thing is otherwise, and what the engine must make of it.
type switched struct {
	on        oraclesim.Switches
	late      bool // from after the integration was verified on
	directory string
	story     func(*mounttest.Mount, *oraclesim.Pod)
}

func switchStories() map[string]switched {
	all := map[string]switched{}
	for _, part := range []map[string]switched{lockSwitches, passwordSwitches, restSwitches, frontSwitches, domainSwitches, tokenSwitches} {
		maps.Copy(all, part)
	}
	return all
}

func TestEverySwitchOfThePod(t *testing.T) {
	t.Parallel()
	for field, s := range switchStories() {
		t.Run(field, func(t *testing.T) {
			t.Parallel()
			early := s.on
			if s.late {
				early = oraclesim.Switches{}
			}
			m := mounttest.NewDirectoryMount(t, early, "")
			m.Ok(logical.UpdateOperation, "policies/default", map[string]any{"failure_threshold": 1})
			if s.directory == "" {
				m.Write()
			} else {
				m.Write(map[string]any{"directory": s.directory})
			}
			mounttest.Must(t, m.Sim.Pod().SetSwitches(s.on))
			m.Sim.Pod().ResetLogs()
			s.story(m, m.Sim.Pod())
		})
	}
}

// Whoever adds a switch says here what the engine makes of it.
func TestNoSwitchIsForgotten(t *testing.T) {
	t.Parallel()
	all := switchStories()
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
