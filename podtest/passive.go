package podtest

import (
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"time"
)

// maxSkew is the clock difference above which the engine's deadlines and dates become misleading.
const maxSkew = time.Minute

// passiveChecks returns the checks that send no request, and only inspect the earlier responses.
func passiveChecks() []check {
	return []check{
		{
			name:     "tls",
			question: "Which version of TLS does the pod use?",
			assumes:  "1.2 or 1.3, with a certificate that is trusted",
			ask:      ifAnswered(findTLS),
		},
		{
			name:     "clock",
			question: "How far is the pod's clock from this machine's?",
			assumes:  "less than a minute",
			ask:      ifAnswered(findClock),
		},
		{
			name:     "redirects",
			question: "Did the pod answer with a redirect?",
			assumes:  "no",
			ask:      ifAnswered(findRedirects),
		},
		{
			name:     "rate-headers",
			question: "Did the pod announce a rate limit, or ask to wait?",
			assumes:  "no",
			ask:      ifAnswered(findRateHeaders),
		},
	}
}

// ifAnswered returns a check function that calls find if the run has had a response.
func ifAnswered(find func(*session) finding) func(context.Context, *session) finding {
	return func(_ context.Context, s *session) finding {
		if len(s.journal) == 0 {
			return notAsked(ErrEnded)
		}
		return find(s)
	}
}

// findTLS always agrees, because an older version or an untrusted certificate would have ended the run.
func findTLS(s *session) finding {
	first := s.journal[0]
	return judge(true, tls.VersionName(first.tls.Version)+", "+tls.CipherSuiteName(first.tls.CipherSuite), first)
}

func findClock(s *session) finding {
	first := s.journal[0]
	date, err := http.ParseTime(first.header.Get("Date"))
	if err != nil {
		return inconclusive("its answers have no Date", first)
	}
	apart := first.at.Sub(date).Round(time.Second)
	return judge(apart.Abs() < maxSkew, fmt.Sprintf("%s apart", apart.Abs()), first)
}

func findRedirects(s *session) finding {
	for _, answer := range s.journal {
		if answer.status >= 300 && answer.status < 400 {
			return judge(false, fmt.Sprintf("%d, to %s", answer.status, whereTo(answer)), answer)
		}
	}
	return judge(true, fmt.Sprintf("no, in %d answers", len(s.journal)), nil)
}

func findRateHeaders(s *session) finding {
	for i, answer := range s.journal {
		if headers := rateHeadersOf(answer); len(headers) > 0 {
			return judge(false, fmt.Sprintf("%s, with a %d after %d answers", headers[0], answer.status, i), answer)
		}
		if answer.status == http.StatusTooManyRequests {
			return judge(false, fmt.Sprintf("429 after %d answers, without a header", i), answer)
		}
	}
	return judge(true, fmt.Sprintf("no, in %d answers", len(s.journal)), nil)
}
