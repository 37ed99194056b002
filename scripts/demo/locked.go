package main

import "vault-plugin-secrets-oracle-financials/scripts/stage"

// The paths of the second integration, whose user gets locked.
const (
	lockedIntegration = stage.EngineName + "/integrations/ap-prod"
	lockedStatus      = stage.EngineName + "/status/ap-prod"
	lockedCheck       = stage.EngineName + "/check/ap-prod"
)

// lockedRepair is the command that the status offers while the user is locked.
const lockedRepair = "vault write -f " + lockedCheck

func locked(f facts) chapter {
	verdict := []string{"state", "reason", "confidence", "message", "action", "held", "refused_logins"}
	return chapter{title: "A scheduled check reports a lockout", steps: []step{
		{
			say: "Oracle answers 401 without a reason, whether the password is wrong or the user is locked, expired or disabled. The " +
				"identity domain of the pod has the details. An administrator creates a client for Vault there.",
			run: simulator("client add VAULT --rights read_users --secret-file " + stage.ClientSecretFile),
		},
		{
			say: "The administrator writes the client to Vault as a directory, with the users that the engine is allowed to look up.",
			run: "vault write " + stage.EngineName + "/directories/domain type=identity_domain url=" + f.domain +
				" client_id=VAULT client_secret=@" + stage.ClientSecretFile + " allowed_usernames=AP_* allowed_server_hosts=localhost ca_cert=@" + stage.CAFile,
			want: []string{"state ok"},
		},
		{
			say: "A second integration, for Payables, uses the directory.",
			run: simulator("user add AP_USER --access AP=granted --password-file " + stage.PasswordFile), show: []string{"name", "access"},
		},
		{
			run: "vault write " + lockedIntegration + " server_url=" + f.url + " username=AP_USER password=@" + stage.PasswordFile +
				" ca_cert=@" + stage.CAFile + " modules=AP directory=domain",
			show: []string{"state", "credential_version"}, want: []string{"state ok"},
		},
		{
			say: "In Oracle, an administrator locks that user.",
			run: simulator("user lock AP_USER"), show: []string{"name", "locked"}, want: []string{"locked true"},
		},
		{
			say: "The engine checks every hour by default. So that the demo need not wait that long, this policy checks every minute.",
			run: "vault write " + stage.EngineName + "/policies/often check_period=1m", want: []string{"Success!"},
		},
		{run: "vault patch " + lockedIntegration + " policy=often", show: []string{"credential_version"}},
		{
			say: "Nobody asks for a check. The demo only reads the status, for about a minute at most, until the schedule has started one. " +
				"A check queries the directory first. The directory confirms the lock, so the engine does not log in.",
			run: "vault read " + lockedStatus, until: "state locked", show: append(verdict, "severity"),
			want: []string{"state locked", "severity critical", "confidence confirmed", "refused_logins 0", "action " + lockedRepair},
		},
		{
			say: "The agent, a separate program, shows the same status for people. It can also send it by e-mail.",
			run: "oracle-financials-agent status ap-prod", exit: 2, want: []string{"AP_USER", lockedRepair},
		},
		{
			say: "The integration returns to hourly checks.",
			run: "vault patch " + lockedIntegration + " policy=default", show: []string{"state"}, want: []string{"state locked"},
		},
		{
			say: "An administrator unlocks the user. Oracle's API can reject logins for some time after that, so the engine waits " +
				"for an hour before it logs in again.",
			run: simulator("user unlock AP_USER"), show: []string{"name", "locked", "api_locked_until"}, want: []string{"locked false"},
		},
		{
			run: lockedRepair, show: verdict, want: []string{"reason unlocked_waiting", "refused_logins 0"},
		},
		{
			say:  "The history shows what happened, when, why, and who caused it. The engine itself found the lock.",
			run:  "vault read -field=events -format=json " + stage.EngineName + "/history/ap-prod",
			show: []string{`"actor":`, `"kind":`, `"reason":`, `"to_state":`},
			want: []string{`"to_state": "locked"`, `"actor": "engine"`, `"actor": "token"`},
		},
	}}
}
