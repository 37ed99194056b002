package vaultauth_test

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
	"vault-plugin-secrets-oracle-financials/internal/memnet"
)

// A firewall is a listener in memory that can drop the packets of the connections that it has passed so far.
type firewall struct {
	conns           chan net.Conn
	opened, dropped atomic.Int32
	closed          sync.Once
}

func (f *firewall) Accept() (net.Conn, error) {
	if conn, open := <-f.conns; open {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (f *firewall) Close() error {
	f.closed.Do(func() { close(f.conns) })
	return nil
}

func (f *firewall) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 8200} }

func (f *firewall) dial(context.Context, string, string) (net.Conn, error) {
	near, far := memnet.Pipe()
	f.conns <- far
	return filteredConn{near, f, f.opened.Add(1)}, nil
}

type filteredConn struct {
	net.Conn
	firewall *firewall
	number   int32
}

func (c filteredConn) Write(data []byte) (int, error) {
	if c.number <= c.firewall.dropped.Load() {
		return len(data), nil
	}
	return c.Conn.Write(data)
}

func TestSilentConnectionIsReplaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		wall := &firewall{conns: make(chan net.Conn)}
		handler := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { acceptLogin(w) })
		server := &httptest.Server{Listener: wall, EnableHTTP2: true, Config: &http.Server{Handler: handler, ReadHeaderTimeout: time.Minute}}
		server.StartTLS()
		defer server.Close()
		cfg := config.Vault{Address: server.URL, CACert: writeCA(t, server), Auth: approle(t, "secret-id-1")}
		session, err := vaultauth.NewWithTransport(cfg, (&logBuffer{}).logger(), func(base http.RoundTripper) http.RoundTripper {
			base.(*http.Transport).DialContext = wall.dial
			return base
		})
		if err == nil {
			err = session.Login(t.Context())
		}
		if err != nil {
			t.Fatal(err)
		}

		read := func(timeout time.Duration) error {
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			defer cancel()
			client, err := session.Client()
			if err == nil {
				_, err = client.Logical().ReadWithContext(ctx, "m/report")
			}
			return err
		}

		if err := read(time.Second); err != nil {
			t.Fatal(err)
		}
		wall.dropped.Store(wall.opened.Load())

		// The Vault client closes idle connections after an error, but an agent always has another request in flight.
		go func() { _ = read(time.Minute) }()
		began := time.Now()
		for read(2*time.Second) != nil && time.Since(began) < time.Minute {
			time.Sleep(time.Second)
		}
		if waited := time.Since(began); waited == 0 || waited > 20*time.Second {
			t.Errorf("reads failed for %v", waited)
		}

		server.CloseClientConnections()
		time.Sleep(5 * time.Minute) // idle connections end
	})
}
