package proxy

import (
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// pieceSize is how many bytes of kept memory a streamed body takes at a time.
	pieceSize = 32 << 10
	// expectTimeout is how long an attempt with Expect waits for the pod's reaction before it sends bytes that cannot be sent again.
	expectTimeout = 5 * time.Second
	// shortExpectTimeout replaces expectTimeout once more has been sent than sockets can hold, which shows that the pod reads the body.
	shortExpectTimeout = 100 * time.Millisecond
	socketBuffers      = 5 << 20
)

// A replay provides a request body for each attempt to send it. It keeps what was sent, as far as memory allows, so that the request can
// be repeated after a 401 or 417. The transport reads it in a goroutine that may outlive the attempt and the handler.
type replay struct {
	upload        *upload
	memory        *memoryLimiter
	length        int64         // -1 if unknown
	fullyBuffered bool          // the first piece is the entire body
	readLock      chan struct{} // full while an attempt reads, because an old attempt may still be waiting for bytes that the new one needs

	mu              sync.Mutex
	pieces          [][]byte    // the body from its start; nil once it cannot be sent again
	reserved        reservation // for the first piece, unless it has moved to the kept memory
	replayBytesUsed int         // bytes of the kept memory
	latest          *attempt
	noMoreAttempts  bool // no further attempt will start
}

// newReplay takes over the buffer of b.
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
	b.pages = nil
	b.reserved = reservation{}
	return r
}

// start ends the latest attempt and begins a new one. It returns nil if the body cannot be sent again.
func (r *replay) start() *attempt {
	if r.latest != nil {
		r.latest.close()
		// Wait for a running Read. At the end of the upload it fills in the trailers, which the transport reads at the start of an attempt.
		r.readLock <- struct{}{}
		<-r.readLock
	}

	r.mu.Lock()
	defer r.mu.Unlock()

	if r.pieces == nil {
		return nil
	}

	r.latest = &attempt{replay: r, done: make(chan struct{})}
	r.latest.mayPreventRetry = !r.fullyBuffered || (r.reserved.size > 0 && len(r.pieces[0]) > normalBuffer)
	return r.latest
}

// freeAfterLastAttempt frees the memory as soon as the latest attempt has no more use for it.
func (r *replay) freeAfterLastAttempt() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.noMoreAttempts = true
	if r.latest.ended || r.latest.atEnd() {
		r.freeBuffersLocked()
	}
}

// freeIfFullySent frees the memory, unless another attempt has started since it was offered.
func (r *replay) freeIfFullySent() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.latest.ended && r.latest.atEnd() {
		r.freeBuffersLocked()
	}
}

// freeBuffersLocked frees the pieces. The lock is held.
func (r *replay) freeBuffersLocked() {
	if r.reserved.size > 0 {
		r.memory.unmarkReclaimable(r)
		r.reserved.free()
	}
	r.memory.replayBytesUsed.Add(-int64(r.replayBytesUsed))
	r.pieces = nil
	r.replayBytesUsed = 0
}

// An attempt reads a body from its start.
type attempt struct {
	*replay
	mayPreventRetry bool            // the body is longer than normalBuffer, and sending it may rule out another attempt
	expectAnswered  <-chan struct{} // if not nil, it is closed when the pod has reacted to Expect
	done            chan struct{}   // closed when the attempt has ended
	paused          atomic.Bool     // Read blocks until then; an error would make the transport drop the rest of the response

	// The lock of the replay guards these fields.
	piece, offset int
	ended         bool
}

// Read implements io.Reader.
func (a *attempt) Read(p []byte) (int, error) {
	a.readLock <- struct{}{}
	defer func() { <-a.readLock }()

	n, err := a.read(p)
	if a.paused.Load() {
		<-a.done
	}

	select {
	case <-a.done: // the upload is being discarded, so its end is not the end of what was sent
		return 0, net.ErrClosed
	default:
		return n, err
	}
}

func (a *attempt) read(p []byte) (int, error) {
	if n, err := a.readPiece(p); n > 0 || err != nil || len(p) == 0 {
		return n, err
	}

	if room := a.makeRoom(); room != nil {
		n, err := a.upload.Read(room[:min(len(room), len(p))])
		a.extendLastPiece(n)
		return copy(p, room[:n]), err
	}

	a.awaitExpectAnswer()
	if !a.tryStopBuffering() {
		return 0, net.ErrClosed
	}
	return a.upload.Read(p)
}

// readPiece copies the next bytes of the pieces to p. It returns 0 and no error if the next bytes must come from the upload.
func (a *attempt) readPiece(p []byte) (int, error) {
	a.mu.Lock()
	defer a.mu.Unlock()

	switch {
	case a.ended:
		return 0, net.ErrClosed
	case !a.atEnd():
		if a.offset == len(a.pieces[a.piece]) {
			a.piece++
			a.offset = 0
		}
		n := copy(p, a.pieces[a.piece][a.offset:]) // 0 only for an empty last piece
		a.offset += n
		return n, nil
	case a.fullyBuffered:
		return 0, io.EOF
	}

	return 0, nil
}

// atEnd reports whether the attempt has read all pieces. The lock is held.
func (a *attempt) atEnd() bool {
	return a.pieces == nil || (a.piece == len(a.pieces)-1 && a.offset == len(a.pieces[a.piece]))
}

// makeRoom returns the unused end of the last piece, after adding a piece if necessary. It returns nil if no more can be kept.
func (a *attempt) makeRoom() []byte {
	a.mu.Lock()
	defer a.mu.Unlock()

	if a.pieces == nil || a.noMoreAttempts || a.reserved.size > 0 {
		return nil
	}

	if a.offset == cap(a.pieces[a.piece]) {
		if !a.memory.tryReserveForReplay(pieceSize, streamedReplayMemory) {
			return nil
		}
		a.replayBytesUsed += pieceSize
		a.pieces = append(a.pieces, make([]byte, 0, pieceSize))
		a.piece++
		a.offset = 0
	}

	return a.pieces[a.piece][a.offset:cap(a.pieces[a.piece])]
}

// extendLastPiece adds n bytes of the room that makeRoom returned to the last piece.
func (a *attempt) extendLastPiece(n int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.pieces != nil {
		a.offset += n
		a.pieces[a.piece] = a.pieces[a.piece][:a.offset]
	}
}

// awaitExpectAnswer gives the pod a last chance to refuse the request while it can be repeated.
func (a *attempt) awaitExpectAnswer() {
	if a.expectAnswered == nil {
		return
	}

	wait := expectTimeout
	a.mu.Lock()
	if a.replayBytesUsed >= socketBuffers {
		wait = shortExpectTimeout
	}

	a.mu.Unlock()
	select {
	case <-a.expectAnswered:
	case <-a.done:
	case <-time.After(wait):
	}
	a.expectAnswered = nil
}

// tryStopBuffering rules out another attempt, so that this one can read on without keeping anything. It returns false if this one has ended.
func (a *attempt) tryStopBuffering() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.ended {
		a.freeBuffersLocked()
	}
	return !a.ended
}

// close ends the attempt. If it has sent the whole body, close offers any memory for which other requests may wait.
func (a *attempt) close() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.ended && (a.noMoreAttempts || (a.fullyBuffered && a.reserved.size > 0 && a.atEnd() && !a.memory.tryMarkReclaimable(a.replay))) {
		a.freeBuffersLocked()
	}
	a.end()
}

// end makes later calls of Read fail. The lock is held.
func (a *attempt) end() {
	if !a.ended {
		a.ended = true
		close(a.done)
	}
}
