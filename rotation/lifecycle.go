package rotation

import (
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/sweep"
)

const (
	// checkLimit bounds one check, charge to last answer; with storing what it found it stays within
	// requestLimit.
	checkLimit = 36 * time.Second
	// cleanGrace lets a login that is under way end and be settled before the rest is called off: a login
	// whose answer nobody waited for costs a part of the lockout guard's budget.
	cleanGrace = 600 * time.Millisecond
	// settleGrace lets what was called off be settled: an unsettled login bars the next one until its
	// deadline has passed.
	settleGrace = 300 * time.Millisecond
	// rereadLimit bounds asking storage what became of a failed write.
	rereadLimit = 2 * time.Second
	// showPause is longer than a check: what changed by time alone meanwhile is stored after it.
	showPause = time.Minute
	// showLimit bounds storing what time alone has changed.
	showLimit = 10 * time.Second
)

// LoginContext is the context of a login. It does not end with the request: a login that is called off
// because somebody hung up is one whose answer nobody knows, and costs a part of the guard's budget.
func (e *Engine) LoginContext(ctx context.Context) (context.Context, context.CancelFunc) {
	limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), checkLimit)
	release := context.AfterFunc(e.life.work, cancel)
	return limited, func() {
		release()
		cancel()
	}
}

// withOwnIndex is the context of work that runs beside its request, or outlives it. After each write Vault's SDK notes the index
// of storage in the context, without a lock, and the client is told it with the answer: Vault Enterprise then reads nothing older.
// Call ended when the request has waited for the work, so that its client is told the work's index too.
func withOwnIndex(ctx context.Context) (own context.Context, ended func()) {
	request := logical.IndexStateFromContext(ctx)
	if request == nil {
		return ctx, func() {}
	}
	index := *request
	return logical.IndexStateContext(ctx, &index), func() {
		request.LocalIndex = max(request.LocalIndex, index.LocalIndex)
		request.ReplicatedIndex = max(request.ReplicatedIndex, index.ReplicatedIndex)
	}
}

// lifecycle holds the engine's own goroutines.
type lifecycle struct {
	mu     sync.Mutex
	stop   context.CancelFunc // nothing new begins
	work   context.Context
	abort  context.CancelFunc // ends work: what runs is called off
	ended  chan struct{}
	ending bool
	jobs   sync.WaitGroup // rotations that people began
}

// begin counts a job, unless the mount is being taken down.
func (l *lifecycle) begin() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ending {
		return false
	}
	l.jobs.Add(1)
	return true
}

// Start starts the sweep on the node that may write. It is called again after Vault restarted a
// plugin process that died, at the latest by Vault's own tick once a minute, and asks neither the network nor, before it returns, the storage: unsealing
// waits for it.
func (e *Engine) Start(ctx context.Context, _ *logical.InitializationRequest) error {
	if !e.vault.WriteSafeReplicationState() {
		return nil
	}
	e.life.mu.Lock()
	defer e.life.mu.Unlock()
	if e.life.ended != nil || e.life.ending {
		return nil
	}
	// This context outlives the request: the sweep ends with Clean.
	running, stop := context.WithCancel(context.WithoutCancel(ctx))
	ended := make(chan struct{})
	e.life.stop, e.life.ended = stop, ended
	e.Creds.start()
	go func() {
		defer close(ended)
		if e.loadForSweep(running) {
			var learning sync.WaitGroup
			learning.Go(func() { e.reloadAfterFailure(running) })
			e.Sweeper.Run(running, e.life.work)
			learning.Wait()
		}
	}()
	return nil
}

// loadRetry is how long to wait when storage does not answer at start; Vault is then in trouble itself.
const loadRetry = 5 * time.Second

func (e *Engine) loadForSweep(ctx context.Context) bool {
	for {
		err := e.Load(ctx)
		if err == nil {
			e.due(time.Now()) // places everything
			return true
		}
		e.vault.Logger().Error("the sweep could not read the mount and tries again", "error", err)
		select {
		case <-ctx.Done():
			return false
		case <-time.After(loadRetry):
		}
	}
}

