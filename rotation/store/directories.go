package store

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// directoryRetries is the number of retries for a directory request. It is low: retries delay a check, and the next check asks again.
const directoryRetries = 1

// DirectoryEntry is the stored form of a directory, under directory/NAME:
//
//	{"storage_version": 4, "id": "YAEJ", "basis": 2, "type": "fusion", "url": "https://pod.example", "user": "VAULT_ADMIN",
//	 "secret": "Current-1", "logged_in": true, "allowed_usernames": ["API_*"], "timeout": 30000000000, "writes": 4}
type DirectoryEntry struct {
	storageHeader
	ID                       string               `json:"id"`
	LoginRevision            int64                `json:"basis"` // increases when a field that affects the login changes
	Kind                     oracle.DirectoryKind `json:"type"`
	URL                      string               `json:"url"`
	UserOrClientID           string               `json:"user"`   // user name, or client ID
	Secret                   secret.Stored        `json:"secret"` // password, or client secret
	StoredPasswordEverWorked bool                 `json:"logged_in,omitempty"`
	AnyPasswordEverWorked    bool                 `json:"known_user,omitempty"`
	PreviousPassword         secret.Stored        `json:"previous,omitzero"`
	PreviousSetAt            time.Time            `json:"previous_set,omitzero"`
	PasswordGenerated        bool                 `json:"own,omitempty"` // true if the engine generated the secret, false if an operator supplied it
	Candidates               []candidateEntry     `json:"candidates,omitempty"`
	Rotation                 rotationEntry        `json:"rotation,omitzero"`
	AllowedUsernames         []string             `json:"allowed_usernames"`
	AllowedServerHosts       []string             `json:"allowed_server_hosts,omitempty"`
	CACert                   string               `json:"ca_cert,omitempty"`
	Timeout                  time.Duration        `json:"timeout"`
	Modified                 time.Time            `json:"modified"`
	Revision                 int64                `json:"writes"`

	AllowedIntegrations []string  `json:"allowed_integrations,omitempty"` // patterns; an empty list allows all
	PasswordSetTime     time.Time `json:"password_set_time,omitzero"`     // zero for an identity domain
	PasswordSetSource   string    `json:"password_set_source,omitempty"`  // empty for an identity domain
	Policy              string    `json:"policy,omitempty"`               // the policy for the directory's own password, or empty
	// BoundPodURLs lists the addresses of the pods that belong to an identity domain; at any other address, the directory sets passwords only if
	// allowed_server_hosts lists it exactly. It is nil if an earlier build wrote the entry, and empty until a pod has accepted a login.
	// It may begin with NoFirstPod.
	BoundPodURLs []string `json:"pods,omitzero"`
	// SecretAge is the age of an identity domain's client secret. It is zero for a fusion directory.
	SecretAge account.AuditAge `json:"age,omitzero"`
}

func (e DirectoryEntry) withoutSecret() DirectoryEntry {
	passwords := e.Passwords().withoutSecrets()
	e.Secret = secret.Stored{}
	e.PreviousPassword = passwords.PreviousPassword
	e.Candidates = passwords.Candidates
	e.Rotation = e.Rotation.withoutSecrets()
	return e
}

// Account returns the ID of the directory's own user.
func (e DirectoryEntry) Account() account.ID { return account.IDOf(e.UserOrClientID, e.URL) }

// Passwords returns all stored passwords of the directory's own user.
func (e DirectoryEntry) Passwords() PasswordsEntry {
	return PasswordsEntry{
		Username:                 e.UserOrClientID,
		Password:                 e.Secret,
		LoginRevision:            e.LoginRevision,
		StoredPasswordEverWorked: e.StoredPasswordEverWorked,
		AnyPasswordEverWorked:    e.AnyPasswordEverWorked,
		PreviousPassword:         e.PreviousPassword,
		PreviousSetAt:            e.PreviousSetAt,
		Candidates:               e.Candidates,
		PasswordGenerated:        e.PasswordGenerated,
		PasswordSetTime:          e.PasswordSetTime,
		PasswordSetSource:        e.PasswordSetSource,
	}
}

