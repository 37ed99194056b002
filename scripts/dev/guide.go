package main

import (
	"fmt"
	"io"

	"vault-plugin-secrets-oracle-financials/scripts/stage"
)

// group is a list of related commands.
type group struct {
	title string
	lines []line
}

// line is a command to try, with an optional remark.
type line struct{ command, remark string }

// width returns the length of the longest command that has a remark.
func (g group) width() int {
	width := 0
	for _, l := range g.lines {
		if l.remark != "" {
			width = max(width, len(l.command))
		}
	}
	return width
}

// commands returns the commands to try, in an order in which all of them work.
func commands(s *stage.Stage) []group {
	return []group{
		{"Read the credential and the stored settings", []line{
			{"vault read oracle-financials/creds/gl-prod", ""},
			{"vault read oracle-financials/connector/gl-prod", "with the connector's field names"},
			{"vault read oracle-financials/integrations/gl-prod", "without the password"},
			{"vault path-help oracle-financials/integrations/gl-prod", "help for this path"},
		}},
		{"Check the password in Oracle, and read the result", []line{
			{"vault write -f oracle-financials/check/gl-prod", ""},
			{"vault write oracle-financials/check/gl-prod least_privilege=true", "reports the excess module AR"},
			{"vault read oracle-financials/status/gl-prod", "does not contact Oracle"},
			{"vault list -detailed oracle-financials/status", ""},
			{"vault read -format=json oracle-financials/report", "for monitoring systems"},
		}},
		{"Replace the password by tokens (docs/move-off-passwords.md)", []line{
			{"vault write oracle-financials/signers/fin url=$DOMAIN ca_cert=@$CA allowed_server_hosts=$POD \\\n" +
				"      allowed_usernames=API_USER client_id=$CLIENT_ID scope=$SCOPE", ""},
			{"vault read -field=certificate oracle-financials/signers/fin/certificate > fin.pem\n" +
				"  ALIAS=$(vault read -field=alias oracle-financials/signers/fin/certificate)", ""},
			{s.Oracle("certificate import $ALIAS --certificate-file fin.pem"), ""},
			{s.Oracle("application assign $CLIENT_ID $ALIAS --certificate-file fin.pem"), ""},
			{"vault write -f oracle-financials/signers/fin/check", ""},
			{"vault patch oracle-financials/integrations/gl-prod signer=fin", ""},
			{"vault read oracle-financials/token/gl-prod", ""},
			{s.Oracle("switch set password_logins_ended=true"), ""},
			{"vault write -f oracle-financials/check/gl-prod", "only the token still works"},
			{s.Oracle("switch set password_logins_ended=false"), ""},
			{"vault patch oracle-financials/integrations/gl-prod signer=", "back to the password only"},
			{"vault write oracle-financials/reconcile/gl-prod action=release", "log in with it again"},
		}},
		{"Create the client that may import certificates (docs/move-off-passwords.md)", []line{
			{s.Oracle("client add 1b2c3d --rights read_users,manage_certificates \\\n      --secret-file " + stage.ClientSecretFile), ""},
		}},
		{"Cause problems in Oracle, then check again", []line{
			{s.Oracle("user privilege API_USER AP denied"), "state limited"},
			{s.Oracle("user privilege API_USER AP granted"), ""},
			{s.Oracle("down"), "state unreachable after three checks"},
			{s.Oracle("up"), ""},
			{s.Oracle("clock advance 91d"), "the password expires: state rejected"},
			{s.Oracle("logins API_USER"), "the logins that Oracle counted"},
		}},
		{"Fix the password by hand", []line{
			{s.Oracle("user password API_USER --password-file " + stage.NewPasswordFile), ""},
			{"vault write oracle-financials/integrations/gl-prod password=@" + stage.NewPasswordFile, ""},
		}},
		{"Let the engine rotate the password through the identity domain", []line{
			{s.Oracle("client add VAULT --roles user_administrator,security_administrator \\\n      --secret-file " + stage.ClientSecretFile), ""},
			{"vault write oracle-financials/directories/domain type=identity_domain \\\n" +
				"      url=" + s.DomainURL() + " client_id=VAULT client_secret=@" + stage.ClientSecretFile + " \\\n" +
				"      allowed_usernames=API_USER,API_USER_B allowed_server_hosts=localhost ca_cert=@" + stage.CAFile, ""},
			{"vault patch oracle-financials/integrations/gl-prod directory=domain", ""},
			{"vault write -f oracle-financials/rotate/gl-prod", ""},
			{"vault read oracle-financials/creds/gl-prod", "new password and version"},
		}},
		{"Add a standby account, so that the old password stays valid after a rotation", []line{
			{s.Oracle("user add API_USER_B --access GL=granted,AP=granted \\\n      --password-file " + stage.PasswordFile), ""},
			{"vault patch oracle-financials/integrations/gl-prod standby_username=API_USER_B \\\n" +
				"      standby_password=@" + stage.PasswordFile, ""},
			{"vault write -f oracle-financials/rotate/gl-prod", ""},
			{"vault read oracle-financials/creds/gl-prod", "the other account"},
			{"vault read -format=json oracle-financials/history/gl-prod", "the events and their reasons"},
			{"oracle-financials-agent status", "the view for operators"},
		}},
	}
}

// guide prints the servers' addresses and the commands to try.
func guide(out io.Writer, s *stage.Stage) {
	fmt.Fprintf(out, `
Vault     %s   root token %s
Oracle    %s   user API_USER, simulated
Mounted   %s/   with the integration gl-prod

In another terminal:

  export VAULT_ADDR=%s
  export VAULT_TOKEN=%s
  export PATH=%s:"$PATH"
  cd %s
  export DOMAIN=%s POD=localhost CA=%s CLIENT_ID=%s
  export HOSTS=localhost SCOPE=%s
`, s.VaultAddress(), s.RootToken(), s.OracleURL(), stage.EngineName,
		s.VaultAddress(), s.RootToken(), s.BinDir(), s.WorkDir(), s.DomainURL(), stage.CAFile, stage.Application, s.Scope())
	for _, g := range commands(s) {
		fmt.Fprintf(out, "\n%s:\n\n", g.title)
		width := g.width()
		for _, l := range g.lines {
			if l.remark == "" {
				fmt.Fprintf(out, "  %s\n", l.command)
			} else {
				fmt.Fprintf(out, "  %-*s  # %s\n", width, l.command, l.remark)
			}
		}
	}
	fmt.Fprintf(out, `
Steps 1 to 4 of docs/setup.md also work here, with allowed_hosts=localhost and
server_url=%s ca_cert=@%s. The first password of API_USER
is in %s.
The commands of docs/move-off-passwords.md work too. Leave out its export lines. In place of
Oracle's console, enter the three lines above with ALIAS. If you moved the clock, move it back.
`, s.OracleURL(), stage.CAFile, stage.PasswordFile)
	fmt.Fprintln(out, "\nCtrl-C stops all servers and deletes their files.")
}
