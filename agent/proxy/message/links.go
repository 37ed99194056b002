package message

import (
	"bytes"
	"encoding/xml"
	"html"
	"net/http"
	"regexp"
	"slices"
	"strings"
)

// LinkRewriter rewrites URLs that point at the pod so that they point at the proxy.
type LinkRewriter struct {
	PodHost  string // host, with the port unless that is 443
	ProxyURL string // scheme, host and port
}

// matchPodURL returns the length of the pod's base URL at the start of text, and the URL to replace it with. The length is 0 if text
// starts with anything else. The slashes may be escaped as in JSON.
func (l LinkRewriter) matchPodURL(text string) (int, string) {
	for _, slashes := range []string{"//", `\/\/`} {
		prefix := "https:" + slashes + l.PodHost
		if len(text) < len(prefix) || !strings.EqualFold(text[:len(prefix)], prefix) {
			continue
		}
		if rest := strings.TrimPrefix(text[len(prefix):], ":443"); rest == "" || strings.IndexByte(`/\?#"'<>`, rest[0]) >= 0 {
			return len(text) - len(rest), strings.Replace(l.ProxyURL, "//", slashes, 1)
		}
	}
	return 0, ""
}

// lookahead returns how many bytes of text matchPodURL needs to recognize the pod's URL.
func (l LinkRewriter) lookahead() int { return len(`https:\/\/`) + len(l.PodHost) + len(":443/") }

func (l LinkRewriter) replace(address string) string {
	n, replacement := l.matchPodURL(address)
	return replacement + address[n:]
}

var linkTarget = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|<[^>]*>`) // matches <URL> in a Link header, and quoted strings to skip

// RewriteHeader replaces the pod's URL with the proxy's in the Location, Content-Location and Link headers.
func (l LinkRewriter) RewriteHeader(header http.Header) {
	for _, name := range []string{"Location", "Content-Location"} {
		for i, value := range header[name] {
			header[name][i] = l.replace(value)
		}
	}

	for i, value := range header["Link"] {
		header["Link"][i] = linkTarget.ReplaceAllStringFunc(value, func(text string) string {
			if text[0] != '<' {
				return text
			}
			return "<" + l.replace(text[1:])
		})
	}
}

// A LinkFormat says how links are found in a response body.
type LinkFormat int

// The formats of a response body.
const (
	Opaque LinkFormat = iota // a file or business data, which is never changed
	JSON                     // a REST resource or description
	XML                      // a WSDL, a schema or an Atom feed
)

// LinkFormatOf returns the format of the response body. The query is the request's raw query string.
func (p NormalizedPath) LinkFormatOf(query string, response *http.Response) LinkFormat {
	media := MediaType(response.Header.Get("Content-Type"))
	switch {
	case p.transfersFiles(), response.StatusCode == http.StatusPartialContent:
		return Opaque
	case p.IsDescription(query) && response.Request.Method == http.MethodGet:
		return XML
	case response.Header.Get("Content-Disposition") != "":
		return Opaque
	case media == "application/atom+xml", media == "application/wsdl+xml":
		return XML
	case strings.HasSuffix(media, "json"):
		return JSON
	}

	return Opaque
}

// XMLEdits returns edits that point URLs at the proxy: the endpoints and imports of a service description, or the links of a feed. It
// does not edit namespaces, actions, documentation or anything after a syntax error.
func (l LinkRewriter) XMLEdits(raw []byte, contentType string) []Edit {
	d, err := newDocument(raw, parameter(contentType, "charset"))
	var edits []Edit
	for err == nil {
		var token xml.Token
		var from int
		token, from, err = d.next()
		start, ok := token.(xml.StartElement)
		if !ok {
			continue
		}

		isRoot := d.depth == 1
		if isRoot && !slices.Contains([]string{"definitions", "description", "schema", "feed"}, start.Name.Local) {
			break
		}

		for _, at := range d.linkOffsets(start, from) {
			head := d.text[at:min(len(d.text), at+l.lookahead())]
			if n, replacement := l.matchPodURL(string(head)); n > 0 {
				edits = append(edits, Edit{at, at + n, encode(d.charset, html.EscapeString(replacement))})
			}
		}
	}

	// The offsets are those of the decoded text, but the edits are applied to the raw bytes.
	var offsets []*int
	for i := range edits {
		offsets = append(offsets, &edits[i].From, &edits[i].To)
	}
	d.convertToRawOffsets(offsets)
	return edits
}

// linkOffsets returns the offsets in d.text at which URLs begin in an element. The element's start tag must be the last token read, and
// from is the offset of that tag.
func (d *xmlDocument) linkOffsets(start xml.StartElement, from int) (offsets []int) {
	tag := d.text[from:d.offset()]
	for _, match := range attribute.FindAllSubmatchIndex(tag, -1) {
		name := string(tag[match[2]:match[3]])
		isFeedLink := name == "href" && start.Name.Local == "link"
		if name == "location" || name == "schemaLocation" || name == "address" || isFeedLink {
			offsets = append(offsets, from+match[4]+len(`"`))
		}
	}

	// WS-Addressing has the URL as the element's text.
	if start.Name.Local == "Address" && strings.Contains(start.Name.Space, "addressing") {
		content := bytes.TrimLeft(d.text[d.offset():], " \t\r\n")
		offsets = append(offsets, len(d.text)-len(content))
	}
	return offsets
}
