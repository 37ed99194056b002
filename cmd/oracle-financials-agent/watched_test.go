//go:build sim

package main

import (
	"encoding/csv"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/export"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// onWatchingSite runs test with the watched user api_vendor, and the ordinary integration api_gl beside it.
func onWatchingSite(t *testing.T, test func(domainSite)) {
	onDomainSite(t, []string{"API_VENDOR", "API_GL"}, func(s domainSite) {
		s.connect("idm")
		s.want(s.watchOf("API_VENDOR"), 0)
		s.want(s.importOf("username,password", "API_GL,PASSWORD"), 0)
		s.Pass(time.Hour)
		test(s)
	})
}

func TestCommandsLeaveWatchedUserAlone(t *testing.T) {
	t.Parallel()
	const unchanged, skipped, stillValid = "api_vendor unchanged", "api_vendor skipped", "API_VENDOR may still log in"
	onWatchingSite(t, func(s domainSite) {
		s.want("set api_gl auto_rotate=true", 0)
		must(s.t, s.Pod.Lock("API_VENDOR"))
		s.Pass(2 * time.Minute)

		for _, mode := range []string{" --dry-run", " --yes"} {
			s.want("rotate --all"+mode, 0, unchanged)
			s.want("rotate api_vendor --before now"+mode, 2, skipped, "in Fusion", "!replace")
			s.want("replace --all --before now"+mode, 1, skipped, "in Fusion", stillValid, "!change-password")
			s.want("recover --pod "+s.URL+" --before now"+mode, 1, skipped, "in Fusion", stillValid)
			s.want("retire api_vendor --invalidate --force"+mode, 2, skipped)
		}
		s.want("rotate api_vendor --yes", 3, "watched")
		s.want("release --all", 0, unchanged)
		s.want("release api_vendor --count-reset", 0, unchanged)

		s.wantUntouched("API_VENDOR")
	})
}

func TestSetGivesWatchedUserNoLogin(t *testing.T) {
	t.Parallel()
	onWatchingSite(t, func(s domainSite) {
		s.write("policies/other", map[string]any{"rotation_period": "30d"})
		s.want("set api_vendor policy=other --dry-run", 0, "1 planned", "!rotated")

		for _, field := range []string{"auto_rotate=true", "auto_rotate=null", "password_set_time=2026-05-01", "proxy_url=https://proxy.example.com"} {
			s.want("set --all "+field+" --dry-run", 0, "api_vendor unchanged")
			s.want("set api_vendor "+field, 2, "api_vendor skipped")
			s.want("set --all owner=Tax "+field+" --dry-run", 1, "api_vendor skipped", "api_gl planned")
		}
		s.want("set api_v* signer=fin", 0, "api_vendor unchanged")
		s.want("set api_vendor directory=null", 2, "api_vendor failed")
		s.want("set --all policy=other modules=none owner=Tax auto_rotate=false", 0, "2 done")

		s.wantField("status/api_vendor", "reason", "watched")
		s.wantUntouched("API_VENDOR")
	})
}

func TestCheckOfWatchedUserAsksOnlyDomain(t *testing.T) {
	t.Parallel()
	onWatchingSite(t, func(s domainSite) {
		s.want("check api_vendor --dry-run", 0, "!log in")
		s.want("check api_vendor", 0, "!login works")
		s.want("plan", 0)
		s.want("sweep", 0)

		must(s.t, s.Pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusServiceUnavailable, Domain: true}))
		s.Pass(time.Minute)
		s.want("check api_vendor", 3, "identity domain")
		s.Pod.ClearFaults()

		must(s.t, s.Pod.Lock("API_VENDOR"))
		s.Pass(5 * time.Minute)
		s.want("check api_vendor", 2, "locked", "!change-password", "!release")
		s.want("history api_vendor", 0, "locked")
		s.wantUntouched("API_VENDOR")
	})
}

func TestMoveTakesWatchedUserAlong(t *testing.T) {
	t.Parallel()
	onWatchingSite(t, func(s domainSite) {
		s.connect("idm", "allowed_server_hosts", podAddress+","+newAddress)
		s.write("moves/pod", map[string]any{"server_url": s.URL, "new_server_url": s.NewURL})

		s.want("move pod --dry-run", 0, "2 planned")
		s.want("move pod --yes", 0, "2 done")

		s.wantField("status/api_vendor", "server_url", s.NewURL)
		s.wantField("status/api_vendor", "reason", "watched")
		s.wantUntouched("API_VENDOR")
	})
}

func TestExportHasNoFalseFigureOfWatchedUser(t *testing.T) {
	t.Parallel()
	onWatchingSite(t, func(s domainSite) {
		for _, change := range []func(string) error{s.Pod.Lock, s.Pod.Unlock, func(user string) error { return s.Pod.SetPassword(user, "Vendor-Horse-2") }} {
			must(s.t, change("API_VENDOR"))
			s.Pass(time.Hour)
		}

		for _, deleted := range []bool{false, true} {
			if deleted {
				_, err := s.Vault.Logical().DeleteWithContext(s.t.Context(), siteMount+"/integrations/api_vendor")
				must(s.t, err)
				s.Pass(time.Minute)
			}
			folder := filepath.Join(s.t.TempDir(), "evidence")
			s.want("export "+folder, 0)

			rows := readInventory(s.t, folder)
			for column, want := range map[string]string{"compliance": "unknown", "oldest_password_days": "", "auto_rotate": "false"} {
				if got := rows["api_vendor"][column]; got != want {
					s.t.Errorf("deleted = %t: %s = %q, want %q", deleted, column, got, want)
				}
			}
			if got := rows["api_gl"]["oldest_password_days"]; got != "0" {
				s.t.Errorf("oldest_password_days of a new stored password = %q, want 0", got)
			}

			var evidence struct{ Events []export.Event }
			text, err := os.ReadFile(filepath.Join(folder, "export.json"))
			must(s.t, err)
			must(s.t, json.Unmarshal(text, &evidence))
			for _, kind := range []string{"lock", "password_set_elsewhere"} {
				if !slices.ContainsFunc(evidence.Events, func(e export.Event) bool { return e.EntryName == "api_vendor" && string(e.Kind) == kind }) {
					s.t.Errorf("the export has no event %s of the watched user", kind)
				}
			}
		}
	})
}

// readInventory returns the cells of an export's inventory, by the name of the integration and then by column.
func readInventory(t *testing.T, folder string) map[string]map[string]string {
	text, err := os.ReadFile(filepath.Join(folder, "inventory.csv"))
	must(t, err)
	table, err := csv.NewReader(strings.NewReader(string(text))).ReadAll()
	must(t, err)

	rows := map[string]map[string]string{}
	for _, cells := range table[1:] {
		row := map[string]string{}
		for i, column := range table[0] {
			row[column] = cells[i]
		}
		rows[row["name"]] = row
	}
	return rows
}
