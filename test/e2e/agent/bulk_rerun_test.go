//go:build e2e

package agent_test

import (
	"net/http"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// cutoffNow returns the flags for the present time as the cutoff, once its second has passed.
func cutoffNow() string {
	flags := beforeNow()
	time.Sleep(time.Until(time.Now().Truncate(time.Second).Add(time.Second)))
	return flags
}

func TestBulkReplaceRecognizesRestoredLeakedPassword(t *testing.T) {
	t.Parallel()
	f := newBulkFixture(t, e2etest.ThroughDomain)
	f.addPlain("plain")
	leaked := f.served("plain")
	line := "replace plain" + cutoffNow()
	f.Write("integrations/plain", e2etest.Fields{"password": e2etest.NewPassword(), "verify_connection": false}).Want(http.StatusOK)
	f.Write("integrations/plain", e2etest.Fields{"password": leaked.password}).Want(http.StatusOK)
	f.run(line, 2, "plain=skipped")
	f.Write("integrations/plain", e2etest.Fields{"password": e2etest.ChangeInOracle(t, f.pod, leaked.username)}).Want(http.StatusOK)
	f.run(line, 0, "plain=unchanged")
}

func TestBulkReplaceRotatesStandbyWithRestoredLeakedPassword(t *testing.T) {
	t.Parallel()
	f := newBulkFixture(t, e2etest.ThroughDomain)
	pair := f.AddRotating(f.pod, "pair", e2etest.AsPair)
	leaked := basicLogin{pair.Users[1], pair.Written["standby_password"].(string)}
	line := "replace pair" + cutoffNow()
	f.run(line, 0, "pair=done")
	e2etest.MustDo(t, f.pod.Pod().SetPassword(leaked.username, leaked.password))
	f.Write("reconcile/pair", e2etest.Fields{"action": "adopt", "account": "standby", "password": leaked.password}).Want(http.StatusOK)
	f.run(line, 0, "pair=done")
	f.wantAtPod(http.StatusUnauthorized, leaked)
}

func TestBulkRecoverTestsAgainOnEachRun(t *testing.T) {
	t.Parallel()
	f := newBulkFixture(t, e2etest.AsPair)
	line := "recover gl" + cutoffNow()
	f.run(line, 0, "gl=done")
	planted := basicLogin{"API_GL_B", e2etest.ChangeInOracle(t, f.pod, "API_GL_B")}
	f.run(line, 0, "gl=done")
	f.wantAtPod(http.StatusUnauthorized, planted)
	e2etest.MustDo(t, f.pod.Pod().SetPrivilege("API_GL", oraclesim.GeneralLedger, oraclesim.AccessDenied)) // the standby by now
	f.run(line, 2, "gl=failed")
}
