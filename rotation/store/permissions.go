package store

import (
	"cmp"
	"errors"
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// CheckIntegration returns an error if changing the named integration from old to next is not allowed.
func CheckIntegration(c *Cache, name string, old, next IntegrationEntry) error {
	if next.Disabled && OnlyDisables(&old, &next) {
		return nil
	}
	// If the client secret were sent to the pod, the pod would count it as a wrong password of a user.
	if next.Client != nil && next.Client.DomainURL == next.ServerURL {
		return usererror.BadRequest("token_url must be the identity domain's address, and not the pod's: copy the domain URL from Oracle's console")
	}
	if err := cmp.Or(CheckHostAndReferences(c, next), CheckClientNotShared(c, old, next)); err != nil {
		return err
	}

	// The signer and the directory must each permit every user. The error names the field that the operator has to change.
	signer, _ := c.Signer(next.Signer)
	cached, hasDirectory := c.Directory(next.Directory)
	directory := cached.Entry.ToAccount(next.Directory)
	var usernames []string
	for _, login := range next.Logins() {
		usernames = append(usernames, login.Username)
	}

	for i, login := range next.Logins() {
		refuse := func(ref Reference, granter SignerOrDirectory, lacking account.Allowlists, err error) error {
			field := ref.Noun()
			if i > 0 { // the current user passed, so name the standby's field in the error
				field = login.UserField
			}
			if usererror.Is(err) { // extending an allowlist would not fix this error, so do not advise it
				return usererror.New(usererror.CodeOf(err), "%s: %v", field, err)
			}
			return usererror.New(usererror.NotPermitted, "%s: %v%s", field, err, extendAllowlistAdvice(ref, granter, lacking, old))
		}

		if err := checkSignerUse(c, name, old, next, login.Username); err != nil {
			return refuse(SignerRef(next.Signer), signer, signer.Signer.MissingAllowlistEntries(name, usernames, next.ServerURL), err)
		}
		if err := directory.CheckIntegrationAllowed(name, login.Username, next.ServerURL); hasDirectory && err != nil {
			lacking := directory.MissingAllowlistEntries(name, usernames, next.ServerURL)
			if other := namesakeInDirectory(c, name, next); other != "" && len(lacking.ServerHosts) > 0 {
				return errNamesake(other)
			}
			return refuse(DirectoryRef(next.Directory), cached.Entry, lacking, err)
		}
	}

	return nil
}

// checkDirectoryServes returns an error if the directory may not be used for one user of the named integration.
func checkDirectoryServes(directory account.Directory, name string, entry IntegrationEntry, username string) error {
	if err := directory.CheckIntegrationAllowed(name, username, entry.ServerURL); err != nil || !entry.Watched() {
		return err
	}
	return directory.CheckMayWatch(entry.ServerURL)
}

// CheckMayWatch returns an error if a write would store a watched user whom its directory cannot judge. Set isMove for the move of a pod,
// which adds the new address to the pods of a directory that has any; see AddPodToDirectory.
func CheckMayWatch(c *Cache, name string, old, next IntegrationEntry, isMove bool) error {
	cached, found := c.Directory(next.Directory)
	if !next.Watched() || !found || (next.Disabled && OnlyDisables(&old, &next)) {
		return nil
	}

	directory := cached.Entry.ToAccount(next.Directory)
	switch err := directory.CheckMayWatch(next.ServerURL); {
	case err == nil, isMove && len(directory.BoundPodURLs) > 0 && directory.BelongsToPod(old.ServerURL):
		return nil
	case errors.Is(err, account.ErrCannotWatch):
		return usererror.BadRequest("directory: %v", err)
	case !isMove && namesakeInDirectory(c, name, next) != "":
		return errNamesake(namesakeInDirectory(c, name, next))
	default:
		lacking := account.Allowlists{ServerHosts: []string{oracle.Host(next.ServerURL)}}
		return usererror.New(usererror.NotPermitted, "directory: %v%s", err, extendAllowlistAdvice(DirectoryRef(next.Directory), cached.Entry, lacking, old))
	}
}

// errNamesake returns the error for a user whom a directory would take for that of another integration. It offers no command that allows
// the host, because the directory would then show the other user's state, and a rotation would end the other user's password.
func errNamesake(other string) error {
	return usererror.New(usererror.NotPermitted, "directory: it does not serve this host, and would mistake this user for the user of "+
		"integration %q on another pod. Name this pod's own directory", other)
}

// namesakeInDirectory returns another integration that has the directory of entry and one of its user names, or "" if there is none.
func namesakeInDirectory(c *Cache, name string, entry IntegrationEntry) string {
	for _, login := range entry.Logins() {
		for _, owner := range ownersOnAnyPod(c, login.userIDWithoutPod(), name) {
			if other, _ := c.EntryOf(owner); other.Directory == entry.Directory {
				return owner
			}
		}
	}
	return ""
}

// checkSignerUse returns an error if the integration may not get tokens for the user. If the write keeps the signer, user and URL, the
// function is more lenient: it accepts any standby user, and a user that another integration also has. The status already shows such
// existing problems, and they must not block unrelated edits.
func checkSignerUse(c *Cache, name string, old, next IntegrationEntry, username string) error {
	c.mu.RLock()
	defer c.mu.RUnlock()

	signer := c.signers[next.Signer].Signer
	isNew := AddsSignedUser(old, next, username)
	if next.Signer == "" || (!isNew && username != next.Username) {
		return nil
	}
	if err := CheckSignerServes(signer, name, next, username); err != nil || !isNew {
		return err
	}

	// The tokens are valid on the signer's own pod (signer.FirstAcceptingPodURL), whatever this integration's URL is. So also reject a user that
	// another integration has on that pod, even if that integration uses only a password.
	return cmp.Or(checkUserNotTaken(name, c.signedUsers[signerUserKeyOf(next.Signer, username)]...),
		checkUserNotTaken(name, c.integrationNameByAccount[account.IDOf(username, signer.FirstAcceptingPodURL)]))
}

// AddsSignedUser reports whether a write makes a signer get tokens for the user in a combination of signer, user and server URL that old
// does not have.
func AddsSignedUser(old, next IntegrationEntry, username string) bool {
	return next.Signer != "" && (next.Signer != old.Signer || !slices.Contains(old.Accounts(), account.IDOf(username, next.ServerURL)))
}

// CheckSignerServes returns an error if the signer may not issue tokens for one user of an integration.
func CheckSignerServes(signer account.Signer, name string, entry IntegrationEntry, username string) error {
	if err := signer.CheckIntegrationAllowed(name, username, entry.ServerURL); err != nil || !entry.MustMatchSignerPod {
		return err
	}
	return signer.CheckAddressAllowed(entry.ServerURL)
}

// checkUserNotTaken returns an error if holders, the integrations that have a given Oracle user, include any integration other than name.
func checkUserNotTaken(name string, holders ...string) error {
	for _, other := range holders {
		if other != name && other != "" {
			return usererror.New(usererror.UserTaken, "integration %q already has this user, and a signer serves a user in one integration only: "+
				"change that integration, or use another user", other)
		}
	}
	return nil
}

// signerUserKey identifies a user for whom a signer gets tokens. It has no URL, because a token does not depend on server_url.
type signerUserKey struct {
	signer string
	user   account.ID
}

func signerUserKeyOf(signer, username string) signerUserKey {
	return signerUserKey{signer, account.IDOf(username, "")}
}

func (e IntegrationEntry) signerUserKeys() []signerUserKey {
	if e.Signer == "" {
		return nil
	}
	var users []signerUserKey
	for _, login := range e.Logins() {
		users = append(users, signerUserKeyOf(e.Signer, login.Username))
	}
	return users
}

// EntriesDeniedByDirectory returns the labels of the integrations and signers that refer to the named directory, but are excluded by its
// allowlists or, for a signer, belong to another identity domain.
func (c *Cache) EntriesDeniedByDirectory(name string) []string {
	known, _ := c.Directory(name)
	directory := known.Entry.ToAccount(name)
	integrations := slices.DeleteFunc(c.integrationsUsingDirectory(name), func(integration string) bool {
		entry, _ := c.EntryOf(integration)
		return !slices.ContainsFunc(entry.Logins(), func(l LoginWithFieldNames) bool {
			return checkDirectoryServes(directory, integration, entry, l.Username) != nil
		})
	})
	return append(integrations, Labels(c.Find(func(entry Entry) bool {
		signer, is := entry.(SignerEntry)
		return is && signer.Signer.Directory == name && CheckSameDomain(signer, directory) != nil
	}))...)
}

// CheckSameDomain returns an error unless the directory manages the signer's own identity domain. Any other directory would make a second
// domain trust the signer's key. The server at the signer's URL could then replay signed token requests to that second domain.
func CheckSameDomain(signer SignerEntry, directory account.Directory) error {
	if directory.Kind != oracle.IdentityDomain || directory.URL != signer.Signer.URL {
		return usererror.BadRequest("directory must be of type identity_domain and of the same domain as url")
	}
	return nil
}
