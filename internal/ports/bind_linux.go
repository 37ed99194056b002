package ports

import (
	"fmt"
	"io"
	"os"

	"golang.org/x/sys/unix"
)

// bind binds a socket to a free port without listening on it. The socket sets SO_REUSEADDR, so a server that also sets it can listen
// on the same address. Go servers and most others do.
func bind() (address string, socket io.Closer, err error) {
	descriptor, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return "", nil, err
	}

	socket = os.NewFile(uintptr(descriptor), "reserved port")
	err = unix.SetsockoptInt(descriptor, unix.SOL_SOCKET, unix.SO_REUSEADDR, 1)
	if err == nil {
		err = unix.Bind(descriptor, &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}})
	}

	var bound unix.Sockaddr
	if err == nil {
		bound, err = unix.Getsockname(descriptor)
	}

	if err != nil {
		_ = socket.Close()
		return "", nil, err
	}
	return fmt.Sprintf("127.0.0.1:%d", bound.(*unix.SockaddrInet4).Port), socket, nil
}
