package proxy_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

// writeThenRead sends a request in pieces with a pause before each, and only then reads. The status is 0 if writing fails.
func writeThenRead(conn net.Conn, request string, piece int, pause time.Duration) answer {
	for part := range slices.Chunk([]byte(request), piece) {
		time.Sleep(pause)
		if _, err := conn.Write(part); err != nil {
			conn.Close()
			return answer{Body: err.Error()}
		}
	}
	return exchange(readOnly{conn}, request)
}

// readOnly is a connection that drops what is written to it.
type readOnly struct{ net.Conn }

func (readOnly) Write(p []byte) (int, error) { return len(p), nil }

func (f *fixture) dial() net.Conn {
	conn, err := f.front.Dial(context.Background(), "", "")
	if err != nil {
		f.t.Error(err)
	}
	return conn
}

// wantSlowly sends a request at bytesPerSecond before it reads, and checks the status.
func (f *fixture) wantSlowly(status int, request string, bytesPerSecond int) answer {
	f.t.Helper()
	a := writeThenRead(f.dial(), request, bytesPerSecond, time.Second)
	if a.Status != status {
		f.t.Errorf("%.150q: got %d %.400s, want %d", request, a.Status, a.Body, status)
	}
	return a
}

func chunked(target, body string, headers ...string) string {
	return head("POST", target, append(headers, "Transfer-Encoding: chunked")...) + fmt.Sprintf("%x\r\n%s\r\n0\r\n\r\n", len(body), body)
}

// answerAfter reads n bytes of the body, writes response as it is, and returns the open connection.
func answerAfter(w http.ResponseWriter, r *http.Request, n int64, response string) net.Conn {
	_, _ = io.CopyN(io.Discard, r.Body, n)
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		panic(err)
	}
	fmt.Fprint(conn, response)
	return conn
}

func TestEarlyAnswerReachesASlowProgram(t *testing.T) {
	t.Parallel()
	data, page := noise(2<<20), noise(200_000)
	for _, c := range []struct {
		response, body string
		status         int
	}{
		{"429 Busy\r\nContent-Length: 0\r\n\r\n", "", 429},
		{"413 Long\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nno\r\n0\r\n\r\n", "no", 413},
		{"403 No\r\nContent-Length: 200000\r\n\r\n" + page, page, 403},
		{"302 Found\r\nLocation: /login\r\nContent-Length: 2\r\n\r\nno", "no", 302},
		// Without "close", net/http waits 50 ms to reuse the connection. The flush that is due then would block on a mutex, which stops fake time.
		{"202 Accepted\r\nConnection: close\r\nContent-Length: 2\r\n\r\nok", "ok", 202},
		{"401 No\r\nContent-Length: 0\r\n\r\n", "", 502},
	} {
		for variant := range 8 {
			run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
				f.gateway = func(w http.ResponseWriter, r *http.Request) bool {
					if r.Method == http.MethodPost {
						conn := answerAfter(w, r, int64(variant&1)*500_000, "HTTP/1.1 "+c.response)
						time.AfterFunc(time.Duration(variant&2)*time.Hour, func() { conn.Close() })
					}
					return r.Method == http.MethodPost
				}

				request := []string{post(rest, data), chunked(rest, data)}[variant/4]
				began := time.Now()
				a := f.wantSlowly(c.status, request, 20_000)

				if took := time.Since(began); took > 3*time.Minute {
					t.Errorf("%.20q, variant %d: took %s, want at most 3m", c.response, variant, took)
				}
				if c.status == 502 {
					return // the body is the proxy's own
				}
				if a.Body != c.body {
					t.Errorf("%.20q, variant %d: body = %.40q, want %.40q", c.response, variant, a.Body, c.body)
				}
				if a.CutOff {
					t.Errorf("%.20q, variant %d: the response is cut off, want all of it", c.response, variant)
				}
			})
		}
	}
}

func TestOwnErrorReachesASlowProgram(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(_ *testing.T, f *fixture) {
		f.wantSlowly(403, post(rest, noise(1<<20), "Origin: https://other.example"), 10_000)
		f.wantSlowly(413, chunked(publisher, report(noise(10<<20), "OLD", "Stale")), 100_000)
	})
}

func TestProgramThatStopsItsUploadGetsTheWholeRefusal(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		f.gateway = func(w http.ResponseWriter, r *http.Request) bool {
			answerAfter(w, r, 0, "HTTP/1.1 413 Long\r\n\r\nno").Close()
			return true
		}
		if a := f.within(0, 413, post(rest, noise(2<<20))[:400_000]); a.Body != "no" || a.CutOff {
			t.Errorf("got %+v", a)
		}
	})
}

func TestPodMayAnswerWhileItReads(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		f.gateway = func(w http.ResponseWriter, r *http.Request) bool {
			_, _ = io.CopyN(io.Discard, r.Body, 1)
			_ = http.NewResponseController(w).EnableFullDuplex()
			w.(http.Flusher).Flush()
			n, _ := io.Copy(io.Discard, r.Body)
			fmt.Fprint(w, 1+n)
			return true
		}

		if a := f.wantSlowly(200, post(rest, noise(2_000_000)), 100_000); a.Body != "2000000" {
			t.Errorf("the pod read %s bytes", a.Body)
		}
	})
}

