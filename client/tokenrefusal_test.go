package client_test

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/client"
)

func never(int, string) bool  { return false }
func always(int, string) bool { return true }

func only(refused ...int) func(int, string) bool {
	return func(number int, _ string) bool { return slices.Contains(refused, number) }
}

func TestRefusedTokenIsReplacedByAFreshOneOnce(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		refuses func(int, string) bool
		change  func(*tokenVault)
		status  int
		tokens  []int // after the first, accepted one
		fresh   int   // reads that force a new token
		after   time.Duration
	}{
		"a revoked token":             {only(1), nil, 200, []int{1, 2}, 1, 0},
		"a user who was disabled":     {always, nil, 401, []int{1, 2}, 1, 0},
		"the identity domain is away": {only(1), func(s *tokenVault) { s.down = true }, 401, []int{1}, 1, 0},
		"Vault is away":               {only(1), func(s *tokenVault) { s.err = errors.New("sealed") }, 401, []int{1}, 0, 10 * time.Second},
		"another server": {
			only(1), func(s *tokenVault) { s.other = map[string]any{"server_url": "https://else.example.com"} }, 401,
			[]int{1},
			1,
			0,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				c, s, g := newTokenClient(t, nil)
				wantStatus(t, c, 200)

				g.refuses = tc.refuses
				if tc.change != nil {
					s.set(tc.change)
				}

				begun := time.Now()
				wantStatus(t, c, tc.status)
				if got := g.sent()[1:]; !slices.Equal(got, tc.tokens) || s.fresh != tc.fresh {
					t.Errorf("the tokens were %v after %d readings for a fresh one, want %v and %d", got, s.fresh, tc.tokens, tc.fresh)
				}
				if took := time.Since(begun); took < tc.after || took > tc.after+time.Second {
					t.Errorf("it took %s, want %s", took, tc.after)
				}
			})
		})
	}
}

// However many requests there are, the client tries two tokens at first and then one an hour.
func TestRefusedTokensAreNotTriedInALoop(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, s, g := newTokenClient(t, nil)
		g.refuses = always
		wantStatus(t, c, 401)

		const hours = 24
		for range hours * 360 {
			time.Sleep(10 * time.Second)
			if _, err := get(t, c, server+"/x"); err != nil && (!errors.Is(err, client.ErrRefused) || !strings.Contains(err.Error(), "API")) {
				t.Fatalf("got %v, want ErrRefused and whose token it is", err)
			}
		}

		sent := g.sent()
		if len(sent) < hours || len(sent) > hours+2 {
			t.Errorf("%d tokens were sent in a day, want two at first and one an hour", len(sent))
		}
		if len(slices.Compact(sent)) != len(sent) || s.fresh > hours+1 {
			t.Errorf("the tokens were %v, by %d readings for a fresh one, want each token once, and a reading for each", sent, s.fresh)
		}

		g.set(func(g *tokenPod) { g.refuses = never })
		time.Sleep(time.Hour)
		wantStatus(t, c, 200)
	})
}

func TestPathThatRefusesTokensIsHeldAlone(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, _, g := newTokenClient(t, nil)
		g.refuses = func(_ int, path string) bool { return path == "/closed" }

		refused := 0
		for range 360 {
			if _, err := c.Credential(t.Context()); err != nil {
				t.Fatal(err)
			}
			wantStatus(t, c, 200)

			var held *client.PathHeldError
			if status, err := get(t, c, server+"/closed"); status == 401 {
				refused++
			} else if !errors.As(err, &held) || !errors.Is(err, client.ErrRefused) {
				t.Fatalf("got %d, %v, want a PathHeldError", status, err)
			}

			time.Sleep(10 * time.Second)
		}

		if refused != 6 {
			t.Errorf("%d requests were refused in an hour, want one before each hold of 1, 2, 4, 8, 16 and 32 minutes", refused)
		}
	})
}

