package client

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock/clocktest"
)

func TestTokenThatExpiredDuringSuspensionIsNotUsed(t *testing.T) {
	t.Parallel()
	read := time.Now()
	c := &Client{cached: &cachedCredential{end: read.Add(15 * time.Minute)}}

	for step, want := range map[time.Duration]bool{0: true, -9 * time.Hour: true, 2 * time.Hour: false} {
		if got := c.served(clocktest.Stepped(t, read.Add(time.Minute), step)); got != want {
			t.Errorf("after a step of %v: got usable = %t, want %t", step, got, want)
		}
	}
}
