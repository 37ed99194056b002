package page

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// maxIntegrationProblems is the most integration problems that the index page shows in its Problems section. A link leads to the rest.
const maxIntegrationProblems = 12

// integrationProblem is the template data for a problem of one or more integrations. The embedded integrationLine describes the most urgent
// of them.
type integrationProblem struct {
	integrationLine
	diagnosis
	DiagnosisIsExample      bool // the diagnosis is only an example, because those of the other integrations differ
	ShowMount               bool
	AffectedSince           moment
	Owners                  []string
	OmittedOwnerCount       int
	OtherIntegrations       []integrationLine // up to maxNamesPerProblem further integrations
	OmittedIntegrationCount int               // the number of further integrations that did not fit in OtherIntegrations
	AllAffectedLink         string            // a link to the list of all affected integrations
}

// maxNamesPerProblem is the most owners, and the most further integrations, that the page names for one problem.
const maxNamesPerProblem = 8

// splitUnsharedProblems splits each group into one problem per integration, unless its integrations share a cause or are many. It sorts the
// result by urgency, and puts groups before single integrations that are equally urgent.
func splitUnsharedProblems(groups []estate.Problem) []estate.Problem {
	var problems []estate.Problem
	for _, group := range groups {
		if group.IsReportedAsOne() {
			problems = append(problems, group)
		} else {
			problems = slices.AppendSeq(problems, slices.Chunk(group, 1))
		}
	}

	slices.SortStableFunc(problems, func(a, z estate.Problem) int {
		first := &a[0]
		other := &z[0]
		return cmp.Or(estate.CompareUrgency(first, other), min(len(z), 2)-min(len(a), 2), estate.CompareTimes(first.Expiry, other.Expiry))
	})
	return problems
}

// problemsOf groups the integrations that need attention. It leaves out those that fail only because of their signer, and returns the
// mounts and names of these signers, which the page reports instead. It also leaves out integrations whose problem is that their
// directory's own password expires, because the page reports that for the directory.
func problemsOf(rows []statusWithMount, signers []signerLine) (problems []estate.Problem, blamed map[[2]string]bool) {
	failing := map[[2]string]bool{}
	blamed = map[[2]string]bool{}
	for _, signer := range signers {
		failing[[2]string{signer.Mount, signer.Name}] = signer.HasProblem
	}

	var statuses []estate.Status
	for _, r := range rows {
		switch signer := [2]string{r.mount.Path, r.FaultySigner()}; {
		case !needsAttention(r), r.DirectoryExpiring:
		case failing[signer]:
			blamed[signer] = true
		default:
			statuses = append(statuses, *r.Status)
		}
	}

	return splitUnsharedProblems(estate.GroupProblemsByCause(statuses)), blamed
}

// integrationProblemOf returns the view of a problem. The view describes the first affected integration in full, and names up to
// maxNamesPerProblem further integrations and as many owners.
func integrationProblemOf(s estate.Snapshot, p estate.Problem, whole estate.CausesByIntegration, q query, now time.Time) integrationProblem {
	advice, adviceFitsAll := p.Advice(whole)
	mount := &s.Mounts[slices.IndexFunc(s.Mounts, func(m estate.Mount) bool { return m.Path == p[0].Mount })]
	first := statusWithMount{&p[0], mount}
	warnings := withoutRotationOffWarning(first, advice.Warnings)
	owners := p.Owners()
	oldest := slices.MinFunc(p, func(a, z estate.Status) int { return estate.CompareTimes(a.StateSince, z.StateSince) })

	it := integrationProblem{
		integrationLine:         integrationLineOf(first, q, now),
		diagnosis:               diagnosisOf(advice.Message, advice.RepairCommand, warnings).withUnlockWait(first, now),
		DiagnosisIsExample:      !adviceFitsAll,
		ShowMount:               s.NamesNeedMount(),
		AffectedSince:           momentOf(badgeSince(statusWithMount{&oldest, mount}), now),
		Owners:                  owners[:min(len(owners), maxNamesPerProblem)],
		OmittedOwnerCount:       max(0, len(owners)-maxNamesPerProblem),
		OmittedIntegrationCount: max(0, len(p)-1-maxNamesPerProblem),
		AllAffectedLink: query{
			State:         string(first.State),
			Severity:      string(severityOf(first)),
			MigrationStep: q.MigrationStep,
			SearchText:    strings.TrimSpace(q.SearchText + " " + first.Pod() + " " + string(first.Reason)),
			Mount:         mount.Path,
			Size:          q.Size,
			Refresh:       q.Refresh,
		}.listLink(),
	}

	if first.Reason == account.ReasonDomainUnreachable && first.FailingDomainURL != "" {
		it.Host = "the identity domain " + oracle.Host(first.FailingDomainURL)
	}

	for i := 1; i < len(p) && i <= maxNamesPerProblem; i++ {
		it.OtherIntegrations = append(it.OtherIntegrations, integrationLineOf(statusWithMount{&p[i], mount}, q, now))
	}
	return it
}

