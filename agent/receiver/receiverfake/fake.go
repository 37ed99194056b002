package receiverfake

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"
	"time"
)

// maxBody limits the bytes that are read from a request.
const maxBody = 1 << 20

// Fake is one receiver. Set its fields before it is served.
type Fake struct {
	Type       string   // webhook, slack, teams, pagerduty or alertmanager
	Secrets    []string // a webhook accepts a signature by any of these
	RoutingKey string   // the key that PagerDuty expects

	mu        sync.Mutex
	faults    []Fault
	delivered []Delivery
	problems  []string
}

// Delivery is an accepted message.
type Delivery struct {
	ID       string // set for webhooks
	Key      string // a webhook's key, PagerDuty's dedup_key or Alertmanager's label trouble
	Title    string
	Text     string
	Severity string // as named by the receiver
	Resolved bool
	Body     []byte
	Header   http.Header
	At       time.Time
}

// Fail queues faults. Each of the following requests gets one.
func (f *Fake) Fail(faults ...Fault) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.faults = append(f.faults, faults...)
}

// Delivered returns the accepted messages in order, including duplicates.
func (f *Fake) Delivered() []Delivery {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.delivered)
}

// Problems returns the validation errors of the rejected messages.
func (f *Fake) Problems() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.problems)
}

// ServeHTTP implements http.Handler.
func (f *Fake) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	fault, failing := f.nextFault()
	if failing && fault.kind == drop {
		panic(http.ErrAbortHandler)
	}

	if failing && fault.kind == status {
		if fault.retryAfter != "" {
			w.Header().Set("Retry-After", fault.retryAfter)
		}
		http.Error(w, "fails on demand", fault.status)
		return
	}

	body, err := io.ReadAll(io.LimitReader(r.Body, maxBody))
	if err != nil {
		http.Error(w, "unreadable", http.StatusBadRequest)
		return
	}
	if failing && fault.kind == delay && !waited(r, fault.wait) {
		return
	}

	if status, err := f.take(r, body, failing && fault.kind == duplicate); err != nil {
		http.Error(w, err.Error(), status)
		return
	}
	if failing && fault.kind == lose {
		panic(http.ErrAbortHandler)
	}
	f.answer(w)
}

func waited(r *http.Request, wait time.Duration) bool {
	timer := time.NewTimer(wait)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-r.Context().Done():
		return false
	}
}

func (f *Fake) nextFault() (Fault, bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.faults) == 0 {
		return Fault{}, false
	}
	fault := f.faults[0]
	f.faults = f.faults[1:]
	return fault, true
}

// take validates and records a message.
func (f *Fake) take(r *http.Request, body []byte, twice bool) (status int, err error) {
	delivery, status, err := f.check(r, body, time.Now())
	f.mu.Lock()
	defer f.mu.Unlock()
	if err != nil {
		f.problems = append(f.problems, fmt.Sprintf("%v in %s", err, body))
		return status, err
	}

	f.delivered = append(f.delivered, delivery)
	if twice {
		f.delivered = append(f.delivered, delivery)
	}
	return 0, nil
}

// answer writes the success response of the real service.
func (f *Fake) answer(w http.ResponseWriter) {
	switch f.Type {
	case "slack":
		_, _ = io.WriteString(w, "ok")
	case "teams":
		w.WriteHeader(http.StatusAccepted)
	case "pagerduty":
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusAccepted)
		_, _ = io.WriteString(w, `{"status":"success","message":"Event processed","dedup_key":"x"}`)

	case "alertmanager":
		w.WriteHeader(http.StatusOK)
	default:
		w.WriteHeader(http.StatusNoContent)
	}
}