// withPasswords returns a copy of the entry with the passwords and the rotation state taken from cred.
func (e DirectoryEntry) withPasswords(cred account.Credential) DirectoryEntry {
	passwords := e.Passwords().withAccountPasswords(cred.Current)
	e.Secret = passwords.Password
	e.PasswordSetTime = passwords.PasswordSetTime
	e.PasswordSetSource = passwords.PasswordSetSource
	e.LoginRevision = passwords.LoginRevision
	e.StoredPasswordEverWorked = passwords.StoredPasswordEverWorked
	e.AnyPasswordEverWorked = passwords.AnyPasswordEverWorked
	e.PreviousPassword = passwords.PreviousPassword
	e.PreviousSetAt = passwords.PreviousSetAt
	e.Candidates = passwords.Candidates
	e.Rotation = e.Rotation.withStateFrom(cred)
	e.PasswordGenerated = passwords.PasswordGenerated
	e.Revision++
	return e
}

// HasUnsettledRotation reports whether an unfinished rotation leaves the directory's valid password unknown.
func (e DirectoryEntry) HasUnsettledRotation() bool {
	return e.Rotation.state(e.Passwords()).MayHaveChangedPassword()
}

// Clone returns a copy that can be modified without affecting the cache.
func (e DirectoryEntry) Clone() DirectoryEntry {
	e.AllowedUsernames = slices.Clone(e.AllowedUsernames)
	e.AllowedServerHosts = slices.Clone(e.AllowedServerHosts)
	e.AllowedIntegrations = slices.Clone(e.AllowedIntegrations)
	e.Candidates = slices.Clone(e.Candidates)
	return e
}

// ToAccount converts the entry to its type in package account.
func (e DirectoryEntry) ToAccount(name string) account.Directory {
	return account.Directory{
		Name:                 name,
		ID:                   e.ID,
		LoginRevision:        e.LoginRevision,
		Kind:                 e.Kind,
		URL:                  e.URL,
		UserOrClientID:       e.UserOrClientID,
		AllowedUsernames:     e.AllowedUsernames,
		AllowedServerHosts:   e.AllowedServerHosts,
		AllowedIntegrations:  e.AllowedIntegrations,
		BoundPodURLs:         e.BoundPodURLs,
		Phase:                e.Rotation.Phase(),
		HasUnsettledRotation: e.HasUnsettledRotation(),
		RotatingSince:        e.Rotation.progress().Began,
		RotationError:        e.Rotation.LastError,
		RotationErrorDetail:  e.Rotation.LastErrorDetail,
		ProbeUser:            ProbeUser(e),
	}
}

// DirectoryLogin returns the endpoint and the login for requests to a directory.
func (c *Cache) DirectoryLogin(d DirectoryEntry) oracle.Directory {
	return oracle.Directory{
		Kind: d.Kind,
		Endpoint: oracle.Endpoint{
			ServerURL:         d.URL,
			CACert:            d.CACert,
			AllowedHosts:      c.Config().AllowedHosts,
			Timeout:           d.Timeout,
			MaxRequestRetries: directoryRetries,
			PingUsesSCIM:      d.Kind == oracle.FusionDirectory,
		},
		Login: oracle.Login{Username: d.UserOrClientID, Password: d.Secret.Value},
	}
}

// CachedDirectory is one directory in memory.
type CachedDirectory struct {
	Entry  DirectoryEntry // without its secret
	Health account.DirectoryHealth
}

// Directory returns a directory without its secret.
func (c *Cache) Directory(name string) (CachedDirectory, bool) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	k, found := c.directories[name]
	return k, found
}

// watchingDirectoryID finds the integration that logs in as user, and returns the ID of that integration's directory, or "" if there is none.
func (c *Cache) watchingDirectoryID(user account.ID) string {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.directories[c.integrations[c.integrationNameByAccount[user]].Entry.Directory].Entry.ID
}

// UsesAccount reports whether an integration or a directory logs in with an account.
func (c *Cache) UsesAccount(user account.ID) bool {
	c.mu.RLock()
	defer c.mu.RUnlock()
	_, owned := c.integrationNameByAccount[user]
	return owned || c.directoryCountByAccount[user] > 0
}

// anyAccountShared reports whether more than one integration or directory logs in with an account.
func (c *Cache) anyAccountShared(accounts ...account.ID) bool {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.anyAccountSharedLocked(accounts)
}

func (c *Cache) anyAccountSharedLocked(accounts []account.ID) bool {
	return slices.ContainsFunc(accounts, func(a account.ID) bool {
		_, owned := c.integrationNameByAccount[a]
		return c.directoryCountByAccount[a] > 1 || (owned && c.directoryCountByAccount[a] > 0)
	})
}

