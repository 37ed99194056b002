package engine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// Fields is the body of a write or patch. A secret.Value is converted to plain text only for sending. In a patch, nil resets a field.
type Fields map[string]any

// Client returns the session's Vault client, for requests to other secrets engines.
func (e *Engine) Client() (*api.Client, error) { return e.vault.Client() }

// Read reads a path of a mount, and decodes the data of the response into out. A missing entry is a Fault of kind NotFound.
func (e *Engine) Read(ctx context.Context, mount, path string, query url.Values, out any) error {
	req, err := newRequest(mount, path, "read")
	if err != nil {
		return err
	}
	data, err := e.read(ctx, req, query)
	if err != nil {
		return err
	}
	return req.decode(data, out)
}

// List returns the names below a path of a mount, such as "policies".
func (e *Engine) List(ctx context.Context, mount, path string) ([]string, error) {
	req, err := newRequest(mount, path, "list")
	if err != nil {
		return nil, err
	}
	data, err := e.read(ctx, req, url.Values{"list": {"true"}})
	var response *api.ResponseError
	if errors.As(err, &response) && response.StatusCode == http.StatusNotFound && len(response.Errors) == 0 {
		return nil, nil // Vault's response to an empty list
	}
	if err != nil {
		return nil, err
	}
	var list struct {
		Keys []string `json:"keys"`
	}
	err = req.decode(data, &list)
	return list.Keys, err
}

// Write writes fields to a path of a mount, without a retry. Unless out is nil, it decodes the data of the response into out.
func (e *Engine) Write(ctx context.Context, mount, path string, fields Fields, out any) (warnings []string, err error) {
	return e.change(ctx, mount, path, "update", fields, out)
}

// Patch is like Write, but sends a JSON merge patch, which never creates an entry.
func (e *Engine) Patch(ctx context.Context, mount, path string, fields Fields, out any) (warnings []string, err error) {
	return e.change(ctx, mount, path, "patch", fields, out)
}

func (e *Engine) change(ctx context.Context, mount, path, capability string, fields Fields, out any) ([]string, error) {
	req, err := newRequest(mount, path, capability)
	if err != nil {
		return nil, err
	}
	data, warnings, err := e.write(ctx, req, fields)
	if err != nil || out == nil {
		return warnings, err
	}
	return warnings, req.decode(data, out)
}

// ValidName reports whether name is valid for an integration or another entry of the engine. Names become part of a Vault path, so a name
// such as "../creds/x" is invalid.
func ValidName(name string) bool { return namePattern.MatchString(name) }

func newRequest(mount, path, capability string) (call, error) {
	segments := strings.Split(path, "/")
	if slices.ContainsFunc(segments, func(segment string) bool { return !ValidName(segment) }) {
		return call{}, &Fault{Kind: Refused, Text: "the name is not valid: use letters, digits, _, - and ."}
	}
	return call{mount: mount, path: path, capability: capability, name: strings.Join(segments[1:], "/")}, nil
}

func (c call) decode(data []byte, out any) error {
	if data == nil {
		return unreadable(fmt.Errorf("read what %s answered: it has no data", c.fullPath()))
	}
	if err := json.Unmarshal(data, out); err != nil {
		return unreadable(fmt.Errorf("read what %s answered: %w", c.fullPath(), err))
	}
	return nil
}

// read returns the data of the response undecoded, so that numbers keep their precision.
func (e *Engine) read(ctx context.Context, req call, query url.Values) ([]byte, error) {
	client, err := e.vault.Client()
	if err != nil {
		return nil, noLogin(err)
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	response, err := client.Logical().ReadRawWithDataWithContext(ctx, req.fullPath(), query)
	if response != nil {
		defer response.Body.Close()
	}
	if err != nil {
		return nil, e.failed(client, req, err)
	}
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return nil, e.failed(client, req, err)
	}
	var envelope struct {
		Data json.RawMessage `json:"data"`
	}
	if err := json.Unmarshal(body, &envelope); err != nil {
		return nil, e.failed(client, req, err)
	}
	return envelope.Data, nil
}

// write sends a request once, and returns the data and warnings of the response. It does not use the Vault client's WriteRaw
// methods, because they cancel their context before the caller can read the body.
func (e *Engine) write(ctx context.Context, req call, fields Fields) (data []byte, warnings []string, err error) {
	client, err := e.vault.Client()
	if err != nil {
		return nil, nil, noLogin(err)
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	send := client.Logical().WriteWithContext
	if req.capability == "patch" {
		send = client.Logical().JSONMergePatch
	}
	body := Fields{}
	maps.Copy(body, fields)
	for name, value := range body {
		if hidden, ok := value.(secret.Value); ok {
			body[name] = hidden.Reveal()
		}
	}
	response, err := send(ctx, req.fullPath(), body)
	switch {
	case err != nil:
		return nil, nil, e.failed(client, req, err)
	case response == nil:
		return nil, nil, nil
	case response.Data == nil:
		return nil, response.Warnings, nil
	}
	if data, err = json.Marshal(response.Data); err != nil {
		return nil, nil, unreadable(err)
	}
	return data, response.Warnings, nil
}

// failed converts the error of a request to a Fault, and reports a 403 to the session.
func (e *Engine) failed(client *api.Client, req call, err error) *Fault {
	fault := req.fault(err)
	if fault.Kind == Denied {
		e.vault.Rejected()
	}
	if token := client.Token(); token != "" {
		// Redact the Vault token. Vault never includes it in an error, but a network proxy in front of Vault may.
		fault.Text = strings.ReplaceAll(fault.Text, token, "[redacted]")
	}
	return fault
}
