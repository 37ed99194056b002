package proxy_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

const (
	encodedForm   = "Content-Type: application/x-www-form-urlencoded"
	multipartForm = "Content-Type: multipart/form-data; boundary=b"
	contentServer = "/cs/idcplg"
)

// formParts returns a multipart form with the given names and values.
func formParts(fields ...string) (form string) {
	for i := 0; i < len(fields); i += 2 {
		form += fmt.Sprintf("--b\r\nContent-Disposition: form-data; name=%q\r\n\r\n%s\r\n", fields[i], fields[i+1])
	}
	return form + "--b--\r\n"
}

func TestLoginFormsAreRefused(t *testing.T) {
	t.Parallel()
	const gzip = "Content-Encoding: gzip"
	requests := []string{
		get("/cs/login/j_security_check?j_username=a&J%5fPassword=Stale"),
		get("/oam/server/auth_cred_submit?password=Stale"),
		get("/xmlpserver/services/v2/SecurityService?method=login&userID=a&password=Stale"),
		get("/xmlpserver/report.xdo?_xuser=a&_xpass=Stale"),
		get("/analytics/saw.dll?Go", "Cookie: a=1; NQPassword=Stale"),
		post("/analytics/saw.dll?Go", "NQUser=a&%4EQpassword=Stale"),
		post("/analytics/saw.dll", gzipped("a="+strings.Repeat("a", 1<<20)+"&NQPassword=Stale"), encodedForm, gzip),
		post("/analytics/saw.dll", formParts("NQUser", "a", "NQPassword", "Stale"), multipartForm),
		post("/xmlpserver/servlet/xdo", gzipped(formParts("passwd", "Stale")), multipartForm, gzip),
		post("/cs/login/j_security_check;a/../../idcplg", "j_password=Stale", encodedForm),
		post("/other/page", "j_password=Stale", encodedForm),
	}

	for _, path := range []string{
		"/cs/login/j_security_check", "/j_security_check", "/fscmRestApi/j_security_check", "/cs/x/../login/./J_Security%5Fcheck;jsessionid=1",
		"//cs/a/j_security_check/", "/xmlpserver/login.jsp;jsessionid=1", "/bi-security-login/login", "/oam/server/auth_cred_submit",
		"/sso/v1/user/login", "/sso/v1/sdk/authenticate", "/ui/v1/signin", "/oauth2/v1/token", "/admin/v1/PasswordAuthenticator",
	} {
		requests = append(requests, post(path, `{"any":"Stale"}`))
	}

	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		for _, request := range requests {
			f.want(400, request)
		}
		f.want(413, post("/analytics/saw.dll", gzipped("a="+noise(1<<20)+"&NQPassword=Stale"), encodedForm, gzip))
		if got := f.take(); len(got) != 0 {
			t.Errorf("the pod got %.300v", got)
		}
	})
}

func TestLongFormEndsBeforeItsPassword(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		f.want(400, post("/analytics/saw.dll", "a="+noise(9<<20)+"&NQPassword=Stale&b="+noise(1<<20), encodedForm))
		f.want(400, post("/xmlpserver/servlet/xdo", formParts("file", noise(1<<20), "passwd", "Stale"), multipartForm))
		synctest.Wait()
		if seen := strings.Join(f.cutOff, ""); seen == "" || strings.Contains(seen, "Stale") {
			t.Errorf("the pod got the password, or nothing: %d bytes", len(seen))
		}
	})
}

func TestFilesAndBusinessFieldsPassUnchanged(t *testing.T) {
	t.Parallel()
	file := envelope(security("a file"), "") + "\r\n" + `<input; name="j_password">` + "\r\n\r\na&j_password=b"
	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		for _, c := range []struct{ target, body, header string }{
			{contentServer, formParts("primaryFile", file, "password", "business"), multipartForm},
			{contentServer, formParts("primaryFile", noise(9<<20)+file), multipartForm},
			{contentServer, gzipped(formParts("primaryFile", noise(1<<20))), multipartForm + "\r\nContent-Encoding: gzip"},
			{contentServer, file, "Content-Type: application/octet-stream"},
			{contentServer, "@Properties LocalData\n" + file, "Content-Type: application/hda"},
			{contentServer + "?password=a", "IdcService=ADD_USER&dPassword=a&password=b", encodedForm},
			{contentServer + "/webdav/login.jsp", file, "Content-Type: text/xml"},
			{"/cs/groups/j_security_check.txt", file, encodedForm},
			{"/xmlpserver/report.xdo?password=a", "password=a&note=passwd=b", encodedForm},
			{"/xmlpserver/services/rest/v1/reports", formParts("ReportData", file), multipartForm},
			{rest + "users?q=a=1;passwd=2", "password=a&passwd=b", encodedForm},
		} {
			f.want(200, post(c.target, c.body, c.header))
			if got := f.take(); len(got) != 1 || got[0].Target != c.target || got[0].Body != c.body {
				t.Errorf("%s, %s: the pod got %.200v", c.target, c.header, got)
			}
		}

		f.want(200, get("/cs/login/login.htm"))
	})
}

func TestUsernameTokenForTheContentServerIsRemoved(t *testing.T) {
	t.Parallel()
	mtom := func(root string) string {
		return "--b\r\n\r\n" + root + "\r\n--b\r\n\r\n" + security("a file") + "\r\n--b--"
	}
	run(t, config.Proxy{Login: config.LoginConnector}, func(t *testing.T, f *fixture) {
		sent, want := envelope(security(f.connector), "<a/>"), envelope("", "<a/>")
		for _, c := range []struct{ target, header, sent, want string }{
			{contentServer, "Content-Type: text/xml", sent, want},
			{"/cs/./idcplg;jsessionid=1?IsSoap=1", encodedForm, sent, want},
			{contentServer, "Content-Type: multipart/related; boundary=b", mtom(sent), mtom(want)},
			{"/cs/other", "SOAPAction: a", sent, want},
			{"/idcws/GenericSoapPort", "Content-Type: text/xml", sent, want},
		} {
			f.want(200, post(c.target, c.sent, c.header))
			if got := f.take(); len(got) != 1 || got[0].Body != c.want {
				t.Errorf("%s, %s: the pod got %v", c.target, c.header, got)
			}
		}
	})
}

func TestLoginHeadersAreRemoved(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		f.want(200, get(rest, "Proxy-Authorization: Stale", "X-Forwarded-Authorization: Stale", "X-WSSE: Stale", "NQPassword: Stale"))
		if got := fmt.Sprint(f.take()); strings.Contains(got, "Stale") {
			t.Errorf("the pod got %s", got)
		}
	})
}
