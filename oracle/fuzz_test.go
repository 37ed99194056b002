package oracle_test

import (
	"bytes"
	"encoding/json"
	"html"
	"io"
	"mime"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// FuzzToken checks that a token comes only from a 200 in JSON, is valid in a header, and lives no longer than the response says.
// The answer's detail must contain neither the token nor the secret.
func FuzzToken(f *testing.F) {
	for _, text := range []string{
		tokenAnswer, `{"access_token":"` + accessToken + `","expires_in":-1}`, `{"access_token":"x y"}`,
		`{"access_token":"x","token_type":"mac"}`, `{"error":"invalid_client"}`,
		`{"error":"invalid_scope","error_description":"` + clientSecret + `"}`,
		`{"access_token":"x","expires_in":9223372036854775807}`, accessToken, "<title>" + accessToken, "", "[]",
		`{"access_token":"` + accessToken + `","detail":"` + accessToken + `","token_type":7}`, `{"detail":"` + accessToken + `"}`,
	} {
		for _, status := range []int{200, 201, 204, 400, 401} {
			f.Add(status, "application/json", []byte(text))
		}
		f.Add(200, "text/plain", []byte(text))
	}

	f.Fuzz(func(t *testing.T, status int, contentType string, body []byte) {
		token, life, answer := oracle.ReadToken(oracle.Response{Status: status, ContentType: contentType, Body: body}, domainAt(pod{}).Login)
		var said struct {
			Token string  `json:"access_token"`
			Life  float64 `json:"expires_in"`
			Error string  `json:"error"`
		}
		_ = json.Unmarshal(body, &said)

		if (token != "") != (answer.Outcome == oracle.OK) || answer.Outcome == oracle.NoRows {
			t.Errorf("token %q with %s", token, answer.Outcome)
		}
		if token != "" && status != 200 {
			t.Errorf("token = %q, want none with status %d", token, status)
		}
		if len(token) > oracle.MaxToken {
			t.Errorf("token has %d bytes, want at most %d", len(token), oracle.MaxToken)
		}
		if strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r >= 0x7f }) {
			t.Errorf("token = %q, want only visible ASCII", token)
		}

		if life < 0 || life > oracle.MaxTokenLife {
			t.Errorf("life = %v, want from 0 to %v", life, oracle.MaxTokenLife)
		}
		if life > 0 && token == "" {
			t.Errorf("life = %v, want 0 without a token", life)
		}
		if said.Life > 0 && life.Seconds() > said.Life {
			t.Errorf("life = %v, want at most the %v seconds of expires_in", life, said.Life)
		}

		oauthError := status == 400 && said.Error != ""
		if answer.Outcome == oracle.Refused && status != 401 && !oauthError {
			t.Errorf("refused by %d with %q, want that only for 401, or 400 with an OAuth error", status, body)
		}

		wantPresentable(t, "detail", answer.Detail)
		if hidden := revealed(answer.Detail, domainAt(pod{}).Login); hidden != "" {
			t.Errorf("detail %q holds %q", answer.Detail, hidden)
		}

		page := bytes.HasPrefix(bytes.TrimSpace(body), []byte("<")) || strings.Contains(contentType, "html")
		if status == 200 && !page && strings.Contains(answer.Detail, accessToken) {
			t.Errorf("detail %q holds the token", answer.Detail)
		}
	})
}

