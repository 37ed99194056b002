//go:build sim

package steps

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A state is one row of the table.
type state struct {
	name     string
	story    change
	step     estate.MigrationStep
	commands []string // how each offered command ends, in the page's order
}

const (
	repair estate.MigrationStep = "repair"

	user    = mounttest.User
	standby = mounttest.StandbyUser
)

// The ends of the page's commands.
const (
	assign        = "integrations/gl signer=fin"
	trySecret     = `scope="$SCOPE" dry_run=true`
	checkToken    = "check/gl"
	retire        = "retire/gl"
	invalidate    = "retire/gl invalidate=true"
	tryInvalidate = "retire/gl invalidate=true dry_run=true"
)

var (
	tryRotation     = try(logical.UpdateOperation, "rotate/gl", fields{"force": true})
	tryInvalidation = try(logical.UpdateOperation, "retire/gl", fields{"invalidate": true})
)

func offers(commands ...string) []string { return commands }

func states() []state {
	return slices.Concat(statesWithoutTokens(), statesOfTheToken(), statesOfTheRetirement(), statesWithoutPassword())
}

func statesWithoutTokens() []state {
	twoModules := set(fields{"modules": "GL,AP"})
	return []state{
		{"a watched user", watched, estate.StepHolder, nil},
		{"disabled", all(signer, set(fields{"disabled": true})), estate.StepEnable, nil},
		{"no signer", all(), estate.StepSigner, offers(trySecret)},
		{"a signer", signer, estate.StepSigner, offers(assign, trySecret)},
		{"a signer for a pair", all(pair, signer), estate.StepSigner, offers(assign, trySecret)},
		{"a signer during a pause", all(signer, paused), estate.StepSigner, offers(assign, trySecret)},
		{"a signer for an expired password", all(domain, signer, expire, check), estate.StepSigner, offers(assign, trySecret)},
		{"a signer after the end of passwords", all(signer, nearDeadline, endPasswords, check), estate.StepSigner, offers(assign, trySecret)},
		{"a signer during a rotation", all(pair, signer, rotationWithoutAnswer), estate.StepSigner, offers(assign)},
		{
			"a signer for a user without modules", all(signer, set(fields{"modules": "none"}), forbid(user, "GL"), check),
			estate.StepSigner, offers(assign, trySecret),
		},

		{"an untrusted signer", untrustedSigner, estate.StepSigner, offers("signers/early/certificate", trySecret)},
		{"an untrusted and a trusted signer", all(untrustedSigner, signer), estate.StepSigner, offers(assign, trySecret)},
		{"a disabled signer", all(signer, patch("signers/fin", fields{"disabled": true})), estate.StepSigner, offers(trySecret)},
		{
			"a signer that serves the user on another pod", all(signer, bothPods("signers/fin"), otherPod(fields{"signer": "fin"})),
			estate.StepSigner, offers(trySecret),
		},
		{"a refused signer", all(signer, signerRefused, wait(time.Hour), checkSigner), repair, nil},
		{"a signer whose domain is down", all(signer, domainDown, wait(time.Hour), checkSigner), repair, nil},
		{
			"a signer whose host is not allowed",
			all(aliasSigner, put("config", fields{"allowed_hosts": "localhost", "force": true}), wait(time.Hour), checkSigner), repair, nil,
		},
		{"a directory whose domain is down", all(domain, signer, domainDown, check, wait(time.Hour), check), repair, nil},
		{
			"a signer whose certificate has expired",
			all(func(m *mounttest.Mount) { m.AddSigner(fields{"certificate_ttl": "20d", "renew_before": "5d"}) }, wait(21*account.Day)), repair, nil,
		},

		{"one module is forbidden", all(signer, twoModules, forbid(user, "AP"), check), repair, nil},
		{"one module is forbidden during a pause", all(signer, twoModules, forbid(user, "AP"), check, paused), repair, nil},
		{"all modules are forbidden", all(signer, forbid(user, "GL"), check), repair, nil},
		{"locked", all(domain, signer, lock(user), check), repair, nil},
		{"rejected", all(signer, changePassword, check), repair, nil},
		{"the pod is down", all(signer, podDown, check, check, check), repair, nil},
		{"the pod has missed one check", all(signer, podDown, check), repair, nil},
		{"the last attempt", all(domain, signer, lastAttempt, check), repair, nil},
		{"no login is left after the end of passwords", all(signer, nearDeadline, endPasswords, check, spendLogins), repair, nil},
		{"the directory excludes the user", all(domain, signer, directoryAllows("JOB_*")), repair, nil},
		{"the standby is locked", all(pair, signer, lock(standby), check), repair, nil},
		{"the standby's module is forbidden", all(pair, signer, forbid(standby, "GL"), check), repair, nil},
		{"the directory excludes the standby", all(pair, signer, directoryAllows(user)), repair, nil},
	}
}

