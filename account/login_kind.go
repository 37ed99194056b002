package account

// A LoginKind is a way to log in to a pod. Where the ways differ, code switches on the kind, so that the linter reports a missing case.
type LoginKind int

// The kinds of login.
const (
	LoginByPassword LoginKind = iota
	LoginBySigner             // a token that a signer has requested for the user
)

// sendsToken reports whether the pod gets a token, and no password.
func (k LoginKind) sendsToken() bool {
	switch k {
	case LoginByPassword:
	case LoginBySigner:
		return true
	}
	return false
}
