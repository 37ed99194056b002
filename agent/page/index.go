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
	Frame                    frame
	Headline                 string
	Subline                  string           // the text below the headline; if empty, the next password expiry is shown there
	NextToExpire             *integrationLine // the integration whose password expires next
	AssumedExpiryText        string           // a sentence about the passwords whose expiry is assumed
	SeverityTallies          []severityTally
	KeywordTallies           []integrationCountLink
	UnreadableMounts         []mountLine // mounts that cannot be read
	Deadlines                []passwordLoginsEndNotice
	MountsWithoutDeadline    []string
	UnfinishedMigrationsLink string // a link to the integrations that have not finished the move to tokens
	OnlyPodHost              string // the host of the only pod, or "" if there are several
	Problems                 []problemEntry
	OmittedProblemCount      int // the number of integrations whose problems are omitted because of maxIntegrationProblems
	AllProblemsLink          string
	Expiries                 *expiryHistogram
	Migration                *migration // nil if the mounts that can be read have no integration
	List                     integrationList
	Directories              []directoryLine
	Signers                  []signerLine
	Mounts                   []mountLine
	ShowGettingStarted       bool // show an example of how to add the first integration

	Notifications notifications
}

type mountLine struct {
	mount            estate.Mount
	Path             string
	Up               bool
	EverRead         bool   // the mount has been read at least once
	Fault            string // the error message of the last read
	AsOf             moment
	StaleDataText    string // the age of the data, if the mount cannot be read
	IntegrationCount int
	Version          string
	SweepFinishedAt  moment // when the engine's last sweep finished
	DueTaskCount     int
	SweepLagText     string // the age of the oldest overdue task, or empty
	SweepIsLate      bool   // the lag is at least lateLag
}

// lateLag is how long one of the engine's checks or rotations may be overdue before the page shows a warning.
const lateLag = 15 * time.Minute

// mountLines returns the view of each mount.
func mountLines(s estate.Snapshot, now time.Time) []mountLine {
	var lines []mountLine
	for _, m := range s.Mounts {
		l := mountLine{
			mount:            m,
			Path:             m.Path,
			Up:               m.Up,
			EverRead:         m.Revision != "",
			Fault:            m.ReadFault,
			AsOf:             momentOf(&m.ReportGeneratedAt, now),
			StaleDataText:    staleDataText(&m, now),
			IntegrationCount: len(m.Statuses),
			Version:          m.Version,
			SweepFinishedAt:  momentOf(m.Sweep.Finished, now),
			DueTaskCount:     m.Sweep.DueCount,
		}
		if lag := time.Duration(m.Sweep.LagSeconds) * time.Second; lag > 0 {
			l.SweepLagText = durationText(lag)
			l.SweepIsLate = lag >= lateLag
		}

		lines = append(lines, l)
	}

	return lines
}

// indexOf returns the view of the overview page for a query.
func indexOf(s estate.Snapshot, q query, now time.Time, f frame) indexView {
	all := rowsOf(s)
	v := indexView{
		Mounts:                   mountLines(s, now),
		Notifications:            notificationsOf(s.Notifications, now),
		Deadlines:                deadlinesOf(s.Mounts, q, now),
		UnfinishedMigrationsLink: query{MigrationStep: stepUnfinished, Size: q.Size, Refresh: q.Refresh}.listLink(),
	}
	for _, m := range v.Mounts {
		if !m.Up {
			v.UnreadableMounts = append(v.UnreadableMounts, m)
		}
	}

	// Collect the problems before filtering the directories and signers, because a signer that q does not match can still be the cause of a
	// matching integration's problem.
	var troubledDirectories, troubledSigners int
	v.Directories, troubledDirectories = directoriesOf(v.Mounts, now)
	v.Signers, troubledSigners = signersOf(v.Mounts, now)
	v.Problems, v.OmittedProblemCount = problemEntriesOf(s, v, all, q, now)
	v.Directories = slices.DeleteFunc(v.Directories, func(l directoryLine) bool { return !q.matchesDirectory(l) })
	v.Signers = slices.DeleteFunc(v.Signers, func(l signerLine) bool { return !q.matchesSigner(l) })

	allProblems := q.withPage(1)
	allProblems.Severity = cmp.Or(q.Severity, severityAttention)
	v.AllProblemsLink = allProblems.listLink()

	v.KeywordTallies = integrationCountLinksOf(all, q)
	v.SeverityTallies = severityTalliesOf(all, q)
	v.List = integrationListOf(s, all, q, now)
	v.NextToExpire = nextExpiry(s, all, q, now)
	v.AssumedExpiryText = assumedExpiryText(all, now)
	v.nameOnlyPodOnce(all)

	// If the mounts were read and are empty, the page shows how to add the first integration.
	v.ShowGettingStarted = len(all) == 0 && len(s.Mounts) > 0 && len(v.UnreadableMounts) == 0 && s.AllMountsEverRead()

	// The expiry histogram and the migration summary cover all integrations. A filtered page omits them, because they would appear
	// between the search form and its results.
	if !q.filtered() {
		v.Expiries = expiryHistogramOf(all, q, now)
		v.MountsWithoutDeadline = mountsWithoutDeadline(v.Mounts)
		v.Migration = migrationOf(all, q, now)
	}

	// The headline gives the all-clear only if neither the mounts nor the notifications have a problem, and no deadline is near.
	// It covers all mounts, whatever the filter.
	v.Headline, v.Subline = emptyHeadline(v.Mounts, all)
	if v.Headline == "" {
		// Mounts come first, because a browser's tab shows only the first words, and the counts after them may be outdated.
		v.Headline = unreadableHeadline(v.UnreadableMounts) + " " + problemHeadline(all, troubledSigners, troubledDirectories)
	}
	v.Headline = strings.Join(strings.Fields(v.Headline+" "+v.Notifications.failureHeadline()), " ")
	if v.Headline == "" {
		v.Headline = cmp.Or(deadlineHeadline(deadlinesOf(s.Mounts, query{}, now)), allClearHeadline(all))
	}
	if v.Subline == "" && v.NextToExpire == nil && len(v.UnreadableMounts) == 0 {
		v.Subline = "No password has a future expiry date."
	}

	v.Frame = f.withDataTime(now, v.Mounts...)
	v.Frame.Title = v.Headline
	return v
}

