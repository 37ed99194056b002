// Package fault injects failures into matching requests.
package fault

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/journal"
	"vault-plugin-secrets-oracle-financials/oraclesim/switches"
)

// Kind is a type of failure of the pod or of a proxy in front of it.
type Kind string

// The kinds of faults. Some send an HTTP response, and others delay the request or break the connection.
const (
	// Status responds with the status code Fault.Status, the body format Fault.Body and the header Fault.RetryAfter.
	Status Kind = "status"
	// SSOPage answers 200 with the HTML of a sign-in page, as single sign-on in front of the pod does.
	SSOPage Kind = "sso_page"
	// MaintenancePage answers 200 with the HTML of a maintenance page.
	MaintenancePage Kind = "maintenance_page"
	// Redirect redirects to Fault.Location. The status code is Fault.Status, or 302 by default.
	Redirect Kind = "redirect"
	// Truncated answers 200 with a body shorter than its Content-Length, and closes the connection.
	Truncated Kind = "truncated"
	// Huge answers 200 with Fault.MiB mebibytes of well-formed JSON.
	Huge Kind = "huge"
	// Slow waits for Fault.Delay on the real clock and then handles the request. The login is attempted even if the client has
	// disconnected in the meantime.
	Slow Kind = "slow"
	// Hang reads the request and never answers, until the client goes away or the pod closes.
	Hang Kind = "hang"
	// Reset reads the request and sends a TCP reset.
	Reset Kind = "reset"
	// LostReply handles the request, including its login, and sends a TCP reset instead of the response.
	LostReply Kind = "lost_reply"
	// Late queues the request and sends a TCP reset. Pod.ReleaseLate later handles the request, including its login. This simulates a
	// request that takes effect long after its client gave up.
	Late Kind = "late"
	// Drop closes new connections before the TLS handshake; open connections are unaffected. Method, Path and User must be empty.
	Drop Kind = "drop"
)

// A Fault is a failure to inject. If several faults match a request, the oldest applies.
type Fault struct {
	Kind Kind
	// Domain applies the fault to the identity domain instead of the pod.
	Domain bool
	// Method, if set, limits the fault to requests with this method.
	Method string
	// Path, if set, limits the fault to paths with this prefix.
	Path string
	// User, if set, limits the fault to requests from this user or client, as named by the Basic header or the access token. The user
	// need not exist.
	User string
	// Skip is the number of matching requests that are served normally before the fault starts.
	Skip int
	// Count is the number of requests that the fault affects. If it is zero, the fault lasts until ClearFaults.
	Count int
	// AfterLogin authenticates the request before applying the fault, so the request counts as a login. If the password or access
	// token is refused, the response is a 401 and not the fault. AfterLogin is invalid for LostReply and Late faults, which always
	// authenticate.
	AfterLogin bool

	// Status is the HTTP status code of a Status fault (200 to 599) or a Redirect fault (300 to 399, default 302).
	Status int
	// Body is the body format of a Status fault. The default is BodyEmpty.
	Body switches.BodyForm
	// RetryAfter is the Retry-After header of a Status fault: seconds or an HTTP date, sent unchanged.
	RetryAfter string
	// Location is the target URL of a Redirect fault.
	Location string
	// Delay is how long a Slow fault waits, measured on the real clock.
	Delay time.Duration
	// MiB is the response size of a Huge fault, in mebibytes.
	MiB int
}

// An armedFault is an active fault with counts of the requests that it has skipped and affected.
type armedFault struct {
	Fault
	skipped int
	played  int
}

// An Injector holds the active faults of a pod and its identity domain. It is safe for concurrent use.
type Injector struct {
	mu     sync.Mutex
	faults []*armedFault
	late   []func() // requests queued by Late faults
}

