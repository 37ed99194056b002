package rotation

import (
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/rotation/jobs"
)

// This file says how long the test of a token may take.

const (
	// domainTimeout limits the wait for a token. It leaves time for the pod and for a password if the identity domain hangs.
	domainTimeout = 15 * time.Second
	// minPodTime is the shortest timeout for testing a token at the pod. It applies if the other logins of the same Vault request need the
	// rest of its time.
	minPodTime = 15 * time.Second
	// retestDelay is the delay before a token is tested again if the pod needed more than minPodTime. By then, the Vault request that ran
	// the first test has ended.
	retestDelay = time.Minute
	// commitTime is the part of a request that a write keeps for storing the integration.
	commitTime = time.Second / 2
)

// A tokenLoginTimeLimit says how long the pod may take to answer the test of a token. The zero value allows jobs.LoginTimeout, as for a password.
type tokenLoginTimeLimit struct {
	requestEnd        time.Time // the deadline of the request that waits for the result, or zero
	alsoTestsPassword bool      // the Vault request is a check that also tests a password, so the token gets only minPodTime
}

// tokenLoginTimeLimitOf returns the limit for a token whose result must be stored by the deadline of ctx, if that has one.
func tokenLoginTimeLimitOf(ctx context.Context) tokenLoginTimeLimit {
	deadline, _ := ctx.Deadline()
	return tokenLoginTimeLimit{requestEnd: deadline}
}

// timeoutAt returns the time that the pod gets for a token that is sent now.
func (l tokenLoginTimeLimit) timeoutAt(now time.Time) time.Duration {
	switch {
	case l.alsoTestsPassword:
		return minPodTime
	case l.requestEnd.IsZero():
		return jobs.LoginTimeout
	}

	left := l.requestEnd.Sub(now) - jobs.SaveTimeout
	return min(max(left, minPodTime), jobs.LoginTimeout)
}

// timeBeforeCommit returns how long a write may still wait for Oracle, and at most limit. Nothing can be stored after the deadline of ctx.
func timeBeforeCommit(ctx context.Context, limit time.Duration) time.Duration {
	deadline, bounded := ctx.Deadline()
	if !bounded {
		return limit
	}
	return min(limit, time.Until(deadline)-commitTime)
}
