package browser_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// This file has the agents that only the browser's tests show. Package pagetest has the others.

type fields = pagetest.Fields

const day = account.Day

func empty(t testing.TB) pagetest.Agent {
	return pagetest.Agent{Mounts: []estate.Mount{pagetest.Mount(t, "oracle-financials", nil)}}
}

// many returns an agent with 10,000 integrations. It builds the agent only once, because that is slow.
func many(t testing.TB) pagetest.Agent {
	manyOnce.Do(func() { manyAgent = pagetest.Many(t, 10_000) })
	return manyAgent
}

var (
	manyOnce  sync.Once
	manyAgent pagetest.Agent
)

// fleet returns 100 users in three environments, on a bad day: soon after an import and a refresh of the test pod.
func fleet(t testing.TB) pagetest.Agent {
	teams := []struct{ module, owner, job string }{
		{"gl", "Group Accounting", "Nightly journal import"},
		{"ap", "Payables", "Supplier invoices"},
		{"ar", "Billing", "Customer receipts"},
		{"cm", "Treasury", "Bank statements"},
		{"fa", "Group Accounting", "Month-end depreciation"},
	}
	regions := strings.Fields("us emea apac uk dach nordics iberia japan anz latam canada india")
	var all []fields
	for _, pod := range []struct {
		name  string
		users int
	}{{"prod", 60}, {"test", 20}, {"dev", 20}} {
		for i := range pod.users {
			team := teams[i%len(teams)]
			name := team.module + "-" + regions[i/len(teams)] + "-" + pod.name
			expiry := time.Duration(23+i*i%61) * day
			user := pagetest.OK(name).With(fields{
				"owner": team.owner, "description": team.job, "directory": "domain-prod", "access": "password",
				"server_url": "https://fa-eqxz-" + pod.name + ".fa.ocs.oraclecloud.com", "password_expiry_time": pagetest.In(expiry),
				"password_set_time": pagetest.In(expiry - 90*day), "last_rotation_time": pagetest.In(expiry - 90*day),
				"next_rotation_time": pagetest.In(expiry - 14*day),
			})
			switch {
			case pod.name == "test":
				user = user.With(fields{
					"state": "rejected", "severity": "critical", "reason": "password_set_elsewhere", "state_since": pagetest.In(-47 * time.Minute),
					"message": fmt.Sprintf("Oracle refused the login of %s on %s. Somebody set another password on %s. "+
						"Let the directory set a new password.", user["username"], pagetest.In(-47*time.Minute), pagetest.In(-3*time.Hour)),
					"action": "vault write -f oracle-financials/rotate/" + name,
				})
			case pod.name == "dev":
				user = user.With(pagetest.Signed("token")).With(fields{"password_expiry_time": nil, "next_rotation_time": nil})
			case i < 12:
				user = user.With(fields{"auto_rotate": false, "next_rotation_time": nil}).With(pagetest.ReadBy("approle-" + name))
			default:
				user = user.With(pagetest.Signed("both")).With(pagetest.ReadBy("approle-" + team.module))
			}
			all = append(all, user)
		}
	}
	roles := []string{"General Accounting Manager"}
	all[0]["roles_change"] = fields{"time": pagetest.In(-2 * day), "added": roles}
	for i, problem := range fleetProblems() {
		all[i] = all[i].With(problem)
	}
	events := []estate.Event{
		{Time: pagetest.Now().Add(-54 * day), Kind: account.EventRotation, Result: "failed"},
		{Time: pagetest.Now().Add(-53 * day), Kind: account.EventRotation, Result: "rotated"},
		{Time: pagetest.Now().Add(-2 * day), Kind: account.EventRoles, RolesAdded: roles},
	}
	for i := range events {
		e := &events[i]
		e.Seq = int64(i + 1)
		e.CredentialVersion = int64(min(i+2, 3))
		e.Actor = account.ActorEngine
		e.FromState, e.ToState, e.Reason = account.StateOK, account.StateOK, account.ReasonLoggedIn
	}
	return pagetest.Agent{Events: events, Mounts: []estate.Mount{pagetest.MountWith(t, "oracle-financials", fields{
		"password_end_time": "2027-03-31T00:00:00Z", "directories": []fields{pagetest.Directory("domain-prod")}, "signers": []fields{pagetest.Signer("fin")},
	}, all...)}}
}

// fleetWithLastEvent returns fleet with a history that ends with a check, which found the reason some time ago.
func fleetWithLastEvent(reason account.Reason, ago time.Duration) func(testing.TB) pagetest.Agent {
	return func(t testing.TB) pagetest.Agent {
		agent, last := fleet(t), estate.Event{Seq: 4, Time: pagetest.Now().Add(-ago), Kind: account.EventCheck, Reason: reason, CredentialVersion: 3}
		last.Actor, last.FromState = account.ActorEngine, account.StateOK
		last.ToState, _ = reason.ShownAs()
		agent.Events = append(agent.Events, last)
		return agent
	}
}

