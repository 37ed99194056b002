package podtest

import (
	"context"
	"fmt"
	"net/url"
	"strings"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// endpoint returns an endpoint for the engine's client that allows one attempt, and only to this host.
func (s *session) endpoint(address string) oracle.Endpoint {
	host := ""
	if parsed, err := url.Parse(address); err == nil {
		host = parsed.Hostname()
	}
	return oracle.Endpoint{ServerURL: address, CACert: s.roots, AllowedHosts: []string{host}, Timeout: requestTimeout}
}

// byEngine calls ask, which logs in with the engine's client, and accounts for that login. The client causes at most one refusal.
func (s *session) byEngine(ask func() (oracle.LoginResult, oracle.Answer)) error {
	if err := s.mayAsk(true); err != nil {
		return err
	}

	login, answer := ask()
	switch login {
	case oracle.LoginRefused:
		s.recordLoginAnswer(true)
		s.endReason = refusedRight
	case oracle.LoginUnanswered:
		s.refused++
		s.endReason = underWay
	case oracle.LoginAccepted, oracle.LoginUnproved:
		s.recordLoginAnswer(false)
	}

	if answer.Delivery != oracle.Answered || answer.Outcome == oracle.Throttled || answer.Outcome == oracle.Unavailable {
		s.endReason = "the engine's request failed with " + string(answer.Outcome)
		s.detail = s.redactor.printable(answer.Detail)
	}
	return nil
}

// survey reads one row of every module with the engine's client.
func (s *session) survey(ctx context.Context, by credential) oracle.SurveyResult {
	var plans []oracle.ModuleProbes
	for _, module := range oracle.Modules() {
		plans = append(plans, oracle.ProbesFor(module, ""))
	}
	if !by.token.IsZero() {
		return s.engine.SurveyByToken(ctx, s.endpoint(s.pod), by.token, plans)
	}
	return s.engine.Survey(ctx, s.endpoint(s.pod), oracle.Login{Username: by.username, Password: by.secret}, plans)
}

func askSurvey(ctx context.Context, s *session) finding {
	var found oracle.SurveyResult
	err := s.byEngine(func() (oracle.LoginResult, oracle.Answer) {
		found = s.survey(ctx, s.user)
		if found.LastUnanswered {
			return oracle.LoginUnanswered, found.Cause
		}
		return found.Login, found.Cause
	})
	if err != nil {
		return notAsked(err)
	}

	s.surveyed = found
	said := []string{"login " + string(found.Login)}
	asAssumed := found.Login == oracle.LoginAccepted
	for _, f := range found.Modules {
		said = append(said, fmt.Sprintf("%s %s", f.Module, f.Result))
		asAssumed = asAssumed && f.Result != oracle.ModuleInError
	}
	return judge(asAssumed, strings.Join(said, ", "), nil)
}

func askScimEngine(ctx context.Context, s *session) finding {
	look, err := s.lookUp(ctx, oracle.FusionDirectory, s.pod, s.admin)
	if err != nil {
		return notAsked(err)
	}
	view := look.Status
	said := fmt.Sprintf("%s; active: %s, id: %s, roles: %d", lookUpResult(look), factWord(view.Active), yesNo(view.ID != ""), len(view.Roles))
	return judge(view.Found == oracle.Yes && view.ID != "" && view.Active != oracle.NotKnown && view.RolesKnown, said, nil)
}

func (s *session) directory(kind oracle.DirectoryKind, address string, by credential) oracle.Directory {
	return oracle.Directory{
		Kind:     kind,
		Endpoint: s.endpoint(address),
		Login:    oracle.Login{Username: by.username, Password: by.secret},
	}
}

// lookUp looks the user up in a directory with the engine's client.
func (s *session) lookUp(ctx context.Context, kind oracle.DirectoryKind, address string, by credential) (oracle.LookupResult, error) {
	var look oracle.LookupResult
	err := s.byEngine(func() (oracle.LoginResult, oracle.Answer) {
		look = s.engine.LookUp(ctx, s.directory(kind, address, by), s.user.username)
		return look.Login, look.Answer
	})
	return look, err
}

// lookUpResult says whether the directory has the user, or else how the request ended.
func lookUpResult(look oracle.LookupResult) string {
	if look.Status.Found == oracle.Yes {
		return "the user was found"
	}
	return "the user was not found: " + string(look.Answer.Outcome)
}

func factWord(fact oracle.Tristate) string {
	if fact == oracle.NotKnown {
		return "not known"
	}
	return string(fact)
}

// askDomainEngine looks the user up with the engine's own client, which must understand the main facts of the user's state.
func askDomainEngine(ctx context.Context, s *session) finding {
	look, err := s.lookUp(ctx, oracle.IdentityDomain, s.domain, s.client)
	if err != nil {
		return notAsked(err)
	}

	status := look.Status
	var unknownFacts []string
	for _, fact := range []struct {
		name  string
		known bool
	}{
		{"id", status.ID != ""},
		{"active", status.Active != oracle.NotKnown},
		{"locked", status.Locked != oracle.NotKnown},
		{"expired", status.Expired != oracle.NotKnown},
		{"must change", status.MustChange != oracle.NotKnown},
		{"password set", !status.PasswordSetAt.IsZero()},
		{"login attempts", status.FailedLoginCount != nil},
	} {
		if !fact.known {
			unknownFacts = append(unknownFacts, fact.name)
		}
	}

	result := lookUpResult(look)
	if len(unknownFacts) > 0 {
		result += "; not known: " + strings.Join(unknownFacts, ", ")
	}
	return judge(look.Answer.Outcome == oracle.OK && len(unknownFacts) == 0, result, nil)
}
