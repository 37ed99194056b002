//go:build e2e

package engine_test

import (
	"net/http"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// outages are the failures of a pod that show nothing about the password.
var outages = map[string]oraclesim.Fault{
	"hangs":             {Kind: oraclesim.FaultHang},
	"answers too late":  {Kind: oraclesim.FaultSlow, Delay: 50 * time.Second},
	"resets":            {Kind: oraclesim.FaultReset},
	"loses the reply":   {Kind: oraclesim.FaultLostReply},
	"drops connections": {Kind: oraclesim.FaultDrop},
	"is unavailable":    {Kind: oraclesim.FaultStatus, Status: http.StatusServiceUnavailable, Body: oraclesim.BodyHTML},
	"asks for a long wait": {
		Kind: oraclesim.FaultStatus, Status: http.StatusTooManyRequests, RetryAfter: "20",
	},
	"shows a sign-in page":     {Kind: oraclesim.FaultSSOPage},
	"shows a maintenance page": {Kind: oraclesim.FaultMaintenancePage},
	"forbids in HTML":          {Kind: oraclesim.FaultStatus, Status: http.StatusForbidden, Body: oraclesim.BodyHTML},
	"redirects":                {Kind: oraclesim.FaultRedirect, Location: "https://sso.example.com/"},
	"breaks off":               {Kind: oraclesim.FaultTruncated},
	"answers without end":      {Kind: oraclesim.FaultHuge, MiB: 8},
}

func TestCheckAnswersInTimeDuringOutages(t *testing.T) {
	t.Parallel()
	for name, fault := range outages {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m, pod, password := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))

			// These are the largest values that the engine accepts.
			m.Patch("integrations/gl", e2etest.Fields{"timeout": 60, "retry_attempts": 10}).Want(http.StatusOK)
			e2etest.Inject(t, pod, fault)

			begun := time.Now()
			m.Write("check/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok", "consecutive_failures": 1, "held": false, "refused_logins": 0})
			if took := time.Since(begun); took > e2etest.AnswerLimit {
				t.Errorf("the check answered after %s", took)
			}
			m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"password": password, "credential_version": 1})
		})
	}
}

func TestOutageIsReportedAfterThresholdAndClears(t *testing.T) {
	t.Parallel()
	for name, fault := range outages {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			wantRecovery(t, func(pod *oraclesim.Server) { e2etest.Inject(t, pod, fault) },
				func(pod *oraclesim.Server) { pod.Pod().ClearFaults() })
		})
	}

	t.Run("is down", func(t *testing.T) {
		t.Parallel()
		down := func(down bool) func(*oraclesim.Server) {
			return func(pod *oraclesim.Server) {
				if err := pod.Pod().SetDown(down); err != nil {
					t.Fatal(err)
				}
			}
		}
		wantRecovery(t, down(true), down(false))
	})
}

// wantRecovery checks a credential before, during and after an outage.
func wantRecovery(t *testing.T, begin, end func(*oraclesim.Server)) {
	t.Helper()
	const threshold = 3
	m, pod, password := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	m.Write("policies/default", e2etest.Fields{"failure_threshold": threshold}).Want(http.StatusNoContent)
	m.Patch("integrations/gl", e2etest.Fields{"timeout": 1, "retry_attempts": 0}).Want(http.StatusOK)
	begin(pod)
	for n := 1; n < threshold; n++ {
		m.CheckWhenAllowed("gl").Has(e2etest.Fields{"state": "ok", "consecutive_failures": n})
	}
	for range 3 {
		m.CheckWhenAllowed("gl").Has(e2etest.Fields{"state": "unreachable", "severity": "critical", "refused_logins": 0})
	}
	m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"password": password})
	if n := e2etest.Refusals(pod, e2etest.User); n > 0 {
		t.Errorf("the outage cost %d failed logins", n)
	}

	end(pod)
	m.Patch("integrations/gl", e2etest.Fields{"timeout": nil}).Want(http.StatusOK) // a busy machine needs more than a second for a login
	m.CheckWhenAllowed("gl").Has(e2etest.Fields{"state": "ok", "reason": "logged_in", "consecutive_failures": 0, "held": false})
}
