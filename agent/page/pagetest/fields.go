// Package pagetest provides sample integrations, mounts and agents for the tests of the status page, both in package page and in
// the browser.
package pagetest

import (
	"maps"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// Now returns the time at which the tests view the page.
func Now() time.Time { return time.Date(2026, 11, 23, 9, 41, 0, 0, time.UTC) }

const day = account.Day

// In returns the time d after Now, in the engine's format.
func In(d time.Duration) string { return Now().Add(d).Format(time.RFC3339) }

// Fields is a JSON object in the engine's report, such as the status of an integration.
type Fields map[string]any

// With returns a copy of s with the fields of over. A nil value removes a field.
func (s Fields) With(over Fields) Fields {
	all := maps.Clone(s)
	for key, value := range over {
		all[key] = value
		if value == nil {
			delete(all, key)
		}
	}
	return all
}

// OK returns an integration without problems.
func OK(name string) Fields {
	accessible := func(probe string) Fields { return Fields{"result": "accessible", "http_status": 200, "probe": probe} }
	return Fields{
		"name": name, "state": "ok", "severity": "ok", "reason": "logged_in", "confidence": "confirmed",
		"message": "The login works, and every selected module answers.", "state_since": In(-53 * day), "event_seq": 4, "credential_version": 3,
		"username": "svc_" + strings.ReplaceAll(name, "-", "_"), "server_url": "https://fa-eqxz-prod.fa.ocs.oraclecloud.com",
		"access": "password", "policy": "default", "modules_selected": []string{"GL", "AP", "AR"},
		"password_set_time": In(-53*day - 5*time.Hour), "password_set_source": "engine", "password_expiry_time": In(36*day + 19*time.Hour),
		"last_check_time": In(-22 * time.Minute), "last_success_time": In(-22 * time.Minute), "next_check_time": In(35 * time.Minute),
		"last_rotation_time": In(-53*day - 5*time.Hour), "next_rotation_time": In(22 * day),
		"held": false, "refused_logins": 0, "attempts_left": 5, "foreign_failed_logins": 0, "rotation_phase": "idle",
		"modules": Fields{
			"GL": accessible("11.13.18.05/ledgersLOV?limit=1"), "AP": accessible("11.13.18.05/invoices?limit=1"),
			"AR": Fields{"result": "empty", "http_status": 200, "probe": "11.13.18.05/receivablesInvoices?limit=1"},
		},
		"checklist": Fields{
			"account_active": "pass", "role_assigned": "pass", "rest_privilege": "pass", "api_tested": "pass", "modules_accessible": "pass",
			"base_url_confirmed": "pass",
		},
		"rules": Fields{"password_max_age": 90 * 86400, "expiry_warning": 14 * 86400, "lock_threshold": 5, "source": "directory"},
		"usage": Fields{
			"reads_24h": 1312, "readers_24h": 4, "since": In(-9 * day), "last_read_time": In(-3 * time.Minute), "password_reads_since": In(-9 * day),
		},
		"directory_view": Fields{
			"observed_time": In(-22 * time.Minute), "found": true, "active": true, "locked": false, "expired": false, "must_change": false,
			"login_attempts": 0, "password_set_time": In(-53*day - 5*time.Hour), "roles": []string{"Financial Integration Specialist"},
		},
	}
}

// Because returns the fields that give an integration or its token the reason, with the state and severity that follow from it.
func Because(reason account.Reason) Fields {
	state, severity := reason.ShownAs()
	return Fields{"state": state, "severity": severity, "reason": reason, "state_since": In(-10 * time.Minute), "message": "The diagnosis."}
}

// Locked returns the fields that turn an OK integration into a locked one.
func Locked() Fields {
	return Fields{
		"state": "locked", "severity": "critical", "reason": "account_locked", "state_since": In(-47 * time.Minute),
		"message": "The directory domain-prod reported on 2026-11-23T09:19:00Z that svc_gl_prod is locked since 2026-11-23T08:54:00Z, after " +
			"failed logins (1 of them by the engine). Stop the client that sends the wrong password, then unlock the user. The engine notices " +
			"the unlock, and logs in 1h later.",
		"held": true, "held_since": In(-47 * time.Minute), "refused_logins": 1, "attempts_left": 0, "foreign_failed_logins": 4,
		"last_success_time": In(-2 * time.Hour),
		"warnings":          []string{"The user may reset any Fusion user's password (accept_broad_privilege): use a directory instead."},
		"checklist": Fields{
			"account_active": "fail", "role_assigned": "pass", "rest_privilege": "pass", "api_tested": "fail", "modules_accessible": "unknown",
			"base_url_confirmed": "pass",
		},
		"directory_view": Fields{
			"observed_time": In(-22 * time.Minute), "found": true, "active": true, "locked": true, "locked_since": In(-47 * time.Minute),
			"lock_reason": "failed_logins", "expired": false, "must_change": false, "login_attempts": 5,
		},
	}
}

// unreachable returns the fields that turn an OK integration into one whose pod is down.
func unreachable(host string) Fields {
	return Fields{
		"state": "unreachable", "severity": "warning", "reason": "unavailable", "state_since": In(-26 * time.Minute), "consecutive_failures": 3,
		"server_url": "https://" + host + ".fa.ocs.oraclecloud.com",
		"message": host + ".fa.ocs.oraclecloud.com is unavailable (HTTP 503), so the password could not be verified: check whether the pod is in " +
			"maintenance.",
	}
}

// Signed returns the fields of an integration that has a signer and a working token. Applications have read tokens for nine days,
// which does not prove their move.
func Signed(access string) Fields {
	signed := Fields{"access": access, "token": Fields{
		"signer": "fin", "state": "ok", "severity": "ok", "reason": "logged_in", "message": "Gets in, and every selected module answers.",
		"last_success_time": In(-22 * time.Minute), "certificate_expiry_time": In(340 * day),
	}}
	signed["usage"] = Fields{"since": In(-9 * day), "token_reads_since": In(-9 * day), "token_last_read_time": In(-5 * time.Minute)}
	if access == "both" {
		signed["password_retirement"] = account.RetirementTooEarly
	}
	return signed
}

// ReadBy returns the fields of a password that the named clients read: the first an hour ago, and each
// of the others a day earlier than the one before it.
func ReadBy(names ...string) Fields {
	var readers []Fields
	for i, name := range names {
		readers = append(readers, Fields{
			"display_name": name, "entity_id": "7d2f1c9e-0b57-4f4a-9d1e-3a5c0e6b8f21",
			"time": In(-time.Hour - time.Duration(i)*day),
		})
	}
	return Fields{"password_retirement": account.RetirementRead, "usage": Fields{
		"since": In(-9 * day), "password_reads_since": In(-9 * day), "last_read_time": In(-time.Hour), "reads_24h": 23, "readers_24h": 1,
		"password_last_read_time": In(-time.Hour), "password_readers": readers,
		"token_reads_since": In(-9 * day), "token_last_read_time": In(-5 * time.Minute),
	}}
}

// Directory returns a directory without problems.
func Directory(name string) Fields {
	return Fields{
		"name": name, "type": "identity_domain", "url": "https://idcs-1f2e.identity.oraclecloud.com", "state": "ok", "message": "",
		"rotation_phase": "idle", "last_success_time": In(-4 * time.Minute),
		"allowed_usernames": []string{"svc_*"}, "allowed_server_hosts": []string{"fa-eqxz-prod.fa.ocs.oraclecloud.com"},
	}
}

// Signer returns a signer without problems.
func Signer(name string) Fields {
	return Fields{
		"name": name, "url": "https://idcs-1f2e.identity.oraclecloud.com", "state": "ok", "last_success_time": In(-4 * time.Minute), "renew_before": 30 * 86400,
		"message":           "Gets tokens; the certificate ends on 2027-10-29T09:41:00Z, and the engine makes the next one 30 days before.",
		"allowed_usernames": []string{"svc_*"}, "allowed_server_hosts": []string{"fa-eqxz-prod.fa.ocs.oraclecloud.com"},
		"certificates": []Fields{{"alias": name + "-1", "phase": "current", "not_after": In(340 * day)}},
	}
}
