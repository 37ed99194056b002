//go:build e2e

package crashes_test

import (
	"net/http"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// resetCount acts as an operator whom the status asks to reset Oracle's count of failed logins, because the kills have lost too many.
// The operator does not know the valid password, and so sets a new one, signs in with it once, and adopts it as the warning says.
func (l *load) resetCount(r e2etest.Rotating, status e2etest.Answer) {
	// An operator whose own logins were lost too has to wait for the end of this window. The test cannot wait for the usual hour.
	_, _ = l.try("write", "policies/default", e2etest.Fields{"operator_login_window": "1m"}) // a failure is repeated at the next look

	account := "current"
	user := status.Text("username")
	if strings.Contains(status.Text("action"), "account=standby") {
		account = "standby"
		user = r.Users[1-slices.Index(r.Users, user)]
	}

	password := e2etest.ChangeInOracle(l.t, l.pod, user)
	l.signIn(user, password)
	if l.reconcile("reconcile/"+r.Name, e2etest.Fields{"action": "adopt", "account": account, "password": password, "count_reset": true}) {
		l.note(l.helped, "adopt after a reset of the count")
	}
}

func (l *load) signIn(user, password string) {
	request, err := http.NewRequestWithContext(l.t.Context(), http.MethodGet, l.pod.URL()+"/fscmRestApi/resources/11.13.18.05/ledgersLOV", nil)
	e2etest.MustDo(l.t, err)
	request.SetBasicAuth(user, password)

	response, err := e2etest.PodClient(l.t, l.pod).Do(request)
	e2etest.MustDo(l.t, err)
	defer response.Body.Close()

	if response.StatusCode != http.StatusOK {
		l.t.Errorf("%s cannot sign in with a new password: %s", user, response.Status)
	}
}
