package web

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/exporter-toolkit/web"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

const (
	headerTimeout = 10 * time.Second
	readTimeout   = 30 * time.Second
	writeTimeout  = 2 * time.Minute // enough to send 10,000 integrations to a slow client
	idleTimeout   = 2 * time.Minute // Prometheus reuses its connection about once a minute
	maxHeaderSize = 16 << 10

	// shutdownTimeout is the time that running requests get to finish when the agent stops.
	shutdownTimeout = 5 * time.Second
	// streamShutdownTimeout replaces shutdownTimeout for proxies. It is longer, because interrupting a request to Oracle leaves its
	// outcome unknown. It must stay below the 30 seconds after which systemd and Kubernetes kill the process.
	streamShutdownTimeout = 20 * time.Second
)

const socketPrefix = "unix:"

// Listen validates the web config file and listens on address, which is host:port or unix:/path. It is separate from Serve so that
// errors are reported before anything else starts.
func Listen(ctx context.Context, address, webConfigFile string) (net.Listener, error) {
	if err := web.Validate(webConfigFile); err != nil {
		return nil, fmt.Errorf("read the web config file: %w", err)
	}

	network := "tcp"
	if path, is := strings.CutPrefix(address, socketPrefix); is {
		network = "unix"
		address = path
		if info, err := os.Lstat(path); err == nil && info.Mode().Type() == os.ModeSocket {
			_ = os.Remove(path) // a killed process may have left the socket behind
		}
	}

	listener, err := new(net.ListenConfig).Listen(ctx, network, address)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, fmt.Errorf("listen for HTTP: %w: create the folder of the socket first", err)
	case err != nil:
		return nil, fmt.Errorf("listen for HTTP: %w: set listen to a free address of this machine", err)
	}
	return listener, nil
}

// Serve serves the daemon's handler until ctx ends, then shuts down gracefully. The optional webConfigFile configures TLS and users. That
// file and the current configuration decide which requests reach the handler.
func Serve(
	ctx context.Context, listener net.Listener, webConfigFile string, handler http.Handler, current func() config.Config, log hclog.Logger,
) error {
	server := &http.Server{
		Handler:        guard(handler, NewUsers(webConfigFile), current),
		MaxHeaderBytes: maxHeaderSize,
		ReadTimeout:    readTimeout,
		WriteTimeout:   writeTimeout,
	}
	if webConfigFile != "" {
		disableBasicAuth(ctx, server) // the toolkit would ask the probes for a login too
	}

	return serve(ctx, listener, webConfigFile, server, shutdownTimeout, log)
}

// ServeStreams serves a proxy until ctx ends, and does not limit the duration of requests. At shutdown they get 20 seconds to finish. If
// ownLogins is true, requests reach the handler with any login or none, and the handler must check the file's Users itself.
func ServeStreams(
	ctx context.Context, listener net.Listener, webConfigFile string, handler http.Handler, ownLogins bool, log hclog.Logger,
) error {
	// ReadTimeout and WriteTimeout are unset, because they would cut off long uploads and reports. The handler sets a deadline for each
	// read instead. MaxHeaderBytes bounds what is read before the proxy applies its own, lower limit. The other settings pass "OPTIONS *"
	// to the handler, and shrink the buffer of each HTTP/2 upload from its default of 1 MiB.
	server := &http.Server{ //nolint:gosec // G112: serve limits the header's time
		Handler:                      handler,
		MaxHeaderBytes:               128 << 10,
		DisableGeneralOptionsHandler: true,
		HTTP2: &http.HTTP2Config{
			MaxConcurrentStreams:          32,
			MaxReceiveBufferPerStream:     64 << 10,
			MaxReceiveBufferPerConnection: 32 * 64 << 10,
		},
	}
	if ownLogins && webConfigFile != "" {
		disableBasicAuth(ctx, server)
	}

	return serve(ctx, listener, webConfigFile, server, streamShutdownTimeout, log)
}

func serve(ctx context.Context, listener net.Listener, webConfigFile string, server *http.Server, grace time.Duration, log hclog.Logger) error {
	defer listener.Close() //nolint:errcheck // the server has usually closed it already

	server.ReadHeaderTimeout = headerTimeout
	server.IdleTimeout = idleTimeout

	// Failed TLS handshakes are common, so log them only at debug level.
	server.ErrorLog = log.StandardLogger(&hclog.StandardLoggerOptions{ForceLevel: hclog.Debug})
	ended := make(chan error, 1)
	go func() {
		ended <- web.Serve(listener, server, &web.FlagConfig{WebConfigFile: &webConfigFile}, slogger(log))
	}()

	select {
	case err := <-ended:
		return fmt.Errorf("serve HTTP on %s: %w", listener.Addr(), err)
	case <-ctx.Done():
	}

	shutdownCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), grace)
	defer cancel()

	if err := server.Shutdown(shutdownCtx); err != nil {
		_ = server.Close() // abort the remaining requests
	}
	if err := <-ended; err != nil && !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("serve HTTP on %s: %w", listener.Addr(), err)
	}
	return nil
}
