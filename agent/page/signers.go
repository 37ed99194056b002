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
	Mark              mark
	Name, Mount, Host string
	LastSuccess, Ends moment // Ends is the certificate's expiry
	EndsTone          tone
	Users             int // the number of integrations that use the signer
	Stale             string
	Trouble, Disabled bool
}

// signersOf returns the signers of all mounts, the worst first, and the number that have a problem.
func signersOf(mounts []mountLine, now time.Time) (lines []signerLine, inTrouble int) {
	for _, m := range mounts {
		if len(m.mount.Signers) == 0 {
			continue
		}

		users := m.mount.IntegrationsBySigner()
		severities := m.mount.SignerSeverities(now)
		for _, s := range m.mount.Signers {
			standing := s.DisplayState(now)
			severity := severities[s.Name]
			view := signerLine{
				Mark:        mark{Tone: toneOf("", severity), Word: signerWord(standing), Says: string(severity)},
				Name:        s.Name,
				Mount:       m.Path,
				Host:        oracle.Host(s.URL),
				LastSuccess: momentOf(s.LastSuccess, now),
				Ends:        momentOf(s.CertificateEnds(), now),
				EndsTone:    toneQuiet,
				Users:       users[s.Name],
				Stale:       m.Stale,
				diagnosis:   diagnosisOf(s.Message, s.Action, s.Warnings),
				Trouble:     estate.NeedsAttention(severity),
				Disabled:    s.Disabled,
			}
			if standing == estate.SignerCertificateExpiring || standing == estate.SignerCertificateExpired {
				view.EndsTone = view.Mark.Tone
			}
			if view.Trouble {
				inTrouble++
			}

			lines = append(lines, view)
		}
	}

	slices.SortStableFunc(lines, func(a, z signerLine) int { return toneRank(a.Mark.Tone) - toneRank(z.Mark.Tone) })
	return lines, inTrouble
}

func signerWord(s account.SignerState) string {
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
