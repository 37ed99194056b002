package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"

	"github.com/natefinch/atomic"
	"github.com/spf13/pflag"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/mailbox"
)

// The default ports are fixed, so that the other commands find the simulator without a flag.
const (
	defaultListen  = "127.0.0.1:8443"
	defaultControl = "127.0.0.1:8444"
)

func serveCommand() command {
	return command{
		name:    "serve",
		summary: "serve a pod until it is interrupted",
		details: "The pod and the identity domain use HTTPS with a certificate for localhost, 127.0.0.1 and ::1. A new\n" +
			"certificate authority (CA) issues it at each start. The control port uses plain HTTP\n" +
			"without authentication, on the loopback interface only. With port 0 the simulator uses a free port.",
		example: "serve --ca-file ca.pem --user INT_GL --password-file password.txt",
		define: func(flags *pflag.FlagSet) action {
			var o serveOptions
			flags.StringVar(&o.listen, "listen", defaultListen, "`ADDRESS` of the pod")
			flags.StringVar(&o.domain, "domain", "", "`ADDRESS` of an identity domain, such as 127.0.0.1:8445 (default: no identity domain)")
			flags.StringVar(&o.control, "control", defaultControl, "`ADDRESS` of the control port")
			flags.StringVar(&o.caFile, "ca-file", "", "`PATH` to write the CA certificate to, as PEM")
			flags.StringVar(&o.user, "user", "", "`NAME` of a first user, with access to all modules")
			flags.StringVar(&o.passwordFile, "password-file", "", "`PATH` of that user's password, - for standard input")
			flags.BoolVar(&o.identityAdmin, "identity-admin", false, "grant that user access to SCIM and userAccounts")
			flags.StringVar(&o.client, "client", "", "`ID` of a first client of the domain, with all rights")
			flags.StringVar(&o.secretFile, "client-secret-file", "", "`PATH` of that client's secret, - for standard input")
			flags.StringVar(&o.application, "application", "", "`ID` of a first application of the domain, which can request tokens for users")
			flags.StringVar(&o.applicationSecretFile, "application-secret-file", "", "`PATH` of its optional secret, - for standard input")
			flags.StringVar(&o.smtp, "smtp", "", "`ADDRESS` of a mail server that prints all mail and forwards none, such as 127.0.0.1:2525")
			flags.StringVar(&o.readyFile, "ready-file", "", "`PATH` of a file that exists while the pod is served, with its URLs")
			return func(ctx context.Context, s streams, _ *client, _ []string) error { return o.serve(ctx, s) }
		},
	}
}

type serveOptions struct {
	listen, domain, control, caFile, user, passwordFile, client, secretFile, readyFile string

	application, applicationSecretFile, smtp string

	identityAdmin bool
}

// serve runs the simulator, and the mail server if there is one, until ctx ends.
func (o serveOptions) serve(ctx context.Context, s streams) (err error) {
	users, err := o.users(s.in)
	if err != nil {
		return err
	}

	clients, err := o.clients(s.in)
	if err != nil {
		return err
	}

	applications, err := o.applications(s.in)
	if err != nil {
		return err
	}
	if err := o.removeReady(); err != nil { // a killed process may have left a stale file
		return err
	}

	sim, err := oraclesim.Start(oraclesim.Config{
		Listen:       o.listen,
		Control:      o.control,
		Users:        users,
		Domain:       o.domain != "",
		DomainListen: o.domain,
		Clients:      clients,
		Applications: applications,
	})
	if err != nil {
		return err
	}
	defer sim.Close()

	var inbox net.Listener
	if o.smtp != "" {
		if inbox, err = (&net.ListenConfig{}).Listen(ctx, "tcp", o.smtp); err != nil {
			return fmt.Errorf("start the mail server: %w", err)
		}
		defer func() { _ = inbox.Close() }() // the mail server may have closed it
	}

	if err := o.writeFiles(sim); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, o.removeReady()) }()

	o.printSummary(s.out, sim)
	if inbox != nil {
		fmt.Fprintf(s.out, "smtp     %s\n", inbox.Addr())
	}
	fmt.Fprintln(s.out, "serving until interrupted")

	// The mail server starts only after the summary, so that no mail is printed inside it.
	if inbox != nil {
		printMail := func(m mailbox.Message) { fmt.Fprintf(s.out, "\n%s\n%s", strings.Repeat("=", 72), m.Text()) }
		server := mailbox.Serve(inbox, mailbox.Options{Receive: printMail})
		defer server.Close()
	}

	<-ctx.Done()
	return nil
}

