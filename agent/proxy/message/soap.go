package message

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/secret"

	"golang.org/x/text/encoding"
)

// ErrNeedMoreData means that a login may lie beyond the bytes that were inspected.
var ErrNeedMoreData = errors.New("the login may lie beyond the beginning of the message")

// maxLogins is how many logins and session IDs a message may have together. Each takes more memory than its text.
const maxLogins = 1000

var (
	errNotSOAP       = errors.New("the root element is not an envelope")
	errTooManyLogins = fmt.Errorf("it has more than %d logins and session IDs", maxLogins)
)

// A Login is a user name and a password.
type Login struct {
	Username string
	Password secret.Value
}

// SOAP describes the logins in a SOAP message.
type SOAP struct {
	// Logins lists the logins that the program put in the message.
	Logins []Login
	// BodyLogin reports whether a login is passed in the SOAP body, as parameters of the operation.
	BodyLogin bool
	// NeedsPassword reports whether the operation requires a password, because Oracle documents no way to call it with a token.
	NeedsPassword bool
	// ValidateOnlyLogins lists the entries of Logins that a validateLogin operation tests, without opening a session.
	ValidateOnlyLogins []Login
	// Sessions lists the session IDs in the message.
	Sessions []secret.Value
	// OpensSession and EndsSession report whether the operation returns the ID of a new session, or logs off.
	OpensSession, EndsSession bool

	root    soapEnvelopePart
	charset encoding.Encoding
	slots   []replacementSlot
}

// A replacementSlot is a byte range of the envelope to replace. The new text is prefix, then the user name or password if field selects
// one, then suffix.
type replacementSlot struct {
	from, to       int
	field          loginField
	prefix, suffix string
}

type loginField int

const (
	noField loginField = iota
	usernameField
	passwordField
)

// Inspect finds the logins in head, the decompressed beginning of a request body. If whole is true, head is the entire body. Inspect
// returns nil if the body is not SOAP, and an error if the body may be SOAP but cannot be parsed. The results do not refer to head.
func Inspect(service NormalizedPath, header http.Header, head []byte, whole bool) (*SOAP, error) {
	in := soapInspector{normalizedPath: service}
	err := in.findAndInspectEnvelope(header.Get("Content-Type"), head, whole)
	cutOff := errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, io.EOF)
	switch {
	case err == nil, cutOff && !whole && !in.root.isComplete && in.inBodyElement && !in.needsWholeBody:
		return in.result(), nil
	case len(head) == 0 && whole:
		return nil, nil
	case !in.inEnvelopeElement && !mayHideLogin(service, header, head, err):
		return nil, nil
	case cutOff && !whole && !in.root.isComplete:
		return nil, ErrNeedMoreData
	case cutOff:
		return nil, errors.New("it has no complete envelope")
	}

	return nil, err
}

// mayHideLogin reports whether a body that failed to parse as SOAP could still contain a login that Oracle would use.
func mayHideLogin(service NormalizedPath, header http.Header, head []byte, err error) bool {
	if service.DeclaresSOAP(header) && !errors.Is(err, errNotSOAP) {
		return true
	}
	text := bytes.ReplaceAll(head, []byte{0}, nil) // dropping zero bytes makes ASCII names searchable in UTF-16 text
	return !service.isREST() && !service.transfersFiles() && bytes.Contains(text, []byte("Envelope")) &&
		(bytes.Contains(text, []byte("UsernameToken")) || service.isPublisher() || service.isAnalytics())
}

// Edits returns the edits that remove the program's logins from the SOAP header, and write the given login into the operation's user
// name and password parameters. A zero Login clears those parameters.
func (s *SOAP) Edits(login Login) []Edit {
	values := map[loginField]string{usernameField: login.Username, passwordField: login.Password.Reveal()}
	var edits []Edit
	for _, slot := range s.slots {
		text := encode(s.charset, slot.prefix+escapeXML(values[slot.field])+slot.suffix)
		edits = append(edits, Edit{s.root.offset + slot.from, s.root.offset + slot.to, text})
	}

	if len(edits) > 0 && s.root.contentLengthOffsets != nil {
		length := secret.New(strconv.Itoa(s.root.size + Growth(edits)))
		edits = slices.Insert(edits, 0, Edit{s.root.contentLengthOffsets[0], s.root.contentLengthOffsets[1], length})
	}
	return edits
}

