package mounttest

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// InFakeTime runs body in a synctest bubble, on a running mount that has the integration gl. Checks and rounds of lookups are far
// apart, so that months pass quickly.
func InFakeTime(t *testing.T, switches oraclesim.Switches, body func(*Mount)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		m := NewRunningMount(t, switches, &logical.InmemStorage{})
		m.Put("config", map[string]any{"lookup_period": "13h"})
		m.Put("policies/default", map[string]any{"check_period": "1d"})
		m.Write()
		body(m)
	})
}

// NewRunningMount returns a mount without entries whose sweep is running. Its pod has User, StandbyUser and AdminUser. The caller must
// be in a new synctest bubble, whose clock it sets with StartClock.
func NewRunningMount(t *testing.T, switches oraclesim.Switches, storage logical.Storage) *Mount {
	t.Helper()
	StartClock()
	m := start(&Mount{T: t, Sim: NewPod(t, switches, Users()...), Storage: storage, Sweeps: true})
	m.Put("config", map[string]any{"password_end_date": Deadline.Format(time.DateOnly)})
	return m
}

// Deadline is the password_end_date of a mount in fake time.
var Deadline = time.Date(2027, 3, 31, 0, 0, 0, 0, time.UTC)

// StartClock moves the clock of a new synctest bubble to four months before Deadline. A bubble starts on the first day of 2000,
// and the engine ignores a directory's dates before that.
func StartClock() { time.Sleep(time.Until(time.Date(2026, 12, 1, 9, 30, 0, 0, time.UTC))) }

// Advance lets fake time pass, and waits until the engine has done what became due.
func (m *Mount) Advance(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}
