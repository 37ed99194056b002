package login_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/login"
)

// An unauditedVault answers every request with 500 while failing is set.
type unauditedVault struct {
	*vault
	failing atomic.Bool
}

func (v *unauditedVault) RoundTrip(r *http.Request) (*http.Response, error) {
	if !v.failing.Load() {
		return v.vault.RoundTrip(r)
	}
	recorder := httptest.NewRecorder()
	said(http.StatusInternalServerError, "internal error")(recorder, r)
	response := recorder.Result()
	response.Request = r
	return response, nil
}

func TestRenewalResumesAfterFailedAuditDevice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v, log := &unauditedVault{vault: newVault()}, &journal{}
		session, err := login.NewOver(config.Vault{Address: "http://vault.test", Auth: approle(t, "secret-id-1")}, log.logger(), v)
		if err != nil {
			t.Fatal(err)
		}
		running(t, session, func() {
			time.Sleep(29 * time.Minute)
			v.failing.Store(true)
			time.Sleep(25 * time.Minute)
			v.failing.Store(false)
			if failed := turns(t, session, 2*time.Hour); failed != 0 {
				t.Errorf("%d requests failed", failed)
			}
		})
		if v.count("/login") != 1 || !strings.Contains(log.String(), "audit device") {
			t.Errorf("%d logins, want one, and a log that names the audit device:\n%s", v.count("/login"), log)
		}
	})
}