func statesOfTheToken() []state {
	unverified := all(signer, paused, set(fields{"signer": "fin", "verify_connection": false}))
	return []state{
		{"an unverified token", unverified, estate.StepVerify, offers(checkToken)},
		{"an unverified token at the last attempt", all(domain, lastAttempt, check, unverified), estate.StepVerify, offers(checkToken)},
		{"a token for a pod that is down", all(signed, podDown, check, check, check), estate.StepVerify, offers(checkToken)},
		{
			"a token for a host that is not allowed", all(signed, put("config", fields{"allowed_hosts": "127.0.0.1", "force": true})),
			estate.StepVerify, nil,
		},
		{"a token of a disabled signer", all(signed, patch("signers/fin", fields{"disabled": true})), estate.StepToken, offers("disabled=false")},
		{"a token of a refused signer", all(signed, signerRefused, wait(time.Hour), check), estate.StepToken, offers("signers/fin/check")},
		{"a token of a domain that is down", all(signed, domainDown, wait(time.Hour), check), estate.StepToken, offers("signers/fin/check")},
		{"a token of a locked user", all(domain, signed, lock(user), check), estate.StepToken, offers(checkToken)},
		{"a token without any module", all(signed, forbid(user, "GL"), check), estate.StepToken, offers(checkToken)},

		{"no token was read", signed, estate.StepMove, nil},
		{"the password was read", all(signed, read("token/gl"), read("creds/gl")), estate.StepReaders, nil},
		{"one token was read", all(signed, read("token/gl")), estate.StepWait, nil},
		{"an expired password that is read", all(domain, signed, read("creds/gl"), expire, check), repair, nil},
	}
}

func statesOfTheRetirement() []state {
	moved := all(signed, proved)
	return []state{
		{"a proved move", moved, estate.StepRemove, offers(retire)},
		{"a proved move with a directory", all(domain, moved), estate.StepRemove, offers(invalidate)},
		{"a proved move of a pair", all(pair, moved), estate.StepRemove, offers(invalidate)},
		{"a proved move during a pause", all(domain, moved, paused), estate.StepRemove, offers(invalidate)},
		{"a proved move with an expired password", all(domain, moved, expire, check), estate.StepRemove, offers(invalidate)},
		{"a proved move after the end of passwords", all(moved, nearDeadline, endPasswords, check), estate.StepRemove, offers(retire)},
		{"a proved move without a login left", all(moved, changePassword, spendLogins, check), estate.StepRemove, offers(retire)},
		{"a proved move during a rotation", all(pair, moved, rotationWithoutAnswer), estate.StepRemove, nil},

		{"a proved move with a forbidden module", all(set(fields{"modules": "GL,AP"}), moved, forbid(user, "AP"), check), repair, nil},
		{"a proved move at the last attempt", all(domain, moved, lastAttempt, check), repair, nil},
		{"a proved move after a missed check", all(moved, podDown, check), repair, nil},
		{"a proved move while the domain is down", all(moved, domainDown, wait(time.Minute), checkSigner), repair, nil},
		{"a proved move of a user that the directory excludes", all(domain, moved, directoryAllows("JOB_*")), repair, nil},

		{"a proved move with a rejected directory", all(domain, moved, directoryRejected, check), estate.StepRemove, offers(retire)},
		{"a proved move after a refused rotation", all(domain, readOnly, tryRotation, moved), estate.StepRemove, offers(retire)},
		{"a proved move with a locked standby", all(pair, moved, lock(standby), check), estate.StepRemove, offers(retire)},
		{"a proved move with an excluded standby", all(pair, moved, directoryAllows(user)), estate.StepRemove, offers(retire)},
		{"a proved move with a former user", all(domain, otherUser, moved), estate.StepRemove, offers(retire)},
		{"a proved move of a directory's user", all(domain, moved, userIsADirectory), estate.StepRemove, offers(retire)},
		{
			"a proved move of a user on two pods", all(domain, moved, bothPods("directories/idm"), otherPod(fields{"directory": "idm"})),
			estate.StepRemove, offers(retire),
		},
	}
}

