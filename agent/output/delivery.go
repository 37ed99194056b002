package output

import (
	"fmt"
	"io"
	"strings"
	"time"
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
func (d ReceiverTestResults) ExitCode() int {
	if d.deliveredCount() < len(d.All) {
		return ExitUnknown
	}
	return ExitOK
}

func (d ReceiverTestResults) deliveredCount() int {
	n := 0
	for _, delivery := range d.All {
		if delivery.Delivered {
			n++
		}
	}
	return n
}

// Write writes the result of each receiver in format f.
func (d ReceiverTestResults) Write(w io.Writer, f Format) error {
	if f == JSON {
		return writeJSON(w, struct {
			Schema    string               `json:"schema"`
			Generated string               `json:"generated_time"`
			Receivers []ReceiverTestResult `json:"receivers"`
		}{NotifyTestSchema, formatRFC3339(d.Now), d.All})
	}

	var text strings.Builder
	if f == Nagios {
		fmt.Fprintf(&text, "%s - %d of %d receivers accepted a test message\n", nagiosStatusPrefix(d.ExitCode()), d.deliveredCount(), len(d.All))
	}

	for _, delivery := range d.All {
		result := "delivered"
		if !delivery.Delivered {
			result = "not delivered: " + printableLine(delivery.ErrorMessage)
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
