package receiver_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// The fake validates each message against the receiver's schema.
func TestEveryMessageMatchesReceiverSchema(t *testing.T) {
	t.Parallel()
	empty := receiver.Message{ID: "x", ProblemKey: "x", Title: "x", Severity: account.SeverityWarning}
	messages := map[string]receiver.Message{
		"one integration": locked(), "nothing but a title": empty, "a group": group(3), "a large group": group(200),
		"hostile text": hostileMessage(1), "hostile text without end": hostileMessage(2000),
	}

	for _, kind := range httpTypes() {
		for name, m := range messages {
			for _, why := range receiver.Kinds() {
				t.Run(fmt.Sprintf("%s takes %s as %s", kind, name, why), func(t *testing.T) {
					t.Parallel()
					to, fake := withFake(t, kind)
					m := m
					m.Kind = why
					if err := to.Send(t.Context(), m); err != nil {
						t.Fatalf("%v: %.500s", err, fake.Problems())
					}
					events := 1
					if kind == config.ReceiverPagerDuty && why == receiver.Resolved {
						events = 3 // one for each alert that a problem can have
					}

					if got := fake.Delivered(); len(got) != events || got[0].Resolved != (why == receiver.Resolved) {
						t.Errorf("delivered %d, resolved %v", len(got), got[0].Resolved)
					}
				})
			}
		}
	}
}

func TestMessageContainsKeyFacts(t *testing.T) {
	t.Parallel()
	for _, kind := range httpTypes() {
		to, fake := withFake(t, kind)
		if err := to.Send(t.Context(), locked()); err != nil {
			t.Fatal(err)
		}

		got := fake.Delivered()[0]
		body := string(got.Body)
		for _, word := range []string{
			"gl-prod: locked",
			"vault write oracle-financials/reconcile/gl-prod action=release", "critical", "abcd.fa.us2.oraclecloud.com",
			"https://agent.example.com/integrations/oracle-financials/gl-prod", "2026-11-20", "2026-12-30",
		} {
			if !strings.Contains(body, word) {
				t.Errorf("%s is not told %q:\n%s", kind, word, body)
			}
		}

		if got.Severity != "critical" || !strings.Contains(got.Title, "gl-prod: locked") {
			t.Errorf("%s: %+v", kind, got)
		}
	}
}

func TestGroupListsFirstMembersAndCountsRest(t *testing.T) {
	t.Parallel()
	for _, kind := range httpTypes() {
		to, fake := withFake(t, kind)
		if err := to.Send(t.Context(), group(200)); err != nil {
			t.Fatal(err)
		}

		body := string(fake.Delivered()[0].Body)
		if kind == config.ReceiverWebhook {
			if !strings.Contains(body, `"member_count":200`) || strings.Count(body, `"name":"gl-prod"`) != receiver.MaxMembers {
				t.Errorf("%s: %s", kind, body)
			}
			continue
		}

		named := strings.Count(body, "gl-prod")
		if !strings.Contains(body, "and 150 more") || named < receiver.MaxMembers || named > 2*receiver.MaxMembers {
			t.Errorf("%s: %s", kind, body)
		}
	}
}

func TestChatMessagesMarkResolution(t *testing.T) {
	t.Parallel()
	for _, kind := range chatTypes() {
		to, fake := withFake(t, kind)
		m := locked()
		m.Kind = receiver.Resolved
		if err := to.Send(t.Context(), m); err != nil {
			t.Fatal(err)
		}

		if got := fake.Delivered()[0]; got.Title != "✅ Resolved: gl-prod: locked" || got.Severity != "resolved" {
			t.Errorf("%s: %+v", kind, got)
		}
	}
}

func TestPauseClosesAlertWithoutSayingResolved(t *testing.T) {
	t.Parallel()
	m := locked()
	m.Kind, m.Severity, m.CloseReason = receiver.Resolved, "ok", receiver.Paused
	if got := received(t, m)[0]; !strings.HasPrefix(got.Get("Subject"), "[paused] ") || strings.Contains(got.Body, "resolved") {
		t.Errorf("got\n%s", got.Text())
	}

	for _, kind := range httpTypes() {
		to, fake := withFake(t, kind)
		if err := to.Send(t.Context(), m); err != nil {
			t.Fatal(err)
		}

		got := fake.Delivered()[0]
		chat := slices.Contains(chatTypes(), kind)
		if got.Resolved == chat {
			t.Errorf("%s: Resolved = %t, want %t", kind, got.Resolved, !chat)
		}
		if want := "⚪ Paused: gl-prod: locked"; chat && got.Title != want {
			t.Errorf("%s: title = %q, want %q", kind, got.Title, want)
		}
	}
}

