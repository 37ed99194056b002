package control

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/switches"
)

const day = 24 * time.Hour

// maxDays is the largest number of whole days that fits in a time.Duration.
const maxDays = int64(1<<63-1) / int64(day)

// ParseDuration parses a Go duration such as 90m, or whole days such as 80d.
func ParseDuration(text string) (time.Duration, error) {
	if days, ok := strings.CutSuffix(text, "d"); ok {
		n, err := strconv.ParseInt(days, 10, 64)
		if err == nil && n <= maxDays && n >= -maxDays {
			return time.Duration(n) * day, nil
		}
	}

	d, err := time.ParseDuration(text)
	if err != nil {
		return 0, fmt.Errorf("%q is not a duration: use one such as 90m, 2h30m or 80d", text)
	}
	return d, nil
}

// textDuration is a duration that is encoded as text, such as "90m" or "80d".
type textDuration time.Duration

func (s *textDuration) UnmarshalText(text []byte) error {
	d, err := ParseDuration(string(text))
	*s = textDuration(d)
	return err
}

func (s textDuration) MarshalText() ([]byte, error) {
	d := time.Duration(s)
	if d != 0 && d%day == 0 {
		return []byte(strconv.FormatInt(int64(d/day), 10) + "d"), nil
	}
	return []byte(d.String()), nil
}

// maxAge is the maximum age of a password. It is encoded like a textDuration, or as "never".
type maxAge time.Duration

// never is the text form of switches.NeverExpires.
const never = "never"

func (l *maxAge) UnmarshalText(text []byte) error {
	if string(text) == never {
		*l = maxAge(switches.NeverExpires)
		return nil
	}
	var s textDuration
	err := s.UnmarshalText(text)
	*l = maxAge(s)
	return err
}

func (l maxAge) MarshalText() ([]byte, error) {
	if time.Duration(l) == switches.NeverExpires {
		return []byte(never), nil
	}
	return textDuration(l).MarshalText()
}
