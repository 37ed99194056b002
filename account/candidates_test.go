package account_test

import (
	"slices"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// A candidate is dropped by the first login that comes more than a day after its request. If Oracle confirmed setting it, the day
// starts at the first login with the stored password instead.
func TestCandidateLifetime(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		acknowledged bool
		logins       []time.Duration // after the request's deadline
		kept         bool
	}{
		"logins within a day":                    {false, []time.Duration{time.Hour, account.Day}, true},
		"login after more than a day":            {false, []time.Duration{account.Day + 1}, false},
		"acknowledged, one login":                {true, []time.Duration{1000 * time.Hour}, true},
		"acknowledged, second login after a day": {true, []time.Duration{1000 * time.Hour, 1024 * time.Hour}, true},
		"acknowledged, second login later":       {true, []time.Duration{1000 * time.Hour, 1025 * time.Hour}, false},
	}

	for name, tt := range tests {
		p := account.Passwords{Candidates: []account.Candidate{{SendDeadline: accounttest.Start, ConfirmedByOracle: tt.acknowledged}}}
		for _, after := range tt.logins {
			p = p.AfterAcceptedLogin(accounttest.Start.Add(after))
		}
		if kept := len(p.Candidates) == 1; kept != tt.kept {
			t.Errorf("%s: kept %v, want %v", name, kept, tt.kept)
		}
	}
}

func TestCandidatesFullUntil(t *testing.T) {
	t.Parallel()
	hour := func(n int) time.Time { return accounttest.Start.Add(time.Duration(n) * time.Hour) }
	var never time.Time
	tests := map[string]struct {
		deadlines []int
		want      time.Time
	}{
		"none":            {nil, never},
		"four":            {[]int{1, 2, 3, 4}, never},
		"five":            {[]int{1, 2, 3, 4, 5}, hour(25)},
		"six":             {[]int{1, 2, 3, 4, 5, 6}, hour(26)},
		"five, unordered": {[]int{9, 2, 3, 4, 5}, hour(33)},
	}

	for name, tt := range tests {
		var candidates []account.Candidate
		for _, n := range tt.deadlines {
			candidates = append(candidates, account.Candidate{SendDeadline: hour(n)})
		}
		if got := account.CandidatesFullUntil(candidates); !got.Equal(tt.want) {
			t.Errorf("%s: got %v, want %v", name, got, tt.want)
		}
	}

	acknowledged := slices.Repeat([]account.Candidate{{SendDeadline: accounttest.Start, ConfirmedByOracle: true}}, 5)
	if got := account.CandidatesFullUntil(acknowledged); got.Before(accounttest.Start.Add(50 * 365 * account.Day)) {
		t.Errorf("an acknowledged candidate expires at %v", got)
	}
}