type soapInspector struct {
	SOAP
	doc                              *xmlDocument
	normalizedPath                   NormalizedPath
	inEnvelopeElement, inBodyElement bool
	needsWholeBody                   bool // the whole SOAP body must be read, because a login may be at its end
}

func (in *soapInspector) result() *SOAP {
	slices.SortFunc(in.slots, func(a, b replacementSlot) int { return a.from - b.from })
	var offsets []*int
	for i := range in.slots {
		offsets = append(offsets, &in.slots[i].from, &in.slots[i].to)
	}
	in.doc.convertToRawOffsets(offsets)
	in.charset = in.doc.charset
	soap := in.SOAP // copy the result, so that the document can be garbage collected
	return &soap
}

// findAndInspectEnvelope finds the envelope in the beginning of a body, and inspects it.
func (in *soapInspector) findAndInspectEnvelope(contentType string, head []byte, whole bool) (err error) {
	in.root = soapEnvelopePart{size: len(head), isComplete: whole, charset: parameter(contentType, "charset")}
	if strings.HasPrefix(MediaType(contentType), "multipart/") {
		if in.root, err = rootPart(head, contentType); err != nil {
			return err
		}
	}

	if in.doc, err = newDocument(head[in.root.offset:][:in.root.size], in.root.charset); err != nil {
		return err
	}
	if start := bytes.TrimLeft(in.doc.text, "\ufeff \t\r\n"); len(start) > 0 && start[0] != '<' {
		return errors.New("it does not begin with XML")
	}

	// SOAP.Edits needs the part's size to correct its Content-Length. If head ends within the part, take the size from that header.
	if in.root.contentLengthOffsets != nil && !in.root.isComplete {
		in.root.size, _ = strconv.Atoi(string(head[in.root.contentLengthOffsets[0]:in.root.contentLengthOffsets[1]]))
	}

	in.needsWholeBody = in.normalizedPath.hasBodyLogins()
	return in.readDocument()
}

// readDocument inspects the elements at the top of the document, each of which must be an envelope.
func (in *soapInspector) readDocument() (err error) {
	hasDoctype := false
	for err == nil {
		var token xml.Token
		token, _, err = in.doc.next()

		switch token := token.(type) {
		case xml.Directive:
			hasDoctype = true
		case xml.StartElement:
			if !strings.EqualFold(token.Name.Local, "Envelope") {
				return errNotSOAP
			}
			in.inEnvelopeElement = true
			if hasDoctype {
				return errors.New("it has a DOCTYPE, which SOAP forbids")
			}
			err = in.doc.children(&xmlElement{}, in.inspectEnvelopeChild)
		}
	}

	if errors.Is(err, io.EOF) && in.inEnvelopeElement {
		return nil
	}
	return err
}

// inspectEnvelopeChild searches one child of the SOAP envelope for logins. It treats any child other than Body as a header.
func (in *soapInspector) inspectEnvelopeChild(e *xmlElement) error {
	if !strings.EqualFold(e.Name.Local, "Body") {
		in.inBodyElement = false
		return in.inspectHeader(e)
	}
	in.inBodyElement = true
	return in.doc.children(e, in.inspectOperation)
}

