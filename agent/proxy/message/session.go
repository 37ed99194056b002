package message

import (
	"encoding/xml"
	"net/http"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// A PodComponent is a part of the pod that has its own sessions. It is empty for paths that need a login with every request.
type PodComponent string

// The pod components that have sessions.
const (
	Publisher     PodComponent = "BI Publisher"
	Analytics     PodComponent = "Analytics"
	ContentServer PodComponent = "content server"
)

// PodComponent returns the part of the pod whose sessions are valid for the path, or "" if there is none.
func (p NormalizedPath) PodComponent() PodComponent {
	switch {
	case p.isREST(), p.hasSuffix("wssservice"):
		return ""
	case p.isPublisher():
		return Publisher
	case p.isAnalytics():
		return Analytics
	case p.hasPrefix("/cs/"), p.hasPrefix("/idcws/"), p.hasPrefix("/idcnativews/"):
		return ContentServer
	}

	return ""
}

// SessionCookies returns the values of the cookies that identify a session. Other cookies, such as a load balancer's, may be the same
// for everybody.
func SessionCookies(cookies []*http.Cookie) (ids []secret.Value) {
	const shortestID = 8 // servers delete a cookie with values such as "" or "deleted"
	for _, c := range cookies {
		name := strings.ToLower(c.Name)
		if len(c.Value) >= shortestID && (strings.HasSuffix(name, "sessionid") || name == "ora_bips_nqid") {
			ids = append(ids, secret.New(c.Value))
		}
	}
	return ids
}

// OpenedSession returns the session ID in the decompressed answer to a login operation, and reports whether there is one.
func OpenedSession(contentType string, answer []byte) (secret.Value, bool) {
	var id string
	d, err := rootDocument(contentType, answer)
	for err == nil && id == "" {
		token, from, nextErr := d.next()
		start, _ := token.(xml.StartElement)
		names := []string{"sessionid", "bipsessiontoken", "loginreturn", "impersonatereturn"}
		if err = nextErr; err == nil && slices.Contains(names, strings.ToLower(start.Name.Local)) {
			e := &xmlElement{startOffset: from}
			if err = d.children(e, nil); err == nil {
				id = strings.TrimSpace(d.value(e))
			}
		}
	}

	return secret.New(id), id != ""
}

// rootDocument returns the XML of a SOAP answer, which may be the root part of an MTOM message.
func rootDocument(contentType string, answer []byte) (*xmlDocument, error) {
	if !strings.HasPrefix(MediaType(contentType), "multipart/") {
		return newDocument(answer, parameter(contentType, "charset"))
	}
	root, err := rootPart(answer, contentType)
	if err != nil {
		return nil, err
	}
	return newDocument(answer[root.offset:][:root.size], root.charset)
}

func isSessionID(e *xmlElement) bool {
	return strings.EqualFold(e.Name.Local, "sessionID") || strings.EqualFold(e.Name.Local, "bipSessionToken")
}

// addSession records the text of e as a session ID. The element must have been read to its end. Empty text is ignored, because programs
// that send the ID in a cookie leave the element empty.
func (in *soapInspector) addSession(e *xmlElement) {
	if id := strings.TrimSpace(in.doc.value(e)); id != "" {
		in.Sessions = append(in.Sessions, secret.New(id))
	}
}
