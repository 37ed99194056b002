package backend

import (
	"fmt"
	"slices"

	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// certAuthorityWarnings returns a warning for each signer and identity_domain directory of the moved pod that does not trust the move's new
// certificate authority. A move does not update those entries, but they may need the authority too: a network that inspects TLS presents
// the same one for a pod and for its identity domain.
func certAuthorityWarnings(cache *store.Cache, move store.MoveApproval) (warnings []string) {
	if move.CACert == nil {
		return nil
	}

	domains := domainURLsOfMove(cache, move)
	authorities := oracle.CAFingerprints(*move.CACert)
	for _, ref := range cache.Find(func(entry store.Entry) bool {
		trusted := oracle.CAFingerprints(entry.Endpoint().CACert)
		lacksOne := slices.ContainsFunc(authorities, func(authority string) bool { return !slices.Contains(trusted, authority) })
		return hasIdentityDomainURL(entry) && domains[entry.Endpoint().URL] && lacksOne
	}) {
		fields := []string{"ca_cert=@FILE"}
		if ref.Kind == store.KindDirectory {
			fields = append(fields, "client_secret=@SECRET_FILE")
		}
		warnings = append(warnings, fmt.Sprintf("the %s %s keeps its old CA, because a move changes no identity domain. If the domain also uses "+
			"the new CA, ask an administrator to run `%s`", ref.Noun(), ref.Name, shell.AnyMount.Patch(ref.Path(), fields...)))
	}

	return warnings
}

// hasIdentityDomainURL reports whether an entry's address is that of an identity domain.
func hasIdentityDomainURL(entry store.Entry) bool {
	_, isSigner := entry.(store.SignerEntry)
	directory, _ := entry.(store.DirectoryEntry)
	return isSigner || directory.Kind == oracle.IdentityDomain
}

// domainURLsOfMove returns the URLs of the directories and signers that the integrations of the moved pod use. It also includes move.From,
// because the move may have been given the URL of an identity domain instead of a pod's.
func domainURLsOfMove(cache *store.Cache, move store.MoveApproval) map[string]bool {
	domains := map[string]bool{move.From: true}
	for _, name := range cache.NamesWith(func(e store.IntegrationEntry) bool { return e.ServerURL == move.From || e.ServerURL == move.To }) {
		entry, _ := cache.EntryOf(name)
		directory, _ := cache.Directory(entry.Directory)
		signer, _ := cache.Signer(entry.Signer)
		domains[directory.Entry.URL] = true
		domains[signer.Signer.URL] = true
	}
	return domains
}
