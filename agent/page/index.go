package page

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// indexView is the data for the index template.
type indexView struct {
	Frame       frame
	Headline    string
	Subline     string // the text below the headline; if empty, the next password expiry is shown there
	Next        *line  // the integration whose password expires next
	Undated     string // a sentence about the passwords whose expiry is assumed
	Tallies     []tally
	Notes       []note
	Unread      []mountLine // mounts that cannot be read
	Deadlines   []deadline
	StepsLink   string // a link to the integrations that have not finished the move to tokens
	Pod         string // the host of the only pod, or "" if there are several
	Troubles    []trouble
	More        int // the number of integrations whose problems are omitted because of maxItems
	MoreLink    string
	Expiries    *expiries
	Move        *migration // nil if no engine supports tokens
	List        list
	Directories []directoryLine
	Signers     []signerLine
	Mounts      []mountLine
	Example     bool // show an example of how to add the first integration
	Now         moment

	Notifications notifications
}

type mountLine struct {
	mount    estate.Mount
	Path     string
	Up       bool
	Read     bool   // the mount has been read at least once
	Fault    string // the error message of the last read
	AsOf     moment
	Stale    string // the age of the data, if the mount cannot be read
	Count    int
	Version  string
	Finished moment // when the engine's last sweep finished
	Due      int
	Lag      string // the age of the oldest overdue task, or empty
	Late     bool   // the lag is at least lateLag
}

// lateLag is how long one of the engine's checks or rotations may be overdue before the page shows a warning.
const lateLag = 15 * time.Minute

// mountLines returns the view of each mount.
func mountLines(s estate.Snapshot, now time.Time) []mountLine {
	var lines []mountLine
	for _, m := range s.Mounts {
		l := mountLine{
			mount:    m,
			Path:     m.Path,
			Up:       m.Up,
			Read:     m.Revision != "",
			Fault:    m.Fault,
			AsOf:     momentOf(&m.Generated, now),
			Count:    len(m.Statuses),
			Version:  m.Version,
			Finished: momentOf(m.Sweep.Finished, now),
			Due:      m.Sweep.Due,
		}
		if lag := time.Duration(m.Sweep.Lag) * time.Second; lag > 0 {
			l.Lag = span(lag)
			l.Late = lag >= lateLag
		}
		if !l.Up && l.Read {
			l.Stale = "as of " + relative(m.Generated, now)
		}

		lines = append(lines, l)
	}

	return lines
}

// indexOf returns the view of the overview page for a query.
func indexOf(s estate.Snapshot, q query, now time.Time, f frame) indexView {
	all := rowsOf(s)
	v := indexView{
		Frame:         f,
		Mounts:        mountLines(s, now),
		Now:           momentAt(now, now),
		Notifications: notificationsOf(s.Notifications, now),
		Deadlines:     deadlinesOf(s.Mounts, now),
		StepsLink:     query{Step: stepOpen, Size: q.Size, Refresh: q.Refresh}.link(),
	}
	for _, m := range v.Mounts {
		if !m.Up {
			v.Unread = append(v.Unread, m)
		}
	}

	// The problems are collected before the query filters the tables of directories and signers.
	var troubledDirectories, troubledSigners int
	v.Directories, troubledDirectories = directoriesOf(v.Mounts, now)
	v.Signers, troubledSigners = signersOf(v.Mounts, now)
	v.Troubles, v.More = troublesOf(s, v, all, q, now)
	v.Directories = slices.DeleteFunc(v.Directories, func(l directoryLine) bool { return !q.matchesDirectory(l) })
	v.Signers = slices.DeleteFunc(v.Signers, func(l signerLine) bool { return !q.matchesSigner(l) })

	allProblems := q.at(1)
	allProblems.Severity = cmp.Or(q.Severity, severityAttention)
	v.MoreLink = allProblems.link()

	v.Notes = notesOf(all, q)
	v.Tallies = talliesOf(all, q)
	v.List = listOf(s, all, q, now)
	v.Next = nextExpiry(all, now)
	v.Undated = undatedWords(all, now)
	v.nameOnlyPodOnce(all)

	// If the mounts were read and are empty, the page shows how to add the first integration.
	v.Example = len(all) == 0 && len(s.Mounts) > 0 && len(v.Unread) == 0 && s.Read()

	if !q.filtered() { // these summarize all integrations, and would stand between a search and its results
		v.Expiries = expiriesOf(all, q, now)
		v.Move = moveOf(nextDeadline(v.Deadlines), all, q, now)
	}

	// The headline gives the all-clear only if neither the mounts nor the notifications have a problem, and no deadline is near.
	v.Headline, v.Subline = headline(s, all, countRows(all, needsAttention), troubledSigners, troubledDirectories)
	v.Headline = strings.TrimSpace(v.Headline + " " + v.Notifications.headline())
	if v.Headline == "" {
		v.Headline = allClear(all)
		if next := nextDeadline(v.Deadlines); next.Urgent() {
			v.Headline = next.Headline
		}
	}
	if v.Subline == "" && v.Next == nil {
		v.Subline = "No password has a future expiry date."
	}

	v.Frame.Title = v.Headline
	return v
}

