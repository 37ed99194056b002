//go:build sim

package proxy_test

import (
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

func TestEndlessLogonsDisplaceOnlyUnusedSessions(t *testing.T) {
	t.Parallel()
	runWithSession(t, func(_ *testing.T, f *fixture) {
		f.want(200, inSession("keepAlive", "session-1"))
		for range 10_001 {
			f.want(200, logon("API_GL", f.connector))
			f.take()
		}
		f.want(200, inSession("keepAlive", "session-1"))
		f.want(401, inSession("keepAlive", "session-4"))
		f.want(200, inSession("keepAlive", "session-5"))
	})
}

func TestThirtyTwoRequestsOfAnySizeRunConcurrently(t *testing.T) {
	t.Parallel()
	for _, request := range []string{
		post(rest, noise(256<<10)), post(rest, noise(1<<20)), post(publisher, report(noise(2<<20), "OLD", "Stale")),
		chunked(publisher, gzipped(report(noise(300_000), "OLD", "Stale")), "Content-Encoding: gzip"),
	} {
		run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
			f.tokens = true
			f.want(200, get(rest))

			f.take()
			f.handle = func(http.ResponseWriter, *http.Request) { time.Sleep(time.Hour) }
			defer parallel(32, func(int) { f.want(200, request) })()
			synctest.Wait()

			if len(f.take()) != 32 {
				t.Errorf("%.60q: %d requests wait in the proxy", request, f.proxy.Waiting())
			}
		})
	}
}

func TestSlowUploadsDelayNoOthers(t *testing.T) {
	t.Parallel()
	long := func(n int) string { return report(strings.Repeat("x", n), "OLD", "Stale") }
	others := []string{post(rest, noise(200_000)), post(erp, envelope("", noise(1<<20))), chunked(publisher, long(8_000_000))}
	for _, slow := range []struct {
		request               string
		count, bytesPerSecond int
	}{
		{chunked(publisher, long(8_000_000)), 1, 40_000},
		{post(publisher, long(2_000_000)), 4, 10_000},
		{post(rest, noise(20_000)), 100, 100},
		{chunked(rest, noise(20_000)), 100, 100},
	} {
		run(t, config.Proxy{}, func(_ *testing.T, f *fixture) {
			f.want(200, get(rest))
			defer parallel(slow.count, func(int) { f.wantSlowly(200, slow.request, slow.bytesPerSecond) })()
			for range 3 {
				time.Sleep(60*time.Second + time.Millisecond)
				parallel(2*len(others), func(i int) { f.within(0, 200, others[i/2]) })()
				f.take()
			}
		})
	}
}

func TestManyGrowingBodiesAllArrive(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(_ *testing.T, f *fixture) {
		request := chunked(publisher, report(strings.Repeat("x", 600_000), "OLD", "Stale"))
		parallel(100, func(int) {
			if a := writeThenRead(f.dial(), request, 50_000, time.Millisecond); a.Status != 200 {
				f.t.Errorf("got %+v", a)
			}
		})()
	})
}

func TestWaitingEnvelopesDelayNoOrdinaryUpload(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(_ *testing.T, f *fixture) {
		large := post(publisher, report(strings.Repeat("x", 8_000_000), "OLD", "Stale"), "Content-Type: text/xml")
		defer parallel(5, func(int) { f.wantSlowly(200, large, 20_000) })()
		time.Sleep(4 * time.Minute)
		defer parallel(50, func(int) { f.want(503, large) })()
		synctest.Wait()
		f.within(0, 200, post(rest, noise(200_000)))
	})
}