// due lists what may be due, or be shown in another way, by now. Whenever the mount was read from storage, everything
// is placed anew.
func (e *Engine) due(now time.Time) []string {
	e.placing.Lock()
	if load := e.loadCount(); e.placed != load {
		e.Sweeper.RescheduleAll(e.sweepNames())
		e.placed = load
	}
	e.placing.Unlock()
	return e.Sweeper.Due(now)
}

// Stop begins nothing new, lets what runs end for a moment, and calls off the rest.
func (e *Engine) Stop(context.Context) {
	e.life.mu.Lock()
	stop, ended := e.life.stop, e.life.ended
	e.life.ending = true
	e.life.mu.Unlock()
	e.Creds.stop()
	if ended == nil {
		ended = make(chan struct{})
		close(ended)
	} else {
		stop()
	}
	all := make(chan struct{})
	go func() {
		defer close(all)
		e.life.jobs.Wait()
		<-ended
	}()
	await(all, cleanGrace)
	e.life.abort()
	await(all, settleGrace)
	e.close()
}

func await(ended <-chan struct{}, longest time.Duration) {
	select {
	case <-ended:
	case <-time.After(longest):
	}
}

// TimesOf implements sweep.Work.
func (e *Engine) TimesOf(name string, now time.Time) (sweep.Times, bool) {
	if directory, is := strings.CutPrefix(name, directoryPrefix); is {
		return e.directoryTimes(directory, now)
	}
	if signer, is := strings.CutPrefix(name, signerPrefix); is {
		return e.signerTimes(signer, now)
	}
	snapshot, found := e.Snapshot(name)
	if !found {
		return sweep.Times{}, false
	}
	shown, _ := account.StateAt(snapshot, now)
	wake := shown.ChangesAt
	if shown.Seq != snapshot.Current().Reported.Seq {
		wake = now // time, the policy or the settings changed it already; it only has to be stored
		if e.underWay(name) {
			wake = now.Add(showPause)
		}
	}
	_, due := snapshot.Due(now)
	return sweep.Times{Host: snapshot.Integration.ServerURL, Due: due, Wake: wake, Slot: snapshot.NextSlot(now)}, true
}

// underWay says whether a check or a rotation is about to tell how an integration is: what its logins and the directory show
// on the way is no event.
func (e *Engine) underWay(name string) bool {
	return e.checker.Running(name) || e.Rotator.Running(account.Owner{Kind: account.OwnerIntegration, Name: name})
}

// Limits implements sweep.Work.
func (e *Engine) Limits() sweep.Limits {
	config := e.Settings()
	return sweep.Limits{Total: config.MaxChecks, PerHost: config.MaxChecksPerHost, Automated: !config.DisableSweep}
}

// Do implements sweep.Work: the check or the rotation if it is due, else only what time alone has changed.
func (e *Engine) Do(ctx context.Context, name string, permit sweep.Permit) sweep.Result {
	result := sweep.Result{Name: name, Action: account.ActionSkip}
	if err := e.Load(ctx); err != nil {
		e.vault.Logger().Error("a sweep could not read the mount", "integration", name, "error", err)
		result.Failed, result.Reason = true, "storage"
		return result
	}
	if directory, is := strings.CutPrefix(name, directoryPrefix); is {
		return e.sweepDirectory(ctx, directory, result, permit)
	}
	if signer, is := strings.CutPrefix(name, signerPrefix); is {
		return e.sweepSigner(ctx, signer, result, permit)
	}
	snapshot, found := e.Snapshot(name)
	if !found {
		result.Reason = "deleted"
		return result
	}
	now := time.Now()
	var err error
	switch action, due := snapshot.Due(now); {
	case due.IsZero() || due.After(now):
		err = e.saveShown(ctx, name, now)
	case action == account.ActionRotate:
		result, err = e.sweepRotation(ctx, result, permit)
	default:
		result.Action = account.ActionCheck
		result, err = e.sweepCheck(ctx, result, permit)
	}
	if err != nil {
		result.Failed, result.Reason = true, "storage"
		e.vault.Logger().Error("a sweep could not store its result", "integration", name, "error", err)
	}
	return result
}