// nameOnlyPodOnce sets v.OnlyPodHost if all integrations are on the same pod, and clears that host in v's rows, so that the page names it
// only once.
func (v *indexView) nameOnlyPodOnce(all []statusWithMount) {
	if len(all) == 0 || slices.ContainsFunc(all, func(r statusWithMount) bool { return r.ServerURL != all[0].ServerURL }) {
		return
	}

	v.OnlyPodHost = all[0].Pod()
	omit := func(host *string) {
		if *host == v.OnlyPodHost {
			*host = ""
		}
	}
	for i := range v.List.Lines {
		omit(&v.List.Lines[i].Host)
	}
	for i := range v.Directories {
		omit(&v.Directories[i].Host)
	}
	for _, t := range v.Problems {
		switch {
		case t.IntegrationProblem != nil:
			omit(&t.IntegrationProblem.Host)
		case t.Directory != nil:
			omit(&t.Directory.Host)
		}
	}
}

// emptyHeadline returns the heading and a hint for a page without integrations. Both are empty if there are integrations, or if only some
// of the mounts can be read.
func emptyHeadline(mounts []mountLine, all []statusWithMount) (first, then string) {
	up := 0
	failed := 0
	for _, m := range mounts {
		if m.Up {
			up++
		} else if m.Fault != "" {
			failed++
		}
	}

	switch {
	case len(all) > 0, up > 0 && failed > 0:
		return "", ""
	case len(mounts) == 0:
		return "No mount is configured.", "Add the mounts of the engine under mounts in the agent's configuration, and reload it."
	case failed > 0:
		return "No mount can be read.", "The reasons are shown below."
	case up < len(mounts):
		return "The agent is reading the integrations.", "Reload this page in a moment."
	}
	return "There are no integrations yet.", "This page shows an integration as soon as it is written to the engine."
}

// problemHeadline returns a sentence that counts the integrations, signers or directories with a problem, or "" if there are none.
func problemHeadline(all []statusWithMount, signers, directories int) string {
	switch affected := countRows(all, needsAttention); {
	case affected == len(all) && affected > 1:
		return "All " + formatInt(affected) + " integrations have problems."
	case affected > 0:
		verb := " have problems."
		if affected == 1 {
			verb = " has a problem."
		}
		return formatInt(affected) + " of " + count(len(all), "integration", "integrations") + verb
	case signers > 0:
		return count(signers, "signer has a problem.", "signers have problems.")
	case directories > 0:
		return count(directories, "directory has a problem.", "directories have problems.")
	}
	return ""
}

// allClearHeadline returns the heading of a page without problems.
func allClearHeadline(all []statusWithMount) string {
	switch {
	case countRows(all, func(r statusWithMount) bool { return !r.OK() || r.State == account.StatePaused }) > 0:
		return "No integration has a problem."
	case len(all) == 1:
		return "The only integration is OK."
	}
	return "All " + formatInt(len(all)) + " integrations are OK."
}

// countRows returns the number of rows for which match returns true.
func countRows(all []statusWithMount, match func(statusWithMount) bool) int {
	n := 0
	for _, r := range all {
		if match(r) {
			n++
		}
	}
	return n
}

// assumedExpiryText returns a sentence that counts the passwords that were stored without a date, and so may expire earlier than the page
// shows. It returns "" if there are none.
func assumedExpiryText(all []statusWithMount, now time.Time) string {
	n := countRows(all, func(r statusWithMount) bool {
		return r.ExpiryFromAssumedAge(now) && !r.PasswordEndedBeforeExpiry(now) && !r.ExpiresByPolicyOnly()
	})
	if n == 0 {
		return ""
	}
	return count(n, "password was", "passwords were") + " stored without a date, and may expire earlier than shown."
}

// nextExpiry returns the integration whose password expires next, or nil if no expiry is in the future.
func nextExpiry(s estate.Snapshot, all []statusWithMount, q query, now time.Time) *integrationLine {
	var next *statusWithMount
	for i, r := range all {
		if end := effectivePasswordExpiry(r, now); end != nil && now.Before(*end) && !r.ExpiresByPolicyOnly() && (next == nil || end.Before(*next.Expiry)) {
			next = &all[i]
		}
	}

	if next == nil {
		return nil
	}

	l := integrationLineOf(*next, q, now)
	l.Name = s.DisplayName(l.Mount, l.Name)
	return &l
}
