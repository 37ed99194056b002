package engine

import (
	"cmp"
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

	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// Fields is the body of a write or patch. A secret.Value is converted to plain text only for sending. In a patch, nil resets a field.
type Fields map[string]any

// Read reads a path of a mount, and decodes the data of the response into out. A missing entry is a Fault of kind NotFound.
func (c *Client) Read(ctx context.Context, mount, path string, query url.Values, out any) error {
	req, err := newRequest(mount, path, "read")
	if err != nil {
		return err
	}
	data, err := c.read(ctx, req, query)
	if err != nil {
		return err
	}
	return req.decode(data, out)
}

// List returns the names below a path of a mount, such as "policies".
func (c *Client) List(ctx context.Context, mount, path string) ([]string, error) {
	req, err := newRequest(mount, path, "list")
	if err != nil {
		return nil, err
	}

	data, err := c.read(ctx, req, url.Values{"list": {"true"}})
	var response *api.ResponseError
	if IsKind(err, NotFound) && errors.As(err, &response) && response.StatusCode == http.StatusNotFound && len(response.Errors) == 0 {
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

// Write writes fields to a path of a mount. Unless out is nil, it decodes the data of the response into out.
func (c *Client) Write(ctx context.Context, mount, path string, fields Fields, out any) (warnings []string, err error) {
	return c.writeOrPatch(ctx, mount, path, "update", fields, out)
}

// Patch is like Write, but sends a JSON merge patch, which never creates an entry.
func (c *Client) Patch(ctx context.Context, mount, path string, fields Fields, out any) (warnings []string, err error) {
	return c.writeOrPatch(ctx, mount, path, "patch", fields, out)
}

func (c *Client) writeOrPatch(ctx context.Context, mount, path, capability string, fields Fields, out any) ([]string, error) {
	req, err := newRequest(mount, path, capability)
	if err != nil {
		return nil, err
	}

	body := Fields{} // never nil, which would make the request a read
	maps.Copy(body, fields)
	response, err := c.send(ctx, req, nil, body)
	if err != nil || out == nil {
		return response.Warnings, err
	}
	return response.Warnings, req.decode(response.Data, out)
}

// ValidName reports whether name is valid for an integration or another entry of the engine. Names become part of a Vault path, so a name
// such as "../creds/x" is invalid.
func ValidName(name string) bool { return namePattern.MatchString(name) }

func newRequest(mount, path, capability string) (call, error) {
	segments := strings.Split(path, "/")
	if slices.ContainsFunc(segments, func(segment string) bool { return !ValidName(segment) }) {
		return call{}, &Fault{Kind: Refused, Text: "the name is not valid: use letters, digits, _, - and ."}
	}
	return call{mount: mount, path: path, capability: capability, entryName: strings.Join(segments[1:], "/")}, nil
}

func (c call) decode(data []byte, out any) error {
	if data == nil {
		return undecodableResponseFault(fmt.Errorf("read what %s returned: it has no data", c.fullPath()))
	}
	if err := json.Unmarshal(data, out); err != nil {
		return undecodableResponseFault(fmt.Errorf("read what %s returned: %w", c.fullPath(), err))
	}
	return nil
}

func (c *Client) read(ctx context.Context, req call, query url.Values) ([]byte, error) {
	response, err := c.send(ctx, req, query, nil)
	return response.Data, err
}

// ReadSecret reads a path of any secrets engine, such as KV. It returns nil if the path does not exist.
func (c *Client) ReadSecret(ctx context.Context, path string) (*api.Secret, error) {
	return c.readOrListSecret(ctx, path, "read", (*api.Logical).ReadWithContext)
}

// ListSecrets lists a path of any secrets engine. It returns nil if there is nothing below the path.
func (c *Client) ListSecrets(ctx context.Context, path string) (*api.Secret, error) {
	return c.readOrListSecret(ctx, path, "list", (*api.Logical).ListWithContext)
}

func (c *Client) readOrListSecret(
	ctx context.Context, path, capability string, get func(*api.Logical, context.Context, string) (*api.Secret, error),
) (found *api.Secret, err error) {
	mount, rest, _ := strings.Cut(path, "/")
	if fault := c.do(ctx, call{mount: mount, path: rest, capability: capability}, func(ctx context.Context, client *api.Client) error {
		found, err = get(client.Logical(), ctx, path)
		return err
	}); fault != nil {
		return nil, fault
	}
	return found, nil
}

// A reply is the body of a response. Data stays undecoded, so that numbers keep their precision.
type reply struct {
	Data     json.RawMessage `json:"data"`
	Warnings []string        `json:"warnings"`
}

// send sends a request to the engine. A nil body makes it a read.
func (c *Client) send(ctx context.Context, req call, query url.Values, body Fields) (reply, error) {
	req.mountAdvice = c.mountAdvice
	var response reply
	fault := c.do(ctx, req, func(ctx context.Context, client *api.Client) (err error) {
		response, err = req.exchange(ctx, client, query, body)
		return err
	})
	if fault == nil {
		return response, nil
	}

	if fault.Kind == Refused {
		_ = json.Unmarshal(response.Data, &fault.Details) // a refusal by Vault itself has none
	}
	return reply{}, fault
}

// exchange sends a request once. It also returns the body of an error response, which has the engine's error code.
func (c call) exchange(ctx context.Context, client *api.Client, query url.Values, body Fields) (reply, error) {
	request := client.NewRequest(http.MethodGet, "/v1/"+c.fullPath())
	maps.Copy(request.Params, query)
	isWrite := body != nil
	if isWrite {
		request.Method = http.MethodPut
		if err := request.SetJSONBody(revealed(body)); err != nil {
			return reply{}, err
		}
	}
	if c.capability == "patch" {
		request.Method = http.MethodPatch
		request.Headers.Set("Content-Type", "application/merge-patch+json")
	}

	response, err := client.RawRequestWithContext(ctx, request) //nolint:staticcheck // SA1019: the other methods drop the body of an error
	if response == nil {
		return reply{}, err
	}
	defer response.Body.Close()
	redactBody(err, body)

	text, readErr := io.ReadAll(response.Body)
	if namespace := namespaceOf(client); namespace != "" {
		// Remove the namespace from the paths in the commands that the engine suggests. In a shell with VAULT_NAMESPACE set, they would
		// otherwise name the namespace twice.
		text = []byte(shell.Mount(c.mount).WithoutNamespace(string(text), namespace))
	}

	// An empty body is valid in response to a write. For a read it is decoded anyway, which yields an error.
	var decoded reply
	if readErr == nil && (len(text) > 0 || !isWrite) {
		readErr = json.Unmarshal(text, &decoded)
	}
	if isWrite && string(decoded.Data) == "null" {
		decoded.Data = nil
	}
	if refusal, ok := errors.AsType[*api.ResponseError](err); ok && refusal.Errors == nil && decoded.Warnings != nil {
		// A 404 of the KV engine may have warnings but no list of errors. Add an empty list, because a response without one is assumed not
		// to come from Vault, but from something like a load balancer.
		refusal.Errors = []string{}
	}
	return decoded, cmp.Or(err, readErr)
}

// revealed returns a copy of body in which each secret.Value is replaced by its plain text.
func revealed(body Fields) Fields {
	plain := maps.Clone(body)
	for name, value := range body {
		if hidden, ok := value.(secret.Value); ok {
			plain[name] = hidden.Reveal()
		}
	}
	return plain
}

// redactBody removes the secrets of a request's body from the messages in err. Vault never repeats them, but a gateway in front of it may.
func redactBody(err error, body Fields) {
	response, ok := errors.AsType[*api.ResponseError](err)
	if !ok {
		return
	}

	for _, value := range body {
		if hidden, ok := value.(secret.Value); ok {
			for i, message := range response.Errors {
				response.Errors[i] = hidden.RedactJSON(message)
			}
		}
	}
}

// namespaceOf returns the Vault namespace of a client without slashes around it, or "" for the root.
func namespaceOf(client *api.Client) string { return strings.Trim(client.Namespace(), "/") }

// Namespace returns the Vault namespace in which the mounts are read, or "" for the root.
func (c *Client) Namespace() string {
	client, err := c.vault.Client()
	if err != nil {
		return ""
	}
	return namespaceOf(client)
}

// do makes every request to Vault. It calls send again while a quota refuses the request, and reports a 403 to the session. The wait for
// a quota does not count towards requestTimeout.
func (c *Client) do(ctx context.Context, req call, send func(context.Context, *api.Client) error) *Fault {
	client, err := c.vault.Client()
	if err != nil {
		return vaultLoginFault(err)
	}

	pacer, _ := c.pacers.LoadOrStore(req.mount, vaultauth.NewPacer(c.maxQuotaWait, c.onQuotaWait))
	err = pacer.(*vaultauth.Pacer).Do(ctx, func() error {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()
		return send(ctx, client)
	})
	if err == nil {
		return nil
	}

	fault := req.fault(err)
	if response, ok := errors.AsType[*api.ResponseError](err); ok {
		fault.HTTPStatus = response.StatusCode
	}

	if fault.Kind == Denied {
		c.vault.ReportForbidden()
	}
	if namespace := namespaceOf(client); namespace != "" {
		fault.Text = shell.Mount(req.mount).WithoutNamespace(fault.Text, namespace)
	}
	if token := client.Token(); token != "" {
		// Redact the Vault token. Vault never includes it in an error, but a network proxy in front of Vault may.
		fault.Text = strings.ReplaceAll(fault.Text, token, "[redacted]")
	}

	return fault
}
