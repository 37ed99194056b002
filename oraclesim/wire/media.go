package wire

import (
	"mime"
	"net/http"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/oraclesim/switches"
)

// Media types of Oracle's ADF REST framework (Oracle REST guides, Media Types).
const (
	TypeCollection  = "application/vnd.oracle.adf.resourcecollection+json"
	TypeItem        = "application/vnd.oracle.adf.resourceitem+json"
	TypeDescription = "application/vnd.oracle.adf.description+json"
	typeError       = "application/vnd.oracle.adf.error+json"
	TypeJSON        = "application/json"
	TypePlain       = "text/plain"
	TypeHTML        = "text/html"
)

type acceptHeader struct {
	types []string
	// noBody reports whether the client wants only the status, which ADF expresses as "Accept: …resourceitem+json;q=0".
	noBody bool
}

func parseAccept(r *http.Request) acceptHeader {
	var a acceptHeader
	for part := range strings.SplitSeq(strings.Join(r.Header.Values("Accept"), ","), ",") {
		name, parameters, err := mime.ParseMediaType(part)
		if err != nil {
			continue
		}
		if strings.Trim(parameters["q"], "0.") == "" && parameters["q"] != "" {
			a.noBody = a.noBody || name == TypeItem
			continue
		}
		a.types = append(a.types, name)
	}

	return a
}

// choose returns the content type for a response, or "" if none is acceptable. The candidates are the resource's own media type
// (native) and application/json, which Oracle's REST framework allows in place of any of its types.
func (a acceptHeader) choose(native string) string {
	switch {
	case slices.Contains(a.types, native), len(a.types) == 0:
		return native
	case slices.Contains(a.types, TypeJSON):
		return TypeJSON
	case slices.Contains(a.types, "*/*"), slices.Contains(a.types, "application/*"):
		return native
	}
	return ""
}

// Answer writes a successful response in a media type that the client accepts, or 406 if there is none.
func Answer(w http.ResponseWriter, r *http.Request, s switches.Switches, native string, body any) {
	accept := parseAccept(r)
	if accept.noBody {
		w.WriteHeader(http.StatusOK)
		return
	}

	contentType := accept.choose(native)
	if contentType == "" {
		Problem{Status: http.StatusNotAcceptable, Detail: "None of the accepted media types can be produced."}.Write(w, r, s)
		return
	}
	WriteJSON(w, http.StatusOK, contentType, body)
}

// DefaultPage is the page size if a request has no limit parameter (Oracle HCM REST guide, Navigate a Collection).
const DefaultPage = 25
