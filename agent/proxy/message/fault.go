package message

import (
	"bytes"
	"fmt"
	"net/http"
	"regexp"
	"strings"
)

// Fault returns a SOAP fault in the SOAP version of requestType, the request's Content-Type. If bySender is true, the fault code
// blames the client rather than the server.
func Fault(requestType, reason string, bySender bool) (contentType, body string) {
	code11, code12 := "Server", "Receiver"
	if bySender {
		code11, code12 = "Client", "Sender"
	}
	const envelope = `<s:Envelope xmlns:s="%s"><s:Body><s:Fault>%s</s:Fault></s:Body></s:Envelope>` + "\n"
	if strings.Contains(strings.ToLower(requestType), "application/soap+xml") {
		return "application/soap+xml; charset=utf-8", fmt.Sprintf(envelope, "http://www.w3.org/2003/05/soap-envelope",
			`<s:Code><s:Value>s:`+code12+`</s:Value></s:Code><s:Reason><s:Text xml:lang="en">`+escape(reason)+`</s:Text></s:Reason>`)
	}
	return "text/xml; charset=utf-8", fmt.Sprintf(envelope, "http://schemas.xmlsoap.org/soap/envelope/",
		`<faultcode>s:`+code11+`</faultcode><faultstring>`+escape(reason)+`</faultstring>`)
}

var (
	loginWords   = regexp.MustCompile(`(?i)password|authenticat|log ?[io]n|denied|credential|locked|security`)
	faultReason  = regexp.MustCompile(`faultstring|Reason>`)
	invalidLogin = regexp.MustCompile(`validateLoginReturn[^>]*>\s*false`)
)

// MayRefuseLogin reports whether a SOAP response may mean that Oracle refused the login. The beginning of the response is enough. If the
// login was in the SOAP body, many wordings match, because Oracle does not document that fault.
func (s *SOAP) MayRefuseLogin(status int, response []byte) bool {
	if status != http.StatusInternalServerError {
		return s.BodyLogin && invalidLogin.Match(response)
	}
	return bytes.Contains(response, []byte("FailedAuthentication")) || s.BodyLogin && (loginWords.Match(response) || !faultReason.Match(response))
}
