package oracle_test

import (
	"context"
	"net"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/memnet"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// The tests in this file wait for timeouts and retry delays. They run in fake time over in-memory connections, so that they take
// no real time and do not depend on the machine's load.

// attemptTimeout is the time limit for one attempt. It leaves time for a retry within patience.
const attemptTimeout = 10 * time.Second

// inFakeTime runs test as a parallel subtest in a synctest bubble.
func inFakeTime(t *testing.T, name string, test func(*testing.T)) {
	t.Helper()
	t.Run(name, func(t *testing.T) {
		t.Parallel()
		synctest.Test(t, test)
	})
}

// startInMemory serves handler without a socket. It returns the pod and a client that connects to it.
func startInMemory(t *testing.T, handler http.HandlerFunc) (pod, *oracle.Client) {
	t.Helper()
	p, recording := recordingPod(handler)
	server := memnet.Serve(recording)
	t.Cleanup(server.Close)
	p.endpoint = endpointAt("https://localhost", "")
	p.endpoint.Timeout = attemptTimeout
	client := oracle.NewClientWithDialer(server.DialBuffered)
	t.Cleanup(client.Close)
	return p, client
}

// hang sends no response.
func hang(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }

// hangInBody returns a handler that sends the start of a response and never the rest.
func hangInBody(status int) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		startBody(w, status)
		hang(w, r)
	}
}

const incomplete = "was not complete in time"

func timedOut() oracle.Answer {
	return oracle.Answer{Outcome: oracle.Timeout, Delivery: oracle.Unanswered, Detail: "no response in time"}
}

// A login without a response is not retried. A status that arrives before the timeout keeps its meaning.
func TestLoginTimeouts(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		handler http.HandlerFunc
		want    oracle.Answer
		logins  int
	}{
		"no response":      {hang, timedOut(), 1},
		"200, body stalls": {hangInBody(200), answered(oracle.Timeout, 200, incomplete), 1},
		"401, body stalls": {hangInBody(401), answered(oracle.Refused, 401, ""), 1},
		"503, body stalls": {hangInBody(503), answered(oracle.Unavailable, 503, incomplete), 2},
	} {
		inFakeTime(t, name, func(t *testing.T) {
			p, client := startInMemory(t, test.handler)
			wantAnswer(t, ask(within(t, patience), client, p.endpoint, login()), test.want)
			if p.logins() != test.logins {
				t.Errorf("%d requests with the password reached the pod, want %d", p.logins(), test.logins)
			}
		})
	}
}

// A login whose handshake times out cannot have arrived, so it is retried.
func TestStalledHandshakeIsRetried(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var dials atomic.Int64
		client := oracle.NewClientWithDialer(func(context.Context, string, string) (net.Conn, error) {
			dials.Add(1)
			<-t.Context().Done()
			return nil, t.Context().Err()
		})
		defer client.Close()

		endpoint := endpointAt("https://localhost", "")
		endpoint.Timeout = attemptTimeout
		wantAnswer(t, ask(within(t, patience), client, endpoint, login()), notSent(oracle.Timeout, "no response in time"))
		if dials.Load() != 2 {
			t.Errorf("%d connections, want 2", dials.Load())
		}
	})
}

// A 401 ends a survey however its body ends. If it counted as a timeout, the login would be refunded to the account's budget,
// and the next check would spend another.
func TestIncomplete401EndsSurvey(t *testing.T) {
	t.Parallel()
	plans := []oracle.ModuleProbes{oracle.ProbesFor(oracle.GeneralLedger, ""), oracle.ProbesFor(oracle.Payables, "")}
	for name, handler := range map[string]http.HandlerFunc{"stalls": hangInBody(401), "breaks off": breakInBody(401)} {
		inFakeTime(t, name, func(t *testing.T) {
			p, client := startInMemory(t, handler)
			findings := client.Survey(within(t, patience), p.endpoint, login(), plans)
			if findings.Login != oracle.LoginRefused || p.logins() != 1 || len(findings.Modules) != 0 {
				t.Errorf("findings = %+v after %d logins", findings, p.logins())
			}
		})
	}
}

