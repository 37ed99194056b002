package rotation_test

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// addIntegrations stores n unverified integrations with new users, and returns their names.
func (f *fixture) addIntegrations(n int, directory mounttest.RotationMode) []string {
	var names []string
	for _, user := range mounttest.SomeUsers(n) {
		f.must(f.pod.AddUser(user))
		more := fields{"username": user.Name, "verify_connection": false}
		if directory != none {
			more["directory"] = "idm"
		}
		name := strings.ToLower(user.Name)
		f.Put("integrations/"+name, f.Fields(more))
		names = append(names, name)
	}
	return names
}

// sweepWithOnePermit replaces gl with n integrations, and starts a sweep in which only one of them may send requests at a time.
func (f *fixture) sweepWithOnePermit(n int, directory mounttest.RotationMode, arrange func()) {
	f.Delete("integrations/gl")
	f.addIntegrations(n, directory)
	f.Put("config", fields{"max_concurrent_checks": 1})
	f.Advance(2 * time.Hour)
	arrange()
	f.Put("sweep", nil)
}

// The first check is quick, which lets the other two start. One of them holds the permit for longer than the other waits.
func TestCheckWithoutPermitSendsAndRecordsNothing(t *testing.T) {
	t.Parallel()
	each(t, map[string]mounttest.RotationMode{"no directory": none, "domain": domain}, func(t *testing.T, directory mounttest.RotationMode) {
		runCheck(t, directory, func(t *testing.T, f *fixture) {
			var logins atomic.Int32
			f.sweepWithOnePermit(3, directory, func() {
				f.before(mounttest.CallLogin, func() {
					if logins.Add(1) == 2 {
						time.Sleep(20 * time.Second)
					}
				})
			})

			f.Advance(10 * time.Second)
			untouched := 0
			for _, user := range mounttest.SomeUsers(3) {
				ledger := f.ledger(user.Name)
				state := f.Read("status/" + strings.ToLower(user.Name))["state"]
				if len(ledger.Charges) == 0 && ledger.Observation == nil && state == "unchecked" {
					untouched++
				}
			}

			if logins.Load() != 2 || untouched != 1 {
				t.Errorf("%d logins and %d untouched integrations, want 2 and 1", logins.Load(), untouched)
			}
			f.Advance(time.Minute)
		})
	})
}

// The next check may log in while the result of an accepted login is still being stored. After any other result, or with a directory,
// more requests may follow, so the check keeps its permit.
func TestPermitIsReleasedAfterLastRequest(t *testing.T) {
	t.Parallel()
	type test struct {
		directory mounttest.RotationMode
		fault     oraclesim.Fault
		early     bool
	}

	each(t, map[string]test{
		"accepted":              {directory: none, early: true},
		"refused":               {directory: none, fault: oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 401}},
		"no answer":             {directory: none, fault: oraclesim.Fault{Kind: oraclesim.FaultReset}},
		"accepted, with domain": {directory: domain},
		"refused, with domain":  {directory: domain, fault: oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 401}},
	}, func(t *testing.T, tt test) {
		runCheck(t, tt.directory, func(t *testing.T, f *fixture) {
			var logins atomic.Int32
			var delayed atomic.Bool
			f.sweepWithOnePermit(2, tt.directory, func() {
				if tt.fault.Kind != "" {
					f.must(f.pod.Inject(tt.fault))
				}
				f.before(mounttest.CallLogin, func() { logins.Add(1) })

				f.storage.SetHook(mounttest.On(mounttest.Get, "ledger/", func(op *mounttest.Op) error {
					if logins.Load() == 1 && delayed.CompareAndSwap(false, true) {
						time.Sleep(2 * time.Second)
					}
					return op.Do()
				}))
			})

			f.Advance(time.Second)
			if early := logins.Load() == 2; early != tt.early {
				t.Errorf("%d logins before the first result was stored", logins.Load())
			}

			f.Advance(time.Minute)
			if logins.Load() != 2 {
				t.Errorf("%d logins in all, want 2", logins.Load())
			}
		})
	})
}
