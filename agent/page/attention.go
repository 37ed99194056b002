package page

import (
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// maxItems is the most integration problems that the index page shows in its Problems section. A link leads to the rest.
const maxItems = 12

// item is the template data for a problem that integrations share. The embedded line describes the most urgent of them.
type item struct {
	line
	Message    string
	Hint       string
	Example    bool // Message is only an example, because the integrations' messages differ
	Since      moment
	Owners     []string
	MoreOwners int
	Others     []line // up to maxNamed further integrations
	OthersMore int    // the number of further integrations that did not fit in Others
	OthersLink string // a link to the list of all affected integrations
}

// maxNamed is the most owners, and the most further integrations, that the page names for one problem.
const maxNamed = 8

// attention returns the problems to show and the number of integrations that need attention. An integration that fails only because of its
// signer is counted but left out of the problems, because the page reports the signer instead.
func attention(all []row, signers []signerLine) (problems []estate.Problem, integrations int) {
	failing := map[[2]string]bool{}
	for _, signer := range signers {
		failing[[2]string{signer.Mount, signer.Name}] = signer.Trouble()
	}
	var statuses []estate.Status
	for _, r := range all {
		if !needsAttention(r) {
			continue
		}
		integrations++
		if !failing[[2]string{r.mount.Path, r.FaultySigner()}] {
			statuses = append(statuses, *r.Status)
		}
	}
	return estate.GroupProblems(statuses), integrations
}

func itemOf(s estate.Snapshot, p estate.Problem, q query, now time.Time) item {
	mount := &s.Mounts[slices.IndexFunc(s.Mounts, func(m estate.Mount) bool { return m.Path == p[0].Mount })]
	first, owners := row{&p[0], mount}, p.Owners()
	it := item{
		line: lineOf(first, now), Message: first.Message, Example: !p.SameMessage(), Hint: p.Hint(),
		Since:  momentOf(slices.MinFunc(p, func(a, z estate.Status) int { return estate.CompareTimes(a.Since, z.Since) }).Since, now),
		Owners: owners[:min(len(owners), maxNamed)], MoreOwners: max(0, len(owners)-maxNamed), OthersMore: max(0, len(p)-1-maxNamed),
		OthersLink: query{
			State: string(first.State), Severity: string(severityOf(first)), Text: first.Pod() + " " + string(first.Reason),
			Mount: mount.Path, Size: q.Size, Refresh: q.Refresh,
		}.link(),
	}
	for i := 1; i < len(p) && i <= maxNamed; i++ {
		it.Others = append(it.Others, lineOf(row{&p[i], mount}, now))
	}
	return it
}

// Count returns the number of affected integrations.
func (i item) Count() int { return 1 + len(i.Others) + i.OthersMore }

// LastOther returns the last index of Others, so that the template can omit the comma after the last name.
func (i item) LastOther() int { return len(i.Others) - 1 }

func hostOf(serverURL string) string {
	return strings.TrimSuffix(strings.TrimPrefix(serverURL, "https://"), "/")
}

// trouble is an entry in the Problems section. Exactly one field is set.
type trouble struct {
	Item      *item
	Directory *directoryLine
	Signer    *signerLine
}

func (t trouble) tone() tone {
	switch {
	case t.Directory != nil:
		return t.Directory.Mark.Tone
	case t.Signer != nil:
		return t.Signer.Mark.Tone
	}
	return t.Item.Mark.Tone
}

// troublesOf merges the problems and sorts them by severity. Within a severity, signers and directories come first, because many
// integrations depend on them.
func troublesOf(signers []signerLine, directories []directoryLine, items []item) []trouble {
	var all []trouble
	for i := range signers {
		if signers[i].Trouble() {
			all = append(all, trouble{Signer: &signers[i]})
		}
	}
	for i := range directories {
		if directories[i].Trouble() {
			all = append(all, trouble{Directory: &directories[i]})
		}
	}
	for i := range items {
		all = append(all, trouble{Item: &items[i]})
	}
	slices.SortStableFunc(all, func(a, z trouble) int { return toneRank(a.tone()) - toneRank(z.tone()) })
	return all
}

// directoriesOf returns the directories of all mounts, the worst first, and the number that have a problem.
func directoriesOf(mounts []mountLine, now time.Time) (lines []directoryLine, inTrouble int) {
	for _, m := range mounts {
		for _, d := range m.mount.Directories {
			view := directoryLine{
				Mark: mark{Tone: directoryTone(d.State), Word: directoryWord(d.State)}, Name: d.Name, Mount: m.Path,
				Type: directoryTypeWords(d.Type), Host: hostOf(d.URL), Message: d.Message, RotationError: d.RotationError,
				Rotation: phaseWords(d.Phase), LastSuccess: momentOf(d.LastSuccess, now), HeldSince: momentOf(d.HeldSince, now),
				Stale: m.Stale,
			}
			view.Mark.Says = string(view.Mark.Tone)
			if view.Trouble() {
				inTrouble++
			}
			lines = append(lines, view)
		}
	}
	slices.SortStableFunc(lines, func(a, z directoryLine) int { return toneRank(a.Mark.Tone) - toneRank(z.Mark.Tone) })
	return lines, inTrouble
}

type directoryLine struct {
	Mark                             mark
	Name, Mount, Type, Host, Message string
	Rotation, RotationError          string
	LastSuccess, HeldSince           moment
	Stale                            string
}

// Trouble reports whether the directory needs attention.
func (d directoryLine) Trouble() bool {
	return d.Mark.Tone == toneCritical || d.Mark.Tone == toneWarning || d.RotationError != ""
}

// toneRank returns a sort key that is lowest for the most severe tone.
func toneRank(t tone) int {
	return slices.Index([]tone{toneCritical, toneWarning, toneUnknown, tonePaused, toneOK, toneQuiet}, t)
}