// inspectHeader marks the logins inside the SOAP header element e for removal. If a Security element holds only logins, inspectHeader marks
// the whole element, because Oracle refuses an empty Security element.
func (in *soapInspector) inspectHeader(e *xmlElement) error {
	isSecurity := e.Name.Local == "Security"
	otherChildren := 0
	firstSlot := len(in.slots)

	err := in.doc.children(e, func(child *xmlElement) error {
		switch name := child.Name.Local; {
		case len(in.Logins)+len(in.Sessions) > maxLogins:
			return errTooManyLogins
		case name == "UsernameToken", isSecurity && name == "Assertion":
			return in.inspectSecurityToken(child)
		case isSecurity && name == "EncryptedData":
			return errors.New("its security header is encrypted")
		}

		otherChildren++
		err := in.inspectHeader(child)
		if err == nil && isSessionID(child) {
			in.addSession(child)
		}
		return err
	})

	// If a Security element holds only logins, remove the whole element instead of each login.
	if err == nil && isSecurity && otherChildren == 0 && len(in.slots) > firstSlot {
		in.slots = append(in.slots[:firstSlot], replacementSlot{from: e.startOffset, to: e.endOffset})
	}

	return err
}

func (in *soapInspector) inspectSecurityToken(e *xmlElement) error {
	fields := map[string]*xmlElement{}
	err := in.doc.children(e, func(child *xmlElement) error {
		if child.Name.Local != "Username" && child.Name.Local != "Password" {
			return nil
		}
		fields[child.Name.Local] = child
		return in.requirePlainText(child)
	})
	if err == nil {
		in.addLogin(fields["Username"], fields["Password"])
		in.slots = append(in.slots, replacementSlot{from: e.startOffset, to: e.endOffset})
	}

	return err
}

func (in *soapInspector) addLogin(username, password *xmlElement) {
	in.Logins = append(in.Logins, Login{strings.TrimSpace(in.doc.value(username)), secret.New(in.doc.value(password))})
}

// requirePlainText reads a user name or password element to its end. It returns an error if the element has children, refers to another
// element (href, ref), or has an id by which other elements could refer to it.
func (in *soapInspector) requirePlainText(e *xmlElement) error {
	err := errors.New("its login is a reference instead of text")
	if slices.ContainsFunc(e.Attr, func(a xml.Attr) bool { return slices.Contains([]string{"href", "ref", "id"}, a.Name.Local) }) {
		return err
	}
	return in.doc.children(e, func(*xmlElement) error { return err })
}

// loginParameters returns the lower-case names of the parameters that carry the login in a BI Publisher or Analytics operation. It omits
// other passwords, such as a new user's or an FTP server's, because those are business data. An operation needs a password if it is itself
// a login, such as logon or validateLogin.
func loginParameters(service NormalizedPath, operation xml.Name) (parameters map[string]loginField, needsPassword bool) {
	name := strings.ToLower(operation.Local)
	session := strings.HasPrefix(name, "logon") || strings.HasPrefix(name, "impersonate") || strings.HasSuffix(name, "login")
	switch {
	case service.isPublisher(), strings.Contains(operation.Space, "xmlns.oracle.com/oxp/service"):
		parameters = map[string]loginField{
			"adminuser":     usernameField,
			"adminusername": usernameField,
			"adminpassword": passwordField,
		}
		if !strings.HasPrefix(name, "createuser") && !strings.HasSuffix(name, "insession") {
			parameters["userid"] = usernameField
			parameters["password"] = passwordField
		}
	case session && (service.isAnalytics() || strings.Contains(operation.Space, "oracle.bi.webservices")):
		parameters = map[string]loginField{"name": usernameField, "password": passwordField}
	}

	return parameters, session
}

