package main

import "vault-plugin-secrets-oracle-financials/scripts/stage"

const rotatePath = stage.EngineName + "/rotate/gl-prod"

func rotating(f facts) chapter {
	outcome := []string{"state", "credential_version", "rotation_phase", "last_rotation_error"}
	return chapter{title: "Rotate the password", steps: []step{
		{
			say: "So far, people set the passwords. The engine can do it too, with a client that has the right to change passwords in " +
				"the identity domain. The engine uses this client for one user only.",
			run: simulator("client add ROTATOR --rights read_users,change_passwords --secret-file " + stage.ClientSecretFile),
		},
		{
			run: "vault write " + stage.EngineName + "/directories/rotator type=identity_domain url=" + f.domain +
				" client_id=ROTATOR client_secret=@" + stage.ClientSecretFile +
				" allowed_usernames=API_USER allowed_server_hosts=localhost ca_cert=@" + stage.CAFile,
			want: []string{"state ok"},
		},
		{
			say: "The integration uses the new directory.",
			run: "vault patch " + integrationPath + " directory=rotator", show: []string{"state", "credential_version"}, want: []string{"state ok"},
		},
		{
			say: "This command rotates the password. The engine stores the new password, sends it to Oracle, verifies it with a login, " +
				"and then gives it to applications. The output does not show the password.",
			run: "vault write -f " + rotatePath, show: outcome, want: []string{"state ok", "credential_version 3", "rotation_phase idle"},
		},
		{
			say: "Oracle's log shows who changed the password.",
			run: simulator("password-changes API_USER"), clip: true, want: []string{"domain:ROTATOR"},
		},
		{
			say: "Next, the demo simulates a fault in which passwords are often lost. Oracle changes the password, but its response does not arrive.",
			run: simulator("fault add lost_reply --domain --method PUT --path /admin/v1/UserPasswordChanger --count 1"), clip: true,
		},
		{
			say: "The engine cannot know which password is current, so it keeps both. Applications still read the previous one.",
			run: "vault write -f " + rotatePath, show: outcome, want: []string{"rotation_phase sent", "credential_version 3", "answer_lost"},
		},
		{
			say: "A few seconds later the lost request can no longer take effect. The engine asks the identity domain when the password " +
				"was last changed, verifies the new password with a login, and gives it to applications.",
			run: "vault read " + statusPath, until: "rotation_phase idle", show: outcome,
			want: []string{"state ok", "credential_version 4", "rotation_phase idle"},
		},
		{
			say:  "The history ends with both rotations.",
			run:  "vault read -field=events -format=json " + stage.EngineName + "/history/gl-prod",
			show: []string{`"credential_version":`, `"kind":`}, want: []string{`"kind": "rotation"`},
		},
	}}
}
