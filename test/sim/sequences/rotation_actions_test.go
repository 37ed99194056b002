//go:build sim

package sequences_test

import (
	"maps"

	"pgregory.net/rapid"
)

// rotationActions returns the additional actions for integrations whose password the engine can set.
func (w *world) rotationActions() map[string]func(*rapid.T) {
	all := map[string]func(*rapid.T){
		"rotates in trouble 1": w.rotateWithFaults, "rotates in trouble 2": w.rotateWithFaults, "rotates in trouble 3": w.rotateWithFaults,
		"rotates in trouble 4": w.rotateWithFaults, "rotates in trouble 5": w.rotateWithFaults, "rotates in trouble 6": w.rotateWithFaults,
		"set requests fail": w.injectChangeFault, "late requests arrive 1": w.delayedChangesArrive,
		"late requests arrive 2": w.delayedChangesArrive, "late requests arrive 3": w.delayedChangesArrive,
		"a process is stopped": w.armSuspension, "the stopped process goes on": w.resumeSuspended,
		"rights 1": w.changeRights, "rights 2": w.changeRights, "permission": w.changeAllowedUsers, "pause": w.togglePause, "calm 2": w.endOutages,
		"time passes 4": w.timePasses, "time passes 5": w.timePasses, "a moment passes 2": w.momentPasses, "a moment passes 3": w.momentPasses,
	}

	if w.people {
		maps.Copy(all, map[string]func(*rapid.T){
			"rotate 1": w.rotate, "rotate 2": w.rotate, "state 1": w.reconcile, "state 2": w.reconcile, "state 3": w.reconcile,
			"release one": w.releaseAccount, "directory's own password 1": w.rotateDirectory, "directory's own password 2": w.rotateDirectory,
			"write the directory": w.writeDirectory,
		})
	}
	return all
}
