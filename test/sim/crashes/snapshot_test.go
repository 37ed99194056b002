package crashes_test

import (
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A snapshot is the state of a mount and its pod at one instant. Many trials can start from it.
type snapshot struct {
	way       mounttest.RotationMode
	switches  oraclesim.Switches
	at        time.Time
	entries   map[string]string
	live      map[string]string   // each user's password in Oracle
	passwords map[string][]string // all passwords that each user has had
}

// newSnapshot creates a mount, runs before on it, and returns the resulting state.
func newSnapshot(t *testing.T, w mounttest.RotationMode, switches oraclesim.Switches, before func(*trial)) *snapshot {
	t.Helper()
	made := &snapshot{way: w, switches: switches}
	synctest.Test(t, func(t *testing.T) {
		mounttest.StartClock()
		tr := newTrial(t, w, switches)
		tr.addUser(oraclesim.User{Name: mounttest.User, Password: mounttest.Password, IdentityAdmin: w == mounttest.SelfManaged})
		tr.addUser(oraclesim.User{Name: mounttest.StandbyUser, Password: mounttest.StandbyPassword})
		tr.addUser(oraclesim.User{Name: mounttest.AdminUser, Password: mounttest.AdminSecret, IdentityAdmin: true})
		tr.restart()
		tr.configure()
		before(tr)
		tr.end()
		made.capture(tr)

		if lost := tr.firstFailure(); lost != "" {
			t.Errorf("%s, before the trials: %s", w, lost)
		}
	})

	return made
}

// capture saves the trial's storage and passwords in s.
func (s *snapshot) capture(tr *trial) {
	s.at = time.Now().Add(time.Second)
	s.entries = tr.Stored()
	s.passwords = tr.passwords
	s.live = map[string]string{}
	for name := range tr.passwords {
		s.live[name] = tr.live(name)
	}
}

// play restores the snapshot, and runs act as one trial.
func (s *snapshot) play(t *testing.T, act func(*trial)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(s.at))
		tr := newTrial(t, s.way, s.switches)
		tr.base = mounttest.NewStorageWith(t, s.entries)

		for name, live := range s.live {
			admin := name == mounttest.AdminUser || name == mounttest.User && s.way == mounttest.SelfManaged
			tr.addUser(oraclesim.User{Name: name, Password: live, IdentityAdmin: admin})
			tr.passwords[name] = append(tr.passwords[name], s.passwords[name]...)
		}

		time.Sleep(30 * time.Second) // otherwise a directory would give the next password the same date
		tr.restart()
		act(tr)
		tr.end()
	})
}

// configure writes the configuration, a directory if the rotation method needs one, and the integration gl.
func (tr *trial) configure() {
	tr.T.Helper()
	tr.Put("config", map[string]any{"allowed_hosts": "localhost"})
	tr.Put("policies/default", map[string]any{"check_period": "6h"})

	fields := tr.Fields()
	switch tr.way {
	case mounttest.SelfManaged:
		fields["self_managed"] = true
		fields["accept_broad_privilege"] = true
	case mounttest.AsPair:
		fields["standby_username"] = mounttest.StandbyUser
		fields["standby_password"] = mounttest.StandbyPassword
		fallthrough

	case mounttest.ThroughFusion:
		tr.Put("directories/idm", tr.FusionFields(nil))
		fields["directory"] = "idm"
	case mounttest.ThroughDomain:
		tr.Put("directories/idm", tr.DomainFields(nil))
		fields["directory"] = "idm"
	}

	tr.Put("integrations/gl", fields)
}
