package main

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/spf13/pflag"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func applicationCommands() []command {
	return []command{
		{
			name:    "application add",
			args:    "ID",
			summary: "create an application that can request tokens for the pod",
			details: "With a secret, it gets tokens by client credentials. They act as the user whose name is ID: see \"user add\".\n" +
				"To sign assertions, it needs a certificate in two places: see \"application assign\" and \"certificate import\".",
			example: "application add signer-app",
			define:  defineApplication,
		},
		{
			name:    "application active",
			args:    "ID on|off",
			summary: "activate or deactivate an application; its tokens stay valid",
			example: "application active signer-app off",
			run:     setApplicationFlag("/active"),
		},
		{
			name:    "application scope",
			args:    "ID on|off",
			summary: "give the pod's scope to an application, or remove it; its tokens stay valid",
			example: "application scope 4f5a6b off",
			run:     setApplicationFlag("/scope"),
		},
		{
			name:    "application secret",
			args:    "ID",
			summary: "replace an application's secret, as regenerating it does; its tokens stay valid",
			details: "The new secret is the first line of the file or of standard input.",
			example: "application secret 4f5a6b --secret-file new.txt",
			define:  defineApplicationSecret,
		},
		{
			name:    "application list",
			summary: "list the applications and their certificates",
			example: "application list",
			run: func(ctx context.Context, s streams, c *client, _ []string) error {
				return c.applications(ctx, s, http.MethodGet, "", nil)
			},
		},
		{
			name:    "application remove",
			args:    "ID",
			summary: "delete an application; its tokens stay valid",
			example: "application remove signer-app",
			run: func(ctx context.Context, s streams, c *client, args []string) error {
				return c.applications(ctx, s, http.MethodDelete, applicationPath(args[0], ""), nil)
			},
		},
		{
			name:    "application assign",
			args:    "ID ALIAS",
			summary: "assign a certificate to an application",
			details: "It is read from the file or from standard input, as PEM or DER.",
			example: "application assign signer-app signer-1 --certificate-file signer.pem",
			define: importCertificate(func(args []string) (path, alias string) {
				return applicationPath(args[0], "/certificates"), args[1]
			}),
		},
		{
			name:    "application unassign",
			args:    "ID ALIAS",
			summary: "remove a certificate from an application",
			example: "application unassign signer-app signer-1",
			run: func(ctx context.Context, s streams, c *client, args []string) error {
				path := applicationPath(args[0], "/certificates/"+url.PathEscape(args[1]))
				return c.certificates(ctx, s, http.MethodDelete, path, nil)
			},
		},
	}
}

func certificateCommands() []command {
	return []command{
		{
			name:    "certificate import",
			args:    "ALIAS",
			summary: "add a certificate to the domain's trusted partner certificates",
			details: "It is read from the file or from standard input, as PEM or DER.",
			example: "certificate import signer-1 --certificate-file signer.pem",
			define:  importCertificate(func(args []string) (path, alias string) { return "/certificates", args[0] }),
		},
		{
			name:    "certificate list",
			summary: "list the certificates of applications and of trusted partners",
			example: "certificate list",
			run: func(ctx context.Context, s streams, c *client, _ []string) error {
				return c.certificates(ctx, s, http.MethodGet, "/certificates", nil)
			},
		},
		{
			name:    "certificate remove",
			args:    "ALIAS",
			summary: "remove one of the domain's trusted partner certificates",
			example: "certificate remove signer-1",
			run: func(ctx context.Context, s streams, c *client, args []string) error {
				return c.certificates(ctx, s, http.MethodDelete, "/certificates/"+url.PathEscape(args[0]), nil)
			},
		},
	}
}

func applicationPath(id, rest string) string { return "/applications/" + url.PathEscape(id) + rest }

