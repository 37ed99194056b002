package message

import (
	"bytes"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// loginPage matches the paths whose only purpose is a login: those of a servlet container, the content server, BI Publisher, Analytics,
// Oracle Access Manager and an identity domain.
var loginPage = regexp.MustCompile(`/(j_security_check|auth_cred_submit)($|[^\w.-])|^/(xmlpserver|analytics[^/]*)/(.*/)?login\.jsp|` +
	`^/(cs/login|bi-security-login|adfauthentication|oam|oamsso|oamfed|sso|oauth2|ms_oauth/oauth2|ui/v1/signin)($|/)|` +
	`^/admin/v1/(password|http)authenticator`)

// IsLoginPage reports whether the path only serves to log in, so that any request body must be assumed to contain a login.
func (p NormalizedPath) IsLoginPage() bool {
	if p.isREST() && !p.contains("/j_") && !p.hasPrefix("/oam/") { // spares most requests the regular expression
		return false
	}
	return loginPage.MatchString(string(p))
}

// passwordNames returns the lower-case names of the query and form fields in which the service expects the password of a login.
func (p NormalizedPath) passwordNames() []string {
	names := []string{"j_password", "nqpassword", "_xpass"}
	switch {
	case p.IsLoginPage():
		return append(names, "passwd", "password", "pwd", "client_secret")
	case p.hasPrefix("/xmlpserver/services/") && !p.isREST(): // these SOAP services also take an operation's parameters from the query
		return append(names, "passwd", "password", "adminpassword")
	case p.isPublisher(), p.isAnalytics():
		return append(names, "passwd")
	case p.isREST():
		return nil
	}

	return names
}

// HasLoginParameter reports whether a query string has the password of a login.
func (p NormalizedPath) HasLoginParameter(query string) bool {
	form := FormScanner{passwordNames: p.passwordNames()}
	return form.passwordNames != nil && form.ScanForLogin([]byte(query))
}

// IsLoginHeader reports whether a request header carries a login, or a gateway's copy of one.
func IsLoginHeader(name string) bool {
	name = strings.ToLower(name)
	return strings.HasSuffix(name, "authorization") || slices.Contains([]string{"x-wsse", "j_password", "nqpassword"}, name)
}

// maxFieldStart is how many bytes of a field's name, or of a line in a multipart body, a FormScanner keeps.
const maxFieldStart = 4 << 10

// A FormScanner searches a URL-encoded or multipart form for the password of a login. It reads the form piece by piece, in constant memory.
type FormScanner struct {
	// ServiceMayStoreFiles reports whether the form is addressed to a service that stores files and is not known to read a login from the form.
	ServiceMayStoreFiles bool

	passwordNames     []string
	boundary          []byte // nil if the form is URL-encoded
	pendingNameOrLine []byte // the beginning of the current name or line
	header            []byte // the header of the current part
	inHeader          bool
	inValue           bool
}

// NewFormScanner returns a FormScanner for a request body, or nil if the service does not read a login from such a body.
func NewFormScanner(s NormalizedPath, header http.Header) *FormScanner {
	contentType := header.Get("Content-Type")
	f := &FormScanner{passwordNames: s.passwordNames(), ServiceMayStoreFiles: !s.isPublisher() && !s.isAnalytics()}
	switch media := MediaType(contentType); {
	case f.passwordNames == nil, s.transfersFiles() && !s.isContentService():
		return nil
	case media == "multipart/form-data":
		f.boundary = []byte("--" + parameter(contentType, "boundary"))
	case media != "application/x-www-form-urlencoded" && (f.ServiceMayStoreFiles || s.isREST() || strings.HasPrefix(media, "multipart/")):
		return nil
	}

	return f
}

// ScanForLogin reads the next piece of the form, and reports whether the password of a login begins in it. Earlier pieces contain no part of
// that password.
func (f *FormScanner) ScanForLogin(piece []byte) bool {
	if f.boundary != nil {
		return f.multipartHasLogin(piece)
	}

	for _, c := range piece {
		switch {
		case c == '&' || c == ';':
			f.pendingNameOrLine = f.pendingNameOrLine[:0]
			f.inValue = false
		case f.inValue:
		case c == '=':
			if f.isPassword(string(f.pendingNameOrLine)) {
				return true
			}
			f.inValue = true
		case len(f.pendingNameOrLine) < maxFieldStart:
			f.pendingNameOrLine = append(f.pendingNameOrLine, c)
		}
	}

	return false
}

func (f *FormScanner) multipartHasLogin(piece []byte) bool {
	for line := range bytes.Lines(piece) {
		f.pendingNameOrLine = append(f.pendingNameOrLine, line[:min(len(line), maxFieldStart-len(f.pendingNameOrLine))]...)
		if line[len(line)-1] != '\n' {
			break
		}

		switch text := bytes.TrimSpace(f.pendingNameOrLine); {
		case bytes.Equal(text, f.boundary):
			f.header = f.header[:0]
			f.inHeader = true
		case f.inHeader && len(text) == 0:
			f.inHeader = false
			if f.isPasswordPart() {
				return true
			}
		case f.inHeader && len(f.header) < 4*maxFieldStart:
			f.header = append(f.header, f.pendingNameOrLine...)
		}

		f.pendingNameOrLine = f.pendingNameOrLine[:0]
	}

	return false
}

var partName = regexp.MustCompile(`(?i);\s*name\*?\s*=\s*"?(?:[\w-]*'[\w-]*')?([^";\r\n]*)`)

func (f *FormScanner) isPasswordPart() bool {
	return slices.ContainsFunc(partName.FindAllSubmatch(f.header, -1), func(name [][]byte) bool { return f.isPassword(string(name[1])) })
}

func (f *FormScanner) isPassword(name string) bool {
	if decoded, err := url.QueryUnescape(name); err == nil {
		name = decoded
	}
	name = strings.ReplaceAll(name, "\x00", "") // makes a name in UTF-16 comparable
	return slices.Contains(f.passwordNames, strings.ToLower(strings.Trim(name, "? \t\r\n")))
}
