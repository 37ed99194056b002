package message

import (
	"bytes"
	"errors"
	"io"
	"mime"
	"mime/multipart"
	"regexp"
	"slices"
	"strings"
)

// MediaType returns the media type of a Content-Type in lower case, even if its parameters are malformed.
func MediaType(contentType string) string {
	media, _, _ := strings.Cut(contentType, ";")
	return strings.ToLower(strings.TrimSpace(media))
}

// parameter returns a Content-Type parameter. It tolerates repeated parameters and missing quotes, which some SOAP clients send.
func parameter(contentType, name string) string {
	if _, parameters, err := mime.ParseMediaType(contentType); err == nil {
		return parameters[name]
	}
	for field := range strings.SplitSeq(contentType, ";") {
		if key, value, _ := strings.Cut(field, "="); strings.EqualFold(strings.TrimSpace(key), name) {
			return strings.Trim(value, "\" \t")
		}
	}
	return ""
}

// A soapEnvelopePart locates the SOAP envelope in a request body. It covers one MIME part, or the entire body if that is not multipart.
type soapEnvelopePart struct {
	offset, size         int
	isComplete           bool
	charset              string
	contentLengthOffsets []int // start and end offsets of the part's Content-Length value, or nil
}

var contentLength = regexp.MustCompile(`(?im)^content-length:[ \t]*(\d+)`)

// rootPart returns the MIME part that holds the SOAP envelope: the part named by the "start" parameter of contentType, or else the first
// part. It returns io.ErrUnexpectedEOF if head ends before that part.
func rootPart(head []byte, contentType string) (soapEnvelopePart, error) {
	lines := &lineReader{text: head}
	parts := multipart.NewReader(lines, parameter(contentType, "boundary"))
	start := contentID(parameter(contentType, "start"))
	for {
		p, err := parts.NextRawPart()
		switch {
		case err != nil && lines.offset == len(head):
			return soapEnvelopePart{}, io.ErrUnexpectedEOF
		case err != nil:
			return soapEnvelopePart{}, errors.New("its MIME parts are malformed, or none is the root")
		case start != "" && start != contentID(p.Header.Get("Content-ID")):
			continue
		}

		if !slices.Contains([]string{"", "binary", "8bit", "7bit"}, strings.ToLower(p.Header.Get("Content-Transfer-Encoding"))) {
			return soapEnvelopePart{}, errors.New("its root part has a Content-Transfer-Encoding other than binary or 8bit")
		}

		// Record where the value of the part's Content-Length lies, so that it can be edited. Earlier parts may have that header too, so
		// take the last match before this part's content.
		root := soapEnvelopePart{offset: lines.offset, charset: parameter(p.Header.Get("Content-Type"), "charset")}
		if p.Header.Get("Content-Length") != "" {
			for _, found := range contentLength.FindAllSubmatchIndex(head[:root.offset], -1) {
				root.contentLengthOffsets = found[2:] // the offsets of the submatch
			}
		}

		size, err := io.Copy(io.Discard, p)
		root.size = int(size)
		root.isComplete = err == nil
		return root, nil
	}
}

func contentID(text string) string { return strings.TrimPrefix(strings.Trim(text, "<> "), "cid:") }

// A lineReader returns at most one line for each Read, which keeps multipart.Reader from reading ahead. After a part's header has
// been read, the offset field is therefore the start of that part's content.
type lineReader struct {
	text   []byte
	offset int
}

func (l *lineReader) Read(p []byte) (int, error) {
	if l.offset == len(l.text) {
		return 0, io.EOF
	}
	rest := l.text[l.offset:min(len(l.text), l.offset+len(p))]
	if end := bytes.IndexByte(rest, '\n'); end >= 0 {
		rest = rest[:end+1]
	}
	l.offset += len(rest)
	return copy(p, rest), nil
}
