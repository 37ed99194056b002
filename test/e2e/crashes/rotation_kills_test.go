//go:build e2e

package crashes_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// The test kills the plugin or all of Vault many times at random moments, while integrations of every mode rotate continuously.
func TestKillsDuringRotationsLoseNothing(t *testing.T) {
	t.Parallel()
	kills := e2etest.Rounds(t, "SOAK_KILLS", 10)
	server := e2etest.OwnVault(t, vaultdev.StartRaft)
	t.Cleanup(func() { e2etest.KeepLogs(t, []*vaultdev.Server{server}) })
	l := newLoad(t, e2etest.NewMount(t, server, ""), perMode(kills))
	random := rand.New(rand.NewPCG(l.seed, l.seed))
	l.start()

	var done, ofPlugin int
	for ; l.needsFault(done, kills); done++ {
		if random.IntN(2) == 0 { // either at any moment, or while Oracle is setting a password
			e2etest.Pause(t, time.Duration(random.Int64N(int64(2*time.Second))))
		} else {
			l.awaitSet()
			e2etest.Pause(t, time.Duration(random.Int64N(int64(30*time.Millisecond))))
		}

		if random.IntN(2) == 0 {
			n, err := server.KillPlugins(t.Context())
			e2etest.MustDo(t, err)
			ofPlugin += n
			continue
		}

		e2etest.MustDo(t, server.Kill())
		e2etest.MustDo(t, server.Restart(t.Context()))
	}

	l.end()
	t.Logf("%d kills, %d of them of the plugin alone", done, ofPlugin)
}

// perMode returns how many integrations of each mode rotate at once. Some must be rotating at every kill, although those that an
// earlier kill interrupted wait for almost a minute.
func perMode(rounds int) int { return min(2+rounds/20, 6) }