// A password change that times out is not retried. A status that arrives before the timeout keeps its meaning.
func TestSetPasswordTimeouts(t *testing.T) {
	t.Parallel()
	const unknown, unproved = oracle.SetUnknown, oracle.LoginUnproved
	for name, test := range map[string]struct {
		directory func(pod) oracle.Directory
		handler   http.HandlerFunc
		result    oracle.PasswordSetResult
		login     oracle.LoginResult
		answer    oracle.Answer
	}{
		"no response from Fusion":   {fusionAt, hang, unknown, oracle.LoginUnanswered, timedOut()},
		"no response from a domain": {domainAt, hang, unknown, oracle.LoginAccepted, timedOut()},

		"200, body stalls": {fusionAt, hangInBody(200), unknown, unproved, answered(oracle.Timeout, 200, incomplete)},
		"400, body stalls": {fusionAt, hangInBody(400), unknown, unproved, answered(oracle.Timeout, 400, incomplete)},
		"401, body stalls": {fusionAt, hangInBody(401), oracle.SetDenied, oracle.LoginRefused, answered(oracle.Refused, 401, "")},
		"403, body stalls": {fusionAt, hangInBody(403), unknown, unproved, answered(oracle.Blocked, 403, "")},
		"409, body stalls": {fusionAt, hangInBody(409), oracle.SetNotDone, unproved, answered(oracle.Timeout, 409, incomplete)},
		"503, body stalls": {fusionAt, hangInBody(503), unknown, unproved, answered(oracle.Unavailable, 503, incomplete)},
	} {
		inFakeTime(t, name, func(t *testing.T) {
			p, client := startInMemory(t, issuingTokens(test.handler))
			got := client.SetPassword(within(t, patience), test.directory(p), guid, someone, secret.New(fresh))
			wantAnswer(t, got.Answer, test.answer)
			if got.Result != test.result || got.Login != test.login || changeRequests(p) != 1 {
				t.Errorf("%+v after %d requests", got, changeRequests(p))
			}
		})
	}
}

// The delay before a retry doubles with each attempt. Retry-After takes precedence, and jitter only lengthens either.
func TestRetryDelays(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		arrived := make(chan time.Time, 3)
		p, client := startInMemory(t, func(w http.ResponseWriter, r *http.Request) {
			arrived <- time.Now()
			switch len(arrived) {
			case 1:
				retryAfter("1", http.StatusServiceUnavailable)(w, r)
			case 2:
				retryAfter("0", http.StatusInternalServerError)(w, r) // Retry-After does not apply to a 500
			default:
				okJSON(envelope)(w, r)
			}
		})

		p.endpoint.MaxRequestRetries = 2
		if got := ask(within(t, patience), client, p.endpoint, login()); got.Outcome != oracle.OK {
			t.Fatalf("answer = %+v", got)
		}

		last := <-arrived
		for i, atLeast := range []time.Duration{time.Second, 2 * oracle.RetryWaitMin} {
			next := <-arrived
			if delay := next.Sub(last); delay < atLeast {
				t.Errorf("delay %d = %v, want at least %v", i+1, delay, atLeast)
			}
			last = next
		}
	})
}

func TestRetryDelaysDifferUnlessNoJitterIsSet(t *testing.T) {
	t.Parallel()
	for name, noJitter := range map[string]bool{"by default": false, "with NoJitter": true} {
		inFakeTime(t, name, func(t *testing.T) {
			p, client := startInMemory(t, retryAfter("1", http.StatusServiceUnavailable))
			p.endpoint.MaxRequestRetries = 1
			client.NoJitter = noJitter

			delays := map[time.Duration]bool{}
			for range 5 {
				began := time.Now()
				ask(within(t, patience), client, p.endpoint, login())
				delays[time.Since(began)] = true
			}

			if exact := len(delays) == 1 && delays[time.Second]; exact != noJitter {
				t.Errorf("the delays are %v", delays)
			}
		})
	}
}

// A request that is cancelled while it waits to retry was answered, so the guard must not count it as a possibly refused login.
func TestCancelBeforeRetryKeepsLastAnswer(t *testing.T) {
	t.Parallel()
	for status, outcome := range map[int]oracle.Outcome{429: oracle.Throttled, 503: oracle.Unavailable} {
		inFakeTime(t, string(outcome), func(t *testing.T) {
			p, client := startInMemory(t, retryAfter("20", status))
			ctx, cancel := context.WithCancel(within(t, patience))
			defer cancel()
			time.AfterFunc(time.Second, cancel)
			wantAnswer(t, ask(ctx, client, p.endpoint, login()), answered(outcome, status, "cancelled"))
			if p.logins() != 1 {
				t.Errorf("%d requests with the password, want 1", p.logins())
			}
		})
	}
}
