package proxy

import (
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// pieceSize is how many bytes of replayMemory a streamed body reserves at a time, to keep what it sends for a retry.
	pieceSize = 32 << 10
	// expectTimeout is how long an attempt with "Expect: 100-continue" waits for the pod's answer before it sends bytes that cannot be kept
	// for a retry.
	expectTimeout = 5 * time.Second
	// shortExpectTimeout is the shorter wait for the pod's answer to Expect. It applies once more bytes have been sent than the socket
	// buffers can hold, which shows that the pod is reading the body.
	shortExpectTimeout = 100 * time.Millisecond
	socketBuffers      = 5 << 20
)

// A replay provides a request body for each attempt to send it. It keeps what was sent, as far as memory allows, so that the request can be
// repeated after a 401 or 417. The transport reads the body in a goroutine that may outlive the attempt and the handler.
type replay struct {
	upload        *incomingBodyReader
	memory        *memoryLimiter
	length        int64         // -1 if unknown
	fullyBuffered bool          // the first piece is the entire body
	readLock      chan struct{} // held during a Read, because an old attempt may still be waiting for bytes that the new one needs

	mu              sync.Mutex
	pieces          [][]byte          // the bytes of the body that are kept for a retry; nil once the body cannot be sent again
	reserved        memoryReservation // the memory of the first piece; empty if that piece counts against replayMemory
	replayBytesUsed int               // this body's share of replayMemory
	latest          *replayReader
	noMoreAttempts  bool // no further attempt will start
}

// newReplay returns a replay of b, and moves b's buffer and its memory reservation to the replay.
func newReplay(b *body, m *memoryLimiter) *replay {
	r := &replay{upload: b.upload, memory: m, length: b.upload.length, fullyBuffered: b.fullyBuffered, readLock: make(chan struct{}, 1)}
	r.pieces = [][]byte{b.head}
	r.reserved = b.reserved
	if b.fullyBuffered {
		r.length = int64(len(b.head))
	}
	if r.reserved.freePages == nil && m.tryReserveForReplay(r.reserved.size, replayMemory) {
		r.replayBytesUsed = r.reserved.size
		r.reserved.shrink(0)
	}

	b.head = nil
	b.mappedBuffer = nil
	b.reserved = memoryReservation{}
	return r
}

// startNextAttempt ends the latest attempt and begins a new one. It returns nil if the body cannot be sent again.
func (r *replay) startNextAttempt() *replayReader {
	if r.latest != nil {
		r.latest.close()
		// Wait for a running Read to return. If that Read reaches the end of the upload, it writes the request's trailers, which would race
		// with the transport reading them at the start of the new attempt.
		r.readLock <- struct{}{}
		<-r.readLock
	}

	r.mu.Lock()
	defer r.mu.Unlock()

	if r.pieces == nil {
		return nil
	}

	r.latest = &replayReader{replay: r, done: make(chan struct{})}
	r.latest.mayPreventResend = !r.fullyBuffered || (r.reserved.size > 0 && len(r.pieces[0]) > normalBuffer)
	return r.latest
}

// freeAfterLastAttempt rules out further attempts, and frees the kept body as soon as the latest attempt no longer needs it.
func (r *replay) freeAfterLastAttempt() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.noMoreAttempts = true
	if r.latest.ended || r.latest.hasReadAllPieces() {
		r.freeBuffersLocked()
	}
}

// freeIfFullySent frees the kept body if the latest attempt has read all of it and ended. Another attempt may have started since r was
// marked as reclaimable.
func (r *replay) freeIfFullySent() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.latest.ended && r.latest.hasReadAllPieces() {
		r.freeBuffersLocked()
	}
}

// freeBuffersLocked frees the kept body, which then cannot be sent again. The caller must hold r.mu.
func (r *replay) freeBuffersLocked() {
	if r.reserved.size > 0 {
		r.memory.unmarkReclaimable(r)
		r.reserved.free()
	}
	r.memory.replayBytesUsed.Add(-int64(r.replayBytesUsed))
	r.pieces = nil
	r.replayBytesUsed = 0
}

// A replayReader is the reader for one try at sending a request body. It returns the kept bytes first, and then the rest of the upload.
type replayReader struct {
	*replay
	mayPreventResend bool            // the body is longer than normalBuffer, and sending it may rule out another attempt
	expectAnswered   <-chan struct{} // closed when the pod has answered Expect; nil if there is no answer to wait for
	done             chan struct{}   // closed when the attempt has ended
	// readsSuspended makes Read block until the attempt has ended. A read error would make the transport drop the rest of the response.
	readsSuspended atomic.Bool

	// The lock of the replay guards these fields.
	pieceIndex, offsetInPiece int
	ended                     bool
}

