package message

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"html"
	"io"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

const (
	// maxDepth is the deepest nesting of XML or JSON that is read.
	maxDepth = 1000
	// maxAttributes is how many attributes an XML element and its ancestors may have together. The decoder needs up to 30 times their size.
	maxAttributes = 10_000
)

// An xmlDocument is XML in any character set, with a tokenizer over its UTF-8 form.
type xmlDocument struct {
	raw              []byte
	charset          encoding.Encoding // nil for UTF-8
	text             []byte
	unread           *bytes.Reader
	decoder          *xml.Decoder
	depth            int
	attributeCounts  []int // for each open element, how many attributes it and its ancestors have
	inSelfClosingTag bool  // the last token was a tag like <a/>, so the decoder will return its EndElement without reading input
}

var declaredEncoding = regexp.MustCompile(`^\s*<\?xml[^>]*\sencoding\s*=\s*["']([^"']*)`)

// charsetOf returns the character set of an XML document, or nil for UTF-8. In order of precedence, it uses the first bytes, the
// charset label from Content-Type, and the XML declaration.
func charsetOf(raw []byte, label string) (encoding.Encoding, error) {
	// A document begins with a byte order mark or an ASCII character, so its first four bytes reveal UTF-16 and UTF-32.
	var b [4]byte
	switch n := copy(b[:], raw); {
	case n < len(b), bytes.HasPrefix(raw, []byte("\ufeff")):
		return nil, nil
	case b[0] == 0 && b[1] == 0:
		return utf32.UTF32(utf32.BigEndian, utf32.IgnoreBOM), nil
	case b[2] == 0 && b[3] == 0:
		return utf32.UTF32(utf32.LittleEndian, utf32.IgnoreBOM), nil
	case b[0] == 0, b[0] == 0xfe && b[1] == 0xff:
		return unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM), nil
	case b[1] == 0, b[0] == 0xff && b[1] == 0xfe:
		return unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), nil
	}

	if declared := declaredEncoding.FindSubmatch(raw); label == "" && declared != nil {
		label = string(declared[1])
	}

	label = strings.ToLower(label)
	isUTF := strings.HasPrefix(label, "utf") && !strings.HasSuffix(label, "7")
	if label == "" || isUTF { // .NET labels UTF-8 as UTF-16; real UTF-16 was detected above
		return nil, nil
	}
	if charset, _ := ianaindex.IANA.Encoding(label); charset != nil {
		return charset, nil
	}
	if charset, _ := htmlindex.Get(label); charset != nil && charset != encoding.Replacement {
		return charset, nil
	}

	return nil, errors.New("its character set is unknown")
}

func newDocument(raw []byte, label string) (*xmlDocument, error) {
	charset, err := charsetOf(raw, label)
	d := &xmlDocument{raw: raw, text: raw, charset: charset}
	if charset != nil {
		d.text, err = charset.NewDecoder().Bytes(raw)
	}
	d.unread = bytes.NewReader(d.text)
	d.decoder = xml.NewDecoder(d.unread) // the decoder does not buffer an io.ByteReader, so offsets stay exact
	d.decoder.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil }
	return d, err
}

// offset returns the position in d.text just after the last token.
func (d *xmlDocument) offset() int { return len(d.text) - d.unread.Len() }

// next returns the next markup token and its position in d.text. It skips character data, so that the decoder does not copy a whole
// embedded file. It returns io.ErrUnexpectedEOF if the document is cut off. Errors never quote the document.
func (d *xmlDocument) next() (xml.Token, int, error) {
	// After a tag such as <a/>, the decoder still has to return the end element, so nothing is skipped.
	if !d.inSelfClosingTag {
		text, _, _ := bytes.Cut(d.text[d.offset():], []byte("<"))
		d.unread.Reset(d.text[d.offset()+len(text):])
	}

	from := d.offset()
	attributes := 0
	if !d.inSelfClosingTag {
		attributes = countAttributes(d.text[from:])
	}
	if d.depth > 0 {
		attributes += d.attributeCounts[d.depth-1]
	}
	if attributes > maxAttributes {
		return nil, from, fmt.Errorf("an element and its ancestors have more than %d attributes", maxAttributes)
	}

	token, err := d.decoder.Token()
	d.inSelfClosingTag = false
	switch token.(type) {
	case xml.StartElement:
		d.attributeCounts = append(d.attributeCounts[:d.depth], attributes)
		d.depth++
		d.inSelfClosingTag = bytes.HasSuffix(d.text[:d.offset()], []byte("/>"))
	case xml.EndElement:
		d.depth--
	}

	switch {
	case d.depth > maxDepth:
		err = fmt.Errorf("its elements are nested more than %d deep", maxDepth)
	case err == nil, errors.Is(err, io.EOF):
	case d.unread.Len() < utf8.UTFMax: // the error is at the end of the text, which may be cut off within a character
		err = io.ErrUnexpectedEOF
	default:
		err = fmt.Errorf("it is not well-formed XML 1.0 near byte %d", from)
	}

	return token, from, err
}

