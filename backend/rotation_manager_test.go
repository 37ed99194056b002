package backend_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"
	manager "github.com/hashicorp/vault/sdk/rotation"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// fakeVault is a system view with a rotation manager that records its calls.
type fakeVault struct {
	*logical.StaticSystemView
	hangs  bool                            // PluginEnv blocks until its context ends
	answer func(ctx context.Context) error // the manager's result; nil means success

	mu    sync.Mutex
	calls []string
}

// enterprise returns a fakeVault of the Enterprise edition, which has a rotation manager.
func enterprise(answer func(context.Context) error) *fakeVault {
	v := &fakeVault{StaticSystemView: logical.TestSystemView(), answer: answer}
	v.PluginEnvironment = &logical.PluginEnvironment{VaultVersion: "2.0.0", VaultVersionMetadata: "ent"}
	return v
}

func failsWith(err error) func(context.Context) error {
	return func(context.Context) error { return err }
}

func (v *fakeVault) PluginEnv(ctx context.Context) (*logical.PluginEnvironment, error) {
	if v.hangs {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	return v.PluginEnvironment, nil
}

// call records a call once it has finished, as a manager would.
func (v *fakeVault) call(ctx context.Context, what string) (err error) {
	if v.answer != nil {
		err = v.answer(ctx)
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.calls = append(v.calls, what)
	return err
}

func (v *fakeVault) RegisterRotationJob(ctx context.Context, r *manager.RotationJobConfigureRequest) (string, error) {
	return "job-1", v.call(ctx, fmt.Sprintf("register %+v", *r))
}

func (v *fakeVault) DeregisterRotationJob(ctx context.Context, r *manager.RotationJobDeregisterRequest) error {
	return v.call(ctx, fmt.Sprintf("drop %+v", *r))
}

// takeCalls returns the calls since it was last used.
func (v *fakeVault) takeCalls() []string {
	v.mu.Lock()
	defer v.mu.Unlock()
	calls := v.calls
	v.calls = nil
	return calls
}

// newMountIn starts a mount with the given system view.
func newMountIn(t *testing.T, v logical.SystemView) *mounttest.Mount {
	t.Helper()
	m := mounttest.NewMount(t)
	m.System = v
	m.Restart()
	return m
}

// The manager gets the stored schedule whenever a write contains one of its fields, and at no other time.
func TestManagerReceivesStoredSchedule(t *testing.T) {
	t.Parallel()
	const p = "Name:p MountPoint:oracle-financials/ ReqPath:policies/p "
	const rest = " RotationPolicy: MigratedLegacyNextRotationTime:0001-01-01 00:00:00 +0000 UTC}"
	const period = "register {" + p + "RotationSchedule: RotationWindow:0s RotationPeriod:720h0m0s" + rest
	const schedule = "register {" + p + "RotationSchedule:0 2 1 * * RotationWindow:2h0m0s RotationPeriod:0s" + rest
	const drop = "drop {MountPoint:oracle-financials/ ReqPath:policies/p}"

	v := enterprise(nil)
	m := newMountIn(t, v)
	for _, step := range []struct {
		name string
		sent map[string]any // nil: delete
		want []string
	}{
		{"a policy without a schedule", map[string]any{"check_period": "15m"}, nil},
		{"a field that the manager does not support", map[string]any{"rotate_before_expiry": "14d"}, nil},
		{"a period", map[string]any{"rotation_period": "30d", "password_length": 40}, []string{period}},
		{"an unrelated field", map[string]any{"check_period": "30m"}, nil},
		{"the same period again", map[string]any{"rotation_period": "30d"}, []string{period}},
		{"a schedule instead", map[string]any{"rotation_schedule": "0 2 1 * *", "rotation_window": "2h"}, []string{schedule}},
		{"disabled", map[string]any{"disable_automated_rotation": true}, []string{drop}},
		{"changed while disabled", map[string]any{"rotation_window": "2h"}, []string{drop}},
		{"enabled again", map[string]any{"disable_automated_rotation": false}, []string{schedule}},
		{"no schedule", map[string]any{"rotation_schedule": ""}, []string{drop}},
		{"delete", nil, []string{drop}},
	} {
		operation := logical.Operation(logical.UpdateOperation)
		if step.sent == nil {
			operation = logical.DeleteOperation
		}

		answer := m.Ok(operation, "policies/p", step.sent)
		if got := v.takeCalls(); !slices.Equal(got, step.want) {
			t.Errorf("%s: it was asked\n%q, want\n%q", step.name, got, step.want)
		}
		if len(answer.Warnings) != 0 {
			t.Errorf("%s warned of %q", step.name, answer.Warnings)
		}
	}

	m.RefusedAs(usererror.Invalid, logical.UpdateOperation, "policies/p", map[string]any{"rotation_period": 1})
	m.Refused(404, logical.PatchOperation, "policies/p", map[string]any{"rotation_period": "30d"})

	m.Put("policies/p", nil)
	m.Write(map[string]any{"policy": "p"})
	m.RefusedAs(usererror.InUse, logical.DeleteOperation, "policies/p", nil)
	if got := v.takeCalls(); len(got) != 0 {
		t.Errorf("for what was not stored it was asked %q", got)
	}

	m.Delete("policies/default")
	if got := v.takeCalls(); !slices.Equal(got, []string{strings.ReplaceAll(drop, "policies/p", "policies/default")}) {
		t.Errorf("when the default was restored it was asked %q", got)
	}
}

// Whatever the manager answers, the write is stored, and a warning explains the consequence.
func TestManagerRefusalIsWarning(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		err  error
		want string
	}{
		"Unimplemented": {status.Error(codes.Unimplemented, "unknown method"), "accepts no jobs from this plugin"},
		"Internal, not in Community": {status.Error(codes.Internal, "error registering rotation job: "+
			"rotation manager capabilities not supported in Vault community edition"), "accepts no jobs from this plugin"},
		"Internal, for other reasons": {status.Error(codes.Internal, "the storage is full"), "(the storage is full)"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var logged logBuffer
			v := enterprise(failsWith(tt.err))
			m := newMountIn(t, v)
			m.Log = &logged
			m.Restart()

			answer := m.Put("policies/p", map[string]any{"rotation_period": "30d"})
			if len(answer.Warnings) != 1 || !strings.Contains(answer.Warnings[0], tt.want) || !strings.Contains(answer.Warnings[0], "own schedule rotates") {
				t.Errorf("it warned with %q", answer.Warnings)
			}
			if n := strings.Count(logged.String(), "[WARN]"); n != 1 || !strings.Contains(logged.String(), tt.want) {
				t.Errorf("the log holds %d warnings: %s", n, logged.String())
			}

			mounttest.AssertExactFields(t, m.Read("policies/p"), map[string]any{"rotation_period": int64(30 * 24 * 3600)})

			answer = m.Patch("policies/p", map[string]any{"check_period": "2h"})
			if len(answer.Warnings) != 0 || len(v.takeCalls()) != 1 {
				t.Errorf("the next write, which says nothing of rotation, warned with %q", answer.Warnings)
			}

			answer = m.Write(map[string]any{"policy": "p", "password_set_time": time.Now().Format(time.RFC3339)})
			if len(answer.Warnings) != 1 || !strings.Contains(answer.Warnings[0], "no directory") || len(v.takeCalls()) != 0 {
				t.Errorf("the write of an integration without a directory warned with %q", answer.Warnings)
			}

			m.Delete("integrations/gl")
			m.Delete("policies/p")
			m.Refused(404, logical.ReadOperation, "policies/p", nil)
		})
	}
}

