//go:build e2e

package vaultdev_test

import (
	"context"
	"runtime"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

func startCluster(t *testing.T) *vaultdev.Cluster {
	t.Helper()
	if testing.Short() {
		t.Skip("test/e2e/crashes loses the active node in the same ways")
	}
	begun := time.Now()
	cluster, err := vaultdev.StartCluster(t.Context(), vaultdev.Options{}, 3)
	if err != nil {
		t.Fatal(err)
	}

	t.Logf("the cluster was ready after %s", time.Since(begun).Round(time.Millisecond))
	t.Cleanup(func() {
		if err := cluster.Close(); err != nil {
			t.Error(err)
		}
	})
	return cluster
}

// loss is one way to lose the active node.
type loss struct {
	what    string
	lose    func(context.Context, *vaultdev.Server) error
	restore func(context.Context, *vaultdev.Server) error
}

func TestClusterSurvivesLossOfActiveNode(t *testing.T) {
	t.Parallel()
	cluster := startCluster(t)
	losses := []loss{
		{
			"it is stopped and goes on", func(ctx context.Context, s *vaultdev.Server) error { return s.Suspend(ctx) },
			func(ctx context.Context, s *vaultdev.Server) error { return s.Resume(ctx) },
		},
		{
			"it is killed", func(_ context.Context, s *vaultdev.Server) error { return s.Kill() },
			func(ctx context.Context, s *vaultdev.Server) error { return s.Restart(ctx) },
		},
		{
			"it is sealed", func(ctx context.Context, s *vaultdev.Server) error { return s.Seal(ctx) },
			func(ctx context.Context, s *vaultdev.Server) error { return s.Unseal(ctx) },
		},
		{
			"it steps down", func(ctx context.Context, s *vaultdev.Server) error { return s.StepDown(ctx) },
			func(context.Context, *vaultdev.Server) error { return nil },
		},
	}

	for _, loss := range losses {
		term := awaitHealthy(t, cluster)
		before := term.Node
		begun := time.Now()
		if err := loss.lose(t.Context(), before); err != nil {
			t.Fatalf("%s: %v", loss.what, err)
		}
		after := awaitNext(t, cluster, term).Node
		t.Logf("when %s, a node was active after %s", loss.what, time.Since(begun).Round(time.Millisecond))
		if err := loss.restore(t.Context(), before); err != nil {
			t.Fatalf("after %s: %v", loss.what, err)
		}

		if err := vaultdev.Mount(t.Context(), after.Client(), loss.what, "kv", ""); err != nil {
			t.Errorf("when %s, the new active node: %v", loss.what, err)
		}
	}

	if _, err := cluster.AwaitHealthy(t.Context()); err != nil {
		t.Error(err)
	}
}

func TestPartitionedNodeRejoinsCluster(t *testing.T) {
	t.Parallel()
	cluster := startCluster(t)
	term := awaitHealthy(t, cluster)

	before := term.Node
	err := cluster.CutOff(before)
	if runtime.GOOS != "linux" {
		if err == nil {
			t.Error("a node was cut off where nobody can tell whose a connection is")
		}
		return
	}
	if err != nil {
		t.Fatal(err)
	}

	after := awaitNext(t, cluster, term).Node
	if err := vaultdev.Mount(t.Context(), after.Client(), "there", "kv", ""); err != nil {
		t.Errorf("the part with two nodes does not work: %v", err)
	}
	if err := vaultdev.Mount(t.Context(), before.Client(), "here", "kv", ""); err == nil {
		t.Error("the node that was cut off stored something")
	}
	if text := cluster.Describe(t.Context()); strings.Count(text, "(*Core).runStandby") < len(cluster.Nodes()) {
		t.Errorf("the description lacks a node's goroutines:\n%s", text)
	}

	cluster.Reconnect()
	if _, err := cluster.AwaitHealthy(t.Context()); err != nil {
		t.Error(err)
	}

	// The node serves what was stored during the partition as soon as it has connected to the active node.
	for deadline := time.Now().Add(vaultdev.WaitLimit); ; time.Sleep(50 * time.Millisecond) {
		_, err := before.Client().Sys().GetMountWithContext(t.Context(), "there")
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("the node that was cut off does not know what the others stored: %v", err)
		}
	}
}

// awaitHealthy waits for a healthy cluster and returns the current term.
func awaitHealthy(t *testing.T, cluster *vaultdev.Cluster) vaultdev.Term {
	t.Helper()
	if _, err := cluster.AwaitHealthy(t.Context()); err != nil {
		t.Fatal(err)
	}
	return awaitNext(t, cluster, vaultdev.Term{})
}

// awaitNext returns the next term. Raft may elect a node again that has stepped down.
func awaitNext(t *testing.T, cluster *vaultdev.Cluster, before vaultdev.Term) vaultdev.Term {
	t.Helper()
	next, err := cluster.AwaitNewTerm(t.Context(), before)
	if err != nil {
		t.Fatal(err)
	}
	return next
}
