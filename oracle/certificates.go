package oracle

import (
	"context"
	"encoding/json"
	"net/http"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// An identity domain trusts a certificate only if it is registered in three places: as an OAuthPartnerCertificate, as an
// OAuthClientCertificate, and in the App resource of the OAuth application (OCI SDK, identity_domains).
const (
	partnerCertificates = "/admin/v1/OAuthPartnerCertificates"
	clientCertificates  = "/admin/v1/OAuthClientCertificates"
	applications        = "/admin/v1/Apps"

	partnerCertificateSchema = "urn:ietf:params:scim:schemas:oracle:idcs:OAuthPartnerCertificate"
	clientCertificateSchema  = "urn:ietf:params:scim:schemas:oracle:idcs:OAuthClientCertificate"
	patchSchema              = "urn:ietf:params:scim:api:messages:2.0:PatchOp"
)

// A Certificate lets an identity domain verify assertions, the signed JWTs with which a signer requests tokens.
type Certificate struct {
	ClientID string // the application that signs the assertions
	Alias    string
	DER      string // the DER encoding of the certificate, in Base64
}

// ImportCertificate makes an identity domain trust a certificate. It uses the directory's cached OAuth token and never logs in. It returns
// false if that token is missing or rejected. The outcome OK means that all steps succeeded. The call is safe to repeat after a crash.
func (c *Client) ImportCertificate(ctx context.Context, directory Directory, certificate Certificate) (Answer, bool) {
	return c.withCachedToken(ctx, directory, func(auth credential) Answer {
		for _, place := range []struct{ path, schema string }{{partnerCertificates, partnerCertificateSchema}, {clientCertificates, clientCertificateSchema}} {
			answer := c.changeSCIMResource(ctx, directory.Endpoint, auth, http.MethodPost, place.path, map[string]any{
				"schemas":               []string{place.schema},
				"certificateAlias":      certificate.Alias,
				"x509Base64Certificate": certificate.DER,
			})
			if answer.Outcome != OK {
				return answer
			}
		}

		return c.patchApplication(ctx, directory.Endpoint, auth, certificate.ClientID, map[string]any{
			"op":    "add",
			"path":  "certificates",
			"value": []any{map[string]string{"certAlias": certificate.Alias}},
		})
	})
}

// RemoveCertificate removes a certificate from the OAuth application and from the domain's client and partner certificates. It attempts
// every step and returns the first failure. A missing certificate or application is not a failure. It returns false if the directory's
// cached token is missing or rejected.
func (c *Client) RemoveCertificate(ctx context.Context, directory Directory, certificate Certificate) (Answer, bool) {
	return c.withCachedToken(ctx, directory, func(auth credential) Answer {
		answer := c.patchApplication(ctx, directory.Endpoint, auth, certificate.ClientID, map[string]any{
			"op":   "remove",
			"path": `certificates[certAlias eq "` + certificate.Alias + `"]`,
		})

		// It is not a failure if the application is gone or does not refer to the certificate (RFC 7644, 3.12: noTarget).
		if answer.Outcome == NotFound || answer.HTTPStatus == http.StatusBadRequest {
			answer = Answer{Outcome: OK, Delivery: Answered}
		}

		for _, place := range []string{clientCertificates, partnerCertificates} {
			id, removal := c.findResourceID(ctx, directory.Endpoint, auth, place, "certificateAlias", certificate.Alias)
			if removal.Outcome == OK {
				removal = c.changeSCIMResource(ctx, directory.Endpoint, auth, http.MethodDelete, place+"/"+id, nil)
			}
			if answer.Outcome == OK && removal.Outcome != NoRows {
				answer = removal
			}
		}

		return answer
	})
}

// withCachedToken calls work with the directory's cached token. It returns false if there is none or the domain rejects it. A rejection is
// returned as Forbidden, which is meant for a caller that has just logged in: a 401 for a new token means that the client lacks an app role.
func (c *Client) withCachedToken(ctx context.Context, directory Directory, work func(credential) Answer) (Answer, bool) {
	if directory.Kind != IdentityDomain {
		return unsent("only an identity domain has certificates"), true
	}

	token, found := c.tokens.findUsableOrRecent(directory)
	if !found || ctx.Err() != nil {
		return Answer{}, false
	}

	answer := work(credential{login: directory.Login, token: token})
	if answer.Outcome == Refused {
		c.tokens.drop(directory, token)
		return treatRefusedAsForbidden(answer), false
	}
	return answer, true
}

func (c *Client) patchApplication(ctx context.Context, endpoint Endpoint, auth credential, clientID string, operation map[string]any) Answer {
	id, answer := c.findResourceID(ctx, endpoint, auth, applications, "name", clientID)
	if answer.Outcome == NoRows {
		return Answer{
			Outcome:  NotFound,
			Delivery: Answered,
			Detail:   "the domain has no application with this client id",
		}
	}

	if answer.Outcome != OK {
		return answer
	}

	return c.changeSCIMResource(ctx, endpoint, auth, http.MethodPatch, applications+"/"+id, map[string]any{
		"schemas":    []string{patchSchema},
		"Operations": []any{operation},
	})
}

// findResourceID returns the ID of the resource whose attribute equals value. The outcome is NoRows if there is none.
func (c *Client) findResourceID(ctx context.Context, endpoint Endpoint, auth credential, place, attribute, value string) (string, Answer) {
	if reason := filterProblem(value); reason != "" {
		return "", unsent(reason)
	}

	// The query asks for two resources, to detect an ambiguous value. It asks only for their IDs, because an application's default
	// attributes include its client secret.
	var id string
	answer := c.do(ctx, endpoint, request{
		method:       http.MethodGet,
		pathAndQuery: place + "?filter=" + escapeQuery(attribute+` eq "`+value+`"`) + "&count=2&attributes=id",
		accept:       acceptSCIM,
		auth:         auth,
		parse: func(status int, body []byte) (Outcome, string) {
			envelope := objectFrom(body)
			resources, _ := envelope.list("Resources")
			total, hasTotal := envelope.number("totalResults")
			switch {
			case status != http.StatusOK || !hasTotal || len(resources) > 1:
				return UnexpectedContent, ""
			case total == 0:
				return NoRows, ""
			case len(resources) == 1:
				id = pathSafeID(objectFrom(resources[0]), "id", auth)
			}

			if id == "" {
				return UnexpectedContent, ""
			}
			return OK, ""
		},
	})

	return id, answer
}

// changeSCIMResource creates, patches or deletes a resource. A 409 to a POST and a 404 to a DELETE count as success.
func (c *Client) changeSCIMResource(ctx context.Context, endpoint Endpoint, auth credential, method, place string, body any) Answer {
	req := request{
		method:       method,
		pathAndQuery: place,
		accept:       acceptSCIM,
		auth:         auth,
		parse:        func(int, []byte) (Outcome, string) { return UnexpectedContent, "" },
	}
	if body != nil {
		text, err := json.Marshal(body)
		if err != nil {
			return unsent("a request to the domain could not be written")
		}
		req.json = secret.New(string(text))
	}

	// Only the HTTP status shows success, so req.parse treats every body as unexpected, and this function turns the outcome into OK.
	req.override = func(response reply, outcome Outcome) Outcome {
		succeeded := response.status < http.StatusMultipleChoices
		alreadyCreated := method == http.MethodPost && response.status == http.StatusConflict
		alreadyDeleted := method == http.MethodDelete && response.status == http.StatusNotFound
		if succeeded || alreadyCreated || alreadyDeleted {
			return OK
		}
		return outcome
	}

	return c.do(ctx, endpoint, req)
}
