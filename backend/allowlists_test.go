package backend_test

import (
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/input"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A service is a signer or directory that the integration gl uses.
type service struct {
	*mounttest.Mount
	path   string
	assign map[string]any                           // the field with which an integration uses it
	fields func(more map[string]any) map[string]any // its own fields
}

// forEachService runs test for a signer and for each type of directory.
func forEachService(t *testing.T, test func(*testing.T, service)) {
	t.Helper()
	for _, kind := range []string{"signer", "identity_domain", "fusion"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewTokenMount(t, oraclesim.Switches{})
			s := service{Mount: m, path: "directories/dir", assign: map[string]any{"directory": "dir"}, fields: m.DomainFields}
			switch kind {
			case "signer":
				s = service{Mount: m, path: "signers/fin", assign: map[string]any{"signer": "fin"}, fields: m.SignerFields}
			case "fusion":
				s.fields = m.FusionFields
			}

			m.Put(s.path, s.fields(nil))
			m.Patch("integrations/gl", s.assign)
			test(t, s)
		})
	}
}

// userFields creates a user on the pod, and returns the fields of an integration for it.
func (s service) userFields(username string) map[string]any {
	mounttest.Must(s.T, s.Sim.Pod().AddUser(oraclesim.User{Name: username, Password: mounttest.Password}))
	return s.Fields(map[string]any{"username": username})
}

// otherPod returns the service's fields for the simulator's second host name, which stands for another pod and identity domain.
func (s service) otherPod() map[string]any {
	fields := s.fields(nil)
	fields["url"] = mounttest.Alias(fmt.Sprint(fields["url"]))
	if fields["allowed_server_hosts"] != nil {
		fields["allowed_server_hosts"] = "127.0.0.1"
	}
	return fields
}

// runOffered runs the only command in a text.
func runOffered(m *mounttest.Mount, text string) {
	m.T.Helper()
	commands := mounttest.CommandsIn(text)
	if len(commands) != 1 {
		m.T.Fatalf("got %d commands in %q, want 1", len(commands), text)
	}
	m.Ok(commands[0].Operation, commands[0].Path, commands[0].Fields)
}

func wantSeverity(m *mounttest.Mount, name, want string) {
	m.T.Helper()
	if status := m.Read("status/" + name); status["severity"] != want {
		m.T.Errorf("%s has the severity %v, want %s: %v", name, status["severity"], want, status["message"])
	}
}

func TestErrorOffersTheWholeList(t *testing.T) {
	t.Parallel()
	forEachService(t, func(_ *testing.T, s service) {
		s.Patch(s.path, map[string]any{"allowed_integrations": "gl"})
		fields := mounttest.Merge(s.userFields("REPORTS"), s.assign)

		text := s.RefusedAs(usererror.NotPermitted, logical.UpdateOperation, "integrations/bi", fields)
		pasted := mounttest.CommandsIn(text)[0]
		s.RefusedAs(usererror.Invalid, pasted.Operation, pasted.Path, pasted.Fields, "allowed_usernames")
		runOffered(s.Mount, strings.Replace(text, input.Placeholder, "REPORTS", 1))

		s.Put("integrations/bi", fields)
		wantSeverity(s.Mount, "gl", "ok")
		wantSeverity(s.Mount, "bi", "ok")
	})
}

func TestErrorOffersBothAccountsOfAPair(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	s := service{Mount: m}
	m.Put("directories/dir", m.DomainFields(map[string]any{"allowed_usernames": "PAIR_*"}))
	s.userFields("PAIR_B")
	standby := map[string]any{"directory": "dir", "standby_username": "PAIR_B", "standby_password": mounttest.Password}
	m.Put("integrations/pair", mounttest.Merge(s.userFields("PAIR_A"), standby))
	assign := map[string]any{"signer": "fin"}

	runOffered(m, m.RefusedAs(usererror.NotPermitted, logical.PatchOperation, "integrations/pair", assign))

	m.Patch("integrations/pair", assign)
}

