package control

import (
	"net/http"

	"vault-plugin-secrets-oracle-financials/oraclesim/domain"
)

// clientBody is the JSON form of a domain.Client.
type clientBody struct {
	ID     string           `json:"id"`
	Secret string           `json:"secret"`
	Rights []domain.Right   `json:"rights"`
	Roles  []domain.AppRole `json:"roles"`
}

func (c *control) domainRoutes() []route {
	return []route{
		{"POST /domain/down", "", c.portCall(c.pod.SetDomainDown, c.pod.DomainURL, true)},
		{"POST /domain/up", "", c.portCall(c.pod.SetDomainDown, c.pod.DomainURL, false)},
		{"GET /clients", "", c.listClients},
		{"POST /clients", "id secret [rights] [roles]", c.addClient},
		{"POST /clients/{id}/secret", "secret", c.setClientSecret},
		{"DELETE /clients/{id}", "", c.removeClient},
		{"DELETE /tokens", "", c.revokeTokens},
	}
}

func (c *control) listClients(*http.Request) (any, error) {
	return map[string]any{"clients": neverNull(c.pod.Domain.Clients())}, nil
}

func (c *control) addClient(r *http.Request) (any, error) {
	var body clientBody
	if err := decode(r, &body); err != nil {
		return nil, err
	}
	if err := c.pod.Domain.AddClient(domain.Client(body)); err != nil {
		return nil, err
	}
	return c.listClients(r)
}

func (c *control) setClientSecret(r *http.Request) (any, error) {
	var body struct {
		Secret string `json:"secret"`
	}
	if err := decode(r, &body); err != nil {
		return nil, err
	}
	if err := c.pod.Domain.SetClientSecret(r.PathValue("id"), body.Secret); err != nil {
		return nil, err
	}
	return c.listClients(r)
}

func (c *control) removeClient(r *http.Request) (any, error) {
	if err := c.pod.Domain.RemoveClient(r.PathValue("id")); err != nil {
		return nil, err
	}
	return c.listClients(r)
}

func (c *control) revokeTokens(*http.Request) (any, error) {
	return map[string]int{"revoked": c.pod.Domain.RevokeTokens()}, nil
}
