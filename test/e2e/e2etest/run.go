package e2etest

import (
	"context"
	"flag"
	"fmt"
	"os"
	"sync"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/testenv"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// parallelTests is how many tests of a package run at once. Go's default, the number of processors, is too low, because the tests
// mostly wait for schedules, timeouts and processes. Several packages also run at once.
const parallelTests = "12"

// Run implements TestMain. It runs the tests, stops the shared Vault, and fails if that Vault's files show a password or a data race.
func Run(m *testing.M) (code int) {
	testenv.Clear()

	// m.Run parses the flags, so -parallel overrides this.
	if err := flag.Set("test.parallel", parallelTests); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}

	code = m.Run()
	for _, fault := range shared.end() {
		fmt.Fprintln(os.Stderr, "FAIL: after all tests:", fault)
		code = 1
	}
	return code
}

// resources holds what the tests share. Each resource is created on first use, so that listing the tests starts nothing.
type resources struct {
	mu    sync.Mutex
	dir   string // directory of the binaries
	built map[vaultdev.Program]build
	vault *vaultdev.Server
}

// build is the result of building a program. A failure is cached too, because a second build would only fail again.
type build struct {
	binary string
	err    error
}

var shared = resources{built: map[vaultdev.Program]build{}}

// PluginBinary returns the path of the plugin with the given version, which it builds on first use.
func PluginBinary(version string) (string, error) {
	return shared.binary(vaultdev.Program{Name: vaultdev.PluginProgram, Version: version, Race: Race})
}

// AgentProgram returns the path of the agent, which it builds on first use.
func AgentProgram(t *testing.T) string {
	t.Helper()
	binary, err := shared.binary(vaultdev.Program{Name: vaultdev.AgentProgram, Race: Race})
	MustDo(t, err)
	return binary
}

// binary builds a program once.
func (s *resources) binary(program vaultdev.Program) (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	done, found := s.built[program]
	if !found {
		done = s.build(program)
		s.built[program] = done
	}
	return done.binary, done.err
}

func (s *resources) build(program vaultdev.Program) build {
	if s.dir == "" {
		dir, err := os.MkdirTemp("", "e2e-")
		if err != nil {
			return build{err: fmt.Errorf("make a directory for the programs: %w", err)}
		}
		s.dir = dir
	}

	// Only the timeout of go test limits this, because the first build compiles every dependency.
	binary, err := program.Build(context.Background(), s.dir)
	return build{binary, err}
}

// server returns the shared Vault, which it starts on first use.
func (s *resources) server() (*vaultdev.Server, error) {
	binary, err := PluginBinary(FirstVersion)
	if err != nil {
		return nil, err
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	if s.vault != nil {
		return s.vault, nil
	}

	ctx, cancel := context.WithTimeout(context.Background(), WaitLimit)
	defer cancel()
	server, err := StartWithPlugin(ctx, vaultdev.StartDev, binary)
	s.vault = server
	return server, err
}

// end stops the shared Vault, removes the binaries, and returns the problems that it finds.
func (s *resources) end() []string {
	s.mu.Lock()
	defer s.mu.Unlock()

	var faults []string
	if s.vault != nil {
		faults = inspect(s.vault)
		if err := s.vault.Close(); err != nil {
			faults = append(faults, err.Error())
		}
	}

	if err := os.RemoveAll(s.dir); err != nil {
		faults = append(faults, err.Error())
	}
	return faults
}
