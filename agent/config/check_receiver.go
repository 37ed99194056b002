package config

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/prose"
)

var receiverName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$`)

func (r Receiver) faults(key string) []Fault {
	var faults []Fault
	add := func(name, text string) { faults = append(faults, Fault{Key: join(key, name), Text: text}) }
	if !receiverName.MatchString(r.Name) {
		faults = append(faults, Fault{
			Key:             join(key, "name"),
			mayBeSideEffect: r.Name == "",
			Text:            "every receiver needs its own name of at most 64 characters: letters from A to Z, digits and . _ -, with a letter or digit first",
		})
	}

	if !slices.Contains(Severities(), r.MinSeverity) {
		add("min_severity", "must be "+prose.Or(Severities()))
	}
	if r.RepeatInterval != 0 && r.RepeatInterval < MinRepeat {
		add("repeat_interval", "is too short: set at least 1m, or 0 to send no reminders")
	}

	for i, quiet := range r.QuietHours {
		faults = append(faults, quiet.faults(fmt.Sprintf("%s.quiet_hours[%d]", key, i))...)
	}
	return append(faults, r.typeFaults(key)...)
}

// typeFaults reports keys that are missing or not allowed for the receiver's type.
func (r Receiver) typeFaults(key string) []Fault {
	rules, known := r.Type.rules()
	if !known {
		return []Fault{{Key: join(key, "type"), Text: "must be " + prose.Or(ReceiverTypes()), mayBeSideEffect: r.Type == ""}}
	}

	var faults []Fault
	if r.Type == ReceiverEmail {
		faults = r.emailFaults(key)
	} else {
		faults = r.urlFaults(key, rules)
	}

	for _, name := range keysOf(reflect.TypeFor[Receiver]()) {
		switch rule := rules.of(name); {
		case rule == forbidden && isSet(r, name):
			faults = append(faults, Fault{
				Key:             join(key, name),
				mayBeSideEffect: true,
				Text:            fmt.Sprintf("is not valid for a receiver of the type %s: remove it", r.Type),
			})
		case rule == required && !isSet(r, name):
			faults = append(faults, Fault{
				Key:             join(key, name),
				mayBeSideEffect: true,
				Text:            fmt.Sprintf("is missing, but a receiver of the type %s requires it: name the file with the secret", r.Type),
			})
		}
	}

	return faults
}

// of returns the rule for one key of a receiver.
func (rules receiverTypeRules) of(key string) keyRule {
	switch key {
	case "url", "url_file":
		return min(rules.urlRule, optional) // urlFaults checks whether one of them is required
	case "secret_file":
		return rules.secretFileRule
	case "routing_key_file":
		return rules.routingKeyFileRule
	case "smtp_server", "tls", "from", "to", "username", "password_file", "token_url", "client_id", "client_secret_file", "scope":
		return rules.emailKeysRule
	}
	return optional
}

// urlFaults returns the mistake in url and url_file, if any. A type takes only url_file, only url, or exactly one of the two.
func (r Receiver) urlFaults(key string, rules receiverTypeRules) []Fault {
	takesOnlyFile := rules.urlIsSecret
	takesOnlyURL := rules.urlRule == optional // true for PagerDuty, whose URL is no secret because it uses a routing key
	needsOne := rules.urlRule == required
	bothOrNeither := (r.URL == "") == (r.URLFile == "")
	switch {
	case takesOnlyFile && r.URL != "":
		return []Fault{{
			Key: join(key, "url"),
			Text: fmt.Sprintf("is a secret for a receiver of the type %s: "+
				"put it into a file that only the agent can read, and name that file in url_file", r.Type),
		}}
	case takesOnlyFile && r.URLFile == "":
		return []Fault{{
			Key:             join(key, "url_file"),
			mayBeSideEffect: true,
			Text:            fmt.Sprintf("is missing, but a receiver of the type %s requires it: name the file with the address", r.Type),
		}}
	case takesOnlyURL && r.URLFile != "":
		return []Fault{{
			Key:             join(key, "url_file"),
			mayBeSideEffect: true,
			Text:            fmt.Sprintf("is not valid for a receiver of the type %s, because its address is not a secret: use url instead", r.Type),
		}}
	case needsOne && bothOrNeither:
		return []Fault{{
			Key:             key,
			mayBeSideEffect: true,
			Text:            fmt.Sprintf("a receiver of the type %s requires either url or url_file: set exactly one", r.Type),
		}}
	}

	problem := addressProblem(r.URL)
	switch {
	case r.URL == "" || problem == "":
		return nil
	case problem == possibleSecretInURL && needsOne:
		problem += ": put the whole address into a file that only the agent can read, and name that file in url_file"
	}
	return []Fault{{Key: join(key, "url"), Text: problem}}
}

const missingTimeText = "is missing: write a time of day as HH:MM"

func (q QuietHours) faults(key string) []Fault {
	var faults []Fault
	if q.From == timeUnset {
		faults = append(faults, Fault{Key: key + ".from", mayBeSideEffect: true, Text: missingTimeText})
	}
	if q.To == timeUnset {
		faults = append(faults, Fault{Key: key + ".to", mayBeSideEffect: true, Text: missingTimeText})
	}
	if q.From == q.To && q.To != timeUnset {
		faults = append(faults, Fault{Key: key, Text: "begins and ends at the same time: set two different times, or 00:00 and 24:00 for the whole day"})
	}
	if q.From == endOfDay {
		faults = append(faults, Fault{Key: key + ".from", Text: "must be before 24:00: write 00:00 for the beginning of the next day"})
	}

	for i, day := range q.Days {
		if slices.Contains(q.Days[:i], day) {
			faults = append(faults, Fault{Key: fmt.Sprintf("%s.days[%d]", key, i), Text: "is listed twice: remove one"})
		}
	}

	if _, err := time.LoadLocation(q.TimeZone); err != nil || q.TimeZone == "" || q.TimeZone == "Local" {
		faults = append(faults, Fault{
			Key:             key + ".time_zone",
			mayBeSideEffect: q.TimeZone == "",
			Text:            "must be a time zone of the IANA database, such as Europe/Berlin, or UTC",
		})
	}
	return faults
}
