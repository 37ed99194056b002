package page

import (
	"cmp"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// axis is a horizontal time axis. Positions are percentages of its width, so that charts fit any screen.
type axis struct{ from, to time.Time }

// The margins keep labels at either end inside the chart.
const (
	axisMargin = 3.0
	axisWidth  = 100 - 2*axisMargin
)

// newAxis returns an axis that covers the times, with some padding at both ends.
func newAxis(times ...time.Time) axis {
	first := slices.MinFunc(times, time.Time.Compare)
	last := slices.MaxFunc(times, time.Time.Compare)
	room := max(last.Sub(first)/40, time.Minute)
	return axis{from: first.Add(-room), to: last.Add(room)}
}

// at returns the position of t, clamped to the axis.
func (a axis) at(t time.Time) float64 {
	share := float64(t.Sub(a.from)) / float64(a.to.Sub(a.from))
	return axisMargin + axisWidth*min(max(share, 0), 1)
}

// chartPin is a numbered marker on the axis, explained in the legend.
type chartPin struct {
	Number int
	Label  string
	At     moment
	Tone   tone
	X      float64
	Lane   int // the row, counted from 0; pins that would overlap use different rows
	time   time.Time
}

// Markers (pins) are drawn in a fixed number of rows (lanes). pinGap is their minimum distance in a row, in percent of the width.
const (
	pinGap = 7.0
	lanes  = 4
)

// placePins sorts the markers by time, numbers them, and spreads them over rows to avoid overlaps. It drops markers without a time.
func (a axis) placePins(pins []chartPin) []chartPin {
	pins = slices.DeleteFunc(pins, func(p chartPin) bool { return !p.At.Known })
	slices.SortStableFunc(pins, func(x, z chartPin) int { return x.time.Compare(z.time) })
	last := [lanes]float64{}
	for i := range last {
		last[i] = -pinGap
	}

	for i := range pins {
		p := &pins[i]
		p.Number = i + 1
		p.X = a.at(p.time)
		p.Lane = lanes - 1
		for lane, x := range last {
			if p.X-x >= pinGap {
				p.Lane = lane
				break
			}
		}
		last[p.Lane] = p.X
	}

	return pins
}

func pinAt(label string, at *time.Time, now time.Time, t tone) chartPin {
	if at == nil || at.IsZero() {
		return chartPin{}
	}
	return chartPin{Label: label, At: momentOf(at, now), Tone: t, time: *at}
}

// tick is a date or hour under the axis.
type tick struct {
	X     float64
	Label string
}

const maxTicks = 5

// ticks returns a few round UTC times as labels: hours or days on a short axis, and months on a long one.
func (a axis) ticks() []tick {
	for _, step := range []time.Duration{
		time.Minute, 5 * time.Minute, 15 * time.Minute, 30 * time.Minute, time.Hour, 3 * time.Hour, 6 * time.Hour, 12 * time.Hour,
		account.Day, 2 * account.Day, 7 * account.Day,
	} {
		if a.to.Sub(a.from)/step < maxTicks {
			layout := "2 Jan"
			if step < account.Day {
				layout = "15:04"
			}
			next := func(t time.Time) time.Time { return t.Add(step) }
			return a.marks(a.from.UTC().Truncate(step), next, func(t time.Time) string { return t.Format(layout) })
		}
	}

	// Take the smallest step that gives few enough labels, or else the largest.
	months := 1
	for _, months = range []int{1, 2, 3, 6, 12, 24, 60, 120} {
		if int(a.to.Sub(a.from)/(30*account.Day)) <= maxTicks*months {
			break
		}
	}

	// If the ticks are several years apart, they fall on years that are multiples of that interval, such as 2025 and 2030.
	year := a.from.UTC().Year()
	first := time.Date(year-year%max(1, months/12), 1, 1, 0, 0, 0, 0, time.UTC)
	return a.marks(first, func(t time.Time) time.Time { return t.AddDate(0, months, 0) }, func(t time.Time) string {
		if t.Month() == time.January {
			return t.Format("2006")
		}
		return t.Format("Jan")
	})
}

// marks returns a tick for each of the times first, next(first) and so on, except for times near either end of the axis.
func (a axis) marks(first time.Time, next func(time.Time) time.Time, label func(time.Time) string) []tick {
	var marks []tick
	for t := first; t.Before(a.to); t = next(t) {
		if x := a.at(t); t.After(a.from) && x > 2*axisMargin && x < 100-2*axisMargin {
			marks = append(marks, tick{X: x, Label: label(t)})
		}
	}
	return marks
}

// timeBarSegment is a time interval drawn as part of a bar.
type timeBarSegment struct {
	X, Width float64
	Tone     tone
	Height   int // in pixels
	Title    string
}

func (a axis) segment(from, to time.Time, t tone) timeBarSegment {
	x := a.at(from)
	return timeBarSegment{X: x, Width: max(0, a.at(to)-x), Tone: t, Height: toneHeight(t)}
}

// toneHeight returns a greater height for a more severe tone, so that the chart is readable without colour.
func toneHeight(t tone) int {
	switch t {
	case toneCritical:
		return 18
	case toneWarning:
		return 13
	case toneUnknown:
		return 9
	case tonePaused:
		return 7
	case toneOK, toneQuiet:
	}

	return 4
}

// states returns a bar segment for the state after each event. Each segment ends at the next event, and the last ends at now.
func (a axis) states(events []estate.Event, now time.Time) []timeBarSegment {
	events = slices.Clone(events)
	slices.SortStableFunc(events, func(x, z estate.Event) int { return cmp.Or(x.Time.Compare(z.Time), cmp.Compare(x.Seq, z.Seq)) })
	var parts []timeBarSegment
	for i, e := range events {
		until := now
		if i+1 < len(events) {
			until = events[i+1].Time
		}
		if !until.After(a.from) || !until.After(e.Time) {
			continue
		}
		part := a.segment(e.Time, until, stateTone(e.ToState))
		part.Title = eventStateLabel(e) + " from " + e.Time.UTC().Format("2 Jan 2006, 15:04")
		parts = append(parts, part)
	}

	return widenLast(parts)
}

// minLastWidth is the minimum width of the current state's segment, in percent. It keeps a recent change visible.
const minLastWidth = 0.9

// widenLast extends the last segment to minLastWidth, and shortens earlier segments to make room.
func widenLast(parts []timeBarSegment) []timeBarSegment {
	if len(parts) == 0 || parts[len(parts)-1].Width >= minLastWidth {
		return parts
	}

	now := &parts[len(parts)-1]
	end := now.X + now.Width
	now.X = max(0, end-minLastWidth)
	now.Width = min(minLastWidth, end)
	for i := range parts[:len(parts)-1] {
		part := &parts[i]
		part.X = min(part.X, now.X)
		part.Width = min(part.Width, now.X-part.X)
	}

	return parts
}
