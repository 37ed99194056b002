package store

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/clock/clocktest"
)

func TestLastWriteProvesNodeIsActive(t *testing.T) {
	t.Parallel()
	type tracker = *lastWriteTracker
	succeed := func(w tracker) { _ = w.track(func() error { return nil }) }
	fail := func(w tracker) { _ = w.track(func() error { return errors.New("not the leader") }) }
	succeedAfter := func(w tracker, meanwhile func()) {
		_ = w.track(func() error {
			meanwhile()
			return nil
		})
	}

	for name, test := range map[string]struct {
		act  func(tracker)
		want bool
	}{
		"no write":                 {func(tracker) {}, false},
		"a write":                  {succeed, true},
		"five seconds ago":         {func(w tracker) { succeed(w); time.Sleep(5 * time.Second) }, true},
		"longer ago":               {func(w tracker) { succeed(w); time.Sleep(5*time.Second + 1) }, false},
		"a failure since":          {func(w tracker) { succeed(w); fail(w) }, false},
		"a write after a failure":  {func(w tracker) { fail(w); succeed(w) }, true},
		"a failure during a write": {func(w tracker) { succeedAfter(w, func() { fail(w) }) }, false},
		"a slow write":             {func(w tracker) { succeedAfter(w, func() { time.Sleep(time.Minute) }) }, false},
		"a write during a slow one": {func(w tracker) {
			succeedAfter(w, func() { time.Sleep(time.Minute); succeed(w) })
		}, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := &lastWriteTracker{}
				test.act(w)
				if got := w.provesActive(time.Now()); got != test.want {
					t.Errorf("provesActive = %v, want %v", got, test.want)
				}
			})
		})
	}
}

func TestFailedDeletionEndsProofOfActiveNode(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		storage := &logical.InmemStorage{}
		storage.FailDelete(true)
		w := &lastWriteTracker{Storage: storage}

		if err := w.Put(t.Context(), &logical.StorageEntry{Key: "key"}); err != nil || !w.provesActive(time.Now()) {
			t.Fatalf("a write returned %v and proves nothing, want a proof", err)
		}
		if err := w.Delete(t.Context(), "key"); err == nil || w.provesActive(time.Now()) {
			t.Errorf("a deletion returned %v, want an error and the end of the proof", err)
		}
	})
}

func TestLastWriteAgesByWhicheverClockIsFirst(t *testing.T) {
	t.Parallel()
	w := &lastWriteTracker{}
	_ = w.track(func() error { return nil })

	if w.provesActive(clocktest.Stepped(t, w.beganAt.Add(time.Second), time.Hour)) {
		t.Error("a write before a suspension of an hour proves that the node is active, want no proof")
	}
	if w.provesActive(clocktest.Stepped(t, w.beganAt.Add(time.Minute), -time.Hour)) {
		t.Error("an old write proves that the node is active after the clock stepped back, want no proof")
	}
}
