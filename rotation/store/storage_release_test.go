package store_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// TestStorageOfReleasesOpens opens the mounts that released commits stored. Each has a single account with a signer and a proxy, a pair
// whose directory has rotated its own password, a retired password, and a hold.
func TestStorageOfReleasesOpens(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "511a03e", openRelease)
}

func openRelease(t *testing.T, file string) {
	t.Helper()
	m, written := openGolden(t, file)
	trustStoredCertificates(m)
	write := func(path string) map[string]any { return m.Put(path, nil).Data }

	wantServed := func(name string, version int) {
		t.Helper()
		creds := m.Read("creds/" + name)
		if !m.Sim.Pod().HasPassword(creds["username"].(string), creds["password"].(string)) || creds["credential_version"] != version {
			t.Errorf("creds/%s has version %v, want version %d with the password that Oracle accepts", name, creds["credential_version"], version)
		}
	}

	ok := map[string]any{"state": "ok", "severity": "ok"}
	for name, version := range written.Versions {
		wantServed(name, version)
		mounttest.AssertFields(t, name+" is opened", m.Read("status/"+name), ok)
		mounttest.AssertFields(t, name+" is checked", write("check/"+name), ok)
		mounttest.AssertFields(t, name+" is rotated", write("rotate/"+name), ok)
		wantServed(name, version+1)
	}

	mounttest.AssertFields(t, "the directory is rotated", write("directories/pod/rotate"), map[string]any{"state": "ok"})
	mounttest.AssertFields(t, "the retired password", write("check/retired"), map[string]any{
		"state": "ok", "access": "token", "password_invalidated": true,
	})
	mounttest.AssertFields(t, "the hold", write("check/held"), map[string]any{"state": "rejected", "held": true, "refused_logins": 1})

	m.Read("token/gl")
	m.Read("token/retired")
	m.Read("connector/gl")
	for _, user := range m.Sim.Pod().States() {
		if user.RefusedInARowMax > 0 {
			t.Errorf("Oracle refused a login of %s", user.Name)
		}
	}
}

// In this mount, only patterns in allowed_server_hosts admit the two addresses of the identity domain's integrations.
func TestUpgradedDirectoryKeepsRotatingAtAddressesInUse(t *testing.T) {
	t.Parallel()
	m, written := openGolden(t, "testdata/storage-6d67d466.json")
	trustStoredCertificates(m)
	m.Delete("integrations/retired")
	second := mounttest.NewTLSPod(t, oraclesim.User{Name: "API_SECOND", Password: mounttest.Password})
	m.Put("integrations/second", m.Fields(map[string]any{
		"server_url": second.URL(), "ca_cert": string(second.CACertPEM()), "username": "API_SECOND", "directory": "domain",
	}))
	m.RefusedAs(usererror.RotationFailed, logical.UpdateOperation, "rotate/second", nil, "allowed_server_hosts")

	for month := range 2 {
		m.SkipTime(31 * account.Day)
		sweepToTheEnd(m)
		sweepToTheEnd(m) // a check may have been due first

		for _, name := range []string{"gl", "other"} {
			creds := m.Read("creds/" + name)
			if !m.Sim.Pod().HasPassword(creds["username"].(string), creds["password"].(string)) ||
				creds["credential_version"] != written.Versions[name]+month+1 {
				t.Fatalf("the schedule did not rotate %s in month %d: %v", name, month+1, m.Read("status/"+name))
			}
		}
		m.Backend.Cleanup(t.Context())
	}
}

// sweepToTheEnd is like Mount.Sweep, but also waits for work that outlasts the request's ten seconds, as it can with the race detector.
func sweepToTheEnd(m *mounttest.Mount) {
	m.T.Helper()
	m.Sweep()
	for remaining := ""; remaining != "0"; {
		remaining = fmt.Sprint(m.Put("sweep", map[string]any{"wait": 10}).Data["remaining"])
	}
}

// TestReleasedSettingsAndLockSurviveUpgrade checks what the mounts of d24cafb7 and later store beyond those of earlier releases.
//
// It does not run in parallel with other tests, because its lookup has a limit in real time, which they can use up on a slow machine.
func TestReleasedSettingsAndLockSurviveUpgrade(t *testing.T) {
	forReleasesSince(t, "d24cafb7", checkSettingsAndLock)
}

