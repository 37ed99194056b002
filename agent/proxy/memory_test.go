package proxy_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

// feed returns an Atom feed of about size bytes, with a link to server.
func feed(server string, size int) string {
	return `<feed><link href="` + server + `/next"/>` + strings.Repeat("x", size) + `</feed>`
}

// serveFeeds answers /feed with a chunked feed of size bytes, and takes an hour for /report.
func serveFeeds(size int) http.HandlerFunc {
	text := feed(podURL, size)
	return func(w http.ResponseWriter, r *http.Request) {
		slowReports(w, r)
		if r.URL.Path == "/feed" {
			w.Header().Set("Content-Type", "application/atom+xml")
			fmt.Fprint(w, text)
		}
	}
}

// wantFeed sends a POST for the feed, and checks that all of it arrives with its link replaced.
func (f *fixture) wantFeed(limit time.Duration, size int) {
	f.t.Helper()
	if got, want := f.within(limit, 200, post("/feed", "{}")).Body, feed(proxyURL, size); got != want {
		f.t.Errorf("feed = %.60q (%d bytes), want %.60q (%d bytes)", got, len(got), want, len(want))
	}
}

func TestLongUploadsLeaveRoomForShortOnesAndResponses(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{MaxInFlight: 100}, func(t *testing.T, f *fixture) {
		f.tokens, f.handle = true, serveFeeds(8_000_000)
		f.want(200, get(rest))
		f.take()

		upload := post("/report", noise(1<<20))
		defer parallel(50, func(int) { send(f.front, upload) })()
		synctest.Wait()
		if got := len(f.take()); got != 33 {
			t.Errorf("the proxy holds %d uploads, want 32 and one that overdraws", got)
		}

		f.within(0, 200, post(rest, noise(256<<10)))
		f.within(0, 200, chunked(erp, envelope("", noise(60_000))))
		f.within(0, 200, get(rest, "Cookie: "+noise(60_000)))
		f.wantFeed(0, 8_000_000)
	})
}

func TestResponseWaitsForMemoryAndIsNotLost(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		f.handle = serveFeeds(8_000_000)

		// These programs fill the budget, because they do not read their feeds. The proxy gives up on them after 30 seconds.
		for range 6 {
			conn := f.dial()
			defer conn.Close()
			_, _ = io.WriteString(conn, get("/feed"))
			synctest.Wait()
		}
		f.within(0, 200, post(rest, noise(256<<10)))

		began := time.Now()
		f.wantFeed(time.Hour, 8_000_000)
		if waited := time.Since(began); waited != 30*time.Second {
			t.Errorf("the feed waited %s for memory, want 30s", waited)
		}
	})
}

func TestSlowReaderGetsWholeFeed(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		const size = 8_000_000
		f.handle = serveFeeds(size)
		conn := f.dial()
		defer conn.Close()

		_, _ = io.WriteString(conn, get("/feed", "Connection: close"))
		var total int64
		for n := int64(1); n > 0; total += n {
			time.Sleep(20 * time.Second)
			n, _ = io.CopyN(io.Discard, conn, 1<<20)
		}

		if total < size {
			t.Errorf("got %d bytes, want more than %d", total, size)
		}
	})
}

func TestHalfReadBodiesDoNotWaitForEachOther(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		request := chunked(publisher, report(strings.Repeat("x", 1_100_000), "OLD", "Stale"))
		parallel(40, func(int) {
			if a := writeThenRead(f.dial(), request, 100_000, time.Millisecond); a.Status != 200 {
				t.Errorf("got %d %.200s, want 200", a.Status, a.Body)
			}
		})()
	})
}

func TestOverdraftEndsWhileItsRequestWaitsForOracle(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{MaxInFlight: 100}, func(_ *testing.T, f *fixture) {
		f.tokens, f.handle = true, slowReports
		f.want(200, get(rest))

		// The last upload overdraws, and is the only one left half an hour later.
		upload := post("/report", noise(1<<20))
		first := parallel(32, func(int) { f.want(200, upload) })
		time.Sleep(30 * time.Minute)
		defer parallel(1, func(int) { f.want(200, upload) })()
		first()

		// With the budget full again, an envelope must be able to overdraw it.
		defer parallel(31, func(int) { f.want(200, upload) })()
		synctest.Wait()
		f.within(0, 200, post(publisher, report(noise(2<<20), "OLD", "Stale"), "Content-Type: text/xml"))
	})
}

func TestLongHeadersShareTheBudget(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{MaxInFlight: 300}, func(t *testing.T, f *fixture) {
		f.tokens, f.handle = true, slowReports
		f.want(200, get(rest))

		upload := post("/report", noise(256<<10))
		uploads := parallel(180, func(int) { send(f.front, upload) })
		synctest.Wait()
		long := get(rest, "Cookie: "+noise(60_000))
		f.within(0, 200, long)

		filler := get("/report", "Cookie: "+noise(60_000))
		fillers := parallel(40, func(int) { send(f.front, filler) })
		synctest.Wait()
		if a := f.within(0, 503, long); a.Header.Get("Retry-After") == "" {
			t.Errorf("got %+v, want Retry-After", a.Header)
		}
		f.within(0, 200, post(rest, "{}"))

		uploads()
		fillers()
		f.within(0, 200, long)
	})
}
