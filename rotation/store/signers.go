package store

import (
	"crypto/sha1" //nolint:gosec // only for display, see SigningKey.SHA1
	"encoding/base64"
	"encoding/hex"
	"encoding/pem"
	"maps"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// SignerEntry is the stored form of a signer and its keys, under signer/NAME:
//
//	{"storage_version": 4, "writes": 3,
//	 "signer": {"id": "FDKO", "url": "https://domain.example", "client_id": "app-0a1b2c", "health": {"state": "ok"}},
//	 "keys": [{"alias": "vault-fin-7ldzbf2g", "phase": "current", "not_after": "2028-01-04T09:00:00Z",
//	  "certificate": "MIIC", "private": "MIIE"}]}
type SignerEntry struct {
	storageHeader
	Signer   account.Signer `json:"signer"`
	Keys     []SigningKey   `json:"keys"`
	CACert   string         `json:"ca_cert,omitempty"`
	Timeout  time.Duration  `json:"timeout"`
	Modified time.Time      `json:"modified"`
	Writes   int64          `json:"writes"`
}

// SigningKey is the stored form of a key and its certificate.
type SigningKey struct {
	account.SigningKey
	CertificateBase64 string        `json:"certificate"`      // DER in Base64
	Private           secret.Stored `json:"private,omitzero"` // PKCS #8 in Base64
}

// ToAccount converts the entry to its type in package account.
func (e SignerEntry) ToAccount() account.Signer {
	signer := e.Signer
	signer.Modified = e.Modified
	signer.Keys = make([]account.SigningKey, len(e.Keys))
	for i, k := range e.Keys {
		signer.Keys[i] = k.SigningKey
	}
	return signer
}

// StateSince returns when the signer entered its current state.
func (e SignerEntry) StateSince() time.Time {
	if e.ToAccount().State() == account.SignerUnproven {
		return e.Modified
	}
	return e.Signer.Health.Since
}

// WithState returns a copy of the entry updated from s. It drops the keys that are missing from s.Keys, and erases the private key of each
// key marked Destroyed.
func (e SignerEntry) WithState(s account.Signer) SignerEntry {
	var keys []SigningKey
	for _, k := range e.Keys {
		if at := slices.IndexFunc(s.Keys, func(d account.SigningKey) bool { return d.Alias == k.Alias }); at >= 0 {
			k.SigningKey = s.Keys[at]
			if k.Destroyed {
				k.Private = secret.Stored{}
			}
			keys = append(keys, k)
		}
	}

	s.Keys = nil
	e.Signer = s
	e.Keys = keys
	return e
}

func (e SignerEntry) withoutSecrets() SignerEntry {
	e.Keys = slices.Clone(e.Keys)
	for i := range e.Keys {
		e.Keys[i].Private = secret.Stored{}
	}
	return e
}

// Clone returns a copy that can be modified without affecting the cache.
func (e SignerEntry) Clone() SignerEntry {
	e.Keys = slices.Clone(e.Keys)
	e.Signer.AllowedUsernames = slices.Clone(e.Signer.AllowedUsernames)
	e.Signer.AllowedServerHosts = slices.Clone(e.Signer.AllowedServerHosts)
	e.Signer.AllowedIntegrations = slices.Clone(e.Signer.AllowedIntegrations)
	return e
}

// Key returns the first key that is in the given phase, and reports whether there is one.
func (e SignerEntry) Key(phase account.KeyPhase) (SigningKey, bool) {
	at := slices.IndexFunc(e.Keys, func(k SigningKey) bool { return k.Phase == phase })
	if at < 0 {
		return SigningKey{}, false
	}
	return e.Keys[at], true
}

// Signer returns a signer without its private keys.
func (c *Cache) Signer(name string) (SignerEntry, bool) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	s, found := c.signers[name]
	return s, found
}

// SignerNames lists the signers in order.
func (c *Cache) SignerNames() []string {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return slices.Sorted(maps.Keys(c.signers))
}

// IntegrationsUsingSigner lists the integrations that name a signer.
func (c *Cache) IntegrationsUsingSigner(name string) []string {
	return c.NamesWith(func(e IntegrationEntry) bool { return e.Signer == name })
}

// CertificatePEM returns the certificate in the format that Oracle's console imports.
func (k SigningKey) CertificatePEM() string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: k.certificateDER()}))
}

// SHA1 returns the certificate's thumbprint as an identity domain displays it.
func (k SigningKey) SHA1() string {
	sum := sha1.Sum(k.certificateDER()) //nolint:gosec // only displayed, because Oracle's console shows this hash
	return strings.ToUpper(hex.EncodeToString(sum[:]))
}

func (k SigningKey) certificateDER() []byte {
	der, _ := base64.StdEncoding.DecodeString(k.CertificateBase64) // the engine encoded it, so it is valid
	return der
}

// SignerSeverity returns the severity of the named signer, which may depend on the state of its integrations.
func (c *Cache) SignerSeverity(name string, signer account.Signer, now time.Time) account.Severity {
	verdicts := func(yield func(account.Verdict) bool) {
		for _, integration := range c.NamesWith(func(e IntegrationEntry) bool { return e.Signer == name }) {
			if snapshot, found := c.Snapshot(integration); found && !yield(account.Judge(snapshot, now)) {
				return
			}
		}
	}
	return signer.Severity(verdicts, now)
}