func checkSettingsAndLock(t *testing.T, file string) {
	t.Helper()
	m, _ := openGolden(t, file)
	mounttest.AssertFields(t, "the configuration", m.Read("config"), map[string]any{"lookup_period": 17 * 60})

	// Patterns admit both addresses, but only that of gl is stored as the directory's own pod.
	m.Put("rotate/gl", map[string]any{"dry_run": true})
	m.RefusedAs(usererror.RotationFailed, logical.UpdateOperation, "rotate/other", nil, "allowed_server_hosts")

	mounttest.AssertFields(t, "disabled", m.Read("status/disabled"), map[string]any{"disabled": true, "reason": "disabled_in_vault"})
	m.RefusedAs(usererror.Disabled, logical.ReadOperation, "creds/disabled", nil)

	mounttest.AssertFields(t, "the lock", m.Read("status/locked"), map[string]any{"state": "locked", "reason": "account_locked", "held": true})
	// The new simulator has no lock, so a check sees an unlock.
	checked := m.Put("check/locked", nil).Data
	mounttest.AssertFields(t, "the unlock", checked, map[string]any{"reason": "unlocked_waiting", "held": true})
}

// TestReleasedChangeByHandSurvivesUpgrade finishes a change of a password that began with a released commit.
func TestReleasedChangeByHandSurvivesUpgrade(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "26a7c401", finishChangeByHand)
}

func finishChangeByHand(t *testing.T, file string) {
	t.Helper()
	m, written := openGolden(t, file)

	// Somebody has stored a new password with change-password, which no login has verified yet.
	status := m.Read("status/changing")
	mounttest.AssertFields(t, "the change", status, map[string]any{"reason": "disabled_in_vault", "credential_version": 2})
	if status["paused_until"] == nil {
		t.Error("the change has lost its pause")
	}
	m.RefusedAs(usererror.Disabled, logical.ReadOperation, "creds/changing", nil)

	m.Patch("integrations/changing", map[string]any{"disabled": false, "paused_until": nil, "cas": 2})
	checked := m.Put("check/changing", nil).Data
	mounttest.AssertFields(t, "the finished change", checked, map[string]any{"state": "ok"})
	mounttest.AssertFields(t, "its password", m.Read("creds/changing"), map[string]any{"password": written.Live["API_CHANGING"]})
}

func TestReleasedProbeSurvivesUpgrade(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "7e167ad5", checkProbe)
}

func checkProbe(t *testing.T, file string) {
	t.Helper()
	const probe = "11.13.18.05/erpintegrations?limit=1"
	m, _ := openGolden(t, file)

	opened := m.Read("status/probed")
	checked := m.Put("check/probed", nil).Data

	mounttest.AssertFields(t, "the integration", m.Read("integrations/probed"), map[string]any{"probes": map[string]string{"GL": probe}})
	for what, status := range map[string]map[string]any{"opened": opened, "checked": checked} {
		mounttest.AssertFields(t, what, status, map[string]any{"state": "ok", "reason": "no_rows"})
		mounttest.AssertFields(t, what+", GL", moduleOf(status, "GL"), map[string]any{"result": "empty", "http_status": 200, "probe": probe})
	}
}

func TestReleasedForbiddenModuleSurvivesUpgrade(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "7e167ad5", checkForbiddenModule)
}

func checkForbiddenModule(t *testing.T, file string) {
	t.Helper()
	m, _ := openGolden(t, file)

	opened := m.Read("status/forbidden")
	checked := m.Put("check/forbidden", nil).Data

	mounttest.AssertFields(t, "opened", opened, map[string]any{"state": "limited", "severity": "warning", "reason": "module_forbidden"})
	mounttest.AssertFields(t, "opened, GL", moduleOf(opened, "GL"), map[string]any{"result": "accessible", "http_status": 200})
	mounttest.AssertFields(t, "opened, AP", moduleOf(opened, "AP"), map[string]any{"result": "forbidden", "http_status": 403})
	// The new simulator denies nothing, so a check sees that the privilege is back.
	mounttest.AssertFields(t, "checked", checked, map[string]any{"state": "ok", "reason": "logged_in"})
	mounttest.AssertFields(t, "checked, AP", moduleOf(checked, "AP"), map[string]any{"result": "accessible", "http_status": 200})
}

