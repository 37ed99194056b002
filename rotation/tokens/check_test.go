//go:build sim

package tokens_test

import (
	"fmt"
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// longTokens makes a domain issue tokens that outlast many checks, and keep its locks.
var longTokens = oraclesim.Switches{DomainTokenLife: 8 * time.Hour, LockDuration: 7 * day}

var domainDown = oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusServiceUnavailable, Domain: true}

// useOnlyTokens gives gl the signer fin in place of its password, and waits until a check may request another token.
func useOnlyTokens(m *mounttest.Mount) {
	m.T.Helper()
	addSigner(m, nil)
	m.Patch("integrations/gl", map[string]any{"password": nil, "replace_user": true})
	m.Advance(time.Minute)
}

func TestCheckSeesLockDespiteValidToken(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, longTokens, func(m *mounttest.Mount) {
		useOnlyTokens(m)
		mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))

		mounttest.AssertFields(t, "locked", m.Check(), map[string]any{"severity": "critical", "reason": "token_denied"})
		m.Read("token/gl") // applications keep the token that they could have read a moment before

		// The valid token must not hide the refusal when the domain fails.
		mounttest.Must(t, m.Sim.Pod().Inject(domainDown))
		m.Advance(time.Minute)
		mounttest.AssertFields(t, "during an outage", m.Check(), map[string]any{"severity": "critical"})
	})
}

func TestCheckUsesValidTokenIfDomainFails(t *testing.T) {
	t.Parallel()
	for _, fault := range []oraclesim.Fault{domainDown, {Kind: oraclesim.FaultHang, Domain: true}} {
		mounttest.InFakeTime(t, longTokens, func(m *mounttest.Mount) {
			useOnlyTokens(m)
			mounttest.Must(t, m.Sim.Pod().Inject(fault))

			mounttest.AssertFields(t, string(fault.Kind), m.Check(), map[string]any{"state": "ok", "no_result": nil})
		})
	}
}

// After a refusal, the engine tests its key with another user. That user's token must not make it forget the refusal.
func TestRefusedReadShowsInStatus(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{LockDuration: 7 * day}, func(m *mounttest.Mount) {
		useOnlyTokens(m)
		m.Put("integrations/other", map[string]any{"server_url": m.Sim.URL(), "username": mounttest.StandbyUser, "signer": "fin"})
		m.Put("config", map[string]any{"disable_automated_sweep": true})
		mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
		m.Advance(2 * time.Hour) // the signer's next success is worth storing

		m.Refused(http.StatusBadGateway, logical.ReadOperation, "token/gl", nil)

		mounttest.AssertFields(t, "after the read", m.Read("status/gl"), map[string]any{"reason": "token_denied"})
	})
}

func TestReadersDoNotWaitBehindChecks(t *testing.T) {
	t.Parallel()
	const users = 1000
	const readers = 150
	for name, tt := range map[string]struct {
		cached  bool // the checked users have valid tokens
		workers int
	}{
		"valid tokens":              {true, 16},
		"no tokens":                 {false, 16},
		"valid tokens, all at once": {true, users},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				m := newMountWithUsers(t, users+readers)
				if tt.cached {
					for n := range users {
						m.Read(fmt.Sprint("token/i", n))
					}
					m.Advance(2 * time.Minute)
				}

				var checks sync.WaitGroup
				for worker := range tt.workers {
					checks.Go(func() {
						for n := worker; n < users; n += tt.workers {
							status := m.Put(fmt.Sprint("check/i", n), nil).Data
							mounttest.AssertFields(t, "a check", status, map[string]any{"state": "ok", "no_result": nil})
						}
					})
				}

				// Each reader needs a new token.
				var longest time.Duration
				for n := range readers {
					time.Sleep(time.Second / 2)
					began := time.Now()
					m.Read(fmt.Sprint("token/i", users+n))
					longest = max(longest, time.Since(began))
				}
				checks.Wait()

				t.Logf("the longest read took %s", longest)
				if longest > time.Second {
					t.Errorf("the longest read took %s, want at most a second", longest)
				}
			})
		})
	}
}

// newMountWithUsers returns a mount with the integrations i0, i1 and so on, whose pod accepts every token of a limitedDomain.
func newMountWithUsers(t *testing.T, count int) *mounttest.Mount {
	t.Helper()
	domain := &limitedDomain{}
	m := mounttest.NewRunningMount(t, oraclesim.Switches{}, &logical.InmemStorage{})
	m.Client.SetHook(func(call *mounttest.Call) {
		domain.answer(call)
		if call.Is(mounttest.CallSurveyByToken) {
			call.Findings = oracle.SurveyResult{
				Login:   oracle.LoginAccepted,
				Modules: []oracle.Finding{{Module: oracle.GeneralLedger, Result: oracle.Accessible}},
			}
		}
	})

	m.Put("config", map[string]any{"disable_automated_sweep": true})
	m.Put("signers/fin", m.SignerFields(map[string]any{"allowed_usernames": "API_0,API_*"}))
	m.Put("signers/fin/check", nil)
	for n := range count {
		m.Put(fmt.Sprint("integrations/i", n), map[string]any{
			"server_url":        m.Sim.URL(),
			"username":          fmt.Sprint("API_", n),
			"signer":            "fin",
			"verify_connection": n == 0, // records the signer's pod, which every write would otherwise search for
		})
	}
	return m
}
