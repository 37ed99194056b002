package page

import (
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// timelineChart is a timeline with numbered markers (pins), and a legend that explains each marker.
type timelineChart struct {
	LegendID         string // the HTML id of the legend
	AltText          string // a description for screen readers
	Caption          string
	Pins             []chartPin
	Ticks            []tick
	NowX             float64
	LifetimeBars     []timeBarSegment // the password's lifetime; optional
	StateHistoryBars []timeBarSegment // the state over time; optional
	// Vertical positions, in pixels from the top.
	LaneCenterYs                         []int
	BarTop, StatesBottomY, AxisY, Height int
}

// The heights of a chart's parts, in pixels.
const (
	laneHeight   = 24
	barHeight    = 18
	ribbonHeight = 34
	axisHeight   = 26
)

// layout returns a copy of c with its vertical positions set.
func (c timelineChart) layout() *timelineChart {
	// From top to bottom, a chart has the rows (lanes) of its markers, the bars of the password's lifetime, the bar of states (the ribbon)
	// and the axis. Lane 0 is the lowest row.
	lanes := 1
	for _, p := range c.Pins {
		lanes = max(lanes, p.Lane+1)
	}

	for lane := range lanes {
		c.LaneCenterYs = append(c.LaneCenterYs, (lanes-1-lane)*laneHeight+laneHeight/2+2)
	}

	y := lanes*laneHeight + 10
	if len(c.LifetimeBars) > 0 {
		c.BarTop = y
		y += barHeight + 6
	}

	if len(c.StateHistoryBars) > 0 {
		y += ribbonHeight - 6
		c.StatesBottomY = y
		y += 6
	}

	c.AxisY = y + 2
	c.Height = c.AxisY + axisHeight
	return &c
}

// Y returns the vertical centre of a pin.
func (c *timelineChart) Y(p chartPin) int { return c.LaneCenterYs[p.Lane] }

// StateTop returns the top edge of a segment. All segments share their bottom edge.
func (c *timelineChart) StateTop(s timeBarSegment) int { return c.StatesBottomY - s.Height }

// DateY returns the baseline of the tick labels.
func (c *timelineChart) DateY() int { return c.AxisY + 17 }

// lifetimeChartOf returns a chart of the password's lifetime and the integration's state over time, or nil if no date is known.
func lifetimeChartOf(r statusWithMount, events []estate.Event, now time.Time) *timelineChart {
	expiryApplies := r.PrematurePasswordFault(now) == estate.NoPasswordFault
	var expires *time.Time
	if expiryApplies {
		expires = r.Expiry
	}

	assumed := ""
	if r.PasswordSetSource == account.DateAssumed {
		assumed = " (assumed)"
	}

	endPin := pinAt("Expiry date"+assumed, expires, now, toneCritical)
	if r.ExpiresByPolicyOnly() {
		endPin = pinAt("Maximum age"+assumed, expires, now, toneWarning)
	}
	pins := []chartPin{
		pinAt("Password set"+assumed, r.PasswordSet, now, toneQuiet),
		pinAt("Last rotation", timeUnlessNear(r.LastRotation, r.PasswordSet, time.Hour), now, okIfReadable(r.mount)),
		pinAt("Next rotation", r.NextRotation, now, okIfReadable(r.mount)),
		pinAt("Warning begins", warnFrom(r, expires), now, toneWarning),
		endPin,
	}

	a, hasDates := axisFor(pins, now)
	if !hasDates {
		return nil
	}

	c := timelineChart{
		LegendID:         "life-points",
		Pins:             a.placePins(pins),
		Ticks:            a.ticks(),
		NowX:             a.at(now),
		StateHistoryBars: a.states(events, now),
		AltText:          fmt.Sprintf("Time axis of the password from %s to %s", formatDate(a.from), formatDate(a.to)),
		Caption:          lifetimeCaption(r, now),
	}
	if r.PasswordSet != nil && expiryApplies {
		c.addLifetimeBars(a, r, now)
	}
	return c.layout()
}

// addLifetimeBars adds three bars, each drawn over the one before: the password's whole lifetime, the period in which the engine warns of
// the expiry, and the part of the lifetime that has passed.
func (c *timelineChart) addLifetimeBars(a axis, r statusWithMount, now time.Time) {
	end := a.to
	if r.Expiry != nil {
		end = *r.Expiry
	}
	c.LifetimeBars = append(c.LifetimeBars, a.segment(*r.PasswordSet, end, toneQuiet))

	if warn := warnFrom(r, r.Expiry); warn != nil && warn.Before(end) {
		c.LifetimeBars = append(c.LifetimeBars, a.segment(*warn, end, toneWarning))
	}

	c.LifetimeBars = append(c.LifetimeBars, a.segment(*r.PasswordSet, clock.Earlier(end, now), toneOK))
}

// axisFor returns an axis that spans now and the pins, and reports whether any pin has a time.
func axisFor(pins []chartPin, now time.Time) (axis, bool) {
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

// timeUnlessNear returns at, or nil if at is less than gap away from other. It keeps a chart from showing two markers for one event, such
// as a check and its login.
func timeUnlessNear(at, other *time.Time, gap time.Duration) *time.Time {
	if at == nil || other == nil || at.Sub(*other).Abs() >= gap {
		return at
	}
	return nil
}

// lifetimeCaption returns the caption of the chart of a password's life.
func lifetimeCaption(r statusWithMount, now time.Time) string {
	switch r.PrematurePasswordFault(now) {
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
	case r.PastUnenforcedExpiry(now):
		return "The password reached its maximum age " + relative(*r.Expiry, now) + "."
	case r.ExpiresByPolicyOnly():
		when := relative(*r.Expiry, now) + account.OrEarlierSuffix(r.ExpiryFromAssumedAge(now))
		return "The password reaches its maximum age " + when + ", but Oracle does not expire it."
	case r.PastExpiry(now) && r.State.LoginWorks() && r.Reason != account.ReasonPasswordTrouble:
		return "The password passed its expiry date " + relative(*r.Expiry, now) + account.OrEarlierSuffix(r.ExpiryUnknown) + "."
	case r.PastExpiry(now):
		return "The password expired " + relative(*r.Expiry, now) + account.OrEarlierSuffix(r.PasswordSetSource == account.DateAssumed) + "."
	case r.ExpiryFromAssumedAge(now):
		return "The password expires " + expiryOf(r, now).Label + ", because it was stored without its date and may be older."
	case r.PasswordSet == nil || !r.PasswordSet.Before(*r.Expiry):
		return "The password expires " + expiryOf(r, now).Label + "."
	}

	whole := int(r.Expiry.Sub(*r.PasswordSet) / account.Day)
	left := account.DaysUntil(*r.Expiry, now)
	return fmt.Sprintf("%d of %s of the password's life are left.", left, count(whole, "day", "days"))
}

// checkTimesChartOf returns a chart of the last and next checks, or nil if no time is known. While the mount cannot be read, there is no
// chart, because the engine may have checked since.
func checkTimesChartOf(r statusWithMount, now time.Time) *timelineChart {
	if !r.mount.Up {
		return nil
	}

	pins := []chartPin{
		pinAt("Last accepted login", timeUnlessNear(r.LastSuccess, r.LastCheck, time.Minute), now, toneOK),
		pinAt("Last check", r.LastCheck, now, toneQuiet),
		pinAt("Next check", r.NextCheck, now, toneOK),
	}
	if guardRank(r, now) == guardHeldUntilTime {
		pins = append(pins, pinAt("Logins resume", r.HeldUntil, now, toneWarning))
	}

	a, hasDates := axisFor(pins, now)
	if !hasDates {
		return nil
	}

	c := timelineChart{
		LegendID: "check-points",
		Pins:     a.placePins(pins),
		Ticks:    a.ticks(),
		NowX:     a.at(now),
		AltText:  fmt.Sprintf("Time axis of the checks from %s to %s", formatDateTime(a.from), formatDateTime(a.to)),
		Caption:  nextCheckCaption(r, now),
	}
	return c.layout()
}

func nextCheckCaption(r statusWithMount, now time.Time) string {
	switch {
	case r.NextCheck == nil:
		return "No check is scheduled."
	case !now.Before(*r.NextCheck):
		return "The next check has been due for " + durationText(now.Sub(*r.NextCheck)) + "."
	}
	return "The next check is " + relative(*r.NextCheck, now) + "."
}

func formatDate(t time.Time) string     { return t.UTC().Format("2 Jan 2006") }
func formatDateTime(t time.Time) string { return t.UTC().Format("2 Jan 2006, 15:04") }
