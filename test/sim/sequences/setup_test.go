//go:build sim

package sequences_test

import (
	"fmt"
	"hash/crc32"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"
	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// setUp draws the pod's behaviour and a policy, and creates the integration with the right password.
func (w *world) setUp(rt *rapid.T) {
	w.directory = w.kind
	switch w.kind {
	case selfManaged:
		w.directory = noDirectory
	case inPairs:
		w.pair = true
		w.directory = rapid.SampledFrom([]string{fusionDirectory, domainDirectory}).Draw(rt, "directory")
	}

	w.usualSwitches = w.switches(rt)

	// A fifth of the sequences keep the default pace. A draw of its own would change what every seed plays.
	w.fullPace = crc32.ChecksumIEEE(fmt.Append(nil, w.usualSwitches))%5 == 0

	w.endOutages(rt)
	w.log("%s, %s, full pace %t, %+v", w.kind, w.directory, w.fullPace, w.usualSwitches)
	w.addUsers(rt)
	w.boot()
	w.mustAnswer(rt, logical.UpdateOperation, "config", map[string]any{"allowed_hosts": "localhost"}, nil)
	w.policyChanges(rt)
	if w.directory != noDirectory {
		w.mustAnswer(rt, logical.UpdateOperation, "directories/d", w.directoryFields(), byDirectoryWrite)
	}

	w.create(rt, "right")
	w.check(rt)
	w.people, w.others = rapid.Bool().Draw(rt, "people log in"), rapid.Bool().Draw(rt, "others log in")
}

func (w *world) switches(rt *rapid.T) oraclesim.Switches {
	oneIn := func(n int, what string) bool { return rapid.IntRange(1, n).Draw(rt, what) == 1 }
	return oraclesim.Switches{
		LockThreshold:              rapid.SampledFrom([]int{3, 5, 10}).Draw(rt, "lock threshold"),
		LockDuration:               rapid.SampledFrom([]time.Duration{30 * time.Minute, time.Hour, 200 * time.Hour}).Draw(rt, "lock duration"),
		NoAPILockLag:               rapid.Bool().Draw(rt, "no lag"),
		LagAfterTimedUnlock:        rapid.Bool().Draw(rt, "lag after a timed unlock"),
		ActiveFlipsOnLock:          rapid.Bool().Draw(rt, "active flips on lock"),
		ExpiredAcceptedUntilReport: rapid.Bool().Draw(rt, "expired is accepted"),
		DomainNotLoginStore:        oneIn(6, "another login store"),
		LockedLoginsUncounted:      oneIn(4, "locked logins do not count"),
		OnlyWrongPasswordsCount:    oneIn(4, "only wrong passwords count"),
		PatchUnlocks:               oneIn(3, "a set password unlocks"),
		PasswordHistory:            rapid.SampledFrom([]int{0, 0, 1, 24}).Draw(rt, "password history"),
		ScimPasswordIgnored:        oneIn(8, "a set password has no effect"),
		PasswordMaxAge:             oraclesim.NeverExpires,
	}
}

func (w *world) addUsers(rt *rapid.T) {
	pod := w.pod
	access := map[oraclesim.Module]oraclesim.Access{oraclesim.GeneralLedger: oraclesim.AccessGranted, oraclesim.Payables: oraclesim.AccessGranted}
	must(rt, pod.AddUser(oraclesim.User{
		Name: mounttest.User, Password: passwords[0], Access: access, IdentityAdmin: w.kind == selfManaged,
	}))
	must(rt, pod.AddUser(oraclesim.User{Name: mounttest.AdminUser, Password: mounttest.AdminSecret, IdentityAdmin: true}))
	if w.pair {
		must(rt, pod.AddUser(oraclesim.User{Name: mounttest.StandbyUser, Password: mounttest.StandbyPassword, Access: access}))
	}
	w.setClientRights(rt, oraclesim.Rights())
}

// setClientRights replaces the identity domain's client by one with the given rights.
func (w *world) setClientRights(rt *rapid.T, rights []oraclesim.Right) {
	must(rt, w.pod.Domain.RemoveClient(mounttest.ClientID))
	must(rt, w.pod.Domain.AddClient(oraclesim.Client{ID: mounttest.ClientID, Secret: mounttest.ClientKey, Rights: rights}))
}

func (w *world) mustAnswer(rt *rapid.T, operation logical.Operation, path string, data map[string]any, by any) {
	if got := w.ask(operation, path, data, by); !got.ok {
		rt.Fatalf("%s %s: %s", operation, path, got.text)
	}
}

func (w *world) directoryFields() map[string]any {
	fields := map[string]any{"type": w.directory, "allowed_usernames": "API_*", "ca_cert": string(w.sim.CACertPEM())}
	if w.directory == fusionDirectory {
		return mounttest.Merge(fields, map[string]any{"url": w.sim.URL(), "username": mounttest.AdminUser, "password": mounttest.AdminSecret})
	}
	return mounttest.Merge(fields, map[string]any{
		"url": w.sim.DomainURL(), "client_id": mounttest.ClientID, "client_secret": mounttest.ClientKey, "allowed_server_hosts": "localhost",
	})
}

// create writes the integration with all its fields. choice selects the password, as for put.
func (w *world) create(rt *rapid.T, choice string) {
	w.put(rt, logical.UpdateOperation, w.creationFields(rt), mounttest.User, choice)
}

// createDisabled creates the integration disabled, and then enables it. Only that stores an earlier password without a login.
func (w *world) createDisabled(rt *rapid.T) {
	fields := w.creationFields(rt)
	fields["disabled"] = true
	w.put(rt, logical.UpdateOperation, fields, mounttest.User, "right")

	// The first check starts at once, and stores the entry. The engine would refuse a write that overlaps it as a conflict.
	synctest.Wait()
	w.mustAnswer(rt, logical.PatchOperation, "integrations/gl", map[string]any{"disabled": false}, nil)
}

func (w *world) creationFields(rt *rapid.T) map[string]any {
	fields := map[string]any{
		"server_url": w.sim.URL(), "username": mounttest.User, "ca_cert": string(w.sim.CACertPEM()),
		"retry_attempts": rapid.SampledFrom([]int{0, 0, 0, 2}).Draw(rt, "retry attempts"),
	}
	if w.directory != noDirectory {
		fields["directory"] = "d"
	}

	if w.kind == selfManaged {
		fields["self_managed"], fields["accept_broad_privilege"] = true, true
	}
	if w.pair {
		fields["standby_username"] = mounttest.StandbyUser
		fields["standby_password"] = orElse(w.knownToOperators(mounttest.StandbyUser), mounttest.StandbyPassword)
	}
	return fields
}

func orElse(text, other string) string {
	if text == "" {
		return other
	}
	return text
}

// users returns the integration's users.
func (w *world) users() []string {
	if w.pair {
		return []string{mounttest.User, mounttest.StandbyUser}
	}
	return []string{mounttest.User}
}

// anyUser draws one of the integration's users.
func (w *world) anyUser(rt *rapid.T) string {
	if !w.pair {
		return mounttest.User
	}
	return rapid.SampledFrom(w.users()).Draw(rt, "user")
}

// current returns the user that applications get.
func (w *world) current() string {
	if stored, exists := w.integration(); exists {
		return stored.Username
	}
	return mounttest.User
}
