package vaultauth

import (
	"context"
	"crypto/sha256"
	"errors"
	"math/rand/v2"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// tokenEndReason says why the session stops using a token.
type tokenEndReason string

const (
	endStopped      tokenEndReason = "the agent stops"
	endNotRenewable tokenEndReason = "it cannot be renewed any more"
	endExpired      tokenEndReason = "it has expired"
	endRevoked      tokenEndReason = "Vault has revoked it"
	endDenied       tokenEndReason = "Vault denies its requests and its lookup"
	endReplaced     tokenEndReason = "its file has a new token"
)

// Run renews the token and logs in again as needed, until ctx ends. It starts with the token from an earlier Login, if any. A valid
// token stays in use until a new login succeeds. Token changes are logged, and a repeated error is logged only once.
func (s *Session) Run(ctx context.Context) {
	defer s.closeIdle()

	failures := 0
	lastError := ""
	needsLogin := s.currentToken() == nil
	for ctx.Err() == nil {
		// Hash the credential files before the login, so that the wait after a failure ends early if they have changed since.
		filesHash := s.hashFiles()
		if needsLogin {
			if err := s.Login(ctx); err != nil {
				failures++
				lastError = s.logFailure(ctx, err, lastError)
				s.waitUnlessFilesChange(ctx, retryDelay(clock.Monotonic(), err, failures, randomFraction()), filesHash)
				continue
			}
		}
		lastError = ""
		s.logLogin()

		began := clock.Monotonic()
		reason := s.keepTokenRenewed(ctx)
		if reason == endStopped {
			return
		}

		needsLogin = true
		s.log.Info("Vault token must be replaced", "reason", string(reason))
		if reason == endRevoked {
			s.discardToken()
		}

		// A token that lasted only a moment counts as a failure, so that the agent does not log in every second.
		if time.Since(began) >= minTokenLife {
			failures = 0
			continue
		}
		failures++
		s.waitUnlessFilesChange(ctx, backoff(Unreachable, failures, randomFraction()), filesHash)
	}
}

func randomFraction() float64 {
	return rand.Float64() //nolint:gosec // jitter needs no cryptographic randomness
}

func retryDelay(now time.Time, err error, failures int, random float64) time.Duration {
	var failure *Failure
	switch {
	case !errors.As(err, &failure):
		return backoff(Unreachable, failures, random)
	case failure.nextLoginAt.After(now):
		return time.Duration(float64(failure.nextLoginAt.Sub(now)) * (1 + jitter*random))
	}
	return backoff(failure.Reason, failures, random)
}

// logFailure logs err unless its text equals lastError, and returns the text.
func (s *Session) logFailure(ctx context.Context, err error, lastError string) string {
	text := err.Error()
	if ctx.Err() == nil && text != lastError {
		s.log.Warn("cannot log in to Vault", "error", text)
	}
	return text
}

func (s *Session) logLogin() {
	current := s.currentToken()
	args := []any{"method", string(s.method.name), "renewed", current.renewable && !current.renewedElsewhere(s.method)}
	if current.expires() {
		args = append(args, "expires", clock.Stamp(current.expiry))
	}
	s.log.Info("logged in to Vault", args...)
}

// waitUnlessFilesChange waits for delay, or until a credential file changes.
func (s *Session) waitUnlessFilesChange(ctx context.Context, delay time.Duration, hash [sha256.Size]byte) {
	ctx, cancel := context.WithTimeout(ctx, delay)
	defer cancel()

	for clock.Sleep(ctx, pollEvery) {
		if s.hashFiles() != hash {
			return
		}
	}
}

// hashFiles returns a hash of the credential files. An unreadable file counts as empty.
func (s *Session) hashFiles() [sha256.Size]byte {
	all := sha256.New()
	for _, path := range s.method.files {
		read, _ := readFile(path) // Login reads the file too, and reports any error
		sum := sha256.Sum256([]byte(read.Reveal()))
		all.Write(sum[:])
	}
	return [sha256.Size]byte(all.Sum(nil))
}
