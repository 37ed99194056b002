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

// Cluster is several Vaults that keep one state in raft, each with its own files and plugins. Between them stand
// wires that can be cut. Its methods may be called from several goroutines, those that change a node one at a time.
type Cluster struct {
	nodes []*Server
	wires *wires
}

const (
	// joinTimeout bounds the time in which a new node becomes a standby.
	joinTimeout = 60 * time.Second
	// electionTimeout bounds how long a cluster may take to agree: a node that was stopped in the middle of a TLS
	// handshake lets nobody in for a minute, and on a busy machine a second election follows a first that was lost.
	electionTimeout = 3 * time.Minute
	// tryTimeout limits one round of requests to the nodes.
	tryTimeout = 10 * time.Second
)

// StartCluster starts a raft cluster of so many Vaults, initialized and unsealed; the first is active. The context
// bounds the start; the cluster then runs until Close.
func StartCluster(ctx context.Context, opts Options, size int) (*Cluster, error) {
	// Vault's autopilot watches each new node for ten seconds and more before it has a vote.
	opts.Env = append(slices.Clone(opts.Env), "VAULT_RAFT_AUTOPILOT_DISABLE=true")
	c := &Cluster{wires: newWires()}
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

// allVote says whether every node has a vote, without which it could not become the active one.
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

// startNode starts one Vault behind a wire of its own. The first begins the cluster, the others join it.
func (c *Cluster) startNode(ctx context.Context, s *Server, opts Options, n int) error {
	addresses, err := s.reserve(2)
	if err != nil {
		return err
	}
	wire, err := c.wires.open(ctx, s, addresses[1])
	if err != nil {
		return err
	}
	node := raftNode{id: nodeID(n), api: addresses[0], cluster: addresses[1], advertised: wire, patience: amongOthers}
	if n == 0 {
		return startRaftNode(ctx, s, opts, node)
	}
	first := c.nodes[0]
	first.mu.Lock()
	first.member = true
	key, token := first.unsealKey, first.rootToken
	first.mu.Unlock()
	node.leader = first.Address()
	if err := launchRaftNode(ctx, s, opts, node); err != nil {
		return err
	}
	s.mu.Lock()
	s.unsealKey, s.member = key, true
	s.mu.Unlock()
	s.setRootToken(token)
	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	// Until it has reached the leader, it has nothing to unseal.
	if err := s.waitFor(ctx, "ready to join", s.initialized); err != nil {
		return err
	}
	return s.Unseal(ctx)
}

func nodeID(n int) string { return fmt.Sprintf("node%d", n+1) }

// Nodes are the Vaults, in the order in which they were started.
func (c *Cluster) Nodes() []*Server { return c.nodes }

// Active gives the node that says of itself that it is the active one; nil when none does. Nodes that are stopped
// or cut off are not asked. One that was so until just now may not know yet that it is not active any more.
func (c *Cluster) Active(ctx context.Context) *Server {
	said := make(chan *Server, len(c.nodes))
	asked := 0
	for _, node := range c.nodes {
		if node.unfit() || c.wires.isCut(node) {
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

// Reign is the time in which one node is active without a break.
type Reign struct {
	Node  *Server
	Since time.Time
}

// AwaitReign waits until a node is active that was not so in another reign: another node, or the same once more. Which
// node leads after a loss is raft's choice, and it may choose the one that has just stepped down.
func (c *Cluster) AwaitReign(ctx context.Context, before Reign) (now Reign, err error) {
	return now, c.await(ctx, "another active node", func(ctx context.Context) error {
		node := c.Active(ctx)
		if node == nil {
			return errors.New("no node is active")
		}
		now, err = node.Reign(ctx)
		if err == nil && now == before {
			return errors.New("the same node is active still")
		}
		return err
	})
}

// AwaitWhole waits until a node is active, and the others follow it and have applied the writes from before the wait. A node that is
// suspended earlier may be in a TLS handshake, and its peer then accepts no connection for a minute.
func (c *Cluster) AwaitWhole(ctx context.Context) (active *Server, err error) {
	// The target index is read once for each reign. During constant writes, standbys are always behind the newest index.
	var target *api.LeaderResponse
	err = c.await(ctx, "a whole cluster", func(ctx context.Context) error {
		if active = c.Active(ctx); active == nil {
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

// await calls try until it succeeds. After electionTimeout it returns the last error and a description of the nodes.
func (c *Cluster) await(ctx context.Context, what string, try func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, electionTimeout)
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
		if ctx.Err() != nil {
			return fmt.Errorf("wait for %s (%w): %w\n%s", what, ctx.Err(), err, c.Describe(ctx))
		}
		<-tick.C
	}
}

// CutOff cuts a node off from the others, in both directions, as a partition of the network would; clients and the
// world outside still reach it, and it them. Only Linux tells whose a connection is.
func (c *Cluster) CutOff(node *Server) error { return c.wires.cut(node) }

// Mend ends every partition.
func (c *Cluster) Mend() { c.wires.mend() }

// Close ends all the nodes and removes the directories that were made for them: these last, for a node may write into
// another's as long as it runs, such as its audit.
func (c *Cluster) Close() error {
	var ending sync.WaitGroup
	for _, node := range c.nodes {
		ending.Go(func() { _ = node.current().stop(stopGrace) }) // Close says what went wrong
	}
	ending.Wait()
	var faults []error
	for _, node := range c.nodes {
		faults = append(faults, node.Close())
	}
	c.wires.close()
	return errors.Join(faults...)
}
