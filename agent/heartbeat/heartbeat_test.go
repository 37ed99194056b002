package heartbeat_test

import (
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/estate"
)

const accepted = "the heartbeat was accepted"

func TestCallsOnceEveryMountIsReadAndThenEachMinute(t *testing.T) {
	t.Parallel()
	run(t, func(f *fixture) {
		f.config.Interval, f.second.Up = time.Second, false
		f.wait(3)
		f.second.Up = true
		f.wait(180)
		f.wantCalls(4, 64, 124)
		f.wantLog(accepted)

		user, password, _ := f.last.BasicAuth()
		if got := "https://" + user + ":" + password + "@" + f.last.Host + f.last.RequestURI; got != address || f.last.Method != http.MethodGet {
			f.t.Errorf("the request was %s %s", f.last.Method, got)
		}
	})
}

func TestWithheldWhileDaemonCannotReport(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		change func(*fixture)
		calls  []int
		reason string
	}{
		"a mount is down": {func(f *fixture) { f.second.Up = false }, []int{0}, "the mount second cannot be read"},
		"polls stall":     {func(f *fixture) { f.second.ReadAt = time.Now() }, []int{0, 60, 120, 180}, "the mount second was not read for more than 3m6s"},
		"the disk is full": {
			func(f *fixture) { f.notifications = &estate.NotifierStatus{SentLogFault: "no space"} }, []int{0}, "cannot be stored",
		},
		"a receiver fails": {
			func(f *fixture) {
				f.notifications = &estate.NotifierStatus{Receivers: []estate.Receiver{{Name: "chat"}, {Name: "mail", FailingSince: time.Now()}}}
			},
			[]int{0, 60, 120, 180, 240},
			"the receiver mail keeps failing",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			run(t, func(f *fixture) {
				f.wait(0)
				row.change(f)
				f.wait(900)
				f.wantCalls(row.calls...)
				f.wantLog(accepted, row.reason)

				f.second, f.notifications = estate.Mount{Path: "second", Up: true}, &estate.NotifierStatus{}
				f.wait(1)
				f.wantCalls(append(row.calls, 901)...)
				row.change(f)
				f.wait(900)
				f.wantLog(accepted, row.reason, accepted, row.reason)
			})
		})
	}
}

func TestLongIntervalIsNoStall(t *testing.T) {
	t.Parallel()
	run(t, func(f *fixture) {
		f.config.Interval, f.second.ReadAt = time.Hour, time.Now()
		f.wait(66 * 60)
		if len(f.calls) != 67 {
			f.t.Errorf("%d calls before the latest time of the second poll", len(f.calls))
		}
	})
}

func TestAny2xxIsAccepted(t *testing.T) {
	t.Parallel()
	for _, code := range []int{200, 202, 204, 299} {
		run(t, func(f *fixture) {
			f.answer = status(code)
			f.wait(60)
			f.wantLog(accepted)
		})
	}
}

func TestFailureIsLoggedOnceWithoutAddress(t *testing.T) {
	t.Parallel()
	raw := func(answer string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			conn, _, _ := http.NewResponseController(w).Hijack()
			_, _ = conn.Write([]byte(answer))
			conn.Close()
		}
	}

	for name, row := range map[string]struct {
		answer http.HandlerFunc
		want   string
	}{
		"unknown":          {status(http.StatusNotFound), "(404): check the address in"},
		"overloaded":       {status(http.StatusServiceUnavailable), "503"},
		"a redirect":       {status(http.StatusFound), "does not follow redirects"},
		"a bad redirect":   {raw("HTTP/1.1 302 Found\r\nLocation: https://canary%zz/\r\n\r\n"), "the connection ended"},
		"an echo":          {raw(address + "\r\n\r\n"), `tries again by itself"`},
		"a stalled server": {func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }, "did not respond in time"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			run(t, func(f *fixture) {
				f.answer = row.answer
				f.wait(170)
				f.answer = status(http.StatusOK)
				f.wait(10)
				f.wantCalls(0, 60, 120, 180)
				f.wantLog(row.want, accepted)
			})
		})
	}
}

func TestFileIsReadForEachCall(t *testing.T) {
	t.Parallel()
	run(t, func(f *fixture) {
		if err := os.Remove(f.file); err != nil {
			f.t.Fatal(err)
		}
		f.wait(90)
		for _, text := range []string{"\n", "canary", "https://canary/%zz", address + "\n" + address} {
			f.write(text)
			f.wait(60)
		}
		f.wantCalls()
		f.wantLog("cannot read", "is empty", "is not a URL")

		for path, text := range map[string]string{
			"/bom":   "\uFEFF https://example.com/bom\r\n\r\n",
			"/utf16": "\xff\xfe" + strings.Join(strings.Split("https://example.com/utf16\r\n", ""), "\x00") + "\x00",
		} {
			f.write(text)
			f.wait(60)
			if f.last == nil || f.last.RequestURI != path {
				f.t.Errorf("%s was not called", path)
			}
		}
	})
}

func TestReloadAddsAndRemovesHeartbeat(t *testing.T) {
	t.Parallel()
	run(t, func(f *fixture) {
		f.config.HeartbeatURLFile = ""
		f.wait(100)
		f.config.HeartbeatURLFile = f.file
		f.wait(100)
		f.config.HeartbeatURLFile, f.second.Up = "", false
		f.wait(300)
		f.wantCalls(101, 161)
		f.wantLog(accepted)
	})
}

func TestAnswerThatShowsNoMonitorIsNotAccepted(t *testing.T) {
	t.Parallel()
	for body, logged := range map[string]string{
		"OK": accepted, `{"ok":true}`: accepted, "OK (not found)": "[ERROR]", "OK (rate limited)": "[ERROR]", "<!DOCTYPE html>" + address: "[WARN]",
	} {
		run(t, func(f *fixture) {
			f.answer = func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(body)) }
			f.wait(61)
			f.wantCalls(0, 60)
			f.wantLog(logged)
		})
	}
}
