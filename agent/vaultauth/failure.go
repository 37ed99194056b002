package vaultauth

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/client"
	"vault-plugin-secrets-oracle-financials/internal/netfail"
	"vault-plugin-secrets-oracle-financials/internal/netproxy"
	"vault-plugin-secrets-oracle-financials/internal/prose"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// Reason classifies a Failure.
type Reason string

// Reasons for a Failure.
const (
	// Unreachable means that Vault did not answer, or answered with a temporary error.
	Unreachable Reason = "unreachable"
	// Sealed means that Vault is sealed.
	Sealed Reason = "sealed"
	// Standby means that the request went to a standby node of Vault that cannot reach the active node.
	Standby Reason = "standby"
	// Refused means that Vault rejected the credentials.
	Refused Reason = "refused"
	// Unready means that there are no credentials to send, for example because a file is missing.
	Unready Reason = "unready"
)

// Failure is the error of a login or another request to Vault.
type Failure struct { //nolint:errname // the name already says that it is an error
	Reason      Reason
	Text        string // one sentence for the user, with the next step
	cause       error
	nextLoginAt time.Time // earliest time of the next login, or zero for the usual backoff
}

// Error returns f.Text.
func (f *Failure) Error() string { return f.Text }

// Unwrap returns the underlying error.
func (f *Failure) Unwrap() error { return f.cause }

// Status codes of Vault Enterprise's standby nodes, as documented for sys/health.
const (
	statusDRSecondary        = 472
	statusPerformanceStandby = 473
)

const quotaAdvice = "a rate limit quota of Vault refused the request for longer than the agent could wait. Run the command again, if necessary " +
	"with a longer --timeout. For the daemon, increase the quota or the agent's interval"

// AsOutage returns a Failure if err shows that Vault or a plugin is unavailable. Otherwise it returns nil.
func AsOutage(err error) *Failure {
	var response *api.ResponseError
	switch {
	case err == nil:
		return nil
	case IsQuota(err):
		return &Failure{Reason: Unreachable, Text: quotaAdvice, cause: err}
	case errors.As(err, &response):
		return outageFromResponse(response)
	case isTransport(err):
		return transportFailure(err)
	case errors.Is(err, client.ErrNotVault):
		return &Failure{Reason: Unreachable, Text: NotVaultText, cause: err}
	}

	return nil
}

// MayBeAuditFailure reports whether err may mean that no audit device could record a request or its response. This is only a guess, because
// Vault gives the same answer for some other internal errors.
func MayBeAuditFailure(err error) bool {
	message, failed := messageOfStatus(err, http.StatusInternalServerError)
	message = strings.ToLower(message)
	return failed && (message == "internal error" || strings.Contains(message, "failed to audit"))
}

// messageOfStatus reports whether err is a response with this status, and if so returns Vault's message.
func messageOfStatus(err error, status int) (message string, ok bool) {
	response, ok := errors.AsType[*api.ResponseError](err)
	if !ok || response.StatusCode != status {
		return "", false
	}
	return ErrorResponseText(response), true
}

// AuditAdvice explains an error for which MayBeAuditFailure is true.
const AuditAdvice = "usually no audit device could record the request or the response (a device may be full or unavailable, or may write to " +
	"syslog, which rejects large entries): check Vault's log, and add an audit device of type file"

// failureFromStatus500 returns a Failure if Vault answered a login or a token renewal with 500, and nil otherwise. That status says nothing about
// the credentials or the token.
func failureFromStatus500(err error) *Failure {
	message, failed := messageOfStatus(err, http.StatusInternalServerError)
	if !failed {
		return nil
	}

	advice := "check Vault's log"
	if MayBeAuditFailure(err) {
		advice = AuditAdvice
	}

	return &Failure{
		Reason: Unreachable,
		Text:   "Vault returned 500" + messageSuffix(message) + ": " + advice,
		cause:  err,
	}
}

// isBareDenial reports whether the response is a 403 that says only "permission denied". Vault answers an AppRole login that way if the
// role is locked or the auth method is not mounted. In both cases Vault has not checked the secret ID.
func isBareDenial(response *api.ResponseError) bool {
	return response != nil && response.StatusCode == http.StatusForbidden && ErrorResponseText(response) == "permission denied"
}

// countsToLockout reports whether Vault counts the failure towards locking an AppRole role. Vault does not count a failure to unwrap
// the secret ID, or a login from an IP address that the role forbids.
func countsToLockout(failure *Failure) bool {
	var response *api.ResponseError
	return failure.Reason == Refused && errors.As(failure.cause, &response) && strings.HasSuffix(response.URL, "/login") &&
		!isBareDenial(response) && !strings.Contains(ErrorResponseText(response), "CIDR restrictions")
}

// isTransport reports whether err means that no complete response arrived.
func isTransport(err error) bool {
	var request *url.Error
	var network net.Error
	return errors.As(err, &request) || errors.As(err, &network) || errors.Is(err, io.ErrUnexpectedEOF) ||
		errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
}

// NotVaultText is the error text for a response that evidently came from a server other than Vault.
const NotVaultText = "the server that responded is not Vault: check vault.address (or VAULT_ADDR), including http or https, and any proxy in front of Vault"

