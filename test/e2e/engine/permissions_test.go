//go:build e2e

package engine_test

import (
	"context"
	"fmt"
	"net/http"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"

	"github.com/hashicorp/vault/api"
)

func TestShippedPoliciesGrantLeastPrivilege(t *testing.T) {
	t.Parallel()
	m, pod, password := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	m.PasswordPolicy("abcdefghij", 20)
	application := m.WithPolicy(e2etest.ApplicationPolicy)
	reader := m.WithPolicy(e2etest.TokenPolicy)
	agent := m.WithPolicy(e2etest.AgentPolicy)
	operator := m.WithPolicy(e2etest.OperatorPolicy)

	administrator := m.WithPolicy(e2etest.AdminPolicy)
	const ok, no, denied = http.StatusOK, http.StatusNoContent, http.StatusForbidden
	for who, test := range map[string]struct {
		by   e2etest.Mount
		want map[string]int
	}{
		"application": {application, map[string]int{
			"read creds/gl": ok, "read connector/gl": ok, "read integrations/gl": denied, "read status/gl": denied,
			"write integrations/gl": denied, "create": denied, "patch": denied, "delete": denied, "check": denied, "force": denied,
			"sweep": denied, "read config": denied, "write policies/p": denied, "release": denied, "read history/gl": denied,
			"read directories/d": denied, "write directories/d": denied, "rotate": denied, "use_current": denied,
			"rotate directory": denied, "reconcile directory": denied, "read token/gl": denied, "read signers/s": denied,
		}},
		"application that reads tokens": {reader, map[string]int{
			"read token/gl":      http.StatusBadRequest, // it has no signer
			"read token/another": denied, "read creds/gl": denied, "read connector/gl": denied, "read integrations/gl": denied,
			"read status/gl": denied, "read report": denied, "read signers/s": denied, "read signers/s/certificate": denied, "check signer": denied,
			"write integrations/gl": denied, "patch": denied, "check": denied, "sweep": denied,
		}},
		"agent": {agent, map[string]int{
			"read creds/gl": denied, "read connector/gl": denied, "read integrations/gl": denied, "read status/gl": ok,
			"read history/gl": ok, "list status": ok, "read report": ok, "sweep": ok, "dry run": ok, "check": ok, "force": denied, "no force": denied,
			"write integrations/gl": denied, "create": denied, "patch": denied, "delete": denied, "write policies/p": denied,
			"write config": denied, "release": denied, "write directories/d": denied,
			"rotate": denied, "use_current": denied, "rotate directory": denied, "reconcile directory": denied,
			"read token/gl": denied, "read signers/s": denied, "read signers/s/certificate": denied, "check signer": denied, "rotate signer": denied,
		}},
		"operator": {operator, map[string]int{
			"read creds/gl": denied, "read connector/gl": denied, "read integrations/gl": ok, "read status/gl": ok,
			"write integrations/gl": ok, "create": http.StatusBadRequest, "patch": ok, "check": ok, "force": ok,
			"write policies/p": no, "write config": denied, "read config": ok, "sweep": ok, "release": ok, "read history/gl": ok,
			"read directories/d": http.StatusNotFound, "write directories/d": denied, "delete directories/d": denied,
			"rotate": http.StatusBadRequest, "use_current": ok, "rotate directory": denied, "reconcile directory": denied,
			"name a password policy": no, "write a password policy": denied, "draw a password": denied,
			"read token/gl": denied, "read signers/s": http.StatusNotFound, "read signers/s/certificate": http.StatusNotFound,
			"check signer": http.StatusNotFound, "rotate signer": http.StatusNotFound, "write signers/s": denied, "delete signers/s": denied,
		}},
		"administrator": {administrator, map[string]int{
			"read creds/gl": denied, "read connector/gl": denied, "read integrations/gl": denied, "read status/gl": ok,
			"write integrations/gl": denied, "create": denied, "patch": denied, "delete": denied, "check": denied, "force": denied,
			"release": denied, "read config": ok, "write config": no, "read directories/d": http.StatusNotFound,
			"write directories/d": http.StatusBadRequest, "delete directories/d": no, "read report": ok,
			"rotate": denied, "use_current": denied, "rotate directory": http.StatusNotFound, "reconcile directory": http.StatusNotFound,
			"read token/gl": denied, "read signers/s": http.StatusNotFound, "read signers/s/certificate": http.StatusNotFound,
			"check signer": http.StatusNotFound, "rotate signer": http.StatusNotFound, "write signers/s": http.StatusBadRequest, "delete signers/s": no,
		}},
	} {
		asked := requestsByName(test.by, e2etest.Integration(pod, e2etest.User, password))
		for what, want := range test.want {
			if got := asked[what](); got.Status != want {
				t.Errorf("%s, %s: status %d, want %d: %s", who, what, got.Status, want, got.Raw)
			}
		}
	}

	m.Read("creds/gl").Want(ok).Has(e2etest.Fields{"password": password, "credential_version": 1})
}

