package proxies_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

// A story is everything that a seed decides. Playing it draws nothing more, so steps can be removed to shorten a failure.
type story struct {
	setup
	steps []step
}

type setup struct {
	replicas    int
	maxInFlight int    // the limit of each replica, or 0 for the default
	direct      bool   // the programs use package client instead of the proxy
	watch       bool   // Options.Watch of package client
	directory   string // the directory's type, or "none"
	checkPeriod string
	pair        bool // the integration has a standby account
	tokens      bool // it has a signer, so the replicas send tokens
	// rotationPeriod is the policy's field of that name until the faults end, or "" for no schedule.
	rotationPeriod string
	rotatedBefore  bool // an operator has made a trial rotation
	fullPace       bool // long waits keep the default pace

	// The remaining fields select behaviour that is unknown for a real pod.
	soapFaults      bool // a refused SOAP login gets the fault FailedAuthentication instead of a 401
	bodyLoginOnly   bool // BI Publisher ignores the Authorization header
	closedPathCount bool // the 401 of the closed path counts as a failed login
	refusalHasBody  bool // a 401 has a body
	readsFirst      bool // the pod reads a body before it looks at the login
	// passwordDelay is how long the pod keeps the old password after a directory has set a new one.
	passwordDelay time.Duration
}

// A step is an action, and the time until the next step.
type step struct {
	action action
	wait   time.Duration

	count   int           // of requests to send or to disturb
	gap     time.Duration // between requests
	replica int
	request request
	fault   fault
}

type action string

const (
	send          action = "send"
	disturbAll    action = "the pod disturbs every request"
	disturbOwn    action = "the pod disturbs the next requests of proxies and engine"
	disturbLogins action = "the pod disturbs the next logins of proxies and engine"
	calm          action = "the pod stops disturbing requests"
	changeOutside action = "the password changes outside Vault"
	writePassword action = "an operator writes the right password"
	mistype       action = "an operator writes a wrong password"
	rotate        action = "an operator rotates"
	check         action = "an operator checks"
	pause         action = "an operator pauses the checks"
	resume        action = "an operator resumes the checks"
	stopVault     action = "Vault stops and refuses connections"
	hangVault     action = "Vault stops and does not answer"
	startVault    action = "Vault starts"
	restart       action = "a replica restarts"
)

// A request is what a program sends, how the program behaves, and how the pod treats it.
type request struct {
	kind   kind
	large  bool // the body, or the answer to a GET, is too large for the proxy's buffer
	manner manner
	after  time.Duration // when the program gives up, or how long it stalls
	part   float64       // how much of the body it sends before it stalls or resets
	fault  fault
}

type kind string

const (
	restGet    kind = "REST GET"
	restPost   kind = "REST POST"
	closedPath kind = "GET of a path that always answers 401"
	soap11     kind = "SOAP 1.1"
	soap12     kind = "SOAP 1.2"
	report11   kind = "BI Publisher report in SOAP 1.1"
	report12   kind = "BI Publisher report in SOAP 1.2"
)

func (k kind) isReport() bool { return k == report11 || k == report12 }
func (k kind) isSOAP12() bool { return k == soap12 || k == report12 }
func (k kind) isSOAP() bool   { return k == soap11 || k == soap12 || k.isReport() }
func (k kind) hasBody() bool  { return k == restPost || k.isSOAP() }

type manner string

const (
	patient      manner = "is patient"
	givesUp      manner = "gives up"
	stallsUpload manner = "stalls in its upload"
	resetsUpload manner = "resets in its upload"
	stallsAnswer manner = "stalls before it reads the answer's body"
	resetsAnswer manner = "resets before it reads the answer's body"
)

// A fault is how the pod mistreats a request. The zero value is no fault.
type fault struct {
	kind  faultKind
	delay time.Duration
	text  string // of a business fault
}

type faultKind string

