package directories_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	log "github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// toldPod is a pod in fake time with a domain that says what a test says.
type toldPod struct {
	mounttest.FakePod

	told    sync.Mutex
	view    oracle.UserStatus
	silent  bool
	looks   int
	whenAsk func() // runs once, while the domain is asked
}

func (p *toldPod) LookUp(context.Context, oracle.Directory, string) oracle.LookUp {
	p.told.Lock()
	p.looks++
	view, silent, during := p.view, p.silent, p.whenAsk
	p.whenAsk = nil
	p.told.Unlock()
	if during != nil {
		during()
	}
	if silent {
		return oracle.LookUp{Login: oracle.LoginUnproved, Answer: oracle.Answer{Outcome: oracle.NoConnection, Delivery: oracle.NotSent}}
	}
	return oracle.LookUp{Login: oracle.LoginAccepted, Status: view, Answer: oracle.Answer{Outcome: oracle.OK, Delivery: oracle.Answered, HTTPStatus: 200}}
}

func (p *toldPod) tell(change func(*toldPod)) {
	p.told.Lock()
	defer p.told.Unlock()
	change(p)
}

func (p *toldPod) asked() int {
	p.told.Lock()
	defer p.told.Unlock()
	return p.looks
}

func calm() oracle.UserStatus {
	none, limit := 0, 5
	return oracle.UserStatus{
		Found: oracle.Yes, Active: oracle.Yes, Locked: oracle.No, Expired: oracle.No, MustChange: oracle.No,
		LoginAttempts: &none, Rules: oracle.Rules{LockAfter: &limit},
	}
}

// told runs a test in fake time with an integration over a directory, both verified.
func told(t *testing.T, body func(*testing.T, *mounttest.Mount, *toldPod)) {
	t.Helper()
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		pod := &toldPod{FakePod: mounttest.FakePod{Login: oracle.LoginAccepted}, view: calm()}
		m := &mounttest.Mount{T: t, Storage: mounttest.NewStorage(nil, nil)}
		m.Config = logical.TestBackendConfig()
		m.Config.StorageView, m.Config.Logger = m.Storage, log.NewNullLogger()
		b, err := backend.New(backend.Options{Oracle: pod, OnError: mounttest.RecordCode})(t.Context(), m.Config)
		mounttest.Must(t, err)
		mounttest.Must(t, b.Initialize(t.Context(), &logical.InitializationRequest{Storage: m.Storage}))
		m.Backend = b
		m.Ok(logical.UpdateOperation, "directories/d", map[string]any{
			"type": "identity_domain", "url": "https://idcs.identity.oraclecloud.com", "client_id": mounttest.ClientID, "client_secret": mounttest.ClientKey,
			"allowed_usernames": "API_*", "allowed_server_hosts": "pod.oraclecloud.com",
		})
		m.Ok(logical.UpdateOperation, "integrations/gl", mounttest.FakePodFields(map[string]any{"directory": "d"}))
		pod.Set(func(p *mounttest.FakePod) { p.Logins = nil })
		body(t, m, pod)
		m.Backend.Cleanup(t.Context())
	})
}

func TestTwoWritesOfADirectoryAtOnce(t *testing.T) {
	told(t, func(t *testing.T, m *mounttest.Mount, pod *toldPod) {
		pod.tell(func(p *toldPod) {
			p.whenAsk = func() { m.Ok(logical.PatchOperation, "directories/d", map[string]any{"timeout": 7}) }
		})
		m.RefusedAs(usererror.Conflict, logical.PatchOperation, "directories/d", map[string]any{"client_secret": "Second-Horse-9"})
		mounttest.AssertFields(t, "kept", m.Read("directories/d"), map[string]any{"timeout": 7, "state": "ok"})
	})
}

func TestASettingThatChangedWhileADirectoryWasVerified(t *testing.T) {
	told(t, func(t *testing.T, m *mounttest.Mount, pod *toldPod) {
		pod.tell(func(p *toldPod) {
			p.whenAsk = func() { m.Ok(logical.UpdateOperation, "config", map[string]any{"allowed_hosts": "elsewhere.example"}) }
		})
		m.RefusedAs(usererror.HostNotAllowed, logical.PatchOperation, "directories/d", map[string]any{"client_secret": "Second-Horse-9"})
	})
}