// Inject activates a fault, starting with the next matching request.
func (i *Injector) Inject(f Fault) error {
	if err := f.validate(); err != nil {
		return fmt.Errorf("fault %q: %w", f.Kind, err)
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	i.faults = append(i.faults, &armedFault{Fault: f})
	return nil
}

// Faults returns the active faults with their remaining Skip and Count.
func (i *Injector) Faults() []Fault {
	i.mu.Lock()
	defer i.mu.Unlock()

	var faults []Fault
	for _, armed := range i.faults {
		f := armed.Fault
		f.Skip -= armed.skipped
		if f.Count > 0 {
			f.Count -= armed.played
		}
		faults = append(faults, f)
	}

	return faults
}

// ClearFaults removes all faults. It does not interrupt a fault that is already affecting a request.
func (i *Injector) ClearFaults() {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.faults = nil
}

// FaultOf returns the fault that applies to r, if any, and counts r towards the fault's Skip or Count.
func (i *Injector) FaultOf(r *journal.Request) (Fault, bool) {
	return i.takeFault(func(f Fault) bool {
		return f.Kind != Drop && f.Domain == r.Domain && (f.Method == "" || f.Method == r.Method) && strings.HasPrefix(r.Path, f.Path) &&
			(f.User == "" || strings.EqualFold(f.User, r.User) || f.User == r.Client)
	})
}

// DropsConnection reports whether to close a new connection before the TLS handshake.
func (i *Injector) DropsConnection(domain bool) bool {
	_, drops := i.takeFault(func(f Fault) bool { return f.Kind == Drop && f.Domain == domain })
	return drops
}

func (i *Injector) takeFault(matches func(Fault) bool) (Fault, bool) {
	i.mu.Lock()
	defer i.mu.Unlock()

	for at, armed := range i.faults {
		switch {
		case !matches(armed.Fault):
		case armed.skipped < armed.Skip:
			armed.skipped++
		default:
			armed.played++
			if armed.played == armed.Count {
				i.faults = append(i.faults[:at:at], i.faults[at+1:]...)
			}
			return armed.Fault, true
		}
	}

	return Fault{}, false
}

func (f Fault) validate() error {
	if f.Skip < 0 || f.Count < 0 {
		return errors.New("skip and count must not be negative")
	}
	if f.Path != "" && !strings.HasPrefix(f.Path, "/") {
		return fmt.Errorf("path %q must begin with a slash", f.Path)
	}
	if err := f.validateKind(); err != nil {
		return err
	}
	return f.refuseUnused()
}

func (f Fault) validateKind() error {
	switch f.Kind {
	case Status:
		if f.Status < 200 || f.Status > 599 {
			return errors.New("it needs a status from 200 to 599")
		}
		if f.Body != "" {
			return f.Body.Validate()
		}
	case Redirect:
		if f.Location == "" {
			return errors.New("it needs a location")
		}
		if f.Status != 0 && (f.Status < 300 || f.Status > 399) {
			return errors.New("its status must be from 300 to 399")
		}
	case Slow:
		if f.Delay <= 0 {
			return errors.New("it needs a delay")
		}
	case Huge:
		if f.MiB <= 0 {
			return errors.New("it needs a size in MiB")
		}
	case Drop:
		if f.Method != "" || f.Path != "" || f.User != "" || f.AfterLogin {
			return errors.New("it comes before the request is read, so it takes no method, path, user or login")
		}
	case LostReply, Late:
		if f.AfterLogin {
			return errors.New("its request logs in anyway, so it takes no login before it")
		}
	case SSOPage, MaintenancePage, Truncated, Hang, Reset:
	default:
		return errors.New("the kind is unknown: use status, sso_page, maintenance_page, redirect, truncated, huge, " +
			"slow, hang, reset, lost_reply, late or drop")
	}

	return nil
}

// refuseUnused returns an error if f sets a field that its kind ignores, so that the mistake does not go unnoticed in a test.
func (f Fault) refuseUnused() error {
	for _, field := range []struct {
		name  string
		set   bool
		kinds [2]Kind
	}{
		{"status", f.Status != 0, [2]Kind{Status, Redirect}},
		{"body", f.Body != "", [2]Kind{Status}},
		{"retry after", f.RetryAfter != "", [2]Kind{Status}},
		{"location", f.Location != "", [2]Kind{Redirect}},
		{"delay", f.Delay != 0, [2]Kind{Slow}},
		{"size in MiB", f.MiB != 0, [2]Kind{Huge}},
	} {
		if field.set && f.Kind != field.kinds[0] && f.Kind != field.kinds[1] {
			return fmt.Errorf("it takes no %s", field.name)
		}
	}

	return nil
}

func (i *Injector) holdLate(request func()) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.late = append(i.late, request)
}

// ReleaseLate handles the requests queued by Late faults, oldest first, and returns their number. Each request is authenticated only
// now, as if the network had delayed it.
func (i *Injector) ReleaseLate() int {
	i.mu.Lock()
	late := i.late
	i.late = nil
	i.mu.Unlock()
	for _, request := range late {
		request()
	}
	return len(late)
}
