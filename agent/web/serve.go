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
)

const (
	headerLimit   = 10 * time.Second
	requestLimit  = 30 * time.Second
	answerLimit   = 2 * time.Minute // ten thousand integrations to a slow reader
	idleLimit     = 2 * time.Minute // Prometheus asks every minute or so, over the same connection
	maxHeaderSize = 16 << 10

	// farewell is how long answers that are being given may take to their end when the agent stops.
	farewell = 5 * time.Second
	// streamFarewell is the same of requests and answers that take as long as they need: nobody knows whether Oracle did what a
	// request asked for that is cut off. systemd's unit and Kubernetes give 30 seconds in all.
	streamFarewell = 20 * time.Second
)

// unixAddress begins the address of a socket in the file system.
const unixAddress = "unix:"

// Listen takes an address (host:port, or unix:/path), of which a server with this web config file could be served: what is wrong with
// either shows before anything else is begun.
func Listen(ctx context.Context, address, webConfigFile string) (net.Listener, error) {
	if err := web.Validate(webConfigFile); err != nil {
		return nil, fmt.Errorf("read the web config file: %w", err)
	}
	network := "tcp"
	if path, is := strings.CutPrefix(address, unixAddress); is {
		network, address = "unix", path
		if left, err := os.Lstat(path); err == nil && left.Mode().Type() == os.ModeSocket {
			_ = os.Remove(path) // of a process that was killed; who still listens is not found by it any more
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

// Serve answers until ctx ends, and lets what is being answered then come to its end. The web config file is the one of
// every Prometheus exporter: TLS and users; none is plain HTTP.
func Serve(ctx context.Context, listener net.Listener, webConfigFile string, handler http.Handler, log hclog.Logger) error {
	return serve(ctx, listener, webConfigFile, &http.Server{Handler: handler, MaxHeaderBytes: maxHeaderSize, ReadTimeout: requestLimit, WriteTimeout: answerLimit}, farewell, log)
}

// ServeStreams is Serve for requests and answers that may take as long as they need; at the end they have 20 seconds.
func ServeStreams(ctx context.Context, listener net.Listener, webConfigFile string, handler http.Handler, log hclog.Logger) error {
	// ReadTimeout and WriteTimeout would end long uploads and reports, so the handler limits each read. MaxHeaderBytes stays at
	// 1 MiB for long filters. By default the server itself would answer 200 to "OPTIONS *", and buffer 1 MiB for each HTTP/2 upload.
	server := &http.Server{ //nolint:gosec // G112: serve limits the header's time
		Handler: handler, DisableGeneralOptionsHandler: true,
		HTTP2: &http.HTTP2Config{MaxConcurrentStreams: 32, MaxReceiveBufferPerStream: 64 << 10, MaxReceiveBufferPerConnection: 32 * 64 << 10},
	}
	return serve(ctx, listener, webConfigFile, server, streamFarewell, log)
}

func serve(ctx context.Context, listener net.Listener, webConfigFile string, server *http.Server, parting time.Duration, log hclog.Logger) error {
	defer listener.Close() //nolint:errcheck // a server that served has closed it
	server.ReadHeaderTimeout, server.IdleTimeout = headerLimit, idleLimit
	// A stranger who pings without TLS is no news.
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
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), parting)
	defer cancel()
	if err := server.Shutdown(last); err != nil {
		_ = server.Close() // whoever is still reading had their time
	}
	if err := <-ended; err != nil && !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("serve HTTP on %s: %w", listener.Addr(), err)
	}
	return nil
}
