package page

import (
	"math"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
	"vault-plugin-secrets-oracle-financials/internal/propertytest"
)

// drawTime returns nil or a random time within six years of now.
func drawTime(t *rapid.T, label string) *time.Time {
	if rapid.Bool().Draw(t, label+" is known") {
		at := now.Add(time.Duration(rapid.Int64Range(-6*365*86400, 6*365*86400).Draw(t, label)) * time.Second)
		return &at
	}
	return nil
}

// For any times in the status, the parts of a chart stay inside it, are in chronological order, and do not overlap.
func TestChartIsValidForAnyTimes(t *testing.T) {
	propertytest.Check(t, func(t *rapid.T) {
		r := statusWithMount{mount: &estate.Mount{}, Status: &estate.Status{
			Expiry: drawTime(t, "expiry"), LastRotation: drawTime(t, "last rotation"), NextRotation: drawTime(t, "next rotation"),
			LastCheck: drawTime(t, "last check"), LastSuccess: drawTime(t, "last success"), NextCheck: drawTime(t, "next check"),
			Held: true, HeldUntil: drawTime(t, "held until"),
		}}

		r.PasswordSet, r.Rules.ExpiryWarningSeconds = drawTime(t, "set"), new(rapid.Int64Range(0, 400*86400).Draw(t, "warning"))
		var events []estate.Event
		for i := range rapid.IntRange(0, 6).Draw(t, "events") {
			at := drawTime(t, "event")
			if at == nil {
				at = &now
			}
			events = append(events, estate.Event{Seq: int64(i), Time: *at, ToState: rapid.SampledFrom(account.States()).Draw(t, "state")})
		}

		for _, c := range []*timelineChart{lifetimeChartOf(r, events, now), checkTimesChartOf(r, now)} {
			if c != nil {
				checkChart(t, c)
			}
		}
	})
}

func checkChart(t *rapid.T, c *timelineChart) {
	inside := func(what string, x float64) {
		if math.IsNaN(x) || x < 0 || x > 100 {
			t.Fatalf("%s stands at %v", what, x)
		}
	}

	inside("now", c.NowX)
	for i, p := range c.Pins {
		inside(p.Label, p.X)
		if p.Number != i+1 || i > 0 && p.time.Before(c.Pins[i-1].time) {
			t.Fatalf("%s has the number %d", p.Label, p.Number)
		}
		if y := c.Y(p); y < laneHeight/2 || y >= c.AxisY {
			t.Fatalf("%s stands at %d of %d", p.Label, y, c.AxisY)
		}
		for _, other := range c.Pins[:i] {
			if len(c.Pins) <= lanes && other.Lane == p.Lane && p.X-other.X < pinGap {
				t.Fatalf("%s hides %s", p.Label, other.Label)
			}
		}
	}

	if len(c.Ticks) > maxTicks+2 {
		t.Fatalf("there are %d dates", len(c.Ticks))
	}

	for i, mark := range c.Ticks {
		inside(mark.Label, mark.X)
		if i > 0 && mark.X <= c.Ticks[i-1].X {
			t.Fatalf("the dates are %v", c.Ticks)
		}
	}

	for _, part := range append(c.LifetimeBars, c.StateHistoryBars...) {
		inside(part.Title, part.X)
		inside(part.Title, part.X+part.Width)
		if part.Width < 0 {
			t.Fatalf("a part is %v wide", part.Width)
		}
	}

	for i := 1; i < len(c.StateHistoryBars); i++ {
		if gap := c.StateHistoryBars[i].X - c.StateHistoryBars[i-1].X - c.StateHistoryBars[i-1].Width; gap < -0.001 {
			t.Fatalf("two states are drawn at one time: %v", c.StateHistoryBars)
		}
	}
}

