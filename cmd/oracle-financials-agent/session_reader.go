package main

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/output"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
	"vault-plugin-secrets-oracle-financials/client"
)

// sessionReader reads from Vault for the proxies. It uses the latest session, because a configuration reload can replace the session.
type sessionReader struct {
	session atomic.Pointer[vaultauth.Session]
	pacer   atomic.Pointer[vaultauth.Pacer] // nil unless reads wait for a rate limit quota
}

// ReadWithContext implements client.Vault.
func (l *sessionReader) ReadWithContext(ctx context.Context, path string) (*api.Secret, error) {
	return l.ReadWithDataWithContext(ctx, path, nil)
}

// ReadWithDataWithContext reads with query parameters, which the client package uses to request a minimum token lifetime.
func (l *sessionReader) ReadWithDataWithContext(ctx context.Context, path string, arguments map[string][]string) (*api.Secret, error) {
	session := l.session.Load()
	vault, err := session.Client()
	var failure *vaultauth.Failure
	if errors.As(err, &failure) && (failure.Reason == vaultauth.Refused || failure.Reason == vaultauth.Unready) {
		// A refused Vault login means that access was withdrawn. Report it as a 403 so that the proxy stops using its cached
		// credential. The proxy would take a plain error for an outage and keep working.
		return nil, vaultError{failure.Text, &api.ResponseError{StatusCode: http.StatusForbidden}}
	}

	if err != nil {
		return nil, err
	}

	var answer *api.Secret
	err = cmp.Or(l.pacer.Load(), vaultauth.NewPacer(0, nil)).Do(ctx, func() (err error) {
		answer, err = client.Read(ctx, vault.Logical(), path, arguments)
		return err
	})

	var refused *api.ResponseError
	if errors.As(err, &refused) && isDenial(refused) && client.IsWithdrawn(err) {
		session.ReportForbidden()
	}

	if err != nil {
		return nil, vaultError{describeVaultError(err, path), err}
	}
	return answer, nil
}

// vaultError is an error with a one-sentence message. It wraps Vault's error so that the client package can read the status code.
type vaultError struct {
	text  string
	cause error
}

func (f vaultError) Error() string { return f.text }
func (f vaultError) Unwrap() error { return f.cause }

// isDenial reports whether Vault itself denied a request. The engine answers 403 too, for an integration or signer that is disabled.
// Vault passes no error code with a 403, so only the engine's phrase "disabled=false" tells the two apart.
func isDenial(answer *api.ResponseError) bool {
	return answer.StatusCode == http.StatusForbidden && !strings.Contains(vaultauth.ErrorResponseText(answer), "disabled=false")
}

// describeVaultError describes the failed read of path, which has the form MOUNT/KIND/NAME.
func describeVaultError(err error, path string) string {
	if unavailable := vaultauth.AsOutage(err); unavailable != nil {
		return unavailable.Text
	}

	var answer *api.ResponseError
	switch {
	case !errors.As(err, &answer):
		return output.PrintableLine(err.Error())
	case vaultauth.MayBeAuditFailure(err):
		return "Vault returned 500: " + vaultauth.AuditAdvice
	case isDenial(answer):
		folder, name := estate.SplitName(path)
		mount, _ := estate.SplitName(folder)
		return "Vault denied the request: give the token the policy that `" + estate.AgentCommandLine("policy", mount, "proxy", name) + "` prints"
	}

	return "Vault returned " + strings.TrimSpace(strconv.Itoa(answer.StatusCode)+" "+vaultauth.ErrorResponseText(answer))
}
