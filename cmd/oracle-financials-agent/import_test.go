//go:build sim

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestImportWatchesListOfNames(t *testing.T) {
	t.Parallel()
	onDomainSite(t, []string{"API_A", "API_B", "API_C"}, func(s domainSite) {
		s.connect("idm")
		s.want(s.importOf("username,password", "API_C,PASSWORD"), 0)
		must(s.t, s.Pod.Lock("API_B"))
		watch := s.watchOf("API_A", "API_B", "API_C")

		s.Pod.ResetLogs()
		s.want(watch+" --dry-run", 0, "2 planned, 1 unchanged", "directory idm", "!verified", "!rotate")
		s.wantField("integrations/api_a", "username", "")
		if requests := s.Pod.Requests(); len(requests) > 0 {
			s.t.Errorf("the dry run sent %d requests to Oracle, want none", len(requests))
		}

		s.want(watch, 0, "2 done, 1 unchanged", "directory idm", "state locked", "expiry 2026-", "!verified", "!rotate", "!tokens")
		s.want(watch, 0, "3 unchanged")
		s.wantField("status/api_a", "reason", "watched")
		s.wantField("creds/api_c", "password", domainPassword)
		s.wantUntouched("API_A")
		s.wantUntouched("API_B")
	})
}

func TestImportSaysWhyUserCannotBeWatched(t *testing.T) {
	t.Parallel()
	onDomainSite(t, []string{"API_A"}, func(s domainSite) {
		const misplaced, hidden = "API_Xy7kq2Lm", "!y7kq2"
		watch := s.watchOf(misplaced)

		s.want(watch, 2, "setup", "--domain", hidden)
		s.connect("idm", "allowed_server_hosts", "local*")
		s.want(watch, 2, "setup", "--domain", hidden)
		s.connect("idm", "allowed_usernames", "API_A")
		s.want(watch, 2, "allowed_usernames of the directory idm", hidden)
		s.connect("idm", "allowed_integrations", "prod-*")
		s.want(watch, 2, "allowed_integrations of the directory idm", hidden)
		s.connect("idm", "allowed_integrations", "*")
		s.want(watch, 2, "does not know", hidden)
		s.want(watch+" --set directory=none", 2, "directory is none", hidden)
		s.want(s.watchOf("Konto", "API_A"), 1, "--map username=HEADING", "1 done, 1 failed")
		s.connect("second")
		s.want(watch, 2, "idm and second", hidden)
	})
}

func TestImportGivesWatchedUserItsPassword(t *testing.T) {
	t.Parallel()
	onDomainSite(t, []string{"API_A"}, func(s domainSite) {
		s.connect("idm")
		s.want(s.watchOf("username,owner", "API_A,Vendor"), 0)
		must(s.t, s.Pod.SetPrivilege("API_A", oraclesim.GeneralLedger, oraclesim.AccessDenied))

		s.want(s.importOf("username,signer", "API_A,fin"), 2, "1 skipped", "watch_only=false")

		// An outdated file must not lock the user, however often it is imported.
		for range 3 {
			s.want(s.importOf("username,password", "API_A,Outdated-Horse-1"), 2)
			s.Pass(time.Hour)
		}
		if logins := s.Pod.Logins("API_A"); len(logins) != 1 {
			s.t.Errorf("got %d logins with the outdated password, want 1", len(logins))
		}

		ca := filepath.Join(s.t.TempDir(), "ca.pem")
		must(s.t, os.WriteFile(ca, s.Pod.CACertPEM(), 0o600))
		right := s.importOf("username,password,owner", "API_A,PASSWORD,Tax") + " --set ca_cert=@" + ca
		s.want(right+" --dry-run", 0, "1 planned")
		s.wantField("status/api_a", "access", "none")

		s.want(right, 0, "was only watched", "modules=none", "other values for owner")
		s.wantField("creds/api_a", "password", domainPassword)
		s.wantField("integrations/api_a", "auto_rotate", "false")
		s.wantField("integrations/api_a", "ca_cert", strings.TrimSpace(string(s.Pod.CACertPEM())))
		s.want(right, 0, "1 unchanged")
	})
}

func TestImportGivesNewUserItsPodsDirectory(t *testing.T) {
	t.Parallel()
	const header, power = "username,password,directory,standby_username,standby_password", "rotate, replace and recover"
	onDomainSite(t, []string{"API_OLD", "API_A", "API_B", "API_C", "API_D", "API_E", "API_F", "OTHER"}, func(s domainSite) {
		s.want(s.importOf(header, "API_OLD,PASSWORD", "API_C,PASSWORD,,API_D,PASSWORD"), 1, "a standby needs one", "!"+power)
		s.connect("idm")
		s.connect("pattern", "allowed_server_hosts", "local*")

		sheet := s.importOf(header, "API_OLD,PASSWORD", "API_A,PASSWORD", "API_B,PASSWORD,None", "API_C,PASSWORD,,API_D,PASSWORD", "OTHER,PASSWORD")
		s.want(sheet+" --dry-run", 0, power, "directory=none")
		s.want(sheet, 0, "directory idm", power)
		s.want(sheet, 0, "5 unchanged", "!"+power, "!other values")
		for name, want := range map[string]string{"api_old": "<nil>", "api_a": "idm", "api_b": "<nil>", "api_c": "idm", "other": "<nil>"} {
			s.wantField("integrations/"+name, "directory", want)
		}

		s.want(s.importOf(header, "API_E,PASSWORD")+" --set directory=none", 0, "!"+power)
		s.wantField("integrations/api_e", "directory", "<nil>")

		s.connect("second")
		s.want(s.importOf(header, "API_F,PASSWORD"), 0, "idm and second", "!"+power)
		s.wantField("integrations/api_f", "directory", "<nil>")
	})
}

