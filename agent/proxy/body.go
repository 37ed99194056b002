package proxy

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"sync/atomic"

	"vault-plugin-secrets-oracle-financials/agent/proxy/message"
)

// A body is a request body whose beginning is buffered.
type body struct {
	upload        *incomingBodyReader
	head          []byte
	fullyBuffered bool           // head contains the entire body
	soap          *message.SOAP  // nil if the body is not SOAP
	coding        message.Coding // set only for a SOAP message

	memory              reservation // for head
	sending             *sentBody   // the body of the latest attempt; nil if that is small and uncompressed
	consumed            bool        // an attempt has taken head, and the body cannot be sent again
	decompressionFailed atomic.Bool
}

// bufferAndFindLogins buffers the body if it is short enough to be repeated, and otherwise its beginning. If the body is SOAP, it also finds
// the user names and passwords in it.
func (b *body) bufferAndFindLogins(ctx context.Context, t *queueTicket, service message.NormalizedPath, header http.Header) error {
	b.fullyBuffered = b.upload.length == 0
	if b.fullyBuffered {
		return nil
	}

	// Search the beginning first, and more only if a login may lie beyond that.
	limits := []int{normalBuffer, largeBuffer}
	if b.upload.length > normalBuffer && service.NeedsWholeBody(header) {
		limits = limits[1:] // the beginning would only occupy memory while the body waits for more
	}
	if b.upload.length <= repeatLimit { // also true if the length is unknown
		if err := b.fill(ctx, t, repeatLimit); err != nil {
			return err
		}
	}

	for _, limit := range limits {
		if err := b.fill(ctx, t, limit); err != nil {
			return err
		}
		if !service.MayBeSOAP(header) {
			return nil
		}
		if err := b.parseSOAPLogins(service, header, limit); !errors.Is(err, message.ErrNeedMoreData) {
			return err
		}
	}
	return errTooLarge
}

// fill reads until head has the whole body, or more than limit bytes.
func (b *body) fill(ctx context.Context, t *queueTicket, limit int) error {
	for !b.fullyBuffered && len(b.head) <= limit && ctx.Err() == nil {
		if len(b.head) == cap(b.head) {
			if err := b.grow(ctx, t, limit); err != nil {
				return err
			}
		}

		n, err := b.upload.Read(b.head[len(b.head):cap(b.head)])
		b.head = b.head[:len(b.head)+n]
		b.fullyBuffered = errors.Is(err, io.EOF)
		if err != nil && !b.fullyBuffered {
			return err
		}
	}
	return ctx.Err()
}

// grow enlarges head towards limit: at once if the body's length is known, and otherwise fourfold. The buffer has one extra byte, which
// shows whether the body is longer.
func (b *body) grow(ctx context.Context, t *queueTicket, limit int) error {
	size := int(min(b.upload.length, int64(limit)))
	isShort := b.upload.length <= normalBuffer
	if b.upload.length < 0 {
		size = min(max(4*(len(b.head)-1), smallBody), limit)
		isShort = size <= shortBody
	}

	ceiling := longBodyCeiling
	if isShort {
		ceiling = shortBodyCeiling
	}
	if size > smallBody {
		if err := t.reserve(ctx, &b.memory, size+1, ceiling); err != nil {
			return err
		}
	}

	b.head = append(make([]byte, 0, size+1), b.head...)
	return nil
}

// release gives up the buffer. The request cannot be repeated afterwards.
func (b *body) release() {
	b.head = nil
	b.memory.shrink(0)
}

// close stops any sending of the body, and gives up the buffer.
func (b *body) close() {
	if b.sending != nil {
		_ = b.sending.Close() // never fails
	}
	b.release()
}

