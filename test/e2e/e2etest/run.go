package e2etest

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

const modulePath = "vault-plugin-secrets-oracle-financials"

// StartLimit bounds the time to build a program or to start a Vault on a busy machine.
const StartLimit = 5 * time.Minute

// parallelTests is how many tests of a package run at once. Go's default, the number of processors, is too low, because the tests
// mostly wait for schedules, timeouts and processes. Several packages also run at once.
const parallelTests = "12"

// Run implements TestMain. It runs the tests, stops the shared Vault, and fails if that Vault's files show a password or a data race.
func Run(m *testing.M) (code int) {
	flag.Parse()
	chosen := false
	flag.Visit(func(f *flag.Flag) { chosen = chosen || f.Name == "test.parallel" })

	if !chosen {
		if err := flag.Set("test.parallel", parallelTests); err != nil {
			fmt.Fprintln(os.Stderr, err)
			return 1
		}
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
	dir   string           // directory of the binaries
	built map[string]build // by version
	vault *vaultdev.Server
}

// build is the result of building a program. A failure is cached too, because a second build would only fail again.
type build struct {
	binary string
	err    error
}

var shared = resources{built: map[string]build{}}

// PluginBinary returns the path of the plugin with the given version, which it builds on first use.
func PluginBinary(version string) (string, error) { return shared.binary(version) }

// binary builds a version of the plugin once.
func (s *resources) binary(version string) (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.build(version)
}

func (s *resources) build(version string) (string, error) {
	done, found := s.built[version]
	if !found {
		done = s.buildNow(version)
		s.built[version] = done
	}
	return done.binary, done.err
}

func (s *resources) buildNow(version string) build {
	if s.dir == "" {
		dir, err := os.MkdirTemp("", "e2e-")
		if err != nil {
			return build{err: fmt.Errorf("make a directory for the plugins: %w", err)}
		}
		s.dir = dir
	}
	ctx, cancel := context.WithTimeout(context.Background(), StartLimit)
	defer cancel()
	binary, err := buildPlugin(ctx, s.dir, version)
	return build{binary, err}
}

// AgentProgram returns the path of the agent, which it builds on first use.
func AgentProgram(t *testing.T) string {
	t.Helper()
	binary, err := PluginBinary(FirstVersion) // creates the directory
	MustDo(t, err)
	shared.mu.Lock()
	defer shared.mu.Unlock()

	done, found := shared.built["agent"]
	if !found {
		done.binary = filepath.Join(filepath.Dir(binary), "oracle-financials-agent")
		ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), StartLimit)
		defer cancel()
		args := append(append([]string{"build"}, RaceFlag...), "-ldflags", "-s -w", "-o", done.binary, modulePath+"/cmd/oracle-financials-agent")
		if said, err := exec.CommandContext(ctx, "go", args...).CombinedOutput(); err != nil {
			done.err = fmt.Errorf("build the agent: %w\n%s", err, said)
		}
		shared.built["agent"] = done
	}

	MustDo(t, done.err)
	return done.binary
}

// server returns the shared Vault, which it starts on first use.
func (s *resources) server() (*vaultdev.Server, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.vault != nil {
		return s.vault, nil
	}
	binary, err := s.build(FirstVersion)
	if err != nil {
		return nil, err
	}

	ctx, cancel := context.WithTimeout(context.Background(), StartLimit)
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
