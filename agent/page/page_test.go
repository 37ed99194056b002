package page

import (
	"context"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// slowSource takes a second for each snapshot, and counts them.
type slowSource struct {
	Source
	began atomic.Int64
}

func (s *slowSource) Snapshot() estate.Snapshot {
	s.began.Add(1)
	time.Sleep(time.Second)
	return s.Source.Snapshot()
}

func TestIndexIsBuiltForOneReaderAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := healthy(t)
		source := &slowSource{Source: f}
		handler := New(source, f, hclog.NewNullLogger())

		var readers sync.WaitGroup
		for range 20 {
			readers.Go(func() {
				w := httptest.NewRecorder()
				handler.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/", nil))
				if w.Code != http.StatusOK || w.Body.Len() == 0 {
					t.Errorf("a reader got the status %d and %d bytes", w.Code, w.Body.Len())
				}
			})
		}
		synctest.Wait()

		left, leave := context.WithCancel(t.Context())
		leave()
		handler.ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(left, http.MethodGet, "/", nil))
		if got := source.began.Load(); got != 1 {
			t.Errorf("%d pages are being built, want 1", got)
		}
		readers.Wait()
	})
}
