package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/spf13/pflag"
)

func faultCommands() []command {
	return []command{
		{
			name:    "fault add",
			args:    "KIND",
			summary: "simulate a fault of the pod or of a proxy in front of it",
			details: "Kinds:\n" +
				"  status            return --status with --body and --retry-after\n" +
				"  sso_page          return 200 with the HTML of a sign-in page\n" +
				"  maintenance_page  return 200 with the HTML of a maintenance page\n" +
				"  redirect          return 302, or --status, to --location\n" +
				"  truncated         return JSON that ends in the middle\n" +
				"  huge              return --mib mebibytes of JSON\n" +
				"  slow              continue after --delay of real time\n" +
				"  hang              read the request and never respond\n" +
				"  reset             read the request and reset the connection\n" +
				"  lost_reply        carry out the request, login included, and reset the connection\n" +
				"  late              reset the connection; \"fault release\" carries out the request, login included\n" +
				"  drop              close new connections before TLS\n" +
				"A fault occurs before authentication and does not count as a login, unless --after-login is set. lost_reply and\n" +
				"late always count as a login. The fault affects the pod, or with --domain the identity domain.",
			example: "fault add status --status 503 --body html --retry-after 30 --count 2",
			define:  defineFault,
		},
		{
			name:    "fault list",
			summary: "list the armed faults",
			example: "fault list",
			run: func(ctx context.Context, s streams, c *client, _ []string) error {
				return c.faults(ctx, s, http.MethodGet, nil)
			},
		},
		{
			name:    "fault clear",
			summary: "disarm all faults",
			example: "fault clear",
			run: func(ctx context.Context, s streams, c *client, _ []string) error {
				return c.faults(ctx, s, http.MethodDelete, nil)
			},
		},
		{
			name:    "fault release",
			summary: "carry out the requests that late faults delay",
			example: "fault release",
			run:     releaseLate,
		},
	}
}

// fault is the body of POST /faults. Its fields come from the command line, and unset fields are omitted.
type fault struct {
	Kind       string `json:"kind"`
	Domain     bool   `json:"domain,omitempty"`
	Method     string `json:"method,omitempty"`
	Path       string `json:"path,omitempty"`
	User       string `json:"user,omitempty"`
	Skip       int    `json:"skip,omitempty"`
	Count      int    `json:"count,omitempty"`
	AfterLogin bool   `json:"after_login,omitempty"`
	Status     int    `json:"status,omitempty"`
	Body       string `json:"body,omitempty"`
	RetryAfter string `json:"retry_after,omitempty"`
	Location   string `json:"location,omitempty"`
	Delay      string `json:"delay,omitempty"`
	MiB        int    `json:"mib,omitempty"`
}

func defineFault(flags *pflag.FlagSet) action {
	var f fault
	flags.BoolVar(&f.Domain, "domain", false, "simulate the fault in the identity domain, not in the pod")
	flags.StringVar(&f.Method, "method", "", "only requests of the method `NAME`, such as PATCH")
	flags.StringVar(&f.Path, "path", "", "only requests whose path begins with `PREFIX`")
	flags.StringVar(&f.User, "user", "", "only requests of the user `NAME`, or of that client of the domain")
	flags.IntVar(&f.Skip, "skip", 0, "let `N` matching requests pass first")
	flags.IntVar(&f.Count, "count", 0, "clear the fault after `N` requests; 0 = never")
	flags.BoolVar(&f.AfterLogin, "after-login", false, "authenticate first, which counts as a login")
	flags.IntVar(&f.Status, "status", 0, "`CODE` to return")
	flags.StringVar(&f.Body, "body", "", "`FORM` of the body: empty, adf_json, plain or html")
	flags.StringVar(&f.RetryAfter, "retry-after", "", "`VALUE` of the Retry-After header")
	flags.StringVar(&f.Location, "location", "", "`URL` to redirect to")
	flags.StringVar(&f.Delay, "delay", "", "`DURATION` to wait")
	flags.IntVar(&f.MiB, "mib", 0, "return `N` mebibytes")
	return func(ctx context.Context, s streams, c *client, args []string) error {
		f.Kind = args[0]
		return c.faults(ctx, s, http.MethodPost, f)
	}
}

func releaseLate(ctx context.Context, s streams, c *client, _ []string) error {
	var answer struct {
		CarriedOut int `json:"carried_out"`
	}
	if err := c.call(ctx, http.MethodPost, "/faults/late", nil, &answer); err != nil {
		return err
	}
	fmt.Fprintf(s.out, "%d carried out\n", answer.CarriedOut)
	return nil
}

// faults sends a request and prints the active faults in the response, one per line.
func (c *client) faults(ctx context.Context, s streams, method string, body any) error {
	var answer struct {
		Faults []json.RawMessage `json:"faults"`
	}
	if err := c.call(ctx, method, "/faults", body, &answer); err != nil {
		return err
	}

	if len(answer.Faults) == 0 {
		fmt.Fprintln(s.out, "no fault is armed")
	}

	for _, f := range answer.Faults {
		fmt.Fprintln(s.out, string(f))
	}
	return nil
}
