package faketime

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/sync/errgroup"

	"vault-plugin-secrets-oracle-financials/agent"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/internal/mailbox"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation"
)

const (
	// lockSpacing is the time between two locks of one kind. It is prime in seconds, so the locks fall on many points of the period and of
	// the agent's interval. It is long enough that the checks of locked users hardly slow a round.
	lockSpacing = 137 * time.Second
	// mailLimit is the time after which a lock counts as never mailed. The simulator's locks last an hour.
	mailLimit = 2 * time.Hour
	// runLimit is the time after which the test stops waiting for the occasions of its locks.
	runLimit = 7 * 24 * time.Hour
)

// TestLocks locks users by failed logins, and measures the time until the mail server has a critical message about each lock.
func TestLocks(t *testing.T) {
	inbox := newInbox(t)
	synctest.Test(t, func(t *testing.T) {
		l := &locker{places: map[string]int{}, taken: map[int]bool{}, awaitLookUp: map[int]bool{}, unmailed: map[int]lock{}}
		for n := range *size {
			l.places[userName(n)] = n
		}
		l.mount = newMount(t, func(client *oracle.Client) rotation.Oracle { return observer{client, l} })
		l.mount.fill()
		startAgent(l.mount, inbox.address)

		each := min(*size/5, 50)
		if *out == "" {
			each = 3
		}
		l.schedule(each)
		for began := time.Now(); l.mailed < 3*each; {
			time.Sleep(time.Second)
			synctest.Wait()
			l.collect(inbox.take())
			if time.Since(began) > runLimit {
				t.Fatalf("only %d of %d locks found their occasion", l.mailed, 3*each)
			}
		}
		save(t, l.result)
	})
}

// A lock is one for which no mail has arrived yet.
type lock struct {
	at      time.Time
	results *[]float64
}

// A locker locks each chosen user once, and times the mail. It identifies users by their place in a round.
type locker struct {
	mount  *mount
	places map[string]int // by user name

	mu          sync.Mutex
	taken       map[int]bool // the users that were chosen
	awaitLookUp map[int]bool // the users to lock after their next look-up
	awaitCheck  int          // the number of users to lock after a check
	reached     int          // the place of the latest look-up of a round
	reachedAt   time.Time
	unmailed    map[int]lock
	mailed      int
	result      Locks
}

// schedule plans the given number of locks of each kind. Their users are spread evenly over the round, and take turns in random order.
func (l *locker) schedule(each int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for turn, i := range rand.New(rand.NewPCG(2, 2)).Perm(each) {
		n := i * (*size - 2) / (each - 1)
		l.taken[n], l.taken[n+1] = true, true
		time.AfterFunc(time.Duration(turn)*lockSpacing, func() {
			l.mu.Lock()
			defer l.mu.Unlock()
			l.lock(n, &l.result.AnyTime)
			l.awaitLookUp[n+1] = true
			l.awaitCheck++
		})
	}
}

// lookedUp notes that a round has looked a user up.
func (l *locker) lookedUp(user string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	n := l.places[user]
	l.reached, l.reachedAt = n, time.Now()
	if l.awaitLookUp[n] {
		delete(l.awaitLookUp, n)
		l.lock(n, &l.result.AfterLookUp)
	}
}

// checked notes that the check of a user has just ended.
func (l *locker) checked(user string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	n := l.places[user]
	if l.awaitCheck > 0 && !l.taken[n] && n > l.reached && time.Since(l.reachedAt) < time.Second {
		l.awaitCheck--
		l.taken[n] = true
		l.lock(n, &l.result.AfterCheck)
	}
}

// lock sends wrong passwords to the pod until it locks the user. The caller must hold l.mu.
func (l *locker) lock(n int, results *[]float64) {
	pod := l.mount.pod
	for range oraclesim.DefaultLockThreshold {
		request := httptest.NewRequest(http.MethodGet, "https://"+podAddress+"/fscmRestApi/resources/11.13.18.05/ledgersLOV", nil)
		request.SetBasicAuth(userName(n), "Old-Horse-8")
		pod.Handler(false, nil).ServeHTTP(httptest.NewRecorder(), request)
	}
	if state, err := pod.State(userName(n)); err != nil || !state.Locked {
		l.mount.t.Errorf("failed logins did not lock %s: %v", userName(n), err)
	}
	l.unmailed[n] = lock{time.Now(), results}
}

