package page

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/shell"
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
		return instruct("The move to tokens can continue when the integration's problem is repaired.", command{},
			docsSection{"docs/runbook/README.md", "Symptoms and alerts"})
	case estate.StepEnable:
		return instruct("The move to tokens can continue when the integration is enabled again.", command{},
			docsSection{"docs/runbook/logins.md", "The user is inactive, or the integration is disabled"})
	case estate.StepHolder:
		return instruct(estate.WatchedDeadlineAdvice+" "+estate.AfterWatchedMoveAdvice, command{},
			docsSection{"docs/watched-users.md", "The deadline for tokens"})
	case estate.StepSigner:
		return signerMigrationInstruction(r)
	case estate.StepToken:
		return instruct(r.Token.Message, command{Line: r.Token.RepairCommand}, tokenRepairs)
	case estate.StepVerify:
		return instruct(r.Token.Message, command{Line: cmp.Or(r.Token.RepairCommand, r.commandBuilder().Write("check/"+r.Name))}, tokenRepairs)
	case estate.StepReaders:
		return instruct("The token works, but the password was read in the last 35 days. "+moveApplicationAdvice(r)+waitEndText(r, now),
			command{}, applications)
	case estate.StepMove:
		return instruct(tokensUnreadText(r)+moveApplicationAdvice(r), command{}, applications)
	case estate.StepWait:
		return instruct("Tokens have been read for less than 35 days. No read of the password is known, but a monthly job or an application "+
			"with its own copy may still need it."+waitEndText(r, now), command{}, retirement)
	case estate.StepRemove:
		return instruct(passwordRemovalAdvice(r), retireCommand(r), retirement)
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
	usable := slices.IndexFunc(signers, func(s estate.Signer) bool { return !s.Disabled })
	switch {
	case len(signers) == 0:
		return instruct(needs+"So far, no signer can get tokens for "+users+". An administrator can add it to the signer of its pod, "+
			"or create one if the pod has none.", command{}, tokenGuide("Add a user later"))
	case usable < 0:
		return instruct(needs+"Every signer that allows "+users+" is disabled. An administrator can enable one.", command{},
			docsSection{"docs/runbook/incidents.md", "Stop an integration or signer"})
	}

	signer := signers[usable]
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

// secretMigrationInstruction returns how an integration moves from its password to a client secret.
func secretMigrationInstruction(r statusWithMount) migrationInstruction {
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
		command{Line: r.commandBuilder().Patch("integrations/"+r.Name, fields...), IsSecondary: true},
		docsSection{"docs/client-secret.md", "Move between a password, a secret and a signer"})
}

// passwordRemovalAdvice returns the advice for a password that is no longer read.
func passwordRemovalAdvice(r statusWithMount) string {
	text := "Applications have read only tokens for 35 days. " +
		"Unless an application keeps a copy, or a quarterly or yearly job needs it, remove it"
	if r.Standby != nil {
		text = "Removing the passwords ends the pair, and keeps the user " + r.Username + ". " + text
	}
	if r.Directory == "" {
		return text + ", and reset it in Fusion so that old copies stop working:"
	}
	return text + ". The directory sets a password that nobody knows, so old copies stop working:"
}

func retireCommand(r statusWithMount) command {
	if r.Directory == "" {
		return command{Line: r.commandBuilder().Write("retire/" + r.Name)}
	}
	return command{Line: r.commandBuilder().Write("retire/"+r.Name, "invalidate=true")}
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
	case r.Directory != "" && !r.TokenMoveProved:
		return instruct(done+"An old password may still work in Oracle. "+unseenCopies+"So wait before you invalidate it."+
			invalidationWaitText(r, now), command{}, retirement)
	case r.Directory != "":
		return instruct(done+"An old password may still work in Oracle. "+unseenCopies+"When none does, replace it with one that nobody knows:",
			retireCommand(r), retirement)
	}
	return instruct(done+"An old password works in Oracle until it expires or you reset it in Fusion. "+strings.TrimSpace(unseenCopies), command{}, retirement)
}

// invalidationWaitText returns the sentence that says from when the engine invalidates a removed password.
func invalidationWaitText(r statusWithMount, now time.Time) string {
	if at := r.Usage.ToAccount().MoveProvedAt(now); !at.IsZero() {
		return " If applications go on reading tokens, this page shows the command from " + at.UTC().Format(estate.DateLayout) + "."
	}
	return " This page shows the command when applications have read tokens for 35 days."
}
