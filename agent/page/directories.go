package page

import (
	"cmp"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// directoriesOf returns the directories of all mounts, the worst first, and the number that have a problem.
func directoriesOf(mounts []mountLine, now time.Time) (lines []directoryLine, inTrouble int) {
	for _, m := range mounts {
		for _, d := range m.mount.Directories {
			severity := estate.NormalizeSeverity(d.Severity)
			view := directoryLine{
				Badge: badge{
					Tone:             toneOf("", severity),
					Label:            directoryStateLabel(d.DisplayState()),
					ScreenReaderText: string(severity),
				}.lastKnown(&m.mount),
				Name:          d.Name,
				Mount:         m.Path,
				Type:          directoryTypeText(d.Type),
				Host:          oracle.Host(d.URL),
				diagnosis:     diagnosisOf(d.Message, d.RepairCommand, d.Warnings),
				LastSuccess:   momentOf(d.LastSuccess, now),
				HeldSince:     momentOf(d.HeldSince, now),
				StaleDataText: m.StaleDataText,
				HasProblem:    estate.NeedsAttention(severity),
			}
			if d.Reason != account.DirectoryReasonRotationFailed { // after a failed rotation, the message already includes the error
				_, failure := estate.ParseRotationError(d.RotationError)
				view.RotationError = cmp.Or(failure, d.RotationError)
			}
			if d.RotationPhase != "" && d.RotationPhase != account.PhaseIdle {
				view.RotationPhaseText = phaseText(d.RotationPhase)
			}
			if view.HasProblem {
				inTrouble++
			}

			lines = append(lines, view)
		}
	}

	slices.SortStableFunc(lines, func(a, z directoryLine) int { return toneRank(a.Badge.Tone) - toneRank(z.Badge.Tone) })
	return lines, inTrouble
}

type directoryLine struct {
	diagnosis
	Badge                            badge
	Name, Mount, Type, Host          string
	RotationPhaseText, RotationError string // both empty unless a rotation is in progress or has failed
	LastSuccess, HeldSince           moment
	StaleDataText                    string
	HasProblem                       bool
}