// requestsByName returns the requests that the test tries with each Vault policy.
func requestsByName(m e2etest.Mount, written e2etest.Fields) map[string]func() e2etest.Answer {
	requests := map[string]func() e2etest.Answer{
		"list status":           func() e2etest.Answer { return m.List("status") },
		"write integrations/gl": func() e2etest.Answer { return m.Write("integrations/gl", written) },
		"create":                func() e2etest.Answer { return m.Write("integrations/another", written) }, // refused: one per user and pod
		"patch":                 func() e2etest.Answer { return m.Patch("integrations/gl", e2etest.Fields{"timeout": nil}) },
		"delete":                func() e2etest.Answer { return m.Delete("integrations/gl") },
		"check":                 func() e2etest.Answer { return m.Write("check/gl", nil) },
		"force":                 func() e2etest.Answer { return m.Write("check/gl", e2etest.Fields{"force": true}) },
		"no force":              func() e2etest.Answer { return m.Write("check/gl", e2etest.Fields{"force": false}) },
		"sweep":                 func() e2etest.Answer { return m.Write("sweep", nil) },
		"dry run":               func() e2etest.Answer { return m.Write("sweep", e2etest.Fields{"dry_run": true, "wait": 1, "limit": 5}) },
		"write policies/p":      func() e2etest.Answer { return m.Write("policies/p", e2etest.Fields{"check_period": "2h"}) },
		"write config":          func() e2etest.Answer { return m.Write("config", e2etest.Fields{"allowed_hosts": "localhost"}) },
		"release":               func() e2etest.Answer { return m.Write("reconcile/gl", e2etest.Fields{"action": "release"}) },
		"rotate":                func() e2etest.Answer { return m.Write("rotate/gl", nil) }, // refused: it has no directory
		"use_current":           func() e2etest.Answer { return m.Write("reconcile/gl", e2etest.Fields{"action": "use_current"}) },
		"rotate directory":      func() e2etest.Answer { return m.Write("directories/d/rotate", nil) },
		"reconcile directory":   func() e2etest.Answer { return m.Write("directories/d/reconcile", e2etest.Fields{"action": "release"}) },
		"name a password policy": func() e2etest.Answer {
			return m.Write("policies/p", e2etest.Fields{"password_policy": m.Path})
		},
		"write a password policy": func() e2etest.Answer { return system(m, "write", "sys/policies/password/"+m.Path) },
		"draw a password":         func() e2etest.Answer { return system(m, "read", "sys/policies/password/"+m.Path+"/generate") },
		"write directories/d":     func() e2etest.Answer { return m.Write("directories/d", e2etest.Fields{"type": "fusion"}) },
		"delete directories/d":    func() e2etest.Answer { return m.Delete("directories/d") },
		"write signers/s":         func() e2etest.Answer { return m.Write("signers/s", e2etest.Fields{"scope": "s"}) }, // refused: it has no url
		"delete signers/s":        func() e2etest.Answer { return m.Delete("signers/s") },
		"check signer":            func() e2etest.Answer { return m.Write("signers/s/check", nil) },
		"rotate signer":           func() e2etest.Answer { return m.Write("signers/s/rotate", nil) },
	}

	for _, path := range []string{
		"creds/gl", "connector/gl", "integrations/gl", "status/gl", "history/gl", "directories/d",
		"report", "config", "token/gl", "token/another", "signers/s", "signers/s/certificate",
	} {
		requests["read "+path] = func() e2etest.Answer { return m.Read(path) }
	}
	return requests
}

// system sends a request to one of Vault's own paths.
func system(m e2etest.Mount, verb, path string) e2etest.Answer {
	m.T.Helper()
	return m.Ask(verb, path, func(ctx context.Context, c *api.Logical, _ string) (err error) {
		if verb == "read" {
			_, err = c.ReadWithContext(ctx, path)
		} else {
			_, err = c.WriteWithContext(ctx, path, nil)
		}
		return err
	})
}

func TestUsageCountsReadsAndReaders(t *testing.T) {
	t.Parallel()
	m, _, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	method := m.Path + "-userpass"
	if err := m.Client.Sys().EnableAuthWithOptionsWithContext(t.Context(), method, &api.EnableAuthOptions{Type: "userpass"}); err != nil {
		t.Fatal(err)
	}
	policy := m.Path + "-reader"
	if err := m.Client.Sys().PutPolicyWithContext(t.Context(), policy, m.ShippedPolicy(e2etest.ApplicationPolicy)); err != nil {
		t.Fatal(err)
	}

	for n, name := range []string{"ann", "bob"} {
		user, password := "auth/"+method+"/users/"+name, e2etest.NewPassword()
		if _, err := m.Client.Logical().WriteWithContext(t.Context(), user, map[string]any{"password": password, "token_policies": policy}); err != nil {
			t.Fatal(err)
		}
		login, err := m.Client.Logical().WriteWithContext(t.Context(), "auth/"+method+"/login/"+name, map[string]any{"password": password})
		if err != nil {
			t.Fatal(err)
		}
		reader := m.WithToken(login.Auth.ClientToken)
		for range n + 1 {
			reader.Read("creds/gl").Want(http.StatusOK)
		}

		reader.Read("connector/gl").Want(http.StatusOK)
	}

	usage, _ := m.Read("status/gl").Want(http.StatusOK).Data["usage"].(map[string]any)
	if fmt.Sprint(usage["reads_24h"], " by ", usage["readers_24h"]) != "5 by 2" || usage["last_read_time"] == nil || usage["since"] == nil {
		t.Errorf("usage is %v, want 5 reads by 2 readers", usage)
	}
}
