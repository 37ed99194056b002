package rotations_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
)

// setElsewhere gives the account that a rotation changes this password and a new date, as another Vault would.
func setElsewhere(password string) func(*world) {
	return func(w *world) { w.user().Password, w.user().Set = password, time.Now().Add(time.Second) }
}

func TestScheduledRotationReplacesOnlyOwnPassword(t *testing.T) {
	t.Parallel()
	const (
		replaced = `store sent, set new-1: accepted, look, login new-1: accepted, store idle (rotation done)`
		refused  = `refused, look, store idle (rotation failed) -> password_not_own`
	)
	changed := []func(*world){setElsewhere(byHand)}
	tellAll(t, map[string]tale{
		"same date": {
			kind: overDomain,
			want: []string{`draw, store prepared, look, ` + replaced, `idle | API_GL new-1 was old`},
		},
		"another date, and the stored password works": {
			kind: overDomain, alter: []func(*world){setElsewhere("old")},
			want: []string{`draw, store prepared, look, look, login old: accepted, ` + replaced, `idle | API_GL new-1 was old`},
		},
		"another date and password": {
			kind: overDomain, alter: changed,
			want: []string{`draw, store prepared, look, look, login old: ` + refused, `idle | API_GL old | password_not_own tries=1`},
		},
		"another standby password": {
			kind: pairOverDomain, alter: changed,
			want: []string{
				`draw, store prepared, look, look, login old-2: ` + refused,
				`idle | API_GL old | API_GL_2 old-2 | password_not_own tries=1`,
			},
		},
		"no date, another password": {
			kind: overFusion, alter: changed,
			want: []string{`draw, store prepared, look, look, login old: ` + refused, `idle | API_GL old | password_not_own tries=1`},
		},
		"no date, and the pod is in maintenance": {
			kind: overFusion, alter: []func(*world){travelling(rotationtest.Unavailable)},
			want: []string{
				`draw, store prepared, look, look, login old: unproved, store idle (rotation failed) -> pod_unanswered`,
				`idle | API_GL old | pod_unanswered tries=1`,
			},
		},
		"a requested rotation replaces any password": {
			kind: overDomain, by: account.ByPerson, alter: changed,
			want: []string{`draw, store prepared, look, ` + replaced, `idle | API_GL new-1 was old`},
		},
	})
}
