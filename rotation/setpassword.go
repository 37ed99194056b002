package rotation

import (
	"context"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// Setter asks directories to set passwords.
type Setter interface {
	SetPassword(ctx context.Context, directory oracle.Directory, userID, username string, password secret.Value) oracle.Setting
	SetPasswordByToken(ctx context.Context, directory oracle.Directory, userID, username string, password secret.Value) (oracle.Setting, bool)
}

// find asks who sets the password for its own name of the user, and when the password was last set. A user who sets
// it by itself verifies its password with this: it is a login.
func (r *Rotator) find(ctx context.Context, h account.Credential) (Seen, Outcome, error) {
	if h.Method == account.MethodSelf {
		return r.findSelf(ctx, h)
	}
	of := h.Integration
	of.Username = h.Rotating().Username
	look, err := r.directories.lookUp(ctx, of)
	switch {
	case err != nil:
		return Seen{}, Outcome{Error: directoryError(err), Detail: err.Error(), Fault: err}, nil
	case look.Login == oracle.LoginRefused, look.Answer.Outcome == oracle.Forbidden:
		return Seen{}, Outcome{Error: account.DirectoryRefused, Detail: account.AnswerWords(look.Answer)}, nil
	}
	return found(look)
}

func found(look looked) (Seen, Outcome, error) {
	switch {
	case !look.Answered():
		return Seen{}, Outcome{Error: account.DirectorySilent, Detail: account.AnswerWords(look.Answer)}, nil
	case look.Status.Found != oracle.Yes || look.Status.ID == "":
		return Seen{}, Outcome{Error: account.NoSuchUser}, nil
	}
	return look.seen(), Outcome{}, nil
}

// directoryError tells a permission that was withdrawn from a directory that could not be asked.
func directoryError(err error) account.Failure {
	if isPermission(err) {
		return account.DirectoryForbids
	}
	return account.DirectorySilent
}

func (r *Rotator) findSelf(ctx context.Context, h account.Credential) (Seen, Outcome, error) {
	limited, cancel := context.WithTimeout(ctx, verifyTime)
	defer cancel()
	passwords := *h.Rotating()
	user := h.Account(passwords)
	mark, err := r.around.Fingerprint(limited, user, passwords.Stored)
	if err != nil {
		return Seen{}, Outcome{}, err
	}
	var look looked
	verification, err := r.verifier.attempt(limited, user, account.ByEngine, Attempt{
		Subject: h.Subject(passwords), IntegrationID: h.ID, Endpoint: h.Endpoint, Fingerprint: mark, Policy: h.Policy,
		Still: func(ctx context.Context) error { return r.still(ctx, h) },
		Login: func(ctx context.Context) oracle.Findings {
			look.LookUp = r.directories.lookUps.LookUp(ctx, h.OwnDirectoryLogin(), passwords.Username)
			look.at = clock.Now()
			return oracle.Findings{Login: look.Login, Cause: look.Answer}
		},
	})
	switch {
	case err != nil:
		return Seen{}, Outcome{}, err
	case verification.Decision.Denial != account.Allowed:
		return Seen{}, Outcome{Error: account.LoginHeldBack, Denial: verification.Decision.Denial, Until: verification.Decision.Until}, nil
	case look.Login == oracle.LoginRefused:
		return Seen{}, Outcome{Error: account.CurrentRefused}, nil
	case look.Answer.Outcome == oracle.Forbidden:
		return Seen{}, Outcome{Error: account.DirectoryRefused, Detail: account.AnswerWords(look.Answer)}, nil
	case look.Answer.Outcome == "": // a ping that was not answered
		look.Answer = verification.Findings.Cause
	}
	return found(look)
}

// set sends the new password, once. What it returns is certain: whatever is not is unknown.
func (r *Rotator) set(ctx context.Context, h account.Credential) (oracle.Setting, error) {
	limited, cancel := context.WithDeadline(ctx, h.Progress.Deadline)
	defer cancel()
	if h.Method == account.MethodSelf {
		return r.setSelf(limited, h)
	}
	of := h.Integration
	of.Username = h.Rotating().Username
	return r.directories.setPassword(limited, r.setter, of, h.Progress.UserID, h.Progress.Password)
}

func (r *Rotator) setSelf(ctx context.Context, h account.Credential) (oracle.Setting, error) {
	passwords := *h.Rotating()
	user := h.Account(passwords)
	mark, err := r.around.Fingerprint(ctx, user, passwords.Stored)
	if err != nil {
		return oracle.Setting{}, err
	}
	setting := oracle.Setting{Result: oracle.SetNotDone}
	err = r.verifier.change(ctx, user, Attempt{
		Subject: h.Subject(passwords), IntegrationID: h.ID, Endpoint: h.Endpoint, Fingerprint: mark, Policy: h.Policy,
		Login: func(ctx context.Context) oracle.Findings {
			setting = r.setter.SetPassword(ctx, h.OwnDirectoryLogin(), h.Progress.UserID, passwords.Username, h.Progress.Password)
			return oracle.Findings{Login: setting.Login, Cause: setting.Answer}
		},
	})
	if err != nil && setting.Result == oracle.SetNotDone {
		return setting, err
	}
	return setting, nil // what Oracle said counts, also where its charge could not be settled
}

// setPassword sends a password through an integration's directory. The permission is asked once more: it may have
// been withdrawn since. An error is one before anything was sent.
func (v *DirectoryClient) setPassword(ctx context.Context, setter Setter, i account.Integration, userID string, password secret.Value) (oracle.Setting, error) {
	d, target, policy, err := v.permitted(ctx, i)
	if err != nil {
		return oracle.Setting{Result: oracle.SetNotDone}, err
	}
	if setting, done := setter.SetPasswordByToken(ctx, target, userID, i.Username, password); done {
		if setting.Result == oracle.SetDenied {
			v.note(ctx, d, oracle.LookUp{Login: setting.Login, Answer: setting.Answer})
		}
		return setting, nil
	}
	setting := oracle.Setting{Result: oracle.SetNotDone}
	verification, err := v.verifier.Verify(ctx, d.Account(), account.ByEngine, func(ctx context.Context) (Attempt, error) {
		if d, target, policy, err = v.permitted(ctx, i); err != nil { // its own password may have changed meanwhile
			return Attempt{}, err
		}
		return Attempt{
			Subject: account.Subject{IntegrationID: d.ID, LoginRevision: d.LoginRevision}, Owner: d.ID, Endpoint: target.Endpoint, Policy: policy,
			Fingerprint: d.Fingerprint, Directory: d.WatchedBy,
			Login: func(ctx context.Context) oracle.Findings {
				setting = setter.SetPassword(ctx, target, userID, i.Username, password)
				return oracle.Findings{Login: setting.Login, Cause: setting.Answer}
			},
		}, nil
	})
	switch {
	case setting.Answer.Outcome != "": // it was sent, or tried: what that came to counts, whatever could be stored
		v.note(ctx, d, oracle.LookUp{Login: setting.Login, Answer: setting.Answer})
		return setting, nil
	case err != nil:
		return setting, err
	case verification.Decision.Denial != account.Allowed:
		return setting, errDirectoryHeld
	}
	setting.Answer = verification.Findings.Cause // a ping that was not answered
	return setting, nil
}