func TestMarkupAndControlCharactersAreEscaped(t *testing.T) {
	t.Parallel()
	for _, kind := range httpTypes() {
		to, fake := withFake(t, kind)
		if err := to.Send(t.Context(), hostileMessage(1)); err != nil {
			t.Fatalf("%v: %s", err, fake.Problems())
		}

		got := fake.Delivered()[0]
		if strings.ContainsAny(got.Title+got.Text, "\x00\x1b\u202e\u2066\u200b\u2028") || !strings.Contains(got.Text, "ü") {
			t.Errorf("%s: %q", kind, got.Text)
		}

		const mention = "<!channel>"
		if strings.Contains(string(got.Body), mention) {
			t.Errorf("%s: body = %s, want JSON's escapes for HTML", kind, got.Body)
		}
		if kind == config.ReceiverSlack && !strings.Contains(got.Text, mention) {
			t.Errorf("Slack shows %q, want %q in it as text", got.Text, mention)
		}
		if !slices.Contains(chatTypes(), kind) {
			continue
		}

		// A chat decodes the JSON before it interprets markup.
		var document any
		if err := json.Unmarshal(got.Body, &document); err != nil {
			t.Fatalf("%s: %v", kind, err)
		}
		eachText(document, func(elementType, text string) {
			if elementType == "message" || elementType == "AdaptiveCard" {
				return // Teams' summary and fallbackText have no choice of element
			}
			if want := plainElements[kind]; strings.Contains(text, mention) && elementType != want {
				t.Errorf("%s gets %q in an element of the type %q, want it escaped or in %q", kind, text, elementType, want)
			}
		})
	}
}

func TestRepeatedMessageHasSameID(t *testing.T) {
	t.Parallel()
	for _, kind := range []config.ReceiverType{config.ReceiverWebhook, config.ReceiverPagerDuty, config.ReceiverAlertmanager} {
		to, fake := withFake(t, kind)
		for range 2 {
			if err := to.Send(t.Context(), locked()); err != nil {
				t.Fatal(err)
			}
		}

		got := fake.Delivered()
		if len(got) != 2 {
			t.Fatalf("%s: got %d deliveries, want 2", kind, len(got))
		}
		if got[1].ID != got[0].ID {
			t.Errorf("%s: second ID = %q, want %q", kind, got[1].ID, got[0].ID)
		}
		if got[0].Key == "" {
			t.Errorf("%s: got no key, want one", kind)
		}
		if got[1].Key != got[0].Key {
			t.Errorf("%s: second key = %q, want %q", kind, got[1].Key, got[0].Key)
		}
	}
}

func TestOneLine(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"":                       "",
		"  a \t\n b\r\n":         "a b",
		"a\x00b\x7fc":            "a\uFFFDb\uFFFDc",
		"a\u202eb\u200fc\ufeffd": "a\uFFFDb\uFFFDc\uFFFDd",
		"a\xffb":                 "a\uFFFDb",
		"1234567890":             "1234567890",
		"12345678901":            "123456789…",
		"ääääääääääää":           "äääääääää…",
	} {
		if got := receiver.OneLine(text, 10); got != want {
			t.Errorf("%q became %q, not %q", text, got, want)
		}
	}
}

func TestOnlyAlertmanagerIsRefresher(t *testing.T) {
	t.Parallel()
	for _, kind := range httpTypes() {
		to := newReceiver(t, settings(t, kind, "http://127.0.0.1:1"), nil)
		refresher, is := to.(receiver.Refresher)
		if is != (kind == config.ReceiverAlertmanager) {
			t.Errorf("%s: %v", kind, is)
		}
		if is && (refresher.RefreshInterval() > 3*time.Minute || refresher.RefreshInterval() < 30*time.Second) {
			t.Errorf("it wants to hear every %s", refresher.RefreshInterval())
		}
	}

	if _, err := receiver.New(config.Receiver{Type: "pigeon"}, nil); err == nil {
		t.Error("a type that nobody knows is taken")
	}
}
