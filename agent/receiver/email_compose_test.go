package receiver_test

import (
	"bytes"
	"maps"
	"slices"
	"strings"
	"testing"
	"unicode"

	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

func TestEmailFollowUpsReferToFirstMessage(t *testing.T) {
	t.Parallel()
	reminder, end, later := locked(), locked(), locked()
	reminder.Kind, reminder.ID, reminder.Thread = receiver.Reminder, "reminder", locked().ID
	end.Kind, end.ID, end.Thread = receiver.Resolved, "end", locked().ID
	later.ID = "later"
	all := received(t, locked(), reminder, end, later, locked())

	first, repeated := all[0], all[4]
	ids, subjects := map[string]bool{}, map[string]bool{}
	for i, m := range all[:4] {
		ids[m.Get("Message-ID")], subjects[m.Get("Subject")] = true, true
		parent := ""
		if i == 1 || i == 2 {
			parent = first.Get("Message-ID")
		}

		sameIndex := m.Get("Thread-Index")[:29] == first.Get("Thread-Index")[:29]
		if m.Get("In-Reply-To") != parent || m.Get("References") != parent || sameIndex != (i < 3) {
			t.Errorf("message %d is in the wrong thread:\n%s", i, m.Raw)
		}
		if !strings.HasSuffix(m.Get("Subject"), "] "+first.Get("Thread-Topic")) || m.Get("Auto-Submitted") != "auto-generated" {
			t.Errorf("message %d has the header %v", i, m.Header)
		}
	}

	if len(ids) != 4 || len(subjects) != 3 || !bytes.Equal(first.Raw, repeated.Raw) {
		t.Errorf("IDs %v, subjects %v, repeated as\n%s", ids, subjects, repeated.Raw)
	}
}

func TestEmailHeadersKeepUsersTextAsText(t *testing.T) {
	t.Parallel()
	usual := slices.Sorted(maps.Keys(received(t, locked())[0].Header))
	for _, text := range []string{
		"a\r\nBcc: evil@example.com\r\n\r\n.\r\nbody", "Müller 経理 🔒", "=?utf-8?q?ok=0D=0ABcc:_evil?=", "ü =?utf-8?b?b2s=?= " + strings.Repeat("経", 60),
		strings.Repeat("x", 5000), strings.Repeat("🔒", 5000), hostile,
	} {
		m := hostileMessage(1)
		m.Title, m.Username, m.Owner, m.Description, m.OracleQuote = text, text, text, text, text
		topic := receiver.OneLine(text, 150) + " (Oracle user " + receiver.OneLine(text, 300) + `): "` + receiver.OneLine(text, 50) + `"`

		got := received(t, m)[0]
		if got.Get("Subject") != "[critical] "+topic || got.Get("Thread-Topic") != topic ||
			!strings.Contains(got.Body, " "+receiver.OneLine(text, 300)+"\n") {
			t.Errorf("%.40q arrived as\n%s", text, got.Text())
		}
		if names := slices.Sorted(maps.Keys(got.Header)); !slices.Equal(names, usual) || len(got.To) != 1 {
			t.Errorf("%.40q: the headers are %v, and the recipients %v", text, names, got.To)
		}
		for name, values := range got.Header {
			if len(values) != 1 {
				t.Errorf("%.40q: %s is there %d times", text, name, len(values))
			}
		}

		for line := range strings.Lines(string(got.Raw)) {
			if len(line) > 998 || strings.ContainsFunc(line, func(r rune) bool { return r > unicode.MaxASCII }) {
				t.Errorf("%.40q: SMTP does not allow the line %q", text, line)
			}
		}
	}
}

func TestEmailShowsOneCommandOnOneLine(t *testing.T) {
	t.Parallel()
	single, several := locked(), group(2)
	single.RepairCommand = longCommand
	several.GroupMembers[0].RepairCommand, several.GroupMembers[1].RepairCommand = longCommand, "vault write -f m/check/ap"
	for _, got := range received(t, single, several) {
		if !strings.Contains(got.Body, "bash or zsh:\n\n    "+longCommand+"\n") || strings.Contains(got.Body, "check/ap") {
			t.Errorf("got\n%s", got.Body)
		}
	}
}
