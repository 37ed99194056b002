package main

import (
	"fmt"
	"strings"
)

const intro = `Tests whether an Oracle Fusion pod behaves as the secrets engine assumes, and writes a report.

Usage:
  oracle-financials-podtest --server-url https://abcd-test.fa.us2.oraclecloud.com \
      --username API_USER -o pod.md

Use a test pod. The test needs no Vault, and only reads unless you permit a change below. If the pod
rejects the password, it stops after that one failed login: find the cause before you run it again.

  -o FILE                              write the report, which has no secret, host or user name
  --list                               list the checks, and send nothing
  --version                            print the version
`

const closing = `
Each of these settings is also an environment variable, such as ORACLE_FINANCIALS_SERVER_URL for
--server-url. The flag wins, and an empty value counts as not given. The variable of a secret's
file, without _FILE, holds the secret itself. The file - is standard input.

Exit codes: 0 nothing differs, 1 something differs, 2 wrong use and nothing sent, 3 ended early.
The manual's page is docs/pod-test.md.
`

// option is a setting, with the placeholder of its value and its meaning for the help.
type option struct{ name, placeholder, meaning string }

// group is a list of related settings.
type group struct {
	title   string
	options []option
}

func groups() []group {
	return []group{
		{"The pod and its user", []option{
			{"SERVER_URL", "URL", "the pod's URL (required)"},
			{"USERNAME", "NAME", "an integration user (required)"},
			{"PASSWORD_FILE", "FILE", "its password; without it or a token, the test asks for it"},
			{"CA_CERT", "FILE", "PEM certificates to trust beside the system's"},
		}},
		{"To test an identity domain too", []option{
			{"DIRECTORY_DOMAIN_URL", "URL", "such as https://idcs-1234.identity.oraclecloud.com"},
			{"DIRECTORY_CLIENT_ID", "ID", "an OAuth client that may read users and password policies"},
			{"DIRECTORY_CLIENT_SECRET_FILE", "FILE", "its secret"},
		}},
		{"To test a Fusion directory too", []option{
			{"DIRECTORY_USERNAME", "NAME", "a user of the pod with the identity privilege"},
			{"DIRECTORY_PASSWORD_FILE", "FILE", "its password"},
		}},
		{"To test access tokens too, or without a password", []option{
			{"TOKEN_FILE", "FILE", "the user's token, from the engine's path token/NAME"},
		}},
		{"To test an OAuth client ID and secret too", []option{
			{"CLIENT_ID", "ID", "an application, and a user of the pod with the same name"},
			{"CLIENT_SECRET_FILE", "FILE", "its secret"},
			{"TOKEN_URL", "URL", "the identity domain's address, or its token endpoint"},
			{"SCOPE", "SCOPE", "Fusion's scope, as the application shows it"},
		}},
		{"To test rejected logins, which can count towards a lock", []option{
			{"SPEND_ONE_REFUSED_LOGIN", "NAME", "the user or client ID: permits one wrong password or secret"},
			{"ENDED_TOKEN_FILE", "FILE", "an expired token of a user that nobody needs; sent once"},
		}},
		{"WARNING: these break the user's logins, so use them only with a throwaway user", []option{
			{"SET_PASSWORDS", "NAME", "the user's name again: replaces its password for good"},
			{"NEW_PASSWORD_FILE", "FILE", "a file to create, which receives the new passwords"},
			{"LOCK_AND_UNLOCK", "NAME", "the user's name again: locks it by up to 10 wrong passwords"},
		}},
	}
}

func help() string {
	var b strings.Builder
	b.WriteString(intro)
	for _, g := range groups() {
		fmt.Fprintf(&b, "\n%s:\n", g.title)
		for _, o := range g.options {
			fmt.Fprintf(&b, "  %-35s  %s\n", flagOf(o.name)+" "+o.placeholder, o.meaning)
		}
	}
	b.WriteString(closing)
	return b.String()
}
