package page

import (
	"regexp"
	"time"
)

// phrase is a part of an engine message: either text or a time.
type phrase struct {
	Text string
	At   moment
}

// machineTime matches the RFC 3339 times in engine messages.
var machineTime = regexp.MustCompile(`\b\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2}Z`)

// splitTimes splits a message into text and times, so that the page can format all times alike.
func splitTimes(sentence string) []phrase {
	var phrases []phrase
	from := 0
	for _, place := range machineTime.FindAllStringIndex(sentence, -1) {
		at, err := time.Parse(time.RFC3339, sentence[place[0]:place[1]])
		if err != nil {
			continue
		}
		phrases = append(phrases, phrase{Text: sentence[from:place[0]]}, phrase{At: momentAt(at, at)})
		from = place[1]
	}
	return append(phrases, phrase{Text: sentence[from:]})
}
