package vaultauth

import (
	"cmp"
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

const (
	// pollEvery is how often credential files are checked for changes. It limits how long a replaced token stays in use.
	pollEvery = 5 * time.Second
	// minLookupInterval is the minimum time between token lookups. A 403 triggers a lookup, so without this limit a token that lacks a
	// permission would be looked up at every poll.
	minLookupInterval = time.Minute
	// minReloginInterval limits how often the agent logs in again because Vault denied a token lookup. The token may have expired, but far
	// more likely it lacks a Vault policy, and a new login would not fix that.
	minReloginInterval = 15 * time.Minute
)

// tokenWatcher renews and monitors one token.
//
// It replaces api.LifetimeWatcher because of a flaw in vault/api v1.23.0: once its backoff has run out, LifetimeWatcher retries
// without any pause until shortly before the token expires.
type tokenWatcher struct {
	*Session
	nextAction         tokenAction
	timer              *time.Timer // fires when nextAction is due
	unansweredRenewals int         // consecutive renewals that Vault did not answer
	lastLookupAfter403 time.Time   // time of the last lookup after a 403
	denialLogged       bool        // a 403 caused by a missing permission has been logged
}

// keepTokenRenewed keeps the Vault token renewed for as long as possible. It returns the reason why the session must stop using the token.
func (s *Session) keepTokenRenewed(ctx context.Context) tokenEndReason {
	s.clearForbiddenSignal()
	w := &tokenWatcher{Session: s, timer: time.NewTimer(time.Hour)}
	defer w.timer.Stop()
	w.scheduleNextAction() // replaces the timer's placeholder duration

	poll := time.NewTicker(pollEvery)
	defer poll.Stop()

	var reason tokenEndReason // empty while the token can be used
	for reason == "" {
		select {
		case <-ctx.Done():
			reason = endStopped
		case <-w.timer.C:
			reason = w.runScheduledAction(ctx)
		case <-poll.C:
			reason = w.checkTokenFileChanged()
		case <-s.forbiddenSignal:
			reason = w.handleDenial(ctx)
		}
	}
	return reason
}

// clearForbiddenSignal discards any unhandled signal from ReportForbidden, because that 403 concerned the previous token.
func (s *Session) clearForbiddenSignal() {
	select {
	case <-s.forbiddenSignal:
	default:
	}
}

// scheduleNextAction chooses the next action for the token, and sets the timer to the time when it is due.
func (w *tokenWatcher) scheduleNextAction() {
	now := clock.Monotonic()
	w.timer.Stop()
	todo, at := w.currentToken().nextAction(now, w.method, randomFraction())
	w.nextAction = todo
	if todo != actionNone {
		w.timer.Reset(at.Sub(now))
	}
}

func (w *tokenWatcher) runScheduledAction(ctx context.Context) tokenEndReason {
	current := w.currentToken()
	switch {
	case w.nextAction == actionLogIn:
		return endNotRenewable
	case w.nextAction == actionExpire, w.nextAction == actionRenew && current.expired(clock.Monotonic()):
		return endExpired
	case w.nextAction == actionLookup:
		return w.refreshTTL(ctx)
	case w.nextAction == actionRenew:
		return w.renew(ctx)
	}

	return ""
}

// renew renews the token. While Vault is unavailable, it schedules retries until the token expires. If Vault refuses the renewal,
// the token is used for its remaining lifetime.
func (w *tokenWatcher) renew(ctx context.Context) tokenEndReason {
	current := *w.currentToken()
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	response, err := w.authClient.Auth().Token().RenewTokenAsSelfWithContext(ctx, current.value.Reveal(), 0)
	now := clock.Monotonic()
	outage := cmp.Or(AsOutage(err), failureFromStatus500(err))

	switch {
	case outage != nil:
		w.unansweredRenewals++
		isServerFailure := AsOutage(err) == nil
		if w.unansweredRenewals == 1 && isServerFailure {
			w.log.Warn("failed to renew the Vault token; will retry", "error", outage.Text)
		}
		w.timer.Reset(min(backoff(Unreachable, w.unansweredRenewals, randomFraction()), current.expiry.Sub(now)))
		return ""
	case tokenGone(err):
		return endRevoked
	case err != nil || response == nil || response.Auth == nil: // Vault refuses the renewal
		current.renewable = false
	default:
		w.unansweredRenewals = 0
		current = current.afterRenewal(now, response.Auth.LeaseDuration)
	}

	w.setToken(current)
	w.scheduleNextAction()
	if !current.renewable && w.method.usesSuppliedToken {
		w.log.Warn("the Vault token cannot be renewed any more, and the agent has no other way to log in", "next", w.method.refusedAdvice)
	}
	return ""
}

// refreshTTL looks up the TTL of a token that another program renews. The token is kept if Vault does not answer.
func (w *tokenWatcher) refreshTTL(ctx context.Context) tokenEndReason {
	found, err := lookUpToken(ctx, w.authClient, w.currentToken().value)
	if tokenGone(err) {
		return endRevoked
	}
	if err == nil {
		w.setToken(w.currentToken().withTTL(clock.Monotonic(), found.TTL))
	}
	w.scheduleNextAction()
	return ""
}

// checkTokenFileChanged returns endReplaced if the token's file now holds another token.
func (w *tokenWatcher) checkTokenFileChanged() tokenEndReason {
	if !w.method.usesSuppliedToken || len(w.method.files) == 0 {
		return ""
	}
	// Ignore a missing or empty file, which is probably being written.
	if read, err := readFile(w.method.files[0]); err == nil && !read.Equal(w.currentToken().value) {
		return endReplaced
	}
	return ""
}

// handleDenial finds out whether a 403 means an invalid token or a missing permission. Only an invalid token needs a new login.
func (w *tokenWatcher) handleDenial(ctx context.Context) tokenEndReason {
	if why := w.checkTokenFileChanged(); why != "" {
		return why
	}

	now := clock.Monotonic()
	if !w.lastLookupAfter403.IsZero() && now.Sub(w.lastLookupAfter403) < minLookupInterval {
		return ""
	}

	w.lastLookupAfter403 = now
	found, err := lookUpToken(ctx, w.authClient, w.currentToken().value)
	switch {
	case tokenGone(err):
		return endRevoked
	case mayLackPermission(err):
		return w.handleDeniedLookup(now)
	case err == nil && !w.denialLogged:
		w.denialLogged = true
		w.log.Info("Vault denied a request although the token is valid: its policies do not allow the request", "seconds_left", found.TTL)
	}

	return ""
}

// handleDeniedLookup decides whether to log in again after Vault denied lookup-self. The token may only lack a permission, which a
// new login would not fix, so such logins are rate-limited.
func (w *tokenWatcher) handleDeniedLookup(now time.Time) tokenEndReason {
	if w.method.usesSuppliedToken || now.Sub(w.lastRelogin) < minReloginInterval {
		return ""
	}
	w.lastRelogin = now
	return endDenied
}
