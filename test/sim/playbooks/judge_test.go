//go:build sim

package playbooks_test

import (
	"fmt"
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// A login is what Vault holds for one user or client.
type login struct {
	password string
	valid    bool      // Oracle has this password, although the user may be locked
	expiry   time.Time // as the engine reports it; zero for never
}

func (l login) String() string { return mounttest.FormatTime(l.expiry) }

// logins returns Vault's logins by user. It reads the storage, because no path returns the secret of a standby or a directory.
func (s *story) logins() map[string]login {
	all := map[string]login{}
	add := func(user, password string, status fields) {
		expiry, _ := time.Parse(time.RFC3339, fmt.Sprint(status["password_expiry_time"]))
		all[user] = login{
			password: password,
			valid:    s.Sim.Pod().HasPassword(user, password) || password == s.clientSecret,
			expiry:   expiry,
		}
	}

	entry := s.Entry("integration/" + s.name)
	status := s.Read("status/" + s.name)
	add(entry["username"].(string), entry["password"].(string), status)
	if standby, found := entry["standby"].(fields); found {
		add(standby["username"].(string), standby["password"].(string), status["standby"].(fields))
	}
	if s.directory != "" {
		directory := s.Entry("directory/d")
		add(directory["user"].(string), directory["secret"].(string), s.Read(directoryPath))
	}
	return all
}

// postponed returns the users whose password is the same as before, but expires later.
func (s *story) postponed(before map[string]login) (users []string) {
	for user, is := range s.logins() {
		was := before[user]
		later := is.expiry.IsZero() || is.expiry.After(was.expiry.Add(time.Hour))
		if is.password == was.password && !was.expiry.IsZero() && later {
			users = append(users, user)
		}
	}
	return users
}

// sendRoutine makes a request that is meant to change neither access nor an expiry, and checks its effect on both.
func (s *story) sendRoutine(operation logical.Operation, path string, data fields) {
	before := s.logins()
	warnings, _ := s.send(operation, path, data)

	for user, is := range s.logins() {
		if before[user].valid && !is.valid {
			s.T.Fatalf("lost access: the write replaced the valid password of %s", user)
		}
	}
	if users := s.postponed(before); len(users) > 0 && !strings.Contains(warnings, "postpones") {
		s.T.Errorf("silent expiry: the request postponed the expiry of %v without a warning: got %v, want %v", users, s.logins(), before)
	}
}

// assertExpiriesKept checks that no password expires later than before.
func (s *story) assertExpiriesKept(before map[string]login) {
	if users := s.postponed(before); len(users) > 0 {
		s.T.Errorf("moved expiry: the expiry of %v is later: got %v, want %v", users, s.logins(), before)
	}
}

// failedLogins returns how many logins of the integration's users the pod has rejected.
func (s *story) failedLogins() (n int) {
	for _, user := range []string{mounttest.User, mounttest.StandbyUser} {
		for _, login := range s.Sim.Pod().Logins(user) {
			if !login.Accepted {
				n++
			}
		}
	}
	return n
}

// healthy reports whether both the engine and the pod find nothing wrong with any login.
func (s *story) healthy() bool {
	for _, user := range s.Sim.Pod().States() {
		if user.Locked || user.Expired || !user.APILockedUntil.IsZero() {
			return false
		}
	}
	return s.Read("status/" + s.name)["state"] == "ok"
}
