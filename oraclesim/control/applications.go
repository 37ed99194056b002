package control

import (
	"encoding/base64"
	"net/http"

	"vault-plugin-secrets-oracle-financials/oraclesim/domain"
)

// applicationBody is the JSON form of a domain.Application.
type applicationBody struct {
	ID       string `json:"id"`
	Secret   string `json:"secret"`
	Inactive bool   `json:"inactive"`
}

// certificateBody is the JSON form of a certificate, which is PEM or Base64-encoded DER.
type certificateBody struct {
	Alias       string `json:"alias"`
	Certificate string `json:"certificate"`
}

func (b certificateBody) content() []byte {
	if der, err := base64.StdEncoding.DecodeString(b.Certificate); err == nil {
		return der
	}
	return []byte(b.Certificate)
}

func (c *control) trustRoutes() []route {
	return []route{
		{"GET /applications", "", c.listApplications},
		{"POST /applications", "id [secret inactive]", c.addApplication},
		{"DELETE /applications/{id}", "", c.removeApplication},
		{"POST /applications/{id}/active", "on", c.applicationFlag(c.pod.Domain.SetApplicationActive)},
		{"POST /applications/{id}/scope", "on", c.applicationFlag(c.pod.Domain.SetApplicationScope)},
		{"POST /applications/{id}/secret", "secret", c.setApplicationSecret},
		{"POST /applications/{id}/certificates", "alias certificate", c.assignCertificate},
		{"DELETE /applications/{id}/certificates/{alias}", "", c.unassignCertificate},
		{"GET /certificates", "", c.listCertificates},
		{"POST /certificates", "alias certificate", c.importCertificate},
		{"DELETE /certificates/{alias}", "", c.removeCertificate},
		{"GET /users/{name}/bearer-requests", "", c.listBearerRequests},
		{"GET /user-tokens", "", c.listUserTokens},
		{"DELETE /user-tokens", "", c.revokeUserTokens},
	}
}

func (c *control) listApplications(*http.Request) (any, error) {
	return map[string]any{"applications": neverNull(c.pod.Domain.Applications())}, nil
}

func (c *control) addApplication(r *http.Request) (any, error) {
	var body applicationBody
	if err := decode(r, &body); err != nil {
		return nil, err
	}
	if err := c.pod.Domain.AddApplication(domain.Application(body)); err != nil {
		return nil, err
	}
	return c.listApplications(r)
}

func (c *control) removeApplication(r *http.Request) (any, error) {
	if err := c.pod.Domain.RemoveApplication(r.PathValue("id")); err != nil {
		return nil, err
	}
	return c.listApplications(r)
}

// applicationFlag returns a handler that changes a boolean setting of an application to the "on" field of the request body.
func (c *control) applicationFlag(set func(id string, on bool) error) func(*http.Request) (any, error) {
	return func(r *http.Request) (any, error) {
		on, err := decodeOn(r)
		if err != nil {
			return nil, err
		}
		if err := set(r.PathValue("id"), on); err != nil {
			return nil, err
		}
		return c.listApplications(r)
	}
}

func (c *control) setApplicationSecret(r *http.Request) (any, error) {
	var body struct {
		Secret string `json:"secret"`
	}
	if err := decode(r, &body); err != nil {
		return nil, err
	}
	if err := c.pod.Domain.SetApplicationSecret(r.PathValue("id"), body.Secret); err != nil {
		return nil, err
	}
	return c.listApplications(r)
}

func (c *control) assignCertificate(r *http.Request) (any, error) {
	var body certificateBody
	if err := decode(r, &body); err != nil {
		return nil, err
	}
	if err := c.pod.Domain.AssignCertificate(r.PathValue("id"), body.Alias, body.content()); err != nil {
		return nil, err
	}
	return c.listCertificates(r)
}

func (c *control) unassignCertificate(r *http.Request) (any, error) {
	if err := c.pod.Domain.UnassignCertificate(r.PathValue("id"), r.PathValue("alias")); err != nil {
		return nil, err
	}
	return c.listCertificates(r)
}

func (c *control) listCertificates(*http.Request) (any, error) {
	return map[string]any{"certificates": neverNull(c.pod.Domain.Certificates())}, nil
}

func (c *control) importCertificate(r *http.Request) (any, error) {
	var body certificateBody
	if err := decode(r, &body); err != nil {
		return nil, err
	}
	if err := c.pod.Domain.ImportCertificate(body.Alias, body.content()); err != nil {
		return nil, err
	}
	return c.listCertificates(r)
}

func (c *control) removeCertificate(r *http.Request) (any, error) {
	if err := c.pod.Domain.RemoveCertificate(r.PathValue("alias")); err != nil {
		return nil, err
	}
	return c.listCertificates(r)
}

func (c *control) listBearerRequests(r *http.Request) (any, error) {
	state, err := c.pod.State(r.PathValue("name"))
	if err != nil {
		return nil, err
	}
	return map[string]any{"bearer_requests": neverNull(c.pod.BearerRequests(state.Name))}, nil
}

func (c *control) listUserTokens(*http.Request) (any, error) {
	return map[string]any{"user_tokens": neverNull(c.pod.Domain.UserTokens())}, nil
}

func (c *control) revokeUserTokens(*http.Request) (any, error) {
	return map[string]int{"revoked": c.pod.Domain.RevokeUserTokens()}, nil
}
