package oracle_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock/clocktest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestTokenEndsByWhicheverClockIsFirst(t *testing.T) {
	t.Parallel()
	issued := time.Now()
	token := oracle.UserToken{Expires: issued.Add(time.Hour)}

	for step, want := range map[time.Duration]time.Duration{
		0:                50 * time.Minute,
		-9 * time.Hour:   50 * time.Minute,
		20 * time.Minute: 30 * time.Minute,
		9 * time.Hour:    50*time.Minute - 9*time.Hour,
	} {
		now := clocktest.Stepped(t, issued.Add(10*time.Minute), step)

		if got := token.Left(now); got != want {
			t.Errorf("after a step of %v: got %v left, want %v", step, got, want)
		}
		if got := token.ExpiresAt(now).Sub(now); got != want {
			t.Errorf("after a step of %v: the token expires in %v, want %v", step, got, want)
		}
	}
}
