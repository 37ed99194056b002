package page

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// indexView is the page of the whole estate.
type indexView struct {
	Frame       frame
	Headline    string
	Subline     string // empty where Next says what is ahead
	Next        *line  // whose password expires next
	Tallies     []tally
	Notes       []note
	Unread      []mountLine // mounts that cannot be read
	Troubles    []trouble
	More        int // integrations in trouble behind MoreLink
	MoreLink    string
	Expiries    *expiries
	Move        *move // nil: no engine knows tokens
	List        list
	Directories []directoryLine
	Signers     []signerLine
	Mounts      []mountLine
	Example     bool // nothing is stored yet: show how to begin
	Now         moment
}

// mountLine is one mount of the engine as the page shows it.
type mountLine struct {
	mount    estate.Mount
	Path     string
	Up       bool
	Read     bool   // at least once
	Fault    string // why not now
	AsOf     moment
	Stale    string // how old what is shown is, while it cannot be read
	Count    int
	Version  string
	Finished moment // the engine's last sweep
	Due      int
	Lag      string // how long the longest overdue has waited; empty: nothing has
	Late     bool   // and that is too long
}

// lateLag is from when on a backlog is shown as trouble.
const lateLag = 15 * time.Minute

func mountLines(s estate.Snapshot, now time.Time) []mountLine {
	var lines []mountLine
	for _, m := range s.Mounts {
		l := mountLine{
			mount: m, Path: m.Path, Up: m.Up, Read: m.Revision != "", Fault: m.Fault, AsOf: momentOf(&m.Generated, now),
			Count: len(m.Statuses), Version: m.Version, Finished: momentOf(m.Sweep.Finished, now), Due: m.Sweep.Due,
		}
		if lag := time.Duration(m.Sweep.Lag) * time.Second; lag > 0 {
			l.Lag, l.Late = span(lag), lag >= lateLag
		}
		if !l.Up && l.Read {
			l.Stale = "as of " + relative(m.Generated, now)
		}
		lines = append(lines, l)
	}
	return lines
}

// indexOf decides everything that the page of the whole estate shows.
func indexOf(s estate.Snapshot, q query, now time.Time, f frame) indexView {
	all := rowsOf(s)
	v := indexView{Frame: f, Mounts: mountLines(s, now), Now: momentAt(now, now)}
	for _, m := range v.Mounts {
		if !m.Up {
			v.Unread = append(v.Unread, m)
		}
	}
	directories, signers := 0, 0
	v.Directories, directories = directoriesOf(v.Mounts, now)
	v.Signers, signers = signersOf(v.Mounts, now)
	problems, hand := attention(all, v.Signers)
	var shown []item
	for i, p := range problems {
		if i < maxItems {
			shown = append(shown, itemOf(s, p, q, now))
		} else {
			v.More += len(p)
		}
	}
	v.Notes = notesOf(all, q)
	v.Troubles = troublesOf(v.Signers, v.Directories, shown)
	v.MoreLink = query{Severity: severityHand, Size: q.Size, Refresh: q.Refresh}.link()
	v.Tallies = talliesOf(all, q)
	v.Expiries = expiriesOf(all, q, now)
	v.Move = moveOf(v.Mounts, all, q, now)
	v.List = listOf(s, all, q, now)
	v.Example = len(all) == 0 && len(s.Mounts) > 0 && len(v.Unread) == 0 && s.Read()
	v.Headline, v.Subline = headline(s, all, hand, signers, directories)
	v.Next = nextExpiry(all, now)
	if v.Subline == "" && v.Next == nil {
		v.Subline = "No password has a future expiry date."
	}
	v.Frame.Title = v.Headline
	return v
}

// headline says in a sentence how the estate is, and, where nothing of it is known, in a second one what to do.
func headline(s estate.Snapshot, all []row, hand, signers, directories int) (first, then string) {
	down := 0
	for _, m := range s.Mounts {
		if !m.Up && m.Fault != "" {
			down++
		}
	}
	switch {
	case len(s.Mounts) == 0:
		return "No mount is configured.", "Add the mounts of the engine under mounts in the agent's configuration, and reload it."
	case len(all) == 0 && down > 0:
		return "No mount can be read.", "The reasons are shown below."
	case len(all) == 0 && !s.Read():
		return "The agent is reading the integrations.", "Reload this page in a moment."
	case len(all) == 0:
		return "There are no integrations yet.", "This page shows an integration as soon as it is written to the engine."
	}
	switch {
	case hand > 0 && hand == len(all) && hand > 1:
		first = "All " + grouped(hand) + " integrations have problems."
	case hand > 0:
		verb := " have problems."
		if hand == 1 {
			verb = " has a problem."
		}
		first = grouped(hand) + " of " + count(len(all), "integration", "integrations") + verb
	case signers > 0:
		first = count(signers, "signer has a problem.", "signers have problems.")
	case directories > 0:
		first = count(directories, "directory has a problem.", "directories have problems.")
	case down > 0:
		first = count(down, "mount cannot", "mounts cannot") + " be read."
	case len(all) == 1:
		first = "The only integration is OK."
	default:
		first = "All " + grouped(len(all)) + " integrations are OK."
		if unproved(all) > 0 {
			first = "No integration has a problem."
		}
	}
	return first, ""
}

// unproved counts what nothing is known of.
func unproved(all []row) int {
	n := 0
	for _, r := range all {
		if severityOf(r) == account.SeverityUnknown {
			n++
		}
	}
	return n
}

// nextExpiry is the integration whose password expires next; nil where no date is ahead.
func nextExpiry(all []row, now time.Time) *line {
	var next *row
	for i, r := range all {
		if r.Expiry != nil && now.Before(*r.Expiry) && (next == nil || r.Expiry.Before(*next.Expiry)) {
			next = &all[i]
		}
	}
	if next == nil {
		return nil
	}
	l := lineOf(*next, now)
	return &l
}
