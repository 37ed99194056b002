package patch

import (
	"fmt"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/input"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// Bounds and defaults of an endpoint.
const (
	defaultTimeout = 30 * time.Second
	maxTimeout     = 60 * time.Second
)

// Endpoint holds the fields that say how to reach a pod or an identity domain.
type Endpoint struct {
	URL     Field[string]
	CACert  Field[string]
	Timeout Field[time.Duration]
}

// apply returns e updated with the URL, timeout and CA certificate in p. If neither has a URL, the error ends with hint.
func (p Endpoint) apply(e store.Endpoint, hint string) (_ store.Endpoint, warnings []string, err error) {
	if e.URL, err = applyURL(e.URLFieldName, p.URL, e.URL, hint); err != nil {
		return e, nil, err
	}

	p.Timeout.Apply(&e.Timeout, defaultTimeout)
	if e.Timeout < time.Second || e.Timeout > maxTimeout {
		return e, nil, usererror.BadRequest("timeout must be from 1s to %s", clock.Span(maxTimeout))
	}

	e.CACert, warnings, err = ApplyCACert(p.CACert, e.CACert)
	return e, warnings, err
}

// applyToPod returns e updated with the fields of p. Unlike apply, it also accepts the URL of one of the pod's resources or pages, and
// shortens that URL to the pod's address.
func (p Endpoint) applyToPod(e store.Endpoint, hint string) (store.Endpoint, []string, error) {
	var shortened []string
	p.URL, shortened = cutPodPath(e.URLFieldName, p.URL)
	e, warnings, err := p.apply(e, hint)
	return e, append(shortened, warnings...), err
}

// ApplyPodURL returns the address of a pod from the named field, or stored if the field is omitted. If both are missing, the error ends
// with hint.
func ApplyPodURL(name string, f Field[string], stored, hint string) (url string, warnings []string, err error) {
	f, warnings = cutPodPath(name, f)
	url, err = applyURL(name, f, stored, hint)
	return url, warnings, err
}

// applyURL returns the address in the named field in its canonical form, or stored if the field is omitted.
func applyURL(name string, f Field[string], stored, hint string) (string, error) {
	switch {
	case f.Null:
		return "", errEmpty(name)
	case !f.Sent && stored == "":
		return "", usererror.BadRequest("%s is required: %s", name, hint)
	case !f.Sent:
		return stored, nil
	}

	url, err := oracle.ParseServerURL(f.Value)
	if err != nil {
		return "", usererror.BadRequest("%s %v", name, err)
	}
	return url, nil
}

// cutPodPath returns the named field with only the pod's address, and a warning if the field had a path. The warning does not quote the
// path, because an address from a browser can contain a session.
func cutPodPath(name string, f Field[string]) (_ Field[string], warnings []string) {
	text, cut := oracle.CutPodPath(f.Value)
	if !cut {
		return f, nil
	}

	address, err := oracle.ParseServerURL(text)
	if err != nil {
		return f, nil // applyURL reports the invalid URL later
	}
	return Set(address), []string{fmt.Sprintf("%s was shortened to the pod's address, %s, because the engine adds the path to each request", name, address)}
}

// ApplyCACert returns the certificates in f, or stored if f is omitted or has the same ones. Only a new value is validated, so that stored
// entries keep working.
func ApplyCACert(f Field[string], stored string) (text string, warnings []string, err error) {
	text = stored
	f.Apply(&text, "")
	text = strings.TrimSpace(text)
	if text == strings.TrimSpace(input.Normalize(stored)) {
		return stored, nil, nil
	}

	if len(text) > oracle.MaxCACert {
		return "", nil, usererror.BadRequest("ca_cert must have at most %d KiB: send only the CA of the pod or identity domain, "+
			"because the engine already trusts the system's bundle", oracle.MaxCACert>>10)
	}
	if _, err := oracle.ParseCACert(text); err != nil {
		return "", nil, usererror.BadRequest("%v", err)
	}

	if read, all := oracle.CountCACert(text); read < all {
		warnings = append(warnings, fmt.Sprintf("ca_cert: only %d of the %d certificates can be read, and the engine does not trust the others. "+
			"Replace the unreadable certificates", read, all))
	}
	return text, warnings, nil
}