func (e *Engine) sweepCheck(ctx context.Context, result sweep.Result, permit sweep.Permit) (sweep.Result, error) {
	decision, err := e.CheckBoth(ctx, result.Name, CheckOptions{
		By: account.ByEngine, Kind: account.EventCheck, Actor: account.ActorEngine, Permit: permit,
	})
	after, found := e.Snapshot(result.Name)
	looked := found && after.Integration.Directory != "" && decision.Denial != account.DenyInFlight
	if decision.Denial != account.Allowed && !looked {
		result.Action, result.Reason = account.ActionSkip, string(decision.Denial)
	}
	return e.withState(result), err
}

// withState adds how the integration is by now.
func (e *Engine) withState(result sweep.Result) sweep.Result {
	if after, found := e.Snapshot(result.Name); found {
		_, verdict := account.StateAt(after, time.Now())
		result.State = verdict.State
		if result.Action == account.ActionCheck {
			result.Reason = string(verdict.Reason)
		}
	}
	return result
}

// saveShown stores what time alone has changed, without any request to Oracle.
func (e *Engine) saveShown(ctx context.Context, name string, now time.Time) error {
	ctx, cancel := context.WithTimeout(ctx, showLimit)
	defer cancel()
	unlock, err := e.locks.Lock(ctx, name)
	if err != nil {
		return err
	}
	defer unlock()
	stored, found := e.Cached(name)
	if !found || e.underWay(name) {
		return nil
	}
	snapshot := e.SnapshotOfCached(name, stored)
	shown, _ := account.StateAt(snapshot, now)
	record := snapshot.Current()
	if record.Reported == shown {
		return nil
	}
	after := snapshot
	after.Record = record
	after.Record.Reported = shown
	change := account.Change{At: now, Kind: account.EventCheck, Actor: account.ActorEngine}
	results, err := e.storeRecord(ctx, snapshot, after, stored.Recent, change)
	if err != nil {
		e.reloadLocked(ctx, name)
		return err
	}
	e.update(name, func(k *CachedIntegration) { k.checkResults = results })
	return nil
}

// rotateWait is how long a request waits for its rotation; with reading the status it stays within requestLimit.
const rotateWait = 40 * time.Second

// RotateNow rotates for a person, and waits for it as long as a request may.
func (e *Engine) RotateNow(ctx context.Context, owner account.Owner, o RotateOptions) (Outcome, error) {
	return e.Detached(ctx, func(ctx context.Context) (Outcome, error) { return e.Rotator.Rotate(ctx, owner, o) })
}

// Detached does work that goes on when its request has no more time.
func (e *Engine) Detached(ctx context.Context, work func(context.Context) (Outcome, error)) (Outcome, error) {
	type ended struct {
		outcome Outcome
		err     error
	}
	done := make(chan ended, 1)
	if !e.life.begin() {
		return Outcome{}, errEnding
	}
	own, ownEnded := withOwnIndex(ctx)
	go func() {
		defer e.life.jobs.Done()
		detached, cancel := e.rotationContext(own)
		defer cancel()
		outcome, err := work(detached)
		if err != nil && !errors.Is(err, ErrRunning) && !usererror.Is(err) {
			e.vault.Logger().Error("a rotation or check could not go on", "error", err)
		}
		done <- ended{outcome, err}
	}()
	waiting, cancel := context.WithTimeout(ctx, rotateWait)
	defer cancel()
	select {
	case end := <-done:
		ownEnded()
		return end.outcome, end.err
	case <-waiting.Done():
		return Outcome{}, nil
	}
}

// errEnding is said while the mount is being taken down.
var errEnding = errors.New("the engine is being stopped: try again on the active node")
