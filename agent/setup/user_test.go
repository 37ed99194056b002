package setup

import (
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestWatchedUserInFirstRun(t *testing.T) {
	atSite(t, func(s *site) {
		s.wantRefusal(s.withWatched(Answers{}, mounttest.User), "add --domain")
		mounttest.Must(s.T, s.Sim.Pod().Lock(mounttest.User))

		output := s.setUp(s.withWatched(s.domain(), mounttest.User), "state locked")
		s.wantNoChange(func() {
			output += s.setUp(s.withWatched(s.domain(), mounttest.User), "already watched", "state locked")
			output += s.setUp(s.withLogin(Answers{}, mounttest.User), "password=@FILE")
		})

		s.wantField(podDirectory, "allowed_usernames", "[API_GL]")
		s.wantField("integrations/new", "watch_only", "true")
		s.AssertLogins(0)
		if strings.Contains(output, mounttest.User+" works") || strings.Contains(output, "login works") {
			s.T.Error("the output claims that the watched user's login works")
		}
	})
}

func TestWatchOnlyKeepsStoredLogin(t *testing.T) {
	atSite(t, func(s *site) {
		s.Write()
		s.wantNoChange(func() { s.setUp(s.withWatched(Answers{}, mounttest.User), "keeps its login") })
	})
}

func TestRefusedUserLeavesTheDirectorysList(t *testing.T) {
	atSite(t, func(s *site) {
		s.paste(s.wantFailure(s.withWatched(s.domain(), "API_TYPO"), "vault delete"))

		s.setUp(s.domain("INT_*"))
		s.wantFailure(s.withWatched(s.domain(), "API_TYPO"), "does not know")
		s.wantFailure(s.withWatched(s.domain(), mounttest.Password), "does not know")
		s.wantField(podDirectory, "allowed_usernames", "[INT_*]")
	})
}

func TestNewUserGetsThePodsOnlyDirectory(t *testing.T) {
	atSite(t, func(s *site) {
		s.handMade("idcs", nil)
		s.handMade("pattern", fields{"allowed_server_hosts": "local*"})

		s.setUp(s.withLogin(Answers{}, mounttest.User), "the directory idcs", "rotate, replace and recover")

		s.wantField("integrations/new", "directory", "idcs")
		s.wantField("integrations/new", "auto_rotate", "false")
	})
}

func TestNewUserGetsNoneOfSeveralDirectories(t *testing.T) {
	atSite(t, func(s *site) {
		s.handMade("idcs", nil)
		s.Put("directories/fusion", s.FusionFields(nil))

		s.setUp(s.withLogin(Answers{}, mounttest.User), "fusion and idcs")
		s.wantField("integrations/new", "directory", "")

		// Only identity domains count for a watched user.
		watched := s.withWatched(Answers{}, s.addUser("API_VENDOR"))
		watched.Name = ""
		s.setUp(watched)
		s.wantField("integrations/localhost", "directory", "idcs")

		s.handMade("second", nil)
		watched.User = s.addUser("API_BANK")
		s.wantRefusal(watched, "idcs and second")
	})
}

func TestListIsExtendedOnlyWithDomain(t *testing.T) {
	atSite(t, func(s *site) {
		s.setUp(s.domain("INT_*"))

		output := s.setUp(s.withLogin(Answers{}, mounttest.User), "allowed_usernames='INT_*,API_GL'")
		s.wantField(podDirectory, "allowed_usernames", "[INT_*]")
		s.wantField("integrations/new", "directory", "")
		s.paste(output)
		s.wantField("integrations/new", "directory", "localhost")

		watched := s.withWatched(Answers{}, s.addUser("API_VENDOR"))
		watched.Name = "vendor"
		s.wantRefusal(watched, "allowed_usernames='INT_*,API_GL,API_VENDOR'")
		watched.Domain = s.domain().Domain
		s.setUp(watched)
		s.wantField(podDirectory, "allowed_usernames", "[INT_* API_GL API_VENDOR]")
	})
}

func TestHostPatternDoesNotMakeADirectoryThePods(t *testing.T) {
	atSite(t, func(s *site) {
		s.handMade("pattern", fields{"allowed_server_hosts": "local*"})
		watched := s.withWatched(Answers{}, mounttest.User)

		s.wantRefusal(watched, "only if the pod logs in through")
		s.paste(s.wantFailure(watched))
		s.setUp(watched)
	})
}

func TestUserWithoutModules(t *testing.T) {
	atSite(t, func(s *site) {
		payablesOnly := map[oraclesim.Module]oraclesim.Access{oraclesim.Payables: oraclesim.AccessGranted}
		mounttest.Must(s.T, s.Sim.Pod().AddUser(oraclesim.User{Name: "INT_AP", Password: mounttest.Password, Access: payablesOnly}))
		answers := s.withLogin(Answers{}, "INT_AP")

		answers.Modules = []string{"GL"}
		s.wantFailure(answers, "403")

		answers.Modules = nil
		s.setUp(answers, "modules=none")
		s.wantField("status/new", "reason", "login_only")

		answers.User, answers.Name, answers.Modules = mounttest.User, "", []string{"none"}
		s.setUp(answers, "no module is checked")
		s.wantField("status/localhost", "reason", "login_only")
	})
}