// collect records the time of each lock that one of the messages reports, and fails the test if a round or a mail is overdue.
func (l *locker) collect(messages []mailbox.Message) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if time.Since(l.reachedAt) > time.Hour {
		l.mount.t.Fatal("no round has looked a user up for an hour")
	}
	for n, open := range l.unmailed {
		if time.Since(open.at) > mailLimit {
			l.mount.t.Fatalf("no mail reported the lock of %s", userName(n))
		}
		for _, message := range messages {
			subject := message.Header.Get("Subject")
			if strings.HasPrefix(subject, "[critical]") && strings.Contains(subject, "locked") && strings.Contains(message.Body, integrationName(n)) {
				*open.results = append(*open.results, time.Since(open.at).Minutes())
				delete(l.unmailed, n)
				l.mailed++
				break
			}
		}
	}
}

// An observer is the engine's client for Oracle. It tells a locker of look-ups and checks.
type observer struct {
	*oracle.Client
	locker *locker
}

func (o observer) LookUpByToken(ctx context.Context, directory oracle.Directory, user string) (oracle.LookUp, bool) {
	look, hasToken := o.Client.LookUpByToken(ctx, directory, user)
	if look.Answered() && directory.Endpoint.RetryAttempts == 0 { // only a round sends a look-up without retries
		o.locker.lookedUp(user)
	}
	return look, hasToken
}

func (o observer) Survey(ctx context.Context, endpoint oracle.Endpoint, login oracle.Login, plans []oracle.Plan) oracle.Findings {
	findings := o.Client.Survey(ctx, endpoint, login, plans)
	time.AfterFunc(5*oracleDelay, func() { o.locker.checked(login.Username) }) // a check may ask the domain again after its login
	return findings
}

// An inbox is a mail server on a real socket. It runs outside the bubble, whose time stands still during a delivery.
type inbox struct {
	address string

	mu       sync.Mutex
	messages []mailbox.Message
}

func newInbox(t *testing.T) *inbox {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	in := &inbox{address: listener.Addr().String()}
	t.Cleanup(mailbox.Serve(listener, mailbox.Options{Receive: func(message mailbox.Message) {
		in.mu.Lock()
		defer in.mu.Unlock()
		in.messages = append(in.messages, message)
	}}).Close)
	return in
}

// take returns the messages that have arrived since the last call.
func (in *inbox) take() []mailbox.Message {
	in.mu.Lock()
	defer in.mu.Unlock()
	taken := in.messages
	in.messages = nil
	return taken
}

// startAgent runs the daemon and its notifier with default settings and one receiver for e-mail, until the test ends.
func startAgent(m *mount, smtpServer string) {
	t, log := m.t, hclog.NewNullLogger()
	t.Helper()
	path := filepath.Join(t.TempDir(), "agent.yaml")
	must(t, os.WriteFile(path, fmt.Appendf(nil, "vault: {address: %q}\nstate_dir: %q\nreceivers:\n"+
		"  - {name: mail, type: email, smtp_server: %q, tls: none, from: vault@example.com, to: [operator@example.com]}\n",
		m.client.Address(), t.TempDir(), smtpServer), 0o600))
	daemon, err := agent.New(agent.Options{
		Load: func() (config.Config, error) { return config.Load(path, func(string) string { return "" }) }, Log: log,
		Connect: func(config.Config) (agent.Connection, error) {
			return agent.Connection{Engine: m.engine, Run: func(context.Context) {}, Expiry: func() (time.Time, bool) { return time.Time{}, false }}, nil
		},
	})
	must(t, err)
	settings := daemon.Config()
	email, err := receiver.New(settings.Receivers[0], nil)
	must(t, err)
	notifier, err := notify.New(
		notify.Options{Source: daemon.Snapshot, Disk: notify.Dir(settings.StateDir), Log: log},
		[]notify.To{{Settings: settings.Receivers[0], Receiver: email}},
	)
	must(t, err)
	var running errgroup.Group
	running.Go(func() error { return daemon.Run(t.Context()) })
	running.Go(func() error {
		notifier.Run(t.Context())
		return nil
	})
	t.Cleanup(func() { must(t, running.Wait()) })
}
