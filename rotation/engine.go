package rotation

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/keylock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
	"vault-plugin-secrets-oracle-financials/rotation/store"
	"vault-plugin-secrets-oracle-financials/rotation/sweep"
	"vault-plugin-secrets-oracle-financials/rotation/tokens"
)

// Oracle is the set of requests that the engine sends to Oracle. oracle.Client implements and documents them.
type Oracle interface {
	Ping(ctx context.Context, endpoint oracle.Endpoint) oracle.Answer
	Survey(ctx context.Context, endpoint oracle.Endpoint, login oracle.Login, plans []oracle.ModuleProbes) oracle.SurveyResult
	SurveyByToken(ctx context.Context, endpoint oracle.Endpoint, token secret.Value, plans []oracle.ModuleProbes) oracle.SurveyResult

	LookUp(ctx context.Context, directory oracle.Directory, username string) oracle.LookupResult
	LookUpByCachedToken(ctx context.Context, directory oracle.Directory, username string) (oracle.LookupResult, bool)
	SearchByCachedToken(ctx context.Context, directory oracle.Directory, usernames []string) (oracle.UserSearchResult, bool)
	SetPassword(ctx context.Context, directory oracle.Directory, userID, username string, password secret.Value) oracle.SetResponse
	SetPasswordByCachedToken(ctx context.Context, directory oracle.Directory, userID, username string, password secret.Value) (oracle.SetResponse, bool)
	ForgetToken(directory oracle.Directory)

	tokens.Domain
}

// Vault is the part of Vault that the engine uses, apart from storage.
type Vault interface {
	logical.EventSender
	Logger() hclog.Logger
	System() logical.SystemView
	WriteSafeReplicationState() bool
}

// Engine checks and rotates the credentials of one mount, on request and on schedule.
type Engine struct {
	dependencies
	tokenChecker          *tokenChecker
	rotator               *Rotator
	sweeper               *sweep.Sweeper
	recheckAndPolicyLocks keylock.Locks[string] // serializes the checks after clients' reports, and calls to Vault's rotation manager
	closeOracleClient     func()

	runningChecks runningCounter[string] // the password checks, by integration

	directoriesChanged chan struct{} // signals a change of a directory or of the settings

	scheduleMu              sync.Mutex
	scheduledCacheLoadCount int64 // the cache's load count when all entries were last scheduled
}

// MountComponents holds the parts of one mount that Vault's paths call.
type MountComponents struct {
	Engine  *Engine
	Store   *store.Store
	Writer  *Writer
	Tokens  *tokens.Manager
	Sweeper *sweep.Sweeper
}

// NewMountComponents returns a MountComponents that is idle until its Engine is started. If client or jitter is nil, it uses a real client
// or random jitter.
func NewMountComponents(vault Vault, storage logical.Storage, client Oracle, jitter func() float64) MountComponents {
	e := &Engine{closeOracleClient: func() {}, directoriesChanged: make(chan struct{}, 1)}
	if jitter == nil {
		jitter = randomJitter
	}
	if client == nil {
		own := oracle.NewClient()
		client = own
		e.closeOracleClient = own.Close
	}

	// The store reports each changed entry, so that its work is scheduled again.
	e.sweeper = sweep.NewSweeper(e)
	e.store = store.New(vault, storage, func(ref store.Reference) {
		e.sweeper.Reschedule(ref.Label())
		if ref.Kind == store.KindDirectory {
			jobs.Signal(e.directoriesChanged)
		}
	})

	// Each part is built from those before it.
	e.vault = vault
	e.oracle = client
	e.cache = e.store.Cache()
	e.jobs = jobs.NewGroup()
	e.verifier = &Verifier{oracle: client, store: e.store, countResetTimes: map[account.ID]time.Time{}}
	e.directories = &DirectoryClient{vault: vault, store: e.store, jobs: e.jobs, oracle: client, verifier: e.verifier}
	e.tokens = tokens.NewManager(vault, e.store, e.jobs, client, e.directories)
	e.rotator = &Rotator{dependencies: e.dependencies, jitter: jitter}
	e.tokenChecker = &tokenChecker{e.dependencies}
	writer := &Writer{dependencies: e.dependencies, tokenChecker: e.tokenChecker}
	return MountComponents{Engine: e, Store: e.store, Writer: writer, Tokens: e.tokens, Sweeper: e.sweeper}
}

// dependencies holds the lower layers that Engine, Writer, Rotator and tokenChecker call.
type dependencies struct {
	vault       Vault
	store       *store.Store
	cache       *store.Cache
	jobs        *jobs.Group
	oracle      Oracle
	verifier    *Verifier
	directories *DirectoryClient
	tokens      *tokens.Manager
}

