package page

import (
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// The commands in this file change only the integration that they stand beside. The page builds none that writes a signer or a
// directory, because such a write affects the other integrations too.

// A migrationInstruction says what to do at a step of the move to tokens.
type migrationInstruction struct {
	diagnosis
	Guide docsSection
}

// A docsSection is a section of the manual, which has no URL of its own.
type docsSection struct{ Page, Section string }

func tokenGuide(section string) docsSection {
	return docsSection{"docs/move-off-passwords.md", section}
}

func instruct(message string, action command, g docsSection) migrationInstruction {
	return migrationInstruction{diagnosis{Message: message, Action: action}, g}
}

// instructionFor returns what to do at a step.
func instructionFor(r statusWithMount, step estate.MigrationStep, now time.Time) migrationInstruction {
	tokenRepairs := docsSection{"docs/runbook/tokens.md", "A user gets no working token"}
	applications := tokenGuide("5. Applications read token/")
	retirement := tokenGuide("6. Retire the password")

	switch step {
	case stepRepair:
		return repairInstruction(r)
	case estate.StepEnable:
		return instruct("The move to tokens can continue when the integration is enabled again.", command{},
			docsSection{"docs/runbook/logins.md", "The user is inactive, or the integration is disabled"})
	case estate.StepHolder:
		return instruct(estate.WatchedDeadlineAdvice+" "+estate.AfterWatchedMoveAdvice, command{},
			docsSection{"docs/watched-users.md", "The deadline for tokens"})
	case estate.StepSigner:
		return signerMigrationInstruction(r)
	case estate.StepToken, estate.StepVerify:
		return instruct(r.Token.Message, command{Line: r.Token.RepairCommand}, tokenRepairs)
	case estate.StepReaders:
		return instruct("The token works, but the password was read in the last 35 days. "+moveApplicationAdvice(r)+waitEndText(r, now),
			command{}, applications)
	case estate.StepMove:
		return instruct(tokensUnreadText(r)+moveApplicationAdvice(r), command{}, applications)
	case estate.StepWait:
		return instruct("Tokens have been read for less than 35 days. No read of the password is known, but a monthly job or an application "+
			"with its own copy may still need it."+waitEndText(r, now), command{}, retirement)
	case estate.StepRemove:
		return passwordRemovalInstruction(r)
	case estate.StepSecretWorks:
		return clientSecretInstruction(r, "The client secret works, and Vault stores no password. No read of the secret is known, so Vault "+
			"cannot tell whether an application uses it. A connector with its own copy never reads it.")
	case estate.StepDone:
		if r.HasClientSecret() {
			return clientSecretInstruction(r, "The client secret works, and Vault stores no password. A token or the secret was read.")
		}
		return noPasswordInstruction(r, now)
	}

	return instruct("The next step is not known while the mount or the integration cannot be read.", command{},
		docsSection{"docs/runbook/README.md", "Symptoms and alerts"})
}

// repairInstruction returns what must be repaired before the move to tokens can continue.
func repairInstruction(r statusWithMount) migrationInstruction {
	o := obstacleToStep(r, r.NextMigrationStep())
	if o == obstacleInvalidationFailed {
		return instruct(obstacleText(r, o)+" Fix the directory and repeat the invalidation. Or reset the password in Fusion, and name the user in "+
			"forget_former_users.", command{}, docsSection{"docs/runbook/repairs.md", "Invalidation"})
	}
	return instruct(obstacleText(r, o)+" The move to tokens can continue when that is repaired.", command{},
		docsSection{"docs/runbook/README.md", "Symptoms and alerts"})
}

// obstacleText returns the sentences that name an obstacle.
func obstacleText(r statusWithMount, o obstacle) string {
	switch o {
	case obstacleStandby:
		return "The standby account has a problem, and both users of a pair need a working token."
	case obstacleModule:
		return "The user may not read a selected module, so the engine's test of a token would fail."
	case obstacleFailedLogins:
		return "The engine tests no token, because one more failed login could lock the account."
	case obstacleNoResponse:
		return "The last check got no usable response from the pod, so the engine cannot test a token."
	case obstacleSigner:
		return "The signer for this user gets no tokens from its identity domain."
	case obstacleDirectoryExcludes:
		return "The integration's directory is missing or does not allow its user, so the engine refuses to change the integration."
	case obstacleInvalidationFailed:
		return "The password was removed from Vault, but its invalidation failed, so it may still work in Oracle. " + passwordRightText(r)
	case obstacleDirectoryFails:
		return "The directory cannot set a password until its problem is repaired."
	case obstacleDirectoryMayNotSet:
		return "The engine does not let the directory set this password, because the directory does not serve this user or pod, or " +
			"another entry has the same user."
	case obstacleDirectoryLacksRight:
		return "Oracle refused the last rotation. " + passwordRightText(r)
	case obstacleOtherUsers:
		return "The integration has a former user or a standby account whose password the engine may be unable to reset."
	case obstacleOwnProblem, noObstacle:
	}
	return "The integration has a problem."
}

// passwordRightText returns the sentence that names the right which the integration's directory needs for an invalidation.
func passwordRightText(r statusWithMount) string {
	directory, _ := r.mount.DirectoryOf(r.Status)
	return "To set passwords, the directory needs " + account.PasswordRight(oracle.DirectoryKind(directory.Type)) + "."
}

// moveApplicationAdvice says how an application changes to tokens. It has no command, because the engine would take the read by a person
// for that of an application, and then let the password be retired.
func moveApplicationAdvice(r statusWithMount) string {
	return "Give each application the Vault policy application-token.hcl for this integration, and let it read " +
		r.commandBuilder().Path("token/"+r.Name) + ". A proxy changes to tokens by itself."
}

// tokensUnreadText returns the sentence about a token that works, but that nobody reads.
func tokensUnreadText(r statusWithMount) string {
	if r.Access == account.AccessToken {
		return "The token works, and Vault stores no password. But no application has read a token yet, so one may still send its own copy " +
			"of a password. "
	}
	return "The token works, but no application has read one in the last 35 days, so it probably sends its own copy of the password. "
}

// waitEndText returns the sentences that say when the move to tokens will be proved, and what to do if that is after the deadline.
func waitEndText(r statusWithMount, now time.Time) string {
	end := r.Usage.ToAccount().MoveProvedAt(now)
	if end.IsZero() {
		end = now.Add(account.UsageWindow)
	}

	text := " If applications read only tokens from now on, the wait ends on " + end.UTC().Format(estate.DateLayout) + "."
	if deadline := r.mount.PasswordLoginDeadline; deadline != nil && deadline.Before(end) {
		text += " That is after the reported deadline of " + deadline.UTC().Format(estate.DateLayout) + ", so find every job that still " +
			"uses the password now, and move it. When none is left, the guide shows how to remove the password sooner."
	}
	return text
}

// signerMigrationInstruction returns the instruction for giving a signer to an integration that has none.
func signerMigrationInstruction(r statusWithMount) migrationInstruction {
	const needs = "It needs a signer, or a client secret if a connector cannot read Vault. "
	users := "its user"
	if r.Standby != nil {
		users = "both users of its pair"
	}

	signers := r.mount.EligibleSigners(r.Status)
	enabled := slices.DeleteFunc(slices.Clone(signers), func(s estate.Signer) bool { return s.Disabled })
	usable := slices.DeleteFunc(slices.Clone(enabled), r.mount.SignerFails)
	switch {
	case len(signers) == 0:
		return instruct(needs+"So far, no signer can get tokens for "+users+". An administrator can add it to the signer of its pod, "+
			"or create one if the pod has none.", command{}, tokenGuide("Add a user later"))
	case len(enabled) == 0:
		return instruct(needs+"Every signer that allows "+users+" is disabled. An administrator can enable one.", command{},
			docsSection{"docs/runbook/incidents.md", "Stop an integration or signer"})
	case len(usable) == 0:
		return instruct(needs+obstacleText(r, obstacleSigner), command{}, docsSection{"docs/runbook/tokens.md", "The identity domain refuses a signer"})
	}

	// Prefer a signer that the identity domain trusts already.
	signer := usable[max(0, slices.IndexFunc(usable, func(s estate.Signer) bool { return s.State == account.SignerOK }))]
	text := needs + "The signer " + signer.Name + " can get tokens for " + users
	if signer.State == account.SignerUnproven {
		return instruct(text+", but the identity domain does not trust it yet. Import its certificate:",
			command{Line: r.commandBuilder().Read("signers/" + signer.Name + "/certificate")}, tokenGuide("2. Let Oracle trust it"))
	}

	text += ". A proxy then changes to tokens at once, which stops logins to Analytics and BI Publisher through it. If no application needs those, "
	assignment := tokenGuide("3. Switch one integration")
	// No command is offered for a signer named null, because "vault patch signer=null" would clear the field instead of setting it.
	if signer.Name == "null" {
		return instruct(text+"assign it with vault write.", command{}, assignment)
	}
	return instruct(text+"assign the signer:", command{Line: r.commandBuilder().Patch("integrations/"+r.Name, "signer="+shell.Quote(signer.Name))}, assignment)
}

// rotationFirst replaces a command that removes the password, while a rotation keeps that password.
const rotationFirst = "A rotation is under way. This page shows the command that removes the password when the rotation has finished."

// secretMigrationInstruction returns how an integration moves from its password to a client secret.
func secretMigrationInstruction(r statusWithMount) migrationInstruction {
	guide := docsSection{"docs/client-secret.md", "Move between a password, a secret and a signer"}
	if rotationKeepsPassword(r) {
		return instruct(rotationFirst, command{}, guide)
	}

	fields := []string{"password=null", "replace_user=true"}
	if r.Standby != nil {
		fields = append(fields, "standby_username=null")
	}
	if r.Directory != "" { // detach the directory, which would otherwise have to allow the OAuth client's user
		fields = append(fields, "directory=null")
	}
	fields = append(fields, `client_id="$ID"`, "client_secret=@secret.txt", `token_url="$DOMAIN"`, `scope="$SCOPE"`, "dry_run=true")

	return instruct("Get an application and its secret from the identity domain's administrator, and enter them in the connector. "+
		"If you stored them as another integration, delete this one when nothing uses its user, with force=true if it was rotated. "+
		"Otherwise replace the password, which its readers then lose. Set the guide's variables, and run this dry run, which names the readers. "+
		"When none needs the password, repeat it without dry_run:",
		command{Line: r.commandBuilder().Patch("integrations/"+r.Name, fields...), IsSecondary: true}, guide)
}

// passwordRemovalInstruction returns how to retire a password that is no longer read.
func passwordRemovalInstruction(r statusWithMount) migrationInstruction {
	const proved = "Applications have read only tokens for 35 days. "
	guide := tokenGuide("6. Retire the password")
	if rotationKeepsPassword(r) {
		return instruct(proved+rotationFirst, command{}, guide)
	}

	text := proved + "Unless an application keeps a copy, or a quarterly or yearly job needs it, remove it"
	if r.Standby != nil {
		text = "Removing the passwords ends the pair, and keeps the user " + r.Username + ". " + text
	}
	if r.Directory == "" {
		return instruct(text+", and reset it in Fusion so that old copies stop working:", retireCommand(r), guide)
	}
	if o := obstacleToInvalidation(r); o != noObstacle {
		return instruct(text+". "+obstacleText(r, o)+" So this command removes the password only from Vault, and old copies keep working:",
			retireCommand(r), guide)
	}
	return instruct(text+". "+passwordRightText(r)+" The directory then sets a password that nobody knows, so old copies stop working:",
		retireCommand(r, "invalidate=true"), guide)
}

func retireCommand(r statusWithMount, fields ...string) command {
	return command{Line: r.commandBuilder().Write("retire/"+r.Name, fields...)}
}

// unseenCopies is the sentence that warns against ending an old login too early.
const unseenCopies = "Vault cannot see an application that still sends a copy. "

// clientSecretInstruction returns the sentences of state, followed by what is left to do in Oracle for an integration with a client secret.
func clientSecretInstruction(r statusWithMount, state string) migrationInstruction {
	if len(r.FormerUsernames) == 0 || r.PasswordInvalidated {
		return instruct(state, command{}, docsSection{"docs/client-secret.md", "Store a new secret"})
	}
	return instruct(state+" An earlier password or secret of "+strings.Join(r.FormerUsernames, " or ")+" may still work in Oracle. "+unseenCopies+
		"When every connector has the new secret, end the old login in Oracle.", command{}, docsSection{"docs/runbook/repairs.md", "Former users"})
}

// noPasswordInstruction returns what is left to do in Oracle for an integration that has only a signer.
func noPasswordInstruction(r statusWithMount, now time.Time) migrationInstruction {
	const done = "The token works, and Vault stores no password. "
	retirement := tokenGuide("6. Retire the password")

	switch {
	case r.PasswordInvalidated:
		return instruct(done+"The old password no longer works in Oracle.", command{}, retirement)
	case r.Directory == "":
		return instruct(done+"An old password works in Oracle until it expires or you reset it in Fusion. "+strings.TrimSpace(unseenCopies),
			command{}, retirement)
	}

	const mayWork = done + "An old password may still work in Oracle. " + unseenCopies
	switch o := obstacleToInvalidation(r); {
	case o != noObstacle && o != obstacleOtherUsers:
		return instruct(mayWork+obstacleText(r, o)+" When no application sends a copy, you can reset the password in Fusion.", command{}, retirement)
	case !r.TokenMoveProved:
		return instruct(mayWork+"So wait before you invalidate it."+invalidationWaitText(r, now), command{}, retirement)
	case o == obstacleOtherUsers:
		return instruct(mayWork+"This dry run shows which users the engine can reset, and what to do about the others. When no application "+
			"sends a copy, repeat it without dry_run:", retireCommand(r, "invalidate=true", "dry_run=true"), retirement)
	}
	return instruct(mayWork+passwordRightText(r)+" When no application sends a copy, replace the password with one that nobody knows:",
		retireCommand(r, "invalidate=true"), retirement)
}

// invalidationWaitText returns the sentence that says from when the engine invalidates a removed password.
func invalidationWaitText(r statusWithMount, now time.Time) string {
	if at := r.Usage.ToAccount().MoveProvedAt(now); !at.IsZero() {
		return " If applications go on reading tokens, this page shows the command from " + at.UTC().Format(estate.DateLayout) + "."
	}
	return " This page shows the command when applications have read tokens for 35 days."
}
