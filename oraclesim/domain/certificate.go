package domain

import (
	"bytes"
	"crypto/sha1" //nolint:gosec // G505: the thumbprint of a JWT's header is a SHA-1 (RFC 7515, 4.1.7).
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// maxAlias is the maximum length of a certificate alias (Identity Cloud Service REST API, Trusted Partner Certificate).
const maxAlias = 255

// CertificateState describes a certificate in the domain. If a partner certificate and a different client certificate share an alias,
// each has its own CertificateState.
type CertificateState struct {
	Alias string `json:"alias"`
	// SHA1 is the thumbprint in unpadded base64url, as in the x5t header of a JWT.
	SHA1 string `json:"sha1"`
	// SHA256 is the fingerprint in hexadecimal digits.
	SHA256   string    `json:"sha256"`
	NotAfter time.Time `json:"not_after"`
	// Partner reports whether this is one of the domain's trusted partner certificates.
	Partner bool `json:"partner"`
	// Applications lists the sorted IDs of the applications to which the certificate is assigned.
	Applications []string `json:"applications"`
}

// A certificate is a signing certificate with the alias by which assertions refer to it.
type certificate struct {
	alias string
	*x509.Certificate
}

// newCertificate parses a DER certificate. Errors never quote the content, which may be a private key sent by mistake.
func newCertificate(alias string, der []byte, now time.Time) (*certificate, error) {
	if alias == "" || len(alias) > maxAlias {
		return nil, fmt.Errorf("certificate alias %q must have 1 to %d characters", alias, maxAlias)
	}

	parsed, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, fmt.Errorf("certificate %q is not one X.509 certificate, as PEM or DER", alias)
	}
	if !now.Before(parsed.NotAfter) {
		return nil, fmt.Errorf("certificate %q ended on %s", alias, parsed.NotAfter.UTC().Format(time.DateOnly))
	}
	return &certificate{alias: alias, Certificate: parsed}, nil
}

// derOf decodes content if it is a single PEM block, and returns it unchanged otherwise.
func derOf(content []byte) []byte {
	if block, rest := pem.Decode(content); block != nil && len(bytes.TrimSpace(rest)) == 0 {
		return block.Bytes
	}
	return content
}

func (c *certificate) sha1() string {
	sum := sha1.Sum(c.Raw) //nolint:gosec // G401: a JWT thumbprint is a SHA-1.
	return base64.RawURLEncoding.EncodeToString(sum[:])
}

func (c *certificate) sha256() string {
	sum := sha256.Sum256(c.Raw)
	return hex.EncodeToString(sum[:])
}

var (
	// ErrUnknownCertificate is returned, wrapped, if no certificate has the given alias.
	ErrUnknownCertificate = errors.New("there is no such certificate")
	// errAliasTaken is returned, wrapped, if another certificate already has the alias.
	errAliasTaken = errors.New("the alias is taken")
)

// certificates maps aliases to certificates. The keys are in lower case, because a domain ignores the case of aliases.
type certificates map[string]*certificate

func (c certificates) find(alias string) *certificate { return c[strings.ToLower(alias)] }

func (c certificates) add(added *certificate) error {
	if c.find(added.alias) != nil {
		return fmt.Errorf("certificate %q: %w", added.alias, errAliasTaken)
	}
	c[strings.ToLower(added.alias)] = added
	return nil
}

func (c certificates) remove(alias string) error {
	if c.find(alias) == nil {
		return fmt.Errorf("certificate %q: %w", alias, ErrUnknownCertificate)
	}
	delete(c, strings.ToLower(alias))
	return nil
}

// sorted returns the certificates, sorted by alias.
func (c certificates) sorted() []*certificate {
	list := make([]*certificate, 0, len(c))
	for _, key := range slices.Sorted(maps.Keys(c)) {
		list = append(list, c[key])
	}
	return list
}

// ImportCertificate adds a certificate, as PEM or DER, to the domain's trusted partner certificates.
func (d *Domain) ImportCertificate(alias string, certificate []byte) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	imported, err := newCertificate(alias, derOf(certificate), d.users.Now())
	if err != nil {
		return err
	}
	return d.addPartner(imported)
}

