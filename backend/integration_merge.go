package backend

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// Bounds and defaults of an integration's fields.
const (
	defaultTimeout = 30 * time.Second
	maxTimeout     = 60 * time.Second
	defaultRetries = 3
	maxRetries     = 10
	// maxUsername is far above Fusion's own limit. It catches a file that was pasted by mistake.
	maxUsername = 256
	// maxPassword is the longest password that an identity domain allows (OCI IAM, custom password policy).
	maxPassword = 500
	// maxCACert is large enough for a long certificate chain.
	maxCACert      = 64 << 10
	maxPauseReason = 200
	maxOwner       = 200
	maxDescription = 1000
)

// selfManagedWarning describes the risk of self_managed, which an operator must accept by sending accept_broad_privilege.
const selfManagedWarning = "self_managed: the privilege with which this user sets its own password (Use REST Service - Identity Integration) " +
	"lets everybody who reads creds reset any Fusion user; a directory with its own user avoids this"

// An integrationDraft collects the request to the engine while the fields of a write are merged, and the remarks for the response.
type integrationDraft struct {
	rotation.IntegrationRequest
	warnings          []string
	date, standbyDate account.DateRemark // about the dates that the passwords get
}

// mergeIntegration validates the request's fields and applies them to a copy of old, or to a new integration if found is false.
func mergeIntegration(name string, old store.IntegrationEntry, found bool, f fields, now time.Time) (integrationDraft, error) {
	if err := required(f, found); err != nil {
		return integrationDraft{}, err
	}
	if err := readOnlyUnchanged(old, found, f); err != nil {
		return integrationDraft{}, err
	}

	// If the write removes the password, abandon a stuck rotation. Such a rotation could never finish after Oracle ends password logins.
	if phase := old.Rotation.Phase(); clearsPassword(f) && (phase == account.PhaseUnverified || phase == account.PhaseUnresolved) {
		old.Rotation.Progress = nil
		old.Rotation.Revision++
	}

	var m integrationDraft
	m.Entry = old.Clone()
	m.ModulesAssumed = !found && !f.has("modules")
	if !found {
		m.Entry = store.IntegrationEntry{
			Timeout:       defaultTimeout,
			RetryAttempts: defaultRetries,
			Modules:       []oracle.Module{oracle.GeneralLedger},
			Policy:        store.DefaultPolicyName,
		}
	}

	m.Entry.NoPassword = m.Entry.NoPassword || (!found && f["password"] == nil)
	for _, part := range []func(fields, *integrationDraft) error{mergeAddress, mergeUser, mergeLimits, mergeLabels, mergeModules, mergeProbes} {
		if err := part(f, &m); err != nil {
			return integrationDraft{}, err
		}
	}

	if err := mergePause(&m, f, now); err != nil {
		return integrationDraft{}, err
	}
	if err := mergePasswordTime(&m, old, f, now); err != nil {
		return integrationDraft{}, err
	}
	if err := mergeStandby(&m, old, f, now); err != nil {
		return integrationDraft{}, err
	}
	if err := mergeSelfManaged(&m, old, f); err != nil {
		return integrationDraft{}, err
	}
	if err := mergeAccess(name, &m, old, found, f); err != nil {
		return integrationDraft{}, err
	}

	if err := store.CheckSecretsSent(old, m.Entry, f.has); err != nil {
		if exchangesUsers(old, m.Entry) { // the usual advice to set a password in Oracle would break the pair
			err = errExchangedUsers(usererror.SecretRequired, fmt.Sprintf("both passwords and cas=%d", old.CredentialVersion))
		}
		return integrationDraft{}, err
	}

	if err := checkPhase(name, &m, old); err != nil {
		return integrationDraft{}, err
	}
	if m.NewPassword || !found || m.Entry.Username != old.Username {
		m.Entry.BecameCurrent = now
	}
	if m.NewPassword || !found {
		m.Entry.CredentialVersion = old.CredentialVersion + 1
	}
	if !m.Entry.NoPassword {
		carryPasswords(&m, old, now)
		m.Entry.PreviousSet = previousSet(m.Entry.PreviousSet, m.date, f)
	}

	err := mergeFormerUsers(name, &m, old, f, now)
	return m, err
}

func required(f fields, found bool) error {
	var missing []string
	for _, name := range []string{"server_url", "username", "password"} {
		value, sent := f[name]
		optional := name == "password" && (found || get(f, "signer", "") != "") // mergeAccess later requires a password or a signer
		empty := value == "" || (value == nil && !optional)
		if sent && empty {
			return usererror.BadRequest("%s is required and must not be empty", name)
		}
		if !sent && !found && !optional {
			missing = append(missing, name)
		}
	}

	if len(missing) > 0 {
		return usererror.BadRequest("a new integration needs %s", strings.Join(missing, ", "))
	}
	return nil
}

// readOnlyUnchanged refuses changes to read-only fields. It accepts unchanged values, so that a client can write back what it has read.
func readOnlyUnchanged(old store.IntegrationEntry, found bool, f fields) error {
	current := map[string]any{
		"password_set":        found && !old.NoPassword,
		"password_set_source": old.PasswordSetSource,
		"credential_version":  old.CredentialVersion,
	}
	for _, name := range []string{"password_set", "password_set_source", "credential_version"} {
		if value, sent := f[name]; sent && value != current[name] {
			return usererror.BadRequest("%s is set by the engine: omit it", name)
		}
	}

	return nil
}

func mergeAddress(f fields, m *integrationDraft) error {
	e, warnings, err := mergePodEndpoint(m.Entry.Endpoint(), f, "the pod's address")
	m.Entry.ServerURL = e.URL
	m.Entry.CACert = e.CACert
	m.Entry.Timeout = e.Timeout
	m.warnings = append(m.warnings, warnings...)
	return err
}

