package backend

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/logical"
	manager "github.com/hashicorp/vault/sdk/rotation"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/rotation/sweep"
)

// Vault Enterprise has a rotation manager, which calls a plugin on the schedules that the plugin registers. The engine registers one job
// for each policy with a schedule. The calls are only an extra trigger, because the sweep rotates passwords anyway. Vault keeps the jobs
// when the plugin restarts, so the engine registers a job only when a schedule is written.

const (
	// managerTimeout is how long a policy write waits for Vault's rotation manager. The policy is stored before the wait begins.
	managerTimeout = 3 * time.Second
	// managerLockPrefix plus a policy's name is a lock key. The lock serializes calls to the rotation manager for that policy.
	managerLockPrefix = "rotation-manager/"
)

// hasRotationScheduleField reports whether a policy write has a field that affects the schedule registered with Vault's rotation manager.
func hasRotationScheduleField(f fields) bool {
	for _, name := range []string{"rotation_period", "rotation_schedule", "rotation_window", "disable_automated_rotation"} {
		if _, sent := f[name]; sent {
			return true
		}
	}
	return false
}

// runsOnEnterprise reports whether this edition of Vault has a rotation manager. Without this check, users of the community edition
// would get a warning each time they write a schedule.
func (b *backend) runsOnEnterprise(ctx context.Context) bool {
	environment, err := b.System().PluginEnv(ctx)
	if err != nil {
		b.Logger().Debug("failed to read Vault's edition", "error", err)
		return false
	}
	return isEnterprise(environment.GetVaultVersion(), environment.GetVaultVersionMetadata())
}

// isEnterprise reports whether a version such as 1.21.4+ent.hsm is Vault Enterprise. The part after "+" may be in metadata instead.
func isEnterprise(version, metadata string) bool {
	_, behind, _ := strings.Cut(version, "+")
	return slices.Contains(strings.Split(behind+"."+metadata, "."), "ent")
}

// syncRotationManager sends a policy's schedule to Vault's rotation manager. It returns nil on success. On failure it returns a response with a
// warning, so that the policy write still succeeds. It runs without the lock that guards policy writes.
func (b *backend) syncRotationManager(ctx context.Context, req request) *logical.Response {
	ctx, cancel := context.WithTimeout(ctx, managerTimeout)
	defer cancel()

	if !b.runsOnEnterprise(ctx) {
		return nil
	}

	registers, err := b.syncPolicyRotationJob(ctx, req.MountPoint, req.name)
	warning := managerWarning(registers, err)
	if warning == "" {
		return nil
	}

	b.Logger().Warn("Vault's rotation manager did not store a policy's schedule as requested", "policy", req.name, "warning", warning)
	return withWarnings(nil, []string{warning})
}

// syncPolicyRotationJob registers a policy's schedule with Vault's rotation manager, or deregisters it if the policy has no active schedule. Calls for
// one policy run one at a time and reread the policy, so the latest schedule wins after concurrent writes.
func (b *backend) syncPolicyRotationJob(ctx context.Context, mountPoint, name string) (registers bool, err error) {
	registers = true
	err = b.engine.RunSerializedWithPolicy(ctx, managerLockPrefix+name, name, func(p account.Policy) error {
		if job := rotationJobOf(mountPoint, name, p); job != nil {
			_, err := b.System().RegisterRotationJob(ctx, job)
			return err
		}
		registers = false
		gone := &manager.RotationJobDeregisterRequest{MountPoint: mountPoint, ReqPath: rotationJobPath(name)}
		return b.System().DeregisterRotationJob(ctx, gone)
	})

	return registers, err
}

// rotationJobPath returns the path that identifies a policy's job in Vault's rotation manager. The manager passes this path to the engine.
func rotationJobPath(policy string) string { return nounPolicies + "/" + policy }

// rotationJobOf returns the job to register with Vault's rotation manager, or nil if the policy has no active schedule. The job contains no
// secret. It omits rotate_before_expiry, because the manager has no such setting.
func rotationJobOf(mountPoint, name string, p account.Policy) *manager.RotationJobConfigureRequest {
	if p.DisableAutomatedRotation || (p.RotationPeriod == 0 && p.RotationSchedule == "") {
		return nil
	}

	return &manager.RotationJobConfigureRequest{
		Name:             name,
		MountPoint:       mountPoint,
		ReqPath:          rotationJobPath(name),
		RotationPeriod:   p.RotationPeriod,
		RotationSchedule: account.NormalizeCronSunday(p.RotationSchedule),
		RotationWindow:   p.RotationWindow,
	}
}

// rotateForManager handles a call from Vault's rotation manager: it starts a sweep of the policy's due rotations. The sweep skips duplicate
// rotations and obeys the lockout guard. The engine retries failed rotations itself and shows them in the status.
//
// It returns an error only if the mount cannot be loaded, because the manager abandons a job after repeated errors.
func (b *backend) rotateForManager(ctx context.Context, req *logical.Request) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	if err := b.cache.Load(ctx); err != nil {
		return fmt.Errorf("see what is to be rotated: %w", err)
	}

	policy := strings.TrimPrefix(req.Path, rotationJobPath(""))
	due := slices.DeleteFunc(b.engine.DueWork(clock.Now()), func(r sweep.Result) bool {
		entry, found := b.cache.EntryOf(r.Name)
		return r.Action != account.ActionRotate || !found || entry.Policy != policy
	})
	if len(due) > 0 {
		b.sweeper.BeginOrJoin(due, 0)
	}
	return nil
}
