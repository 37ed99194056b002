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
	return Service(path.Clean("/" + strings.ReplaceAll(strings.ToLower(urlPath), `\`, "/")))
}

func (s Service) has(text string) bool    { return strings.Contains(string(s), text) }
func (s Service) under(root string) bool  { return strings.HasPrefix(string(s), root) }
func (s Service) ends(suffix string) bool { return strings.HasSuffix(string(s), suffix) }

func (s Service) isREST() bool { return s.has("restapi/") || s.has("/rest/") || s.under("/api/") }

// transfersFiles reports whether the path transfers users' files: attachments, or documents in Oracle's content server (UCM).
func (s Service) transfersFiles() bool {
	return (s.isREST() && s.has("/enclosure/")) || s.under("/cs/")
}

// isContentService reports whether the path runs a service of the content server, instead of naming a document.
func (s Service) isContentService() bool { return s.under("/cs/idcplg") && !s.has("/webdav") }

// takesFile reports whether a request body is a user's file, which the proxy never changes. Not every body for the content server is a
// file: its path /cs/idcplg also takes SOAP messages, and receives files as the parts of a form.
func (s Service) takesFile(header http.Header) bool {
	if !s.under("/cs/") {
		return s.transfersFiles()
	}

	_, action := header["Soapaction"]
	switch media := MediaType(header.Get("Content-Type")); {
	case media == "multipart/form-data":
		return true
	case action, media == "application/soap+xml":
		return false
	default:
		return !s.isContentService() || media == "application/octet-stream"
	}
}

func (s Service) isPublisher() bool { return s.under("/xmlpserver/") }
func (s Service) isAnalytics() bool { return s.under("/analytics") }

// hasBodyLogins reports whether a login may be anywhere in the SOAP body.
func (s Service) hasBodyLogins() bool {
	return (s.isPublisher() || s.isAnalytics()) && !s.ends("wssservice")
}

// NeedsWholeBody reports whether the path and the header already show that Inspect needs the entire body to find the login.
func (s Service) NeedsWholeBody(header http.Header) bool {
	return s.hasBodyLogins() && s.DeclaresSOAP(header) && !strings.HasPrefix(MediaType(header.Get("Content-Type")), "multipart/")
}

// DeclaresSOAP reports whether the header says that the request is SOAP.
func (s Service) DeclaresSOAP(header http.Header) bool {
	_, action := header["Soapaction"]
	media := MediaType(header.Get("Content-Type"))
	return !s.takesFile(header) && (action || media == "application/soap+xml" || (!s.isREST() &&
		(strings.HasSuffix(media, "xml") || media == "multipart/related" || strings.Contains(media, "soap") || strings.Contains(media, "fastinfoset"))))
}

// MayBeSOAP reports whether a request body may be SOAP, and so must be searched for a login. Outside REST paths it ignores the media type,
// because curl and scripts send SOAP with arbitrary media types.
func (s Service) MayBeSOAP(header http.Header) bool {
	return !s.takesFile(header) &&
		(!s.isREST() || s.DeclaresSOAP(header) || strings.Contains(strings.ToLower(header.Get("Content-Type")), "xml"))
}

var descriptionQuery = regexp.MustCompile(`(?i)(^|&)(\w*wsdl|xsd)($|[=&])`)

// IsDescription reports whether a GET with this query asks for a WSDL or a schema.
func (s Service) IsDescription(query string) bool {
	return !s.isREST() && !s.transfersFiles() &&
		(descriptionQuery.MatchString(query) || s.ends(".wsdl") || s.ends(".xsd") || s.ends("/wsdl") || s.has("/wsdl/"))
}
