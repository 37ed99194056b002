package store

import (
	"cmp"
	"fmt"
	"iter"
	"slices"

	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// CheckSecretsResent returns an error if a write changes a URL, the CA certificate, a user name or a scope without supplying the secret again.
// Otherwise a person with only write access could make the engine send the stored secret to their own server. The keys of sent are the
// names of fields.
func CheckSecretsResent(old, next Entry, sent map[string]bool) error {
	from := old.Endpoint()
	to := next.Endpoint()
	for before, after := range matchedLogins(old, next) {
		moved := from.URL != to.URL || from.CACert != to.CACert || before.Username != after.Username
		otherGrant := before.DomainURL != after.DomainURL || before.Scope != after.Scope
		if (!moved && !otherGrant) || after.SecretField == "" || sent[after.SecretField] {
			continue
		}
		advice := "set a new one in Oracle, or give a pod its new address or CA by a move (`vault path-help MOUNT/moves/NAME`)"
		if after.SecretField == "client_secret" {
			advice = "copy it from the application in the identity domain"
		}
		fields := after.UserField
		if after.DomainURL != "" {
			fields += ", token_url, scope"
		}
		return usererror.New(usererror.SecretRequired, "%s must be sent again when %s, %s or ca_cert changes. If nobody knows the value, %s",
			after.SecretField, to.URLFieldName, fields, advice)
	}

	return nil
}

// matchedLogins pairs each of the old entry's logins with the login that replaces it. It skips logins that had no secret.
func matchedLogins(old, next Entry) iter.Seq2[LoginWithFieldNames, LoginWithFieldNames] {
	return func(yield func(LoginWithFieldNames, LoginWithFieldNames) bool) {
		before := old.Logins()
		after := next.Logins()
		for i := range min(len(before), len(after)) {
			if !before[i].Password.IsZero() && !yield(before[i], after[i]) {
				return
			}
		}
	}
}

// CheckHostAndReferences returns an error if the entry's host is not allowed, or if it names an entry that does not exist.
func CheckHostAndReferences(c *Cache, entry Entry) error {
	if err := c.CheckReadable(ConfigRef()); err != nil {
		return err
	}

	hosts := c.Config().AllowedHosts
	if disallowed := disallowedEndpoints(hosts, entry); len(disallowed) > 0 {
		return NewHostNotAllowedError(hosts, disallowed[0].URLFieldName, disallowed[0].URL)
	}
	for _, ref := range entry.References() {
		if err := checkExists(c, ref); err != nil {
			return err
		}
	}
	return nil
}

// disallowedEndpoints returns the entry's addresses whose hosts are not among the allowed hosts.
func disallowedEndpoints(hosts []string, entry Entry) []Endpoint {
	addresses := []Endpoint{entry.Endpoint()}
	if integration, _ := entry.(IntegrationEntry); integration.Client != nil {
		addresses = append(addresses, Endpoint{URLFieldName: "token_url", URL: integration.Client.DomainURL})
	}
	return slices.DeleteFunc(addresses, func(address Endpoint) bool { return oracle.HostAllowed(hosts, address.URL) })
}

func checkExists(c *Cache, ref Reference) error {
	if err := c.CheckReadable(ref); err != nil {
		return err
	}
	if !exists(c, ref) {
		return usererror.New(usererror.MissingReference, "the %s does not exist: to see the names, run `vault list MOUNT/%s`", ref.Noun(), ref.collectionPath())
	}
	return nil
}

// CheckUnreferenced returns an error if other entries refer to ref. It returns nil for a damaged entry, which is unusable and may be deleted.
func CheckUnreferenced(c *Cache, ref Reference) error {
	if missing := !exists(c, ref) && c.CheckReadable(ref) == nil; missing || c.IsDamaged(ref) {
		return nil
	}
	if users := Labels(c.Find(refersTo(ref))); len(users) > 0 {
		return usererror.New(usererror.InUse, "%s %q is used by %s: first give them another %[1]s, or none",
			ref.Noun(), ref.Name, usererror.SomeOf(users))
	}
	return c.checkReferencesKnown(ref)
}

// Labels returns the label of each reference.
func Labels(refs []Reference) []string {
	all := make([]string, len(refs))
	for i, ref := range refs {
		all[i] = ref.Label()
	}
	return all
}

func (c *Cache) findLocked(match func(Entry) bool) []Reference {
	var found []Reference
	add := func(prefix EntryKind, name string, entry Entry) {
		if match(entry) {
			found = append(found, Reference{prefix, name})
		}
	}
	for name, cached := range c.integrations {
		add(integrationPrefix, name, cached.Entry)
	}

	for name, cached := range c.directories {
		add(directoryPrefix, name, cached.Entry)
	}

	for name, entry := range c.signers {
		add(signerPrefix, name, entry)
	}
	slices.SortFunc(found, func(a, b Reference) int { return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name)) })
	return found
}

func exists(c *Cache, ref Reference) bool {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return existsLocked(c, ref)
}

func existsLocked(c *Cache, ref Reference) (found bool) {
	switch ref.Kind {
	case KindPolicy:
		_, found = c.policyLocked(ref.Name)
	case KindDirectory:
		_, found = c.directories[ref.Name]
	case KindSigner:
		_, found = c.signers[ref.Name]
	case KindIntegration, kindConfig, kindMove, kindClient: // no entry refers to these
	}
	return found
}

// entryValidationMessages returns a message for each validation rule that a stored integration breaks while remaining usable. The caller must
// hold c.mu.
func entryValidationMessages(c *Cache, name string, entry IntegrationEntry) []string {
	var messages []string
	for _, ref := range entry.References() {
		if !existsLocked(c, ref) && c.CheckReadable(ref) == nil { // it was deleted as damaged
			messages = append(messages, fmt.Sprintf("The %s %s is missing, and has to be created again.", ref.Noun(), ref.Name))
		}
	}

	// An earlier release may have stored an entry that a write would refuse. Such an entry is still served, with a message.
	report := func(err error) {
		if err != nil {
			messages = append(messages, fmt.Sprintf("The integration is served, but %v.", err))
		}
	}
	if entry.ProxyURL != "" {
		_, err := ParseProxyURL(entry.ProxyURL, entry.ServerURL)
		report(err)
	}
	for _, user := range entry.signerUserKeys() {
		report(checkUserNotTaken(name, c.signedUsers[user]...))
	}
	if entry.Signer != "" && !entry.MustMatchSignerPod { // with MustMatchSignerPod, CheckSignerServes refuses the token instead
		report(c.signers[entry.Signer].Signer.CheckAddressAllowed(entry.ServerURL))
	}
	return append(messages, directorySharesClientWarnings(c, entry)...)
}

func refersTo(ref Reference) func(Entry) bool {
	return func(entry Entry) bool { return slices.Contains(entry.References(), ref) }
}

// Find returns the integrations, directories and signers that match, sorted by kind and name.
func (c *Cache) Find(match func(Entry) bool) []Reference {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.findLocked(match)
}
