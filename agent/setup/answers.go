package setup

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"vault-plugin-secrets-oracle-financials/agent/importer"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// Answers holds the values of the flags. An empty one is asked for if it is needed, or gets its default.
type Answers struct {
	Pod             string
	User            string
	PasswordFile    string
	PasswordSetTime string
	Name            string // of the integration
	Modules         []string
	CACertFile      string
	RetryRefused    bool
	WatchOnly       bool

	Domain           string // the URL of the pod's identity domain
	ClientID         string
	ClientSecretFile string
	DomainUsers      []string // names and patterns, with commas between them

	SMTPServer       string
	SMTPTLS          string
	SMTPUser         string
	SMTPPasswordFile string
	From             string
	To               []string
}

// storesUser reports whether the run is about a user. Only --domain makes sense without one.
func (a Answers) storesUser() bool {
	return a.Domain == "" || a.User != "" || a.WatchOnly || a.PasswordFile != "" || a.PasswordSetTime != "" || a.Name != "" || len(a.Modules) > 0
}

func (a Answers) namesMail() bool { return a.SMTPServer != "" || a.From != "" || len(a.To) > 0 }

// ask returns the value of a flag as parse returns it. If the flag is empty, ask repeats the question until the answer is valid. The errors
// of parse follow the flag's name, and do not quote the text, which may be a misplaced password.
func (r *run) ask(ctx context.Context, flag, given, question string, parse func(string) (string, error)) (string, error) {
	if given != "" || r.Person == nil {
		value, err := parse(strings.TrimSpace(given))
		switch {
		case err != nil && given == "":
			return "", missing(flag)
		case err != nil:
			return "", fmt.Errorf("%s %w", flag, err)
		}
		return value, nil
	}

	r.announceLocation()
	for {
		answer, err := r.Person.Ask(ctx, question)
		if err != nil {
			return "", err
		}

		value, err := parse(strings.TrimSpace(answer))
		if err == nil {
			return value, nil
		}
		r.Person.Say("The answer " + err.Error() + ".")
	}
}

// askSecret is like ask for a password or client secret, whose flag names a file. It has at most limit bytes.
func (r *run) askSecret(ctx context.Context, flag, file, question string, limit int) (secret.Value, error) {
	switch {
	case file != "":
		text, err := readFile(flag, file)
		if err != nil {
			return secret.Value{}, err
		}

		password := secret.New(secret.TrimLineBreaks(text))
		if err := checkPassword(password, limit); err != nil {
			return secret.Value{}, fmt.Errorf("the secret in %s %w", flag, err)
		}
		return password, nil
	case r.Person == nil:
		return secret.Value{}, missing(flag)
	case r.DryRun:
		return secret.Value{}, nil
	}

	r.announceLocation()
	for {
		password, err := r.Person.AskSecret(ctx, question)
		if err != nil {
			return secret.Value{}, err
		}

		if err = checkPassword(password, limit); err == nil {
			return password, nil
		}
		r.Person.Say("The answer " + err.Error() + ".")
	}
}

// announceLocation says what the next questions are about. It does so before the first question, and again once the pod is known.
func (r *run) announceLocation() {
	if location := r.location(); location != r.announced {
		r.Person.Say("These questions are about " + location.String() + ".")
		r.announced = location
	}
}

// checkPassword refuses what would only spend a login.
func checkPassword(password secret.Value, limit int) error {
	switch {
	case password.IsZero():
		return errors.New("is empty")
	case len(password.Reveal()) > limit:
		return fmt.Errorf("has more than %d bytes: give only the password or secret", limit)
	}

	_, err := importer.CheckPassword(password.Reveal())
	return err
}

func missing(flag string) error {
	return fmt.Errorf("%s is missing: add it, or run setup on a terminal, where it asks", flag)
}

// readFile returns the text of the file that a flag names. Its error does not quote the name, which may be the secret itself.
func readFile(flag, name string) (string, error) {
	file, err := os.Open(name) //nolint:gosec // the person names the file
	if err != nil {
		return "", fmt.Errorf("the file in %s cannot be opened (%w): name a file that you may read", flag, errors.Unwrap(err))
	}
	defer file.Close() //nolint:errcheck // it was only read

	text, err := importer.ReadText(file)
	if err != nil {
		return "", fmt.Errorf("the file in %s cannot be read (%w): name a text file in UTF-8", flag, err)
	}
	return text, nil
}
