package mailbox

import (
	"bytes"
	"fmt"
	"io"
	"mime"
	"mime/quotedprintable"
	"net/mail"
	"strings"
)

// Message is a received plain-text message.
type Message struct {
	From   string   // the sender in the envelope
	To     []string // the accepted recipients in the envelope
	TLS    bool     // the message arrived over TLS
	Header mail.Header
	Body   string // decoded, with \n as the line break
	Raw    []byte // the header and body as they were sent
}

func parse(r io.Reader) (Message, error) {
	raw, err := io.ReadAll(r)
	if err != nil {
		return Message{}, fmt.Errorf("read the message: %w", err)
	}

	parsed, err := mail.ReadMessage(bytes.NewReader(raw))
	if err != nil {
		return Message{}, fmt.Errorf("parse the header: %w", err)
	}

	if strings.EqualFold(parsed.Header.Get("Content-Transfer-Encoding"), "quoted-printable") {
		parsed.Body = quotedprintable.NewReader(parsed.Body)
	}

	body, err := io.ReadAll(parsed.Body)
	if err != nil {
		return Message{}, fmt.Errorf("decode the body: %w", err)
	}
	return Message{Header: parsed.Header, Body: strings.ReplaceAll(string(body), "\r\n", "\n"), Raw: raw}, nil
}

// Get returns a header as a mail program shows it, or "" if the message has none.
func (m Message) Get(name string) string {
	value := m.Header.Get(name)
	if decoded, err := new(mime.WordDecoder).DecodeHeader(value); err == nil {
		return decoded
	}
	return value
}

// Text returns the sender, recipients, date, subject and body for a person to read.
func (m Message) Text() string {
	var text strings.Builder
	for _, name := range []string{"From", "To", "Date", "Subject"} {
		fmt.Fprintf(&text, "%s: %s\n", name, m.Get(name))
	}
	return text.String() + "\n" + m.Body
}
