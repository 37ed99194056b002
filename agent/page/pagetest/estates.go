package pagetest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/estate/estatetest"
)

// Unread returns an agent that is reading one mount for the first time, and cannot read another.
func Unread(testing.TB) Agent {
	sealed := estate.Mount{Path: "team-b/oracle-financials"}.WithReadFault("Vault is sealed: unseal it.")
	return Agent{Mounts: []estate.Mount{{Path: "oracle-financials"}, sealed}}
}

// Healthy returns an agent with 12 integrations and no problems.
func Healthy(t testing.TB) Agent {
	var all []Fields
	for i, name := range []string{
		"gl-prod", "ap-prod", "ar-prod", "cm-treasury", "fa-assets", "pa-projects", "gl-emea", "ap-emea", "ar-emea", "gl-apac", "ap-apac", "gl-reports",
	} {
		all = append(all, OK(name).With(Fields{"password_expiry_time": In(time.Duration(19+i*5)*day + 3*time.Hour)}))
	}
	return Agent{Mounts: []estate.Mount{Mount(t, "oracle-financials", []Fields{Directory("domain-prod")}, all...)}, Events: History()[:3]}
}

// FailingReceiver returns Healthy with a mail server that refuses every message, and a state folder that is full.
func FailingReceiver(t testing.TB) Agent {
	agent := Healthy(t)
	agent.Notifications = &estate.NotifierStatus{
		Receivers: []estate.Receiver{{Name: "pager"}, {
			Name: "finance-mail", Waiting: 3, FailingSince: Now().Add(-12 * time.Minute),
			Fault: "smtp.example.com:587 refused the login (535): check username and password_file.",
		}},
		SentLogFault: "write /var/lib/oracle-financials-agent/state.json: no space left on device",
	}
	return agent
}

// LongName is the name of an integration in Mixed. It has the maximum length.
const LongName = "intercompany-eliminations-and-consolidation-ledger-emea-and-middle-east-production-environment-for-the-shared-service-centre.v2"