func TestReleasedExplanationsSurviveUpgrade(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "a6eb7c19", checkExplanations)
}

func checkExplanations(t *testing.T, file string) {
	t.Helper()
	const lockWords = "Locked by the help desk"
	m, _ := openGolden(t, file)

	// Oracle rejected a check with other words, and then a release with these.
	mounttest.AssertFields(t, "the password", m.Read("status/explained"), map[string]any{
		"state": "rejected", "held": true, "refused_logins": 2, "oracle_message": lockWords, "release_refused": true,
	})
	mounttest.AssertFields(t, "the token", m.Read("status/token"), map[string]any{"state": "rejected", "reason": "token_refused"})

	for name, words := range map[string]string{
		"explained": lockWords,
		"token":     "The token's audience is wrong",
		"forbidden": "You may not have the necessary roles and privileges",
	} {
		if advice := mounttest.AdviceOf(m.Read("status/" + name)); !strings.Contains(advice, words) {
			t.Errorf("status/%s says %q, want %q in it", name, advice, words)
		}
	}
}

func TestReleasedFaultsSurviveUpgrade(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "a6eb7c19", checkFaults)
}

func checkFaults(t *testing.T, file string) {
	t.Helper()
	m, _ := openGolden(t, file)
	report := m.Read("report")

	// The signer failed twice. Of a directory's failures, only the first is stored.
	for list, want := range map[string]time.Duration{"signers": 3 * time.Second, "directories": 0} {
		row := rowOf(t, report, list, "down")
		mounttest.AssertFields(t, list, row, map[string]any{"state": "unreachable"})

		failures, _ := row["failures"].(map[string]any)
		first, err := time.Parse(time.RFC3339, fmt.Sprint(failures["first_time"]))
		mounttest.Must(t, err)
		mounttest.AssertFields(t, list, failures, map[string]any{"last_time": mounttest.FormatTime(first.Add(want))})
	}

	// This directory's fault ended with the answer to a ping.
	mounttest.AssertFields(t, "pinged", rowOf(t, report, "directories", "pinged"), map[string]any{"state": "unchecked", "failures": nil})
}

func TestReleasedMissedWindowSurvivesUpgrade(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "a6eb7c19", checkMissedWindow)
}

func checkMissedWindow(t *testing.T, file string) {
	t.Helper()
	m, _ := openGolden(t, file)

	opened := m.Read("status/window")
	rotated := m.Put("rotate/window", nil).Data

	// Five rotations failed, which stops them only because their window has closed.
	mounttest.AssertFields(t, "opened", opened, map[string]any{"state": "ok", "severity": "warning", "reason": "rotation_stopped"})
	mounttest.AssertFields(t, "rotated", rotated, map[string]any{"state": "ok", "severity": "ok", "credential_version": 2})
}

func TestReleasedInheritedLifetimeSurvivesUpgrade(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "a6eb7c19", checkInheritedLifetime)
}

func checkInheritedLifetime(t *testing.T, file string) {
	t.Helper()
	m, _ := openGolden(t, file)

	// The policy default had 60 days when the other was created.
	for name, days := range map[string]int{"inherited": 60, "default": 90} {
		mounttest.AssertFields(t, name, m.Read("policies/"+name), map[string]any{"password_max_age": days * 24 * 60 * 60})
	}
}

func TestReleasedRefusalOfTokenSurvivesUpgrade(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "093c1865", checkRefusalOfToken)
}

func checkRefusalOfToken(t *testing.T, file string) {
	t.Helper()
	m, _ := openGolden(t, file)

	// The pod rejected the tokens of both, but only one was released afterwards.
	for name, want := range map[string]any{"released": true, "token": nil} {
		mounttest.AssertFields(t, name, m.Read("status/"+name), map[string]any{"reason": "token_refused", "release_refused": want})
	}
}

