package fusion

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/users"
	"vault-plugin-secrets-oracle-financials/oraclesim/wire"
)

// enclosurePath is the path of an attachment's file, relative to the attachment.
const enclosurePath = "/enclosure/FileContents"

// An attachment is an item of the child resource "attachments".
type attachment struct {
	ID          int    `json:"AttachedDocumentId"`
	FileName    string `json:"FileName"`
	ContentType string `json:"UploadedFileContentType"`
	URL         string `json:"Url"`
	Links       []link `json:"links"`

	content string
}

// newAttachments returns the two attachments that every row has. The self parameter is the URL of their collection. The files and the
// Url field contain the pod's URL, so that tests can check that a proxy does not rewrite business data.
func newAttachments(host, self string) []attachment {
	deepLink := "https://" + host + "/fscmUI/faces/deeplink?id=7"
	items := []attachment{
		{
			FileName:    "invoice.xml",
			ContentType: "application/xml",
			content:     `<Invoice><Source location="` + deepLink + `"/><URI>` + deepLink + `</URI></Invoice>`,
		},
		{FileName: "export.json", ContentType: wire.TypeJSON, content: `{"links":[{"rel":"self","href":"` + deepLink + `"}]}`},
	}

	for i := range items {
		href := self + "/" + strconv.Itoa(i+1)
		items[i].ID = i + 1
		items[i].URL = deepLink
		items[i].Links = []link{
			{Rel: "self", Href: href, Name: "attachments", Kind: "item"},
			{Rel: "enclosure", Href: href + enclosurePath, Name: "FileContents", Kind: "other"},
		}
	}

	return items
}

// serveAttachments serves a row's list of attachments, a single attachment, or an attachment's file, depending on the path.
func (a *API) serveAttachments(w http.ResponseWriter, r *http.Request, t target, user string) {
	switches := a.users.Switches()
	access := a.users.AccessTo(t.resource.Module, user)
	self := "https://" + r.Host + t.self
	items := newAttachments(r.Host, self)
	id, isFile := strings.CutSuffix(strings.Join(t.below, "/"), enclosurePath)
	n, err := strconv.Atoi(id)
	switch {
	case access == users.AccessDenied:
		wire.Forbidden(w, r, switches, wire.ForbiddenText)
	case access == users.AccessNoData:
		wire.NotFound(w)
	case len(t.below) == 0:
		wire.Answer(w, r, switches, wire.TypeCollection, collection[attachment]{
			Items: items,
			Count: len(items),
			Limit: wire.DefaultPage,
			Links: []link{{Rel: "self", Href: self, Name: "attachments", Kind: "collection"}},
		})
	case err != nil || n < 1 || n > len(items):
		wire.NotFound(w)
	case isFile:
		items[n-1].serveFile(w, r)
	default:
		wire.Answer(w, r, switches, wire.TypeItem, items[n-1])
	}
}

// serveFile serves the file, with support for ranges and conditional requests.
func (a attachment) serveFile(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", a.ContentType)
	w.Header().Set("Content-Disposition", "attachment; filename="+a.FileName)
	w.Header().Set("ETag", fmt.Sprintf(`"%x"`, sha256.Sum256([]byte(a.content))))
	http.ServeContent(w, r, "", time.Time{}, strings.NewReader(a.content))
}
