package output

import (
	"encoding/json"
	"fmt"
	"io"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// These names identify the JSON formats. A format may gain fields, but its existing fields never change.
const (
	StatusSchema  = "oracle-financials.status/v1"
	SweepSchema   = "oracle-financials.sweep/v1"
	HistorySchema = "oracle-financials.history/v1"
)

type statusDocument struct {
	Schema          string                           `json:"schema"`
	Generated       string                           `json:"generated_time"`
	Integrations    []map[string]json.RawMessage     `json:"integrations"`
	Faults          []FailedRequest                  `json:"faults,omitempty"`
	SharedProblems  []sharedProblemDocument          `json:"shared_problems,omitempty"`  // problems of two or more integrations
	ServiceProblems []estate.SignerOrDirectoryStatus `json:"service_problems,omitempty"` // directories and signers in trouble
}

type sharedProblemDocument struct {
	Mount    string           `json:"mount"`
	Pod      string           `json:"pod"`
	State    account.State    `json:"state"`
	Severity account.Severity `json:"severity"`
	Reason   account.Reason   `json:"reason"`
	Names    []string         `json:"names"`
}

func (v StatusView) writeJSON(w io.Writer) error {
	integrations, err := integrationDocuments(v.Statuses)
	if err != nil {
		return err
	}

	document := statusDocument{
		Schema:          StatusSchema,
		Generated:       clock.Stamp(v.Now),
		Integrations:    integrations,
		Faults:          v.Faults,
		ServiceProblems: v.TroubledServices,
	}

	// Only problems that several integrations share are listed apart.
	for _, p := range estate.GroupProblems(v.Statuses) {
		if len(p) == 1 {
			continue
		}

		problem := sharedProblemDocument{
			Mount:    p[0].Mount,
			Pod:      p[0].Pod(),
			State:    p[0].State,
			Severity: p[0].Severity,
			Reason:   p[0].Reason,
		}

		for _, s := range p {
			problem.Names = append(problem.Names, s.Name)
		}
		document.SharedProblems = append(document.SharedProblems, problem)
	}

	return writeJSON(w, document)
}

// integrationDocuments returns for each status the fields of the engine's raw JSON, plus mount and name.
func integrationDocuments(statuses []estate.Status) ([]map[string]json.RawMessage, error) {
	documents := []map[string]json.RawMessage{}
	for _, s := range statuses {
		fields := map[string]json.RawMessage{}
		if err := json.Unmarshal(s.Raw, &fields); err != nil {
			return nil, fmt.Errorf("write the status of %s/%s: %w", s.Mount, s.Name, err)
		}

		fields["mount"], _ = json.Marshal(s.Mount) // a string can always be encoded
		fields["name"], _ = json.Marshal(s.Name)
		documents = append(documents, fields)
	}
	return documents, nil
}

func writeJSON(w io.Writer, document any) error {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	return encoder.Encode(document)
}
