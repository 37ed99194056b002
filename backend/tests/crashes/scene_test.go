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

// scene is an instant of a mount from which many trials begin.
type scene struct {
	stage    *mounttest.SharedPod
	way      mounttest.RotationMode
	switches oraclesim.Switches
	at       time.Time
	entries  []*logical.StorageEntry
	live     map[string]string   // the password of each user in Oracle
	secret   map[string][]string // and all that he had
}

// newScene plays what comes before, once.
func newScene(t *testing.T, s *mounttest.SharedPod, w mounttest.RotationMode, switches oraclesim.Switches, before func(*trial)) *scene {
	t.Helper()
	made := &scene{stage: s, way: w, switches: switches}
	synctest.Test(t, func(t *testing.T) {
		tr := made.begin(t)
		tr.addUser(oraclesim.User{Name: mounttest.User, Password: mounttest.Password, IdentityAdmin: w == mounttest.SelfManaged})
		tr.addUser(oraclesim.User{Name: mounttest.StandbyUser, Password: mounttest.StandbyPassword})
		tr.addUser(oraclesim.User{Name: mounttest.AdminUser, Password: mounttest.AdminSecret, IdentityAdmin: true})
		tr.restart()
		tr.writesAll()
		before(tr)
		tr.end()
		made.keep(tr)
		if lost := tr.lost(); lost != "" {
			t.Errorf("%s, before the trials: %s", w, lost)
		}
	})
	return made
}

// keep remembers how everything is.
func (s *scene) keep(tr *trial) {
	s.at = time.Now().Add(time.Second)
	under := tr.under()
	keys, err := logical.CollectKeys(context.Background(), under)
	mounttest.Must(tr.T, err)
	for _, key := range keys {
		entry, err := under.Get(context.Background(), key)
		mounttest.Must(tr.T, err)
		s.entries = append(s.entries, entry)
	}
	s.secret, s.live = tr.secret, map[string]string{}
	for name := range tr.secret {
		s.live[name] = tr.live(name)
	}
}

// begin gives a trial with an empty storage and a pod without users, at the time of the scene.
func (s *scene) begin(t *testing.T) *trial {
	t.Helper()
	time.Sleep(time.Until(s.stage.Start))
	time.Sleep(time.Until(s.at))
	s.stage.Clock.Store(time.Now().UnixNano())
	pod := s.stage.Pod
	pod.ClearFaults()
	s.stage.Outside(func() { pod.ReleaseLate() })
	mounttest.Must(t, pod.SetSwitches(s.switches))
	s.stage.Outside(func() {
		mounttest.Must(t, pod.SetDown(false))
		mounttest.Must(t, pod.SetDomainDown(false))
	})
	for _, state := range pod.States() {
		mounttest.Must(t, pod.RemoveUser(state.Name))
	}
	pod.Domain.RevokeTokens()
	pod.ResetLogs()
	tr := newTrial(t, s.stage, s.way)
	tr.began = time.Now()
	return tr
}

// play plays one trial from the scene on.
func (s *scene) play(t *testing.T, act func(*trial)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		tr := s.begin(t)
		for _, entry := range s.entries {
			mounttest.Must(t, tr.Storage.Put(context.Background(), entry))
		}
		for name, live := range s.live {
			tr.addUser(oraclesim.User{Name: name, Password: live, IdentityAdmin: name == mounttest.AdminUser || name == mounttest.User && s.way == mounttest.SelfManaged})
			tr.secret[name] = append(tr.secret[name], s.secret[name]...)
		}
		time.Sleep(30 * time.Second) // or a directory would date what is set next alike
		tr.restart()
		act(tr)
		tr.end()
	})
}

// writesAll writes the Mount: a directory where the way has one, and the integration gl.
func (tr *trial) writesAll() {
	tr.T.Helper()
	tr.Ok(logical.UpdateOperation, "config", map[string]any{"allowed_hosts": "127.0.0.1"})
	tr.Ok(logical.UpdateOperation, "policies/default", map[string]any{"check_period": "6h"})
	ca := string(tr.Sim.CACertPEM())
	fields := map[string]any{
		"server_url": tr.stage.PodURL(), "username": mounttest.User, "password": mounttest.Password, "ca_cert": ca, "retry_attempts": 0,
	}
	switch tr.way {
	case mounttest.SelfManaged:
		fields["self_managed"], fields["accept_broad_privilege"] = true, true
	case mounttest.AsPair:
		fields["standby_username"], fields["standby_password"] = mounttest.StandbyUser, mounttest.StandbyPassword
		fallthrough
	case mounttest.ThroughFusion:
		tr.Ok(logical.UpdateOperation, "directories/idm", map[string]any{
			"type": "fusion", "url": tr.stage.PodURL(), "username": mounttest.AdminUser, "password": mounttest.AdminSecret,
			"allowed_usernames": "API_*", "ca_cert": ca,
		})
		fields["directory"] = "idm"
	case mounttest.ThroughDomain:
		tr.Ok(logical.UpdateOperation, "directories/idm", map[string]any{
			"type": "identity_domain", "url": tr.stage.DomainURL(), "client_id": mounttest.ClientID, "client_secret": mounttest.ClientKey,
			"allowed_usernames": "API_*", "allowed_server_hosts": "127.0.0.1", "ca_cert": ca,
		})
		fields["directory"] = "idm"
	}
	tr.Ok(logical.UpdateOperation, "integrations/gl", fields)
}
