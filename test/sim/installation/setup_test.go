//go:build sim

package installation_test

import (
	"hash/crc32"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A setup is one configuration of an installation. All its integrations share a pod, a directory and a signer.
type setup struct {
	accounts, access, directory, schedule, renewal, application, passwordsEnd string
}

// schedules holds the policy fields for the schedule that docs/rotation.md recommends, and for its alternatives.
var schedules = map[string]fields{
	"manual":  {},
	"expiry":  {"rotate_before_expiry": "21d"},
	"period":  {"rotation_period": "60d"},
	"monthly": {"rotation_schedule": "0 2 10 * *", "rotation_window": "4h"},
	"quarter": {"rotation_schedule": "0 2 1 */3 *", "rotation_window": "4h"},
}

func (s setup) values() []string {
	return []string{s.accounts, s.access, s.directory, s.schedule, s.renewal, s.application, s.passwordsEnd}
}

func (s setup) String() string { return strings.Join(s.values(), "-") }

func (s setup) checksum() uint64 { return uint64(crc32.ChecksumIEEE([]byte(s.String()))) }

func parseSetup(name string) setup {
	v := strings.Split(name, "-")
	return setup{v[0], v[1], v[2], v[3], v[4], v[5], v[6]}
}

func (s setup) hasDirectory() bool { return s.directory == "fusion" || s.directory == "domain" }

func (s setup) hasSigner() bool { return s.access == "token" || s.access == "both" }

// secretSetups have client secrets: from the start, or after the deadline's mail has asked for a move. No other choice matters to a secret,
// so allPairs leaves them out.
var secretSetups = []setup{
	parseSetup("single-secret-none-period-hand-direct-never"),
	parseSetup("single-moving-domain-expiry-hand-proxy-never"),
}

// ordinary reports whether the applications have no lockout guard.
func (s setup) ordinary() bool { return s.application == "direct" || s.application == "copy" }

func (s setup) possible() bool {
	switch {
	case s.accounts == "pair" && !s.hasDirectory():
		return false
	case s.application == "copy" && (s.accounts == "pair" || s.access != "password"):
		return false
	case s.access == "token":
		return s.accounts == "single" && s.directory != "self"
	}
	return s.access == "both" || s.renewal == "hand" && s.passwordsEnd == "never"
}

// allPairs returns setups in which every possible pair of values occurs.
func allPairs() (chosen []setup) {
	names := []string{""}
	for _, values := range [][]string{
		{"single", "pair"},
		{"password", "token", "both"},
		{"none", "self", "fusion", "domain"},
		slices.Sorted(maps.Keys(schedules)),
		{"hand", "automatic"},
		{"direct", "copy", "client", "proxy"},
		{"never", "early", "late"},
	} {
		var longer []string
		for _, name := range names {
			for _, value := range values {
				longer = append(longer, name+value+"-")
			}
		}
		names = longer
	}

	for covered := map[[2]string]bool{}; ; {
		var best setup
		var most [][2]string
		for _, name := range names {
			s := parseSetup(name)
			var missing [][2]string
			for i, a := range s.values() {
				for _, b := range s.values()[:i] {
					if !covered[[2]string{a, b}] {
						missing = append(missing, [2]string{a, b})
					}
				}
			}

			if s.possible() && len(missing) > len(most) {
				best, most = s, missing
			}
		}

		if len(most) == 0 {
			return chosen
		}
		for _, pair := range most {
			covered[pair] = true
		}
		chosen = append(chosen, best)
	}
}

// deadline returns the mount's password_end_date. An installation that moves spends most of its time with client secrets.
func (w *world) deadline() time.Time {
	if w.access == "moving" {
		return w.began.Add(90*day + time.Duration(w.years)*100*day)
	}
	return w.began.Add(330 * day)
}

// install sets Oracle and Vault up as the guides say. If Vault refuses a step or warns, its advice is followed.
func (w *world) install() {
	w.must(w.pod.AddUser(oraclesim.User{Name: adminUser, Password: firstPassword, IdentityAdmin: true}))
	w.must(w.pod.Domain.AddClient(oraclesim.Client{ID: "client", Secret: firstPassword}))
	w.must(w.pod.Domain.AddApplication(oraclesim.Application{ID: "app"}))
	w.configure(write, "config", fields{"allowed_hosts": "localhost", "password_end_date": w.deadline().Format(time.DateOnly)})
	w.configure(write, "config", fields{"lookup_period": quietLookups.String()})
	w.configure(write, "policies/p", mounttest.Merge(fields{"check_period": "1d", "expiry_warning": expiryWarning.String()}, schedules[w.schedule]))
	if w.access == "secret" || w.access == "moving" {
		w.configure(patch, "policies/p", fields{"client_secret_max_age": secretMaxAge.String()})
	}

	if w.directory == "domain" || w.renewal == "automatic" {
		w.configure(write, "directories/domain", fields{
			"type": "identity_domain", "url": domainURL, "client_id": "client", "client_secret": firstPassword,
			"allowed_usernames": "API_*", "allowed_server_hosts": "localhost",
		})
	}

	if w.directory == "fusion" {
		w.configure(write, "directories/fusion", fields{
			"type": "fusion", "url": w.podURL, "username": adminUser, "password": firstPassword, "allowed_usernames": "API_*",
			"policy": "p",
		})
	}

	for _, name := range names {
		age := time.Now().Add(-time.Duration(w.rand.IntN(40)) * day)
		for _, user := range usersOf(name) {
			w.must(w.pod.AddUser(oraclesim.User{Name: user, Password: firstPassword, PasswordSet: age, IdentityAdmin: w.directory == "self"}))
			age, w.known[user] = time.Now(), firstPassword
		}
	}

	if w.hasSigner() {
		w.configure(write, "signers/fin", fields{
			"url": domainURL, "client_id": "app", "scope": w.pod.Domain.FusionScope(),
			"allowed_usernames": "API_AP,API_GL", "allowed_server_hosts": "localhost",
			"directory": map[string]string{"automatic": "domain"}[w.renewal], "certificate_ttl": pick(w, "180d", "365d"),
		})
		w.advance(time.Minute)
		w.importCertificate()
	}

	for _, name := range names {
		w.addIntegration(name)
	}
}

func (w *world) addIntegration(name string) {
	if w.access == "secret" {
		w.addClientIntegration(name)
		return
	}

	users := usersOf(name)
	f := fields{"server_url": w.podURL, "username": users[0], "policy": "p", "cas": 0, "auto_rotate": false}
	if w.access != "token" {
		state, _ := w.pod.State(users[0])
		f["password"], f["password_set_time"] = firstPassword, state.PasswordSet.Format(time.RFC3339)
	}
	if w.hasSigner() {
		f["signer"] = "fin"
	}
	if w.access == "moving" {
		f["proxy_url"] = "https://proxy.example"
	}

	if w.accounts == "pair" {
		f["standby_username"], f["standby_password"] = users[1], firstPassword
	}

	if w.hasDirectory() {
		f["directory"] = w.directory
	} else if w.directory == "self" {
		f["self_managed"], f["accept_broad_privilege"] = true, true
	}

	w.configure(write, "integrations/"+name, f)
	w.firstWrites[name] = f
	if w.access != "token" {
		w.addApplication(name, "creds")
	}
	if w.hasSigner() {
		w.addApplication(name, "token")
	}
}

// addClientIntegration stores a client secret that connectors have used for months.
func (w *world) addClientIntegration(name string) {
	w.firstWrites[name] = w.createClient(name, time.Duration(270+w.rand.IntN(30))*day)
	w.configure(write, "integrations/"+name, mounttest.Merge(w.firstWrites[name], fields{"policy": "p", "cas": 0}))
	w.addConnector(name)
	w.addApplication(name, "token")
}

func (w *world) configure(operation logical.Operation, path string, f fields) {
	_, err := w.asPerson(operation, path, f)
	if err != nil && w.followError(err) {
		_, err = w.asPerson(operation, path, f)
	}
	w.must(err)
}
