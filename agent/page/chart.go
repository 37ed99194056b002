package page

import (
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// chart is a timeline with numbered markers (pins), and a legend that explains each marker.
type chart struct {
	ID      string // the HTML id of the legend
	Summary string // a description for screen readers
	Caption string
	Pins    []pin
	Ticks   []tick
	Now     float64
	Bars    []segment // the password's lifetime; optional
	States  []segment // the state over time; optional
	// Vertical positions, in pixels from the top.
	PinY                             []int
	BarTop, StatesFoot, AxisY, Total int
}

// The heights of a chart's parts, in pixels.
const (
	laneHeight   = 24
	barHeight    = 18
	ribbonHeight = 34
	axisHeight   = 26
)

// layout returns a copy of c with its vertical positions set.
func (c chart) layout() *chart {
	// From the top, a chart has the lanes of its pins, the bars, the ribbon of states and the axis. Lane 0 is the lowest.
	lanes := 1
	for _, p := range c.Pins {
		lanes = max(lanes, p.Lane+1)
	}

	for lane := range lanes {
		c.PinY = append(c.PinY, (lanes-1-lane)*laneHeight+laneHeight/2+2)
	}

	y := lanes*laneHeight + 10
	if len(c.Bars) > 0 {
		c.BarTop = y
		y += barHeight + 6
	}

	if len(c.States) > 0 {
		y += ribbonHeight - 6
		c.StatesFoot = y
		y += 6
	}

	c.AxisY = y + 2
	c.Total = c.AxisY + axisHeight
	return &c
}

// Y returns the vertical centre of a pin.
func (c *chart) Y(p pin) int { return c.PinY[p.Lane] }

// StateTop returns the top edge of a segment. All segments share their bottom edge.
func (c *chart) StateTop(s segment) int { return c.StatesFoot - s.Height }

// DateY returns the baseline of the tick labels.
func (c *chart) DateY() int { return c.AxisY + 17 }

// lifeOf returns a chart of the password's lifetime and the integration's state over time, or nil if no date is known.
func lifeOf(r row, events []estate.Event, now time.Time) *chart {
	expiryApplies := r.PasswordFault(now) == estate.NoPasswordFault
	var expires *time.Time
	if expiryApplies {
		expires = r.Expiry
	}

	assumed := ""
	if r.SetSource == account.DateAssumed {
		assumed = " (assumed)"
	}

	endPin := pinAt("Expiry date"+assumed, expires, now, toneCritical)
	if r.OutlivesMaxAge() {
		endPin = pinAt("Maximum age"+assumed, expires, now, toneWarning)
	}
	pins := []pin{
		pinAt("Password set"+assumed, r.PasswordSet, now, toneQuiet),
		pinAt("Last rotation", distinct(r.LastRotation, r.PasswordSet, time.Hour), now, toneOK),
		pinAt("Next rotation", r.NextRotation, now, toneOK),
		pinAt("Warning begins", warnFrom(r, expires), now, toneWarning),
		endPin,
	}

	a, hasDates := axisFor(pins, now)
	if !hasDates {
		return nil
	}

	c := chart{
		ID:      "life-points",
		Pins:    a.placePins(pins),
		Ticks:   a.ticks(),
		Now:     a.at(now),
		States:  a.states(events, now),
		Summary: fmt.Sprintf("Time axis of the password from %s to %s", day(a.from), day(a.to)),
		Caption: lifeWords(r, now),
	}
	if r.PasswordSet != nil && expiryApplies {
		c.addLifeBars(a, r, now)
	}
	return c.layout()
}

// addLifeBars adds three bars, each drawn over the one before: the password's whole life, the time of the warning, and the time so far.
func (c *chart) addLifeBars(a axis, r row, now time.Time) {
	end := a.to
	if r.Expiry != nil {
		end = *r.Expiry
	}
	c.Bars = append(c.Bars, a.segment(*r.PasswordSet, end, toneQuiet))

	if warn := warnFrom(r, r.Expiry); warn != nil && warn.Before(end) {
		c.Bars = append(c.Bars, a.segment(*warn, end, toneWarning))
	}

	spent := end
	if now.Before(end) {
		spent = now
	}
	c.Bars = append(c.Bars, a.segment(*r.PasswordSet, spent, toneOK))
}

// axisFor returns an axis that spans now and the pins, and reports whether any pin has a time.
func axisFor(pins []pin, now time.Time) (axis, bool) {
	times := []time.Time{now}
	for _, p := range pins {
		if p.At.Known {
			times = append(times, p.time)
		}
	}

	if len(times) == 1 {
		return axis{}, false
	}
	return newAxis(times...), true
}

// distinct returns its first argument, or nil if the two times are less than gap apart, so that a chart marks one event only once.
func distinct(at, other *time.Time, gap time.Duration) *time.Time {
	if at == nil || other == nil || at.Sub(*other).Abs() >= gap {
		return at
	}
	return nil
}

// lifeWords returns the caption of the chart of a password's life.
func lifeWords(r row, now time.Time) string {
	switch r.PasswordFault(now) {
	case estate.PasswordExpired:
		return "The password has expired, whatever its age."
	case estate.PasswordMustChange:
		return "The password must be changed now, whatever its age."
	case estate.PasswordUnusable:
		return "The stored password does not work, so its expiry date does not apply."
	case estate.PasswordUnknown:
		return "The expiry date depends on which password is current."
	case estate.NoPasswordFault:
	}

	switch {
	case r.Access == account.AccessToken:
		return "The integration has no password."
	case r.Expiry == nil:
		return "The expiry date of this password is unknown."
	case r.PastMaxAge(now):
		return "The password reached its maximum age " + relative(*r.Expiry, now) + "."
	case r.OutlivesMaxAge():
		when := relative(*r.Expiry, now) + account.OrEarlier(r.ExpiryAssumed(now))
		return "The password reaches its maximum age " + when + ", but Oracle does not expire it."
	case r.PastExpiry(now) && loginWorks(r) && r.Reason != account.ReasonPasswordTrouble:
		return "The password passed its expiry date " + relative(*r.Expiry, now) + "."
	case r.PastExpiry(now):
		return "The password expired " + relative(*r.Expiry, now) + account.OrEarlier(r.SetSource == account.DateAssumed) + "."
	case r.ExpiryAssumed(now):
		return "The password expires " + expiryOf(r, now).Word + ", because it was stored without its date and may be older."
	case r.PasswordSet == nil || !r.PasswordSet.Before(*r.Expiry):
		return "The password expires " + expiryOf(r, now).Word + "."
	}

	whole := int(r.Expiry.Sub(*r.PasswordSet) / account.Day)
	left := account.DaysUntil(*r.Expiry, now)
	return fmt.Sprintf("%d of %s of the password's life are left.", left, count(whole, "day", "days"))
}

// checksOf returns a chart of the last and next checks, or nil if no time is known.
func checksOf(r row, now time.Time) *chart {
	pins := []pin{
		pinAt("Last accepted login", distinct(r.LastSuccess, r.LastCheck, time.Minute), now, toneOK),
		pinAt("Last check", r.LastCheck, now, toneQuiet),
		pinAt("Next check", r.NextCheck, now, toneOK),
	}
	if guardRank(r, now) == guardHolds {
		pins = append(pins, pinAt("Logins resume", r.HeldUntil, now, toneWarning))
	}

	a, hasDates := axisFor(pins, now)
	if !hasDates {
		return nil
	}

	c := chart{
		ID:      "check-points",
		Pins:    a.placePins(pins),
		Ticks:   a.ticks(),
		Now:     a.at(now),
		Summary: fmt.Sprintf("Time axis of the checks from %s to %s", hour(a.from), hour(a.to)),
		Caption: checkWords(r, now),
	}
	return c.layout()
}

func checkWords(r row, now time.Time) string {
	switch {
	case r.NextCheck == nil:
		return "No check is scheduled."
	case !now.Before(*r.NextCheck):
		return "The next check has been due for " + span(now.Sub(*r.NextCheck)) + "."
	}
	return "The next check is " + relative(*r.NextCheck, now) + "."
}

func day(t time.Time) string  { return t.UTC().Format("2 Jan 2006") }
func hour(t time.Time) string { return t.UTC().Format("2 Jan 2006, 15:04") }
