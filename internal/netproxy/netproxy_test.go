package netproxy_test

import (
	"errors"
	"net"
	"net/url"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/netproxy"
)

func TestUnusableAddressIsReportedWithoutItsPassword(t *testing.T) {
	t.Setenv("https_proxy", "")
	for value, valid := range map[string]bool{
		"":                                     true,
		"proxy:3128":                           true,
		"http://proxy:3128/":                   true,
		"user:canary@proxy:3128":               true,
		"http://CORP%5Cuser:can%23ary@proxy:1": true,
		"http://user:canary@1@proxy:3128":      true,
		"http://user:canary#1@proxy:3128":      false,
		"http://user:123#canary@proxy:3128":    false,
		"http://user:123/canary@proxy:3128":    false,
		"http://user:canary%@proxy:3128":       false,
		`http://CORP\user:canary@proxy:3128`:   false,
		"http://proxy:3128 ":                   false,
	} {
		t.Setenv("HTTPS_PROXY", value)
		if err := netproxy.CheckEnvironment(); (err == nil) != valid || (err != nil && strings.Contains(err.Error(), "canary")) {
			t.Errorf("%q: %v", value, err)
		}
	}
}

func TestExplain(t *testing.T) {
	const valid, invalid = "http://proxy:3128", "http://user:canary%@proxy:3128"
	failed := func(op string) error {
		return &url.Error{Err: &net.OpError{Op: op, Err: errors.New("lookup canary: no such host")}}
	}
	t.Setenv("https_proxy", "")

	for name, tt := range map[string]struct {
		variable string
		err      error
		says     string // "" if the proxy is not the cause
	}{
		"the proxy wants a login":  {valid, &url.Error{Err: &netproxy.RefusedError{Status: 407}}, "user and password"},
		"the proxy forbids a host": {valid, &netproxy.RefusedError{Status: 403}, "allow it to connect"},
		"the proxy is down":        {valid, failed("proxyconnect"), "is running"},
		"the address is misread":   {invalid, failed("proxyconnect"), "percent-encode"},
		"the address is ignored":   {invalid, failed("dial"), "percent-encode"},
		"the server is down":       {valid, failed("dial"), ""},
		"a connection breaks":      {invalid, failed("read"), ""},
	} {
		t.Setenv("HTTPS_PROXY", tt.variable)
		err := netproxy.Explain(tt.err)

		if tt.says == "" {
			if err != nil {
				t.Errorf("%s: error = %v, want nil", name, err)
			}
			continue
		}
		if err == nil || !strings.Contains(err.Error(), tt.says) {
			t.Errorf("%s: error = %v, want %q in it", name, err, tt.says)
		}
		if err != nil && strings.Contains(err.Error(), "canary") {
			t.Errorf("%s: error = %v, want it without the proxy's password", name, err)
		}
	}
}