const (
	// The pod does not look at the login.
	firewall     faultKind = "a firewall's 403"
	webPage      faultKind = "a web page with status 200"
	jsonPage     faultKind = "a gateway's JSON with status 200"
	unavailable  faultKind = "a 503"
	dropBefore   faultKind = "a dropped connection before the login"
	silentBefore faultKind = "silence before the login"

	// The pod counts the login.
	lateLogin      faultKind = "a late login"
	lateAnswer     faultKind = "a late answer"
	lateBody       faultKind = "a late body"
	cutBody        faultKind = "a body that breaks off"
	dropAfter      faultKind = "a dropped connection after the login"
	silentAfter    faultKind = "silence after the login"
	business       faultKind = "a business fault"
	badGateway     faultKind = "a gateway's 502 after the login"
	gatewayTimeout faultKind = "a gateway's 504 after the login"
)

// latestLogin limits how long the pod keeps a request before it looks at the login. Without a limit, any number of abandoned requests
// could fail together after a later change of the password, whatever their sender did.
const latestLogin = 8 * time.Second

func pick[T any](r *rand.Rand, options ...T) T { return options[r.IntN(len(options))] }

// some returns up to n of the options. A story with few kinds of step repeats them often enough to reach a limit.
func some[T any](r *rand.Rand, n int, options ...T) []T {
	r.Shuffle(len(options), func(i, j int) { options[i], options[j] = options[j], options[i] })
	return options[:1+r.IntN(n)]
}

func seconds(r *rand.Rand, options ...float64) time.Duration {
	return time.Duration(pick(r, options...) * (0.75 + r.Float64()/2) * float64(time.Second)).Round(time.Millisecond)
}

// drawWithRotations returns a story like drawAny, in which a schedule may rotate the password, and the pod may accept a new one late.
func drawWithRotations(r *rand.Rand) story {
	s := drawAny(r)
	if s.directory != "none" {
		s.rotationPeriod = pick(r, "", "", "1m", "4m")
		s.rotatedBefore = r.IntN(2) == 0
		s.passwordDelay = pick(r, 0, 0, 2*time.Second, 5*time.Second)
	}

	// Package client holds a user's tokens for an hour if the pair swaps before it could test one. That stops requests only if the pair
	// swaps back within that hour, which no real schedule does.
	if s.pair && s.tokens {
		s.rotationPeriod = ""
	}
	return s
}

// drawAny returns a story that may have a pair, tokens or a mistyped password.
func drawAny(r *rand.Rand) story {
	s := drawSingle(r)
	s.pair, s.tokens = r.IntN(3) == 0 && s.directory != "none", r.IntN(5) == 0
	if r.IntN(10) == 0 {
		s.steps = slices.Insert(s.steps, r.IntN(len(s.steps)), step{action: mistype, wait: time.Second})
	}
	return s
}

// drawReplicas returns a story of drawWithRotations for two or three replicas with default settings. Many of its requests go to all
// replicas at about the same time, as behind a load balancer.
func drawReplicas(r *rand.Rand) story {
	s := drawWithRotations(r)
	s.replicas = pick(r, 2, 3)
	s.watch = s.replicas > 2 || r.IntN(2) == 0

	var steps []step
	for _, next := range s.steps {
		next.replica = r.IntN(s.replicas)
		if next.action == send && r.IntN(3) > 0 {
			for range s.replicas - 1 {
				beside := next
				beside.wait = seconds(r, 0.001, 0.001, 0.05, 0.5, 1)
				steps = append(steps, beside)
				next.replica = (next.replica + 1) % s.replicas
			}
		}
		steps = append(steps, next)
	}

	s.steps = steps
	return s
}

