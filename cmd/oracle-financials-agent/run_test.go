//go:build unix

package main

import (
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/test/testenv"
)

func TestDaemonOutlivesTheReaderOfItsLog(t *testing.T) {
	t.Parallel()
	sockets := testenv.SocketDir(t)
	socket, err := systemdSocket(sockets)
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	reader, log, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = log.Close() }()
	_ = reader.Close()

	daemon := exec.CommandContext(t.Context(), program, "run", "--listen", "none")
	daemon.Env = []string{
		"HOME=" + t.TempDir(), "VAULT_ADDR=unix://" + sockets + "/none", "VAULT_TOKEN=t", "NOTIFY_SOCKET=" + socket.LocalAddr().String(),
	}
	daemon.Stderr = log
	if err := daemon.Start(); err != nil {
		t.Fatal(err)
	}
	exited := make(chan error, 1)
	go func() {
		exited <- daemon.Wait()
		socket.Close() // ends the read
	}()

	_ = socket.SetReadDeadline(time.Now().Add(waitTimeout))
	_, notReady := socket.Read(make([]byte, 64)) // it logs its start before it is ready
	_ = daemon.Process.Signal(syscall.SIGTERM)
	if err := <-exited; err != nil || notReady != nil {
		t.Errorf("the daemon ended with %v; waiting for it to be ready: %v", err, notReady)
	}
}
