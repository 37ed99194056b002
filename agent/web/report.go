package web

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// Schema is the version of /api/v1/report. Within one version, fields may be added but not removed.
const Schema = "oracle-financials.report/v1"

// reportHead has the first fields of /api/v1/report. The fields integrations and notifications follow them.
type reportHead struct {
	Schema    string            `json:"schema"`
	Generated time.Time         `json:"generated_time"`
	Mounts    []jsonReportMount `json:"mounts"`
}

// jsonReportMount is one mount in the report. Unknown values are omitted.
type jsonReportMount struct {
	Mount           string                `json:"mount"`
	Up              bool                  `json:"up"`
	Fault           string                `json:"fault,omitempty"`
	SweepStartFault string                `json:"sweep_fault,omitempty"`
	ReportRevision  string                `json:"revision,omitempty"`
	Version         string                `json:"version,omitempty"`
	Generated       *time.Time            `json:"generated_time,omitempty"` // time of the last report, by the engine's clock
	Sweep           *estate.Sweep         `json:"sweep,omitempty"`
	Counts          map[account.State]int `json:"counts,omitempty"`
	Directories     []row                 `json:"directories"`

	Signers               []row                      `json:"signers"`
	Access                map[account.AccessKind]int `json:"access,omitempty"` // number of integrations that use a password, a token or both
	PasswordLoginDeadline *time.Time                 `json:"password_end_time,omitempty"`
}

// row holds the JSON fields of one integration, directory or signer from the engine's report, plus "mount" and "name".
type row map[string]json.RawMessage

// serveReport sends the JSON report. Each entry has the fields from the engine and those that the agent derives. Each integration is sent as
// soon as it is encoded, so that a request needs little memory however many integrations there are.
func serveReport(w http.ResponseWriter, snapshot estate.Snapshot, log hclog.Logger) {
	before, after, err := encodeReportEnvelope(snapshot)
	if err != nil {
		log.Error("failed to serve the status report", "error", err)
		http.Error(w, "The report cannot be shown: see the agent's log.", http.StatusInternalServerError)
		return
	}

	w.Header().Set("Content-Type", "application/json")
	_, _ = io.WriteString(w, before) // a write fails only if the client has disconnected

	separator := ""
	for _, mount := range snapshot.Mounts {
		for i := range mount.Statuses {
			text, err := encodeStatus(mount.Path, &mount.Statuses[i], snapshot.Taken)
			if err != nil {
				log.Error("failed to serve the status report", "error", err)
				panic(http.ErrAbortHandler) // the status 200 may have been sent, so only a broken connection can show the failure
			}
			if _, err := fmt.Fprintf(w, "%s%s", separator, text); err != nil {
				return
			}
			separator = ","
		}
	}

	_, _ = io.WriteString(w, after)
}

// encodeReportEnvelope returns the report's JSON before the first integration and after the last.
func encodeReportEnvelope(snapshot estate.Snapshot) (before, after string, err error) {
	head := reportHead{Schema: Schema, Generated: snapshot.Taken.UTC().Truncate(time.Second), Mounts: []jsonReportMount{}}
	for _, mount := range snapshot.Mounts {
		reported, err := newJSONReportMount(mount)
		if err != nil {
			return "", "", err
		}
		head.Mounts = append(head.Mounts, reported)
	}

	object, err := json.Marshal(head)
	if err != nil {
		return "", "", err
	}
	notifications, err := json.Marshal(reportedNotifications(snapshot.Notifications))
	if err != nil {
		return "", "", err
	}

	return strings.TrimSuffix(string(object), "}") + `,"integrations":[`, `],"notifications":` + string(notifications) + "}", nil
}

// newJSONReportMount returns a mount with its directories and signers.
func newJSONReportMount(mount estate.Mount) (jsonReportMount, error) {
	m := jsonReportMount{
		Mount:                 mount.Path,
		Up:                    mount.Up,
		Fault:                 mount.ReadFault,
		SweepStartFault:       mount.SweepStartFault,
		Directories:           []row{},
		Signers:               []row{},
		ReportRevision:        mount.Revision,
		Version:               mount.Version,
		Counts:                mount.Counts,
		Access:                mount.IntegrationCountByAccess,
		PasswordLoginDeadline: mount.PasswordLoginDeadline,
	}
	if mount.Revision != "" { // the mount has been read
		m.Generated = &mount.ReportGeneratedAt
		m.Sweep = &mount.Sweep
	}

	for _, directory := range mount.Directories {
		fields, err := newRow(mount.Path, directory.Name, directory.Raw)
		if err != nil {
			return jsonReportMount{}, err
		}
		m.Directories = append(m.Directories, fields)
	}

	for _, signer := range mount.Signers {
		fields, err := newRow(mount.Path, signer.Name, signer.Raw)
		if err != nil {
			return jsonReportMount{}, err
		}
		m.Signers = append(m.Signers, fields)
	}
	return m, nil
}

// encodeStatus returns the JSON of an integration. It recomputes the fields that depend on the time, because the engine resends only
// statuses that changed.
func encodeStatus(mount string, status *estate.Status, now time.Time) ([]byte, error) {
	fields, err := newRow(mount, status.Name, status.Raw)
	if err != nil {
		return nil, err
	}

	if status.Expiry != nil {
		fields["days_until_expiry"] = json.RawMessage(strconv.Itoa(account.DaysUntil(*status.Expiry, now)))
	}
	if status.Held {
		fields["held"] = json.RawMessage(strconv.FormatBool(status.HeldAt(now)))
	}
	return json.Marshal(fields)
}

// reportedNotifications returns a copy of n whose list is never nil, and whose times have the form of the report's other times.
func reportedNotifications(n *estate.NotifierStatus) estate.NotifierStatus {
	var reported estate.NotifierStatus
	if n != nil {
		reported = *n
	}

	// Copy the receivers into a non-nil slice, so that JSON shows an empty list as [], not null.
	reported.Receivers = append([]estate.Receiver{}, reported.Receivers...)
	for i, receiver := range reported.Receivers {
		reported.Receivers[i].FailingSince = receiver.FailingSince.UTC().Truncate(time.Second)
	}
	return reported
}

// newRow builds a row from the engine's raw JSON. This preserves fields that a newer engine sends and this agent does not know.
func newRow(mount, name string, fields json.RawMessage) (row, error) {
	r := row{}
	if err := json.Unmarshal(fields, &r); err != nil {
		return nil, fmt.Errorf("show what the engine said of %s/%s: %w", mount, name, err)
	}

	r["mount"], _ = json.Marshal(mount) // a string can always be encoded
	r["name"], _ = json.Marshal(name)
	return r, nil
}
