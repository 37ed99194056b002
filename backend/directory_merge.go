package backend

import (
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// maxPatterns limits the length of an allowlist. Longer lists should use wildcards.
const maxPatterns = 100

// mergeDirectory validates the request's fields and applies them to a copy of old, or to a new directory if found is false.
func mergeDirectory(name string, old store.DirectoryEntry, found bool, f fields, now time.Time) (rotation.DirectoryChange, error) {
	m := rotation.DirectoryChange{Entry: old.Clone()}
	if !found {
		m.Entry = store.DirectoryEntry{Timeout: defaultTimeout}
	}

	for _, part := range []func(*rotation.DirectoryChange, store.DirectoryEntry, bool, fields) error{mergeKind, mergeURL, mergeDirectoryUser, mergeAllowed} {
		if err := part(&m, old, found, f); err != nil {
			return rotation.DirectoryChange{}, err
		}
	}

	set(f, "policy", &m.Entry.Policy, "")
	if err := store.CheckSecretsSent(old, m.Entry, f.has); err != nil {
		return rotation.DirectoryChange{}, err
	}

	_, secretField := store.SecretOf(m.Entry.Kind)
	moved := m.Entry.URL != old.URL || m.Entry.User != old.User || m.Entry.CACert != old.CACert
	m.Changed = !found || moved || !m.Entry.Secret.Equal(old.Secret)
	remark, err := mergeDirectoryAge(&m, old, f, now)
	if err != nil {
		return rotation.DirectoryChange{}, err
	}

	m.Warnings = append(m.Warnings, dateWarnings(remark, "directories/"+name)...)
	m.Verification = m.Changed || f.has(secretField)
	if err := carryDirectoryPasswords(name, &m, old, found, now); err != nil {
		return rotation.DirectoryChange{}, err
	}

	m.Entry.PreviousSet = previousSet(m.Entry.PreviousSet, remark, f)
	return m, nil
}

// mergeDirectoryAge updates password_set_time of a directory of type fusion, and returns the remark about it.
func mergeDirectoryAge(m *rotation.DirectoryChange, old store.DirectoryEntry, f fields, now time.Time) (account.DateRemark, error) {
	if m.Entry.Kind != oracle.FusionDirectory {
		return account.NoRemark, nil
	}
	otherUser := account.IDOf(m.Entry.User, "") != account.IDOf(old.User, "")
	request, err := withStatedDate(dateRequest(old.Passwords(), m.Entry.Secret, otherUser), f, now)
	date, remark := request.Date(now)
	m.Entry.PasswordSetTime = date.Set
	return remark, err
}

// carryDirectoryPasswords carries the directory's earlier passwords over to the new entry. While a rotation is unfinished, it refuses
// a write that sends a secret or changes the URL, user or CA certificate.
func carryDirectoryPasswords(name string, m *rotation.DirectoryChange, old store.DirectoryEntry, found bool, now time.Time) error {
	if phase := old.Rotation.Phase(); phase != account.PhaseIdle && m.Verification {
		return usererror.New(usererror.RotationOpen,
			"nothing was stored, because a rotation of the directory's own password is not finished (rotation_phase %s): "+
				"for the next step, run `vault read MOUNT/directories/%s`", phase, name)
	}

	if !found || !m.Changed || m.Entry.Kind != oracle.FusionDirectory {
		return nil
	}

	moved := m.Entry.URL != old.URL || m.Entry.User != old.User
	same := m.Entry.CACert == old.CACert && account.IDOf(m.Entry.User, m.Entry.URL) == account.IDOf(old.User, old.URL)
	carried := store.CarryPasswords(old.Passwords(), m.Entry.Passwords(), moved, same, now)
	m.Entry.LoggedIn = carried.LoggedIn
	m.Entry.KnownUser = carried.KnownUser
	m.Entry.Previous = carried.Previous
	m.Entry.PreviousSet = carried.PreviousSet
	m.Entry.Candidates = carried.Candidates
	m.Entry.Own = carried.Own
	m.Entry.Rotation.Revision++
	m.Entry.Rotation.Retry = account.Retry{}
	m.Entry.Rotation.LastError = account.NoFailure
	m.Entry.Rotation.LastErrorDetail = ""
	return nil
}

// refuseNull returns an error if one of the named fields is null. Treating null as omitted would be unsafe: a write with a new URL
// and a null secret could send the stored secret to that URL.
func refuseNull(f fields, names ...string) error {
	for _, name := range names {
		if value, sent := f[name]; sent && value == nil {
			return usererror.BadRequest("%s is required and must not be empty", name)
		}
	}
	return nil
}

func mergeKind(m *rotation.DirectoryChange, old store.DirectoryEntry, found bool, f fields) error {
	if err := refuseNull(f, "type"); err != nil {
		return err
	}

	kind := oracle.DirectoryKind(get(f, "type", string(m.Entry.Kind)))
	switch {
	case found && kind != old.Kind:
		return usererror.BadRequest("type cannot be changed: create a directory with another name, or delete this one first")
	case kind == "":
		return usererror.BadRequest("type is required: fusion (Fusion SCIM on the pod) or identity_domain (OCI IAM)")
	case kind != oracle.FusionDirectory && kind != oracle.IdentityDomain:
		return usererror.BadRequest("type must be fusion or identity_domain")
	}

	m.Entry.Kind = kind
	return nil
}

func mergeURL(m *rotation.DirectoryChange, _ store.DirectoryEntry, _ bool, f fields) error {
	merge := mergeEndpoint
	if m.Entry.Kind == oracle.FusionDirectory {
		merge = mergePodEndpoint
	}
	e, warnings, err := merge(m.Entry.Endpoint(), f, "the pod's address for fusion, the identity domain's for identity_domain")
	m.Entry.URL = e.URL
	m.Entry.CACert = e.CACert
	m.Entry.Timeout = e.Timeout
	m.Warnings = append(m.Warnings, warnings...)
	return err
}

func mergeDirectoryUser(m *rotation.DirectoryChange, old store.DirectoryEntry, found bool, f fields) error {
	userField, secretField := store.SecretOf(m.Entry.Kind)
	for _, foreign := range []string{"username", "password", "client_id", "client_secret"} {
		if _, sent := f[foreign]; sent && foreign != userField && foreign != secretField {
			return usererror.BadRequest("a directory of type %s uses %s and %s", m.Entry.Kind, userField, secretField)
		}
	}

	if err := refuseNull(f, userField, secretField); err != nil {
		return err
	}

	m.Entry.User = get(f, userField, old.User)
	m.Entry.Secret = secret.NewStored(get(f, secretField, old.Secret.Reveal()))
	switch {
	case m.Entry.User == "" || m.Entry.Secret.IsZero():
		return usererror.BadRequest("a directory of type %s needs %s and %s", m.Entry.Kind, userField, secretField)
	case !validUsername(m.Entry.User):
		return usererror.BadRequest("%s must have at most %d characters, and no colon, line break or surrounding space", userField, maxUsername)
	case breaksSCIMFilter(m.Entry.User):
		return usererror.BadRequest("%s must not contain a quotation mark or a backslash, because directories cannot look such a user up", userField)
	}

	if m.Entry.User != old.User {
		if err := checkVisible(userField, m.Entry.User); err != nil {
			return err
		}
	}

	if !m.Entry.Secret.Equal(old.Secret) {
		return checkSecret(secretField, m.Entry.Secret.Reveal())
	}
	return nil
}

func mergeAllowed(m *rotation.DirectoryChange, _ store.DirectoryEntry, _ bool, f fields) error {
	warnings, err := allowlist{&m.Entry.AllowedUsernames, &m.Entry.AllowedServerHosts, &m.Entry.AllowedIntegrations}.merge(f)
	m.Warnings = append(m.Warnings, warnings...)
	switch hosts := m.Entry.AllowedServerHosts; {
	case err != nil:
		return err
	case m.Entry.Kind == oracle.IdentityDomain && len(hosts) == 0:
		return usererror.BadRequest("allowed_server_hosts is required for an identity_domain: " +
			"list the hosts of the pods whose users are in it, such as abcd.fa.us2.oraclecloud.com")
	case m.Entry.Kind == oracle.FusionDirectory && len(hosts) > 0:
		return usererror.BadRequest("a directory of type fusion serves only its own host: omit allowed_server_hosts")
	case slices.ContainsFunc(hosts, isPattern) && !slices.ContainsFunc(hosts, matchesAll): // which has its own warning
		m.Warnings = append(m.Warnings, "allowed_server_hosts has a pattern, so the directory takes the first address that accepts a login "+
			"for its pod, and sets passwords at no other address unless it is listed exactly: list the hosts of your pods")
	}

	return nil
}

func isPattern(host string) bool { return strings.Contains(host, "*") }

// breaksSCIMFilter reports whether a user name contains a character that has a special meaning in a SCIM filter.
func breaksSCIMFilter(name string) bool { return strings.ContainsAny(name, `"\`) }
