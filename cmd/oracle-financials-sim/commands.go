package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/users"
)

// commands returns all commands in the order of the help text.
func commands() []command {
	return slices.Concat([]command{serveCommand()}, userCommands(), administratorCommands(), domainCommands(), applicationCommands(), certificateCommands(),
		tokenCommands(), logCommands(), faultCommands(), podCommands(), switchCommands())
}

func podCommands() []command {
	return []command{
		{
			name:    "clock advance",
			args:    "DURATION",
			summary: "move the pod's clock forward",
			details: "Locks end and passwords expire according to this clock. Put two dashes before a negative duration.",
			example: "clock advance 80d",
			run: func(ctx context.Context, s streams, c *client, args []string) error {
				return c.clock(ctx, s, http.MethodPost, map[string]string{"advance": args[0]})
			},
		},
		{
			name:    "clock show",
			summary: "show the pod's clock",
			example: "clock show",
			run: func(ctx context.Context, s streams, c *client, _ []string) error {
				return c.clock(ctx, s, http.MethodGet, nil)
			},
		},
		{
			name:    "report run",
			summary: "run the Password Expiry Report, which replaces expired passwords",
			example: "report run",
			run:     runReport,
		},
		{
			name:    "module remove",
			args:    "MODULE",
			summary: "return 404 for all resources of a module",
			details: "Modules: " + users.FinancialCodes() + "; PO (suppliers) and COMMON.",
			example: "module remove FA",
			run: func(ctx context.Context, s streams, c *client, args []string) error {
				return c.remove(ctx, s, "/modules/", args[0])
			},
		},
		{
			name:    "resource remove",
			args:    "NAME",
			summary: "return 404 for one resource",
			example: "resource remove ledgersLOV",
			run: func(ctx context.Context, s streams, c *client, args []string) error {
				return c.remove(ctx, s, "/resources/", args[0])
			},
		},
		{
			name:    "resource add",
			args:    "NAME MODULE",
			summary: "serve an additional resource",
			example: "resource add chartOfAccounts GL",
			run: func(ctx context.Context, s streams, c *client, args []string) error {
				body := map[string]string{"name": args[0], "module": args[1]}
				if err := c.call(ctx, http.MethodPost, "/resources", body, nil); err != nil {
					return err
				}
				fmt.Fprintf(s.out, "%s is served\n", args[0])
				return nil
			},
		},
		{name: "down", summary: "make the pod refuse connections", example: "down", run: setDown("/down")},
		{name: "up", summary: "make the pod serve again, on the same port", example: "up", run: setDown("/up")},
	}
}

func switchCommands() []command {
	return []command{
		{
			name:    "switch show",
			summary: "show the switches for Oracle behaviour that is not documented",
			example: "switch show",
			run: func(ctx context.Context, s streams, c *client, _ []string) error {
				return c.switches(ctx, s, http.MethodGet, nil)
			},
		},
		{
			name:    "switch set",
			args:    "KEY=VALUE...",
			summary: "change switches; the others keep their values",
			details: "\"switch show\" prints the keys. 0, false or an empty text restores the default. Some keys accept only these\n" +
				"values:\n" +
				"  forbidden_body     adf_json, empty, plain, html\n" +
				"  password_policy    simple, complex, very_complex, custom\n" +
				"  maintenance        off, unavailable (503), page (200), redirect (302)\n" +
				"  location_access    off, unauthorized (401), forbidden (403)\n" +
				"  domain_audience    domain, generic, or empty for either\n" +
				"  domain_error_form  bare (400 without a body), or empty for JSON",
			example: "switch set lock_threshold=3 no_api_lock_lag=true maintenance=page",
			run:     setSwitches,
		},
	}
}

func (c *client) clock(ctx context.Context, s streams, method string, body any) error {
	var answer struct {
		Now time.Time `json:"now"`
	}
	if err := c.call(ctx, method, "/clock", body, &answer); err != nil {
		return err
	}
	fmt.Fprintln(s.out, answer.Now.Format(time.RFC3339))
	return nil
}

func runReport(ctx context.Context, s streams, c *client, _ []string) error {
	var answer struct {
		Replaced []string `json:"replaced"`
	}
	if err := c.call(ctx, http.MethodPost, "/report", nil, &answer); err != nil {
		return err
	}

	if len(answer.Replaced) == 0 {
		fmt.Fprintln(s.out, "no password was replaced")
	}

	for _, user := range answer.Replaced {
		fmt.Fprintf(s.out, "replaced the password of %s\n", user)
	}
	return nil
}

func (c *client) remove(ctx context.Context, s streams, path, name string) error {
	if err := c.call(ctx, http.MethodDelete, path+url.PathEscape(name), nil, nil); err != nil {
		return err
	}
	fmt.Fprintf(s.out, "%s answers 404\n", name)
	return nil
}

func setDown(path string) action {
	return func(ctx context.Context, s streams, c *client, _ []string) error {
		var answer struct {
			URL  string `json:"url"`
			Down bool   `json:"down"`
		}
		if err := c.call(ctx, http.MethodPost, path, nil, &answer); err != nil {
			return err
		}

		state := "serves"
		if answer.Down {
			state = "refuses connections"
		}

		fmt.Fprintf(s.out, "%s %s\n", answer.URL, state)
		return nil
	}
}

func setSwitches(ctx context.Context, s streams, c *client, args []string) error {
	values := make(map[string]string)
	for _, arg := range args {
		key, value, ok := strings.Cut(arg, "=")
		if !ok {
			return usagef("%q is not KEY=VALUE", arg)
		}
		values[key] = value
	}

	var current map[string]any
	if err := c.call(ctx, http.MethodGet, "/switches", nil, &current); err != nil {
		return err
	}

	body := make(map[string]any)
	for key, value := range values {
		body[key] = value
		if _, text := current[key].(string); !text && json.Valid([]byte(value)) { // a number or a boolean
			body[key] = json.RawMessage(value)
		}
	}
	return c.switches(ctx, s, http.MethodPatch, body)
}

func (c *client) switches(ctx context.Context, s streams, method string, body any) error {
	var answer json.RawMessage
	if err := c.call(ctx, method, "/switches", body, &answer); err != nil {
		return err
	}
	return printFields(s.out, answer)
}