func TestADirectoryThatWentWhileAnIntegrationWasVerified(t *testing.T) {
	for code, change := range map[usererror.Code]func(*mounttest.Mount){
		usererror.MissingReference: func(m *mounttest.Mount) { m.Ok(logical.DeleteOperation, "directories/e", nil) },
		usererror.NotPermitted: func(m *mounttest.Mount) {
			m.Ok(logical.PatchOperation, "directories/e", map[string]any{"allowed_usernames": "INT_*"})
		},
	} {
		t.Run(string(code), func(t *testing.T) {
			told(t, func(t *testing.T, m *mounttest.Mount, pod *toldPod) {
				m.Ok(logical.UpdateOperation, "directories/e", map[string]any{
					"type": "identity_domain", "url": "https://idcs.identity.oraclecloud.com", "client_id": "other", "client_secret": mounttest.ClientKey,
					"allowed_usernames": "API_*", "allowed_server_hosts": "pod.oraclecloud.com",
				})
				pod.Set(func(p *mounttest.FakePod) { p.During = func() { change(m) } })
				m.RefusedAs(code, logical.PatchOperation, "integrations/gl", map[string]any{"directory": "e", "password": "Second-Horse-9"}, "directory")
				mounttest.AssertFields(t, "kept", m.Read("creds/gl"), map[string]any{"password": mounttest.Password})
				mounttest.AssertFields(t, "kept", m.Read("integrations/gl"), map[string]any{"directory": "d"})
			})
		})
	}
}

// By itself the engine sees a lock, its end, and logs in once when unlock_delay is over.
func TestTheSweepFollowsALockToItsEnd(t *testing.T) {
	told(t, func(t *testing.T, m *mounttest.Mount, pod *toldPod) {
		locked := calm()
		locked.Locked = oracle.Yes
		pod.tell(func(p *toldPod) { p.view = locked })
		time.Sleep(2 * time.Hour)
		mounttest.AssertFields(t, "locked", m.Read("status/gl"), map[string]any{"state": "locked", "held": true})
		asked := pod.asked()
		time.Sleep(10 * time.Hour)
		if pod.Count() != 0 || pod.asked() < asked+10 {
			t.Errorf("while it was locked: %d logins, %d look-ups", pod.Count(), pod.asked()-asked)
		}
		pod.tell(func(p *toldPod) { p.view = calm() })
		time.Sleep(62 * time.Minute)
		status := m.Read("status/gl")
		mounttest.AssertFields(t, "unlocked", status, map[string]any{"state": "rejected", "reason": "unlocked_waiting"})
		due, err := time.Parse(time.RFC3339, fmt.Sprint(status["next_check_time"]))
		mounttest.Must(t, err)
		if pod.Count() != 0 || time.Until(due) > time.Hour {
			t.Errorf("after %d logins the next check is due at %v", pod.Count(), due)
		}
		time.Sleep(62 * time.Minute)
		mounttest.AssertFields(t, "recovered", m.Read("status/gl"), map[string]any{"state": "ok", "held": false})
		if pod.Count() != 1 {
			t.Errorf("the recovery took %d logins", pod.Count())
		}
		var kinds []string
		for _, event := range m.ConsistentEvents("its end") {
			kinds = append(kinds, fmt.Sprint(event["kind"], " ", event["to_state"], " ", event["actor"]))
		}
		if text := strings.Join(kinds, ", "); text != "write ok unknown, check locked engine, check rejected engine, check ok engine" {
			t.Errorf("history tells %s", text)
		}
	})
}

func TestADomainThatIsSilentChangesNothing(t *testing.T) {
	told(t, func(t *testing.T, m *mounttest.Mount, pod *toldPod) {
		pod.tell(func(p *toldPod) { p.silent = true })
		time.Sleep(48 * time.Hour)
		mounttest.AssertFields(t, "its user", m.Read("status/gl"), map[string]any{"state": "ok"})
		mounttest.AssertFields(t, "the directory", m.Read("directories/d"), map[string]any{"state": "unreachable"})
		if n := pod.Count(); n < 45 {
			t.Errorf("in two days the user logged in %d times", n)
		}
		pod.tell(func(p *toldPod) { p.silent = false })
		time.Sleep(2 * time.Hour)
		mounttest.AssertFields(t, "the directory", m.Read("directories/d"), map[string]any{"state": "ok"})
	})
}

// Between the last look at a directory and the write of an integration that names it, nobody deletes it.
func TestADirectoryIsNotDeletedUnderAWrite(t *testing.T) {
	told(t, func(t *testing.T, m *mounttest.Mount, _ *toldPod) {
		m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"directory": nil})
		disk := m.Storage.(*mounttest.Storage)
		tried := false
		disk.SetHook(mounttest.On(mounttest.Put, "integration/gl", func(op *mounttest.Op) error {
			tried = true
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			req := &logical.Request{Operation: logical.DeleteOperation, Path: "directories/d", Storage: m.Storage}
			if answer, err := m.Backend.HandleRequest(ctx, req); err == nil && !answer.IsError() {
				t.Error("it was deleted")
			}
			return op.Do()
		}))
		m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"directory": "d"})
		disk.SetHook(nil)
		text := m.RefusedAs(usererror.InUse, logical.DeleteOperation, "directories/d", nil, "gl")
		if !tried {
			t.Errorf("afterwards it says %q", text)
		}
	})
}