// nameOnlyPodOnce moves the pod's host from the lines of v to v.Pod, if all integrations have the same one.
func (v *indexView) nameOnlyPodOnce(all []row) {
	if len(all) == 0 || slices.ContainsFunc(all, func(r row) bool { return r.ServerURL != all[0].ServerURL }) {
		return
	}

	v.Pod = all[0].Pod()
	omit := func(host *string) {
		if *host == v.Pod {
			*host = ""
		}
	}
	for i := range v.List.Lines {
		omit(&v.List.Lines[i].Host)
	}
	for i := range v.Directories {
		omit(&v.Directories[i].Host)
	}
	for _, t := range v.Troubles {
		switch {
		case t.Item != nil:
			omit(&t.Item.Host)
		case t.Directory != nil:
			omit(&t.Directory.Host)
		}
	}
}

// headline returns the page's heading, or "" if the mounts have no problem. If there are no integrations to show, it also returns a hint.
func headline(s estate.Snapshot, all []row, affected, signers, directories int) (first, then string) {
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
	case affected > 0 && affected == len(all) && affected > 1:
		first = "All " + formatInt(affected) + " integrations have problems."
	case affected > 0:
		verb := " have problems."
		if affected == 1 {
			verb = " has a problem."
		}
		first = formatInt(affected) + " of " + count(len(all), "integration", "integrations") + verb
	case signers > 0:
		first = count(signers, "signer has a problem.", "signers have problems.")
	case directories > 0:
		first = count(directories, "directory has a problem.", "directories have problems.")
	case down > 0:
		first = count(down, "mount cannot", "mounts cannot") + " be read."
	}

	return first, ""
}

// allClear returns the heading of a page without problems.
func allClear(all []row) string {
	switch {
	case countRows(all, func(r row) bool { return !r.OK() || r.State == account.StatePaused }) > 0:
		return "No integration has a problem."
	case len(all) == 1:
		return "The only integration is OK."
	}
	return "All " + formatInt(len(all)) + " integrations are OK."
}

// countRows returns the number of rows for which match returns true.
func countRows(all []row, match func(row) bool) int {
	n := 0
	for _, r := range all {
		if match(r) {
			n++
		}
	}
	return n
}

// undatedWords returns a sentence about the passwords that may expire before the date by which the page orders and counts them, or "".
func undatedWords(all []row, now time.Time) string {
	n := countRows(all, func(r row) bool { return r.ExpiryAssumed(now) && !r.ExpiryMisleads(now) && !r.OutlivesMaxAge() })
	if n == 0 {
		return ""
	}
	return count(n, "password was", "passwords were") + " stored without a date, and may expire earlier than shown."
}

// nextExpiry returns the integration whose password expires next, or nil if no expiry is in the future.
func nextExpiry(all []row, now time.Time) *line {
	var next *row
	for i, r := range all {
		if end := passwordEnd(r, now); end != nil && now.Before(*end) && !r.OutlivesMaxAge() && (next == nil || end.Before(*next.Expiry)) {
			next = &all[i]
		}
	}

	if next == nil {
		return nil
	}

	l := lineOf(*next, now)
	return &l
}
