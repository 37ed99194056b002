package evidence_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf16"

	"vault-plugin-secrets-oracle-financials/internal/evidence"
)

const (
	ledgers  = "/fscmRestApi/resources/latest/ledgersLOV"
	json     = "application/json"
	adfError = "application/vnd.oracle.adf.error+json"
)

func TestJudgeREST(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		path              string
		status            int
		contentType, body string
		want              evidence.Verdict
	}{
		"no response":       {ledgers, 0, "", "", evidence.Unknown},
		"401":               {ledgers, 401, "", "", evidence.Refused},
		"collection":        {ledgers, 200, json, `{"count": 1, "links": [{"items": 1}], "items": [{`, evidence.Accepted},
		"single row":        {ledgers, 200, json, `{"lines": {"items": []}}`, evidence.Nothing},
		"another's items":   {ledgers, 200, json, `{"Items": []}`, evidence.Nothing},
		"maintenance page":  {ledgers, 200, "text/html", `{"items": []}`, evidence.Nothing},
		"version catalog":   {"/fscmRestApi/resources", 200, json, `{"items": []}`, evidence.Nothing},
		"one version":       {"/fscmRestApi/resources/latest/", 200, json, `{"items": []}`, evidence.Nothing},
		"description":       {ledgers + "/describe", 200, json, `{"items": []}`, evidence.Nothing},
		"Fusion's 403":      {ledgers, 403, adfError, `{"title": "Forbidden"}`, evidence.Accepted},
		"gateway's 403":     {ledgers, 403, "application/problem+json", `{"title": "Forbidden", "status": 403}`, evidence.Nothing},
		"firewall's 403":    {ledgers, 403, adfError, `{"title": "W4S-101", "status": "403"}`, evidence.Nothing},
		"403 as text":       {ledgers, 403, "text/plain", "W4S-402: Blocked by WAF4SaaS", evidence.Nothing},
		"error with a word": {ledgers, 500, json, `{"title": "FailedAuthentication"}`, evidence.Nothing},
		"redirect":          {ledgers, 302, "", "", evidence.Nothing},
		"outage":            {ledgers, 503, "text/html", "<html>", evidence.Nothing},
	} {
		x := evidence.Exchange{
			Request: httptest.NewRequest(http.MethodGet, tc.path, nil), Sent: true,
			Status: tc.status, ContentType: tc.contentType, Body: strings.NewReader(tc.body),
		}
		if got := evidence.Judge(x); got != tc.want {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
	}
}

func TestUnsentRequestProvesNothing(t *testing.T) {
	t.Parallel()
	if got := evidence.Judge(evidence.Exchange{Request: httptest.NewRequest(http.MethodGet, ledgers, nil)}); got != evidence.Nothing {
		t.Errorf("got %s", got)
	}
}

func TestSessionCookieProvesNoLogin(t *testing.T) {
	t.Parallel()
	request := httptest.NewRequest(http.MethodGet, ledgers, nil)
	request.Header.Set("Cookie", "JSESSIONID=1")
	x := evidence.Exchange{Request: request, Sent: true, Status: 200, ContentType: json, Body: strings.NewReader(`{"items": []}`)}
	if got := evidence.Judge(x); got != evidence.Nothing {
		t.Errorf("got %s", got)
	}
}

func envelope(body string) string {
	return `<?xml version="1.0" encoding="ISO-8859-1"?><s:Envelope xmlns:s="s"><s:Header><Fault/></s:Header><s:Body>` + body + `</s:Body></s:Envelope>`
}

func fault11(code, text string) string {
	return envelope(`<s:Fault><faultstring>` + text + `</faultstring><faultcode> ` + code + ` </faultcode></s:Fault>`)
}

func fault12(subcode, text string) string {
	return envelope(`<s:Fault><s:Code><s:Value>s:Sender</s:Value><s:Subcode><s:Value xmlns:w="w">` + subcode + `</s:Value></s:Subcode></s:Code>` +
		`<s:Reason><s:Text>` + text + `</s:Text></s:Reason></s:Fault>`)
}

func inUTF16(text string) string {
	var b strings.Builder
	for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
		b.Write([]byte{byte(unit), byte(unit >> 8)})
	}
	return b.String()
}

