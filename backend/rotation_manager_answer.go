package backend

import (
	"context"
	"fmt"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// communityEditionErrorText is part of the error with which Vault's community edition answers calls to the rotation manager (vault/sdk
// helper/automatedrotationutil, ErrRotationManagerUnsupported).
const communityEditionErrorText = "not supported in Vault community edition"

// managerWarning returns the warning for the operator who wrote or deleted a policy, given the error of a call to Vault's rotation
// manager. It returns "" if none is needed.
func managerWarning(registers bool, err error) string {
	if err == nil {
		return ""
	}

	// Only the gRPC code and the text of the error reach a plugin. A Vault with an SDK older than 0.24 returns Unimplemented. The community
	// edition returns the generic code Internal, so its text is matched. A call without an answer may still have taken effect.
	code := status.Code(err)
	absent := code == codes.Unimplemented || strings.Contains(err.Error(), communityEditionErrorText)
	unanswered := code == codes.DeadlineExceeded || strings.Contains(err.Error(), context.DeadlineExceeded.Error())

	const ownSchedule = "The engine's own schedule rotates the passwords anyway"
	const harmless = "That job rotates only passwords that are due, so it does no harm"
	switch {
	case absent && registers:
		return "Vault's rotation manager accepts no jobs from this plugin, so the schedule is not registered there. " + ownSchedule + ", so you " +
			"need not do anything"
	case absent:
		return "" // without a rotation manager, there is no job to deregister
	case unanswered && registers:
		return fmt.Sprintf("Vault's rotation manager did not respond within %d seconds, so the schedule may not be registered there. %s. To try "+
			"again, write the schedule again", seconds(managerTimeout), ownSchedule)
	case unanswered:
		return fmt.Sprintf("Vault's rotation manager did not respond within %d seconds, so it may still have a job for this policy. %s",
			seconds(managerTimeout), harmless)
	case registers:
		return fmt.Sprintf("Vault's rotation manager refused the schedule (%s). %s. To try again, write the schedule again",
			status.Convert(err).Message(), ownSchedule)
	}

	return fmt.Sprintf("Vault's rotation manager did not delete its job for this policy (%s). %s", status.Convert(err).Message(), harmless)
}