// Start starts the scheduler if this node may write to storage. Further calls have no effect. Start
// must not wait for storage or the network, because it blocks Vault's unsealing.
func (e *Engine) Start(ctx context.Context, _ *logical.InitializationRequest) error {
	if !e.vault.WriteSafeReplicationState() {
		return nil
	}

	e.jobs.StartMainLoopOnce(ctx, e.store.StartCachingPasswords, func(running, work context.Context) {
		if !e.loadAndScheduleEntries(running) {
			return
		}

		// These loops run beside the scheduler, and end with it.
		var loops sync.WaitGroup
		loops.Go(func() {
			for e.store.WaitForInvalidation(running) {
				e.loadAndScheduleEntries(running)
				jobs.Signal(e.directoriesChanged)
			}
		})
		loops.Go(func() { e.store.RereadFailedWritesLoop(running) })
		loops.Go(func() { e.store.RereadUnreadableLoop(running) })
		loops.Go(func() { e.store.RunStorageProbeLoop(running) })
		loops.Go(func() { e.runAuditPruneLoop(running) })
		loops.Go(func() { e.watchDomains(running) })

		e.sweeper.Run(running, work)
		loops.Wait()
	})
	return nil
}

// runAuditPruneLoop deletes old audit events daily until ctx ends. It waits an hour first, so that it does not slow the start.
func (e *Engine) runAuditPruneLoop(ctx context.Context) {
	for delay := time.Hour; clock.Sleep(ctx, delay); delay = account.Day {
		if err := e.store.PruneAudit(ctx); err != nil {
			e.vault.Logger().Warn("failed to delete old audit events", "error", err)
		}
	}
}

// Stop refuses new work, waits briefly for running work, and then cancels it.
func (e *Engine) Stop(context.Context) {
	e.jobs.Stop(e.store.StopCachingPasswords) //nolint:contextcheck // the grace period applies even if Vault's context has ended
	e.closeOracleClient()
}

// InvalidateKey invalidates the cached copy of a storage key that another Vault node wrote.
func (e *Engine) InvalidateKey(_ context.Context, key string) { e.store.InvalidateKey(key) }

// RecordCountReset records an operator's statement that Oracle has reset a user's count of failed logins. Unless it fails, the caller must
// call done after the operator's login; see [Verifier.RecordCountReset].
func (e *Engine) RecordCountReset(ctx context.Context, user account.ID, policy account.Policy) (done func(), err error) {
	return e.verifier.RecordCountReset(ctx, user, policy)
}

// Reconcile uses one login to verify the password that an operator says is valid.
func (e *Engine) Reconcile(ctx context.Context, owner account.PasswordOwner, o account.ReconcileOptions) (ReconcileResult, error) {
	ctx, cancel := e.jobs.LoginContext(ctx)
	defer cancel()
	return e.rotator.Reconcile(ctx, owner, o)
}

// Resume continues an unfinished rotation and waits up to rotateWait for the result.
func (e *Engine) Resume(ctx context.Context, owner account.PasswordOwner, o RotateOptions) (Outcome, error) {
	return e.runDetached(ctx, string(owner.Kind), owner.Name, func(ctx context.Context) (Outcome, error) {
		return e.rotator.Resume(ctx, owner, o)
	})
}

// rotateWait is how long an API request waits for its rotation. It is shorter than the request's timeout.
const rotateWait = 40 * time.Second

// RotateNow starts a requested rotation and waits up to rotateWait for the result.
func (e *Engine) RotateNow(ctx context.Context, owner account.PasswordOwner, o RotateOptions) (Outcome, error) {
	return e.runDetached(ctx, string(owner.Kind), owner.Name, func(ctx context.Context) (Outcome, error) {
		return e.rotator.Rotate(ctx, owner, o)
	})
}

// runDetached runs work in the background and waits up to rotateWait. If the work takes longer, it returns a zero Outcome.
// An internal error is logged with the given key and name, such as "integration" and "gl".
func (e *Engine) runDetached(ctx context.Context, logKey, name string, work func(context.Context) (Outcome, error)) (Outcome, error) {
	type ended struct {
		outcome Outcome
		err     error
	}
	done := make(chan ended, 1)
	workCtx, mergeIndex := jobs.WithStorageIndexCopy(ctx) // goroutines must not share Vault's storage index

	err := e.jobs.Go(func() {
		detached, cancel := e.jobs.RotationContext(workCtx)
		defer cancel()

		outcome, err := work(detached)
		if err != nil && !usererror.Is(err) { // the caller may have stopped waiting, and would never see the error
			e.vault.Logger().Error("rotation or check stopped by an internal error", logKey, name, "error", err)
		}
		done <- ended{outcome, err}
	})
	if err != nil {
		return Outcome{}, err
	}

	waiting, cancel := context.WithTimeout(ctx, rotateWait)
	defer cancel()

	select {
	case end := <-done:
		mergeIndex()
		return end.outcome, end.err
	case <-waiting.Done():
		return Outcome{}, nil
	}
}

// RunSerializedWithPolicy passes the latest version of the named policy to the callback. Calls with the same key run one at a time.
func (e *Engine) RunSerializedWithPolicy(ctx context.Context, key, name string, do func(account.Policy) error) error {
	unlock, err := e.recheckAndPolicyLocks.Lock(ctx, key)
	if err != nil {
		return err
	}
	defer unlock()
	if err := e.cache.Load(ctx); err != nil {
		return err
	}
	p, _ := e.cache.Policy(name)
	return do(p)
}
