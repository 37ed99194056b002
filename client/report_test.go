package client

import (
	"cmp"
	"net/url"
	"testing"
	"time"
)

func TestClaimsInTheQuery(t *testing.T) {
	const byTest chargeKind = 1 << 16 // marks the login of a test
	type logins []chargeKind
	now := time.Now()
	failedAt := now.Add(-5 * time.Second)
	lastTestRefused := logins{refused, refused, refused, refused | byTest}

	for _, tc := range []struct {
		name     string
		token    bool
		budget   int // default: loginBudget
		phase    phase
		state    passwordState
		logins   logins // oldest first
		reported claim
		want     string
	}{
		// No claim.
		{name: "no login has failed", logins: logins{inFlight}},
		{name: "only a check has failed", state: stateRefused, logins: logins{byEngine}},
		{name: "a token is refused", token: true, phase: phaseSuspect, logins: logins{refused}},
		{name: "a test is in flight after a refusal", phase: phaseSuspect, logins: logins{refused, inFlight | byTest}},

		// The last test is refused. These rows also match the next case.
		{
			name: "the test beyond the budget is refused", phase: phaseRefused, logins: lastTestRefused,
			want: "refused_version=7&refused_logins=4&refused_age=5&test_result=refused",
		},
		{
			name: "the test beyond a smaller budget is refused", budget: 1, phase: phaseRefused, logins: logins{refused, refused | byTest},
			want: "refused_version=7&refused_logins=2&refused_age=5&test_result=refused",
		},
		{
			name: "the refused test raises the reported count", phase: phaseRefused, logins: lastTestRefused,
			reported: claim{failures: 3, latest: failedAt},
			want:     "refused_version=7&refused_logins=4&refused_age=5&test_result=refused",
		},
		{
			name: "a test that was reported as unanswered is refused late", phase: phaseRefused, logins: lastTestRefused,
			reported: claim{failures: 4, latest: failedAt.Add(-time.Second)},
			want:     "refused_version=7&refused_logins=4&refused_age=5&test_result=refused",
		},

		// A refusal.
		{
			name: "the refused test has been reported", phase: phaseRefused, logins: logins{refused, refused, byEngine},
			reported: claim{failures: 3, latest: failedAt},
			want:     "refused_version=7&refused_logins=2&refused_age=5",
		},
		{
			name: "the last test is refused during a rotation", phase: phaseRefused, state: stateRotating, logins: lastTestRefused,
			want: "refused_version=7&refused_logins=4&refused_age=5",
		},
		{
			name: "a test within the budget is refused", phase: phaseRefused, logins: logins{refused, refused | byTest},
			want: "refused_version=7&refused_logins=2&refused_age=5&test_result=refused",
		},
		{
			name: "the test beyond the budget is lost", phase: phaseSuspect, logins: logins{refused, refused, refused, lost | byTest},
			want: "refused_version=7&refused_logins=4&refused_age=5",
		},
		{
			name: "a request beyond the budget is refused", phase: phaseSuspect, logins: logins{refused, refused, refused, refused},
			want: "refused_version=7&refused_logins=4&refused_age=5",
		},
		{
			name: "a refusal comes with other failed and running logins", phase: phaseSuspect,
			logins: logins{refused, lost, abandoned, unclear, inFlight, byEngine},
			want:   "refused_version=7&refused_logins=5&refused_age=5",
		},
		{
			name: "Vault returns a password that was refused earlier", phase: phaseRefused,
			want: "refused_version=7",
		},
		{
			name: "a held path refuses a request", phase: phaseDoubted, logins: logins{refused},
			want: "refused_version=7&refused_logins=1&refused_age=5",
		},
		{
			name: "a check is refused after lost answers", phase: phaseSilent, state: stateRefused, logins: logins{lost, lost, byEngine},
			want: "refused_version=7&refused_logins=2&refused_age=5",
		},
		{
			name: "a refusal outweighs a test that proved nothing", logins: logins{unclear, refused},
			want: "refused_version=7&refused_logins=2&refused_age=5",
		},
		{
			name: "a refusal and unclear answers use up the budget", phase: phaseSuspect, logins: logins{unclear, unclear, refused},
			want: "refused_version=7&refused_logins=3&refused_age=5",
		},
		{
			name: "a reported refusal still counts", phase: phaseSuspect, logins: logins{refused}, reported: claim{failures: 1},
			want: "refused_version=7&refused_logins=1&refused_age=5",
		},

		// A test has proved nothing.
		{
			name: "a test proves nothing after an unclear answer", logins: logins{unclear},
			want: "doubted_version=7&refused_logins=1&refused_age=5&test_result=inconclusive",
		},
		{
			name: "lost answers are not counted with unclear ones", logins: logins{lost, unclear},
			want: "doubted_version=7&refused_logins=1&refused_age=5&test_result=inconclusive",
		},
		{
			name: "a test proves nothing after unclear answers that use up the budget", logins: logins{unclear, unclear, unclear},
			want: "doubted_version=7&refused_logins=3&refused_age=5&test_result=inconclusive",
		},

		// The last login is left to a check.
		{
			name: "unclear answers use up the budget", phase: phaseDoubted, logins: logins{unclear, unclear, unclear},
			want: "doubted_version=7&refused_age=5&test_result=inconclusive",
		},
		{
			name: "unclear and running logins use up the budget", phase: phaseDoubted, logins: logins{unclear, inFlight, inFlight},
			want: "doubted_version=7&refused_age=5&test_result=inconclusive",
		},
		{
			name: "unclear answers use up the budget after a report", phase: phaseDoubted, logins: logins{unclear, unclear, unclear},
			reported: claim{failures: 1},
			want:     "doubted_version=7&refused_logins=1&refused_age=5&test_result=inconclusive",
		},
		{name: "running requests alone use up the budget", logins: logins{inFlight, inFlight, inFlight}},

		// The reported logins are cleared.
		{
			name: "a login is accepted after a report", reported: claim{failures: 2},
			want: "doubted_version=7&test_result=accepted",
		},
		{
			name: "an answer is lost after that login", phase: phaseSilent, logins: logins{lost}, reported: claim{failures: 2},
			want: "doubted_version=7&refused_age=5&test_result=accepted",
		},

		// Only a question.
		{
			name: "an answer is lost", phase: phaseSilent, logins: logins{lost},
			want: "doubted_version=7&refused_age=5",
		},
		{
			name: "a test proves nothing after a lost answer", logins: logins{lost},
			want: "doubted_version=7&refused_age=5",
		},
		{
			name: "an unclear answer awaits its test", phase: phaseDoubted, logins: logins{unclear},
			want: "doubted_version=7&refused_age=5",
		},
		{
			name: "a reported unclear answer awaits a test", phase: phaseDoubted, logins: logins{unclear}, reported: claim{failures: 1},
			want: "doubted_version=7&refused_age=5",
		},
		{
			name: "unclear and lost answers use up the budget", phase: phaseSilent, logins: logins{unclear, unclear, lost},
			want: "doubted_version=7&refused_age=5",
		},
		{
			name: "unclear and abandoned logins use up the budget", phase: phaseDoubted, logins: logins{unclear, unclear, abandoned},
			want: "doubted_version=7&refused_age=5",
		},
		{
			name: "unclear answers and a check use up the budget", phase: phaseDoubted, logins: logins{unclear, unclear, byEngine},
			want: "doubted_version=7&refused_age=5",
		},
		{
			name: "a check is lost too", phase: phaseSilent, logins: logins{lost, byEngine},
			want: "doubted_version=7&refused_age=5",
		},
		{
			name: "Vault calls the password refused without a check", phase: phaseSilent, state: stateRefused, logins: logins{lost},
			want: "doubted_version=7&refused_age=5",
		},
	} {
		t.Run(tc.name, func(t *testing.T) {
			cc := &cachedCredential{Credential: Credential{Version: 7, state: tc.state}, phase: tc.phase, reported: tc.reported}
			cc.budget = cmp.Or(tc.budget, loginBudget)
			if tc.token {
				cc.Token = NewPassword("token")
			}

			for _, kind := range tc.logins {
				c := &charge{testsCredential: kind&byTest != 0, kind: kind &^ byTest, failedAt: failedAt}
				if c.kind&failed == 0 {
					c.failedAt = now // refused_age must ignore these
				}
				cc.charges = append(cc.charges, c)
			}

			want, err := url.ParseQuery(tc.want)
			if err != nil {
				t.Fatal(err)
			}
			got := url.Values{}
			cc.addReport(got, now)

			if got.Encode() != want.Encode() {
				t.Errorf("the query is %q, want %q", got.Encode(), want.Encode())
			}
		})
	}
}

func TestFirstReadHasNoClaim(t *testing.T) {
	var cc *cachedCredential
	got := url.Values{}
	cc.addReport(got, time.Now())
	if len(got) > 0 {
		t.Errorf("the query is %q, want none", got.Encode())
	}
}