// outageFromResponse returns a Failure if an error response shows that Vault is unavailable, and nil otherwise.
func outageFromResponse(response *api.ResponseError) *Failure {
	message := ErrorResponseText(response)
	cause := client.OutageCause(response)
	fail := func(reason Reason, format string, values ...any) *Failure {
		return &Failure{Reason: reason, Text: fmt.Sprintf(format, values...), cause: response}
	}
	switch {
	case strings.Contains(message, "Vault is sealed"):
		return fail(Sealed, "Vault is sealed: unseal it, and run the command again if it has ended")
	case isStandby(response.StatusCode, message):
		return fail(Standby, "this Vault node is a standby that cannot reach an active node: "+
			"check the cluster, or set vault.address to a load balancer for its nodes")
	case errors.Is(cause, client.ErrNoPlugin):
		return fail(Unreachable, "%v", cause)
	case response.StatusCode == http.StatusTooManyRequests:
		return fail(Unreachable, "Vault, or a proxy in front of it, returned 429%s: check its limits, and that the address leads to the active node",
			messageSuffix(message))
	case response.StatusCode == http.StatusPreconditionFailed:
		return fail(Unreachable, "this Vault node has not replicated the latest changes yet: wait a moment, and run the command again if it has ended")
	case slices.Contains([]int{http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout}, response.StatusCode):
		return fail(Unreachable, "Vault, or a proxy in front of it, returned %d: check that Vault is running and has an active node (vault status)%s",
			response.StatusCode, messageSuffix(message))
	case errors.Is(cause, client.ErrNotVault):
		return fail(Unreachable, "%s (it returned %d)", NotVaultText, response.StatusCode)
	}

	return nil
}

// isStandby reports whether a response comes from a standby node of Vault. It matches the error texts of Vault 1.21.
func isStandby(status int, message string) bool {
	return status == statusDRSecondary || status == statusPerformanceStandby ||
		strings.Contains(message, "Vault is in standby mode") || strings.Contains(message, "active cluster node not found")
}

// transportFailure converts a network error to a Failure with advice.
func transportFailure(err error) *Failure {
	detail := oneLine(withoutURL(err).Error())

	var text string
	switch netfail.CauseOf(err) {
	case netfail.Cancelled:
		text = "the request to Vault was cancelled before the response arrived"
	case netfail.Proxy:
		text = "cannot connect to Vault, because " + netproxy.Explain(err).Error()
	case netfail.Timeout:
		text = "Vault did not respond in time: check whether it is overloaded, and whether this machine can reach it"
	case netfail.PlainHTTP:
		text = "Vault uses http at this address, but vault.address (or VAULT_ADDR) begins with https: correct the address"
	case netfail.Certificate:
		text = "Vault's certificate is not trusted (" + detail + "): set vault.ca_cert (or VAULT_CACERT) to the certificate of its CA"
		if errors.As(err, new(x509.HostnameError)) {
			text = "Vault's certificate is for another name (" + detail + "): set vault.address (or VAULT_ADDR) to a name that the certificate has"
		}
	default:
		text = "cannot connect to Vault (" + detail + "): check that it is running, and check vault.address (or VAULT_ADDR)"
	}

	return &Failure{Reason: Unreachable, Text: text, cause: err}
}

// withoutURL strips the URL from err, because the URL may contain a password.
func withoutURL(err error) error {
	if wrapped, ok := errors.AsType[*url.Error](err); ok {
		return wrapped.Err
	}
	return err
}

// maxMessageChars limits text that is quoted from Vault.
const maxMessageChars = 400

// maxRefusalChars limits the quoted error text of a request that the engine refused.
const maxRefusalChars = 2000

// ErrorResponseText returns the messages of an error response as one line. It returns "" for a body that is not JSON, such as a proxy's page.
func ErrorResponseText(response *api.ResponseError) string { return oneLine(messagesOf(response)) }

// LongErrorResponseText returns the messages of an error response as one line of up to maxRefusalChars. That is more than ErrorResponseText allows,
// to leave room for the engine's advice, which may concern several users.
func LongErrorResponseText(response *api.ResponseError) string {
	return truncatedLine(messagesOf(response), maxRefusalChars)
}

func messagesOf(response *api.ResponseError) string {
	if response.RawError {
		return ""
	}

	var messages []string
	for line := range strings.Lines(secret.RedactLogins(strings.Join(response.Errors, "\n"))) {
		// Vault formats several errors as a bulleted list under a heading such as "2 errors occurred:". Drop bullets and heading.
		line = strings.TrimPrefix(strings.TrimSpace(line), "* ")
		if line != "" && !strings.HasSuffix(line, "occurred:") {
			messages = append(messages, line)
		}
	}
	return strings.Join(messages, "; ")
}

// oneLine joins the lines of untrusted text, removes control characters and truncates the result.
func oneLine(text string) string { return truncatedLine(text, maxMessageChars) }

func truncatedLine(text string, limit int) string {
	line := prose.Line(text, ' ')
	short := prose.Shorten(line, limit)

	// If the cut falls inside a command in backticks, drop the whole command. A user who ran the truncated command could overwrite a list
	// with only its first values.
	if short != line && strings.Count(short, "`")%2 == 1 {
		return short[:strings.LastIndex(short, "`")] + "…"
	}
	return short
}

// messageSuffix formats Vault's message as the suffix of a sentence. It returns "" for an empty message.
func messageSuffix(message string) string {
	if message == "" {
		return ""
	}
	return " (message: " + message + ")"
}
