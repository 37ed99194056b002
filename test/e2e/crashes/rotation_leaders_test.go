//go:build e2e

package crashes_test

import (
	"context"
	"math/rand/v2"
	"runtime"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// leaderLoss is one way in which a cluster loses its active node, and how that node comes back.
type leaderLoss struct {
	what    string
	lose    func(ctx context.Context, node *vaultdev.Server) error
	restore func(ctx context.Context, node *vaultdev.Server) error
	// away means that the node stays alive, and may still send requests to Oracle, while another is active. It returns after a pause.
	away bool
}

// leaderLosses returns the losses that this operating system supports. Stepping down comes last: the node then waits ten seconds
// before it leads again, and if raft elects it, the whole cluster waits.
func leaderLosses(cluster *vaultdev.Cluster) []leaderLoss {
	none := func(context.Context, *vaultdev.Server) error { return nil }
	all := []leaderLoss{
		{
			"stopped and continued", func(ctx context.Context, n *vaultdev.Server) error { return n.Suspend(ctx) },
			func(ctx context.Context, n *vaultdev.Server) error { return n.Resume(ctx) }, true,
		},
		{
			"killed", func(_ context.Context, n *vaultdev.Server) error { return n.Kill() },
			func(ctx context.Context, n *vaultdev.Server) error { return n.Restart(ctx) }, false,
		},
		{
			"cut off", func(_ context.Context, n *vaultdev.Server) error { return cluster.CutOff(n) },
			func(context.Context, *vaultdev.Server) error {
				cluster.Reconnect()
				return nil
			}, true,
		},
		{
			"sealed", func(ctx context.Context, n *vaultdev.Server) error { return n.Seal(ctx) },
			func(ctx context.Context, n *vaultdev.Server) error { return n.Unseal(ctx) }, false,
		},
		{"stepped down", func(ctx context.Context, n *vaultdev.Server) error { return n.StepDown(ctx) }, none, false},
	}

	if runtime.GOOS == "linux" {
		return all
	}
	return append(all[:2], all[3:]...) // only Linux shows which process owns a connection
}

// longAway exceeds the deadline and margin of a request that sets a password. By then the other nodes have settled the rotation.
const longAway = 55 * time.Second

// The test takes the active node away from a raft cluster in every way, while integrations of every mode rotate continuously.
func TestLostLeadersDuringRotationsLoseNothing(t *testing.T) {
	t.Parallel()
	cluster := e2etest.OwnCluster(t)
	kinds := leaderLosses(cluster)
	losses := e2etest.Rounds(t, "SOAK_LEADERS", len(kinds))
	m := e2etest.NewMount(t, cluster.Nodes()[0], "")
	l := newLoad(t, m, perMode(losses))
	l.grace = 5 * time.Second
	random := rand.New(rand.NewPCG(l.seed, l.seed))
	l.start()

	came := map[string]int{}
	for n := 0; l.needsFault(n, losses); n++ {
		kind := kinds[n%len(kinds)]
		active, term := onActiveNode(t, cluster, func(active *vaultdev.Server) {
			l.ask(m.On(active))
			l.awaitSet()
			e2etest.Pause(t, time.Duration(random.Int64N(int64(30*time.Millisecond))))
		})

		begun := time.Now()
		e2etest.MustDo(t, kind.lose(t.Context(), active))
		next, err := cluster.AwaitNewTerm(t.Context(), term)
		e2etest.MustDo(t, err)
		t.Logf("%s: a node was active again after %s", kind.what, time.Since(begun).Round(10*time.Millisecond))
		l.ask(m.On(next.Node))

		if kind.away {
			absence := time.Duration(random.Int64N(int64(3 * time.Second)))
			if n >= len(kinds) && random.IntN(4) == 0 {
				absence = longAway
			}
			e2etest.Pause(t, absence)
		}

		e2etest.MustDo(t, kind.restore(t.Context(), active))
		came[kind.what]++
	}

	active, err := cluster.AwaitHealthy(t.Context())
	e2etest.MustDo(t, err)
	l.ask(m.On(active))
	l.end()
	t.Logf("the active node was lost in these ways: %v", came)
}

// onActiveNode calls do with the active node of a healthy cluster, and returns that node and its term. On a busy machine raft may
// elect another node meanwhile, and then do is called again.
func onActiveNode(t *testing.T, cluster *vaultdev.Cluster, do func(active *vaultdev.Server)) (*vaultdev.Server, vaultdev.Term) {
	t.Helper()
	for range 10 {
		active, err := cluster.AwaitHealthy(t.Context())
		e2etest.MustDo(t, err)
		do(active)
		term, err := active.Term(t.Context())
		if err == nil {
			return active, term
		}
		t.Logf("not active any more: %v", err)
	}

	t.Fatal("no node stays active for long enough")
	return nil, vaultdev.Term{}
}