func TestErrorOffersAnotherHostOnlyForTheSameDomain(t *testing.T) {
	t.Parallel()
	forEachService(t, func(t *testing.T, s service) {
		fields := mounttest.Merge(s.userFields("API_AP"), s.assign)
		fields["server_url"] = mounttest.Alias(s.Sim.URL())

		text := s.RefusedAs(usererror.NotPermitted, logical.UpdateOperation, "integrations/ap", fields)

		if s.fields(nil)["type"] == "fusion" {
			if commands := mounttest.CommandsIn(text); len(commands) > 0 {
				t.Errorf("got the commands %v, want none for a directory that serves one host", commands)
			}
			return
		}
		if domain := strings.TrimPrefix(s.Sim.DomainURL(), "https://"); !strings.Contains(text, domain) {
			t.Errorf("got %q, want it to name the identity domain %s", text, domain)
		}
		runOffered(s.Mount, text)
		s.Put("integrations/ap", fields)
		wantSeverity(s.Mount, "gl", "ok")
	})
}

// A test pod is a copy of production. If production's directory served it, a rotation there would end production's password.
func TestErrorOffersNoHostForAUserThatTheDirectoryHasOnAnotherPod(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDirectoryMount(t, oraclesim.Switches{}, "domain")
	m.Put("integrations/test", m.Fields(map[string]any{"server_url": mounttest.Alias(m.Sim.URL())}))

	text := m.RefusedAs(usererror.NotPermitted, logical.PatchOperation, "integrations/test", map[string]any{"directory": "domain"}, `"gl"`)

	if commands := mounttest.CommandsIn(text); len(commands) > 0 {
		t.Errorf("got the commands %v, want none", commands)
	}
}

func TestErrorOffersNoCommandThatVaultWouldMisread(t *testing.T) {
	t.Parallel()
	forEachService(t, func(t *testing.T, s service) {
		for _, username := range []string{"@FILE", "X,Y", "*", "A`B"} {
			s.Put("integrations/odd", s.Fields(map[string]any{"username": username, "verify_connection": false}))

			text := s.RefusedAs(usererror.NotPermitted, logical.PatchOperation, "integrations/odd", s.assign)

			if strings.Contains(text, "`") {
				t.Errorf("for the user %s, got %q, want no command", username, text)
			}
			s.Delete("integrations/odd")
		}
	})
}

func TestErrorRepeatsNoMisplacedPassword(t *testing.T) {
	t.Parallel()
	forEachService(t, func(t *testing.T, s service) {
		for username, password := range map[string]string{"SUMMER-2026!": "REPORTS", "Correct-Horse-Staple": "REPORTS", "SUMMER27": "SUMMER27"} {
			fields := s.Fields(s.assign, map[string]any{"username": username, "password": password})

			text := s.RefusedAs(usererror.NotPermitted, logical.UpdateOperation, "integrations/bi", fields, "API_*")

			if strings.Contains(text, username) {
				t.Errorf("got %q, want it without %s", text, username)
			}
		}
	})
}

func TestReadersDoNotLearnTheList(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	m.Patch("integrations/gl", map[string]any{"signer": "fin"})
	m.Patch("signers/fin", map[string]any{"allowed_usernames": "OTHER_TEAM", "force": true})

	text := m.Refused(http.StatusBadRequest, logical.ReadOperation, "token/gl", nil) + fmt.Sprint(m.Read("status/gl"))

	if strings.Contains(text, "OTHER_TEAM") {
		t.Errorf("got %q, want it without the signer's list", text)
	}
}

// offeredLists returns the fields with which an error about a list says to repeat the write.
func offeredLists(text string) map[string]any {
	fields := map[string]any{}
	for _, found := range regexp.MustCompile(`(allowed_\w+)=(\S+)`).FindAllStringSubmatch(text, -1) {
		fields[found[1]] = strings.Trim(found[2], "'")
	}
	return fields
}

