package rotation_test

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

func TestSweepBlamesStorageOnlyForItsFailures(t *testing.T) {
	t.Parallel()
	type test struct {
		hook   func(*fixture) mounttest.Hook
		failed int
		reason string
	}

	// onReadOfEntry returns a hook that calls change before the check first reads the integration.
	onReadOfEntry := func(change step) func(*fixture) mounttest.Hook {
		return func(f *fixture) mounttest.Hook {
			return mounttest.On(mounttest.Get, "integration/gl", func(op *mounttest.Op) error {
				f.storage.SetHook(nil)
				change(f)
				return op.Do()
			})
		}
	}

	each(t, map[string]test{
		"storage fails":     {func(*fixture) mounttest.Hook { return mounttest.FailPuts("record/") }, 1, "storage"},
		"deleted meanwhile": {onReadOfEntry(func(f *fixture) { f.must(f.Storage.Delete(f.t.Context(), "integration/gl")) }), 0, "deleted"},
		"later format":      {onReadOfEntry(func(f *fixture) { f.MarkAsNewerVersion("integration/gl") }), 1, ""},
	}, func(t *testing.T, tt test) {
		runCheck(t, none, func(t *testing.T, f *fixture) {
			f.Advance(2 * time.Hour)
			f.storage.SetHook(tt.hook(f))

			swept := f.Put("sweep", fields{"wait": 10}).Data

			mounttest.AssertFields(t, "the sweep", swept, fields{"failed": tt.failed})
			mounttest.AssertFields(t, "its result", swept["results"].([]any)[0].(fields), fields{"name": "gl", "reason": tt.reason})
			if got := strings.Count(f.log.String(), "[ERROR]"); got != tt.failed {
				t.Errorf("%d errors were logged, want %d:\n%s", got, tt.failed, f.log.String())
			}
		})
	})
}
