package backend

import (
	"context"
	"fmt"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// A rotationManagerSyncResult says how a call to Vault's rotation manager ended.
type rotationManagerSyncResult string

const (
	managerOK rotationManagerSyncResult = "done"
	// managerAbsent means that Vault has no manager that is compatible with this SDK.
	managerAbsent rotationManagerSyncResult = "absent"
	// managerUnanswered means that no answer came within managerTimeout. The call may still have taken effect.
	managerUnanswered rotationManagerSyncResult = "silent"
	// managerFailed stands for any other error.
	managerFailed rotationManagerSyncResult = "refused"
)

// communityEditionErrorText is part of the error with which Vault's community edition answers calls to the rotation manager (vault/sdk
// helper/automatedrotationutil, ErrRotationManagerUnsupported).
const communityEditionErrorText = "not supported in Vault community edition"

// classifyManagerError classifies an error from Vault's rotation manager. Only the gRPC code and the text of the error reach a plugin. A Vault
// with an SDK older than 0.24 returns Unimplemented. The community edition returns the generic code Internal, so its text is matched.
func classifyManagerError(err error) rotationManagerSyncResult {
	switch code := status.Code(err); {
	case err == nil:
		return managerOK
	case code == codes.Unimplemented, strings.Contains(err.Error(), communityEditionErrorText):
		return managerAbsent
	case code == codes.DeadlineExceeded, strings.Contains(err.Error(), context.DeadlineExceeded.Error()):
		return managerUnanswered
	}
	return managerFailed
}

// warning returns the warning for the operator who wrote or deleted the policy, or "" if none is needed.
func (r rotationManagerSyncResult) warning(registers bool, err error) string {
	const ownSchedule = "the engine's own schedule rotates the passwords anyway"
	const harmless = "its calls rotate only passwords that are due, so they do no harm"
	switch {
	case r == managerOK:
		return ""
	case r == managerAbsent && registers:
		return "Vault's rotation manager accepts no jobs from this plugin, so the schedule is not registered there: " +
			ownSchedule + ", so you need not do anything"
	case r == managerAbsent:
		return "" // without a rotation manager, there is no job to deregister
	case r == managerUnanswered && registers:
		return fmt.Sprintf("Vault's rotation manager did not respond within %d seconds, so the schedule may not be registered there: %s; "+
			"to try again, write the schedule again", seconds(managerTimeout), ownSchedule)
	case r == managerUnanswered:
		return fmt.Sprintf("Vault's rotation manager did not respond within %d seconds, so it may still have a job for this policy: %s",
			seconds(managerTimeout), harmless)
	case registers:
		return fmt.Sprintf("Vault's rotation manager refused the schedule (%s): %s; to try again, write the schedule again",
			status.Convert(err).Message(), ownSchedule)
	}

	return fmt.Sprintf("Vault's rotation manager did not delete its job for this policy (%s): %s", status.Convert(err).Message(), harmless)
}
