package message

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// An Edit replaces the byte range [From, To) with Text.
type Edit struct {
	From, To int
	Text     secret.Value // may contain the integration's password
}

// Growth returns the number of bytes that the edits add. It is negative if they shorten the text.
func Growth(edits []Edit) int {
	n := 0
	for _, e := range edits {
		n += len(e.Text.Reveal()) - (e.To - e.From)
	}
	return n
}

// Splice returns r with the edits applied. They must be sorted and must not overlap.
func Splice(r io.Reader, edits []Edit) io.Reader {
	var parts []io.Reader
	at := 0
	for _, e := range edits {
		parts = append(parts, io.LimitReader(r, int64(e.From-at)), discardingReader{r, int64(e.To - e.From)}, strings.NewReader(e.Text.Reveal()))
		at = e.To
	}
	return io.MultiReader(append(parts, r)...)
}

// A discardingReader skips n bytes of r and returns no data.
type discardingReader struct {
	r io.Reader
	n int64
}

func (d discardingReader) Read([]byte) (int, error) {
	_, err := io.CopyN(io.Discard, d.r, d.n)
	return 0, cmp.Or(err, io.EOF)
}

// A transformReader is a reader that transforms src by passing each piece to transformPiece.
type transformReader struct {
	src io.Reader
	// transformPiece transforms one piece and appends the result to f.out. Its second argument is true for the final piece.
	transformPiece func(piece []byte, last bool) error
	out            bytes.Buffer
	holdBackBytes  int // number of output bytes to hold back until src has ended without an error
	err            error
}

func (r *transformReader) Read(p []byte) (int, error) {
	for r.out.Len() <= r.holdBackBytes && r.err == nil && len(p) > 0 {
		n, err := r.src.Read(p)
		r.err = cmp.Or(r.transformPiece(p[:n], errors.Is(err, io.EOF)), err)
		if errors.Is(r.err, io.EOF) {
			r.holdBackBytes = 0
		}
	}

	if r.out.Len() <= r.holdBackBytes {
		return 0, r.err
	}
	return r.out.Read(p[:min(len(p), r.out.Len()-r.holdBackBytes)])
}
