package vaultdev

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/vault/api"
)

// Cluster is a raft cluster of Vaults, each with its own files and plugins. The nodes connect through relays, so that a test can
// partition them. The methods may be called concurrently, but only one call at a time may change a node.
type Cluster struct {
	nodes  []*Server
	relays *relays
}

// tryTimeout limits one round of requests to the nodes.
const tryTimeout = 10 * time.Second

// StartCluster starts a raft cluster of size Vaults, initialized and unsealed. The first is active. The context bounds the start;
// the cluster then runs until Close.
func StartCluster(ctx context.Context, opts Options, size int) (*Cluster, error) {
	c := &Cluster{relays: newRelays()}
	for n := range size {
		own := opts
		if opts.Dir != "" {
			own.Dir = filepath.Join(opts.Dir, nodeID(n))
		}
		node, err := startServer(ctx, own, func(ctx context.Context, s *Server, opts Options) error {
			return c.startNode(ctx, s, opts, n)
		})
		if err != nil {
			return nil, errors.Join(fmt.Errorf("start node %d: %w", n+1, err), c.Close())
		}
		c.nodes = append(c.nodes, node)
	}

	if err := c.await(ctx, "a vote for every node", c.allVote); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// allVote returns an error unless every node has a vote, which it needs to become active.
func (c *Cluster) allVote(ctx context.Context) error {
	answer, err := c.nodes[0].client.Logical().ReadWithContext(ctx, "sys/storage/raft/configuration")
	if err != nil {
		return fmt.Errorf("ask the raft cluster: %w", err)
	}

	voters := 0
	config, _ := answer.Data["config"].(map[string]any)
	servers, _ := config["servers"].([]any)
	for _, server := range servers {
		if member, _ := server.(map[string]any); member["voter"] == true {
			voters++
		}
	}

	if voters < len(c.nodes) {
		return fmt.Errorf("%d of %d nodes have a vote", voters, len(c.nodes))
	}
	return nil
}

// startNode starts one Vault behind its own relay. The first node creates the cluster, and the others join it.
func (c *Cluster) startNode(ctx context.Context, s *Server, opts Options, n int) error {
	addresses, err := s.reserve(2)
	if err != nil {
		return err
	}

	relay, err := c.relays.open(ctx, s, addresses[1])
	if err != nil {
		return err
	}

	node := raftNode{
		id:         nodeID(n),
		api:        addresses[0],
		cluster:    addresses[1],
		advertised: relay,
		multiplier: clusterMultiplier,
	}
	if n == 0 {
		return startRaftNode(ctx, s, opts, node)
	}

	first := c.nodes[0]
	first.mu.Lock()
	first.member = true
	key := first.unsealKey
	token := first.rootToken
	first.mu.Unlock()
	node.leader = first.Address()
	if err := launchRaftNode(ctx, s, opts, node); err != nil {
		return err
	}

	s.mu.Lock()
	s.unsealKey = key
	s.member = true
	s.mu.Unlock()
	s.setRootToken(token)
	ctx, cancel := context.WithTimeout(ctx, WaitLimit)
	defer cancel()

	// The node cannot be unsealed until it has reached the leader.
	if err := s.waitFor(ctx, "ready to join", s.initialized); err != nil {
		return err
	}
	return s.Unseal(ctx)
}

func nodeID(n int) string { return fmt.Sprintf("node%d", n+1) }

// Nodes returns the Vaults in the order in which they were started.
func (c *Cluster) Nodes() []*Server { return c.nodes }

// Active returns the node that reports itself as active, or nil. It skips nodes that are suspended or cut off. A node that has
// just come back may still wrongly report itself as active.
func (c *Cluster) Active(ctx context.Context) *Server {
	said := make(chan *Server, len(c.nodes))
	asked := 0
	for _, node := range c.nodes {
		if node.unavailable() || c.relays.isCut(node) {
			continue
		}
		asked++

		go func() {
			if node.active(ctx) != nil {
				said <- nil
				return
			}
			said <- node
		}()
	}

	for range asked {
		if node := <-said; node != nil {
			return node
		}
	}
	return nil
}

// Term is a period in which one node is active without a break.
type Term struct {
	Node  *Server
	Since time.Time
}

// AwaitNewTerm waits for a term other than before, and returns it. The node may be the same, because raft can elect the one that
// has just stepped down.
func (c *Cluster) AwaitNewTerm(ctx context.Context, before Term) (now Term, err error) {
	return now, c.await(ctx, "another active node", func(ctx context.Context) error {
		node := c.Active(ctx)
		if node == nil {
			return errors.New("no node is active")
		}
		now, err = node.Term(ctx)
		if err == nil && now == before {
			return errors.New("the same node is active still")
		}
		return err
	})
}

// AwaitHealthy waits until a node is active, and the others follow it and have applied the writes from before the wait. Call it
// before Suspend: a node that is suspended earlier may be in a TLS handshake, and its peer then accepts no connection for a
// minute.
func (c *Cluster) AwaitHealthy(ctx context.Context) (active *Server, err error) {
	// The target index is read once for each term. During constant writes, standbys are always behind the newest index.
	var target *api.LeaderResponse
	err = c.await(ctx, "a healthy cluster", func(ctx context.Context) error {
		active = c.Active(ctx)
		if active == nil {
			return errors.New("no node is active")
		}

		leader, err := active.client.Sys().LeaderWithContext(ctx)
		if err != nil {
			return fmt.Errorf("ask for the leader: %w", err)
		}
		if !leader.IsSelf {
			return errors.New("the active node became a standby")
		}

		if target == nil || !target.ActiveTime.Equal(leader.ActiveTime) {
			target = leader
		}
		return c.follow(ctx, target.LeaderAddress, target.RaftAppliedIndex)
	})

	return active, err
}

// follow returns an error unless every node follows the leader and has applied the index.
func (c *Cluster) follow(ctx context.Context, leader string, index uint64) error {
	for n, node := range c.nodes {
		state, err := node.client.Sys().LeaderWithContext(ctx)
		if err != nil {
			return fmt.Errorf("ask node %d for the leader: %w", n+1, err)
		}
		if state.LeaderAddress != leader || state.RaftAppliedIndex < index {
			return fmt.Errorf("node %d follows %q up to %d, want %q up to %d", n+1, state.LeaderAddress, state.RaftAppliedIndex, leader, index)
		}
	}
	return nil
}

// await calls try until it succeeds. After WaitLimit, or once no node runs, it returns the last error and a description of the nodes.
func (c *Cluster) await(ctx context.Context, what string, try func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, WaitLimit)
	defer cancel()

	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()

	for {
		// The last try runs to its end, so that its error is about the cluster and not about ctx.
		limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), tryTimeout)
		err := try(limited)
		cancel()
		if err == nil {
			return nil
		}

		if !slices.ContainsFunc(c.nodes, func(s *Server) bool { return s.current().running() }) {
			return fmt.Errorf("wait for %s (no node runs): %w\n%s", what, err, c.Describe(ctx))
		}
		if ctx.Err() != nil {
			return fmt.Errorf("wait for %s (%w): %w\n%s", what, ctx.Err(), err, c.Describe(ctx))
		}
		<-tick.C
	}
}

// CutOff partitions a node from the others, in both directions. Its connections to clients and pods keep working. CutOff works
// only on Linux, which shows the process that owns a connection.
func (c *Cluster) CutOff(node *Server) error { return c.relays.cut(node) }

// Reconnect ends the partition.
func (c *Cluster) Reconnect() { c.relays.reconnect() }

// Close stops all nodes, and only then removes their directories, because a running node may write into another's, such as to the
// audit file.
func (c *Cluster) Close() error {
	var ending sync.WaitGroup
	for _, node := range c.nodes {
		ending.Go(func() { _ = node.current().stop(stopGrace) }) // Close reports the error below
	}

	ending.Wait()
	var faults []error
	for _, node := range c.nodes {
		faults = append(faults, node.Close())
	}

	c.relays.close()
	return errors.Join(faults...)
}
