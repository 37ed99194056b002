package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/output"
)

// Without either, the command would wait five minutes for the greeting.
func TestTimeoutOrInterruptEndsTheWaitForAMailServer(t *testing.T) {
	t.Parallel()
	silent, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()

	config := filepath.Join(t.TempDir(), "agent.yaml")
	text := fmt.Sprintf("state_dir: ./state\nreceivers:\n  - {name: ops, type: email, smtp_server: %q, from: a@example.com, to: [b@example.com]}\n",
		silent.Addr())
	if err := os.WriteFile(config, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}

	for _, flags := range [][]string{{"--timeout", "100ms"}, nil} {
		ctx, interrupt := context.WithCancel(t.Context())
		if flags == nil {
			time.AfterFunc(100*time.Millisecond, interrupt)
		}
		var stdout strings.Builder

		began := time.Now()
		args := append([]string{"notify", "test", "--config", config}, flags...)
		code := run(ctx, args, process{environ: func(string) string { return "" }, in: os.Stdin, out: &stdout, err: io.Discard})
		interrupt()

		if took := time.Since(began); code == output.ExitOK || took > time.Minute || !strings.Contains(stdout.String(), "not delivered") {
			t.Errorf("with %q: got the exit code %d and %q after %s, want a failed delivery at once", flags, code, stdout.String(), took)
		}
	}
}

func TestDigestChangesWithSettingsAndSecrets(t *testing.T) {
	t.Parallel()
	const slack = "receivers: [{name: chat, type: slack, url_file: ./url}]"
	digest := func(receivers, url string) string {
		t.Helper()
		dir := t.TempDir() // the files' paths differ each time
		for name, text := range map[string]string{"agent.yaml": "state_dir: ./state\n" + receivers, "url": url} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}

		var stdout strings.Builder
		args := []string{"notify", "digests", "--config", filepath.Join(dir, "agent.yaml")}
		code := run(t.Context(), args, process{environ: func(string) string { return "" }, in: os.Stdin, out: &stdout, err: t.Output()})
		if code != output.ExitOK || strings.Contains(stdout.String(), "canary") {
			t.Fatalf("got the exit code %d and %q, want success without the secret", code, &stdout)
		}
		return stdout.String()
	}

	first := digest(slack, "https://example.com/canary")
	if same := digest("# a comment\n"+slack, "https://example.com/canary\r\n"); same != first {
		t.Errorf("the same receiver has the digests %q and %q", first, same)
	}
	if digest(slack, "https://example.com/canary2") == first {
		t.Error("another secret has the same digest")
	}
	if digest(strings.Replace(slack, "slack", "teams", 1), "https://example.com/canary") == first {
		t.Error("another type has the same digest")
	}
}