// In these mounts, two integrations have had a password and a signer for 40 days. Two days ago, applications read a token of each, and
// the password of passwordread.
func TestReleasedReadsSurviveUpgrade(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "093c1865", checkReads)
}

func checkReads(t *testing.T, file string) {
	t.Helper()
	for name, want := range map[string]struct {
		readers, severity string
		unused            any
	}{
		"tokenread":    {"", "warning", true},
		"passwordread": {"approle-payroll entity-7, 2 days ago", "critical", nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m, _ := openGolden(t, file)
			trustStoredCertificates(m)

			// A check rewrites the stored reads, so they must survive that and a restart too.
			opened := m.Read("status/" + name)
			m.Put("check/"+name, nil)
			m.Restart()

			for what, status := range map[string]map[string]any{"opened": opened, "rewritten": m.Read("status/" + name)} {
				days, readers := readsIn(t, status)
				if days != 40 || readers != want.readers {
					t.Errorf("%s: %d days of reads by %q, want 40 days by %q", what, days, readers, want.readers)
				}
				mounttest.AssertFields(t, what, status, map[string]any{"password_unused": want.unused, "token_move_proved": want.unused})
			}
			if dryRun := map[string]any{"dry_run": true}; want.unused == nil {
				m.RefusedAs(usererror.PasswordNeeded, logical.UpdateOperation, "retire/"+name, dryRun)
			} else {
				mounttest.AssertFields(t, "the retirement", m.Put("retire/"+name, dryRun).Data, map[string]any{"result": "would_retire"})
			}

			// A rejected password is a warning if applications read nothing but tokens. The login of gl rules out the end of password
			// logins, whatever today's date is.
			mounttest.Must(t, m.Sim.Pod().SetPassword("API_"+name, "Somebody-Elses-1"))
			m.Put("check/"+name, nil)
			m.Put("check/gl", nil)
			mounttest.AssertFields(t, "rejected", m.Read("status/"+name), map[string]any{"password_refused": true, "severity": want.severity})
		})
	}
}

func TestReleasedDeadlineSurvivesUpgrade(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "ad3cd29c", checkDeadline)
}

func checkDeadline(t *testing.T, file string) {
	t.Helper()
	m, _ := openGolden(t, file)

	mounttest.AssertFields(t, "the configuration", m.Read("config"), map[string]any{"password_end_date": "2099-01-01"})
	mounttest.AssertFields(t, "the report", m.Read("report"), map[string]any{"password_end_time": "2099-01-01T00:00:00Z"})
}

// In these mounts, a proxy has reported three failed logins, and Oracle has then rejected the engine's check.
func TestReleasedReportOfProxySurvivesUpgrade(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "ad3cd29c", checkReportOfProxy)
}

func checkReportOfProxy(t *testing.T, file string) {
	t.Helper()
	m, _ := openGolden(t, file)

	status := m.Read("status/reported")
	creds := m.ReadWith("creds/reported", map[string]any{"watch": true})

	mounttest.AssertFields(t, "the status", status, map[string]any{"state": "rejected", "held": true, "refused_logins": 1})
	mounttest.AssertFields(t, "the credential", creds, map[string]any{"password_state": "refused", "failed_logins": 1, "reported_logins": 3})
}

// In these mounts, the secret of client was regenerated 360 days ago, and its policy allows 365.
func TestReleasedClientSecretSurvivesUpgrade(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "a4e61278", checkClientSecret)
}

func checkClientSecret(t *testing.T, file string) {
	t.Helper()
	m := openWithClients(t, file, map[string]string{mounttest.OAuthID: mounttest.OAuthSecret})

	old := map[string]any{"state": "ok", "reason": "client_secret_old", "client_id": mounttest.OAuthID, "credential_version": 2}
	mounttest.AssertFields(t, "opened", m.Read("status/client"), old)
	mounttest.AssertFields(t, "checked", m.Put("check/client", nil).Data, old)
	for _, path := range []string{"creds/client", "token/client"} {
		if !m.OracleAccepts(m.Read(path)) {
			t.Errorf("an application that reads %s cannot log in", path)
		}
	}

	// A playbook cannot bring back the earlier secret, but a new one ends the warning.
	earlier := map[string]any{"client_secret": "idcscs-earlier", "verify_connection": false}
	m.RefusedAs(usererror.TokenDenied, logical.PatchOperation, "integrations/client", earlier)
	mounttest.Must(t, m.Sim.Pod().Domain.SetApplicationSecret(mounttest.OAuthID, "idcscs-next"))
	m.Patch("integrations/client", map[string]any{"client_secret": "idcscs-next"})
	mounttest.AssertFields(t, "regenerated", m.Read("status/client"), map[string]any{"severity": "ok", "credential_version": 3})
}

