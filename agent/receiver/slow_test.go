package receiver_test

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

// slow is a transport that answers after a delay, like a receiver that first creates a ticket.
type slow time.Duration

func (s slow) RoundTrip(r *http.Request) (*http.Response, error) {
	select {
	case <-time.After(time.Duration(s)):
		return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader("")), Header: http.Header{}, Request: r}, nil
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
}

// The agent waits up to 30 seconds. With a shorter timeout it would send the message again and again.
func TestSlowSuccessCountsAsDelivered(t *testing.T) {
	t.Parallel()
	cfg := settings(t, config.ReceiverWebhook, "https://tickets.example.com/hook")
	synctest.Test(t, func(t *testing.T) {
		for after, taken := range map[time.Duration]bool{12 * time.Second: true, 29 * time.Second: true, 31 * time.Second: false} {
			if err := newReceiver(t, cfg, &http.Client{Transport: slow(after)}).Send(t.Context(), locked()); (err == nil) != taken {
				t.Errorf("a yes after %s: %v", after, err)
			}
		}
	})
}
