package proxy

import (
	"cmp"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

const (
	// stallLimit is how long the proxy waits for the next bytes of a request body, and for a program to read a buffered response.
	stallLimit = 30 * time.Second
	// streamStallLimit replaces stallLimit for an HTTP/2 upload that has been answered. A program that stops such an upload waits for
	// the end of the stream, which net/http sends only when the handler returns.
	streamStallLimit = 2 * time.Second
	// chunkStep is how many bytes of a chunked body must arrive within stallLimit. Inside a chunk, a Read of net/http returns only when the
	// buffer is full, so a slow upload would seem to stall if the buffer were large.
	chunkStep = 1 << 10
)

// An incomingBodyReader reads a request body from the program, with a time limit for each read. The transport reads it in a goroutine that
// may outlive the handler.
type incomingBodyReader struct {
	body       io.Reader
	length     int64 // -1 if unknown
	controller *http.ResponseController
	http2      bool
	readLock   chan struct{} // full while body is being read
	// checkForLogin, if not nil, is called with the bytes of each read. If it returns an error, the upload ends without those bytes.
	checkForLogin func([]byte) error

	mu     sync.Mutex
	err    error // the error that ended the upload; io.EOF if the whole body arrived
	closed bool
}

func newIncomingBodyReader(w http.ResponseWriter, r *http.Request) *incomingBodyReader {
	u := &incomingBodyReader{
		body:       r.Body,
		length:     r.ContentLength,
		controller: http.NewResponseController(w),
		http2:      r.ProtoMajor == 2,
	}

	if u.length == 0 {
		u.err = io.EOF
	} else {
		u.readLock = make(chan struct{}, 1)
	}
	return u
}

// Read implements io.Reader.
func (r *incomingBodyReader) Read(p []byte) (n int, err error) {
	r.readLock <- struct{}{}
	defer func() { <-r.readLock }()
	for more := true; more; {
		step := r.limitReadBuffer(p[n:])
		var read int
		read, err = r.readWithTimeout(step)
		n += read
		more = err == nil && read == len(step) && n < len(p)
	}
	return n, err
}

// limitReadBuffer returns the part of p that one read of the body may fill.
func (r *incomingBodyReader) limitReadBuffer(p []byte) []byte {
	if r.length < 0 && !r.http2 {
		return p[:min(len(p), chunkStep)]
	}
	return p
}

func (r *incomingBodyReader) readWithTimeout(p []byte) (int, error) {
	if err := r.setErrorAndDeadline(nil, clock.Monotonic().Add(stallLimit)); err != nil {
		return 0, err
	}

	n, err := r.body.Read(p)
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		err = errStalled
	case err != nil && !errors.Is(err, io.EOF):
		err = errCutOff
	}

	if r.checkForLogin != nil {
		if found := r.checkForLogin(p[:n]); found != nil {
			n = 0
			err = found
		}
	}
	return n, r.setErrorAndDeadline(err, time.Time{})
}

// setErrorAndDeadline sets the read deadline and records err, unless an error is already recorded. It returns the recorded error.
func (r *incomingBodyReader) setErrorAndDeadline(err error, deadline time.Time) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed && r.err == nil {
		return net.ErrClosed
	}
	if r.err == nil {
		r.err = err
		_ = r.controller.SetReadDeadline(deadline) // fails only if the connection is closed
	}
	return r.err
}

// complete reports whether the whole body has arrived.
func (r *incomingBodyReader) complete() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return errors.Is(r.err, io.EOF)
}

// failure returns the error that ended the upload early, or nil.
func (r *incomingBodyReader) failure() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if errors.Is(r.err, io.EOF) {
		return nil
	}
	return r.err
}

// close makes later calls of Read fail, and interrupts a running one.
func (r *incomingBodyReader) close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.closed && !errors.Is(r.err, io.EOF) {
		_ = r.controller.SetReadDeadline(clock.Monotonic())
	}
	r.closed = true
}

// drainInBackground reads and drops the rest of the body while the response is being written, because many programs read nothing until their upload
// is complete. It starts when the channel unused is closed, or at once if unused is nil. The handler must call wait before it returns.
func (r *incomingBodyReader) drainInBackground(unused <-chan struct{}) (wait func()) {
	if r.complete() {
		return func() {}
	}

	done := make(chan struct{})
	go func() {
		defer close(done)
		if unused != nil {
			<-unused
		}
		r.drain()
	}()

	return func() {
		_ = r.controller.Flush() // fails only if the connection is closed
		<-done
	}
}

// drain reads and drops the body until it ends or stalls. It does so even if Read has already failed, because a program may resume its
// upload after a long pause.
func (r *incomingBodyReader) drain() {
	limit := stallLimit
	if r.http2 {
		limit = streamStallLimit
		_ = r.controller.SetReadDeadline(clock.Monotonic().Add(limit)) // apply the shorter limit to a Read that is already running
	}

	r.readLock <- struct{}{}
	defer func() { <-r.readLock }()

	if r.complete() {
		return
	}

	_, err := io.Copy(io.Discard, readerFunc(func(p []byte) (int, error) {
		_ = r.controller.SetReadDeadline(clock.Monotonic().Add(limit))
		return r.body.Read(r.limitReadBuffer(p))
	}))
	_ = r.setErrorAndDeadline(cmp.Or(err, io.EOF), time.Time{})
}