func defineApplication(flags *pflag.FlagSet) action {
	file := flags.String("secret-file", "", "`PATH` of a secret, - for standard input")
	inactive := flags.Bool("inactive", false, "create the application deactivated")
	return func(ctx context.Context, s streams, c *client, args []string) error {
		body := map[string]any{"id": args[0], "inactive": *inactive}
		if *file != "" {
			secret, err := readSecret("application secret", *file, s.in)
			if err != nil {
				return err
			}
			body["secret"] = secret
		}
		return c.applications(ctx, s, http.MethodPost, "/applications", body)
	}
}

func defineApplicationSecret(flags *pflag.FlagSet) action {
	file := flags.String("secret-file", "-", "`PATH` of the secret, - for standard input")
	return func(ctx context.Context, s streams, c *client, args []string) error {
		secret, err := readSecret("application secret", *file, s.in)
		if err != nil {
			return err
		}
		return c.applications(ctx, s, http.MethodPost, applicationPath(args[0], "/secret"), map[string]string{"secret": secret})
	}
}

// setApplicationFlag returns an action that sends its argument, on or off, to the given path below an application.
func setApplicationFlag(path string) action {
	return func(ctx context.Context, s streams, c *client, args []string) error {
		on, err := parseOn(args[1])
		if err != nil {
			return err
		}
		return c.applications(ctx, s, http.MethodPost, applicationPath(args[0], path), map[string]bool{"on": on})
	}
}

// importCertificate defines a command that uploads a certificate. The target function derives the path and alias from the arguments.
func importCertificate(target func(args []string) (path, alias string)) func(*pflag.FlagSet) action {
	return func(flags *pflag.FlagSet) action {
		file := flags.String("certificate-file", "-", "`PATH` of the certificate, - for standard input")
		return func(ctx context.Context, s streams, c *client, args []string) error {
			certificate, err := readCertificate(*file, s.in)
			if err != nil {
				return err
			}
			path, alias := target(args)
			body := map[string]string{"alias": alias, "certificate": certificate}
			return c.certificates(ctx, s, http.MethodPost, path, body)
		}
	}
}

// applications sends a request and prints the applications in the response, one per line.
func (c *client) applications(ctx context.Context, s streams, method, path string, body any) error {
	var answer struct {
		Applications []oraclesim.ApplicationState `json:"applications"`
	}
	if path == "" {
		path = "/applications"
	}

	if err := c.call(ctx, method, path, body, &answer); err != nil {
		return err
	}
	if len(answer.Applications) == 0 {
		fmt.Fprintln(s.out, "the domain has no application")
	}

	table := newTable(s)
	for _, a := range answer.Applications {
		active := "inactive"
		secret := "no secret"
		if a.Active {
			active = "active"
		}
		if a.HasSecret {
			secret = "secret"
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%s", a.ID, active, secret, joinOr(a.Certificates, "no certificate"))
		if a.ScopeRemoved {
			fmt.Fprint(table, "\tno scope")
		}
		fmt.Fprintln(table)
	}

	return table.Flush()
}

// certificates sends a request and prints the certificates in the response, one per line.
func (c *client) certificates(ctx context.Context, s streams, method, path string, body any) error {
	var answer struct {
		Certificates []oraclesim.CertificateState `json:"certificates"`
	}
	if err := c.call(ctx, method, path, body, &answer); err != nil {
		return err
	}

	if len(answer.Certificates) == 0 {
		fmt.Fprintln(s.out, "the domain has no certificate")
	}

	table := newTable(s)
	for _, known := range answer.Certificates {
		trusted := "not trusted"
		if known.Partner {
			trusted = "trusted"
		}
		fmt.Fprintf(table, "%s\tends %s\t%s\t%s\t%s\n",
			known.Alias, formatTime(known.NotAfter), trusted, joinOr(known.Applications, "no application"), known.SHA256)
	}

	return table.Flush()
}

func joinOr(names []string, fallback string) string {
	if len(names) == 0 {
		return fallback
	}
	return strings.Join(names, ",")
}