// logBuffer collects log output, and is safe for concurrent use.
type logBuffer struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *logBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *logBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// Other editions have no rotation manager, and their users expect no warning about one.
func TestManagerIsNotCalledOutsideEnterprise(t *testing.T) {
	t.Parallel()
	for name, environment := range map[string]*logical.PluginEnvironment{
		"the community edition":            {VaultVersion: "1.21.4"},
		"a Vault that says nothing of it":  nil,
		"another product on the same root": {VaultVersion: "2.4.1", VaultVersionMetadata: "bao"},
	} {
		v := enterprise(failsWith(status.Error(codes.Internal, "rotation manager capabilities not supported in Vault community edition")))
		v.PluginEnvironment = environment

		m := newMountIn(t, v)
		for _, period := range []any{"30d", "60d", 0} {
			answer, err := m.Do(logical.UpdateOperation, "policies/p", map[string]any{"rotation_period": period})
			if answer != nil || err != nil {
				t.Errorf("%s: a period of %v was responded with %v, %v", name, period, answer, err)
			}
		}

		m.Delete("policies/p")
		if got := v.takeCalls(); len(got) != 0 {
			t.Errorf("%s was asked %q", name, got)
		}
	}
}

// A manager that hangs delays the write of a schedule by managerTimeout, and other writes not at all.
func TestHangingManagerDelaysOnlyScheduleWrites(t *testing.T) {
	t.Parallel()
	for name, v := range map[string]*fakeVault{
		"the manager hangs": enterprise(func(ctx context.Context) error {
			<-ctx.Done()
			return status.FromContextError(ctx.Err()).Err()
		}),
		"Vault hangs": {StaticSystemView: logical.TestSystemView(), hangs: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				m := newMountIn(t, v)
				began := time.Now()
				written := make(chan *logical.Response)
				go func() {
					written <- m.Put("policies/p", map[string]any{"rotation_period": "30d"})
				}()
				synctest.Wait()

				m.Put("policies/p", map[string]any{"check_period": "2h"})
				m.Write(map[string]any{"policy": "p"})
				if took := time.Since(began); took != 0 {
					t.Errorf("another write waited for %v", took)
				}

				answer := <-written
				if took := time.Since(began); took != 3*time.Second {
					t.Errorf("the write took %v", took)
				}
				if v.hangs != (len(answer.Warnings) == 0) {
					t.Errorf("it warned with %q", answer.Warnings)
				}
				mounttest.AssertExactFields(t, m.Read("policies/p"), map[string]any{"rotation_period": int64(30 * 24 * 3600), "check_period": int64(7200)})
			})
		})
	}
}

