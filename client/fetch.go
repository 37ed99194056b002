package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

var errNotFound = errors.New("it holds no credential: check the path and the integration's name")

// fetch reads Options.Path, or Options.Fallback if the integration has no credential at the first path. The withdrawn result is true if err
// means that the permission or the credential is gone, and false for an outage.
//
// If the cached credential is usable and the first path recently had none, a good password from Options.Fallback is enough.
func (c *Client) fetch(ctx context.Context, arguments url.Values, usable bool) (got Credential, withdrawn bool, err error) {
	began := clock.Monotonic()
	if usable && began.Before(c.skipPathUntil) {
		got, err = c.fetchPath(ctx, c.options.Fallback, arguments)
		if err == nil && got.state.sendable() {
			return got, false, nil
		}
	}

	c.skipPathUntil = time.Time{}
	got, err = c.fetchPath(ctx, c.options.Path, arguments)
	if c.options.Fallback == "" || !lacksCredential(err) {
		return got, IsWithdrawn(err), err
	}

	got, fallbackErr := c.fetchPath(ctx, c.options.Fallback, arguments)
	if errors.Is(err, errNotFound) && errors.Is(fallbackErr, errNotFound) {
		return Credential{}, true, fmt.Errorf("there is none, nor at %s: check the path and the integration's name", c.options.Fallback)
	}
	if fallbackErr != nil {
		return Credential{}, IsWithdrawn(fallbackErr), fmt.Errorf("%w; and at %s: %w", err, c.options.Fallback, fallbackErr)
	}

	if !got.byToken() && got.state.sendable() {
		c.skipPathUntil = began.Add(pathRetry)
	}
	return got, false, nil
}

// lacksCredential reports whether err means that the path does not exist, or that the integration has no signer or no password. Only these
// errors lead to a read of Options.Fallback. The message is compared because Vault's errors have no code. Status 400 alone is ambiguous: it
// may also mean, for example, that the signer does not allow the user.
func lacksCredential(err error) bool {
	var answer *api.ResponseError
	if !errors.As(err, &answer) || answer.StatusCode != http.StatusBadRequest {
		return errors.Is(err, errNotFound)
	}
	text := strings.Join(answer.Errors, " ")
	return strings.Contains(text, "has no access tokens") || strings.Contains(text, "has no password")
}

func (c *Client) fetchPath(ctx context.Context, path string, arguments url.Values) (Credential, error) {
	began := clock.Monotonic()
	answer, err := c.readPath(ctx, path, arguments)
	if err != nil {
		return Credential{}, err
	}
	got, err := parse(answer)
	if err == nil && got.byToken() && !clock.Monotonic().Before(got.end(began)) {
		return Credential{}, errors.New("its token ends at once, and there is no other yet: look at the integration's status")
	}
	return got, err
}

// arguments returns the query for the next Vault read. The engine ignores parameters that do not apply. The caller must hold c.mu.
func (c *Client) arguments(now time.Time) url.Values {
	arguments := url.Values{"watch": {"true"}}
	c.addReplicaArguments(arguments)
	if minTTL := c.minTTL(now); minTTL > 0 {
		arguments.Set("min_ttl", strconv.Itoa(int(minTTL.Seconds())))
	}
	return arguments
}
