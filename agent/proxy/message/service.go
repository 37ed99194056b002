package message

import (
	"net/http"
	"path"
	"regexp"
	"strings"
)

// A Service is a request path in lower case, cleaned and stripped of ";name=value" parameters as a Java servlet container would do.
type Service string

var pathParameter = regexp.MustCompile(`;[^/]*`)

// ServiceOf returns the Service for a URL path, which must already be percent-decoded.
func ServiceOf(urlPath string) Service {
	if strings.Contains(urlPath, ";") {
		urlPath = pathParameter.ReplaceAllString(urlPath, "")
	}
	return Service(path.Clean("/" + strings.ToLower(urlPath)))
}

func (s Service) has(text string) bool    { return strings.Contains(string(s), text) }
func (s Service) under(root string) bool  { return strings.HasPrefix(string(s), root) }
func (s Service) ends(suffix string) bool { return strings.HasSuffix(string(s), suffix) }

func (s Service) isREST() bool { return s.has("restapi/") || s.has("/rest/") || s.under("/api/") }

// isFile reports whether the path transfers users' files: attachments, or documents in Oracle's content server (UCM).
func (s Service) isFile() bool { return s.isREST() && s.has("/enclosure/") || s.under("/cs/") }

func (s Service) isPublisher() bool { return s.under("/xmlpserver/") }
func (s Service) isAnalytics() bool { return s.under("/analytics") }

// DeclaresSOAP reports whether the header says that the request is SOAP.
func (s Service) DeclaresSOAP(header http.Header) bool {
	_, action := header["Soapaction"]
	media := MediaType(header.Get("Content-Type"))
	return !s.isFile() && (action || media == "application/soap+xml" || !s.isREST() &&
		(strings.HasSuffix(media, "xml") || media == "multipart/related" || strings.Contains(media, "soap") || strings.Contains(media, "fastinfoset")))
}

// MayBeSOAP reports whether a request body may be SOAP, and so must be searched for a login. Outside REST paths it ignores the media type,
// because curl and scripts send SOAP with arbitrary media types.
func (s Service) MayBeSOAP(header http.Header) bool {
	return !s.isFile() && (!s.isREST() || s.DeclaresSOAP(header) || strings.Contains(strings.ToLower(header.Get("Content-Type")), "xml"))
}

var loginParameter = regexp.MustCompile(`(?i)(^|[&;])(nqpassword|passwd|_xpass|j_password)=`)

// HasLoginParameter reports whether a query string or form body submits a password to one of Oracle's login pages.
func (s Service) HasLoginParameter(form []byte) bool {
	return (s.isPublisher() || s.isAnalytics() || s.ends("/j_security_check")) && loginParameter.Match(form)
}

var descriptionQuery = regexp.MustCompile(`(?i)(^|&)(\w*wsdl|xsd)($|[=&])`)

// IsDescription reports whether a GET with this query asks for a WSDL or a schema.
func (s Service) IsDescription(query string) bool {
	return !s.isREST() && !s.isFile() && (descriptionQuery.MatchString(query) || s.ends(".wsdl") || s.ends(".xsd") || s.ends("/wsdl") || s.has("/wsdl/"))
}
