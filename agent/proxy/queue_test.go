package proxy_test

import (
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

func slowReports(_ http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/report" {
		time.Sleep(time.Hour)
	}
}

func TestSlowFirstRequestDoesNotBlockOthers(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(_ *testing.T, f *fixture) {
		f.handle = slowReports
		defer parallel(1, func(int) { f.want(200, get("/report")) })()
		synctest.Wait()
		f.within(2*time.Second, 200, get(rest))
	})
}

func TestQueueIsBoundedInLengthAndTime(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		f.handle = slowReports
		f.want(200, get(rest))

		reports := parallel(2, func(int) { f.want(200, get("/report")) })
		synctest.Wait()
		upload := post(rest, noise(30_000))
		waiting := parallel(512, func(int) { f.within(time.Minute, 503, upload) })
		time.Sleep(3 * time.Second)

		a := f.within(0, 503, upload[:1000])
		if a.Header.Get("Retry-After") == "" || f.proxy.Waiting() != 512 || !f.logged("waiting=512") {
			t.Errorf("%d requests wait; answer %+v", f.proxy.Waiting(), a)
		}

		waiting()
		reports()
		f.want(200, upload)
		if len(f.take()) != 4 {
			t.Error("a request was sent after its 503")
		}
	})
}

func TestWaitingRequestsGoInOrder(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{MaxInFlight: 1}, func(t *testing.T, f *fixture) {
		f.handle = func(http.ResponseWriter, *http.Request) { time.Sleep(time.Second) }
		parallel(20, func(i int) {
			time.Sleep(time.Duration(i+1) * time.Millisecond)
			f.want(200, get(fmt.Sprint("/", i)))
		})()

		for i, got := range f.take() {
			if got.Target != fmt.Sprint("/", i) {
				t.Errorf("request %d is %s", i, got.Target)
			}
		}
	})
}

func TestStalledUploadTimesOut(t *testing.T) {
	t.Parallel()
	for sent, delay := range map[int]time.Duration{1000: 0, 100_000: 0, 500_000: 30 * time.Second} {
		run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
			f.want(200, get(rest))
			stalled := parallel(2, func(int) { f.within(30*time.Second, 408, post(rest, noise(2<<20))[:sent]) })
			synctest.Wait()
			f.within(delay, 200, post(rest, "{}"))
			stalled()
			if len(f.take()) != 2 {
				t.Error("a stalled upload arrived as a complete request")
			}
		})
	}
}
