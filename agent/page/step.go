package page

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// advice is the view of an integration's next migration step.
type advice struct {
	diagnosis
	Step    estate.Step
	Tone    tone
	Access  string
	Word    string
	Readers []reader // recent readers of the password, the latest first
	More    int      // the number of readers that are not listed
	Last    moment   // when the password was last read
}

type reader struct {
	Name, Entity string
	At           moment
}

// adviceOf returns the advice for r. The readers argument limits the number of readers listed.
func adviceOf(r row, now time.Time, readers int) advice {
	n := advice{Step: stepOf(r, now), Access: accessWords(r.Access)}
	n.Word = stepWord(n.Step)
	n.Tone = stepTone(n.Step)
	if r.Access != account.AccessToken {
		n.Last = momentOf(r.Usage.LastRead, now)
		still := r.Usage.RecentReaders(now)
		for _, each := range still[:min(len(still), readers)] {
			n.Readers = append(n.Readers, reader{Name: each.Name, Entity: each.Entity, At: momentAt(each.Time, now)})
		}
		n.More = len(still) - len(n.Readers)
	}

	n.Message, n.Action = stepAdvice(r, n.Step)
	if n.Step == estate.StepSigner {
		n.Message = "It needs a signer, or a client secret if a connector cannot read Vault. " + n.Message
	}
	if n.aboutToken() {
		n.Warnings = account.WarningsForAgent(r.Token.Warnings)
	}
	return n
}

// aboutToken reports whether the advice is the engine's diagnosis of the token.
func (a advice) aboutToken() bool { return a.Step == estate.StepToken || a.Step == estate.StepVerify }

// stepAdvice returns what to do at a step, and the command for it.
func stepAdvice(r row, step estate.Step) (string, command) {
	vault := r.vault()
	removal := "remove it, and reset it in Fusion so that old copies stop working:"
	retire := command{Line: vault.Write("retire/" + r.Name)}
	if r.Directory != "" {
		removal = "remove it. The directory sets a password that nobody knows, so old copies stop working:"
		retire.Line = vault.Write("retire/"+r.Name, "invalidate=true")
	}

	switch step {
	case stepRepair:
		return "The move to tokens can continue when the integration's problem is repaired.", command{}
	case estate.StepEnable:
		return "The move to tokens can continue when the integration is enabled again.", command{}
	case estate.StepSigner:
		return signerStep(r)
	case estate.StepToken:
		return r.Token.Message, command{Line: r.Token.Action}
	case estate.StepVerify:
		return r.Token.Message, command{Line: cmp.Or(r.Token.Action, vault.Write("check/"+r.Name))}
	case estate.StepReaders:
		return "The token works, but clients still read the password. Change them to read the token instead:",
			command{Line: vault.Read("token/" + r.Name)}
	case estate.StepWait:
		retire.Plain = true
		return "The token works, and no read of the password is known, but a monthly job may still need it. " +
			"After 35 days without a read, " + removal, retire
	case estate.StepRemove:
		needer := "a quarterly or yearly job needs it"
		if r.NeedsPassword() { // no token was read either
			needer = "an application keeps a copy, or a quarterly or yearly job needs it"
		}
		return "The token works, and the password has not been read for 35 days. Unless " + needer + ", " + removal, retire
	case estate.StepDone:
		const done = "The token works, and Vault stores no password. "
		switch {
		case r.HasClientSecret() && len(r.FormerUsernames) > 0 && !r.Invalidated:
			former := strings.Join(r.FormerUsernames, " or ")
			return done + "An earlier password or secret of " + former + " may still work in Oracle.", command{}
		case r.HasClientSecret():
			return done + "The integration has a client secret.", command{}
		case r.Invalidated:
			return done + "The old password no longer works in Oracle.", command{}
		case r.Directory != "":
			return done + "An old password may still work in Oracle. To replace it with one that nobody knows:", retire
		}
		return done + "An old password works in Oracle until it expires or you reset it in Fusion.", command{}
	case estate.StepUnknown:
	}

	return "The engine of this mount is too old to support tokens.", command{}
}

// signerStep returns advice for an integration without a signer: assign a signer that allows its user, or create such a signer.
func signerStep(r row) (string, command) {
	for _, signer := range r.mount.Signers {
		if signer.Disabled || !signer.Permits(*r.Status) {
			continue
		}
		if signer.State == account.SignerUnproven {
			return "The signer " + signer.Name + " can get tokens for its user, but the identity domain does not trust it yet. Import its certificate:",
				command{Line: r.vault().Read("signers/" + signer.Name + "/certificate")}
		}
		if signer.Name == "null" { // "vault patch signer=null" would clear the field
			return "The signer null can get tokens for its user. Assign it with vault write.", command{}
		}

		return "The signer " + signer.Name + " can get tokens for its user. Assign it:",
			command{Line: r.vault().Patch("integrations/"+r.Name, "signer="+shell.Quote(signer.Name))}
	}

	if slices.ContainsFunc(r.mount.Signers, func(s estate.Signer) bool { return s.Permits(*r.Status) }) {
		return "Every signer that allows its user is disabled. An administrator can enable one.", command{}
	}

	text := "So far, no signer can get tokens for its user. An administrator can add the user and the host to a signer, or create one"
	if !shell.Literal(r.Username) || !shell.Literal(hostName(r.ServerURL)) {
		return text + ". Check the user name first: a command would read it as a file, a list or a pattern.", command{}
	}

	create := r.vault().Write("signers/NAME", "url=https://DOMAIN.identity.oraclecloud.com",
		"allowed_usernames="+shell.Quote(r.Username), "allowed_server_hosts="+shell.Quote(hostName(r.ServerURL)))
	return text + ". Replace NAME and DOMAIN in this command:", command{Line: create, Plain: true}
}

// hostName returns the host of serverURL without its port, or a placeholder if the URL is invalid.
func hostName(serverURL string) string {
	at, err := url.Parse(serverURL)
	if err != nil || at.Hostname() == "" {
		return "HOST"
	}
	return at.Hostname()
}

func stepWord(s estate.Step) string {
	switch s {
	case stepRepair:
		return "Repair first"
	case estate.StepSigner:
		return "Needs a signer or secret"
	case estate.StepToken:
		return "Token does not work"
	case estate.StepVerify:
		return "Token not verified"
	case estate.StepEnable:
		return "Disabled"
	case estate.StepReaders:
		return "Password still read"
	case estate.StepWait:
		return "Wait 35 days"
	case estate.StepRemove:
		return "Remove the password"
	case estate.StepDone:
		return "Done"
	case estate.StepUnknown:
	}

	return "Unknown"
}

func stepTone(s estate.Step) tone {
	switch s {
	case stepRepair, estate.StepToken:
		return toneWarning
	case estate.StepDone:
		return toneOK
	case estate.StepEnable, estate.StepSigner, estate.StepVerify, estate.StepReaders, estate.StepWait, estate.StepRemove, estate.StepUnknown:
	}
	return toneQuiet
}

func accessWords(a account.Access) string {
	switch a {
	case account.AccessPassword:
		return "password"
	case account.AccessToken:
		return "token"
	case account.AccessBoth:
		return "password or token"
	case "":
		return "unknown"
	}

	return humanize(string(a))
}
