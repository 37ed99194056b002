package message

import (
	"fmt"
	"strings"
)

// Fault returns a SOAP fault in the SOAP version of requestType, the request's Content-Type. If bySender is true, the fault code
// blames the client rather than the server.
func Fault(requestType, reason string, bySender bool) (contentType, body string) {
	code11 := "Server"
	code12 := "Receiver"
	if bySender {
		code11 = "Client"
		code12 = "Sender"
	}

	const envelope = `<s:Envelope xmlns:s="%s"><s:Body><s:Fault>%s</s:Fault></s:Body></s:Envelope>` + "\n"
	if strings.Contains(strings.ToLower(requestType), "application/soap+xml") {
		return "application/soap+xml; charset=utf-8", fmt.Sprintf(envelope, "http://www.w3.org/2003/05/soap-envelope",
			`<s:Code><s:Value>s:`+code12+`</s:Value></s:Code><s:Reason><s:Text xml:lang="en">`+escapeXML(reason)+`</s:Text></s:Reason>`)
	}
	return "text/xml; charset=utf-8", fmt.Sprintf(envelope, "http://schemas.xmlsoap.org/soap/envelope/",
		`<faultcode>s:`+code11+`</faultcode><faultstring>`+escapeXML(reason)+`</faultstring>`)
}