// For example, a test environment is restored twice.
func TestRefusalLongAfterLastOneStartsNewCount(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, s, g := newTokenClient(t, nil)
		for range 10 {
			wantStatus(t, c, 200)
			g.set(func(g *tokenPod) { g.refuses = only(s.number) })
			wantStatus(t, c, 200)
			time.Sleep(10 * time.Minute)
			wantStatus(t, c, 200)
			synctest.Wait()
		}
	})
}

// A token for another user ends the wait, because the refusal was about the previous user.
func TestTokenOfAnotherUserIsTriedAtOnce(t *testing.T) {
	t.Parallel()
	for name, other := range map[string]map[string]any{
		"another user": {"username": "OTHER"}, "the same user": nil,
	} {
		synctest.Test(t, func(t *testing.T) {
			c, s, g := newTokenClient(t, nil)
			g.refuses = always
			wantStatus(t, c, 401)

			g.refuses = never
			s.set(func(s *tokenVault) { s.other = other })
			time.Sleep(time.Minute)

			status, err := get(t, c, server+"/x")
			if other == nil && !errors.Is(err, client.ErrRefused) {
				t.Errorf("%s: error = %v, want %v", name, err, client.ErrRefused)
			}
			if other != nil && status != 200 {
				t.Errorf("%s: status = %d (%v), want 200", name, status, err)
			}
		})
	}
}

func TestForgiveLetsOneTokenTryAgain(t *testing.T) {
	t.Parallel()
	for after, asked := range map[time.Duration]bool{0: true, time.Minute: true, 20 * time.Minute: true, 30 * time.Minute: false} {
		synctest.Test(t, func(t *testing.T) {
			c, _, g := newTokenClient(t, nil)
			g.refuses = always
			wantStatus(t, c, 401)

			time.Sleep(after)
			if asked {
				_, _ = get(t, c, server+"/x")
			}
			c.Forgive()
			wantStatus(t, c, 401)
			if _, err := get(t, c, server+"/x"); !errors.Is(err, client.ErrRefused) || len(g.sent()) != 3 {
				t.Errorf("after %s: %v, and the tokens %v, want one more and then ErrRefused", after, err, g.sent())
			}

			g.refuses = never
			c.Forgive()
			wantStatus(t, c, 200)
		})
	}
}

// A user is disabled while many requests run. Those in flight are refused, and then one more with a new token.
func TestConcurrentTokenRefusalsAreLimited(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, s, g := newTokenClient(t, nil)
		wantStatus(t, c, 200)
		g.delay, s.delay = time.Second, time.Second
		g.refuses = always
		concurrently(t, 100, func() { _, _ = get(t, c, server+"/x") })
		if got := g.sent()[1:]; !slices.Equal(got, append(slices.Repeat([]int{1}, 32), 2)) {
			t.Errorf("the tokens were %v, want 32 times the first and once the second", got)
		}
	})
}

// The refused request is not sent again, but the next one gets a new token.
func TestTokenRequestWithoutGetBodyIsNotRepeated(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, _, g := newTokenClient(t, nil)
		g.refuses = only(1)
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, server+"/x", strings.NewReader("hello"))
		if err != nil {
			t.Fatal(err)
		}
		request.GetBody = nil
		response, err := c.HTTP().Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()

		if got := g.sent(); response.StatusCode != 401 || !slices.Equal(got, []int{1}) {
			t.Errorf("status %d with the tokens %v, want the refusal of the first", response.StatusCode, got)
		}
		wantStatus(t, c, 200)
	})
}

// Each Vault node caches its own tokens, so a refused token can be served again while the client has a good one.
func TestRefusedTokenIsIgnoredWhenServedAgain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, s, g := newTokenClient(t, nil)
		g.refuses = only(1)
		wantStatus(t, c, 200)

		s.set(func(s *tokenVault) { s.number, s.down = 1, true })
		for range 14 * 60 {
			time.Sleep(time.Second)
			wantStatus(t, c, 200)
		}

		if got := slices.Compact(g.sent()); !slices.Equal(got, []int{1, 2}) {
			t.Errorf("the tokens were %v, want the first no second time", got)
		}
	})
}