// In these mounts, the identity domain has refused the secret of denied, and has answered three checks of silent with a 503.
func TestReleasedFaultsOfClientSecretsSurviveUpgrade(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "a4e61278", checkFaultsOfClientSecrets)
}

func checkFaultsOfClientSecrets(t *testing.T, file string) {
	t.Helper()
	m := openWithClients(t, file, map[string]string{"API_DENIED": "idcscs-denied", "API_SILENT": "idcscs-silent"})

	for name, want := range map[string]map[string]any{
		"denied": {"reason": "token_denied", "failing_url": nil},
		"silent": {"reason": "domain_unreachable", "failing_url": m.Sim.DomainURL()},
	} {
		mounttest.AssertFields(t, name+" is opened", m.Read("status/"+name), want)
		// The new simulator accepts both secrets.
		mounttest.AssertFields(t, name+" is checked", m.Put("check/"+name, nil).Data, map[string]any{"state": "ok", "failing_url": nil})
	}
}

// In these mounts, moved has gone from a password to a client secret, and left the other way.
func TestReleasedMovesOfClientSecretsSurviveUpgrade(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "a4e61278", checkMovesOfClientSecrets)
}

func checkMovesOfClientSecrets(t *testing.T, file string) {
	t.Helper()
	m := openWithClients(t, file, map[string]string{"API_MOVED_CLIENT": "idcscs-moved"})

	for name, former := range map[string]string{"moved": "API_MOVED", "left": "API_LEFT_CLIENT"} {
		mounttest.AssertFields(t, name, m.Read("integrations/"+name), map[string]any{"former_usernames": []string{former}})
		if !m.OracleAccepts(m.Read("creds/" + name)) {
			t.Errorf("an application that reads creds/%s cannot log in", name)
		}
	}

	users, _ := m.Put("retire/left/invalidate", nil).Data["users"].([]map[string]any)
	if len(users) != 1 {
		t.Fatalf("the invalidation is about %v, want one user", users)
	}
	mounttest.AssertFields(t, "the secret that has left", users[0], map[string]any{"is_client_secret": true, "complete": false})
}

// In these mounts, an unverified write has overwritten the password that the engine generated, which is still the valid one.
func TestReleasedOverwrittenPasswordSurvivesUpgrade(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "2d1faaf9", checkOverwrittenPassword)
}

func checkOverwrittenPassword(t *testing.T, file string) {
	t.Helper()
	m, _ := openGolden(t, file)
	mounttest.AssertFields(t, "opened", m.Read("creds/overwritten"), map[string]any{"password": "Mistyped-Horse-1", "credential_version": 3})

	m.Put("reconcile/overwritten", map[string]any{"action": "use_previous"})

	if !m.OracleAccepts(m.Read("creds/overwritten")) {
		t.Error("an application that reads creds/overwritten cannot log in")
	}
}

// In these mounts, the move planned was written twice, and replaced has more events than fit into its record.
func TestReleasedMoveAndHistorySurviveUpgrade(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "2d1faaf9", checkMoveAndHistory)
}

func checkMoveAndHistory(t *testing.T, file string) {
	t.Helper()
	m, _ := openGolden(t, file)

	mounttest.AssertFields(t, "the move", m.Read("moves/planned"), map[string]any{
		"server_url": mounttest.Alias(m.Sim.URL()), "new_server_url": "https://localhost:2",
	})
	if events, _ := m.Read("history/replaced")["events"].([]any); len(events) != 42 {
		t.Errorf("the history has %d events, want 42", len(events))
	}
}

