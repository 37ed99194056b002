package page

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
)

func TestSearchFindsWhatRowsShow(t *testing.T) {
	one := func(name string, more fields) fields {
		return pagetest.OK(name).With(more).With(fields{"server_url": "https://pod.example", "policy": "default", "directory": "fallback"})
	}
	rows := rowsOf(snapshotOf(pagetest.Mount(t, "oracle-financials", nil,
		one("ap", fields{"owner": "Équipe Trésorerie"}),
		one("ar", pagetest.Because(account.ReasonModuleForbidden).With(fields{"description": "Zu\u0308rich"})),
		one("fa-assets", nil),
		one("gl", pagetest.Locked()),
	)))

	for typed, want := range map[string]string{
		"equipe": "ap", "ÉQUIPE tresor": "ap", "e\u0301quipe": "ap", "zürich": "ar", "zurich": "ar",
		"critical": "gl", "Warning": "ar", "lock": "gl", "account_locked": "gl", "forbidden": "ar",
		"fa": "fa-assets", "default": "", "http": "", "fin": "", "logged_": "",
		"fallback gl": "gl", "https://pod.example gl": "gl", "oracle-financials gl": "gl",
	} {
		if got := rowNames(query{SearchText: typed}.filter(rows, now)); got != want {
			t.Errorf("%q finds %q, want %q", typed, got, want)
		}
	}
}

func TestSearchFindsDirectoryBySeverity(t *testing.T) {
	f := fixtureOf(pagetest.Mount(t, "m", []fields{pagetest.Directory("idm").With(fields{"state": "unreachable"})}, pagetest.OK("ap")))
	for typed, want := range map[string]int{"warning": 1, "critical": 0} {
		if got := len(byClass(f.page(t, "/?q="+typed), "trouble")); got != want {
			t.Errorf("%q finds %d problems, want %d", typed, got, want)
		}
	}
}

func TestSearchFindsNameWithItsMount(t *testing.T) {
	rows := rowsOf(snapshotOf(
		pagetest.Mount(t, "oracle-financials", nil, pagetest.OK("ar-prod"), pagetest.OK("ar-prod2")),
		pagetest.Mount(t, "team b/oracle-financials", nil, pagetest.OK("ar-prod")),
	))

	for _, want := range rows {
		typed := want.mount.Path + "/" + want.Name
		if got := (query{SearchText: typed}).filter(rows, now); len(got) != 1 || got[0] != want {
			t.Errorf("%q finds %q, want only that row", typed, rowNames(got))
		}
	}
}

func TestSearchFindsDirectoryAndSignerWithTheirMount(t *testing.T) {
	f := fixtureOf(pagetest.MountWith(t, "m", fields{
		"directories": []fields{pagetest.Directory("idm")},
		"signers":     []fields{pagetest.Signer("fin")},
	}, pagetest.OK("ap")))

	for typed, want := range map[string]string{"m/idm": "idm m", "m/fin": "fin m"} {
		wantText(t, f.page(t, "/?q="+typed), want)
	}
}
