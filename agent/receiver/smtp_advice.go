package receiver

// Parts of advice that several errors share.
const (
	askAdministrator = "show this response to the administrator of the mail server"
	oauthKeys        = "token_url, client_id, client_secret_file and scope"
	useOAuth         = "replace password_file with " + oauthKeys + " (see docs/mail.md)"
)

// tokenExpired reports whether Microsoft 365 refused a token that has expired or is about to. A retry can succeed, because each attempt
// fetches a new token.
func (e *smtpReplyError) tokenExpired() bool {
	return e.usesOAuth && (e.enhancedCode == "5.7.142" || e.enhancedCode == "5.7.143")
}

// enhancedCodeAdvice returns what the operator should do about a status code of Microsoft 365, which can come at any step. It returns "" for
// other codes.
func (e *smtpReplyError) enhancedCodeAdvice() string {
	switch {
	case e.tokenExpired():
		return "the token has expired or is about to, so the agent tries again by itself with a new one"
	case e.usesOAuth && e.enhancedCode == "5.7.139":
		return "have the Exchange administrator enable SMTP AUTH for the mailbox in username, and check that no policy forbids this login"
	case e.usesOAuth && e.enhancedCode == "5.7.144":
		return "check scope, and have the administrator grant the application the permission Mail.Send of Office 365 Exchange Online"
	case e.usesOAuth && e.enhancedCode == "5.7.240":
		return "have the Exchange administrator allow the application in client_id for this account, with Add-HVEAppAccess"
	case !e.usesOAuth && e.enhancedCode == "5.7.139": // Microsoft 365 uses this code both for a forbidden login and for a wrong password
		return "check username and the content of password_file; if they are right, the organisation forbids this login, so " + useOAuth
	case !e.usesOAuth && e.enhancedCode == "5.7.30":
		return "the server no longer accepts passwords, so " + useOAuth
	}

	return ""
}

// advice returns what the operator should do about the reply.
func (e *smtpReplyError) advice() string {
	if advice := e.enhancedCodeAdvice(); advice != "" {
		return advice
	}

	switch {
	case !e.permanent():
		return "the agent tries again by itself"
	case e.step == stepLogin && e.usesOAuth:
		return "check scope, that username is the address of the mailbox, and that the application may send as that mailbox (see docs/mail.md)"
	case e.step == stepLogin:
		return "check username and the content of password_file, and that this user may send by SMTP"
	case e.step == stepSender && e.usesOAuth:
		return "check that from is an address that the mailbox in username may use"
	case e.step == stepSender:
		return "check that from is an address that the agent may use, and whether the server requires TLS, or username and password_file"
	}
	return askAdministrator
}
