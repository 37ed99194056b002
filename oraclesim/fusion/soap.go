package fusion

import (
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/oraclesim/wire"
)

const (
	// erpService is the path for uploading files such as journals (Oracle Financials SOAP guide, ERP Integration Service,
	// importBulkData).
	erpService   = "/fscmService/ErpIntegrationService"
	erpNamespace = "http://xmlns.oracle.com/apps/financials/commonModules/shared/model/erpIntegrationService/"
	erpTypes     = erpNamespace + "types/"
	// maxMessage is the maximum size in bytes of a SOAP message, which may contain a whole file.
	maxMessage = 1 << 30
	typeXML    = "text/xml"
)

func isERPService(path string) bool { return strings.TrimSuffix(path, "/") == erpService }

// isPublisher reports whether path belongs to a v2 SOAP service of BI Publisher, Oracle's reporting tool.
func isPublisher(path string) bool {
	name, ok := strings.CutPrefix(strings.TrimSuffix(path, "/"), "/xmlpserver/services/v2/")
	return ok && slices.Contains([]string{"ReportService", "CatalogService", "ScheduleService", "SecurityService"}, name)
}

// isMessage reports whether r is a SOAP request. Its body may be large and may contain credentials.
func isMessage(r *http.Request) bool {
	return r.Method == http.MethodPost && (isERPService(r.URL.Path) || isPublisher(r.URL.Path))
}

// BodyLimit returns the maximum size of the body of r, in bytes.
func BodyLimit(r *http.Request) int64 {
	if isMessage(r) {
		return maxMessage
	}
	return wire.MaxRequestBody
}

// withMessageLogin authenticates a SOAP message. Credentials may be in the Authorization header, in a UsernameToken or, for BI
// Publisher, in the body. It is not known which of these a real pod prefers, so all credentials that are present must be valid.
// Checking stops at the first failure.
func (a *API) withMessageLogin(w http.ResponseWriter, r *http.Request, next func(http.ResponseWriter, *http.Request, string)) {
	user, accepted := a.authenticate(r)
	if !accepted && r.Header.Get("Authorization") != "" {
		wire.Unauthorized(w)
		return
	}

	m := peekMessage(r)
	if m.token != nil {
		user, accepted = a.users.LoginWith(m.token.Username, m.token.Password, r)
		if !accepted {
			writeFault(w, "wsse:FailedAuthentication", "FailedAuthentication : The security token cannot be authenticated.")
			return
		}
	}

	if isPublisher(r.URL.Path) {
		user, accepted = a.publisherLogin(m, r, user)
		if !accepted {
			writeFault(w, "env:Server", "AccessDeniedException: Failed to log into BI Publisher: invalid username or password.")
			return
		}
	}

	if !accepted {
		wire.Unauthorized(w)
		return
	}
	next(w, r, user)
}

// publisherLogin logs in with the operation's userID and password parameters. If both are empty and the request has an access token,
// it accepts the token's user, whose name is passed as caller.
func (a *API) publisherLogin(m *message, r *http.Request, caller string) (user string, accepted bool) {
	var login struct {
		User     string `xml:"userID"`
		Password string `xml:"password"`
	}
	if m.operation.Name.Local == "" || m.decoder.DecodeElement(&login, &m.operation) != nil {
		return "", false
	}
	if login.User+login.Password == "" && strings.HasPrefix(r.Header.Get("Authorization"), "Bearer ") {
		return caller, true
	}

	return a.users.LoginWith(login.User, login.Password, r)
}

func (a *API) serveSOAP(w http.ResponseWriter, r *http.Request, user string) {
	if text, ok := serviceDescription(r); ok {
		wire.WriteBody(w, http.StatusOK, typeXML, text)
		return
	}
	if r.Method != http.MethodPost {
		wire.MethodNotAllowed(w, r, a.users.Switches(), "POST")
		return
	}

	switch m := peekMessage(r); {
	case isERPService(r.URL.Path) && m.operation.Name.Local == "uploadFileToUcm":
		a.documents.serveUpload(w, m)
	case isERPService(r.URL.Path) && m.operation.Name.Local == "getDocumentForDocumentId":
		a.documents.serveDownload(w, m)
	case isPublisher(r.URL.Path) && m.operation.Name.Local == "runReport":
		writeReport(w, user)
	default:
		a.serveLength(w, r)
	}
}

// writeReport writes the response of runReport: a CSV file that names the user who ran it.
func writeReport(w http.ResponseWriter, user string) {
	writeEnvelope(w, http.StatusOK, `<runReportResponse xmlns="http://xmlns.oracle.com/oxp/service/v2"><runReportReturn><reportBytes>`+
		base64.StdEncoding.EncodeToString([]byte("USER\n"+user+"\n"))+
		`</reportBytes><reportContentType>text/csv</reportContentType></runReportReturn></runReportResponse>`)
}

// serveLength discards the message and responds with its length in bytes.
func (a *API) serveLength(w http.ResponseWriter, r *http.Request) {
	length, err := io.Copy(io.Discard, r.Body)
	if err != nil {
		wire.BadRequest("The message did not come to its end.").Write(w, r, a.users.Switches())
		return
	}
	writeEnvelope(w, http.StatusOK, fmt.Sprintf(`<received xmlns="urn:oraclesim">%d</received>`, length))
}
