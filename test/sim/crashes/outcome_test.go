//go:build sim

package crashes_test

import (
	"fmt"
	"testing"
	"time"
)

// An outcome is the result of one trial.
type outcome struct {
	reached  bool // the trial reached the point of its fault
	recovery time.Duration
	excuse   string // why it needed an operator
	failure  string // the first broken promise
}

// outcomes sums up the results of trials.
type outcomes struct {
	points, losses, people int
	latest                 time.Duration
}

// maxShown is how many failures are reported in full. The others are only counted.
const maxShown = 3

// add counts a trial, and reports its failure.
func (o *outcomes) add(t *testing.T, of string, tried outcome) {
	t.Helper()
	if tried.reached {
		o.points++
	}
	o.latest = max(o.latest, tried.recovery)
	if tried.excuse != "" {
		o.people++
	}

	if tried.failure == "" {
		return
	}
	o.losses++

	if o.losses <= maxShown {
		t.Errorf("%s: %.600s", of, tried.failure)
	}
}

// String implements fmt.Stringer.
func (o *outcomes) String() string {
	return fmt.Sprintf("%4d points, %d losses, %2d needed a person, at rest after %v at the latest", o.points, o.losses, o.people, o.latest)
}
