package byhand

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// A Person reads the steps of a change, and answers its questions. An error ends the change.
type Person interface {
	// ShowHeading shows the title of a step, or the result of the change.
	ShowHeading(text string)
	// Say shows a paragraph within a step.
	Say(text string)
	// Ask returns the answer to a question.
	Ask(ctx context.Context, question string) (string, error)
	// AskSecret is like Ask, but does not show the answer.
	AskSecret(ctx context.Context, question string) (secret.Value, error)
	// Wait shows a countdown. It returns early if the person enters skip.
	Wait(ctx context.Context, length time.Duration) error
}

// sayf shows a paragraph. It makes the times in the engine's texts readable.
func (c *passwordChange) sayf(format string, values ...any) {
	c.person.Say(clock.ReadableIn(fmt.Sprintf(format, values...)))
}

// choose asks the question until the answer is one of the words, and returns that word. There is no default, because a stray Enter must
// decide nothing. An invalid answer is never printed, because it may be a password.
func (c *passwordChange) choose(ctx context.Context, question string, words ...string) (string, error) {
	for {
		answer, err := c.person.Ask(ctx, question+" ("+strings.Join(words, "/")+")")
		if err != nil {
			return "", err
		}

		for _, word := range choicesForAnswer(answer) {
			if slices.Contains(words, word) {
				return word, nil
			}
		}
		question = "Please enter one of these words."
	}
}

// choicesForAnswer returns the choices that a typed answer can mean. For example, "y" means "yes" or "done".
func choicesForAnswer(answer string) []string {
	word := strings.ToLower(strings.TrimSpace(answer))
	switch word {
	case "y", "yes":
		return []string{"yes", "done"}
	case "n":
		return []string{"no"}
	}
	return []string{word}
}

func (c *passwordChange) confirm(ctx context.Context, question string) (bool, error) {
	answer, err := c.choose(ctx, question, "yes", "no")
	return answer == "yes", err
}

// An option is one item of a menu: the word to enter, its explanation, and the step that follows.
type option struct {
	word, meaning string
	next          step
}

// menu returns the step that the person chooses.
func (c *passwordChange) menu(ctx context.Context, options ...option) (step, error) {
	var words []string
	for _, o := range options {
		c.sayf("- %s: %s", o.word, o.meaning)
		words = append(words, o.word)
	}
	answer, err := c.choose(ctx, "What next?", words...)
	if err != nil {
		return nil, err
	}
	return options[slices.Index(words, answer)].next, nil
}

// askPassword asks until the same password was entered twice, or none.
func (c *passwordChange) askPassword(ctx context.Context) (secret.Value, error) {
	for {
		first, err := c.person.AskSecret(ctx, "Password:")
		if err != nil || first.IsZero() {
			return secret.Value{}, err
		}

		second, err := c.person.AskSecret(ctx, "Once more:")
		if err != nil || first.Equal(second) {
			return first, err
		}
		c.sayf("The two differ, so nothing was sent.")
	}
}

// askPasswordSetDate asks when the password was set in Fusion.
func (c *passwordChange) askPasswordSetDate(ctx context.Context) (time.Time, error) {
	for {
		answer, err := c.person.Ask(ctx, "When was that password set? (today/YYYY-MM-DD)")
		if err != nil {
			return time.Time{}, err
		}
		if set, ok := ParseDate(answer, c.now()); ok {
			return set, nil
		}
		c.sayf("Enter today, or a past date in the form %s. If you are not sure, choose the earlier date.", c.now().Format(time.DateOnly))
	}
}

// ParseDate parses "today", "now", a date or an RFC 3339 time, and reports whether text is valid. A time that has come only east of UTC
// is valid, but the result is never later than now.
func ParseDate(text string, now time.Time) (time.Time, bool) {
	text = strings.TrimSpace(text)
	if strings.EqualFold(text, "today") || strings.EqualFold(text, "now") {
		return now, true
	}
	for _, layout := range []string{"2006-1-2", time.RFC3339} {
		if set, err := time.Parse(layout, text); err == nil && set.Year() >= 2000 && (!set.After(now) || clock.AheadByZone(set, now)) {
			return clock.Earlier(set, now), true
		}
	}

	return time.Time{}, false
}
