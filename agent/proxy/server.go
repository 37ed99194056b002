package proxy

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/web"
	"vault-plugin-secrets-oracle-financials/client"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// A Server is a Proxy with its listener.
type Server struct {
	*Proxy
	listener net.Listener
}

// Open listens on the proxy's address and reads the files that its configuration names. It does not read Vault yet.
func Open(ctx context.Context, c config.Proxy, vault client.Vault, log hclog.Logger, count func(Result)) (*Server, error) {
	if err := c.ValidateLogin(); err != nil {
		return nil, err
	}

	roots, err := readRoots(c.ServerCACert)
	if err != nil {
		return nil, err
	}

	s := &Server{}
	if s.listener, err = web.Listen(ctx, c.Listen, c.WebConfigFile); err != nil {
		return nil, err
	}

	options := Options{Config: c, Vault: vault, Transport: NewTransport(roots), Log: log, OnResult: count}
	if s.Proxy, err = New(options.withChecksFor(s.listener.Addr())); err != nil {
		s.Close()
		return nil, err
	}

	if warning := c.Warning(); warning != "" {
		log.Warn(warning)
	}
	return s, nil
}

// withChecksFor returns o with the checks of requests that a proxy needs on the address.
func (o Options) withChecksFor(address net.Addr) Options {
	if tcp, ok := address.(*net.TCPAddr); ok {
		o.RestrictHostHeader = tcp.IP.IsLoopback() && o.Config.Login != config.LoginConnector && o.Config.WebConfigFile == ""
		o.RequireWebLogin = !tcp.IP.IsLoopback() && o.Config.Login == config.LoginDefault
	}
	return o
}

// Close closes the listener of a server that is not running.
func (s *Server) Close() { _ = s.listener.Close() }

// CheckVaultAccess reads Vault once to detect a missing permission at startup, and logs who can use the proxy. If Oracle refuses the
// password, CheckVaultAccess only logs a warning, because the proxy resumes once the password is corrected.
func (s *Server) CheckVaultAccess(ctx context.Context) error {
	credential, err := s.client.Credential(ctx)
	if errors.Is(err, client.ErrRefused) {
		s.log.Warn("the proxy cannot forward requests yet", "error", errCredentialWithheld)
		err = nil
	}

	if err == nil && s.loginCache != nil {
		login := s.loginCache.get(ctx, clock.Monotonic())
		if err = login.vaultReadErr; login.serverURL != "" && login.serverURL == credential.ServerURL {
			s.log.Warn("applications log in to the proxy with the Oracle password, which each rotation changes: set proxy_url for the integration")
		}
	}

	if err != nil {
		return fmt.Errorf("start the proxy of %s: %w", s.options.Config.Integration, err)
	}

	s.log.Info("the proxy is listening", "address", s.listener.Addr().String(),
		"server", credential.ServerURL, "user", credential.Username, "for", s.whoCanConnectText())
	return nil
}

// Run serves requests until ctx ends.
func (s *Server) Run(ctx context.Context) error {
	return web.ServeStreams(ctx, lingeringListener{s.listener}, s.options.Config.WebConfigFile, s.Proxy, s.loginCache != nil, s.options.Log)
}

// whoCanConnectText describes who can use the proxy to act as the integration user.
func (s *Server) whoCanConnectText() string {
	tcp, isTCP := s.listener.Addr().(*net.TCPAddr)
	who := "everyone who can reach this address"
	switch {
	case !isTCP:
		who = "every user of this machine who can open the socket"
	case tcp.IP.IsLoopback():
		who = "every user of this machine"
	}

	if s.loginCache != nil {
		who += ", with the user name and password from connector/" + s.options.Config.Integration
	}

	switch {
	case s.options.Config.WebConfigFile == "":
	case s.loginCache != nil:
		who += " or of a user in the web config file, if that file allows the connection"
	default:
		who += ", if the web config file allows it"
	}
	return who
}

// readRoots returns the system's CA certificates plus the certificates in file. It returns nil if file is "".
func readRoots(file string) (*x509.CertPool, error) {
	if file == "" {
		return nil, nil
	}

	text, err := config.ReadPEM(file)
	if err != nil {
		return nil, fmt.Errorf("read the CA certificates of the server: %w", err)
	}

	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}

	if !roots.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("%s has no PEM certificate: name the file with the CA of the server's certificate", file)
	}
	return roots, nil
}
