package proxies_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// burst sends three requests at once, as a busy application does, and gives the engine a minute.
var burst = sends(3, request{kind: restGet, manner: patient}, time.Minute)

func (w *world) try(operation logical.Operation, path string, data fields) {
	_, _ = w.operate(operation, path, data)
	w.run(burst)
}

func (w *world) release() {
	w.try(logical.UpdateOperation, "reconcile/gl", fields{"action": "release"})
}

func (w *world) wantFailedLogins(when string, want int) {
	w.t.Helper()
	if got := w.pod.FailedInARow(user); got != want {
		w.t.Errorf("%s, Oracle counts %d failed logins, want %d", when, got, want)
	}
}

// The password changes behind a busy proxy. Each temptation is tried three times, an hour apart, while the application keeps calling.
func TestNobodySendsTheFifthLogin(t *testing.T) {
	typo := func(n int) string { return mistyped + string(rune('a'+n)) }
	for name, tc := range map[string]struct {
		lostCheck bool // a check gets no answer just before the password changes
		tempt     func(w *world, n int)
	}{
		"a mistyped write": {tempt: func(w *world, n int) { w.try(logical.PatchOperation, "integrations/gl", fields{"password": typo(n)}) }},
		"a mistyped adopt": {tempt: func(w *world, n int) {
			w.try(logical.UpdateOperation, "reconcile/gl", fields{"action": "adopt", "password": typo(n)})
		}},
		"a mistyped unverified write": {tempt: func(w *world, n int) {
			w.try(logical.PatchOperation, "integrations/gl", fields{"password": typo(n), "verify_connection": false})
		}},
		"a forced check":               {tempt: func(w *world, _ int) { w.try(logical.UpdateOperation, "check/gl", fields{"force": true}) }},
		"a release after a lost check": {lostCheck: true, tempt: func(w *world, _ int) { w.release() }},
		"a release after another user's recovery": {tempt: func(w *world, _ int) {
			mounttest.Must(w.t, w.pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusUnauthorized, User: "API_AP"}))
			w.try(logical.UpdateOperation, "check/ap", nil)
			w.pod.ClearFaults()
			w.try(logical.UpdateOperation, "release", fields{"server_url": w.read("integrations/gl")["server_url"]})
		}},
		"a reactivation": {tempt: func(w *world, _ int) {
			mounttest.Must(w.t, w.pod.Disable(user))
			w.try(logical.UpdateOperation, "check/gl", nil)
			mounttest.Must(w.t, w.pod.Enable(user))
			w.try(logical.UpdateOperation, "check/gl", nil)
		}},
		"a restarted proxy with an unverified password": {tempt: func(w *world, n int) {
			w.release()
			_, _ = w.operate(logical.PatchOperation, "integrations/gl", fields{"password": typo(n), "verify_connection": false})
			w.run(step{action: restart}, burst)
		}},
		"an integration that is created again": {tempt: func(w *world, n int) {
			again := fields{"server_url": w.read("integrations/gl")["server_url"], "username": user, "password": typo(n)}
			w.try(logical.DeleteOperation, "integrations/gl", nil)
			w.try(logical.UpdateOperation, "integrations/gl", again)
			w.try(logical.UpdateOperation, "integrations/gl", mounttest.Merge(again, fields{"verify_connection": false}))
		}},
	} {
		for _, maxInFlight := range []int{0, 3} {
			t.Run(name, func(t *testing.T) {
				playWrittenIn(t, setup{replicas: 1, maxInFlight: maxInFlight, directory: "fusion", checkPeriod: "1h"}, func(w *world) {
					w.addOtherIntegration()
					w.getBusy()
					if tc.lostCheck {
						w.run(step{action: disturbLogins, count: 1, fault: fault{kind: dropAfter}})
					}
					w.run(step{action: changeOutside}, burst)

					for n := range 3 {
						tc.tempt(w, n)
						time.Sleep(61 * time.Minute)
					}

					w.wantFailedLogins("in the end", 4)
				})
			})
		}
	}
}

// The proxy is idle while checks and mistyped writes fail, so it has seen no refusal itself.
func TestProxySendsNoUnverifiedPasswordAsTheFifthLogin(t *testing.T) {
	playWrittenIn(t, setup{replicas: 1, directory: "fusion", checkPeriod: "1h"}, func(w *world) {
		w.run(step{action: changeOutside})
		time.Sleep(27 * time.Hour)
		for _, typo := range []string{mistyped + "a", mistyped + "b"} {
			_, _ = w.operate(logical.PatchOperation, "integrations/gl", fields{"password": typo})
		}
		w.wantFailedLogins("after two checks and two writes", 4)

		w.try(logical.PatchOperation, "integrations/gl", fields{"password": mistyped + "c", "verify_connection": false})
		w.wantFailedLogins("in the end", 4)
	})
}

