package rotation

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// SignerEntry is everything of a signer that changes together.
type SignerEntry struct {
	version
	Signer   account.Signer `json:"signer"`
	Keys     []SigningKey   `json:"keys"`
	CACert   string         `json:"ca_cert,omitempty"`
	Timeout  time.Duration  `json:"timeout"`
	Modified time.Time      `json:"modified"`
	Writes   int64          `json:"writes"`
}

// SigningKey is a signer's key with its certificate. The private half is text here and nowhere else.
type SigningKey struct {
	account.SigningKey
	Certificate string `json:"certificate"`       // DER in Base64
	Private     string `json:"private,omitempty"` // PKCS #8 in Base64
}

func (e *SignerEntry) firstVersion() int { return tokenVersion }

// Decided is the signer in the words of the decisions.
func (e SignerEntry) Decided() account.Signer {
	signer := e.Signer
	signer.Keys = make([]account.SigningKey, len(e.Keys))
	for i, k := range e.Keys {
		signer.Keys[i] = k.SigningKey
	}
	return signer
}

// StateSince is since when the signer is as it is: a write makes it one that is yet to prove itself.
func (e SignerEntry) StateSince() time.Time {
	if e.Decided().State() == account.SignerUnproven {
		return e.Modified
	}
	return e.Signer.Health.Since
}

// with takes over what was decided on a signer. A key that it has no more is forgotten, and one that is destroyed is kept as a
// certificate only.
func (e SignerEntry) with(s account.Signer) SignerEntry {
	var kept []SigningKey
	for _, k := range e.Keys {
		if at := slices.IndexFunc(s.Keys, func(d account.SigningKey) bool { return d.Alias == k.Alias }); at >= 0 {
			if k.SigningKey = s.Keys[at]; k.Destroyed {
				k.Private = ""
			}
			kept = append(kept, k)
		}
	}
	s.Keys = nil
	e.Signer, e.Keys = s, kept
	return e
}

func (e SignerEntry) withoutSecrets() SignerEntry {
	e.Keys = slices.Clone(e.Keys)
	for i := range e.Keys {
		e.Keys[i].Private = ""
	}
	return e
}

// Clone keeps a change from writing into the entry that memory holds.
func (e SignerEntry) Clone() SignerEntry {
	e.Keys = slices.Clone(e.Keys)
	e.Signer.AllowedUsernames, e.Signer.AllowedServerHosts = slices.Clone(e.Signer.AllowedUsernames), slices.Clone(e.Signer.AllowedServerHosts)
	e.Signer.AllowedIntegrations = slices.Clone(e.Signer.AllowedIntegrations)
	return e
}

// key gives the key in a phase.
func (e SignerEntry) key(phase account.KeyPhase) (SigningKey, bool) {
	at := slices.IndexFunc(e.Keys, func(k SigningKey) bool { return k.Phase == phase })
	if at < 0 {
		return SigningKey{}, false
	}
	return e.Keys[at], true
}

// signerEndpoint is where a signer's domain is asked.
func (e *Engine) signerEndpoint(s SignerEntry) oracle.Endpoint {
	return oracle.Endpoint{ServerURL: s.Signer.URL, CACert: s.CACert, AllowedHosts: e.Settings().AllowedHosts, Timeout: s.Timeout}
}

// tokenRequest asks for a token of a user with one of the signer's keys.
func (e *Engine) tokenRequest(s SignerEntry, key SigningKey, username string) oracle.TokenRequest {
	return oracle.TokenRequest{
		Endpoint: e.signerEndpoint(s), ClientID: s.Signer.ClientID, Scope: s.Signer.Scope, Audience: s.Signer.Audience,
		Key: oracle.SigningKey{Alias: key.Alias, Private: secret.New(key.Private)}, Username: username, Life: s.Signer.TokenTTL,
	}
}

// Signer gives what memory holds of a signer, without its keys.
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

// setSigner takes over what was just stored; nil: it is gone. The integrations that use it have changed with it.
func (c *Cache) setSigner(name string, s *SignerEntry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.setSignerLocked(name, s)
}

func (c *Cache) setSignerLocked(name string, s *SignerEntry) {
	c.writes++
	if s == nil {
		delete(c.signers, name)
	} else {
		c.signers[name] = s.withoutSecrets()
	}
	c.revise(func(_ string, e IntegrationEntry) bool { return e.Signer == name })
}

// UsersOfSigner lists the integrations that name a signer.
func (c *Cache) UsersOfSigner(name string) []string {
	return c.namesWith(func(e IntegrationEntry) bool { return e.Signer == name })
}

func (c *Cache) readSigners(ctx context.Context, m *mountData) error {
	names, err := c.store.list(ctx, signerPrefix)
	if err != nil {
		return err
	}
	for _, name := range names {
		entry, found, err := c.readSigner(ctx, name)
		if err != nil {
			return err
		}
		if found {
			m.signers[name] = entry
		}
	}
	return nil
}

// readSigner reads one signer without its keys; one that cannot be read is left out.
func (c *Cache) readSigner(ctx context.Context, name string) (SignerEntry, bool, error) {
	var entry SignerEntry
	found, err := c.store.get(ctx, signerPrefix+name, &entry)
	if errors.Is(err, errUndecodable) {
		c.complain("a signer cannot be read and is left out; deleting it by name is possible", "signer", name, "error", err)
		return SignerEntry{}, false, nil
	}
	return entry.withoutSecrets(), found, err
}

