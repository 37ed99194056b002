package page

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/oracle"
)

type signerLine struct {
	diagnosis
	Badge                          badge
	Name, Mount, Host              string
	LastSuccess, CertificateExpiry moment
	CertificateExpiryTone          tone
	IntegrationCount               int // the number of integrations that use the signer
	StaleDataText                  string
	HasProblem, Disabled           bool
}

// signersOf returns the signers of all mounts, the worst first, and the number that have a problem.
func signersOf(mounts []mountLine, now time.Time) (lines []signerLine, inTrouble int) {
	for _, m := range mounts {
		if len(m.mount.Signers) == 0 {
			continue
		}

		users := m.mount.IntegrationCountBySigner()
		for _, s := range m.mount.Signers {
			standing := s.DisplayState()
			severity := estate.NormalizeSeverity(s.Severity)
			mark := badge{Tone: toneOf("", severity), Label: signerStateLabel(standing), ScreenReaderText: string(severity)}
			view := signerLine{
				Badge:                 mark.lastKnown(&m.mount),
				Name:                  s.Name,
				Mount:                 m.Path,
				Host:                  oracle.Host(s.URL),
				LastSuccess:           momentOf(s.LastSuccess, now),
				CertificateExpiry:     momentOf(s.CertificateExpiry(), now),
				CertificateExpiryTone: toneQuiet,
				IntegrationCount:      users[s.Name],
				StaleDataText:         m.StaleDataText,
				diagnosis:             diagnosisOf(s.Message, s.RepairCommand, s.Warnings),
				HasProblem:            estate.NeedsAttention(severity),
				Disabled:              s.Disabled,
			}
			if standing == estate.SignerCertificateExpiring || standing == estate.SignerCertificateExpired {
				view.CertificateExpiryTone = view.Badge.Tone
			}
			if view.HasProblem {
				inTrouble++
			}

			lines = append(lines, view)
		}
	}

	slices.SortStableFunc(lines, func(a, z signerLine) int { return toneRank(a.Badge.Tone) - toneRank(z.Badge.Tone) })
	return lines, inTrouble
}

func signerStateLabel(s account.SignerState) string {
	switch s {
	case account.SignerOK:
		return "OK"
	case account.SignerUnproven:
		return "Not trusted yet"
	case estate.SignerDisabled:
		return disabledInVault
	case account.SignerRefused, account.SignerUnreachable:
	}
	return humanize(string(s))
}
