package podtest

import (
	"cmp"
	"context"
	"crypto/rand"
	"math/big"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// specialChecks returns the checks that change the user's password. The first sets all passwords, and each other judges one character.
func specialChecks() []check {
	checks := []check{newPasswordCheck()}
	for _, c := range []struct{ name, special string }{{"underscore", "_"}, {"hyphen", "-"}, {"full-stop", "."}} {
		checks = append(checks, check{
			name:     "special-" + c.name,
			question: "Does the " + strings.ReplaceAll(c.name, "-", " ") + " count as a special character?",
			needs:    needsPasswords,
			password: true,
			assumes:  "it is allowed, and counts",
			ask:      func(ctx context.Context, s *session) finding { return s.runTrialsOnce(ctx).judge(c.special) },
		})
	}

	return checks
}

// A trial is a password that a directory has accepted, or has refused as invalid.
type trial struct {
	special  string // its only special character, or "" if it has none
	accepted bool
}

// trials is the result of trying the passwords.
type trials struct {
	directory string // who judged them, in words
	done      []trial
	err       error // why there are no more, or nil

	last    secret.Value // the last password that the directory accepted
	lastSet time.Time
}

// runTrialsOnce returns the trials, and makes them on the first call.
func (s *session) runTrialsOnce(ctx context.Context) *trials {
	if s.trials == nil {
		s.trials = &trials{}
		s.trials.err = s.tryPasswords(ctx)
	}
	return s.trials
}

// judge says what the trials prove about a character. A refusal is evidence only if a later password was accepted, because otherwise
// a minimum age may be its cause. The history is no cause, because every password is new. The policy's minSpecialChars is not needed:
// the first trial, without a special character, shows whether the directory enforces it.
func (t *trials) judge(special string) finding {
	at := slices.IndexFunc(t.done, func(tried trial) bool { return tried.special == special })
	if at < 0 {
		return notAsked(t.err)
	}

	acceptedLater := slices.ContainsFunc(t.done[at+1:], func(tried trial) bool { return tried.accepted })
	switch accepted := t.done[at].accepted; {
	case accepted && !t.done[0].accepted:
		return judge(true, "it counts: "+t.directory+" accepted it, and refused a password without a special character", nil)
	case accepted:
		return inconclusive("it is allowed, but may not count: "+t.directory+" also accepted a password without a special character", nil)
	case acceptedLater:
		return judge(false, "it is forbidden or not enough: "+t.directory+" refused it, and then accepted another special character", nil)
	}

	return inconclusive("no evidence: "+t.directory+" refused it and accepted no later password, perhaps because of a minimum age", nil)
}

// tryPasswords sets a password without a special character, and then one with each character. If the last is refused, it sets one
// more, to learn whether the directory accepts any.
func (s *session) tryPasswords(ctx context.Context) error {
	if err := s.mayChange(); err != nil {
		return err
	}

	// Use the identity domain if there is one, and otherwise Fusion SCIM.
	kind := oracle.FusionDirectory
	address := s.pod
	login := s.admin
	label := "Fusion SCIM"
	if s.domain != "" {
		kind = oracle.IdentityDomain
		address = s.domain
		login = s.client
		label = "the domain"
	}
	s.trials.directory = label

	look, err := s.lookUp(ctx, kind, address, login)
	if err != nil {
		return err
	}
	if look.Status.Found != oracle.Yes {
		return notAskedError{lookUpResult(look)}
	}

	directory := s.directory(kind, address, login)
	controlSpecial := "#"
	accepted := false
	for _, special := range []string{"", "_", "-", "."} {
		if accepted, err = s.tryPassword(ctx, directory, look.Status.ID, special); err != nil {
			return err
		}
		if accepted && special != "" {
			controlSpecial = special
		}
	}

	// A refusal proves something only if a later password is accepted, so end with the character that is most likely to pass.
	if !accepted {
		_, err = s.tryPassword(ctx, directory, look.Status.ID, controlSpecial)
	}
	return err
}

// tryPassword sets one password. It saves the password before it sends it, and removes it again only if the directory certainly did
// not take it. So whenever the program ends, the user's password is the given one or a line of the file.
func (s *session) tryPassword(ctx context.Context, directory oracle.Directory, id, special string) (accepted bool, err error) {
	password := newPassword(special)
	s.redactor.add(credential{username: s.user.username, secret: password})
	if err := s.saved.add(password); err != nil {
		s.endReason = "a new password could not be saved, so it was not set"
		s.detail = err.Error()
		return false, ErrEnded
	}

	setting := oracle.SetResponse{Result: oracle.SetNotDone} // the result if byEngine allows no login
	err = s.byEngine(func() (oracle.LoginResult, oracle.Answer) {
		setting = s.engine.SetPassword(ctx, directory, id, s.user.username, password)
		return setting.Login, setting.Answer
	})
	s.saved.keepOrRemove(setting.Result)

	// Only an acceptance or a refusal by the password policy says something about the character.
	switch {
	case err != nil:
		return false, err
	case setting.Result == oracle.SetUnknown:
		s.endReason = cmp.Or(s.endReason, "it is unknown whether a password was set")
		return false, ErrEnded
	case setting.Result != oracle.SetAccepted && setting.Result != oracle.SetInvalid:
		return false, notAskedError{s.trials.directory + " set no password: " + string(setting.Answer.Outcome)}
	}

	accepted = setting.Result == oracle.SetAccepted
	if accepted {
		s.trials.last = password
		s.trials.lastSet = time.Now()
	}
	s.trials.done = append(s.trials.done, trial{special, accepted})
	return accepted, nil
}

// newPassword returns 24 random characters, with special in the middle if it is not empty. Letters and digits alternate in a fixed
// pattern and none occurs twice, so that a policy is unlikely to tell two passwords apart by anything but special.
func newPassword(special string) secret.Value {
	kinds := []string{"ABCDEFGHIJKLMNOPQRSTUVWXYZ", "abcdefghijklmnopqrstuvwxyz", "0123456789"}
	var text string
	for i := range 24 {
		kind := kinds[i%len(kinds)]
		at, _ := rand.Int(rand.Reader, big.NewInt(int64(len(kind)))) // the system's reader never fails
		char := string(kind[at.Int64()])
		kinds[i%len(kinds)] = strings.Replace(kind, char, "", 1)
		if i == 12 {
			char = cmp.Or(special, char)
		}
		text += char
	}

	return secret.New(text)
}
