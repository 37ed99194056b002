package oracle

import (
	"context"
	"encoding/json"
	"net/http"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// Where an identity domain keeps the certificates by which it trusts assertions (OCI SDK, identity_domains:
// OAuthPartnerCertificate, OAuthClientCertificate, App). One has to be at both places and named by the application.
const (
	partnerCertificates = "/admin/v1/OAuthPartnerCertificates"
	clientCertificates  = "/admin/v1/OAuthClientCertificates"
	applications        = "/admin/v1/Apps"

	partnerCertificateSchema = "urn:ietf:params:scim:schemas:oracle:idcs:OAuthPartnerCertificate"
	clientCertificateSchema  = "urn:ietf:params:scim:schemas:oracle:idcs:OAuthClientCertificate"
	patchSchema              = "urn:ietf:params:scim:api:messages:2.0:PatchOp"
)

// Certificate is one by which a domain is to trust assertions.
type Certificate struct {
	ClientID string // of the application that signs with its key
	Alias    string
	DER      string // in Base64
}

// ImportCertificate lets a domain trust a certificate, with a token in hand and never by a login. It returns false when there is no
// token, or the domain does not accept it any more. What is there already is no mistake, so that it can be called again after a
// crash. Rows means that all of it is done.
func (c *Client) ImportCertificate(ctx context.Context, directory Directory, certificate Certificate) (Answer, bool) {
	return c.administer(ctx, directory, func(by credential) Answer {
		for _, place := range []struct{ path, schema string }{{partnerCertificates, partnerCertificateSchema}, {clientCertificates, clientCertificateSchema}} {
			answer := c.change(ctx, directory.Endpoint, by, http.MethodPost, place.path, map[string]any{
				"schemas": []string{place.schema}, "certificateAlias": certificate.Alias, "x509Base64Certificate": certificate.DER,
			})
			if answer.Outcome != Rows {
				return answer
			}
		}
		return c.patchApplication(ctx, directory.Endpoint, by, certificate.ClientID, map[string]any{
			"op": "add", "path": "certificates", "value": []any{map[string]string{"certAlias": certificate.Alias}},
		})
	})
}

// RemoveCertificate undoes ImportCertificate. It tries each place whatever the others answer, and returns the first failure. A
// certificate or application that is gone already is no failure.
func (c *Client) RemoveCertificate(ctx context.Context, directory Directory, certificate Certificate) (Answer, bool) {
	return c.administer(ctx, directory, func(by credential) Answer {
		answer := c.patchApplication(ctx, directory.Endpoint, by, certificate.ClientID, map[string]any{
			"op": "remove", "path": `certificates[certAlias eq "` + certificate.Alias + `"]`,
		})
		// The application is gone, or does not name the certificate (RFC 7644, 3.12: noTarget). The two removals below decide.
		if answer.Outcome == NotFound || answer.HTTPStatus == http.StatusBadRequest {
			answer = Answer{Outcome: Rows, Delivery: Answered}
		}
		for _, place := range []string{clientCertificates, partnerCertificates} {
			id, removal := c.findOne(ctx, directory.Endpoint, by, place, "certificateAlias", certificate.Alias)
			if removal.Outcome == Rows {
				removal = c.change(ctx, directory.Endpoint, by, http.MethodDelete, place+"/"+id, nil)
			}
			if answer.Outcome == Rows && removal.Outcome != NoRows {
				answer = removal
			}
		}
		return answer
	})
}

// administer works with the token in hand.
func (c *Client) administer(ctx context.Context, directory Directory, work func(credential) Answer) (Answer, bool) {
	if directory.Kind != IdentityDomain {
		return unsent("only an identity domain has certificates"), true
	}
	token, found := c.tokens.findRecent(directory)
	if !found || ctx.Err() != nil {
		return Answer{}, false
	}
	answer := work(credential{login: directory.Login, token: token})
	if answer.Outcome == Refused {
		c.tokens.drop(directory, token)
		return answer, false
	}
	return answer, true
}

func (c *Client) patchApplication(ctx context.Context, endpoint Endpoint, by credential, clientID string, operation map[string]any) Answer {
	id, answer := c.findOne(ctx, endpoint, by, applications, "name", clientID)
	if answer.Outcome == NoRows {
		return Answer{Outcome: NotFound, Delivery: Answered, Detail: "the domain has no application with this client id"}
	}
	if answer.Outcome != Rows {
		return answer
	}
	return c.change(ctx, endpoint, by, http.MethodPatch, applications+"/"+id, map[string]any{
		"schemas": []string{patchSchema}, "Operations": []any{operation},
	})
}

// findOne gives the id of the resource of which an attribute has a value; NoRows: there is none.
func (c *Client) findOne(ctx context.Context, endpoint Endpoint, by credential, place, attribute, value string) (string, Answer) {
	var id string
	if reason := unaskable(value); reason != "" {
		return "", unsent(reason)
	}
	answer := c.do(ctx, endpoint, request{
		method: http.MethodGet, place: place + "?filter=" + inQuery(attribute+` eq "`+value+`"`) + "&count=2", accept: acceptSCIM, by: by,
		understand: func(status int, body []byte) (Outcome, string) {
			envelope := objectFrom(body)
			resources, _ := envelope.list("Resources")
			total, counted := envelope.number("totalResults")
			switch {
			case status != http.StatusOK || !counted || len(resources) > 1:
				return UnexpectedContent, ""
			case total == 0:
				return NoRows, ""
			case len(resources) == 1:
				id = identifier(objectFrom(resources[0]), "id", by)
			}
			if id == "" {
				return UnexpectedContent, ""
			}
			return Rows, ""
		},
	})
	return id, answer
}

// change sends one change of a resource. What is as it should be already counts as done: 409 to a POST, 404 to a DELETE.
func (c *Client) change(ctx context.Context, endpoint Endpoint, by credential, method, place string, body any) Answer {
	ask := request{method: method, place: place, accept: acceptSCIM, by: by, understand: func(int, []byte) (Outcome, string) { return UnexpectedContent, "" }}
	if body != nil {
		text, err := json.Marshal(body)
		if err != nil {
			return unsent("a request to the domain could not be written")
		}
		ask.json = secret.New(string(text))
	}
	ask.judge = func(came reply, outcome Outcome) Outcome {
		if came.status < http.StatusMultipleChoices || method == http.MethodPost && came.status == http.StatusConflict || method == http.MethodDelete && came.status == http.StatusNotFound {
			return Rows
		}
		return outcome
	}
	return c.do(ctx, endpoint, ask)
}
