//go:build sim

package inbox_test

import (
	"fmt"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// This file has the stories of integrations with a client secret. Their pod counts refused tokens, so that too many would lock a user.

// clientPrefix begins each client ID.
const clientPrefix = "c11e47"

// clientOf returns the client ID of an integration.
func clientOf(n int) string { return fmt.Sprintf("%s%02d", clientPrefix, n) }

// addSecrets stores integrations with a client secret.
func (s *site) addSecrets(count int, more fields) {
	s.setSwitches(func(switches *oraclesim.Switches) { switches.BearerRefusalsCount = true })
	for n := 1; n <= count; n++ {
		s.AddOAuthClient(clientOf(n), mounttest.OAuthSecret)
		s.Put("integrations/"+nameOf(n), mounttest.Merge(s.OAuthFields(more), fields{"client_id": clientOf(n)}))
	}
}

// installSecrets is like addSecrets, and lets the checks spread over the hour.
func (s *site) installSecrets(count int) {
	s.addSecrets(count, nil)
	s.pass(2 * time.Hour)
}

var secretsDomain = part{
	fault:   oraclesim.Fault{Domain: true},
	install: func(s *site, count int) { s.addSecrets(count, nil) },
}

func (s *site) endGrant(ended bool) {
	s.setSwitches(func(switches *oraclesim.Switches) { switches.ClientCredentialsEnded = ended })
}

// lastMail returns the latest mail about an open problem.
func (s *site) lastMail() (last receiver.Message) {
	for _, m := range s.received() {
		if m.Kind != receiver.Resolved {
			last = m
		}
	}
	return last
}

// enterSecret runs a command that asks for a client secret.
func (s *site) enterSecret(line, secret string) {
	s.T.Helper()
	command, _ := mounttest.ParseCommand(line)
	if command.Secret != "client_secret" {
		s.T.Fatalf("got %q, want a command that asks for a client secret", line)
	}
	command.Fields[command.Secret] = secret
	s.Ok(command.Operation, command.Path, command.Fields)
}

// assertConnectorsWork checks that the fields of creds/ get a token from the domain, and that the pod accepts the one from token/.
func (s *site) assertConnectorsWork(count int) {
	s.T.Helper()
	for n := 1; n <= count; n++ {
		for _, path := range []string{"creds/", "token/"} {
			if !s.OracleAccepts(s.Read(path + nameOf(n))) {
				s.T.Errorf("an application that reads %s%s cannot log in", path, nameOf(n))
			}
		}
	}
}

func secretRegenerated(s *site) {
	s.installSecrets(integrations)
	s.must(s.pod.Domain.SetApplicationSecret(clientOf(7), "idcscs-second"))

	m := s.awaitMail(time.Hour + time.Minute)
	s.pass(10 * time.Minute)
	s.enterSecret(m.RepairCommand, "idcscs-second")
	s.pass(2 * time.Hour)
	s.assertConnectorsWork(integrations)
}

// applicationDeactivated has a domain that fails while the application is off. The operator activates it, and enters the same secret.
func applicationDeactivated(s *site) {
	s.installSecrets(1)
	s.must(s.pod.Domain.SetApplicationActive(clientOf(1), false))
	m := s.awaitMail(time.Hour + time.Minute)
	s.failFor(4*time.Hour, secretsDomain.failing(mounttest.Unavailable))

	s.must(s.pod.Domain.SetApplicationActive(clientOf(1), true))
	s.enterSecret(m.RepairCommand, mounttest.OAuthSecret)
	s.pass(10 * time.Minute)
	s.assertConnectorsWork(1)
}

func clientUserMissingForAWeek(s *site) {
	s.installSecrets(3)
	s.must(s.pod.RemoveUser(clientOf(2)))
	s.skip(7*day - time.Hour)

	m := s.lastMail()
	if !strings.Contains(m.Text, clientOf(2)) || !strings.Contains(m.Text, "active user") {
		s.T.Fatalf("the mail %q does not ask for the user %s", m.Text, clientOf(2))
	}
	s.must(s.pod.AddUser(oraclesim.User{Name: clientOf(2), Password: newPassword}))
	s.paste(m)
	s.pass(time.Hour)
	s.assertConnectorsWork(3)
}

// secretsDomainSilent returns a story in which the domain of the given number of client secrets fails.
func secretsDomainSilent(count int, length time.Duration, fault oraclesim.Fault) func(*site) {
	return func(s *site) {
		s.installSecrets(count)
		s.failFor(length, secretsDomain.failing(fault))
		s.pass(2 * time.Hour)
		s.assertConnectorsWork(count)
	}
}

// secretsDomainSilentWithSigner adds a signer of the same domain, which has to share the incident.
func secretsDomainSilentWithSigner(s *site) {
	s.addSigner(nil)
	s.Put("integrations/signed", fields{"server_url": s.Sim.URL(), "username": mounttest.User, "signer": "fin"})
	secretsDomainSilent(integrations, 6*time.Hour, mounttest.Unavailable)(s)
}

// grantEnds returns a story in which the pod refuses the grant for a time. If pastes is set, the operator then runs the last mail's command.
// The time passes by wait. With site.pass, the agent polls so often that it finds the first two refusals alone, and announces them too.
func grantEnds(length time.Duration, wait func(*site, time.Duration), pastes bool) func(*site) {
	return func(s *site) {
		s.installSecrets(integrations)
		s.endGrant(true)
		wait(s, length)
		s.endGrant(false)

		if pastes {
			s.paste(s.lastMail())
			s.pass(time.Hour)
		} else {
			s.skip(9 * time.Hour)
		}
		s.assertConnectorsWork(integrations)
	}
}

// grantEndsForGood has an operator who tests a token, and then moves to a signer, as the mail says.
func grantEndsForGood(s *site) {
	s.installSecrets(1)
	s.endGrant(true)
	m := s.awaitMail(time.Hour + time.Minute)
	s.paste(m)
	if !strings.Contains(m.Text, "signer") {
		s.T.Fatalf("the mail %q does not name the way out", m.Text)
	}

	s.addSigner(fields{"allowed_usernames": clientOf(1)})
	s.Patch("integrations/"+nameOf(1), fields{"signer": "fin", "client_secret": nil})
	s.pass(time.Hour)
	if !s.OracleAccepts(s.Read("token/" + nameOf(1))) {
		s.T.Error("the pod rejects the signer's token")
	}
}

// addOldSecrets stores secrets that were generated together, and get their warning of a yearly limit in an hour.
func (s *site) addOldSecrets(count int) {
	s.Put("policies/default", fields{"client_secret_max_age": "365d"})
	s.addSecrets(count, fields{"client_secret_set_time": clock.Stamp(time.Now().Add(time.Hour - 351*day))})
}

func yearlyLimit(count int) func(*site) {
	return func(s *site) {
		s.addOldSecrets(count)
		s.pass(3 * time.Hour)

		m := s.lastMail()
		commands := []string{m.RepairCommand}
		if len(m.GroupMembers) > 0 {
			commands = nil
			for _, member := range m.GroupMembers {
				commands = append(commands, member.RepairCommand)
			}
		}
		for n, command := range commands {
			s.must(s.pod.Domain.SetApplicationSecret(clientOf(n+1), "idcscs-second"))
			s.enterSecret(command, "idcscs-second")
			s.pass(5 * time.Minute)
		}
		s.pass(time.Hour)
		s.assertConnectorsWork(count)
	}
}

func yearlyLimitIgnored(s *site) {
	s.addOldSecrets(1)
	s.Patch("policies/default", fields{"check_period": "5d"})
	s.pass(2 * time.Hour)
	s.pollEvery(12*time.Hour, 365*day)
	s.assertConnectorsWork(1)
}
