package output_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/output"
)

func TestHeadline(t *testing.T) {
	t.Parallel()
	away := []output.FailedRequest{{Mount: "og", Message: "Vault is sealed: unseal it."}}
	ok := several(t, 2, account.SeverityOK, account.StateOK)
	locked := status(t, "of", "gl", account.SeverityCritical, account.StateLocked, "")
	expiring := status(t, "of", "ap", account.SeverityWarning, account.StateExpiring, "")

	unchecked := status(t, "of", "fa", account.SeverityUnknown, account.StateUnchecked, "")
	with := func(statuses ...estate.Status) []estate.Status { return append(ok[:2:2], statuses...) }
	for name, test := range map[string]struct {
		e    output.StatusView
		want string
	}{
		"nothing": {output.StatusView{}, "OK - no integrations"},
		"all ok":  {output.StatusView{Statuses: ok}, "OK - 2 of 2 ok"},
		"critical comes first": {
			output.StatusView{Statuses: with(expiring, locked, unchecked), Mounts: []string{"of"}},
			"CRITICAL - 2 of 5 with problems: gl locked, ap expiring",
		},
		"a warning":           {output.StatusView{Statuses: with(expiring), Mounts: []string{"of"}}, "WARNING - 1 of 3 with problems: ap expiring"},
		"unknown":             {output.StatusView{Statuses: with(unchecked), Mounts: []string{"of"}}, "UNKNOWN - 1 of 3 in an unknown state: fa unchecked"},
		"an unreadable mount": {output.StatusView{Statuses: ok, Faults: away}, "UNKNOWN - cannot be read: og: Vault is sealed: unseal it."},
		"two unreadable mounts": {
			output.StatusView{Faults: append(away[:1:1], away...)},
			"UNKNOWN - cannot be read: og: Vault is sealed: unseal it.; and 1 more",
		},
		"an unknown name": {
			output.StatusView{Mounts: []string{"of"}, Faults: []output.FailedRequest{{Mount: "of", IntegrationName: "xx", Message: "no such"}}},
			"UNKNOWN - cannot be read: xx: no such",
		},
		"critical and an unreadable mount": {
			output.StatusView{Statuses: with(locked), Faults: away, Mounts: []string{"of", "og"}},
			"CRITICAL - 1 of 3 with problems: of/gl locked; cannot be read: og: Vault is sealed: unseal it.",
		},
		"five are named": {
			output.StatusView{Statuses: several(t, 5, account.SeverityWarning, account.StateLimited)},
			"WARNING - 5 of 5 with problems: uaa limited, uab limited, uac limited, uad limited, uae limited",
		},
		"the sixth is counted": {
			output.StatusView{Statuses: several(t, 6, account.SeverityWarning, account.StateLimited)},
			"WARNING - 6 of 6 with problems: uaa limited, uab limited, uac limited, uad limited, uae limited, and 1 more",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got, _ := firstLine(t, test.e); got != "ORACLE-FINANCIALS "+test.want {
				t.Errorf("%s\nwant %s", got, "ORACLE-FINANCIALS "+test.want)
			}
		})
	}
}

