package account

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// EventKind is the type of an event in an integration's history.
type EventKind string

// The kinds of event.
const (
	EventWrite   EventKind = "write"   // a person wrote the integration
	EventCheck   EventKind = "check"   // a check found a change, or the state changed with time
	EventHold    EventKind = "hold"    // a failed login started a hold
	EventRelease EventKind = "release" // a person released the hold
	EventPause   EventKind = "pause"   // a pause began or ended

	EventRotation  EventKind = "rotation"  // a rotation made a new password current, or failed
	EventReconcile EventKind = "reconcile" // a person named the valid password
	EventRoles     EventKind = "roles"     // a fusion directory shows that the user's roles have changed
)

// EventKinds lists every kind.
func EventKinds() []EventKind {
	return []EventKind{EventWrite, EventCheck, EventRotation, EventHold, EventRelease, EventReconcile, EventPause, EventRoles}
}

// ActorEngine is the actor of events that no request caused.
const ActorEngine = "engine"

// MaxEvents limits an integration's history. Rotations and changes are also in the audit record, which is limited by age.
const MaxEvents = 100

// MaxRecentEvents is how many recent events are stored together with an integration's status. Buffering them there means that the full history
// needs a separate write only for every eighth event. Each buffered event adds about 200 bytes to every check's write, and 2 MB of memory
// per 10,000 integrations.
const MaxRecentEvents = 8

// An Event records a change in an integration's status. It holds no secret.
type Event struct {
	Seq               int64        `json:"seq"`
	Time              time.Time    `json:"time"`
	Kind              EventKind    `json:"kind"`
	From              State        `json:"from_state,omitempty"`
	To                State        `json:"to_state"`
	Reason            Reason       `json:"reason"`
	CredentialVersion int          `json:"credential_version"`
	Actor             string       `json:"actor"`
	ActorEntity       Entity       `json:"entity,omitzero"`
	RotationResult    AuditResult  `json:"result,omitempty"`  // set only for a rotation
	Username          string       `json:"account,omitempty"` // the user whose password or roles changed
	Roles             *RolesChange `json:"roles,omitempty"`
}

// History is the last events of one integration, the oldest first.
type History struct {
	IntegrationID string  `json:"integration_id"`
	Events        []Event `json:"events"`
}

// With returns the history with the events appended. It drops stored events whose Seq is not below that of the first new event, because they
// are left over from an incomplete write.
func (h History) With(integrationID string, events ...Event) History {
	if h.IntegrationID != integrationID {
		h = History{IntegrationID: integrationID}
	}

	all := make([]Event, 0, len(h.Events)+len(events))
	for _, e := range h.Events {
		if len(events) == 0 || e.Seq < events[0].Seq {
			all = append(all, e)
		}
	}

	all = append(all, events...)
	if extra := len(all) - MaxEvents; extra > 0 {
		all = all[extra:]
	}

	h.Events = all
	return h
}

// EventsFor returns an integration's events, or none if the history belongs to another integration with the same name.
func (h History) EventsFor(integrationID string) []Event {
	if h.IntegrationID != integrationID {
		return nil
	}
	return h.Events
}

// AppendAndSplitRecent adds events to h, the short list of recent events that is stored with the status. If the list outgrows
// MaxRecentEvents, its older events are returned as leaving, which the caller must write to the full history before storing the status. The
// added events always stay in the short list, so that they never reach the full history if storing the status fails.
func (h History) AppendAndSplitRecent(integrationID string, added ...Event) (recent History, leaving []Event) {
	all := h.With(integrationID, added...)
	all.makeTimesMonotonic(len(added))
	older := len(all.Events) - len(added)
	if older <= 0 || older+max(len(added), 1) <= MaxRecentEvents {
		return all, nil
	}
	return History{IntegrationID: integrationID, Events: slices.Clone(all.Events[older:])}, all.Events[:older]
}

