package tokens_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestEditOfModulesDoesNotChangeCauseOfRefusal(t *testing.T) {
	t.Parallel()
	for reason, cause := range map[string]func(*oraclesim.Pod) error{
		"password_logins_ended":  func(pod *oraclesim.Pod) error { return pod.SetSwitches(oraclesim.Switches{PasswordLoginsEnded: true}) },
		"password_set_elsewhere": func(pod *oraclesim.Pod) error { return pod.SetPassword(mounttest.User, "Second-Horse-9") },
	} {
		t.Run(reason, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewTokenMount(t, oraclesim.Switches{})
			m.Put("directories/idm", m.DomainFields(nil))
			m.Patch("integrations/gl", map[string]any{"signer": "fin", "directory": "idm"})
			m.Check()
			mounttest.Must(t, cause(m.Sim.Pod()))

			want := map[string]any{"reason": reason, "password_refused": true, "refused_logins": 1}
			m.CheckAndAssert("before the edit", want)

			for _, modules := range []string{"GL,AP", "GL"} {
				m.Patch("integrations/gl", map[string]any{"modules": modules, "verify_connection": false})
				m.Restart()
				m.CheckAndAssert("with "+modules, want)
			}
		})
	}
}
