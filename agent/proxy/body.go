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

	mappedBuffer        []byte            // the memory from allocateOffHeap that backs head; nil unless the buffer is large
	reserved            memoryReservation // the memory reserved for head
	replay              *replay           // takes over head when the request is first sent; nil for a small body
	decompressionFailed atomic.Bool
}

// bufferAndFindLogins buffers the beginning of the body. If the body is SOAP, it also finds the user names and passwords in it.
func (b *body) bufferAndFindLogins(ctx context.Context, t *queueTicket, service message.NormalizedPath, header http.Header) error {
	b.fullyBuffered = b.upload.length == 0
	if b.fullyBuffered {
		return nil
	}

	// A body gets a normal buffer first, and a large one only if a login may lie beyond that.
	classes := []bufferSizeClass{t.queue.memory.normal, t.queue.memory.large}
	if b.upload.length > normalBuffer && service.NeedsWholeBody(header) {
		classes = classes[1:] // skip the normal buffer, which the body would only occupy while it waits for a large one
	}

	for _, class := range classes {
		if err := b.fill(ctx, t, class); err != nil {
			return err
		}
		if !service.MayBeSOAP(header) {
			return nil
		}
		if err := b.lockAndParseSOAPLogins(ctx, t, class, service, header); !errors.Is(err, message.ErrNeedMoreData) {
			return err
		}
	}
	return errTooLarge
}

// lockAndParseSOAPLogins calls parseSOAPLogins once no other body of the class is being inspected.
func (b *body) lockAndParseSOAPLogins(ctx context.Context, t *queueTicket, class bufferSizeClass, service message.NormalizedPath, header http.Header) error {
	if err := t.acquire(ctx, class.inspectionLock, 1); err != nil {
		return err
	}
	defer class.inspectionLock.Release(1)
	return b.parseSOAPLogins(service, header, class.maxBytesPerBuffer)
}

// fill reads until head has the whole body, or more than class.maxBytesPerBuffer bytes.
func (b *body) fill(ctx context.Context, t *queueTicket, class bufferSizeClass) error {
	for !b.fullyBuffered && len(b.head) <= class.maxBytesPerBuffer && ctx.Err() == nil {
		if len(b.head) == cap(b.head) {
			if err := b.grow(ctx, t, class); err != nil {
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

	b.reserved.shrink(cap(b.head))
	return ctx.Err()
}

// grow enlarges the capacity of head. Each size includes one extra byte, which shows whether the body exceeds that size.
func (b *body) grow(ctx context.Context, t *queueTicket, class bufferSizeClass) error {
	finalSize := class.maxBytesPerBuffer + 1
	if b.upload.length >= 0 {
		finalSize = int(min(b.upload.length, int64(class.maxBytesPerBuffer))) + 1
	}

	// The buffer doubles, but grows by at most normalBuffer at a time. A buffer for up to smallBody bytes needs no memory reservation.
	doubled := 2*len(b.head) - 1 // len(b.head) includes one extra byte, which is not doubled
	size := min(max(doubled, smallBody+1), len(b.head)+normalBuffer, finalSize)
	if size > smallBody+1 {
		if err := b.reserved.grow(ctx, t, class.fallbackMemory, size, finalSize); err != nil {
			return err
		}
	}

	// A large buffer is allocated once at its final size, and grows by reslicing. A normal buffer grows by copying.
	switch {
	case b.mappedBuffer != nil:
		b.head = b.mappedBuffer[:len(b.head):size]
	case class.maxBytesPerBuffer > normalBuffer:
		b.mappedBuffer, b.reserved.freePages = allocateOffHeap(finalSize)
		b.head = append(b.mappedBuffer[:0:size], b.head...)
	case b.upload.length >= 0: // if the final size is already reserved, allocate all of it to avoid further copies
		b.head = append(make([]byte, 0, max(size, b.reserved.size)), b.head...)
	default:
		b.head = append(make([]byte, 0, size), b.head...)
	}

	return nil
}

// releaseBuffers frees the body's memory as soon as the transport no longer needs it. The request cannot be repeated afterwards.
func (b *body) releaseBuffers() {
	b.head = nil
	b.mappedBuffer = nil
	b.reserved.free()
	if b.replay != nil {
		b.replay.freeAfterLastAttempt()
	}
}

// close stops any sending of the body, and frees its memory.
func (b *body) close() {
	if b.replay != nil {
		b.replay.latest.close()
	}
	b.releaseBuffers()
}

// parseSOAPLogins decompresses up to limit bytes of the buffered body. If the body is SOAP, it stores its logins in b.soap.
func (b *body) parseSOAPLogins(service message.NormalizedPath, header http.Header, limit int) error {
	coding, known := message.CodingOf(header)
	if !known {
		return errUnknownCoding
	}

	text := b.head
	textIsWhole := b.fullyBuffered
	var err error
	if coding != "" {
		buffer, free := allocateOffHeap(limit + 1)
		defer free()
		text, err = decompressInto(buffer, coding, b.head)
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

// decompressInto fills text with the decompressed content of raw, and returns the part that it filled.
func decompressInto(text []byte, coding message.Coding, raw []byte) ([]byte, error) {
	r, err := coding.Decode(bytes.NewReader(raw))
	if err != nil {
		return nil, err
	}

	filled := 0
	for err == nil && filled < len(text) { // not io.ReadFull, which returns the same error for short and for truncated content
		var n int
		n, err = r.Read(text[filled:])
		filled += n
	}

	if errors.Is(err, io.EOF) {
		err = nil
	}
	return text[:filled], err
}

// decode returns the decompressed content of raw, or its first limit+1 bytes.
func decode(coding message.Coding, raw []byte, limit int) ([]byte, error) {
	r, err := coding.Decode(bytes.NewReader(raw))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(io.LimitReader(r, int64(limit)+1))
}

// rewind returns the original body from its start, and its length or -1. Unless the body is small, the reader is a *replayReader. It returns
// errRefused if an earlier attempt sent bytes that were not kept.
func (b *body) rewind(m *memoryLimiter) (io.Reader, int64, error) {
	if b.replay == nil && b.reserved.size == 0 {
		return bytes.NewReader(b.head), int64(len(b.head)), nil
	}
	if b.replay == nil {
		b.replay = newReplay(b, m)
	}
	if a := b.replay.startNextAttempt(); a != nil {
		return a, b.replay.length, nil
	}
	return nil, 0, errRefused
}

// edit returns the body to send and its length, or -1 if that is unknown. The arguments original and length come from rewind. In a SOAP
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
	if !b.fullyBuffered {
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
