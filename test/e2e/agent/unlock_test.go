//go:build e2e

package agent_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

func TestOperatorWithoutPasswordRepairsLockFromMail(t *testing.T) {
	t.Parallel()
	const lag = 10 * time.Second
	m, pod, password := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	e2etest.MustDo(t, pod.Pod().SetSwitches(oraclesim.Switches{APILockLag: lag}))
	m.Write("policies/default", e2etest.Fields{"unlock_delay": lag.String()}).Want(http.StatusNoContent)
	mails := mailTo(m)

	e2etest.MustDo(t, pod.Pod().Lock(e2etest.User))
	m.Write("check/gl", nil).Has(e2etest.Fields{"state": "rejected"})
	mails.await(t, "Subject: [critical] "+m.Path+"/gl: ")
	mails.await(t, "unlock")
	command := strings.TrimSpace(regexp.MustCompile(`(?m)^ {4}\S.*`).FindString(mails.String()))

	d := startPasted(m, m.Token(e2etest.OperatorPolicy, false), command)
	d.answer("(yes/no)", "yes", " left", "skip")
	d.screen.await(t, "(done/keep/quit)")
	e2etest.MustDo(t, pod.Pod().Unlock(e2etest.User))
	d.answer("", "done", "Password:", "", "(done/keep/quit)", "keep", "(yes/no)", "yes")
	d.wantEnd(0, served)

	mails.await(t, "Subject: [resolved] "+m.Path+"/gl: ")
	if obeyingTTL(m.WithPolicy(e2etest.ApplicationPolicy))(t.Context()) != password {
		t.Error("applications do not get the password from before the lock")
	}
	if n := e2etest.Refusals(pod, e2etest.User); n != 1 {
		t.Errorf("Oracle refused %d logins, want only that of the check before the unlock", n)
	}
}
