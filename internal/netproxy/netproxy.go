// Package netproxy explains why a request could not pass the network proxy that HTTPS_PROXY names. Its errors never quote that
// variable, which may hold a password.
package netproxy

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
)

// A RefusedError reports that the network proxy did not pass a request on.
type RefusedError struct{ Status int }

func (e *RefusedError) Error() string {
	advice := "allow it to connect to this host"
	if e.Status == http.StatusProxyAuthRequired || e.Status == http.StatusUnauthorized {
		advice = "add the right user and password of the proxy to its address"
	}
	return fmt.Sprintf("the proxy in HTTPS_PROXY returned %d, and the server was not contacted: %s, or add the host to NO_PROXY", e.Status, advice)
}

// CheckConnect is for http.Transport.OnProxyConnectResponse. Without it, the error for a refused tunnel is only the text of the status.
func CheckConnect(_ context.Context, _ *url.URL, _ *http.Request, answer *http.Response) error {
	if answer.StatusCode == http.StatusOK {
		return nil
	}
	return &RefusedError{answer.StatusCode}
}

// EncodingAdvice says how to correct a URL whose login has a reserved character.
const EncodingAdvice = `percent-encode the user and password in it, such as %23 for #, %25 for % and %5C for \`

// CheckEnvironment returns an error if HTTPS_PROXY or https_proxy is no valid URL. Package http then either connects without a proxy, or
// takes a part of the value for the proxy's host.
func CheckEnvironment() error {
	for _, name := range []string{"HTTPS_PROXY", "https_proxy"} {
		if value := os.Getenv(name); value != "" && !isValid(value) {
			return fmt.Errorf("%s is not a valid URL, so its proxy is not used: %s", name, EncodingAdvice)
		}
	}
	return nil
}

func isValid(address string) bool {
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	parsed, err := url.Parse(address)
	return err == nil && parsed.Host != "" && !strings.Contains(parsed.Path+parsed.RawQuery+parsed.Fragment, "@")
}

var errUnreachable = errors.New("the proxy in HTTPS_PROXY accepts no connection: check that it is running, or add the host to NO_PROXY")

// Explain returns an error that says what to do if the network proxy or its setting caused err, a transport's error. Otherwise it
// returns nil.
func Explain(err error) error {
	if refused, ok := errors.AsType[*RefusedError](err); ok {
		return refused
	}

	operation, ok := errors.AsType[*net.OpError](err)
	if !ok || (operation.Op != "proxyconnect" && operation.Op != "dial") {
		return nil
	}

	invalid := CheckEnvironment()
	switch {
	case operation.Op == "dial" && invalid != nil: // the server may be down as well
		return fmt.Errorf("no direct connection could be made, and %w", invalid)
	case operation.Op == "dial":
		return nil
	case invalid != nil:
		return invalid
	}

	return errUnreachable
}
