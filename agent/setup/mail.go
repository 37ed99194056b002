package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// askMail completes and checks the answers about the mail server, if the run writes a configuration.
func (r *run) askMail(ctx context.Context) (err error) {
	if r.kept != nil || !r.preparesAgent {
		return nil
	}

	asksForLogin := r.SMTPServer == "" // whoever names the server by a flag names its login that way too
	to := strings.Join(r.To, ",")
	for _, q := range []struct {
		flag, key, question string
		answer              *string
	}{
		{"--smtp", "smtp_server", "Mail server, such as relay.example.com:25:", &r.SMTPServer},
		{"--from", "from", "Sender of the mails:", &r.From},
		{"--to", "to", "Recipients, with commas between them:", &to},
	} {
		*q.answer, err = r.ask(ctx, q.flag, *q.answer, q.question, func(text string) (string, error) {
			*q.answer = text
			r.To = splitAddresses(to)
			return text, receiverProblem(r.receiver(), q.key)
		})
		r.To = splitAddresses(to) // forget an invalid answer
		if err != nil {
			return err
		}
	}

	if asksForLogin {
		r.SMTPUser, err = r.ask(ctx, "--smtp-user", r.SMTPUser, "User for the mail server (Enter if it needs none):", func(text string) (string, error) {
			return text, nil
		})
		if err != nil {
			return err
		}
	}
	return r.askMailPassword(ctx)
}

// askMailPassword checks how the agent is to log in to the mail server, and asks for the password unless an earlier run has saved it.
func (r *run) askMailPassword(ctx context.Context) (err error) {
	receiver := r.receiver()
	switch {
	case r.SMTPUser == "" && r.SMTPPasswordFile != "":
		return errors.New("--smtp-password-file needs --smtp-user")
	case r.SMTPUser != "" && receiver.TLS == config.TLSNone:
		return errors.New("the agent never sends a password without TLS: omit --smtp-tls none, or --smtp-user")
	}

	for flag, key := range map[string]string{"--smtp-tls": "tls", "--smtp-user": "username"} {
		if err := receiverProblem(receiver, key); err != nil {
			return fmt.Errorf("%s %w", flag, err)
		}
	}

	if r.SMTPUser != "" && !exists(receiver.PasswordFile) {
		r.smtpPassword, err = r.askSecret(ctx, "--smtp-password-file", r.SMTPPasswordFile, "Password of "+r.SMTPUser+":", config.MaxSecretFile)
	}
	return err
}

// splitAddresses splits a list at its commas, and at the semicolons that Outlook writes.
func splitAddresses(list string) (addresses []string) {
	for address := range strings.SplitSeq(strings.ReplaceAll(list, ";", ","), ",") {
		if address = strings.TrimSpace(address); address != "" {
			addresses = append(addresses, address)
		}
	}
	return addresses
}

// receiver returns the receiver that the answers describe.
func (r *run) receiver() config.Receiver {
	tls := config.TLSStart
	if strings.HasSuffix(r.SMTPServer, ":465") { // the port that is registered for it
		tls = config.TLSImplicit
	}

	receiver := config.Receiver{
		Name:       "oracle-admins",
		Type:       config.ReceiverEmail,
		SMTPServer: r.SMTPServer,
		TLS:        cmp.Or(config.TLSMode(strings.ToLower(r.SMTPTLS)), tls),
		From:       r.From,
		To:         r.To,
		Username:   r.SMTPUser,
	}
	if r.SMTPUser != "" {
		receiver.PasswordFile = r.file(smtpPasswordFile)
	}
	return receiver
}

// receiverProblem returns what validate would say about one key of a receiver, or nil.
func receiverProblem(receiver config.Receiver, key string) error {
	invalid, _ := errors.AsType[*config.InvalidError](config.Config{Receivers: []config.Receiver{receiver}}.ValidateValues())
	for _, fault := range invalid.Faults { // the rest of the configuration is missing, so there are always some
		if strings.HasPrefix(fault.Key, "receivers[0]."+key) {
			return errors.New(fault.Text)
		}
	}
	return nil
}

// testMail sends the test mail, unless the configuration exists. A password that this run has saved is deleted again if the mail fails,
// so that the next run asks for it.
func (r *run) testMail(ctx context.Context) error {
	if r.kept != nil {
		r.sayf("not sent: %s keeps its receivers", r.ConfigFile)
		if r.namesMail() {
			r.sayf("and the flags for mail are not used")
		}
		if len(r.kept.Receivers) == 0 {
			return fmt.Errorf("%s has no receiver, so nobody would be notified of a lock: add one as docs/receivers.md says", r.ConfigFile)
		}
		r.notef("To test them, run `%s notify test --config %s`.", shell.Quote(r.Program), shell.Quote(r.ConfigFile))
		return nil
	}

	return r.change("send a test mail", "delivered to "+strings.Join(r.To, ", "), func() error {
		if !r.smtpPassword.IsZero() {
			if err := r.save(smtpPasswordFile, r.smtpPassword); err != nil {
				return err
			}
		}

		err := r.SendTestMail(ctx, r.receiver())
		if err == nil {
			return nil
		}

		err = fmt.Errorf("%s: %w\n%s", r.SMTPServer, err, mailFlags)
		if !r.smtpPassword.IsZero() {
			return errors.Join(err, os.Remove(r.file(smtpPasswordFile)))
		}
		return err
	})
}

// mailFlags follows the error of a test mail, which names the keys of a file that does not exist yet.
const mailFlags = "in setup, smtp_server is --smtp, tls is --smtp-tls, username is --smtp-user, password_file is --smtp-password-file, " +
	"and from and to are --from and --to"
