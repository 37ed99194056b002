package mounttest

import (
	"context"
	"strings"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// codeKey is the context key of the *usererror.Code that RecordCode sets. Concurrent requests each have their own.
type codeKey struct{}

// RecordCode is the backend.Options.OnError that RefusedAs needs. A test that builds its own backend must set it.
func RecordCode(ctx context.Context, err error) {
	if code, ok := ctx.Value(codeKey{}).(*usererror.Code); ok {
		*code = usererror.CodeOf(err)
	}
}

// RefusedAs makes a request that must fail with the given code and its HTTP status, and returns the error's text. The text must
// contain each of names: a field, an entry, a path or a date, but no wording.
func (m *Mount) RefusedAs(want usererror.Code, operation logical.Operation, path string, data map[string]any, names ...string) string {
	m.T.Helper()
	var code usererror.Code
	status, text := statusOf(m.do(context.WithValue(m.T.Context(), codeKey{}, &code), operation, path, data))
	if code != want || status != want.Status() {
		m.T.Fatalf("%s %s: got %d %s %q, want %d %s", operation, path, status, code, text, want.Status(), want)
	}
	for _, name := range names {
		if !strings.Contains(text, name) {
			m.T.Errorf("%s %s: %q does not name %s", operation, path, text, name)
		}
	}
	return text
}
