package shell_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/shell"
)

func TestCommands(t *testing.T) {
	t.Parallel()
	for want, got := range map[string]string{
		"vault read fin/status/gl":                   shell.Mount("fin/").Read("status/gl"),
		"vault write -f team/fin/check/gl":           shell.Mount("team/fin").Write("check/gl"),
		"vault write fin/reconcile/gl action=adopt":  shell.Mount("fin").Write("reconcile/gl", "action=adopt"),
		`vault patch 'it'\''s $x/signers/a' a=1 b=2`: shell.Mount("it's $x/").Patch("signers/a", "a=1", "b=2"),
		"''": shell.Quote(""),
	} {
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestFillChangesOnlyPathsOfCommands(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"run `vault read MOUNT/status/gl`.":                    "run `vault read 'my erp/status/gl'`.",
		"vault write -f MOUNT/check/a, vault list MOUNT/creds": "vault write -f 'my erp/check/a', vault list 'my erp/creds'",
		"vault patch MOUNT/signers/a scope=MOUNT/b":            "vault patch 'my erp/signers/a' scope=MOUNT/b",
		"the user MOUNT/x, vault read MOUNTAIN/y":              "the user MOUNT/x, vault read MOUNTAIN/y",
	} {
		if got := shell.Mount("my erp/").Fill(text); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestNeedsAdministrator(t *testing.T) {
	t.Parallel()
	for _, m := range []shell.Mount{"erp/", "my team/erp"} {
		for command, want := range map[string]bool{
			shell.WithSecret("Password", m.Patch("directories/pod", "password=-")): true,
			m.Write("directories/pod/rotate"):                                      true,
			m.Patch("signers/fin", "disabled=false"):                               true,
			m.Write("config", "allowed_hosts=a"):                                   true,
			m.Read("directories/pod"):                                              false,
			m.Write("signers/fin/check"):                                           false,
			m.Patch("integrations/config", "disabled=false"):                       false,
		} {
			if m.NeedsAdministrator(command) != want {
				t.Errorf("NeedsAdministrator(%q) is not %t", command, want)
			}
		}
	}
}

func TestWithoutNamespaceChangesOnlyCommands(t *testing.T) {
	t.Parallel()
	for _, mount := range []string{"erp", "team/erp", "finance", "erp=eu"} {
		commands := func(m shell.Mount) string {
			return "See finance/" + mount + ": `" + m.Write("check/gl") + "`, " + shell.WithSecret("P", m.Patch("integrations/gl", "password=-")) +
				", " + m.ChangePassword("gl")
		}
		got := shell.Mount(mount).WithoutNamespace(commands(shell.Mount("finance/"+mount+"/")), "finance")
		if want := commands(shell.Mount(mount)); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}
