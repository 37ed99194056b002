package oracle

import (
	"context"
	"net/http"
	"slices"

	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// A LoginResult tells whether Oracle accepted a login. It is always one of the constants below.
type LoginResult string

// The values of a LoginResult.
const (
	// LoginAccepted means that Oracle authenticated a request.
	LoginAccepted LoginResult = "accepted"
	// LoginRefused means that Oracle answered 401. No further request was sent.
	LoginRefused LoginResult = "refused"
	// LoginUnanswered means that a request with the password may have arrived, but got no response.
	LoginUnanswered LoginResult = "unanswered"
	// LoginUnproved means that nothing was sent, or that the responses were inconclusive.
	LoginUnproved LoginResult = "unproved"
)

// A ModuleResult tells whether the user can read a module. It is always one of the constants below.
type ModuleResult string

// The values of a ModuleResult.
const (
	Accessible    ModuleResult = "accessible" // the module returned a row
	Empty         ModuleResult = "empty"      // the module returned no row, because it has none or the user lacks data access
	NoPrivilege   ModuleResult = "forbidden"  // the module returned 403, because the user lacks the privilege
	Missing       ModuleResult = "not_found"  // none of the module's resources exists on this pod
	ModuleInError ModuleResult = "error"      // the module gave another response, or no response
)

// A Finding is the result of reading one module. It is stored as JSON. A new field needs omitempty, but no new storage version.
type Finding struct {
	Module     Module       `json:"module"`
	Result     ModuleResult `json:"result"`
	HTTPStatus int          `json:"http_status,omitempty"` // 0 if there was no response
	Probe      string       `json:"probe,omitempty"`       // the path and query that gave the result
	Detail     string       `json:"detail,omitempty"`      // Oracle's message, truncated and redacted
}

// SurveyResult is the result of Client.Survey: whether the login worked, and which modules the user can read.
type SurveyResult struct {
	Login LoginResult
	// LastUnanswered is set if the login worked at first, but the last request got no response. Every request logs in again, so Oracle
	// may have counted the last one as a failed login.
	LastUnanswered bool
	// Cause is the answer to the last request. If the survey stopped early, this answer is the reason. If nothing proved the login and a
	// request got a 403, Cause is the first 403 instead.
	Cause      Answer
	CauseProbe string    // the path and query of the request whose answer is Cause
	Modules    []Finding // in the order requested; empty if the survey stopped without an accepted login
}

// Survey reads one row of each module, one request at a time. It stops at a 401, or if a request may have reached Oracle but got no
// response. Until a response has shown that the login works, Survey also stops at any failure other than 400, 403 or 404. At the end, it
// repeats the requests whose 403 may have been a stray one.
func (c *Client) Survey(ctx context.Context, endpoint Endpoint, login Login, modules []ModuleProbes) SurveyResult {
	return c.survey(ctx, endpoint, credential{login: login}, modules)
}

// SurveyByToken reads one row of each module as Survey does, but sends an access token instead of a password. Its requests do not count as
// logins.
func (c *Client) SurveyByToken(ctx context.Context, endpoint Endpoint, token secret.Value, modules []ModuleProbes) SurveyResult {
	return c.survey(ctx, endpoint, credential{token: token}, modules)
}

func (c *Client) survey(ctx context.Context, endpoint Endpoint, auth credential, modules []ModuleProbes) SurveyResult {
	s := moduleSurvey{
		findings: SurveyResult{Login: LoginUnproved},
		ask: func(resource string, loginProved bool) Answer {
			probe := probeRequest(auth, resource)
			probe.loginProved = loginProved
			return c.do(ctx, endpoint, probe)
		},
	}

	for _, probes := range modules {
		s.attemptsByModule = append(s.attemptsByModule, s.tryResources(probes))
	}
	s.repeatStray403s()

	return s.result(modules)
}

// A moduleSurvey holds the state of one call of Survey.
type moduleSurvey struct {
	ask                func(resource string, loginProved bool) Answer
	findings           SurveyResult
	ended              bool
	sawInconclusive403 bool
	attemptsByModule   [][]probeAttempt
}

// A probeAttempt is the request for a resource, with its latest answer.
type probeAttempt struct {
	resource string
	answer   Answer
}

// tryResources requests a module's candidate resources in order until one exists on the pod.
func (s *moduleSurvey) tryResources(probes ModuleProbes) (attempts []probeAttempt) {
	for _, resource := range probes.Candidates {
		if s.ended {
			break
		}

		answer := s.probeAndUpdateResult(resource)
		attempts = append(attempts, probeAttempt{resource, answer})
		if !shouldTryNextProbe(answer) {
			break
		}
	}
	return attempts
}

// repeatStray403s repeats each module's first request that got an inconclusive 403, because gateways send stray ones. If nothing has proved
// the login and more than one request got such a 403, it repeats none: a gateway may be hiding a 401, and more requests could then lock the
// account.
func (s *moduleSurvey) repeatStray403s() {
	if s.findings.Login != LoginAccepted && len(s.inconclusive403Attempts()) > 1 {
		return
	}

	for _, attempts := range s.attemptsByModule {
		if i := slices.IndexFunc(attempts, probeAttempt.gotInconclusive403); i >= 0 && !s.ended {
			attempts[i].answer = s.probeAndUpdateResult(attempts[i].resource)
		}
	}
}

func (a probeAttempt) gotInconclusive403() bool { return isInconclusive403(a.answer) }

// inconclusive403Attempts returns the attempts of all modules that got an inconclusive 403.
func (s *moduleSurvey) inconclusive403Attempts() []probeAttempt {
	return slices.DeleteFunc(slices.Concat(s.attemptsByModule...), func(a probeAttempt) bool { return !a.gotInconclusive403() })
}

// result returns the findings of a survey that has sent all its requests.
func (s *moduleSurvey) result(modules []ModuleProbes) SurveyResult {
	if blocked := s.inconclusive403Attempts(); s.findings.Login == LoginUnproved && len(blocked) > 0 {
		return SurveyResult{Login: LoginUnproved, Cause: blocked[0].answer, CauseProbe: blocked[0].resource}
	}
	if s.findings.Login != LoginAccepted && s.ended {
		return s.findings
	}

	findings := s.findings
	for i, probes := range modules {
		if !probes.OnlyProvesLogin || findings.Login != LoginAccepted {
			findings.Modules = append(findings.Modules, findingOf(probes.Module, s.attemptsByModule[i]))
		}
	}
	return findings
}

// findingOf returns what the attempts show about a module.
func findingOf(module Module, attempts []probeAttempt) Finding {
	finding := Finding{Module: module, Result: ModuleInError, Detail: "not queried, because an earlier request got no response"}
	for _, a := range attempts {
		finding = finding.afterProbeAnswer(a.resource, a.answer)
		// Stop at the first conclusive answer. Later attempts exist only if this request first got a stray 403 and was repeated.
		if !shouldTryNextProbe(a.answer) {
			break
		}
	}
	return finding
}

// afterProbeAnswer returns a module's finding after the answer for one more of its resources.
func (f Finding) afterProbeAnswer(resource string, answer Answer) Finding {
	rows := answer.Outcome == OK || answer.Outcome == NoRows
	switch {
	case f.HTTPStatus == http.StatusForbidden && rows:
		// An earlier resource got a 403, so the module's main resource may be forbidden. Rows from a later resource, which needs a
		// different privilege, do not show that the module is accessible.
		f.Result = ModuleInError
		return f
	case f.HTTPStatus == http.StatusForbidden, f.Probe != "" && answer.Outcome == NotFound:
		return f
	}

	return Finding{
		Module:     f.Module,
		Result:     resultOf(answer),
		HTTPStatus: answer.HTTPStatus,
		Probe:      resource,
		Detail:     answer.Detail,
	}
}

// shouldTryNextProbe reports whether to try the module's next resource. A 404 means that the pod lacks the resource. A 400 means that the
// resource requires a "finder" query parameter, as ledgerBalances does.
func shouldTryNextProbe(answer Answer) bool {
	return answer.Outcome == NotFound || answer.HTTPStatus == http.StatusBadRequest || isInconclusive403(answer)
}

// probeAndUpdateResult sends one request, updates the login result from its answer, and ends the survey if necessary.
func (s *moduleSurvey) probeAndUpdateResult(resource string) Answer {
	accepted := s.findings.Login == LoginAccepted
	answer := s.ask(resource, accepted)
	s.findings.Cause = answer
	s.findings.CauseProbe = resource
	s.sawInconclusive403 = s.sawInconclusive403 || isInconclusive403(answer)

	switch result := loginResultOf(answer, false); {
	case result == LoginUnproved:
		// A public resource, such as the REST catalogue, answers 200 without proving the login. If the survey went on to such a resource
		// after an inconclusive 403, it must still try the other modules.
		catalogue := s.sawInconclusive403 && answer.HTTPStatus == http.StatusOK
		s.ended = !accepted && !shouldTryNextProbe(answer) && !catalogue
	case result == LoginUnanswered && accepted:
		s.findings.LastUnanswered = true
		s.ended = true
	default:
		s.findings.Login = result
		s.ended = result != LoginAccepted
	}
	return answer
}

func resultOf(answer Answer) ModuleResult {
	switch answer.Outcome {
	case OK:
		return Accessible
	case NoRows:
		return Empty
	case Forbidden, Blocked:
		return NoPrivilege
	case NotFound:
		return Missing
	case Refused, Firewall, Throttled, Unavailable, UnexpectedContent, NoConnection, TLSFailure, Timeout, HostNotAllowed:
	}

	return ModuleInError
}
