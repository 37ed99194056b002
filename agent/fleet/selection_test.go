package fleet

import (
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

func TestSelect(t *testing.T) {
	t.Parallel()
	all := []estate.Status{
		{Mount: "eu", Name: "gl", ServerURL: "https://a.example", Owner: "Finance/GL [EU]", Directory: "prod", State: account.StateOK},
		{Mount: "eu", Name: "gl-test", ServerURL: "https://a.example:8443", State: account.StateRejected, Token: &estate.TokenAccessStatus{Signer: "fin"}},
		{Mount: "ns/us", Name: "gl", ServerURL: "https://b.example", Owner: "tax", State: account.StateOK},
	}

	list := func(values ...string) []string { return values }
	for _, test := range []struct {
		selection Selection
		want      string // empty for an error
	}{
		{Selection{All: true}, "eu/gl eu/gl-test ns/us/gl"},
		{Selection{Names: list("g?")}, "eu/gl ns/us/gl"},
		{Selection{Names: list("ns/us/*", "gl-test", "*-test")}, "eu/gl-test ns/us/gl"},
		{Selection{Pods: list("HTTPS://A.example:443/fscmUI/faces")}, "eu/gl"},
		{Selection{Pods: list("a.example:8443")}, "eu/gl-test"},
		{Selection{Owners: list("finance/gl [eu]")}, "eu/gl"},
		{Selection{Owners: list("*")}, "eu/gl ns/us/gl"},
		{Selection{Directories: list("prod")}, "eu/gl"},
		{Selection{Signers: list("fin")}, "eu/gl-test"},
		{Selection{States: list("locked", "ok"), Pods: list("a.*")}, "eu/gl"},
		{Selection{}, ""},
		{Selection{Names: list("gl")}, ""},
		{Selection{Names: list("eu/")}, ""},
		{Selection{Pods: list("https://")}, ""},
		{Selection{Pods: list("example")}, ""},
		{Selection{Owners: list(" ")}, ""},
		{Selection{Owners: list("tax", "\xff")}, ""},
		{Selection{Owners: list("tax"), Signers: list("fin")}, ""},
		{Selection{States: list("ok", "rejectd")}, ""},
		{Selection{All: true, Owners: list("tax")}, ""},
	} {
		selected, err := test.selection.Select(all)
		var names []string
		for _, s := range selected {
			names = append(names, s.Mount+"/"+s.Name)
		}
		if got := strings.Join(names, " "); got != test.want || (err != nil) != (test.want == "") {
			t.Errorf("%+v selects %q (%v), want %q", test.selection, got, err, test.want)
		}
	}
}

func TestExactNameSelectsOneIntegration(t *testing.T) {
	t.Parallel()
	all := []estate.Status{
		{Mount: "eu", Name: "gl", Directory: "prod"}, {Mount: "eu", Name: "GL", Directory: "Prod"}, {Mount: "us", Name: "Gl"}, {Mount: "us", Name: "ap"},
	}
	for name, want := range map[string]string{
		"gl": "eu/gl", "GL": "eu/GL", "Gl": "us/Gl", "eu/GL": "eu/GL", "us/gl": "us/Gl", "AP": "us/ap", "eu/g?": "eu/gl eu/GL", "gL": "", "eu/Gl": "",
	} {
		selected, err := Selection{Names: []string{name}}.Select(all)
		var names []string
		for _, s := range selected {
			names = append(names, s.Mount+"/"+s.Name)
		}
		if got := strings.Join(names, " "); got != want || (err != nil) != (want == "") {
			t.Errorf("%s selects %q (%v), want %q", name, got, err, want)
		}
	}

	if selected, _ := (Selection{Directories: []string{"Prod"}}).Select(all); len(selected) != 1 || selected[0].Name != "GL" {
		t.Errorf("--directory Prod selects %v", selected)
	}
}
