package importer

import (
	"regexp"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// claims returns the name that each user gets in a mount with the given integrations, or the error.
func claims(source ParsedSource, stored ...estate.Status) (names []string) {
	list := newNameAllocator(estate.Mount{Statuses: stored}, source.Users)
	for _, u := range source.Users {
		err := u.Err
		if err == nil {
			err = list.claim(u)
		}

		if err != nil {
			names = append(names, "error: "+err.Error())
		} else {
			names = append(names, u.integrationName())
		}
	}

	return names
}

func isError(name string) bool { return strings.HasPrefix(name, "error: ") }

// followAdvice reads text again with the --name that message advises.
func followAdvice(t *testing.T, text, message string) []string {
	t.Helper()
	advice := regexp.MustCompile(`add --name '(.*)'`).FindStringSubmatch(message)
	if advice == nil {
		t.Fatalf("%q advises no --name", message)
	}
	o := options()
	o.NameTemplate = advice[1]
	return claims(read(t, text, o))
}

func TestLatinLettersAreTransliterated(t *testing.T) {
	for title, want := range map[string]string{
		"AP Øst": "AP-Ost", "GL Straße": "GL-Strasse", "Łódź": "Lodz",
		"Ærø ﬁnans": "AEro-finans", "ＧＬ ０１": "GL-01", "Işık GL™": "Isik-GL",
	} {
		equal(t, claims(read(t, "name,user,password\n"+title+",A,1", options())), want)
	}
	equal(t, claims(read(t, "user,password\nSØREN,1", options())), "soren")
}

func TestNonLatinLettersAreNotDropped(t *testing.T) {
	for _, title := range []string{"AP 東京", "AR Москва prod", "東京", "AP/AR", "GL Ζυρίχη"} {
		text := "name,user,password\n" + title + ",A,1"
		equal(t, followAdvice(t, text, claims(read(t, text, options()))[0]), "a")
	}
	if name := claims(read(t, "user,password\nИван01,1", options()))[0]; !isError(name) {
		t.Errorf("got the name %s", name)
	}
}

func TestStoredUserNeedsNoName(t *testing.T) {
	if u := read(t, "name,user,password\nAP 東京,A,1", options()).Users[0]; u.Err != nil {
		t.Errorf("a second run would fail although the user is stored: %v", u.Err)
	}
}

func TestTooLongNameFailsItsRowAndIsNotShown(t *testing.T) {
	longest := strings.Repeat("a", account.MaxNameLength)
	source := read(t, "name,user,password\n"+longest+",A,"+canary+"\n"+longest+"b,B,"+canary, options())

	names := claims(source)
	if names[0] != longest || !strings.HasPrefix(names[1], "error: column A: name has more than 128 characters") {
		t.Errorf("got %q, want the first name, and an error with the limit for the second", names)
	}
	if shown := source.Users[1].nameForFailureMessage(); shown != "" {
		t.Errorf("the result is named %q, want its row instead", shown)
	}
}

func TestAdvisedNameFlagResolvesCollision(t *testing.T) {
	for rows, want := range map[string][]string{
		"a.example.com,,A,1\na.example.com,,B,2":    {"a", "b"},
		"GL,,A,1\ngl,,B,2":                          {"a", "b"},
		",,A,1\n,b.example.com,A,2":                 {"a-a", "b-a"},
		"x,,A,1\nx,,B,2\ny,a.other.example.com,A,3": {"x-a", "x-b", "y-a"},
	} {
		text := "name,url,username,password\n" + rows
		equal(t, followAdvice(t, text, claims(read(t, text, options()))[1]), want...)
	}
}

func TestRefusedRowsReserveNoName(t *testing.T) {
	o := options()
	o.AllowedHosts = []string{"a.example.com"}
	names := claims(read(t, "name,url,user,password\ngl,bank.example.com,A,1\ngl,,B,\ngl,,C,3", o))
	equal(t, names[2:], "gl")
}
