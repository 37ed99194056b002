package account_test

import (
	"errors"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestPermits(t *testing.T) {
	t.Parallel()
	const pod, other = "https://pod.example", "https://other.example"
	fusion := account.Directory{Kind: oracle.FusionDirectory, URL: pod, UserOrClientID: "Admin.One", AllowedUsernames: []string{"API_*", "exact", "*_int_*"}}
	domain := account.Directory{
		Kind: oracle.IdentityDomain, URL: "https://idcs.example", UserOrClientID: "client-id", AllowedUsernames: []string{"*"},
		AllowedServerHosts: []string{"*.fa.example", "pod.example"},
	}
	everybody := fusion
	everybody.AllowedUsernames = []string{"*"}
	nobody := fusion
	nobody.AllowedUsernames = nil

	tests := map[string]struct {
		directory account.Directory
		user, url string
		want      error
	}{
		"a glob":                           {fusion, "API_GL", pod, nil},
		"a glob, in another case":          {fusion, "api_gl", pod, nil},
		"an exact name":                    {fusion, "EXACT", pod, nil},
		"a glob in the middle":             {fusion, "a_int_b", pod, nil},
		"an exact name and more":           {fusion, "exactly", pod, account.ErrUserNotAllowed},
		"an exact name after more":         {fusion, "inexact", pod, account.ErrUserNotAllowed},
		"a glob after more":                {fusion, "X_API_GL", pod, account.ErrUserNotAllowed},
		"a name that is not listed":        {fusion, "SYSADMIN", pod, account.ErrUserNotAllowed},
		"no name":                          {fusion, "", pod, account.ErrUserNotAllowed},
		"an allowed name with white space": {fusion, " API_GL", pod, account.ErrUserUnaskable},
		"nobody is listed":                 {nobody, "API_GL", pod, account.ErrUserNotAllowed},
		"everybody is listed":              {everybody, "SYSADMIN", pod, nil},
		"its own user":                     {everybody, "Admin.One", pod, account.ErrOwnUser},
		"its own user in another case":     {everybody, "ADMIN.ONE", pod, account.ErrOwnUser},
		"its own user with white space":    {everybody, " admin.one\u00a0", pod, account.ErrUserUnaskable},
		"its own user with a long s": {
			account.Directory{Kind: oracle.FusionDirectory, URL: pod, UserOrClientID: "sys", AllowedUsernames: []string{"*"}},
			"ſys", pod,
			account.ErrOwnUser,
		},
		"a client's id": {domain, "CLIENT-ID", pod, account.ErrOwnUser},
		"its own user, written with white space": {
			account.Directory{Kind: oracle.FusionDirectory, URL: pod, UserOrClientID: " Admin.One ", AllowedUsernames: []string{"*"}},
			"admin.one", pod, account.ErrOwnUser,
		},
		"a glob, and a Kelvin sign": {
			account.Directory{Kind: oracle.FusionDirectory, URL: pod, UserOrClientID: "x", AllowedUsernames: []string{"k*"}},
			"\u212aing", pod, nil,
		},
		"a quotation mark":                   {everybody, `API_GL" or userName sw "`, pod, account.ErrUserUnaskable},
		"a backslash":                        {everybody, `API\GL`, pod, account.ErrUserUnaskable},
		"a line break":                       {everybody, "API_GL\n", pod, account.ErrUserUnaskable},
		"a control character":                {everybody, "API\x7f", pod, account.ErrUserUnaskable},
		"a fusion directory on another host": {fusion, "API_GL", other, account.ErrHostNotServed},
		"a fusion directory on another port": {fusion, "API_GL", pod + ":8443", account.ErrHostNotServed},
		"a fusion directory and a listed host": {
			account.Directory{
				Kind: oracle.FusionDirectory, URL: pod, UserOrClientID: "x", AllowedUsernames: []string{"*"},
				AllowedServerHosts: []string{"other.example"},
			},
			"API_GL", other, account.ErrHostNotServed,
		},
		"a domain and a listed host":               {domain, "API_GL", pod, nil},
		"a domain and a listed host with port":     {domain, "API_GL", pod + ":8443", nil},
		"a domain and a host of a pattern":         {domain, "API_GL", "https://abc.fa.example", nil},
		"a domain and its own host":                {domain, "API_GL", "https://idcs.example", account.ErrHostNotServed},
		"a domain and a host with the same suffix": {domain, "API_GL", "https://notpod.example", account.ErrHostNotServed},
		"a domain without hosts": {
			account.Directory{Kind: oracle.IdentityDomain, URL: pod, UserOrClientID: "x", AllowedUsernames: []string{"*"}},
			"API_GL", pod,
			account.ErrHostNotServed,
		},
		"a directory of no kind": {
			account.Directory{URL: pod, UserOrClientID: "x", AllowedUsernames: []string{"*"}, AllowedServerHosts: []string{"*"}},
			"API_GL",
			pod, account.ErrHostNotServed,
		},
		"its own user goes before what is listed": {fusion, "admin.one", pod, account.ErrOwnUser},
	}
	for name, tt := range tests {
		if got := tt.directory.CheckUserAllowed(tt.user, tt.url); !errors.Is(got, tt.want) {
			t.Errorf("%s: %v, want %v", name, got, tt.want)
		}
	}
}

func TestHealthAfter(t *testing.T) {
	t.Parallel()
	d := account.Directory{LoginRevision: 1}
	ok := account.DirectoryHealth{LoginRevision: 1, State: account.DirectoryOK, Since: accounttest.Start, LastSuccess: accounttest.Start}
	later := accounttest.Start.Add(time.Minute)
	noUser := oracle.LookupResult{Login: oracle.LoginAccepted, Answer: oracle.Answer{Outcome: oracle.NoRows, Delivery: oracle.Answered, HTTPStatus: 200}}

	down := oracle.LookupResult{
		Login:  oracle.LoginUnproved,
		Answer: oracle.Answer{Outcome: oracle.NoConnection, Delivery: oracle.NotSent, Detail: "no such host"},
	}
	rejected := account.DirectoryHealth{
		LoginRevision: 1, State: account.DirectoryRejected,
		Since: accounttest.Start, LastSuccess: accounttest.Start, Detail: "HTTP 401",
	}
	tests := map[string]struct {
		before account.DirectoryHealth
		answer oracle.LookupResult
		at     time.Time
		want   account.DirectoryHealth
		worth  bool
	}{
		"the first answer": {
			account.DirectoryHealth{},
			accounttest.LookupOf(accounttest.Counted(0)), later,
			account.DirectoryHealth{LoginRevision: 1, State: account.DirectoryOK, Since: later, LastSuccess: later},
			true,
		},
		"no such user is a response": {
			account.DirectoryHealth{},
			noUser, later,
			account.DirectoryHealth{LoginRevision: 1, State: account.DirectoryOK, Since: later, LastSuccess: later},
			true,
		},
		"again, soon after": {
			ok, accounttest.LookupOf(accounttest.Counted(0)), accounttest.Start.Add(5*time.Minute - 1),
			account.DirectoryHealth{
				LoginRevision: 1, State: account.DirectoryOK, Since: accounttest.Start,
				LastSuccess: accounttest.Start.Add(5*time.Minute - 1),
			},
			false,
		},
		"again, some time after": {
			ok, accounttest.LookupOf(accounttest.Counted(0)), accounttest.Start.Add(5 * time.Minute),
			account.DirectoryHealth{
				LoginRevision: 1, State: account.DirectoryOK, Since: accounttest.Start,
				LastSuccess: accounttest.Start.Add(5 * time.Minute),
			},
			true,
		},
		"again, the clock went back": {
			ok, accounttest.LookupOf(accounttest.Counted(0)), accounttest.Start.Add(-time.Hour),
			account.DirectoryHealth{
				LoginRevision: 1, State: account.DirectoryOK, Since: accounttest.Start,
				LastSuccess: accounttest.Start.Add(-time.Hour),
			},
			true,
		},
		"refused": {
			ok, accounttest.LookupRefused, later,
			account.DirectoryHealth{
				LoginRevision: 1, State: account.DirectoryRejected, Since: later, LastSuccess: accounttest.Start,
				Detail: "HTTP 401",
			},
			true,
		},
		"refused again": {rejected, accounttest.LookupRefused, later, rejected, false},
		"forbidden": {
			ok, accounttest.LookupForbidden, later,
			account.DirectoryHealth{
				LoginRevision: 1, State: account.DirectoryForbidden, Since: later, LastSuccess: accounttest.Start,
				Detail: "HTTP 403",
			},
			true,
		},
		"not reached": {
			ok, down, later,
			account.DirectoryHealth{
				LoginRevision: 1, State: account.DirectoryUnreachable, Since: later, LastSuccess: accounttest.Start,
				Detail: "no such host",
			},
			true,
		},
		"not responded": {
			ok, accounttest.LookupUnanswered, later,
			account.DirectoryHealth{LoginRevision: 1, State: account.DirectoryUnreachable, Since: later, LastSuccess: accounttest.Start},
			true,
		},
		"health of the previous secret": {
			account.DirectoryHealth{
				LoginRevision: 0, State: account.DirectoryOK, Since: accounttest.Start, LastSuccess: accounttest.Start,
			},
			accounttest.LookupRefused, later,
			account.DirectoryHealth{LoginRevision: 1, State: account.DirectoryRejected, Since: later, Detail: "HTTP 401"},
			true,
		},
		"not reached, another detail": {
			account.DirectoryHealth{LoginRevision: 1, State: account.DirectoryUnreachable, Since: accounttest.Start, Detail: "x"},
			down,
			later,
			account.DirectoryHealth{
				LoginRevision: 1, State: account.DirectoryUnreachable, Since: accounttest.Start, Detail: "no such host",
			},
			true,
		},
		"recovery clears the detail": {
			rejected, accounttest.LookupOf(accounttest.Counted(0)), later,
			account.DirectoryHealth{LoginRevision: 1, State: account.DirectoryOK, Since: later, LastSuccess: later},
			true,
		},
	}

	for name, tt := range tests {
		got, worth := tt.before.AfterLookup(d, tt.answer, tt.at)
		tt.want.Checked = tt.at
		if got != tt.want || worth != tt.worth {
			t.Errorf("%s: %+v, worth storing: %v", name, got, worth)
		}
	}
}