// FuzzRules checks that a rule is known only if the policy has a whole number within the rule's bounds.
func FuzzRules(f *testing.F) {
	for _, text := range []string{
		`{"passwordExpiresAfter":120,"passwordExpireWarning":7,"maxIncorrectAttempts":5,"lockoutDuration":30}`, `{"passwordExpiresAfter":0}`, "null", "[]", "",
		`{"passwordExpiresAfter":-1,"passwordExpireWarning":1e30,"maxIncorrectAttempts":1.5,"lockoutDuration":"30"}`, `{"lockoutDuration":9223372036854775807}`,
		`{"minLength":12,"maxRepeatedChars":501,"minNumerals":-1,"requiredChars":"zza","allowedChars":7,"startsWithAlphabet":true}`,
	} {
		f.Add([]byte(text))
	}

	f.Fuzz(func(t *testing.T, body []byte) {
		rules := oracle.RulesFrom(body)
		var said map[string]any
		_ = json.Unmarshal(body, &said)

		const century = 36_500 * 24 * time.Hour
		for name, rule := range map[string]struct {
			got  *time.Duration
			unit time.Duration
		}{
			"passwordExpiresAfter":  {rules.MaxAge, 24 * time.Hour},
			"passwordExpireWarning": {rules.ExpiryWarningPeriod, 24 * time.Hour},
			"lockoutDuration":       {rules.LockDuration, time.Minute},
		} {
			if rule.got == nil {
				continue
			}
			if *rule.got < 0 || *rule.got > century {
				t.Errorf("%s = %v, want from 0 to %v", name, *rule.got, century)
			}
			if n, ok := said[name].(float64); !ok || float64(*rule.got/rule.unit) != n {
				t.Errorf("%s = %v, want %#v times %v", name, *rule.got, said[name], rule.unit)
			}
		}

		if rules.LockAfter != nil {
			wantNumberInBody(t, said, "maxIncorrectAttempts", *rules.LockAfter, 1e6)
		}
		wantRulesInPolicy(t, rules.Password, said)
	})
}

// FuzzNames checks that a name that is safe to send arrives as one filter for exactly that name.
func FuzzNames(f *testing.F) {
	for _, name := range []string{someone, `x" or "y`, `x\`, "x\n", "a&count=9", "100%22", "Zoë", "x＂", "\u0085", " ", "'", "a#b?c=d;e"} {
		f.Add(name)
	}

	f.Fuzz(func(t *testing.T, username string) {
		query, askable := oracle.UserQuery(username)
		if !askable {
			return
		}
		request, err := http.NewRequest(http.MethodGet, "https://localhost/Users"+query, nil)
		if err != nil {
			t.Fatalf("%q makes %q: %v", username, query, err)
		}

		want := url.Values{"filter": {`userName eq "` + username + `"`}, "count": {"2"}}
		if diff := cmp.Diff(want, request.URL.Query()); diff != "" {
			t.Errorf("query for %q (-want +got):\n%s", username, diff)
		}
		if request.URL.Path != "/Users" {
			t.Errorf("path for %q = %q, want /Users", username, request.URL.Path)
		}
		if strings.ContainsAny(username, `"\`) {
			t.Errorf("UserQuery accepts %q, want it to reject quotes and backslashes", username)
		}
	})
}

