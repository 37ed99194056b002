package importer

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oracle"
)

const fusion = "https://abcd.fa.us2.oraclecloud.com"

// logins returns what an import would send to a host that the options allow, and the position and outcome of every other user.
func logins(source ParsedSource, fields ...string) (rows []string) {
	for _, u := range source.Users {
		switch {
		case u.Err != nil:
			rows = append(rows, u.Where+" "+string(u.errorResult().Outcome))
		case u.hostDisallowed:
			rows = append(rows, u.Where+" not allowed")
		default:
			rows = append(rows, values(ParsedSource{Users: []User{u}}, fields...)...)
		}
	}
	return rows
}

func TestPasswordManagerExportsNeedNoMapFlag(t *testing.T) {
	files, _ := filepath.Glob("testdata/*.csv")
	if len(files) == 0 {
		t.Fatal("no sample files")
	}

	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}

		for name, o := range map[string]Options{
			"no flags":       {AllowedHosts: []string{"*.oraclecloud.com"}},
			"set":            {AllowedHosts: []string{"*.oraclecloud.com"}, DefaultsByField: map[string]string{"server_url": fusion}},
			"any host":       {AllowedHosts: []string{"*"}, DefaultsByField: map[string]string{"server_url": fusion}},
			"ignored column": {DefaultsByField: map[string]string{"server_url": fusion}, LabelsByField: map[string]string{"server_url": ""}},
		} {
			t.Run(filepath.Base(file)+"/"+name, func(t *testing.T) {
				got := logins(read(t, string(text), o), "server_url", "username", "password")
				if len(got) > 1 && strings.HasPrefix(got[1], "row 3 ") {
					got[1] = "not sent"
				}
				equal(t, got, fusion+` INT_GL Gl"7,k\q2Lm`, "not sent", fusion+" INT_AP Ap-7kq2Lm")
			})
		}
	}
}

func TestCyberArkInventoryNeedsSigner(t *testing.T) {
	const text = "Safe,Device type,Platform ID,Target system address,Target system user name\nERP,Application,Fusion,a.example.com,INT_GL\n"
	if _, err := ReadCSV([]byte(text), Options{}); err == nil || !strings.Contains(err.Error(), "--set signer=") {
		t.Errorf("got %v, want advice to set a signer", err)
	}
	equal(t, logins(read(t, text, Options{DefaultsByField: map[string]string{"signer": "s"}}), "server_url", "username"), pod+" INT_GL")
}

func TestCyberArkPortBelongsToAddress(t *testing.T) {
	equal(t, logins(read(t, "userName,address,safe,password,port\nA,a.example.com,S,1,8443.0", Options{}), "server_url"), pod+":8443")
}

func TestQuirksOfExports(t *testing.T) {
	const (
		keePass  = `"Account","Login Name","Password","Web Site","Comments"` + "\n"
		lastPass = "url,username,password,extra,name,grouping,fav\n"
	)

	for name, c := range map[string]struct{ text, want string }{
		"standard quotes under KeePass's header": {keePass + `"","A","a""b\c\\","",""`, `A a"b\c\\`},
		"KeePass saved by a spreadsheet":         {"Account;Login Name;Password;Web Site\n;A;a\\\\b;", `A a\b`},
		"backslashes in a plain sheet":           {"user,password\nA,a\\\\b", `A a\\b`},
		"reference to another entry":             {keePass + `"","A","{REF:P@I:46C9B1FF}","",""`, "row 2 failed"},
		"no address in an export of one pod":     {lastPass + "http://,A,1,,,,\n" + pod + ",B,2,,,,", "A 1|B 2"},
		"no address among other sites":           {lastPass + "http://,A,1,,,,\nhttp://bank.example.com,B,2,,,,", "row 2 skipped|row 3 failed"},
		"secure note with a password":            {lastPass + "http://sn,A,1,,,,", "row 2 skipped"},
		"login in a secure note":                 {lastPass + "http://sn,,,\"Username:A\nPassword:1\",,,", "row 2 skipped"},
		"key":                                    {"userName,address,safeName,secretType,secret\nA,a.example.com,S,key,1", "row 2 skipped"},
		"login in other columns":                 {"user,password,a,b\n,,A," + canary + "\nB,2", "row 2 skipped|B 2"},
		"password in another column":             {"user,password,test password\n,,summer2026\nB,2", "row 2 skipped|B 2"},
		"total below the addresses":              {lastPass + pod + ",A,1,,,,\nTotal,,,,,,1", "A 1"},
		"login above the header":                 {"A," + canary + "\nuser,password\nB,2", "row 1 skipped|B 2"},
	} {
		t.Run(name, func(t *testing.T) {
			equal(t, logins(read(t, c.text, options()), "username", "password"), strings.Split(c.want, "|")...)
		})
	}
}