// inspectOperation finds the user name and password among the parameters of the SOAP operation e, and marks them for replacement.
func (in *soapInspector) inspectOperation(e *xmlElement) error {
	parameters, needsPassword := loginParameters(in.normalizedPath, e.Name)
	operation := strings.ToLower(e.Name.Local)
	in.EndsSession = in.EndsSession || operation == "logoff" || strings.HasSuffix(operation, "logout")

	// An operation of Analytics that has no login may carry a session ID, which readParameters records.
	if parameters == nil && !in.normalizedPath.isAnalytics() {
		return nil
	}

	// A service whose name ends in WSSService takes its login from the SOAP header, so the operation's parameters need not have one.
	loginInHeader := in.normalizedPath.hasSuffix("wssservice")
	in.needsWholeBody = in.needsWholeBody || !loginInHeader
	found, fallbackUser, err := in.readParameters(e, parameters)
	if err != nil {
		return err
	}

	expectsLogin := needsPassword && parameters != nil && in.normalizedPath.hasBodyLogins()
	switch {
	case len(found) == 0 && expectsLogin: // some services take parameters by position, so a password could have any name
		return errors.New("its login operation has no parameter named password")
	case len(found) == 0, len(found[passwordField]) == 0 && loginInHeader:
		return nil
	// Only BI Publisher and Analytics get the integration's password in the body. Another service might store or return it.
	case !in.normalizedPath.isPublisher() && !in.normalizedPath.isAnalytics():
		return errors.New("it has a login for BI Publisher or Analytics, but is addressed to another service")
	case len(found[passwordField]) != 1 || len(found[usernameField]) > 1:
		return errors.New("its operation does not have exactly one login")
	}

	username := fallbackUser // the parameter named username, which a few operations have instead of userID
	if len(found[usernameField]) > 0 {
		username = found[usernameField][0]
	}
	password := found[passwordField][0]
	in.addLogin(username, password)
	in.markForReplacement(password, passwordField)
	if username != nil {
		in.markForReplacement(username, usernameField)
	}

	in.BodyLogin = true
	in.NeedsPassword = in.NeedsPassword || needsPassword

	// An operation that needs a password is a login. The operation validateLogin only tests the login, and any other opens a session.
	if operation == "validatelogin" {
		in.ValidateOnlyLogins = append(in.ValidateOnlyLogins, in.Logins[len(in.Logins)-1])
	} else if needsPassword {
		in.OpensSession = true
	}
	return nil
}

// readParameters returns the children of the operation e that carry a login, by field, and records those that carry a session. It also
// returns the child named username, if any, because a few operations have that instead of userID.
func (in *soapInspector) readParameters(
	e *xmlElement, parameters map[string]loginField,
) (found map[loginField][]*xmlElement, fallbackUser *xmlElement, err error) {
	found = map[loginField][]*xmlElement{}
	err = in.doc.children(e, func(child *xmlElement) error {
		if len(in.Logins)+len(in.Sessions)+len(found[usernameField])+len(found[passwordField]) > maxLogins {
			return errTooManyLogins
		}

		name := strings.ToLower(child.Name.Local)
		if name == "username" {
			fallbackUser = child
		}

		if isSessionID(child) {
			err := in.doc.children(child, nil)
			if err == nil {
				in.addSession(child)
			}
			return err
		}

		kind := parameters[name]
		if kind == noField {
			return nil
		}
		found[kind] = append(found[kind], child)
		in.needsWholeBody = true
		return in.requirePlainText(child)
	})
	return found, fallbackUser, err
}

// markForReplacement marks the content of e to be replaced by the user name or password, as f selects. It expands <a/> to <a></a> and drops
// xsi:nil.
func (in *soapInspector) markForReplacement(e *xmlElement, f loginField) {
	tag := string(in.doc.text[e.startOffset:e.contentOffset])
	s := replacementSlot{from: e.startOffset, to: e.endOffset, field: f}
	if e.contentOffset == e.endOffset {
		name := tag[1:strings.IndexAny(tag, " \t\r\n/")]
		tag = strings.TrimSuffix(tag, "/>") + ">"
		s.suffix = "</" + name + ">"
	} else {
		s.to = bytes.LastIndexByte(in.doc.text[:e.endOffset], '<')
	}

	s.prefix = attribute.ReplaceAllStringFunc(tag, func(text string) string {
		if strings.HasSuffix(attribute.FindStringSubmatch(text)[1], ":nil") {
			return ""
		}
		return text
	})

	in.slots = append(in.slots, s)
}