// withoutRotationOffWarning returns the warnings about r, except the one that suggests turning scheduled rotation on. After an import,
// nearly every row would repeat that warning, and the page's summary already counts these integrations. Warnings have no codes, so the
// warning is recognized by the command in its text.
func withoutRotationOffWarning(r statusWithMount, warnings []string) []string {
	return slices.DeleteFunc(slices.Clone(warnings), func(w string) bool { return r.AutoRotateAvailable && strings.Contains(w, "auto_rotate=true") })
}

// IntegrationCount returns the number of affected integrations.
func (i integrationProblem) IntegrationCount() int {
	return 1 + len(i.OtherIntegrations) + i.OmittedIntegrationCount
}

// LastOtherIntegrationIndex returns the last index of OtherIntegrations, so that the template can omit the comma after the last name.
func (i integrationProblem) LastOtherIntegrationIndex() int { return len(i.OtherIntegrations) - 1 }

// problemEntry is an entry in the Problems section. Exactly one pointer is set.
type problemEntry struct {
	IntegrationProblem *integrationProblem
	Directory          *directoryLine
	Signer             *signerLine
	disabled           bool // an operator has disabled the integration or signer in Vault
}

// rank returns a sort key that is lowest for the most urgent problem. Like estate.CompareUrgency, it orders by severity, and within a
// severity puts entries that are disabled in Vault last.
func (e problemEntry) rank() int {
	var m badge
	switch {
	case e.Directory != nil:
		m = e.Directory.Badge
	case e.Signer != nil:
		m = e.Signer.Badge
	default:
		m = e.IntegrationProblem.Badge
	}

	if e.disabled {
		return 2*toneRank(m.Tone) + 1
	}
	return 2 * toneRank(m.Tone)
}

// problemEntriesOf returns the problems that match q, the most urgent first, and the number of integrations whose problems are omitted
// because of maxIntegrationProblems. Among equally urgent problems, signers and directories come first, because many integrations depend on
// them.
func problemEntriesOf(s estate.Snapshot, v indexView, rows []statusWithMount, q query, now time.Time) (all []problemEntry, more int) {
	problems, blamed := problemsOf(q.filter(rows, now), v.Signers)
	for _, l := range v.Signers {
		if blamed[[2]string{l.Mount, l.Name}] || (l.HasProblem && q.matchesSigner(l)) {
			all = append(all, problemEntry{Signer: &l, disabled: l.Disabled})
		}
	}

	for _, l := range v.Directories {
		if l.HasProblem && q.matchesDirectory(l) {
			all = append(all, problemEntry{Directory: &l})
		}
	}

	// Shared causes are looked for among all integrations, because q may filter out other users that the same pod rejects.
	var whole estate.CausesByIntegration
	if slices.ContainsFunc(problems, func(p estate.Problem) bool { return p[0].State == account.StateRejected }) {
		whole = estate.CausesIn(s.Statuses())
	}

	for i, p := range problems {
		if i < maxIntegrationProblems {
			all = append(all, problemEntry{IntegrationProblem: new(integrationProblemOf(s, p, whole, q, now)), disabled: p[0].DisabledOnPurpose()})
		} else {
			more += len(p)
		}
	}

	slices.SortStableFunc(all, func(a, z problemEntry) int { return a.rank() - z.rank() })
	return all, more
}

// toneRank returns a sort key that is lowest for the most severe tone.
func toneRank(t tone) int {
	return slices.Index([]tone{toneCritical, toneWarning, toneUnknown, tonePaused, toneOK, toneQuiet}, t)
}
