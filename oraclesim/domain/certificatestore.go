package domain

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"

	"vault-plugin-secrets-oracle-financials/oraclesim/scim"
)

// A certificateStore serves either the partner certificates or the client certificates of a domain.
type certificateStore struct {
	schema string // schema name; the URL path is this name plus "s"
	in     func(*Domain) certificates
	add    func(*Domain, *certificate) error
	// users returns the IDs of the applications that use the certificate with the given alias.
	users func(d *Domain, alias string) []string
}

// partnerStore returns the store of certificates that are trusted to sign assertions (OCI SDK, OAuthPartnerCertificate).
func partnerStore() certificateStore {
	return certificateStore{
		schema: "OAuthPartnerCertificate",
		in:     func(d *Domain) certificates { return d.partnerCertificates },
		users:  func(*Domain, string) []string { return nil },
		add:    (*Domain).addPartner,
	}
}

// clientStore returns the store of certificates that can be assigned to applications (OCI SDK, OAuthClientCertificate).
func clientStore() certificateStore {
	return certificateStore{
		schema: "OAuthClientCertificate",
		in:     func(d *Domain) certificates { return d.clientCertificates },
		users:  (*Domain).applicationsUsing,
		add:    func(d *Domain, c *certificate) error { return d.clientCertificates.add(c) },
	}
}

func (s certificateStore) operations() operations {
	return operations{http.MethodGet: s.list, http.MethodPost: s.create, http.MethodDelete: s.remove}
}

func (s certificateStore) idOf(c *certificate) string {
	return scim.Identifier(s.schema, c.alias, c.sha256())
}

// show returns the JSON form of a certificate. The format of the thumbprints is assumed; it has not been observed.
func (s certificateStore) show(c *certificate, host string) map[string]any {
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

func (s certificateStore) list(c *call) {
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

// create adds a certificate. It accepts Base64-encoded DER but not PEM. It is not known which format a real domain accepts.
func (s certificateStore) create(c *call) {
	var body struct {
		Alias       string `json:"certificateAlias"`
		Certificate string `json:"x509Base64Certificate"`
	}
	if !c.decode(domainSchema(s.schema), &body) {
		return
	}
	if body.Alias == "" || body.Certificate == "" {
		c.failMissing("certificateAlias,x509Base64Certificate")
		return
	}

	der, _ := base64.StdEncoding.DecodeString(body.Certificate) // if decoding stops early, newCertificate rejects the partial DER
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

func (s certificateStore) remove(c *call) {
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

// removeFrom deletes a certificate, unless an application uses it. Oracle does not document this case, so the simulator assumes the
// stricter behaviour.
func (s certificateStore) removeFrom(d *Domain, id string) error {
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
