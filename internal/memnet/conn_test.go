package memnet

import (
	"errors"
	"io"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

func TestWriteBlocksOnlyWhenBufferIsFull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, far := Pipe()
		_ = near.SetDeadline(time.Now().Add(time.Second))
		if n, err := near.Write(make([]byte, bufferSize+1)); n != bufferSize || !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("Write = %d, %v; want %d bytes and a timeout", n, err, bufferSize)
		}

		near.Close()
		if got, err := io.ReadAll(far); len(got) != bufferSize || err != nil {
			t.Errorf("read %d bytes after the peer closed, %v; want %d", len(got), err, bufferSize)
		}
		if _, err := far.Write([]byte("x")); err == nil {
			t.Error("a write to a closed peer succeeded")
		}
	})
}

func TestDeadlineInterruptsRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, _ := Pipe()
		time.AfterFunc(time.Second, func() { _ = near.SetReadDeadline(time.Unix(1, 0)) })
		if _, err := near.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("Read = %v, want a timeout", err)
		}
	})
}
