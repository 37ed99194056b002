package rotation

import (
	"context"
	"errors"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// ReleaseOptions configure ReleasePod.
type ReleaseOptions struct {
	Actor      string
	CountReset bool // the operator states that Oracle has reset its failure counts
}

// A PodReleaseResult is the result of ReleasePod. Its lists of owners begin with the directories.
type PodReleaseResult struct {
	Released []string // the integrations that are no longer on hold
	Held     []string // the integrations that are still on hold

	TimedOut            []account.PasswordOwner // the entries whose release did not end in time
	TestedButHeld       []account.PasswordOwner // the entries that were tested, and are still on hold
	ReleasedButCritical []account.PasswordOwner // the entries that are no longer on hold, but have a critical problem
	Denials             []ReleaseDenial         // the entries for which the guard allowed no login
	Skipped             []account.PasswordOwner // the entries that kept their spare attempt, because another user's login failed first
	Ended               []account.PasswordOwner // the entries that were not tested, because a directory shows their password as expired or replaced
}

// A ReleaseDenial says why a release has sent no login for an integration or directory.
type ReleaseDenial struct {
	Owner    account.PasswordOwner
	Decision lockout.Decision
}

// ReleasePod tries to lift the holds on a pod's accounts, with one login each from the operator's login budget. It waits up to rotateWait.
func (e *Engine) ReleasePod(ctx context.Context, serverURL string, o ReleaseOptions) (PodReleaseResult, error) {
	if err := e.cache.Load(ctx); err != nil {
		return PodReleaseResult{}, err
	}

	names := e.cache.NamesWith(func(entry store.IntegrationEntry) bool { return entry.ServerURL == serverURL })
	if len(names) == 0 {
		return PodReleaseResult{}, usererror.New(usererror.MissingReference,
			"no integration has this server_url: to see the pods, run `vault list -detailed MOUNT/status`")
	}

	held := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return len(e.heldAccounts(name)) == 0 })
	ended := slices.DeleteFunc(names, func(name string) bool {
		s, _ := e.cache.Snapshot(name)
		return !s.PasswordLoginsEnded() || s.CanBeReleased(clock.Now())
	})

	var decisions releaseDecisions
	_, err := e.runDetached(ctx, "pod", serverURL, func(ctx context.Context) (Outcome, error) {
		// The directories go first, because the checks of the integrations ask them.
		for _, name := range e.heldDirectories(serverURL) {
			decision, err := e.releaseDirectory(ctx, name, o)
			if err := decisions.recordDecision(account.PasswordOwner{Kind: account.OwnerDirectory, Name: name}, decision, err); err != nil {
				return Outcome{}, err
			}
		}

		if err := e.releaseAccounts(ctx, e.heldAccountsOf(held), o, &decisions); err != nil {
			return Outcome{}, err
		}

		// A user for whom Oracle seemed to have ended password logins is not on hold. Once another user of the pod has logged in with a
		// password, that explanation fails and the user is on hold again, so release such users too.
		current := slices.DeleteFunc(e.heldAccountsOf(ended), func(s account.Snapshot) bool { return s.Integration.Rotation.IsStandbyAccount })
		return Outcome{}, e.releaseAccounts(ctx, current, o, &decisions)
	})
	return e.podReleaseResult(serverURL, held, ended, &decisions), err
}

// releaseDecisions collects the guard's decisions on the logins of a release. It is safe for concurrent use.
type releaseDecisions struct {
	mu      sync.Mutex
	byOwner map[account.PasswordOwner]lockout.Decision
	skipped []account.PasswordOwner
	ended   []account.PasswordOwner
}

// recordSkipped records that one of the owner's accounts was not tested, to keep its spare attempt.
func (d *releaseDecisions) recordSkipped(owner account.PasswordOwner) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.skipped = append(d.skipped, owner)
}

// recordEnded records that one of the owner's accounts was not tested, because its password has expired or was replaced.
func (d *releaseDecisions) recordEnded(owner account.PasswordOwner) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.ended = append(d.ended, owner)
}

