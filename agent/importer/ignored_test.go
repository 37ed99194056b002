package importer

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// The first import ran at 09:30 in Sydney, so the engine stored that time.
func TestRepeatedImportRecognisesTodayEastOfUTC(t *testing.T) {
	first := time.Date(2026, 12, 24, 22, 30, 0, 0, time.UTC)
	stored := estate.Status{Username: "GL", ServerURL: pod, PasswordSet: &first, PasswordSetSource: account.DateFromOperator}
	for _, later := range []time.Duration{time.Hour, 3 * account.Day} {
		o := options()
		o.Now = first.Add(later)
		users := read(t, "username,password,password_set_time\nGL,Horse-1,2026-12-25\n", o).Users

		if got, want := users[0].get(fieldDate), "2026-12-25T00:00:00Z"; got != want {
			t.Errorf("after %s: the date is sent as %s, want %s", later, got, want)
		}
		if users[0].hasOtherPasswordDate(stored) {
			t.Errorf("after %s: the import warns of another date, want no warning", later)
		}

		older := stored
		older.PasswordSet = new(first.Add(-account.Day))
		if !users[0].hasOtherPasswordDate(older) {
			t.Errorf("after %s: the import does not warn, although the stored date is a day older", later)
		}
	}
}
