package importer

import (
	"encoding/csv"
	"fmt"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"

	"vault-plugin-secrets-oracle-financials/internal/input"
)

const (
	pod    = "https://a.example.com"
	canary = "Canary-7kq2Lm"
)

func options() Options {
	return Options{Now: time.Date(2026, 12, 25, 0, 0, 0, 0, time.UTC), DefaultsByField: map[string]string{"server_url": pod}}
}

func read(t *testing.T, text string, o Options) ParsedSource {
	t.Helper()
	source, err := ReadCSV([]byte(text), o)
	if err != nil {
		t.Fatal(err)
	}
	return source
}

// values returns the fields of each user, or the position of its error.
func values(source ParsedSource, fields ...string) (rows []string) {
	for _, u := range source.Users {
		var row []string
		for _, field := range fields {
			row = append(row, u.get(field))
		}

		if u.Err != nil {
			place, _, _ := strings.Cut(u.Err.Error(), ":")
			row = []string{"error", u.Where, place}
		}
		rows = append(rows, strings.Join(row, " "))
	}
	return rows
}

func equal(t *testing.T, got []string, want ...string) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
}

func TestCSVDialectsAndEncodingsGiveSameUsers(t *testing.T) {
	const header, body = "username,password,owner\n", "GL,\"a\"\"b€1\",Jürgen\nAP,0012e3,\n"
	const clean = header + body
	replace := func(from, to string) string { return strings.ReplaceAll(clean, from, to) }
	files := map[string]string{
		"clean": clean, "semicolons": replace(",", ";"), "tabs": replace(",", "\t"),
		"CRLF": replace("\n", "\r\n"), "CR": replace("\n", "\r"), "no last line end": strings.TrimSpace(clean),
		"sep line": "sep=~\n" + replace(",", "~"), "title": "\"Users, \"\"all\"\"; 2026\"\nOwner,Name,Policy,Pod\n\n" + clean,
		"empty rows": replace("\n", "\n,,\n \n"), "empty columns": replace("\n", ",,\n"), "short row": replace("e3,", "e3"),
		"empty columns below the header": header + strings.ReplaceAll(body, "\n", ",\n"),
		"empty first column":             "," + replace("\n", "\n,"), "repeated header": clean + header, "fence": "```csv\n" + clean + "```\n",
		"other labels": "User Name ,PWD,OWNER\n" + body,
		"total":        clean + "Total,,2\n",
		"decomposed":   replace("ü", "u\u0308"), "spaces": replace("GL", "\u00a0GL "), "line break": replace("Jürgen", "\"Jürgen\n\""),
	}

	for name, e := range map[string]encoding.Encoding{
		"UTF-8 with mark":    unicode.UTF8BOM,
		"UTF-16LE with mark": unicode.UTF16(unicode.LittleEndian, unicode.UseBOM),
		"UTF-16BE with mark": unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
	} {
		files[name], _ = e.NewEncoder().String(clean)
	}

	for name, text := range files {
		t.Run(name, func(t *testing.T) {
			equal(t, values(read(t, text, options()), "name", "username", "password", "owner"), `gl GL a"b€1 Jürgen`, "ap AP 0012e3 ")
		})
	}
}

func TestBadRowFailsAloneWithPosition(t *testing.T) {
	for row, column := range map[string]string{
		"B,,": "B", ",b,": "A", "B, b,": "B", "B,b ,": "B", "B,b\u200b,": "B",
		"B,b,c,": "D", "B,b,c,d": "D", "a,a,": "A", "B," + canary + ",it is " + canary: "C", "B;b;c": "B", canary + ",B,": "A",
	} {
		t.Run(row, func(t *testing.T) {
			source := read(t, "user,password,description\nA,a,\n\n"+row+"\nC,c,5\n", options())
			equal(t, values(source, "username"), "A", "error row 4 column "+column, "C")
		})
	}
}

func TestDuplicates(t *testing.T) {
	const text = "user,password,url\nA,1,\na,2,A.example.com:443/fscmUI\nB,1,\nB,1,b.example.com\n"
	o := options()
	o.NameTemplate = "{pod}-{name}"
	equal(t, values(read(t, text, o), "name"), "error row 2 column A", "error row 3 column A", "a-b", "b-b")
}

func TestMapAndSet(t *testing.T) {
	o := options()
	o.LabelsByField = map[string]string{"username": "name", "password": "Kennwort", "policy": ""}
	o.DefaultsByField["owner"] = "Finance"
	source := read(t, "Name;KENNWORT;Owner;Policy;Modules\nA;1;;old one;\"gl; AP\"\nB;2;Tax;;General Ledger/AR FA\n", o)
	equal(t, values(source, "name", "password", "owner", "policy", "modules"), "a 1 Finance  GL,AP", "b 2 Tax  GL,AR,FA")
}

