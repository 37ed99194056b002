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

// maxAlias is the longest alias of a certificate (Identity Cloud Service REST API, Trusted Partner Certificate).
const maxAlias = 255

// CertificateState is a certificate that the domain knows by an alias. Two certificates that have one alias at different
// places are two of them.
type CertificateState struct {
	Alias string `json:"alias"`
	// SHA1 is the thumbprint as in the header of a JWT (x5t): URL Base64 without padding.
	SHA1 string `json:"sha1"`
	// SHA256 is the fingerprint in hexadecimal digits.
	SHA256   string    `json:"sha256"`
	NotAfter time.Time `json:"not_after"`
	// Partner is true for one of the domain's trusted partner certificates.
	Partner bool `json:"partner"`
	// Applications that name it, in the order of their ids.
	Applications []string `json:"applications"`
}

// certificate is that of a signing key, under the alias by which an assertion may name it.
type certificate struct {
	alias string
	*x509.Certificate
}

// newCertificate reads one certificate, as DER. Its errors repeat nothing of the content, which may be a key by mistake.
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

// derOf takes the PEM off a certificate that stands alone in it; any other content stays as it is.
func derOf(content []byte) []byte {
	if block, rest := pem.Decode(content); block != nil && len(bytes.TrimSpace(rest)) == 0 {
		return block.Bytes
	}
	return content
}

func (c *certificate) sha1() string {
	sum := sha1.Sum(c.Raw) //nolint:gosec // G401: as above.
	return base64.RawURLEncoding.EncodeToString(sum[:])
}

func (c *certificate) sha256() string {
	sum := sha256.Sum256(c.Raw)
	return hex.EncodeToString(sum[:])
}

var (
	// ErrUnknownCertificate is wrapped by what names an alias that is not there.
	ErrUnknownCertificate = errors.New("there is no such certificate")
	// errAliasTaken is wrapped by what would give one alias to two certificates.
	errAliasTaken = errors.New("the alias is taken")
)

// certificates is one place for them. A domain compares aliases without regard to case, so the keys are in lower case.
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

// sorted lists them in the order of their aliases.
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

// addPartner adds a trusted partner certificate if the domain has room. It needs the lock.
func (d *Domain) addPartner(c *certificate) error {
	limit := d.users.Switches().PartnerCertificateLimit
	if limit > 0 && len(d.partnerCertificates) >= limit && d.partnerCertificates.find(c.alias) == nil {
		return fmt.Errorf("the domain has reached its limit of %d partner certificates", limit)
	}
	return d.partnerCertificates.add(c)
}

// RemoveCertificate takes a certificate off the domain's trusted partner certificates.
func (d *Domain) RemoveCertificate(alias string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.partnerCertificates.remove(alias)
}

// AssignCertificate gives an application a certificate, as PEM or DER. Several applications may have the same one.
func (d *Domain) AssignCertificate(id, alias string, certificate []byte) error {
	return d.changeApplication(id, func(a *application) error {
		assigned, err := newCertificate(alias, derOf(certificate), d.users.Now())
		if err != nil {
			return err
		}
		known := d.clientCertificates.find(alias)
		if known == nil || a.names(alias) || !known.Equal(assigned.Certificate) {
			if err := d.clientCertificates.add(assigned); err != nil {
				return err
			}
		}
		if d.users.Switches().ConsoleReplacesCertificate {
			for _, old := range slices.Clone(a.aliases) {
				a.forget(old)
				d.forgetUnassigned(old)
			}
		}
		a.aliases = append(a.aliases, alias)
		return nil
	})
}

// UnassignCertificate takes a certificate from an application, and forgets it when no other application has it.
func (d *Domain) UnassignCertificate(id, alias string) error {
	return d.changeApplication(id, func(a *application) error {
		if !a.names(alias) {
			return fmt.Errorf("application %q: certificate %q: %w", id, alias, ErrUnknownCertificate)
		}
		a.forget(alias)
		d.forgetUnassigned(alias)
		return nil
	})
}

// forgetUnassigned forgets a certificate that no application has any more. It needs the lock.
func (d *Domain) forgetUnassigned(alias string) {
	if len(d.applicationsNaming(alias)) == 0 {
		delete(d.clientCertificates, strings.ToLower(alias))
	}
}

func (a *application) names(alias string) bool {
	return slices.ContainsFunc(a.aliases, func(named string) bool { return strings.EqualFold(named, alias) })
}

func (a *application) forget(alias string) {
	a.aliases = slices.DeleteFunc(a.aliases, func(named string) bool { return strings.EqualFold(named, alias) })
}

// applicationsNaming lists the ids of the applications that have a certificate, sorted. It needs the lock.
func (d *Domain) applicationsNaming(alias string) []string {
	ids := []string{}
	for _, id := range slices.Sorted(maps.Keys(d.applications)) {
		if d.applications[id].names(alias) {
			ids = append(ids, id)
		}
	}
	return ids
}

// Certificates lists the certificates of both places, in the order of their aliases.
func (d *Domain) Certificates() []CertificateState {
	d.mu.Lock()
	defer d.mu.Unlock()
	var states []CertificateState
	for _, c := range d.partnerCertificates.sorted() {
		state := c.state()
		state.Partner = true
		if served := d.clientCertificates.find(c.alias); served != nil && served.Equal(c.Certificate) {
			state.Applications = d.applicationsNaming(c.alias)
		}
		states = append(states, state)
	}
	for _, c := range d.clientCertificates.sorted() {
		if partner := d.partnerCertificates.find(c.alias); partner != nil && partner.Equal(c.Certificate) {
			continue // listed above
		}
		state := c.state()
		state.Applications = d.applicationsNaming(c.alias)
		states = append(states, state)
	}
	slices.SortStableFunc(states, func(a, b CertificateState) int {
		return strings.Compare(strings.ToLower(a.Alias), strings.ToLower(b.Alias))
	})
	return states
}

func (c *certificate) state() CertificateState {
	return CertificateState{
		Alias: c.alias, SHA1: c.sha1(), SHA256: c.sha256(), NotAfter: c.NotAfter.UTC(), Applications: []string{},
	}
}