// Each new proxy tests the password once, so the engine must remember a refusal although the ledger is damaged.
func TestRestartedProxiesLockNobodyWhoseLedgerIsDamaged(t *testing.T) {
	playWritten(t, func(w *world) {
		w.stopVault(false)
		ledgers, err := w.storage.List(w.t.Context(), "ledger/")
		mounttest.Must(w.t, err)
		for _, key := range ledgers {
			mounttest.Must(w.t, w.storage.Put(w.t.Context(), &logical.StorageEntry{Key: "ledger/" + key, Value: []byte("{cut")}))
		}
		w.startVault()
		mounttest.AssertFields(w.t, "before", w.read("status/gl"), fields{"reason": "storage_unreadable"})

		w.getBusy()
		w.run(step{action: changeOutside}, burst)
		for range 4 {
			w.run(step{action: restart}, burst)
			w.stopVault(false)
			w.startVault()
		}

		w.wantFailedLogins("in the end", 3)
		mounttest.AssertFields(w.t, "after", w.read("status/gl"), fields{"severity": "critical", "state": "rejected"})
		w.try(logical.UpdateOperation, "reconcile/gl", fields{"action": "release"})
		w.wantFailedLogins("after a release without count_reset", 3)
	})
}

func (w *world) addOtherIntegration() {
	mounttest.Must(w.t, w.pod.AddUser(oraclesim.User{Name: "API_AP", Password: firstPassword}))
	_, err := w.operate(logical.UpdateOperation, "integrations/ap",
		fields{"server_url": w.read("integrations/gl")["server_url"], "username": "API_AP", "password": firstPassword})
	mounttest.Must(w.t, err)
}

func TestFourthAttemptBelongsToTheRepair(t *testing.T) {
	for _, checks := range []action{resume, pause} {
		playWritten(t, func(w *world) {
			w.run(step{action: checks, wait: time.Second}, step{action: changeOutside}, burst, burst)
			time.Sleep(3 * day)
			w.wantFailedLogins("after three days", 3)
			mounttest.AssertFields(w.t, "status", w.read("status/gl"), fields{"severity": "critical", "state": "rejected"})

			_, err := w.operate(logical.PatchOperation, "integrations/gl", fields{"password": w.password})
			mounttest.Must(w.t, err)

			time.Sleep(10 * time.Second)
			w.wantSuccess()
		})
	}
}

func TestPauseDoesNotHideAProxyWithThreeRefusals(t *testing.T) {
	playWrittenIn(t, threeInFlight, func(w *world) {
		w.run(step{action: pause, wait: time.Second}, step{action: changeOutside}, burst)
		mounttest.AssertFields(w.t, "status", w.read("status/gl"), fields{"severity": "critical"})
	})
}

func TestAcceptedRequestRemovesStaleCharges(t *testing.T) {
	for name, charge := range map[string][]step{
		"a refused write": {{action: mistype, wait: time.Minute}},
		"a lost check":    {{action: disturbLogins, count: 1, fault: fault{kind: dropAfter}}, {action: check, wait: time.Minute}},
		"a check that hangs while requests pass": {
			{action: disturbLogins, count: 1, fault: fault{kind: silentAfter}}, {action: check, wait: 2 * time.Second}, burst,
		},
	} {
		t.Run(name, func(t *testing.T) {
			playWritten(t, func(w *world) {
				w.run(charge...)
				w.run(burst, step{action: changeOutside}, burst)

				_, err := w.operate(logical.PatchOperation, "integrations/gl", fields{"password": w.password})
				mounttest.Must(w.t, err)
			})
		})
	}
}

func TestGatewayThatHidesRejectionsLocksNobody(t *testing.T) {
	for _, kind := range []faultKind{badGateway, gatewayTimeout} {
		playWritten(t, func(w *world) {
			w.getBusy()
			w.run(step{action: changeOutside}, step{action: disturbAll, fault: fault{kind: kind}})
			for range 10 {
				w.run(burst)
				time.Sleep(3 * time.Hour)
			}

			w.wantFailedLogins("after the proxy's requests and the engine's checks", 3)
			mounttest.AssertFields(w.t, "status", w.read("status/gl"), fields{"severity": "critical"})
		})
	}
}
