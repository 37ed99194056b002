package message_test

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/proxy/message"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

const (
	erp       = "/fscmService/ErpIntegrationService"
	publisher = "/xmlpserver/services/v2/ReportService"
	token     = `<o:UsernameToken u:Id="1"><o:Username>OLD</o:Username><o:Password><![CDATA[Stale<]]></o:Password></o:UsernameToken>`
	refused   = "refused"
)

func envelope(header, body string) string {
	return "\ufeff<?xml version='1.0'?>\r\n<!-- <s:Body> --><s:Envelope><s:Header>" + header + "</s:Header><s:Body>" + body + "</s:Body></s:Envelope>\n"
}

func security(content string) string {
	return envelope(`<o:Security s:mustUnderstand="1">`+content+`</o:Security>`, "")
}

func call(name, parameters string) string { return envelope("", "<"+name+">"+parameters+"</"+name+">") }

// soapCases have an empty want if the body stays the same.
var soapCases = []struct{ path, media, in, want string }{
	{erp, "text/xml", security(token + "\n" + token), envelope("", "")},
	{erp, `application/soap+xml;action="a`, security("<Timestamp/>" + token), security("<Timestamp/>")},
	{erp, "", envelope("<Security>"+token+"</Security><A/><Security><Assertion/></Security>", ""), envelope("<A/>", "")},
	{erp, "text/xml", strings.Replace(security(token), "Stale<]]>", "]]>\xa7", 1), envelope("", "")},
	{
		erp, "text/xml; charset=Shift_JIS", "<Envelope><Header><A>\x93\xfa</A>" + token + "</Header><Body/></Envelope>",
		"<Envelope><Header><A>\x93\xfa</A></Header><Body/></Envelope>",
	},
	{erp, "text/xml", "<Envelope><Body/><Header>" + token + "</Header></Envelope>", "<Envelope><Body/><Header></Header></Envelope>"},
	{erp, "multipart/related; boundary=b", "--b\n\n" + security(token) + "\n--b--", "--b\n\n" + envelope("", "") + "\n--b--"},
	{erp, "text/xml", call("createUser", "<userID>a</userID><password>b</password>"+token), ""},
	{erp, "text/xml", "<Invoice><password>b", ""},
	{erp, "application/json", `{"password":"<b"}`, ""},
	{
		publisher, "text/xml", call("runReport", `<r><password>ftp</password></r><v:userID/><v:password i:nil="true" />`),
		call("runReport", "<r><password>ftp</password></r><v:userID>NEW</v:userID><v:password >a&amp;b</v:password>"),
	},
	{
		"//XMLPSERVER;a/x", "text/xml",
		call("createUser", "<userName>a</userName><password>b</password><adminUser/><adminPassword/>"),
		call("createUser", "<userName>a</userName><password>b</password><adminUser>NEW</adminUser><adminPassword>a&amp;b</adminPassword>"),
	},
	{
		"/analytics-ws/saw.dll", "text/xml", call("logon", "<name>a</name><password>Stale</password>"),
		call("logon", "<name>NEW</name><password>a&amp;b</password>"),
	},
	{"/xmlpserver/..;/other", "text/xml", envelope("", `<r xmlns="http://xmlns.oracle.com/oxp/service/v2"><password>Stale</password></r>`), refused},
	{publisher, "text/xml", call("login", "<in0>OLD</in0><in1>Stale</in1>"), refused},
	{publisher, "text/xml", call("runReport", `<password href="#1"/>`), refused},
	{erp, "text/xml", security("<UsernameToken><Password><xop:Include/></Password></UsernameToken>"), refused},
	{erp, "text/xml", security("<EncryptedData/>"), refused},
	{erp, "text/xml", security("<Stale>"), refused},
	{erp, "text/xml", "<!DOCTYPE a><Envelope/>", refused},
	{erp, "text/plain", "x" + security(token), refused},
	{erp, "text/xml; charset=unknown", "<Envelope/>", refused},
	{erp, "text/xml", envelope(strings.Repeat("<a>", 1000)+strings.Repeat("</a>", 1000), ""), refused},
	{erp, "multipart/related; boundary=b", "--b\r\nContent-Transfer-Encoding: base64\r\n\r\nAAAA\r\n--b--", refused},
	{erp, "multipart/related; boundary=b; start=x", "--b\r\n\r\n" + security(token) + "\r\n--b--", refused},
}

// edit replaces the logins in body, after inspecting its first n bytes.
func edit(path, media, body string, n int) (string, error) {
	soap, err := message.Inspect(message.NormalizePath(path), http.Header{"Content-Type": {media}}, []byte(body[:n]), n == len(body))
	if soap == nil {
		return body, err
	}
	edits := soap.Edits(message.Login{Username: "NEW", Password: secret.New("a&b")})
	out, err := io.ReadAll(message.Splice(strings.NewReader(body), edits))
	if len(out) != len(body)+message.Growth(edits) {
		panic("edits overlap")
	}
	return string(out), err
}

func TestInspect(t *testing.T) {
	t.Parallel()
	for _, c := range soapCases {
		got, err := edit(c.path, c.media, c.in, len(c.in))
		if err != nil && !strings.Contains(err.Error(), "Stale") {
			got = refused
		}
		if want := cmp.Or(c.want, c.in); got != want {
			t.Errorf("%.300q:\n got %.300q, %v\nwant %.300q", c.in, got, err, want)
		}
	}
}

func TestBufferMayEndAnywhere(t *testing.T) {
	t.Parallel()
	for path, body := range map[string]string{
		erp:       envelope(token, `<é a="é&amp;"><![CDATA[é]]></é>`),
		publisher: call("run", "<é/><userID>a</userID><password>Stale</password>"),
	} {
		for media, body := range map[string]string{"text/xml": body, "multipart/related; boundary=b": "--b\r\nA: b\r\n\r\n" + body + "\r\n--b--"} {
			want, _ := edit(path, media, body, len(body))
			for n := 20; n < len(body); n++ {
				if got, err := edit(path, media, body, n); !errors.Is(err, message.ErrNeedMoreData) && (got != want || strings.Contains(got, "Stale")) {
					t.Errorf("after %q: %q, %v", body[:n], got, err)
				}
			}
		}
	}
}

func TestLoginsAreNotPrinted(t *testing.T) {
	t.Parallel()
	soap, _ := message.Inspect(message.NormalizePath(publisher), nil, []byte(call("run", "<password>canary</password>")), true)
	if text := fmt.Sprintf("%+v %#[1]v %+v %#[2]v", *soap, soap.Edits(soap.Logins[0])); strings.Contains(text, "canary") {
		t.Error(text)
	}
}

// An edited message has no login left that a second pass would change.
func FuzzInspect(f *testing.F) {
	for _, c := range soapCases {
		f.Add(c.path, c.media, c.in)
	}

	f.Fuzz(func(t *testing.T, path, media, body string) {
		_, _ = edit(path, media, body, len(body)/2)
		once, err := edit(path, media, body, len(body))
		if err != nil {
			return
		}
		if twice, _ := edit(path, media, once, len(once)); twice != once {
			t.Errorf("%q becomes %q", once, twice)
		}
	})
}
