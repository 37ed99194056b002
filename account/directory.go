package account

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ryanuber/go-glob"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// A Directory holds the settings for using the service that manages a pod's users.
type Directory struct {
	Name string
	// ID is new each time a directory is created, so that a deleted directory's lookup results never apply to its successor.
	ID string
	// LoginRevision changes with every setting that affects the directory's login.
	LoginRevision      int64
	Kind               oracle.DirectoryKind
	URL                string
	UserOrClientID     string              // the user name or OAuth client ID with which the engine logs in
	Fingerprint        lockout.Fingerprint // hash of the password or client secret; empty if the secret was not loaded
	SecretBeingWritten bool                // the secret is being written by the current request and is not stored yet
	// OwnUserLookupDirectoryID is set only if an integration also logs in as UserOrClientID. It is the ID of that integration's directory. If a
	// lookup there shows a problem with that user, such as a lock, this directory's logins are blocked too.
	OwnUserLookupDirectoryID string
	Phase                    RotationPhase // the rotation phase of UserOrClientID's password
	HasUnsettledRotation     bool          // a rotation has not yet determined which password is valid
	HoldsGeneratedPassword   bool          // deleting the directory needs force
	RotatingSince            time.Time
	RotationError            RotationFailure // why the last rotation of that password failed
	RotationErrorDetail      string
	ExpiryUnknown            bool        // the password was stored without its date, so it can expire before PasswordExpiry
	PasswordExpiry           ExpiryTimes // when the password of UserOrClientID expires; set only for a fusion directory
	SecretExpiry             ExpiryTimes // when an identity domain's client secret reaches client_secret_max_age
	FrozenByPolicy           string      // the policy that has frozen the rotation of that password, or empty
	// PasswordsMayHaveEnded is set if Oracle may have turned off password logins on this pod: the announced end is near or past, or an
	// integration on the pod found that they have ended.
	PasswordsMayHaveEnded bool
	ProbeUser             string      // the user to look up when verifying the directory
	AllowedUsernames      []string    // globs
	AllowedServerHosts    []string    // host patterns, or exact host:port values
	BoundPodURLs          []string    // the addresses of an identity domain's own pods, for which it may set passwords
	AllowedIntegrations   []string    // patterns; an empty list allows all
	HasWatchedUsers       bool        // set only for the status
	Mount                 shell.Mount // for commands in advice
}

// Account returns the ID of the directory's own user, to whom the lockout guard applies as well.
func (d Directory) Account() ID { return IDOf(d.UserOrClientID, d.URL) }

// Errors returned by Directory.CheckUserAllowed.
var (
	ErrOwnUser        = errors.New("a directory never reads or changes its own user: choose another user for this integration, or another directory")
	ErrUserNotAllowed = errors.New("the directory's allowed_usernames does not match this user. " + askForWholeList)
	ErrHostNotServed  = errors.New("the directory does not serve this host")
	ErrUserUnaskable  = errors.New(`directories cannot look this user name up, because it contains a quotation mark, ` +
		`a backslash, a control character or surrounding white space`)
)

// CheckUserAllowed checks that the directory may read and change a user on a pod. A directory can reset any password, so authors of
// integrations must be limited to the users that its administrator listed. The check runs on each write and before each request.
func (d Directory) CheckUserAllowed(username, serverURL string) error {
	odd := func(r rune) bool { return r < ' ' || r == '"' || r == '\\' || r == 0x7f }
	if strings.ContainsFunc(username, odd) || strings.TrimSpace(username) != username {
		return ErrUserUnaskable
	}
	if folded(username) == folded(d.UserOrClientID) {
		return ErrOwnUser
	}
	if !matchesAny(d.AllowedUsernames, username) {
		return ErrUserNotAllowed
	}

	switch {
	case d.Kind == oracle.FusionDirectory && oracle.Host(serverURL) != oracle.Host(d.URL):
		return fmt.Errorf("%w, because a fusion directory serves only its own host: give this pod another directory", ErrHostNotServed)
	case d.Kind == oracle.FusionDirectory, d.Kind == oracle.IdentityDomain && servesHost(d.AllowedServerHosts, serverURL):
		return nil
	}
	return fmt.Errorf("%w, because allowed_server_hosts does not match it. %s", ErrHostNotServed, askIfSameDomain)
}

