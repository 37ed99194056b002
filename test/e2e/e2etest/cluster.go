package e2etest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// clusterSize is the size of the smallest raft cluster that can lose a node.
const clusterSize = 3

// OwnCluster starts a raft cluster for this test alone, with the plugin on every node.
func OwnCluster(t *testing.T) *vaultdev.Cluster {
	t.Helper()
	binary, err := PluginBinary(FirstVersion)
	MustDo(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), WaitLimit)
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
			for _, fault := range InspectFiles(node, node.LogPath(), AuditPath(first)) {
				t.Error(fault)
			}
		}

		if err := cluster.Close(); err != nil {
			t.Error(err)
		}
	})

	// All nodes write to the same audit file, because its path is part of their shared state.
	MustDo(t, vaultdev.EnableFileAudit(ctx, first.Client(), AuditPath(first)))
	for _, node := range cluster.Nodes()[1:] {
		MustDo(t, installPlugin(node, binary))
	}

	MustDo(t, Register(ctx, first, binary, FirstVersion))
	return cluster
}

// KeepLogs saves the nodes' logs if the test has failed, because responses do not show what a node did.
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

// On returns the same mount with a client for another node.
func (m Mount) On(node *vaultdev.Server) Mount {
	m.Client = node.Client()
	return m
}
