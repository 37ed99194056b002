//go:build sim

package sequences_test

import (
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func (s *clientStory) regenerate() {
	s.secrets = append(s.secrets, fmt.Sprint(clientSecretMark, "generated-", len(s.secrets)))
	s.judge.tell("Oracle generates %s", s.validSecret())
	mounttest.Must(s.T, s.pod.Domain.SetApplicationSecret(mounttest.OAuthID, s.validSecret()))
}

func (s *clientStory) breakClient() {
	switch s.random.IntN(4) {
	case 0:
		s.judge.tell("the application is deactivated")
		mounttest.Must(s.T, s.pod.Domain.SetApplicationActive(mounttest.OAuthID, false))
	case 1:
		s.judge.tell("the application loses its scope")
		mounttest.Must(s.T, s.pod.Domain.SetApplicationScope(mounttest.OAuthID, false))
	case 2:
		s.judge.tell("the grant ends")
		s.setGrantEnded(true)
	case 3:
		if !s.userRemoved {
			s.judge.tell("the user is removed")
			mounttest.Must(s.T, s.pod.RemoveUser(mounttest.OAuthID))
			s.userRemoved = true
		}
	}
}

func (s *clientStory) setGrantEnded(ended bool) {
	switches := s.pod.Switches()
	switches.ClientCredentialsEnded = ended
	mounttest.Must(s.T, s.pod.SetSwitches(switches))
}

func (s *clientStory) repairClient() {
	s.judge.tell("the application, the grant and the user are repaired")
	mounttest.Must(s.T, s.pod.Domain.SetApplicationActive(mounttest.OAuthID, true))
	mounttest.Must(s.T, s.pod.Domain.SetApplicationScope(mounttest.OAuthID, true))
	s.setGrantEnded(false)
	if s.userRemoved {
		mounttest.Must(s.T, s.pod.AddUser(oraclesim.User{Name: mounttest.OAuthID, Password: mounttest.Password}))
		s.userRemoved = false
	}
}

func (s *clientStory) beginOutage() {
	fault := pickOne(s, mounttest.Unavailable, mounttest.SsoPage, oraclesim.Fault{Kind: oraclesim.FaultHang}, oraclesim.Fault{})
	fault.Domain = s.random.IntN(3) > 0
	s.judge.tell("an outage begins: %q, of the domain: %v", fault.Kind, fault.Domain)
	switch {
	case fault.Kind != "":
		mounttest.Must(s.T, s.pod.Inject(fault))
	case fault.Domain:
		mounttest.Must(s.T, s.pod.SetDomainDown(true))
	default:
		mounttest.Must(s.T, s.pod.SetDown(true))
	}
}

// outageAfterRefusal checks a broken client before and during an outage, which chance alone seldom does.
func (s *clientStory) outageAfterRefusal() {
	for _, step := range []func(){s.breakClient, s.check, s.beginOutage, s.check} {
		step()
		s.settle()
	}
}

func (s *clientStory) endOutages() {
	s.judge.tell("the outages end")
	s.pod.ClearFaults()
	mounttest.Must(s.T, s.pod.SetDomainDown(false))
	mounttest.Must(s.T, s.pod.SetDown(false))
}

// write patches ap, and reports whether that has succeeded.
func (s *clientStory) write(fields map[string]any) (ok bool) {
	s.judge.byPerson(func() { ok = s.request(logical.PatchOperation, "integrations/ap", fields) != nil })
	return ok
}

func (s *clientStory) mustWrite(fields map[string]any) {
	if !s.write(fields) {
		s.T.Fatal("a right write has failed, although everything works")
	}
}

// secretFields returns the fields that give ap a secret, whichever way it logs in now.
func (s *clientStory) secretFields(secret string) map[string]any {
	fields := s.OAuthFields(map[string]any{"client_secret": secret})
	switch stored := s.judge.stored(); {
	case stored.Password != "":
		return mounttest.Merge(fields, map[string]any{"password": nil, "replace_user": true})
	case stored.Signer != "":
		fields["signer"] = nil
	}
	return fields
}

// anySecret returns the fields of a write with the valid secret, an earlier one or a wrong one.
func (s *clientStory) anySecret() map[string]any {
	earlier := pickOne(s, s.secrets...)
	wrong := fmt.Sprint(clientSecretMark, "wrong-", s.random.IntN(2))
	secret := pickOne(s, s.validSecret(), s.validSecret(), earlier, wrong)
	return mounttest.Merge(s.secretFields(secret), map[string]any{"verify_connection": s.random.IntN(2) == 0})
}

func (s *clientStory) writeSecret() { s.write(s.anySecret()) }

func (s *clientStory) renewSecret() {
	s.regenerate()
	s.write(s.secretFields(s.validSecret()))
}

func (s *clientStory) changeScope() {
	s.write(mounttest.Merge(s.anySecret(), map[string]any{"scope": "urn:opc:resource:other"}))
}

// move gives ap a signer or a password. The next write of a secret moves it back.
func (s *clientStory) move() {
	if s.judge.stored().Client.Secret == "" {
		s.write(s.secretFields(s.validSecret()))
		return
	}

	if s.random.IntN(2) == 0 {
		s.write(map[string]any{"client_secret": nil, "username": mounttest.User, "password": mounttest.Password, "replace_user": true})
		return
	}
	s.request(logical.PatchOperation, "signers/fin", map[string]any{"disabled": false})
	s.write(map[string]any{"client_secret": nil, "signer": "fin"})
}

func (s *clientStory) setDisabled() { s.write(map[string]any{"disabled": !s.judge.stored().Disabled}) }

func (s *clientStory) check() {
	sound := !s.disk.IsArmed() && !s.disk.IsDead()
	s.judge.forgetLastAnswer()
	if status := s.request(logical.UpdateOperation, "check/ap", nil); status != nil && sound {
		s.judge.checkRefusalShows(status)
	}
}

// checkOften checks more often than the engine may send refused tokens.
func (s *clientStory) checkOften() {
	if s.random.IntN(2) == 0 {
		s.judge.tell("the grant ends")
		s.setGrantEnded(true)
	}
	for range 6 {
		s.check()
		s.settle()
	}
}

func (s *clientStory) release() {
	s.judge.byPerson(func() { s.request(logical.UpdateOperation, "reconcile/ap", map[string]any{"action": "release"}) })
}

// readDuringWrite lets applications read tokens while a check and a write are running.
func (s *clientStory) readDuringWrite() {
	var running sync.WaitGroup
	for range 4 {
		delay := time.Duration(s.random.IntN(600)) * time.Millisecond
		running.Go(func() {
			time.Sleep(delay)
			before := s.judge.stored()
			if data := s.request(logical.ReadOperation, "token/ap", nil); data != nil {
				s.judge.checkServed(fmt.Sprint(data["token"]), before)
			}
		})
	}
	if s.random.IntN(2) == 0 {
		running.Go(func() { s.request(logical.UpdateOperation, "check/ap", nil) })
	}

	time.Sleep(time.Duration(s.random.IntN(200)) * time.Millisecond)
	s.writeSecret()
	running.Wait()
}

// noteIncident moves the cutoff to the present.
func (s *clientStory) noteIncident() {
	s.Advance(2 * time.Second)
	s.judge.tell("the cutoff")
	s.cutoff = time.Now().Truncate(time.Second)
	s.leaked = s.judge.heldSecrets()
}

func (s *clientStory) invalidate() {
	answer, err := s.Do(logical.UpdateOperation, "retire/ap/invalidate", map[string]any{"before": mounttest.FormatTime(s.cutoff)})
	if err != nil || answer.Data["complete"] != true {
		return
	}

	s.counted.add("complete invalidations", 1)
	if s.leaked[s.validSecret()] {
		s.T.Errorf("the invalidation is complete, but %s is from before the cutoff, and still valid", s.validSecret())
	}
}

func (s *clientStory) restart() {
	s.judge.tell("a new process starts")
	s.Stop()
	s.disk = mounttest.NewProcessStorage(s.disk.Inner, s.judge.noteWrite)
	s.Storage = s.disk
	s.Restart()
}

func (s *clientStory) failStorage() {
	fault, n := pickOne(s, append(mounttest.WriteFaults(), mounttest.ReadFails)...), 1+s.random.IntN(5)
	s.judge.tell("at operation %d, %s", n, fault)
	s.disk.Arm(fault, n)
	s.diskFaults++
	pickOne(s, s.writeSecret, s.writeSecret, s.check, s.move)()
}

func (s *clientStory) wait() {
	d := pickOne(s, 6*time.Minute, 70*time.Minute, 70*time.Minute, 13*time.Hour, 36*time.Hour)
	s.judge.tell("%v pass", d)
	for ; d > 0 && !s.disk.IsDead(); d -= time.Hour {
		s.Advance(min(d, time.Hour))
	}
}
