package receiver

import (
	"encoding/base64"
	"slices"
	"strings"

	"github.com/wneessen/go-mail/smtp"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// smtpCredential is the secret with which username logs in to a mail server. At most one field is set, and none if there is no login.
type smtpCredential struct {
	password secret.Value
	token    secret.Value // an access token of OAuth
}

// login logs in with the session's credential, if it has one.
func (s *smtpSession) login() error {
	if s.password.IsZero() && s.token.IsZero() {
		return nil
	}

	s.step = stepLogin
	// Require TLS here, because the mail library would send a password unencrypted to localhost, and a token unencrypted to any host.
	if _, encrypted := s.client.TLSConnectionState(); !encrypted {
		return &RefusedError{Permanent: true, text: "the agent never sends a password or a token without TLS: set tls to starttls or implicit"}
	}

	auth, err := s.mechanism()
	if err != nil {
		return err
	}
	return s.client.Auth(auth)
}

// mechanism returns a way to send the credential that the server offers.
func (s *smtpSession) mechanism() (smtp.Auth, error) {
	_, list := s.client.Extension("AUTH")
	offered := strings.Fields(strings.ToUpper(list))
	takesToken := slices.Contains(offered, "XOAUTH2")

	switch {
	case !s.token.IsZero() && takesToken:
		return &longResponseAuth{Auth: smtp.XOAuth2Auth(s.username, s.token.Reveal())}, nil
	case !s.token.IsZero():
		return nil, &RefusedError{
			Permanent: true,
			text: "the mail server offers no login with a token (AUTH XOAUTH2): " +
				"check the host and port in smtp_server, or use password_file in place of " + oauthKeys,
		}
	case slices.Contains(offered, "PLAIN"):
		return smtp.PlainAuth("", s.username, s.password.Reveal(), s.tls.ServerName, false), nil
	case slices.Contains(offered, "LOGIN"):
		return smtp.LoginAuth(s.username, s.password.Reveal(), s.tls.ServerName, false), nil
	case takesToken:
		return nil, &RefusedError{Permanent: true, text: "the mail server offers a login with a token, but none with a password: " + useOAuth}
	}
	return nil, &RefusedError{
		Permanent: true,
		text: "the mail server offers no login with a password (AUTH PLAIN or LOGIN): " +
			"check the port in smtp_server, or remove username and password_file if the server needs no login",
	}
}

// maxCommandLine is the line length, in bytes and including CRLF, up to which every mail server must accept a command (RFC 5321, section
// 4.5.3.1.4).
const maxCommandLine = 512

// A longResponseAuth wraps an smtp.Auth whose initial response may be too long for the AUTH command. In that case it sends AUTH without the
// response, and sends the response after the server's first 334 reply (RFC 4954, section 4).
type longResponseAuth struct {
	smtp.Auth
	pendingResponse secret.Value
}

// Start implements smtp.Auth.
func (a *longResponseAuth) Start(server *smtp.ServerInfo) (mechanism string, response []byte, err error) {
	mechanism, response, err = a.Auth.Start(server)
	if len("AUTH "+mechanism+" \r\n")+base64.StdEncoding.EncodedLen(len(response)) <= maxCommandLine {
		return mechanism, response, err
	}

	a.pendingResponse = secret.New(string(response))
	return mechanism, nil, err
}

// Next implements smtp.Auth.
func (a *longResponseAuth) Next(challenge []byte, more bool) ([]byte, error) {
	if a.pendingResponse.IsZero() || !more {
		return a.Auth.Next(challenge, more)
	}

	response := a.pendingResponse.Reveal()
	a.pendingResponse = secret.Value{}
	return []byte(response), nil
}

// tokenPartLength is the length of the pieces in which replies are searched for a token. A token is so long that a server would repeat only
// some of it.
const tokenPartLength = 12

// secretsToHide returns the strings that must not appear in errors: the credential in every form in which it is sent, in lower case.
func (s *smtpSession) secretsToHide() []secret.Value {
	var parts []secret.Value
	add := func(part string) { parts = append(parts, secret.New(strings.ToLower(part))) }
	encode := func(text string) string { return base64.RawStdEncoding.EncodeToString([]byte(text)) }

	if password := s.password.Reveal(); password != "" {
		add(password)
		add(encode(password))
		add(encode("\x00" + s.username + "\x00" + password))
	}

	if token := s.token.Reveal(); token != "" {
		for _, form := range []string{token, encode("user=" + s.username + "\x01auth=Bearer " + token + "\x01\x01")} {
			for ; len(form) >= 2*tokenPartLength; form = form[tokenPartLength:] {
				add(form[:tokenPartLength])
			}
			add(form)
		}
	}
	return parts
}
