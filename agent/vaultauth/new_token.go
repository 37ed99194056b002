package vaultauth

import (
	"context"
	"net/http"
	"time"
)

// A standby node of OpenBao checks tokens itself, and answers 403 to one that has not been replicated to it yet. That looks exactly like a
// missing permission. One accepted request does not end the doubt, because a load balancer may send the next one to another node.
const (
	// newTokenPeriod is how long after the session's own login a denied request is repeated. A missing permission shows that much later.
	newTokenPeriod = 3 * time.Second
	// newTokenPause is the pause before each repetition.
	newTokenPause = 250 * time.Millisecond
)

// retryDenialsOfNewToken makes s.client repeat a request that is denied just after a login. That is safe for a write too, because a 403
// means that nothing was done. Logins use s.authClient, and so are never repeated.
func (s *Session) retryDenialsOfNewToken() {
	s.client.SetMaxRetries(int(newTokenPeriod / newTokenPause))
	s.client.SetBackoff(func(_, _ time.Duration, _ int, _ *http.Response) time.Duration { return newTokenPause })
	s.client.SetCheckRetry(func(ctx context.Context, response *http.Response, err error) (bool, error) {
		denied := err == nil && response.StatusCode == http.StatusForbidden

		// Leave time for the next answer. Otherwise a short --timeout would report a missing permission as a Vault that does not respond.
		deadline, limited := ctx.Deadline()
		hasTime := !limited || time.Until(deadline) > 2*newTokenPause

		return denied && hasTime && s.hasNewToken(), ctx.Err()
	})
}

// hasNewToken reports whether the session's own login created its token less than newTokenPeriod ago.
func (s *Session) hasNewToken() bool {
	current := s.currentToken()
	return current != nil && !s.method.usesSuppliedToken && time.Since(current.loginAt) < newTokenPeriod
}
