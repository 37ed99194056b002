package stage

import (
	"context"
	"os"
	"os/signal"
	"syscall"
	"time"
)

// parentPoll is how often UntilInterrupted checks that the parent process is alive.
const parentPoll = 250 * time.Millisecond

// UntilInterrupted returns a context that ends on Ctrl-C, SIGTERM or SIGHUP. It also ends when the parent process exits, because
// `go run` exits on SIGTERM without passing it on, which would leave a Vault running.
func UntilInterrupted(ctx context.Context) (context.Context, context.CancelFunc) {
	signals := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // nohup ignores it
		signals = append(signals, syscall.SIGHUP)
	}

	ctx, cancel := signal.NotifyContext(ctx, signals...)
	parent := os.Getppid()
	go func() {
		tick := time.NewTicker(parentPoll)
		defer tick.Stop()

		for {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
				if os.Getppid() != parent {
					cancel()
				}
			}
		}
	}()

	return ctx, cancel
}