// parseSOAPLogins decompresses up to limit bytes of the buffered body. If the body is SOAP, it stores its logins in b.soap.
func (b *body) parseSOAPLogins(service message.NormalizedPath, header http.Header, limit int) error {
	coding, known := message.CodingOf(header)
	if !known {
		return errUnknownCoding
	}

	parsing := b.memory.budget.parsingLock(limit)
	parsing.Lock()
	defer parsing.Unlock()

	text := b.head[:min(len(b.head), limit+1)]
	textIsWhole := b.fullyBuffered && len(text) == len(b.head)
	var err error
	if coding != "" {
		text, err = decode(coding, b.head, limit)
		textIsWhole = b.fullyBuffered && len(text) <= limit

		// If only the decompressed text is too long, the rest can still be checked for damage.
		if b.fullyBuffered && !textIsWhole && err == nil {
			_, err = io.Copy(io.Discard, coding.VerifyingReader(bytes.NewReader(b.head)))
		}

		endOfBuffer := !b.fullyBuffered && errors.Is(err, io.ErrUnexpectedEOF)
		if err != nil && !endOfBuffer {
			return errDamaged
		}
	}

	b.soap, err = message.Inspect(service, header, text, textIsWhole)
	if b.soap != nil {
		b.coding = coding
	}
	if err != nil && !errors.Is(err, message.ErrNeedMoreData) {
		return invalid(http.StatusBadRequest, "the SOAP message cannot be inspected for a login, because %v: correct the message", err)
	}
	return err
}

// decode returns the decompressed content of raw, or its first limit+1 bytes.
func decode(coding message.Coding, raw []byte, limit int) ([]byte, error) {
	r, err := coding.Decode(bytes.NewReader(raw))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(io.LimitReader(r, int64(limit)+1))
}

// open returns the original body from its start, and its length or -1. A body above repeatLimit can be opened only once.
func (b *body) open() (io.Reader, int64, error) {
	if b.consumed {
		return nil, 0, errNotRepeated
	}

	head := bytes.NewReader(b.head)
	if b.fullyBuffered && head.Size() <= repeatLimit {
		return head, head.Size(), nil
	}

	// Free the buffer as soon as it has been sent, because the rest of the upload and Oracle's answer may take long.
	b.consumed = true
	b.head = nil
	free := readerFunc(func([]byte) (int, error) {
		b.memory.shrink(0)
		return 0, io.EOF
	})
	if b.fullyBuffered {
		return io.MultiReader(head, free), head.Size(), nil
	}
	return io.MultiReader(head, free, b.upload), b.upload.length, nil
}

// edit returns the body to send and its length, or -1 if that is unknown. The arguments original and length come from open. In a SOAP
// body, login replaces the login that the program sent.
func (b *body) edit(original io.Reader, length int64, login message.Login) (io.Reader, int64, error) {
	if b.soap == nil {
		return original, length, nil
	}

	edits := b.soap.Edits(login)
	switch {
	case len(edits) == 0:
		return b.flagDecompressErrors(b.coding.VerifyingReader(original)), length, nil
	case b.coding == "" && length >= 0:
		return message.Splice(original, edits), length + int64(message.Growth(edits)), nil
	}

	// The body is compressed or chunked, so its new length cannot be calculated.
	decoded, err := b.coding.Decode(original)
	if err != nil {
		return nil, 0, errDamaged
	}
	edited := b.coding.Encode(message.Splice(b.flagDecompressErrors(decoded), edits))
	if b.consumed {
		return io.MultiReader(edited, original), -1, nil // the decompressor may leave trailing bytes unread
	}
	if length > normalBuffer {
		return edited, -1, nil
	}

	// A short body is edited in memory, so that it can be sent with a length.
	head, err := io.ReadAll(io.LimitReader(edited, normalBuffer))
	if len(head) == normalBuffer {
		return io.MultiReader(bytes.NewReader(head), edited), -1, err
	}
	return bytes.NewReader(head), int64(len(head)), err
}

// flagDecompressErrors wraps the decompressor r so that a read error sets b.decompressionFailed. Without that flag, a corrupt body would be
// reported as a broken connection.
func (b *body) flagDecompressErrors(r io.Reader) io.Reader {
	if b.coding == "" {
		return r
	}
	return readerFunc(func(p []byte) (int, error) {
		n, err := r.Read(p)
		if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, net.ErrClosed) {
			b.decompressionFailed.Store(true)
		}
		return n, err
	})
}

// failure returns an error if the upload ended early or could not be decompressed.
func (b *body) failure() error {
	if err := b.upload.failure(); err != nil || !b.decompressionFailed.Load() {
		return err
	}
	return errDamaged
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(p []byte) (int, error) { return f(p) }
