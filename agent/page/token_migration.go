package page

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// migration is the view of the migration from passwords to tokens.
type migration struct {
	Figures            []countOfTotal
	ProgressSegments   []progressSegment
	Steps              []migrationStepLine
	Readers            []readerPasswordCountLine
	Folded             []readerPasswordCountLine // further readers, collapsed at first
	OmittedReaderCount int                       // the number of readers that are not listed
}

// countOfTotal is a statistic such as "3 of 10 passwords are still needed".
type countOfTotal struct {
	Count, Total string
	Label        string
	Tone         tone
}

// progressSegment is a section of the progress bar, measured in percent of its width.
type progressSegment struct {
	Tone     string
	X, Width float64
}

// migrationStepLine counts the integrations at one migration step.
type migrationStepLine struct {
	Tone         tone
	Count, Label string
	Text         string
	Link         string
}

// readerPasswordCountLine counts the passwords that one client reads.
type readerPasswordCountLine struct {
	Name              string
	Entity            string // set only if another reader has the same name
	PasswordsReadText string
	FilteredListLink  string
}

// readerID identifies a Vault client that reads passwords. It includes the entity ID, because display names need not be unique.
type readerID struct {
	name, entity string
	// migrationStepFilter is the value of the step filter that lists the integrations whose passwords the client has read: stepUnfinished, or
	// a finished step if those passwords have been removed.
	migrationStepFilter string
}

const (
	// The index page lists at most maxReaders clients that read passwords. It shows the first maxExpandedReaders and collapses the rest.
	maxExpandedReaders = 8
	maxReaders         = 200
)

// migrationOf summarizes the migration to tokens in the mounts that can be read. It returns nil if they have no integration.
func migrationOf(all []statusWithMount, q query, now time.Time) *migration {
	counts := map[estate.MigrationStep]int{}
	readers := map[readerID]int{}
	total := 0
	passwords := 0
	needed := 0
	withToken := 0
	finished := 0
	for _, r := range all {
		if r.Access == "" || !r.mount.Up { // without Access, storage cannot read the integration's own entry
			continue
		}

		total++
		step := nextMigrationStep(r)
		counts[step]++
		if hasWorkingToken(r) {
			withToken++
		}

		filter := stepUnfinished
		if step.Finished() {
			finished++
			filter = string(step)
		}
		for _, each := range r.Usage.RecentReaders(now) {
			readers[readerID{each.Name, each.EntityID, filter}]++
		}
		if r.Access == account.AccessToken {
			continue
		}

		passwords++
		if r.AppsMayNeedPassword() {
			needed++
		}
	}

	if total == 0 {
		return nil
	}

	m := migration{
		Figures: []countOfTotal{
			{Count: formatInt(withToken), Total: formatInt(total), Label: "integrations have a working token"},
			{Count: formatInt(needed), Total: formatInt(passwords), Label: "passwords are still needed"},
			{Count: formatInt(total - passwords), Total: formatInt(total), Label: "integrations have no password any more"},
		},
		ProgressSegments: progressSegmentsOf(total, finished, withToken-finished),
	}

	m.Steps = stepLines(counts, q)
	lines := readerLines(readers, q)
	shown := min(len(lines), maxExpandedReaders)
	m.Readers = lines[:shown]
	m.Folded = lines[shown:]
	m.OmittedReaderCount = len(readers) - len(lines)
	return &m
}

// hasWorkingToken reports whether an integration's token has worked, and nothing that must be repaired first concerns that token.
func hasWorkingToken(r statusWithMount) bool {
	step := r.NextMigrationStep()
	o := obstacleToStep(r, step)
	onlyPasswordFails := o == obstacleOwnProblem && affectsOnlyPassword(r.Reason)
	return !r.Unreadable() && impliesWorkingToken(step) && (onlyPasswordFails || (o != obstacleOwnProblem && o != obstacleSigner))
}

// progressSegmentsOf divides the progress bar into three groups of integrations: fully migrated, with both password and token, and the rest.
func progressSegmentsOf(all, done, both int) []progressSegment {
	var segments []progressSegment
	x := 0.0
	for _, each := range []struct {
		tone string
		n    int
	}{{"ok", done}, {"both", both}, {"rest", all - done - both}} {
		if each.n > 0 {
			width := 100 * float64(each.n) / float64(all)
			segments = append(segments, progressSegment{Tone: each.tone, X: x, Width: width})
			x += width
		}
	}

	return segments
}

// stepLines returns a line for each step of the move to tokens that has integrations.
func stepLines(counts map[estate.MigrationStep]int, q query) []migrationStepLine {
	words := map[estate.MigrationStep]string{
		stepRepair:         "These integrations have a problem that must be repaired before the move continues.",
		estate.StepEnable:  "These integrations are disabled in Vault.",
		estate.StepVerify:  "No check has tested the token yet, or Oracle is unreachable.",
		estate.StepHolder:  estate.WatchedDeadlineAdvice,
		estate.StepSigner:  "These integrations need a signer, or a client secret if a connector cannot read Vault.",
		estate.StepToken:   "The identity domain issues no token, or the pod rejects it.",
		estate.StepReaders: "The token works, but the password was read in the last 35 days.",
		estate.StepMove:    "The token works, but no application has read one in the last 35 days.",
		estate.StepWait:    "The token works, but tokens have been read for less than 35 days.",
		estate.StepRemove:  "Applications have read only tokens for 35 days.",

		estate.StepSecretWorks: "The client secret works, and no password is needed. No read of the secret is known.",
		estate.StepDone:        "A token or the client secret was read, and Vault stores no password.",
	}

	var lines []migrationStepLine
	for _, step := range displayedMigrationSteps() {
		if n := counts[step]; n > 0 {
			lines = append(lines, migrationStepLine{
				Tone:  stepTone(step),
				Count: formatInt(n),
				Label: stepLabel(step),
				Text:  words[step],
				Link:  query{MigrationStep: string(step), Size: q.Size, Refresh: q.Refresh}.listLink(),
			})
		}
	}

	return lines
}

// readerLines returns a line for each of up to maxReaders Vault clients. Clients that read the most passwords come first.
func readerLines(counts map[readerID]int, q query) []readerPasswordCountLine {
	ids := slices.SortedFunc(maps.Keys(counts), func(a, z readerID) int {
		return cmp.Or(counts[z]-counts[a], cmp.Compare(a.name, z.name), cmp.Compare(a.entity, z.entity),
			cmp.Compare(a.migrationStepFilter, z.migrationStepFilter))
	})
	entities := map[string]string{}
	ambiguous := map[string]bool{}
	for _, id := range ids {
		if entity, found := entities[id.name]; found && entity != id.entity {
			ambiguous[id.name] = true
		}
		entities[id.name] = id.entity
	}

	var lines []readerPasswordCountLine
	for _, id := range ids[:min(len(ids), maxReaders)] {
		l := readerPasswordCountLine{
			Name:              cmp.Or(id.name, "unnamed"),
			PasswordsReadText: count(counts[id], "password", "passwords"),
			FilteredListLink: query{
				MigrationStep: id.migrationStepFilter,
				SearchText:    strings.TrimSpace(id.name + " " + id.entity),
				Size:          q.Size,
				Refresh:       q.Refresh,
			}.listLink(),
		}
		if id.migrationStepFilter != stepUnfinished {
			l.PasswordsReadText = count(counts[id], "removed password", "removed passwords")
		}
		if ambiguous[id.name] {
			l.Entity = id.entity
		}

		lines = append(lines, l)
	}

	return lines
}
