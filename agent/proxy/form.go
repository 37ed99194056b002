package proxy

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"slices"

	"vault-plugin-secrets-oracle-financials/agent/proxy/message"
)

var (
	errLoginParameter = invalid(http.StatusBadRequest,
		"its query, form or cookie contains the password of a login: remove that parameter, because the proxy logs in, or use %s", reportService)
	errLoginPage = invalid(http.StatusBadRequest,
		"it is addressed to a login page: omit this step and call the service itself, because the proxy logs in with every request")
	errCompressedForm = invalid(http.StatusRequestEntityTooLarge,
		"a compressed form of this size cannot be inspected for a login: send it without Content-Encoding")
)

// rejectWebLoginRequest returns an error if the request has a login in its query or cookies, or posts to a login page. The proxy does not
// substitute the integration's password in such a request, because a web page may echo the password, and its HTTP status does not show
// whether the login failed.
func (x *exchange) rejectWebLoginRequest() error {
	r := x.request
	switch {
	case x.normalizedPath.HasLoginParameter(r.URL.RawQuery), slices.ContainsFunc(r.Header["Cookie"], x.normalizedPath.HasLoginParameter):
		return errLoginParameter
	case r.ContentLength != 0 && x.normalizedPath.IsLoginPage():
		return errLoginPage
	}
	return nil
}

// checkFormHasNoLogin returns an error if the buffered part of a form has a login. It makes the upload search the rest while that is forwarded.
func (b *body) checkFormHasNoLogin(service message.NormalizedPath, header http.Header) error {
	form := message.NewFormScanner(service, header)
	if form == nil || b.soap != nil || len(b.head) == 0 {
		return nil
	}

	search := func(piece []byte) error {
		if form.ScanForLogin(piece) {
			return errLoginParameter
		}
		return nil
	}

	coding, known := message.CodingOf(header)
	if coding == "" {
		b.upload.checkForLogin = search
		return search(b.head)
	}

	// Search only the buffered part of a compressed form. The rest cannot be searched while it is forwarded, because a decompressor reads
	// ahead of its output.
	decoded, err := coding.Decode(bytes.NewReader(b.head))
	if err == nil {
		_, err = io.Copy(writerFunc(search), decoded)
	}

	// A form that could not be searched to its end is refused, unless it may be an upload of files.
	switch {
	case errors.Is(err, errLoginParameter):
		return err
	case form.ServiceMayStoreFiles:
		return nil
	case !known:
		return errUnknownCoding
	case !b.fullyBuffered:
		return errCompressedForm
	case err != nil:
		return errDamaged
	}

	return nil
}

type writerFunc func([]byte) error

func (f writerFunc) Write(p []byte) (int, error) { return len(p), f(p) }
