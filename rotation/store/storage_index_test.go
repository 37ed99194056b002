package store_test

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// indexTracker imitates Vault's SDK, which after each write records the storage index in the request's context, without a lock. It fails
// the test if two writes do that at the same time, or if one does it after the request was answered.
type indexTracker struct {
	t        *testing.T
	mu       sync.Mutex
	writing  map[*logical.WALState]int
	answered map[*logical.WALState]bool
	last     uint64
}

// put is the mounttest.Hook for writes.
func (s *indexTracker) put(op *mounttest.Op) error {
	state := logical.IndexStateFromContext(op.Ctx)
	if state == nil { // background work, which no request started
		return op.Do()
	}
	s.enter(state, op.Key)
	defer s.leave(state)
	time.Sleep(time.Millisecond) // in fake time, so that writes that begin together overlap
	return op.Do()
}

func (s *indexTracker) enter(state *logical.WALState, key string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.answered[state] {
		s.t.Errorf("%s was written in the context of a request that is answered", key)
	}
	s.writing[state]++
	if s.writing[state] > 1 {
		s.t.Errorf("%s was written while another write noted its index in the same context", key)
	}
}

func (s *indexTracker) leave(state *logical.WALState) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.writing[state]--
	s.last++
	state.LocalIndex = s.last
}

// request makes a request as Vault's plugin server does, and returns the index that the client receives.
func (s *indexTracker) request(m *mounttest.Mount, operation logical.Operation, path string, timeout time.Duration) uint64 {
	state := &logical.WALState{}
	ctx, hangUp := context.WithTimeout(logical.IndexStateContext(m.T.Context(), state), timeout)
	defer hangUp()
	answer, err := m.Backend.HandleRequest(ctx, &logical.Request{Operation: operation, Path: path, Storage: m.Storage})

	var coded logical.HTTPCodedError
	late := ctx.Err() != nil || errors.As(err, &coded) && coded.Code() == http.StatusBadGateway // token/ answers just before its deadline
	if !late && (err != nil || answer.IsError()) {
		s.t.Errorf("%s: %v %v", path, err, answer.Error())
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.answered[state] = true
	return state.LocalIndex
}

// written returns the index of the last write.
func (s *indexTracker) written() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.last
}

// withIndexTracker runs body in fake time on the integration gl, which has two accounts and a directory.
func withIndexTracker(t *testing.T, body func(*mounttest.Mount, *indexTracker)) {
	t.Helper()
	tracker := &indexTracker{t: t, writing: map[*logical.WALState]int{}, answered: map[*logical.WALState]bool{}}
	storage := mounttest.NewStorage(nil, mounttest.On(mounttest.Put, "", tracker.put))
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, storage)
		m.Put("directories/idm", m.DomainFields(nil))
		m.Write(map[string]any{"directory": "idm", "standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword})
		body(m, tracker)
	})
}

func TestClientGetsIndexOfLastWrite(t *testing.T) {
	t.Parallel()
	withIndexTracker(t, func(m *mounttest.Mount, tracker *indexTracker) {
		for _, path := range []string{"check/gl", "rotate/gl"} {
			if got, want := tracker.request(m, logical.UpdateOperation, path, time.Minute), tracker.written(); got != want {
				t.Errorf("after %s the client is told the index %d, not %d", path, got, want)
			}
		}
	})
}

func TestBackgroundWorkDoesNotUseRequestIndex(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		before    func(*mounttest.Mount)
		operation logical.Operation
		path      string
		slow      mounttest.CallKind // calls of this kind take 20 seconds
		timeout   time.Duration
	}{
		"a rotation": {func(*mounttest.Mount) {}, logical.UpdateOperation, "rotate/gl", mounttest.CallLookUpByToken, time.Minute},
		"a look-up": {
			func(m *mounttest.Mount) { m.Sim.Pod().Domain.RevokeTokens() }, logical.UpdateOperation,
			"check/gl", mounttest.CallLookUp, time.Minute,
		},
		"a request for a token": {func(m *mounttest.Mount) {
			m.Put("policies/default", map[string]any{"check_period": "1h"}) // no check renews the token meanwhile
			m.AddSigner(nil)
			m.Patch("integrations/gl", map[string]any{"signer": "fin"})
			m.Advance(16 * time.Minute) // the first token has ended
			mounttest.Must(m.T, m.Sim.Pod().Domain.RemoveApplication(mounttest.Application))
		}, logical.ReadOperation, "token/gl", mounttest.CallToken, time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withIndexTracker(t, func(m *mounttest.Mount, tracker *indexTracker) {
				c.before(m)
				m.Client.Before(func(*mounttest.Call) { time.Sleep(20 * time.Second) }, c.slow)
				tracker.request(m, c.operation, c.path, c.timeout)
				answered := tracker.written()
				m.Client.SetHook(nil)
				m.Advance(time.Minute)

				if tracker.written() == answered {
					t.Error("nothing was written after the request was answered: the test proves nothing")
				}
			})
		})
	}
}
