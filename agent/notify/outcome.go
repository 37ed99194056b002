package notify

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// provesOver reports whether the state now is evidence that a problem with the state before is over. The states limited and expiring
// prove that the login works, but may hide a problem that does not concern the login.
func provesOver(before, now string) bool {
	return now == string(account.StateOK) || (account.State(now).LoginWorks() && !account.State(before).LoginWorks())
}

// subjects returns the keys of the integrations, directories and signers that had the problem of the entry with this key.
func (e Entry) subjects(key string) []string {
	if e.Name != "" {
		return []string{key}
	}
	return slices.Concat(e.Members, e.Affected)
}

// outcomeFor returns why one subject of e no longer has its problem, or "" if the problem is known to be over.
func (p *planner) outcomeFor(subject string, e Entry) receiver.Outcome {
	state, exists := p.seen.States[subject]
	switch {
	case !exists:
		return receiver.Deleted
	case e.Day != "", provesOver(e.State, state):
		return ""
	case state == string(account.StatePaused):
		return receiver.Paused
	case state == string(account.StateUnchecked):
		return receiver.Unchecked
	}

	return receiver.Changed
}

// rearmed returns e without its cooldown if a pause or a deletion ended it. Such a problem did not come and go, so it is announced as
// soon as it is seen again.
func (p *planner) rearmed(key string, e Entry) Entry {
	if slices.ContainsFunc(e.subjects(key), func(subject string) bool {
		outcome := p.outcomeFor(subject, e)
		return outcome == receiver.Paused || outcome == receiver.Deleted
	}) {
		return e.withoutCooldown()
	}
	return e
}

// outcome returns the outcome and the text of the message that ends an incident.
func (p *planner) outcome(key string, e Entry) (receiver.Outcome, string) {
	switch {
	case e.State == StateReceiverFailing && p.seen.States[key] == "":
		return receiver.Closed, "The receiver was removed from the agent's configuration."
	case e.State == StateReceiverFailing:
		return "", "Notifications reach the receiver again."
	case !p.seen.Mounts[e.Mount]:
		return receiver.Closed, "The agent does not monitor this mount any more, so it sends no further notifications about it."
	case e.Day != "" && e.Day <= p.now.UTC().Format(time.DateOnly) && !p.firstToExpire(e.subjects(key)).Expiry.After(p.now):
		return receiver.Closed, "The expiry date has been reached. If the password has expired, a separate notification says so."
	case e.State == StateSourceDown:
		return "", "The mount can be read again."
	case e.State == StateMountEmpty:
		return "", "The mount has integrations again."
	case e.State == StateSweepLate:
		return "", "Checks and rotations are no longer late."
	case key == keyOf("storage", e.Mount):
		return "", "The engine no longer reports that results cannot be stored."
	}

	subjects := e.subjects(key)
	open := slices.DeleteFunc(slices.Clone(subjects), func(subject string) bool { return p.outcomeFor(subject, e) == "" })
	problem := problemName(e.State, e.Reason)
	unknown := fmt.Sprintf("It is not known whether the problem (%s) is over.", problem)
	switch {
	case len(subjects) == 0: // the entry was stored without Affected
		return receiver.Closed, unknown
	case len(open) == len(subjects):
		outcome, text := p.explain(open, e)
		return outcome, unknown + " " + text
	case len(open) > 0:
		return receiver.PartlyResolved, fmt.Sprintf("The problem (%s) is over for %d of %d. That is not known for the rest: %s.",
			problem, len(subjects)-len(open), len(subjects), p.countStates(open))
	}
	return "", p.recovery(subjects, e)
}

