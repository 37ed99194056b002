package message

import (
	"bytes"
	"io"
)

// RewriteJSONStream returns a reader that streams r and points its REST links at the proxy. Anything that is not JSON is copied unchanged.
func (l LinkRewriter) RewriteJSONStream(service NormalizedPath, r io.Reader) io.Reader {
	f := &transformReader{src: r}
	f.transformPiece = l.newTokenizer(service, &f.out).write
	return f
}

// RewriteJSON returns the JSON text with its REST links pointed at the proxy. It copies the text only once, unlike RewriteJSONStream.
func (l LinkRewriter) RewriteJSON(service NormalizedPath, text []byte) []byte {
	out := bytes.NewBuffer(make([]byte, 0, len(text)+len(l.ProxyURL)))
	_ = l.newTokenizer(service, out).write(text, true) // writing to a buffer cannot fail
	return out.Bytes()
}

func (l LinkRewriter) newTokenizer(service NormalizedPath, out *bytes.Buffer) *jsonTokenizer {
	const usualDepth = 6 // the nesting depth of a link in a row of a REST collection
	return &jsonTokenizer{
		links:            l,
		out:              out,
		scim:             service.contains("/scim/"),
		isAPIDescription: service.contains("/describe") || service.contains("openapi"),
		stack:            make([]jsonContainer, 0, usualDepth),
		pending:          make([]byte, 0, l.lookahead()),
	}
}

// A jsonTokenizer copies a JSON stream, and tracks member names to find and rewrite links. Packages encoding/json and jsontext are
// unsuitable because they hold each token in memory, and Oracle returns whole files as one Base64 string.
type jsonTokenizer struct {
	links                  LinkRewriter
	out                    *bytes.Buffer
	scim, isAPIDescription bool

	stack       []jsonContainer
	excessDepth int // number of open objects and arrays beyond maxDepth
	state       jsonState
	escaped     bool   // the last byte was an escaping backslash
	pending     []byte // the beginning of the current name or link
}

type jsonContainer struct {
	object, wantsName bool
	currentMemberName string // name of the current member if it helps to identify a link, and otherwise empty
}

type jsonState int

const (
	betweenStrings jsonState = iota
	inName
	inLink
	inText
)

// write copies the next piece of the stream to t.out. It holds back the beginning of a link until flushPendingString can rewrite it.
func (t *jsonTokenizer) write(p []byte, last bool) error {
	handled := 0 // p[:handled] has been written or held back
	for i := 0; i < len(p); i++ {
		if t.state == betweenStrings {
			t.trackStructure(p[i])
			if t.state == inLink { // p[i] is its opening quote
				t.out.Write(p[handled : i+1])
				handled = i + 1
			}
			continue
		}

		// Skip to the string's closing quote, or to the end of this piece.
		from := i
		for ; i < len(p) && (t.escaped || p[i] != '"'); i++ {
			t.escaped = !t.escaped && p[i] == '\\'
		}
		closed := i < len(p)

		// Collect the beginning of a name or a link, which may span several pieces.
		if t.state != inText {
			n := min(i-from, t.links.lookahead()-len(t.pending))
			t.pending = append(t.pending, p[from:from+n]...)
			if t.state == inLink {
				handled = from + n
			}
		}

		if closed || len(t.pending) == t.links.lookahead() {
			t.flushPendingString()
		}
		if closed {
			t.state = betweenStrings
		}
	}

	if last {
		t.flushPendingString()
	}
	t.out.Write(p[handled:])
	return nil
}

// flushPendingString stops buffering the current string. It rewrites a buffered link, or records a buffered member name for isLink. The rest
// of the string will be copied unchanged.
func (t *jsonTokenizer) flushPendingString() {
	switch t.state {
	case inLink:
		t.out.WriteString(t.links.replace(string(t.pending)))
	case inName:
		top := &t.stack[len(t.stack)-1]
		top.currentMemberName = ""
		for _, name := range [...]string{"href", "links", "$links", "location", "meta", "url", "servers", "$ref"} {
			if string(t.pending) == name {
				top.currentMemberName = name
			}
		}
	case betweenStrings, inText:
	}

	t.state = inText
	t.pending = t.pending[:0]
}

// trackStructure follows the structure of the document through one byte outside strings. At an opening quote it sets t.state to the kind
// of the string. Containers beyond maxDepth are only counted.
func (t *jsonTokenizer) trackStructure(c byte) {
	depth := len(t.stack)
	tracked := depth > 0 && t.excessDepth == 0
	switch c {
	case '{', '[':
		if depth == maxDepth {
			t.excessDepth++
			return
		}
		t.stack = append(t.stack, jsonContainer{object: c == '{', wantsName: c == '{'})
	case '}', ']':
		if tracked {
			t.stack = t.stack[:depth-1]
		}
		t.excessDepth = max(0, t.excessDepth-1)
	case ',', ':':
		if tracked {
			t.stack[depth-1].wantsName = c == ',' && t.stack[depth-1].object
		}
	case '"':
		t.state = inText
		if tracked && t.stack[depth-1].wantsName {
			t.state = inName
		} else if tracked && t.isLink() {
			t.state = inLink
		}
	}
}

// isLink reports whether the current value is links[].href, SCIM's meta.location, or an address in an OpenAPI document.
func (t *jsonTokenizer) isLink() bool {
	name := func(up int) string {
		if up >= len(t.stack) {
			return ""
		}
		return t.stack[len(t.stack)-1-up].currentMemberName
	}

	switch name(0) {
	case "href":
		return name(2) == "links" || name(2) == "$links"
	case "location":
		return t.scim && name(1) == "meta"
	case "url":
		return t.isAPIDescription && name(2) == "servers"
	}
	return t.isAPIDescription && name(0) == "$ref"
}
