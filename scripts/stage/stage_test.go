//go:build e2e

package stage_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/scripts/stage"
	"vault-plugin-secrets-oracle-financials/test/testenv"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// childVariable makes the test binary call Open, print the two addresses, and wait to be killed.
const childVariable = "STAGE_TEST_CHILD"

func TestMain(m *testing.M) {
	testenv.Clear()
	if os.Getenv(childVariable) == "" {
		os.Exit(m.Run())
	}
	s, err := stage.Open(context.Background(), "test")
	if err != nil {
		panic(err)
	}
	fmt.Printf("%s\n%s\n", s.VaultAddress(), s.OracleURL())
	os.Stdout.Close()
	select {}
}

// The second Stage finds the simulator's default ports taken, and still controls its own simulator.
func TestTwoStagesRunAtOnce(t *testing.T) {
	t.Parallel()
	var urls []string
	for _, ahead := range []time.Duration{24 * time.Hour, 48 * time.Hour} {
		s, err := stage.Open(t.Context(), "test")
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		urls = append(urls, s.OracleURL())

		result, err := s.Run(t.Context(), "oracle-financials-sim clock advance "+ahead.String())
		if err != nil || result.Code != 0 {
			t.Fatalf("%+v, %v", result, err)
		}

		shown, err := time.Parse(time.RFC3339, strings.TrimSpace(result.Stdout))
		if off := time.Until(shown) - ahead; err != nil || off.Abs() > time.Hour {
			t.Errorf("the pod's clock shows %s, want it %s ahead: it was moved before, or is another's", result.Stdout, ahead)
		}
	}

	if urls[0] == urls[1] {
		t.Errorf("both pods are %s", urls[0])
	}
}

// A killed process cannot clean up, but the servers that it started must still end.
func TestServersEndWithKilledParent(t *testing.T) {
	t.Parallel()
	dir := testenv.SocketDir(t)
	child := exec.CommandContext(t.Context(), os.Args[0])
	child.Env = append(os.Environ(), childVariable+"=1", "TMPDIR="+dir)
	child.Stderr = os.Stderr
	out, err := child.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}

	addresses, err := io.ReadAll(out)
	if err != nil || strings.Count(string(addresses), "\n") != 2 {
		t.Fatalf("it printed %q, %v", addresses, err)
	}

	if err := child.Process.Signal(syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	_ = child.Wait()
	for address := range strings.FieldsSeq(string(addresses)) {
		awaitClosed(t, address[strings.Index(address, "//")+2:])
	}
}

func awaitClosed(t *testing.T, hostPort string) {
	t.Helper()
	deadline := time.Now().Add(vaultdev.WaitLimit)
	for {
		conn, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", hostPort)
		if err != nil {
			return
		}
		conn.Close()
		if time.Now().After(deadline) {
			t.Fatalf("something still listens on %s", hostPort)
		}
		time.Sleep(50 * time.Millisecond)
	}
}
