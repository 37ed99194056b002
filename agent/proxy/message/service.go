package message

import (
	"net/http"
	"path"
	"regexp"
	"strings"
)

// A NormalizedPath is a request path in lower case, cleaned and stripped of ";name=value" parameters as a Java servlet container would do.
type NormalizedPath string

var pathParameter = regexp.MustCompile(`;[^/]*`)

// NormalizePath returns the NormalizedPath for a URL path, which must already be percent-decoded.
func NormalizePath(urlPath string) NormalizedPath {
	if strings.Contains(urlPath, ";") {
		urlPath = pathParameter.ReplaceAllString(urlPath, "")
	}
	return NormalizedPath(path.Clean("/" + strings.ReplaceAll(strings.ToLower(urlPath), `\`, "/")))
}

func (s NormalizedPath) contains(text string) bool    { return strings.Contains(string(s), text) }
func (s NormalizedPath) hasPrefix(root string) bool   { return strings.HasPrefix(string(s), root) }
func (s NormalizedPath) hasSuffix(suffix string) bool { return strings.HasSuffix(string(s), suffix) }

func (s NormalizedPath) isREST() bool {
	return s.contains("restapi/") || s.contains("/rest/") || s.hasPrefix("/api/")
}

// transfersFiles reports whether the path transfers users' files: attachments, or documents in Oracle's content server (UCM).
func (s NormalizedPath) transfersFiles() bool {
	return (s.isREST() && s.contains("/enclosure/")) || s.hasPrefix("/cs/")
}

// isContentService reports whether the path runs a service of the content server, instead of naming a document.
func (s NormalizedPath) isContentService() bool {
	return s.hasPrefix("/cs/idcplg") && !s.contains("/webdav")
}

// takesFile reports whether a request body is a user's file, which the proxy never changes. Not every body for the content server is a
// file: its path /cs/idcplg also takes SOAP messages, and receives files as the parts of a form.
func (s NormalizedPath) takesFile(header http.Header) bool {
	if !s.hasPrefix("/cs/") {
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

func (s NormalizedPath) isPublisher() bool { return s.hasPrefix("/xmlpserver/") }
func (s NormalizedPath) isAnalytics() bool { return s.hasPrefix("/analytics") }

// hasBodyLogins reports whether a login may be anywhere in the SOAP body.
func (s NormalizedPath) hasBodyLogins() bool {
	return (s.isPublisher() || s.isAnalytics()) && !s.hasSuffix("wssservice")
}

// NeedsWholeBody reports whether the path and the header already show that Inspect needs the entire body to find the login.
func (s NormalizedPath) NeedsWholeBody(header http.Header) bool {
	return s.hasBodyLogins() && s.DeclaresSOAP(header) && !strings.HasPrefix(MediaType(header.Get("Content-Type")), "multipart/")
}

// DeclaresSOAP reports whether the header says that the request is SOAP.
func (s NormalizedPath) DeclaresSOAP(header http.Header) bool {
	_, action := header["Soapaction"]
	media := MediaType(header.Get("Content-Type"))
	return !s.takesFile(header) && (action || media == "application/soap+xml" || (!s.isREST() &&
		(strings.HasSuffix(media, "xml") || media == "multipart/related" || strings.Contains(media, "soap") || strings.Contains(media, "fastinfoset"))))
}

// MayBeSOAP reports whether a request body may be SOAP, and so must be searched for a login. Outside REST paths it ignores the media type,
// because curl and scripts send SOAP with arbitrary media types.
func (s NormalizedPath) MayBeSOAP(header http.Header) bool {
	return !s.takesFile(header) &&
		(!s.isREST() || s.DeclaresSOAP(header) || strings.Contains(strings.ToLower(header.Get("Content-Type")), "xml"))
}

var descriptionQuery = regexp.MustCompile(`(?i)(^|&)(\w*wsdl|xsd)($|[=&])`)

// IsDescription reports whether a GET with this query asks for a WSDL or a schema.
func (s NormalizedPath) IsDescription(query string) bool {
	return !s.isREST() && !s.transfersFiles() &&
		(descriptionQuery.MatchString(query) || s.hasSuffix(".wsdl") || s.hasSuffix(".xsd") || s.hasSuffix("/wsdl") || s.contains("/wsdl/"))
}
