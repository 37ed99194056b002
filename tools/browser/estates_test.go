package browser_test

import (
	"fmt"
	"sync"
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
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

// nearDeadline returns a function that returns an agent with n integrations of one pod, three days before the deadline for tokens. Of
// each fifteen, the second is disabled and the third is locked.
func nearDeadline(n int) func(testing.TB) pagetest.Agent {
	return func(t testing.TB) pagetest.Agent {
		var all []fields
		for i := range n {
			one := pagetest.OK(fmt.Sprintf("gl-%04d", i))
			switch i % 15 {
			case 1:
				one = one.With(pagetest.Because(account.ReasonDisabledInVault)).With(fields{"disabled": true})
			case 2:
				one = one.With(pagetest.Locked())
			}
			all = append(all, one)
		}

		end := fields{"password_end_time": pagetest.In(3 * day)}
		return pagetest.Agent{Mounts: []estate.Mount{pagetest.MountWith(t, "oracle-financials", end, all...)}}
	}
}

// moving returns an agent that is moving from passwords to tokens, with an integration at each step and signers in several
// states.
func moving(t testing.TB) pagetest.Agent {
	all := []fields{
		pagetest.OK("ap-prod").With(pagetest.ReadBy("approle-ap", "kubernetes-erp-payables")),
		pagetest.OK("ar-billing").With(fields{"server_url": "https://fa-us2.fa.ocs.oraclecloud.com"}).With(pagetest.ReadBy("approle-ar")),
		pagetest.OK("dunning").With(pagetest.Because(account.ReasonModuleForbidden)).With(fields{
			"modules": fields{"AR": fields{"result": "forbidden", "http_status": 403}},
		}),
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
			"password_retirement": "possible",
			"usage":               fields{"since": pagetest.In(-40 * day), "password_last_read_time": pagetest.In(-38 * day)},
		}),
		pagetest.OK("gl-prod").With(pagetest.Signed("token")).With(fields{"password_expiry_time": nil, "password_set_time": nil}),
		pagetest.OK("po-connector").With(pagetest.Signed("token")).With(fields{
			"client_id": "4f5a6b", "password_expiry_time": nil, "password_set_time": nil, "usage": fields{"since": pagetest.In(-day)},
		}),
	}

	for i := range 12 {
		all = append(all, pagetest.OK(fmt.Sprintf("pa-%02d", i)).With(pagetest.Signed("token")).With(fields{"password_expiry_time": nil}))
	}

	noReceiver := &estate.NotifierStatus{}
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