// Mixed returns an agent with one problem of each kind, including a mount that cannot be read.
func Mixed(t testing.TB) Agent {
	all := []Fields{
		OK("gl-prod").With(Locked()),
		OK("ap-prod").With(Fields{
			"state": "expiring", "severity": "warning", "reason": "password_expiring", "confidence": "inferred", "state_since": In(-9 * day),
			"message": "The login works, but by its age the password expires on 2026-11-28T14:41:00Z. Set a new one for svc_ap_prod in Fusion, " +
				"then write it to integrations/ap-prod.",
			"password_set_time": In(-85*day + 5*time.Hour), "password_set_source": "operator", "password_expiry_time": In(5*day + 5*time.Hour),
			"next_rotation_time": nil, "last_rotation_time": nil,
		}),
		OK("cm-treasury").With(Fields{
			"state": "rejected", "severity": "critical", "reason": "login_refused", "state_since": In(-3 * time.Hour), "held": true,
			"held_until": In(21 * time.Hour), "held_since": In(-3 * time.Hour), "refused_logins": 1, "attempts_left": nil,
			"message": "Oracle refused the login on 2026-11-23T06:41:00Z and gave no reason. The password may be wrong, the account svc_cm_treasury " +
				"may be locked, expired or disabled, or a sign-on policy may ask for a second factor (MFA). Look at the account in Fusion's " +
				"Security Console, then write the right password to integrations/cm-treasury. If you only had to unlock the account, write " +
				"reconcile/cm-treasury action=release (Oracle's API can refuse the right password for about an hour after an unlock). " +
				"The engine does not log in again before 2026-11-24T06:41:00Z.",
			"directory_view": nil, "modules_selected": []string{"CM"}, "next_check_time": In(21 * time.Hour), "foreign_failed_logins": nil,
		}),
		OK("fa-assets").With(Fields{
			"state": "limited", "severity": "warning", "reason": "module_forbidden", "state_since": In(-2 * day),
			"message": "The login works, but the user has no privilege for FA (Fixed Assets) and PA (Project Accounting): grant svc_fa_assets a role " +
				"that has it, such as Financial Integration Specialist.",
			"modules_selected": []string{"GL", "AP", "AR", "FA", "CM", "PA"}, "modules": Fields{
				"GL": Fields{"result": "accessible", "http_status": 200, "probe": "11.13.18.05/ledgersLOV?limit=1"},
				"FA": Fields{"result": "forbidden", "http_status": 403, "probe": "11.13.18.05/fixedAssets?limit=1"},
				"PA": Fields{"result": "forbidden", "http_status": 403, "probe": "11.13.18.05/projects?limit=1"},
			},
		}),
		OK(LongName).With(Fields{"username": "svc_" + LongName, "server_url": "https://fa-" + LongName[:50] + ".fa.ocs.oraclecloud.com"}),
		OK("pa-projects").With(Fields{
			"state": "paused", "reason": "paused",
			"message":         "Paused until 2026-11-30T00:00:00Z: pod refresh. To end the pause, patch paused_until to null.",
			"next_check_time": In(7 * day),
		}),
		OK("new-entity").With(Fields{
			"state": "unchecked", "severity": "unknown", "reason": "never_checked", "confidence": "none", "modules": Fields{}, "usage": nil,
			"message":         "This password has not been verified yet. The next scheduled check does it, or write check/new-entity to do it now.",
			"last_check_time": nil, "last_success_time": nil, "password_set_source": "assumed", "directory_view": nil,
		}),
		OK("ar-billing").With(Fields{"rotation_phase": "sent"}),
		OK("gl-reports").With(Fields{
			"last_rotation_error": "refused_by_policy: Oracle refused the new password by its password policy: raise password_length in the policy.",
			"severity":            "warning", "reason": "foreign_failed_logins", "foreign_failed_logins": 2, "attempts_left": 3,
			"message": "The login works, but Oracle refused 2 logins with the user svc_gl_reports that the engine did not send. Find the client " +
				"that uses another password before it locks the account. Failed logins left before the account locks: 3.",
		}),
		OK("gl-pair").With(Fields{
			"severity": "warning", "reason": "standby_trouble",
			"message": "The login works, but the standby account of the pair has a problem that stops the next rotation: " +
				"read standby in status/gl-pair.",
			"standby": Fields{
				"username": "svc_gl_pair_b", "state": "rejected", "severity": "critical", "reason": "login_refused", "confidence": "confirmed",
				"message": "Oracle refused the login on 2026-11-23T06:41:00Z and gave no reason.", "held": true, "held_since": In(-time.Hour),
				"refused_logins": 1, "checklist": Fields{"account_active": "unknown", "api_tested": "fail"}, "modules": Fields{},
			},
		}),
	}

	for i := range 14 {
		all = append(all, OK(fmt.Sprintf("emea-%02d", i+1)).With(unreachable("fa-emea")).With(Fields{"password_expiry_time": In(time.Duration(30+i) * day)}))
	}

	for i, name := range []string{"ap-emea", "ap-us", "ar-emea", "ar-us", "cm-us", "gl-emea", "gl-us", "gl-apac", "pa-us", "fa-us"} {
		all = append(all, OK(name).With(Fields{
			"password_expiry_time": In(time.Duration(10+i*9)*day + 3*time.Hour),
			"server_url":           "https://fa-us2.fa.ocs.oraclecloud.com",
		}))
	}

	prod := Mount(t, "oracle-financials", manyDirectories(), all...)
	prod.Sweep.DueCount, prod.Sweep.LagSeconds = 3, 130
	test := Mount(t, "team-b/oracle-financials", nil, OK("gl-test"), OK("ap-test"))
	test.ReportGeneratedAt = Now().Add(-17 * time.Minute)
	test = test.WithReadFault("Vault at https://vault.example.com:8200 is sealed: unseal it.")
	return Agent{Mounts: []estate.Mount{prod, test}, Events: History()}
}

// manyDirectories returns 11 directories, two of which have problems.
func manyDirectories() []Fields {
	all := []Fields{
		Directory("domain-prod"),
		Directory("fusion-emea").With(Fields{
			"type": "fusion", "url": "https://fa-emea.fa.ocs.oraclecloud.com", "state": "unreachable",
			"message": "fa-emea.fa.ocs.oraclecloud.com is unavailable (HTTP 503): check url, ca_cert and the network between Vault and it.",
		}),
		Directory("domain-test").With(Fields{
			"state": "rejected", "held_since": In(-2 * time.Hour), "last_success_time": In(-26 * time.Hour),
			"message": "The identity domain refused the client secret: write the right one to directories/domain-test.",
		}),
	}

	for _, region := range []string{"us", "apac", "latam", "nordics", "dach", "iberia", "japan", "anz"} {
		all = append(all, Directory("domain-"+region).With(Fields{"url": "https://idcs-" + region + "0123456789abcdef.identity.oraclecloud.com"}))
	}
	return all
}

