package vaultdev

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/vault/api"
)

// StartRaft starts a Vault that keeps its state on disk in a raft cluster of one, initializes it and unseals it. The
// context bounds the start; the server then runs until Close, through any number of Kill and Restart.
func StartRaft(ctx context.Context, opts Options) (*Server, error) {
	return startServer(ctx, opts, startRaft)
}

func startRaft(ctx context.Context, s *Server, opts Options) error {
	addresses, err := s.reserve(2)
	if err != nil {
		return err
	}

	return startRaftNode(ctx, s, opts, raftNode{
		id:         "node1",
		api:        addresses[0],
		cluster:    addresses[1],
		advertised: addresses[1],
		multiplier: singleNodeMultiplier,
	})
}

// raftNode is the configuration of one node. Only the leader's address has a scheme.
type raftNode struct {
	id         string
	api        string
	cluster    string // address on which it listens for other nodes
	advertised string // address that it gives to other nodes
	leader     string // node to join; empty for the first node
	multiplier string // multiplier of raft's timeouts, which are half a second and a second

	fileStorage bool // the node has no raft after all
}

const (
	// singleNodeMultiplier is for a node without peers. Vault's default of 5 would slow down every restart.
	singleNodeMultiplier = "1"
	// clusterMultiplier is for a node in a cluster. With a lower value, a busy machine causes unwanted elections.
	clusterMultiplier = "4"
)

// launchRaftNode starts a node and waits until it answers. The node is still sealed.
func launchRaftNode(ctx context.Context, s *Server, opts Options, node raftNode) error {
	if opts.TLS {
		if err := s.prepareTLS(); err != nil {
			return err
		}
	}

	config, err := s.layout.writeConfig(raftConfig(s.layout, opts, node))
	if err != nil {
		return err
	}

	s.args = []string{"server", "-config=" + config}
	// Vault can deadlock while it stops autopilot for a seal or a restore. Autopilot would also delay a new node's vote by ten seconds.
	s.env = append(s.env, "VAULT_RAFT_AUTOPILOT_DISABLE=true")
	if err := s.connect(node.api); err != nil {
		return err
	}
	if err := s.launch(ctx); err != nil {
		return err
	}

	return s.waitFor(ctx, "listening", s.answering)
}

// startRaftNode starts, initializes and unseals the first node of a cluster.
func startRaftNode(ctx context.Context, s *Server, opts Options, node raftNode) error {
	if err := launchRaftNode(ctx, s, opts, node); err != nil {
		return err
	}

	keys, err := s.client.Sys().InitWithContext(ctx, &api.InitRequest{SecretShares: 1, SecretThreshold: 1})
	if err != nil {
		return fmt.Errorf("initialize vault: %w", err)
	}

	s.mu.Lock()
	s.unsealKey = keys.KeysB64[0]
	s.mu.Unlock()
	s.setRootToken(keys.RootToken)
	return s.Unseal(ctx)
}

// raftConfig returns the configuration of one node.
func raftConfig(l layout, opts Options, node raftNode) map[string]any {
	config := l.baseConfig(opts)
	config["api_addr"] = "http://" + node.api
	config["cluster_addr"] = "https://" + node.advertised

	listener := map[string]any{
		"address":         node.api,
		"cluster_address": node.cluster,
		"tls_disable":     !opts.TLS,
		// Describe needs the goroutines of standbys, and of nodes that hang and cannot check a token.
		"profiling": map[string]any{"unauthenticated_pprof_access": true},
	}
	if opts.TLS {
		config["api_addr"] = "https://" + node.api
		listener["tls_cert_file"] = l.certificatePath()
		listener["tls_key_file"] = l.keyPath()
	}
	config["listener"] = map[string]any{"tcp": listener}

	if node.fileStorage {
		config["storage"] = map[string]any{"file": map[string]any{"path": l.dataDir}}
		return config
	}

	raft := map[string]any{
		"path":                   l.dataDir,
		"node_id":                node.id,
		"performance_multiplier": node.multiplier,
	}
	if node.leader != "" {
		raft["retry_join"] = map[string]any{"leader_api_addr": node.leader}
	}

	config["storage"] = map[string]any{"raft": raft}
	return config
}

