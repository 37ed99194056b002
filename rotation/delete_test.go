package rotation_test

import (
	"maps"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A rotatedEntry is an integration or directory whose password the engine can rotate.
type rotatedEntry struct {
	path, rotate, reconcile string
	user                    string // the user whose password the first rotation sets
	mode                    mounttest.RotationMode
}

// wantDeletionNeedsForce asserts that the entry is deleted only with force, and that the error says so.
func wantDeletionNeedsForce(m *mounttest.Mount, path string) {
	m.T.Helper()
	stored := m.Stored()

	m.RefusedAs(usererror.PasswordNeeded, logical.DeleteOperation, path, nil, path+" force=true")
	if !maps.Equal(stored, m.Stored()) {
		m.T.Error("the refused deletion changed the storage")
	}

	m.ForceDelete(path)
}

func TestDeletingAGeneratedPasswordNeedsForce(t *testing.T) {
	t.Parallel()
	rotate := func(m *mounttest.Mount, e rotatedEntry) { m.Put(e.rotate, nil) }
	overwrite := func(password string) func(*mounttest.Mount, rotatedEntry) {
		return func(m *mounttest.Mount, e rotatedEntry) {
			m.Patch(e.path, fields{"password": password, "verify_connection": false})
		}
	}
	usePrevious := func(m *mounttest.Mount, e rotatedEntry) { m.Put(e.reconcile, fields{"action": "use_previous"}) }
	changeByHand := func(m *mounttest.Mount, e rotatedEntry) {
		mounttest.Must(m.T, m.Sim.Pod().SetPassword(e.user, "By-Hand-Horse-9"))
		m.Patch(e.path, fields{"password": "By-Hand-Horse-9"})
	}

	type steps []func(*mounttest.Mount, rotatedEntry)
	for story, test := range map[string]struct {
		steps      steps
		needsForce bool
	}{
		"never rotated":                           {nil, false},
		"never rotated, and overwritten":          {steps{overwrite("Mistyped-1")}, false},
		"never rotated, overwritten and restored": {steps{overwrite("Mistyped-1"), usePrevious}, false},
		"rotated":                           {steps{rotate}, true},
		"rotated, and overwritten":          {steps{rotate, overwrite("Mistyped-1")}, true},
		"rotated, and overwritten twice":    {steps{rotate, overwrite("Mistyped-1"), overwrite("Mistyped-2")}, true},
		"rotated, overwritten and restored": {steps{rotate, overwrite("Mistyped-1"), usePrevious}, true},
		"rotated, and then changed by hand": {steps{rotate, changeByHand}, false},
		"changed by hand, and then rotated": {steps{changeByHand, rotate}, true},
	} {
		for kind, entry := range map[string]rotatedEntry{
			"single":    {"integrations/gl", "rotate/gl", "reconcile/gl", mounttest.User, mounttest.ThroughDomain},
			"directory": {"directories/idm", "directories/idm/rotate", "directories/idm/reconcile", mounttest.AdminUser, mounttest.ThroughFusion},
		} {
			t.Run(kind+" "+story, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					m := mounttest.NewRotatingMount(t, entry.mode, oraclesim.Switches{})
					for _, step := range test.steps {
						step(m, entry)
						time.Sleep(time.Minute)
					}
					m.Patch("integrations/gl", fields{"directory": nil})
					m.Restart()

					if test.needsForce {
						wantDeletionNeedsForce(m, entry.path)
					} else {
						m.Delete(entry.path)
					}

					m.RefusedAs(usererror.NotFound, read, entry.path, nil)
				})
			})
		}
	}
}

func TestDeletingAGeneratedStandbyPasswordNeedsForce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRotatingMount(t, mounttest.AsPair, oraclesim.Switches{})
		m.Put("rotate/gl", nil)
		m.Put("rotate/gl", nil)
		m.ChangePassword("By-Hand-Horse-9")
		m.Patch("integrations/gl", fields{"password": "By-Hand-Horse-9"})

		wantDeletionNeedsForce(m, "integrations/gl")
	})
}

// Oracle may still apply a change whose answer was lost.
func TestDeletingACandidateNeedsForce(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.ThroughDomain, oraclesim.Switches{})
	m.StoreCandidate("gl", "Late-Horse-9")

	wantDeletionNeedsForce(m, "integrations/gl")
}

func TestGeneratedPasswordThatIsWrittenAgainNeedsForce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRotatingMount(t, mounttest.ThroughDomain, oraclesim.Switches{})
		m.Rotate()
		generated := m.Read("creds/gl")["password"]
		m.Patch("integrations/gl", fields{"password": "Mistyped-1", "verify_connection": false})
		m.Patch("integrations/gl", fields{"password": generated})

		wantDeletionNeedsForce(m, "integrations/gl")
	})
}

func TestRetiredIntegrationIsDeletedWithoutForce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRotatingMount(t, mounttest.ThroughDomain, oraclesim.Switches{})
		m.AddSigner(nil)
		m.Patch("integrations/gl", fields{"signer": "fin"})
		m.Put("rotate/gl", nil)
		m.Put("retire/gl", fields{"force": true})

		m.Delete("integrations/gl")
	})
}
