package message

import (
	"bufio"
	"cmp"
	"compress/flate"
	"compress/zlib"
	"encoding/binary"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/andybalholm/brotli"
	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
)

// A Coding is the value of Content-Encoding. It is empty for an uncompressed body.
type Coding string

// CodingOf returns the coding of a body, and reports whether this package can read it.
func CodingOf(header http.Header) (Coding, bool) {
	name := strings.ToLower(strings.Join(header.Values("Content-Encoding"), ","))
	if name == "" || name == "identity" {
		return "", true
	}
	return Coding(name), slices.Contains([]string{"gzip", "x-gzip", "deflate", "br", "zstd"}, name)
}

// Decode returns the decompressed content of r.
func (c Coding) Decode(r io.Reader) (io.Reader, error) {
	switch c {
	case "":
		return r, nil
	case "br":
		return brotli.NewReader(r), nil
	case "zstd":
		// With a concurrency of 1, the decoder runs without goroutines and need not be closed. The window limit is from RFC 9659.
		return zstd.NewReader(r, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(8<<20))
	case "deflate":
		buffered := bufio.NewReader(r)
		if header, _ := buffered.Peek(2); len(header) == 2 && header[0]&0x0f == 8 && binary.BigEndian.Uint16(header)%31 == 0 {
			return zlib.NewReader(buffered)
		}
		return flate.NewReader(buffered), nil // .NET omits the zlib header
	}

	return gzip.NewReader(r)
}

// Encode returns the compressed content of r. If reading r fails, the output lacks its end marker, so it cannot pass as complete.
func (c Coding) Encode(r io.Reader) io.Reader {
	f := &transformReader{src: r}
	var w interface {
		io.WriteCloser
		Flush() error
	}
	switch c {
	case "":
		return r
	case "br":
		w = brotli.NewWriterLevel(&f.out, brotli.BestSpeed)
	case "zstd":
		w, f.err = zstd.NewWriter(&f.out, zstd.WithEncoderConcurrency(1), zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithWindowSize(64<<10))
	case "deflate":
		w = zlib.NewWriter(&f.out)
	default:
		// The usual compressor holds a megabyte for as long as the body is being sent. This one holds nothing between writes.
		w, f.err = gzip.NewWriterLevel(&f.out, gzip.StatelessCompression)
	}

	f.transformPiece = func(piece []byte, last bool) error {
		_, err := w.Write(piece)
		if last {
			return cmp.Or(err, w.Close())
		}
		return cmp.Or(err, w.Flush())
	}
	return f
}

// VerifyingReader returns a reader that yields the bytes of r unchanged and checks that they decompress. If they are corrupt, the reader fails
// before the last byte, so that the receiver never gets a complete body.
func (c Coding) VerifyingReader(r io.Reader) io.Reader {
	if c == "" {
		return r
	}
	f := &transformReader{holdBackBytes: 1, transformPiece: func([]byte, bool) error { return nil }}
	raw := io.TeeReader(r, &f.out)
	decoded, err := c.Decode(raw)
	f.src = io.MultiReader(decoded, raw)
	f.err = err
	return f
}
