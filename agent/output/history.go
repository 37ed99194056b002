package output

import (
	"cmp"
	"fmt"
	"io"
	"strconv"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// History holds the events of one integration, the oldest first.
type History struct {
	Mount  string         `json:"mount"`
	Name   string         `json:"name"`
	Events []estate.Event `json:"events"`
}

type historyDocument struct {
	Schema string `json:"schema"`
	History
}

// Write writes the events as JSON, or else as a table.
func (h History) Write(w io.Writer, format Format, style Style) error {
	if format == JSON {
		return writeJSON(w, historyDocument{HistorySchema, h})
	}
	if len(h.Events) == 0 {
		_, err := fmt.Fprintf(w, "The engine has no events for %s.\n", PrintableLine(h.Name))
		return err
	}

	t := table{
		headings:         []string{"TIME (UTC)", "EVENT", "STATE", "REASON", "ACTOR", "VERSION", "USER", "ROLES"},
		optionalHeadings: []string{"VERSION", "USER", "ROLES"},
	}
	for _, e := range h.Events {
		t.rows = append(t.rows, eventRow(e))
	}
	return t.write(w, style)
}

// eventRow returns the row for an event, with the state after it.
func eventRow(e estate.Event) row {
	kind := string(e.Kind)
	if e.RotationResult != "" {
		kind += " (" + e.RotationResult + ")"
	}

	cells := []string{
		e.Time.UTC().Format(time.DateTime),
		kind,
		string(e.ToState),
		string(e.Reason),
		e.Actor,
		strconv.FormatInt(e.CredentialVersion, 10),
		e.Username,
		estate.RolesChange{Added: e.RolesAdded, Removed: e.RolesRemoved}.String(),
	}
	for i, cell := range cells {
		cells[i] = cmp.Or(PrintableLine(cell), unknownCell)
	}
	return row{cells: cells}
}
