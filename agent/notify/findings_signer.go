package notify

import (
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// addSigners adds an incident for each failing signer and returns the signers' names. Integrations that fail because of a signer do
// not get separate incidents.
func (f *Findings) addSigners(mount estate.Mount, hosts map[string][]Incident, now time.Time) (troubled map[string]bool) {
	troubled = map[string]bool{}
	if len(mount.Signers) == 0 {
		return troubled
	}

	users := map[string]int{}
	for _, status := range mount.Statuses {
		if status.Token != nil {
			users[status.Token.Signer]++
		}
	}

	severities := mount.SignerSeverities(now)
	for _, signer := range mount.Signers {
		key := keyOf("signer", signer.Mount, signer.Name)
		name := "signers/" + signer.Name
		standing := signer.Standing(now)
		f.States[key] = string(standing)
		f.noteVerified(key, signer.StateSince, signer.LastSuccess)

		severity := severities[signer.Name]
		if !estate.Trouble(severity) && !signer.CertificateUrgent(now) {
			continue
		}

		troubled[signer.Name] = true
		incident := Incident{
			Key:      key,
			State:    string(standing),
			Severity: severity,
			Title:    titleOf(name, string(standing)),
			Text:     signer.Message + fmt.Sprintf(" Integrations that use it: %d.", users[signer.Name]),
			Action:   signer.Action,
			Mount:    signer.Mount,
			Name:     name,
			URL:      signer.URL,
			Since:    signer.Since(now),
		}

		if signer.CertificateUrgent(now) { // like the reminders of a password
			incident.Severity = account.SeverityCritical
			if standing != estate.SignerCertificateExpiring {
				incident.Reason = string(account.ReasonCertificateExpiring)
				incident.Text += " Its certificate expires on " + stamp(*signer.CertificateEnds()) + "."
			}
		}

		if standing == account.SignerUnreachable && incident.Reason == "" { // a host's message would omit the certificate
			host := hostOf(signer.URL)
			hosts[host] = append(hosts[host], incident)
			continue
		}
		f.Incidents = append(f.Incidents, incident)
	}

	return troubled
}