// FuzzAnswer checks that every response has a known outcome that matches its status, and that only Oracle's collection format or
// a 403 that is not HTML verifies a login. The detail must be one short, printable line without the password.
func FuzzAnswer(f *testing.F) {
	const adf = "application/vnd.oracle.adf.resourcecollection+json"
	for _, text := range []string{
		envelope, `{"items":[],"count":0}`, `{"items":null,"count":0}`, `{"Items":[{}],"Count":1}`, `{"items":[{}],"items":null,"count":1}`,
		`{"count":1}`, `[]`, `null`, "", "<html><title>" + password + "</title>", `{"o:errorDetails":[{"detail":"` + password + `"}]}`,
		`{"Errors":[{"description":"x"}]}`, "\ufeff<html>", "a\u200bb\x00c", password, "Canary-7Zq&#33;", "Canary-7Zq%21", `Canary-7Zq\u0021`,
		"SU5UX0dMOkNhbmFyeS03WnEh", strings.Repeat("x ", oracle.MaxDetail), `{"items":[],"count":1.5}`, `{"items":[],"count":1e400}`,
	} {
		for _, contentType := range []string{"application/json", adf, "text/html", "text/plain;charset=utf-8", "", "text/html, text/html", "x+json"} {
			for _, status := range []int{200, 403, 401} {
				f.Add(status, contentType, []byte(text))
			}
		}
	}

	f.Fuzz(func(t *testing.T, status int, contentType string, body []byte) {
		response := &http.Response{
			StatusCode: status, Header: http.Header{"Content-Type": {contentType}}, Body: io.NopCloser(bytes.NewReader(body)),
		}
		answer := oracle.Read(response, login())
		if answer.Delivery != oracle.Answered || answer.HTTPStatus != status || !slices.Contains(oracle.Outcomes(), answer.Outcome) {
			t.Errorf("answer = %+v to %d", answer, status)
		}
		if fixed, ok := outcomeOf(status); ok && answer.Outcome != fixed {
			t.Errorf("outcome of %d = %s", status, answer.Outcome)
		}

		rows := answer.Outcome == oracle.OK || answer.Outcome == oracle.NoRows
		switch count, envelope := itemsOf(contentType, body); {
		case rows && (!envelope || status != http.StatusOK):
			t.Errorf("outcome %s of %d %q with %q", answer.Outcome, status, contentType, body)
		case rows && (count == 0) != (answer.Outcome == oracle.NoRows):
			t.Errorf("outcome %s of %d items", answer.Outcome, count)
		case answer.Outcome == oracle.Forbidden && (status != http.StatusForbidden || bytes.HasPrefix(body, []byte("<"))):
			t.Errorf("forbidden by %d with %q", status, body)
		}

		wantPresentable(t, "detail", answer.Detail)
		if hidden := revealed(answer.Detail, login()); hidden != "" {
			t.Errorf("detail %q holds %q", answer.Detail, hidden)
		}
	})
}

// outcomeOf returns the outcome of a status, and reports whether it is independent of the body.
func outcomeOf(status int) (oracle.Outcome, bool) {
	switch {
	case status == 401:
		return oracle.Refused, true
	case status == 404:
		return oracle.NotFound, true
	case status == 429:
		return oracle.Throttled, true
	case status >= 500:
		return oracle.Unavailable, true
	case status == 200 || status == 403:
		return "", false
	}

	return oracle.UnexpectedContent, true
}

// itemsOf parses a collection as the REST guides describe it: an object with the array items.
func itemsOf(contentType string, body []byte) (count int, envelope bool) {
	if media, _, _ := mime.ParseMediaType(contentType); media == "text/html" {
		return 0, false
	}

	var object map[string]json.RawMessage
	var items []json.RawMessage
	if json.Unmarshal(body, &object) != nil || json.Unmarshal(object["items"], &items) != nil {
		return 0, false
	}
	return len(items), items != nil
}