func TestWriteThatExcludesUsersIsRefusedWithTheWholeList(t *testing.T) {
	t.Parallel()
	for _, field := range []string{"allowed_usernames", "allowed_integrations"} {
		t.Run(field, func(t *testing.T) {
			t.Parallel()
			forEachService(t, func(t *testing.T, s service) {
				sent := map[string]any{field: "REPORTS"}
				stored := s.Stored()
				text := s.RefusedAs(usererror.ExcludesEntry, logical.PatchOperation, s.path, sent, "gl", "force=true")
				if !maps.Equal(stored, s.Stored()) {
					t.Error("the refused write changed the storage")
				}

				s.Patch(s.path, offeredLists(text))

				wantSeverity(s.Mount, "gl", "ok")
				if field == "allowed_usernames" {
					s.Put("integrations/bi", mounttest.Merge(s.userFields("REPORTS"), s.assign))
				}

				// Only a new exclusion needs the confirmation.
				s.Patch(s.path, map[string]any{field: "REPORTS", "force": true})
				wantSeverity(s.Mount, "gl", "warning")
				s.Patch(s.path, sent)
			})
		})
	}
}

func TestDirectoryThatExcludesTheStandbyIsAWarning(t *testing.T) {
	t.Parallel()
	m := mounttest.NewDomainMount(t, oraclesim.Switches{})
	m.Put("directories/dir", m.DomainFields(nil))
	service{Mount: m}.userFields("API_B")
	m.Write(map[string]any{"directory": "dir", "standby_username": "API_B", "standby_password": mounttest.Password})

	m.Patch("directories/dir", map[string]any{"allowed_usernames": mounttest.User, "force": true})

	wantSeverity(m, "gl", "warning")
}

func TestServiceInUseIsNotGivenToAnotherPod(t *testing.T) {
	t.Parallel()
	forEachService(t, func(t *testing.T, s service) {
		s.Put("integrations/other", s.Fields(map[string]any{"server_url": mounttest.Alias(s.Sim.URL())}))
		before := s.StoredWithoutLedgers()

		s.RefusedAs(usererror.InUse, logical.UpdateOperation, s.path, s.otherPod(), "gl")

		if diff := cmp.Diff(before, s.StoredWithoutLedgers()); diff != "" {
			t.Errorf("storage after the refused write (-want +got):\n%s", diff)
		}
		s.Put(s.path+"-other", s.otherPod())
	})
}

func TestSignerWithAHostPatternIsNotGivenToAnotherPod(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTokenMount(t, oraclesim.Switches{})
	m.Patch("signers/fin", map[string]any{"allowed_server_hosts": "*"})
	m.Patch("integrations/gl", map[string]any{"signer": "fin"})
	otherURL := mounttest.Alias(m.Sim.URL())
	m.Put("integrations/other", m.Fields(map[string]any{"server_url": otherURL}))

	fields := map[string]any{"url": mounttest.Alias(m.Sim.DomainURL()), "allowed_server_hosts": strings.TrimPrefix(otherURL, "https://")}
	m.RefusedAs(usererror.InUse, logical.PatchOperation, "signers/fin", fields, "gl")
}

