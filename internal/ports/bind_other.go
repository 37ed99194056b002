//go:build !linux

package ports

import (
	"io"
	"net"
)

// bind finds a free port and releases it immediately, because only Linux lets a server listen on a port that another socket reserves.
// Another process may therefore get the port whenever the server is not listening.
func bind() (string, io.Closer, error) {
	listener, err := net.ListenTCP("tcp4", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return "", nil, err
	}
	return listener.Addr().String(), listener, listener.Close()
}