// countAttributes returns the number of attributes in the start tag with which text begins, or 0 if it begins with anything else.
func countAttributes(text []byte) (n int) {
	if len(text) < 2 || text[0] != '<' || text[1] == '!' || text[1] == '?' {
		return 0
	}

	var quote byte // opened the current value; 0 between values
	for _, c := range text {
		switch {
		case quote == 0 && c == '>':
			return n
		case quote == 0 && (c == '"' || c == '\''):
			quote = c
			n++
		case c == quote:
			quote = 0
		}
	}
	return n
}

// An xmlElement is an XML element with the offsets in xmlDocument.text of its start tag, content and end. The end is 0 until it is read.
type xmlElement struct {
	xml.StartElement
	startOffset, contentOffset, endOffset int
}

// children calls visit for each child of e, and skips whatever visit leaves unread. The last token read must be e's start tag.
func (d *xmlDocument) children(e *xmlElement, visit func(*xmlElement) error) error {
	for depth := d.depth; d.depth >= depth; {
		token, from, err := d.next()
		if err != nil {
			return err
		}

		start, ok := token.(xml.StartElement)
		if !ok || visit == nil {
			continue
		}

		child := &xmlElement{StartElement: start, startOffset: from, contentOffset: d.offset()}
		if err = visit(child); err == nil && child.endOffset == 0 {
			err = d.children(child, nil)
		}

		if err != nil {
			return err
		}
	}

	e.endOffset = d.offset()
	return nil
}

// value returns the character data of an element that has been read. It returns "" if e is nil or the data is invalid.
func (d *xmlDocument) value(e *xmlElement) string {
	var value string
	if e == nil || xml.Unmarshal(d.text[e.startOffset:e.endOffset], &value) != nil {
		return ""
	}
	return value
}

// convertToRawOffsets converts positions in d.text to positions in d.raw, in place. The positions must be in ascending order.
func (d *xmlDocument) convertToRawOffsets(offsets []*int) {
	if d.charset == nil {
		return
	}

	decoder := d.charset.NewDecoder()
	scratch := make([]byte, 4<<10)
	inText := 0
	inRaw := 0
	for _, offset := range offsets {
		for written := 1; inText < *offset && written > 0; {
			var read int
			written, read, _ = decoder.Transform(scratch[:min(len(scratch), *offset-inText)], d.raw[inRaw:], true) // stops when scratch is full
			inText += written
			inRaw += read
		}
		*offset = inRaw
	}
}

// encode converts text to charset. The text must be ASCII or must have been decoded from the same charset.
func encode(charset encoding.Encoding, text string) secret.Value {
	if charset != nil {
		text, _ = encoding.ReplaceUnsupported(charset.NewEncoder()).String(text)
	}
	return secret.New(text)
}

// escapeXML returns text as XML character data in ASCII.
func escapeXML(text string) string {
	var b strings.Builder
	for _, r := range text {
		switch {
		case r == '&' || r == '<' || r == '>':
			b.WriteString(html.EscapeString(string(r)))
		case r < ' ' || r > '~':
			fmt.Fprintf(&b, "&#%d;", r)
		default:
			b.WriteRune(r)
		}
	}

	return b.String()
}

// attribute matches the name and the quoted value of each attribute in a well-formed start tag. It is needed because xml.Decoder does not
// report the offsets of attributes.
var attribute = regexp.MustCompile(`\s*([^\s=<]+)\s*=\s*("[^"]*"|'[^']*')`)
