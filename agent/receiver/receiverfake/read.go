package receiverfake

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"
)

func readEvent(into *Delivery, header http.Header) error {
	var got struct {
		ID   string
		Data struct{ Kind, Key, Severity, Title, Message string }
	}
	if err := decode(into.Body, &got); err != nil {
		return err
	}

	if got.ID != header.Get("webhook-id") {
		return fmt.Errorf("the event is %q and the webhook %q", got.ID, header.Get("webhook-id"))
	}
	into.ID, into.Key, into.Severity = got.ID, got.Data.Key, got.Data.Severity
	into.Title, into.Text, into.Resolved = got.Data.Title, got.Data.Message, got.Data.Kind == "resolved"
	return nil
}

func readSlack(into *Delivery) error {
	var got struct {
		Blocks []struct {
			Type   string
			Text   struct{ Text string }
			Fields []struct{ Text string }
		}
	}

	if err := decode(into.Body, &got); err != nil {
		return err
	}

	for _, block := range got.Blocks {
		switch {
		case block.Type == "header":
			into.Title = unescaped(block.Text.Text)
		case block.Type == "section" && block.Text.Text != "":
			into.Text = strings.TrimSpace(into.Text + "\n" + unescaped(block.Text.Text))
		}

		for _, field := range block.Fields {
			if value, is := strings.CutPrefix(field.Text, "*Severity*\n"); is {
				into.Severity = value
			}
		}
	}

	into.Resolved = into.Severity == "resolved"
	return nil
}

func unescaped(text string) string {
	return strings.NewReplacer("&lt;", "<", "&gt;", ">", "&amp;", "&").Replace(text)
}

func readTeams(into *Delivery) error {
	var got struct {
		Attachments []struct {
			Content struct {
				Body []struct{ Inlines []struct{ Text string } }
			}
		}
	}

	if err := decode(into.Body, &got); err != nil {
		return err
	}

	for i, block := range got.Attachments[0].Content.Body {
		line := ""
		for _, run := range block.Inlines {
			line += run.Text
		}

		if i == 0 {
			into.Title = line
			continue
		}
		into.Text = strings.TrimSpace(into.Text + "\n" + line)
		if value, is := strings.CutPrefix(line, "Severity: "); is {
			into.Severity = value
		}
	}

	into.Resolved = into.Severity == "resolved"
	return nil
}

func (f *Fake) readPagerDuty(into *Delivery) error {
	var got struct {
		RoutingKey string `json:"routing_key"`
		Action     string `json:"event_action"`
		DedupKey   string `json:"dedup_key"`
		Payload    struct {
			Summary  string
			Severity string
			Details  struct{ Message string } `json:"custom_details"`
		}
	}

	if err := decode(into.Body, &got); err != nil {
		return err
	}
	if got.RoutingKey != f.RoutingKey {
		return errors.New("nobody has this routing_key")
	}
	into.Key, into.Title, into.Text = got.DedupKey, got.Payload.Summary, got.Payload.Details.Message
	into.Severity, into.Resolved = got.Payload.Severity, got.Action == "resolve"
	return nil
}

// readAlerts reads the first alert. Any further alerts only end earlier ones.
func readAlerts(into *Delivery) error {
	var got []struct {
		Labels, Annotations map[string]string
		StartsAt, EndsAt    time.Time
	}
	if err := decode(into.Body, &got); err != nil {
		return err
	}

	for _, alert := range got {
		if alert.EndsAt.Before(alert.StartsAt) {
			return errors.New("start time must be before end time")
		}
	}

	into.Key, into.Severity = got[0].Labels["trouble"], got[0].Labels["severity"]
	into.Title, into.Text = got[0].Annotations["summary"], got[0].Annotations["description"]
	into.Resolved = !got[0].EndsAt.After(into.At)
	return nil
}
