package oneshot_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/oneshot"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// statusIn returns a status with the phase and credential version, after applying each change.
func statusIn(phase account.RotationPhase, version int64, change ...func(*estate.Status)) estate.Status {
	s := estate.Status{RotationPhase: phase, CredentialVersion: version}
	for _, c := range change {
		c(&s)
	}
	return s
}

func failed(s *estate.Status) { s.RotationError = "directory_refused: no" }

func loggedIn(s *estate.Status) { s.LastSuccess = new(time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC)) }

func held(s *estate.Status) { s.Held = true }

func standby(change ...func(*estate.Status)) func(*estate.Status) {
	return func(s *estate.Status) { s.Standby = new(statusIn("", 0, change...)) }
}

func promotedAt(hour int) func(*estate.Status) {
	return func(s *estate.Status) {
		at := time.Date(2026, 11, 23, hour, 0, 0, 0, time.UTC)
		s.LastRotation = &at
	}
}

func TestRotate(t *testing.T) {
	t.Parallel()
	const (
		idle       = account.PhaseIdle
		prepared   = account.PhasePrepared
		sent       = account.PhaseSent
		unverified = account.PhaseUnverified
		unresolved = account.PhaseUnresolved
	)

	type answers []any // statuses or errors: of the first read, of the rotation, and of each poll
	for name, test := range map[string]struct {
		answers  answers
		want     oneshot.RotationOutcome
		wantErr  string
		reported string
		duration time.Duration
	}{
		"succeeds at once": {answers{statusIn(idle, 3), statusIn(idle, 4)}, oneshot.Rotated, "", "idle!", 0},
		"succeeds later": {
			answers{statusIn(idle, 3), statusIn(prepared, 3), statusIn(sent, 3), statusIn(sent, 3), statusIn(idle, 4, promotedAt(2))},
			oneshot.Rotated, "", "prepared! sent idle", 6 * time.Second,
		},
		"fails at once": {
			answers{statusIn(idle, 3, promotedAt(1)), statusIn(idle, 3, promotedAt(1), failed)},
			oneshot.NotRotated, "", "idle!", 0,
		},
		"fails later": {
			answers{statusIn(idle, 3), statusIn(sent, 3), statusIn(idle, 3, failed)},
			oneshot.NotRotated, "", "sent! idle", 2 * time.Second,
		},
		"unresolved": {
			answers{statusIn(idle, 3), statusIn(sent, 3), statusIn(unresolved, 3)},
			oneshot.Unresolved, "", "sent! unresolved", 2 * time.Second,
		},
		"not verified in time": {answers{statusIn(idle, 3), statusIn(unverified, 4)}, oneshot.Running, "", "unverified!", time.Minute},
		"waits for an unlock":  {answers{statusIn(idle, 3), statusIn(unverified, 4, held)}, oneshot.Running, "", "unverified!", 0},
		"the standby waits for an unlock": {
			answers{statusIn(idle, 3), statusIn(unverified, 3, standby(held))},
			oneshot.Running, "", "unverified!", 0,
		},
		"only the other account of a pair is held": {
			answers{statusIn(idle, 3), statusIn(unverified, 3, held, standby()), statusIn(idle, 4, promotedAt(2))},
			oneshot.Rotated, "", "unverified! idle", 2 * time.Second,
		},
		"the new password is taken back": {
			answers{statusIn(idle, 3), statusIn(unverified, 4), statusIn(idle, 5, failed)},
			oneshot.NotRotated, "", "unverified! idle", 2 * time.Second,
		},
		"resumed rotation succeeds": {
			answers{statusIn(unverified, 4, promotedAt(1)), statusIn(unverified, 4), statusIn(idle, 4, promotedAt(1), loggedIn)},
			oneshot.Rotated, "", "unverified! idle", 2 * time.Second,
		},
		"a person keeps the old password": {
			answers{statusIn(unverified, 3), statusIn(unverified, 3), statusIn(idle, 3, loggedIn)},
			oneshot.NotRotated, "", "unverified! idle", 2 * time.Second,
		},
		"a person stores another password": {
			answers{statusIn(idle, 3), statusIn(unverified, 3), statusIn(idle, 4, loggedIn)},
			oneshot.NotRotated, "", "unverified! idle", 2 * time.Second,
		},
		"resumed rotation fails": {
			answers{statusIn(sent, 3), statusIn(sent, 3), statusIn(idle, 3, failed)},
			oneshot.NotRotated, "", "sent! idle", 2 * time.Second,
		},
		"a pair's other account is promoted": {answers{statusIn(idle, 3, promotedAt(1)), statusIn(idle, 3, promotedAt(2))}, oneshot.Rotated, "", "idle!", 0},
		"the first promotion":                {answers{statusIn(idle, 3), statusIn(idle, 3, promotedAt(2))}, oneshot.Rotated, "", "idle!", 0},
		"status without a phase":             {answers{statusIn("", 3), statusIn("", 3)}, oneshot.NotRotated, "", "!", 0},
		"Vault is briefly unavailable": {
			answers{
				statusIn(idle, 3), statusIn(sent, 3), fault(engine.Unreachable), fault(engine.Sealed), fault(engine.StandbyNode),
				statusIn(idle, 4, promotedAt(2)),
			},
			oneshot.Rotated, "", "sent! idle", 8 * time.Second,
		},
		"Vault stays unavailable":     {answers{statusIn(idle, 3), statusIn(sent, 3), fault(engine.Sealed)}, oneshot.Running, "", "sent!", time.Minute},
		"deleted during the rotation": {answers{statusIn(idle, 3), statusIn(sent, 3), fault(engine.NotFound)}, "", "not_found it is", "sent!", 2 * time.Second},
		"the engine refuses":          {answers{statusIn(idle, 3), fault(engine.Refused)}, "", "refused it is", "", 0},
		"unknown integration":         {answers{fault(engine.NotFound)}, "", "not_found it is", "", 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				given := 0
				next := func() (estate.Status, error) {
					answer := test.answers[min(given, len(test.answers)-1)]
					given++
					if err, wantErr := answer.(error); wantErr {
						return estate.Status{}, err
					}
					return answer.(estate.Status), nil
				}

				e := &fakeEngine{
					status: func(string, string, int) (estate.Status, error) { return next() },
					rotate: func(context.Context, string, string) (estate.Status, []string, error) {
						s, err := next()
						return s, []string{"!"}, err
					},
				}

				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				start := time.Now()

				var reported []string
				result, err := oneshot.Rotate(ctx, e, oneshot.IntegrationRef{Mount: "of", Name: "gl"}, func(s oneshot.RotationProgress) {
					reported = append(reported, string(s.Phase)+strings.Join(s.Warnings, ""))
				})

				if test.wantErr == "" && err != nil {
					t.Errorf("error = %v, want nil", err)
				}
				if test.wantErr != "" && fmt.Sprint(err) != test.wantErr {
					t.Errorf("error = %v, want %q", err, test.wantErr)
				}

				known := []oneshot.RotationOutcome{oneshot.Rotated, oneshot.NotRotated, oneshot.Unresolved, oneshot.Running}
				if test.wantErr == "" && (result.Outcome != test.want || !slices.Contains(known, result.Outcome)) {
					t.Errorf("outcome %s, want %s", result.Outcome, test.want)
				}
				if got := strings.Join(reported, " "); got != test.reported || time.Since(start) != test.duration {
					t.Errorf("reported %q in %s, want %q in %s", got, time.Since(start), test.reported, test.duration)
				}
				if n := strings.Count(strings.Join(e.calls, "\n"), "rotate of gl"); n > 1 || n == 0 && len(test.answers) > 1 {
					t.Errorf("rotated %d times", n)
				}
			})
		})
	}
}

