//go:build sim

package tokens_test

import (
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// The process dies after each write of a renewal in turn. One of those writes records a login of the directory, which the next
// process must regard as still on its way. After two earlier renewals, the first step is to remove the oldest certificate.
func TestNextProcessFinishesARenewalWithinMinutes(t *testing.T) {
	t.Parallel()
	for _, earlier := range []int{0, 2} {
		start := newSnapshot(t, func(m *mounttest.Mount) {
			m.Put("signers/fin", m.SignerFields(map[string]any{"directory": "idm"}))
			m.Advance(2 * time.Minute)
			m.Patch("integrations/gl", map[string]any{"signer": "fin"})

			for range earlier {
				m.Put("signers/fin/rotate", nil)
				m.Advance(2 * time.Minute)
			}
		})

		write := 1
		for renewWithCrash(t, start, write) {
			write++
		}
		if write < 5 {
			t.Errorf("after %d renewals, the next took %d writes, want at least 4", earlier, write-1)
		}
	}
}

// renewWithCrash requests a renewal, ends the process after the given write, and checks that the next process finishes the
// renewal. It reports whether the renewal had that many writes.
func renewWithCrash(t *testing.T, start *snapshot, write int) (crashed bool) {
	t.Helper()
	start.play(t, func(m *mounttest.Mount) {
		m.Advance(0)
		old := m.Read("signers/fin/certificate")["alias"]

		disk := m.Storage.(*mounttest.ProcessStorage)
		disk.Arm(mounttest.CrashAfterWrite, write)
		_, _ = m.Do(logical.UpdateOperation, "signers/fin/rotate", nil) // the crash may take the answer
		m.Advance(2 * time.Second)
		crashed = disk.Disarm()

		m.Stop()
		m.Storage = mounttest.NewProcessStorage(disk.Inner, nil)
		m.Restart()
		m.Advance(2 * time.Minute)

		got := m.Read("signers/fin/certificate")
		if got["phase"] != "current" || got["alias"] == old {
			m.T.Errorf("after a crash at write %d, certificate %v is %v, want a current one other than %v: %v",
				write, got["alias"], got["phase"], old, m.Read("signers/fin")["message"])
		}
	})

	return crashed
}