// Read implements io.Reader.
func (r *replayReader) Read(p []byte) (int, error) {
	r.readLock <- struct{}{}
	defer func() { <-r.readLock }()

	n, err := r.read(p)
	if r.readsSuspended.Load() {
		<-r.done
	}

	select {
	case <-r.done: // the rest of the upload is being discarded, so io.EOF would pass a truncated body as complete
		return 0, net.ErrClosed
	default:
		return n, err
	}
}

func (r *replayReader) read(p []byte) (int, error) {
	if n, err := r.readBuffered(p); n > 0 || err != nil || len(p) == 0 {
		return n, err
	}

	if room := r.reserveReplaySpace(); room != nil {
		n, err := r.upload.Read(room[:min(len(room), len(p))])
		r.markBytesBuffered(n)
		return copy(p, room[:n]), err
	}

	r.awaitExpectAnswer()
	if !r.tryStopBuffering() {
		return 0, net.ErrClosed
	}
	return r.upload.Read(p)
}

// readBuffered copies the next kept bytes of the body to p. It returns 0 and no error if the next bytes must come from the upload.
func (r *replayReader) readBuffered(p []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()

	switch {
	case r.ended:
		return 0, net.ErrClosed
	case !r.hasReadAllPieces():
		if r.offsetInPiece == len(r.pieces[r.pieceIndex]) {
			r.pieceIndex++
			r.offsetInPiece = 0
		}
		n := copy(p, r.pieces[r.pieceIndex][r.offsetInPiece:]) // 0 only for an empty last piece
		r.offsetInPiece += n
		return n, nil
	case r.fullyBuffered:
		return 0, io.EOF
	}

	return 0, nil
}

// hasReadAllPieces reports whether the attempt has read all kept bytes of the body. The caller must hold r.mu.
func (r *replayReader) hasReadAllPieces() bool {
	return r.pieces == nil || (r.pieceIndex == len(r.pieces)-1 && r.offsetInPiece == len(r.pieces[r.pieceIndex]))
}

// reserveReplaySpace returns space in which to keep the next bytes of the upload: the unused end of the last piece, after adding a piece if
// necessary. It returns nil if no more bytes can be kept.
func (r *replayReader) reserveReplaySpace() []byte {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.pieces == nil || r.noMoreAttempts || r.reserved.size > 0 {
		return nil
	}

	if r.offsetInPiece == cap(r.pieces[r.pieceIndex]) {
		if !r.memory.tryReserveForReplay(pieceSize, streamedReplayMemory) {
			return nil
		}
		r.replayBytesUsed += pieceSize
		r.pieces = append(r.pieces, make([]byte, 0, pieceSize))
		r.pieceIndex++
		r.offsetInPiece = 0
	}

	return r.pieces[r.pieceIndex][r.offsetInPiece:cap(r.pieces[r.pieceIndex])]
}

// markBytesBuffered adds n bytes of the room that reserveReplaySpace returned to the last piece.
func (r *replayReader) markBytesBuffered(n int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.pieces != nil {
		r.offsetInPiece += n
		r.pieces[r.pieceIndex] = r.pieces[r.pieceIndex][:r.offsetInPiece]
	}
}

// awaitExpectAnswer waits a limited time for the pod to answer the Expect header, if one was sent. This is the pod's last chance to refuse
// the request while the body can still be sent again.
func (r *replayReader) awaitExpectAnswer() {
	if r.expectAnswered == nil {
		return
	}

	wait := expectTimeout
	r.mu.Lock()
	if r.replayBytesUsed >= socketBuffers {
		wait = shortExpectTimeout
	}

	r.mu.Unlock()
	select {
	case <-r.expectAnswered:
	case <-r.done:
	case <-time.After(wait):
	}
	r.expectAnswered = nil
}

// tryStopBuffering frees the kept body, so that a can read the rest of the upload without keeping it. No retry is possible afterwards. If a
// has already ended, tryStopBuffering does nothing and returns false.
func (r *replayReader) tryStopBuffering() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.ended {
		r.freeBuffersLocked()
	}
	return !r.ended
}

// close ends the attempt, and frees the kept body if no attempt will follow. A fully sent body that holds shared or fallback memory is
// marked as reclaimable, or freed at once if another request is waiting for memory.
func (r *replayReader) close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.ended && (r.noMoreAttempts || (r.fullyBuffered && r.reserved.size > 0 && r.hasReadAllPieces() && !r.memory.tryMarkReclaimable(r.replay))) {
		r.freeBuffersLocked()
	}
	r.failLaterReads()
}

// failLaterReads makes later calls of Read fail. The caller must hold r.mu.
func (r *replayReader) failLaterReads() {
	if !r.ended {
		r.ended = true
		close(r.done)
	}
}
