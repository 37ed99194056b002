package storage_test

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// indexed is storage as a plugin reaches it: after each write Vault's SDK notes the index of storage in the request's context,
// without a lock. It finds who does that at the same time as another, or after the request was answered.
type indexed struct {
	logical.InmemStorage
	t        *testing.T
	mu       sync.Mutex
	noting   map[*logical.WALState]int
	answered map[*logical.WALState]bool
	last     uint64
}

func (s *indexed) Put(ctx context.Context, entry *logical.StorageEntry) error {
	state := logical.IndexStateFromContext(ctx)
	if state == nil { // of work that no request began
		return s.InmemStorage.Put(ctx, entry)
	}
	s.enter(state, entry.Key)
	defer s.leave(state)
	time.Sleep(time.Millisecond) // of fake time, so that writes that begin together overlap
	return s.InmemStorage.Put(ctx, entry)
}

func (s *indexed) enter(state *logical.WALState, key string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.answered[state] {
		s.t.Errorf("%s was written in the context of a request that is answered", key)
	}
	if s.noting[state]++; s.noting[state] > 1 {
		s.t.Errorf("%s was written while another write noted its index in the same context", key)
	}
}

func (s *indexed) leave(state *logical.WALState) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.noting[state]--
	s.last++
	state.LocalIndex = s.last
}

// request makes a request as Vault's plugin server does, and gives the index that the client is told.
func (s *indexed) request(m *mounttest.Mount, operation logical.Operation, path string, patience time.Duration) uint64 {
	state := &logical.WALState{}
	ctx, hangUp := context.WithTimeout(logical.IndexStateContext(m.T.Context(), state), patience)
	defer hangUp()
	answer, err := m.Backend.HandleRequest(ctx, &logical.Request{Operation: operation, Path: path, Storage: s})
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

// written is the index of the last write.
func (s *indexed) written() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.last
}

// onIndexed plays a story with the integration gl, which has two accounts, a directory and a signer.
func onIndexed(t *testing.T, story func(*mounttest.Mount, *indexed)) {
	t.Helper()
	stage := mounttest.NewStage(t, "")
	storage := &indexed{t: t, noting: map[*logical.WALState]int{}, answered: map[*logical.WALState]bool{}}
	stage.Play(t, stage.Began, oraclesim.Switches{}, storage, func(m *mounttest.Mount) {
		m.Ok(logical.UpdateOperation, "config", map[string]any{"allowed_hosts": "127.0.0.1"})
		m.Ok(logical.UpdateOperation, "directories/idm", m.Domain(nil))
		m.Write(map[string]any{"directory": "idm", "standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword})
		story(m, storage)
	})
}

func TestAClientIsToldTheIndexOfAllThatWasWritten(t *testing.T) {
	t.Parallel()
	onIndexed(t, func(m *mounttest.Mount, storage *indexed) {
		for _, path := range []string{"check/gl", "rotate/gl"} {
			if got, want := storage.request(m, logical.UpdateOperation, path, time.Minute), storage.written(); got != want {
				t.Errorf("after %s the client is told the index %d, not %d", path, got, want)
			}
		}
	})
}

func TestWhatOutlivesItsRequestNotesNoIndexInIt(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		before    func(*mounttest.Mount)
		operation logical.Operation
		path      string
		slow      mounttest.Call // takes 20 seconds, but for the first ones
		quick     int64          // how many those are
		patience  time.Duration
	}{
		"a rotation": {func(*mounttest.Mount) {}, logical.UpdateOperation, "rotate/gl", mounttest.CallOther, 0, time.Minute},
		"a look-up":  {func(m *mounttest.Mount) { m.Sim.Pod().Domain.RevokeTokens() }, logical.UpdateOperation, "check/gl", mounttest.CallOther, 2, time.Minute},
		"a request for a token": {func(m *mounttest.Mount) {
			m.Signs(nil)
			m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"signer": "fin"})
			m.Passes(16 * time.Minute) // the first token has ended
			mounttest.Must(m.T, m.Sim.Pod().Domain.RemoveApplication(mounttest.Application))
		}, logical.ReadOperation, "token/gl", mounttest.CallToken, 0, time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			onIndexed(t, func(m *mounttest.Mount, storage *indexed) {
				c.before(m)
				var calls atomic.Int64
				m.Wire.Asked(func(call mounttest.Call) {
					if call == c.slow && calls.Add(1) > c.quick {
						time.Sleep(20 * time.Second)
					}
				})
				storage.request(m, c.operation, c.path, c.patience)
				answered := storage.written()
				m.Wire.Asked(nil)
				m.Passes(time.Minute)
				if storage.written() == answered {
					t.Error("nothing was written after the request was answered: this tries nothing")
				}
			})
		})
	}
}
