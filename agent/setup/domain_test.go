package setup

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// podDirectory is the directory that setup names after the simulated pod.
const podDirectory = "directories/localhost"

func TestDomainServesThePodsUsersThatHaveNoDirectory(t *testing.T) {
	atSite(t, func(s *site) {
		s.Put("directories/fusion", s.FusionFields(nil))
		s.store("ap", "INT_AP")
		s.store("comma", "Doe, Int")
		s.store("other", "API_OTHER", fields{"directory": "fusion"})
		s.store("far", "INT_FAR", fields{"server_url": "https://localhost:1", "verify_connection": false, "disabled": true})
		s.Sim.Pod().ResetLogs()

		s.setUp(s.domain("EXT_*, API_X"), "localhost works")

		s.wantField("config", "allowed_hosts", "[localhost 127.0.0.1]")
		s.wantField(podDirectory, "allowed_server_hosts", "["+strings.TrimPrefix(s.Sim.URL(), "https://")+"]")
		if got := fmt.Sprintf("%q", s.Read(podDirectory)["allowed_usernames"]); got != `["EXT_*" "API_X" "INT_AP" "Doe, Int"]` {
			s.T.Errorf("the directory allows %s, want the flag's values and the two users without a directory", got)
		}
		for name, want := range map[string]string{"ap": "localhost", "comma": "localhost", "other": "fusion", "far": ""} {
			s.wantField("integrations/"+name, "directory", want)
		}
		if n := len(s.Sim.Pod().Logins("INT_AP")); n > 0 {
			s.T.Errorf("got %d logins of a stored user, want none", n)
		}
	})
}

func TestDomainServesUsersWithoutPassword(t *testing.T) {
	atSite(t, func(s *site) {
		s.Put("policies/default", fields{"rotation_period": "30d"})
		s.AddSigner(fields{"allowed_usernames": mounttest.User})
		s.Put("integrations/tokens", fields{"server_url": s.Sim.URL(), "username": mounttest.User, "signer": "fin"})
		s.AddOAuthClient(mounttest.OAuthID, mounttest.OAuthSecret)
		s.Put("integrations/client", s.OAuthFields(nil))

		s.setUp(s.domain())

		for _, name := range []string{"tokens", "client"} {
			s.wantField("integrations/"+name, "directory", "localhost")
			s.wantField("status/"+name, "severity", "ok")
		}
	})
}

func TestDomainSkipsUsersThatItCannotServe(t *testing.T) {
	atSite(t, func(s *site) {
		s.store("ap", "INT_AP")
		s.store("star", "A*")
		s.store("slash", `CORP\INT`)
		s.store("self", "INT_SELF", fields{"self_managed": true, "accept_broad_privilege": true})

		s.setUp(s.domain(), "Skipped star", "Skipped slash", "Skipped self")
		s.wantField(podDirectory, "allowed_usernames", "[INT_AP]")

		s.setUp(s.domain("A*"))
		s.wantField("integrations/star", "directory", "localhost")
	})
}

func TestDomainStartsNoRotation(t *testing.T) {
	atSite(t, func(s *site) {
		s.Put("policies/period", fields{"rotation_period": "2h"})
		s.Put("policies/cron", fields{"rotation_schedule": "0 * * * *"})
		s.Put("policies/expiry", fields{"rotate_before_expiry": "2158h"})
		s.Put("policies/frozen", fields{"rotation_period": "2h", "disable_automated_rotation": true})
		scheduled := map[string]fields{
			"period":     {"policy": "period"},
			"cron":       {"policy": "cron"},
			"expiry":     {"policy": "expiry"},
			"frozen":     {"policy": "frozen"},
			"paused":     {"policy": "period", "paused_until": mounttest.FormatTime(time.Now().Add(time.Hour)), "pause_reason": "refresh"},
			"unverified": {"policy": "period", "verify_connection": false},
		}
		for name, more := range scheduled {
			s.store(name, "INT_"+name, more)
		}
		s.store("off", "INT_OFF", fields{"policy": "period", "auto_rotate": false})

		s.setUp(s.domain(), "set --mount oracle-financials cron expiry frozen paused period unverified auto_rotate=false directory=localhost")
		s.Patch("policies/frozen", fields{"disable_automated_rotation": false})
		s.Advance(6 * time.Hour)

		s.wantField("integrations/off", "directory", "localhost")
		s.wantField("status/off", "last_rotation_time", "")
		for name := range scheduled {
			s.wantField("status/"+name, "last_rotation_time", "")
			s.Patch("integrations/"+name, fields{"auto_rotate": false, "directory": "localhost"}) // as the output says
		}
	})
}

func TestDomainResumesNoRotation(t *testing.T) {
	atSite(t, func(s *site) {
		s.handMade("idcs", fields{"allowed_usernames": "INT_*"})
		s.Put("policies/period", fields{"rotation_period": "30d"})
		s.store("ap", "INT_AP", fields{"directory": "idcs", "policy": "period"})
		s.setUp(s.domain("API_*"))

		s.Put("config", fields{"allowed_hosts": "localhost", "force": true})
		s.wantRefusal(s.domain(), "ap auto_rotate=false")

		s.Put("config", fields{"allowed_hosts": "localhost,127.0.0.1"})
		s.Patch("directories/idcs", fields{"allowed_usernames": "API_*", "force": true})
		s.wantRefusal(s.domain("INT_*"), "ap auto_rotate=false")
	})
}

