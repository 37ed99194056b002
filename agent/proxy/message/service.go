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

func (p NormalizedPath) contains(text string) bool    { return strings.Contains(string(p), text) }
func (p NormalizedPath) hasPrefix(root string) bool   { return strings.HasPrefix(string(p), root) }
func (p NormalizedPath) hasSuffix(suffix string) bool { return strings.HasSuffix(string(p), suffix) }

func (p NormalizedPath) isREST() bool {
	return p.contains("restapi/") || p.contains("/rest/") || p.hasPrefix("/api/")
}

// transfersFiles reports whether the path transfers users' files: attachments, or documents in Oracle's content server (UCM).
func (p NormalizedPath) transfersFiles() bool {
	return (p.isREST() && p.contains("/enclosure/")) || p.hasPrefix("/cs/")
}

// isContentService reports whether the path runs a service of the content server, instead of naming a document.
func (p NormalizedPath) isContentService() bool {
	return p.hasPrefix("/cs/idcplg") && !p.contains("/webdav")
}

// takesFile reports whether a request body is a user's file, which the proxy never changes. Not every body for the content server is a
// file: its path /cs/idcplg also takes SOAP messages, and receives files as the parts of a form.
func (p NormalizedPath) takesFile(header http.Header) bool {
	if !p.hasPrefix("/cs/") {
		return p.transfersFiles()
	}

	_, action := header["Soapaction"]
	switch media := MediaType(header.Get("Content-Type")); {
	case media == "multipart/form-data":
		return true
	case action, media == "application/soap+xml":
		return false
	default:
		return !p.isContentService() || media == "application/octet-stream"
	}
}

func (p NormalizedPath) isPublisher() bool { return p.hasPrefix("/xmlpserver/") }
func (p NormalizedPath) isAnalytics() bool { return p.hasPrefix("/analytics") }

// hasBodyLogins reports whether a login may be anywhere in the SOAP body.
func (p NormalizedPath) hasBodyLogins() bool {
	return (p.isPublisher() || p.isAnalytics()) && !p.hasSuffix("wssservice")
}

// NeedsWholeBody reports whether the path and the header already show that Inspect needs the entire body to find the login.
func (p NormalizedPath) NeedsWholeBody(header http.Header) bool {
	return p.hasBodyLogins() && p.DeclaresSOAP(header) && !strings.HasPrefix(MediaType(header.Get("Content-Type")), "multipart/")
}

// DeclaresSOAP reports whether the header says that the request is SOAP.
func (p NormalizedPath) DeclaresSOAP(header http.Header) bool {
	_, action := header["Soapaction"]
	media := MediaType(header.Get("Content-Type"))
	return !p.takesFile(header) && (action || media == "application/soap+xml" || (!p.isREST() &&
		(strings.HasSuffix(media, "xml") || media == "multipart/related" || strings.Contains(media, "soap") || strings.Contains(media, "fastinfoset"))))
}

// MayBeSOAP reports whether a request body may be SOAP, and so must be searched for a login. Outside REST paths it ignores the media type,
// because curl and scripts send SOAP with arbitrary media types.
func (p NormalizedPath) MayBeSOAP(header http.Header) bool {
	return !p.takesFile(header) &&
		(!p.isREST() || p.DeclaresSOAP(header) || strings.Contains(strings.ToLower(header.Get("Content-Type")), "xml"))
}

var descriptionQuery = regexp.MustCompile(`(?i)(^|&)(\w*wsdl|xsd)($|[=&])`)

// IsDescription reports whether a GET with this query asks for a WSDL or a schema.
func (p NormalizedPath) IsDescription(query string) bool {
	return !p.isREST() && !p.transfersFiles() &&
		(descriptionQuery.MatchString(query) || p.hasSuffix(".wsdl") || p.hasSuffix(".xsd") || p.hasSuffix("/wsdl") || p.contains("/wsdl/"))
}
