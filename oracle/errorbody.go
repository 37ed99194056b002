package oracle

import (
	"bytes"
	"encoding/json"
	"net/http"
	"regexp"
	"slices"
	"strings"
)

var htmlTitle = regexp.MustCompile(`(?is)<title[^>]*>(.*?)</title>`)

// errorBodyMessage extracts the message from an error body in JSON, HTML or plain text.
func errorBodyMessage(header http.Header, body []byte) string {
	if looksLikeHTML(header, body) {
		if title := htmlTitle.FindSubmatch(body); title != nil {
			return "an HTML page with the title " + trimAndQuote(string(title[1]))
		}
		return "an HTML page"
	}

	// An array may hold rows of business data.
	isArray := json.Unmarshal(body, new([]json.RawMessage)) == nil
	if texts := errorBodyMessages(body); len(texts) > 0 && !isArray {
		return texts[0]
	}
	return ""
}

// onlyStatus matches a text that says no more than the status 401 or 403, such as "Error 401--Unauthorized".
var onlyStatus = regexp.MustCompile(`(?i)^(\PL|https?|error|status|unauthori[sz]ed|forbidden|authori[sz]ation|authentication|required)*$`)

// markup matches the beginning of a page, or a closing tag.
var markup = regexp.MustCompile(`^\s*<|</\w+>`)

// denialMessage returns the explanation in the body of a 401 or 403, or "" if there is none. An HTML page does not count as an explanation,
// but plain text that a server labels as HTML does.
func denialMessage(header http.Header, body []byte) string {
	texts := slices.DeleteFunc(errorBodyMessages(body), onlyStatus.MatchString)
	if len(texts) == 0 || (looksLikeHTML(header, body) && markup.MatchString(texts[0])) {
		return ""
	}

	// Put the error's "title" member before the most specific message, which may say only what to do while the title names the cause.
	if title := objectFrom(body).text("title"); slices.Contains(texts, title) && !strings.Contains(texts[0], title) {
		return title + ": " + texts[0]
	}
	return texts[0]
}

// errorBodyMessages returns the messages of a body in JSON or plain text, the most specific first. Servers mislabel both, so the content decides.
func errorBodyMessages(body []byte) []string {
	body = bytes.TrimSpace(bytes.TrimPrefix(body, []byte("\ufeff")))
	if json.Valid(body) || bytes.HasPrefix(body, []byte("{")) {
		return jsonMessages(body, maxMessageDepth)
	}
	return []string{string(body)}
}

// maxMessageDepth is how many objects and arrays may surround a message.
const maxMessageDepth = 4

// messageMembers lists the members of a JSON error that hold a message or further errors, the most specific first. They cover:
//
//   - ADF, o:errorDetails[].detail (ADF REST guide), whose status is a string on some pods and a number on others;
//   - Fusion SCIM, Errors[].description (Reset User Password, Common Features REST guide), and detail beside it;
//   - an identity domain's SCIM, detail (REST API responses, OCI IAM; RFC 7644, 3.12);
//   - OAuth, error_description, else the code in error (RFC 6749, 5.2);
//   - gateways and sign-on services, such as message, error.message and cause[].message.
//
// Status and codes are not read: the HTTP status says the same, and their types differ from server to server.
var messageMembers = []string{
	"o:errorDetails", "Errors", "errors", "cause", "description", "detail", "error_description", "message", "errorMessage", "reason",
	"title", "error",
}

// jsonMessages returns the texts in value that messageMembers lead to.
func jsonMessages(value []byte, depth int) (texts []string) {
	var text string
	if json.Unmarshal(value, &text) == nil && text != "" {
		return []string{text}
	}
	if depth == 0 || len(value) == 0 {
		return nil
	}

	var inner []json.RawMessage
	if json.Unmarshal(value, &inner) != nil {
		failure := objectFrom(value)
		for _, name := range messageMembers {
			inner = append(inner, failure[name])
		}
	}

	for _, element := range inner {
		texts = append(texts, jsonMessages(element, depth-1)...)
	}
	return texts
}

func trimAndQuote(text string) string { return `"` + strings.TrimSpace(text) + `"` }
