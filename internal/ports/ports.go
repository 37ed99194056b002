// Package ports reserves ports for programs that must know their port before they start, or that restart on the same port.
package ports

import (
	"fmt"
	"io"
)

// A Reservation holds a port on 127.0.0.1. Until Close, the system does not hand it out as a free port. A server can listen on it any
// number of times, and connections are refused while none is listening.
type Reservation struct {
	address string
	socket  io.Closer
}

// Reserve reserves a free port.
func Reserve() (*Reservation, error) {
	address, socket, err := bind()
	if err != nil {
		return nil, fmt.Errorf("reserve a port: %w", err)
	}
	return &Reservation{address, socket}, nil
}

// Address returns "127.0.0.1:PORT".
func (r *Reservation) Address() string { return r.address }

// Close ends the reservation. A server that is listening on the port is not affected.
func (r *Reservation) Close() { _ = r.socket.Close() } // the socket has no data to lose
