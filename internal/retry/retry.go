// Package retry says how long to wait before another attempt.
package retry

import (
	"net/http"
	"strconv"
	"time"
)

// Backoff returns the delay after a number of consecutive failures. It is first after one failure, and doubles up to longest.
func Backoff(first, longest time.Duration, failures int) time.Duration {
	delay := first
	for n := 1; n < failures && delay < longest; n++ { // double in a loop, because a shift by failures could overflow
		delay *= 2
	}
	return min(delay, longest)
}

// Jittered shortens delay by up to a quarter, so that those who failed together do not retry together. The random argument is from 0 to 1.
func Jittered(delay time.Duration, random float64) time.Duration {
	return time.Duration(float64(delay) * (1 - random/4))
}

// After returns the delay that a response's Retry-After asks for, as seconds or as a date (RFC 9110, 10.2.3). It returns 0 if the header is
// missing, malformed or past. A server can ask for decades, so the caller must limit how long it waits.
func After(header http.Header, now time.Time) time.Duration {
	value := header.Get("Retry-After")
	if at, err := http.ParseTime(value); err == nil {
		return max(at.Sub(now), 0)
	}

	seconds, _ := strconv.ParseUint(value, 10, 31) // yields 0 if malformed, and the largest value if too large
	return time.Duration(seconds) * time.Second
}
