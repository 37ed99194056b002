package fleet_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const (
	glLocked  = "lock gl " + mounttest.User
	glChanged = "password_set_elsewhere gl " + mounttest.User
)

// wantOracleEvents compares the exported locks and outside password changes with rows of the form "kind name user".
func wantOracleEvents(m *mounttest.Mount, when string, want ...string) {
	m.T.Helper()
	var got []string
	for _, e := range exportOf(m, open, open).Events {
		if e.Kind == "lock" || e.Kind == "password_set_elsewhere" {
			got = append(got, fmt.Sprint(e.Kind, " ", e.EntryName, " ", e.Username))
		}
	}
	if !slices.Equal(got, want) {
		m.T.Errorf("%s: events = %q, want %q", when, got, want)
	}
}

// withWatchedUser runs body in fake time on the single account gl, which has an identity domain.
func withWatchedUser(t *testing.T, body func(*mounttest.Mount)) {
	t.Helper()
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Put("config", fields{"lookup_period": "1m"})
		m.Put("directories/idm", m.DomainFields(nil))
		m.Patch("integrations/gl", fields{"directory": "idm"})
		m.Check()
		m.Advance(time.Minute)
		body(m)
	})
}

func setElsewhere(m *mounttest.Mount, user, password string) {
	m.T.Helper()
	mounttest.Must(m.T, m.Sim.Pod().SetPassword(user, password))
	m.Advance(2 * time.Minute)
}

func lock(m *mounttest.Mount, user string) {
	m.T.Helper()
	mounttest.Must(m.T, m.Sim.Pod().Lock(user))
	m.Advance(2 * time.Minute)
}

func TestEachLockIsRecordedOnce(t *testing.T) {
	withWatchedUser(t, func(m *mounttest.Mount) {
		lock(m, mounttest.User)
		m.Check()
		m.Restart()
		m.Advance(20 * time.Minute)
		wantOracleEvents(m, "after a restart", glLocked)

		mounttest.Must(t, m.Sim.Pod().Unlock(mounttest.User))
		lock(m, mounttest.User)
		wantOracleEvents(m, "after an unlock that no lookup saw", glLocked, glLocked)
	})
}

func TestEachOutsidePasswordIsRecordedOnce(t *testing.T) {
	withWatchedUser(t, func(m *mounttest.Mount) {
		setElsewhere(m, mounttest.User, "Outside-Horse-1")
		m.Restart()
		m.Advance(2 * time.Hour)
		wantOracleEvents(m, "after a restart", glChanged)

		setElsewhere(m, mounttest.User, "Outside-Horse-2")
		m.Patch("integrations/gl", fields{"password": "Outside-Horse-2"})
		m.Advance(time.Hour)
		wantOracleEvents(m, "after a second change was stored", glChanged, glChanged)
	})
}

func TestOutsidePasswordIsRecordedBehindAnotherProblem(t *testing.T) {
	withWatchedUser(t, func(m *mounttest.Mount) {
		m.Patch("integrations/gl", fields{"disabled": true})
		m.Put("rotate/gl", nil)
		lock(m, mounttest.User)
		setElsewhere(m, mounttest.User, "Outside-Horse-1")
		wantOracleEvents(m, "while disabled and locked", glLocked, glChanged)
	})
}

func TestStandbyHasItsOwnOracleEvents(t *testing.T) {
	withSignedPair(t, func(m *mounttest.Mount) {
		m.Put("config", fields{"lookup_period": "1m"})
		setElsewhere(m, mounttest.StandbyUser, "Outside-Horse-1")
		lock(m, mounttest.StandbyUser)
		wantOracleEvents(m, "for the standby", "password_set_elsewhere gl "+mounttest.StandbyUser, "lock gl "+mounttest.StandbyUser)
	})
}

func TestLockOfDirectoryUserIsRecordedForTheDirectory(t *testing.T) {
	withWatchedUser(t, func(m *mounttest.Mount) {
		m.Put("directories/f", m.FusionFields(fields{"username": mounttest.User, "password": mounttest.Password, "verify_connection": false}))
		lock(m, mounttest.User)
		wantOracleEvents(m, "for a shared user", glLocked, "lock f "+mounttest.User)
	})
}

func TestOwnChangesAreNotRecordedAsOutsideChanges(t *testing.T) {
	withSignedPair(t, func(m *mounttest.Mount) {
		m.Put("config", fields{"lookup_period": "1m"})
		for range 3 {
			m.Put("rotate/gl", nil)
			m.Advance(2 * time.Minute)
		}
		m.Put("retire/gl", fields{"invalidate": true, "force": true})
		m.Advance(time.Minute)
		m.Put("retire/gl/invalidate", nil)
		m.Restart()
		m.Advance(time.Minute)
		wantOracleEvents(m, "after rotations and invalidations")

		setElsewhere(m, mounttest.StandbyUser, plantedPassword) // the third rotation has made it the current user
		wantOracleEvents(m, "after a change for a user with only tokens", "password_set_elsewhere gl "+mounttest.StandbyUser)
	})
}

func TestOwnChangeInTheSecondOfAnotherIsNoOutsideChange(t *testing.T) {
	withWatchedUser(t, func(m *mounttest.Mount) {
		m.AddSigner(nil)
		m.Patch("integrations/gl", fields{"signer": "fin"})
		time.Sleep(time.Until(time.Now().Truncate(time.Second).Add(time.Second)))
		mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Outside-Horse-1"))
		m.Patch("integrations/gl", fields{"password": "Outside-Horse-1"})
		time.Sleep(100 * time.Millisecond)
		m.Put("retire/gl", fields{"invalidate": true, "force": true})
		m.Advance(2 * time.Minute)
		wantOracleEvents(m, "after the invalidation", glChanged)
	})
}

func TestOwnChangeThatShowsLateIsNoOutsideChange(t *testing.T) {
	withWatchedUser(t, func(m *mounttest.Mount) {
		m.Client.After(func(*mounttest.Call) {
			mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 503, Domain: true}))
		}, mounttest.CallSet, mounttest.CallSetByToken)
		m.Put("rotate/gl", nil)
		m.Advance(10 * time.Minute)
		m.Sim.Pod().ClearFaults()
		m.Advance(2 * time.Hour)

		m.CheckAndAssert("after the outage", fields{"credential_version": 2, "severity": "ok"})
		wantOracleEvents(m, "after the outage")
	})
}

func TestLockIsRecordedOnceAfterStorageRefusedIt(t *testing.T) {
	withWatchedUser(t, func(m *mounttest.Mount) {
		storage := m.WrapStorage(mounttest.FailPuts("audit/"))
		lock(m, mounttest.User)
		m.Advance(5 * time.Minute)
		storage.SetHook(nil)
		wantOracleEvents(m, "after the failure", glLocked)
	})
}
