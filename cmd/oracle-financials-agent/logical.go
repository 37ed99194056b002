package main

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/agent/login"
	"vault-plugin-secrets-oracle-financials/agent/output"
)

// logical reads Vault with the present token of the newest session.
type logical struct{ session atomic.Pointer[login.Session] }

// ReadWithContext implements client.Vault.
func (l *logical) ReadWithContext(ctx context.Context, path string) (*api.Secret, error) {
	return l.ReadWithDataWithContext(ctx, path, nil)
}

// ReadWithDataWithContext is how package client asks for a token that lives long enough.
func (l *logical) ReadWithDataWithContext(ctx context.Context, path string, arguments map[string][]string) (*api.Secret, error) {
	session := l.session.Load()
	vault, err := session.Client()
	var failure *login.Failure
	if errors.As(err, &failure) && (failure.Reason == login.Refused || failure.Reason == login.Unready) {
		// Without a token the permission is gone, so the proxy must not take this for an outage.
		return nil, vaultError{failure.Text, &api.ResponseError{StatusCode: http.StatusForbidden}}
	}
	if err != nil {
		return nil, err
	}
	answer, err := vault.Logical().ReadWithDataWithContext(ctx, path, arguments)
	var refused *api.ResponseError
	if errors.As(err, &refused) && refused.StatusCode == http.StatusForbidden {
		session.Rejected()
	}
	if err != nil {
		return nil, vaultError{inWords(err), err}
	}
	return answer, nil
}

// vaultError is an error of Vault's in one sentence, with the answer below it: package client looks at its status.
type vaultError struct {
	text  string
	cause error
}

func (f vaultError) Error() string { return f.text }
func (f vaultError) Unwrap() error { return f.cause }

func inWords(err error) string {
	if away := login.Unavailable(err); away != nil {
		return away.Text
	}
	var answer *api.ResponseError
	switch {
	case !errors.As(err, &answer):
		return output.Line(err.Error())
	case answer.StatusCode == http.StatusForbidden:
		return "Vault denied the request: give the token the policy deploy/policies/proxy.hcl with the path of this integration"
	}
	return "Vault answered " + strings.TrimSpace(strconv.Itoa(answer.StatusCode)+" "+login.Words(answer))
}