// FuzzSetting checks that a password counts as set only after a 200 or 201 in JSON that names the user, or an empty 204. It
// counts as not set only after a 4xx status, and as refused by a rule only after a 400. The detail must contain neither the new
// password nor the request's credential.
func FuzzSetting(f *testing.F) {
	for _, text := range []string{
		`{"id":"` + guid + `"}`, `{"id":"` + strings.ToLower(guid) + `","userName":"x"}`, `{"ID":"` + guid + `"}`,
		`{"id":"` + guid + `0"}`, `{"id":null}`, `[]`, "", " ",
		`{"id":"x","id":"` + guid + `"}`, `{"id":"` + guid + `"`, `{"id":"` + strings.Replace(guid, "8", `\u0038`, 1) + `"}`,
		`{"id":"` + strings.Replace(guid, "A", "\u212a", 1) + `"}`,
		`{"Errors":[{"description":"Invalid Password: ` + fresh + `","code":400}]}`,
		`{"detail":"` + accessToken + `","status":"400"}`, "<html><title>" + fresh + "</title>", fresh,
		`{"o:errorDetails":[{"detail":"{\"password\":\"` + fresh + `\"}"}]}`, `{"detail":"` + clientSecret + password + `"}`,
		"\ufeff<html>", `{"title":"Canary-New-9Kx&#33;"}`, strings.Repeat("x", 4000),
	} {
		for _, status := range []int{200, 201, 202, 204, 302, 400, 401, 403, 404, 408, 409, 429, 500, 503} {
			f.Add(status, "application/json", []byte(text))
		}
		f.Add(200, "text/html", []byte(text))
		f.Add(400, "text/plain", []byte(text))
		f.Add(201, "application/scim+json; charset=utf-8", []byte(text))
	}

	f.Fuzz(func(t *testing.T, status int, contentType string, body []byte) {
		said := oracle.Response{Status: status, ContentType: contentType, Body: body}
		fusion := oracle.ReadFusionSetting(said, login(), guid, fresh)
		inDomain := oracle.ReadDomainSetting(said, domainAt(pod{}).Login, accessToken, guid, fresh)
		if fusion.Result != inDomain.Result || fusion.Answer.Outcome != inDomain.Answer.Outcome {
			t.Errorf("%+v at Fusion, and %+v at a domain", fusion, inDomain)
		}

		wantResult(t, said, fusion)

		echoed := strings.Contains(string(body), fresh) || strings.Contains(html.UnescapeString(string(body)), fresh)
		for _, got := range []oracle.SetResponse{fusion, inDomain} {
			wantPresentable(t, "detail", got.Answer.Detail)
			for _, canary := range []string{fresh, "Canary-New-9Kx"} {
				if echoed && strings.Contains(got.Answer.Detail, canary) {
					t.Errorf("detail %q holds the password", got.Answer.Detail)
				}
			}
		}

		wantNoCanary(t, "detail", strings.ReplaceAll(inDomain.Answer.Detail, password, "")) // the domain never received that password
		if strings.Contains(fusion.Answer.Detail, password) {
			t.Errorf("detail %q holds the login's password", fusion.Answer.Detail)
		}
	})
}

// wantResult parses the response independently, and checks that it allows the result.
func wantResult(t *testing.T, said oracle.Response, got oracle.SetResponse) {
	t.Helper()
	var named struct{ ID any }
	var object map[string]any
	media, _, err := mime.ParseMediaType(said.ContentType)
	if err == nil && (media == "application/json" || strings.HasSuffix(media, "+json")) && json.Unmarshal(said.Body, &object) == nil {
		named.ID = object["id"]
	}
	id, _ := named.ID.(string)

	confirmed := (said.Status == 204 && len(said.Body) == 0) ||
		((said.Status == 200 || said.Status == 201) && len(id) == len(guid) && strings.EqualFold(id, guid))
	allowed := []oracle.PasswordSetResult{oracle.SetUnknown}
	switch {
	case confirmed:
		allowed = []oracle.PasswordSetResult{oracle.SetAccepted}
	case said.Status == 400:
		allowed = []oracle.PasswordSetResult{oracle.SetInvalid, oracle.SetUnknown}
	case said.Status == 401:
		allowed = []oracle.PasswordSetResult{oracle.SetDenied}
	case said.Status == 403:
		allowed = []oracle.PasswordSetResult{oracle.SetDenied, oracle.SetUnknown}
	case said.Status == 408:
	case said.Status > 400 && said.Status < 500:
		allowed = []oracle.PasswordSetResult{oracle.SetNotDone}
	}

	if !slices.Contains(allowed, got.Result) {
		t.Errorf("%s by %d in %q with %q, want %s", got.Result, said.Status, said.ContentType, said.Body, allowed)
	}
	if (got.Result == oracle.SetAccepted) != (got.Answer.Outcome == oracle.OK) || got.Answer.Outcome == oracle.NoRows {
		t.Errorf("%s with the outcome %s", got.Result, got.Answer.Outcome)
	}
	if got.Login == oracle.LoginAccepted && !confirmed && said.Status != 403 {
		t.Errorf("login accepted by %d with %q", said.Status, said.Body)
	}
	if (got.Login == oracle.LoginRefused) != (said.Status == 401) || got.Answer.Delivery != oracle.Answered || got.Answer.HTTPStatus != said.Status {
		t.Errorf("%+v to %d", got, said.Status)
	}
}
