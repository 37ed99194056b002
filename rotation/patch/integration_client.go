package patch

import (
	"cmp"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/input"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// ClientSecretFields holds the fields of an integration's client secret.
type ClientSecretFields struct {
	ID            Field[string]
	Secret        Field[secret.Value] // null removes the secret, with the other fields
	TokenURL      Field[string]
	Scope         Field[string]
	SecretSetTime StatedDate
}

// hasAnyRequiredField reports whether the write gives a value to one of the four fields that a client secret needs.
func (f ClientSecretFields) hasAnyRequiredField() bool {
	return f.ID.HasValue() || f.Secret.HasValue() || f.TokenURL.HasValue() || f.Scope.HasValue()
}

// applyClient applies the fields of a client secret. The client ID becomes the user name.
func (d *integrationDraft) applyClient() error {
	p := d.patch.Client
	e := &d.Entry
	if p.Secret.Null {
		e.Client = nil
	}
	if e.Client == nil && !p.hasAnyRequiredField() {
		return nil
	}

	login := e.ClientLogin()
	p.ID.Apply(&login.Username, "")
	p.TokenURL.Apply(&login.DomainURL, "")
	p.Scope.Apply(&login.Scope, "")
	if p.Secret.HasValue() {
		// Oracle generates the secret without surrounding white space, so any such space comes from the file that the secret was read from.
		login.Password = secret.NewStored(strings.TrimSpace(p.Secret.Value.Reveal()))
	}
	login, err := parseClientLogin(login)
	if err != nil {
		return err
	}
	if d.patch.Username.HasValue() && d.patch.Username.Value != login.Username {
		return usererror.BadRequest("omit username, because the Oracle user of a client secret is named like client_id")
	}

	stored := d.old.ClientLogin()
	d.HasNewClientSecret = !login.Password.Equal(stored.Password) || login.Username != stored.Username

	e.Username = login.Username
	e.Client = new(*cmp.Or(e.Client, &store.ClientEntry{}))
	e.Client.Secret = login.Password
	e.Client.DomainURL = login.DomainURL
	e.Client.Scope = login.Scope
	if d.HasNewClientSecret || login.DomainURL != stored.DomainURL || login.Scope != stored.Scope || e.CACert != d.old.CACert {
		e.Client.Revision = "" // rotation.Writer generates a new random revision
	}
	return d.applyClientSecretSetTime()
}

// parseClientLogin returns the login of a client in its canonical form, or an error if a field is missing or invalid.
func parseClientLogin(login store.LoginWithFieldNames) (_ store.LoginWithFieldNames, err error) {
	login.Username = strings.TrimSpace(login.Username)
	login.Scope = parseScope(login.Scope)

	var missing []string
	need := func(field string, present bool) {
		if !present {
			missing = append(missing, field)
		}
	}
	need("client_id", login.Username != "")
	need("client_secret", !login.Password.IsZero())
	need("token_url", login.DomainURL != "")
	need("scope", login.Scope != "")
	if len(missing) > 0 {
		return login, usererror.BadRequest("a client secret needs client_id, client_secret, token_url and scope, but lacks %s", strings.Join(missing, ", "))
	}

	if login.DomainURL, err = oracle.ParseDomainURL(login.DomainURL); err != nil {
		return login, usererror.BadRequest("token_url %v", err)
	}
	if !validUsername(login.Username) {
		return login, usererror.BadRequest("client_id must be copied from Oracle's console: at most %d characters, without a colon", account.MaxUsernameLength)
	}
	return login, cmp.Or(
		checkOAuthText("client_id", login.Username),
		checkOAuthText("scope", strings.ReplaceAll(login.Scope, " ", "")),
		input.CheckSecret("client_secret", login.Password.Reveal()),
	)
}

const staleSecretDateWarning = "client_secret_set_time was ignored, because it is the date of an earlier secret: omit it, or send only that field"

// applyClientSecretSetTime determines when the client secret was set in Oracle, by the same rules as for a password.
func (d *integrationDraft) applyClientSecretSetTime() error {
	client := d.Entry.Client
	dateInput := account.PasswordDateInput{
		AccountChanged: d.old.Client == nil || d.old.Username != d.Entry.Username,
		Stored:         account.PasswordDate{SetAt: client.SetTime, Source: client.SetTimeSource},
		PreviousSetAt:  client.PreviousSetAt,
	}
	switch {
	case d.HasNewClientSecret && d.oldSnapshot.SecretWorked():
		dateInput.RelationToStored = account.NextPassword
		client.PreviousSetAt = client.SetTime
	case d.HasNewClientSecret:
		dateInput.RelationToStored = account.CorrectedPassword
	}
	if dateInput.AccountChanged {
		client.PreviousSetAt = time.Time{}
	}

	dateInput, err := d.patch.Client.SecretSetTime.addTo(dateInput, "client_secret", d.now)
	if err != nil {
		return err
	}

	date, remark := dateInput.Date(d.now)
	client.SetTime = date.SetAt
	client.SetTimeSource = date.Source
	d.SecretDateRemark = remark
	if remark == account.StaleIgnored {
		d.warn(staleSecretDateWarning)
	}
	return nil
}

// checkClientSecretConflicts returns an error if the entry has a client secret beside another way to log in.
func (d *integrationDraft) checkClientSecretConflicts() error {
	switch e := d.Entry; {
	case e.Client == nil:
		return nil
	case d.patch.Password.HasValue():
		return usererror.BadRequest("password and client_secret exclude each other. Omit password. To switch to a password instead, use vault " +
			"patch with client_secret=null")
	case !e.NoPassword:
		return usererror.BadRequest("a client secret takes the place of the stored password. Use vault patch with password=null " +
			"replace_user=true, or write the secret under another name while applications still read the password")
	case e.Signer != "":
		return usererror.BadRequest("signer and client_secret exclude each other: " +
			"use vault patch with signer=null to use the secret, or client_secret=null to use the signer")
	case e.SelfManaged:
		return usererror.BadRequest("omit self_managed, because the engine never regenerates a client secret")
	}
	return nil
}

// warnOfRemovedSecret adds a warning if the write removes a client secret, or replaces it with that of another client.
func (d *integrationDraft) warnOfRemovedSecret() {
	for _, user := range d.Entry.Former {
		if user.IsOAuthClient && user.RemovedAt.Equal(d.now) {
			d.warn(user.RemovedSecretWarning(d.patch.Name))
		}
	}
}