// recovery returns what is true of subjects whose problem is over: whether applications can log in, and when the password expires.
func (p *planner) recovery(subjects []string, e Entry) string {
	var sentences []string
	if p.applicationsLogIn(subjects) {
		sentences = append(sentences, "Applications can log in.")
	}

	expiry := e.Day != "" || e.State == string(account.StateExpiring)
	over := "The problem (" + problemName(e.State, e.Reason) + ") is over"
	switch {
	case expiry:
		over = "The expiry date has changed"
	case e.Reason == string(account.ReasonForeignFailures):
		over = "No other program's login has failed for a day"
	}

	switch state := p.seen.States[subjects[0]]; {
	case len(subjects) > 1:
		over += fmt.Sprintf(" for all %d", len(subjects))
	case state != string(account.StateOK):
		over += ", and the state is " + withSpaces(state)
	}
	sentences = append(sentences, over+".")

	// The start of a problem in the state ok is not known, so it cannot show whether the password is new.
	password := p.firstToExpire(subjects)
	switch {
	case !password.Expiry.After(p.now), !expiry && e.Name == "":
	case len(subjects) > 1:
		sentences = append(sentences, "The first of their passwords expires on "+stamp(password.Expiry)+".")
	case password.Set.After(e.Since) && e.State != string(account.StateOK):
		sentences = append(sentences, "The new password expires on "+stamp(password.Expiry)+".")
	default:
		sentences = append(sentences, "The password expires on "+stamp(password.Expiry)+".")
	}
	return strings.Join(sentences, " ")
}

// applicationsLogIn reports whether there are integrations among the subjects, and Oracle has accepted the last login of each.
func (p *planner) applicationsLogIn(subjects []string) bool {
	integrations := slices.DeleteFunc(slices.Clone(subjects), func(key string) bool { return !strings.HasPrefix(key, "integration/") })
	fails := func(key string) bool { return !account.State(p.seen.States[key]).LoginWorks() }
	return len(integrations) > 0 && !slices.ContainsFunc(integrations, fails)
}

// firstToExpire returns the password of the subjects that expires first, or zero if none expires.
func (p *planner) firstToExpire(subjects []string) (first Password) {
	for _, subject := range subjects {
		if password, known := p.seen.Passwords[subject]; known && (first.Expiry.IsZero() || password.Expiry.Before(first.Expiry)) {
			first = password
		}
	}
	return first
}

// explain says what happened to subjects whose problem is not known to be over.
func (p *planner) explain(subjects []string, e Entry) (receiver.Outcome, string) {
	first := subjects[0]
	outcome := p.outcomeFor(first, e)
	pause := p.seen.Pauses[first]
	for _, subject := range subjects {
		if p.outcomeFor(subject, e) != outcome {
			outcome = receiver.Closed
		}
		if p.seen.Pauses[subject] != pause {
			pause = ""
		}
	}

	switch {
	case pause != "":
		return outcome, pause
	case len(subjects) > 1:
		return outcome, "Their states have changed: " + p.countStates(subjects) + "."
	case outcome == receiver.Deleted:
		return outcome, "It was deleted from Vault."
	}
	return outcome, fmt.Sprintf("The state is %s.", withSpaces(p.seen.States[first]))
}

// countStates returns a list such as "1 deleted, 2 paused".
func (p *planner) countStates(subjects []string) string {
	counts := map[string]int{}
	for _, subject := range subjects {
		state, exists := p.seen.States[subject]
		if !exists {
			state = string(receiver.Deleted)
		}
		counts[state]++
	}

	var list []string
	for _, state := range slices.Sorted(maps.Keys(counts)) {
		list = append(list, fmt.Sprintf("%d %s", counts[state], withSpaces(state)))
	}
	return strings.Join(list, ", ")
}

// givesWay returns a space and a sentence about the more severe problem that i replaces. It returns "" if there is none.
func (p *planner) givesWay(i Incident) string {
	before, known := p.ledger.Entries[i.Key]
	problem := problemName(before.State, before.Reason)
	switch {
	case !known, before.Resolved, before.Day != "", estate.CompareSeverities(before.Severity, i.Severity) <= 0:
		return ""
	case problem == problemName(i.State, i.Reason):
		return " The problem is less severe than before."
	case provesOver(before.State, i.State):
		return fmt.Sprintf(" The earlier problem (%s) is over.", problem)
	}

	return fmt.Sprintf(" It is not known whether the earlier problem (%s) is over.", problem)
}