// LedgerOf returns a user's cached login ledger.
func (c *Cache) LedgerOf(user account.ID) lockout.Ledger {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.ledgerLocked(user)
}

// LoadDirectory reads a directory with its login and policy. The secret is never cached.
func (s *Store) LoadDirectory(ctx context.Context, name string) (account.Directory, oracle.Directory, account.Policy, error) {
	entry, err := s.Directory(ctx, name)
	if err != nil {
		return account.Directory{}, oracle.Directory{}, account.Policy{}, err
	}
	policy := s.cache.DirectoryPolicy(entry)
	directory, err := s.DirectoryWithFingerprint(ctx, name, entry)
	return directory, s.cache.DirectoryLogin(entry), policy, err
}

// DirectoryWithFingerprint converts an entry to an account.Directory that includes the fingerprint of its secret.
func (s *Store) DirectoryWithFingerprint(ctx context.Context, name string, entry DirectoryEntry) (account.Directory, error) {
	directory := entry.ToAccount(name)
	directory.OwnUserLookupDirectoryID = s.cache.watchingDirectoryID(directory.Account())
	fingerprint, err := s.fingerprints.fingerprint(ctx, directory.Account(), entry.Secret.Value)
	directory.Fingerprint = fingerprint
	return directory, err
}

// SaveHealth records the result of a directory lookup, unless the directory's login has changed since the caller loaded it.
func (s *Store) SaveHealth(ctx context.Context, loaded account.Directory, look oracle.LookupResult, now time.Time) error {
	return s.SaveBackdatedHealth(ctx, loaded, look, now, now)
}

// SaveBackdatedHealth records the result of a directory lookup, like SaveHealth. Lookups have had this result from the time since onwards,
// so the directory's state is recorded as beginning no later than that.
func (s *Store) SaveBackdatedHealth(ctx context.Context, loaded account.Directory, look oracle.LookupResult, since, now time.Time) error {
	name := loaded.Name
	return s.Update(ctx, DirectoryRef(name), func(tx *EntryWriter) error {
		cached, found := s.cache.Directory(name)
		if !found || cached.Entry.ID != loaded.ID || cached.Entry.LoginRevision != loaded.LoginRevision {
			return nil
		}

		firstLogin := look.Login == oracle.LoginAccepted && !cached.Entry.StoredPasswordEverWorked
		if firstLogin && cached.Entry.Kind == oracle.FusionDirectory {
			if err := s.markDirectoryVerified(ctx, tx, loaded); err != nil {
				return err
			}
		}

		next, worthStoring := cached.Health.AfterLookup(loaded, look, now)
		next.Since = clock.Earlier(next.Since, since)

		// Most lookups change only the health's timestamps. Such a change is applied to the cache, but not written to storage.
		if !worthStoring {
			next.LastSuccess = cached.Health.LastSuccess // the new time was not stored, so do not cache it either
			tx.applyToCache(setHealth(name, next))
			return nil
		}

		if err := tx.putOrDeleteKey(ctx, DirectoryRef(name), directoryHealthPrefix+name,
			&directoryHealthEntry{DirectoryID: loaded.ID, Health: next}); err != nil {
			return err
		}
		if next.State != cached.Health.State {
			s.vault.Logger().Info("directory changed state", "directory", name, "from", string(cached.Health.State), "to", string(next.State))
		}
		tx.applyToCache(setHealth(name, next))
		return nil
	})
}

// markDirectoryVerified marks a directory's stored password as verified.
func (s *Store) markDirectoryVerified(ctx context.Context, tx *EntryWriter, loaded account.Directory) error {
	entry, found, err := Optional(s.Directory(ctx, loaded.Name))
	if err != nil || !found || entry.ID != loaded.ID || entry.LoginRevision != loaded.LoginRevision {
		return err
	}
	entry.StoredPasswordEverWorked = true
	entry.AnyPasswordEverWorked = true
	entry.Revision++
	return tx.PutDirectory(ctx, loaded.Name, entry)
}

