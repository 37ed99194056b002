package importer

import (
	"strings"
	"testing"
)

func TestOrdinaryPasswordsAreNotTakenForSwappedColumns(t *testing.T) {
	for _, password := range []string{"0012345678", "summer-2024!", "welcome123", "=sum(a1)+2", "@größe 123"} {
		equal(t, values(read(t, "user,password\nSvcGL2024,"+password, options()), "name", "password"), "svcgl2024 "+password)
	}
}

func TestSwappedColumnsAreNotSent(t *testing.T) {
	for _, username := range []string{"INT_GL_PROD", "INTGL2024", "payables", "svc.ap01@example.com"} {
		equal(t, values(read(t, "user,password\n"+canary+","+username, options())), "error row 2 column A")
	}
}

func TestPasswordLikeNameIsNotShown(t *testing.T) {
	for row, want := range map[string][2]string{ // in a dry run, and after a failure
		"INT_GL," + canary:               {"int_gl", "int_gl"},
		"INT_GL, " + canary:              {"int_gl", "int_gl"},
		"svc.ap01@example.com," + canary: {"svc.ap01-example.com", "svc.ap01-example.com"},
		"INT_GL,":                        {"int_gl", ""},
		"x_12345678,12345678":            {},
		"0012345678,INT_GL_PROD":         {},
		"summer_2024,INT_GL_PROD":        {},
		canary + ",SvcGL2024":            {},
	} {
		u := read(t, "user,password\n"+row, options()).Users[0]
		if got := [2]string{u.nameUnlessPasswordLike(), u.nameForFailureMessage()}; got != want {
			t.Errorf("%s: got %q, want %q", row, got, want)
		}
	}
}

func TestRedactionKeepsMessagesReadable(t *testing.T) {
	users := read(t, "user,password\nINT_GL_PROD,"+canary+"\nINT_AP_PROD,password", options()).Users
	equal(t, []string{users[0].redact("integrations/int_gl_prod " + canary), users[1].redact("integrations/int_ap_prod password")},
		"integrations/int_gl_prod PASSWORD", "integrations/NAME password")
}

func TestFreeTextNamesAndNotes(t *testing.T) {
	const text = "name,user,password,Open points\nGL Zürich - Bank (2),A,12345678,\"daily, weekly, monthly\nask Tom, Ann, or Jo\"\nx!y,B,2,\n"
	source := read(t, text, options())
	equal(t, values(source, "name"), "GL-Zurich-Bank-2", "error row 3 column A")
	if !strings.Contains(source.Notes[0], "Open points") {
		t.Errorf("the ignored column is not named: %q", source.Notes)
	}
}

func TestLineBreaksAtTheEndOfAPasswordAreRemoved(t *testing.T) {
	const text = "user,password,standby user,standby password,directory\nA,\"a1\n\",B,\"b1\r\n\r\n\",d\nC,\"c1\nc2\",,,\nD,\"\n\",,,\n"
	got := values(read(t, text, options()), "password", "standby_password")
	equal(t, got, "a1 b1", "error row 3 column B", "error row 4 column B")
}