func TestOtherChangesOfTheURLNeedConfirmation(t *testing.T) {
	t.Parallel()
	confirmed := map[string]any{"replace_user": true}

	t.Run("no other pod is stored", func(t *testing.T) {
		t.Parallel()
		forEachService(t, func(t *testing.T, s service) {
			stored := s.Stored()
			s.RefusedAs(usererror.ReplacesUser, logical.UpdateOperation, s.path, s.otherPod(), "replace_user=true")
			if !maps.Equal(stored, s.Stored()) {
				t.Error("the refused write changed the storage")
			}

			text := s.RefusedAs(usererror.ExcludesEntry, logical.UpdateOperation, s.path, mounttest.Merge(s.otherPod(), confirmed), "gl")

			if len(offeredLists(text)) > 0 {
				t.Errorf("got %q, want no offer to serve the first pod through another domain", text)
			}
			s.Put(s.path, mounttest.Merge(s.otherPod(), map[string]any{"replace_user": true, "force": true}))
		})
	})

	t.Run("nobody uses it", func(t *testing.T) {
		t.Parallel()
		forEachService(t, func(_ *testing.T, s service) {
			s.Put("integrations/other", s.Fields(map[string]any{"server_url": mounttest.Alias(s.Sim.URL())}))
			s.Patch("integrations/gl", map[string]any{"signer": nil, "directory": nil})

			fields := s.otherPod()
			if s.path != "signers/fin" { // an unused key can be replaced, but a directory's secret came from a person
				s.RefusedAs(usererror.ReplacesUser, logical.UpdateOperation, s.path, fields)
				fields = mounttest.Merge(fields, confirmed)
			}
			s.Put(s.path, fields)
		})
	})
}

func TestErrorOffersAllAllowedHosts(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	m.Put("config", map[string]any{"allowed_hosts": "localhost"})
	fields := m.Fields(map[string]any{"server_url": mounttest.Alias(m.Sim.URL())})

	runOffered(m, m.RefusedAs(usererror.HostNotAllowed, logical.UpdateOperation, "integrations/other", fields))

	m.Put("integrations/other", fields)
	wantSeverity(m, "gl", "ok")
}

func TestPlaceholderForAllowedHostsIsRefused(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	fields := m.Fields(map[string]any{"server_url": "summer.2027"})

	text := m.RefusedAs(usererror.HostNotAllowed, logical.UpdateOperation, "integrations/gl", fields, "localhost")

	if strings.Contains(text, "summer") {
		t.Errorf("got %q, want it without a value that may be a password", text)
	}
	m.RefusedAs(usererror.Invalid, logical.UpdateOperation, "config", mounttest.CommandsIn(text)[0].Fields)
}

func TestWriteThatExcludesHostsIsRefusedWithTheWholeList(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	sent := map[string]any{"allowed_hosts": "127.0.0.1", "max_concurrent_checks": 7}

	text := m.RefusedAs(usererror.ExcludesEntry, logical.UpdateOperation, "config", sent, "gl", "force=true")
	mounttest.AssertFields(t, "after the refusal", m.Read("config"), map[string]any{"max_concurrent_checks": 16})
	if offered := mounttest.CommandsIn(text); len(offered) > 0 {
		t.Errorf("got %v, want no command, which would lose the other fields", offered)
	}
	m.Put("config", mounttest.Merge(sent, offeredLists(text)))

	wantSeverity(m, "gl", "ok")
	m.Put("integrations/other", m.Fields(map[string]any{"server_url": mounttest.Alias(m.Sim.URL())}))
}

func TestHostOfAnIdentityDomainIsNotExcluded(t *testing.T) {
	t.Parallel()
	for name, store := range map[string]func(m *mounttest.Mount, domain string){
		"signers fin": func(m *mounttest.Mount, domain string) {
			m.Put("signers/fin", m.SignerFields(map[string]any{"url": domain}))
		},
		"directories d": func(m *mounttest.Mount, domain string) {
			m.Put("directories/d", m.DomainFields(map[string]any{"url": domain}))
		},
		"integrations app": func(m *mounttest.Mount, domain string) {
			m.AddOAuthClient(mounttest.OAuthID, mounttest.OAuthSecret)
			m.Put("integrations/app", m.OAuthFields(map[string]any{"token_url": domain}))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewDomainMount(t, oraclesim.Switches{})
			store(m, mounttest.Alias(m.Sim.DomainURL()))

			m.RefusedAs(usererror.ExcludesEntry, logical.UpdateOperation, "config", map[string]any{"allowed_hosts": "localhost"}, name, "localhost,127.0.0.1")
		})
	}
}
