package faketime

import (
	"context"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/test/mailbox"
)

const (
	// lockSpacing is the time between two locks of one kind. It is prime in seconds, so the locks fall on many points of the period. It is
	// long enough that the checks of locked users hardly slow a round.
	lockSpacing = 137 * time.Second
	// agentStarts is the number of offsets at which the agent starts. The period of the rounds is a multiple of the agent's interval, so an
	// agent keeps its offset from them, and one offset can hide the longest wait.
	agentStarts = 10
	// mailLimit is the time after which a lock counts as never mailed. The simulator's locks last an hour.
	mailLimit = 2 * time.Hour
	// promisedMinutes is the time within which guarantee 9 has a lock reported.
	promisedMinutes = 2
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

		eachStart := min(*size/5, 50) / agentStarts
		if *out == "" {
			eachStart = 1
		}
		users := l.choose(eachStart * agentStarts)
		interval := config.Defaults().Interval
		stateDir := t.TempDir()
		for start := range agentStarts {
			offset := interval * time.Duration(start) / agentStarts
			time.Sleep(time.Until(time.Now().Truncate(interval).Add(interval + offset)))
			stop := startAgent(l.mount, inbox.address, stateDir)

			l.schedule(users[start*eachStart:][:eachStart])
			for l.mailed < 3*eachStart*(start+1) {
				time.Sleep(time.Second)
				synctest.Wait()
				l.collect(inbox.take())
			}
			stop()
		}

		if slowest := l.result.Slowest(); *out == "" && slowest > promisedMinutes {
			t.Errorf("the slowest mail took %.2f minutes", slowest)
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
	scheduled   time.Time    // when the locks of the running agent were planned
	unmailed    map[int]lock
	mailed      int
	result      Locks
}

// choose returns users that are spread evenly over the round, in random order. It reserves each of them and the user after it.
func (l *locker) choose(count int) (users []int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, i := range rand.New(rand.NewPCG(2, 2)).Perm(count) {
		n := i * (*size - 2) / (count - 1)
		l.taken[n] = true
		l.taken[n+1] = true
		users = append(users, n)
	}
	return users
}

// schedule plans one lock of each kind for each of the chosen users.
func (l *locker) schedule(users []int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.scheduled = time.Now()

	for turn, n := range users {
		time.AfterFunc(time.Duration(turn+1)*lockSpacing, func() {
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
	if n := l.places[user]; l.awaitLookUp[n] {
		delete(l.awaitLookUp, n)
		l.lock(n, &l.result.AfterLookUp)
	}
}

// checked notes that the check of a user has just ended.
func (l *locker) checked(user string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if n := l.places[user]; l.awaitCheck > 0 && !l.taken[n] {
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

// collect records the time of each lock that one of the messages reports, and fails the test if a lock or a mail is overdue.
func (l *locker) collect(messages []mailbox.Message) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.unmailed) == 0 && time.Since(l.scheduled) > mailLimit {
		l.mount.t.Fatal("no look-up or check gave the occasion for a lock")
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

func (o observer) SearchByCachedToken(ctx context.Context, directory oracle.Directory, users []string) (oracle.UserSearchResult, bool) {
	search, hasToken := o.Client.SearchByCachedToken(ctx, directory, users)
	if search.Answered() {
		for _, user := range users {
			o.locker.lookedUp(user)
		}
	}
	return search, hasToken
}

func (o observer) Survey(ctx context.Context, endpoint oracle.Endpoint, login oracle.Login, plans []oracle.ModuleProbes) oracle.SurveyResult {
	findings := o.Client.Survey(ctx, endpoint, login, plans)
	time.AfterFunc(5*oracleDelay, func() { o.locker.checked(login.Username) }) // a check may ask the domain again after its login
	return findings
}