func TestImportStoresUserWithoutModules(t *testing.T) {
	t.Parallel()
	onDomainSite(t, []string{"API_A", "API_B", "API_C"}, func(s domainSite) {
		for _, user := range []string{"API_A", "API_C"} {
			must(s.t, s.Pod.SetPrivilege(user, oraclesim.GeneralLedger, oraclesim.AccessDenied))
		}

		sheet := s.importOf("username,password,modules", "API_A,PASSWORD,", "API_B,PASSWORD,None", "API_C,PASSWORD,GL")
		s.want(sheet, 1, "2 done, 1 failed", "Warning for api_a", "modules=none")
		s.want(sheet, 1, "2 unchanged, 1 failed", "!other values")
		s.wantField("status/api_a", "reason", "login_only")
		s.wantField("status/api_b", "reason", "login_only")

		s.want("set api_b modules=none", 0, "1 unchanged")
		s.want("set api_b modules=AP", 0, "1 done")
		s.want("set api_b modules=none", 0, "1 done")
	})
}

// thousandUsers returns names that the directory of a domainSite allows. With -short, it returns only a tenth of them.
func thousandUsers() (users []string) {
	count := 1000
	if testing.Short() {
		count = 100
	}

	for i := range count {
		users = append(users, fmt.Sprintf("API_%04d", i))
	}
	return users
}

// The smallest kind of identity domain allows 150 requests in a minute. The simulator counts by the second, so it allows two in each here.
func TestImportOutlastsDomainsRateLimit(t *testing.T) {
	t.Parallel()
	users := thousandUsers()
	onDomainSite(t, users, func(s domainSite) {
		s.connect("idm")
		must(s.t, s.Pod.SetSwitches(oraclesim.Switches{DomainRateLimit: 2}))
		began := time.Now()

		s.want(s.watchOf(users...), 0, fmt.Sprint(len(users), " done"))
		s.t.Logf("the import took %s", time.Since(began))
	})
}

// The import takes no time here, so nothing but the schedule spreads the checks.
func TestThousandWatchedUsersKeepToDomainsLimit(t *testing.T) {
	t.Parallel()
	const perMinute = 150
	users := thousandUsers()
	onDomainSite(t, users, func(s domainSite) {
		s.connect("idm")
		s.want(s.watchOf(users...), 0, fmt.Sprint(len(users), " done"))

		s.Pod.ResetLogs()
		s.Pass(20 * time.Minute)

		requests := s.Pod.Requests()
		first, most := 0, 0
		for last, r := range requests {
			if !r.Domain {
				s.t.Fatalf("the pod got a request for %s, want none", r.Path)
			}
			for r.Time.Sub(requests[first].Time) >= time.Minute {
				first++
			}
			most = max(most, last-first+1)
		}
		s.t.Logf("%d requests, and %d in the busiest minute", len(requests), most)
		if most > perMinute || len(requests) < len(users) {
			s.t.Errorf("got %d requests and %d in the busiest minute, want one for each user, and at most %d in a minute", len(requests), most, perMinute)
		}
	})
}

func TestImportNamesItsPodButNoOtherAddress(t *testing.T) {
	t.Parallel()
	onDomainSite(t, []string{"API_A"}, func(s domainSite) {
		const location = "pod " + podAddress + " in the mount " + siteMount

		s.want(s.importOf("username,password", "API_A,Outdated-Horse-1"), 2, location)
		s.want(s.importOf("username,password", "API_A,PASSWORD")+" --dry-run", 0, location)
		s.want(s.importOf("server_url,username,password", "xy7kq2.example.com,API_A,PASSWORD")+" --dry-run", 2, "mount "+siteMount, "!pod xy7kq2")
	})
}

func TestMoveNamesMountAndPod(t *testing.T) {
	t.Parallel()
	onDomainSite(t, []string{"API_A"}, func(s domainSite) {
		s.want(s.importOf("username,password", "API_A,PASSWORD"), 0)
		s.write("moves/prod", map[string]any{"server_url": s.URL, "new_server_url": s.NewURL})

		s.want("move prod --yes", 0, "pod "+podAddress+" in the mount "+siteMount)
	})
}
