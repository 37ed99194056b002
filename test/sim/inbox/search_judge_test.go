//go:build sim

package inbox_test

import (
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// This file compares what each receiver of a plot has been told with the state of the pod.

// The invariants.
const (
	namedInTime     = "a user who cannot log in is named in time"
	lockNamedAsLock = "a lock that the domain shows is named as a lock"
	moduleNamed     = "a lost module is named"
	warningNamed    = "each lasting warning is named by the next reminder"
	notResolved     = "nothing broken is called resolved"
	alertsEnd       = "every alert ends"
	ownTeamOnly     = "no message names another team's integration"
	signerNotBlamed = "a locked user does not count against the signer"
	releaseNames    = "a user whom a release leaves behind is named"
)

// signerSubject is the name of the only signer in messages.
const signerSubject = "signers/fin"

// pollSlack is the time that the engine and the search's agent need to notice what is due.
const pollSlack = quietPolls + 2*time.Minute

// A trouble is something that the pod shows to be wrong with an integration.
type trouble string

const (
	cannotLogIn trouble = "cannot log in"
	userLocked  trouble = "is locked"

	lacksPayables    trouble = "lacks Payables"
	lacksReceivables trouble = "lacks Receivables"
	standbyLocked    trouble = "has a locked standby"
	rotationRejected trouble = "has missed its rotation"
)

// warnings has the reason of each trouble that is a warning, and the words by which a person recognizes it.
var warnings = map[trouble]struct {
	reason account.Reason
	words  *regexp.Regexp
}{
	lacksPayables:    {account.ReasonModuleForbidden, regexp.MustCompile(`Payables`)},
	lacksReceivables: {account.ReasonModuleForbidden, regexp.MustCompile(`Receivables`)},
	standbyLocked:    {account.ReasonStandbyTrouble, regexp.MustCompile(`standby`)},
	rotationRejected: {account.ReasonRotationStopped, regexp.MustCompile(`rotation (has )?failed|stopped rotating`)},
}

// A period is the time for which a trouble has lasted.
type period struct {
	began   time.Time
	visible time.Time // since when nothing has kept the engine from seeing it
}

// A reader keeps what a receiver has been told.
type reader struct {
	name         string
	inbox        *inbox
	owner        string // empty if it hears of all
	onlyCritical bool

	read   int
	alerts map[string]map[string]receiver.Message // the last message that named each integration, by the key of each open alert
	locks  map[string]string                      // the key of the alert that last named each integration as locked
	lapsed map[string]time.Time                   // when an alert that named each integration last ended without calling it resolved
}

func (p *plot) newReaders() []*reader {
	readers := []*reader{
		{name: "admins", inbox: &p.inbox},
		{name: "on-call", inbox: &p.onCall, onlyCritical: true},
		{name: "treasury", inbox: &p.treasury, owner: treasury},
		{name: "payables", inbox: &p.payables, owner: payables},
	}
	for _, r := range readers {
		r.alerts = map[string]map[string]receiver.Message{}
		r.locks = map[string]string{}
		r.lapsed = map[string]time.Time{}
	}
	return readers
}

// told reports whether an open alert has named the integration in a message that matches.
func (r *reader) told(s *subject, matches func(receiver.Message) bool) bool {
	for _, alert := range r.alerts {
		if m, named := alert[s.name]; named && matches(m) {
			return true
		}
	}
	return false
}

// joinsOtherGroup reports whether the integration has just left an alert unresolved. A group names its new members only after an hour.
func (r *reader) joinsOtherGroup(s *subject) bool {
	return time.Since(r.lapsed[s.name]) < estate.CauseWindow+pollSlack
}

// fail reports the first breach of each invariant.
func (p *plot) fail(invariant string, r *reader, detail string) {
	if !p.broken[invariant] {
		p.broken[invariant] = true
		p.say("BROKEN for %s: %s", r.name, detail)
		p.T.Errorf("broken: %s: %s: %s", invariant, r.name, detail)
	}
}

func (p *plot) judge() {
	for _, s := range p.subjects {
		p.observe(s)
	}

	for _, r := range p.readers {
		for _, m := range r.inbox.receivedAfter(r.read) {
			r.read++
			p.readMessage(r, m)
		}
		for _, s := range p.subjects {
			if r.owner == "" || r.owner == p.owners[s.name] {
				p.checkCritical(r, s)
				p.checkLock(r, s)
				p.checkWarnings(r, s)
			}
		}
	}
}

// observe updates the troubles of an integration from the pod. The status only tells which account of a pair is current.
func (p *plot) observe(s *subject) {
	status := p.statusOf(s)
	if status.State.LoginWorks() {
		s.worked = time.Now()
	}

	user := p.stateOf(status.Username)
	var fault oraclesim.Fault
	if faults := p.pod.Faults(); len(faults) > 0 {
		fault = faults[0]
	}
	passwordEnded := !s.tokensOnly && (user.Expired || p.pod.HasPassword(user.Name, strangersPassword))
	notRotated := s.scheduled && time.Now().After(p.windowCloses) && user.PasswordSet.Before(p.windowCloses.Add(-time.Hour))
	holds := map[trouble]bool{
		cannotLogIn:      user.Locked || user.Disabled || passwordEnded || fault.Status == http.StatusUnauthorized,
		userLocked:       user.Locked,
		lacksPayables:    user.Access[oraclesim.Payables] != oraclesim.AccessGranted,
		lacksReceivables: user.Access[oraclesim.Receivables] != oraclesim.AccessGranted,
		standbyLocked:    status.Standby != nil && p.stateOf(status.Standby.Username).Locked,
		rotationRejected: notRotated && status.RotationFailure() == account.PolicyRefused,
	}

	for t, holding := range holds {
		switch {
		case holding == (s.troubles[t] != nil):
		case holding:
			s.troubles[t] = &period{began: time.Now(), visible: time.Now()}
			p.changed = time.Now()
		default:
			delete(s.troubles, t)
			p.changed = time.Now()
		}

		if holding && s.isHidden(t, fault, holds[cannotLogIn] || status.Critical()) {
			s.troubles[t].visible = time.Now()
			if t == userLocked { // the lookups need their pace when the outage ends
				p.changed = time.Now()
			}
		}
	}
}

// isHidden reports whether the fault, or a critical problem of the integration, keeps the status from showing a trouble.
func (s *subject) isHidden(t trouble, fault oraclesim.Fault, critical bool) bool {
	_, isWarning := warnings[t]
	switch {
	case isWarning && critical:
		return true
	case fault.Status != http.StatusServiceUnavailable:
		return false
	case t == userLocked: // only the domain shows that
		return fault.Domain
	}
	return !fault.Domain || s.tokensOnly
}

func (p *plot) stateOf(user string) oraclesim.State {
	state, err := p.pod.State(user)
	p.must(err)
	return state
}

// visibleFor reports whether the engine could have seen a trouble for longer than limit.
func (s *subject) visibleFor(t trouble, limit time.Duration) bool {
	return s.troubles[t] != nil && time.Since(s.troubles[t].visible) > limit+pollSlack
}

func namesIn(m receiver.Message) (names []string) {
	if m.Name != "" {
		return []string{m.Name}
	}
	for _, member := range m.GroupMembers {
		names = append(names, member.Name)
	}
	return names
}

func (p *plot) readMessage(r *reader, m receiver.Message) {
	p.say("  to %s: %s %s %s %q %v %s", r.name, m.Kind, m.Severity, m.CloseReason, m.Title, namesIn(m), m.Text)
	for _, found := range nameOrUser.FindAllStringSubmatch(m.Title+m.Text+commandOf(m), -1) {
		isTrialUser := m.Name == signerSubject && strings.HasPrefix(found[0], "API_") // teams share the signer, whose advice names it
		if r.owner != "" && p.owners["app-"+found[1]] != r.owner && !isTrialUser {
			p.fail(ownTeamOnly, r, found[0])
		}
	}

	if m.Kind == receiver.Resolved {
		p.checkResolved(r, m)
		delete(r.alerts, m.ProblemKey)
		maps.DeleteFunc(r.locks, func(_, key string) bool { return key == m.ProblemKey })
		return
	}

	if r.alerts[m.ProblemKey] == nil {
		r.alerts[m.ProblemKey] = map[string]receiver.Message{}
	}
	for _, name := range namesIn(m) {
		r.alerts[m.ProblemKey][name] = m
		if m.State == string(account.StateLocked) {
			r.locks[name] = m.ProblemKey
		}
		if r.owner != "" && p.owners[name] != "" && p.owners[name] != r.owner {
			p.fail(ownTeamOnly, r, name)
		}
	}

	// No plot takes the signer's certificate away.
	if m.Name == signerSubject && m.State == string(account.SignerRefused) && p.refusalsAreExplained(m.Since) {
		p.fail(signerNotBlamed, r, m.Title)
	}
}

// refusalsAreExplained reports whether the engine could tell locked users from a refused key at the given time. Without a domain, several
// refused users point to the key. So does a user whom the last round of look-ups still showed as unlocked, as docs/runbook/tokens.md says.
func (p *plot) refusalsAreExplained(at time.Time) bool {
	if p.directory != "domain" {
		return len(p.subjects) == 1
	}
	return !slices.ContainsFunc(p.subjects, func(s *subject) bool {
		lock := s.troubles[userLocked]
		return lock != nil && at.Sub(lock.began).Abs() <= time.Minute
	})
}

// checkResolved checks that the trouble which an alert has named has not lasted until its end, or notes that the end leaves that open.
func (p *plot) checkResolved(r *reader, end receiver.Message) {
	for _, s := range p.subjects {
		last, named := r.alerts[end.ProblemKey][s.name]
		if !named {
			continue
		}
		if end.CloseReason != "" {
			r.lapsed[s.name] = end.Time
			continue
		}

		for t, lasting := range s.troubles {
			warning, isWarning := warnings[t]
			isAbout := isWarning && last.Reason == string(warning.reason) && warning.words.MatchString(last.Text)
			if t == cannotLogIn {
				isAbout = last.Severity == account.SeverityCritical
			}
			if isAbout && !lasting.began.After(last.Time.Add(-pollSlack)) {
				p.fail(notResolved, r, s.name+" "+string(t))
			}
		}
	}
}

// checkCritical checks that a user who cannot log in has a critical alert. That may take until the next check, and a group's hour.
func (p *plot) checkCritical(r *reader, s *subject) {
	// A group's message says nothing about a member who has recovered since.
	isCritical := func(m receiver.Message) bool {
		outdated := m.Name == "" && m.State != string(account.StateUnreachable) && s.worked.After(m.Time)
		return m.Severity == account.SeverityCritical && !outdated
	}
	if s.visibleFor(cannotLogIn, p.period+estate.CauseWindow) && !r.joinsOtherGroup(s) && !r.told(s, isCritical) && !p.toldOfSigner(r, s) {
		p.fail(namedInTime, r, s.name)
	}

	// The pod's advice does not repair a user whom the recovered pod still rejects.
	hasNextStep := func(m receiver.Message) bool {
		return !m.Time.Before(s.released) || !strings.Contains(commandOf(m), "/release ")
	}
	rejection := s.troubles[cannotLogIn]
	leftBehind := rejection != nil && rejection.visible.Before(s.released) && time.Since(s.released) > estate.CauseWindow+pollSlack
	if leftBehind && !mounttest.HasFault(p.pod) && !r.told(s, hasNextStep) {
		p.fail(releaseNames, r, s.name)
	}
}

// toldOfSigner reports whether an open critical alert of the signer stands for the integration. A refused signer is one trouble, and the
// engine takes the refusals of all its users for that unless something explains them.
func (p *plot) toldOfSigner(r *reader, s *subject) bool {
	isRefused := func(m receiver.Message) bool {
		return m.State == string(account.SignerRefused) && m.Severity == account.SeverityCritical && !p.refusalsAreExplained(m.Since)
	}
	return s.tokensOnly && r.told(&subject{name: signerSubject}, isRefused)
}

// checkLock checks that a lock which the identity domain shows is named as one.
func (p *plot) checkLock(r *reader, s *subject) {
	// A lock takes two minutes, which count from the end of an outage. No lookup asks for a user whose rotation is unfinished.
	lock := s.troubles[userLocked]
	if lock == nil || p.directory != "domain" || (p.statusOf(s).RotationInProgress() && len(s.users) == 1) {
		return
	}

	// One message stands for all locks of a user whose password has expired or was replaced.
	repeats := r.locks[s.name] != "" && p.statusOf(s).PasswordExpiredOrReplaced(time.Now())
	isLock := func(m receiver.Message) bool { return repeats || m.State == string(account.StateLocked) }
	if time.Since(lock.visible) > 2*time.Minute && !r.told(s, isLock) {
		p.fail(lockNamedAsLock, r, s.name)
	}
}

// checkWarnings checks that each warning is in the last message about its integration, if a check has seen it before.
func (p *plot) checkWarnings(r *reader, s *subject) {
	for t, warning := range warnings {
		// A group has only the text of its first member, so its reason stands for the others.
		hasReason := func(m receiver.Message) bool { return m.Reason == string(warning.reason) }
		names := func(m receiver.Message) bool {
			return warning.words.MatchString(m.Text) || (m.Name == "" && hasReason(m))
		}
		if r.onlyCritical || !s.visibleFor(t, p.period+estate.CauseWindow) || r.joinsOtherGroup(s) || r.told(s, names) {
			continue
		}

		// The reminders of an expiry are days apart. Those of failed logins wait for the next one, which a plot sends within six hours.
		status := p.statusOf(s)
		seen := s.troubles[t].visible.Add(p.period + pollSlack)
		remindedSince := r.told(s, func(m receiver.Message) bool { return m.Time.After(seen) })
		overdue := status.Reason != account.ReasonExpiring && s.visibleFor(t, p.period+day+6*time.Hour)
		if remindedSince || overdue {
			p.fail(warningNamed, r, s.name+" "+string(t))
		}

		// A module that the status shows does not wait for a reminder, unless it joins one that the reader knows of.
		shown := status.Reason == warning.reason && status.State == account.StateLimited
		if shown && time.Since(*status.StateSince) > estate.CauseWindow+pollSlack && !r.told(s, hasReason) && !r.told(s, s.lostModuleIn) {
			p.fail(moduleNamed, r, s.name+" "+string(t))
		}
	}
}

// lostModuleIn reports whether a message names a module that the integration still lacks.
func (s *subject) lostModuleIn(m receiver.Message) bool {
	return slices.ContainsFunc([]trouble{lacksPayables, lacksReceivables}, func(t trouble) bool {
		return s.troubles[t] != nil && s.troubles[t].began.Before(m.Time) && warnings[t].words.MatchString(m.Text)
	})
}

func (p *plot) hasOpenAlerts() bool {
	return slices.ContainsFunc(p.readers, func(r *reader) bool { return len(r.alerts) > 0 })
}

func (p *plot) checkEnds() {
	for _, r := range p.readers {
		for _, key := range slices.Sorted(maps.Keys(r.alerts)) {
			p.fail(alertsEnd, r, key)
		}
	}
}
