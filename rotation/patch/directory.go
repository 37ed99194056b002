package patch

import (
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/input"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// Directory is a write to a directory. Its fields have the meaning of the API's fields of the same names.
type Directory struct {
	Options
	Type            Field[string]
	Endpoint        Endpoint
	User            DirectoryLoginFields // username and password, for the type fusion
	Client          DirectoryLoginFields // client_id and client_secret, for the type identity_domain
	PasswordSetTime StatedDate
	SecretSetTime   StatedDate // client_secret_set_time
	Allowlist       Allowlist
	Policy          Field[string]
}

// DirectoryLoginFields holds the fields with which a directory logs in.
type DirectoryLoginFields struct {
	UsernameOrClientID Field[string]
	Secret             Field[secret.Value]
}

// A DirectoryChange is the result of applying a write to a directory: the entry to store, warnings, and what the write changes.
type DirectoryChange struct {
	Entry    store.DirectoryEntry
	Warnings []string
	// MissingConfirmationErr is non-nil if the write needs replace_user, and lacks it. The caller returns it only if the write is
	// otherwise valid.
	MissingConfirmationErr error

	ChangesLogin bool // a field that affects the login has changed
	NeedsCheck   bool // ChangesLogin is set, or the operator has sent the stored secret again to lift a hold
}

// A directoryDraft is a DirectoryChange while the steps of Apply build it.
type directoryDraft struct {
	DirectoryChange
	patch      Directory
	old        store.DirectoryEntry
	now        time.Time
	dateRemark account.DateRemark // what to tell the operator about the password's date
}

// Apply returns the directory that results from the write. The stored directory is old, which is zero for a new one.
func (p Directory) Apply(old store.DirectoryEntry, now time.Time) (DirectoryChange, error) {
	d := &directoryDraft{patch: p, old: old, now: now}
	d.Entry = old.Clone()
	if d.creates() {
		if p.MustExist {
			return DirectoryChange{}, usererror.UnknownDirectory(p.Name)
		}
		d.Entry.Timeout = defaultTimeout
	}

	p.Policy.Apply(&d.Entry.Policy, "")
	for _, step := range []func() error{
		d.applyType,
		d.applyEndpoint,
		d.applyLogin,
		d.applyAllowlist,
		d.checkSecretResent,
		d.applyPasswordDate,
		d.applyClientSecretDate,
	} {
		if err := step(); err != nil {
			return DirectoryChange{}, err
		}
	}

	e := d.Entry
	d.ChangesLogin = d.creates() || e.URL != old.URL || e.CACert != old.CACert || e.UserOrClientID != old.UserOrClientID || !e.Secret.Equal(old.Secret)
	d.NeedsCheck = d.ChangesLogin || d.sentLogin().Secret.HasValue()

	// Refuse a change of the login fields during a rotation: the rotation would fail, although Oracle may already have its new password.
	// Also refuse a write that sends the stored secret again to have it tested.
	if phase := old.Rotation.Phase(); phase != account.PhaseIdle && d.NeedsCheck {
		return DirectoryChange{}, usererror.New(usererror.RotationOpen,
			"nothing was stored, because a rotation of the directory's own password is not finished (rotation_phase %s). For the next step, run "+
				"`vault read MOUNT/directories/%s`", phase, p.Name)
	}

	d.keepEarlierPasswords()

	// If the entry has no previous password, PreviousSetAt stores a password_set_time that was ignored as stale, so that a repetition of
	// this write ignores that date too.
	stated := p.PasswordSetTime
	if e.Kind == oracle.IdentityDomain {
		stated = p.SecretSetTime
	}
	d.Entry.PreviousSetAt = stated.previousSetAtAfterWrite(d.Entry.PreviousSetAt, d.dateRemark)

	d.MissingConfirmationErr = d.checkConfirmed()
	return d.DirectoryChange, nil
}

// creates reports whether the directory is new.
func (d *directoryDraft) creates() bool { return d.old.ID == "" }

func (d *directoryDraft) warn(warnings ...string) { d.Warnings = append(d.Warnings, warnings...) }

func (d *directoryDraft) applyType() error {
	kind := d.old.Kind
	if d.patch.Type.Sent {
		kind = oracle.DirectoryKind(d.patch.Type.Value)
	}

	switch {
	case d.patch.Type.Null:
		return errEmpty("type")
	case !d.creates() && kind != d.old.Kind:
		return usererror.BadRequest("type cannot be changed: create a directory with another name")
	case kind == "":
		return usererror.BadRequest("type is required: fusion (Fusion SCIM on the pod) or identity_domain (OCI IAM)")
	case kind != oracle.FusionDirectory && kind != oracle.IdentityDomain:
		return usererror.BadRequest("type must be fusion or identity_domain")
	}

	d.Entry.Kind = kind
	return nil
}

func (d *directoryDraft) applyEndpoint() error {
	apply := d.patch.Endpoint.apply
	if d.Entry.Kind == oracle.FusionDirectory {
		apply = d.patch.Endpoint.applyToPod
	}

	e, warnings, err := apply(d.Entry.Endpoint(), "the pod's address for fusion, the identity domain's for identity_domain")
	if err != nil {
		return err
	}

	d.Entry.URL = e.URL
	d.Entry.CACert = e.CACert
	d.Entry.Timeout = e.Timeout
	d.warn(warnings...)
	return nil
}

// sentLogin returns those login fields of the request that the directory's type uses.
func (d *directoryDraft) sentLogin() DirectoryLoginFields {
	if d.Entry.Kind == oracle.IdentityDomain {
		return d.patch.Client
	}
	return d.patch.User
}

// applyLogin applies the user or client, and its secret. Only new values are searched for invisible characters, so that stored entries
// keep working.
func (d *directoryDraft) applyLogin() error {
	e := &d.Entry
	userField, secretField := store.DirectoryLoginFieldNames(e.Kind)
	login := d.sentLogin()
	unused := d.patch.Client
	if e.Kind == oracle.IdentityDomain {
		unused = d.patch.User
	}

	login.UsernameOrClientID.Apply(&e.UserOrClientID, "")
	login.Secret.Apply(&e.Secret.Value, secret.Value{})
	switch {
	case unused.UsernameOrClientID.Sent, unused.Secret.Sent:
		return usererror.BadRequest("a directory of type %s uses %s and %s", e.Kind, userField, secretField)
	case login.UsernameOrClientID.Null:
		return errEmpty(userField)
	case login.Secret.Null:
		return errEmpty(secretField)
	case e.UserOrClientID == "", e.Secret.IsZero():
		return usererror.BadRequest("a directory of type %s needs %s and %s", e.Kind, userField, secretField)
	case !validUsername(e.UserOrClientID):
		return usererror.BadRequest("%s must have at most %d characters, and no colon, line break or surrounding space", userField, account.MaxUsernameLength)
	case breaksSCIMFilter(e.UserOrClientID):
		return usererror.BadRequest("%s must not contain a quotation mark or a backslash, because directories cannot look such a user up", userField)
	}

	if e.UserOrClientID != d.old.UserOrClientID {
		if err := input.CheckVisible(userField, e.UserOrClientID); err != nil {
			return err
		}
	}
	if !e.Secret.Equal(d.old.Secret) {
		return input.CheckSecret(secretField, e.Secret.Reveal())
	}
	return nil
}

func (d *directoryDraft) applyAllowlist() error {
	e := &d.Entry
	warnings, err := d.patch.Allowlist.apply(&e.AllowedUsernames, &e.AllowedServerHosts, &e.AllowedIntegrations)
	if err != nil {
		return err
	}
	d.warn(warnings...)

	hosts := e.AllowedServerHosts
	hasPattern := slices.ContainsFunc(hosts, func(host string) bool { return strings.Contains(host, "*") })
	switch {
	case e.Kind == oracle.IdentityDomain && len(hosts) == 0:
		return usererror.BadRequest("allowed_server_hosts is required for an identity_domain: " +
			"list the hosts of the pods whose users are in it, such as abcd.fa.us2.oraclecloud.com")
	case e.Kind == oracle.FusionDirectory && len(hosts) > 0:
		return usererror.BadRequest("a directory of type fusion serves only its own host: omit allowed_server_hosts")
	case hasPattern && !slices.ContainsFunc(hosts, matchesAll): // broadPatternWarnings already warns of "*"
		d.warn("allowed_server_hosts has a pattern, so the directory assumes that the first address that accepts a login is its pod. It sets " +
			"passwords at another address only if that address is listed exactly. List the hosts of your pods instead of the pattern")
	}
	return nil
}

// checkSecretResent returns an error if the write changes the URL, the CA certificate or the user without supplying the secret again. The
// engine would otherwise send the stored secret to another recipient.
func (d *directoryDraft) checkSecretResent() error {
	_, secretField := store.DirectoryLoginFieldNames(d.Entry.Kind)
	return store.CheckSecretsResent(d.old, d.Entry, map[string]bool{secretField: d.sentLogin().Secret.HasValue()})
}

// applyPasswordDate determines when the directory's password was set in Oracle. It does nothing unless the type is fusion.
func (d *directoryDraft) applyPasswordDate() error {
	if d.Entry.Kind != oracle.FusionDirectory {
		return nil
	}

	otherUser := account.IDOf(d.Entry.UserOrClientID, "") != account.IDOf(d.old.UserOrClientID, "")
	dateInput, err := d.patch.PasswordSetTime.addTo(newPasswordDateInput(d.old.Passwords(), d.Entry.Secret, otherUser), "password", d.now)
	if err != nil {
		return err
	}

	date, remark := dateInput.Date(d.now)
	d.Entry.PasswordSetTime = date.SetAt
	d.Entry.PasswordSetSource = date.Source
	if d.patch.PasswordSetTime.Null && d.Entry.Secret.Equal(d.old.Secret) { // an operator decides that the stored password's age counts from now
		d.Entry.PasswordSetSource = account.DateFromOperator
	}

	d.dateRemark = remark
	d.warn(DateWarnings(remark, "directories/"+d.patch.Name)...)
	return nil
}

// applyClientSecretDate determines the age of an identity domain's client secret. No write makes the stored secret younger, except by a
// correction within account.CorrectionWindow.
func (d *directoryDraft) applyClientSecretDate() error {
	if d.Entry.Kind != oracle.IdentityDomain {
		if !d.patch.SecretSetTime.Value.IsZero() {
			return usererror.BadRequest("a directory of type fusion has no client secret: send password_set_time")
		}
		return nil
	}

	age := d.old.SecretAge
	dateInput := account.PasswordDateInput{
		AccountChanged: d.old.UserOrClientID != d.Entry.UserOrClientID,
		Stored:         account.PasswordDate{SetAt: age.SetTime(), Source: age.Source},
		PreviousSetAt:  d.old.PreviousSetAt,
	}
	if !d.Entry.SameClientSecret(d.old) {
		dateInput.RelationToStored = account.NextPassword
		d.Entry.PreviousSetAt = age.StatedSetTime // a playbook may go on sending the date of the secret that this one replaces
		age = account.AuditAge{FirstStoredAt: d.now}
	}

	dateInput, err := d.patch.SecretSetTime.addTo(dateInput, "client_secret", d.now)
	if err != nil {
		return err
	}

	date, remark := dateInput.Date(d.now)
	d.Entry.SecretAge = age.WithDate(date.SetAt, date.Source, d.now)
	d.dateRemark = remark
	switch kept := d.Entry.SecretAge.SetTime(); {
	case remark == account.StaleIgnored:
		d.warn(staleSecretDateWarning)
	case d.patch.SecretSetTime.Sent && date.SetAt.Sub(kept) > clockSkew:
		d.warn("the client secret keeps its earlier date, " + clock.Stamp(kept) + ", because only a new secret can have a later date")
	}
	return nil
}

// keepEarlierPasswords keeps the previous password and the candidates when a write changes the login of a directory of type fusion, because
// Oracle may still have one of them. It drops them if the account or ca_cert changes.
func (d *directoryDraft) keepEarlierPasswords() {
	e := &d.Entry
	if d.creates() || !d.ChangesLogin || e.Kind != oracle.FusionDirectory {
		return
	}

	carried := withFallbackPasswords(d.old.Endpoint(), d.old.Passwords(), e.Endpoint(), e.Passwords(), d.now)
	e.StoredPasswordEverWorked = carried.StoredPasswordEverWorked
	e.AnyPasswordEverWorked = carried.AnyPasswordEverWorked
	e.PreviousPassword = carried.PreviousPassword
	e.PreviousSetAt = carried.PreviousSetAt
	e.Candidates = carried.Candidates
	e.PasswordGenerated = carried.PasswordGenerated
	e.Rotation = e.Rotation.AfterLoginChange()
}