// Allowlists returns the directory's allowed_* fields.
func (d Directory) Allowlists() Allowlists {
	return Allowlists{Usernames: d.AllowedUsernames, ServerHosts: d.AllowedServerHosts, Integrations: d.AllowedIntegrations}
}

// MissingAllowlistEntries returns the values that the allowlists need before the directory serves these users of an integration. It returns
// none if adding values would not be enough, as for the directory's own user.
func (d Directory) MissingAllowlistEntries(integration string, usernames []string, serverURL string) Allowlists {
	missing := d.Allowlists().missingEntries(integration, usernames)
	if d.Kind == oracle.IdentityDomain && !servesHost(d.AllowedServerHosts, serverURL) {
		missing.ServerHosts = []string{oracle.Host(serverURL)}
	}

	d.AllowedUsernames = usernames
	d.AllowedServerHosts = []string{oracle.Host(serverURL)}
	if slices.ContainsFunc(usernames, func(username string) bool { return d.CheckUserAllowed(username, serverURL) != nil }) {
		return Allowlists{}
	}
	return missing
}

// CheckIntegrationAllowed returns an error if this integration may not use the directory for a user.
func (d Directory) CheckIntegrationAllowed(integration, username, serverURL string) error {
	return cmp.Or(checkIntegrationAllowed(d.AllowedIntegrations, integration), d.CheckUserAllowed(username, serverURL))
}

// ErrNotOwnPod is wrapped by the errors of Directory.CheckAddressAllowed.
var ErrNotOwnPod = errors.New("the directory sets passwords only for its own pods")

// CheckAddressAllowed returns an error if the directory must not set a password for a user at serverURL. The engine sends the new password to
// serverURL to verify it, so a false server would learn a password that works on the real pod. Once BoundPodURLs is not empty, the exact address
// must therefore be in BoundPodURLs or in AllowedServerHosts.
func (d Directory) CheckAddressAllowed(serverURL string) error {
	if len(d.BoundPodURLs) == 0 || listsExactAddress(d.BoundPodURLs, serverURL) || listsExactAddress(d.AllowedServerHosts, serverURL) {
		return nil
	}
	return fmt.Errorf("%w, and a pod with another identity domain needs a directory of its own. If %s logs in through this domain, this exact "+
		"host must be in allowed_server_hosts of the directory %s. %s", ErrNotOwnPod, oracle.Host(serverURL), d.Name, askForWholeList)
}

// BelongsToPod reports whether the directory is known to hold the users of the pod at serverURL. A pattern in AllowedServerHosts does not
// count, because it may also match a test pod whose users have the same names in another identity domain.
func (d Directory) BelongsToPod(serverURL string) bool {
	if d.Kind == oracle.FusionDirectory {
		return oracle.Host(serverURL) == oracle.Host(d.URL)
	}
	return listsExactAddress(d.BoundPodURLs, serverURL) || listsExactAddress(d.AllowedServerHosts, serverURL)
}

// matchesAny reports whether one of the globs matches the user name. It ignores case, as Oracle does.
func matchesAny(globs []string, username string) bool {
	return slices.ContainsFunc(globs, func(pattern string) bool { return glob.Glob(folded(pattern), folded(username)) })
}

// PasswordRight names the right that a directory of the given kind needs to set passwords. A user that sets its own password needs the same
// right as a fusion directory.
func PasswordRight(kind oracle.DirectoryKind) string {
	if kind == oracle.IdentityDomain {
		return "the app role User Administrator"
	}
	return "the privilege Use REST Service - Identity Integration"
}