// In these mounts, removed and fresh have a signer, and an identity domain that may invalidate their passwords. After 40 days of recorded
// reads and a read of a token, retire/ has removed the password of removed, but not invalidated it. The reads of fresh have been recorded
// for three days, and an application read its token yesterday.
func TestReleasedMovesToTokensSurviveUpgrade(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "3edc23f3", checkMovesToTokens)
}

func checkMovesToTokens(t *testing.T, file string) {
	t.Helper()
	m, _ := openGolden(t, file)
	trustStoredCertificates(m)

	fresh := m.Read("status/fresh")
	if days, readers := readsIn(t, fresh); days != 3 || readers != "" {
		t.Errorf("fresh has %d days of reads by %q, want 3 days by nobody", days, readers)
	}
	mounttest.AssertFields(t, "fresh", fresh, map[string]any{"password_unused": true})

	for name, access := range map[string]string{"removed": "token", "fresh": "both"} {
		want := map[string]any{"state": "ok", "access": access, "password_invalidated": nil}
		mounttest.AssertFields(t, name+" is opened", m.Read("status/"+name), want)
		mounttest.AssertFields(t, name+" is checked", m.Put("check/"+name, nil).Data, want)
		if !m.OracleAccepts(m.Read("token/" + name)) {
			t.Errorf("an application that reads token/%s cannot log in", name)
		}

		// The reads of fresh count from the start of their recording. That commit has erased those of removed.
		m.RefusedAs(usererror.PasswordNeeded, logical.UpdateOperation, "retire/"+name, map[string]any{"invalidate": true})
	}
}

// In these mounts, imported is a single account with a directory, which was stored with auto_rotate=false and never rotated.
func TestReleasedImportSurvivesUpgrade(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "3edc23f3", checkImport)
}

func checkImport(t *testing.T, file string) {
	t.Helper()
	m, _ := openGolden(t, file)

	want := map[string]any{"state": "ok", "access": "password", "auto_rotate": false, "credential_version": 1}
	mounttest.AssertFields(t, "opened", m.Read("status/imported"), want)
	mounttest.AssertFields(t, "checked", m.Put("check/imported", nil).Data, want)
	if !m.OracleAccepts(m.Read("creds/imported")) {
		t.Error("an application that reads creds/imported cannot log in")
	}
}

// In these mounts, an administrator has dated the client secret of the directory domain 100 days back.
func TestReleasedDateOfDirectorySecretSurvivesUpgrade(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "3edc23f3", checkDateOfDirectorySecret)
}

func checkDateOfDirectorySecret(t *testing.T, file string) {
	t.Helper()
	m, _ := openGolden(t, file)

	set, err := time.Parse(time.RFC3339, fmt.Sprint(m.Read("directories/domain")["client_secret_set_time"]))
	mounttest.Must(t, err)

	if days := int(time.Since(set) / account.Day); days != 100 {
		t.Errorf("the client secret is %d days old, want 100", days)
	}
}

// In these mounts, vendor and vendorlocked are watched, and an administrator has locked the second.
func TestReleasedWatchedUsersSurviveUpgrade(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "06c56471", checkWatchedUsers)
}

func checkWatchedUsers(t *testing.T, file string) {
	t.Helper()
	m, _ := openGolden(t, file)

	for name, reason := range map[string]string{"vendor": "watched", "vendorlocked": "account_locked"} {
		mounttest.AssertFields(t, name+" is opened", m.Read("status/"+name), map[string]any{"access": "none", "reason": reason})
		// The new simulator has no lock.
		mounttest.AssertFields(t, name+" is checked", m.Put("check/"+name, nil).Data, map[string]any{"access": "none", "reason": "watched"})
		m.RefusedAs(usererror.NoPassword, logical.ReadOperation, "creds/"+name, nil)

		if logins := m.Sim.Pod().Logins("API_" + name); len(logins) > 0 {
			t.Errorf("got %d logins of %s, want none", len(logins), name)
		}
	}
}

// In these mounts, loginonly and handedover have modules=none. The second was watched until it got its password.
func TestReleasedUsersWithoutModulesSurviveUpgrade(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "06c56471", checkUsersWithoutModules)
}

