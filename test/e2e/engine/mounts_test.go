//go:build e2e

package engine_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

func TestMountsInOneProcessAreIsolated(t *testing.T) {
	t.Parallel()
	server := e2etest.OwnVault(t, vaultdev.StartDev)
	password := e2etest.NewPassword()
	pod := e2etest.StartPod(t, oraclesim.User{Name: e2etest.User, Password: password})
	one, other := e2etest.NewMount(t, server, "-one"), e2etest.NewMount(t, server, "-other")
	one.Write("policies/nightly", e2etest.Fields{"check_schedule": "0 2 * * *"}).Want(http.StatusNoContent)
	one.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password).With(e2etest.Fields{"policy": "nightly"})).Want(http.StatusOK)
	if pids := e2etest.PluginPIDs(t, server); len(pids) != 1 {
		t.Fatalf("two mounts run in the processes %v, want one", pids)
	}
	e2etest.WantNothingStored(t, other)
	other.Read("policies/nightly").Want(http.StatusNotFound)
	other.Write("config", e2etest.Fields{"allowed_hosts": "elsewhere.example.com"}).Want(http.StatusNoContent)
	one.Read("config").Want(http.StatusOK).Has(e2etest.Fields{"allowed_hosts": []string{"localhost"}})
	other.Write("config", e2etest.Fields{"allowed_hosts": "localhost"}).Want(http.StatusNoContent)

	// The other mount has its own login ledger, even for the same user, pod and integration name.
	e2etest.ChangeInOracle(t, pod, e2etest.User)
	one.Write("check/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "rejected", "held": true})
	other.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, e2etest.NewPassword()).With(e2etest.Fields{
		"verify_connection": false,
	})).Want(http.StatusOK).Has(e2etest.Fields{"state": "unchecked"})
	other.Read("status/gl").Want(http.StatusOK).Has(e2etest.Fields{"state": "unchecked", "held": false, "refused_logins": 0})
	other.Delete("integrations/gl").Want(http.StatusNoContent)
	one.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"password": password})
}

func TestMountIsEmptyAfterUnmount(t *testing.T) {
	t.Parallel()
	server := e2etest.SharedVault(t)
	m, pod, password := e2etest.NewVerifiedMount(t, server)
	if err := m.Client.Sys().UnmountWithContext(t.Context(), m.Path); err != nil {
		t.Fatal(err)
	}
	m.Read("creds/gl").Want(http.StatusNotFound)
	if err := vaultdev.Mount(t.Context(), m.Client, m.Path, e2etest.PluginName, e2etest.FirstVersion); err != nil {
		t.Fatal(err)
	}
	e2etest.WantNothingStored(t, m)
	m.Read("config").Want(http.StatusOK).Has(e2etest.Fields{"allowed_hosts": []string{"*.oraclecloud.com"}})

	m.Write("config", e2etest.Fields{"allowed_hosts": "localhost"}).Want(http.StatusNoContent)
	m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password)).Want(http.StatusOK).Has(e2etest.Fields{"credential_version": 1})
}

func TestMovedMountKeepsEverything(t *testing.T) {
	t.Parallel()
	m, pod, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	e2etest.ChangeInOracle(t, pod, e2etest.User)
	m.Write("check/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "rejected", "held": true})

	kept := e2etest.TakeSnapshot(t, m)
	moved := m
	moved.Path = m.Path + "-moved"
	if err := m.Client.Sys().RemountWithContext(t.Context(), m.Path, moved.Path); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { // move it back, so that the cleanup can unmount it
		if err := m.Client.Sys().Remount(moved.Path, m.Path); err != nil {
			t.Error(err)
		}
	})

	m.Read("creds/gl").Want(http.StatusNotFound)

	// The advice has the new mount.
	for _, field := range []string{"message", "action", "warnings"} {
		kept["status/gl"][field] = strings.ReplaceAll(fmt.Sprint(kept["status/gl"][field]), m.Path, moved.Path)
	}

	kept.Compare(moved)
	moved.Write("check/gl", nil).Want(http.StatusOK).HasMessage("no login was sent")
}
