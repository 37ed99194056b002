package byhand

import (
	"testing"
	"time"
)

func TestTodayEastOfUTCMeansNow(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 12, 24, 22, 30, 0, 0, time.UTC) // 09:30 in Sydney

	if got, ok := ParseDate("2026-12-25", now); !ok || !got.Equal(now) {
		t.Errorf("today: got %v, %t, want %v", got, ok, now)
	}
	if got, ok := ParseDate("2026-12-26", now); ok {
		t.Errorf("tomorrow: got %v, want it refused", got)
	}
}
