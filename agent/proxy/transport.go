package proxy

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
)

// plain says in a sentence why the integration's server gave no answer, and what to do: the program's user reads it.
type plain struct{ http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (p plain) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := p.RoundTripper.RoundTrip(r)
	if err != nil {
		return nil, inWords(r.URL.Host, err)
	}
	return response, nil
}

func inWords(server string, err error) error {
	var (
		network     net.Error
		lookup      *net.DNSError
		operation   *net.OpError
		certificate *tls.CertificateVerificationError
	)
	switch {
	case errors.Is(err, context.Canceled):
		return err // by the program, which has gone
	case errors.As(err, &certificate):
		return fmt.Errorf("the certificate of %s is not trusted (%w): name the file with its authority in server_ca_cert, or with --server-ca-cert", server, certificate.Err)
	case errors.As(err, &operation) && operation.Op == "proxyconnect":
		return fmt.Errorf("cannot connect to the proxy in HTTPS_PROXY (%w): check that it is running, or add %s to NO_PROXY", err, server)
	case errors.As(err, &lookup):
		return fmt.Errorf("the name of %s cannot be resolved (%w): check the integration's server_url, and check the name server of this machine", server, err)
	case errors.As(err, &network) && network.Timeout():
		return fmt.Errorf("%s did not answer in time (%w): check the firewall, and check whether Oracle is in maintenance", server, err)
	case errors.As(err, &operation) && operation.Op == "dial":
		return fmt.Errorf("%s cannot be reached (%w): check the firewall, and check whether Oracle is in maintenance", server, err)
	}
	return fmt.Errorf("the connection to %s ended before a response arrived (%w): Oracle may have processed the request", server, err)
}
