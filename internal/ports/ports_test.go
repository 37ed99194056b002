package ports_test

import (
	"errors"
	"net"
	"syscall"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/ports"
)

func reserve(t *testing.T) string {
	t.Helper()
	port, err := ports.Reserve()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(port.Close)
	return port.Address()
}

func TestServerCanRestartOnReservedPort(t *testing.T) {
	t.Parallel()
	address := reserve(t)
	for range 3 {
		if _, err := new(net.Dialer).DialContext(t.Context(), "tcp", address); !errors.Is(err, syscall.ECONNREFUSED) {
			t.Fatalf("while nobody listens, a connection ends with %v, want it refused", err)
		}

		listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		connection, err := new(net.Dialer).DialContext(t.Context(), "tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		served, err := listener.Accept()
		if err != nil {
			t.Fatal(err)
		}

		// The server closes first, so that its side of the connection stays on the port in TIME_WAIT.
		if err := errors.Join(served.Close(), connection.Close(), listener.Close()); err != nil {
			t.Fatal(err)
		}
	}
}
