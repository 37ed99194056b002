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

// next is what comes next for one integration on its way off its password.
type next struct {
	Step    estate.Step
	Tone    tone
	Access  string
	Word    string
	Text    string   // what to do, and why
	Command string   // empty: there is nothing to type
	Readers []reader // who still reads the password, the latest first
	More    int      // of them, so many are not named
	Last    moment   // when the password was last read
}

// reader is one who reads a password.
type reader struct {
	Name, Entity string
	At           moment
}

// nextOf decides what to tell of an integration's next step, with so many readers at most.
func nextOf(r row, now time.Time, readers int) next {
	n := next{Step: r.NextStep(now), Access: accessWords(r.Access)}
	n.Word, n.Tone = stepWord(n.Step), stepTone(n.Step)
	if r.Access != account.AccessToken {
		n.Last = momentOf(r.Usage.LastRead, now)
		still := r.Usage.StillReads(now)
		for _, each := range still[:min(len(still), readers)] {
			n.Readers = append(n.Readers, reader{Name: each.Name, Entity: each.Entity, At: momentAt(each.Time, now)})
		}
		n.More = len(still) - len(n.Readers)
	}
	path := func(kind string) string { return typed(r.mount.Path) + "/" + kind + "/" + typed(r.Name) }
	retire, command := "remove it, and reset it in Fusion so that old copies stop working:", "vault write -f "+path("retire")
	if r.Directory != "" {
		retire, command = "remove it. The directory sets a password that nobody knows, so old copies stop working:", "vault write "+path("retire")+" invalidate=true"
	}
	switch n.Step {
	case estate.StepEnable:
		n.Text, n.Command = "The integration is disabled in Vault. When it is safe again, enable it:", "vault patch "+path("integrations")+" disabled=false"
	case estate.StepSigner:
		n.Text, n.Command = signerStep(r)
	case estate.StepToken:
		n.Text, n.Command = r.Token.Message, "vault read "+path("status")
	case estate.StepVerify:
		n.Text, n.Command = r.Token.Message, "vault write -f "+path("check")
	case estate.StepReaders:
		n.Text, n.Command = "The token works, but clients still read the password. Change them to read the token instead:", "vault read "+path("token")
	case estate.StepWait:
		n.Text = "The token works, and no read of the password is known, but a monthly job may still need it. After 35 days without a read, " + retire
		n.Command = command
	case estate.StepRemove:
		n.Text = "The token works, and the password has not been read for 35 days. Unless a quarterly or yearly job needs it, " + retire
		n.Command = command
	case estate.StepDone:
		n.Text = "The token works, and Vault stores no password. Oracle accepts an earlier password until it is invalidated or reset, or expires."
	case estate.StepUnknown:
		n.Text = "The engine of this mount is too old to support tokens."
	}
	return n
}

// signerStep says how an integration gets a signer: one that may name its user, or a new one.
func signerStep(r row) (text, command string) {
	here := typed(r.mount.Path)
	for _, signer := range r.mount.Signers {
		if signer.Disabled || !signer.Permits(*r.Status) {
			continue
		}
		if signer.State == account.SignerUnproven {
			return "The signer " + signer.Name + " can get tokens for its user, but the identity domain does not trust it yet. Import its certificate:",
				fmt.Sprintf("vault read %s/signers/%s/certificate", here, typed(signer.Name))
		}
		if signer.Name == "null" { // vault patch reads this name as no signer
			return "It has no token yet. The signer null can get tokens for its user. Assign it with vault write.", ""
		}
		return "It has no token yet. The signer " + signer.Name + " can get tokens for its user. Assign it:",
			fmt.Sprintf("vault patch %s/integrations/%s signer=%s", here, typed(r.Name), typed(signer.Name))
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
			here, typed(r.Username), typed(hostName(r.ServerURL)))
}

// literal reports whether vault and a list of patterns both read value as one exact name. To vault, @ starts a file name, a
// backslash escapes it, and - is standard input.
func literal(value string) bool {
	return value != "-" && !strings.HasPrefix(value, "@") && !strings.ContainsAny(value, `,*\`) && value == strings.TrimSpace(value)
}

// hostName is the name of a server, without its port.
func hostName(serverURL string) string {
	at, err := url.Parse(serverURL)
	if err != nil || at.Hostname() == "" {
		return "HOST"
	}
	return at.Hostname()
}

// harmless is what a shell takes as it stands.
var harmless = regexp.MustCompile(`^[\w@%+:,./-]+$`)

// typed is a text as a shell takes it for one word.
func typed(text string) string {
	if harmless.MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

// stepWord is a step in a few words.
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

// stepTone is how a step is coloured: what does not work, what is to be done, and what is done.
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

// accessWords is how applications get in.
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
	return spoken(string(a))
}
