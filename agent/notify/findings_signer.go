package notify

import (
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// addSigners adds an incident for each failing signer and returns the signers' names. Integrations that fail because of a signer do
// not get separate incidents.
func (f *Findings) addSigners(mount estate.Mount, failing failingByHost, now time.Time) (troubled map[string]bool) {
	troubled = map[string]bool{}
	if len(mount.Signers) == 0 {
		return troubled
	}

	integrations := mount.IntegrationCountBySigner()
	for _, signer := range mount.Signers {
		key := keyOf("signer", signer.Mount, signer.Name)
		standing := signer.DisplayState()
		f.StatesByKey[key] = string(standing)
		f.noteVerified(key, signer.StateSince, signer.LastSuccess)

		if !estate.NeedsAttention(signer.Severity) && !signer.CertificateUrgent(now) {
			continue
		}
		troubled[signer.Name] = true

		// An unreachable signer joins its host's outage, unless that message would omit an expiring certificate.
		incident := f.signerIncident(key, signer, integrations[signer.Name], now)
		if standing == account.SignerUnreachable && !signer.CertificateUrgent(now) {
			incident.SuspectedUnreachable = signer.BrieflyUnreachable(now)
			failing.add(incident)
		} else {
			f.Incidents = append(f.Incidents, incident)
		}
	}
	return troubled
}

// signerIncident returns the incident of a signer in trouble, which the given number of integrations use.
func (f *Findings) signerIncident(key string, signer estate.Signer, integrations int, now time.Time) Incident {
	name := "signers/" + signer.Name
	standing := signer.DisplayState()
	if signer.BrieflyUnreachable(now) && signer.CertificateUrgent(now) { // a brief failure does not replace the certificate's alert
		standing = estate.SignerCertificateExpiring
	}

	incident := Incident{
		Key:           key,
		State:         string(standing),
		Severity:      signer.Severity,
		Title:         f.entryTitle(signer.Mount, name, signer.URL, withSpaces(string(standing))),
		Text:          signer.Message + fmt.Sprintf(" Integrations that use this signer: %d.", integrations),
		RepairCommand: signer.RepairCommand,
		Mount:         signer.Mount,
		Name:          name,
		ServerURL:     signer.URL,
		Since:         signer.DisplayStateSince(),
	}

	// The last days before a certificate expires are critical, as for a password. If the signer shows another state, the text adds the date
	// of the expiry.
	if signer.CertificateUrgent(now) {
		incident.Severity = account.SeverityCritical
		if standing != estate.SignerCertificateExpiring {
			incident.Reason = string(account.ReasonCertificateExpiring)
		}
		if signer.DisplayState() != estate.SignerCertificateExpiring {
			incident.Text += " The signer's certificate expires on " + clock.Stamp(*signer.CertificateExpiry()) + "."
		}
	}
	return incident
}
