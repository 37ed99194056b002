package wording

import (
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// This file has the advice for a directory that works, but whose own password or client secret needs attention.

const notAffectedYetEffect = "Applications are not affected yet."

func rotateDirectoryAction(mount shell.Mount, name string) action {
	return unclassifiedAction(mount.Write("directories/" + name + "/rotate"))
}

// DirectoryExpiryAdvice returns the advice for the expiry of the password with which the named directory logs in. The agent uses it for
// reminders, before the status shows the expiry.
func DirectoryExpiryAdvice(mount shell.Mount, name string, expiry, now time.Time) Advice {
	return directoryExpiring(mount, name, expiry, now).withAdminRequiredNotice(mount).advice()
}

// directoryExpiring returns the diagnosis for a directory whose own password expires soon, or is past its date.
func directoryExpiring(mount shell.Mount, name string, expiry, now time.Time) diagnosis {
	verb := "expires"
	if !now.Before(expiry) {
		verb = "probably expired"
	}
	return because(fmt.Sprintf("The engine rotates passwords through the directory %s, whose own password %s on %s.", name, verb, clock.Stamp(expiry))).
		withEffect(notAffectedYetEffect).
		do("Run the command to rotate the directory's password, or give the directory a policy with a rotation schedule.", rotateDirectoryAction(mount, name))
}

// DirectoryRotationErrorText returns a clause that says why the last rotation of the directory's own password failed, and what to do about it.
func DirectoryRotationErrorText(d account.Directory) string {
	// The clauses are written for an integration, so build a stand-in with the directory's name and the detail of the failure.
	return RotationErrorText(account.Integration{
		Directory: d.Name,
		Rotation:  account.RotationStatus{Error: d.RotationError, Detail: d.RotationErrorDetail},
	})
}

// directoryRotationFailed returns the diagnosis for a directory whose old password still works after a failed rotation.
func directoryRotationFailed(d account.Directory, now time.Time) diagnosis {
	failed := because("The directory's own password was not rotated: "+DirectoryRotationErrorText(d)+".").
		withEffect(notAffectedYetEffect).
		do("When the cause is fixed, run the command to rotate the password.", rotateDirectoryAction(d.Mount, d.Name))
	if d.PasswordExpiry.InWarningPeriod(now) {
		return failed.note(directoryExpiring(d.Mount, d.Name, d.PasswordExpiry.Expiry, now).causes...)
	}
	return failed
}

// directoryExpiryUnknown returns the diagnosis for a directory whose own password was stored without its date.
func directoryExpiryUnknown(d account.Directory) diagnosis {
	return undated(d.UserOrClientID, d.PasswordExpiry.Expiry, directoryTarget(d)).
		withEffect("Applications are not affected, but rotations may stop.").
		warn(offerCommandText("To replace the password", rotateDirectoryAction(d.Mount, d.Name)), acceptUnknownExpiryNote(directoryTarget(d)))
}

// directorySecretOld returns the diagnosis for a directory whose client secret is near or past the policy's limit.
func directorySecretOld(d account.Directory) diagnosis {
	return because(secretDueText("the client secret of the directory "+d.Name, d.SecretExpiry)).
		withEffect("Applications are not affected.").
		do("Regenerate the secret in the identity domain. The old secret then stops working, so store the new secret at once with the command.",
			directoryTarget(d).storeSecretAction())
}
