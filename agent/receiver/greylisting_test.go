package receiver_test

import (
	"context"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/heartbeat"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/internal/memnet"
	"vault-plugin-secrets-oracle-financials/test/mailbox"
)

// onCall is a daemon with a mail receiver, and every way in which it can call people about that receiver: a pager, the heartbeat and
// the metric behind the alert OracleFinancialsNotificationsFailing.
type onCall struct {
	*notify.Notifier
	t      *testing.T
	server *mailServer
	disk   notify.Disk
	cfg    config.Config
	stop   func()

	mu       sync.Mutex
	paged    []string // the kinds of the pager's messages
	lastBeat time.Time
}

// newOnCall starts the daemon. Its mail server refuses every recipient with the code that refuse returns for the time since the start.
func newOnCall(t *testing.T, refuse func(time.Duration) int) *onCall {
	t.Helper()
	start := time.Now()
	c := &onCall{
		t:      t,
		server: newMailServer(t),
		disk:   notify.Dir(t.TempDir()),
		cfg:    config.Config{HeartbeatURLFile: file(t, "http://monitor.example.com/beat")},
	}

	c.server.serve(config.TLSNone, mailbox.Options{Refuse: func(string) int { return refuse(time.Since(start)) }})
	c.start()
	t.Cleanup(func() { c.stop() })
	return c
}

func (c *onCall) start() {
	var err error
	c.Notifier, err = notify.New(notify.Options{
		Source: func() estate.Snapshot { return estate.Snapshot{} },
		Disk:   c.disk,
		Log:    hclog.NewNullLogger(),
	}, []notify.Destination{
		{Receiver: c.server.receiver(config.TLSNone), Settings: config.Receiver{Name: "mail", MinSeverity: account.SeverityWarning}},
		{Receiver: c, Settings: config.Receiver{Name: "pager", MinSeverity: account.SeverityWarning, SendResolved: true}},
	})
	if err != nil {
		c.t.Fatal(err)
	}

	monitor := memnet.Serve(c)
	client := &http.Client{Transport: &http.Transport{DialContext: monitor.Dial, DisableKeepAlives: true}}
	ctx, cancel := context.WithCancel(c.t.Context())
	var running sync.WaitGroup
	running.Go(func() { c.Run(ctx) })
	running.Go(func() { heartbeat.Run(ctx, c, client, hclog.NewNullLogger()) })
	c.stop = func() {
		cancel()
		running.Wait()
		monitor.Close()
	}
}

func (c *onCall) Config() config.Config { return c.cfg }

// Send is the pager.
func (c *onCall) Send(_ context.Context, m receiver.Message) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.paged = append(c.paged, string(m.Kind))
	return nil
}

// ServeHTTP is the monitoring service.
func (c *onCall) ServeHTTP(http.ResponseWriter, *http.Request) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lastBeat = time.Now()
}

// after lets time pass, and returns what calls people then, and the fault that the page and the report show.
func (c *onCall) after(wait time.Duration) (calls, fault string) {
	time.Sleep(wait)
	synctest.Wait()
	c.mu.Lock()
	all := append([]string(nil), c.paged...)
	if time.Since(c.lastBeat) > time.Minute {
		all = append(all, "monitor")
	}
	c.mu.Unlock()

	if since := c.Backlogs()[0].Since; !since.IsZero() && time.Since(since) > 15*time.Minute {
		all = append(all, "prometheus")
	}
	return strings.Join(all, " "), c.Snapshot().Notifications.Receivers[0].Fault
}

func TestGreylistingCallsNobody(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct{ from, lasts time.Duration }{
		"five minutes":    {0, 5 * time.Minute},
		"fifteen minutes": {0, 15 * time.Minute},
		"on the next day": {account.Day, 15 * time.Minute},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newOnCall(t, func(at time.Duration) int {
				if at >= row.from && at <= row.from+row.lasts {
					return 450
				}
				return 0
			})
			time.Sleep(row.from)

			const step = 10 * time.Second
			for at := step; at < time.Hour; at += step {
				calls, fault := c.after(step)
				if calls != "" {
					t.Fatalf("%s, after %s: calls = %q, want none", name, at, calls)
				}
				if at <= row.lasts && !strings.Contains(fault, "450") {
					t.Fatalf("%s, after %s: fault = %q, want 450 in it", name, at, fault)
				}
				if at > row.lasts+5*time.Minute && fault != "" {
					t.Fatalf("%s, after %s: fault = %q, want none", name, at, fault)
				}
			}
			if len(c.server.inbox) > 0 {
				t.Errorf("%s: the test sent a mail", name)
			}
		})
	}
}

// Postfix answers 454 to a client that may not relay.
func TestServerThatKeepsDeferringIsReportedUntilItAccepts(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newOnCall(t, func(at time.Duration) int {
			if at < 2*time.Hour {
				return 454
			}
			return 0
		})
		want := func(wait time.Duration, when, want string, failing bool) {
			t.Helper()
			if calls, fault := c.after(wait); calls != want || strings.Contains(fault, "administrator") != failing {
				t.Errorf("%s: the calls are %q, and the fault is %q; want %q", when, calls, fault, want)
			}
		}
		want(19*time.Minute, "within the time of greylisting", "", true)
		want(8*time.Minute, "after it", "trouble monitor prometheus", true)

		c.stop()
		c.start()
		want(10*time.Minute, "after a restart", "trouble", true)
		want(time.Hour, "long after the restart", "trouble monitor prometheus", true)
		want(time.Hour, "after the repair", "trouble resolved", false)
	})
}

func TestDeferralDoesNotEndAnAlert(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newOnCall(t, func(at time.Duration) int {
			if at < 7*time.Minute {
				return 554
			}
			return 450
		})
		if calls, _ := c.after(7 * time.Minute); calls != "trouble monitor" {
			t.Errorf("after a permanent refusal, the calls are %q", calls)
		}
		if calls, fault := c.after(time.Hour); calls != "trouble monitor prometheus" || !strings.Contains(fault, "450") {
			t.Errorf("after a deferral, the calls are %q, and the fault is %q", calls, fault)
		}
	})
}
