package receiver

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"strings"
)

// transportError explains why no response arrived. It does not quote err, which may contain the URL or data from the server.
func transportError(err error) error {
	var (
		network     net.Error
		lookup      *net.DNSError
		operation   *net.OpError
		certificate *tls.CertificateVerificationError
		authority   x509.UnknownAuthorityError
		proxy       *proxyRefusedError
	)
	switch {
	case errors.Is(err, context.Canceled):
		return fmt.Errorf("the request was cancelled before a response arrived: %w", context.Canceled)
	case errors.Is(err, context.DeadlineExceeded), errors.As(err, &network) && network.Timeout():
		return fmt.Errorf("it did not answer in time; the agent tries again by itself: %w", context.DeadlineExceeded)
	case errors.As(err, &proxy):
		return proxy
	case errors.As(err, &certificate), errors.As(err, &authority):
		return errors.New("its certificate is not trusted: " +
			"add its authority to the trusted certificates of this machine, or to a file that SSL_CERT_FILE names")
	case errors.As(err, &operation) && operation.Op == "proxyconnect":
		return errors.New("cannot connect to the proxy in HTTPS_PROXY: check that it is running, or add the receiver's host to NO_PROXY")
	case errors.As(err, &lookup):
		return errors.New("its host name cannot be resolved: check the address, and check the name server of this machine")
	case errors.As(err, &operation) && operation.Op == "dial":
		return errors.New("cannot connect to it: check its address, and check the firewall")
	case strings.Contains(err.Error(), "server gave HTTP response to HTTPS client"):
		return errors.New("it uses http, but its address begins with https: correct the address")
	}
	return errors.New("the connection ended before a response arrived; the agent tries again by itself, so the receiver may get this notification twice")
}
