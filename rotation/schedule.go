package rotation

import (
	"context"
	"errors"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/store"
	"vault-plugin-secrets-oracle-financials/rotation/sweep"
	"vault-plugin-secrets-oracle-financials/rotation/tokens"
)

const (
	// stateSaveDelay is how long to postpone storing a state change while a check or rotation is running.
	stateSaveDelay = time.Minute
	// stateSaveTimeout is the timeout for storing a state change that happens without a check, such as an expiry.
	stateSaveTimeout = 10 * time.Second
)

// isDue reports whether the time for some work has come. A zero time means that there is no such work.
func isDue(at, now time.Time) bool { return !at.IsZero() && !at.After(now) }

// RunJob implements sweep.JobRunner. It runs the work that is due for the integration, directory or signer with this label.
func (e *Engine) RunJob(ctx context.Context, label string, permit sweep.Permit) sweep.Result {
	ref := store.ParseLabel(label)
	result, err := e.runDueWork(ctx, ref, permit)
	result.Name = label

	switch {
	case err == nil:
	case usererror.CodeOf(err) == usererror.NotFound: // somebody deleted the entry during the job
		result.Action = account.ActionSkip
		result.Reason = "deleted"
	default:
		result.Failed = true
		result.Reason = ""
		if store.StorageFailed(err) {
			result.Reason = "storage"
		}
		e.vault.Logger().Error("scheduled job failed", ref.Noun(), ref.Name, "error", err)
	}
	return result
}

func (e *Engine) runDueWork(ctx context.Context, ref store.Reference, permit sweep.Permit) (sweep.Result, error) {
	if err := e.cache.Load(ctx); err != nil {
		return skipped(""), err
	}
	if ref.Kind == store.KindIntegration {
		return e.sweepIntegration(ctx, ref.Name, permit)
	}

	if permit.Take(ctx) != nil {
		return skipped(string(lockout.DenyInFlight)), nil //nolint:nilerr // the job stays due
	}
	if ref.Kind == store.KindDirectory {
		return e.sweepDirectory(ctx, ref.Name)
	}
	return e.sweepSigner(ctx, ref.Name)
}

func skipped(reason string) sweep.Result {
	return sweep.Result{Action: account.ActionSkip, Reason: reason}
}

// sweepIntegration runs the check or rotation that is due, or else stores a state change such as an expiry.
func (e *Engine) sweepIntegration(ctx context.Context, name string, permit sweep.Permit) (sweep.Result, error) {
	snapshot, found := e.cache.Snapshot(name)
	if !found {
		return skipped("deleted"), nil
	}

	now := clock.Now()
	switch action, due := snapshot.NextSweepAction(now); {
	case snapshot.Unreadable != nil:
		return skipped(string(account.ReasonStorageUnreadable)), nil
	case !isDue(due, now):
		return skipped(""), e.saveReportedState(ctx, name, now)
	case action == account.ActionRotate:
		result, err := e.sweepRotation(ctx, name, permit)
		return e.withState(name, result), err
	}

	decision, err := e.Check(ctx, CheckRequest{Name: name, Trigger: TriggerSchedule, Actor: account.ActorEngine, Permit: permit})
	return e.withState(name, e.checkResult(name, decision)), err
}

// loadRetry is the delay before a failed load of the cache is retried.
const loadRetry = 5 * time.Second

func (e *Engine) loadAndScheduleEntries(ctx context.Context) bool {
	for {
		err := e.cache.Load(ctx)
		if err == nil {
			e.dueEntryLabels(clock.Now()) // called for its side effect of scheduling all entries
			return true
		}
		e.vault.Logger().Error("sweep failed to load the mount from storage; will retry", "error", err)
		if !clock.Sleep(ctx, loadRetry) {
			return false
		}
	}
}

// dueEntryLabels returns the entries that may have work or a state change due. If the cache was reloaded, it reschedules all entries first.
func (e *Engine) dueEntryLabels(now time.Time) []string {
	e.scheduleMu.Lock()
	if load := e.cache.LoadCount(); e.scheduledCacheLoadCount != load {
		e.sweeper.RescheduleAll(store.Labels(e.cache.Find(func(store.Entry) bool { return true })))
		e.scheduledCacheLoadCount = load
	}
	e.scheduleMu.Unlock()
	return e.sweeper.Due(now)
}

