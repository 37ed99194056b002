package vaultdev

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/vault/api"
)

// busyCluster returns a fake cluster of two nodes. The active node's raft index grows with every request for it. The standby
// reports the index that applied returns.
func busyCluster(t *testing.T, applied func(last uint64) uint64) *Cluster {
	t.Helper()
	var last atomic.Uint64
	last.Store(100)

	c := &Cluster{relays: newRelays()}
	for _, active := range []bool{true, false} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch r.URL.Path {
			case "/v1/sys/leader":
				var index uint64
				if active {
					index = last.Add(1)
				} else {
					index = applied(last.Load())
				}
				_ = json.NewEncoder(w).Encode(api.LeaderResponse{IsSelf: active, LeaderAddress: "node1", RaftCommittedIndex: index, RaftAppliedIndex: index})

			case "/v1/sys/pprof/goroutine":
				fmt.Fprint(w, "goroutine profile: total 2\n2 @ 0x1\n#\t0x1\tgithub.com/hashicorp/vault/vault.(*Core).preSeal+0x1\tcore.go:1\n\n")
			default:
				_ = json.NewEncoder(w).Encode(api.HealthResponse{Initialized: true, Standby: !active})
			}
		}))
		t.Cleanup(server.Close)

		node := &Server{transport: &http.Transport{}, process: &process{}, layout: layout{logPath: filepath.Join(t.TempDir(), "log")}}
		if err := os.WriteFile(node.LogPath(), []byte("[WARN] leadership lost\n"+strings.Repeat("[TRACE] request\n", 1000)), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := node.connect(server.Listener.Addr().String()); err != nil {
			t.Fatal(err)
		}
		c.nodes = append(c.nodes, node)
	}

	return c
}

func TestClusterIsHealthyDuringConstantWrites(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	c := busyCluster(t, func(last uint64) uint64 {
		if last > 150 {
			cancel()
		}
		return last - 3
	})
	if active, err := c.AwaitHealthy(ctx); err != nil || active != c.nodes[0] {
		t.Fatalf("AwaitHealthy did not return the active node: %v", err)
	}
}

func TestFailedWaitDescribesTheNodes(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	c := busyCluster(t, func(last uint64) uint64 {
		if last > 110 {
			cancel()
		}
		return 7
	})

	_, err := c.AwaitHealthy(ctx)
	for _, want := range []string{"node2: cut_off=false active=false", "applied=7", "2 vault.(*Core).preSeal", "leadership lost"} {
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("the error lacks %q: %v", want, err)
		}
	}
}
