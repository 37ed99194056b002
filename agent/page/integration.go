package page

import (
	"cmp"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

type historyResult struct {
	events []estate.Event
	fault  error
}

// integrationView is the data for the integration template.
type integrationView struct {
	Frame             frame
	Line              integrationLine
	ReadStatusCommand string
	Receivers         []string
	Mount             mountLine
	Account           accountCard
	Standby           *accountCard
	LifetimeChart     *timelineChart
	ChecksChart       *timelineChart
	MigrationAdvice   *migrationAdvice // nil if the mount or the integration cannot be read
	Facts             []factPanel
	LastRolesChange   fact // zero if no change of the user's roles is known
	NoPassword        bool
	History           []eventLine
	// HistoryFault is the error message if the history could not be read.
	HistoryFault string
}

// factPanel is a few facts under one heading.
type factPanel struct {
	Title string
	Facts []fact
}

type eventLine struct {
	Seq             int64
	At              moment
	Kind            string
	Tone            tone
	From, To        *badge
	Reason          string
	Version         int64
	Actor           string
	SameState       bool
	RotationResult  *badge // a rotation's result, or nil
	Username        string
	RolesChangeText string
}

// integrationOf returns the view of an integration's own page. displayName is its name in the browser's tab.
func integrationOf(r statusWithMount, displayName string, history historyResult, now time.Time, f frame) integrationView {
	s := parseStatusDetails(r.Status)
	v := integrationView{
		Line:          integrationLineOf(r, query{}, now),
		Account:       accountOf(r, s, now),
		Mount:         mountLines(estate.Snapshot{Mounts: []estate.Mount{*r.mount}}, now)[0],
		LifetimeChart: lifetimeChartOf(r, history.events, now),
		ChecksChart:   checkTimesChartOf(r, now),
		Facts: []factPanel{
			credentialFacts(r, now),
			checkFacts(r, now),
			guardFacts(r, s, now),
			rotationFacts(r, now),
			usageFacts(r, s, now),
			tokenFacts(r, now),
		},
		History:           eventLines(history.events, now),
		NoPassword:        r.Access == account.AccessToken,
		ReadStatusCommand: r.commandBuilder().Read("status/" + r.Name),
	}

	v.Facts = slices.DeleteFunc(v.Facts, func(p factPanel) bool { return len(p.Facts) == 0 || r.Unreadable() })

	// The page shows the next step of the move to tokens, if that is known.
	if r.mount.Up && !r.Unreadable() {
		step := migrationAdviceOf(r, now, len(r.Usage.Readers))
		repairComesFirst := r.RepairCommand != "" || needsAttention(r)
		step.Action.IsSecondary = step.Action.IsSecondary || repairComesFirst
		if step.aboutToken() && r.Token.Reason == r.Reason {
			step.diagnosis = diagnosis{Message: "The cause and its repair are at the top of this page."}
		}
		v.MigrationAdvice = &step
	}

	if c := r.RolesChange; c != nil {
		v.LastRolesChange = fact{Term: c.Username, Text: c.String(), At: momentAt(c.Time, now)}
	}
	if history.fault != nil {
		v.HistoryFault = history.fault.Error()
	}
	if len(s.Standby) > 0 && string(s.Standby) != "null" {
		v.Standby = standbyOf(r, s, now)
	}
	if v.MigrationAdvice != nil && v.Standby != nil && v.Standby.Action.Line != "" {
		v.MigrationAdvice.Action.IsSecondary = true // the command that repairs the standby account must be run before the migration's
	}

	v.Frame = f.withDataTime(now, v.Mount)
	v.Frame.Title = displayName + ": " + v.Line.Badge.Label
	if !r.mount.Up {
		v.Frame.Title = displayName + ": " + vaultUnreadableTitle
	}
	return v
}

// The page shows the newest recentEvents events of a history and collapses the rest. It shows all events if collapsing would hide only
// fewMore events or fewer.
const (
	recentEvents = 20
	fewMore      = 5
)

// RecentEvents returns the events that are not collapsed.
func (v integrationView) RecentEvents() []eventLine {
	if len(v.History) <= recentEvents+fewMore {
		return v.History
	}
	return v.History[:recentEvents]
}

// OlderEvents returns the events that the page hides until the reader expands the list.
func (v integrationView) OlderEvents() []eventLine { return v.History[len(v.RecentEvents()):] }

// OldestEvent returns the earliest event, or the zero value if there is none.
func (v integrationView) OldestEvent() eventLine {
	if len(v.History) == 0 {
		return eventLine{}
	}
	return v.History[len(v.History)-1]
}

// standbyOf returns the view of a pair's standby account, or nil if its status cannot be parsed.
func standbyOf(r statusWithMount, s statusDetails, now time.Time) *accountCard {
	status, err := estate.ParseStatus(r.mount.Path, r.Name, s.Standby)
	if err != nil {
		return nil
	}

	status.ServerURL = cmp.Or(status.ServerURL, r.ServerURL)
	status.SelectedModules = r.SelectedModules
	other := statusWithMount{Status: &status, mount: r.mount}
	extra := parseStatusDetails(&status)
	a := accountOf(other, extra, now)
	a.Action.IsSecondary = a.Action.IsSecondary || r.RepairCommand != ""
	a.StandbyFacts = slices.Concat(credentialFacts(other, now).Facts, checkFacts(other, now).Facts, guardFacts(other, extra, now).Facts)
	return &a
}

// actorText describes who caused an event.
func actorText(actor string) string {
	switch actor {
	case account.ActorEngine:
		return "the engine"
	case "token": // Vault's display name for a token that was created without one
		return "a Vault token without a name"
	}
	return actor
}

// eventLines returns the views of the events, the newest first.
func eventLines(events []estate.Event, now time.Time) []eventLine {
	events = slices.Clone(events)
	slices.SortStableFunc(events, func(a, z estate.Event) int { return cmp.Compare(z.Seq, a.Seq) })
	var shown []eventLine
	for i, e := range events {
		from := stateBadge(e.FromState, usualSeverity(e.FromState))
		if i+1 < len(events) && events[i+1].ToState == e.FromState {
			from.Label = eventStateLabel(events[i+1])
		}
		to := stateBadge(e.ToState, usualSeverity(e.ToState))
		to.Label = eventStateLabel(e)

		view := eventLine{
			Seq:             e.Seq,
			At:              momentOf(&e.Time, now),
			Kind:            eventKindText(e.Kind),
			To:              &to,
			Reason:          string(e.Reason),
			Version:         e.CredentialVersion,
			Actor:           actorText(e.Actor),
			SameState:       from.Label == to.Label,
			Username:        e.Username,
			RolesChangeText: estate.RolesChange{Added: e.RolesAdded, Removed: e.RolesRemoved}.String(),
			Tone:            to.Tone,
		}

		if e.RotationResult != "" {
			view.RotationResult = &badge{Label: e.RotationResult, Tone: toneOK}
			if e.RotationResult != string(account.ResultRotated) {
				view.RotationResult.Tone = toneWarning
			}
			if toneRank(view.RotationResult.Tone) < toneRank(view.Tone) { // highlight a failed rotation even if the state stayed ok
				view.Tone = view.RotationResult.Tone
			}
		}

		if e.FromState != "" && !view.SameState {
			view.From = &from
		}
		shown = append(shown, view)
	}

	return shown
}

// usualSeverity returns the typical severity of a state, because events do not record a severity.
func usualSeverity(s account.State) account.Severity {
	if s == account.StatePaused {
		return account.SeverityOK
	}
	return account.Severity(stateTone(s))
}
