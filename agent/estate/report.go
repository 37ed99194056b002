package estate

import (
	"encoding/json"
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// ReportPage is one page of a response from a mount's report path. It holds either the full state or only changes.
type ReportPage struct {
	Generated                time.Time
	Revision                 string // identifies this state; pass the first page's Revision as "since" to get later changes
	Full                     bool   // the report is the full state, not a list of changes; can be true even if only changes were requested
	Counts                   map[account.State]int
	Statuses                 []Status // ordered by name
	More                     bool     // the page is full, so another page may follow
	Directories              []Directory
	Signers                  []Signer
	IntegrationCountByAccess map[account.AccessKind]int // integrations per kind of access
	PasswordLoginDeadline    *time.Time                 // the deadline for password logins, or nil if none is set
	Deleted                  []string
	Sweep                    Sweep
	EngineVersion            string // the engine's version
	APILevel                 int
	Namespace                string // the Vault namespace in which the report was read, or ""
}

// Sweep is the state of the engine's scheduler.
type Sweep struct {
	Started    *time.Time `json:"last_started_time,omitempty"`
	Finished   *time.Time `json:"last_finished_time,omitempty"`
	LagSeconds int        `json:"lag_seconds"` // how long the oldest overdue task has waited, in seconds
	DueCount   int        `json:"due"`
}

// ParseReportPage parses the data of a response from a mount's report path.
func ParseReportPage(mount string, data []byte) (ReportPage, error) {
	// Integrations, directories and signers are parsed one by one, because each keeps its original JSON in its field Raw.
	var raw struct {
		Generated    time.Time                  `json:"generated_time"`
		Revision     string                     `json:"revision"`
		Full         bool                       `json:"full"`
		Counts       map[account.State]int      `json:"counts"`
		Integrations []json.RawMessage          `json:"integrations"`
		Directories  []json.RawMessage          `json:"directories"`
		Signers      []json.RawMessage          `json:"signers"`
		Access       map[account.AccessKind]int `json:"access"`
		PasswordEnd  *time.Time                 `json:"password_end_time"`
		Deleted      []string                   `json:"deleted"`
		Sweep        Sweep                      `json:"sweep"`
		Version      string                     `json:"version"`
		APILevel     int                        `json:"api_level"`
	}
	if err := json.Unmarshal(data, &raw); err != nil {
		return ReportPage{}, fmt.Errorf("read the report of %s: %w", mount, err)
	}
	if raw.Revision == "" {
		return ReportPage{}, fmt.Errorf("read the report of %s: it has no revision, so another plugin may be mounted there "+
			"(vault secrets list shows it)", mount)
	}

	statuses, err := readStatuses(mount, raw.Integrations)
	if err != nil {
		return ReportPage{}, err
	}
	directories, err := readDirectories(mount, raw.Directories)
	if err != nil {
		return ReportPage{}, err
	}
	signers, err := readSigners(mount, raw.Signers)
	if err != nil {
		return ReportPage{}, err
	}

	return ReportPage{
		Generated:                raw.Generated,
		Revision:                 raw.Revision,
		Full:                     raw.Full,
		Counts:                   raw.Counts,
		Statuses:                 statuses,
		Directories:              directories,
		Signers:                  signers,
		IntegrationCountByAccess: raw.Access,
		PasswordLoginDeadline:    raw.PasswordEnd,
		Deleted:                  raw.Deleted,
		Sweep:                    raw.Sweep,
		EngineVersion:            raw.Version,
		APILevel:                 raw.APILevel,
	}, nil
}

func readStatuses(mount string, rows []json.RawMessage) ([]Status, error) {
	var statuses []Status
	for _, row := range rows {
		status, err := ParseStatus(mount, "", row)
		if err != nil {
			return nil, err
		}
		if status.Name == "" {
			return nil, fmt.Errorf("read the report of %s: an integration in it has no name", mount)
		}
		statuses = append(statuses, status)
	}
	return statuses, nil
}
