package backend

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/store"
	"vault-plugin-secrets-oracle-financials/rotation/tokens"
)

// errorResponse converts err to the response for Vault's client. Do not wrap the returned logical.CodedError: the SDK passes its HTTP
// status on to Vault only if the error has exactly that type (vault/sdk plugin/pb/translation.go).
func errorResponse(mount shell.Mount, err error) (*logical.Response, error) {
	var user *usererror.Error
	switch {
	case errors.As(err, &user) && user.Code.Status() == http.StatusBadRequest:
		// Vault passes the data of an error response on to its client only if the status is 400.
		response := logical.ErrorResponse(mount.Fill(user.Text))
		response.Data["data"] = map[string]any{
			"code":      string(user.Code),
			"throttled": user.Throttled,
			"failure":   user.Failure,
			"denial":    user.Denial,
		}
		return response, nil
	case errors.As(err, &user):
		return nil, logical.CodedError(user.Code.Status(), mount.Fill(user.Text))
	case errors.As(err, new(tokens.PacedError)): // token requests are being rate-limited; Vault's clients retry a 503
		return nil, logical.CodedError(http.StatusServiceUnavailable, err.Error())
	case tokens.IsNoToken(err): // Vault uses 502 for the failure of an upstream service
		return nil, logical.CodedError(http.StatusBadGateway, mount.Fill(err.Error()))
	case errors.Is(err, context.DeadlineExceeded):
		return nil, logical.CodedError(http.StatusServiceUnavailable,
			"the engine could not finish in time. Read the path to see what was stored, then try again")
	case strings.Contains(err.Error(), logical.ErrReadOnly.Error()):
		// Returning ErrReadOnly makes Vault forward the request to the active node. The case compares texts, because a storage error loses
		// its type over gRPC.
		return nil, logical.ErrReadOnly
	case store.StorageFailed(err):
		return nil, logical.CodedError(http.StatusInternalServerError, err.Error()+": look for the cause in Vault's log, then send the request again")
	case errors.Is(err, store.ErrNeedsUnreadable):
		return nil, logical.CodedError(http.StatusInternalServerError, mount.Fill(err.Error()))
	}

	return nil, err
}

// checkEnabled returns an error that names the integration or signer if it is disabled. The error offers no command, because
// enabling during a change of the password locks the account. Proxies tell it from Vault's own denial by the text "disabled=false".
func checkEnabled(ref store.Reference, disabled bool) error {
	if !disabled {
		return nil
	}
	return usererror.New(usererror.Disabled, "%s %q is disabled: wait, or ask its owner why. Do not set disabled=false yourself, because "+
		"somebody may be fixing the account", ref.Noun(), ref.Name)
}

// notRotatedError returns an error if the rotation certainly left the password unchanged. An error, unlike a warning, stops the caller's script.
// notRotatedError returns nil if the password changed or may have changed.
func notRotatedError(owner account.PasswordOwner, s account.Snapshot, outcome rotation.Outcome) error {
	if !outcome.Failure.ChangedNothing() {
		return nil
	}
	if store.StorageFailed(outcome.Err) {
		return fmt.Errorf("nothing was rotated: %w", outcome.Err)
	}

	words := failureWithDetail(wording.RotationFailureText(s, outcome.Failure, clock.Now()), outcome)
	if outcome.Denial != lockout.Allowed {
		words += ". No login was sent, because " + wording.DenialText(lockout.Decision{Denial: outcome.Denial, Until: outcome.RetryAt})
	}

	words += wording.RotationFailureAdvice(owner, outcome.Failure, s.Integration)
	return &usererror.Error{
		Code:      usererror.RotationFailed,
		Text:      "nothing was rotated, because " + words,
		Throttled: outcome.Throttled,
		Failure:   string(outcome.Failure),
		Denial:    string(outcome.Denial),
	}
}

// failureWithDetail joins the general text of a rotation's failure and the outcome's detail. If a directory may not serve the user, the
// detail stands alone, because it has the exact cause and the same next step as the general text.
func failureWithDetail(general string, outcome rotation.Outcome) string {
	if outcome.Failure == account.DirectoryForbids && outcome.Detail != "" {
		return outcome.Detail
	}
	return wording.WithDetail(general, outcome.Detail)
}

// errWatched returns the error of each path that serves or changes a login, for a watched user. It avoids the words by which package client
// recognizes that another path has the credential.
func errWatched(name string) error {
	return usererror.New(usererror.NoPassword, "this user is only watched, so Vault holds no login to serve or change. Ask whoever has the "+
		"password, or store the password with `vault patch MOUNT/integrations/%s password=@FILE`", name)
}
