package proxies_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// An exception is a way in which a wrong password can lock an account.
type exception string

// These are the exceptions of docs/guarantees.md, in its words.
const (
	lostRefusals exception = "A gateway hides Oracle's rejection"
	lateLogins   exception = "Oracle processes queued requests late"
	unreported   exception = "Vault does not know about some failed logins"
	falseReset   exception = "You confirm a reset that did not happen"        // it excuses no lock of the search, whose operator signs in first
	clientTokens exception = "Oracle counts rejected tokens as failed logins" // nor does this one, because its pod does not count them

	noException exception = "none"
)

func TestManualListsTheAllowedLocks(t *testing.T) {
	page, err := os.ReadFile("../../../docs/guarantees.md")
	mounttest.Must(t, err)
	_, section, _ := strings.Cut(string(page), "\n## Accounts are protected")
	section, _, _ = strings.Cut(section, "\n## ")
	var listed []exception
	for _, item := range regexp.MustCompile(`(?m)^- \**([^.]*)`).FindAllStringSubmatch(section, -1) {
		listed = append(listed, exception(item[1]))
	}
	if want := []exception{lostRefusals, lateLogins, unreported, falseReset, clientTokens}; !slices.Equal(listed, want) {
		t.Errorf("the manual lists %q, but the search allows %q", listed, want)
	}
}

// judgeLock checks property 1 by the simulator's own count, after the pod has refused the password of v.
func (w *world) judgeLock(v *visit) {
	inARow := w.pod.FailedInARow(v.user)
	w.mu.Lock()
	defer w.mu.Unlock()
	if v.call == nil || v.call.kind != closedPath || w.closedPathCount {
		w.refusals = append(w.refusals, v)
	}
	if inARow <= budget || w.lock != "" {
		return
	}

	row := slices.DeleteFunc(slices.Clone(w.refusals), func(other *visit) bool { return other.user != v.user })
	w.lock = w.exceptionFor(row[max(0, len(row)-inARow):])
	if w.lock == noException {
		w.fail(1, "the account was locked, with %d failed logins in a row", inARow)
	}
}

// exceptionFor returns the exception that explains a lock by these logins.
func (w *world) exceptionFor(row []*visit) exception {
	last, earlier := row[len(row)-1], row[:len(row)-1]
	answered := func(v *visit) bool {
		aboutToBeDropped := v.end.IsZero() && v.fault.kind == dropAfter
		return v.from == nil || (v.outcome != unanswered && !aboutToBeDropped)
	}
	switch {
	case !slices.ContainsFunc(earlier, answered): // to the proxy, these refusals look like a stall, also if the password is right
		return lostRefusals
	case !slices.ContainsFunc(row, func(v *visit) bool { return v.wrong }):
		return noException
	case slices.ContainsFunc(earlier, (*visit).lost) && !slices.ContainsFunc(earlier, last.followsRefusal):
		return lostRefusals
	case slices.ContainsFunc(row, w.overtaken):
		return lateLogins
	case slices.ContainsFunc(earlier, w.couldNotReport) && slices.ContainsFunc(earlier, func(v *visit) bool { return v.from != last.from }):
		return unreported
	}

	return noException
}

// lost reports whether a replica's login has got no answer in time: before its program gave up, or within answerTime.
func (v *visit) lost() bool {
	if v.from == nil { // the engine counts its own unanswered logins, so they excuse no lock
		return false
	}
	if !v.end.IsZero() {
		return v.outcome == unanswered || v.end.Sub(v.began) >= answerTime
	}
	return time.Since(v.began) >= answerTime || v.call != nil && !v.call.end.IsZero()
}

// followsRefusal reports whether the replica that sent v had seen the refusal of other before.
func (v *visit) followsRefusal(other *visit) bool {
	return v.from != nil && other.from == v.from && other.outcome == refused && other.end.Before(v.began)
}

// overtaken reports whether the pod looked at the login of v only after it had accepted a later one.
func (w *world) overtaken(v *visit) bool {
	return v.fault.kind == lateLogin && slices.ContainsFunc(w.visits, func(p *visit) bool { return p.outcome == proved && p.began.After(v.began) })
}

// couldNotReport reports whether the engine has not heard of a replica's login, because Vault was down, the replica was stopped, or
// the login still waits for its answer.
func (w *world) couldNotReport(v *visit) bool {
	return v.from != nil && !v.reported && (w.vaultWasDown(v.began) || v.from.alive.Err() != nil || v.end.IsZero())
}
