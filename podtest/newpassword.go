package podtest

import (
	"context"
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// newPasswordCheck returns the check that logs in with the last password that the directory accepted. It sets the passwords, so that
// the login follows at once.
func newPasswordCheck() check {
	return check{
		name:     "new-password",
		question: "How soon does the pod accept a password that the directory has set?",
		needs:    needsPasswords,
		password: true,
		assumes:  "within " + account.PropagationDelay.String(),
		ask:      askNewPassword,
	}
}

// askNewPassword logs in at once. After a refusal it tries once more when the engine would, to tell a late password from a useless one.
func askNewPassword(ctx context.Context, s *session) finding {
	trials := s.runTrialsOnce(ctx)
	switch {
	case trials.last.IsZero() && trials.err != nil:
		return notAsked(trials.err)
	case trials.last.IsZero():
		return inconclusive("not asked: "+trials.directory+" accepted no password", nil)
	}

	login, elapsed, err := s.logInWithNew(ctx)
	refusedFirst := ""
	if err == nil && login == oracle.LoginRefused {
		refusedFirst = fmt.Sprintf("refused %s and ", elapsed)
		select {
		case <-ctx.Done():
			s.endReason = noAnswer(ctx.Err()) // the call below then sends nothing, and returns ErrEnded
		case <-time.After(time.Until(trials.lastSet.Add(account.PropagationDelay))):
			s.noLoginReason = "" // an exception to the rule that no password follows a refusal
		}
		login, elapsed, err = s.logInWithNew(ctx)
	}
	if err != nil {
		return notAsked(err)
	}
	return judgeNewPassword(login, elapsed, fmt.Sprintf("%s%s %s after %s set it", refusedFirst, login, elapsed, trials.directory))
}

// judgeNewPassword returns the finding for a login that was sent the given time after the change. It compares whole seconds, because
// the second login is sent just after account.PropagationDelay.
func judgeNewPassword(login oracle.LoginResult, after time.Duration, said string) finding {
	switch {
	case login == oracle.LoginAccepted && after.Truncate(time.Second) > account.PropagationDelay:
		return inconclusive(said+": slow answers delayed the login, so run the test again", nil)
	case login == oracle.LoginAccepted:
		return judge(true, said, nil)
	case login == oracle.LoginRefused:
		return judge(false, said+": it takes longer, must be changed first, or has no effect on the pod", nil)
	}
	return inconclusive(said, nil)
}

// logInWithNew sends one login with the last password that was set, and returns how long after the change it was sent.
func (s *session) logInWithNew(ctx context.Context) (login oracle.LoginResult, after time.Duration, err error) {
	var plans []oracle.ModuleProbes
	for _, f := range s.surveyed.Modules {
		if f.Result != oracle.Missing && f.Result != oracle.ModuleInError {
			plans = []oracle.ModuleProbes{oracle.ProbesFor(f.Module, f.Probe)}
			break
		}
	}

	after = time.Since(s.trials.lastSet).Round(100 * time.Millisecond)
	err = s.byEngine(func() (oracle.LoginResult, oracle.Answer) {
		found := s.engine.Survey(ctx, s.endpoint(s.pod), oracle.Login{Username: s.user.username, Password: s.trials.last}, plans)
		login = found.Login
		return login, found.Cause
	})

	if login == oracle.LoginRefused {
		s.endReason = "" // this refusal is a finding, and ends only the logins
	}
	return login, after, err
}
