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
			severity := d.Severity()
			message, action := d.Advice()
			view := directoryLine{
				Mark: mark{
					Tone: toneOf("", severity),
					Word: directoryWord(d.Standing()),
					Says: string(severity),
				},
				Name:        d.Name,
				Mount:       m.Path,
				Type:        directoryTypeWords(d.Type),
				Host:        oracle.Host(d.URL),
				diagnosis:   diagnosisOf(message, action, d.Warnings),
				LastSuccess: momentOf(d.LastSuccess, now),
				HeldSince:   momentOf(d.HeldSince, now),
				Stale:       m.Stale,
				Trouble:     estate.NeedsAttention(severity),
			}
			if d.Standing() != estate.DirectoryRotationFailed { // otherwise the message has the error
				_, failure := estate.ParseRotationError(d.RotationError)
				view.RotationError = cmp.Or(failure, d.RotationError)
			}
			if d.Phase != "" && d.Phase != account.PhaseIdle {
				view.Rotation = phaseWords(d.Phase)
			}
			if view.Trouble {
				inTrouble++
			}

			lines = append(lines, view)
		}
	}

	slices.SortStableFunc(lines, func(a, z directoryLine) int { return toneRank(a.Mark.Tone) - toneRank(z.Mark.Tone) })
	return lines, inTrouble
}

type directoryLine struct {
	diagnosis
	Mark                    mark
	Name, Mount, Type, Host string
	Rotation, RotationError string // both empty unless a rotation is in progress or has failed
	LastSuccess, HeldSince  moment
	Stale                   string
	Trouble                 bool
}
