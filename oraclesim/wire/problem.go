package wire

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"vault-plugin-secrets-oracle-financials/oraclesim/switches"
)

// Challenge is the WWW-Authenticate header of a 401. The realm comes from the only real 401 that was captured, which had no body.
// The other two schemes were reported without their parameters.
const Challenge = `Basic realm="owsm", Bearer, oit`

// ForbiddenText is Oracle's wording of a 403 (Oracle REST guides, Status Codes).
const ForbiddenText = "You may not have the necessary roles and privileges to use this REST resource."

// adfProblem is the error body of ADF, Oracle's REST framework. ADF encodes the HTTP status as a string.
type adfProblem struct {
	Title   string      `json:"title"`
	Status  string      `json:"status"`
	Details []adfDetail `json:"o:errorDetails"`
}

type adfDetail struct {
	Detail string `json:"detail"`
	Code   string `json:"o:errorCode,omitempty"`
}

// A Problem is an error response.
type Problem struct {
	Status int
	Code   string // o:errorCode, may be empty
	Detail string
}

// Unauthorized writes a 401. It is the same for missing credentials, a wrong password, and an unknown, locked, expired or disabled
// user.
func Unauthorized(w http.ResponseWriter) {
	w.Header().Set("WWW-Authenticate", Challenge)
	w.WriteHeader(http.StatusUnauthorized)
}

// Write sends p as a JSON error if the client asked for that format or s.ErrorBodyWithoutAccept is set. Otherwise it sends plain
// text, as Oracle's REST framework does.
func (p Problem) Write(w http.ResponseWriter, r *http.Request, s switches.Switches) {
	if s.ErrorBodyWithoutAccept || wantsStructuredErrors(r) {
		writeADFProblem(w, p)
		return
	}
	WriteBody(w, p.Status, TypePlain, p.Detail+"\n")
}

// wantsStructuredErrors reports whether r accepts ADF's error type or requests version 4 or later of the REST framework.
func wantsStructuredErrors(r *http.Request) bool {
	version, err := strconv.Atoi(r.Header.Get("REST-Framework-Version"))
	return (err == nil && version >= 4) || slices.Contains(parseAccept(r).types, typeError)
}

// Forbidden writes a 403 in the body format that s.ForbiddenBody selects.
func Forbidden(w http.ResponseWriter, r *http.Request, s switches.Switches, detail string) {
	p := Problem{Status: http.StatusForbidden, Detail: detail}
	if s.ForbiddenBody == switches.BodyADF {
		p.Write(w, r, s)
		return
	}
	WriteForm(w, s.ForbiddenBody, p.Status, p.Detail)
}

// WriteForm writes a response in the given format, regardless of the Accept header.
func WriteForm(w http.ResponseWriter, form switches.BodyForm, status int, detail string) {
	switch form {
	case switches.BodyADF:
		writeADFProblem(w, Problem{Status: status, Detail: detail})
	case switches.BodyPlain:
		WriteBody(w, status, TypePlain, detail+"\n")
	case switches.BodyHTML:
		page := fmt.Sprintf("<!DOCTYPE html><html><head><title>%d %s</title></head><body>%s</body></html>\n",
			status, http.StatusText(status), detail)
		WriteBody(w, status, TypeHTML, page)
	default: // BodyEmpty
		w.WriteHeader(status)
	}
}

func writeADFProblem(w http.ResponseWriter, p Problem) {
	body := adfProblem{
		Title:   http.StatusText(p.Status),
		Status:  strconv.Itoa(p.Status),
		Details: []adfDetail{{Detail: p.Detail, Code: p.Code}},
	}
	WriteJSON(w, p.Status, typeError, body)
}

// BadRequest returns a problem with status 400.
func BadRequest(detail string) Problem { return Problem{Status: http.StatusBadRequest, Detail: detail} }

// MethodNotAllowed writes a 405 that lists the allowed methods.
func MethodNotAllowed(w http.ResponseWriter, r *http.Request, s switches.Switches, allowed string) {
	w.Header().Set("Allow", allowed)
	Problem{Status: http.StatusMethodNotAllowed, Detail: "The simulator serves " + allowed + " only here."}.Write(w, r, s)
}

// NotFound writes a 404 in plain text, as real pods do for unknown resources.
func NotFound(w http.ResponseWriter) { WriteBody(w, http.StatusNotFound, TypePlain, "Not Found\n") }

// RetryAfter sets the Retry-After header if s.RetryAfter is not empty.
func RetryAfter(w http.ResponseWriter, s switches.Switches) {
	if s.RetryAfter != "" {
		w.Header().Set("Retry-After", s.RetryAfter)
	}
}

// MaintenancePage is the page of a pod in maintenance.
const MaintenancePage = "<!DOCTYPE html><html><head><title>Scheduled Maintenance</title></head><body>" +
	"Oracle Applications Cloud is unavailable because of planned maintenance.</body></html>\n"