// drawSingle returns a story about a single account with a password.
func drawSingle(r *rand.Rand) story {
	coin := func() bool { return r.IntN(2) == 0 }
	s := story{setup: setup{
		replicas: pick(r, 1, 1, 2), direct: r.IntN(4) == 0, directory: pick(r, "none", "fusion", "identity_domain"),
		checkPeriod: pick(r, "6h", "1d"), soapFaults: coin(), bodyLoginOnly: coin(), closedPathCount: coin(),
		refusalHasBody: coin(), readsFirst: coin(),
	}}

	s.watch = coin() || s.replicas > 1
	kinds := []kind{restGet, restGet, restPost, closedPath, soap11, soap12}
	if !s.direct { // package client does not put a login into a body
		kinds = append(kinds, report11, report12)
	}
	kinds = some(r, 4, kinds...)
	manners := append(some(r, 3, givesUp, givesUp, stallsUpload, resetsUpload, stallsAnswer, resetsAnswer), patient, patient)
	faults := some(r, 4, firewall, webPage, jsonPage, unavailable, dropBefore, silentBefore,
		lateLogin, lateAnswer, lateAnswer, lateBody, cutBody, dropAfter, silentAfter, business, business)
	actions := some(r, 6, disturbAll, disturbOwn, disturbLogins, disturbLogins, changeOutside, writePassword, rotate, rotate, check,
		pause, pause, resume, stopVault, hangVault, restart, restart)

	// The first request lets a replica see a working password, after which it sends several requests at a time.
	ordinary := request{kind: restGet, manner: patient}
	for i := range s.replicas {
		s.steps = append(s.steps, step{action: send, replica: i, count: 1, request: ordinary, wait: time.Second})
	}

	length := 4 + r.IntN(12)
	changeAt := r.IntN(2 * length) // half of the stories change the password
	for i := range length {
		next := step{action: send, wait: seconds(r, 0.01, 0.3, 2, 2, 10, 45, 200), replica: r.IntN(s.replicas)}
		next.count = pick(r, 1, 1, 2, 3, 4, 8)

		switch n := r.IntN(20); {
		case i == changeAt:
			next.action = changeOutside
		case n < 7:
			next.action, next.fault = pick(r, actions...), drawFault(r, faults)
		case n < 8:
			next.action = pick(r, calm, startVault)
		case n < 12 && i < changeAt:
			next.count, next.request = 1, ordinary

		default:
			next.gap = seconds(r, 0.002, 0.002, 1, 5, 40)
			next.request = request{
				kind: pick(r, kinds...), large: r.IntN(6) == 0, manner: pick(r, manners...),
				after: seconds(r, 0.001, 0.05, 1, 1, 5, 50), part: pick(r, 0, 0.5, 0.99),
			}
			if !s.direct && next.request.kind == restGet && next.request.manner == stallsAnswer {
				next.request.large = false // httputil.ReverseProxy would hold a mutex in a blocked write, which stops fake time
			}
			if r.IntN(4) > 0 {
				next.request.fault = drawFault(r, faults)
			}
		}

		s.steps = append(s.steps, next)
	}

	return s
}

func drawFault(r *rand.Rand, kinds []faultKind) fault {
	switch kind := pick(r, kinds...); kind {
	case lateLogin:
		return fault{kind: kind, delay: min(seconds(r, 1.5, 4, 8), latestLogin)}
	case lateAnswer, lateBody:
		return fault{kind: kind, delay: seconds(r, 1.5, 1.5, 7, 20, 45, 200)}
	case business:
		return fault{kind: kind, delay: seconds(r, 0.01, 1, 5), text: pick(r,
			`ORA-00904: "LAST_UPDATE_LOGIN": invalid identifier`, "No report at /Custom/Security/Users.xdo",
			"The supplier's password is too short", "Column FailedAuthentication does not exist", "The period is closed")}

	default:
		return fault{kind: kind}
	}
}

func (f fault) String() string {
	switch {
	case f.text != "":
		return fmt.Sprintf("%s after %s (%s)", f.kind, f.delay, f.text)
	case f.delay > 0:
		return fmt.Sprintf("%s (%s)", f.kind, f.delay)
	}
	return string(f.kind)
}

func (r request) String() string {
	text := string(r.kind)
	if r.large {
		text += ", large"
	}
	if r.manner != patient {
		text += fmt.Sprintf("; the program %s (%s, %.0f%% of the body)", r.manner, r.after, 100*r.part)
	}
	if r.fault.kind != "" {
		text += "; it gets " + r.fault.String()
	}
	return text
}

func (s step) String() string {
	switch s.action {
	case restart:
		return fmt.Sprintf("replica %d restarts", s.replica)
	case send:
		return fmt.Sprintf("send %d to replica %d, %s apart: %s", s.count, s.replica, s.gap, s.request)
	case disturbAll:
		return fmt.Sprintf("%s: %s", s.action, s.fault)
	case disturbOwn, disturbLogins:
		return fmt.Sprintf("%s, %d times: %s", s.action, s.count, s.fault)
	default:
		return string(s.action)
	}
}
