package store

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// changeEvents returns the audit events for the differences between two versions of an entry. For a new entry, existed is false.
func changeEvents(old, next storedStruct, existed bool) (events []account.AuditEvent) {
	fields := changedFields(old, next)
	if !existed {
		return []account.AuditEvent{{Kind: account.AuditCreate, Fields: fields, Values: changedAuditValues(next, fields)}}
	}

	if len(fields) > 0 {
		events = append(events, account.AuditEvent{Kind: account.AuditChange, Fields: fields, Values: changedAuditValues(next, fields)})
	}
	if signer, ok := next.(*SignerEntry); ok {
		oldSigner, _ := old.(*SignerEntry)
		events = append(events, keyEvents(oldSigner, signer)...)
	}
	return events
}

// keyEvents returns an audit event for each key of a signer that is new, or has become the current one.
func keyEvents(old, next *SignerEntry) (events []account.AuditEvent) {
	for _, key := range next.Keys {
		event := account.AuditEvent{Kind: account.AuditKeyRenewal, CertificateAlias: key.Alias}
		i := slices.IndexFunc(old.Keys, func(k SigningKey) bool { return k.Alias == key.Alias })
		switch {
		case i < 0:
			event.Result = account.ResultCreated
		case key.Phase == account.KeyCurrent && old.Keys[i].Phase != account.KeyCurrent:
			event.Result = account.ResultActivated
		default:
			continue
		}
		events = append(events, event)
	}
	return events
}

// changedAuditValues returns the values of those changed fields that the audit record shows.
func changedAuditValues(entry storedStruct, changed []string) map[string]string {
	values := valuesShownInAudit(entry)
	maps.DeleteFunc(values, func(name, value string) bool { return value == "" || !slices.Contains(changed, name) })
	return values
}

// valuesShownInAudit returns an entry's switches, limits and dates in the units of the API. Never add a secret or free text: an operator may
// paste a secret into the wrong field, and nobody can delete an event.
func valuesShownInAudit(entry storedStruct) map[string]string {
	flag := strconv.FormatBool
	seconds := func(d time.Duration) string { return strconv.FormatInt(int64(d/time.Second), 10) }
	stamp := func(at time.Time) string {
		if at.IsZero() {
			return ""
		}
		return clock.Stamp(at)
	}

	switch e := entry.(type) {
	case *IntegrationEntry:
		return map[string]string{
			"client_secret_set_time": stamp(cmp.Or(e.Client, &ClientEntry{}).SetTime),
			"disabled":               flag(e.Disabled),
			"auto_rotate":            flag(!e.NoAutoRotate),
			"self_managed":           flag(e.SelfManaged),
			"password_invalidated":   flag(e.OldPasswordsInvalidated),
			"password_set_time":      stamp(e.PasswordSetTime),
			"paused_until":           stamp(e.PausedUntil),
		}
	case *DirectoryEntry:
		return map[string]string{"client_secret_set_time": stamp(e.SecretAge.StatedSetTime)}
	case *SignerEntry:
		return map[string]string{
			"disabled":        flag(e.Signer.Disabled),
			"token_ttl":       seconds(e.Signer.TokenTTL),
			"certificate_ttl": seconds(e.Signer.CertificateTTL),
		}
	case *policyEntry:
		p := e.Policy
		return map[string]string{
			"disable_automated_rotation": flag(p.DisableAutomatedRotation),
			"password_max_age":           seconds(p.PasswordMaxAge),
			"client_secret_max_age":      seconds(p.ClientSecretMaxAge),
			"rotation_period":            seconds(p.RotationPeriod),
			"rotation_schedule":          p.RotationSchedule,
			"rotation_window":            seconds(p.RotationWindow),
			"rotate_before_expiry":       seconds(p.RotateBeforeExpiry),
			"password_length":            strconv.Itoa(p.PasswordLength),
		}
	case *Config:
		return map[string]string{
			"audit_retention":         seconds(e.Retention()),
			"disable_automated_sweep": flag(e.DisableSweep),
			"password_end_date":       cmp.Or(e.PasswordEndDate, DefaultPasswordEnd),
			"lookup_period":           seconds(e.EffectiveLookupPeriod()),
		}
	}

	return nil
}

