package fusion

import (
	"bytes"
	"crypto/rand"
	"encoding/xml"
	"fmt"
	"html"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"strings"

	"vault-plugin-secrets-oracle-financials/oraclesim/wire"
)

const envelopeFormat = xml.Header +
	`<env:Envelope xmlns:env="http://schemas.xmlsoap.org/soap/envelope/"><env:Header/><env:Body>%s</env:Body></env:Envelope>` + "\n"

// A message is a SOAP request in UTF-8, either plain XML or multipart (MTOM). It has been parsed up to the first element of the SOAP
// body, which names the operation.
type message struct {
	token     *usernameToken   // nil if the SOAP header has no UsernameToken
	operation xml.StartElement // the first element of the body; zero if it could not be read
	decoder   *xml.Decoder
	parts     *multipart.Reader // nil for a plain message
	files     map[string][]byte // MIME parts that findPart has skipped, by Content-ID
}

// A usernameToken holds the user name and plain-text password from a WS-Security header.
type usernameToken struct{ Username, Password string }

// readMessage parses a SOAP request up to the operation's start tag. After an error, it returns what it has parsed so far.
func readMessage(contentType string, body io.Reader) *message {
	m := &message{files: make(map[string][]byte)}
	if mediaType, params, _ := mime.ParseMediaType(contentType); mediaType == "multipart/related" {
		m.parts = multipart.NewReader(body, params["boundary"])
		root, err := m.findPart(strings.Trim(params["start"], "<>"))
		if err != nil {
			return m
		}
		body = root
	}

	m.decoder = xml.NewDecoder(body)
	for inBody := false; ; {
		next, err := m.decoder.Token()
		if err != nil {
			return m
		}

		switch element, ok := next.(xml.StartElement); {
		case ok && inBody:
			m.operation = element
			return m
		case element.Name.Local == "Body":
			inBody = true
		case element.Name.Local == "UsernameToken" && m.token == nil:
			if token := new(usernameToken); m.decoder.DecodeElement(token, &element) == nil {
				m.token = token
			}
		}
	}
}

// peekMessage is like readMessage, but replaces r.Body so that the body can be read again from the start. Reading r.Body invalidates
// the returned message.
func peekMessage(r *http.Request) *message {
	var seen bytes.Buffer
	body := r.Body
	r.Body = struct {
		io.Reader
		io.Closer
	}{io.MultiReader(&seen, body), body}
	return readMessage(r.Header.Get("Content-Type"), io.TeeReader(body, &seen))
}

// findPart returns the MIME part with the given Content-ID, or the next part if id is empty. It saves skipped parts in m.files,
// because an attachment may precede the SOAP envelope that refers to it.
func (m *message) findPart(id string) (io.Reader, error) {
	if file, ok := m.files[id]; ok {
		return bytes.NewReader(file), nil
	}
	if m.parts == nil {
		return nil, fmt.Errorf("find part %q: %w", id, http.ErrNotMultipart)
	}

	for {
		part, err := m.parts.NextPart()
		if err != nil {
			return nil, fmt.Errorf("find part %q: %w", id, err)
		}
		partID := strings.Trim(part.Header.Get("Content-ID"), "<>")
		if id == "" || id == partID {
			return part, nil
		}
		if m.files[partID], err = io.ReadAll(part); err != nil {
			return nil, fmt.Errorf("read part %q: %w", partID, err)
		}
	}
}

// writeEnvelope wraps body in a SOAP 1.1 envelope and writes it as the response.
func writeEnvelope(w http.ResponseWriter, status int, body string) {
	wire.WriteBody(w, status, typeXML, fmt.Sprintf(envelopeFormat, body))
}

// writeFault writes a SOAP fault with status 500 (SOAP 1.1, section 6.2). The code must start with "env:" or "wsse:".
func writeFault(w http.ResponseWriter, code, text string) {
	writeEnvelope(w, http.StatusInternalServerError,
		`<env:Fault xmlns:wsse="http://docs.oasis-open.org/wss/2004/01/oasis-200401-wss-wssecurity-secext-1.0.xsd">`+
			`<faultcode>`+code+`</faultcode><faultstring>`+html.EscapeString(text)+`</faultstring><faultactor/></env:Fault>`)
}

// includeFile is the XML element that refers to the file that writeMTOM attaches.
const includeFile = `<xop:Include xmlns:xop="http://www.w3.org/2004/08/xop/include" href="cid:file@oraclesim"/>`

// writeMTOM writes an MTOM response with one file. The body must contain includeFile.
func writeMTOM(w http.ResponseWriter, body string, file []byte) {
	const partFormat = "--%s\r\nContent-Type: %s\r\nContent-Transfer-Encoding: binary\r\nContent-ID: <%s@oraclesim>\r\n\r\n%s\r\n"
	boundary := rand.Text()
	w.Header().Set("Content-Type",
		`multipart/related; type="application/xop+xml"; start="<root@oraclesim>"; start-info="text/xml"; boundary="`+boundary+`"`)
	fmt.Fprintf(w, partFormat, boundary, `application/xop+xml; charset=UTF-8; type="text/xml"`, "root", fmt.Sprintf(envelopeFormat, body))
	fmt.Fprintf(w, partFormat, boundary, "application/octet-stream", "file", file)
	fmt.Fprintf(w, "--%s--\r\n", boundary)
}
