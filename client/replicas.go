package client

import (
	"fmt"
	"net/url"
	"strconv"
	"time"
)

// Several processes may send one password, and Oracle counts their failed logins towards one lock. So a Client says who it is when it reads
// creds/, and the engine divides the account's attempts:
//
//	reader_id          a random text that stays the same for the life of the Client
//	own_failed_logins  the failed logins of this Client alone, which the engine adds to those of the others
//	login_limit        the engine's answer: how many logins the Client may have in flight
//
// The engine's side is Readers in package lockout.

// limitLifetime is how long a login_limit above one applies. The engine forgets a Client that does not read again.
const limitLifetime = time.Second

// addReplicaArguments adds the Client's ID and its own failed logins to the query of a read. The caller must hold c.mu.
func (c *Client) addReplicaArguments(arguments url.Values) {
	arguments.Set("reader_id", c.id)
	if failures := c.cached.ownFailures(); failures > 0 {
		arguments.Set("own_failed_logins", strconv.Itoa(failures))
	}
}

// ownFailures returns how many of the Client's own logins Oracle has probably counted as failed. Logins without an answer count only after
// a refusal, because pods stall far more often than passwords end. A refused test is left out, because the engine counts it as its own.
func (cc *cachedCredential) ownFailures() (n int) {
	if cc == nil || cc.byToken() {
		return 0
	}

	kinds := answered
	if cc.charges.has(refused) {
		kinds = failed | inFlight
	}
	for _, c := range cc.charges.only(kinds) {
		if isRefusedTest := c.testsCredential && c.kind == refused; !c.ofOtherProcess && !isRefusedTest {
			n++
		}
	}
	return n
}

// sharedLimit returns how many of most logins the Client may have in flight beside its replicas. See yields for a limit of 0.
func (cc *cachedCredential) sharedLimit(most int, now time.Time) int {
	if cc.hasLoginLimit && (cc.loginLimit < most || now.Sub(cc.readAt) >= limitLifetime) {
		return 1
	}
	return most
}

// wantsNewLimit reports whether a read of Vault could let a waiting request go. The caller must hold c.mu.
func (c *Client) wantsNewLimit() bool {
	cc := c.cached
	secondRequest := c.options.MaxInFlight == 0 && cc.charges.count(inFlight|failed) == 1
	return cc.hasLoginLimit && (cc.loginLimit == 0 || secondRequest)
}

// yields reports whether the Client must leave the account's remaining attempts to other processes. An outage of Vault does not make a
// Client yield for good, unless logins have failed. The caller must hold c.mu.
func (c *Client) yields(now time.Time) bool {
	cc := c.cached
	if !cc.hasLoginLimit || cc.loginLimit > 0 || cc.forgiven {
		return false
	}
	return cc.readerFailures > 0 || !c.vaultFails(now)
}

// yieldError returns the error for a request that arrived at the given time and has waited too long for other processes, or nil.
func (c *Client) yieldError(arrived, now time.Time) error {
	if now.Sub(arrived) < testWait {
		return nil
	}
	return fmt.Errorf("failed logins of other processes leave no attempt for the password at %s: %w", c.source(), ErrRefused)
}