// loadSigner reads a signer with its keys, for one use.
func (e *Engine) loadSigner(ctx context.Context, name string) (SignerEntry, error) {
	var entry SignerEntry
	found, err := e.store.get(ctx, signerPrefix+name, &entry)
	if err == nil && !found {
		err = usererror.UnknownSigner(name)
	}
	return entry, err
}

// errSignerChanged ends a change of a signer that was decided on another one than is stored.
var errSignerChanged = errors.New("the signer was written meanwhile")

// changeSigner stores what change makes of a signer as it is stored. An error of change stores nothing.
func (e *Engine) changeSigner(ctx context.Context, name string, change func(SignerEntry) (SignerEntry, error)) (SignerEntry, error) {
	unlock, err := e.locks.Lock(ctx, signerPrefix+name)
	if err != nil {
		return SignerEntry{}, err
	}
	defer unlock()
	entry, err := e.loadSigner(ctx, name)
	if err != nil {
		return SignerEntry{}, err
	}
	next, err := change(entry)
	if err != nil {
		return entry, err
	}
	return next, e.putSigner(ctx, name, next)
}

// putSigner stores a signer, and lets memory and schedule know. The caller holds its lock.
func (e *Engine) putSigner(ctx context.Context, name string, entry SignerEntry) error {
	entry.Writes++
	if err := e.store.put(ctx, signerPrefix+name, &entry); err != nil {
		e.invalidate() // a failed write may have been made all the same
		return err
	}
	e.setSigner(name, &entry)
	if entry.Signer.Directory != "" {
		e.Sweeper.Reschedule(directoryPrefix + entry.Signer.Directory)
	}
	e.Sweeper.Reschedule(signerPrefix + name)
	for _, user := range e.UsersOfSigner(name) {
		e.Sweeper.Reschedule(user)
	}
	return nil
}

// WriteSigner stores what change makes of a signer. A new one gets its first key at once, so that its certificate can be read.
// So does one with another address, whose old keys the same write destroys.
func (e *Engine) WriteSigner(ctx context.Context, name string, change func(old SignerEntry, found bool) (SignerEntry, error)) error {
	if err := e.Load(ctx); err != nil {
		return err
	}
	unlock, err := e.locks.Lock(ctx, signerPrefix+name)
	if err != nil {
		return err
	}
	defer unlock()
	var old SignerEntry
	found, err := e.store.get(ctx, signerPrefix+name, &old)
	if err != nil {
		return err
	}
	next, err := change(old.Clone(), found)
	if err != nil {
		return err
	}
	if err := checkSigner(e.Cache, next); err != nil {
		return err
	}
	if next.Signer.URL != old.Signer.URL {
		next.Keys = nil // the new address could use their assertions at the old domain
	}
	if len(next.Keys) == 0 {
		if next, err = withNewKey(next, name, time.Now()); err != nil {
			return err
		}
	}
	next.Modified = time.Now().UTC()
	return e.putSigner(ctx, name, next)
}

// checkSigner returns an error if a signer does not fit the mount's settings and directories.
func checkSigner(c *Cache, s SignerEntry) error {
	if err := checkEntry(c, s); err != nil || s.Signer.Directory == "" {
		return err
	}
	directory, _ := c.Directory(s.Signer.Directory)
	return checkSameDomain(s, directory.Entry.decided(s.Signer.Directory))
}

// Distrust is what a deleted signer leaves in its identity domain.
type Distrust struct {
	Left []string // the aliases of certificates that it may still trust
	Why  string   // the signer's directory could not remove them; empty: it has none
}

// DeleteSigner takes the certificates of a signer out of its identity domain, where its directory can, and then forgets it with its
// keys. If this process ends in between, the signer is there as before, and its directory can import another certificate. What the
// domain does not do keeps nobody from deleting.
func (e *Engine) DeleteSigner(ctx context.Context, name string) (Distrust, error) {
	if err := e.Load(ctx); err != nil {
		return Distrust{}, err
	}
	unlock, err := e.locks.Lock(ctx, signerPrefix+name)
	if err != nil {
		return Distrust{}, err
	}
	defer unlock()
	if err := checkUnused(e.Cache, Reference{signerPrefix, name}); err != nil {
		return Distrust{}, err
	}
	signer, err := e.loadSigner(ctx, name)
	if err != nil && !usererror.Is(err) && !errors.Is(err, errUndecodable) { // what is gone or unreadable is deleted by its name
		return Distrust{}, err
	}
	left := e.distrust(ctx, signer)
	if err := checkUnused(e.Cache, Reference{signerPrefix, name}); err != nil { // somebody began to use it meanwhile
		return Distrust{}, err
	}
	if err := e.store.delete(ctx, signerPrefix+name); err != nil {
		e.invalidate()
		return Distrust{}, err
	}
	e.setSigner(name, nil)
	e.Sweeper.Reschedule(signerPrefix + name)
	return left, nil
}

// signerPermits returns an error if a signer may not issue tokens for an integration's current user.
func (c *Cache) signerPermits(signer SignerEntry, name string, entry IntegrationEntry) error {
	return signerServes(signer.Signer, name, entry, entry.Username)
}
