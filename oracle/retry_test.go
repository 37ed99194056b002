package oracle_test

import (
	"context"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// Transient failures are retried up to retry_attempts times within the deadline. Any other result ends the request.
func TestRetries(t *testing.T) {
	t.Parallel()
	throttled := oraclesim.Fault{Kind: "status", Status: 429, RetryAfter: "0", Count: 1}
	unavailable := oraclesim.Fault{Kind: "status", Status: 503, RetryAfter: "0", Count: 1}
	always := unavailable
	always.Count = 0
	refused := oraclesim.Fault{Kind: "status", Status: 401, Count: 1}
	answered := func(outcome oracle.Outcome, status int) oracle.Answer {
		return oracle.Answer{Outcome: outcome, Delivery: oracle.Answered, HTTPStatus: status, Detail: anything}
	}

	unanswered := oracle.Answer{Outcome: oracle.NoConnection, Delivery: oracle.Unanswered, Detail: anything}
	notSent := oracle.Answer{Outcome: oracle.NoConnection, Delivery: oracle.NotSent, Detail: anything}
	tests := map[string]struct {
		faults   []oraclesim.Fault
		attempts int
		deadline time.Duration
		want     oracle.Answer
		logins   int
	}{
		"none allowed":                {[]oraclesim.Fault{unavailable}, 0, patience, answered(oracle.Unavailable, 503), 1},
		"one allowed, one needed":     {[]oraclesim.Fault{unavailable}, 1, patience, answered(oracle.OK, 200), 2},
		"one allowed, two needed":     {[]oraclesim.Fault{unavailable, throttled}, 1, patience, answered(oracle.Throttled, 429), 2},
		"ten allowed, all needed":     {[]oraclesim.Fault{always}, 10, patience, answered(oracle.Unavailable, 503), 11},
		"a refusal ends it":           {[]oraclesim.Fault{unavailable, refused}, 10, patience, answered(oracle.Refused, 401), 2},
		"a refusal is never repeated": {[]oraclesim.Fault{refused}, 10, patience, answered(oracle.Refused, 401), 1},
		"a 403 is repeated only once": {[]oraclesim.Fault{{Kind: "status", Status: 403}}, 10, patience, answered(oracle.Blocked, 403), 2},
		"a page is never repeated":    {[]oraclesim.Fault{{Kind: "sso_page", Count: 1}}, 10, patience, answered(oracle.UnexpectedContent, 200), 1},
		"a lost reply ends it":        {[]oraclesim.Fault{throttled, {Kind: "lost_reply", Count: 1}}, 10, patience, unanswered, 2},
		"a reset ends it":             {[]oraclesim.Fault{unavailable, {Kind: "reset", Count: 1}}, 10, patience, unanswered, 2},
		"a broken body is an answer":  {[]oraclesim.Fault{{Kind: "truncated", Count: 1}}, 10, patience, answered(oracle.UnexpectedContent, 200), 1},
		"a drop before TLS, then 429": {[]oraclesim.Fault{{Kind: "drop", Count: 1}, throttled}, 2, patience, answered(oracle.OK, 200), 2},
		"a drop after an answer":      {[]oraclesim.Fault{throttled, {Kind: "drop", Skip: 1}}, 2, patience, notSent, 1},
		"Retry-After beyond the deadline": {
			[]oraclesim.Fault{{Kind: "status", Status: 429, RetryAfter: "300"}}, 10, patience, answered(oracle.Throttled, 429), 1,
		},
		"a Retry-After that is a word": {
			[]oraclesim.Fault{{Kind: "status", Status: 503, RetryAfter: "soon", Count: 1}},
			1, patience,
			answered(oracle.OK, 200), 2,
		},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := startSim(t, test.faults...)
			p.endpoint.MaxRequestRetries = test.attempts
			wantAnswer(t, ask(within(t, test.deadline), newClient(t), p.endpoint, login()), test.want)
			if p.logins() != test.logins {
				t.Errorf("%d requests with the password reached the pod, want %d", p.logins(), test.logins)
			}
		})
	}
}

// A request that is cancelled while it waits for the response may have been a refused login, so it counts as unanswered.
func TestCancelInFlightIsUnanswered(t *testing.T) {
	t.Parallel()
	p := startSim(t, oraclesim.Fault{Kind: "hang"})
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	go func() {
		_, _ = p.sim.Pod().AwaitRequest(ctx, func(r oraclesim.Request) bool { return r.HadPassword })
		cancel()
	}()

	wantAnswer(t, ask(ctx, newClient(t), p.endpoint, login()),
		oracle.Answer{Outcome: oracle.NoConnection, Delivery: oracle.Unanswered, Detail: "cancelled"})
	if p.logins() != 1 {
		t.Errorf("%d requests with the password, want 1", p.logins())
	}
}

// A ping carries no password, so it may be retried after any connection failure.
func TestPing(t *testing.T) {
	t.Parallel()
	type digest struct {
		Outcome  oracle.Outcome
		Delivery oracle.Delivery
		Status   int
		Requests int
	}

	tests := map[string]struct {
		fault oraclesim.Fault
		want  digest
	}{
		"the pod's own 401":            {oraclesim.Fault{Kind: "drop", Count: 1}, digest{oracle.Refused, oracle.Answered, 401, 1}},
		"a page":                       {oraclesim.Fault{Kind: "sso_page"}, digest{oracle.UnexpectedContent, oracle.Answered, 200, 1}},
		"a reset, then an answer":      {oraclesim.Fault{Kind: "reset", Count: 1}, digest{oracle.Refused, oracle.Answered, 401, 2}},
		"resets":                       {oraclesim.Fault{Kind: "reset"}, digest{oracle.NoConnection, oracle.Unanswered, 0, 2}},
		"a lost reply, then an answer": {oraclesim.Fault{Kind: "lost_reply", Count: 1}, digest{oracle.Refused, oracle.Answered, 401, 2}},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := startSim(t, test.fault)
			answer := newClient(t).Ping(within(t, patience), p.endpoint)
			requests := p.sim.Pod().Requests()
			if diff := cmp.Diff(test.want, digest{answer.Outcome, answer.Delivery, answer.HTTPStatus, len(requests)}); diff != "" {
				t.Error(diff)
			}
			for _, r := range requests {
				if r.User != "" || r.HadPassword || r.Path != "/fscmRestApi/resources/11.13.18.05/ledgersLOV" {
					t.Errorf("request = %+v", r)
				}
			}
		})
	}
}
