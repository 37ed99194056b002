// Package control is the HTTP API that controls a running simulator.
package control

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/domain"
	"vault-plugin-secrets-oracle-financials/oraclesim/pod"
	"vault-plugin-secrets-oracle-financials/oraclesim/users"
	"vault-plugin-secrets-oracle-financials/oraclesim/wire"
)

// control holds the handlers of the control port.
type control struct{ pod *pod.Pod }

// A route is one method and path of the control port. The result of handle is sent as JSON.
type route struct {
	pattern string
	body    string // names of the request body's fields, for the help text at GET /
	handle  func(*http.Request) (any, error)
}

func (c *control) routes() []route {
	list := []route{
		{"GET /pod", "", c.showPod},
		{"POST /down", "", c.portCall(c.pod.SetDown, c.pod.URL, true)},
		{"POST /up", "", c.portCall(c.pod.SetDown, c.pod.URL, false)},
		{"GET /clock", "", c.showClock},
		{"POST /clock", "advance", c.advanceClock},
		{"GET /switches", "", c.showSwitches},
		{"PATCH /switches", "any of the fields that GET shows", c.patchSwitches},
		{"GET /requests", "", c.listRequests},
		{"DELETE /logs", "", c.resetLogs},
		{"POST /report", "", c.runReport},
		{"GET /resources", "", c.listResources},
		{"POST /resources", "name module [attributes needs_finder]", c.addResource},
		{"DELETE /resources/{name}", "", c.removeResource},
		{"DELETE /modules/{module}", "", c.removeModule},
		{"GET /faults", "", c.listFaults},
		{"POST /faults", "kind [domain method path user skip count after_login status body retry_after location delay mib]", c.addFault},
		{"DELETE /faults", "", c.clearFaults},
		{"POST /faults/late", "", c.releaseLate},
	}

	return slices.Concat(list, c.userRoutes(), c.domainRoutes(), c.trustRoutes())
}

// New returns the handler of the control port for p.
func New(p *pod.Pod) http.Handler {
	c := &control{pod: p}
	mux := http.NewServeMux()
	var listing strings.Builder
	for _, r := range c.routes() {
		fmt.Fprintf(&listing, "%-46s %s\n", r.pattern, r.body)
		mux.HandleFunc(r.pattern, jsonHandler(r.handle))
	}

	mux.HandleFunc("GET /{$}", func(w http.ResponseWriter, _ *http.Request) {
		wire.WriteBody(w, http.StatusOK, wire.TypePlain, listing.String())
	})
	mux.HandleFunc("/", jsonHandler(func(r *http.Request) (any, error) {
		return nil, statusError{http.StatusNotFound, fmt.Errorf("there is no %s %s here: GET / lists what there is", r.Method, r.URL.Path)}
	}))
	return mux
}

type statusError struct {
	status int
	cause  error
}

func (e statusError) Error() string { return e.cause.Error() }
func (e statusError) Unwrap() error { return e.cause }

// jsonHandler returns a handler that sends the result or error of handle as JSON. Errors have status 400 by default.
func jsonHandler(handle func(*http.Request) (any, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		r.Body = http.MaxBytesReader(w, r.Body, wire.MaxRequestBody)
		value, err := handle(r)
		var refused statusError
		switch {
		case err == nil:
			wire.WriteJSON(w, http.StatusOK, wire.TypeJSON, value)
			return
		case errors.As(err, &refused):
		case errors.Is(err, users.ErrUnknownUser), errors.Is(err, domain.ErrUnknownClient), errors.Is(err, domain.ErrUnknownApplication),
			errors.Is(err, domain.ErrUnknownCertificate):
			refused = statusError{http.StatusNotFound, err}
		default:
			refused = statusError{http.StatusBadRequest, err}
		}

		wire.WriteJSON(w, refused.status, wire.TypeJSON, map[string]string{"error": refused.Error()})
	}
}

// decode parses the request body into v and rejects unknown fields. An empty body counts as an empty object. Errors never quote a
// value, because it may be a password.
func decode(r *http.Request, v any) error {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return errors.New("the body cannot be read or is larger than 1 MiB")
	}
	if len(bytes.TrimSpace(body)) == 0 {
		return nil
	}

	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.DisallowUnknownFields()
	err = decoder.Decode(v)
	if err == nil {
		_, err = decoder.Token()
		if errors.Is(err, io.EOF) {
			return nil
		}
		return errors.New("the body has more than one JSON value")
	}

	return decodeError(err)
}

func decodeError(err error) error {
	var wrongType *json.UnmarshalTypeError
	var syntax *json.SyntaxError
	switch {
	case errors.As(err, &wrongType) && wrongType.Field == "":
		return errors.New("the body is not a JSON object")
	case errors.As(err, &wrongType):
		return fmt.Errorf("field %q has the wrong type", wrongType.Field)
	case errors.As(err, &syntax), errors.Is(err, io.ErrUnexpectedEOF):
		return errors.New("the body is not valid JSON")
	}

	return errors.New(strings.TrimPrefix(err.Error(), "json: ")) // an unknown field or an invalid duration
}

func (c *control) showPod(*http.Request) (any, error) {
	answer := map[string]any{
		"url":     c.pod.URL(),
		"ca_cert": string(c.pod.CACertPEM()),
		"down":    c.pod.IsDown(),
		"now":     c.pod.Now(),
	}

	if c.pod.DomainURL() != "" {
		answer["domain_url"] = c.pod.DomainURL()
		answer["domain_down"] = c.pod.IsDomainDown()
		answer["fusion_scope"] = c.pod.Domain.FusionScope()
	}
	return answer, nil
}

// portCall returns a handler that opens or closes a port.
func (c *control) portCall(set func(down bool) error, url func() string, down bool) func(*http.Request) (any, error) {
	return func(*http.Request) (any, error) {
		if err := set(down); err != nil {
			return nil, statusError{http.StatusInternalServerError, err}
		}
		return map[string]any{"url": url(), "down": down}, nil
	}
}

func (c *control) showClock(*http.Request) (any, error) {
	return map[string]time.Time{"now": c.pod.Now()}, nil
}

func (c *control) advanceClock(r *http.Request) (any, error) {
	var body struct {
		Advance textDuration `json:"advance"`
	}
	if err := decode(r, &body); err != nil {
		return nil, err
	}
	if body.Advance == 0 {
		return nil, errors.New(`advance is needed, such as "80d"`)
	}

	c.pod.AdvanceClock(time.Duration(body.Advance))
	return c.showClock(r)
}

func (c *control) listRequests(*http.Request) (any, error) {
	return map[string]any{"requests": neverNull(c.pod.Requests())}, nil
}

func (c *control) resetLogs(*http.Request) (any, error) {
	c.pod.ResetLogs()
	return map[string]any{}, nil
}

func (c *control) runReport(*http.Request) (any, error) {
	return map[string]any{"replaced": neverNull(c.pod.RunExpiryReport())}, nil
}

// neverNull replaces a nil slice with an empty one, so that it is encoded as [] and not as null.
func neverNull[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}
