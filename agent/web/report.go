package web

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// Schema is the version of /api/v1/report. Within one version, fields may be added but not removed.
const Schema = "oracle-financials.report/v1"

// reportBody is the response of /api/v1/report.
type reportBody struct {
	Schema       string           `json:"schema"`
	Generated    time.Time        `json:"generated_time"`
	Mounts       []reportedMount  `json:"mounts"`
	Integrations []reportedStatus `json:"integrations"`

	Notifications estate.Notifications `json:"notifications"`
}

// reportedMount is one mount in the report. Unknown values are omitted.
type reportedMount struct {
	Mount       string                `json:"mount"`
	Up          bool                  `json:"up"`
	Fault       string                `json:"fault,omitempty"`
	SweepFault  string                `json:"sweep_fault,omitempty"`
	Revision    string                `json:"revision,omitempty"`
	Version     string                `json:"version,omitempty"`
	Generated   *time.Time            `json:"generated_time,omitempty"` // time of the last report, by the engine's clock
	Sweep       *estate.Sweep         `json:"sweep,omitempty"`
	Counts      map[account.State]int `json:"counts,omitempty"`
	Directories []row                 `json:"directories"`

	Signers     []row                  `json:"signers"`
	Access      map[account.Access]int `json:"access,omitempty"` // number of integrations that use a password, a token or both
	PasswordEnd *time.Time             `json:"password_end_time,omitempty"`
}

// row holds the JSON fields of one integration, directory or signer from the engine's report, plus "mount" and "name".
type row map[string]json.RawMessage

func report(w http.ResponseWriter, snapshot estate.Snapshot, log hclog.Logger) {
	text, err := encode(snapshot)
	if err != nil {
		log.Error("report cannot be shown", "error", err)
		http.Error(w, "The report cannot be shown: see the agent's log.", http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write(text) // fails only if the client has disconnected
}

// encode returns the JSON of the report, which has the engine's own fields of each entry and those that the agent derives.
func encode(snapshot estate.Snapshot) ([]byte, error) {
	body := reportBody{
		Schema:        Schema,
		Generated:     snapshot.Taken.UTC().Truncate(time.Second),
		Mounts:        []reportedMount{},
		Integrations:  []reportedStatus{},
		Notifications: reportedNotifications(snapshot.Notifications),
	}

	for _, mount := range snapshot.Mounts {
		reported, err := newReportedMount(mount, snapshot.Taken)
		if err != nil {
			return nil, err
		}
		body.Mounts = append(body.Mounts, reported)

		for i := range mount.Statuses {
			body.Integrations = append(body.Integrations, reportedStatus{mount: mount.Path, status: &mount.Statuses[i], now: snapshot.Taken})
		}
	}
	return json.Marshal(body)
}

// newReportedMount returns a mount with its directories and signers, to each of which it adds the severity.
func newReportedMount(mount estate.Mount, now time.Time) (reportedMount, error) {
	m := reportedMount{
		Mount:       mount.Path,
		Up:          mount.Up,
		Fault:       mount.Fault,
		SweepFault:  mount.SweepFault,
		Directories: []row{},
		Signers:     []row{},
		Revision:    mount.Revision,
		Version:     mount.Version,
		Counts:      mount.Counts,
		Access:      mount.Access,
		PasswordEnd: mount.PasswordEnd,
	}
	if mount.Revision != "" { // the mount has been read
		m.Generated = &mount.Generated
		m.Sweep = &mount.Sweep
	}

	for _, directory := range mount.Directories {
		fields, err := newRow(mount.Path, directory.Name, directory.Raw)
		if err != nil {
			return reportedMount{}, err
		}
		fields["severity"] = json.RawMessage(strconv.Quote(string(directory.Severity())))
		m.Directories = append(m.Directories, fields)
	}

	severities := mount.SignerSeverities(now)
	for _, signer := range mount.Signers {
		fields, err := newRow(mount.Path, signer.Name, signer.Raw)
		if err != nil {
			return reportedMount{}, err
		}
		fields["severity"] = json.RawMessage(strconv.Quote(string(severities[signer.Name])))
		m.Signers = append(m.Signers, fields)
	}
	return m, nil
}

// reportedStatus is one integration in the report. It builds its row only while it is encoded, because a row is several times as large
// as its JSON.
type reportedStatus struct {
	mount  string
	status *estate.Status
	now    time.Time
}

// MarshalJSON returns the fields of the status. It recomputes those that depend on the time, because the engine resends only statuses
// that changed.
func (r reportedStatus) MarshalJSON() ([]byte, error) {
	fields, err := newRow(r.mount, r.status.Name, r.status.Raw)
	if err != nil {
		return nil, err
	}

	if r.status.Expiry != nil {
		fields["days_until_expiry"] = json.RawMessage(strconv.Itoa(account.DaysUntil(*r.status.Expiry, r.now)))
	}
	if r.status.Held {
		fields["held"] = json.RawMessage(strconv.FormatBool(r.status.HeldAt(r.now)))
	}
	return json.Marshal(fields)
}

// reportedNotifications returns a copy of n whose list is never nil, and whose times have the form of the report's other times.
func reportedNotifications(n *estate.Notifications) estate.Notifications {
	var reported estate.Notifications
	if n != nil {
		reported = *n
	}

	// The copy is never nil, so that it is a list in JSON.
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

	for key, value := range map[string]string{"mount": mount, "name": name} {
		text, err := json.Marshal(value)
		if err != nil {
			return nil, fmt.Errorf("show the %s of %s/%s: %w", key, mount, name, err)
		}
		r[key] = text
	}
	return r, nil
}
