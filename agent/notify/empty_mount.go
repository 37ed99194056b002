package notify

import "vault-plugin-secrets-oracle-financials/account"

// emptiedMountIncidents returns an incident for each mount that has had integrations, and has none. A new mount is empty too, so only the
// sent log can tell the difference.
func (p *planner) emptiedMountIncidents() (incidents []Incident) {
	for _, mount := range sortedKeys(p.findings.EmptyMounts) {
		if p.sentLog.MountsEverPopulated[mount] {
			incidents = append(incidents, Incident{
				Key:      keyOf("empty", mount),
				State:    StateMountEmpty,
				Severity: account.SeverityCritical,
				Mount:    mount,
				Title:    p.findings.mountTitle(mount, "all integrations are gone"),
				Text: "Applications get no credentials, because all integrations of the mount are gone. Disabling a mount deletes all its data, which " +
					"you can restore from a snapshot of Vault. If you meant to empty the mount, remove it from the agent's mounts.",
			})
		}
	}

	return incidents
}

// mountsEverPopulated returns the next value of SentLog.MountsEverPopulated, which forgets the mounts that are no longer configured.
func (p *planner) mountsEverPopulated() (populated map[string]bool) {
	for mount := range p.findings.ConfiguredMounts {
		hasIntegrations := !p.findings.NeverReadMounts[mount] && !p.findings.EmptyMounts[mount]
		if !hasIntegrations && !p.sentLog.MountsEverPopulated[mount] {
			continue
		}
		if populated == nil {
			populated = map[string]bool{}
		}
		populated[mount] = true
	}

	return populated
}
