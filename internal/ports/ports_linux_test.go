package ports_test

import (
	"errors"
	"net"
	"net/netip"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

// Linux can limit a socket's choice of a free port to a range. With a range of only the reserved port, it must find none.
func TestReservedPortIsNotAssignedToOthers(t *testing.T) {
	t.Parallel()
	port := netip.MustParseAddrPort(reserve(t)).Port()
	onlyThatPort := func(_, _ string, socket syscall.RawConn) error {
		var refused error
		err := socket.Control(func(descriptor uintptr) {
			refused = unix.SetsockoptInt(int(descriptor), unix.IPPROTO_IP, unix.IP_LOCAL_PORT_RANGE, int(port)<<16|int(port))
		})
		return errors.Join(err, refused)
	}
	anyPort := net.ListenConfig{Control: onlyThatPort}
	elsewhere, err := anyPort.Listen(t.Context(), "tcp", "127.0.0.2:0")
	if errors.Is(err, unix.ENOPROTOOPT) {
		t.Skip("Linux takes a range of ports since 6.3")
	}
	if err != nil {
		t.Fatalf("the same port of another address: %v", err)
	}
	elsewhere.Close()

	server, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	outgoing := net.Dialer{Control: onlyThatPort}
	if connection, err := outgoing.DialContext(t.Context(), "tcp", server.Addr().String()); !errors.Is(err, unix.EADDRNOTAVAIL) {
		t.Errorf("connecting: %v, want no port to be free", err)
		if err == nil {
			connection.Close()
		}
	}
	if listener, err := anyPort.Listen(t.Context(), "tcp", "127.0.0.1:0"); !errors.Is(err, unix.EADDRINUSE) {
		t.Errorf("listening: %v, want no port to be free", err)
		if err == nil {
			listener.Close()
		}
	}
}
