//go:build e2e

package engine_test

import (
	"net/http"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// Like every Vault in these tests, this one has an audit file, which is searched for passwords afterwards.
func TestSmokeWrongPasswordIsRefused(t *testing.T) {
	t.Parallel()
	right := e2etest.NewPassword()
	pod := e2etest.StartPod(t, oraclesim.User{Name: e2etest.User, Password: right})
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, e2etest.NewPassword())).
		Want(http.StatusBadRequest).HasMessage("nothing was stored, because Oracle rejected")
	e2etest.WantNothingStored(t, m)
	if all, refused := e2etest.Logins(pod, e2etest.User), e2etest.Refusals(pod, e2etest.User); all != 1 || refused != 1 {
		t.Errorf("the pod saw %d logins, %d of them refused, want exactly one", all, refused)
	}

	// The right password uses the second login of operator_login_budget.
	m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, right)).Want(http.StatusOK).Has(e2etest.Fields{"credential_version": 1, "state": "ok"})
}

func TestWrongPasswordKeepsStoredPassword(t *testing.T) {
	t.Parallel()
	m, pod, password := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	before := m.Read("creds/gl").Want(http.StatusOK)
	m.Patch("integrations/gl", e2etest.Fields{"password": e2etest.NewPassword()}).Want(http.StatusBadRequest).HasMessage("nothing was stored")
	m.Read("creds/gl").Want(http.StatusOK).Has(before.Data).Has(e2etest.Fields{"password": password, "credential_version": 1})
	if n := e2etest.Refusals(pod, e2etest.User); n != 1 {
		t.Errorf("the pod refused %d logins, want one", n)
	}
}

func TestSmokeWritesCannotLockAccount(t *testing.T) {
	t.Parallel()
	pod := e2etest.StartPod(t, oraclesim.User{Name: e2etest.User, Password: e2etest.NewPassword()})
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	for range 2 {
		m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, e2etest.NewPassword())).Want(http.StatusBadRequest).HasMessage("Oracle rejected")
	}

	// Neither another integration name nor a deletion resets the account's budget.
	m.Delete("integrations/gl").Want(http.StatusNoContent)
	for range 5 {
		m.Write("integrations/other", e2etest.Integration(pod, e2etest.User, e2etest.NewPassword())).
			Want(http.StatusBadRequest).HasMessage("used up their failed logins (operator_login_budget)")
	}
	if n := e2etest.Refusals(pod, e2etest.User); n != 2 {
		t.Errorf("people spent %d logins, want operator_login_budget, 2", n)
	}
	e2etest.WantNothingStored(t, m)
}

func TestRefusedWriteNamesCause(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		prepare func(*oraclesim.Pod) error
		sent    e2etest.Fields
		says    string
		logins  int
	}{
		"a module forbidden": {
			func(p *oraclesim.Pod) error {
				return p.SetPrivilege(e2etest.User, oraclesim.Payables, oraclesim.AccessDenied)
			},
			e2etest.Fields{"modules": "GL,AP"},
			"403 for AP", 2,
		},
		"every module missing": {
			func(p *oraclesim.Pod) error { return p.RemoveModule(oraclesim.FixedAssets) },
			e2etest.Fields{"modules": "FA"},
			"nothing was stored", 1,
		},
		"an HTML page": {
			func(p *oraclesim.Pod) error { return p.Inject(oraclesim.Fault{Kind: oraclesim.FaultSSOPage}) },
			nil, "Sign In", 0,
		},
		"a pod that is down": {
			func(p *oraclesim.Pod) error { return p.SetDown(true) }, e2etest.Fields{"retry_attempts": 0}, "cannot be reached", 0,
		},
		"an unknown authority": {
			func(*oraclesim.Pod) error { return nil }, e2etest.Fields{"ca_cert": ""}, "has a TLS error", 0,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			password := e2etest.NewPassword()
			pod := e2etest.StartPod(t, oraclesim.User{Name: e2etest.User, Password: password})
			m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
			if err := test.prepare(pod.Pod()); err != nil {
				t.Fatal(err)
			}

			m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password).With(test.sent)).Want(http.StatusBadRequest).HasMessage(test.says)
			e2etest.WantNothingStored(t, m)
			if n := e2etest.Logins(pod, e2etest.User); n != test.logins {
				t.Errorf("the pod saw %d logins, want %d", n, test.logins)
			}
		})
	}
}
