package page

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

func TestEveryStateHasDistinctText(t *testing.T) {
	seen := map[string]account.State{}
	unknown := verdictText(statusWithMount{Status: &estate.Status{State: "of tomorrow"}})
	for _, s := range account.States() {
		words := verdictText(statusWithMount{Status: &estate.Status{State: s, Severity: account.SeverityOK}})
		if other, same := seen[words]; same || words == "" || words == unknown {
			t.Errorf("%s is %q, as %s", s, words, other)
		}
		seen[words] = s
		if stateLabel(s) == "" {
			t.Errorf("%s has no word", s)
		}
	}
}

func TestToneFollowsSeverity(t *testing.T) {
	for _, s := range account.States() {
		want := toneCritical
		if s == account.StatePaused {
			want = tonePaused
		}
		if got := toneOf(s, account.SeverityCritical); got != want {
			t.Errorf("%s, critical, is %s", s, got)
		}
	}

	for severity, want := range map[account.Severity]tone{
		account.SeverityWarning: toneWarning, account.SeverityOK: toneOK, account.SeverityUnknown: toneUnknown, "": toneUnknown, "fatal": toneUnknown,
	} {
		if got := toneOf(account.StateOK, severity); got != want {
			t.Errorf("%q is %s", severity, got)
		}
	}
}

func TestEveryEnumValueHasTextOrTone(t *testing.T) {
	for _, p := range account.RotationPhases() {
		if words := phaseText(p); words == "" || p != account.PhaseIdle && words == humanize(string(p)) {
			t.Errorf("the phase %s is %q", p, words)
		}
	}
	for _, k := range account.EventKinds() {
		if eventKindText(k) == "" {
			t.Errorf("the event %s has no words", k)
		}
	}
	for _, c := range []account.StateConfidence{account.Confirmed, account.Inferred, account.NoConfidence} {
		if words := confidenceText(c); words == string(c) {
			t.Errorf("the confidence %s has no words", c)
		}
	}
}

func TestHumanize(t *testing.T) {
	for code, want := range map[string]string{"": "", "ok": "Ok", "must_change": "Must change", "écarté": "Écarté", "\xff": "\uFFFD"} {
		if got := humanize(code); got != want {
			t.Errorf("%q becomes %q", code, got)
		}
	}
}

func TestRelativeTime(t *testing.T) {
	for away, want := range map[time.Duration]string{
		0: "just now", -59 * time.Second: "just now", time.Second: "in less than a minute", -time.Minute: "1 minute ago",
		119 * time.Minute: "in 119 minutes", -2 * time.Hour: "2 hours ago", 47 * time.Hour: "in 47 hours", 48*time.Hour - 1: "in 47 hours",
		-48 * time.Hour: "2 days ago", 119 * day24: "in 119 days", 120 * day24: "in 4 months", -729 * day24: "24 months ago", 731 * day24: "in 2 years",
	} {
		if got := relative(now.Add(away), now); got != want {
			t.Errorf("%s is %q, not %q", away, got, want)
		}
	}
}

func TestDaysUntilExpiryUseCurrentTime(t *testing.T) {
	stale := 40
	for name, tt := range map[string]struct {
		away time.Duration
		days int
		word string
		tone tone
	}{
		"far":               {36*day24 + time.Hour, 36, "in 36 days", toneQuiet},
		"a week":            {7*day24 + time.Hour, 7, "in 7 days", toneWarning},
		"more than a week":  {8 * day24, 8, "in 8 days", toneQuiet},
		"within the day":    {5 * time.Hour, 0, "in 5 hours", toneWarning},
		"this instant":      {0, 0, "just now", toneWarning},
		"past, by a second": {-time.Second, -1, "just now", toneCritical},
		"past, by days":     {-75 * time.Hour, -4, "3 days ago", toneCritical},
		"in years":          {3 * 365 * day24, 1095, "in 3 years", toneQuiet},
	} {
		t.Run(name, func(t *testing.T) {
			at := now.Add(tt.away)
			got := expiryOf(statusWithMount{Status: &estate.Status{Expiry: &at, ExpiryDays: &stale}}, now)
			if got.Days != tt.days || got.Label != tt.word || got.Tone != tt.tone {
				t.Errorf("got %d days, %q, %s", got.Days, got.Label, got.Tone)
			}
		})
	}

	if got := expiryOf(statusWithMount{Status: &estate.Status{}}, now); got.At.Known || got.Label != "date unknown" {
		t.Errorf("no date is %+v", got)
	}
}

func TestGuardOf(t *testing.T) {
	two, five := 2, 5
	later, past := now.Add(time.Hour), now.Add(-time.Hour)

	for name, tt := range map[string]struct {
		status       estate.Status
		word, detail string
		tone         tone
	}{
		"free": {estate.Status{AttemptsBeforeLockout: &five}, "", "", toneQuiet},
		"waits for an operator": {
			estate.Status{Held: true, RefusedLogins: 2, AttemptsBeforeLockout: &five},
			holdLabel, "2 failed logins, 5 left before lockout", toneQuiet,
		},
		"timed hold":            {estate.Status{Held: true, HeldUntil: &later, RefusedLogins: 1}, holdLabel, "1 failed login", toneQuiet},
		"a hold that is over":   {estate.Status{Held: true, HeldUntil: &past, RefusedLogins: 1}, "1 failed login", "", toneWarning},
		"an end without a hold": {estate.Status{HeldUntil: &later}, "", "", toneQuiet},
		"other clients failed": {
			estate.Status{ForeignFailedLogins: &two, AttemptsBeforeLockout: &two},
			"2 failed from other clients", "2 left before lockout", toneWarning,
		},
		"hold over, no failures": {estate.Status{Held: true, HeldUntil: &past}, "", "", toneQuiet},
	} {
		t.Run(name, func(t *testing.T) {
			got := guardOf(statusWithMount{Status: &tt.status}, now)
			if got.Label != tt.word || got.FailedLoginsText != tt.detail || got.Tone != tt.tone {
				t.Errorf("it %q, %q, %s", got.Label, got.FailedLoginsText, got.Tone)
			}
			if got.Until.Known != (name == "timed hold") {
				t.Errorf("until %+v", got.Until)
			}
		})
	}
}

func TestNumbersAreGrouped(t *testing.T) {
	for n, want := range map[int]string{0: "0", 999: "999", 1000: "1,000", 10000: "10,000", 1234567: "1,234,567", -1000: "-1,000", -999: "-999"} {
		if got := formatInt(n); got != want {
			t.Errorf("%d is %q", n, got)
		}
	}
}

func TestBadgeOfProblemDoesNotSayOK(t *testing.T) {
	for _, reason := range append(account.Reasons(), "of_tomorrow") {
		state, severity := reason.ShownAs()
		if reason == "of_tomorrow" {
			state, severity = account.StateOK, account.SeverityWarning
		}
		badge := badgeOf(statusWithMount{Status: &estate.Status{State: state, Severity: severity, Reason: reason}, mount: &estate.Mount{Up: true}})
		if severity != account.SeverityOK && strings.Contains(badge.Label, "OK") || strings.ContainsAny(badge.Label, ",_") {
			t.Errorf("%s has the badge %q", reason, badge.Label)
		}
	}
}
