package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/vault/api"
)

// errNothing is what a path without an answer comes to.
var errNothing = errors.New("it holds no credential: check the path and the integration's name")

// vaultWithArguments is a Vault that can be asked for a token that lives so long. Vault's own client can.
type vaultWithArguments interface {
	ReadWithDataWithContext(ctx context.Context, path string, arguments map[string][]string) (*api.Secret, error)
}

// ask reads Path, and Fallback if the integration does not have the kind of access that Path serves. withdrawn reports whether
// the error is Vault's decision rather than an outage.
func (c *Client) ask(ctx context.Context, arguments url.Values) (got Credential, withdrawn bool, err error) {
	got, err = c.askAt(ctx, c.options.Path, arguments)
	if c.options.Fallback == "" || !hasNothing(err) {
		return got, IsWithdrawn(err), err
	}
	got, fallbackErr := c.askAt(ctx, c.options.Fallback, arguments)
	if errors.Is(err, errNothing) && errors.Is(fallbackErr, errNothing) {
		return Credential{}, true, fmt.Errorf("there is none, nor at %s: check the path and the integration's name", c.options.Fallback)
	}
	if fallbackErr != nil {
		return Credential{}, IsWithdrawn(fallbackErr), fmt.Errorf("%w; and at %s: %w", err, c.options.Fallback, fallbackErr)
	}
	return got, false, nil
}

// hasNothing reports whether the path does not exist, or the integration has no signer or no password. A signer that does not
// allow the user also answers 400, and must not lead to the password. Vault's errors have no code, so the text decides.
func hasNothing(err error) bool {
	var answer *api.ResponseError
	if !errors.As(err, &answer) || answer.StatusCode != http.StatusBadRequest {
		return errors.Is(err, errNothing)
	}
	text := strings.Join(answer.Errors, " ")
	return strings.Contains(text, "has no access tokens") || strings.Contains(text, "has no password")
}

// IsWithdrawn reports whether an error from Vault means that the permission or the credential is gone, rather than an outage.
func IsWithdrawn(err error) bool {
	var answer *api.ResponseError
	denials := []int{http.StatusBadRequest, http.StatusForbidden, http.StatusNotFound}
	return errors.Is(err, errNothing) || errors.As(err, &answer) && slices.Contains(denials, answer.StatusCode)
}

// askAt reads one path.
func (c *Client) askAt(ctx context.Context, path string, arguments url.Values) (Credential, error) {
	began := time.Now()
	answer, err := c.readPath(ctx, path, arguments)
	if err != nil {
		return Credential{}, err
	}
	got, err := parse(answer)
	if err == nil && got.byToken() && !time.Now().Before(got.end(began)) {
		return Credential{}, errors.New("its token ends at once, and there is no other yet: look at the integration's status")
	}
	return got, err
}

func (c *Client) readPath(ctx context.Context, path string, arguments url.Values) (*api.Secret, error) {
	if vault, can := c.options.Vault.(vaultWithArguments); can {
		return vault.ReadWithDataWithContext(ctx, path, arguments)
	}
	return c.options.Vault.ReadWithContext(ctx, path)
}

// arguments returns the parameters of the next read. The engine ignores those that a path does not have. The lock is held.
func (c *Client) arguments(now time.Time) url.Values {
	arguments := url.Values{"watch": {"true"}}
	if minTTL := c.minTTL(now); minTTL > 0 {
		arguments.Set("min_ttl", strconv.Itoa(int(minTTL.Seconds())))
	}
	if c.held.refused() && !c.held.byToken() {
		arguments.Set("refused_version", strconv.Itoa(c.held.Version))
		arguments.Set("refused_logins", strconv.Itoa(c.held.strikes+c.held.inFlight))
	}
	return arguments
}
