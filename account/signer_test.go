package account_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestSignerNext(t *testing.T) {
	t.Parallel()
	now, year := accounttest.Start, accounttest.Start.Add(365*account.Day)
	current := account.SigningKey{Alias: "one", Phase: account.KeyCurrent, NotAfter: year}
	next := account.SigningKey{Alias: "two", Phase: account.KeyNext, NotAfter: year}
	tried := next
	tried.TrialFailedAt = now.Add(-time.Minute)
	ahead := next
	ahead.TrialFailedAt = now.Add(account.Day)
	retired := account.SigningKey{Alias: "zero", Phase: account.KeyRetired, LastTokenExpiry: now.Add(time.Hour)}

	withDirectory := func(s *account.Signer) { s.Directory = "domain" }
	bare := func(s *account.Signer) { s.ClientID = "" }
	tests := map[string]struct {
		keys   []account.SigningKey
		change func(*account.Signer)
		step   account.SignerStep
		at     time.Time // zero: at once
	}{
		"no key":                                    {nil, nil, account.MakeKey, time.Time{}},
		"a good one":                                {[]account.SigningKey{current}, nil, account.MakeKey, year.Add(-30 * account.Day)},
		"a next one, never tried":                   {[]account.SigningKey{current, next}, nil, account.TryKey, time.Time{}},
		"a next one, refused a minute ago":          {[]account.SigningKey{current, tried}, nil, account.TryKey, now.Add(59 * time.Minute)},
		"refused by a clock that was ahead":         {[]account.SigningKey{current, ahead}, nil, account.TryKey, time.Time{}},
		"the first key, without an application yet": {[]account.SigningKey{next}, bare, account.SignerIdle, time.Time{}},
		"a directory imports it first":              {[]account.SigningKey{current, next}, withDirectory, account.ImportKey, time.Time{}},
		"refused, and no integration asks": {[]account.SigningKey{current}, func(s *account.Signer) {
			s.Health = account.SignerHealth{State: account.SignerRefused, Since: now.Add(-time.Minute)}
		}, account.TryKey, now.Add(59 * time.Minute)},
		"a retired one": {[]account.SigningKey{retired, current}, nil, account.DestroyKey, now.Add(time.Hour)},
	}

	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := accounttest.Signer()
			s.Keys = tt.keys
			if tt.change != nil {
				tt.change(&s)
			}

			step, at := s.NextStep(now)
			if step != tt.step {
				t.Errorf("step = %s, want %s", step, tt.step)
			}
			if tt.at.IsZero() && at.After(now) {
				t.Errorf("due at %v, want no later than %v", at, now)
			}
			if !tt.at.IsZero() && !at.Equal(tt.at) {
				t.Errorf("due at %v, want %v", at, tt.at)
			}
		})
	}
}

// The previous key is kept until all tokens that it obtained have expired.
func TestPromotionRetiresPreviousKey(t *testing.T) {
	t.Parallel()
	s, now := accounttest.Signer(), accounttest.Start
	s.Keys = append(s.Keys, account.SigningKey{Alias: "two", Phase: account.KeyNext, TrialFailedAt: now})

	after := s.AfterKeyPromotion("two", now)
	if current, _ := after.Key(account.KeyCurrent); current.Alias != "two" || !current.TrialFailedAt.IsZero() {
		t.Errorf("current is %+v", current)
	}
	if retired, found := after.Key(account.KeyRetired); !found || retired.Alias != "one" || !retired.LastTokenExpiry.Equal(now.Add(time.Hour)) {
		t.Errorf("retired is %+v", retired)
	}
	if before, _ := s.Key(account.KeyCurrent); before.Alias != "one" {
		t.Error("the signer before was changed")
	}
}

func TestSignerHealthAfter(t *testing.T) {
	t.Parallel()
	hour := accounttest.Start.Add(time.Hour)
	well := account.SignerHealth{State: account.SignerOK, LastSuccess: accounttest.Start}
	refused := oracle.Answer{Outcome: oracle.UnexpectedContent, Delivery: oracle.Answered, HTTPStatus: 400, Detail: "no"}
	tests := map[string]struct {
		before  account.SignerHealth
		refusal oracle.TokenRefusal
		answer  oracle.Answer
		at      time.Time
		state   account.SignerState
		worth   bool
	}{
		"a token":                       {account.SignerHealth{}, "", oracle.Answer{Outcome: oracle.OK}, hour, account.SignerOK, true},
		"another one a minute later":    {well, "", oracle.Answer{Outcome: oracle.OK}, accounttest.Start.Add(time.Minute), account.SignerOK, false},
		"another one an hour later":     {well, "", oracle.Answer{Outcome: oracle.OK}, hour, account.SignerOK, true},
		"all refused":                   {well, oracle.AssertionRefused, refused, hour.Add(account.Day), account.SignerRefused, true},
		"the application refused":       {well, oracle.ClientRefused, refused, hour, account.SignerRefused, true},
		"the scope refused":             {well, oracle.ScopeRefused, refused, hour, account.SignerRefused, true},
		"the domain could not be asked": {well, "", oracle.Answer{Outcome: oracle.Timeout}, hour, account.SignerUnreachable, true},
	}

	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got, worth := tt.before.AfterTokenAnswer(tt.refusal, tt.answer, tt.at); got.State != tt.state || worth != tt.worth {
				t.Errorf("%+v, worth storing %v", got, worth)
			}
		})
	}
}

func TestSignerPermits(t *testing.T) {
	t.Parallel()
	s := accounttest.Signer()
	for _, tt := range []struct {
		user, url string
		want      error
	}{
		{"API_GL", "https://pod.example", nil},
		{"api_gl", "https://pod.example", nil},
		{"CFO", "https://pod.example", account.ErrUserNotSigned},
		{"API_GL", "https://other.example", account.ErrHostNotSigned},
	} {
		if got := s.CheckUserAllowed(tt.user, tt.url); got != tt.want { //nolint:errorlint // CheckUserAllowed never wraps its errors
			t.Errorf("%s on %s: %v", tt.user, tt.url, got)
		}
	}
}