func TestCellWithoutPasswordIsNotSent(t *testing.T) {
	for _, cell := range []string{
		"********", "••••••••", "●●●●", "########", "xxxxxxxx", "<hidden>", "[REDACTED]",
		"#NAME?", "#REF!", "#N/A", "#VALUE!", "#DIV/0!", "#ERROR!", "#WERT!", "#NV", "#¿NOMBRE?", "#ИМЯ?", "Err:509", "N/A",
	} {
		equal(t, logins(read(t, "user,password\nA,"+cell+"\nB,2", options()), "username", "password"), "row 2 failed", "B 2")
	}
	for _, password := range []string{"#Name1?ab", "#ABC12345!", "*Horse*1", "xxxxXXXX1", "Hidden-1", "#welcome", "#SOMMER0!"} {
		equal(t, logins(read(t, "user,password\nA,"+password, options()), "username", "password"), "A "+password)
	}
}

func TestPasswordOfAnotherSiteIsNotSent(t *testing.T) {
	for _, c := range []struct {
		label, value string
		sent         bool
	}{
		{"Website", "bank.example.com", false},
		{"Address", "10.0.0.5", false},
		{"DB_HOST", "db01:1521", false},
		{"Connection", "jdbc:oracle:thin:@db01:1521/x", false},
		{"Mail server", "imap.example.org", false},
		{"Link", "https://a.example.com:8443/", false},
		{"Link", "https://a.example.com@bank.example.com/", false},
		{"Link", "https://bank.example.com/?next=https://a.example.com", false},
		{"Wo", "https://bank.invalid/login", false},
		{"", "www.bank.se", false},
		{"name", "Bank.com", false},
		{"Website", "A.example.com./fscmUI", true},
		{"Website", "https://sso.example.com https://a.example.com:443", true},
		{"Address", "ap@example.com", true},
		{"Address", "1 Main Street", true},
		{"Site", "London", true},
		{"Notes", "https://wiki.example.com/gl", true},
		{"description", "https://wiki.example.com/gl", true},
		{"Documentation URL", "https://wiki.example.com/gl", true},
		{"proxy_url", "http://proxy.example.com:8200", true},
		{"Open points", "see https://wiki.example.com/gl", true},
		{"name", "gl.prod", true},
		{"Version", "1.2.3.4", true},
	} {
		t.Run(c.label+" "+c.value, func(t *testing.T) {
			want := map[bool]string{true: pod, false: "row 2 skipped"}[c.sent]
			equal(t, logins(read(t, "user,password,"+c.label+"\nA,1,"+c.value, options()), "server_url"), want)
		})
	}

	const text = "server_url,user,password,url,sftp_host\n" + pod + ",A,1,bank.example.com,\n" + pod + ",B,2,,files.example.com\n"
	equal(t, logins(read(t, text, options()), "username"), "row 2 skipped", "B")
}

func TestPodIsChosenAmongSeveralAddresses(t *testing.T) {
	const other = "https://efgh.fa.us2.oraclecloud.com"
	for _, c := range []struct {
		addresses, set, want string
		warnings             int
	}{
		{"https://idcs-1.identity.oraclecloud.com," + fusion, "", fusion, 0},
		{other + "," + fusion, "", other, 1},
		{other + "," + fusion, fusion, fusion, 0},
		{"bank.example.com,bank.example.org", "", "row 2 not allowed", 0},
	} {
		o := Options{AllowedHosts: []string{"*.oraclecloud.com"}, DefaultsByField: map[string]string{}}
		if c.set != "" {
			o.DefaultsByField["server_url"] = c.set
		}

		source := read(t, "login_uri,login_username,login_password\n\""+c.addresses+"\",A,1", o)
		equal(t, logins(source, "server_url"), c.want)
		if got := source.Users[0].Warnings; len(got) != c.warnings {
			t.Errorf("%s: got the warnings %q", c.addresses, got)
		}
	}
}

// A browser's export has the address at which the password was typed.
func TestSignInAddressIsRefused(t *testing.T) {
	const signIn = "https://login-abcd-saasfaprod1.fa.ocs.oraclecloud.com/oam/server/obrareq.cgi"
	const export = "name,url,username,password\na," + signIn + ",A,1\nb,https://idcs-1.identity.oraclecloud.com/ui/v1/signin,B,2\nc," + fusion + ",C,3\n"

	for _, set := range []map[string]string{nil, {"server_url": fusion}} {
		users := read(t, export, Options{AllowedHosts: []string{"*.oraclecloud.com"}, DefaultsByField: set}).Users
		for i, want := range []error{oracle.ErrSignInAddress, oracle.ErrSignInAddress, nil} {
			if !errors.Is(users[i].Err, want) {
				t.Errorf("with %v, %s has the error %v, want %v", set, users[i].Where, users[i].Err, want)
			}
		}
	}

	_, err := ReadCSV([]byte("user,password\nA,1\n"), Options{DefaultsByField: map[string]string{"server_url": signIn}})
	if !errors.Is(err, oracle.ErrSignInAddress) {
		t.Errorf("for a sign-in address in --set, got %v, want %v", err, oracle.ErrSignInAddress)
	}
}

