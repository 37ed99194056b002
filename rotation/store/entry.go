package store

import (
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// EntryKind is the type of a stored entry. Its value is the prefix of the storage key.
type EntryKind string

// The kinds of entry.
const (
	KindIntegration EntryKind = integrationPrefix
	KindDirectory   EntryKind = directoryPrefix
	KindSigner      EntryKind = signerPrefix
	KindPolicy      EntryKind = policyPrefix
	kindConfig      EntryKind = configKey
	kindMove        EntryKind = movePrefix
	kindClient      EntryKind = "client/" // an OAuth client; such a reference only names a lock, and nothing is stored under it
)

// newEntry returns the value into which an entry of this kind is decoded.
func (k EntryKind) newEntry() storedStruct {
	switch k {
	case KindIntegration:
		return &IntegrationEntry{}
	case KindDirectory:
		return &DirectoryEntry{}
	case KindSigner:
		return &SignerEntry{}
	case KindPolicy:
		return &policyEntry{Policy: account.DefaultPolicy()}
	case kindMove:
		return &MoveApproval{}
	default:
		return new(DefaultConfig())
	}
}

// Reference identifies a stored entry.
type Reference struct {
	Kind EntryKind
	Name string
}

// Entry is a stored integration, directory or signer. Its methods return what is needed to validate a write or deletion.
type Entry interface {
	Endpoint() Endpoint
	Logins() []LoginWithFieldNames
	References() []Reference
}

// Endpoint is the server to which an entry's secrets are sent.
type Endpoint struct {
	URLFieldName string // the name of the request field that sets URL
	URL, CACert  string
	Timeout      time.Duration
}

// LoginWithFieldNames is a user or OAuth client with its stored secrets, and the request fields that set them.
type LoginWithFieldNames struct {
	UserField, SecretField string // SecretField is empty for a user without a password
	PasswordsEntry
	DomainURL, Scope string // set for an integration's client secret: where it is sent, and what it asks for
}

func (r Reference) key() string { return string(r.Kind) + r.Name }

// Label returns the entry's name for the scheduler and for messages, such as "signer/prod". An integration's label has no prefix.
func (r Reference) Label() string { return strings.TrimPrefix(r.key(), integrationPrefix) }

// Noun returns the word for the entry's kind in messages, such as "signer".
func (r Reference) Noun() string { return strings.TrimSuffix(string(r.Kind), "/") }

// Path returns the entry's path below the mount, such as "signers/prod".
func (r Reference) Path() string { return r.collectionPath() + "/" + r.Name }

// collectionPath returns the path that lists entries of this kind.
func (r Reference) collectionPath() string {
	if stem, found := strings.CutSuffix(r.Noun(), "y"); found {
		return stem + "ies"
	}
	return r.Noun() + "s"
}

// references returns a reference for each non-empty name.
func references(policy, directory, signer string) []Reference {
	all := []Reference{PolicyRef(policy), DirectoryRef(directory), SignerRef(signer)}
	return slices.DeleteFunc(all, func(r Reference) bool { return r.Name == "" })
}

// Endpoint returns the connection settings for the integration's pod.
func (e IntegrationEntry) Endpoint() Endpoint {
	return Endpoint{"server_url", e.ServerURL, e.CACert, e.Timeout}
}

// Logins returns the current account, followed by the standby of a pair. If the integration has a client secret, it returns only the OAuth
// client.
func (e IntegrationEntry) Logins() []LoginWithFieldNames {
	if e.Client != nil {
		return []LoginWithFieldNames{e.ClientLogin()}
	}

	logins := []LoginWithFieldNames{{UserField: "username", SecretField: "password", PasswordsEntry: e.PasswordsEntry}}
	if e.NoPassword {
		logins[0].SecretField = ""
	}
	if e.Standby != nil {
		logins = append(logins, LoginWithFieldNames{UserField: "standby_username", SecretField: "standby_password", PasswordsEntry: *e.Standby})
	}
	return logins
}

// References returns references to the policy, directory and signer that the integration uses.
func (e IntegrationEntry) References() []Reference {
	return references(e.Policy, e.Directory, e.Signer)
}

// Swapped returns a pair with its accounts exchanged, as after a rotation.
func (e IntegrationEntry) Swapped() IntegrationEntry {
	current := e.PasswordsEntry
	e.PasswordsEntry = *e.Standby
	e.Standby = &current
	return e
}

// Endpoint returns the connection settings for the directory's pod or identity domain.
func (e DirectoryEntry) Endpoint() Endpoint { return Endpoint{"url", e.URL, e.CACert, e.Timeout} }

// Logins returns the directory's own user or client.
func (e DirectoryEntry) Logins() []LoginWithFieldNames {
	userField, secretField := DirectoryLoginFieldNames(e.Kind)
	return []LoginWithFieldNames{{UserField: userField, SecretField: secretField, PasswordsEntry: e.Passwords()}}
}

// References returns a reference to the directory's policy, if it has one.
func (e DirectoryEntry) References() []Reference { return references(e.Policy, "", "") }

// Endpoint returns the connection settings for the signer's identity domain.
func (e SignerEntry) Endpoint() Endpoint { return Endpoint{"url", e.Signer.URL, e.CACert, e.Timeout} }

// Logins returns nil, because a signer's only secrets are private keys that no operator has. CheckSecretsResent therefore does not ask for
// them again when the signer's URL changes. Instead, WriteSigner replaces the keys in that case.
func (e SignerEntry) Logins() []LoginWithFieldNames { return nil }

// References returns a reference to the signer's directory, if it has one.
func (e SignerEntry) References() []Reference { return references("", e.Signer.Directory, "") }

// IntegrationRef returns a reference to an integration.
func IntegrationRef(name string) Reference { return Reference{KindIntegration, name} }

// DirectoryRef returns a reference to a directory.
func DirectoryRef(name string) Reference { return Reference{KindDirectory, name} }

// SignerRef returns a reference to a signer.
func SignerRef(name string) Reference { return Reference{KindSigner, name} }

// PolicyRef returns a reference to a policy.
func PolicyRef(name string) Reference { return Reference{KindPolicy, name} }

// ConfigRef returns the reference to the mount's settings.
func ConfigRef() Reference { return Reference{Kind: kindConfig} }

// ParseLabel is the inverse of Reference.Label.
func ParseLabel(label string) Reference {
	if i := strings.IndexByte(label, '/'); i >= 0 {
		return Reference{EntryKind(label[:i+1]), label[i+1:]}
	}
	return IntegrationRef(label)
}
