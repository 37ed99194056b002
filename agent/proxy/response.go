package proxy

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"

	"golang.org/x/net/http/httpguts"

	"vault-plugin-secrets-oracle-financials/agent/proxy/message"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

type readCloser struct {
	io.Reader
	io.Closer
}

// replaceLinks replaces the pod's URL in a response with the proxy's. Otherwise a program could follow a link and send its old
// password directly to the pod.
func (x *exchange) replaceLinks(response *http.Response) error {
	links := message.LinkRewriter{PodHost: strings.TrimSuffix(response.Request.URL.Host, ":443"), ProxyURL: x.publicURL()}
	links.RewriteHeader(response.Header)

	format := x.normalizedPath.LinkFormatOf(x.request.URL.RawQuery, response)
	coding, known := message.CodingOf(response.Header)
	hasBody := response.ContentLength != 0 && x.request.Method != http.MethodHead
	switch {
	case format == message.Opaque, !known, !hasBody:
		return nil
	case format == message.XML:
		return x.replaceXMLLinks(response, links, coding)
	}
	return x.replaceJSONLinks(response, links, coding)
}

// replaceXMLLinks points the URLs in a WSDL, a schema or an Atom feed at the proxy. The body must fit into largeBuffer.
func (x *exchange) replaceXMLLinks(response *http.Response, links message.LinkRewriter, coding message.Coding) error {
	size := largeBuffer
	if response.ContentLength >= 0 {
		size = int(min(response.ContentLength, largeBuffer))
	}

	// Oracle has already processed the request, so the response waits for memory as long as the program does.
	source := response.Body
	text, err := peek(response, shortBody)
	if err == nil && len(text) > shortBody {
		if err := x.responseMemory.grow(x.request.Context(), size, responseCeiling); err != nil {
			return err
		}
		defer x.abortIfUnread(response)
		text, err = peekInto(make([]byte, 0, size+bytes.MinRead+1), response, largeBuffer)
	}

	parsing := x.proxy.memory.parsingLock(len(text))
	if coding != "" {
		parsing = x.proxy.memory.parsingLock(largeBuffer)
	}
	parsing.Lock()
	defer parsing.Unlock()

	if err == nil && len(text) <= largeBuffer && coding != "" {
		text, err = decode(coding, text, largeBuffer)
	}
	if err != nil {
		return nil // the program gets the same damaged response as without the proxy
	}
	if len(text) > largeBuffer {
		return errDescriptionTooLarge
	}

	edits := links.XMLEdits(text, response.Header.Get("Content-Type"))
	if len(edits) == 0 {
		return nil
	}
	edited := bytes.NewBuffer(make([]byte, 0, len(text)+message.Growth(edits)+bytes.MinRead))
	_, _ = edited.ReadFrom(message.Splice(bytes.NewReader(text), edits)) // reading from memory cannot fail

	x.responseBuffered = true
	response.Body = source // drops the original text
	err = replaceBody(response, coding, edited.Bytes())
	x.responseMemory.shrink(int(response.ContentLength))
	return err
}

// abortIfUnread ends the response if the program stops reading it for stallLimit, because other requests may wait for its memory.
func (x *exchange) abortIfUnread(response *http.Response) {
	body := response.Body
	response.Body = readCloser{readerFunc(func(p []byte) (int, error) {
		n, err := body.Read(p)

		var deadline time.Time // none after the end of the body
		if n > 0 {
			deadline = clock.Monotonic().Add(stallLimit)
		}
		_ = x.body.upload.controller.SetWriteDeadline(deadline) // fails only if the connection is closed
		return n, err
	}), body}
}