// validUsername reports whether name is valid for Basic authentication, is not too long and has no surrounding space.
func validUsername(name string) bool {
	return isLine(name, maxUsername) && strings.TrimSpace(name) == name && !strings.Contains(name, ":")
}

func mergeUser(f fields, m *integrationDraft) error {
	before := m.Entry.Username
	set(f, "username", &m.Entry.Username, "")
	if !validUsername(m.Entry.Username) {
		return usererror.BadRequest("username must be the user's name as Fusion shows it: "+
			"at most %d characters, and no colon, line break or surrounding space", maxUsername)
	}

	if m.Entry.Username != before {
		if err := checkVisible("username", m.Entry.Username); err != nil {
			return err
		}
	}

	text, sent := f["password"].(string)
	if !sent {
		return nil
	}

	password := secret.NewStored(text)
	m.NewPassword = !password.Equal(m.Entry.Password)
	if m.NewPassword {
		if err := checkSecret("password", text); err != nil {
			return err
		}
	}

	m.Entry.Password = password
	m.Entry.NoPassword = false
	return nil
}

func mergeLimits(f fields, m *integrationDraft) error {
	set(f, "retry_attempts", &m.Entry.RetryAttempts, defaultRetries)
	set(f, "policy", &m.Entry.Policy, store.DefaultPolicyName)
	set(f, "directory", &m.Entry.Directory, "")
	set(f, "signer", &m.Entry.Signer, "")
	set(f, "disabled", &m.Entry.Disabled, false)

	if _, sent := f["auto_rotate"]; sent {
		m.Entry.NoAutoRotate = !get(f, "auto_rotate", true)
	}
	if m.Entry.Policy == "" {
		m.Entry.Policy = store.DefaultPolicyName
	}

	if m.Entry.RetryAttempts < 0 || m.Entry.RetryAttempts > maxRetries {
		return usererror.BadRequest("retry_attempts must be from 0 to %d", maxRetries)
	}
	return nil
}

func mergeLabels(f fields, m *integrationDraft) error {
	return cmp.Or(mergeLine(f, "owner", &m.Entry.Owner, maxOwner), mergeLine(f, "description", &m.Entry.Description, maxDescription))
}

// mergeLine applies a free-text field. Line breaks, as in a spreadsheet's cell, become spaces.
func mergeLine(f fields, name string, target *string, limit int) error {
	set(f, name, target, "")
	*target = strings.Join(strings.Fields(*target), " ")
	if !isLine(*target, limit) {
		return usererror.BadRequest("%s must have at most %d characters, and no control characters", name, limit)
	}
	return nil
}

func mergeModules(f fields, m *integrationDraft) error {
	value, sent := f["modules"]
	if !sent {
		return nil
	}

	names, ok := value.([]string)
	if !ok {
		names = []string{string(oracle.GeneralLedger)}
	}

	modules, err := oracle.ParseModules(strings.FieldsFunc(strings.Join(names, ";"), func(r rune) bool { return r == ';' }))
	if err != nil {
		return usererror.BadRequest("modules: %v", err)
	}

	m.Entry.Modules = modules
	return nil
}

// mergePause applies paused_until and pause_reason. Clearing either one ends the pause. Enabling ends a pause of change-password.
func mergePause(m *integrationDraft, f fields, now time.Time) error {
	_, untilSent := f["paused_until"]
	_, reasonSent := f["pause_reason"]
	if f.has("disabled") && !untilSent && !reasonSent {
		if !m.Entry.Disabled && account.IsChangePause(m.Entry.PauseReason) { // the reason marks an unfinished change
			m.Entry.PausedUntil = time.Time{}
			m.Entry.PauseReason = ""
		}
		return nil // keep even an expired pause: a write that disables is exempt from some validation only if it changes nothing else
	}

	until := get(f, "paused_until", time.Time{})
	meansPause := get(f, "pause_reason", "") != "" || !m.Entry.PausedUntil.After(now) // otherwise a past time is a way to end one
	if !until.IsZero() && !until.After(now) && meansPause {
		m.warnings = append(m.warnings, "nothing is paused, because paused_until has passed: it is "+clock.Stamp(until)+
			", and a date alone means 00:00 UTC, so send the time at which the pause ends")
	}

	set(f, "paused_until", &m.Entry.PausedUntil, time.Time{})
	set(f, "pause_reason", &m.Entry.PauseReason, "")
	onlyReason := reasonSent && !untilSent
	if (onlyReason && m.Entry.PauseReason == "") || !m.Entry.PausedUntil.After(now) {
		if onlyReason && m.Entry.PauseReason != "" {
			return usererror.BadRequest("pause_reason needs paused_until: send both")
		}
		m.Entry.PausedUntil = time.Time{}
		m.Entry.PauseReason = ""
		return nil
	}

	m.Entry.PauseReason = strings.TrimSpace(m.Entry.PauseReason)
	if m.Entry.PauseReason == "" || !isLine(m.Entry.PauseReason, maxPauseReason) {
		return usererror.BadRequest("a pause needs pause_reason: one line of at most %d characters that explains it", maxPauseReason)
	}
	return nil
}

func mergePasswordTime(m *integrationDraft, old store.IntegrationEntry, f fields, now time.Time) error {
	request, err := withStatedDate(accountDateRequest(old, old.PasswordsEntry, m.Entry.PasswordsEntry, m.Entry.ServerURL), f, now)
	if err != nil {
		return err
	}
	var date account.PasswordDate
	date, m.date = request.Date(now)
	m.Entry.PasswordSetTime = date.Set
	m.Entry.PasswordSetSource = date.Source
	return nil
}
