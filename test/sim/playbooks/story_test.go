//go:build sim

package playbooks_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const (
	day           = 24 * time.Hour
	directoryPath = "directories/d"
)

// fields holds the data of a request or a response.
type fields = map[string]any

// A story is a mount with one integration, and what its people know.
type story struct {
	*mounttest.Mount
	random *rand.Rand

	name      string // of the integration
	directory string // the directory's type, or empty
	pair      bool
	serial    int // makes names and passwords unique

	chosen       map[string][]string // by user, the passwords that people have set, oldest first
	clientSecret string              // the one that the identity domain accepts
}

func newStory(t *testing.T, seed int) *story {
	s := &story{
		random:       rand.New(rand.NewPCG(uint64(seed), 0)),
		name:         "gl",
		clientSecret: mounttest.ClientKey,
		chosen: map[string][]string{
			mounttest.User:        {mounttest.Password},
			mounttest.StandbyUser: {mounttest.StandbyPassword},
		},
	}
	s.directory = oneOf(s, "", "fusion", "identity_domain")
	s.pair = s.directory != "" && oneOf(s, true, false)

	lifetime := oneOf(s, 45*day, 60*day, 90*day)
	switches := oraclesim.Switches{PasswordMaxAge: lifetime, LockDuration: oneOf(s, time.Hour, 3*day)}
	s.Mount = mounttest.NewRunningMount(t, switches, &logical.InmemStorage{})
	s.Put("config", fields{"lookup_period": "13h"})
	s.Put("policies/default", fields{"check_period": "11h", "password_max_age": lifetime.String()})

	integration := s.Fields(s.firstLogins(), fields{"password_set_time": mounttest.FormatTime(time.Now())})
	s.Advance(s.minutes(30 * 24 * 60))
	if s.directory != "" {
		s.Put(directoryPath, s.DirectoryKinds()[s.directory])
		integration["directory"] = "d"
	}
	s.Put(s.path(), integration)

	t.Logf("directory %q, pair %t, lifetime %v", s.directory, s.pair, lifetime)
	return s
}

func oneOf[T any](s *story, choices ...T) T { return choices[s.random.IntN(len(choices))] }

// minutes returns a random duration of at least one minute, and at most n.
func (s *story) minutes(n int) time.Duration { return time.Duration(1+s.random.IntN(n)) * time.Minute }

func (s *story) unique(prefix string) string {
	s.serial++
	return fmt.Sprint(prefix, "-", s.serial)
}

func (s *story) path() string { return "integrations/" + s.name }

// firstLogins returns the users and passwords with which the playbook was written.
func (s *story) firstLogins() fields {
	logins := fields{"username": mounttest.User, "password": mounttest.Password}
	if s.pair {
		logins["standby_username"] = mounttest.StandbyUser
		logins["standby_password"] = mounttest.StandbyPassword
	}
	return logins
}

// send makes a request that may fail, and returns its warnings as one text.
func (s *story) send(operation logical.Operation, path string, data fields) (warnings string, err error) {
	response, err := s.Do(operation, path, data)
	if err == nil && response != nil {
		warnings = strings.Join(response.Warnings, "; ")
		err = response.Error()
	}

	shown := maps.Clone(data)
	delete(shown, "ca_cert")
	s.T.Logf("%s %s %s %v: error %v, warnings %q", time.Now().Format(time.Stamp), operation, path, shown, err, warnings)
	return warnings, err
}
