//go:build e2e && race

package vaultdev_test

import (
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

var raceFlag = []string{"-race"}

func TestRaceReportShowsPluginRace(t *testing.T) {
	t.Parallel()
	server := start(t, vaultdev.StartDev)
	mountEcho(t, server)
	if report, err := server.RaceReport(); err != nil || report != "" {
		t.Fatalf("the report of a quiet plugin is %q, %v", report, err)
	}

	if _, err := server.Client().Logical().ReadWithContext(t.Context(), "echo/race"); err != nil {
		t.Fatal(err)
	}
	if report, err := server.RaceReport(); err != nil || !strings.Contains(report, "DATA RACE") {
		t.Errorf("the report of a racing plugin is %q, %v", report, err)
	}
}
