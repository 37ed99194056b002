package receiver_test

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// These tests take the fields of IntegrationInfo from its type, so they cover a new field as soon as it is declared.

// markedWith returns a message with every fact, in which each field of IntegrationInfo holds its own name between two marks.
func markedWith(mark string) receiver.Message {
	m := locked()
	m.Namespace = "finance"
	m.IntegrationInfo = filledInfo(func(field string) string { return mark + "value-of-" + field + mark })
	return m
}

// deliveredBodies sends m to a receiver of each type, and returns what arrives, by type.
func deliveredBodies(t *testing.T, m receiver.Message) map[config.ReceiverType]string {
	t.Helper()
	bodies := map[config.ReceiverType]string{config.ReceiverEmail: received(t, m)[0].Body}
	for _, kind := range httpTypes() {
		to, fake := withFake(t, kind)
		if err := to.Send(t.Context(), m); err != nil {
			t.Errorf("%s refuses the message: %.500s\nA new field of About must be in deploy/agent/webhook.schema.json, "+
				"both in data and in members. A new type needs a schema in receiverfake.", kind, fake.Problems())
			continue
		}
		bodies[kind] = string(fake.Delivered()[0].Body)
	}
	return bodies
}

func TestEveryInfoFieldReachesEveryReceiver(t *testing.T) {
	t.Parallel()
	for kind, body := range deliveredBodies(t, markedWith("")) {
		for _, field := range infoFields() {
			if !strings.Contains(body, "value-of-"+field) {
				t.Errorf("%s does not get About.%s: add it to Message.facts", kind, field)
			}
		}
	}
}

func TestEveryInfoFieldIsSanitized(t *testing.T) {
	t.Parallel()
	m := markedWith("\u202e")
	m.GroupMembers = []receiver.GroupMember{{Name: "gl", State: "locked", Reason: "account_locked", IntegrationInfo: m.IntegrationInfo}}
	sent := m.GroupMembers[0]

	clean := receiver.Sanitized(m)
	for where, about := range map[string]receiver.IntegrationInfo{"the message": clean.IntegrationInfo, "a member": clean.GroupMembers[0].IntegrationInfo} {
		for _, field := range infoFields() {
			got := reflect.ValueOf(about).FieldByName(field).String()
			if want := "\uFFFDvalue-of-" + field + "\uFFFD"; got != want {
				t.Errorf("About.%s of %s is %+q, want %+q: clean it in About.sanitized", field, where, got, want)
			}
		}
	}
	if m.GroupMembers[0] != sent {
		t.Errorf("the caller's member has changed to %+v", m.GroupMembers[0])
	}
}

// noMarkup stands for a receiver that interprets no markup in any text.
const noMarkup = "(no markup)"

// plainElements has, for each type of receiver, the type of JSON element in which it shows text as it is.
var plainElements = map[config.ReceiverType]string{
	config.ReceiverEmail:        noMarkup,
	config.ReceiverWebhook:      noMarkup,
	config.ReceiverSlack:        "plain_text",
	config.ReceiverTeams:        "TextRun",
	config.ReceiverPagerDuty:    noMarkup,
	config.ReceiverAlertmanager: noMarkup,
}

// chatTypes returns the types of receivers that interpret markup.
func chatTypes() []config.ReceiverType {
	return slices.DeleteFunc(config.ReceiverTypes(), func(kind config.ReceiverType) bool { return plainElements[kind] == noMarkup })
}

func TestNoInfoFieldArrivesAsMarkup(t *testing.T) {
	t.Parallel()
	m := markedWith("*")
	m.MemberCount = 1
	m.GroupMembers = []receiver.GroupMember{{Name: "gl", IntegrationInfo: filledInfo(func(field string) string { return "_value-of-" + field + "_" })}}
	bodies := deliveredBodies(t, m)

	for _, kind := range chatTypes() {
		plainType := plainElements[kind]
		if plainType == "" {
			t.Errorf("%s has no element in plainElements: add it, or assert here that the encoder escapes the marks", kind)
		}

		var document any
		if err := json.Unmarshal([]byte(bodies[kind]), &document); err != nil {
			t.Fatalf("%s: %v", kind, err)
		}

		eachText(document, func(elementType, text string) {
			if strings.Contains(text, "value-of-") && elementType != plainType {
				t.Errorf("%s gets %q in an element of the type %q, want %q: its fact must not allow markup", kind, text, elementType, plainType)
			}
		})
	}
}

func TestOraclesWordsAreNoMarkupInSlack(t *testing.T) {
	t.Parallel()
	m := markedWith("")
	m.Text = `Oracle says: "*locked*".`
	var document struct{ Blocks []any }
	if err := json.Unmarshal([]byte(deliveredBodies(t, m)[config.ReceiverSlack]), &document); err != nil {
		t.Fatal(err)
	}

	got := ""
	eachText(document.Blocks, func(elementType, text string) {
		if text == m.Text {
			got += elementType
		}
	})
	if got != "plain_text" {
		t.Errorf("the text is in an element of the type %q, want plain_text", got)
	}
}

// eachText calls visit for each string in a JSON document, with the field "type" of the object that holds it.
func eachText(document any, visit func(elementType, text string)) {
	switch node := document.(type) {
	case []any:
		for _, child := range node {
			eachText(child, visit)
		}

	case map[string]any:
		elementType, _ := node["type"].(string)
		for _, child := range node {
			if text, isText := child.(string); isText {
				visit(elementType, text)
			}
			eachText(child, visit)
		}
	}
}
