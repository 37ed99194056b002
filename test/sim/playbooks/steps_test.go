//go:build sim

package playbooks_test

import (
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// runPlaybook writes the first passwords again, several times.
func (s *story) runPlaybook() {
	data := oneOf(s, s.firstLogins(), s.Fields(s.firstLogins()), fields{"password": mounttest.Password})
	data["verify_connection"] = oneOf(s, true, false, false)
	confirmation := oneOf(s, "", "cas", "cas", "null")

	healthy := s.healthy()
	failedBefore := s.failedLogins()
	for range oneOf(s, 1, 1, 4) {
		switch confirmation {
		case "cas":
			data["cas"] = s.Read(s.path())["credential_version"]
		case "null":
			data["cas"] = nil
		}

		s.sendRoutine(logical.PatchOperation, s.path(), data)
		s.Advance(s.minutes(90))
	}

	if failed := s.failedLogins() - failedBefore; healthy && failed > 1 {
		s.T.Errorf("spent logins: the playbook cost %d failed logins, want at most 1", failed)
	}
}

func (s *story) runDirectoryPlaybook() {
	if s.directory == "" {
		return
	}

	data := s.DirectoryKinds()[s.directory]
	data["verify_connection"] = oneOf(s, true, false, false)
	s.sendRoutine(logical.UpdateOperation, directoryPath, data)
}

// rotate requests a rotation, which may fail. People do not rotate what they know to be broken.
func (s *story) rotate() {
	if s.directory == "" || !s.healthy() {
		return
	}

	path := "rotate/" + s.name
	if s.directory == "fusion" {
		path = oneOf(s, path, path, directoryPath+"/rotate")
	}
	_, _ = s.send(logical.UpdateOperation, path, nil)
}

// changeByHand sets a new or an earlier password in Fusion, and stores it.
func (s *story) changeByHand() {
	prefix := ""
	if s.pair {
		prefix = oneOf(s, "", "standby_")
	}
	user := s.Read(s.path())[prefix+"username"].(string)
	fresh := s.unique("By-Hand-Horse")
	password := oneOf(s, fresh, fresh, oneOf(s, s.chosen[user]...))
	if s.Sim.Pod().HasPassword(user, password) {
		password = fresh
	}

	mounttest.Must(s.T, s.Sim.Pod().SetPassword(user, password))
	s.chosen[user] = append(s.chosen[user], password)
	s.storeValid(s.path(), user, fields{prefix + "password": password})
}

// changeDirectorySecret gives the directory's user or client a new secret in Oracle, and stores it.
func (s *story) changeDirectorySecret() {
	secret := s.unique("Directory-Horse")
	switch s.directory {
	case "fusion":
		mounttest.Must(s.T, s.Sim.Pod().SetPassword(mounttest.AdminUser, secret))
		s.storeValid(directoryPath, mounttest.AdminUser, fields{"password": secret})
	case "identity_domain":
		mounttest.Must(s.T, s.Sim.Pod().Domain.SetClientSecret(mounttest.ClientID, secret))
		s.clientSecret = secret
		s.storeValid(directoryPath, mounttest.ClientID, fields{"client_secret": secret})
	}
}

var advisedField = regexp.MustCompile(`\b(cas|retry_refused|verify_connection|disabled)=(\w+)`)

// storeValid writes a user's valid password, and adds the fields that each error names.
func (s *story) storeValid(path, user string, data fields) {
	data["verify_connection"] = oneOf(s, true, true, false)
	if oneOf(s, true, false, false) { // a check comes between the two steps
		s.check()
	}

	for range 6 {
		_, err := s.send(logical.PatchOperation, path, data)
		if err == nil {
			break
		}
		for _, advised := range advisedField.FindAllStringSubmatch(err.Error(), -1) {
			data[advised[1]] = advised[2]
		}
		s.Advance(time.Minute)
	}

	if !s.logins()[user].valid {
		s.T.Fatalf("cannot store: the errors led to no write that stores the valid password of %s", user)
	}
	if data["disabled"] != nil {
		s.Patch(path, fields{"disabled": false})
	}
}

func (s *story) check() { _, _ = s.send(logical.UpdateOperation, "check/"+s.name, nil) }

// lock locks one of the users, whom a check then finds rejected.
func (s *story) lock() {
	user := oneOf(s, slices.Sorted(maps.Keys(s.logins()))...)
	if user == mounttest.ClientID {
		return
	}

	s.T.Logf("%s is locked", user)
	mounttest.Must(s.T, s.Sim.Pod().Lock(user))
	s.check()
}

func (s *story) unlock() {
	for _, user := range s.Sim.Pod().States() {
		if user.Locked {
			s.T.Logf("%s is unlocked", user.Name)
			mounttest.Must(s.T, s.Sim.Pod().Unlock(user.Name))
		}
	}

	s.Advance(s.minutes(180))
	_, _ = s.send(logical.UpdateOperation, "reconcile/"+s.name, fields{"action": "release"})
}

// outage takes a step while the pod is in maintenance.
func (s *story) outage() {
	s.T.Log("the pod is down for one step")
	mounttest.Must(s.T, s.Sim.Pod().Inject(mounttest.Unavailable))
	defer s.Sim.Pod().ClearFaults()

	oneOf(s, s.runPlaybook, s.runDirectoryPlaybook, s.changeByHand)()
}

func (s *story) wait() { s.Advance(s.minutes(4 * 24 * 60)) }

// addPolicy gives the integration a new policy that says nothing about the lifetime.
func (s *story) addPolicy() {
	hadDefault := s.Read(s.path())["policy"] == "default"
	before := s.logins()

	policy := s.unique("policy")
	s.Put("policies/"+policy, fields{"check_period": "7h", "expiry_warning": "21d"})
	s.sendRoutine(logical.PatchOperation, s.path(), fields{"policy": policy})

	if hadDefault {
		s.assertExpiriesKept(before)
	}
}

// changeLifetime makes a request that may give passwords another lifetime, without stating it.
func (s *story) changeLifetime() {
	other := s.unique("policy")
	s.Put("policies/"+other, fields{"check_period": "1d", "password_max_age": oneOf(s, "0", "120d")})

	switch choice := s.random.IntN(5); {
	case choice == 0:
		s.sendRoutine(logical.DeleteOperation, "policies/default", nil)
		s.Put("policies/default", fields{"check_period": "11h"})
	case choice == 1:
		s.sendRoutine(logical.PatchOperation, "policies/"+s.Read(s.path())["policy"].(string), fields{"password_max_age": nil})
	case choice == 2 && s.directory == "fusion":
		s.sendRoutine(logical.PatchOperation, directoryPath, fields{"policy": other})
	case choice == 3:
		s.sendRoutine(logical.PatchOperation, s.path(), fields{"directory": nil})
	default:
		s.sendRoutine(logical.PatchOperation, s.path(), fields{"policy": other})
	}
}

// rename deletes the integration, and stores its logins under another name.
func (s *story) rename() {
	if !s.healthy() {
		return
	}

	before := s.logins()
	old := s.Read(s.path())
	data := s.Fields(fields{"policy": old["policy"]})
	if directory, found := old["directory"]; found {
		data["directory"] = directory
	}
	for _, prefix := range []string{"", "standby_"} {
		if user, _ := old[prefix+"username"].(string); user != "" {
			data[prefix+"username"] = user
			data[prefix+"password"] = before[user].password
		}
	}

	// Applications still use the passwords, so this operator has copied them, and confirms if the engine asks for that.
	if status, text := s.StatusOf(logical.DeleteOperation, s.path(), nil); status == http.StatusBadRequest && strings.Contains(text, "force=true") {
		s.ForceDelete(s.path())
	}
	s.name = s.unique("gl")
	s.create(data)
	s.check()

	s.assertExpiriesKept(before)
}

// create writes a new integration, without a login if the guard allows none.
func (s *story) create(data fields) {
	data["verify_connection"] = oneOf(s, true, false)
	if _, err := s.send(logical.UpdateOperation, s.path(), data); err != nil {
		data["verify_connection"] = false
		s.Put(s.path(), data)
	}
}
