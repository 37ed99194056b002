package proxy_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

func TestConnectorLogin(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{Login: config.LoginConnector}, func(t *testing.T, f *fixture) {
		for secret, status := range map[string]int{f.connector: 200, "Stale": 401, "": 401} {
			for _, request := range []string{
				get(rest, basic("api_gl", secret)),
				post(erp, envelope(security(secret), "")), post(publisher, report("", "API_GL", secret)),
			} {
				f.want(status, request)
				if got := f.take(); (len(got) == 1) != (status == 200) || strings.Contains(fmt.Sprint(got), f.connector) {
					t.Errorf("%q: the pod got %+v", request, got)
				}
			}
		}

		f.want(401, get(rest, basic("OTHER", f.connector)))
		f.want(401, get(rest, basic("API_GL", password(1))))
		if a := f.within(0, 401, get(rest)); a.Header.Get("WWW-Authenticate") == "" {
			t.Error("no challenge")
		}
	})
}

func TestWSDLWithoutLoginGetsNoCredential(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{Login: config.LoginConnector}, func(t *testing.T, f *fixture) {
		f.want(401, get(erp+"?WSDL")) // this pod protects it
		f.set(func() { f.noHeaderAuth = true })
		f.want(200, get(erp+"?WSDL"))
		f.want(401, get(rest+"invoices?WSDL"))
		f.want(401, post(erp+"?WSDL", envelope("", "")))
		if got := f.take(); len(got) != 1 || got[0].Header.Get("Authorization") != "" {
			t.Errorf("the pod got %+v", got)
		}
	})
}

func TestConnectorLoginIsReadAgain(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{Login: config.LoginConnector}, func(t *testing.T, f *fixture) {
		f.want(200, get(rest, basic("API_GL", f.connector)))
		time.Sleep(time.Millisecond)
		f.set(func() { f.connector = "second" })
		f.within(time.Second, 200, get(rest, basic("API_GL", "second")))
		f.set(func() { f.connector = "third" })
		time.Sleep(11 * time.Second)
		parallel(100, func(i int) {
			time.Sleep(time.Duration(i+1) * time.Millisecond)
			f.want(401, get(rest, basic("API_GL", "second")))
		})()

		if reads := f.reads["m/connector/gl"]; reads != 4 {
			t.Errorf("%d reads, want at most one a second", reads)
		}
	})
}

func TestValidateLoginNeedsTheConnectorsLogin(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{Login: config.LoginConnector}, func(t *testing.T, f *fixture) {
		valid := basic("API_GL", f.connector)
		f.want(401, publisherCall("validateLogin", "API_GL", "Stale"))
		f.want(403, publisherCall("validateLogin", "API_GL", "Stale", valid))
		f.want(403, publisherCall("validateLogin", "OTHER", f.connector, valid))
		f.want(403, publisherCall("validateLogin", "", "", valid))
		if got := f.take(); len(got) != 0 {
			t.Errorf("the pod got %+v", got)
		}
		f.want(200, publisherCall("validateLogin", "API_GL", f.connector))
	})
}

func TestValidateLoginNeedsAnOwnUserName(t *testing.T) {
	t.Parallel()
	for standby, status := range map[string]int{"": 403, "API_GL_2": 200} {
		run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
			f.standby = standby
			f.want(403, publisherCall("validateLogin", "OTHER", "Stale"))
			f.want(403, publisherCall("validateLogin", "", ""))
			if got := f.take(); len(got) != 0 {
				t.Errorf("the pod got %+v", got)
			}

			f.want(200, publisherCall("validateLogin", "api_gl", "Stale"))
			f.want(status, publisherCall("validateLogin", "API_GL_2", "Stale"))
			f.want(200, publisherCall("login", "OTHER", "Stale"))
		})
	}
}

func TestConnectorPasswordStaysOutOfHeadersAndQueries(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{Login: config.LoginConnector}, func(t *testing.T, f *fixture) {
		f.want(400, get(rest+"?pw="+f.connector, basic("API_GL", f.connector)))
		login := basic("API_GL", f.connector)
		encoded := strings.TrimPrefix(login, "Authorization: Basic ")
		f.want(200, get(rest, login, "Password: "+f.connector, "X-Auth: Basic "+encoded))

		f.set(func() { f.noHeaderAuth = true })
		f.want(200, get(erp+"?WSDL", "Password: "+f.connector))
		if got := fmt.Sprint(f.take()); strings.Contains(got, f.connector) || strings.Contains(got, encoded) {
			t.Errorf("the pod got %s", got)
		}
	})
}
