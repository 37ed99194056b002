package setup

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/agent/byhand"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/engine/enginetest"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

type fields = map[string]any

// A site is the real engine in fake time, and a folder with the configuration of an agent whose login setup leaves alone.
type site struct {
	*mounttest.Mount
	dir    string
	person byhand.Person
	dryRun bool
}

func atSite(t *testing.T, body func(*site)) {
	t.Helper()
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := &site{Mount: mounttest.NewRunningMount(t, oraclesim.Switches{}, &logical.InmemStorage{}), dir: t.TempDir()}
		s.Put("config", fields{"allowed_hosts": "localhost", "lookup_period": "13h", "password_end_date": ""})
		s.Put("policies/default", fields{"check_period": "1d"})
		s.file("agent.yaml", "state_dir: ./state\nreceivers: [{name: a, type: email, smtp_server: 'localhost:25', from: v@example.com, to: [a@example.com]}]\n")
		body(s)
	})
}

func (s *site) file(name, text string) string {
	path := filepath.Join(s.dir, name)
	mounttest.Must(s.T, os.WriteFile(path, []byte(text), 0o600))
	return path
}

// domain returns the answers that connect the identity domain, whose host differs from the pod's.
func (s *site) domain(users ...string) Answers {
	return Answers{
		Pod:              s.Sim.URL(),
		Domain:           mounttest.Alias(s.Sim.DomainURL()),
		ClientID:         mounttest.ClientID,
		ClientSecretFile: s.file("secret", mounttest.ClientKey+"\n"),
		DomainUsers:      users,
	}
}

// withLogin returns the answers with a user and its password. The integration is called new.
func (s *site) withLogin(a Answers, user string) Answers {
	a.Pod, a.User, a.Name = s.Sim.URL(), user, "new"
	a.PasswordFile, a.PasswordSetTime = s.file("password", mounttest.Password), "today"
	return a
}

// withWatched is like withLogin for a watched user.
func (s *site) withWatched(a Answers, user string) Answers {
	a.Pod, a.User, a.Name, a.WatchOnly = s.Sim.URL(), user, "new", true
	return a
}

func (s *site) addUser(name string) string {
	mounttest.Must(s.T, s.Sim.Pod().AddUser(oraclesim.User{Name: name, Password: mounttest.Password}))
	return name
}

// store creates a user in Oracle, and an integration for it.
func (s *site) store(integration, user string, more ...fields) {
	s.Put("integrations/"+integration, s.Fields(append(more, fields{"username": s.addUser(user)})...))
}

// handMade stores a directory for the pod's domain, as an administrator would.
func (s *site) handMade(name string, more fields) {
	s.Put("config", fields{"allowed_hosts": "localhost,127.0.0.1"})
	exact := fields{"url": s.domain().Domain, "allowed_server_hosts": strings.TrimPrefix(s.Sim.URL(), "https://")}
	s.Put("directories/"+name, s.DomainFields(mounttest.Merge(exact, more)))
}

// try runs setup, and returns its output followed by its error.
func (s *site) try(answers Answers) (string, error) {
	vault := enginetest.NewVault(s.T, estate.DefaultMount, func(ctx context.Context, request *logical.Request) (*logical.Response, error) {
		response, err := enginetest.Serve(ctx, s.Backend, s.Storage, request)
		if response != nil && request.Path == "info" {
			response.Data["name"] = PluginName
		}
		return response, err
	})

	var out strings.Builder
	err := Run(s.T.Context(), Options{
		Mount:      estate.DefaultMount,
		ConfigFile: filepath.Join(s.dir, "agent.yaml"),
		DryRun:     s.dryRun,
		Vault:      vault.API,
		Engine:     engine.New(vault),
		Pacer:      vaultauth.NewPacer(0, nil),
		Getenv:     noEnvironment,
		Person:     s.person,
		Out:        &out,
		Program:    "agent",
	}, answers)
	if err != nil {
		fmt.Fprintln(&out, err)
	}

	s.T.Log("\n" + out.String())
	if strings.Contains(out.String(), mounttest.ClientKey) || strings.Contains(out.String(), mounttest.Password) {
		s.T.Error("the output has a secret")
	}
	return out.String(), err
}

// setUp runs setup, which must succeed, and say each of the texts.
func (s *site) setUp(answers Answers, texts ...string) string {
	s.T.Helper()
	output, err := s.try(answers)
	if err != nil {
		s.T.Fatalf("setup has failed: %v", err)
	}
	s.wantIn(output, texts...)
	return output
}

// wantFailure runs setup, which must fail, and say each of the texts.
func (s *site) wantFailure(answers Answers, texts ...string) string {
	s.T.Helper()
	output, err := s.try(answers)
	if err == nil {
		s.T.Errorf("setup has succeeded, want a failure with %q", texts)
	}
	s.wantIn(output, texts...)
	return output
}

// wantRefusal is like wantFailure for a run that must change nothing.
func (s *site) wantRefusal(answers Answers, texts ...string) {
	s.T.Helper()
	s.wantNoChange(func() { s.wantFailure(answers, append(texts, "nothing was changed")...) })
}

// wantNoChange checks that act stores nothing, and sends no request to Oracle.
func (s *site) wantNoChange(act func()) {
	s.T.Helper()
	state := func() []any {
		synctest.Wait()
		return []any{s.Stored(), s.CountRequests(func(oraclesim.Request) bool { return true })}
	}

	before := state()
	act()
	if diff := cmp.Diff(before, state()); diff != "" {
		s.T.Errorf("the storage or the number of requests has changed (-before +after):\n%s", diff)
	}
}

func (s *site) wantIn(output string, texts ...string) {
	s.T.Helper()
	for _, text := range texts {
		if !strings.Contains(output, text) {
			s.T.Errorf("the output lacks %q", text)
		}
	}
}

// wantField checks a field of a read, as fmt prints it. An absent field is "".
func (s *site) wantField(path, field, want string) {
	s.T.Helper()
	got := ""
	if value := s.Read(path)[field]; value != nil {
		got = fmt.Sprint(value)
	}
	if got != want {
		s.T.Errorf("%s of %s is %q, want %q", field, path, got, want)
	}
}

// paste runs the vault commands in an output.
func (s *site) paste(output string) {
	s.T.Helper()
	for _, command := range mounttest.CommandsIn(output) {
		s.Ok(command.Operation, command.Path, command.Fields)
	}
}

// A secretTeller answers only the question for the client secret.
type secretTeller struct{ byhand.Person }

func (secretTeller) Say(string) {}

func (secretTeller) Ask(_ context.Context, question string) (string, error) {
	return "", errors.New("unexpected question: " + question)
}

func (secretTeller) AskSecret(_ context.Context, question string) (secret.Value, error) {
	if question != "Client secret:" {
		return secret.Value{}, errors.New("unexpected question: " + question)
	}
	return secret.New(mounttest.ClientKey), nil
}