func TestMissingAddressAdvisesMapFlagFirst(t *testing.T) {
	_, err := ReadCSV([]byte("user,password,Wo\nA,1,x"), Options{})
	if err == nil || !regexp.MustCompile(`^[^-]*--map server_url=.*--set server_url=`).MatchString(err.Error()) {
		t.Errorf("got %v", err)
	}
}

func TestQuotedLinesStayInTheirCell(t *testing.T) {
	const oldLogin = "Before the reset:\nold,a.example.com,AP," + canary + ",\ndo not use"
	for _, note := range []string{
		"CN=gl,OU=ERP2026,OU=Users,DC=example,DC=com\nCN=ap,OU=ERP2026,OU=Users,DC=example,DC=com",
		"US01,UK01,DE01,FR01,JP01\nUS_LEDGER_01,UK_LEDGER_01,DE_LEDGER_01,FR_LEDGER_01,JP_LEDGER_01",
		"a1@example.com,b1@example.com,c1@example.com,Dora1@example.com\ne@example.com,f@example.com",
		"x\nname;url;username;password;owner;description;policy\nold;a.example.com;AP;1;;;",
		oldLogin,
	} {
		for _, label := range []string{"remark", "description"} {
			source := read(t, "name,url,user,password,"+label+"\ngl,,GL,1,\""+note+"\"\nar,,AR,2,\n", options())
			equal(t, logins(source, "username"), "GL", "AR")

			u := source.Users[0]
			if stored := u.get("description") != ""; stored != (label == "description" && note != oldLogin) {
				t.Errorf("%s %q: stored is %v", label, note, stored)
			}
			if warned := len(u.Warnings) > 0; warned != (note == oldLogin) {
				t.Errorf("%s %q: warnings %q", label, note, u.Warnings)
			}
		}
	}
}

func TestConflictingPasswordsAreNotTried(t *testing.T) {
	const header, good = "name,url,user,password,password set,standby user,standby password\n", "gl,a.example.com,GL,new,,,\n"
	for _, row := range []string{
		"x,,GL,old,03/11/2026,,", "x!y,,gl,old,,,", "x,,GL,old ,,,", "x,http://a.example.com,GL,old,,,", "x,see above,GL,old,,,",
		"x,y,,GL,old,,,", "x,,GL,old,,,,extra", "x,,B,1,,GL,old",
	} {
		t.Run(row, func(t *testing.T) {
			equal(t, logins(read(t, header+row+"\n"+good, options())), "row 2 failed", "row 3 failed")
			equal(t, logins(read(t, header+good+row, options())), "row 2 failed", "row 3 failed")
		})
	}

	for _, row := range []string{"x,,GL,new,03/11/2026,,", "x,,GL,,,,", "x,http://bank.example.com,GL,old,,,"} {
		equal(t, logins(read(t, header+row+"\n"+good, options()), "password"), "row 2 failed", "new")
	}
	equal(t, logins(read(t, "user,password,site\nGL,old,bank.example.com\nGL,new,", options()), "password"), "row 2 skipped", "new")
}

func TestExportNoteMayHoldAddress(t *testing.T) {
	const header = "Title,Username,Password,URL,Notes\n"
	equal(t, logins(read(t, header+"Bank,B,2,,https://bank.invalid/login\n", options()), "username"), "row 2 skipped")
	equal(t, logins(read(t, header+"GL,A,1,"+pod+",https://wiki.example.com\n", options()), "username"), "A")
	equal(t, logins(read(t, header+"GL,A,1,,\nAP,B,2,,see https://wiki.example.com\n", options()), "username"), "A", "B")
}

func TestLoginInNoteIsReportedAndNotStored(t *testing.T) {
	const login = "Standby\nusername: U98\npassword: Pw98xSecret9"
	for _, c := range []struct {
		label, note, description string
		warnings                 int
	}{
		{"description", login, "", 1},
		{"description", "old pwd=Pw98xSecret9", "", 1},
		{"description", "password: see Vault", "password: see Vault", 0},
		{"remarks", login, "", 1},
	} {
		inFile := read(t, "user,password,"+c.label+"\nA,1,\""+c.note+"\"\n", options())
		inKV := readKV(t, fakeKV{"a": fmt.Sprintf(`{"user": "A", "password": "1", %q: %q}`, c.label, c.note)})
		for _, u := range []User{inFile.Users[0], inKV.Users[0]} {
			if u.Err != nil || u.get(fieldDescription) != c.description || len(u.Warnings) != c.warnings {
				t.Errorf("%s, %s %q: description %q, warnings %q, error %v", u.Where, c.label, c.note, u.get(fieldDescription), u.Warnings, u.Err)
			}
		}
	}
}
