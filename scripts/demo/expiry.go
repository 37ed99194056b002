package main

import "vault-plugin-secrets-oracle-financials/scripts/stage"

func check() chapter {
	return chapter{title: "Check it", steps: []step{
		{
			say: "By default the engine checks every password once an hour. This command starts a check now, and includes the " +
				"modules that were not selected. Receivables is available, which was the administrator's mistake.",
			run:  "vault write " + checkPath + " least_privilege=true",
			show: []string{"state", "message", "excess_modules", "days_until_expiry", "next_check_time"},
			want: []string{"state ok", "excess_modules [AR]"},
		},
		{
			say: "The status shows the last result. Reading it does not contact Oracle. It includes a checklist for the " +
				"hand-over of the user.",
			run: "vault read -field=checklist -format=json " + statusPath, want: []string{`"role_assigned": "pass"`},
		},
	}}
}

func expiring(f facts) chapter {
	return chapter{title: "80 days later: the password is about to expire", steps: []step{
		{
			say: "In Oracle a password usually expires after 90 days. The demo moves the simulator's clock forward by 80 days.",
			run: simulator("clock advance 80d"),
		},
		{
			say: "The engine uses the clock of this machine. So the demo changes the date on which the password was set to " +
				"80 days ago.",
			run:  "vault patch " + integrationPath + " password_set_time=" + f.daysAgo(80),
			want: []string{"state expiring"},
		},
		{
			say: "The status has a warning. Its message says what to do, and its action is the command for that, ready to paste.",
			run: "vault read " + statusPath, show: []string{"state", "severity", "message", "action", "days_until_expiry"},
			want: []string{"state expiring", "severity warning", "days_until_expiry 9", "vault patch " + integrationPath},
		},
		{
			say: "The report counts the states of all integrations for monitoring systems.",
			run: reportCounts, want: []string{`"expiring": 1`},
		},
	}}
}

func expired(f facts) chapter {
	status := []string{"state", "severity", "confidence", "message", "action", "refused_logins", "held"}
	return chapter{title: "11 more days: Oracle refuses the login", steps: []step{
		{say: "Nobody acts, and 11 more days pass. In Oracle the password has now expired.", run: simulator("clock advance 11d")},
		{
			say: "The demo changes the date in the engine in the same way. The state is still expiring, because the last login " +
				"worked and Oracle has not rejected the password yet.",
			run:  "vault patch " + integrationPath + " password_set_time=" + f.daysAgo(91),
			want: []string{"state expiring"},
		},
		{say: "The demo clears the simulator's log, to count the logins from here on.", run: simulator("logs reset")},
		{
			say: "A check logs in once, and Oracle rejects the login. Oracle answers 401 without a reason, whether the password is " +
				"wrong or the account is locked, disabled or expired. The engine infers the likely cause from the password's age.",
			run: "vault write -f " + checkPath, show: status,
			want: []string{"state expired", "confidence inferred", "held true", "refused_logins 1"},
		},
		{
			say: "Two more checks follow. The engine does not log in, and shows the reason.",
			run: "vault write -f " + checkPath, show: []string{"state"},
			want: []string{"no login was sent", "state expired"},
		},
		{
			run: "vault write -f " + checkPath, show: []string{"state"}, want: []string{"no login was sent", "state expired"},
		},
		{
			say: "There were three checks, but only one login. The lockout guard held the other two.",
			run: simulator("logins API_USER"), clip: true, want: []string{"refused expired"}, rows: 1,
		},
		{say: "The report counts it as expired.", run: reportCounts, want: []string{`"expired": 1`}},
	}}
}

func newPassword(f facts) chapter {
	return chapter{title: "An administrator sets a new password", steps: []step{
		{
			say:  "The administrator sets it in Oracle first, as the message said.",
			run:  simulator("user password API_USER --password-file " + stage.NewPasswordFile),
			show: []string{"name", "expired", "failed_in_a_row"}, want: []string{"expired false"},
		},
		{
			say: "Then the administrator writes it to Vault. Omitted fields keep their values. " +
				"The engine verifies the new password at once, because the hold applied to the old one.",
			run:  "vault write " + integrationPath + " password=@" + stage.NewPasswordFile + " password_set_time=" + f.daysAgo(0),
			want: []string{"credential_version 2", "state ok"},
		},
		{
			say: "The problem is resolved.",
			run: "vault read " + statusPath, show: []string{"state", "message", "held", "refused_logins", "days_until_expiry"},
			want: []string{"state ok", "held false", "refused_logins 0"},
		},
		{
			say: "Applications read the same path as before. The version shows them that the password has changed.",
			run: "vault read -field=credential_version " + stage.EngineName + "/creds/gl-prod", want: []string{"2"}, rows: 1,
		},
	}}
}
