package tokens_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// countTokenRequests returns a function that returns the number of token requests since its previous call.
func countTokenRequests(m *mounttest.Mount) func() int {
	before := m.Client.Count(mounttest.CallToken)
	return func() int {
		n := m.Client.Count(mounttest.CallToken) - before
		before += n
		return n
	}
}

// readToken reads token/gl, and returns the token or the error's text.
func readToken(ctx context.Context, m *mounttest.Mount) (token, said string) {
	answer, err := m.Backend.HandleRequest(ctx, &logical.Request{Operation: logical.ReadOperation, Path: "token/gl", Storage: m.Storage})
	switch {
	case err != nil:
		return "", err.Error()
	case answer.IsError():
		return "", answer.Error().Error()
	}
	return fmt.Sprint(answer.Data["token"]), ""
}

// Concurrent readers share one request to the domain, and a reader that disconnects does not cancel it for the others.
func TestOneRequestForAllReaders(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addSigner(m, nil)
		m.Advance(16 * time.Minute) // the first token has expired
		made := countTokenRequests(m)
		m.Client.Before(func(*mounttest.Call) { time.Sleep(2 * time.Second) })
		hasty, hangUp := context.WithTimeout(m.T.Context(), time.Second)
		defer hangUp()
		var readers sync.WaitGroup
		readers.Go(func() { readToken(hasty, m) })
		synctest.Wait()

		tokens := sync.Map{}
		for range 50 {
			readers.Go(func() {
				token, said := readToken(m.T.Context(), m)
				if said != "" {
					t.Errorf("a reader is told %q", said)
				}
				tokens.Store(token, true)
			})
		}
		readers.Wait()

		different := 0
		tokens.Range(func(any, any) bool {
			different++
			return true
		})

		if n := made(); n != 1 || different != 1 {
			t.Errorf("51 readers made %d requests, and got %d tokens", n, different)
		}
		mounttest.AssertFields(t, "the signer", m.Read("signers/fin"), map[string]any{"state": "ok"})
	})
}

// While the domain is down or hangs, a valid cached token is served without delay, so readers do not notice a short outage.
func TestCachedTokenIsServedDuringDomainOutage(t *testing.T) {
	t.Parallel()
	for name, trouble := range map[string]func(m *mounttest.Mount, on bool){
		"down": func(m *mounttest.Mount, on bool) {
			mounttest.Must(t, m.Sim.Pod().SetDomainDown(on))
		},
		"hangs": func(m *mounttest.Mount, on bool) {
			m.Client.SetHook(nil)
			if on {
				m.Client.Hang(mounttest.CallToken)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				addSigner(m, nil)
				m.Advance(16 * time.Minute)
				m.Read("token/gl")
				m.Advance(9 * time.Minute)
				made := countTokenRequests(m)
				trouble(m, true)

				for range 34 { // until the token is 14.5 minutes old
					began := time.Now()
					if _, said := readToken(m.T.Context(), m); said != "" {
						t.Fatalf("a token that lives is not served: %s", said)
					}
					if took := time.Since(began); took > 5*time.Second {
						t.Errorf("a reader waited %v", took)
					}
					time.Sleep(10*time.Second - time.Since(began))
				}

				if n := made(); n < 1 || n > 20 {
					t.Errorf("in five minutes the domain was asked %d times", n)
				}

				m.Advance(time.Minute)
				if _, said := readToken(m.T.Context(), m); !strings.Contains(said, "identity domain") {
					t.Errorf("without a token a reader is told %q", said)
				}

				trouble(m, false)
				m.Advance(time.Minute)
				m.Read("token/gl")
				mounttest.AssertFields(t, "after it", m.Read("signers/fin"), map[string]any{"state": "ok"})
			})
		})
	}
}

// A token is renewed when a third of its lifetime is left, so a reader that follows ttl never holds an expiring token.
func TestReaderFollowingTTLGetsFreshTokens(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addSigner(m, nil)
		made := countTokenRequests(m)

		for range 20 {
			token := m.Read("token/gl")
			if ttl := token["ttl"].(int64); ttl < 190 {
				t.Errorf("to be read again after %d s", ttl)
			}
			m.Advance(time.Duration(token["ttl"].(int64)) * time.Second)
		}

		if n := made(); n > 21 {
			t.Errorf("%d tokens for 20 reads", n)
		}

		for _, asked := range []string{"10m", "30m", "1h"} { // more than is left of any token, so the best one is served
			for range 20 {
				m.ReadWith("token/gl", map[string]any{"min_ttl": asked})
			}
		}

		if n := made(); n > 1 {
			t.Errorf("wanting more than there is made %d requests", n)
		}
		m.RefusedAs(usererror.Invalid, logical.ReadOperation, "token/gl", map[string]any{"min_ttl": "61m"}, "min_ttl")
		m.RefusedAs(usererror.Invalid, logical.ReadOperation, "token/gl", map[string]any{"min_ttl": "-1s"})
	})
}

// If an integration has no token or no password, the error names the path to read instead.
func TestMissingTokenOrPasswordNamesOtherPath(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	m.RefusedAs(usererror.NoSigner, logical.ReadOperation, "token/gl", nil, "signer", "creds/gl")
	if list := m.Listed("token/"); strings.Contains(list, "gl") {
		t.Errorf("tokens of %s are listed", list)
	}
	m.Refused(404, logical.ReadOperation, "token/none", nil)

	m.Patch("integrations/gl", map[string]any{"signer": "fin"})
	m.Patch("integrations/gl", map[string]any{"password": nil, "replace_user": true})
	m.RefusedAs(usererror.NoPassword, logical.ReadOperation, "creds/gl", nil, "token/gl")
	m.RefusedAs(usererror.NoPassword, logical.ReadOperation, "connector/gl", nil, "token/gl")
	if list := m.Listed("token/"); list != "[gl]" {
		t.Errorf("tokens of %s are listed", list)
	}
}

func TestRefusedReadOfTokenCountsAsNoRead(t *testing.T) {
	t.Parallel()
	for name, stopTokens := range map[string]func(*mounttest.Mount){
		"the signer is disabled": func(m *mounttest.Mount) { m.Patch("signers/fin", map[string]any{"disabled": true}) },
		"the domain is down":     func(m *mounttest.Mount) { mounttest.Must(m.T, m.Sim.Pod().SetDomainDown(true)) },
		"the domain refuses the application": func(m *mounttest.Mount) {
			mounttest.Must(m.T, m.Sim.Pod().Domain.SetApplicationActive(mounttest.Application, false))
		},
	} {
		t.Run(name, func(t *testing.T) {
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				addSigner(m, nil)
				stopTokens(m)
				m.Advance(2 * time.Hour) // the cached token expires

				if token, _ := readToken(m.T.Context(), m); token != "" {
					m.T.Fatal("the read returned a token, want an error")
				}

				usage := m.Read("status/gl")["usage"].(map[string]any)
				mounttest.AssertExactFields(m.T, usage, map[string]any{"token_last_read_time": nil, "token_reads_since": nil})
			})
		})
	}
}
