package faketime

import (
	"testing"
	"time"
)

func TestPeak(t *testing.T) {
	t.Parallel()
	var times []time.Time
	for _, milliseconds := range []int64{0, 900, 950, 1100, 1899, 1900, 5000} {
		times = append(times, time.UnixMilli(milliseconds))
	}
	if second, minute := Peak(times, time.Second), Peak(times, time.Minute); second != 4 || minute != 7 {
		t.Errorf("got %v in a second and %v in a minute, want 4 and 7", second, minute)
	}
}
