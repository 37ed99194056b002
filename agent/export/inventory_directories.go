package export

import (
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// The client secret of a directory is judged like that of an integration. Its row is named directories/NAME, which no integration can be.

func (u User) isDirectory() bool { return strings.HasPrefix(u.Name, directoryPath("")) }

// applyDirectoryEvent processes the event of a directory. It ignores a directory without a client secret.
func (c *complianceCalculator) applyDirectoryEvent(e Event) {
	name := directoryPath(e.EntryName)
	if e.Kind == account.AuditCreate {
		delete(c.latestTimelineByName, name)
	}

	// The events of earlier releases have no facts, so there only the changed fields show the directory's type.
	hasSecret := e.Before != nil || e.changes("client_secret") || c.latestTimelineByName[name] != nil
	if !hasSecret {
		return
	}

	if e.changes("client_secret") {
		e.Fields = append([]string{"password"}, e.Fields...) // as in the event of an integration's secret
	}
	c.addTo(c.ensureTimeline(name), e)
}

// addDirectory evaluates compliance from a directory's last event until now, and copies its present facts into its row.
func (c *complianceCalculator) addDirectory(d estate.Directory, now time.Time) {
	if d.ClientID == "" {
		return
	}

	t := c.ensureTimeline(directoryPath(d.Name))
	t.username = d.ClientID
	t.serverURL = d.URL
	t.existsAtExport = true
	t.deleted = time.Time{}
	if len(d.Users) == 0 { // the directory was deleted while the engine wrote its report
		c.applyFactsAndJudge(t, nil, "", now)
		return
	}
	c.applyFactsAndJudge(t, &account.PasswordAuditFacts{Policy: d.PolicyName(), Users: d.Users}, "", now)

	row := t.activeUserRows[0]
	row.State = account.State(d.State)
	row.Directory = d.Name
	row.ClientID = d.ClientID
	row.setClientSecret(d.Users[0])
}
