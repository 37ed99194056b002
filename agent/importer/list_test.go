package importer

import (
	"fmt"
	"strings"
	"testing"
)

func watchOptions() Options {
	o := options()
	o.DefaultsByField["watch_only"] = "true"
	return o
}

func TestListsGiveSameUsers(t *testing.T) {
	const names = "API_USER\nint.ap@example.com\n"
	for name, text := range map[string]string{
		"no heading":             names,
		"heading":                "username\n" + names,
		"other heading":          "Account\n" + names,
		"heading of a query":     "USER_NAME\n" + names,
		"heading of words":       "Integration users\n" + names,
		"title and heading":      "Production, 2026\nUsers of vendors\n\nUser Name\n" + names,
		"comment":                "# vendors\n" + names,
		"Windows":                "\ufeff" + strings.ReplaceAll(names, "\n", "\r\n"),
		"quotes and spaces":      "\"API_USER\"\n\n int.ap@example.com ",
		"empty columns":          ";API_USER;;\n;int.ap@example.com;;\n",
		"heading, empty columns": "username;\nAPI_USER;\nint.ap@example.com;\n",
		"repeated heading":       "Login\nAPI_USER\nLogin\nint.ap@example.com\n",
		"fence":                  "```csv\nusername\n" + names + "```\n",
		"fence without heading":  "```\n" + names + "```\n",
		"sep line":               "sep=;\n" + names,
		"sheet":                  "Owner;User;Ticket\nTax;API_USER;CHG0012345\n;int.ap@example.com;\n",
		"empty password column":  "username,password\nAPI_USER,\nint.ap@example.com,\n",
	} {
		t.Run(name, func(t *testing.T) {
			equal(t, values(read(t, text, watchOptions()), "name", "username"), "api_user API_USER", "int.ap-example.com int.ap@example.com")
		})
	}
}

func TestListKeepsUsersNamedLikeHeadings(t *testing.T) {
	for text, want := range map[string][]string{
		"INTEGRATION_USER\nB\n":     {"INTEGRATION_USER", "B"},
		"INTEGRATION\nOWNER\nPOD\n": {"INTEGRATION", "OWNER", "POD"},
		"A\nACCOUNTS\nLOGIN\n":      {"A", "ACCOUNTS", "LOGIN"},
		"username\nACCOUNTS\nB\n":   {"ACCOUNTS", "B"},
	} {
		equal(t, values(read(t, text, watchOptions()), "username"), want...)
	}
}

func TestGuessedHeadingIsNoted(t *testing.T) {
	for text, want := range map[string]int{"ACCOUNTS\nB\n": 1, "ORACLE_USER\nB\n": 1, "username\nB\n": 0, "A\nB\n": 0} {
		if notes := read(t, text, watchOptions()).Notes; len(notes) != want {
			t.Errorf("%q: got the notes %q, want %d", text, notes, want)
		}
	}
}

func TestMapNamesHeadingOfList(t *testing.T) {
	o := watchOptions()
	o.LabelsByField = map[string]string{"username": "Konto"}

	equal(t, values(read(t, "Konto;\nA;\nB;\n", o), "username"), "A", "B")

	if _, err := ReadCSV([]byte("A\nB\n"), o); err == nil {
		t.Error("a list without the heading in --map was read")
	}
}

func TestWatchedUserAboveHeaderIsReported(t *testing.T) {
	source := read(t, "Users,2026\nAPI_A,Tax\nusername,owner\nZ_USER,Tax\n", watchOptions())
	equal(t, logins(source, "username"), "row 2 skipped", "Z_USER")
}

func TestWatchedRowWithLoginFailsAlone(t *testing.T) {
	for label, value := range map[string]string{
		"password": "x", "Kennwort": "kennwort1", "Mot de passe": canary, "": canary, "standby_username": "S", "standby_password": "x",
		"signer": "fin", "Password changed": "2026-11-03", "proxy_url": "https://proxy.example.com",
	} {
		t.Run(label, func(t *testing.T) {
			source := read(t, "username,"+label+",owner\nA,"+value+",Tax\nB,,Tax\n", watchOptions())
			equal(t, values(source, "username"), "error row 2 column B", "B")
		})
	}
}

func TestMapIgnoresPasswordsOfWatchedUsers(t *testing.T) {
	o := watchOptions()
	o.LabelsByField = map[string]string{"password": ""}
	equal(t, values(read(t, "username,password\nA,"+canary+"\n", o), "username", "password"), "A ")
}

func TestOnlySetExcusesMissingPassword(t *testing.T) {
	for _, text := range []string{"A\nB\n", "username\nA\n", "username,watch_only\nA,true\n", "username,Kennwort\nA," + canary + "\n"} {
		for _, word := range []string{"", "false"} {
			o := options()
			if word != "" {
				o.DefaultsByField["watch_only"] = word
			}

			_, err := ReadCSV([]byte(text), o)
			if err == nil {
				t.Fatalf("%q was read with watch_only=%s", text, word)
			}
			if advised, isList := strings.Contains(err.Error(), "watch_only"), !strings.Contains(text, ","); advised != isList {
				t.Errorf("%q: got %v, want advice on watch_only for a list alone", text, err)
			}
		}
	}
}

func TestUnusableLists(t *testing.T) {
	for _, c := range []struct{ text, set, mapped, want string }{
		{text: "A," + canary + "\n", want: "row 1 has several cells"},
		{text: "Account;Owner\nA;Tax\n", want: "--map username"},
		{text: "username\n", want: "no users"},
		{text: "A\n", set: "server_url=", want: "--set server_url"},
		{text: "A\n", set: "watch_only=" + canary, want: "true or false"},
		{text: "A\n", set: "signer=fin", want: "both watch_only=true and signer"},
		{text: "username,watch\nA,true\n", mapped: "watch_only", want: "--map cannot give watch_only"},
	} {
		o := watchOptions()
		if field, value, _ := strings.Cut(c.set, "="); value != "" {
			o.DefaultsByField[field] = value
		} else {
			delete(o.DefaultsByField, field)
		}
		if c.mapped != "" {
			o.LabelsByField = map[string]string{c.mapped: "watch"}
		}

		if _, err := ReadCSV([]byte(c.text), o); err == nil || !strings.Contains(err.Error(), c.want) || showsCanary(err.Error()) {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func FuzzListMessagesShowNoCell(f *testing.F) {
	f.Add("", "\nB")
	f.Add("A,", "\n")
	f.Add("username;\n;", ";")
	f.Add("Users ", "\n\n,\n")
	f.Fuzz(func(t *testing.T, before, after string) {
		source, err := ReadCSV([]byte(before+canary+after), watchOptions())
		if text := fmt.Sprintf("%+v %v", source, err); showsCanary(text) {
			t.Error(text)
		}
	})
}
