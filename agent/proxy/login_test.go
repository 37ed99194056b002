package proxy

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/api"
)

// shelf is a Vault that shows one login, and counts who looks.
type shelf struct {
	password string
	reads    int
	away     bool
	last     time.Time
	hurried  bool // read twice within a second
}

func (s *shelf) ReadWithContext(context.Context, string) (*api.Secret, error) {
	s.reads++
	s.hurried, s.last = s.hurried || time.Since(s.last) < doubtedAge, time.Now()
	if s.away {
		return nil, errors.New("sealed")
	}
	return &api.Secret{Data: map[string]any{"oracle-financials-username": "API_GL", "oracle-financials-password": s.password}}, nil
}

// A program that was configured a moment ago is let in at once, and one with a wrong password makes the proxy ask Vault once a
// second at most; while Vault is away no more often than otherwise.
func TestWhatConnectorShowsIsReadAgain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		vault := &shelf{password: "before"}
		c := &connector{vault: vault}
		for _, step := range []struct {
			after   time.Duration
			doubted bool
			change  func()
			want    string
			reads   int
		}{
			{0, false, func() {}, "before", 1},
			{time.Second, false, func() { vault.password = "now" }, "before", 1},
			{0, true, func() {}, "now", 2},
			{time.Second / 2, true, func() { vault.password = "next" }, "next", 3},
			{connectorAge, false, func() {}, "next", 4},
			{time.Second, true, func() { vault.away = true }, "next", 5},
			{time.Second, true, func() {}, "next", 5},
			{connectorAge, true, func() { vault.away = false }, "next", 6},
		} {
			time.Sleep(step.after)
			step.change()
			if got, err := c.login(t.Context(), step.doubted); err != nil || got.Password.Reveal() != step.want || vault.reads != step.reads || vault.hurried {
				t.Errorf("%+v: %v, %v after %d readings", step, got, err, vault.reads)
			}
		}
	})
}