// The proxy's write fails at about the time at which the answer arrives.
func TestAnswerSurvivesAReset(t *testing.T) {
	t.Parallel()
	pod := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		conn := answerAfter(w, r, 300_000, "HTTP/1.1 413 Long\r\nContent-Length: 2\r\n\r\nno")
		socket := conn.(interface{ NetConn() net.Conn }).NetConn().(*net.TCPConn)
		_ = socket.SetLinger(0)
		socket.Close()
	}))
	defer pod.Close()

	request := post(rest, strings.Repeat("x", 8<<20))
	for range 30 {
		if a := writeThenRead(listen(t, pod.URL, pod.Certificate()), request, len(request), 0); a.Status != 413 || a.Body != "no" {
			t.Fatalf("got %+v", a)
		}
	}
}

func TestStatusOfABrokenAnswerArrives(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		f.gateway = func(w http.ResponseWriter, r *http.Request) bool {
			answerAfter(w, r, 0, "HTTP/1.1 429 Busy\r\nContent-Length: 9\r\n\r\nhalf").Close()
			return true
		}

		for _, request := range []string{get(rest), post(rest, noise(2<<20))} {
			if a := f.wantSlowly(429, request, 100_000); !a.CutOff {
				t.Errorf("half an answer looks complete: %+v", a)
			}
		}
	})
}

func TestThirtyTwoShortBodiesAreRepeated(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{MaxInFlight: 32}, func(_ *testing.T, f *fixture) {
		f.readsFirst = true
		for version := range 3 { // later rounds fail if memory is not given back
			f.want(200, post(rest, noise(7<<20)))
			f.set(func() { f.served, f.live = version+2, version+2 })
			parallel(32, func(int) { f.want(200, post(rest, noise(1<<20))) })()
		}
	})
}

func TestAdviceOfA503NamesTheCause(t *testing.T) {
	t.Parallel()
	large := post(publisher, report(strings.Repeat("x", 8_000_000), "OLD", "Stale"), "Content-Type: text/xml")
	for advice, occupy := range map[string]func(*fixture){
		"max_in_flight": func(f *fixture) { parallel(2, func(int) { f.want(200, get("/report")) })() },
		"slow uploads":  func(f *fixture) { parallel(5, func(int) { f.wantSlowly(200, large, 20_000) })() },
	} {
		run(t, config.Proxy{MaxInFlight: 2}, func(t *testing.T, f *fixture) {
			f.handle = slowReports
			f.want(200, get(rest))
			defer parallel(1, func(int) { occupy(f) })()
			time.Sleep(4 * time.Minute)
			a := f.within(time.Minute, 503, large)
			if !strings.Contains(a.Body, advice) || strings.Contains(a.Body, "max_in_flight") != (advice == "max_in_flight") {
				t.Errorf("got %s, want advice about %s", a.Body, advice)
			}
		})
	}
}

func TestWaitForASecondAttemptIsBounded(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{MaxInFlight: 1}, func(_ *testing.T, f *fixture) {
		f.handle = slowReports
		f.want(200, get(rest))

		f.gateway = func(w http.ResponseWriter, r *http.Request) bool {
			if r.URL.Path != "/late" {
				return false
			}
			time.Sleep(10 * time.Second)
			w.WriteHeader(http.StatusUnauthorized)
			return true
		}
		defer parallel(1, func(int) {
			time.Sleep(5 * time.Second)
			f.want(200, get("/report")) // takes the only slot of the new password
		})()

		time.AfterFunc(time.Second, func() { f.set(func() { f.served, f.live = 2, 2 }) })
		f.within(70*time.Second, 503, get("/late"))
	})
}

func TestSlowDescriptionIsNotReportedAsUnsent(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{Login: config.LoginConnector}, func(_ *testing.T, f *fixture) {
		f.noHeaderAuth, f.handle = true, slowReports
		f.within(time.Minute, 502, get("/report?wsdl"))
	})
}

// Go's HTTP/2 client stops its upload at a refusal, and waits for the end of the stream.
func TestEarlyAnswerEndsAnHTTP2Stream(t *testing.T) {
	t.Parallel()
	pod := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answerAfter(w, r, 300_000, "HTTP/1.1 429 Busy\r\nContent-Length: 2\r\n\r\nno").Close()
	}))
	defer pod.Close()
	front := httptest.NewUnstartedServer(proxyOf(t, pod, config.Proxy{}))
	front.EnableHTTP2 = true
	front.StartTLS()
	defer front.Close()
	program := front.Client()
	program.Timeout = 20 * time.Second

	response, err := program.Post(front.URL+rest, "application/json", strings.NewReader(strings.Repeat("x", 30<<20)))
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}

	if response.ProtoMajor != 2 {
		t.Errorf("protocol = %s, want HTTP/2", response.Proto)
	}
	if response.StatusCode != http.StatusTooManyRequests {
		t.Errorf("status = %d, want 429", response.StatusCode)
	}
	if want := "no"; string(body) != want {
		t.Errorf("body = %q, want %q", body, want)
	}
}