// makeTimesMonotonic adjusts the times of the last n events so that none is earlier than the event before it, unless the clock was set back.
func (h History) makeTimesMonotonic(n int) {
	for i := max(1, len(h.Events)-n); i < len(h.Events); i++ {
		above := h.Events[i-1].Time
		newest := h.Events[len(h.Events)-1].Time
		if h.Events[i].Time.Before(above) && !above.After(newest) {
			h.Events[i].Time = above
		}
	}
}

// EventsOf returns the events that lead from the stored status to the new status. They are in this order: changes caused by the
// passage of time, any other change that is not recorded yet (after a policy edit or a reader's report), and the given change.
func EventsOf(before, after Snapshot, reported ReportedState, change RecordUpdate) []Event {
	var list eventList
	if before.Integration.ID == after.Integration.ID {
		list = unrecordedEvents(before, change.At)
	}

	list.add(reported, Event{
		Time:              change.At,
		Kind:              kindOf(before, after, change),
		CredentialVersion: after.Integration.CredentialVersion,
		Actor:             change.Actor,
		ActorEntity:       change.ActorEntity,
		RotationResult:    change.RotationResult,
		Username:          change.Username,
	})
	return list.events
}

// unrecordedEvents returns the events that have happened between the stored status and now.
func unrecordedEvents(s Snapshot, now time.Time) eventList {
	list := eventList{latestState: s.EffectiveRecord().ReportedState}
	byEngine := func(next ReportedState, at time.Time) Event {
		return Event{
			Time:              at,
			Kind:              timeDrivenEventKind(list.latestState, next),
			CredentialVersion: s.Integration.CredentialVersion,
			Actor:             ActorEngine,
		}
	}

	advanceReportedState(s, now, func(next ReportedState, at time.Time) { list.add(next, byEngine(next, at)) })

	// If the state has changed for another reason than time, the cause is in the settings or the ledger. If a reader reported a refused
	// login, the event names that reader.
	current, _ := StateAt(s, now)
	event := byEngine(current, s.settingsOrLedgerChangedAt(now))
	if reader := s.Refusal().firstReportedBy; reader != nil && !s.refusalRecorded() {
		event.Kind = EventHold
		event.Actor = reader.Actor
		event.ActorEntity = Entity(reader.Entity)
	}
	list.add(current, event)
	return list
}

// An eventList collects the events that lead from one reported state to the next.
type eventList struct {
	events      []Event
	latestState ReportedState // the state after the last call of add
}

// add advances the list to the next state. If that state has a higher Seq, add completes e with the transition and appends it.
func (l *eventList) add(next ReportedState, e Event) {
	previous := l.latestState
	l.latestState = next
	if next.Seq <= previous.Seq {
		return
	}

	e.Seq = next.Seq
	e.From = previous.State
	e.To = next.State
	e.Reason = next.Reason
	if n := len(l.events); n > 0 { // keep the times in order
		e.Time = clock.Later(l.events[n-1].Time, e.Time)
	}
	l.events = append(l.events, e)
}

// timeDrivenEventKind returns the event kind for a change caused only by the passage of time.
func timeDrivenEventKind(from, to ReportedState) EventKind {
	if from.State == StatePaused || to.State == StatePaused {
		return EventPause
	}
	return EventCheck
}

// kindOf returns change.Kind, or EventHold for a check that started a hold, or EventPause for a write that changed the pause.
func kindOf(before, after Snapshot, change RecordUpdate) EventKind {
	heldBefore := before.Ledger.InHoldPeriod(before.Policy.Limits, change.At)
	heldAfter := after.Ledger.InHoldPeriod(after.Policy.Limits, change.At)
	switch {
	case change.Kind == EventCheck && !heldBefore && heldAfter:
		return EventHold
	case change.Kind == EventWrite && !before.Integration.PausedUntil.Equal(after.Integration.PausedUntil):
		return EventPause
	}
	return change.Kind
}