func TestDomainCanBeRepeated(t *testing.T) {
	atSite(t, func(s *site) {
		s.wantRefusal(s.domain(), "--domain-users is missing")
		s.setUp(s.domain("INT_*"), "--set watch_only=true --set server_url="+s.Sim.URL())
		s.wantNoChange(func() { s.setUp(s.domain("int_*")) })

		// Neither the pod, the client nor its secret is needed again.
		s.store("ap", "API_AP")
		s.setUp(Answers{Domain: s.domain().Domain, DomainUsers: []string{"EXT_A", "EXT_B"}})
		s.wantField(podDirectory, "allowed_usernames", "[INT_* EXT_A EXT_B API_AP]")
		s.wantField("integrations/ap", "directory", "localhost")

		otherURL, otherClient := s.domain("X_*"), s.domain("X_*")
		otherURL.Domain, otherClient.ClientID = "https://127.0.0.1:1", "other"
		s.wantRefusal(otherURL, "overwrites nothing")
		s.wantRefusal(otherClient, "another client ID")

		s.store("far", "INT_FAR", fields{"server_url": "https://localhost:1", "verify_connection": false, "disabled": true})
		s.wantRefusal(Answers{Domain: s.domain().Domain}, "--pod is missing")
	})
}

func TestDirectoryOfPod(t *testing.T) {
	t.Parallel()
	const pod, domain = "https://abcd.fa.us2.example", "https://idcs.example"
	directory := func(name, url, client, host string) estate.Directory {
		return estate.Directory{Name: name, Type: "identity_domain", URL: url, ClientID: client, AllowedServerHosts: []string{host}}
	}
	own, handMade := directory("abcd", domain, "c", "abcd.fa.us2.example"), directory("idcs", domain, "c", "abcd.fa.us2.example")
	otherRegion := directory("abcd", domain, "c", "abcd.fa.em2.example")
	bound := directory("idcs", domain, "c", "*.example")
	bound.OwnPods = []string{"abcd.fa.us2.example"}

	type list = []estate.Directory
	for name, c := range map[string]struct {
		stored list
		want   string
	}{
		"none":                         {nil, "new abcd"},
		"its own":                      {list{handMade, own}, "abcd"},
		"a hand-made one":              {list{handMade}, "idcs"},
		"one that has logged in there": {list{bound}, "idcs"},
		"a host pattern":               {list{directory("idcs", domain, "c", "*.example")}, "new abcd"},
		"a client for another job":     {list{directory("renewal", domain, "r", "abcd.fa.us2.example")}, "new abcd"},
		"a pod with the same label":    {list{otherRegion}, "new abcd-2"},
		"the repetition of that":       {list{otherRegion, directory("abcd-2", domain, "c", "abcd.fa.us2.example")}, "abcd-2"},
		"a pod on another port":        {list{directory("abcd", domain, "c", "abcd.fa.us2.example:8443")}, "new abcd-2"},
		"a fusion directory":           {list{{Name: "ABCD", Type: "fusion", URL: pod}}, "new abcd-2"},
		"another client":               {list{directory("abcd-2", domain, "r", "abcd.fa.us2.example")}, "error"},
		"another domain":               {list{directory("idcs", "https://other.example", "c", "abcd.fa.us2.example")}, "error"},
		"two hand-made ones":           {list{handMade, directory("team", domain, "c", "abcd.fa.us2.example")}, "error"},
	} {
		found, exists, err := findDirectory(estate.Mount{Directories: c.stored}, pod, domain, "c")
		got := found.Name
		if err != nil {
			got = "error"
		} else if !exists {
			got = "new " + got
		}

		if got != c.want {
			t.Errorf("with %s, got %q and %v, want %q", name, got, err, c.want)
		}
	}
}

func TestDomainOfAnotherPodIsRefused(t *testing.T) {
	atSite(t, func(s *site) {
		s.setUp(s.domain("INT_*"))
		testPod := s.domain("INT_*")
		testPod.Pod = "https://localhost:1"

		s.wantRefusal(testPod, podDirectory, "localhost:1")
	})
}

func TestWhichDirectoriesShowAnotherPodsDomain(t *testing.T) {
	t.Parallel()
	const pod, domain = "https://abcd-test.fa.example", "https://idcs.example"
	directory := func(url, host string, ownPods ...string) estate.Directory {
		return estate.Directory{Type: "identity_domain", URL: url, AllowedServerHosts: []string{host}, OwnPods: ownPods}
	}

	type list = []estate.Directory
	for name, c := range map[string]struct {
		stored  list
		refused bool
	}{
		"production is listed":      {list{directory(domain, "abcd.fa.example")}, true},
		"production has logged in":  {list{directory(domain, "*.example", "abcd.fa.example")}, true},
		"only a pattern":            {list{directory(domain, "*.example")}, false},
		"production's own domain":   {list{directory("https://other.example", "abcd.fa.example")}, false},
		"the pods share the domain": {list{directory(domain, "abcd.fa.example"), directory(domain, "abcd-test.fa.example")}, false},
	} {
		if err := checkNotOtherPodsDomain([]estate.Mount{{}, {Directories: c.stored}}, pod, domain); (err != nil) != c.refused {
			t.Errorf("%s: got the error %v, want one: %t", name, err, c.refused)
		}
	}
}

