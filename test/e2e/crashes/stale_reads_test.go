//go:build e2e

package crashes_test

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// numbered is a credential whose password contains the number of its write, so that a reader can tell its age.
type numbered struct {
	e2etest.Mount
	fields  e2etest.Fields
	written atomic.Int64 // number of the last successful write
	tried   atomic.Int64
	reads   atomic.Int64
}

func newNumbered(t *testing.T, m e2etest.Mount) *numbered {
	t.Helper()
	pod := e2etest.StartPod(t)
	n := &numbered{Mount: m, fields: e2etest.Integration(pod, e2etest.User, "").With(e2etest.Fields{"verify_connection": false})}
	m.Write("config", e2etest.Fields{"disable_automated_sweep": true}).Want(http.StatusNoContent)
	return n
}

func numberedPassword(n int64) string { return fmt.Sprintf("Fresh-Horse-%06d", n) }

// next writes the next password, and retries until the write succeeds.
func (n *numbered) next(active *vaultdev.Server) {
	n.T.Helper()
	e2etest.Await(n.T, "a write to be answered", func() bool {
		number := n.tried.Add(1)
		got, err := n.On(active).Try(n.T.Context(), "write", "integrations/gl", func(ctx context.Context, c *api.Logical, full string) error {
			_, err := c.WriteWithContext(ctx, full, n.fields.With(e2etest.Fields{"password": numberedPassword(number)}))
			return err
		})
		if err != nil || got.Status != http.StatusOK {
			return false
		}

		n.written.Store(number)
		return true
	})
}

// read reads the credential at a node, alternating between creds/ and connector/. It fails the test if the password is older than
// the last write that succeeded before the read.
func (n *numbered) read(ctx context.Context, node *vaultdev.Server) (number int64, answered bool) {
	n.T.Helper()
	before := n.written.Load()
	path, field := "creds/gl", "password"
	if n.reads.Add(1)%2 == 0 {
		path, field = "connector/gl", "oracle-financials-password"
	}
	got, err := n.On(node).Try(ctx, "read", path, func(ctx context.Context, c *api.Logical, full string) error {
		_, err := c.ReadWithContext(ctx, full)
		return err
	})
	if err != nil || got.Status != http.StatusOK {
		return 0, false
	}

	if _, err := fmt.Sscanf(got.Text(field), "Fresh-Horse-%d", &number); err != nil {
		n.T.Errorf("%s has the password %q", path, got.Text(field))
	}
	if number < before || number > n.tried.Load() {
		n.T.Errorf("%s is of write %d, and write %d was answered before it was read", path, number, before)
	}
	return number, true
}

// readEverywhere reads the credential at every node, and retries until each has answered.
func (n *numbered) readEverywhere(cluster *vaultdev.Cluster) {
	n.T.Helper()
	for _, node := range cluster.Nodes() {
		e2etest.Await(n.T, "a node to answer", func() bool {
			_, answered := n.read(n.T.Context(), node)
			return answered
		})
	}
}

// The active node serves credentials from memory. Still, no read at any node may be older than a write that succeeded before it.
// This is tested during writes, after a kill or reload of the plugin, and after the active node is sealed, killed or steps down.
// Partitioned and suspended nodes are not tested, because they also serve stale data from Vault's own storage.
func TestCredentialsAreNeverStale(t *testing.T) {
	t.Parallel()
	cluster := e2etest.OwnCluster(t)
	n := newNumbered(t, e2etest.NewMount(t, cluster.Nodes()[0], ""))
	active, err := cluster.AwaitHealthy(t.Context())
	e2etest.MustDo(t, err)
	n.next(active)
	n.readEverywhere(cluster)

	reading, stop := context.WithCancel(t.Context())
	var readers sync.WaitGroup
	for _, node := range cluster.Nodes() {
		readers.Go(func() {
			for reading.Err() == nil {
				if _, answered := n.read(reading, node); !answered {
					e2etest.Pause(t, 20*time.Millisecond)
				}
			}
		})
	}
	for _, lose := range []func(ctx context.Context, node *vaultdev.Server) error{
		func(ctx context.Context, node *vaultdev.Server) error {
			_, err := node.KillPlugins(ctx)
			return err
		},
		e2etest.ReloadPlugin,
		func(ctx context.Context, node *vaultdev.Server) error {
			defer func() { e2etest.MustDo(t, node.Unseal(ctx)) }()
			return node.Seal(ctx)
		},
		func(ctx context.Context, node *vaultdev.Server) error {
			defer func() { e2etest.MustDo(t, node.Restart(ctx)) }()
			return node.Kill()
		},
		func(ctx context.Context, node *vaultdev.Server) error { return node.StepDown(ctx) },
	} {
		for range 10 {
			n.next(active)
		}
		e2etest.MustDo(t, lose(t.Context(), active))
		active, err = cluster.AwaitHealthy(t.Context())
		e2etest.MustDo(t, err)
		n.readEverywhere(cluster)
		n.next(active)
		n.readEverywhere(cluster)
	}
	stop()
	readers.Wait()
	t.Logf("%d reads beside %d writes", n.reads.Load(), n.tried.Load())
}

// Restoring a snapshot also discards the credentials that the engine has cached since.
func TestCredentialsFollowRestoredSnapshot(t *testing.T) {
	t.Parallel()
	server := e2etest.OwnVault(t, vaultdev.StartRaft)
	n := newNumbered(t, e2etest.NewMount(t, server, ""))
	n.next(server)
	sys := server.Client().Sys()
	var snapshot bytes.Buffer
	e2etest.MustDo(t, sys.RaftSnapshotWithContext(t.Context(), &snapshot))
	e2etest.MustDo(t, sys.PutPolicyWithContext(t.Context(), "later", "# written after the snapshot"))
	n.next(server)
	if number, _ := n.read(t.Context(), server); number != 2 {
		t.Fatalf("before, the credential is of write %d", number)
	}

	e2etest.MustDo(t, sys.RaftSnapshotRestoreWithContext(t.Context(), &snapshot, false))

	// Vault answers before it applies the snapshot. The policy shows when it has, without asking the engine.
	e2etest.Await(t, "Vault to apply the snapshot", func() bool {
		policy, err := sys.GetPolicyWithContext(t.Context(), "later")
		return err == nil && policy == ""
	})
	n.written.Store(1)
	var number int64
	e2etest.Await(t, "Vault to answer again", func() (answered bool) {
		number, answered = n.read(t.Context(), server)
		return answered
	})

	if number != 1 {
		t.Errorf("after the snapshot was restored, the credential is of write %d", number)
	}
}
