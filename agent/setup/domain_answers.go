package setup

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/importer"
	"vault-plugin-secrets-oracle-financials/internal/input"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// checkDomainFlags checks the flags for the identity domain, and brings their values into the engine's form.
func (r *run) checkDomainFlags() error {
	if r.Domain == "" {
		if r.ClientID != "" || r.ClientSecretFile != "" || len(r.DomainUsers) > 0 {
			return errors.New("--client-id, --client-secret-file and --domain-users need --domain: add it with the URL of the pod's identity domain")
		}
		return nil
	}

	domain, err := oracle.ParseServerURL(r.Domain)
	if err != nil {
		return errors.New("--domain must be the identity domain's URL without a path, such as https://idcs-0123.identity.oraclecloud.com")
	}
	r.Domain = domain

	if r.ClientID != "" {
		id, err := parseClientID(r.ClientID)
		if err != nil {
			return fmt.Errorf("--client-id %w", err)
		}
		r.ClientID = id
	}

	patterns, err := parsePatterns(r.DomainUsers)
	if err != nil {
		return fmt.Errorf("--domain-users %w", err)
	}
	r.DomainUsers = patterns
	return nil
}

// clientSecretPrefix begins the client secrets that an identity domain generates.
const clientSecretPrefix = "idcscs-"

// parseClientID returns the ID of the domain's client. Reads of a directory show it, so it must not be the secret.
func parseClientID(text string) (string, error) {
	id, ok := parseDomainName(text)
	switch {
	case strings.HasPrefix(id, clientSecretPrefix):
		return "", errors.New("is a client secret: give the application's client ID")
	case !ok:
		return "", errors.New("must be the client ID of the application in the identity domain, " + domainNameRule)
	}
	return id, nil
}

// parsePatterns returns the user names and patterns in lists that have commas between them.
func parsePatterns(lists []string) (patterns []string, err error) {
	for _, list := range lists {
		for text := range strings.SplitSeq(list, ",") {
			pattern, ok := parseDomainName(text)
			if !ok || strings.Contains(pattern, input.Placeholder) {
				return nil, errors.New("must be user names or patterns such as 'INT_*', with commas between them, each " + domainNameRule)
			}
			patterns = append(patterns, pattern)
		}
	}
	return patterns, nil
}

// domainNameRule describes the names that parseDomainName accepts.
var domainNameRule = fmt.Sprintf("with 1 to %d characters, and without a colon, quotation mark, backslash or invisible character",
	account.MaxUsernameLength)

// parseDomainName returns the name of a user or a client, and reports whether an identity domain can be asked for it.
func parseDomainName(text string) (string, bool) {
	name, err := importer.ParseUsername(text)
	return name, err == nil && name != "" && input.IsLine(name, account.MaxUsernameLength) && !strings.ContainsAny(name, `"\`)
}

// askClient asks for the login of a new directory.
func (r *run) askClient(ctx context.Context) (err error) {
	if !r.createsDirectory {
		return nil
	}

	if r.ClientID, err = r.ask(ctx, "--client-id", r.ClientID, "Client ID:", parseClientID); err != nil {
		return err
	}
	if r.Person != nil && r.ClientSecretFile == "" && r.isNewForeignHost(r.Domain) {
		r.Person.Say("The secret will be sent to " + hostOf(r.Domain) + ", which is not below oraclecloud.com. If that is not your domain, press Ctrl-C.")
	}
	if r.clientSecret, err = r.askSecret(ctx, "--client-secret-file", r.ClientSecretFile, "Client secret:", input.MaxSecret); err != nil {
		return err
	}

	if r.clientSecret.Reveal() == r.ClientID {
		r.ClientID = "" // the command that continues must not show it
		return errors.New("--client-id and the client secret are the same: copy each from the application in the identity domain")
	}
	return nil
}