func TestPerformanceData(t *testing.T) {
	t.Parallel()
	const rules = `,"rules":{"expiry_warning":1209600}`

	for name, test := range map[string]struct {
		e    output.StatusView
		want string
	}{
		"nothing": {output.StatusView{}, "critical=0;;;0;0 warning=0;;;0;0 unknown=0;;;0;0 ok=0;;;0;0"},
		"thresholds are ranges": {
			output.StatusView{Statuses: []estate.Status{status(t, "m", "gl", account.SeverityOK, account.StateOK, `"days_until_expiry":23`+rules)}},
			"critical=0;;;0;1 warning=0;;;0;1 unknown=0;;;0;1 ok=1;;;0;1 'gl days'=23;14:;0:",
		},
		"without rules there is no threshold": {
			output.StatusView{Statuses: []estate.Status{status(t, "m", "gl", account.SeverityCritical, account.StateExpired, `"days_until_expiry":-3`)}},
			"critical=1;;;0;1 warning=0;;;0;1 unknown=0;;;0;1 ok=0;;;0;1 'gl days'=-3;;0:",
		},
		"an unknown expiry has no value": {
			output.StatusView{Statuses: []estate.Status{status(t, "m", "gl", account.SeverityWarning, account.StateUnreachable, "")}},
			"critical=0;;;0;1 warning=1;;;0;1 unknown=0;;;0;1 ok=0;;;0;1",
		},
		"labels are escaped and ordered": {
			output.StatusView{Mounts: []string{"a", "b"}, Statuses: []estate.Status{
				status(t, "it's=1|2", "gl", account.SeverityOK, account.StateOK, `"days_until_expiry":1`),
				status(t, "b", "ap", account.SeverityUnknown, account.StateUnchecked, `"days_until_expiry":0`),
			}},
			"critical=0;;;0;2 warning=0;;;0;2 unknown=1;;;0;2 ok=1;;;0;2 'it''s_1/2/gl days'=1;;0: 'b/ap days'=0;;0:",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if _, got := firstLine(t, test.e); got != test.want {
				t.Errorf("%s\nwant %s", got, test.want)
			}
		})
	}
}

// Nagios reads only 8 KB, so more than 100 integrations get no values of their own.
func TestLargeEstateHasOnlyTotalsInPerformanceData(t *testing.T) {
	t.Parallel()
	_, hundred := firstLine(t, output.StatusView{Statuses: several(t, 100, account.SeverityOK, account.StateOK)})
	_, more := firstLine(t, output.StatusView{Statuses: several(t, 101, account.SeverityOK, account.StateOK)})
	if n := strings.Count(hundred, "days"); n != 100 {
		t.Errorf("%d of 100 are measured", n)
	}
	if more != "critical=0;;;0;101 warning=0;;;0;101 unknown=0;;;0;101 ok=101;;;0;101" {
		t.Errorf("101 are measured as %s", more)
	}
}

// Whatever the names and messages are, the output is short enough for Nagios to read all of it, and no line is cut.
func TestNagiosOutputFitsIn8KB(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		n       int
		name    string
		message string
		each    bool // each integration has its own performance data
	}{
		"a hundred with ordinary names": {
			100, "erp-integration-%03d",
			"Oracle refused the login of ERP_INTEGRATION: see why in Fusion's Security Console, and then write the password.",
			true,
		},
		"a hundred with long names": {100, "erp-integration-of-the-general-ledger-%03d", "Oracle refused the login.", false},
		"in another alphabet":       {90, "интеграция-%03d", strings.Repeat("Учётная запись заблокирована. ", 40), true},
		"a very long message":       {1, "gl-%03d", strings.Repeat("x", 9000), true},
	} {
		e := output.StatusView{Faults: []output.FailedRequest{{Mount: "og", Message: strings.Repeat("é", 5000)}}}
		for i := range row.n {
			s := status(t, "m", fmt.Sprintf(row.name, i), account.SeverityCritical, account.StateRejected, `"days_until_expiry":23`)
			s.Message = row.message
			e.Statuses = append(e.Statuses, s)
		}

		text := render(t, e, output.Nagios, output.Style{})
		lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")

		if len(text) >= 8192 {
			t.Errorf("%s: got %d bytes, want fewer than 8192", name, len(text))
		}
		if !utf8.ValidString(text) {
			t.Errorf("%s: output = %q, want valid UTF-8", name, text)
		}
		if !strings.HasSuffix(text, "\n") {
			t.Errorf("%s: last line = %q, want a newline after it", name, lines[len(lines)-1])
		}
		if !perfdata.MatchString(text) {
			t.Errorf("%s: output = %q, want a match of %s", name, text, perfdata)
		}
		if each := strings.Count(lines[0], " days'=") == row.n; each != row.each {
			t.Errorf("%s: each is measured: %t", name, each)
		}

		var more int
		if _, err := fmt.Sscanf(lines[len(lines)-1], "and %d more: run oracle-financials-agent status to see all", &more); err == nil {
			lines = lines[:len(lines)-1]
		}

		if listed := len(lines) - 1; listed < 2 || listed+more != row.n+1 {
			t.Errorf("%s: %d are told and %d counted", name, listed, more)
		}
	}
}

