package backend_test

import (
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// While the outcome of a single account's rotation is unknown, applications get no password. That must become critical even if the engine
// has stored no failed try to find it out.
func TestApplicationWithoutPasswordIsCritical(t *testing.T) {
	t.Parallel()
	for name, arrange := range map[string]func(*mounttest.Mount) (repair func()){
		"no sweep runs": func(m *mounttest.Mount) func() {
			m.Put("config", map[string]any{"disable_automated_sweep": true})
			inject(m, oraclesim.Fault{Kind: oraclesim.FaultLostReply, Domain: true, Method: http.MethodPut, Count: 1})
			return func() {}
		},
		"the disk fills up": func(m *mounttest.Mount) func() {
			var freed atomic.Bool
			m.WrapStorage(func(op *mounttest.Op) error {
				if op.IsWrite() && !freed.Load() && !m.Sim.Pod().HasPassword(mounttest.User, mounttest.Password) {
					return mounttest.ErrStorage
				}
				return op.Do()
			})
			return func() { freed.Store(true) }
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				addDomain(m)
				m.Advance(time.Hour) // so that a new password has another date in the directory
				repair := arrange(m)
				began := time.Now()
				m.StatusOf(logical.UpdateOperation, "rotate/gl", nil)

				// The agent reads only what has changed since its last poll.
				report := m.Read("report")
				status := report["integrations"].([]any)[0].(map[string]any)
				for time.Since(began) <= account.SetTimeout+time.Minute {
					m.Advance(10 * time.Second)
					if report = m.ReadSince(report["revision"]); mounttest.ReportNames(report) == "gl" {
						status = report["integrations"].([]any)[0].(map[string]any)
					}
				}
				m.Refused(http.StatusServiceUnavailable, logical.ReadOperation, "creds/gl", nil)
				mounttest.AssertFields(m.T, "the report", status, map[string]any{"severity": "critical", "reason": "rotation_unsettled"})

				repair()
				answer := paste(m, mounttest.VaultAction(status))
				if password, _ := m.Read("creds/gl")["password"].(string); !m.Sim.Pod().HasPassword(mounttest.User, password) {
					m.T.Errorf("after the status's command, applications get a password that does not work: %v", answer.Warnings)
				}
			})
		})
	}
}