// addPartner adds a trusted partner certificate, up to Switches.PartnerCertificateLimit. The caller must hold d.mu.
func (d *Domain) addPartner(c *certificate) error {
	limit := d.users.Switches().PartnerCertificateLimit
	if limit > 0 && len(d.partnerCertificates) >= limit && d.partnerCertificates.find(c.alias) == nil {
		return fmt.Errorf("the domain has reached its limit of %d partner certificates", limit)
	}
	return d.partnerCertificates.add(c)
}

// RemoveCertificate deletes a trusted partner certificate.
func (d *Domain) RemoveCertificate(alias string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.partnerCertificates.remove(alias)
}

// AssignCertificate assigns a PEM or DER certificate to an application. Applications may share a certificate.
func (d *Domain) AssignCertificate(id, alias string, certificate []byte) error {
	return d.changeApplication(id, func(a *application) error {
		assigned, err := newCertificate(alias, derOf(certificate), d.users.Now())
		if err != nil {
			return err
		}

		known := d.clientCertificates.find(alias)
		if known == nil || a.hasAlias(alias) || !known.Equal(assigned.Certificate) {
			if err := d.clientCertificates.add(assigned); err != nil {
				return err
			}
		}

		if d.users.Switches().ConsoleReplacesCertificate {
			for _, old := range slices.Clone(a.aliases) {
				a.removeAlias(old)
				d.deleteIfUnassigned(old)
			}
		}

		a.aliases = append(a.aliases, alias)
		return nil
	})
}

// UnassignCertificate removes a certificate from an application, and deletes the certificate if no other application uses it.
func (d *Domain) UnassignCertificate(id, alias string) error {
	return d.changeApplication(id, func(a *application) error {
		if !a.hasAlias(alias) {
			return fmt.Errorf("application %q: certificate %q: %w", id, alias, ErrUnknownCertificate)
		}
		a.removeAlias(alias)
		d.deleteIfUnassigned(alias)
		return nil
	})
}

// deleteIfUnassigned deletes a client certificate if no application uses it. The caller must hold d.mu.
func (d *Domain) deleteIfUnassigned(alias string) {
	if len(d.applicationsUsing(alias)) == 0 {
		delete(d.clientCertificates, strings.ToLower(alias))
	}
}

func (a *application) hasAlias(alias string) bool {
	return slices.ContainsFunc(a.aliases, func(named string) bool { return strings.EqualFold(named, alias) })
}

func (a *application) removeAlias(alias string) {
	a.aliases = slices.DeleteFunc(a.aliases, func(named string) bool { return strings.EqualFold(named, alias) })
}

// applicationsUsing returns the sorted IDs of the applications that use a certificate. The caller must hold d.mu.
func (d *Domain) applicationsUsing(alias string) []string {
	ids := []string{}
	for _, id := range slices.Sorted(maps.Keys(d.applications)) {
		if d.applications[id].hasAlias(alias) {
			ids = append(ids, id)
		}
	}
	return ids
}

// Certificates returns the partner and client certificates, sorted by alias.
func (d *Domain) Certificates() []CertificateState {
	d.mu.Lock()
	defer d.mu.Unlock()

	var states []CertificateState
	for _, c := range d.partnerCertificates.sorted() {
		state := c.state()
		state.Partner = true
		if served := d.clientCertificates.find(c.alias); served != nil && served.Equal(c.Certificate) {
			state.Applications = d.applicationsUsing(c.alias)
		}
		states = append(states, state)
	}

	for _, c := range d.clientCertificates.sorted() {
		if partner := d.partnerCertificates.find(c.alias); partner != nil && partner.Equal(c.Certificate) {
			continue // listed above
		}
		state := c.state()
		state.Applications = d.applicationsUsing(c.alias)
		states = append(states, state)
	}

	slices.SortStableFunc(states, func(a, b CertificateState) int {
		return strings.Compare(strings.ToLower(a.Alias), strings.ToLower(b.Alias))
	})
	return states
}

func (c *certificate) state() CertificateState {
	return CertificateState{
		Alias:        c.alias,
		SHA1:         c.sha1(),
		SHA256:       c.sha256(),
		NotAfter:     c.NotAfter.UTC(),
		Applications: []string{},
	}
}
