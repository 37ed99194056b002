package browser_test

import (
	"fmt"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// signed is what is said of integrations with a signer: the token works.
func signed(access string) says {
	return says{"access": access, "token": says{
		"signer": "fin", "state": "ok", "severity": "ok", "reason": "logged_in", "message": "Gets in, and every selected module answers.",
		"last_success_time": in(-22 * time.Minute), "certificate_expiry_time": in(340 * day),
	}}
}

// readBy is who reads a password, the latest first; the first one an hour ago, and each other a day before the last.
func readBy(names ...string) says {
	var readers []says
	for i, name := range names {
		readers = append(readers, says{"display_name": name, "entity_id": "7d2f1c9e-0b57-4f4a-9d1e-3a5c0e6b8f21", "time": in(-time.Hour - time.Duration(i)*day)})
	}
	return says{"usage": says{"since": in(-9 * day), "password_last_read_time": in(-time.Hour), "password_readers": readers}}
}

// signer is one that gets tokens.
func signer(name string) says {
	return says{
		"name": name, "url": "https://idcs-1f2e.identity.oraclecloud.com", "state": "ok", "last_success_time": in(-4 * time.Minute), "renew_before": 30 * 86400,
		"message":           "Gets tokens; the certificate ends on 2027-10-29T09:41:00Z, and the engine makes the next one 30 days before.",
		"allowed_usernames": []string{"svc_*"}, "allowed_server_hosts": []string{"fa-eqxz-prod.fa.ocs.oraclecloud.com"},
		"certificates": []says{{"alias": name + "-1", "phase": "current", "not_after": in(340 * day)}},
	}
}

// moving is an estate on its way from passwords to tokens: an integration at each step, and a signer in each state.
func moving(t testing.TB) scene {
	all := []says{
		well("ap-prod").with(says{"access": "password"}).with(readBy("approle-ap", "kubernetes-erp-payables")),
		well("ar-billing").with(says{"access": "password", "server_url": "https://fa-us2.fa.ocs.oraclecloud.com"}).with(readBy("approle-ar")),
		well("cm-treasury").with(signed("both")).with(says{
			"reason": "token_trouble", "severity": "warning", "message": "The login works by password, but not by token: the identity domain issues no token for svc_cm_treasury, although it does for other users.",
			"token": says{"signer": "fin", "state": "rejected", "severity": "critical", "reason": "token_denied", "message": "The identity domain issues no token for svc_cm_treasury, although it does for other users. Check that the user is in that domain with the same spelling, active and not locked."},
		}),
		well("fa-assets").with(signed("both")).with(readBy("approle-fa", "ldap-jo", "oidc-ann@example.com", "cron-month-end", "jwt-gitlab")),
		well("gl-apac").with(signed("both")).with(says{"usage": says{"since": in(-day)}}),
		well("gl-emea").with(signed("both")).with(says{"usage": says{"since": in(-40 * day), "password_last_read_time": in(-38 * day)}}),
		well("gl-prod").with(signed("token")).with(says{"password_expiry_time": nil, "password_set_time": nil}),
	}
	for i := range 12 {
		all = append(all, well(fmt.Sprintf("pa-%02d", i)).with(signed("token")).with(says{"password_expiry_time": nil}))
	}
	return scene{events: years()[:3], mounts: []estate.Mount{reported(t, "oracle-financials", says{
		"password_end_time": "2027-01-15T00:00:00Z", "directories": []says{directory("domain-prod")},
		"signers": []says{
			signer("fin"),
			signer("hr").with(says{"state": "refused", "message": "The identity domain has issued no tokens since 2026-11-23T07:12:00Z: it refuses the application; check that client_id is right, that the application is active, and that the certificate hr-1 (signers/hr/certificate shows it) is imported under its alias both in the application and in the trusted partner certificates."}),
			signer("new").with(says{"state": "unproven", "last_success_time": nil, "certificates": []says{}, "message": "The identity domain must trust its certificate: follow the steps in signers/new/certificate, then write client_id and scope."}),
		},
	}, all...)}}
}