// DirectoryStatus returns the status of a directory. Commands in its advice name the given mount.
func (c *Cache) DirectoryStatus(mount, name string, k CachedDirectory, now time.Time) wording.DirectoryStatus {
	d := k.Entry.ToAccount(name)
	policy := c.DirectoryPolicy(k.Entry)
	end := c.Config().PasswordsEnd()
	d.Mount = shell.Mount(mount)

	ownUser := c.DirectorySnapshot(name, k)
	if ownUser.Frozen() {
		d.FrozenByPolicy = k.Entry.Policy
	}
	d.HasWatchedUsers = len(c.NamesWith(func(e IntegrationEntry) bool { return e.Directory == name && e.Watched() })) > 0
	d.ExpiryUnknown = ownUser.ExpiryUnknown(now)
	d.HoldsGeneratedPassword = k.Entry.HoldsGeneratedPassword()
	d.PasswordExpiry = ownUser.DirectoryExpiryTimes(now)
	d.SecretExpiry = policy.ClientSecretExpiry(k.Entry.SecretAge.SetTime())
	expired := !d.PasswordExpiry.Expiry.IsZero() && !now.Before(d.PasswordExpiry.Expiry)
	d.PasswordsMayHaveEnded = account.NearPasswordLoginsEnd(end, expired, now) || len(c.integrationsWithLoginsEnded(d.URL)) > 0
	return wording.DirectoryStatusOf(d, k.Health, c.LedgerOf(d.Account()), policy, now)
}

func (c *Cache) integrationsUsingDirectory(directory string) []string {
	return c.NamesWith(func(e IntegrationEntry) bool { return e.Directory == directory })
}

// DirectoryPolicy returns the policy for a directory's own password. If none is set, it returns the default with rotation off.
func (c *Cache) DirectoryPolicy(entry DirectoryEntry) account.Policy {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.directoryPolicyLocked(entry)
}

func (c *Cache) directoryPolicyLocked(entry DirectoryEntry) account.Policy {
	policy, found := c.policyLocked(cmp.Or(entry.Policy, DefaultPolicyName))
	if !found {
		policy = account.DefaultPolicy()
	}
	policy.DisableAutomatedRotation = policy.DisableAutomatedRotation || entry.Policy == ""
	return policy
}

// DirectorySnapshot returns a snapshot that presents a directory's own account as an integration. The code that schedules rotations and
// suspends logins after a refusal for integrations then works for the directory too.
func (c *Cache) DirectorySnapshot(name string, k CachedDirectory) account.Snapshot {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.directorySnapshotLocked(name, k.Entry)
}

func (c *Cache) directorySnapshotLocked(name string, entry DirectoryEntry) account.Snapshot {
	state := entry.Rotation.state(entry.Passwords())
	if entry.Kind == oracle.FusionDirectory {
		state.Method = account.MethodSelf
		state.UserSharedWithDirectory = c.anyAccountSharedLocked([]account.ID{entry.Account()})
	}

	return account.Snapshot{
		Integration: account.Integration{
			Name:               name,
			ID:                 entry.ID,
			LoginRevision:      entry.LoginRevision,
			Username:           entry.UserOrClientID,
			ServerURL:          entry.URL,
			Rotation:           state,
			NoAutoRotate:       entry.Policy == "",
			Policy:             entry.Policy,
			PasswordSetAt:      entry.PasswordSetTime,
			CredentialStoredAt: entry.PasswordSetTime,
			Undated:            entry.Passwords().undated(),
		},
		Policy:      c.directoryPolicyLocked(entry),
		Ledger:      c.ledgerLocked(entry.Account()),
		HostAllowed: oracle.HostAllowed(c.config.AllowedHosts, entry.URL),
	}
}

// ProbeUser returns the user name to look up when testing a directory. The user need not exist. The directory's own user is the last
// choice: some pods let all users look up themselves, so that lookup would not test the directory's privileges.
func ProbeUser(entry DirectoryEntry) string {
	for _, pattern := range entry.AllowedUsernames {
		name := strings.ReplaceAll(pattern, "*", "")
		if name != "" && !strings.EqualFold(name, entry.UserOrClientID) {
			return name
		}
	}
	return entry.UserOrClientID
}

// DirectoryLoginFieldNames returns the names of the API fields that hold a directory's user and secret, such as "username" and "password".
func DirectoryLoginFieldNames(kind oracle.DirectoryKind) (user, secret string) {
	if kind == oracle.IdentityDomain {
		return "client_id", "client_secret"
	}
	return "username", "password"
}