func statesWithoutPassword() []state {
	moved := all(signed, proved, retired)
	refusedRead := all(
		patch("signers/fin", fields{"disabled": true}), try(logical.ReadOperation, "token/gl", nil), patch("signers/fin", fields{"disabled": false}),
	)
	return []state{
		{"retired without a read", all(signed, retired), estate.StepMove, nil},
		{"retired with a refused read", all(signed, retired, refusedRead, check), estate.StepMove, nil},
		{"retired before the proof", all(domain, signed, read("token/gl"), retired), estate.StepDone, nil},
		{"retired without a directory", moved, estate.StepDone, nil},
		{"retired with a directory", all(domain, moved), estate.StepDone, offers(invalidate)},
		{"retired and invalidated", all(domain, moved, put("retire/gl", fields{"invalidate": true})), estate.StepDone, nil},
		{"retired, but not invalidated", all(domain, readOnly, signed, proved, tryInvalidation, check), repair, nil},
		{
			"retired, and reset by hand", all(domain, readOnly, signed, proved, tryInvalidation, set(fields{"forget_former_users": user})),
			estate.StepDone, offers(invalidate),
		},
		{"retired with a former standby", all(pair, moved), estate.StepDone, offers(tryInvalidate)},
		{"retired with a former user", all(domain, otherUser, moved), estate.StepDone, offers(tryInvalidate)},
		{"retired with a rejected directory", all(domain, moved, directoryRejected, wait(14*time.Hour), check), estate.StepDone, nil},
		{"retired, and excluded by the directory", all(domain, moved, directoryAllows("JOB_*")), estate.StepDone, nil},

		{"a client secret", clientSecret, estate.StepSecretWorks, nil},
		{"a client secret after a read of the password", all(read("creds/gl"), clientSecret), estate.StepSecretWorks, nil},
		{"a client secret that was read", all(clientSecret, read("creds/gl")), estate.StepDone, nil},
		{"a new client secret after a read", all(clientSecret, read("creds/gl"), wait(time.Minute), newSecret), estate.StepSecretWorks, nil},
		{"a new client secret that was read", all(clientSecret, wait(time.Minute), newSecret, read("creds/gl")), estate.StepDone, nil},
		{"a client secret whose token was read", all(clientSecret, read("token/gl")), estate.StepDone, nil},
		{"a client secret whose domain is down", all(clientSecret, domainDown, check, wait(time.Hour)), estate.StepVerify, offers(checkToken)},
	}
}

func TestEngineAcceptsTheCommandsOfEachStep(t *testing.T) {
	t.Parallel()
	for _, s := range states() {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				m.AddOAuthClient(mounttest.OAuthID, mounttest.OAuthSecret)
				s.story(m)

				step, commands, text := shownStep(m)

				if step != s.step || !slices.EqualFunc(commands, s.commands, strings.HasSuffix) {
					m.T.Errorf("got the step %q with %q, want %q with %q. The page says: %s", step, commands, s.step, s.commands, text)
				}
				// The alternative is a dry run, so run it first, while the state is still the one that the page shows.
				for _, line := range slices.Backward(commands) {
					run(m, line)
				}
			})
		})
	}
}

func TestEachStepOfThePageHasAState(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()

	steps := stepsByLabel(m)

	if len(steps) <= len(estate.MigrationSteps()) {
		t.Fatalf("the page offers the steps %v, want those of package estate and %s", steps, repair)
	}
	for _, step := range steps {
		if !slices.ContainsFunc(states(), func(s state) bool { return s.step == step }) {
			t.Errorf("no state has the step %q", step)
		}
	}
}
