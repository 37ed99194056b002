package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/spf13/pflag"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func domainCommands() []command {
	return []command{
		{
			name:    "client add",
			args:    "ID",
			summary: "create a client of the identity domain",
			details: "The secret is the first line of the file or of standard input. Rights: read_users, change_passwords,\n" +
				"change_state, manage_certificates. App roles: user_administrator, security_administrator,\n" +
				"identity_domain_administrator, or none.",
			example: "client add vault-app --rights read_users,change_passwords --secret-file secret.txt",
			define:  defineClient,
		},
		{
			name:    "client secret",
			args:    "ID",
			summary: "replace a client's secret; its tokens stay valid",
			example: "client secret vault-app --secret-file new.txt",
			define:  defineSecret,
		},
		{
			name:    "client list",
			summary: "list the clients, their rights, and the number of their valid tokens",
			example: "client list",
			run: func(ctx context.Context, s streams, c *client, _ []string) error {
				return c.clients(ctx, s, http.MethodGet, "", nil)
			},
		},
		{
			name:    "client remove",
			args:    "ID",
			summary: "delete a client with its tokens",
			example: "client remove vault-app",
			run: func(ctx context.Context, s streams, c *client, args []string) error {
				return c.clients(ctx, s, http.MethodDelete, "/"+url.PathEscape(args[0]), nil)
			},
		},
		{
			name:    "domain show",
			summary: "show the identity domain's address and the pod's scope",
			details: "The two lines set the variables DOMAIN and SCOPE if a shell evaluates them.",
			example: "domain show",
			run:     showDomain,
		},
		{
			name:    "domain down",
			summary: "make the identity domain refuse connections",
			example: "domain down",
			run:     setDown("/domain/down"),
		},
		{
			name:    "domain up",
			summary: "make the identity domain serve again, on the same port",
			example: "domain up",
			run:     setDown("/domain/up"),
		},
	}
}

func showDomain(ctx context.Context, s streams, c *client, _ []string) error {
	var answer struct {
		URL   string `json:"domain_url"`
		Scope string `json:"fusion_scope"`
	}
	if err := c.call(ctx, http.MethodGet, "/pod", nil, &answer); err != nil {
		return err
	}
	if answer.URL == "" {
		return errors.New("the pod has no identity domain")
	}

	fmt.Fprintf(s.out, "DOMAIN=%s\nSCOPE=%s\n", answer.URL, answer.Scope)
	return nil
}

func defineClient(flags *pflag.FlagSet) action {
	file := flags.String("secret-file", "-", "`PATH` of the secret, - for standard input")
	rights := flags.String("rights", "", "`LIST` of rights (default: all)")
	roles := flags.String("roles", "", "`LIST` of app roles, in place of --rights")

	return func(ctx context.Context, s streams, c *client, args []string) error {
		secret, err := readSecret("client secret", *file, s.in)
		if err != nil {
			return err
		}

		body := map[string]any{"id": args[0], "secret": secret}
		if *rights != "" {
			body["rights"] = strings.Split(strings.ReplaceAll(*rights, " ", ""), ",")
		}

		if *roles == "none" {
			body["roles"] = []string{}
		} else if *roles != "" {
			body["roles"] = strings.Split(strings.ReplaceAll(*roles, " ", ""), ",")
		}
		return c.clients(ctx, s, http.MethodPost, "", body)
	}
}

func defineSecret(flags *pflag.FlagSet) action {
	file := flags.String("secret-file", "-", "`PATH` of the secret, - for standard input")
	return func(ctx context.Context, s streams, c *client, args []string) error {
		secret, err := readSecret("client secret", *file, s.in)
		if err != nil {
			return err
		}
		body := map[string]string{"secret": secret}
		return c.clients(ctx, s, http.MethodPost, "/"+url.PathEscape(args[0])+"/secret", body)
	}
}

// clients sends a request and prints the clients in the response, one per line.
func (c *client) clients(ctx context.Context, s streams, method, path string, body any) error {
	var answer struct {
		Clients []oraclesim.ClientState `json:"clients"`
	}
	if err := c.call(ctx, method, "/clients"+path, body, &answer); err != nil {
		return err
	}

	if len(answer.Clients) == 0 {
		fmt.Fprintln(s.out, "the domain has no client")
	}

	table := newTable(s)
	for _, client := range answer.Clients {
		rights := make([]string, 0, len(client.Rights))
		for _, right := range client.Rights {
			rights = append(rights, string(right))
		}
		fmt.Fprintf(table, "%s\t%s\t%d valid tokens\n", client.ID, strings.Join(rights, ","), client.Tokens)
	}
	return table.Flush()
}
