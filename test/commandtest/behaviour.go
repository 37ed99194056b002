package commandtest

import (
	"net/http"
	"slices"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A Behaviour is how Oracle treats a command.
type Behaviour struct {
	start          func(*world) // injects the fault just before the command; nil if there is none
	separateDomain bool         // the pod has never used the identity domain for its logins
}

// Obeys returns an Oracle that does what it is asked.
func Obeys() Behaviour { return Behaviour{} }

// Ignores returns an Oracle that confirms new passwords, but keeps the old ones.
func Ignores() Behaviour {
	return Behaviour{separateDomain: true, start: func(w *world) {
		s := w.Pod.Switches()
		s.ScimPasswordIgnored = true
		w.must(w.Pod.SetSwitches(s))
	}}
}

// Refuses returns an Oracle in which the integrations' users are deactivated.
func Refuses() Behaviour {
	return Behaviour{start: func(w *world) {
		for _, it := range w.integrations {
			for _, user := range it.users() {
				w.must(w.Pod.Disable(user))
			}
		}
	}}
}

// Fails returns an Oracle that fails at one of requests, which are those that the command caused when Oracle obeyed. The seed
// picks the request, the kind of fault, and whether it persists. Half of the time, it picks a password change or the request
// after one.
func Fails(requests []oraclesim.Request) Behaviour {
	return Behaviour{start: func(w *world) {
		var every, critical []int
		for i, r := range requests {
			every = append(every, i)
			if r.Method == http.MethodPut || r.Method == http.MethodPatch {
				critical = append(critical, i, min(i+1, len(requests)-1))
			}
		}

		fault := pick(w, faultKinds()...)
		fault.Count = pick(w, 0, 1)

		if len(requests) > 0 {
			if len(critical) == 0 {
				critical = every
			}
			i := pick(w, pick(w, every, critical)...)
			fault.Domain = requests[i].Domain
			fault.Skip = len(slices.DeleteFunc(slices.Clone(requests[:i]), func(r oraclesim.Request) bool { return r.Domain != fault.Domain }))
			w.t.Logf("Oracle fails at request %d of %d, %s %s: %+v", i+1, len(requests), requests[i].Method, requests[i].Path, fault)
		}

		w.must(w.Pod.Inject(fault))
	}}
}

func faultKinds() []oraclesim.Fault {
	return []oraclesim.Fault{
		{Kind: oraclesim.FaultStatus, Status: http.StatusServiceUnavailable},
		{Kind: oraclesim.FaultStatus, Status: http.StatusInternalServerError},
		{Kind: oraclesim.FaultStatus, Status: http.StatusTooManyRequests, RetryAfter: "3"},
		{Kind: oraclesim.FaultStatus, Status: http.StatusNotFound},
		{Kind: oraclesim.FaultMaintenancePage},
		{Kind: oraclesim.FaultTruncated},
		{Kind: oraclesim.FaultHang},
		{Kind: oraclesim.FaultReset},
		{Kind: oraclesim.FaultLostReply},
		{Kind: oraclesim.FaultLate},
	}
}

// heal undoes the faults of every Behaviour.
func (w *world) heal() {
	w.Pod.ClearFaults()
	w.must(w.Pod.SetSwitches(switches(false)))
	for _, state := range w.Pod.States() {
		w.must(w.Pod.Enable(state.Name))
	}
}
