package vaultdev

import (
	"context"
	"fmt"
	"io"
	"path"
	"strings"
	"time"
)

// describeTimeout limits each request to a node that may hang.
const describeTimeout = 10 * time.Second

// Describe returns the description of each node.
func (c *Cluster) Describe(ctx context.Context) string {
	var text strings.Builder
	for n, node := range c.nodes {
		fmt.Fprintf(&text, "%s: cut_off=%t %s", nodeID(n), c.relays.isCut(node), node.Describe(ctx))
	}
	return text.String()
}

// Describe returns the server's state, goroutines and last log lines, for the output of a failed test. It works after ctx has ended.
func (s *Server) Describe(ctx context.Context) string {
	ctx = context.WithoutCancel(ctx)
	state := "suspended or ended"
	if !s.unavailable() {
		state = s.raftState(ctx) + "\ngoroutines:\n" + s.goroutines(ctx)
	}
	return fmt.Sprintf("%s\nlog:\n%s\n", state, logTail(s.LogPath()))
}

func (s *Server) raftState(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, describeTimeout)
	defer cancel()
	state, err := s.client.Sys().LeaderWithContext(ctx)
	if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("active=%t address=%s leader=%s last=%d applied=%d",
		state.IsSelf, s.Address(), state.LeaderAddress, state.RaftCommittedIndex, state.RaftAppliedIndex)
}

// goroutines returns a line for each stack in Vault's own code: the number of goroutines and the innermost functions. A plugin that
// hangs shows as a call of Vault's plugin client.
func (s *Server) goroutines(ctx context.Context) string {
	const depth = 4
	ctx, cancel := context.WithTimeout(ctx, describeTimeout)
	defer cancel()

	response, err := s.client.Logical().ReadRawWithDataWithContext(ctx, "sys/pprof/goroutine", map[string][]string{"debug": {"1"}})
	if err != nil {
		return err.Error()
	}
	defer response.Body.Close()

	profile, err := io.ReadAll(response.Body)
	if err != nil {
		return err.Error()
	}

	_, stacks, _ := strings.Cut(string(profile), "\n") // the first line is the total
	var lines []string
	for stack := range strings.SplitSeq(stacks, "\n\n") {
		var functions []string
		for field := range strings.FieldsSeq(stack) {
			if name, _, found := strings.Cut(field, "+0x"); found && len(functions) < depth && strings.Contains(name, "/hashicorp/vault/") {
				functions = append(functions, path.Base(name))
			}
		}

		if count, _, _ := strings.Cut(stack, " "); len(functions) > 0 {
			lines = append(lines, count+" "+strings.Join(functions, " < "))
		}
	}

	return strings.Join(lines, "\n")
}
