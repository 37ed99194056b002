package netfail_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"syscall"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/netfail"
	"vault-plugin-secrets-oracle-financials/internal/netproxy"
)

func TestFailuresAreClassified(t *testing.T) {
	t.Setenv("HTTPS_PROXY", "")
	t.Setenv("https_proxy", "")
	during := func(op string, err error) error { return &net.OpError{Op: op, Err: err} }

	tests := map[string]struct {
		err            error
		want           netfail.Cause
		timeout, isTLS bool
	}{
		"cancelled while connecting": {err: during("dial", context.Canceled), want: netfail.Cancelled},
		"refused tunnel":             {err: &netproxy.RefusedError{Status: 403}, want: netfail.Proxy},
		"unknown name of the proxy":  {err: during("proxyconnect", &net.DNSError{}), want: netfail.Proxy},
		"unknown name":               {err: during("dial", &net.DNSError{}), want: netfail.Lookup},
		"silent name server":         {err: during("dial", &net.DNSError{IsTimeout: true}), want: netfail.Lookup, timeout: true},
		"silent host":                {err: during("dial", os.ErrDeadlineExceeded), want: netfail.Timeout, timeout: true},
		"deadline":                   {err: context.DeadlineExceeded, want: netfail.Timeout, timeout: true},
		"unknown CA":                 {err: &tls.CertificateVerificationError{Err: x509.UnknownAuthorityError{}}, want: netfail.Certificate, isTLS: true},
		"http":                       {err: http.ErrSchemeMismatch, want: netfail.PlainHTTP, isTLS: true},
		"closed port":                {err: during("dial", syscall.ECONNREFUSED), want: netfail.Dial},
		"alert":                      {err: during("remote error", tls.AlertError(40)), want: netfail.Other, isTLS: true},
		"reset":                      {err: during("read", syscall.ECONNRESET), want: netfail.Other},
		"end of the connection":      {err: io.EOF, want: netfail.Other},
	}
	for name, tt := range tests {
		err := &url.Error{Op: "Get", URL: "https://pod.example", Err: tt.err}

		if got := netfail.CauseOf(err); got != tt.want {
			t.Errorf("%s: got cause %d, want %d", name, got, tt.want)
		}
		if got := netfail.IsTimeout(err); got != tt.timeout {
			t.Errorf("%s: IsTimeout is %t, want %t", name, got, tt.timeout)
		}
		if got := netfail.IsTLS(err); got != tt.isTLS {
			t.Errorf("%s: IsTLS is %t, want %t", name, got, tt.isTLS)
		}
	}
}
