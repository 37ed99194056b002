package page

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// newPanel returns a panel of the facts that have a value.
func newPanel(title string, facts ...fact) factPanel {
	known := slices.DeleteFunc(facts, func(f fact) bool { return f.Text == "" && !f.At.Known })
	return factPanel{Title: title, Facts: known}
}

// credentialFacts returns the panel of the password or the client secret.
func credentialFacts(r statusWithMount, now time.Time) factPanel {
	if r.HasClientSecret() {
		return secretFacts(r, now)
	}
	if r.Access == account.AccessToken {
		return newPanel("Password", fact{Term: "Stored", Text: "none: Vault serves no password"}, fact{Term: "Policy", Text: r.Policy, Code: true})
	}

	e := expiryOf(r, now)
	expires := fact{Term: "Expiry", At: e.At, Tone: e.Tone, Note: maxAgeText(r.Rules)}
	if !e.At.Known {
		expires.Text = e.Label
		expires.Note = ""
	} else if r.ExpiresByPolicyOnly() {
		expires.Term = "Maximum age"
		expires.Note = "Oracle does not expire this password."
	}
	if e.At.Known {
		expires.Text = account.OrEarlierSuffix(r.PasswordSetSource == account.DateAssumed)
	}

	version := ""
	if r.CredentialVersion > 0 && !r.Watched() {
		version = fmt.Sprint(r.CredentialVersion)
	}

	stored := fact{Term: "Stored"}
	if r.Watched() {
		stored.Text = "no: the user is only watched"
	}

	return newPanel("Password",
		stored,
		expires,
		fact{Term: "Set", At: momentOf(r.PasswordSet, now), Note: passwordDateSourceText(r.PasswordSetSource)},
		fact{Term: "Version", Text: version},
		fact{Term: "Policy", Text: r.Policy, Code: true},
	)
}

// secretFacts returns the Client secret panel.
func secretFacts(r statusWithMount, now time.Time) factPanel {
	e := secretExpiryOf(r, now)
	limit := fact{Term: "Maximum age", At: e.At, Tone: e.Tone, Note: "Oracle does not expire this secret."}
	if !e.At.Known {
		limit.Text = "none"
	}

	return newPanel("Client secret",
		fact{Term: "Client ID", Text: r.ClientID, Code: true},
		fact{Term: "Set", At: momentOf(r.ClientSecretSetAt, now)},
		limit,
		fact{Term: "Version", Text: fmt.Sprint(r.CredentialVersion)},
		fact{Term: "Policy", Text: r.Policy, Code: true},
	)
}

// maxAgeText describes the maximum password age and its source.
func maxAgeText(rules estate.PasswordRules) string {
	if rules.MaxAgeSeconds <= 0 {
		return ""
	}
	return fmt.Sprintf("at an age of %s, from the %s", durationText(time.Duration(rules.MaxAgeSeconds)*time.Second), rules.Source)
}

// passwordDateSourceText describes the source of password_set_time.
func passwordDateSourceText(source string) string {
	switch source {
	case "operator":
		return "date from an operator"
	case "engine":
		return "by the engine"
	case "directory":
		return "date from the directory"
	case "assumed":
		return "assumed, because no date was given"
	}

	return source
}

func checkFacts(r statusWithMount, now time.Time) factPanel {
	next := fact{Term: "Next check", At: momentOf(r.NextCheck, now)}
	if !next.At.Known {
		next.Text = "none is scheduled"
	}

	last := fact{Term: "Last check", At: momentOf(r.LastCheck, now)}
	if !last.At.Known {
		last.Text = "never"
	}

	failures := fact{Term: "Oracle unreachable", Tone: toneWarning}
	if r.InconclusiveCheckCount > 0 {
		failures.Text = count(r.InconclusiveCheckCount, "check in a row", "checks in a row")
	}
	if r.Watched() {
		failures.Term = "Domain unreachable"
		return newPanel("Checks", fact{Term: "Directory", Text: r.Directory, Code: true, Note: "The engine asks it, and sends no login."}, last, next, failures)
	}
	if r.FailingDomainURL != "" {
		failures.Term = "Domain unreachable"
		failures.Note = oracle.Host(r.FailingDomainURL)
	}
	return newPanel("Checks", last, fact{Term: "Last accepted login", At: momentOf(r.LastSuccess, now)}, next, failures)
}

// guardFacts returns the panel of the lockout guard.
func guardFacts(r statusWithMount, s statusDetails, now time.Time) factPanel {
	var facts []fact
	if g := guardOf(r, now); g.Label == holdLabel {
		facts = []fact{
			{Term: "Hold", Text: g.Label, Note: "with its own logins, to avoid further failures"},
			{Term: "Since", At: momentOf(s.HeldSince, now)},
			{Term: "Until", At: g.Until},
		}
	}

	// A count of 0 is left out unless the login works, because it would seem to contradict a state such as locked.
	if r.RefusedLogins > 0 || (r.State.LoginWorks() && !r.Watched()) {
		facts = append(facts, fact{Term: "Failed in a row", Text: count(r.RefusedLogins, "login", "logins")})
	}

	if r.ForeignFailedLogins != nil && (*r.ForeignFailedLogins > 0 || r.State.LoginWorks()) {
		facts = append(facts, fact{
			Term: "Failed from other clients",
			Text: count(*r.ForeignFailedLogins, "login", "logins"),
			Tone: toneOfCount(*r.ForeignFailedLogins),
		})
	}

	if left := attemptsBeforeLockout(r); left != nil {
		facts = append(facts, fact{Term: "Left before lockout", Text: count(*left, "failed login", "failed logins")})
	}
	return newPanel("Lockout guard", facts...)
}

