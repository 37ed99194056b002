package estate

import (
	"encoding/json"
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// ReportPage is one page of a response from a mount's report path. It holds either the full state or only changes.
type ReportPage struct {
	Generated                time.Time                  `json:"generated_time"`
	Revision                 string                     `json:"revision"` // identifies this state; pass the first page's as "since" to get later changes
	Full                     bool                       `json:"full"`     // the full state, not a list of changes, even if only those were requested
	Counts                   map[account.State]int      `json:"counts"`
	IntegrationCountByAccess map[account.AccessKind]int `json:"access"`
	PasswordLoginDeadline    *time.Time                 `json:"password_end_time"` // nil if none is set
	Deleted                  []string                   `json:"deleted"`
	Sweep                    Sweep                      `json:"sweep"`
	EngineVersion            string                     `json:"version"`
	APILevel                 int                        `json:"api_level"`

	Statuses    []Status    `json:"-"` // ordered by name
	Directories []Directory `json:"-"`
	Signers     []Signer    `json:"-"`
	More        bool        `json:"-"` // the page is full, so another page may follow
	Namespace   string      `json:"-"` // the Vault namespace in which the report was read, or ""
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
		ReportPage
		IntegrationRows []json.RawMessage `json:"integrations"`
		DirectoryRows   []json.RawMessage `json:"directories"`
		SignerRows      []json.RawMessage `json:"signers"`
	}
	if err := json.Unmarshal(data, &raw); err != nil {
		return ReportPage{}, fmt.Errorf("read the report of %s: %w", mount, err)
	}
	if raw.Revision == "" {
		return ReportPage{}, fmt.Errorf("read the report of %s: it has no revision, so another plugin may be mounted there "+
			"(vault secrets list shows it)", mount)
	}

	page := raw.ReportPage
	for _, row := range raw.IntegrationRows {
		status, err := ParseStatus(mount, "", row)
		if err != nil {
			return ReportPage{}, err
		}
		if status.Name == "" {
			return ReportPage{}, fmt.Errorf("read the report of %s: an integration in it has no name", mount)
		}
		page.Statuses = append(page.Statuses, status)
	}

	for _, row := range raw.DirectoryRows {
		directory := Directory{Mount: mount, Raw: row}
		if err := json.Unmarshal(row, &directory); err != nil {
			return ReportPage{}, fmt.Errorf("read the report of %s: a directory: %w", mount, err)
		}
		page.Directories = append(page.Directories, directory)
	}

	for _, row := range raw.SignerRows {
		signer := Signer{Mount: mount, Raw: row}
		if err := json.Unmarshal(row, &signer); err != nil {
			return ReportPage{}, fmt.Errorf("read the report of %s: a signer: %w", mount, err)
		}
		page.Signers = append(page.Signers, signer)
	}
	return page, nil
}
