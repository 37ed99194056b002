package clock

import (
	"context"
	"time"
)

// Sleep waits for d. It returns false if ctx ends first, or has already ended.
func Sleep(ctx context.Context, d time.Duration) bool {
	if d <= 0 {
		return ctx.Err() == nil
	}

	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
