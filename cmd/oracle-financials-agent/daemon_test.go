package main

import (
	"context"
	"errors"
	"os"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/test/testenv"
)

// When one part ends, the others are stopped. The error of a part that was stopped is ignored.
func TestRunAllStopsWhenOnePartEnds(t *testing.T) {
	t.Parallel()
	broken := errors.New("the address is taken")
	blocking := func(ctx context.Context) error {
		<-ctx.Done()
		return ctx.Err()
	}

	for name, test := range map[string]struct {
		parts       []func(context.Context) error
		signalAfter time.Duration // when a signal arrives; 0 means never
		want        error
		duration    time.Duration
	}{
		"a signal ends all":         {[]func(context.Context) error{blocking, blocking}, time.Minute, nil, time.Minute},
		"one fails at once":         {[]func(context.Context) error{blocking, func(context.Context) error { return broken }}, 0, broken, 0},
		"one ends without an error": {[]func(context.Context) error{func(context.Context) error { return nil }, blocking}, 0, nil, 0},
		"one is slow to stop": {
			[]func(context.Context) error{blocking, func(ctx context.Context) error {
				<-ctx.Done()
				time.Sleep(time.Second)
				return broken
			}},
			time.Minute, nil, time.Minute + time.Second,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				ctx, end := context.WithCancel(t.Context())
				defer end()
				if test.signalAfter > 0 {
					time.AfterFunc(test.signalAfter, end)
				}

				started, stops := time.Now(), 0
				err := runAll(ctx, end, test.parts, func() { stops++ })
				if !errors.Is(err, test.want) || test.want == nil && err != nil {
					t.Errorf("error %v, want %v", err, test.want)
				}
				if stops != 1 || time.Since(started) != test.duration {
					t.Errorf("the stop was reported %d times, after %s, want %s", stops, time.Since(started), test.duration)
				}
			})
		})
	}
}

func TestReloadsContinueAfterBadConfiguration(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, end := context.WithCancel(t.Context())
		signals, reloads := make(chan os.Signal, 1), 0
		go systemd{log: hclog.NewNullLogger()}.reloadOn(ctx, signals, func() error {
			reloads++
			return errors.New("bad")
		})
		for range 3 {
			signals <- syscall.SIGHUP
			synctest.Wait()
		}

		end()
		synctest.Wait()
		if reloads != 3 {
			t.Errorf("reloaded %d times", reloads)
		}
	})
}

func TestReloadCommandFailsWithTheDaemon(t *testing.T) {
	t.Parallel()
	runtime := testenv.SocketDir(t)
	environ := func(name string) string { return map[string]string{"RUNTIME_DIRECTORY": runtime}[name] }
	reload := func() (code int, said string) {
		var stderr strings.Builder
		code = run(t.Context(), []string{"reload"}, process{environ: environ, in: os.Stdin, out: t.Output(), err: &stderr})
		return code, stderr.String()
	}
	if code, _ := reload(); code == 0 {
		t.Error("the reload succeeds without a daemon")
	}

	results := make(chan error, 1)
	if err := serveReloads(t.Context(), reloadSocket(environ), func() error { return <-results }); err != nil {
		t.Fatal(err)
	}

	results <- errors.New("the cause")
	if code, said := reload(); code == 0 || !strings.Contains(said, "the cause") {
		t.Errorf("a failed reload exits with %d and says %q, want a failure with its cause", code, said)
	}
	results <- nil
	if code, said := reload(); code != 0 {
		t.Errorf("a successful reload exits with %d and says %q", code, said)
	}
}

func TestLossOfLastReceiverIsLoggedOnce(t *testing.T) {
	t.Parallel()
	var log strings.Builder
	check := receiverChecker(hclog.New(&hclog.LoggerOptions{Output: &log}))
	for i, step := range []struct{ receivers, warnings int }{{0, 1}, {0, 1}, {1, 1}, {0, 2}} {
		check(config.Config{Receivers: make([]config.Receiver, step.receivers)})
		if got := strings.Count(log.String(), noReceiver); got != step.warnings {
			t.Errorf("%d warnings after configuration %d, want %d", got, i, step.warnings)
		}
	}
}

// If the agent's loop hangs, the notifications must stop, so that systemd restarts the agent.
func TestWatchdogIsNotifiedOnlyWhileHealthy(t *testing.T) {
	socket, err := systemdSocket(testenv.SocketDir(t))
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	t.Setenv("NOTIFY_SOCKET", socket.LocalAddr().String())
	t.Setenv("WATCHDOG_USEC", "30000")
	ctx, end := context.WithCancel(t.Context())
	defer end()
	asked := make(chan bool)
	go systemd{log: hclog.NewNullLogger()}.watch(ctx, func() bool { return <-asked })
	buffer := make([]byte, 64)
	asked <- false
	asked <- false // a message for the first check would have been sent by now
	asked <- true
	asked <- false
	if err := socket.SetReadDeadline(time.Now().Add(waitTimeout)); err != nil {
		t.Fatal(err)
	}

	n, err := socket.Read(buffer)
	if err != nil || string(buffer[:n]) != "WATCHDOG=1" {
		t.Fatalf("%q, %v", buffer[:n], err)
	}

	if err := socket.SetReadDeadline(time.Now().Add(50 * time.Millisecond)); err != nil {
		t.Fatal(err)
	}
	if n, err := socket.Read(buffer); err == nil {
		t.Errorf("fed again: %s", strings.TrimSpace(string(buffer[:n])))
	}
}
