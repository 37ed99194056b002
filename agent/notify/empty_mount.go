package notify

import "vault-plugin-secrets-oracle-financials/account"

// emptiedMounts returns an incident for each mount that has had integrations, and has none. A new mount is empty too, so only the sent log
// can tell the difference.
func (p *planner) emptiedMounts() (incidents []Incident) {
	for _, mount := range sortedKeys(p.findings.Empty) {
		if p.sentLog.Filled[mount] {
			incidents = append(incidents, Incident{
				Key:      keyOf("empty", mount),
				State:    StateMountEmpty,
				Severity: account.SeverityCritical,
				Mount:    mount,
				Title:    mount + ": all integrations are gone",
				Text: "Applications get no credentials, because the mount had integrations, and has none any more. " +
					"Disabling a mount deletes all its data, which a snapshot of Vault can restore. " +
					"If you meant to empty it, remove it from the agent's mounts.",
			})
		}
	}

	return incidents
}

// filledMounts returns the next value of SentLog.Filled, which forgets the mounts that are no longer configured.
func (p *planner) filledMounts() (filled map[string]bool) {
	for mount := range p.findings.Mounts {
		hasIntegrations := !p.findings.Unread[mount] && !p.findings.Empty[mount]
		if !hasIntegrations && !p.sentLog.Filled[mount] {
			continue
		}
		if filled == nil {
			filled = map[string]bool{}
		}
		filled[mount] = true
	}

	return filled
}
