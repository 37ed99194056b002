package rotation

import (
	"context"
	"errors"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// directoryRetries is how often a transient failure of a look-up is tried again: the check that asked waits
// for it, and the next check asks anew.
const directoryRetries = 1

// DirectoryEntry is everything of a directory that changes together.
type DirectoryEntry struct {
	version
	ID                 string               `json:"id"`
	LoginRevision      int64                `json:"basis"` // new with everything that its login depends on
	Kind               oracle.DirectoryKind `json:"type"`
	URL                string               `json:"url"`
	User               string               `json:"user"`   // user name, or client ID
	Secret             string               `json:"secret"` // password, or client secret
	LoggedIn           bool                 `json:"logged_in,omitempty"`
	KnownUser          bool                 `json:"known_user,omitempty"`
	Previous           string               `json:"previous,omitempty"`
	Own                bool                 `json:"own,omitempty"` // the engine drew the secret
	Candidates         []candidateEntry     `json:"candidates,omitempty"`
	Rotation           rotationEntry        `json:"rotation,omitzero"`
	AllowedUsernames   []string             `json:"allowed_usernames"`
	AllowedServerHosts []string             `json:"allowed_server_hosts,omitempty"`
	CACert             string               `json:"ca_cert,omitempty"`
	Timeout            time.Duration        `json:"timeout"`
	Modified           time.Time            `json:"modified"`
	Revision           int64                `json:"writes"`

	AllowedIntegrations []string  `json:"allowed_integrations,omitempty"` // patterns; empty: all
	PasswordSetTime     time.Time `json:"password_set_time,omitzero"`     // use PasswordSet
	Policy              string    `json:"policy,omitempty"`               // of its own password; empty: none is named
}

func (e DirectoryEntry) withoutSecret() DirectoryEntry {
	passwords := e.Passwords().withoutSecrets()
	e.Secret, e.Previous, e.Candidates, e.Rotation = "", passwords.Previous, passwords.Candidates, e.Rotation.withoutSecrets()
	return e
}

// Account names the user that the directory logs in as.
func (e DirectoryEntry) Account() account.ID { return account.IDOf(e.User, e.URL) }

// Passwords is every password of the directory's own user.
func (e DirectoryEntry) Passwords() PasswordsEntry {
	return PasswordsEntry{
		Username: e.User, Password: e.Secret, LoginRevision: e.LoginRevision, LoggedIn: e.LoggedIn, KnownUser: e.KnownUser,
		Previous: e.Previous, Candidates: e.Candidates, Own: e.Own,
	}
}

// withPasswords takes over what a rotation made of them.
func (e DirectoryEntry) withPasswords(h account.Credential) DirectoryEntry {
	passwords := e.Passwords().with(h.Current)
	if passwords.Password != e.Secret {
		e.PasswordSetTime = h.Current.Set
	}
	e.Secret, e.LoginRevision, e.LoggedIn, e.KnownUser = passwords.Password, passwords.LoginRevision, passwords.LoggedIn, passwords.KnownUser
	e.Previous, e.Candidates, e.Rotation, e.Own = passwords.Previous, passwords.Candidates, e.Rotation.with(h), passwords.Own
	e.Revision++
	return e
}

// OpenRotation says whether which of its own passwords is live is not settled.
func (e DirectoryEntry) OpenRotation() bool { return e.Rotation.state(e.Passwords()).Open() }

// Clone keeps a change from writing into the entry that memory holds.
func (e DirectoryEntry) Clone() DirectoryEntry {
	e.AllowedUsernames, e.AllowedServerHosts = slices.Clone(e.AllowedUsernames), slices.Clone(e.AllowedServerHosts)
	e.AllowedIntegrations, e.Candidates = slices.Clone(e.AllowedIntegrations), slices.Clone(e.Candidates)
	return e
}

// decided is the entry in the words of the decisions.
func (e DirectoryEntry) decided(name string) account.Directory {
	return account.Directory{
		Name: name, ID: e.ID, LoginRevision: e.LoginRevision, Kind: e.Kind, URL: e.URL, User: e.User,
		AllowedUsernames: e.AllowedUsernames, AllowedServerHosts: e.AllowedServerHosts, AllowedIntegrations: e.AllowedIntegrations,
		Phase: e.Rotation.Phase(), Rotating: e.OpenRotation(), RotatingSince: e.Rotation.progress().Began, ProbeUser: probeUser(e),
	}
}

// directoryLogin is what a request to the directory needs.
func (e *Engine) directoryLogin(d DirectoryEntry) oracle.Directory {
	return oracle.Directory{
		Kind: d.Kind,
		Endpoint: oracle.Endpoint{
			ServerURL: d.URL, CACert: d.CACert, AllowedHosts: e.Settings().AllowedHosts,
			Timeout: d.Timeout, RetryAttempts: directoryRetries,
		},
		Login: oracle.Login{Username: d.User, Password: secret.New(d.Secret)},
	}
}

// CachedDirectory is one directory in memory.
type CachedDirectory struct {
	Entry  DirectoryEntry // without its secret
	health account.Health
}

// Directory gives what memory holds of a directory.
func (c *Cache) Directory(name string) (CachedDirectory, bool) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	k, found := c.directories[name]
	return k, found
}