// Unchanged reports whether two versions of an integration have the same settings and passwords.
func Unchanged(old, next IntegrationEntry) bool { return len(changedFields(&old, &next)) == 0 }

// OnlyDisables reports whether a write disables an integration or signer and changes nothing else. Such a write must succeed even if the
// entry fails validation, because operators rely on it in an incident.
func OnlyDisables(old, next storedStruct) bool {
	isOther := func(field string) bool { return field != "disabled" }
	return string(fieldValues(next)["disabled"]) == "true" && !slices.ContainsFunc(changedFields(old, next), isOther)
}

// changedFields returns the sorted names of the fields that differ, as the API spells them.
func changedFields(old, next storedStruct) []string {
	before := fieldValues(old)
	after := fieldValues(next)
	all := maps.Clone(before)
	maps.Copy(all, after)
	return slices.DeleteFunc(sortedKeys(all), func(name string) bool { return bytes.Equal(before[name], after[name]) })
}

// internalFields lists the stored fields that only the engine sets. They are not audited. Any new field is audited unless listed here.
var internalFields = []string{
	"storage_version", "audit", "id", "modified", "writes", "revision", "basis", "logged_in", "known_user", "own", "previous",
	"previous_set", "candidates", "rotation", "credential_version", "became_current", "password_set_source", "no_password",
	"connector_username", "strict_address", "standby", "keys", "health", "pod",
	"former_users", "invalidation", "logins_ended", "age", "pods", "client",
}

// fieldValues returns an entry's non-empty audited fields. The values include secrets, so use them only for comparison.
func fieldValues(entry storedStruct) map[string]json.RawMessage {
	values := map[string]json.RawMessage{}
	add := func(object []byte, _ error) { _ = json.Unmarshal(object, &values) } // stored structs always encode
	rename := func(from, to string) {
		values[to] = values[from]
		delete(values, from)
	}

	// Start from the stored JSON, and give its fields the names that the API uses.
	add(json.Marshal(entry))
	switch e := entry.(type) {
	case *IntegrationEntry:
		rename("no_auto_rotate", "auto_rotate")
		rename("connector_password", "proxy_password")
		add(json.Marshal(map[string][]string{"former_usernames": e.FormerUsernames()}))
		if e.Standby != nil {
			add(json.Marshal(map[string]string{"standby_username": e.Standby.Username, "standby_password": e.Standby.Password.Reveal()}))
		}
		if c := e.Client; c != nil {
			add(json.Marshal(map[string]string{
				"client_id":              e.Username,
				"client_secret":          c.Secret.Reveal(),
				"client_secret_set_time": clock.Stamp(c.SetTime),
				"token_url":              c.DomainURL,
				"scope":                  c.Scope,
				// Report a new secret as a change of password too. The stored events have that field, so the audit export goes by it, and
				// would otherwise take the new credential_version for a sign of missing events.
				"password": c.Secret.Reveal(),
			}))
		}
	case *DirectoryEntry:
		userField, secretField := DirectoryLoginFieldNames(e.Kind)
		rename("user", userField)
		rename("secret", secretField)
		if stated := e.SecretAge.StatedSetTime; !stated.IsZero() {
			add(json.Marshal(map[string]string{"client_secret_set_time": clock.Stamp(stated)}))
		}
	case *SignerEntry:
		add(json.Marshal(e.Signer))
		delete(values, "signer")
	case *policyEntry:
		add(json.Marshal(e.Policy))
		delete(values, "policy")
	case *Config:
		add(json.Marshal(map[string]string{"password_end_date": cmp.Or(e.PasswordEndDate, DefaultPasswordEnd)}))
	}

	maps.DeleteFunc(values, func(name string, value json.RawMessage) bool {
		empty := slices.Contains([]string{``, `null`, `""`, `[]`}, string(value))
		return empty || slices.Contains(internalFields, name)
	})
	return values
}