func TestDomainNeedsPatternForManyUsers(t *testing.T) {
	atSite(t, func(s *site) {
		for i := range 101 {
			s.store(fmt.Sprint("u", i), fmt.Sprint("INT_", i))
		}
		s.wantRefusal(s.domain(), "--domain-users 'INT_*'")

		s.setUp(s.domain("INT_*"))
		s.wantField(podDirectory, "allowed_usernames", "[INT_*]")
		s.wantField("integrations/u99", "directory", "localhost")
	})
}

func TestRefusedDomainLeavesHostsAsTheyWere(t *testing.T) {
	atSite(t, func(s *site) {
		wrongSecret := s.domain("INT_*", "API_GL")
		wrongSecret.ClientSecretFile = s.file("wrong", "Wrong-12345")
		s.wantFailure(wrongSecret, "Oracle rejected", "allowed_hosts is again localhost.",
			"--domain "+wrongSecret.Domain+" --client-id "+mounttest.ClientID,
			"--client-secret-file "+wrongSecret.ClientSecretFile+" --domain-users 'INT_*,API_GL'")
		s.wantField("config", "allowed_hosts", "[localhost]")

		mounttest.Must(s.T, s.Sim.Pod().SetDomainDown(true))
		s.wantFailure(s.withWatched(s.domain(), mounttest.User), "allowed_hosts is again localhost.", "--watch-only")
		s.wantField("config", "allowed_hosts", "[localhost]")

		mounttest.Must(s.T, s.Sim.Pod().SetDomainDown(false))
		s.setUp(s.domain("INT_*"))
	})
}

func TestDomainFlagsAreCheckedFirst(t *testing.T) {
	atSite(t, func(s *site) {
		for cause, spoil := range map[string]func(*Answers){
			"need --domain":                   func(a *Answers) { a.Domain = "" },
			"--domain must":                   func(a *Answers) { a.Domain += "/ui/v1/myconsole" },
			"is the pod's address":            func(a *Answers) { a.Domain = a.Pod },
			"--client-id is missing":          func(a *Answers) { a.ClientID = "" },
			"--client-id must":                func(a *Answers) { a.ClientID = "id:" + mounttest.ClientKey },
			"is a client secret":              func(a *Answers) { a.ClientID = "idcscs-" + mounttest.ClientKey },
			"are the same":                    func(a *Answers) { a.ClientID = mounttest.ClientKey },
			"--client-secret-file is missing": func(a *Answers) { a.ClientSecretFile = "" },
			"cannot be opened":                func(a *Answers) { a.ClientSecretFile = mounttest.ClientKey },
			"is empty":                        func(a *Answers) { a.ClientSecretFile = s.file("empty", "\n") },
			"--domain-users must":             func(a *Answers) { a.DomainUsers = []string{"INT_*,"} },
			"quotation mark":                  func(a *Answers) { a.DomainUsers = []string{`"INT_*"`} },
			"--user is missing":               func(a *Answers) { a.WatchOnly = true },
			"as a pattern":                    func(a *Answers) { *a = s.withWatched(*a, "A*") },
			"cannot look this user name up":   func(a *Answers) { *a = s.withWatched(*a, `CORP\INT`) },
			"omit --password-file":            func(a *Answers) { *a = s.withWatched(s.withLogin(*a, "A"), "A") },
			"--password-set-time":             func(a *Answers) { a.User, a.WatchOnly, a.PasswordSetTime = "A", true, "today" },
		} {
			answers := s.domain("INT_*")
			spoil(&answers)
			s.wantRefusal(answers, cause)
		}
	})
}

func TestDryRunOfDomainChangesNothing(t *testing.T) {
	atSite(t, func(s *site) {
		s.store("ap", "INT_AP")
		s.dryRun = true
		s.wantNoChange(func() {
			s.setUp(s.withWatched(s.domain(), mounttest.User), "would create localhost for INT_AP and API_GL", "would give it to ap", "watch it as new")
		})
	})
}

func TestDomainAloneNeedsNoAgent(t *testing.T) {
	atSite(t, func(s *site) {
		mounttest.Must(s.T, os.Remove(filepath.Join(s.dir, "agent.yaml")))
		s.setUp(s.domain("INT_*"), "No agent was prepared")
	})
}

func TestDomainAsksOnlyForItsSecret(t *testing.T) {
	atSite(t, func(s *site) {
		mounttest.Must(s.T, os.Remove(filepath.Join(s.dir, "agent.yaml")))
		s.store("ap", "INT_AP")
		s.person = secretTeller{}

		s.setUp(Answers{Domain: s.domain().Domain, ClientID: mounttest.ClientID})
		s.wantField("integrations/ap", "directory", "localhost")
	})
}
