package oracle

import (
	"context"
	"net/http"

	"vault-plugin-secrets-oracle-financials/internal/evidence"
)

// classifyForbidden returns the outcome of a 403 and, for the firewall, its code as the message.
func classifyForbidden(header http.Header, body []byte) (Outcome, string) {
	switch mark := evidence.FirewallMark(body); {
	case mark != "":
		return Firewall, "blocked by Oracle's firewall, " + mark
	case looksLikeHTML(header, body):
		return UnexpectedContent, ""
	case evidence.IsFusionError(header.Get("Content-Type"), body):
		return Forbidden, ""
	}
	return Blocked, ""
}

// isInconclusive403 reports whether the answer is a 403 that proves no login. Another resource may still prove it.
func isInconclusive403(answer Answer) bool {
	return answer.HTTPStatus == http.StatusForbidden && !answer.Outcome.ProvesLogin()
}

// doPastStray403 is like do, but repeats the request once after an inconclusive 403, because gateways send stray ones. The request must
// change nothing in Oracle.
func (c *Client) doPastStray403(ctx context.Context, endpoint Endpoint, req request) Answer {
	if answer := c.do(ctx, endpoint, req); !isInconclusive403(answer) {
		return answer
	}
	return c.do(ctx, endpoint, req)
}

// treatRefusedAsForbidden changes the outcome Refused to Forbidden. It is for a request with a token that the identity domain has just
// issued: a 401 then means that the client lacks an app role, for which the domain does not answer 403.
func treatRefusedAsForbidden(answer Answer) Answer {
	if answer.Outcome == Refused {
		answer.Outcome = Forbidden
	}
	return answer
}
