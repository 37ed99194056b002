package evidence

import (
	"bufio"
	"encoding/xml"
	"io"
	"mime"
	"mime/multipart"
	"slices"
	"strings"
)

// refusalCode is the fault code of WS-Security for a refused login.
const refusalCode = "FailedAuthentication"

// securityCodes are the other fault codes of WS-Security (SOAP Message Security 1.1, section 12) that may follow a look at the login.
var securityCodes = []string{"InvalidSecurity", "InvalidSecurityToken", "FailedCheck", "SecurityTokenUnavailable"}

// A soapAnswer is the beginning of a SOAP response.
type soapAnswer struct {
	element string   // local name of the first element in the body, or "" if none could be read
	value   string   // for validateLogin, the result
	codes   []string // for a fault, the names in its code and subcodes
	cutOff  bool     // the body broke off, could not be decompressed or passed soapLimit before all of this was read
}

// judgeSOAP returns what a SOAP response shows about the login. A result proves nothing, because a session may have earned it.
func judgeSOAP(answer soapAnswer, bodyLogin, faultStatus bool) Verdict {
	failed := faultStatus || answer.element == "Fault"
	switch {
	case slices.Contains(answer.codes, refusalCode):
		return Refused
	case slices.ContainsFunc(answer.codes, func(code string) bool { return slices.Contains(securityCodes, code) }),
		failed && (bodyLogin || answer.cutOff),
		bodyLogin && (answer.cutOff || (testsLogin(answer.element) && answer.value != "true")):
		return Unknown
	}
	return Nothing
}

// testsLogin reports whether an element is the response of BI Publisher's validateLogin, which has no fault for a wrong password.
func testsLogin(element string) bool { return strings.HasPrefix(element, "validateLogin") }

// readSOAP reads a SOAP 1.1 or 1.2 response as far as a verdict needs it.
func readSOAP(contentType string, body io.Reader) soapAnswer {
	// The decoder is lenient and accepts any declared charset, because a verdict needs only a few ASCII names.
	limited := &io.LimitedReader{R: body, N: soapLimit}
	source := &errorRecorder{Reader: limited}
	decoder := xml.NewDecoder(asciiReader{bufio.NewReader(envelopeOf(contentType, source))})
	decoder.Strict = false
	decoder.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil }

	var (
		answer soapAnswer
		open   []string // the elements that have begun and not ended
	)
	for {
		token, err := decoder.RawToken()
		if err != nil {
			answer.cutOff = source.failed || limited.N == 0
			return answer
		}

		switch token := token.(type) {
		case xml.StartElement:
			open = append(open, token.Name.Local)
			if open[0] != "Envelope" {
				return answer
			}
			if len(open) == 3 && open[1] == "Body" {
				answer.element = open[2]
				if answer.element != "Fault" && !testsLogin(answer.element) {
					return answer // the name of any other element is all that matters
				}
			}
		case xml.CharData:
			text := strings.TrimSpace(string(token))
			if testsLogin(answer.element) {
				answer.value += text
			} else if answer.element == "Fault" && isCode(open[3:]) {
				// A code is a qualified name, which SOAP 1.1 refines with dots: s:Client.FailedAuthentication.
				answer.codes = append(answer.codes, strings.Split(text[strings.LastIndexByte(text, ':')+1:], ".")...)
			}
		case xml.EndElement:
			endsElement := len(open) == 3 // Envelope, Body and answer.element
			endsFaultCode := len(open) == 4 && (open[3] == "faultcode" || open[3] == "Code")
			if answer.element != "" && (endsElement || endsFaultCode) {
				return answer
			}
			open = open[:max(0, len(open)-1)]
		}
	}
}

// isCode reports whether a path of elements below Fault leads to a code or subcode.
func isCode(path []string) bool {
	return (len(path) == 1 && path[0] == "faultcode") || (len(path) > 1 && path[0] == "Code" && path[len(path)-1] == "Value")
}

// envelopeOf returns the first XML part of a message with attachments, or else body.
func envelopeOf(contentType string, body io.Reader) io.Reader {
	_, parameters, _ := mime.ParseMediaType(contentType)
	if parameters["boundary"] == "" {
		return body
	}

	for parts := multipart.NewReader(body, parameters["boundary"]); ; {
		part, err := parts.NextRawPart()
		if err != nil {
			return strings.NewReader("")
		}
		if strings.HasSuffix(mediaType(part.Header.Get("Content-Type")), "xml") {
			return part
		}
	}
}

// An asciiReader omits zero bytes and bytes above 127. Markup and fault codes are ASCII, so they can then be read in UTF-16 or Latin-1 too.
type asciiReader struct{ source *bufio.Reader }

// ReadByte implements io.ByteReader, which keeps xml.Decoder from reading ahead.
func (a asciiReader) ReadByte() (byte, error) {
	for {
		if b, err := a.source.ReadByte(); err != nil || (b > 0 && b < 0x80) {
			return b, err
		}
	}
}

// Read implements io.Reader.
func (a asciiReader) Read(p []byte) (n int, err error) {
	if p[0], err = a.ReadByte(); err != nil {
		return 0, err
	}
	return 1, nil
}

// An errorRecorder notes whether its reader ended with an error.
type errorRecorder struct {
	io.Reader
	failed bool
}

func (e *errorRecorder) Read(p []byte) (int, error) {
	n, err := e.Reader.Read(p)
	e.failed = e.failed || (err != nil && err != io.EOF)
	return n, err
}
