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
