package crashes_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// A snapshot is the state of a mount and its pod at one instant. Many trials can start from it.
type snapshot struct {
	shared    *mounttest.SharedPod
	way       mounttest.RotationMode
	switches  oraclesim.Switches
	at        time.Time
	entries   []*logical.StorageEntry
	live      map[string]string   // each user's password in Oracle
	passwords map[string][]string // all passwords that each user has had
}

// newSnapshot creates a mount, runs before on it, and returns the resulting state.
func newSnapshot(t *testing.T, s *mounttest.SharedPod, w mounttest.RotationMode, switches oraclesim.Switches, before func(*trial)) *snapshot {
	t.Helper()
	made := &snapshot{shared: s, way: w, switches: switches}
	synctest.Test(t, func(t *testing.T) {
		tr := made.begin(t)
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
	under := tr.baseStorage()
	keys, err := logical.CollectKeys(context.Background(), under)
	mounttest.Must(tr.T, err)
	for _, key := range keys {
		entry, err := under.Get(context.Background(), key)
		mounttest.Must(tr.T, err)
		s.entries = append(s.entries, entry)
	}
	s.passwords, s.live = tr.passwords, map[string]string{}
	for name := range tr.passwords {
		s.live[name] = tr.live(name)
	}
}

// begin returns a trial with an empty storage and a pod without users, at the time of the snapshot.
func (s *snapshot) begin(t *testing.T) *trial {
	t.Helper()
	time.Sleep(time.Until(s.shared.Start))
	time.Sleep(time.Until(s.at))
	s.shared.Clock.Store(time.Now().UnixNano())
	pod := s.shared.Pod
	pod.ClearFaults()
	s.shared.Outside(func() { pod.ReleaseLate() })
	mounttest.Must(t, pod.SetSwitches(s.switches))
	s.shared.Outside(func() {
		mounttest.Must(t, pod.SetDown(false))
		mounttest.Must(t, pod.SetDomainDown(false))
	})
	for _, state := range pod.States() {
		mounttest.Must(t, pod.RemoveUser(state.Name))
	}
	pod.Domain.RevokeTokens()
	pod.ResetLogs()
	tr := newTrial(t, s.shared, s.way)
	tr.began = time.Now()
	return tr
}

// play restores the snapshot, and runs act as one trial.
func (s *snapshot) play(t *testing.T, act func(*trial)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		tr := s.begin(t)
		for _, entry := range s.entries {
			mounttest.Must(t, tr.Storage.Put(context.Background(), entry))
		}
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
	tr.Ok(logical.UpdateOperation, "config", map[string]any{"allowed_hosts": "127.0.0.1"})
	tr.Ok(logical.UpdateOperation, "policies/default", map[string]any{"check_period": "6h"})
	ca := string(tr.Sim.CACertPEM())
	fields := map[string]any{
		"server_url": tr.shared.PodURL(), "username": mounttest.User, "password": mounttest.Password, "ca_cert": ca, "retry_attempts": 0,
	}
	switch tr.way {
	case mounttest.SelfManaged:
		fields["self_managed"], fields["accept_broad_privilege"] = true, true
	case mounttest.AsPair:
		fields["standby_username"], fields["standby_password"] = mounttest.StandbyUser, mounttest.StandbyPassword
		fallthrough
	case mounttest.ThroughFusion:
		tr.Ok(logical.UpdateOperation, "directories/idm", map[string]any{
			"type": "fusion", "url": tr.shared.PodURL(), "username": mounttest.AdminUser, "password": mounttest.AdminSecret,
			"allowed_usernames": "API_*", "ca_cert": ca,
		})
		fields["directory"] = "idm"
	case mounttest.ThroughDomain:
		tr.Ok(logical.UpdateOperation, "directories/idm", map[string]any{
			"type": "identity_domain", "url": tr.shared.DomainURL(), "client_id": mounttest.ClientID, "client_secret": mounttest.ClientKey,
			"allowed_usernames": "API_*", "allowed_server_hosts": "127.0.0.1", "ca_cert": ca,
		})
		fields["directory"] = "idm"
	}
	tr.Ok(logical.UpdateOperation, "integrations/gl", fields)
}
