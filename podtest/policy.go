package podtest

import (
	"context"
	"fmt"
	"net/http"
	"strings"
)

// policyChecks returns the checks of the password policy that the domain applies to the user. Their results apply to the pod only
// if the domain is its login store.
func policyChecks() []check {
	return []check{
		{
			name:     "domain-policy",
			question: "Can the password policy be read, and how long does a password live?",
			needs:    needsDomain,
			assumes:  "90 days, warning 10 days before",
			ask:      askPolicy,
		},
		{
			name:     "domain-locks",
			question: "How many refused logins lock, and for how long?",
			needs:    needsDomain,
			assumes:  "5 lock, for 60 minutes",
			ask:      comparePolicy("%s lock, for %s minutes", []rule{{"maxIncorrectAttempts", 5}, {"lockoutDuration", 60}}),
		},
		{
			name:     "domain-passwords",
			question: "Which passwords are refused?",
			needs:    needsDomain,
			assumes:  "shorter than 8, the last 0, younger than 0; 0 forbidden characters",
			ask: comparePolicy("shorter than %s, the last %s, younger than %s; %s forbidden characters", []rule{
				{"minLength", 8}, {"numPasswordsInHistory", 0}, {"minPasswordAge", 0}, {"disallowedChars", 0},
			}),
		},
	}
}

// rule is one number in a policy, with the value that docs/contributors/oracle.md assumes.
type rule struct {
	name    string
	assumed float64
}

func askPolicy(ctx context.Context, s *session) finding {
	if s.observation.policyID == "" {
		return inconclusive("not asked: the domain names no policy for this user", nil)
	}

	answer, err := s.fromDomain(ctx, "PasswordPolicies/"+s.observation.policyID)
	if err != nil {
		return notAsked(err)
	}
	if answer.status != http.StatusOK || answer.object() == nil {
		return judge(false, "not for this client: "+form(answer)+"; the app role Reset Password should read it", answer)
	}

	s.rules = answer
	if answer.object()["passwordExpiresAfter"] == nil {
		return judge(false, "readable, and sets no maximum age", answer)
	}
	return comparePolicy("%s days, warning %s days before", []rule{{"passwordExpiresAfter", 90}, {"passwordExpireWarning", 10}})(ctx, s)
}

// comparePolicy returns a check function that compares rules with the policy that askPolicy has read.
func comparePolicy(sentence string, rules []rule) func(context.Context, *session) finding {
	return func(_ context.Context, s *session) finding {
		if s.rules == nil {
			return inconclusive("not asked: the policy could not be read", nil)
		}

		var figures []any
		asAssumed := true
		allKnown := true
		for _, r := range rules {
			figure, found := figureOf(s.rules.object()[r.name])
			if !found {
				figures = append(figures, "?")
				allKnown = false
				continue
			}
			figures = append(figures, fmt.Sprint(figure))
			asAssumed = asAssumed && figure == r.assumed
		}

		// A figure that differs is a finding even if others are missing. Agreement needs all of them.
		result := fmt.Sprintf(sentence, figures...)
		if asAssumed && !allKnown {
			return inconclusive(result, s.rules)
		}
		return judge(asAssumed, result, s.rules)
	}
}

// figureOf returns a number unchanged. For a list of characters, such as the forbidden ones, it returns their count.
func figureOf(value any) (float64, bool) {
	switch v := value.(type) {
	case float64:
		return v, true
	case string:
		return float64(len(charactersOf(v))), true
	}
	return 0, false
}

// charactersOf returns the characters in a policy's list, which may separate them by commas ("<,>") or not.
func charactersOf(list string) []rune {
	all := []rune(strings.ReplaceAll(list, " ", ""))
	var named []rune
	for i, char := range all {
		switch {
		case i%2 == 0:
			named = append(named, char)
		case char != ',' || len(all)%2 == 0:
			return all
		}
	}

	return named
}
