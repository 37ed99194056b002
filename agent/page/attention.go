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

// maxItems is the most integration problems that the index page shows in its Problems section. A link leads to the rest.
const maxItems = 12

// item is the template data for a problem that integrations share. The embedded line describes the most urgent of them.
type item struct {
	line
	diagnosis
	Example    bool // the diagnosis is only an example, because those of the other integrations differ
	Since      moment
	Owners     []string
	MoreOwners int
	Others     []line // up to maxNamed further integrations
	OthersMore int    // the number of further integrations that did not fit in Others
	OthersLink string // a link to the list of all affected integrations
}

// maxNamed is the most owners, and the most further integrations, that the page names for one problem.
const maxNamed = 8

// separate gives each integration a row of its own, unless its problem is shared. Among equally urgent rows, shared ones come first.
func separate(groups []estate.Problem) []estate.Problem {
	var problems []estate.Problem
	for _, group := range groups {
		if group.Shared() {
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
// mounts and names of these signers, which the page reports instead. It also reports a directory's expiry only for the directory.
func problemsOf(rows []row, signers []signerLine) (problems []estate.Problem, blamed map[[2]string]bool) {
	failing := map[[2]string]bool{}
	blamed = map[[2]string]bool{}
	for _, signer := range signers {
		failing[[2]string{signer.Mount, signer.Name}] = signer.Trouble
	}

	var statuses []estate.Status
	for _, r := range rows {
		switch signer := [2]string{r.mount.Path, r.FaultySigner()}; {
		case !needsAttention(r), r.mount.ExpiringDirectory(*r.Status) != "":
		case failing[signer]:
			blamed[signer] = true
		default:
			statuses = append(statuses, *r.Status)
		}
	}

	return separate(estate.GroupCauses(statuses)), blamed
}

// itemOf returns the view of a problem: its first integration in full, and up to maxNamed others and owners by name.
func itemOf(s estate.Snapshot, p estate.Problem, whole estate.Causes, q query, now time.Time) item {
	advice, adviceFitsAll := p.Advice(whole)
	mount := &s.Mounts[slices.IndexFunc(s.Mounts, func(m estate.Mount) bool { return m.Path == p[0].Mount })]
	first := row{&p[0], mount}
	owners := p.Owners()
	oldest := slices.MinFunc(p, func(a, z estate.Status) int { return estate.CompareTimes(a.Since, z.Since) })

	it := item{
		line:       lineOf(first, now),
		diagnosis:  diagnosisOf(advice.Message, advice.Action, rowWarnings(first, advice.Warnings)),
		Example:    !adviceFitsAll,
		Since:      momentOf(badgeSince(row{&oldest, mount}), now),
		Owners:     owners[:min(len(owners), maxNamed)],
		MoreOwners: max(0, len(owners)-maxNamed),
		OthersMore: max(0, len(p)-1-maxNamed),
		OthersLink: query{
			State:    string(first.State),
			Severity: string(severityOf(first)),
			Step:     q.Step,
			Text:     strings.TrimSpace(q.Text + " " + first.Pod() + " " + string(first.Reason)),
			Mount:    mount.Path,
			Size:     q.Size,
			Refresh:  q.Refresh,
		}.link(),
	}

	if first.Reason == account.ReasonDomainUnreachable && first.FailingURL != "" {
		it.Host = "the identity domain " + oracle.Host(first.FailingURL)
	}

	for i := 1; i < len(p) && i <= maxNamed; i++ {
		it.Others = append(it.Others, lineOf(row{&p[i], mount}, now))
	}
	return it
}

// rowWarnings returns warnings about r without the one that offers to turn rotation on. After an import, nearly every row would repeat it, and
// the summary counts these integrations. Warnings have no codes, so it is recognized by its command.
func rowWarnings(r row, warnings []string) []string {
	return slices.DeleteFunc(slices.Clone(warnings), func(w string) bool { return r.RotationOff() && strings.Contains(w, "auto_rotate=true") })
}

// Count returns the number of affected integrations.
func (i item) Count() int { return 1 + len(i.Others) + i.OthersMore }

// LastOther returns the last index of Others, so that the template can omit the comma after the last name.
func (i item) LastOther() int { return len(i.Others) - 1 }

// trouble is an entry in the Problems section. Exactly one pointer is set.
type trouble struct {
	Item      *item
	Directory *directoryLine
	Signer    *signerLine
	disabled  bool // somebody has disabled it in Vault
}

// rank returns a sort key that is lowest for the most urgent problem. It orders like estate.CompareUrgency.
func (t trouble) rank() int {
	var m mark
	switch {
	case t.Directory != nil:
		m = t.Directory.Mark
	case t.Signer != nil:
		m = t.Signer.Mark
	default:
		m = t.Item.Mark
	}

	if t.disabled {
		return 2*toneRank(m.Tone) + 1
	}
	return 2 * toneRank(m.Tone)
}

// troublesOf returns the problems that match q, the most urgent first, and the number of integrations whose problems exceed maxItems.
// Among equally urgent problems, signers and directories come first, because many integrations depend on them.
func troublesOf(s estate.Snapshot, v indexView, rows []row, q query, now time.Time) (all []trouble, more int) {
	problems, blamed := problemsOf(q.filter(rows, now), v.Signers)
	for _, l := range v.Signers {
		if blamed[[2]string{l.Mount, l.Name}] || (l.Trouble && q.matchesSigner(l)) {
			all = append(all, trouble{Signer: &l, disabled: l.Disabled})
		}
	}

	for _, l := range v.Directories {
		if l.Trouble && q.matchesDirectory(l) {
			all = append(all, trouble{Directory: &l})
		}
	}

	// A filter may hide that the pod rejects others too.
	var whole estate.Causes
	if slices.ContainsFunc(problems, func(p estate.Problem) bool { return p[0].State == account.StateRejected }) {
		whole = estate.CausesIn(s.All())
	}

	for i, p := range problems {
		if i < maxItems {
			all = append(all, trouble{Item: new(itemOf(s, p, whole, q, now)), disabled: p[0].DisabledOnPurpose()})
		} else {
			more += len(p)
		}
	}

	slices.SortStableFunc(all, func(a, z trouble) int { return a.rank() - z.rank() })
	return all, more
}

// toneRank returns a sort key that is lowest for the most severe tone.
func toneRank(t tone) int {
	return slices.Index([]tone{toneCritical, toneWarning, toneUnknown, tonePaused, toneOK, toneQuiet}, t)
}
