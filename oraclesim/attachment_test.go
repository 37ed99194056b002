package oraclesim_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const attachments = root + "/invoices/300000000000001/child/attachments"

func TestAttachmentsContainPodURLAndSupportRanges(t *testing.T) {
	t.Parallel()
	sim := start(t, oraclesim.Config{})
	var list struct{ Items []struct{ Links []restLink } }
	must(t, json.Unmarshal([]byte(get(attachments).do(t, sim).body), &list))
	if len(list.Items) != 2 {
		t.Fatalf("got %d attachments, want 2", len(list.Items))
	}

	for i, contentType := range []string{"application/xml", "application/json"} {
		links := list.Items[i].Links
		if item := get(linkPath(sim, links, "self")).do(t, sim); !strings.Contains(item.body, `"Url":"`+sim.URL()) {
			t.Errorf("Url does not name the pod: %s", item.body)
		}

		download := get(linkPath(sim, links, "enclosure"))
		file := download.do(t, sim)
		if file.header.Get("Content-Type") != contentType || !strings.Contains(file.body, sim.URL()) {
			t.Fatalf("file = %v, want %s that names the pod", file, contentType)
		}

		download.header = map[string]string{"Range": "bytes=10-49", "If-Range": file.header.Get("ETag")}
		if got := download.do(t, sim); got.status != http.StatusPartialContent || got.body != file.body[10:50] {
			t.Errorf("range = %v, want 206 with %q", got, file.body[10:50])
		}
	}
}

func TestAttachmentErrors(t *testing.T) {
	t.Parallel()
	sim := start(t, oraclesim.Config{})
	for _, below := range []string{"/0", "/3", "/1/enclosure/Other"} {
		wantStatus(t, get(attachments+below).do(t, sim), http.StatusNotFound)
	}
	wantStatus(t, call{path: attachments}.do(t, sim), http.StatusUnauthorized)
	wantStatus(t, get(root+"/suppliers/1/child/attachments").do(t, sim), http.StatusForbidden)
}
