package e2etest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// Mount is one mount of the engine, with a client and its token.
type Mount struct {
	T          *testing.T
	Client     *api.Client
	Path       string
	Transcript *Transcript // may be nil
}

// NewMount mounts the engine at a path made from the test's name, and allows pods on localhost. It clears password_end_date, so that
// no test depends on the calendar.
func NewMount(t *testing.T, server *vaultdev.Server, suffix string) Mount {
	t.Helper()
	m := Mount{T: t, Client: server.Client(), Path: strings.ToLower(strings.NewReplacer("/", "-", "Test", "").Replace(t.Name())) + suffix}
	if err := vaultdev.Mount(t.Context(), m.Client, m.Path, PluginName, FirstVersion); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		select {
		case <-server.Exited():
			return
		default:
		}

		// Otherwise the mount's sweep would keep running on the shared Vault. The test's context has already ended.
		if err := m.Client.Sys().UnmountWithContext(context.WithoutCancel(t.Context()), m.Path); err != nil {
			t.Errorf("unmount %s: %v", m.Path, err)
		}
	})

	m.Write("config", Fields{"allowed_hosts": "localhost", "password_end_date": ""}).Want(http.StatusNoContent)
	return m
}

// NewVerifiedMount returns a mount with the integration "gl", its pod and its password. The pod has seen one login, the verification.
func NewVerifiedMount(t *testing.T, server *vaultdev.Server) (m Mount, pod *oraclesim.Server, password string) {
	t.Helper()
	password = NewPassword()
	pod = StartPod(t, oraclesim.User{Name: User, Password: password})
	m = NewMount(t, server, "")
	m.Write("integrations/gl", Integration(pod, User, password)).Want(http.StatusOK)
	return m, pod, password
}

// Answer is Vault's response to one request.
type Answer struct {
	T        *testing.T
	What     string
	Status   int
	Raw      []byte
	Data     map[string]any `json:"data"`
	Warnings []string       `json:"warnings"`
	Errors   []string       `json:"errors"`
}

// Read reads a path of the mount.
func (m Mount) Read(path string) Answer { return m.ReadWith(path, nil) }

// ReadWith reads a path with parameters.
func (m Mount) ReadWith(path string, query map[string][]string) Answer {
	return m.Ask("read", path, func(ctx context.Context, c *api.Logical, full string) error {
		_, err := c.ReadWithDataWithContext(ctx, full, query)
		return err
	})
}

// List lists a path.
func (m Mount) List(path string) Answer {
	return m.Ask("list", path, func(ctx context.Context, c *api.Logical, full string) error {
		_, err := c.ListWithContext(ctx, full)
		return err
	})
}

// Write writes a path.
func (m Mount) Write(path string, data Fields) Answer {
	return m.Ask("write", path, func(ctx context.Context, c *api.Logical, full string) error {
		_, err := c.WriteWithContext(ctx, full, data)
		return err
	})
}

// Patch changes some fields of a path.
func (m Mount) Patch(path string, data Fields) Answer {
	return m.Ask("patch", path, func(ctx context.Context, c *api.Logical, full string) error {
		_, err := c.JSONMergePatch(ctx, full, data)
		return err
	})
}

// Delete deletes a path.
func (m Mount) Delete(path string) Answer {
	return m.Ask("delete", path, func(ctx context.Context, c *api.Logical, full string) error {
		_, err := c.DeleteWithContext(ctx, full)
		return err
	})
}

// Ask sends one request through the API client and returns the raw response. The client itself hides the status of a success and
// the body of a 404.
func (m Mount) Ask(verb, path string, send func(context.Context, *api.Logical, string) error) Answer {
	m.T.Helper()
	got, err := m.Try(m.T.Context(), verb, path, send)
	if err != nil {
		m.T.Errorf("%s: %v: %s", got.What, err, got.Raw)
	}
	return got
}

