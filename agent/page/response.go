package page

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"strconv"

	"github.com/klauspost/compress/gzhttp"
)

// contentSecurityPolicy allows only styles, images and form targets of the same origin.
const contentSecurityPolicy = "default-src 'none'; style-src 'self'; img-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

func setSecurityHeaders(h http.Header) {
	h.Set("Content-Security-Policy", contentSecurityPolicy)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("X-Frame-Options", "DENY")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cross-Origin-Opener-Policy", "same-origin")
	h.Set("Cross-Origin-Resource-Policy", "same-origin")
	h.Set("Permissions-Policy", "camera=(), geolocation=(), microphone=()")
}

// render executes a template into a buffer before sending it, so that an error cannot produce half a page with status 200.
func (p *pages) render(w http.ResponseWriter, r *http.Request, status int, name string, view any) {
	var body bytes.Buffer
	if err := p.templates.ExecuteTemplate(&body, name, view); err != nil {
		p.log.Error("failed to render status page", "page", name, "error", err)
		http.Error(w, "The status page could not be created: see the agent's log.", http.StatusInternalServerError)
		return
	}
	h := w.Header()
	h.Set("Content-Type", "text/html; charset=utf-8")
	h.Set("Cache-Control", "private, no-cache")
	p.write(w, r, status, replaceControlChars(body.Bytes()))
}

// write sends body, or 304 if the client's ETag matches.
func (p *pages) write(w http.ResponseWriter, r *http.Request, status int, body []byte) {
	h := w.Header()
	tag := `W/"` + digest(body) + `"`
	if status == http.StatusOK {
		h.Set("ETag", tag)
		if r.Header.Get("If-None-Match") == tag {
			w.WriteHeader(http.StatusNotModified)
			return
		}
	}

	h.Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(status)
	if _, err := w.Write(body); err != nil {
		p.log.Debug("browser disconnected before it received the page", "error", err)
	}
}

func digest(content []byte) string {
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:8])
}

// compressed gzips the responses of next for clients that accept it. It uses the fastest level, because higher ones save little more.
func compressed(next http.Handler) http.Handler {
	// NewWrapper fails only for invalid options.
	wrap, _ := gzhttp.NewWrapper(gzhttp.CompressionLevel(gzip.BestSpeed), gzhttp.MinSize(0), gzhttp.EnableZstd(false))
	return wrap(next)
}
