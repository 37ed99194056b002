package output

import (
	"fmt"
	"io"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// NotifyTestSchema identifies the JSON format of ReceiverTestResults.
const NotifyTestSchema = "oracle-financials.notify-test/v1"

// ReceiverTestResult is the result of sending a test message to a receiver.
type ReceiverTestResult struct {
	Receiver     string `json:"name"`
	Type         string `json:"type"`
	Delivered    bool   `json:"delivered"`
	ErrorMessage string `json:"message,omitempty"` // empty unless the delivery failed
}

// ReceiverTestResults holds the test results of all receivers.
type ReceiverTestResults struct {
	All []ReceiverTestResult
	Now time.Time
}

// ExitCode returns ExitOK if every receiver accepted its message, and otherwise ExitUnknown.
func (r ReceiverTestResults) ExitCode() int {
	if r.deliveredCount() < len(r.All) {
		return ExitUnknown
	}
	return ExitOK
}

func (r ReceiverTestResults) deliveredCount() int {
	n := 0
	for _, delivery := range r.All {
		if delivery.Delivered {
			n++
		}
	}
	return n
}

// Write writes the result of each receiver in format f.
func (r ReceiverTestResults) Write(w io.Writer, f Format) error {
	if f == JSON {
		return writeJSON(w, struct {
			Schema    string               `json:"schema"`
			Generated string               `json:"generated_time"`
			Receivers []ReceiverTestResult `json:"receivers"`
		}{NotifyTestSchema, clock.Stamp(r.Now), r.All})
	}

	var text strings.Builder
	if f == Nagios {
		fmt.Fprintf(&text, "%s - %d of %d receivers accepted a test message\n", nagiosStatusPrefix(r.ExitCode()), r.deliveredCount(), len(r.All))
	}

	for _, delivery := range r.All {
		result := "delivered"
		if !delivery.Delivered {
			result = "not delivered: " + PrintableLine(delivery.ErrorMessage)
		}
		line := fmt.Sprintf("%s (%s): %s", delivery.Receiver, delivery.Type, result)
		if f == Nagios {
			line = nagiosText(line)
		}
		fmt.Fprintln(&text, line)
	}

	_, err := io.WriteString(w, text.String())
	return err
}