// recordDecision records the guard's decision for one of the owner's accounts, and returns err. An error that is a denial is recorded and not
// returned. For a pair, a denial of one account is not overwritten by the decision for the other.
func (d *releaseDecisions) recordDecision(owner account.PasswordOwner, decision lockout.Decision, err error) error {
	switch {
	case errors.Is(err, ErrRunning):
		decision = lockout.Decision{Denial: lockout.DenyRotationUnderWay}
	case errors.Is(err, store.ErrNeedsUnreadable): // a damaged ledger counts as four failed logins
		decision = lockout.Decision{Denial: lockout.DenyRefusedInARow}
	case err != nil:
		return err
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	if d.byOwner == nil {
		d.byOwner = map[account.PasswordOwner]lockout.Decision{}
	}
	if d.byOwner[owner].Denial == lockout.Allowed {
		d.byOwner[owner] = decision
	}
	return nil
}

// podReleaseResult builds the result of ReleasePod from the cache as it is now, because the release may have failed or may still be running. The
// result covers the integrations in held, which were on hold at the start, and those in others that have been put on hold since.
func (e *Engine) podReleaseResult(serverURL string, held, others []string, decisions *releaseDecisions) PodReleaseResult {
	decisions.mu.Lock()
	defer decisions.mu.Unlock()

	names := slices.Clone(held)
	for _, name := range others {
		_, tested := decisions.byOwner[account.PasswordOwner{Kind: account.OwnerIntegration, Name: name}]
		if !slices.Contains(held, name) && (tested || len(e.heldAccounts(name)) > 0) {
			names = append(names, name)
		}
	}

	result := PodReleaseResult{Released: []string{}, Held: []string{}}
	noteHeld := func(kind account.OwnerKind, name string) {
		owner := account.PasswordOwner{Kind: kind, Name: name}
		switch decision, ended := decisions.byOwner[owner]; {
		case slices.Contains(decisions.ended, owner):
			result.Ended = append(result.Ended, owner)
		case slices.Contains(decisions.skipped, owner):
			result.Skipped = append(result.Skipped, owner)
		case !ended:
			result.TimedOut = append(result.TimedOut, owner)
		case decision.Denial != lockout.Allowed:
			result.Denials = append(result.Denials, ReleaseDenial{Owner: owner, Decision: decision})
		default:
			result.TestedButHeld = append(result.TestedButHeld, owner)
		}
	}

	for _, name := range e.heldDirectories(serverURL) {
		noteHeld(account.OwnerDirectory, name)
	}

	for _, name := range names {
		if len(e.heldAccounts(name)) > 0 {
			result.Held = append(result.Held, name)
			noteHeld(account.OwnerIntegration, name)
			continue
		}

		result.Released = append(result.Released, name)
		if s, found := e.cache.Snapshot(name); found && account.Judge(s, clock.Now()).Severity == account.SeverityCritical {
			result.ReleasedButCritical = append(result.ReleasedButCritical, account.PasswordOwner{Kind: account.OwnerIntegration, Name: name})
		}
	}
	return result
}

// heldAccountsOf returns the held accounts of the named integrations.
func (e *Engine) heldAccountsOf(names []string) (accounts []account.Snapshot) {
	for _, name := range names {
		accounts = append(accounts, e.heldAccounts(name)...)
	}
	return accounts
}

// heldAccounts returns the integration's accounts whose logins are on hold. It returns nil for a paused integration, and for one that
// needs an unreadable entry other than its ledger.
func (e *Engine) heldAccounts(name string) (held []account.Snapshot) {
	s, _ := e.cache.Snapshot(name)
	if s.Unreadable != nil && (s.Unreadable.LedgerOwner.Kind != account.OwnerIntegration || !s.Unreadable.Damaged) {
		return nil
	}

	for _, one := range []*account.Snapshot{&s, s.Standby} {
		if now := clock.Now(); one != nil && !now.Before(s.Integration.PausedUntil) && one.CanBeReleased(now) {
			held = append(held, *one)
		}
	}
	return held
}

// heldDirectories returns the names of the pod's fusion directories whose logins are on hold.
func (e *Engine) heldDirectories(serverURL string) []string {
	return slices.DeleteFunc(e.cache.DirectoryNames(), func(name string) bool {
		cached, _ := e.cache.Directory(name)
		onThisPod := cached.Entry.Kind == oracle.FusionDirectory && cached.Entry.URL == serverURL
		return !onThisPod || !e.cache.DirectorySnapshot(name, cached).CanBeReleased(clock.Now())
	})
}

// releaseAccounts tries to release the holds on accounts of one pod. The pod may still be failing, so it tests one account at a time until
// Oracle accepts one, and after a failure it skips those that would need a reset of their count. It tests the rest concurrently.
// It sends no password that is known to have ended.
func (e *Engine) releaseAccounts(ctx context.Context, accounts []account.Snapshot, o ReleaseOptions, decisions *releaseDecisions) error {
	accounts = slices.DeleteFunc(accounts, func(s account.Snapshot) bool {
		ended := s.HeldWithEndedPassword(clock.Now())
		if ended {
			decisions.recordEnded(ownerOf(s))
		}
		return ended
	})
	slices.SortStableFunc(accounts, account.CompareForRelease)

	var accepted, failed bool
	for ; len(accounts) > 0 && !accepted; accounts = accounts[1:] {
		before := accounts[0]
		if failed && !o.CountReset && before.OnlySpareAttemptLeft(clock.Now()) {
			decisions.recordSkipped(ownerOf(before))
			continue
		}

		began := clock.Now()
		if err := e.releaseIfUnchanged(ctx, before, o, decisions); err != nil {
			return err
		}
		after := e.latestOf(before)
		accepted = after.LoggedInSince(began) && !after.CanBeReleased(clock.Now())
		failed = failed || after.Ledger.FailedLogins() > before.Ledger.FailedLogins()
	}

	var group errgroup.Group
	group.SetLimit(e.Limits().MaxJobsPerHost)
	for _, s := range accounts {
		releaseCtx, _ := jobs.WithStorageIndexCopy(ctx) // goroutines must not share Vault's storage index
		group.Go(func() error { return e.releaseIfUnchanged(releaseCtx, s, o, decisions) })
	}
	return group.Wait()
}

// releaseIfUnchanged releases an integration's account, unless somebody else has tested it since the snapshot s was taken.
func (e *Engine) releaseIfUnchanged(ctx context.Context, s account.Snapshot, o ReleaseOptions, decisions *releaseDecisions) error {
	latest := e.latestOf(s)
	if !latest.CanBeReleased(clock.Now()) || latest.Ledger.RefusedLogins() > s.Ledger.RefusedLogins() {
		return decisions.recordDecision(ownerOf(s), lockout.Decision{}, nil)
	}

	decision, err := e.releaseAccount(ctx, ownerOf(s), latest, o)
	return decisions.recordDecision(ownerOf(s), decision, err)
}

// latestOf returns the present snapshot of the account s, or the zero value if its integration no longer has that account.
func (e *Engine) latestOf(s account.Snapshot) account.Snapshot {
	integration, _ := e.cache.Snapshot(s.Integration.Name)
	for _, one := range integration.Accounts() {
		if one.Integration.Account() == s.Integration.Account() {
			return one
		}
	}
	return account.Snapshot{}
}

func ownerOf(s account.Snapshot) account.PasswordOwner {
	return account.PasswordOwner{Kind: account.OwnerIntegration, Name: s.Integration.Name}
}

// releaseDirectory tries to release the hold on a fusion directory's own account.
func (e *Engine) releaseDirectory(ctx context.Context, name string, o ReleaseOptions) (lockout.Decision, error) {
	cached, found := e.cache.Directory(name)
	if !found {
		return lockout.Decision{}, nil
	}
	return e.releaseAccount(ctx, account.PasswordOwner{Kind: account.OwnerDirectory, Name: name}, e.cache.DirectorySnapshot(name, cached), o)
}

// releaseAccount tries to release the hold on the owner's account s, by a login or by resuming its rotation.
func (e *Engine) releaseAccount(ctx context.Context, owner account.PasswordOwner, s account.Snapshot, o ReleaseOptions) (lockout.Decision, error) {
	if err := ctx.Err(); err != nil {
		return lockout.Decision{}, err
	}
	if o.CountReset {
		done, err := e.verifier.RecordCountReset(ctx, s.Integration.Account(), s.Policy)
		if err != nil {
			return lockout.Decision{}, err
		}
		defer done()
	}

	side := account.SideCurrent
	if s.Integration.Rotation.IsStandbyAccount {
		side = account.SideStandby
	}

	switch {
	case s.ChecksBarred(): // While a rotation of the account is unfinished, only that rotation may log in.
		return e.releaseByResumingRotation(ctx, owner, s, o)
	case owner.Kind == account.OwnerDirectory: // Choosing the stored password logs in with it, and counts as a release.
		result, err := e.rotator.Reconcile(ctx, owner, account.ReconcileOptions{Action: account.UseCurrent, Side: side, Actor: o.Actor})
		return result.Decision, err
	}
	return e.Check(ctx, CheckRequest{Name: owner.Name, Trigger: TriggerRelease, SideToRelease: side, Actor: o.Actor})
}

// releaseByResumingRotation releases the account s by resuming its unfinished rotation. No login is sent while the rotation's password change may
// still reach Oracle, or if Oracle has already refused both the new and the old password.
func (e *Engine) releaseByResumingRotation(ctx context.Context, owner account.PasswordOwner, s account.Snapshot, o ReleaseOptions) (lockout.Decision, error) {
	before := e.cache.LedgerOf(s.Integration.Account()).RefusedLogins()
	outcome, err := e.rotator.Resume(ctx, owner, RotateOptions{By: lockout.ByOperator, Actor: o.Actor})
	loggedIn := outcome.Detail != "" || e.cache.LedgerOf(s.Integration.Account()).RefusedLogins() > before

	switch {
	case outcome.Denial != lockout.Allowed:
	case outcome.Failure == account.AnswerLost:
		outcome.Denial = lockout.DenyRotationUnderWay
	case outcome.Failure == account.OutcomeUnknown && !loggedIn:
		return lockout.Decision{Denial: lockout.DenyRotationUnderWay}, err
	}
	return lockout.Decision{Denial: outcome.Denial, Until: outcome.RetryAt}, err
}

// ReleaseDirectoryClient tries to release the hold on an identity domain's directory. It logs in once with the stored client secret, which counts
// against the operator's login budget.
func (e *Engine) ReleaseDirectoryClient(ctx context.Context, name string) error {
	directory, target, policy, err := e.store.LoadDirectory(ctx, name)
	if err != nil {
		return err
	}

	directory.Fingerprint = "" // clear the fingerprint, so that Verify tries the secret even if Oracle recently refused it
	limited, cancel := e.jobs.LoginContext(ctx)
	defer cancel()

	look, decision, err := e.directories.Verify(limited, directory, target, policy, directory.ProbeUser)
	if err != nil {
		return err
	}
	if decision.Denial != lockout.Allowed {
		owner := account.PasswordOwner{Kind: account.OwnerDirectory, Name: name}
		return usererror.LoginDenied(decision.Denial, "nothing changed and no "+
			"login was sent, because %s", wording.DenialTextFor(owner, decision, account.SideCurrent))
	}

	if err := e.store.SaveHealth(ctx, directory, look, clock.Now()); err != nil {
		return err
	}
	if look.Login != oracle.LoginRefused {
		return nil
	}
	return usererror.New(usererror.LoginRefused, "nothing changed, because Oracle rejected client_id and client_secret (%s). Create a new client "+
		"secret in the identity domain, and run `vault patch MOUNT/directories/%s client_secret=@FILE`",
		account.AnswerText(look.Answer), name)
}
