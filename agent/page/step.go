package page

import (
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// advice is the view of an integration's next migration step.
type advice struct {
	Step    estate.Step
	Tone    tone
	Access  string
	Word    string
	Text    string
	Command string   // empty if the step has no command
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
	n := advice{Step: r.NextStep(now), Access: accessWords(r.Access)}
	n.Word, n.Tone = stepWord(n.Step), stepTone(n.Step)
	if r.Access != account.AccessToken {
		n.Last = momentOf(r.Usage.LastRead, now)
		still := r.Usage.RecentReaders(now)
		for _, each := range still[:min(len(still), readers)] {
			n.Readers = append(n.Readers, reader{Name: each.Name, Entity: each.Entity, At: momentAt(each.Time, now)})
		}
		n.More = len(still) - len(n.Readers)
	}
	path := func(kind string) string { return shellQuote(r.mount.Path) + "/" + kind + "/" + shellQuote(r.Name) }
	retire := "remove it, and reset it in Fusion so that old copies stop working:"
	command := "vault write -f " + path("retire")
	if r.Directory != "" {
		retire = "remove it. The directory sets a password that nobody knows, so old copies stop working:"
		command = "vault write " + path("retire") + " invalidate=true"
	}
	switch n.Step {
	case estate.StepEnable:
		n.Text = "The integration is disabled in Vault. When it is safe again, enable it:"
		n.Command = "vault patch " + path("integrations") + " disabled=false"
	case estate.StepSigner:
		n.Text, n.Command = signerStep(r)
	case estate.StepToken:
		n.Text, n.Command = r.Token.Message, "vault read "+path("status")
	case estate.StepVerify:
		n.Text, n.Command = r.Token.Message, "vault write -f "+path("check")
	case estate.StepReaders:
		n.Text = "The token works, but clients still read the password. Change them to read the token instead:"
		n.Command = "vault read " + path("token")
	case estate.StepWait:
		n.Text = "The token works, and no read of the password is known, but a monthly job may still need it. After 35 days without a read, " + retire
		n.Command = command
	case estate.StepRemove:
		n.Text = "The token works, and the password has not been read for 35 days. Unless a quarterly or yearly job needs it, " + retire
		n.Command = command
	case estate.StepDone:
		n.Text = "The token works, and Vault stores no password. "
		switch {
		case r.Invalidated:
			n.Text += "The old password no longer works in Oracle."
		case r.Directory != "":
			n.Text += "An old password may still work in Oracle. To replace it with one that nobody knows:"
			n.Command = command
		default:
			n.Text += "An old password works in Oracle until it expires or you reset it in Fusion."
		}
	case estate.StepUnknown:
		n.Text = "The engine of this mount is too old to support tokens."
	}
	return n
}

// signerStep returns advice for an integration without a signer: assign a signer that allows its user, or create such a signer.
func signerStep(r row) (text, command string) {
	here := shellQuote(r.mount.Path)
	for _, signer := range r.mount.Signers {
		if signer.Disabled || !signer.Permits(*r.Status) {
			continue
		}
		if signer.State == account.SignerUnproven {
			return "The signer " + signer.Name + " can get tokens for its user, but the identity domain does not trust it yet. Import its certificate:",
				fmt.Sprintf("vault read %s/signers/%s/certificate", here, shellQuote(signer.Name))
		}
		if signer.Name == "null" { // "vault patch signer=null" would clear the field
			return "It has no token yet. The signer null can get tokens for its user. Assign it with vault write.", ""
		}
		return "It has no token yet. The signer " + signer.Name + " can get tokens for its user. Assign it:",
			fmt.Sprintf("vault patch %s/integrations/%s signer=%s", here, shellQuote(r.Name), shellQuote(signer.Name))
	}
	if slices.ContainsFunc(r.mount.Signers, func(s estate.Signer) bool { return s.Permits(*r.Status) }) {
		return "It has no token yet, and every signer that allows its user is disabled. An administrator can enable one.", ""
	}
	text = "It has no token yet, and no signer can get tokens for its user. An administrator can add the user and the host to a signer, or create one"
	if !literal(r.Username) || !literal(hostName(r.ServerURL)) {
		return text + ". Check the user name first: a command would read it as a file, a list or a pattern.", ""
	}
	return text + ":",
		fmt.Sprintf("vault write %s/signers/NAME url=https://DOMAIN.identity.oraclecloud.com allowed_usernames=%s allowed_server_hosts=%s",
			here, shellQuote(r.Username), shellQuote(hostName(r.ServerURL)))
}

// literal reports whether value can be passed to the vault command as one exact allowlist entry. The command treats "@" as a file
// prefix, a backslash as an escape and "-" as standard input. An allowlist treats "," as a separator and "*" as a wildcard.
func literal(value string) bool {
	return value != "-" && !strings.HasPrefix(value, "@") && !strings.ContainsAny(value, `,*\`) && value == strings.TrimSpace(value)
}

// hostName returns the host of serverURL without its port, or a placeholder if the URL is invalid.
func hostName(serverURL string) string {
	at, err := url.Parse(serverURL)
	if err != nil || at.Hostname() == "" {
		return "HOST"
	}
	return at.Hostname()
}

// shellSafe matches words that need no quoting in a shell.
var shellSafe = regexp.MustCompile(`^[\w@%+:,./-]+$`)

// shellQuote quotes text as a single shell word, if necessary.
func shellQuote(text string) string {
	if shellSafe.MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

func stepWord(s estate.Step) string {
	switch s {
	case estate.StepSigner:
		return "Needs a signer"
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
	case estate.StepToken:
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
