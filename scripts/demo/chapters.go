package main

import (
	"time"

	"vault-plugin-secrets-oracle-financials/scripts/stage"
)

const opening = "Programs that talk to Oracle Fusion Financials log in as an integration user, with a password. " +
	"This Vault secrets engine stores the password, verifies it with a login, warns before it expires, and rotates it. It also " +
	"limits its failed logins, so that Oracle does not lock the account. This demo uses a real Vault with the plugin, and a simulator " +
	"instead of Oracle. It runs every command as shown, with VAULT_ADDR and VAULT_TOKEN set. It connects to no other machine, and it " +
	"deletes its files at the end."

const closing = "Vault, the plugin and the simulator are stopped, and their files are deleted."

const nextSteps = `make dev                      starts such a Vault and simulator for you to use
docs/tutorial.md              leads you from there to an e-mail about a locked user
docs/move-off-passwords.md    shows how to replace passwords by tokens
`

// The paths that the demo uses most.
const (
	integrationPath = stage.EngineName + "/integrations/gl-prod"
	statusPath      = stage.EngineName + "/status/gl-prod"
	checkPath       = stage.EngineName + "/check/gl-prod"
	reportCounts    = "vault read -field=counts -format=json " + stage.EngineName + "/report"
)

// simulator returns a command line that controls the simulator.
func simulator(words string) string { return "oracle-financials-sim " + words }

// facts holds the values of the running servers that the commands need.
type facts struct {
	url, domain, scope     string // the pod's URL, its identity domain's URL, and the scope of its tokens
	oracleLine, oracleSaid string
	version, command, sha  string // of the plugin
	now                    time.Time
}

func factsOf(s *stage.Stage, now time.Time) (facts, error) {
	sha, err := s.PluginSHA256()
	if err != nil {
		return facts{}, err
	}
	line, said := s.OracleStart()
	return facts{
		url: s.OracleURL(), domain: s.DomainURL(), scope: s.Scope(), oracleLine: line, oracleSaid: said,
		version: s.PluginVersion(), command: s.PluginCommand(), sha: sha, now: now,
	}, nil
}

// daysAgo returns a past time in RFC 3339.
func (f facts) daysAgo(days int) string {
	return f.now.UTC().AddDate(0, 0, -days).Format(time.RFC3339)
}

// allChapters returns every chapter except the last, which stops the servers.
func allChapters(f facts) []chapter {
	return []chapter{
		start(f), allowHost(), wrongPassword(f), rightPassword(f), applications(), check(),
		locked(f), tokens(f), expiring(f), expired(f), newPassword(f), rotating(f), monitoring(),
	}
}

func start(f facts) chapter {
	return chapter{title: "Start Vault and Oracle", steps: []step{
		{
			say: "A Vault server in dev mode is running on this machine. It stores its data in memory.",
			run: "vault status", show: []string{"Sealed", "Version", "Storage"}, want: []string{"Sealed false"},
		},
		{
			say: "The simulator is running too. It simulates one Oracle Fusion system, called a pod, and writes its certificate " +
				"authority to a file.",
			run: f.oracleLine + " &", did: f.oracleSaid, want: []string{"serving until interrupted"},
		},
		{
			say: "In Oracle, an administrator creates the user. It needs access to General Ledger (GL) and Payables (AP). By " +
				"mistake it also gets access to Receivables (AR). Passwords are read from files, so that no command line has one.",
			run:  simulator("user add API_USER --access GL=granted,AP=granted,AR=granted --password-file " + stage.PasswordFile),
			show: []string{"name", "locked", "password_expiry_time", "access"}, want: []string{"name API_USER", "access AR granted"},
		},
		{
			say: "Vault runs only registered plugins. The registration has the SHA-256 checksum of the plugin's file.",
			run: "vault plugin register -version=" + f.version + " -sha256=" + f.sha + " -command=" + f.command +
				" secret " + stage.EngineName,
			want: []string{"Registered plugin"},
		},
		{run: "vault secrets enable " + stage.EngineName, want: []string{"Enabled the oracle-financials secrets engine"}},
	}}
}

func allowHost() chapter {
	return chapter{title: "Allow the Oracle host", steps: []step{
		{
			say: "The engine sends passwords only to allowed hosts. By default these are the hosts of Oracle's cloud. This pod " +
				"is on localhost.",
			run: "vault write " + stage.EngineName + "/config allowed_hosts=localhost", want: []string{"Success!"},
		},
	}}
}

func wrongPassword(f facts) chapter {
	return chapter{title: "A wrong password is not stored", steps: []step{
		{
			say: "The password has a typing error. The engine verifies it before it stores anything, and Oracle rejects it. (The " +
				"file ends without a line break, as printf %s writes it, because the engine rejects passwords with a line break.)",
			run: f.write(stage.WrongPasswordFile), exit: 2,
			want: []string{"nothing was stored", "HTTP 401"},
		},
		{
			say: "The list confirms that nothing was stored.",
			run: "vault list " + stage.EngineName + "/integrations", exit: 2, want: []string{"No value found"},
		},
		{
			say: "Oracle has counted one failed login. After about five in a row it locks the account for all applications, so " +
				"the engine counts them too.",
			run: simulator("logins API_USER"), clip: true, want: []string{"refused wrong_password"}, rows: 1,
		},
	}}
}

// write returns the command that creates the integration with the password in a file.
func (f facts) write(passwordFile string) string {
	return "vault write " + integrationPath + " server_url=" + f.url + " username=API_USER password=@" + passwordFile +
		" ca_cert=@" + stage.CAFile + " modules=GL,AP"
}

func rightPassword(f facts) chapter {
	return chapter{title: "The right password is verified, then stored", steps: []step{
		{
			say: "This command uses the file with the right password. The engine logs in, reads one row of each module, and stores the " +
				"password. The command does not give the date on which it was set in Oracle, so the engine assumes today and warns.",
			run:  f.write(stage.PasswordFile),
			want: []string{"credential_version 1", "state ok", "password_set_time"},
		},
	}}
}

func applications() chapter {
	return chapter{title: "Applications read it", steps: []step{
		{
			say: "An application reads the password and everything else that it needs to call Oracle's REST API.",
			run: "vault read " + stage.EngineName + "/creds/gl-prod", want: []string{"password " + stage.Password, "username API_USER"},
		},
		{
			say: "This path has the same data with the field names of the Oracle Financials connector, for tools that copy fields unchanged. " +
				"No other path shows the password.",
			run:  "vault read " + stage.EngineName + "/connector/gl-prod",
			want: []string{"oracle-financials-password " + stage.Password},
		},
	}}
}
