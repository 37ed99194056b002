package backend_test

import (
	"flag"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

var update = flag.Bool("update", false, "write the gallery of errors to testdata instead of comparing it")

const galleryFile = "testdata/errors.txt"

// maxErrorWords limits an error or warning of the gallery. Oracle's own words do not count.
const maxErrorWords = 75

// A mistake sends requests to an empty mount, and returns the error or the warnings of the last one.
type mistake func(m *mounttest.Mount) string

// gallery lists the errors and warnings that a newcomer is most likely to meet.
var gallery = []struct {
	title string
	make  mistake
}{
	{"The password is wrong", writing("password", "Wrong-Horse-1")},
	{"The @ before the password's file is missing", writing("password", "password.txt")},
	{"A 401 explains itself", writingTo(http.StatusUnauthorized, `{"error":"User account is locked"}`)},
	{"The same wrong password is written again", func(m *mounttest.Mount) string {
		writing("password", "Wrong-Horse-1")(m)
		return writing("password", "Wrong-Horse-1")(m)
	}},
	{"A third password is tried", func(m *mounttest.Mount) string {
		writing("password", "Wrong-Horse-1")(m)
		writing("password", "Wrong-Horse-2")(m)
		return writing("password", "Wrong-Horse-3")(m)
	}},
	{"The host is not allowed", writing("server_url", "https://erp.example.com")},
	{"The pod has a private CA", writing("ca_cert", "")},
	{"The pod cannot be reached", func(m *mounttest.Mount) string {
		m.Sim.Close()
		return writing("modules", "GL")(m)
	}},
	{"The pod shows a maintenance page", func(m *mounttest.Mount) string {
		inject(m, oraclesim.Fault{Kind: oraclesim.FaultMaintenancePage})
		return writing("modules", "GL")(m)
	}},
	{"The server has none of the resources", writingTo(http.StatusNotFound, "")},
	{"The server returns other JSON", writingTo(http.StatusOK, `{"data":[]}`)},
	{"The probe is a describe action", writing("probes", "GL=latest/ledgersLOV/describe")},
	{"A user of Payables is written without modules", func(m *mounttest.Mount) string {
		mounttest.Must(m.T, m.Sim.Pod().SetPrivilege(mounttest.User, oraclesim.GeneralLedger, oraclesim.AccessDenied))
		return writing("owner", "Payables")(m)
	}},
	{"The user lacks one of its modules", func(m *mounttest.Mount) string {
		mounttest.Must(m.T, m.Sim.Pod().SetPrivilege(mounttest.User, oraclesim.Payables, oraclesim.AccessDenied))
		return writing("modules", "GL,AP")(m)
	}},
	{"The connector's fields are written to config", func(m *mounttest.Mount) string {
		return said(m, logical.UpdateOperation, "config", map[string]any{
			"oracle-financials-server-url": m.Sim.URL(),
			"oracle-financials-username":   mounttest.User,
			"oracle-financials-password":   mounttest.Password,
		})
	}},
	{"An API token is sent", writing("oracle-financials-api-token", "0123456789")},
	{"A rotation is requested without a directory", func(m *mounttest.Mount) string {
		m.Write()
		return said(m, logical.UpdateOperation, "rotate/gl", nil)
	}},
	{"Warning: the password has no date", writing("password_set_time", "")},
	{"Warning: a schedule is written without a directory", func(m *mounttest.Mount) string {
		m.Write()
		return said(m, logical.UpdateOperation, "policies/default", map[string]any{"rotation_period": "30d"})
	}},
	{"Warning: a check follows a rejected login", func(m *mounttest.Mount) string {
		m.Write()
		rejectStoredPassword(m)
		return said(m, logical.UpdateOperation, "check/gl", nil)
	}},
}

// writing returns the first write of an integration, which is right except for one field.
func writing(field, value string) mistake {
	return func(m *mounttest.Mount) string {
		dated := map[string]any{"password_set_time": mounttest.FormatTime(time.Now())}
		return said(m, logical.UpdateOperation, "integrations/gl", m.Fields(dated, map[string]any{field: value}))
	}
}

// writingTo returns the first write of an integration whose server gives one response to every request.
func writingTo(status int, body string) mistake {
	return func(m *mounttest.Mount) string {
		server := startFixedServer(m.T, status, body)
		return said(m, logical.UpdateOperation, "integrations/gl", m.Fields(server.fields()))
	}
}

var (
	localAddress = regexp.MustCompile(`(localhost|127\.0\.0\.1|\[::1\]):\d+`)
	timeStamp    = regexp.MustCompile(`\d{4}-\d\d-\d\dT[\d:]+Z`)
	x509Cause    = regexp.MustCompile(`x509: [^)]*`) // it depends on the operating system
	quotation    = regexp.MustCompile(`Oracle says: "[^"]*"\.`)
	droppedWords = regexp.MustCompile(`(?i)\b(program|answer|authorit|Oracle refus)`)
)

func TestErrorGallery(t *testing.T) {
	t.Parallel()
	var got strings.Builder
	for _, entry := range gallery {
		text := entry.make(mounttest.NewTLSMount(t))
		text = localAddress.ReplaceAllString(text, "POD")
		text = timeStamp.ReplaceAllString(text, "TIME")
		text = x509Cause.ReplaceAllString(text, "x509: …")
		fmt.Fprintf(&got, "-------- %s --------\n%s\n", entry.title, text)

		sentences, _, _ := strings.Cut(text, "This path accepts") // people search a list of fields, and do not read it
		if words := len(strings.Fields(quotation.ReplaceAllString(sentences, ""))); words == 0 || words > maxErrorWords {
			t.Errorf("%s: got %d words, want 1 to %d", entry.title, words, maxErrorWords)
		}
		if word := droppedWords.FindString(text); word != "" {
			t.Errorf("%s: got %q, want the manual's word", entry.title, word)
		}
	}

	if *update {
		mounttest.Must(t, os.WriteFile(galleryFile, []byte(got.String()), 0o600))
	}

	want, err := os.ReadFile(galleryFile)
	mounttest.Must(t, err)
	if diff := cmp.Diff(string(want), got.String()); diff != "" {
		t.Errorf("the errors differ from %s (-want +got); if they are better, run the test with -update:\n%s", galleryFile, diff)
	}
}