func TestPasswordLifeChart(t *testing.T) {
	m := pagetest.Mount(t, "m", nil, pagetest.OK("gl"))
	r := statusWithMount{Status: &m.Statuses[0], mount: &m}
	c := lifetimeChartOf(r, shortHistory(), now)
	var words []string
	for _, p := range c.Pins {
		words = append(words, p.Label)
	}
	if got, want := strings.Join(words, ", "), "Password set, Next rotation, Warning begins, Expiry date"; got != want {
		t.Errorf("got %s", got)
	}
	if c.Caption != "36 of 90 days of the password's life are left." {
		t.Errorf("got %q", c.Caption)
	}

	set, expires, spent := c.Pins[0].X, c.Pins[3].X, c.LifetimeBars[2]
	if math.Abs(c.LifetimeBars[0].X-set) > 0.01 || math.Abs(c.LifetimeBars[0].X+c.LifetimeBars[0].Width-expires) > 0.01 ||
		math.Abs(spent.X+spent.Width-c.NowX) > 0.01 {
		t.Errorf("the life is drawn from %v, over %v", c.LifetimeBars[0], spent)
	}
	if last := c.StateHistoryBars[len(c.StateHistoryBars)-1]; last.Tone != toneCritical || math.Abs(last.X+last.Width-c.NowX) > 0.01 ||
		last.Height <= c.StateHistoryBars[0].Height {
		t.Errorf("it is now %+v", last)
	}
}

func TestPasswordLifeCaption(t *testing.T) {
	set, soon, past := now.Add(-80*day24), now.Add(10*day24), now.Add(-3*day24)
	for name, tt := range map[string]struct {
		set, expiry *time.Time
		want        string
	}{
		"no date":        {&set, nil, "The expiry date of this password is unknown."},
		"past":           {&set, &past, "The password expired 3 days ago."},
		"set not known":  {nil, &soon, "The password expires in 10 days."},
		"both":           {&set, &soon, "10 of 90 days of the password's life are left."},
		"set at expiry":  {&soon, &soon, "The password expires in 10 days."},
		"nothing at all": {nil, nil, "The expiry date of this password is unknown."},
	} {
		if got := lifetimeCaption(statusWithMount{Status: &estate.Status{Expiry: tt.expiry, PasswordSet: tt.set}}, now); got != tt.want {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func TestAxisTicksAreRoundTimes(t *testing.T) {
	for length, want := range map[time.Duration]string{
		10 * time.Minute: "09:45 09:50", time.Hour: "09:45 10:00 10:15 10:30", 20 * time.Hour: "12:00 18:00 00:00", 3 * day24: "24 Nov 25 Nov 26 Nov",
		20 * day24: "30 Nov 7 Dec", 90 * day24: "Dec 2027 Feb", 400 * day24: "2027 Apr Jul Oct", 1500 * day24: "2028 2029 2030",
		9000 * day24: "2030 2035 2040 2045 2050",
	} {
		var got []string
		for _, mark := range (axis{from: now, to: now.Add(length)}).ticks() {
			got = append(got, mark.Label)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("under %s stand %s", length, strings.Join(got, " "))
		}
	}
}

func TestChartHasTextAlternative(t *testing.T) {
	page := mixed(t).page(t, lockedPage)
	for _, figure := range elements(page, "figure") {
		numbers, list := byClass(figure, "digit"), elements(byClass(figure, "key")[0], "li")
		if len(numbers) == 0 || len(list) != len(numbers)+1 {
			t.Errorf("%d times are drawn, and %d listed", len(numbers), len(list)-1)
		}
		for _, item := range list[:len(list)-1] {
			if len(elements(item, "time")) != 1 {
				t.Errorf("%q has no time", text(item))
			}
		}
		if text(elements(figure, "figcaption")[0]) == "" {
			t.Error("a drawing has no caption")
		}
	}
}

// A state that began a moment ago is the one that a reader looks for, so it must be visible.
func TestCurrentStateHasMinimumWidth(t *testing.T) {
	events := append(shortHistory(), estate.Event{Seq: 10, Time: now.Add(-time.Minute), FromState: account.StateLocked, ToState: account.StateExpiring})
	a := newAxis(now.Add(-90*day24), now)

	parts := a.states(events, now)
	last := parts[len(parts)-1]
	if last.Tone != toneWarning || last.Width < minLastWidth-0.001 || math.Abs(last.X+last.Width-a.at(now)) > 0.001 {
		t.Errorf("it is drawn at %v, %v wide, as %s", last.X, last.Width, last.Tone)
	}
	for _, part := range parts[:len(parts)-1] {
		if part.Width < 0 || part.X+part.Width > last.X+0.001 {
			t.Errorf("%s reaches into it: %v", part.Title, part)
		}
	}
}
