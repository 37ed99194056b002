//go:build e2e

package engine_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

const upgradePage = "../../../docs/upgrade.md"

// The old build is an untagged commit in a shallow clone. The new one adds an uncommitted file, so the two versions differ only
// after the plus sign, which comparisons of semantic versions ignore.
func TestDocumentedUpgradeAndRollback(t *testing.T) {
	t.Parallel()
	section := func(heading string) string { return strings.Join(shellBlocks(t, upgradePage, heading), "") }
	server := emptyVault(t)
	admin := newGitShell(t)
	admin = admin.with("PATH="+filepath.Join(admin.dir, "bin")+":"+programs(t, "vault")+":"+os.Getenv("PATH"),
		"VAULT_ADDR="+server.Address(), "VAULT_TOKEN="+server.RootToken())
	m := e2etest.Mount{T: t, Client: server.Client(), Path: "oracle-financials"}
	build := func() (version, checksum string) {
		admin.run("make build")
		return strings.Fields(admin.run("bin/vault-plugin-* -version"))[1], strings.Fields(admin.run("sha256sum bin/vault-plugin-*"))[0]
	}

	admin.run("git clone -q --depth 1 https://git.example.com/team/oracle-financials.git .")
	oldVersion, oldChecksum := build()
	admin.run(shellBlocks(t, installPage, "Register the plugin")[0])
	password := e2etest.NewPassword()
	pod, signer := e2etest.StartSigningPod(t, password)
	m.Write("config", e2etest.Fields{"allowed_hosts": "localhost"}).Want(http.StatusNoContent)
	m.Write("signers/fin", signer).Want(http.StatusOK)
	m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password)).Want(http.StatusOK)
	e2etest.ChangeInOracle(t, pod, e2etest.User)
	m.Write("check/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "rejected", "held": true})

	switchTo := func(version, checksum, commands string) {
		kept := e2etest.TakeSnapshot(t, m)
		admin.run(commands)
		m.Read("info").Want(http.StatusOK).Has(e2etest.Fields{"version": version})

		mount, err := m.Client.Sys().GetMountWithContext(t.Context(), m.Path)
		e2etest.MustDo(t, err)
		if mount.RunningVersion != version || mount.RunningSha256 != checksum {
			t.Errorf("Vault runs %s (%s), want %s (%s)", mount.RunningVersion, mount.RunningSha256, version, checksum)
		}

		kept.Compare(m)
		m.Write("check/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"held": true})
		if n := e2etest.Refusals(pod, e2etest.User); n != 1 {
			t.Errorf("the change to %s cost %d failed logins", version, n-1)
		}
	}

	admin.run("echo 'package plugin' >plugin/local.go")
	newVersion, newChecksum := build()
	if newVersion == oldVersion || !strings.Contains(oldVersion, admin.run("git rev-parse --short=12 HEAD")) {
		t.Fatalf("the builds are %s and %s, want two versions with the commit", oldVersion, newVersion)
	}
	switchTo(newVersion, newChecksum, section("Upgrade the engine"))
	switchTo(oldVersion, oldChecksum, "OLD="+oldVersion+"\n"+section("Return to the previous version"))
}
