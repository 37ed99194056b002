package setup

import (
	"errors"
	"os"
	"slices"
	"strings"
	"unicode"

	"vault-plugin-secrets-oracle-financials/agent/importer"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// howToContinue returns the last line of a failed run: the command with the answers that are known. It returns nil if there are none.
//
// The command lacks --retry-refused, because each use of that flag brings the account closer to a lock.
func (r *run) howToContinue() error {
	var words []string
	add := func(flag string, values ...string) {
		for _, value := range values {
			if value != "" {
				words = append(words, flag, shell.Quote(value))
			}
		}
	}

	add("--pod", shownPod(r.Pod))
	if r.stored {
		add("--user", r.User)
	} else {
		add("--user", shownUser(r.User))
		add("--password-file", shownFile(r.PasswordFile))
		add("--password-set-time", strings.TrimSuffix(r.PasswordSetTime, "T00:00:00Z"))
		add("--name", r.Name)
		add("--modules", strings.Join(r.Modules, ","))
	}
	if r.WatchOnly {
		words = append(words, "--watch-only")
	}
	if !r.stored || r.Domain != "" {
		add("--ca-cert", r.CACertFile)
	}

	domain, _ := oracle.ParseServerURL(r.Domain)
	clientID, _ := parseClientID(r.ClientID)
	patterns, _ := parsePatterns(r.DomainUsers)
	add("--domain", domain)
	add("--client-id", clientID)
	add("--client-secret-file", shownFile(r.ClientSecretFile))
	add("--domain-users", strings.Join(patterns, ","))

	add("--smtp", r.SMTPServer)
	add("--smtp-tls", r.SMTPTLS)
	add("--smtp-user", shownUser(r.SMTPUser))
	add("--smtp-password-file", shownFile(r.SMTPPasswordFile))
	add("--from", r.From)
	add("--to", r.To...)
	if len(words) == 0 {
		return nil
	}

	add("--mount", r.Mount) // even the default, because the shell may have another in MOUNT
	if r.ConfigFile != r.defaultConfigFile() {
		add("--config", r.ConfigFile)
	}
	if r.DryRun {
		words = append(words, "--dry-run")
	}

	command := slices.Concat([]string{shell.Quote(r.Program), "setup"}, words, r.Flags)
	return errors.New("to continue, correct the cause and run: " + strings.Join(command, " "))
}

// shownPod returns the pod's address without https://, or "" if text is not a valid one. That may be a URL with a login or a session.
func shownPod(text string) string {
	address, _ := parsePod(text)
	return strings.TrimPrefix(address, "https://")
}

// shownUser returns a user name, or "" if it may be a password that was given in its place. Nearly every password has a digit.
func shownUser(name string) string {
	if importer.MayBePassword(name) && strings.ContainsFunc(name, unicode.IsDigit) {
		return ""
	}
	return name
}

// shownFile returns the name of a password's file, or "" if there is no such file. The name may then be the password itself.
func shownFile(name string) string {
	if _, err := os.Stat(name); err != nil {
		return ""
	}
	return name
}