// DirectoryNames lists the directories in order.
func (c *Cache) DirectoryNames() []string {
	c.mu.RLock()
	defer c.mu.RUnlock()
	names := make([]string, 0, len(c.directories))
	for name := range c.directories {
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

// setDirectory takes over what was just stored; nil: it is gone. It names the integrations that share, or no longer share,
// their account with it.
func (c *Cache) setDirectory(name string, k *CachedDirectory) (sharers []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.setDirectoryLocked(name, k)
}

func (c *Cache) setDirectoryLocked(name string, k *CachedDirectory) (sharers []string) {
	c.writes++
	var before, after account.ID
	if known, found := c.directories[name]; found {
		before = known.Entry.Account()
		c.directoriesByAccount[before]--
	}
	if k == nil {
		delete(c.directories, name)
	} else {
		k.Entry = k.Entry.withoutSecret()
		after = k.Entry.Account()
		c.directories[name] = *k
		c.directoriesByAccount[after]++
	}
	if before == after {
		return nil
	}
	for _, user := range []account.ID{before, after} {
		if owner, owned := c.owners[user]; owned {
			sharers = append(sharers, owner)
		}
	}
	return sharers
}

// takeDirectory is setDirectory by a person, who may have changed whose account it is.
func (e *Engine) takeDirectory(name string, k *CachedDirectory) {
	sharers := e.setDirectory(name, k)
	e.markChanged(sharers)
	for _, sharer := range sharers {
		e.Sweeper.Reschedule(sharer)
	}
}

// watcherOf is the ID of the directory that the integration of an account names; empty: none.
func (c *Cache) watcherOf(user account.ID) string {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.directories[c.integrations[c.owners[user]].Entry.Directory].Entry.ID
}

// usesAccount says whether an integration or a directory logs in with an account.
func (c *Cache) usesAccount(user account.ID) bool {
	c.mu.RLock()
	defer c.mu.RUnlock()
	_, owned := c.owners[user]
	return owned || c.directoriesByAccount[user] > 0
}

// directoriesOf names the directories that log in with an account.
func (c *Cache) directoriesOf(user account.ID) []string {
	c.mu.RLock()
	defer c.mu.RUnlock()
	var names []string
	if c.directoriesByAccount[user] == 0 {
		return names
	}
	for name, k := range c.directories {
		if k.Entry.Account() == user {
			names = append(names, name)
		}
	}
	return names
}

// shared says whether more than one integration or directory logs in with an account.
func (c *Cache) shared(accounts ...account.ID) bool {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.sharedLocked(accounts)
}

func (c *Cache) sharedLocked(accounts []account.ID) bool {
	return slices.ContainsFunc(accounts, func(a account.ID) bool {
		_, owned := c.owners[a]
		return c.directoriesByAccount[a] > 1 || owned && c.directoriesByAccount[a] > 0
	})
}

// ledgerOf is the account of a directory's own logins.
func (c *Cache) ledgerOf(user account.ID) account.Ledger {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.ledgers[user]
}

func (c *Cache) readDirectories(ctx context.Context, m *mountData) error {
	names, err := c.store.list(ctx, directoryPrefix)
	if err != nil {
		return err
	}
	for _, name := range names {
		if err := c.readDirectory(ctx, m, name); err != nil {
			return err
		}
	}
	return nil
}

// readDirectory reads one directory with its health; one that is gone or cannot be read is left out.
func (c *Cache) readDirectory(ctx context.Context, m *mountData, name string) error {
	var entry DirectoryEntry
	found, err := c.store.get(ctx, directoryPrefix+name, &entry)
	if errors.Is(err, errUndecodable) {
		c.complain("a directory cannot be read and is left out; deleting it by name is possible", "directory", name, "error", err)
		return nil
	}
	if err != nil || !found {
		return err
	}
	var health healthEntry
	if _, err := c.store.get(ctx, healthPrefix+name, &health); err != nil && !errors.Is(err, errUndecodable) {
		return err
	}
	if health.DirectoryID != entry.ID {
		health = healthEntry{}
	}
	m.directories[name] = CachedDirectory{Entry: entry.withoutSecret(), health: health.Health}
	m.directoriesByAccount[entry.Account()]++
	return nil
}

// LoadDirectory implements rotation.Directories. Unlike a served password, the secret is read for each
// use and not kept.
func (e *Engine) LoadDirectory(ctx context.Context, name string) (account.Directory, oracle.Directory, account.Policy, error) {
	var entry DirectoryEntry
	found, err := e.store.get(ctx, directoryPrefix+name, &entry)
	if err == nil && !found {
		err = usererror.UnknownDirectory(name)
	}
	if err != nil {
		return account.Directory{}, oracle.Directory{}, account.Policy{}, err
	}
	policy := e.directoryPolicy(entry)
	directory, err := e.fingerprinted(ctx, name, entry)
	return directory, e.directoryLogin(entry), policy, err
}

// fingerprinted is an entry, whose secret is at hand, in the words of the decisions.
func (e *Engine) fingerprinted(ctx context.Context, name string, entry DirectoryEntry) (account.Directory, error) {
	directory := entry.decided(name)
	directory.WatchedBy = e.watcherOf(directory.Account())
	fingerprint, err := e.fingerprints.of(ctx, directory.Account(), entry.Secret)
	directory.Fingerprint = fingerprint
	return directory, err
}

// SaveHealth implements rotation.Directories.
func (e *Engine) SaveHealth(ctx context.Context, seen account.Directory, look oracle.LookUp, now time.Time) error {
	unlock, err := e.locks.Lock(ctx, directoryPrefix+seen.Name)
	if err != nil {
		return err
	}
	defer unlock()
	known, found := e.Directory(seen.Name)
	if !found || known.Entry.ID != seen.ID || known.Entry.LoginRevision != seen.LoginRevision {
		return nil
	}
	if look.Login == oracle.LoginAccepted && known.Entry.Kind == oracle.FusionDirectory && !known.Entry.LoggedIn {
		if err := e.noteDirectoryLogin(ctx, seen.Name, &known); err != nil {
			return err
		}
	}
	next, worth := known.health.After(seen, look, now)
	if worth {
		if err := e.store.put(ctx, healthPrefix+seen.Name, &healthEntry{DirectoryID: seen.ID, Health: next}); err != nil {
			return err
		}
		if next.State != known.health.State {
			e.vault.Logger().Info("directory changed state", "directory", seen.Name, "from", string(known.health.State), "to", string(next.State))
		}
	} else {
		next.LastSuccess = known.health.LastSuccess // what memory shows, storage has
	}
	known.health = next
	e.setDirectory(seen.Name, &known)
	return nil
}

// noteDirectoryLogin notes with the passwords that the stored one has logged in, once. The caller holds the name's
// lock.
func (e *Engine) noteDirectoryLogin(ctx context.Context, name string, k *CachedDirectory) error {
	var entry DirectoryEntry
	found, err := e.store.get(ctx, directoryPrefix+name, &entry)
	if err != nil || !found || entry.ID != k.Entry.ID || entry.LoginRevision != k.Entry.LoginRevision {
		return err
	}
	entry.LoggedIn, entry.KnownUser = true, true
	entry.Revision++
	if err := e.store.put(ctx, directoryPrefix+name, &entry); err != nil {
		e.invalidate()
		return err
	}
	k.Entry = entry.withoutSecret()
	return nil
}

// DirectoryStatus says how a directory is.
func (e *Engine) DirectoryStatus(name string, k CachedDirectory, now time.Time) account.DirectoryStatus {
	d, policy := k.Entry.decided(name), e.directoryPolicy(k.Entry)
	end := e.Settings().PasswordsEnd()
	d.Password, d.PasswordsMayHaveEnded = policy.Age(k.Entry.PasswordSet()), !end.IsZero() && !now.Before(end) || len(e.endedAt(d.URL)) > 0
	return account.DirectoryStatusOf(d, k.health, e.ledgerOf(d.Account()), policy, now)
}
