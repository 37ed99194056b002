package account

import (
	"cmp"
	"errors"
	"strings"
	"time"

	"github.com/ryanuber/go-glob"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// Directory is where an administrator manages the users of a pod, as far as using it needs.
type Directory struct {
	Name string
	// ID is new with every create, so that what one directory said is never taken for another's word.
	ID string
	// LoginRevision is new whenever something changes that its login depends on.
	LoginRevision int64
	Kind          oracle.DirectoryKind
	URL           string
	User          string      // its own user, or its OAuth client's ID
	Fingerprint   Fingerprint // of its secret; empty where it is not at hand
	Written       bool        // somebody has just sent the secret, and another one is stored, or none
	// WatchedBy is the ID of the directory that knows of its user, where an integration of the same user names
	// one: what that said binds this directory's own logins, too.
	WatchedBy             string
	Phase                 Phase // of the rotation of its own password
	Rotating              bool  // and which of its passwords is live is not settled
	RotatingSince         time.Time
	Password              PasswordAge // of a fusion directory
	PasswordsMayHaveEnded bool        // password_end_date has passed, or an integration of its pod reports the end
	ProbeUser             string      // whom to look up as a verification
	AllowedUsernames      []string    // globs
	AllowedServerHosts    []string    // host patterns, or exact addresses with a port
	AllowedIntegrations   []string    // patterns; empty: all
}

// Account names the directory's own user, whose logins are counted like any other's.
func (d Directory) Account() ID { return IDOf(d.User, d.URL) }

// Why a directory does not serve a user. Each says what to do next.
var (
	ErrOwnUser        = errors.New("a directory never reads or changes its own user: choose another user for this integration, or another directory")
	ErrUserNotAllowed = errors.New("the directory's allowed_usernames does not match this user: ask the directory's administrator to add it")
	ErrHostNotServed  = errors.New("the directory does not serve this host: a fusion directory serves only its own host, and an identity_domain the hosts in allowed_server_hosts")
	ErrUserUnaskable  = errors.New(`directories cannot look this user name up, because it contains a quotation mark, a backslash, a control character or surrounding white space`)
)

// Permits says whether a user on a pod may be read and changed through the directory. It is asked on every
// write of an integration and again before every request, because a directory can reset any user's password:
// whoever may write integrations must not get at users that the directory's administrator did not name.
func (d Directory) Permits(username, serverURL string) error {
	odd := func(r rune) bool { return r < ' ' || r == '"' || r == '\\' || r == 0x7f }
	if strings.ContainsFunc(username, odd) || strings.TrimSpace(username) != username {
		return ErrUserUnaskable
	}
	if folded(username) == folded(d.User) {
		return ErrOwnUser
	}
	if !matchesAny(d.AllowedUsernames, username) {
		return ErrUserNotAllowed
	}
	served := d.Kind == oracle.FusionDirectory && oracle.Host(serverURL) == oracle.Host(d.URL) ||
		d.Kind == oracle.IdentityDomain && servesHost(d.AllowedServerHosts, serverURL)
	if !served {
		return ErrHostNotServed
	}
	return nil
}

// Serves returns an error if this integration may not use the directory for a user.
func (d Directory) Serves(integration, username, serverURL string) error {
	return cmp.Or(allowsIntegration(d.AllowedIntegrations, integration), d.Permits(username, serverURL))
}

// matchesAny compares without regard to case, as Oracle does.
func matchesAny(globs []string, username string) bool {
	for _, pattern := range globs {
		if glob.Glob(folded(pattern), folded(username)) {
			return true
		}
	}
	return false
}

// DirectoryState is how a directory itself is. The list is closed.
type DirectoryState string

// The states of a directory.
const (
	DirectoryOK          DirectoryState = "ok"          // it logs in and can look users up
	DirectoryHeld        DirectoryState = "held"        // its login failed, and the lockout guard holds its logins
	DirectoryRejected    DirectoryState = "rejected"    // its login failed
	DirectoryForbidden   DirectoryState = "forbidden"   // it logs in, but is not allowed to look users up
	DirectoryUnreachable DirectoryState = "unreachable" // it gave no usable answer
	DirectoryUnchecked   DirectoryState = "unchecked"   // it was never verified
)

// Health is what is remembered of a directory's answers.
type Health struct {
	LoginRevision int64          `json:"basis"` // of the directory that it speaks of
	State         DirectoryState `json:"state"`
	Since         time.Time      `json:"since,omitzero"`
	LastSuccess   time.Time      `json:"last_success,omitzero"`
	Checked       time.Time      `json:"-"` // the last request of this process
	Detail        string         `json:"detail,omitempty"`
}

// healthEvery is how old a stored last success may get before it is stored anew: it is for people, and each
// look-up would otherwise cost a write of its own.
const healthEvery = 5 * time.Minute

// After is the health after a look-up, and whether the difference is worth storing.
func (h Health) After(d Directory, l oracle.LookUp, now time.Time) (next Health, worth bool) {
	if h.LoginRevision != d.LoginRevision {
		h = Health{LoginRevision: d.LoginRevision}
	}
	next = h
	next.State, next.Detail, next.Checked = directoryState(l), "", now
	if next.State == DirectoryOK {
		next.LastSuccess = now
	} else {
		next.Detail = AnswerWords(l.Answer)
	}
	if next.State != h.State {
		next.Since = now
	}
	worth = next.State != h.State || next.Detail != h.Detail || next.LastSuccess.Sub(h.LastSuccess) >= healthEvery || now.Before(h.LastSuccess)
	return next, worth
}

func directoryState(l oracle.LookUp) DirectoryState {
	switch {
	case l.Answered():
		return DirectoryOK
	case l.Login == oracle.LoginRefused:
		return DirectoryRejected
	case l.Answer.Outcome == oracle.Forbidden:
		return DirectoryForbidden
	}
	return DirectoryUnreachable
}

// DirectoryStatus is a directory as a read shows it.
type DirectoryStatus struct {
	State       DirectoryState
	LastSuccess time.Time
	HeldSince   time.Time
	Message     string
	more        string // what else a message of a hold says
}

// DirectoryStatusOf is the one function that says how a directory is.
func DirectoryStatusOf(d Directory, h Health, l Ledger, p Policy, now time.Time) DirectoryStatus {
	status := DirectoryStatus{State: DirectoryUnchecked}
	if h.LoginRevision == d.LoginRevision && h.State != "" {
		status.State, status.LastSuccess = h.State, h.LastSuccess
	}
	hold := HoldOf(l.HeldFor(d.ID), p, now)
	if hold.Held {
		status.State, status.HeldSince = DirectoryHeld, hold.Since
	}
	if Allow(l, p, ByPerson, now).Denial == DenyInARow {
		status.more = " No login is allowed: " + inARow("directories/"+d.Name+"/reconcile") + "."
	}
	if d.Rotating {
		status.State, status.HeldSince = DirectoryHeld, d.RotatingSince
	}
	status.Message = directoryMessage(d, h, status, hold.Until)
	switch refused := status.State == DirectoryHeld || status.State == DirectoryRejected; {
	case status.State == DirectoryOK:
		status.Message = strings.TrimSpace(status.Message + " " + d.Password.DirectoryWarning(d.Name, now))
	case refused && d.Kind == oracle.FusionDirectory && d.PasswordsMayHaveEnded:
		status.Message += " If Oracle has ended password logins, no password helps: remove this directory from its integrations, or replace it by one of type identity_domain."
	}
	return status
}
