// Package wire reads the bodies of requests and writes answers, in the formats of Oracle's REST framework.
package wire

import (
	"encoding/json"
	"errors"
	"io"
	"mime"
	"net/http"
	"strconv"
	"strings"
)

// MaxRequestBody is the maximum size in bytes of a request body other than a SOAP message.
const MaxRequestBody = 1 << 20

// DecodeJSON decodes the JSON request body into each of the values.
func DecodeJSON(r *http.Request, values ...any) error {
	contentType, _, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
	if err != nil || !strings.HasSuffix(contentType, "json") {
		return errors.New("the Content-Type must be application/json")
	}

	var body json.RawMessage
	if err := json.NewDecoder(r.Body).Decode(&body); err != nil {
		return errors.New("the body is not JSON")
	}
	for _, value := range values {
		if err := json.Unmarshal(body, value); err != nil {
			return errors.New("the body is no object of the right form")
		}
	}

	return nil
}

// NaturalNumber parses text and reports whether it is a non-negative integer. It returns fallback if text is empty.
func NaturalNumber(text string, fallback int) (int, bool) {
	if text == "" {
		return fallback, true
	}
	n, err := strconv.Atoi(text)
	return n, err == nil && n >= 0
}

// WriteJSON writes body as JSON with the given status and content type.
func WriteJSON(w http.ResponseWriter, status int, contentType string, body any) {
	w.Header().Set("Content-Type", contentType)
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // ignore clients that have disconnected
}

// WriteBody writes a text response in UTF-8.
func WriteBody(w http.ResponseWriter, status int, contentType, body string) {
	w.Header().Set("Content-Type", contentType+";charset=UTF-8")
	w.WriteHeader(status)
	_, _ = io.WriteString(w, body)
}

// BearerToken returns the request's access token and reports whether it has one.
func BearerToken(r *http.Request) (value string, ok bool) {
	scheme, value, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	return strings.TrimSpace(value), strings.EqualFold(scheme, "Bearer")
}