// DirectoryState is the state of a directory's own access to Oracle.
type DirectoryState string

// The states of a directory.
const (
	DirectoryOK          DirectoryState = "ok"          // the directory logs in and can look up users
	DirectoryHeld        DirectoryState = "held"        // the directory's login failed, and the lockout guard has stopped its logins
	DirectoryRejected    DirectoryState = "rejected"    // Oracle rejected the directory's login
	DirectoryForbidden   DirectoryState = "forbidden"   // the directory is not allowed to look up users
	DirectoryUnreachable DirectoryState = "unreachable" // the directory gave no usable response
	DirectoryUnchecked   DirectoryState = "unchecked"   // the directory's login has not been verified since a change or an outage
)

// DirectoryHealth summarizes a directory's recent responses.
type DirectoryHealth struct {
	LoginRevision     int64          `json:"basis"` // the directory's revision when this was recorded
	State             DirectoryState `json:"state"`
	Since             time.Time      `json:"since,omitzero"`
	LastSuccess       time.Time      `json:"last_success,omitzero"`
	Checked           time.Time      `json:"-"` // when this process last queried the directory
	Detail            string         `json:"detail,omitempty"`
	BlockedByFirewall bool           `json:"firewall,omitempty"` // the directory is unreachable because Oracle's firewall blocks it
}

// StateOf returns the directory's last known state, or DirectoryUnchecked if its login has changed since.
func (h DirectoryHealth) StateOf(d Directory) DirectoryState {
	if h.LoginRevision != d.LoginRevision || h.State == "" {
		return DirectoryUnchecked
	}
	return h.State
}

// ShownState returns the state to display. While a hold or the rotation of its own password keeps the directory from logging in, the result
// is DirectoryHeld and the time when that began. Otherwise it is the last known state.
func (h DirectoryHealth) ShownState(d Directory, hold lockout.Hold) (state DirectoryState, heldSince time.Time) {
	switch {
	case d.HasUnsettledRotation:
		return DirectoryHeld, d.RotatingSince
	case hold.Held:
		return DirectoryHeld, hold.FirstFailedLoginAt
	}
	return h.StateOf(d), time.Time{}
}

// directoryHealthInterval is how often DirectoryHealth.LastSuccess is stored. The field is informational and not worth a write per lookup.
const directoryHealthInterval = 5 * time.Minute

// AfterLookup returns the health after a lookup, and reports whether the change is worth storing.
func (h DirectoryHealth) AfterLookup(d Directory, l oracle.LookupResult, now time.Time) (next DirectoryHealth, worth bool) {
	if h.LoginRevision != d.LoginRevision {
		h = DirectoryHealth{LoginRevision: d.LoginRevision}
	}

	next = h
	next.State = directoryState(l)
	next.Detail = ""
	next.Checked = now
	next.BlockedByFirewall = l.Answer.Outcome == oracle.Firewall
	if next.State == DirectoryOK {
		next.LastSuccess = now
	} else {
		next.Detail = AnswerText(l.Answer)
	}

	if next.State != h.State {
		next.Since = now
	}

	outdated := next.LastSuccess.Sub(h.LastSuccess) >= directoryHealthInterval || now.Before(h.LastSuccess)
	worth = next.State != h.State || next.Detail != h.Detail || outdated
	return next, worth
}

// directoryState returns the state that a lookup shows. It is DirectoryOK only if the directory returned the user, or answered that there is
// no such user.
func directoryState(l oracle.LookupResult) DirectoryState {
	switch {
	case l.Answer.Outcome == "": // the directory answered a ping, but no lookup was sent
		return DirectoryUnchecked
	case l.Answered():
		return DirectoryOK
	case l.Login == oracle.LoginRefused:
		return DirectoryRejected
	case l.Answer.Outcome.MayLackPrivilege():
		return DirectoryForbidden
	}
	return DirectoryUnreachable
}