// TimesOf implements sweep.JobRunner. It returns the upcoming times of a directory, signer or integration, and reports whether that exists.
func (e *Engine) TimesOf(name string, now time.Time) (sweep.JobSchedule, bool) {
	ref := store.ParseLabel(name)
	if ref.Kind == store.KindDirectory {
		return e.directoryJobSchedule(ref.Name, now)
	}
	if ref.Kind == store.KindSigner {
		return e.signerJobSchedule(ref.Name, now)
	}

	snapshot, found := e.cache.Snapshot(name)
	if !found || snapshot.Unreadable != nil { // nothing is stored for it either, because its check results may be what cannot be read
		return sweep.JobSchedule{}, found
	}

	// Wake the job when time alone changes the state, as at an expiry. Wake it at once if a state change, or the fact that the password was
	// read, is not stored yet.
	reported, _ := account.StateAt(snapshot, now)
	wake := reported.ChangesAt
	stateChanged := reported.Seq != snapshot.EffectiveRecord().ReportedState.Seq
	if stateChanged || e.cache.HasUnsavedRead(name) {
		wake = now
		if e.isCheckingOrRotating(name) {
			wake = now.Add(stateSaveDelay)
		}
	}

	// The check of a watched user asks only its identity domain, so a domain that hangs must not use up the pod's share of the checks.
	host := snapshot.Integration.ServerURL
	if snapshot.Integration.Watched {
		directory, _ := e.cache.Directory(snapshot.Integration.Directory)
		host = directory.Entry.URL
	}

	_, due := snapshot.NextSweepAction(now)
	return sweep.JobSchedule{Host: host, DueAt: due, StatusChangeAt: wake, NextCheckSlotAt: snapshot.NextCheckSlot(now)}, true
}

// isCheckingOrRotating reports whether the integration is being checked or rotated. Callers then postpone storing its state, so that
// temporary states stay out of the event history.
func (e *Engine) isCheckingOrRotating(name string) bool {
	return e.runningChecks.has(name) || e.rotator.Running(account.PasswordOwner{Kind: account.OwnerIntegration, Name: name})
}

// Limits returns the mount's limits on concurrent jobs, and whether jobs start automatically. It implements sweep.JobRunner.
func (e *Engine) Limits() sweep.Limits {
	config := e.cache.Config()
	return sweep.Limits{MaxJobs: config.MaxConcurrentChecks, MaxJobsPerHost: config.MaxConcurrentChecksPerHost, StartJobsWhenDue: !config.DisableSweep}
}

// checkResult returns how a sweep lists a check that has just ended with the lockout guard's decision.
func (e *Engine) checkResult(name string, decision lockout.Decision) sweep.Result {
	// If the guard denied the login but the directory was asked, the sweep still lists a check, and not a skip.
	after, found := e.cache.Snapshot(name)
	askedDirectory := found && after.Integration.Directory != "" && decision.Denial != lockout.DenyInFlight
	if decision.Denial != lockout.Allowed && !askedDirectory {
		return skipped(string(decision.Denial))
	}
	return sweep.Result{Action: account.ActionCheck}
}

// withState adds the integration's state to a result and, after a check, its reason.
func (e *Engine) withState(name string, result sweep.Result) sweep.Result {
	after, found := e.cache.Snapshot(name)
	if !found {
		return result
	}

	_, verdict := account.StateAt(after, clock.Now())
	result.State = verdict.State
	if result.Action != account.ActionCheck {
		return result
	}

	result.Reason = string(verdict.Reason)
	if r := after.EffectiveRecord(); r.InconclusiveCheckCount > 0 && r.FailureReason != "" && verdict.Reason.NeedsNoRepair() {
		result.Reason = string(r.FailureReason) // the state is from an earlier check
	}
	return result
}

// saveReportedState stores a state change that needed no check, such as an expiry.
func (e *Engine) saveReportedState(ctx context.Context, name string, now time.Time) error {
	ctx, cancel := context.WithTimeout(ctx, stateSaveTimeout)
	defer cancel()

	return e.store.Update(ctx, store.IntegrationRef(name), func(tx *store.EntryWriter) error {
		snapshot, found := e.cache.Snapshot(name)
		if !found || e.isCheckingOrRotating(name) {
			return nil
		}

		reported, _ := account.StateAt(snapshot, now)
		record := snapshot.EffectiveRecord()
		if record.ReportedState == reported && !e.cache.HasUnsavedRead(name) {
			return nil
		}

		after := snapshot
		after.Record = record
		after.Record.ReportedState = reported
		change := account.RecordUpdate{At: now, Kind: account.EventCheck, Actor: account.ActorEngine}
		return tx.PutRecords(ctx, snapshot, after, change)
	})
}

// sweepRotation starts a scheduled rotation or continues an unfinished one.
func (e *Engine) sweepRotation(ctx context.Context, name string, permit sweep.Permit) (sweep.Result, error) {
	if permit.Take(ctx) != nil {
		return skipped(string(lockout.DenyInFlight)), nil // the rotation stays due
	}

	ctx, cancel := e.jobs.RotationContext(ctx)
	defer cancel()

	owner := account.PasswordOwner{Kind: account.OwnerIntegration, Name: name}
	outcome, err := e.rotator.Rotate(ctx, owner, RotateOptions{
		By:           lockout.ByEngine,
		Actor:        account.ActorEngine,
		Precondition: e.requireRotationDue,
	})
	switch {
	case errors.Is(err, ErrRunning), errors.Is(err, store.ErrConcurrentChange), errors.Is(err, errNotDue):
		return skipped("rotation_under_way"), nil
	case outcome.Failure != account.NoFailure:
		return sweep.Result{Action: account.ActionRotate, Reason: string(outcome.Failure), Failed: true}, err
	}
	return sweep.Result{Action: account.ActionRotate, Reason: "rotated"}, err
}

