package page

import (
	"maps"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// accountCard is the template data for an integration's current or standby account.
type accountCard struct {
	diagnosis
	Badge                badge
	Username             string
	Host                 string
	Verdict              string
	Reason               string
	Confidence           string
	BadgeSince           moment
	Checklist            []checklistItem
	Modules              []moduleLine
	NoModulesText        string // why no module is checked, or ""
	ExcessModules        []string
	ExcessModulesChecked bool // a check has looked for unneeded modules that the user can access
	DirectoryFacts       []fact
	StandbyFacts         []fact // set only for a standby account
}

type checklistItem struct {
	Label  string
	Result string
	Tone   tone
}

type moduleLine struct {
	ModuleCode, Title string
	Result            string
	Tone              tone
	HTTPStatus        int
	Probe             string
}

func accountOf(r statusWithMount, s statusDetails, now time.Time) accountCard {
	a := accountCard{
		diagnosis:      diagnosisOf(r.Message, r.RepairCommand, r.Warnings).withUnlockWait(r, now),
		Badge:          badgeOf(r),
		Username:       r.Username,
		Host:           oracle.Host(r.ServerURL),
		Verdict:        verdictText(r),
		Reason:         string(r.Reason),
		Confidence:     confidenceText(r.Confidence),
		BadgeSince:     momentOf(badgeSince(r), now),
		Checklist:      s.checklistItems(r),
		DirectoryFacts: s.userLookupFacts(now),
	}
	switch {
	case r.Watched():
		a.NoModulesText = "No module is checked, because the engine never logs in as a watched user."
		a.Checklist = nil // its items need a login
	case slices.Contains(r.SelectedModules, oracle.NoModules):
		a.NoModulesText = "No module is selected (modules=none), so the engine checks only the login."
	default:
		a.Modules = moduleLines(r)
	}

	if directoryViewOutdated(r, s) {
		markProblemsAsPast(a.DirectoryFacts)
	}
	if s.ExcessModules != nil {
		a.ExcessModules = *s.ExcessModules
		a.ExcessModulesChecked = true
	}

	return a
}

// markProblemsAsPast removes the highlight from each problem that the directory reported about the user, such as a lock, and adds a note
// that a login has worked since.
func markProblemsAsPast(facts []fact) {
	for i := range facts {
		if facts[i].Tone == toneCritical {
			facts[i].Tone = toneQuiet
			facts[i].Note = "A login has worked since."
		}
	}
}

// checklistItems returns the account's setup checklist in a fixed order, followed by any items added by a newer engine. While the login
// does not work, a passed item that needs a working login is shown as "passed earlier". So is every passed item while the
// mount cannot be read.
func (s statusDetails) checklistItems(r statusWithMount) []checklistItem {
	words := map[string]string{
		"account_active":     "The account is usable",
		"role_assigned":      "A role is assigned",
		"rest_privilege":     "The user can use the REST API",
		"api_tested":         "A REST call succeeds",
		"modules_accessible": "Every selected module is available",
		"base_url_confirmed": "The server address is correct",
	}

	order := []string{"account_active", "role_assigned", "rest_privilege", "api_tested", "modules_accessible", "base_url_confirmed"}
	for _, name := range slices.Sorted(maps.Keys(s.Checklist)) {
		if _, known := words[name]; !known {
			order = append(order, name)
			words[name] = humanize(name)
		}
	}

	var items []checklistItem
	for _, name := range order {
		result, found := s.Checklist[name]
		if !found {
			continue
		}

		item := checklistItem{Label: words[name], Result: result, Tone: toneUnknown}
		needsLogin := name == "rest_privilege" || name == "api_tested" || name == "modules_accessible"
		switch {
		case result == "pass" && (!r.mount.Up || needsLogin && !r.State.LoginWorks()):
			item.Result = "passed earlier"
			item.Tone = toneQuiet
		case result == "pass":
			item.Tone = toneOK
		case result == "fail":
			item.Tone = toneCritical
		}

		items = append(items, item)
	}

	return items
}

// moduleLines returns the selected modules, followed by any other modules that have a result.
func moduleLines(r statusWithMount) []moduleLine {
	codes := slices.Clone(r.SelectedModules)
	for _, code := range slices.Sorted(maps.Keys(r.Modules)) {
		if !slices.Contains(codes, code) {
			codes = append(codes, code)
		}
	}

	var lines []moduleLine
	for _, code := range codes {
		l := moduleLine{ModuleCode: code, Title: oracle.Module(code).Title(), Result: "not known", Tone: toneUnknown}
		if m, probed := r.Modules[code]; probed {
			l.Result = moduleResultText(m.Result)
			l.HTTPStatus = m.HTTPStatus
			l.Probe = m.ProbedResource
			switch {
			case !m.Accessible():
				l.Tone = toneWarning
			case r.State.LoginWorks() && r.mount.Up:
				l.Tone = toneOK
			default:
				l.Result = "was available when the login last worked"
				l.HTTPStatus = 0
				l.Tone = toneQuiet
			}
		}

		lines = append(lines, l)
	}

	return lines
}

func moduleResultText(result string) string {
	switch result {
	case "accessible":
		return "available"
	case "empty":
		return "available, but without data"
	case "forbidden":
		return "forbidden: a privilege is missing"
	case "not_found":
		return "not available on this pod"
	case "error":
		return "could not be checked"
	}

	return strings.ReplaceAll(result, "_", " ")
}