func (o serveOptions) users(stdin io.Reader) ([]oraclesim.User, error) {
	if (o.user == "") != (o.passwordFile == "") {
		return nil, usagef("--user and --password-file go together")
	}

	if o.user == "" {
		if o.identityAdmin {
			return nil, usagef("--identity-admin needs --user")
		}
		return nil, nil
	}

	password, err := readPassword(o.passwordFile, stdin)
	if err != nil {
		return nil, err
	}
	return []oraclesim.User{{Name: o.user, Password: password, IdentityAdmin: o.identityAdmin}}, nil
}

func (o serveOptions) clients(stdin io.Reader) ([]oraclesim.Client, error) {
	switch {
	case (o.client == "") != (o.secretFile == ""):
		return nil, usagef("--client and --client-secret-file go together")
	case o.client == "":
		return nil, nil
	case o.domain == "":
		return nil, usagef("--client needs --domain")
	case o.secretFile == "-" && o.passwordFile == "-":
		return nil, usagef("standard input can hold only one secret: read the password or the client's secret from a file")
	}

	secret, err := readSecret("client secret", o.secretFile, stdin)
	if err != nil {
		return nil, err
	}
	return []oraclesim.Client{{ID: o.client, Secret: secret}}, nil
}

func (o serveOptions) applications(stdin io.Reader) ([]oraclesim.Application, error) {
	switch {
	case o.application == "" && o.applicationSecretFile != "":
		return nil, usagef("--application-secret-file needs --application")
	case o.application == "":
		return nil, nil
	case o.domain == "":
		return nil, usagef("--application needs --domain")
	case o.applicationSecretFile == "":
		return []oraclesim.Application{{ID: o.application}}, nil
	case o.applicationSecretFile == "-" && (o.passwordFile == "-" || o.secretFile == "-"):
		return nil, usagef("standard input can hold only one secret: read the application's secret from a file")
	}

	secret, err := readSecret("application secret", o.applicationSecretFile, stdin)
	if err != nil {
		return nil, err
	}
	return []oraclesim.Application{{ID: o.application, Secret: secret}}, nil
}

// writeFiles writes --ca-file and then --ready-file, so that a script that waits for the ready file can rely on the CA file.
func (o serveOptions) writeFiles(sim *oraclesim.Server) error {
	if o.caFile != "" {
		if err := replaceFile(o.caFile, string(sim.CACertPEM())); err != nil {
			return fmt.Errorf("write the authority's certificate: %w", err)
		}
	}

	if o.readyFile != "" {
		addresses := fmt.Sprintf("url=%s\ncontrol=%s\n", sim.URL(), sim.ControlURL())
		if sim.DomainURL() != "" {
			addresses += fmt.Sprintf("domain=%s\n", sim.DomainURL())
		}
		if err := replaceFile(o.readyFile, addresses); err != nil {
			return fmt.Errorf("write the ready file: %w", err)
		}
	}

	return nil
}

func (o serveOptions) removeReady() error {
	if o.readyFile == "" {
		return nil
	}
	if err := os.Remove(o.readyFile); err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("remove the ready file: %w", err)
	}
	return nil
}

func (o serveOptions) printSummary(w io.Writer, sim *oraclesim.Server) {
	fmt.Fprintf(w, "pod      %s/fscmRestApi/resources/latest/\n", sim.URL())
	if sim.DomainURL() != "" {
		fmt.Fprintf(w, "domain   %s\n", sim.DomainURL())
	}

	fmt.Fprintf(w, "control  %s\n", sim.ControlURL())
	if o.caFile != "" {
		fmt.Fprintf(w, "ca       %s\n", o.caFile)
	}
	if o.user != "" {
		fmt.Fprintf(w, "user     %s\n", o.user)
	}
	if o.client != "" {
		fmt.Fprintf(w, "client   %s\n", o.client)
	}
	if o.application != "" {
		fmt.Fprintf(w, "app      %s\nscope    %s\n", o.application, sim.Pod().Domain.FusionScope())
	}
}

// replaceFile writes a file atomically, and lets every user read it.
func replaceFile(path, content string) error {
	if err := atomic.WriteFile(path, strings.NewReader(content)); err != nil {
		return err
	}
	return os.Chmod(path, 0o644) //nolint:gosec // G302: neither the certificate nor the addresses are secret
}