func TestJudgeSOAP(t *testing.T) {
	t.Parallel()
	const (
		xml, soap12 = "text/xml", "application/soap+xml; charset=utf-8"
		mtom        = `multipart/related; type="application/xop+xml"; boundary=b`
		words       = `ORA-00904: "LAST_UPDATE_LOGIN" in /Custom/Security/, FailedAuthentication, password denied`
	)

	nothing, refused, unknown := evidence.Nothing, evidence.Refused, evidence.Unknown
	refusal := fault11("w:FailedAuthentication", "Ung\xfcltig")
	for name, tc := range map[string]struct {
		status                 int
		contentType, body      string
		headerLogin, bodyLogin evidence.Verdict
	}{
		"result":              {200, xml, envelope(`<result>FailedAuthentication</result>`), nothing, nothing},
		"SOAP 1.1 refusal":    {500, xml, refusal, refused, refused},
		"refined code":        {500, xml, fault11("s:Client.FailedAuthentication", ""), refused, refused},
		"SOAP 1.2 refusal":    {400, soap12, fault12("w:FailedAuthentication", ""), refused, refused},
		"refusal with 200":    {200, xml, refusal, refused, refused},
		"refusal with 403":    {403, xml, refusal, refused, refused},
		"refusal of no type":  {500, "", refusal, refused, refused},
		"refusal in UTF-16":   {500, xml, inUTF16(refusal), refused, refused},
		"refusal in MTOM":     {500, mtom, "--b\r\nContent-ID: <a@b>\r\nContent-Type: application/xop+xml\r\n\r\n" + refusal + "\r\n--b--", refused, refused},
		"other security code": {500, xml, fault11("w:InvalidSecurity", ""), unknown, unknown},
		"long header":         {500, xml, strings.Replace(refusal, "<Fault/>", strings.Repeat(" ", 70_000), 1), unknown, unknown},
		"words in SOAP 1.1":   {500, xml, fault11("s:Server", words), nothing, unknown},
		"words in SOAP 1.2":   {400, soap12, fault12("Invoice", words), nothing, unknown},
		"code in the detail":  {500, xml, envelope(`<s:Fault><detail><faultcode>FailedAuthentication</faultcode></detail></s:Fault>`), nothing, unknown},
		"fault with 200":      {200, xml, fault11("s:Server", ""), nothing, unknown},
		"error page":          {500, "text/html", "<html>", nothing, unknown},
		"outage":              {503, "text/html", "<html>", nothing, nothing},
		"valid login": {
			200, xml, envelope(`<validateLoginResponse><validateLoginReturn>true</validateLoginReturn></validateLoginResponse>`),
			nothing, nothing,
		},
		"invalid login": {
			200, xml, envelope(`<validateLoginResponse><validateLoginReturn>false</validateLoginReturn></validateLoginResponse>`),
			nothing, unknown,
		},
	} {
		for bodyLogin, want := range map[bool]evidence.Verdict{false: tc.headerLogin, true: tc.bodyLogin} {
			x := evidence.Exchange{
				Request: httptest.NewRequest(http.MethodPost, "/service", nil), Sent: true, BodyLogin: bodyLogin,
				Status: tc.status, ContentType: tc.contentType, Body: iotest.OneByteReader(strings.NewReader(tc.body)),
			}
			if got := evidence.Judge(x); got != want {
				t.Errorf("%s, login in the body %t: got %s, want %s", name, bodyLogin, got, want)
			}
		}
	}
}

func TestTruncatedFaultIsUnknownOrRefused(t *testing.T) {
	t.Parallel()
	text := fault12("w:FailedAuthentication", "")
	for n := range strings.Index(text, "</s:Subcode>") {
		x := evidence.Exchange{
			Request: httptest.NewRequest(http.MethodPost, "/service", nil), Sent: true, Status: 400, ContentType: "application/soap+xml",
			Body: io.MultiReader(strings.NewReader(text[:n]), iotest.ErrReader(io.ErrUnexpectedEOF)),
		}
		if got := evidence.Judge(x); got != evidence.Unknown && got != evidence.Refused {
			t.Errorf("after %d bytes: got %s", n, got)
		}
	}
}

func FuzzJudge(f *testing.F) {
	f.Add(500, "text/xml", fault11("w:FailedAuthentication", ""))
	f.Add(400, "multipart/related; boundary=b", "--b\r\nContent-Type: text/xml\r\n\r\n"+fault12("a", "")+"</a></b>")
	f.Add(403, adfError, `{"title": "Forbidden"}`)
	f.Fuzz(func(t *testing.T, status int, contentType, body string) {
		x := evidence.Exchange{
			Request: httptest.NewRequest(http.MethodPost, ledgers, nil), Sent: true, Status: status, ContentType: contentType, Body: strings.NewReader(body),
		}
		if got := evidence.Judge(x); got == evidence.Accepted && status != 403 && status/100 != 2 {
			t.Errorf("status %d proves a login", status)
		}
	})
}