// EveryReason returns an agent with an integration for each reason, named after it, and a directory and a signer in each state.
func EveryReason(t testing.TB) Agent {
	var all, directories []Fields
	for _, reason := range account.Reasons() {
		all = append(all, OK(string(reason)).With(Because(reason)))
	}

	all[0]["modules"] = Fields{"GL": Fields{"result": "forbidden"}, "AP": Fields{"result": "not_found"}, "AR": Fields{"result": "error"}}
	for _, d := range estatetest.DirectoryOfEachReason() {
		directories = append(directories, Directory(string(d.DisplayState())).With(Fields{"state": d.State, "reason": d.Reason}))
	}

	signers := []Fields{Signer("disabled").With(Fields{"disabled": true})}
	for _, state := range []account.SignerState{account.SignerOK, account.SignerUnproven, account.SignerRefused, account.SignerUnreachable} {
		signers = append(signers, Signer(string(state)).With(Fields{"state": state}))
	}

	for name, left := range map[string]time.Duration{"expired": -day, "expiring": day} {
		signers = append(signers, Signer(name).With(Fields{"certificates": []Fields{{"phase": "current", "not_after": In(left)}}}))
	}
	return Agent{Mounts: []estate.Mount{MountWith(t, "oracle-financials", Fields{"directories": directories, "signers": signers}, all...)}}
}

// Many returns an agent with n integrations, some of which have problems.
func Many(t testing.TB, n int) Agent {
	all := make([]Fields, 0, n)
	for i := range n {
		pod := fmt.Sprintf("fa-%03d", i%97)
		one := OK(fmt.Sprintf("entity-%05d", i)).With(Fields{
			"server_url": "https://" + pod + ".fa.ocs.oraclecloud.com", "password_expiry_time": In(time.Duration(9+i*7%140)*day + time.Duration(i)*time.Second),
		})

		switch {
		case i%97 == 13:
			one = one.With(unreachable(pod))
		case i%1999 == 7:
			one = one.With(Locked())

		case i%211 == 0:
			one = one.With(Fields{
				"state": "expiring", "severity": "warning", "reason": "password_expiring", "password_expiry_time": In(time.Duration(1+i%13) * day),
				"message": "The login works, but by its age the password expires soon. The engine rotates it before.",
			})

		case i%500 == 3:
			one = one.With(Fields{
				"state": "unchecked", "severity": "unknown", "reason": "never_checked",
				"message": "This password has not been verified yet. The next scheduled check does it.",
			})
		}

		switch i % 3 {
		case 0:
			one = one.With(ReadBy(fmt.Sprintf("approle-%d", i%40)))
		case 1:
			one = one.With(Signed("both")).With(ReadBy("kubernetes-erp", "approle"))
		default:
			one = one.With(Signed("token"))
		}

		all = append(all, one)
	}

	return Agent{Mounts: []estate.Mount{MountWith(t, "oracle-financials", Fields{
		"directories": []Fields{Directory("domain-prod")}, "signers": []Fields{Signer("fin")}, "password_end_time": "2027-03-31T00:00:00Z",
	}, all...)}, Events: History()}
}

