package main

import (
	"context"
	"net/http"
	"net/url"
	"strings"

	"github.com/spf13/pflag"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/oraclesim/users"
)

func userCommands() []command {
	commands := []command{addUserCommand(), passwordCommand()}
	for _, verb := range []struct{ name, summary string }{
		{"lock", "lock a user, as an administrator does"},
		{"unlock", "unlock a user, as an administrator does; the API continues to reject logins for the lag"},
		{"disable", "suspend a user"},
		{"enable", "end the suspension of a user"},
		{"expire", "make a user's password expire now"},
	} {
		commands = append(commands, command{
			name:    "user " + verb.name,
			args:    "NAME",
			summary: verb.summary,
			example: "user " + verb.name + " INT_GL",
			run: func(ctx context.Context, s streams, c *client, args []string) error {
				return c.user(ctx, s, http.MethodPost, userPath(args[0], "/"+verb.name), nil)
			},
		})
	}

	return append(commands,
		command{
			name:    "user privilege",
			args:    "NAME MODULE ACCESS",
			summary: "set the access of a user to a module",
			details: "Modules: " + users.FinancialCodes() + ", PO (suppliers).\n" +
				"Accesses: granted (200 with rows), denied (403), no_data (200 without rows).",
			example: "user privilege INT_GL AP denied",
			run: func(ctx context.Context, s streams, c *client, args []string) error {
				body := map[string]string{"module": args[1], "access": args[2]}
				return c.user(ctx, s, http.MethodPost, userPath(args[0], "/privilege"), body)
			},
		},
		command{
			name:    "user show",
			args:    "NAME",
			summary: "show a user's state",
			example: "user show INT_GL",
			run: func(ctx context.Context, s streams, c *client, args []string) error {
				return c.user(ctx, s, http.MethodGet, userPath(args[0], ""), nil)
			},
		},
	)
}

func addUserCommand() command {
	return command{
		name:    "user add",
		args:    "NAME",
		summary: "create a user",
		details: "The password is the first line of the file or of standard input.",
		example: "user add INT_GL --access GL=granted,AP=no_data --password-age 80d < password.txt",
		define: func(flags *pflag.FlagSet) action {
			passwordFile := flags.String("password-file", "-", "`PATH` of the password, - for standard input")
			age := flags.String("password-age", "0", "`DURATION` since the password was set")
			maxAge := flags.String("password-max-age", "90d", "`DURATION` after which a password expires, or never")
			disabled := flags.Bool("disabled", false, "create the user suspended")
			identityAdmin := flags.Bool("identity-admin", false, "grant the user access to SCIM and userAccounts")
			mustChange := flags.Bool("must-change", false, "require the user to change the password")
			federated := flags.Bool("federated", false, "do not let the user log in with a password, as with single sign-on")
			roles := flags.String("roles", "", "`LIST` of role codes (default: Financial Integration Specialist)")
			access := flags.String("access", "", "`LIST` of MODULE=ACCESS; other modules are denied (default: the financial modules are granted)")

			return func(ctx context.Context, s streams, c *client, args []string) error {
				password, err := readPassword(*passwordFile, s.in)
				if err != nil {
					return err
				}

				body := map[string]any{
					"name":             args[0],
					"password":         password,
					"disabled":         *disabled,
					"password_age":     *age,
					"password_max_age": *maxAge,
					"identity_admin":   *identityAdmin,
					"must_change":      *mustChange,
					"federated":        *federated,
				}
				if *roles != "" {
					body["roles"] = parseRoles(*roles)
				}

				if *access != "" {
					if body["access"], err = parseAccess(*access); err != nil {
						return err
					}
				}
				return c.user(ctx, s, http.MethodPost, "/users", body)
			}
		},
	}
}

func passwordCommand() command {
	return command{
		name:    "user password",
		args:    "NAME",
		summary: "set a user's password, as an administrator does",
		details: "The age of the password starts again. A lock and the count of failed logins stay.",
		example: "user password INT_GL --password-file new.txt",
		define: func(flags *pflag.FlagSet) action {
			passwordFile := flags.String("password-file", "-", "`PATH` of the password, - for standard input")
			return func(ctx context.Context, s streams, c *client, args []string) error {
				password, err := readPassword(*passwordFile, s.in)
				if err != nil {
					return err
				}
				body := map[string]string{"password": password}
				return c.user(ctx, s, http.MethodPost, userPath(args[0], "/password"), body)
			}
		},
	}
}

func userPath(name, rest string) string { return "/users/" + url.PathEscape(name) + rest }

func parseAccess(list string) (map[string]string, error) {
	access := make(map[string]string)
	for pair := range strings.SplitSeq(list, ",") {
		module, level, ok := strings.Cut(pair, "=")
		if !ok {
			return nil, usagef("--access %q is not a list of MODULE=ACCESS", list)
		}
		access[strings.TrimSpace(module)] = strings.TrimSpace(level)
	}
	return access, nil
}

// user sends a request and prints the user's state from the response.
func (c *client) user(ctx context.Context, s streams, method, path string, body any) error {
	var state oraclesim.State
	if err := c.call(ctx, method, path, body, &state); err != nil {
		return err
	}
	return printState(s.out, state)
}
