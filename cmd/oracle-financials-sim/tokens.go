package main

import (
	"context"
	"fmt"
	"net/http"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func tokenCommands() []command {
	return []command{
		{
			name:    "token revoke",
			summary: "revoke the tokens with which clients administer the domain",
			example: "token revoke",
			run:     revoke("/tokens"),
		},
		{
			name:    "user-token list",
			summary: "list the valid tokens for the pod, without their values",
			details: "One line a token: its id, the user, the application, when it was issued, and when it ends.",
			example: "user-token list",
			run:     listUserTokens,
		},
		{
			name:    "user-token revoke",
			summary: "revoke every token for the pod",
			example: "user-token revoke",
			run:     revoke("/user-tokens"),
		},
		{
			name:    "bearer-requests",
			args:    "NAME",
			summary: "list the requests to the pod with tokens of a user, oldest first",
			details: "One line a request: time on the pod's clock, accepted or refused, reason, method, path, id of the token.\n" +
				"These requests do not count as logins.",
			example: "bearer-requests INT_GL",
			run:     listBearerRequests,
		},
	}
}

// revoke returns an action that revokes the tokens at path and prints their number.
func revoke(path string) action {
	return func(ctx context.Context, s streams, c *client, _ []string) error {
		var answer struct {
			Revoked int `json:"revoked"`
		}
		if err := c.call(ctx, http.MethodDelete, path, nil, &answer); err != nil {
			return err
		}
		fmt.Fprintf(s.out, "%d revoked\n", answer.Revoked)
		return nil
	}
}

func listUserTokens(ctx context.Context, s streams, c *client, _ []string) error {
	var answer struct {
		Tokens []oraclesim.UserToken `json:"user_tokens"`
	}
	if err := c.call(ctx, http.MethodGet, "/user-tokens", nil, &answer); err != nil {
		return err
	}

	table := newTable(s)
	for _, t := range answer.Tokens {
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\n", t.ID, t.User, t.Application, formatTime(t.Issued), formatTime(t.Expires))
	}
	return table.Flush()
}

func listBearerRequests(ctx context.Context, s streams, c *client, args []string) error {
	var answer struct {
		Requests []oraclesim.BearerRequest `json:"bearer_requests"`
	}
	if err := c.call(ctx, http.MethodGet, userPath(args[0], "/bearer-requests"), nil, &answer); err != nil {
		return err
	}

	table := newTable(s)
	for _, r := range answer.Requests {
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\t%s\n", formatTime(r.Time), verdict(r.Accepted), r.Reason, r.Method, r.Path, r.TokenID)
	}
	return table.Flush()
}
