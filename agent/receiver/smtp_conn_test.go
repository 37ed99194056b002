package receiver_test

import (
	"bytes"
	"context"
	"errors"
	"net"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/test/mailbox"
)

// stalling is a connection that drops everything from one of its writes on.
type stalling struct {
	net.Conn
	left int
}

func (c *stalling) Write(p []byte) (int, error) {
	c.left--
	if c.left < 0 {
		return len(p), nil
	}
	return c.Conn.Write(p)
}

// Close leaves the connection open, so that the client does not notice the stall.
func (*stalling) Close() error { return nil }

// stallAtEachReply sends one mail for each step of the dialogue, to a server that stalls at that step. It returns how long each attempt took.
// The last attempt succeeds, because only the reply to QUIT is missing. A positive cancelAfter cancels each attempt after that time.
func stallAtEachReply(t *testing.T, mode config.TLSMode, cancelAfter time.Duration, want error) (took []time.Duration) {
	t.Helper()
	for done := false; !done; {
		synctest.Test(t, func(t *testing.T) {
			writes := len(took)
			s := newMailServer(t)
			s.wrap = func(conn net.Conn) net.Conn { return &stalling{conn, writes} }
			s.serve(mode, withLogin())
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			if cancelAfter > 0 {
				time.AfterFunc(cancelAfter, cancel)
			}

			began := time.Now()
			err := s.receiver(mode, s.logIn).Send(ctx, locked())
			took = append(took, time.Since(began))
			done = err == nil || writes > 100

			if err != nil && !errors.Is(err, want) {
				t.Errorf("%s, after %d writes: error = %v, want %v", mode, writes, err, want)
			}
			if err == nil && len(s.inbox) != 1 {
				t.Errorf("%s, after %d writes: got %d mails, want 1", mode, writes, len(s.inbox))
			}
		})
	}

	if len(took) < 8 {
		t.Errorf("%s: the dialogue had only %d steps", mode, len(took))
	}
	return took
}

func TestEmailEndsInTimeWhereverServerStalls(t *testing.T) {
	t.Parallel()
	for _, mode := range []config.TLSMode{config.TLSStart, config.TLSImplicit} {
		took := stallAtEachReply(t, mode, 0, context.DeadlineExceeded)

		want := append(slices.Repeat([]time.Duration{5 * time.Minute}, len(took)-2), 10*time.Minute, 5*time.Second)
		if !slices.Equal(took, want) {
			t.Errorf("%s: the attempts took %v, want %v", mode, took, want)
		}
	}
}

func TestEmailStopsAtOnceWhereverServerStalls(t *testing.T) {
	t.Parallel()
	for _, mode := range []config.TLSMode{config.TLSStart, config.TLSImplicit} {
		if took := stallAtEachReply(t, mode, time.Second, context.Canceled); slices.Max(took) != time.Second {
			t.Errorf("%s: the attempts took %v, want each to end when it is cancelled after a second", mode, took)
		}
	}
}

func TestEmailSoonGivesUpConnecting(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		to := newMailServer(t).receiver(config.TLSNone)
		receiver.Connect(to, func(ctx context.Context, _, _ string) (net.Conn, error) {
			<-ctx.Done()
			return nil, ctx.Err()
		}, nil)

		began := time.Now()
		err := to.Send(t.Context(), locked())

		if took := time.Since(began); !errors.Is(err, context.DeadlineExceeded) || took != receiver.Timeout {
			t.Errorf("got %v after %s, want a timeout after %s", err, took, receiver.Timeout)
		}
	})
}

// delayed is a server's connection that waits before each reply.
type delayed struct {
	net.Conn
	ended        <-chan struct{}
	reply        time.Duration
	confirmation time.Duration // for the reply that accepts a message
	pieces       int           // if positive, each reply begins with so many lines that announce another, each after its own wait
}

func (c delayed) Write(p []byte) (int, error) {
	wait := c.reply
	switch {
	case p[3] == '-': // not the last line of its reply
		wait = 0
	case bytes.Contains(p, []byte("queued")):
		wait = c.confirmation
	}

	for left := c.pieces; ; left-- {
		select {
		case <-time.After(wait):
		case <-c.ended:
			return 0, net.ErrClosed
		}
		if left == 0 {
			return c.Conn.Write(p)
		}
		_, _ = c.Conn.Write([]byte(string(p[:3]) + "-wait\r\n"))
	}
}

