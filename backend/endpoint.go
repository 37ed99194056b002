package backend

import (
	"fmt"
	"maps"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// mergeEndpoint applies the request's URL, ca_cert and timeout to e. If the URL is missing, the error ends with the hint.
func mergeEndpoint(e store.Endpoint, f fields, hint string) (_ store.Endpoint, warnings []string, err error) {
	if err := refuseNull(f, e.Field); err != nil {
		return e, nil, err
	}

	if text, sent := f[e.Field].(string); sent {
		if e.URL, err = oracle.ParseServerURL(text); err != nil {
			return e, nil, usererror.BadRequest("%s %v", e.Field, err)
		}
	}

	if e.URL == "" {
		return e, nil, usererror.BadRequest("%s is required: %s", e.Field, hint)
	}

	set(f, "timeout", &e.Timeout, defaultTimeout)
	if e.Timeout < time.Second || e.Timeout > maxTimeout {
		return e, nil, usererror.BadRequest("timeout must be from 1s to %s", clock.Span(maxTimeout))
	}

	e.CACert, warnings, err = readCACert(f, e.CACert)
	return e, warnings, err
}

// mergePodEndpoint is like mergeEndpoint, but also accepts the URL of one of the pod's resources or pages.
func mergePodEndpoint(e store.Endpoint, f fields, hint string) (store.Endpoint, []string, error) {
	f, shortened := withPodAddress(f, e.Field)
	e, warnings, err := mergeEndpoint(e, f, hint)
	return e, append(shortened, warnings...), err
}

// withPodAddress returns f with the pod's address in the named field, and a warning if the field had a path. The warning does not quote the
// path, because an address from a browser can contain a session.
func withPodAddress(f fields, name string) (_ fields, warnings []string) {
	text, cut := oracle.CutPodPath(get(f, name, ""))
	if !cut {
		return f, nil
	}

	address, err := oracle.ParseServerURL(text)
	if err != nil {
		return f, nil // the caller refuses the field
	}

	f = maps.Clone(f)
	f[name] = address
	return f, []string{fmt.Sprintf("%s was shortened to the pod's address, %s, because the engine adds the path to each request", name, address)}
}

// readCACert returns the request's ca_cert, or old if it is omitted or unchanged. Only a new value is validated, so that stored
// entries keep working.
func readCACert(f fields, old string) (text string, warnings []string, err error) {
	text = old
	set(f, "ca_cert", &text, "")
	text = strings.TrimSpace(text)
	if text == strings.TrimSpace(normalizeText(old)) {
		return old, nil, nil
	}
	if len(text) > maxCACert {
		return "", nil, usererror.BadRequest("ca_cert must be at most %d bytes of PEM", maxCACert)
	}
	if _, err := oracle.ParseCACert(text); err != nil {
		return "", nil, usererror.BadRequest("%v", err)
	}

	if read, all := oracle.CountCACert(text); read < all {
		warnings = append(warnings, fmt.Sprintf("ca_cert: only %d of the %d certificates can be read, "+
			"and the engine does not trust the others: replace them", read, all))
	}
	return text, warnings, nil
}
