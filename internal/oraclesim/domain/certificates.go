package domain

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"

	"vault-plugin-secrets-oracle-financials/internal/oraclesim/scim"
)

// certificatePlace is one of the two places for certificates in a domain's administration.
type certificatePlace struct {
	schema string // its resource type is the plural
	in     func(*Domain) certificates
	add    func(*Domain, *certificate) error
	// users lists who still names a certificate of the place by its alias.
	users func(d *Domain, alias string) []string
}

// partnerPlace holds the certificates whose assertions the domain believes (OCI SDK, OAuthPartnerCertificate).
func partnerPlace() certificatePlace {
	return certificatePlace{
		schema: "OAuthPartnerCertificate", in: func(d *Domain) certificates { return d.partnerCertificates },
		users: func(*Domain, string) []string { return nil }, add: (*Domain).addPartner,
	}
}

// clientPlace holds the certificates that applications may name (OCI SDK, OAuthClientCertificate).
func clientPlace() certificatePlace {
	return certificatePlace{
		schema: "OAuthClientCertificate", in: func(d *Domain) certificates { return d.clientCertificates },
		users: (*Domain).applicationsNaming, add: func(d *Domain, c *certificate) error { return d.clientCertificates.add(c) },
	}
}

func (s certificatePlace) operations() operations {
	return operations{http.MethodGet: s.list, http.MethodPost: s.create, http.MethodDelete: s.remove}
}

func (s certificatePlace) idOf(c *certificate) string {
	return scim.Identifier(s.schema, c.alias, c.sha256())
}

// show is a certificate as the domain tells it. The forms of its thumbprints were not seen.
func (s certificatePlace) show(c *certificate, host string) map[string]any {
	id := s.idOf(c)
	return map[string]any{
		"id":                    id,
		"schemas":               []string{domainSchema(s.schema)},
		"meta":                  map[string]any{"resourceType": s.schema, "location": host + adminRoot + s.schema + "s/" + id},
		"certificateAlias":      c.alias,
		"x509Base64Certificate": base64.StdEncoding.EncodeToString(c.Raw),
		"certStartDate":         domainTime(c.NotBefore),
		"certEndDate":           domainTime(c.NotAfter),
		"sha1Thumbprint":        c.sha1(),
		"sha256Thumbprint":      c.sha256(),
	}
}

func (s certificatePlace) list(c *call) {
	wanted, part, ok := c.query("certificateAlias")
	if !ok {
		return
	}
	var found []map[string]any
	c.domain.mu.Lock()
	for _, known := range s.in(c.domain).sorted() {
		if wanted.Matches(s.idOf(known), known.alias) {
			found = append(found, s.show(known, "https://"+c.r.Host))
		}
	}
	c.domain.mu.Unlock()
	c.show(found, part)
}

// create takes the Base64 of a DER, and no PEM: which of them a domain takes was not seen.
func (s certificatePlace) create(c *call) {
	var body struct {
		Alias       string `json:"certificateAlias"`
		Certificate string `json:"x509Base64Certificate"`
	}
	if !c.decode(domainSchema(s.schema), &body) {
		return
	}
	if body.Alias == "" || body.Certificate == "" {
		c.lacks("certificateAlias,x509Base64Certificate")
		return
	}
	der, _ := base64.StdEncoding.DecodeString(body.Certificate) // what it could not read is no certificate
	c.domain.mu.Lock()
	created, err := newCertificate(body.Alias, der, c.domain.users.Now())
	if err == nil {
		err = s.add(c.domain, created)
	}
	c.domain.mu.Unlock()
	switch {
	case errors.Is(err, errAliasTaken):
		failDomain(c.w, http.StatusConflict, "Invalid request: "+err.Error()+".", "")
	case err != nil:
		failDomain(c.w, http.StatusBadRequest, "Invalid request: "+err.Error()+".", "")
	default:
		c.answer(http.StatusCreated, s.show(created, "https://"+c.r.Host))
	}
}

func (s certificatePlace) remove(c *call) {
	c.domain.mu.Lock()
	err := s.removeFrom(c.domain, c.id)
	c.domain.mu.Unlock()
	switch {
	case errors.Is(err, ErrUnknownCertificate):
		c.notFound()
	case err != nil:
		failDomain(c.w, http.StatusConflict, "Invalid request: "+err.Error()+".", "")
	default:
		c.w.WriteHeader(http.StatusNoContent)
	}
}

// removeFrom refuses while an application names the certificate: the harsher of two readings, since Oracle's pages tell none.
func (s certificatePlace) removeFrom(d *Domain, id string) error {
	for _, known := range s.in(d).sorted() {
		switch {
		case s.idOf(known) != id:
		case len(s.users(d, known.alias)) > 0:
			return fmt.Errorf("certificate %q is still that of an application", known.alias)
		default:
			return s.in(d).remove(known.alias)
		}
	}
	return ErrUnknownCertificate
}
