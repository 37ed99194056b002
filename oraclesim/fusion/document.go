package fusion

import (
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
)

// maxDocuments is the number of uploads that the pod keeps.
const maxDocuments = 8

// A documentStore holds the most recent uploads. It is safe for concurrent use.
type documentStore struct {
	mu        sync.Mutex
	documents []document
}

type document struct {
	id      string
	content []byte
}

// add stores content and returns its ID. The ID is the SHA-256 in hexadecimal, so that a client can verify its upload.
func (s *documentStore) add(content []byte) string {
	id := fmt.Sprintf("%x", sha256.Sum256(content))
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.documents) == maxDocuments {
		s.documents = slices.Delete(s.documents, 0, 1)
	}
	s.documents = append(s.documents, document{id, content})
	return id
}

func (s *documentStore) get(id string) (content []byte, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, d := range s.documents {
		if d.id == id {
			return d.content, true
		}
	}
	return nil, false
}

// serveUpload serves the operation uploadFileToUcm.
func (s *documentStore) serveUpload(w http.ResponseWriter, m *message) {
	content, err := readUpload(m)
	if err != nil {
		writeFault(w, "env:Client", "The document cannot be read: "+err.Error())
		return
	}
	writeEnvelope(w, http.StatusOK, `<uploadFileToUcmResponse xmlns="`+erpTypes+`"><result>`+s.add(content)+`</result></uploadFileToUcmResponse>`)
}

// readUpload returns the content of the uploaded document, which is either inline Base64 or a separate MIME part.
func readUpload(m *message) ([]byte, error) {
	var request struct {
		Content *struct {
			Text    string `xml:",chardata"`
			Include *struct {
				Href string `xml:"href,attr"`
			} `xml:"http://www.w3.org/2004/08/xop/include Include"`
		} `xml:"document>Content"`
	}

	switch err := m.decoder.DecodeElement(&request, &m.operation); {
	case err != nil:
		return nil, err
	case request.Content == nil:
		return nil, errors.New("no element Content")
	case request.Content.Include == nil:
		return base64.StdEncoding.DecodeString(strings.Join(strings.Fields(request.Content.Text), ""))
	}

	id, err := url.PathUnescape(strings.TrimPrefix(request.Content.Include.Href, "cid:"))
	if err != nil {
		return nil, err
	}

	part, err := m.findPart(id)
	if err != nil {
		return nil, err
	}
	return io.ReadAll(part)
}

// serveDownload serves the operation getDocumentForDocumentId. The response is always MTOM.
func (s *documentStore) serveDownload(w http.ResponseWriter, m *message) {
	var request struct {
		ID string `xml:"documentId"`
	}
	err := m.decoder.DecodeElement(&request, &m.operation)

	content, ok := s.get(request.ID)
	if err != nil || !ok {
		writeFault(w, "env:Client", "There is no document with this ID.")
		return
	}
	writeMTOM(w, `<getDocumentForDocumentIdResponse xmlns="`+erpTypes+`"><result><Content xmlns="`+erpNamespace+`">`+
		includeFile+`</Content></result></getDocumentForDocumentIdResponse>`, content)
}