func checkUsersWithoutModules(t *testing.T, file string) {
	t.Helper()
	m, _ := openGolden(t, file)

	for name, autoRotate := range map[string]bool{"loginonly": true, "handedover": false} {
		mounttest.Must(t, m.Sim.Pod().SetPrivilege("API_"+name, "GL", oraclesim.AccessDenied))

		want := map[string]any{"state": "ok", "reason": "login_only", "access": "password"}
		mounttest.AssertFields(t, name+" is opened", m.Read("status/"+name), want)
		mounttest.AssertFields(t, name+" is checked", m.Put("check/"+name, nil).Data, want)
		mounttest.AssertFields(t, name, m.Read("integrations/"+name), map[string]any{"modules": []string{"none"}, "auto_rotate": autoRotate})
		mounttest.AssertFields(t, name+" is read", m.Read("creds/"+name), map[string]any{"password": mounttest.Password})
	}
}

// In these mounts, the reads of proved and late have been recorded for 40 days. Applications have read tokens of proved throughout, and
// retire/ has then removed its password. The first token of late was read ten days ago.
func TestReleasedTimesOfTokenReadsSurviveUpgrade(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "06c56471", checkTimesOfTokenReads)
}

func checkTimesOfTokenReads(t *testing.T, file string) {
	t.Helper()
	m, _ := openGolden(t, file)
	trustStoredCertificates(m)

	for name, proved := range map[string]any{"proved": true, "late": nil} {
		// A check rewrites the stored reads, so they must survive that and a restart too.
		opened := m.Read("status/" + name)
		m.Put("check/"+name, nil)
		m.Restart()

		want := map[string]any{"token_move_proved": proved}
		mounttest.AssertFields(t, name+" is opened", opened, want)
		mounttest.AssertFields(t, name+" is rewritten", m.Read("status/"+name), want)
	}

	invalidate := map[string]any{"invalidate": true, "dry_run": true}
	m.Put("retire/proved", invalidate)
	m.RefusedAs(usererror.PasswordNeeded, logical.UpdateOperation, "retire/late", invalidate)
}

// In these mounts, the identity domain has shown why Oracle would reject four passwords. The user of locked is locked, and that of inactive
// is deactivated. A person has unlocked the user of unlocked a few minutes ago. The password of elsewhere was replaced in Oracle, and a
// login with the stored one has failed.
func TestReleasedWithheldPasswordsSurviveUpgrade(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "06c56471", checkWithheldPasswords)
}

func checkWithheldPasswords(t *testing.T, file string) {
	t.Helper()
	m, written := openGolden(t, file)
	pod := m.Sim.Pod()
	mounttest.Must(t, pod.Lock("API_LOCKED"))
	mounttest.Must(t, pod.Disable("API_INACTIVE"))

	// The replaced password keeps the date that the release has seen, because a later one would allow a login.
	view, _ := m.Read("status/elsewhere")["directory_view"].(map[string]any)
	replacedAt, err := time.Parse(time.RFC3339, fmt.Sprint(view["password_set_time"]))
	mounttest.Must(t, err)
	mounttest.Must(t, pod.RemoveUser("API_ELSEWHERE"))
	mounttest.Must(t, pod.AddUser(oraclesim.User{Name: "API_ELSEWHERE", Password: written.Live["API_ELSEWHERE"], PasswordSet: replacedAt}))

	for name, reason := range map[string]account.Reason{
		"locked":    account.ReasonLocked,
		"inactive":  account.ReasonInactive,
		"unlocked":  account.ReasonUnlockedWaiting,
		"elsewhere": account.ReasonSetElsewhere,
	} {
		wantWithheld := func(when string, status map[string]any) {
			t.Helper()
			mounttest.AssertFields(t, name+" is "+when, status, map[string]any{"reason": reason, "held": true})
			m.RefusedAs(usererror.PasswordWithheld, logical.ReadOperation, "creds/"+name, nil)
		}

		wantWithheld("opened", m.Read("status/"+name))
		wantWithheld("checked", m.Put("check/"+name, nil).Data)

		byPerson := m.ReadWith("creds/"+name, map[string]any{"watch": true})
		mounttest.AssertFields(t, name+" is read with watch", byPerson, map[string]any{"password": mounttest.Password})
		if logins := pod.Logins("API_" + name); len(logins) > 0 {
			t.Errorf("got %d logins of %s, want none", len(logins), name)
		}
	}
}

