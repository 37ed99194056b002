package oracle_test

import (
	"encoding/json"
	"mime"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
)

var pathSegment = regexp.MustCompile(`^[A-Za-z0-9_-][A-Za-z0-9._-]*$`)

// FuzzUsers checks that a user is found only if the response has exactly one user of that name, and is missing only if it has
// none. Each reported fact must be in the response, at the right place and with the right type.
func FuzzUsers(f *testing.F) {
	whole := domainUser(`,"id":"a1b2","active":true,"roles":[{"value":"X","displayName":"Y"}]`,
		`"locked":{"on":true,"expired":false,"reason":0,"lockDate":"2026-11-22T10:00:00.5Z"},"loginAttempts":5,`+
			`"lastSuccessfulLoginDate":"2026-11-21T22:23:24Z"`,
		`"expired":false,"mustChange":true,"cantExpire":false,"lastSuccessfulSetDate":"2026-11-01T08:09:10Z",`+inForce)

	for _, text := range []string{
		counted(whole), list(whole), counted(), list(), counted(whole, whole), `{"totalResults":1,"Resources":[null]}`, `{"Resources":null}`, "null", "[]", "",
		counted(domainUser("", "", "")),
		strings.ToUpper(counted(whole)), `{"totalResults":0,"Resources":[],"Resources":[` + whole + `]}`,
		counted(`{"userName":"` + someone + `","userName":"x"}`),
		counted(domainUser(`,"active":1,"id":"..","roles":[1,{}]`, `"locked":true,"loginAttempts":1e9`, `"lastSuccessfulSetDate":"9999-12-31T23:59:59-23:59"`)),
		counted(`{"userName":"` + someone + `","id":"` + password + `","roles":[{"value":"` + accessToken + `"}]}`),
		`{"detail":"` + accessToken + `"}`, "<html>", `{"itemsPerPage":0,"startIndex":1,"Resourcse":[]}`,
	} {
		for _, status := range []int{200, 400, 403} {
			f.Add(status, "application/json", []byte(text), someone)
		}
		f.Add(200, "text/html", []byte(text), strings.ToUpper(someone))
	}

	f.Fuzz(func(t *testing.T, status int, contentType string, body []byte, username string) {
		said := oracle.Response{Status: status, ContentType: contentType, Body: body}
		fusion := oracle.ReadFusionUsers(said, login(), username)
		answer, view := oracle.ReadDomainUsers(said, domainAt(pod{}).Login, accessToken, username)
		wantStatusInBody(t, status, contentType, body, username, fusion.Answer, fusion.Status, password)
		if fusion.Login == oracle.LoginAccepted && status != 200 && status != 403 {
			t.Errorf("login accepted by %d", status)
		}

		switch fusion.Status.Found {
		case oracle.No:
			if answer.Outcome == oracle.OK {
				t.Error("a user for the one and none for the other")
			}
		case oracle.Yes, oracle.NotKnown:
			wantStatusInBody(t, status, contentType, body, username, answer, view, clientSecret, accessToken)
		}
	})
}

// wantStatusInBody parses the response independently, and checks that it supports every fact of view.
func wantStatusInBody(
	t *testing.T, status int, contentType string, body []byte, username string,
	answer oracle.Answer, view oracle.UserStatus, canaries ...string,
) {
	t.Helper()
	wantPresentable(t, "detail", answer.Detail)
	stored, err := json.Marshal(view)
	must(t, err)
	for _, canary := range canaries {
		if strings.Contains(string(stored)+"\n"+answer.Detail, canary) {
			t.Errorf("%s or %q holds %q", stored, answer.Detail, canary)
		}
	}

	media, _, _ := mime.ParseMediaType(contentType)
	var said map[string]any
	_ = json.Unmarshal(body, &said)
	resources, isList := said["Resources"].([]any)
	count, hasTotal := said["totalResults"]
	if !hasTotal {
		count = said["itemsPerPage"]
	}

	omitsEmptyList := said["Resources"] == nil && count == 0.0
	told := status == 200 && strings.HasSuffix(media, "json") && (isList || omitsEmptyList)
	switch answer.Outcome {
	case oracle.NoRows:
		if !told || len(resources) != 0 {
			t.Errorf("nobody found in %q", body)
		}
		return

	case oracle.OK:
		if !told || len(resources) != 1 || view.Found != oracle.Yes {
			t.Fatalf("found in %q", body)
		}

	default:
		if string(stored) != "{}" {
			t.Errorf("%s with the view %s", answer.Outcome, stored)
		}
		return
	}

	user, _ := resources[0].(map[string]any)
	if name, _ := user["userName"].(string); !strings.EqualFold(name, username) || len(name) != len(username) {
		t.Errorf("%q found as %q", username, name)
	}
	wantFacts(t, user, view)
}

func wantFacts(t *testing.T, user map[string]any, view oracle.UserStatus) {
	t.Helper()
	state, _ := user[extension+"userState:User"].(map[string]any)
	word, _ := user[extension+"passwordState:User"].(map[string]any)
	lock, _ := state["locked"].(map[string]any)
	for name, fact := range map[string]struct {
		got  oracle.Tristate
		said []any
	}{
		"active":  {view.Active, []any{user["active"]}},
		"locked":  {view.Locked, []any{lock["on"]}},
		"expired": {view.Expired, []any{lock["expired"], word["expired"]}},
		"change":  {view.MustChange, []any{word["mustChange"]}},
		"cannot":  {view.CannotExpire, []any{word["cantExpire"]}},
	} {
		want := oracle.NotKnown
		switch {
		case slices.Contains(fact.said, any(true)):
			want = oracle.Yes
		case slices.Contains(fact.said, any(false)):
			want = oracle.No
		}
		if fact.got != oracle.NotKnown && fact.got != want {
			t.Errorf("%s = %q, want %q for %v", name, fact.got, want, fact.said)
		}
	}

	if view.FailedLoginCount != nil {
		wantNumberInBody(t, state, "loginAttempts", *view.FailedLoginCount, 1e6)
	}
	if (!view.LockedSince.IsZero() || view.LockReason != "") && view.Locked != oracle.Yes {
		t.Errorf("a lock that is none since %v for %q", view.LockedSince, view.LockReason)
	}

	if view.ID != "" {
		if id, _ := user["id"].(string); view.ID != id {
			t.Errorf("id = %q, want %q", view.ID, id)
		}
		if len(view.ID) > 128 || !pathSegment.MatchString(view.ID) {
			t.Errorf("id = %q, want one path segment of at most 128 bytes", view.ID)
		}
	}

	roles, isList := user["roles"].([]any)
	if limit := min(oracle.MaxRoles, len(roles)); len(view.Roles) > limit {
		t.Errorf("roles = %q, want at most %d of %v", view.Roles, limit, user["roles"])
	}
	if view.RolesKnown && !isList {
		t.Errorf("RolesKnown = true, want false for %v", user["roles"])
	}
	for _, role := range view.Roles {
		wantPresentable(t, "role", role)
	}

	for _, instant := range []time.Time{view.LockedSince, view.PasswordSetAt, view.LastLogin} {
		if instant.IsZero() {
			continue
		}
		if instant.Year() < 2000 || instant.Year() > 2199 {
			t.Errorf("time = %v, want a year from 2000 to 2199", instant)
		}
		if instant.Location() != time.UTC {
			t.Errorf("time = %v, want it in UTC", instant)
		}
	}
}