// replaceJSONLinks edits a short JSON body in memory, and any other while it is streamed.
func (x *exchange) replaceJSONLinks(response *http.Response, links message.LinkRewriter, coding message.Coding) error {
	// Prefer to edit a short body in memory. It can then be sent with a Content-Length, and is not recompressed if it has no links.
	worthWaiting := response.ContentLength > 0 || coding != "" || noTransform(x.request.Header, response.Header)
	if response.ContentLength <= normalBuffer && worthWaiting {
		text, err := peek(response, normalBuffer)
		if err == nil && len(text) <= normalBuffer && coding != "" {
			text, err = decode(coding, text, normalBuffer)
		}
		if err != nil {
			return nil //nolint:nilerr // the program gets the same damaged response as without the proxy
		}

		if len(text) <= normalBuffer {
			x.responseBuffered = true
			if edited := links.RewriteJSON(x.normalizedPath, text); !bytes.Equal(edited, text) {
				return replaceBody(response, coding, edited)
			}
			return nil
		}
	}

	decoded, err := coding.Decode(response.Body)
	if err != nil {
		return fmt.Errorf("the response cannot be decompressed (%w): "+
			"check whether Oracle processed the request, and send it without Accept-Encoding", err)
	}

	// Read response.Body to its end to receive the trailers. The decompressor may stop earlier.
	setContent(response, io.MultiReader(coding.Encode(links.RewriteJSONStream(x.normalizedPath, decoded)), response.Body), -1)
	return nil
}

// noTransform reports whether the request or the response has "Cache-Control: no-transform". The proxy then buffers a short response, so
// that it can forward the response untouched if it has no links. Links to the pod are replaced despite the header.
func noTransform(request, response http.Header) bool {
	return httpguts.HeaderValuesContainsToken(request["Cache-Control"], "no-transform") ||
		httpguts.HeaderValuesContainsToken(response["Cache-Control"], "no-transform")
}

// replaceBody replaces the response body with edited, compressed with coding.
func replaceBody(response *http.Response, coding message.Coding, edited []byte) (err error) {
	if coding != "" {
		edited, err = io.ReadAll(coding.Encode(bytes.NewReader(edited)))
	}
	setContent(response, bytes.NewReader(edited), int64(len(edited)))
	return err
}

func setContent(response *http.Response, content io.Reader, length int64) {
	deleteChecksums(response.Header)
	deleteChecksums(response.Trailer)
	delete(response.Header, "Content-Length")
	if length >= 0 && len(response.Trailer) == 0 {
		response.Header.Set("Content-Length", strconv.FormatInt(length, 10))
	}

	original := response.Body
	response.ContentLength = length
	response.Body = readCloser{content, closerFunc(func() error {
		deleteChecksums(response.Trailer) // net/http adds the trailers at the end of the body
		return original.Close()
	})}
}

func deleteChecksums(fields http.Header) {
	for _, name := range []string{"Content-Md5", "Content-Digest", "Repr-Digest", "Digest"} {
		delete(fields, name)
	}
}

type closerFunc func() error

func (f closerFunc) Close() error { return f() }

// peekText returns the decompressed beginning of the body without consuming it. After an error, it returns the part that it could read.
func peekText(response *http.Response) []byte {
	coding, _ := message.CodingOf(response.Header)
	raw, _ := peek(response, shortBody)
	text, _ := decode(coding, raw, shortBody)
	return text
}

// peek returns the body, or its first limit+1 bytes, without consuming it. A read error is returned to the next reader too.
func peek(response *http.Response, limit int) ([]byte, error) {
	return peekInto(make([]byte, 0, min(response.ContentLength, int64(limit))+bytes.MinRead), response, limit)
}

// peekInto is like peek, but starts with the given empty buffer.
func peekInto(empty []byte, response *http.Response, limit int) ([]byte, error) {
	buffer := bytes.NewBuffer(empty)
	_, err := buffer.ReadFrom(io.LimitReader(response.Body, int64(limit)+1))
	// After a read error, response.Body returns the same error again.
	response.Body = readCloser{io.MultiReader(bytes.NewReader(buffer.Bytes()), response.Body), response.Body}
	return buffer.Bytes(), err
}

// publicURL returns the address at which the program reaches the proxy.
func (x *exchange) publicURL() string {
	if configured := x.proxy.options.Config.PublicURL; configured != "" {
		return strings.TrimSuffix(configured, "/")
	}

	r := x.request
	host := r.Host
	if local, ok := r.Context().Value(http.LocalAddrContextKey).(net.Addr); ok && host == "" { // HTTP/1.0
		host = local.String()
	}

	// A forged X-Forwarded-Proto is harmless, because it changes only the links in the sender's own response.
	if r.TLS != nil || strings.HasPrefix(strings.ToLower(r.Header.Get("X-Forwarded-Proto")), "https") {
		return "https://" + host
	}
	return "http://" + host
}
