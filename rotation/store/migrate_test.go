package store_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// An old entry is opened, and then written again because another field changes. Both times it shows what today's entry showed.
func TestOldShapeSurvivesWriteAndIsNotAudited(t *testing.T) {
	t.Parallel()
	without := func(field string) func(map[string]any) {
		return func(entry map[string]any) { delete(entry, field) }
	}

	for name, tt := range map[string]struct {
		key, path   string // where the entry is stored and written
		makeOld     func(entry map[string]any)
		read, field string // where the migrated value is shown
	}{
		"retired standby": {"integration/gl", "integrations/gl", func(entry map[string]any) {
			delete(entry, "former_users")
			entry["retired_standby"] = mounttest.StandbyUser
		}, "integrations/gl", "former_usernames"},
		"password without age":      {"integration/gl", "integrations/gl", without("age"), "status/gl", "audit_users"},
		"password without date":     {"directory/pod", "directories/pod", without("password_set_time"), "directories/pod", "password_set_time"},
		"client secret without age": {"directory/domain", "directories/domain", without("age"), "directories/domain", "client_secret_set_time"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				m.Put("directories/pod", m.FusionFields(nil))
				m.Put("directories/domain", m.DomainFields(nil))
				m.Patch("integrations/gl", map[string]any{
					"directory": "pod", "standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword,
				})
				m.Patch("integrations/gl", map[string]any{"standby_username": nil, "replace_user": true})
				want := m.Read(tt.read)[tt.field]
				if want == nil {
					m.T.Fatalf("%s has no %s", tt.read, tt.field)
				}

				entry := m.Entry(tt.key)
				tt.makeOld(entry)
				entry["storage_version"] = 1
				m.PutEntry(tt.key, entry)
				m.Restart()
				m.Advance(account.Day)
				if diff := cmp.Diff(want, m.Read(tt.read)[tt.field]); diff != "" {
					m.T.Errorf("%s after the upgrade (-want +got):\n%s", tt.field, diff)
				}

				m.Patch(tt.path, map[string]any{"timeout": 20})
				m.Restart()
				if diff := cmp.Diff(want, m.Read(tt.read)[tt.field]); diff != "" {
					m.T.Errorf("%s after a write (-want +got):\n%s", tt.field, diff)
				}
				if got := fieldsOfLastChange(m); got != "[timeout]" {
					m.T.Errorf("the audit record shows a change of %s, want [timeout]", got)
				}
			})
		})
	}
}

// Earlier builds did not store whether a directory's date was stated. Only the engine's own clock gives fractions of a second.
func TestOldDirectoryIsUndatedIfItsDateWasAssumed(t *testing.T) {
	t.Parallel()
	for stored, want := range map[string]string{"2026-11-20T00:00:00Z": "logged_in", "2026-11-20T14:03:07.52731Z": "expiry_unknown"} {
		mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			m.Put("directories/pod", m.FusionFields(nil))
			entry := m.Entry("directory/pod")
			delete(entry, "password_set_source")
			entry["password_set_time"] = stored
			m.PutEntry("directory/pod", entry)
			m.Restart()

			if got := m.Read("directories/pod")["reason"]; got != want {
				m.T.Errorf("a directory with the date %s has the reason %v, want %s", stored, got, want)
			}
		})
	}
}

// fieldsOfLastChange returns the fields that the newest audit event names.
func fieldsOfLastChange(m *mounttest.Mount) string {
	m.T.Helper()
	events := mounttest.AsJSON(m.T, m.Read("audit"))["events"].([]any)
	return fmt.Sprint(events[len(events)-1].(map[string]any)["fields"])
}

// The directory pod of this mount has rotated its password, and was stored without the date.
func TestRotatedDirectoryPasswordDatesFromItsRotation(t *testing.T) {
	t.Parallel()
	m, _ := openGolden(t, "testdata/storage-1.json")
	entry := m.Entry("directory/pod")
	entry["modified"] = time.Now().AddDate(-1, 0, 0)
	m.PutEntry("directory/pod", entry)
	m.Restart()

	directory := m.Read("directories/pod")

	if got, want := directory["password_set_time"], directory["last_rotation_time"]; got != want || want == nil {
		t.Errorf("password_set_time is %v, want %v", got, want)
	}
}

func TestEveryEntryIsWrittenInFormat4(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	m.Put("directories/domain", m.DomainFields(nil))
	m.Put("policies/p", map[string]any{"check_period": "2h"})

	for key, text := range m.Stored() {
		if json.Valid([]byte(text)) && !strings.Contains(text, `"storage_version":4`) {
			t.Errorf("%s is %.40s, want storage_version 4", key, text)
		}
	}
}
