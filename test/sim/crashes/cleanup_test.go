package crashes_test

import (
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// If a mount is taken down during a rotation while Oracle hangs, it must end within a second. synctest checks that no goroutine
// is left. The next process settles the rotation.
func TestCleanupEndsRotationWithinOneSecond(t *testing.T) {
	t.Parallel()
	for _, w := range mounttest.RotationModes() {
		t.Run(string(w), func(t *testing.T) {
			t.Parallel()
			verified := newSnapshot(t, w, oraclesim.Switches{}, rotateAll)
			for at := range calls() {
				verified.play(t, func(tr *trial) { checkCleanupAt(t, tr, at) })
			}
		})
	}
}

func checkCleanupAt(t *testing.T, tr *trial, at string) {
	t.Helper()
	tr.setHooks(func(_ *mounttest.ProcessStorage, call *mounttest.Call) {
		if call.Is(calls()[at]...) {
			<-call.Ctx.Done()
		}
	}, nil)

	m := *tr.Mount
	answered := make(chan struct{})
	go func() {
		defer close(answered)
		_, _ = m.Do(logical.UpdateOperation, "rotate/gl", nil)
	}()
	time.Sleep(10 * time.Second)
	began := time.Now()
	tr.stop()
	<-answered
	if took := time.Since(began); took > time.Second {
		t.Errorf("%s, at a %s that hangs: the request was answered %v after the mount was taken down", tr.way, at, took)
	}

	tr.setHooks(nil, nil)
	tr.restart()
	tr.advance(7 * time.Hour)
	tr.wantHealthy("the next process")
	if lost := tr.firstFailure(); lost != "" {
		t.Errorf("%s, at a %s that hangs: %s", tr.way, at, lost)
	}
}