// delayedServer returns a mail server without TLS whose connections wait as delays says.
func delayedServer(t *testing.T, delays delayed) *mailServer {
	t.Helper()
	s := newMailServer(t)
	s.wrap = func(conn net.Conn) net.Conn {
		return delayed{conn, t.Context().Done(), delays.reply, delays.confirmation, delays.pieces}
	}
	s.serve(config.TLSNone, mailbox.Options{})
	return s
}

// twelveLocks returns a snapshot that causes one message.
func twelveLocks() *estate.Snapshot { return twelve(account.StateLocked, account.SeverityCritical) }

// startNotifier reports on snapshot to the two servers, until the test ends.
func startNotifier(t *testing.T, snapshot *estate.Snapshot, slow, other *mailServer) *notify.Notifier {
	t.Helper()
	var all []notify.Destination
	for name, s := range map[string]*mailServer{"slow": slow, "other": other} {
		cfg := config.Receiver{Name: name, Type: config.ReceiverEmail, MinSeverity: account.SeverityWarning}
		all = append(all, notify.Destination{Settings: cfg, Receiver: s.receiver(config.TLSNone)})
	}
	options := notify.Options{Source: func() estate.Snapshot { return *snapshot }, Disk: notify.NopDisk{}, Log: hclog.NewNullLogger()}
	notifier, err := notify.New(options, all)
	if err != nil {
		t.Fatal(err)
	}

	ended := make(chan struct{})
	go func() {
		notifier.Run(t.Context())
		close(ended)
	}()
	t.Cleanup(func() {
		stoppedAt := time.Now()
		<-ended
		if took := time.Since(stoppedAt); took > 0 {
			t.Errorf("the notifier took %s to stop, want it to stop at once", took)
		}
	})
	return notifier
}

func TestSlowMailServerGetsOneCopy(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		slow := delayedServer(t, delayed{reply: 4 * time.Minute, confirmation: 9 * time.Minute})
		other := delayedServer(t, delayed{})
		notifier := startNotifier(t, twelveLocks(), slow, other)

		time.Sleep(time.Second)
		if len(other.inbox) != 1 {
			t.Errorf("the other receiver has %d mails after a second, want 1", len(other.inbox))
		}

		time.Sleep(3 * time.Hour)
		if len(slow.inbox) != 1 || len(other.inbox) != 1 {
			t.Errorf("the slow server got %d mails and the other %d, want one each", len(slow.inbox), len(other.inbox))
		}
		for _, r := range notifier.Snapshot().Notifications.Receivers {
			if r.Failing() || r.Untested || r.Waiting > 0 {
				t.Errorf("got %+v, want a receiver that has taken its mail and passed its test", r)
			}
		}
	})
}

func TestOthersAreToldOfMailServerThatHangs(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		delays delayed
		within time.Duration
	}{
		"no greeting":                {delayed{reply: account.Day}, 6 * time.Minute},
		"a greeting that never ends": {delayed{reply: time.Minute, pieces: 1000}, 6 * time.Minute},
		"no confirmation":            {delayed{confirmation: account.Day}, 11 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				other := delayedServer(t, delayed{})
				startNotifier(t, twelveLocks(), delayedServer(t, test.delays), other)

				time.Sleep(test.within)

				if len(other.inbox) != 2 {
					t.Errorf("got %d mails within %s, want one about the locks and one about the receiver", len(other.inbox), test.within)
				}
			})
		})
	}
}

func TestOthersAreToldOfMailServerThatHangsInItsTest(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		other := delayedServer(t, delayed{})
		startNotifier(t, twelve(account.StateOK, account.SeverityOK), delayedServer(t, delayed{reply: account.Day}), other)

		time.Sleep(6 * time.Minute)

		if len(other.inbox) != 1 {
			t.Errorf("got %d mails within six minutes, want one about the receiver", len(other.inbox))
		}
	})
}
