package client

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"

	"github.com/hashicorp/vault/api"
)

// ErrNoPlugin means that the mount exists, but that Vault cannot run its plugin.
var ErrNoPlugin = errors.New("the plugin of this mount is not running: check on every Vault node that the plugin's file is in " +
	"plugin_directory and is executable, and that the catalog has the mount's version with that file's checksum; if the error stays, run " +
	"vault operator step-down or restart the active node")

// ErrNotVault means that the response came from another server, such as a load balancer in front of Vault.
var ErrNotVault = errors.New("the server that responded is not Vault: check Vault's address, and any proxy in front of Vault")

// pluginFailure matches Vault's messages about a plugin that does not run. They have no code, and their status is misleading. After a
// restart Vault answers 404, as for a mount that is gone. After the plugin has ended it answers 500, or 403 if the operating system's
// error is "permission denied".
var pluginFailure = regexp.MustCompile(`backend is nil|checksums did not match|error verifying checksum|fork/exec |` +
	`plugin not found in the catalog|Unrecognized remote plugin message|plugin exited before|waiting for plugin to start|` +
	`plugin is shut down|rpc error: code = Unavailable`)

// vaultWithArguments is a Vault that accepts query parameters such as min_ttl, as Vault's own client does.
type vaultWithArguments interface {
	ReadWithDataWithContext(ctx context.Context, path string, arguments map[string][]string) (*api.Secret, error)
}

// Read reads a path like logical.ReadWithDataWithContext, but returns nil and no error only if Vault says that the path does not exist.
// That method returns the same for a plugin that does not run, and for some answers of a load balancer. An implementation of Vault that
// wraps an *api.Logical should call Read, so that the Client does not take these outages for a withdrawn credential.
func Read(ctx context.Context, logical *api.Logical, path string, arguments map[string][]string) (*api.Secret, error) {
	response, err := logical.ReadRawWithDataWithContext(ctx, path, arguments)
	if response == nil {
		return nil, err
	}
	defer response.Body.Close()

	// Something other than Vault may have answered, so a success counts only if the body has a field of Vault's responses.
	body, readErr := io.ReadAll(response.Body)
	var secret api.Secret
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.UseNumber()
	isSecret := decoder.Decode(&secret) == nil && (secret.Data != nil || secret.Warnings != nil || secret.WrapInfo != nil)

	switch cause := OutageCause(err); {
	case err == nil && readErr != nil:
		return nil, readErr
	case err == nil && !isSecret:
		return nil, ErrNotVault
	case err == nil:
		return &secret, nil
	case response.StatusCode == http.StatusNotFound && (IsWithdrawn(err) || secret.Warnings != nil): // KV's 404 has only warnings
		return nil, nil
	case cause != nil:
		return nil, fmt.Errorf("%w: %w", cause, err)
	}

	return nil, err
}

// OutageCause returns ErrNoPlugin or ErrNotVault if an error of Vault's client has that cause, and otherwise nil.
func OutageCause(err error) error {
	answer, ok := errors.AsType[*api.ResponseError](err)
	switch {
	case !ok:
		return nil
	case answer.RawError, answer.Errors == nil && answer.URL != "":
		// Vault always sends a list of errors, even an empty one. An error without a URL was not made from a response.
		return ErrNotVault
	case answer.StatusCode != http.StatusBadRequest && slices.ContainsFunc(answer.Errors, pluginFailure.MatchString):
		// A 400 is excluded because it may quote the user's input.
		return ErrNoPlugin
	}

	return nil
}

// IsWithdrawn reports whether an error from Vault means that the permission or the credential is gone, rather than an outage.
func IsWithdrawn(err error) bool {
	answer, ok := errors.AsType[*api.ResponseError](err)
	denials := []int{http.StatusBadRequest, http.StatusForbidden, http.StatusNotFound}
	return errors.Is(err, errNotFound) || (ok && slices.Contains(denials, answer.StatusCode) && OutageCause(err) == nil)
}

// readPath reads a path with the best method that Options.Vault has.
func (c *Client) readPath(ctx context.Context, path string, arguments map[string][]string) (*api.Secret, error) {
	switch vault := c.options.Vault.(type) {
	case *api.Logical:
		return Read(ctx, vault, path, arguments)
	case vaultWithArguments:
		return vault.ReadWithDataWithContext(ctx, path, arguments)
	}
	return c.options.Vault.ReadWithContext(ctx, path)
}
