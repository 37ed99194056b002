package browser_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// fleet returns 100 users in three environments, soon after an import and a refresh of the test pod.
func fleet(t testing.TB) scene {
	teams := []struct{ module, owner, job string }{
		{"gl", "Group Accounting", "Nightly journal import"},
		{"ap", "Payables", "Supplier invoices"},
		{"ar", "Billing", "Customer receipts"},
		{"cm", "Treasury", "Bank statements"},
		{"fa", "Group Accounting", "Month-end depreciation"},
	}
	regions := strings.Fields("us emea apac uk dach nordics iberia japan anz latam canada india")
	var all []says
	for _, pod := range []struct {
		name  string
		users int
	}{{"prod", 60}, {"test", 20}, {"dev", 20}} {
		for i := range pod.users {
			team := teams[i%len(teams)]
			name := team.module + "-" + regions[i/len(teams)] + "-" + pod.name
			user := well(name).with(says{
				"owner": team.owner, "description": team.job, "directory": "domain-prod", "access": "password",
				"server_url": "https://fa-eqxz-" + pod.name + ".fa.ocs.oraclecloud.com", "password_expiry_time": in(time.Duration(23+i*i%61) * day),
			})
			switch {
			case pod.name == "test":
				user = user.with(says{
					"state": "rejected", "severity": "critical", "reason": "password_set_elsewhere", "state_since": in(-47 * time.Minute),
					"message": fmt.Sprintf("Oracle refused the login on %s. The password of %s was set on %s, after the stored one, by somebody else. "+
						"To let the directory set a new password, write rotate/%s.", in(-47*time.Minute), user["username"], in(-3*time.Hour), name),
				})
			case pod.name == "dev":
				user = user.with(signed("token")).with(says{"password_expiry_time": nil, "next_rotation_time": nil})
			case i < 12:
				user = user.with(says{"auto_rotate": false, "next_rotation_time": nil}).with(readBy("approle-" + name))
			default:
				user = user.with(signed("both")).with(readBy("approle-" + team.module))
			}
			all = append(all, user)
		}
	}
	roles := []string{"General Accounting Manager"}
	all[0]["roles_change"] = says{"time": in(-2 * day), "added": roles}
	all[1] = all[1].with(says{
		"state": "expiring", "severity": "warning", "reason": "password_expiring", "state_since": in(-9 * day), "password_expiry_time": in(5 * day),
		"message": "The login works, but by its age the password expires on " + in(5*day) + ".",
	})
	events := []estate.Event{
		{Time: now.Add(-54 * day), Kind: account.EventRotation, Result: "failed"},
		{Time: now.Add(-53 * day), Kind: account.EventRotation, Result: "rotated"},
		{Time: now.Add(-2 * day), Kind: account.EventRoles, RolesAdded: roles},
	}
	for i := range events {
		e := &events[i]
		e.Seq, e.CredentialVersion, e.Account, e.Actor = int64(i+1), int64(min(i+2, 3)), "svc_gl_us_prod", account.ActorEngine
		e.FromState, e.ToState, e.Reason = account.StateOK, account.StateOK, account.ReasonLoggedIn
	}
	return scene{events: events, mounts: []estate.Mount{reported(t, "oracle-financials", says{
		"password_end_time": "2027-03-31T00:00:00Z", "directories": []says{directory("domain-prod")}, "signers": []says{signer("fin")},
	}, all...)}}
}
