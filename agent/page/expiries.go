package page

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// expiryHistogram is a histogram of password expiries by week.
type expiryHistogram struct {
	Weeks                          []expiryWeekBar
	Past                           int // passwords that have expired
	Later                          int // passwords that expire after the last week
	NoDate                         int
	Unenforced                     int    // passwords that Oracle does not expire
	RangeEndText, SortByExpiryLink string // the histogram's end date, and a link to the list sorted by expiry
}

// expiryWeekBar is one bar of the histogram.
type expiryWeekBar struct {
	From        moment
	Label       string // the first day; set only for some weeks, so that labels do not overlap
	Count       int
	Height      int // in percent of the tallest bar
	IsFirstWeek bool
}

const (
	weeksAhead = 12
	labelEvery = 3
	aWeek      = 7 * account.Day
)

// expiryHistogramOf returns the histogram, or nil if it would have no bar.
func expiryHistogramOf(all []statusWithMount, q query, now time.Time) *expiryHistogram {
	h := expiryHistogram{
		Weeks:            make([]expiryWeekBar, weeksAhead),
		SortByExpiryLink: query{Sort: byExpiry, Page: 1, Size: q.Size, Refresh: q.Refresh}.listLink(),
	}
	highest := 0
	for _, r := range all {
		end := effectivePasswordExpiry(r, now)
		mayEndEarlier := r.ExpiryUnknown || r.ExpiryFromAssumedAge(now)
		switch {
		case r.Access == account.AccessToken: // an integration without a password is not counted
		case r.ExpiresByPolicyOnly():
			h.Unenforced++
		case end == nil || end.IsZero() || (mayEndEarlier && now.Before(*end)) || r.PrematurePasswordFault(now) == estate.PasswordMustChange:
			h.NoDate++
		case !now.Before(*end):
			h.Past++
		case end.Sub(now) >= weeksAhead*aWeek:
			h.Later++
		default:
			at := int(end.Sub(now) / aWeek)
			h.Weeks[at].Count++
			highest = max(highest, h.Weeks[at].Count)
		}
	}
	if highest == 0 {
		return nil
	}

	// A bar's height is a percentage of the highest, and at least 4, so that it stays visible.
	for i := range h.Weeks {
		w := &h.Weeks[i]
		w.From = momentAt(now.Add(time.Duration(i)*aWeek), now)
		if i%labelEvery == 0 {
			w.Label = now.Add(time.Duration(i) * aWeek).UTC().Format("2 Jan")
		}
		if w.Count > 0 {
			w.Height = max(4, 100*w.Count/highest)
		}
	}
	h.Weeks[0].IsFirstWeek = true
	h.RangeEndText = now.Add(weeksAhead * aWeek).UTC().Format("2 Jan 2006")
	return &h
}

// Top returns the bar's distance from the top, in percent.
func (w expiryWeekBar) Top() int { return 100 - w.Height }