// errNotDue means that a scheduled rotation stopped being due while it waited for the account's lock.
var errNotDue = errors.New("the rotation is not due any more")

// requireRotationDue returns errNotDue if the rotation is no longer due, for example because an operator has just rotated.
func (e *Engine) requireRotationDue(cred account.Credential) error {
	now := clock.Now()
	var action account.SweepAction
	var at time.Time
	if cred.Owner.Kind == account.OwnerDirectory {
		action, at = e.directoryActionWithoutRetry(cred.Owner.Name, now)
	} else if snapshot, found := e.cache.Snapshot(cred.Owner.Name); found {
		action, at = snapshot.NextSweepAction(now)
	}

	if action != account.ActionRotate || !isDue(at, now) {
		return errNotDue
	}
	return nil
}

// signerJobSchedule returns when the next step of a signer's key renewal is due, and reports whether the signer exists.
func (e *Engine) signerJobSchedule(name string, now time.Time) (sweep.JobSchedule, bool) {
	signer, found := e.cache.Signer(name)
	if !found {
		return sweep.JobSchedule{}, false
	}
	_, at := signer.ToAccount().NextStep(now)
	return sweep.JobSchedule{Host: signer.Signer.URL, DueAt: at}, true
}

// sweepSigner runs the due steps of a signer's key renewal.
func (e *Engine) sweepSigner(ctx context.Context, name string) (sweep.Result, error) {
	err := e.tokens.AdvanceKeyRenewal(ctx, name)
	if errors.Is(err, tokens.ErrSignerChanged) {
		err = nil
	}
	return sweep.Result{Action: account.ActionCheck}, err
}

// MarkTimeDrivenChanges adds integrations to the next incremental report if time alone has changed their state, as when a password expires.
func (e *Engine) MarkTimeDrivenChanges(now time.Time) {
	var changed []string
	for _, name := range e.dueEntryLabels(now) {
		k, found := e.cache.Integration(name)
		if !found {
			continue // not an integration, or just deleted
		}
		if reported, _ := account.StateAt(e.cache.SnapshotOfCached(name, k), now); reported.Seq != k.Record.ReportedState.Seq {
			changed = append(changed, name)
		}
	}

	e.cache.MarkChangedForReport(changed)
}

// DueWork returns the due work, the longest overdue first.
func (e *Engine) DueWork(now time.Time) []sweep.Result {
	var plan []sweep.Result
	for _, label := range slices.Sorted(slices.Values(e.dueEntryLabels(now))) {
		if result, listed := e.dueSweepWork(label, now); listed {
			plan = append(plan, result)
		}
	}

	slices.SortStableFunc(plan, func(a, z sweep.Result) int { return a.DueSince.Compare(z.DueSince) })
	return plan
}

// dueSweepWork returns the work for the directory, signer or integration with this label, and reports whether a sweep lists it.
func (e *Engine) dueSweepWork(label string, now time.Time) (result sweep.Result, listed bool) {
	ref := store.ParseLabel(label)
	if ref.Kind == store.KindDirectory {
		action, at := e.nextDirectoryAction(ref.Name, now)
		return sweep.Result{Name: label, Action: action, DueSince: at}, isDue(at, now)
	}
	if ref.Kind == store.KindSigner {
		times, found := e.signerJobSchedule(ref.Name, now)
		return sweep.Result{Name: label, Action: account.ActionCheck, DueSince: times.DueAt}, found && isDue(times.DueAt, now)
	}

	snapshot, found := e.cache.Snapshot(label)
	if !found {
		return sweep.Result{}, false
	}
	return PreviewSweepAction(snapshot, now)
}

// PreviewSweepAction returns the action that a sweep would take for an integration, and reports whether the sweep lists it. A sweep lists
// work that can run now. Unless a rotation comes next, it also lists a check that is due but cannot run, as skipped and with the reason.
func PreviewSweepAction(s account.Snapshot, now time.Time) (result sweep.Result, listed bool) {
	action, runsAt := s.NextSweepAction(now) // allows for pauses and holds
	scheduledAt := s.NextCheckSlot(now)
	if action == account.ActionRotate { // NextCheckSlot is the time of the next check, and says nothing about a rotation
		scheduledAt = runsAt
	}

	runsNow := isDue(runsAt, now)
	if s.Unreadable != nil || (!runsNow && !isDue(scheduledAt, now)) {
		return sweep.Result{}, false
	}

	_, verdict := account.StateAt(s, now)
	result = sweep.Result{
		Name:     s.Integration.Name,
		Action:   action,
		State:    verdict.State,
		Reason:   string(verdict.Reason),
		DueSince: clock.Earlier(scheduledAt, now),
	}

	switch {
	case !runsNow && now.Before(s.Integration.PausedUntil):
		result.Action = account.ActionSkip
		result.Reason = string(account.ReasonPaused)
	case !runsNow:
		result.Action = account.ActionSkip
		result.Reason = string(lockout.Allow(s.Ledger, s.Policy.Limits, lockout.ByEngine, now).Denial)
	}
	return result, true
}