// A replaced password becomes Previous only if it has worked, and is otherwise kept as a candidate. The new password also stays a
// candidate if a request to set it got no answer, because Oracle may apply that request after the next rotation.
func TestReplacingPasswordKeepsCandidates(t *testing.T) {
	t.Parallel()
	now := accounttest.Start
	oldPassword, newPassword := secret.New("old"), secret.New("new")
	tests := map[string]struct {
		loggedIn, own bool // of the old password
		lost          bool
		verified      bool // a login verified the new password; otherwise Oracle only confirmed the change
		want          account.Candidate
	}{
		"verified":                   {loggedIn: true, verified: true},
		"confirmed":                  {loggedIn: true},
		"verified, lost request":     {loggedIn: true, lost: true, verified: true, want: account.Candidate{Password: newPassword}},
		"confirmed, lost request":    {loggedIn: true, lost: true, want: account.Candidate{Password: newPassword}},
		"verified, old was written":  {verified: true, want: account.Candidate{Password: oldPassword}},
		"confirmed, old was written": {want: account.Candidate{Password: oldPassword}},
		"verified, old was set":      {own: true, verified: true, want: account.Candidate{Password: oldPassword, GeneratedUnserved: true}},
		"confirmed, old was set":     {own: true, want: account.Candidate{Password: oldPassword, GeneratedUnserved: true, ConfirmedByOracle: true}},
	}

	for name, tt := range tests {
		c := account.Credential{
			Current:       account.Passwords{Stored: oldPassword, Previous: secret.New("older"), StoredPasswordEverWorked: tt.loggedIn, Generated: tt.own},
			Progress:      account.RotationProgress{Phase: account.PhaseSent, Password: newPassword, SetUnanswered: tt.lost, SendDeadline: now},
			RotationState: account.RotationState{VerifiedPasswordSetterID: "idm"}, PasswordSetterID: "idm",
		}

		p := c.AfterUnverifiedChange(false, now).Current
		if tt.verified {
			p = c.AfterRotation(newPassword, now, now).Current
		}

		if !p.Stored.Equal(newPassword) {
			t.Errorf("%s: stored password = %q, want %q", name, p.Stored.Reveal(), newPassword.Reveal())
		}
		if p.StoredPasswordEverWorked != tt.verified {
			t.Errorf("%s: LoggedIn = %v, want %v", name, p.StoredPasswordEverWorked, tt.verified)
		}

		wantPrevious := "older"
		if tt.loggedIn {
			wantPrevious = oldPassword.Reveal()
		}
		if got := p.Previous.Reveal(); got != wantPrevious {
			t.Errorf("%s: previous password = %q, want %q", name, got, wantPrevious)
		}

		var got account.Candidate
		if len(p.Candidates) > 0 {
			got = p.Candidates[0]
		}

		if len(p.Candidates) > 1 {
			t.Errorf("%s: got %d candidates, want at most 1", name, len(p.Candidates))
		}
		if !got.Password.Equal(tt.want.Password) {
			t.Errorf("%s: candidate = %q, want %q", name, got.Password.Reveal(), tt.want.Password.Reveal())
		}
		if got.GeneratedUnserved != tt.want.GeneratedUnserved {
			t.Errorf("%s: candidate's Own = %v, want %v", name, got.GeneratedUnserved, tt.want.GeneratedUnserved)
		}
		if got.ConfirmedByOracle != tt.want.ConfirmedByOracle {
			t.Errorf("%s: candidate's Acknowledged = %v, want %v", name, got.ConfirmedByOracle, tt.want.ConfirmedByOracle)
		}
	}
}

func TestRebasedCorrectsFutureTimestamps(t *testing.T) {
	t.Parallel()
	now := accounttest.Start
	candidate := func(p *account.Passwords) *time.Time {
		p.Candidates = append(p.Candidates, account.Candidate{})
		return &p.Candidates[0].SendDeadline
	}

	tests := map[string]struct {
		field func(*account.Credential) *time.Time
		want  time.Time
	}{
		"deadline":          {func(c *account.Credential) *time.Time { return &c.Progress.SendDeadline }, now.Add(account.SetTimeout)},
		"start":             {func(c *account.Credential) *time.Time { return &c.Progress.Began }, now},
		"refusal":           {func(c *account.Credential) *time.Time { return &c.Progress.NewPasswordRefusedAt }, now},
		"candidate":         {func(c *account.Credential) *time.Time { return candidate(&c.Current) }, now},
		"standby candidate": {func(c *account.Credential) *time.Time { return candidate(c.Standby) }, now},
	}

	for name, tt := range tests {
		c := account.Credential{Standby: &account.Passwords{}}
		*tt.field(&c) = tt.want.Add(5 * time.Minute)
		if c.HasFutureTimestamps(now) {
			t.Errorf("%s: a clock that is five minutes ahead is not tolerated", name)
		}

		*tt.field(&c) = now.Add(365 * account.Day)
		rebased := c.WithFutureTimesClamped(now)
		if got := *tt.field(&rebased); !c.HasFutureTimestamps(now) || !got.Equal(tt.want) {
			t.Errorf("%s: detected %v, corrected to %v, want %v", name, c.HasFutureTimestamps(now), got, tt.want)
		}
	}
}