func TestUnusableFiles(t *testing.T) {
	for text, want := range map[string]string{
		"": "empty", "user,password\n": "no users", "A," + canary: "no header", "PK\x03\x04" + canary: ".xlsx",
		"user,secret\nA,1": "--map password", "user,password,Password\nA,1,2": "column B and column C",
		"user,password\nA,1" + strings.Repeat(",", maxColumns): "line 2 has more than 16384 columns",
		strings.Repeat("x", MaxBytes+1):                        "8 MiB", "user,password\n" + strings.Repeat("A,1\n", MaxUsers+1): "10000",
	} {
		_, err := ReadCSV([]byte(text), options())
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), canary) {
			t.Errorf("%.30q: got %v, want %q", text, err, want)
		}
	}
}

func TestJSONIsNotTakenForCSV(t *testing.T) {
	for _, text := range []string{`[{"username": "A", "password": "1"}]`, "\ufeff{\r\n  \"username\": \"A\",\r\n  \"password\": \"1\"\r\n}"} {
		if _, err := ReadCSV([]byte(text), options()); err == nil || !strings.Contains(err.Error(), "JSON") {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestCertificatesAreFoundWhereTheEngineFindsThem(t *testing.T) {
	const block = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----"
	for text, valid := range map[string]bool{"  " + strings.ReplaceAll(block, "\n", "\n  "): true, block + block: true, "ca.pem": false} {
		if _, err := parseCACert(text); (err == nil) != valid {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestDates(t *testing.T) {
	for _, c := range []struct{ order, texts, want string }{
		{"", "2026-11-03|2026/11/3|20261103|3.11.2026|03.11.26|3 Nov 2026|03-NOV-26|November 3, 2026|46329", "2026-11-03T00:00:00Z"},
		{"", "2026-10-25 14:00|25/10/2026 14:00:00|10/25/26 2:00 pm|2026-10-25T16:00:00+0200|2026-10-25T14:00:00.5Z", "2026-10-25T14:00:00Z"},
		{"", "4/4/2026", "2026-04-04T00:00:00Z"},
		{"", "03/11/2026|3/11/26|26-10-25", "ambiguous"},
		{"dmy", "03/11/2026|2026-11-03", "2026-11-03T00:00:00Z"},
		{"mdy", "03/11/2026", "2026-03-11T00:00:00Z"},
		{"mdy", "25/10/2026|2026-02-30|1900-01-01|2026-10-25 14:00 PST|soon", "not a date"},
		{"", "2026-12-25 09:00", "2026-12-25T00:00:00Z"},
		{"", "2026-12-26|2026-12-25 14:01", "future"},
	} {
		o := options()
		o.DateOrder = c.order
		for text := range strings.SplitSeq(c.texts, "|") {
			if got := fmt.Sprint(o.parseDate(text)); !strings.Contains(got, c.want) {
				t.Errorf("%q in order %q: got %s, want %s", text, c.order, got, c.want)
			}
		}
	}
}

func TestPasswordInUserColumnIsRedacted(t *testing.T) {
	u := read(t, "user,password\n"+canary+",Other-12345\n", options()).Users[0]
	if text := u.nameUnlessPasswordLike() + u.redact("integrations/"+u.integrationName()+" has no user "+canary); u.Err != nil || showsCanary(text) {
		t.Error(text, u.Err)
	}
}

func FuzzMessagesShowNoCell(f *testing.F) {
	f.Add("user,password\nA,", "\nA,b")
	f.Add("username,A,password,", "\nB")
	f.Add("user;pwd;modules;timeout\nA;b;\"", ";")
	f.Add("A\t", "\r")
	f.Fuzz(func(t *testing.T, before, after string) {
		source, err := ReadCSV([]byte(before+canary+after), options())
		if text := fmt.Sprintf("%+v %v", source, err); showsCanary(text) {
			t.Error(text)
		}
	})
}

func showsCanary(text string) bool {
	return strings.Contains(strings.ToLower(text), strings.ToLower(canary))
}

func FuzzPasswordIsUnchanged(f *testing.F) {
	for _, password := range []string{`"a"`, `a,b;c`, "=1+1", "'007", "1.23E+11", "u\u0308", " a", `\"`, "#", "N/A", "{REF:P@I:1}"} {
		f.Add(password)
	}

	f.Fuzz(func(t *testing.T, password string) {
		if !utf8.ValidString(password) || strings.ContainsFunc(password, input.IsInvisible) {
			return
		}
		var file strings.Builder
		if err := csv.NewWriter(&file).WriteAll([][]string{{"user", "password"}, {"A", password}}); err != nil {
			t.Fatal(err)
		}

		u := read(t, file.String(), options()).Users[0]
		placeholder := mask.MatchString(password) || spreadsheetError.MatchString(password) || keePassReference.MatchString(password)
		valid := password != "" && password == strings.TrimSpace(password) && !placeholder
		if valid != (u.Err == nil) || valid && u.get(fieldPassword) != password {
			t.Errorf("%q became %q: %v", password, u.get(fieldPassword), u.Err)
		}
	})
}
