//go:build e2e

package engine_test

import (
	"net/http"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// An operator who may write integrations must not reach users outside the directory's allowed_usernames: neither with a verified
// write, nor with an unverified one, nor with a later request.
func TestOperatorCannotTakeOverUserThroughDirectory(t *testing.T) {
	t.Parallel()
	m, pod, _ := e2etest.NewDirectoryMount(t, oraclesim.Switches{})
	victims := []string{"CFO", "VICTIM", "XAPI_1", e2etest.AdminUser, "vault_admin"}
	for _, name := range []string{"CFO", "VICTIM", "XAPI_1"} {
		e2etest.MustDo(t, pod.Pod().AddUser(oraclesim.User{Name: name, Password: e2etest.NewPassword()}))
	}

	operator := m.WithPolicy(e2etest.OperatorPolicy)
	for _, directory := range []string{"fusion", "domain"} {
		for _, victim := range append(victims, `API_" or userName sw "`, `API_\`, "*") {
			for _, verify := range []bool{true, false} {
				written := e2etest.Integration(pod, victim, e2etest.NewPassword()).With(e2etest.Fields{"directory": directory, "verify_connection": verify})
				operator.Write("integrations/prey", written).Want(http.StatusBadRequest).HasMessage("directory: ")
			}
			takeOver(operator)
		}

		// A write without a directory is allowed, but adding the directory afterwards is not.
		operator.Write("integrations/prey",
			e2etest.Integration(pod, "CFO", e2etest.NewPassword()).With(e2etest.Fields{"verify_connection": false})).Want(http.StatusOK)
		operator.Patch("integrations/prey", e2etest.Fields{"directory": directory}).Want(http.StatusBadRequest).HasMessage("directory: ")

		takeOver(operator)
		operator.Delete("integrations/prey").Want(http.StatusNoContent)
	}

	// This user is allowed, but the password has never logged in.
	operator.Write("integrations/prey", e2etest.Integration(pod, e2etest.User, e2etest.NewPassword()).With(e2etest.Fields{
		"directory": "domain", "verify_connection": false,
	})).Want(http.StatusOK)
	takeOver(operator)

	for _, write := range []func() e2etest.Answer{
		func() e2etest.Answer {
			return operator.Patch("directories/fusion", e2etest.Fields{"allowed_usernames": "*"})
		},
		func() e2etest.Answer { return operator.Write("directories/mine", e2etest.Fields{"type": "fusion"}) },
		func() e2etest.Answer { return operator.Delete("directories/fusion") },
		func() e2etest.Answer { return operator.Write("config", e2etest.Fields{"allowed_hosts": "*"}) },
	} {
		write().Want(http.StatusForbidden)
	}

	wantUnchanged(t, pod, append(victims, e2etest.User)...)
	for _, name := range victims {
		if n := len(pod.Pod().Logins(name)); n != 0 && (name == "VICTIM" || name == "XAPI_1") {
			t.Errorf("%s was logged in as %d times", name, n)
		}
	}
}

// A change of allowed_usernames applies from the next request.
func TestWithdrawnPermissionEndsLookUpsAndRotations(t *testing.T) {
	t.Parallel()
	m, pod, password := e2etest.NewDirectoryMount(t, oraclesim.Switches{})
	operator := m.WithPolicy(e2etest.OperatorPolicy)
	operator.Write("integrations/prey", e2etest.Integration(pod, e2etest.User, password).With(e2etest.Fields{"directory": "domain"})).Want(http.StatusOK)
	m.Patch("directories/domain", e2etest.Fields{"allowed_usernames": "NOBODY"}).Want(http.StatusBadRequest).HasMessage("no longer serve prey")
	m.Patch("directories/domain", e2etest.Fields{"allowed_usernames": "NOBODY", "force": true}).Want(http.StatusOK)

	asked := domainLookUps(pod)
	operator.Write("check/prey", nil).Want(http.StatusOK)
	if n := domainLookUps(pod) - asked; n != 0 {
		t.Errorf("the domain was asked %d times about a user whom it no longer permits", n)
	}

	takeOver(operator)
	wantUnchanged(t, pod, e2etest.User)
}

func wantUnchanged(t *testing.T, pod *oraclesim.Server, users ...string) {
	t.Helper()
	for _, name := range users {
		if changes := pod.Pod().PasswordChanges(name); len(changes) != 0 {
			t.Errorf("the password of %s was changed: %+v", name, changes)
		}
	}
}

// takeOver sends every request that could change a password.
func takeOver(operator e2etest.Mount) {
	paths := []string{"rotate/prey", "check/prey", "directories/fusion/rotate", "directories/domain/rotate"}
	for range 2 { // once for each account of a pair
		for _, path := range paths {
			operator.Write(path, nil)
		}
	}

	for _, user := range []string{"current", "standby"} {
		for _, action := range []string{"release", "use_current", "use_pending", "use_previous"} {
			operator.Write("reconcile/prey", e2etest.Fields{"action": action, "account": user})
		}
		operator.Write("reconcile/prey", e2etest.Fields{"action": "adopt", "account": user, "password": e2etest.NewPassword()})
	}

	operator.Write("rotate/prey", nil)
	operator.Write("sweep", e2etest.Fields{"wait": 1})
}

func domainLookUps(pod *oraclesim.Server) int {
	n := 0
	for _, r := range pod.Pod().Requests() {
		if r.Domain && r.Path == "/admin/v1/Users" {
			n++
		}
	}
	return n
}
