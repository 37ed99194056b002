package store_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// The n-th storage write of a request fails. After a restart, the engine serves the old password or the new one, and can read its
// status.
func TestPasswordWriteSurvivesFailureAtEachOperation(t *testing.T) {
	t.Parallel()
	points := 0
	for n := 1; ; n++ {
		m := mounttest.NewMount(t)
		m.Write()
		mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Second-Horse-9"))
		failure := &mounttest.FailNth{N: n}
		disk := m.WrapStorage(failure.Hook)
		_, err := m.Do(logical.PatchOperation, "integrations/gl", map[string]any{"password": "Second-Horse-9"})
		if !failure.Reached() {
			break // the write has fewer operations than n
		}

		points++
		m.Storage = disk.Inner
		m.Restart()

		creds := m.Read("creds/gl")
		switch version := fmt.Sprint(creds["password"], creds["credential_version"]); version {
		case mounttest.Password + "1", mounttest.Password + " 1", "Second-Horse-92", "Second-Horse-9 2":
		default:
			t.Errorf("point %d (%v): creds answered %v", n, err, creds)
		}

		if creds["credential_version"] == 2 && err != nil {
			t.Errorf("point %d: the write said %v and was stored", n, err)
		}

		m.Read("status/gl")
		m.Sim.Pod().ResetLogs()
		if n := m.Sim.Pod().FailedInARow(mounttest.User); n > 1 {
			t.Errorf("%d failed logins in a row", n)
		}
	}

	if points < 3 {
		t.Errorf("only %d points were tried: charge, settle, entry and record are expected", points)
	}
	t.Logf("%d points of failure", points)
}

func TestFailedDeleteCanBeRepeated(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	healthy := m.Storage
	m.WrapStorage((&mounttest.FailNth{N: 1}).Hook)
	if _, err := m.Do(logical.DeleteOperation, "integrations/gl", nil); err == nil {
		t.Fatal("the delete did not fail")
	}

	m.Storage = healthy
	m.Restart()
	m.Read("creds/gl")
	m.Delete("integrations/gl")

	mayRemain := []string{"config", "fingerprint_key", "audit/", "former_password/"}
	for key := range m.Stored() {
		if top := strings.SplitAfter(key, "/")[0]; !slices.Contains(mayRemain, top) {
			t.Errorf("%s is left in storage, want only %q", key, mayRemain)
		}
	}
}