// The engine answers a failed rotation with an error. If the status records the same failure, the rotation did start, and Rotate
// returns the outcome NotRotated.
func TestRecordedRotationFailureIsNotRotated(t *testing.T) {
	t.Parallel()
	why := &engine.Fault{Kind: engine.Refused, Text: "nothing was rotated: the rules refused it (HTTP 400)"}
	why.Details = usererror.Details{Code: usererror.RotationFailed, Failure: "policy_refused"}
	for stored, want := range map[string]oneshot.RotationOutcome{
		"policy_refused: the rules refused it (HTTP 400)": oneshot.NotRotated,
		"directory_refused: it may not":                   "", // the failure of an earlier rotation
		"":                                                "",
	} {
		e := &fakeEngine{
			status: func(string, string, int) (estate.Status, error) {
				return statusIn(account.PhaseIdle, 3, func(s *estate.Status) { s.RotationError = stored }), nil
			},
			rotate: func(context.Context, string, string) (estate.Status, []string, error) {
				return estate.Status{}, nil, why
			},
		}

		reported := ""
		result, err := oneshot.Rotate(t.Context(), e, oneshot.IntegrationRef{Mount: "of", Name: "gl"}, func(s oneshot.RotationProgress) {
			reported += strings.Join(s.Warnings, "")
		})
		if result.Outcome != want || (err == nil) != (want == oneshot.NotRotated) || (reported == why.Text) != (want == oneshot.NotRotated) {
			t.Errorf("%q: outcome %q, error %v, reported %q", stored, result.Outcome, err, reported)
		}
	}
}
