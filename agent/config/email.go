package config

import (
	"fmt"
	"net"
	"net/mail"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"vault-plugin-secrets-oracle-financials/internal/prose"
)

// TLSMode says how the connection to a mail server is encrypted.
type TLSMode string

// The supported TLS modes. None of them falls back to another.
const (
	TLSStart    TLSMode = "starttls" // the server must offer STARTTLS, as is usual on ports 587 and 25
	TLSImplicit TLSMode = "implicit" // TLS from the first byte, as is usual on port 465
	TLSNone     TLSMode = "none"     // for a relay that needs no login
)

// TLSModes lists every mode.
func TLSModes() []TLSMode { return []TLSMode{TLSStart, TLSImplicit, TLSNone} }

// plainAddress matches the addresses that every mail server accepts: ASCII, and without quotes.
var plainAddress = regexp.MustCompile("^[A-Za-z0-9.!#$%&'*+/=?^_`{|}~-]+@[A-Za-z0-9.-]+$")

// maxAddress limits an address with its name, in bytes, so that it fits into one line of a header.
const maxAddress = 254

// emailFaults reports the mistakes in a receiver of the type email.
func (r Receiver) emailFaults(key string) []Fault {
	var faults []Fault
	add := func(name, text string) { faults = append(faults, Fault{Key: join(key, name), Text: text}) }
	missing := func(name, advice string) {
		faults = append(faults, Fault{Key: join(key, name), Text: "is missing: " + advice, mayBeSideEffect: true})
	}

	switch host, port, _ := net.SplitHostPort(r.SMTPServer); {
	case r.SMTPServer == "":
		missing("smtp_server", "name the mail server and its port, such as smtp.example.com:587")
	case !isHostPort(r.SMTPServer) || host == "" || strings.Trim(port, "0") == "":
		add("smtp_server", "must be host:port, such as smtp.example.com:587")
	}

	switch {
	case !slices.Contains(TLSModes(), r.TLS):
		add("tls", "must be "+prose.Or(TLSModes()))
	case r.TokenURL+r.ClientID+r.ClientSecretFile+r.OAuthScope != "": // any key for OAuth is set
		faults = append(faults, r.oauthFaults(key)...)
	case r.TLS == TLSNone && (r.Username != "" || r.PasswordFile != ""):
		add("tls", "is none, but the agent never sends a password without TLS: set starttls or implicit, or remove username and password_file")
	case r.Username != "" && r.PasswordFile == "":
		missing("password_file", "name the file with the password of username, or remove username")
	case r.Username == "" && r.PasswordFile != "":
		missing("username", "name the user whose password is in password_file, or remove password_file")
	}

	if strings.ContainsFunc(r.Username, unicode.IsControl) {
		add("username", "has a line break or another control character: remove it")
	}

	const notAddress = "must be one e-mail address, such as name@example.com or Name <name@example.com>, with only ASCII in the address itself"
	if r.From == "" {
		missing("from", "set the sender's address, such as vault@example.com")
	} else if bareEmail(r.From) == "" {
		add("from", notAddress)
	}

	if len(r.To) == 0 {
		missing("to", "list at least one recipient, such as [oracle-admins@example.com]")
	}

	listed := map[string]bool{}
	for i, to := range r.To {
		address := bareEmail(to)
		if address == "" {
			add(fmt.Sprintf("to[%d]", i), notAddress)
		} else if listed[address] {
			add(fmt.Sprintf("to[%d]", i), "is listed twice: remove one")
		}
		listed[address] = true
	}

	return faults
}

// oauthFaults reports the mistakes in the login of an e-mail receiver that has at least one of the keys for OAuth.
func (r Receiver) oauthFaults(key string) []Fault {
	if r.PasswordFile != "" {
		return []Fault{{
			Key:  join(key, "password_file"),
			Text: "cannot be combined with OAuth: remove either this key, or token_url, client_id, client_secret_file and scope",
		}}
	}

	needed := []string{"username", "token_url", "client_id", "client_secret_file", "scope"}
	missing := slices.DeleteFunc(needed, func(name string) bool { return isSet(r, name) })

	var faults []Fault
	if len(missing) > 0 {
		faults = append(faults, Fault{
			Key:             join(key, missing[0]),
			Text:            "is missing, but a login with OAuth requires it: add " + strings.Join(missing, ", ") + " (see docs/mail.md)",
			mayBeSideEffect: true,
		})
	}
	if r.TLS == TLSNone {
		faults = append(faults, Fault{
			Key:  join(key, "tls"),
			Text: "is none, but the agent never sends a token without TLS: set starttls or implicit",
		})
	}
	if r.TokenURL != "" && (!strings.HasPrefix(r.TokenURL, "https://") || addressProblem(r.TokenURL) != "") {
		faults = append(faults, Fault{
			Key: join(key, "token_url"),
			Text: "must begin with https:// and have no user, query or fragment, " +
				"such as https://login.microsoftonline.com/TENANT/oauth2/v2.0/token",
		})
	}
	return faults
}

// bareEmail returns the address in text in lower case and without a name, or "" if text is not one usable address.
func bareEmail(text string) string {
	parsed, err := mail.ParseAddress(text)
	if err != nil || len(text) > maxAddress || !plainAddress.MatchString(parsed.Address) {
		return ""
	}
	return strings.ToLower(parsed.Address)
}
