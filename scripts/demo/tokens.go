package main

import "vault-plugin-secrets-oracle-financials/scripts/stage"

// The third integration, whose application keeps working if Oracle ends password logins.
const (
	movedIntegration = stage.EngineName + "/integrations/cm-prod"
	signerPath       = stage.EngineName + "/signers/fin"
)

func tokens(f facts) chapter {
	return chapter{title: "Tokens, which Oracle is reported to require by 31 March 2027", steps: []step{
		{
			say: "This chapter uses a third user, for Cash Management.",
			run: simulator("user add CM_USER --access CM=granted --password-file " + stage.PasswordFile), show: []string{"name", "access"},
		},
		{
			say: "After that day, a pod may accept only access tokens. Its identity domain issues them to clients with a trusted key. The engine " +
				"creates such a key, which nobody can read. Its certificate must be imported into Oracle once a year. An administrator can do " +
				"that, or the engine with a client that has the right to do it, as in this demo.",
			run: simulator("client add KEYS --rights read_users,manage_certificates --secret-file " + stage.ClientSecretFile),
		},
		{
			run: "vault write " + stage.EngineName + "/directories/keys type=identity_domain url=" + f.domain + " client_id=KEYS client_secret=@" +
				stage.ClientSecretFile + " allowed_usernames=CM_USER allowed_server_hosts=localhost ca_cert=@" + stage.CAFile,
			want: []string{"state ok"},
		},
		{
			say: "A signer consists of the key and the users for which it can get tokens.",
			run: "vault write " + signerPath + " url=" + f.domain + " client_id=" + stage.Application + " scope=" + f.scope +
				" directory=keys allowed_usernames=CM_USER allowed_server_hosts=localhost ca_cert=@" + stage.CAFile,
			show: []string{"state", "allowed_usernames"}, want: []string{"state unproven"},
		},
		{
			say: "The engine imports the certificate into Oracle by itself within a minute. This command starts the import now.",
			run: "vault write -f " + stage.EngineName + "/sweep", show: []string{"due"},
		},
		{
			run: "vault read " + signerPath, until: "state ok", show: []string{"state", "message"}, want: []string{"state ok"},
		},
		{
			say: "The new integration has a password and a signer.",
			run: "vault write " + movedIntegration + " server_url=" + f.url + " username=CM_USER password=@" + stage.PasswordFile +
				" ca_cert=@" + stage.CAFile + " modules=CM signer=fin",
			show: []string{"state", "credential_version"}, want: []string{"state ok"},
		},
		{
			say:  "Suppose that Oracle ends password logins.",
			run:  simulator("switch set password_logins_ended=true"),
			show: []string{"password_logins_ended=true"}, want: []string{"password_logins_ended=true"},
		},
		{
			say: "Oracle rejects the password, but the token of the same user works. No application reads this password, so it is only a warning.",
			run: "vault write -f " + stage.EngineName + "/check/cm-prod", show: []string{"access", "severity", "reason", "message", "action"},
			want: []string{"severity warning", "reason password_logins_ended"},
		},
		{
			say:  "Applications that read the token keep working.",
			run:  "vault read " + stage.EngineName + "/token/cm-prod",
			show: []string{"username", "token_type", "expires_time", "rest_api_url"}, want: []string{"token_type Bearer", "username CM_USER"},
		},
		{run: simulator("bearer-requests CM_USER"), clip: true, want: []string{"accepted accepted GET"}},
		{
			say:  "For the rest of the demo, Oracle accepts passwords again.",
			run:  simulator("switch set password_logins_ended=false"),
			show: []string{"password_logins_ended=false"}, want: []string{"password_logins_ended=false"},
		},
	}}
}