// History returns as many events as the engine keeps. The last one is a lockout.
func History() []estate.Event {
	const kept = 100
	type step struct {
		kind   account.EventKind
		to     account.State
		reason account.Reason
		actor  string
	}

	steps := []step{
		{account.EventRotation, account.StateOK, account.ReasonLoggedIn, "engine"},
		{account.EventCheck, account.StateUnreachable, account.ReasonUnavailable, "engine"},
		{account.EventCheck, account.StateOK, account.ReasonLoggedIn, "engine"},
		{account.EventCheck, account.StateExpiring, account.ReasonExpiring, "engine"},
		{account.EventWrite, account.StateOK, account.ReasonLoggedIn, "ldap-hannah"},
		{account.EventPause, account.StatePaused, account.ReasonPaused, "oidc-jo@example.com"},
		{account.EventPause, account.StateOK, account.ReasonLoggedIn, "engine"},
		{account.EventHold, account.StateRejected, account.ReasonLoginRefused, "engine"},
		{account.EventRelease, account.StateOK, account.ReasonLoggedIn, "ldap-hannah"},
	}

	events := []estate.Event{
		{
			Time: Now().Add(-47 * time.Minute), Kind: account.EventHold, ToState: account.StateLocked,
			Reason: account.ReasonLocked, Actor: "engine",
		},
	}

	for at, i := Now().Add(-2*day), kept-2; i >= 0; at, i = at.Add(-time.Duration(1+i%7)*37*time.Hour), i-1 {
		s := steps[i%len(steps)]
		events = append(events, estate.Event{Time: at, Kind: s.kind, ToState: s.to, Reason: s.reason, Actor: s.actor})
	}

	slices.Reverse(events)
	for i := range events {
		events[i].Seq, events[i].CredentialVersion = int64(i+1), int64(1+i/9)
		if i > 0 {
			events[i].FromState = events[i-1].ToState
		}
	}
	return events
}

// Hostile returns an agent in which every string that comes from a user or from Oracle contains text.
func Hostile(t testing.TB, text string) Agent {
	one := OK("gl-prod").With(Fields{
		"name": text, "message": text, "action": text, "username": text, "server_url": text, "policy": text, "reason": text,
		"owner": text, "description": text, "directory": text, "auto_rotate": false, "auto_rotate_available": true,
		"roles_change":     Fields{"time": In(-time.Hour), "added": []string{text}, "removed": []string{text}},
		"modules_selected": []string{text}, "modules": Fields{text: Fields{"result": text, "http_status": 200, "probe": text}},
		"warnings": []string{text, "`" + text + "`"}, "last_rotation_error": text, "rotation_phase": text, "confidence": text, "severity": "warning",
		"password_set_source": text, "checklist": Fields{text: text}, "directory_view": Fields{text: text, "roles": []string{text}},
		"excess_modules": []string{text}, "rules": Fields{"password_max_age": 90 * 86400, "expiry_warning": 14 * 86400, "source": text},
		"standby": Fields{"username": text, "message": text, "state": text, "reason": text, "directory_view": Fields{"lock_reason": text}},
	})

	reader := Fields{"display_name": text, "entity_id": text, "time": In(-time.Hour)}
	one = one.With(Fields{
		"access": "both", "usage": Fields{"password_last_read_time": In(-time.Hour), "password_readers": []Fields{reader}},
		"token": Fields{"signer": text, "state": text, "severity": "ok", "reason": text, "message": text, "last_success_time": In(-time.Hour)},
	})
	stranger := one.With(Fields{"name": text + "5", "access": "password", "token": nil})
	two := one.With(Fields{"name": "two", "state": text})
	three := one.With(Fields{"name": "three", "state": "unreachable"})
	four := three.With(Fields{"name": text + "4", "message": text + "4"})
	directory := Directory(text).With(Fields{
		"state": text, "message": text, "action": text, "warnings": []string{text},
		"type": text, "url": text, "last_rotation_error": text, "rotation_phase": text,
	})

	signer := Signer(text).With(Fields{"state": text, "message": text, "action": text, "warnings": []string{text}, "url": text})
	refused := signer.With(Fields{"name": text + "2", "state": "refused"})
	m := MountWith(t, "team/"+text, Fields{"directories": []Fields{directory}, "signers": []Fields{signer, refused}}, one, two, three, four, stranger)
	m.Version = text
	m = m.WithReadFault(text)

	events := History()
	for i := range events {
		e := &events[i]
		e.Reason, e.Kind, e.ToState = account.Reason(text), account.EventKind(text), account.State(text)
		e.Actor = text
		e.RotationResult = text
		e.Username = text
		e.RolesAdded = []string{text}
	}

	notifications := &estate.NotifierStatus{
		Receivers:    []estate.Receiver{{Name: text, Waiting: 1, FailingSince: Now(), Fault: text, EmptyMatchWarning: text}},
		SentLogFault: text,
	}
	return Agent{Mounts: []estate.Mount{m, Mount(t, "other", nil)}, Events: events, Notifications: notifications}
}