// After concurrent writes, the manager has the schedule that was stored last.
func TestManagerGetsLastOfConcurrentSchedules(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var calls atomic.Int32
		v := enterprise(func(context.Context) error {
			if calls.Add(1) == 1 {
				time.Sleep(time.Second)
			}
			return nil
		})

		m := newMountIn(t, v)
		var writes sync.WaitGroup
		for n, period := range []string{"30d", "60d", "0"} {
			time.Sleep(time.Duration(n) * time.Millisecond)
			writes.Go(func() { m.Put("policies/p", map[string]any{"rotation_period": period}) })
		}
		writes.Wait()

		takeCalls := v.takeCalls()
		if len(takeCalls) != 3 || !strings.Contains(takeCalls[0], "720h") || !strings.HasPrefix(takeCalls[2], "drop") {
			t.Errorf("it was told %q", takeCalls)
		}
	})
}

// The policy is changed or deleted even if the manager keeps its job.
func TestFailedJobRemovalIsWarning(t *testing.T) {
	t.Parallel()
	v := enterprise(nil)
	m := newMountIn(t, v)
	m.Put("policies/p", map[string]any{"rotation_period": "30d"})
	v.answer = failsWith(errors.New("sealed"))

	for _, operation := range []logical.Operation{logical.UpdateOperation, logical.DeleteOperation} {
		answer := m.Ok(operation, "policies/p", map[logical.Operation]map[string]any{logical.UpdateOperation: {"rotation_period": 0}}[operation])
		if len(answer.Warnings) != 1 || !strings.Contains(answer.Warnings[0], "did not delete its job for this policy (sealed)") {
			t.Errorf("%s warned with %q", operation, answer.Warnings)
		}
	}

	m.Refused(404, logical.ReadOperation, "policies/p", nil)
}