// Restart stops Vault if it runs, starts it again on the same files and ports, and unseals it.
func (s *Server) Restart(ctx context.Context) error {
	if err := s.needsRaft(); err != nil {
		return err
	}
	if err := s.current().stop(stopGrace); err != nil {
		return err
	}

	s.transport.CloseIdleConnections()
	if err := s.launch(ctx); err != nil {
		return err
	}
	if err := s.waitFor(ctx, "listening", s.answering); err != nil {
		return err
	}
	return s.Unseal(ctx)
}

// Seal seals Vault, which ends its plugins, and returns when it is sealed.
func (s *Server) Seal(ctx context.Context) error {
	if err := s.needsRaft(); err != nil {
		return err
	}
	if err := s.client.Sys().SealWithContext(ctx); err != nil {
		return fmt.Errorf("seal vault: %w", err)
	}

	return s.waitFor(ctx, "sealed", func(ctx context.Context) error {
		health, err := s.client.Sys().HealthWithContext(ctx)
		if err != nil {
			return fmt.Errorf("ask vault's health: %w", err)
		}
		if !health.Sealed {
			return errors.New("vault is still unsealed")
		}
		return nil
	})
}

// Unseal unseals Vault with the key it was initialized with, and returns when it is the active node, or, in a cluster,
// a standby.
func (s *Server) Unseal(ctx context.Context) error {
	if err := s.needsRaft(); err != nil {
		return err
	}

	s.mu.Lock()
	key := s.unsealKey
	member := s.member
	s.mu.Unlock()

	if _, err := s.client.Sys().UnsealWithContext(ctx, key); err != nil {
		return fmt.Errorf("unseal vault: %w", err)
	}
	if member {
		return s.waitFor(ctx, "unsealed", s.unsealed)
	}
	return s.waitFor(ctx, "active", s.active)
}

// UnsealKey returns the key that Vault was initialized with. It also unseals another Vault that has restored a snapshot of this one.
func (s *Server) UnsealKey() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.unsealKey
}

// StepDown makes the active node of a cluster step down, and waits until its term has ended. Vault answers the request before that.
func (s *Server) StepDown(ctx context.Context) error {
	begun := time.Now()
	if _, err := s.client.Logical().WriteWithContext(ctx, "sys/step-down", nil); err != nil {
		return fmt.Errorf("step down: %w", err)
	}

	return s.waitFor(ctx, "a standby", func(ctx context.Context) error {
		state, err := s.client.Sys().LeaderWithContext(ctx)
		if err != nil {
			return fmt.Errorf("ask for the leader: %w", err)
		}
		if state.IsSelf && state.ActiveTime.Before(begun) {
			return errors.New("vault is still active")
		}
		return nil
	})
}

// initialized returns an error unless Vault is initialized.
func (s *Server) initialized(ctx context.Context) error {
	health, err := s.client.Sys().HealthWithContext(ctx)
	if err != nil {
		return fmt.Errorf("ask vault's health: %w", err)
	}
	if !health.Initialized {
		return errors.New("vault is not initialized")
	}
	return nil
}

// unsealed returns an error unless Vault is unsealed. It may be a standby.
func (s *Server) unsealed(ctx context.Context) error {
	health, err := s.client.Sys().HealthWithContext(ctx)
	if err != nil {
		return fmt.Errorf("ask vault's health: %w", err)
	}
	if health.Sealed {
		return errors.New("vault is still sealed")
	}
	return nil
}

// answering returns an error unless Vault answers. It may be sealed.
func (s *Server) answering(ctx context.Context) error {
	if _, err := s.client.Sys().HealthWithContext(ctx); err != nil {
		return fmt.Errorf("ask vault's health: %w", err)
	}
	return nil
}

func (s *Server) needsRaft() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.unsealKey == "" {
		return errors.New("a dev server keeps nothing and is never sealed: use StartRaft")
	}
	return nil
}
