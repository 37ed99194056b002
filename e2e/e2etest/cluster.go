package e2etest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/vaultdev"
)

// clusterSize is that of the smallest raft cluster that can lose a node.
const clusterSize = 3

// OwnCluster is a raft cluster of this test's own, with the plugin on every node.
func OwnCluster(t *testing.T) *vaultdev.Cluster {
	t.Helper()
	binary, err := PluginBinary(FirstVersion)
	MustDo(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), StartLimit)
	defer cancel()
	cluster, err := vaultdev.StartCluster(ctx, vaultdev.Options{LogLevel: "trace"}, clusterSize)
	MustDo(t, err)
	first := cluster.Nodes()[0]
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(cluster.Describe(t.Context()))
		}
		KeepLogs(t, cluster.Nodes())
		for _, node := range cluster.Nodes() {
			for _, fault := range LeftoversIn(node, node.LogPath(), AuditPath(first)) {
				t.Error(fault)
			}
		}
		if err := cluster.Close(); err != nil {
			t.Error(err)
		}
	})
	// Every node audits into the same file: where it is belongs to the state that they share.
	MustDo(t, vaultdev.EnableFileAudit(ctx, first.Client(), AuditPath(first)))
	for _, node := range cluster.Nodes()[1:] {
		MustDo(t, place(node, binary))
	}
	MustDo(t, Register(ctx, first, binary, FirstVersion))
	return cluster
}

// KeepLogs keeps the logs of a test that failed: what a node of a cluster did says no answer.
func KeepLogs(t *testing.T, nodes []*vaultdev.Server) {
	t.Helper()
	if !t.Failed() {
		return
	}
	dir, err := os.MkdirTemp("", "e2e-failed-")
	MustDo(t, err)
	for n, node := range nodes {
		place := filepath.Join(dir, fmt.Sprintf("node%d.log", n+1))
		MustDo(t, os.WriteFile(place, ReadAll(t, node.LogPath()), 0o600))
	}
	t.Logf("the logs of the nodes are in %s", dir)
}

// On is the same mount, asked at another node.
func (m Mount) On(node *vaultdev.Server) Mount {
	m.Client = node.Client()
	return m
}