// fleetProblems returns the problems of single users in fleet, by their index. The messages are the engine's, so that they take as much
// room as real ones.
func fleetProblems() map[int]fields {
	const vault = shell.Mount("oracle-financials")
	problem := func(reason account.Reason, age time.Duration, message, action string) fields {
		return pagetest.Because(reason).With(fields{"state_since": pagetest.In(-age), "message": message, "action": action})
	}
	seen := pagetest.In(-22 * time.Minute)
	return map[int]fields{
		1: problem(account.ReasonExpiring, 9*day, "The login works, but by its age the password expires on "+pagetest.In(5*day)+
			". Rotate it when all applications read it from Vault.", vault.Write("rotate/ap-us-prod")).
			With(fields{"password_expiry_time": pagetest.In(5 * day)}),
		3: problem(account.ReasonRefused, 3*time.Hour, "Oracle refused the login of svc_cm_us_prod on "+pagetest.In(-3*time.Hour)+
			" and gave no reason. The password may be wrong or expired, the account locked or disabled, or a second factor (MFA) required. "+
			"Look at the account in Fusion's Security Console, unlock it if necessary, then enter the valid password.",
			shell.WithSecret("Password", vault.Write("reconcile/cm-us-prod", "action=adopt", "password=-"))).
			With(fields{"directory": nil, "directory_view": nil, "warnings": []string{
				"If the stored password is right and you only had to repair the account, run `" + vault.Write("reconcile/cm-us-prod", "action=release") + "`.",
			}}),
		4: problem(account.ReasonModuleForbidden, 2*day, "The login works, but svc_fa_us_prod has no privilege for AP (Payables), the resource "+
			"invoices, which needs AP_VIEW_PAYABLES_INVOICE_PRIV. Grant the privilege, set probes to a resource that the user may read, or deselect "+
			"the module.", vault.Write("check/fa-us-prod")),
		6: problem(account.ReasonForeignFailures, 35*time.Minute, "The login works, but Oracle refused 2 logins with the user svc_ap_emea_prod "+
			"that the engine did not send. Find the client that uses another password before it locks the account. "+
			"Failed logins left before the account locks: 3.", ""),
		15: pagetest.Locked().With(problem(account.ReasonLocked, 47*time.Minute, "The directory domain-prod reported on "+seen+
			" that svc_gl_uk_prod is locked since "+pagetest.In(-47*time.Minute)+", after failed logins. Stop the client that sends the wrong "+
			"password, then unlock the user in Fusion's Security Console or in the identity domain. "+
			"The engine notices that and logs in 1h later, or at once if you release the hold.", vault.Write("reconcile/gl-uk-prod", "action=release"))).
			With(fields{"warnings": []string{"By the domain's rules, the lock ends on " + pagetest.In(23*time.Hour) + " at the latest."}}),
		17: problem(account.ReasonExpired, 5*time.Hour, "The directory domain-prod reported on "+seen+
			" that the password of svc_ar_uk_prod has expired. Let the directory set a new password.", vault.Write("rotate/ar-uk-prod")).
			With(fields{
				"last_success_time": pagetest.In(-6 * time.Hour), "directory_view": fields{"observed_time": seen, "locked": false, "expired": true},
				"next_rotation_time": nil, "checklist": fields{"account_active": "fail", "api_tested": "fail"},
			}),
	}
}

// moving returns an agent that is moving from passwords to tokens, with an integration at each step and signers in several
// states.
func moving(t testing.TB) pagetest.Agent {
	all := []fields{
		pagetest.OK("ap-prod").With(fields{"access": "password"}).With(pagetest.ReadBy("approle-ap", "kubernetes-erp-payables")),
		pagetest.OK("ar-billing").With(fields{"access": "password", "server_url": "https://fa-us2.fa.ocs.oraclecloud.com"}).With(pagetest.ReadBy("approle-ar")),
		pagetest.OK("cm-treasury").With(pagetest.Signed("both")).With(fields{
			"reason": "token_trouble", "severity": "warning",
			"message": "The login works by password, but not by token: " +
				"the identity domain issues no token for svc_cm_treasury, although it does for other users.",
			"token": fields{
				"signer": "fin", "state": "rejected", "severity": "critical", "reason": "token_denied",
				"message": "The identity domain issues no token for svc_cm_treasury, although it does for other users. " +
					"Check that the user is in that domain with the same spelling, active and not locked.",
			},
		}),
		pagetest.OK("fa-assets").With(pagetest.Signed("both")).With(pagetest.ReadBy("approle-fa",
			"ldap-jo", "oidc-ann@example.com", "cron-month-end", "jwt-gitlab")),
		pagetest.OK("gl-apac").With(pagetest.Signed("both")).With(fields{"usage": fields{"since": pagetest.In(-day)}}),
		pagetest.OK("gl-emea").With(pagetest.Signed("both")).With(fields{
			"usage": fields{"since": pagetest.In(-40 * day), "password_last_read_time": pagetest.In(-38 * day)},
		}),
		pagetest.OK("gl-prod").With(pagetest.Signed("token")).With(fields{"password_expiry_time": nil, "password_set_time": nil}),
	}
	for i := range 12 {
		all = append(all, pagetest.OK(fmt.Sprintf("pa-%02d", i)).With(pagetest.Signed("token")).With(fields{"password_expiry_time": nil}))
	}
	noReceiver := &estate.Notifications{}
	return pagetest.Agent{Events: pagetest.History()[:3], Notifications: noReceiver, Mounts: []estate.Mount{pagetest.MountWith(t, "oracle-financials", fields{
		"password_end_time": "2027-01-15T00:00:00Z", "directories": []fields{pagetest.Directory("domain-prod")},
		"signers": []fields{
			pagetest.Signer("fin"),
			pagetest.Signer("hr").With(fields{
				"state": "refused",
				"message": "The identity domain has issued no tokens since 2026-11-23T07:12:00Z: " +
					"it refuses the application; check that client_id is right, that the application is active, " +
					"and that the certificate hr-1 (signers/hr/certificate shows it) is imported " +
					"under its alias both in the application and in the trusted partner certificates.",
			}),
			pagetest.Signer("new").With(fields{
				"state": "unproven", "last_success_time": nil, "certificates": []fields{},
				"message": "The identity domain must trust its certificate: " +
					"follow the steps in signers/new/certificate, then write client_id and scope.",
			}),
		},
	}, all...)}}
}