// Try is like Ask, but does not fail the test. It returns an error if there is no response (Status is 0), or if the body is not JSON.
func (m Mount) Try(ctx context.Context, verb, path string, send func(context.Context, *api.Logical, string) error) (Answer, error) {
	got := Answer{T: m.T, What: verb + " " + path}
	client := m.Client.WithResponseCallbacks(func(response *api.Response) {
		got.Status = response.StatusCode
		got.Raw, _ = io.ReadAll(response.Body)
		response.Body = io.NopCloser(bytes.NewReader(got.Raw))
	})

	err := send(ctx, client.Logical(), m.Path+"/"+path)
	m.Transcript.add(path, got.Status, got.Raw)
	if got.Status == 0 {
		return got, fmt.Errorf("no answer: %w", err)
	}
	decoder := json.NewDecoder(bytes.NewReader(got.Raw))
	decoder.UseNumber()
	if err := decoder.Decode(&got); err != nil && len(got.Raw) > 0 {
		return got, fmt.Errorf("the answer is not JSON: %w", err)
	}
	return got, nil
}

// Want stops the test unless the answer has this status.
func (a Answer) Want(status int) Answer {
	a.T.Helper()
	if a.Status != status {
		a.T.Fatalf("%s: status %d, want %d: %s", a.What, a.Status, status, a.Raw)
	}
	return a
}

// Has reports every field that differs from want. A nil value means that the field must be absent.
func (a Answer) Has(want Fields) Answer {
	a.T.Helper()
	for name, value := range want {
		got, found := a.Data[name]
		if value == nil && found {
			a.T.Errorf("%s: %s is %v, want it absent (message: %v)", a.What, name, got, a.Data["message"])
		}
		if value != nil && fmt.Sprint(got) != fmt.Sprint(value) {
			a.T.Errorf("%s: %s is %v, want %v (message: %v)", a.What, name, got, value, a.Data["message"])
		}
	}
	return a
}

// HasMessage fails the test unless one of the errors or warnings contains text.
func (a Answer) HasMessage(text string) Answer {
	a.T.Helper()
	if !slices.ContainsFunc(slices.Concat(a.Errors, a.Warnings), func(s string) bool { return strings.Contains(s, text) }) {
		a.T.Errorf("%s: want an error or a warning with %q, got %q %q", a.What, text, a.Errors, a.Warnings)
	}
	return a
}

// Text returns one field as a string.
func (a Answer) Text(name string) string { return fmt.Sprint(a.Data[name]) }

// VaultAction returns the action of a status or, if that is a command of the agent, the vault command in its first warning.
func (a Answer) VaultAction() string {
	if action := a.Text("action"); !strings.HasPrefix(action, "oracle-financials-agent ") {
		return action
	}

	_, rest, _ := strings.Cut(a.Text("warnings"), "`")
	command, _, _ := strings.Cut(rest, "`")
	return command
}

// CheckWhenAllowed repeats a check until the lockout guard allows its login. An unanswered login blocks the next one for a moment.
func (m Mount) CheckWhenAllowed(name string) (got Answer) {
	m.T.Helper()
	Await(m.T, "the end of the time in which a lost login may arrive", func() bool {
		got = m.Write("check/"+name, nil).Want(http.StatusOK)
		return !slices.ContainsFunc(got.Warnings, func(w string) bool { return strings.Contains(w, "may be running until") })
	})
	return got
}

// WantNothingStored checks that no path shows the integration "gl", or any other.
func WantNothingStored(t *testing.T, m Mount) {
	t.Helper()
	for _, path := range []string{"integrations", "creds", "connector", "status"} {
		m.Read(path + "/gl").Want(http.StatusNotFound)
	}
	for _, path := range []string{"integrations", "creds", "status"} {
		m.List(path).Want(http.StatusNotFound)
	}
	m.Read("report").Want(http.StatusOK).Has(Fields{"counts": map[string]any{}, "integrations": []any{}})
}

// PasswordPolicy writes a Vault password policy named after the mount. Its passwords consist of the letters in small, capitals
// and digits.
func (m Mount) PasswordPolicy(small string, length int) {
	m.T.Helper()
	rules := fmt.Sprintf("length = %d\n", length)
	for _, charset := range []string{small, "ABCDEFGHIJKLMNOPQRSTUVWXYZ", "0123456789"} {
		rules += fmt.Sprintf("rule \"charset\" {\n charset = %q\n min-chars = 1\n}\n", charset)
	}
	_, err := m.Client.Logical().WriteWithContext(m.T.Context(), "sys/policies/password/"+m.Path, map[string]any{"policy": rules})
	MustDo(m.T, err)
}