func TestNagiosOffersTheRestWithItsMounts(t *testing.T) {
	t.Parallel()
	view := output.StatusView{Mounts: []string{estate.DefaultMount, "erp-test"}}
	for i := range 200 {
		view.Faults = append(view.Faults, output.FailedRequest{Mount: "erp-test", IntegrationName: fmt.Sprint("gl-", i), Message: strings.Repeat("x", 80)})
	}

	var text strings.Builder
	if err := view.Write(&text, output.Nagios, output.Style{}); err != nil {
		t.Fatal(err)
	}

	if want := "status --mount oracle-financials --mount erp-test "; !strings.Contains(text.String(), want) {
		t.Errorf("want %q in:\n%s", want, text.String())
	}
}

func TestNagiosLongText(t *testing.T) {
	t.Parallel()
	e := sampleEstate(t)
	e.Statuses[0].Message, e.Statuses[2].Message = "never shown", "Do | this\nand that."
	e.Faults = []output.FailedRequest{{Mount: "og", Message: "away | far"}}

	_, long, _ := strings.Cut(render(t, e, output.Nagios, output.Style{}), "\n")
	want := "ap is expired (critical, why): Do / this and that.\n" +
		"ar is expiring (warning, why): What to do about ar.\n" +
		"fa is unchecked (unknown, why): What to do about fa.\n" +
		"og: away / far\n"
	if long != want {
		t.Errorf("%s\nwant:\n%s", long, want)
	}
}

// A message ends with its steps, so even the longest message must arrive whole.
func TestNagiosKeepsLongestMessage(t *testing.T) {
	t.Parallel()
	e := sampleEstate(t)
	message := strings.Repeat("Oracle ", accounttest.MaxWords-1) + "end."
	e.Statuses[2].Message = message

	if text := render(t, e, output.Nagios, output.Style{}); !strings.Contains(text, message) {
		t.Errorf("got %q, want the whole message", text)
	}
}

func TestNagiosFault(t *testing.T) {
	t.Parallel()
	var text strings.Builder
	if err := output.WriteNagiosFault(&text, "Vault | is\naway."); err != nil || text.String() != "ORACLE-FINANCIALS UNKNOWN - Vault / is away.\n" {
		t.Errorf("%q, %v", &text, err)
	}
}

// perfdata matches a first line that follows the Nagios plugin guidelines.
var perfdata = regexp.MustCompile(`^ORACLE-FINANCIALS (OK|WARNING|CRITICAL|UNKNOWN) - [^|\n]+ \| ` +
	`[a-z]+=\d+;;;0;\d+( [a-z]+=\d+;;;0;\d+){3}` +
	`( '([^'=|\n]|'')+'=-?\d+;(-?\d+:)?;0:)*\n`)

func FuzzNagios(f *testing.F) {
	f.Add("gl", "a message", "of", "away", 3, int64(86400))
	f.Add("a|b'=\n", "\x1b|", "'", "|\n|", -1, int64(-1))
	f.Fuzz(func(t *testing.T, name, message, mount, fault string, left int, warning int64) {
		s := estate.Status{Mount: mount, Name: name, Severity: account.SeverityWarning, Message: message, ExpiryDays: &left}
		e := output.StatusView{
			Statuses: []estate.Status{s},
			Mounts:   []string{"a", "b"},
			Faults:   []output.FailedRequest{{Mount: mount, IntegrationName: name, Message: fault}},
		}
		text := render(t, e, output.Nagios, output.Style{})
		if !perfdata.MatchString(text) || strings.Count(text, "|") != 1 || strings.Count(text, "\n") != 3 {
			t.Errorf("%q", text)
		}
	})
}
