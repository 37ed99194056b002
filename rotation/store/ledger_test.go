package store_test

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// changeLedger changes the mount's only login ledger in storage, as another process would.
func changeLedger(m *mounttest.Mount, change func(lockout.Ledger) lockout.Ledger) {
	t := m.T
	t.Helper()

	key := m.OnlyKey("ledger/")
	entry, err := m.Storage.Get(t.Context(), key)
	if err != nil || entry == nil {
		t.Fatalf("read the ledger: %v, %v", entry, err)
	}

	var stored map[string]any
	var ledger struct{ Ledger lockout.Ledger }
	if err := errors.Join(entry.DecodeJSON(&stored), entry.DecodeJSON(&ledger)); err != nil {
		t.Fatal(err)
	}
	stored["ledger"] = change(ledger.Ledger)
	changed, err := logical.StorageEntryJSON(key, stored)
	if err := errors.Join(err, m.Storage.Put(t.Context(), changed)); err != nil {
		t.Fatal(err)
	}
}

// A charge that another process stores during a login must survive it, however short the login is. A process that was paused may
// resume beside this one and charge its own login.
func TestLoginKeepsConcurrentLedgerChanges(t *testing.T) {
	t.Parallel()
	later := lockout.Charge{ID: "later", By: lockout.ByEngine, State: lockout.ChargeRefused, Time: time.Unix(0, 0), SendDeadline: time.Unix(0, 0)}
	for _, takes := range []time.Duration{0, 100 * time.Millisecond, 10 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			disk := mounttest.NewStorage(nil, nil)
			m := mounttest.NewRunningMount(t, oraclesim.Switches{}, disk)
			m.Write(map[string]any{"verify_connection": false})

			m.Client.BeforeNext(mounttest.CallLogin, func() {
				time.Sleep(takes)
				changeLedger(m, func(l lockout.Ledger) lockout.Ledger {
					l.Charges = append(slices.Clone(l.Charges), later)
					return l
				})
			})

			m.Put("check/gl", nil)
			if status := m.Read("status/gl"); status["refused_logins"] != 1 {
				t.Errorf("after a login of %v what another process stored is gone: %v", takes, status)
			}
		})
	}
}

// After a failed write the ledger is read from storage, however recently another write succeeded, because it may have taken effect.
func TestLedgerIsReadBackAfterFailedWrite(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		disk := mounttest.NewStorage(nil, nil)
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, disk)
		m.Write(map[string]any{"verify_connection": false})
		m.ChangePassword("Second-Horse-9")

		m.Client.BeforeNext(mounttest.CallLogin, func() {
			disk.SetHook(mounttest.On(mounttest.Put, "", func(op *mounttest.Op) error {
				disk.SetHook(nil)
				return mounttest.ApplyAndFail(op)
			}))
		})

		_, _ = m.Do(logical.UpdateOperation, "check/gl", nil)
		if status := m.Read("status/gl"); status["refused_logins"] != 1 {
			t.Errorf("the refused login is not known: %v", status)
		}
	})
}
