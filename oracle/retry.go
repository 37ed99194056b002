package oracle

import (
	"context"
	"errors"
	"math/rand/v2"
	"net/http"
	"net/url"
	"time"

	"github.com/hashicorp/go-retryablehttp"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/evidence"
	"vault-plugin-secrets-oracle-financials/internal/netfail"
	"vault-plugin-secrets-oracle-financials/internal/netproxy"
)

// TimeoutDetail is the Detail of an Answer whose request got no response before its deadline.
const TimeoutDetail = "no response in time"

type requestRetryState struct {
	trip          *attemptTrackingTransport
	isLogin       bool // the request carries a password or a client's secret
	testsPodLogin bool // see request.testsPodLogin
	noJitter      bool
	attemptsMade  int
	nextDelay     time.Duration
}

// shouldRetry implements retryablehttp.CheckRetry. It declines a retry that would start after the deadline, because the current response
// is more informative than a timeout.
func (r *requestRetryState) shouldRetry(ctx context.Context, response *http.Response, err error) (bool, error) {
	r.nextDelay = r.jittered(retryablehttp.DefaultBackoff(retryWaitMin, retryWaitMax, r.attemptsMade, response))
	r.attemptsMade++
	if ctx.Err() != nil || !fitsBeforeDeadline(ctx, r.nextDelay) {
		return false, nil //nolint:nilerr // the caller reports the original error
	}
	if err != nil {
		return r.isRetryable(err), nil
	}
	if r.testsPodLogin && evidence.GatewayLostResponse(response.StatusCode) {
		return false, nil
	}
	return response.StatusCode == http.StatusTooManyRequests ||
		(response.StatusCode >= http.StatusInternalServerError && response.StatusCode != http.StatusNotImplemented), nil
}

func (r *requestRetryState) isRetryable(err error) bool {
	if r.isLogin && r.trip.mayHaveReachedServer() {
		return false
	}
	return !netfail.IsTLS(err) && !errors.Is(err, errTooLate)
}

// backoff implements retryablehttp.Backoff. It returns the delay that shouldRetry computed from Retry-After or by exponential backoff.
func (r *requestRetryState) backoff(time.Duration, time.Duration, int, *http.Response) time.Duration {
	return r.nextDelay
}

// jittered adds up to 20% to wait, so that the integrations of a pod do not retry together. A negative wait comes from an
// overflowing Retry-After and is treated as maxRetryAfter.
func (r *requestRetryState) jittered(wait time.Duration) time.Duration {
	if wait < 0 || wait > maxRetryAfter {
		wait = maxRetryAfter
	}
	if r.noJitter {
		return wait
	}
	return wait + rand.N(wait/5+1) //nolint:gosec // G404: spreading load needs no cryptographic randomness
}

func fitsBeforeDeadline(ctx context.Context, wait time.Duration) bool {
	deadline, bounded := ctx.Deadline()
	return !bounded || clock.Monotonic().Add(wait).Before(deadline)
}

// transportFailure converts a transport error to an Answer.
func transportFailure(err error, trip *attemptTrackingTransport, auth credential) Answer {
	// The delivery says whether Oracle may have counted a login.
	answer := Answer{Outcome: NoConnection, Delivery: NotSent}
	switch {
	case trip.status != 0: // the last attempt got a response, and the request ended while waiting to retry
		outcome, _ := classify(trip.status, nil, nil, false, nil)
		answer = Answer{Outcome: outcome, Delivery: Answered, HTTPStatus: trip.status}
	case trip.mayHaveReachedServer() && !errors.Is(err, errTooLate): // with errTooLate there was a connection, but deadlineConn refused to write
		answer.Delivery = Unanswered
	}

	// Cancellations, proxy failures and timeouts get a message of their own. For any other failure, Detail is the text of err.
	switch cause := netfail.CauseOf(err); {
	case cause == netfail.Cancelled:
		answer.Detail = "the request was cancelled"
		return answer
	case answer.Delivery == Answered: // keep the outcome of the last response
	case cause == netfail.Proxy:
		answer.Detail = netproxy.Explain(err).Error()
		return answer
	case isTimeout(err):
		answer.Outcome = Timeout
		answer.Detail = TimeoutDetail
		return answer
	case answer.Delivery == NotSent && netfail.IsTLS(err):
		answer.Outcome = TLSFailure
	}

	if wrapped, ok := errors.AsType[*url.Error](err); ok {
		err = wrapped.Err // omit the URL, which the operator knows
	}
	answer.Detail = sanitize(err.Error(), auth)
	return answer
}

func isTimeout(err error) bool { return netfail.IsTimeout(err) || errors.Is(err, errTooLate) }
