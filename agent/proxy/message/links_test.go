package message_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"vault-plugin-secrets-oracle-financials/agent/proxy/message"
)

var links = message.LinkRewriter{PodHost: "pod.example", ProxyURL: "http://proxy"}

func editJSON(path string, r io.Reader) string {
	out, _ := io.ReadAll(links.RewriteJSONStream(message.NormalizePath(path), r))
	return string(out)
}

func TestJSONLinks(t *testing.T) {
	t.Parallel()
	for in, want := range map[string]string{
		"https://pod.example": "http://proxy", "HTTPS://POD.example:443/x": "http://proxy/x", `https:\/\/pod.example\/x`: `http:\/\/proxy\/x`,
		"https://pod.example:4430/": "", "https://pod.example.org/": "", "https://pod.example@other/": "", "https://pod.exa": "",
	} {
		for path, format := range map[string]string{
			"/x": `{"a\"":"\\","href":"%[1]s","meta":{"location":"%[1]s"},` +
				`"items":[{"links":[{"name":"%[1]s","href" : "%[2]s"}],"b":[{"href":"%[1]s"}]}]}`,
			"/hcmRestApi/scim/Users": `{"location":"%[1]s","meta":{"location":"%[2]s"}}`,
			"/invoices/describe":     `{"url":"%[1]s","servers":[{"url":"%[2]s"}]}`,
		} {
			if got := editJSON(path, strings.NewReader(fmt.Sprintf(format, in, in))); got != fmt.Sprintf(format, in, cmp.Or(want, in)) {
				t.Errorf("%s: got %s", in, got)
			}
		}
	}
}

// The result does not depend on the size of reads, and encoding/json sees the same tokens, except for the value of an href.
func FuzzJSONLinks(f *testing.F) {
	f.Add(`{"a":"https://pod.example","links":[{"href":"https://pod.example:443/a/long/path\"\\"},{"href":"https://pod.example"}]}`)
	f.Add(strings.Repeat("[", 1100) + `"a"]]}}"`)

	f.Fuzz(func(t *testing.T, in string) {
		out := editJSON("/", strings.NewReader(in))
		if slow := editJSON("/", iotest.OneByteReader(strings.NewReader(in))); slow != out || !strings.Contains(out, "proxy") && out != in {
			t.Fatalf("got %q, and %q byte by byte", out, slow)
		}
		if whole := links.RewriteJSON(message.NormalizePath("/"), []byte(in)); string(whole) != out {
			t.Fatalf("got %q, and %q in one piece", out, whole)
		}

		before, after := json.NewDecoder(strings.NewReader(in)), json.NewDecoder(strings.NewReader(out))
		for previous := json.Token(nil); ; {
			was, err := before.Token()
			if err != nil {
				return
			}
			if is, err := after.Token(); err != nil || is != was && previous != "href" {
				t.Fatalf("%v became %v, %v", was, is, err)
			}
			previous = was
		}
	})
}

// Each edit replaces the pod's address and nothing else.
func FuzzXMLLinks(f *testing.F) {
	f.Add(`<?xml version="1.0" encoding="latin1"?><definitions a="é"><a location="https://pod.example:443/x"/>` +
		`<Address xmlns="addressing"> https://pod.example</Address></definitions>`)

	f.Fuzz(func(t *testing.T, in string) {
		end := 0
		for _, e := range links.XMLEdits([]byte(in), "text/xml") {
			if old := strings.NewReplacer("\x00", "", `\`, "", ":443", "").Replace(in[e.From:e.To]); e.From < end ||
				!strings.EqualFold(old, "https://pod.example") {
				t.Fatalf("%q is replaced", old)
			}
			end = e.To
		}
	})
}

func TestVerifyWithholdsTheEndOfADamagedStream(t *testing.T) {
	t.Parallel()
	for _, coding := range []message.Coding{"gzip", "deflate", "br", "zstd"} {
		packed, _ := io.ReadAll(coding.Encode(strings.NewReader(strings.Repeat("journal ", 500))))
		for n := 1; n <= len(packed); n++ {
			got, err := io.ReadAll(coding.VerifyingReader(bytes.NewReader(packed[:n])))
			if whole := n == len(packed); (err == nil) != whole || bytes.Equal(got, packed[:n]) != whole {
				t.Errorf("%s: %d of %d bytes: %d passed, %v", coding, n, len(packed), len(got), err)
			}
		}
	}
}
