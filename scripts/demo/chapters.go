package main

import (
	"fmt"
	"strings"

	"vault-plugin-secrets-oracle-financials/scripts/stage"
)

const opening = "This demo runs a real Vault with the engine, its agent and a mail server on this machine. Oracle is simulated, and " +
	"the engine looks users up in its identity service, here named idcs. Two waits of an hour are shortened: checks run every minute, " +
	"and logins resume 5s after an unlock. Of Vault's and the simulator's tables, only the main rows are shown."

const closing = "All servers are stopped, and their files are deleted."

// The beginnings of command lines.
const (
	simulator = "oracle-financials-sim "
	agent     = "oracle-financials-agent "
)

// The commands that the engine must advise, and that the demo then runs.
const (
	checkCommand  = "vault write -f oracle-financials/check/gl-prod"
	rotateCommand = "vault write -f oracle-financials/rotate/ap-prod"
)

// allChapters returns the demo for the pod at url.
func allChapters(url string) []chapter {
	return []chapter{
		{"A wrong password is refused, and the right one is stored", []step{
			{run: storeCommand(url, "GL", stage.WrongPasswordFile), exit: 2, want: []string{"nothing was stored", "HTTP 401"}},
			{run: storeCommand(url, "GL", stage.PasswordFile), show: []string{"state"}, want: []string{"state ok", "credential_version 1"}},
		}},
		{"An application reads it", []step{{
			run:  "vault read oracle-financials/creds/gl-prod",
			show: []string{"password", "server_url", "username"},
			want: []string{"password " + stage.Password, "username GL_USER"},
		}}},
		{"The user is locked in Oracle, and a scheduled check finds it", []step{
			{run: simulator + "user lock GL_USER", show: []string{"locked"}, want: []string{"locked true"}},
			{
				say:  "Waiting up to a minute for the next check, and for the agent's mail ...",
				mail: "[critical] gl-prod: locked",
				want: []string{"unlock the user", checkCommand},
			},
		}},
		{"Follow the mail: with the applications stopped, unlock the user and run a check", []step{
			{run: simulator + "user unlock GL_USER", show: []string{"locked"}, want: []string{"locked false"}},
			{run: checkCommand, show: []string{"reason"}, want: []string{"no login was sent", "reason unlocked_waiting"}},
			{
				say:  "The engine waits, and then logs in by itself. Applications can start again after this mail:",
				mail: "[resolved] gl-prod",
				show: []string{"Subject:"},
				want: []string{"Applications can log in"},
			},
		}},
		{"Another user's password is about to expire, and is rotated", []step{
			{run: storeCommand(url, "AP", stage.PasswordFile), show: []string{"state"}, want: []string{"state expiring"}},
			{say: "The agent sends a mail:", mail: "[warning] ap-prod", show: []string{"Subject:"}, want: []string{"password_expiring"}},
			{run: agent + "status ap-prod", exit: 1, want: []string{rotateCommand}},
			{
				say:  "No application keeps a copy of this password, so let the engine set a new one:",
				run:  rotateCommand,
				show: []string{"credential_version", "state"},
				want: []string{"credential_version 2", "state ok"},
			},
		}},
		{"Both users work", []step{{run: agent + "status", want: []string{"ap-prod ok ok", "gl-prod ok ok"}}}},
	}
}

// storeCommand returns the command that stores the user of a module, such as GL_USER as gl-prod.
func storeCommand(url, module, passwordFile string) string {
	return fmt.Sprintf("vault write oracle-financials/integrations/%s-prod username=%s_USER password=@%s server_url=%s ca_cert=@%s "+
		"modules=%[2]s directory=idcs", strings.ToLower(module), module, passwordFile, url, stage.CAFile)
}
