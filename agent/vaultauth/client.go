package vaultauth

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/internal/netproxy"
)

// requestTimeout limits a login, renewal or lookup. Vault itself waits up to 30 seconds for a Kubernetes API server.
const requestTimeout = 40 * time.Second

// revokeTimeout limits the revocation of a token at the end of a command.
const revokeTimeout = 5 * time.Second

// With HTTP/2, all requests share one connection, and would keep timing out on it after a firewall has dropped it. So the client pings a
// connection that was silent for pingAfter, and closes it if no answer comes within pingTimeout.
const (
	pingAfter   = 5 * time.Second
	pingTimeout = 10 * time.Second
)

// newClient returns a Vault client without a token and without retries, and a function that closes its idle connections. Settings
// in cfg override the environment. If wrap is not nil, it wraps the client's transport.
func newClient(cfg config.Vault, openBao bool, wrap func(http.RoundTripper) http.RoundTripper) (client *api.Client, closeIdle func(), err error) {
	settings := api.DefaultConfig()
	if settings.Error != nil {
		return nil, nil, fmt.Errorf("read Vault's environment variables: %w", redactURLError(settings.Error, "VAULT_PROXY_ADDR or VAULT_HTTP_PROXY"))
	}

	transport, ok := settings.HttpClient.Transport.(*http.Transport)
	if !ok {
		return nil, nil, errors.New("the Vault client's transport cannot be configured")
	}

	transport.OnProxyConnectResponse = netproxy.CheckConnect
	transport.HTTP2 = &http.HTTP2Config{SendPingTimeout: pingAfter, PingTimeout: pingTimeout}
	addressVariables := "VAULT_ADDR or VAULT_AGENT_ADDR"
	if openBao {
		addressVariables = "BAO_ADDR or BAO_AGENT_ADDR"
		if err := readOpenBaoEnvironment(settings, transport); err != nil {
			return nil, nil, fmt.Errorf("read OpenBao's environment variables: %w", err)
		}
		cfg.Namespace = cmp.Or(cfg.Namespace, os.Getenv("BAO_NAMESPACE"))
	}

	settings.MaxRetries = 0
	if cfg.Address != "" {
		settings.Address = cfg.Address
		settings.AgentAddress = "" // VAULT_AGENT_ADDR would override the address
	}

	if cfg.CACert != "" {
		roots, err := config.ReadPEM(cfg.CACert)
		if err == nil {
			err = settings.ConfigureTLS(&api.TLSConfig{CACertBytes: roots})
		}
		if err != nil {
			return nil, nil, fmt.Errorf("vault.ca_cert: %w", err)
		}
	}

	if cfg.Auth.Method == config.MethodCert {
		transport.TLSClientConfig.GetClientCertificate = certificateLoader(cfg.Auth.ClientCert, cfg.Auth.ClientKey)
	}

	client, err = api.NewClient(settings)
	if err != nil {
		return nil, nil, fmt.Errorf("create the Vault client: %w", redactURLError(err, addressVariables))
	}

	// Wrap the transport last, because api.NewClient requires an *http.Transport.
	var next http.RoundTripper = transport
	if wrap != nil {
		next = wrap(next)
	}
	settings.HttpClient.Transport = sizeLimitTransport{next}
	client.ClearToken()
	client.SetWrappingLookupFunc(func(string, string) string { return "" }) // ignore VAULT_WRAP_TTL, which would wrap every response
	if cfg.Namespace != "" {
		client.SetNamespace(cfg.Namespace)
	}
	return client, settings.HttpClient.CloseIdleConnections, nil
}

// redactURLError replaces an error of url.Parse, which quotes the address and any password in it, with an error that names only the
// environment variables that can hold the address. It returns other errors unchanged.
func redactURLError(err error, variables string) error {
	if _, ok := errors.AsType[*url.Error](err); ok {
		return fmt.Errorf("%s is not a valid URL: %s", variables, netproxy.EncodingAdvice)
	}
	return err
}

// certificateLoader returns a callback that rereads the client certificate at every TLS handshake, to pick up replaced files.
func certificateLoader(certificate, key string) func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
	return func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		pair, err := config.ReadKeyPair(certificate, key)
		if err != nil {
			return nil, fmt.Errorf("load the client certificate: %w", err)
		}
		return &pair, nil
	}
}