func toneOfCount(n int) tone {
	if n > 0 {
		return toneWarning
	}
	return toneQuiet
}

// rotationFacts returns the Rotation panel, which is empty for a watched user.
func rotationFacts(r statusWithMount, now time.Time) factPanel {
	if r.Watched() {
		return factPanel{}
	}

	directory := fact{Term: "Directory", Text: r.Directory, Code: true}
	if r.Access == account.AccessToken && r.RotationError == "" && !isRotationUnderWay(r) {
		return newPanel("Rotation", fact{Term: "Next rotation", Text: "none: there is no password"}, directory)
	}

	rotation := rotationSummaryOf(r, now)
	next := fact{Term: "Next rotation", At: rotation.Next}
	if !rotation.Next.Known {
		next.Text = "none is scheduled"
	}

	if r.Frozen {
		next.Text = "frozen"
		next.Note = "To end the freeze for all integrations of the policy, run:"
		next.Command = command{Line: r.commandBuilder().Patch("policies/"+r.Policy, "disable_automated_rotation=false"), IsSecondary: true}
	}
	if r.RotationOff() {
		next.Text = "not rotating yet"
	}
	if r.AutoRotateAvailable {
		next.Note = "Once applications read the password from this engine, run:"
		next.Command = command{Line: r.commandBuilder().Patch("integrations/"+r.Name, "auto_rotate=true"), IsSecondary: true}
	}

	phase := fact{Term: "Now", Text: phaseText(r.RotationPhase)}
	if isRotationUnderWay(r) {
		phase.Tone = rotation.Tone
	}

	code, words := estate.ParseRotationError(r.RotationError)
	failed := fact{Term: "Last rotation failed", Text: r.RotationError, Tone: toneWarning}
	if words != "" {
		failed.Text = words
		failed.Note = string(code)
	}
	return newPanel("Rotation", phase, fact{Term: "Last rotation", At: momentOf(r.LastRotation, now)}, next, failed, directory)
}

// tokenFacts returns the Token panel, which is empty if the integration has neither a signer nor a client secret.
func tokenFacts(r statusWithMount, now time.Time) factPanel {
	if r.Token == nil {
		return factPanel{}
	}

	ends := fact{Term: "Certificate expiry", At: momentOf(r.Token.CertificateExpiry, now)}
	if r.Token.Reason == account.ReasonCertificateExpiring || r.Token.Reason == account.ReasonCertificateExpired {
		ends.Tone = toneWarning
	}

	state := fact{
		Term: "State",
		Text: stateLabel(r.Token.State),
		Note: humanize(string(r.Token.Reason)),
		Tone: toneOf(r.Token.State, r.Token.Severity),
	}

	switch {
	case problemMayAffectTokens(r):
		state = fact{Term: "State", Text: "not known", Note: "The problem above may stop tokens too."}
	case state.Tone == toneOK && !r.mount.Up:
		state = fact{Term: "State", Text: "not known"}
	case state.Tone == toneOK:
		state.Tone = toneQuiet
	}
	return newPanel("Token", state, fact{Term: "Signer", Text: r.Token.Signer, Code: true},
		fact{Term: "Last accepted", At: momentOf(r.Token.LastSuccess, now)}, ends)
}

// usageFacts returns the Use panel, which has the reads of the password or client secret, and the last read of a token.
func usageFacts(r statusWithMount, s statusDetails, now time.Time) factPanel {
	if s.Usage == nil || r.Watched() {
		return factPanel{}
	}

	var facts []fact
	if r.Token != nil {
		read := fact{Term: "Token last read", At: momentOf(r.Usage.LastTokenRead, now), Note: asOfLastCheck}
		if !read.At.Known {
			read.Text = "no read is known"
		}
		facts = append(facts, read)
	}

	switch {
	case r.HasClientSecret():
		facts = append(facts, secretReadFacts("Secret", r.Usage.LastSecretRead, *s.Usage, now)...)
	case r.Access != account.AccessToken:
		facts = append(facts, secretReadFacts("Password", cmp.Or(r.Usage.LastSecretRead, r.Usage.LastRead), *s.Usage, now)...)
	}
	return newPanel("Use", facts...)
}

// asOfLastCheck is the note of the figures about reads, which do not always update the engine's status report.
const asOfLastCheck = "as of the last check"

// secretReadFacts returns the facts about the reads of a password or client secret, which noun names.
func secretReadFacts(noun string, lastRead *time.Time, stats credentialReadStats, now time.Time) []fact {
	read := fact{Term: noun + " last read", At: momentOf(lastRead, now), Note: asOfLastCheck}
	if !read.At.Known {
		read.Text = "not since the engine started"
	}

	reads := fmt.Sprintf("%s by %s", count(stats.ReadCount24h, "read", "reads"), count(stats.ReaderCount24h, "reader", "readers"))
	return []fact{
		read,
		{Term: noun + " reads in 24 hours", Text: reads, Note: asOfLastCheck},
		{Term: "Counted since", At: momentOf(stats.CountedSince, now)},
	}
}