// In these mounts, the password of the directory undated was stored without its date 40 days ago.
func TestReleasedUndatedDirectorySurvivesUpgrade(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "06c56471", checkUndatedDirectory)
}

func checkUndatedDirectory(t *testing.T, file string) {
	t.Helper()
	m, _ := openGolden(t, file)

	mounttest.AssertFields(t, "undated", m.Read("directories/undated"), map[string]any{"severity": "warning", "reason": "expiry_unknown"})
}

// TestReleasedMountOpensWhole checks that the report has every stored integration, and the audit record every stored event.
func TestReleasedMountOpensWhole(t *testing.T) {
	t.Parallel()
	forReleasesSince(t, "a4e61278", checkWholeMount)
}

func checkWholeMount(t *testing.T, file string) {
	t.Helper()
	m, written := openGolden(t, file)
	report := m.Read("report")
	audit := m.Read("audit")

	stored := 0
	for key := range written.Entries {
		switch kind, name, _ := strings.Cut(key, "/"); kind {
		case "integration":
			rowOf(t, report, "integrations", name)
		case "audit":
			stored++
		}
	}

	if events, _ := audit["events"].([]any); len(events) != stored || audit["damaged"] != nil {
		t.Errorf("the audit record has %d events and %v damaged ones, want %d and none", len(events), audit["damaged"], stored)
	}
}

// openWithClients is like openGolden, with an identity domain that accepts the secrets, which are given by client ID.
func openWithClients(t *testing.T, file string, secrets map[string]string) *mounttest.Mount {
	t.Helper()
	m, _ := openGolden(t, file)
	for id, secret := range secrets {
		mounttest.Must(t, m.Sim.Pod().Domain.AddApplication(oraclesim.Application{ID: id, Secret: secret}))
	}
	return m
}

// readsIn returns for how many days a status has recorded reads, and who has read the password when.
func readsIn(t *testing.T, status map[string]any) (days int, readers string) {
	t.Helper()
	daysSince := func(stamp any) int {
		at, err := time.Parse(time.RFC3339, fmt.Sprint(stamp))
		mounttest.Must(t, err)
		return int(time.Since(at) / account.Day)
	}

	usage, _ := status["usage"].(map[string]any)
	rows, _ := usage["password_readers"].([]any)
	for _, row := range rows {
		reader, _ := row.(map[string]any)
		readers += fmt.Sprintf("%s %s, %d days ago", reader["display_name"], reader["entity_id"], daysSince(reader["time"]))
	}
	return daysSince(usage["password_reads_since"]), readers
}

// forReleasesSince runs check in a parallel subtest for the commit first and each later one, with the file of the mount that it has stored.
func forReleasesSince(t *testing.T, first string, check func(t *testing.T, file string)) {
	t.Helper()
	commits := []string{
		"511a03e", "6d67d466", "d24cafb7", "26a7c401", "7e167ad5", "a6eb7c19", "093c1865", "ad3cd29c", "a4e61278", "2d1faaf9", "3edc23f3",
		"06c56471",
	}
	for _, commit := range commits[slices.Index(commits, first):] {
		t.Run(commit, func(t *testing.T) {
			t.Parallel()
			check(t, "testdata/storage-"+commit+".json")
		})
	}
}

// rowOf returns the named row in one of a report's lists.
func rowOf(t *testing.T, report map[string]any, list, name string) map[string]any {
	t.Helper()
	rows, _ := mounttest.AsJSON(t, report)[list].([]any)
	for _, row := range rows {
		if fields, _ := row.(map[string]any); fields["name"] == name {
			return fields
		}
	}

	t.Fatalf("the report's %s are %v, want %s among them", list, rows, name)
	return nil
}

// moduleOf returns what a status says about a module, or nil.
func moduleOf(status map[string]any, code string) map[string]any {
	modules, _ := status["modules"].(map[string]any)
	module, _ := modules[code].(map[string]any)
	return module
}
