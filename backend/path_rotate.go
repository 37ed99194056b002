package backend

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation"
)

func pathRotate(b *backend) *framework.Path {
	return &framework.Path{
		Pattern: nounRotate + "/" + namePattern + "$",
		Fields: map[string]*framework.FieldSchema{
			"name": nameField("integration"),
			"cas": {Type: framework.TypeInt, Description: "Rotate only if this number equals the current credential_version. Sending cas also " +
				"confirms the rotation, as force=true does."},
			"force": {
				Type:        framework.TypeBool,
				Description: "Confirm the rotation even though applications may still use the password that it replaces (default false).",
			},
			"dry_run": dryRunField(),
		},
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.UpdateOperation: newOperation(b.rotate, primaryNode, "rotate", "integration",
				"Rotate the password now and return the status.", responses("The status after the rotation.", statusSchema())),
		},
		HelpSynopsis: "Rotate the password now: generate it, set it in Oracle, verify it, and serve it.",
		HelpDescription: `
The engine stores the new password before it sends it to Oracle. creds/ returns the new password
as soon as a login has verified it. For a single account that was rotated before, creds/ returns
the new password as soon as Oracle has confirmed the change. While it is unknown whether Oracle
has changed a single account's password, a read of creds/ waits for up to ten seconds, and then
returns 503.

The response is the status, without the password. It has rotated=true if the rotation has
finished, or else a warning that says why not. An unfinished rotation continues in the
background, and rotation_phase in the status shows its progress. If the password certainly did
not change, the response is an error with the reason.

A rotation needs a directory on the integration (or self_managed), and a stored password that
has worked before. With a directory, a rotation also restores access if the password in Oracle
was changed and lost. The first rotation of a single account also needs a response from the pod,
unless the integration is disabled.

If the integration has auto_rotate=false, you must confirm every new rotation with force=true or
cas, because applications with their own copy of the password would lock the account. You must
also confirm a rotation that replaces a pair's previous password while its ttl has more than a
minute left, unless one of the pair's passwords no longer works. Confirm a pair with cas, so that
a repeated request does not replace the other password too. A disabled integration needs no
confirmation.

    vault write -f oracle-financials/rotate/gl-prod
    vault write oracle-financials/rotate/gl-prod cas=3
`,
	}
}

func (b *backend) rotate(ctx context.Context, req request) (*logical.Response, error) {
	snapshot, found := b.cache.Snapshot(req.name)
	if !found {
		return nil, usererror.UnknownIntegration(req.name)
	}
	if snapshot.Integration.Watched {
		return nil, errWatched(req.name)
	}

	versionBefore := snapshot.Integration.CredentialVersion
	cas, hasCAS := req.fields["cas"].(int)
	if hasCAS && cas != versionBefore {
		return nil, usererror.New(usererror.CASMismatch, "nothing was rotated, because cas does not match. credential_version is now %d, so "+
			"somebody may have rotated already. To see what is left to do, run `vault read MOUNT/status/%s`", versionBefore, req.name)
	}
	if err := checkHasRotatablePassword(snapshot); err != nil {
		return nil, err
	}

	owner := account.PasswordOwner{Kind: account.OwnerIntegration, Name: req.name}
	risks := append(rotationRiskWarnings(snapshot), b.cachedPasswordWarnings(snapshot)...) // before the rotation changes the version

	confirmed := hasCAS || get(req.fields, "force", false)
	var unconfirmed error
	if !confirmed {
		unconfirmed = checkNobodyHoldsPassword(snapshot, clock.Now())
	}
	if unconfirmed != nil || get(req.fields, "dry_run", false) { // ask for a confirmation only if the rotation is possible
		outcome, err := b.engine.PlanRotation(ctx, owner)
		if err := cmp.Or(err, notRotatedError(owner, snapshot, outcome), unconfirmed); err != nil {
			return nil, err
		}
		answer, err := b.statusOf(req)
		return withWarnings(answer, risks), err
	}

	outcome, err := b.engine.RotateNow(ctx, owner, rotation.RotateOptions{
		By:    lockout.ByOperator,
		Actor: req.actor,
		Precondition: func(c account.Credential) error {
			// The integration may have changed since the snapshot.
			switch {
			case hasCAS && cas != c.Integration.CredentialVersion:
				return usererror.New(usererror.CASMismatch, "cas no longer matches, because somebody wrote or rotated the integration at the "+
					"same time. To see what changed, run `vault read MOUNT/integrations/%s`", req.name)
			case !confirmed && (account.Snapshot{Integration: c.Integration}).RotationEndsCopies():
				return usererror.New(usererror.PasswordNeeded, "no new rotation was started, because the open rotation has just ended, or "+
					"auto_rotate was just turned off. To see the result, run `vault read MOUNT/status/%s`", req.name)
			}
			return nil
		},
	})
	alreadyRunning := errors.Is(err, rotation.ErrRunning)
	if err != nil && !alreadyRunning {
		return nil, err
	}

	// A rotation that is over and has changed nothing is an error. Any other result is a status with warnings.
	if after, _ := b.cache.Snapshot(req.name); !alreadyRunning && after.Integration.Rotation.Phase == account.PhaseIdle {
		if err := notRotatedError(owner, after, outcome); err != nil {
			return nil, err
		}
	}

	answer, statusErr := b.statusOf(req)
	if statusErr != nil {
		return nil, statusErr
	}
	b.addRotationOutcome(answer, req.name, versionBefore, outcome, err)
	if alreadyRunning {
		return answer, nil
	}

	return withWarnings(answer, risks), nil
}

// cachedPasswordWarnings returns a warning if applications may have cached the password that the next rotation ends.
func (b *backend) cachedPasswordWarnings(s account.Snapshot) []string {
	name := s.Integration.Name
	servedUntil := b.cache.ReadersMayCacheUntil(name, s.VersionNextRotationEnds())
	if !clock.Now().Before(servedUntil) {
		return nil
	}
	return []string{fmt.Sprintf("this rotation replaces a password that was served with a ttl until %s. Let applications get the new password as "+
		"soon as `vault read MOUNT/creds/%s` returns it, because their logins with the old password can lock the account", clock.Stamp(servedUntil), name)}
}

// checkHasRotatablePassword returns an error if the integration has no password, or if it is not known which one is valid.
func checkHasRotatablePassword(s account.Snapshot) error {
	name := s.Integration.Name
	switch {
	case s.TokenLoginKind() == account.LoginByClientSecret:
		return usererror.New(usererror.NoPassword, "nothing was rotated, because %s", regenerateAdvice(name))
	case s.Integration.NoPassword:
		return usererror.New(usererror.NoPassword,
			"nothing was rotated, because this integration has no password. To replace its signer's key, run `vault write -f MOUNT/signers/%s/rotate`",
			s.Token.SignerName)
	case s.Integration.Rotation.Phase == account.PhaseUnresolved:
		return usererror.New(usererror.RotationOpen, "nothing was rotated, because the last rotation is unresolved. For the next step, run "+
			"`vault read MOUNT/status/%s`", name)
	}
	return nil
}

// checkNobodyHoldsPassword returns an error if the rotation would end a password that applications may still hold.
func checkNobodyHoldsPassword(s account.Snapshot, now time.Time) error {
	s.Mount = shell.AnyMount
	confirmed := wording.RotateCommand(s)

	switch {
	case s.RotationEndsCachedPassword(now):
		return usererror.New(usererror.PasswordNeeded, "nothing was rotated, because applications may use the previous password of the pair, "+
			"which belongs to %s, until %s. They would lock that account, so wait until then. When no application has that password, or after a "+
			"leak, run `%s`", s.Standby.Integration.Username, clock.Stamp(s.StandbyCachedUntil), confirmed)
	case s.RotationEndsCopies():
		return usererror.New(usererror.PasswordNeeded, "nothing was rotated, because auto_rotate is false. Applications may keep their own copy "+
			"of the password of %s, and would lock the account with it. When no running application has such a copy, run `%s`",
			s.AccountToRotate().Integration.Username, confirmed)
	}
	return nil
}

// rotationRiskWarnings returns a warning for each way in which a requested rotation is known to endanger applications.
func rotationRiskWarnings(s account.Snapshot) (warnings []string) {
	if lacking := s.StandbyLacks(); len(lacking) > 0 {
		warnings = append(warnings, "the last check of the account that becomes current showed that it "+wording.MissingAccessText(lacking))
	}
	if s.Frozen() {
		warnings = append(warnings, "the policy "+s.Integration.Policy+" has frozen scheduled rotations, but that does not stop a rotation "+
			"that you request. Make sure that applications can take a new password now")
	}
	if s.Integration.NoAutoRotate {
		warnings = append(warnings, "auto_rotate is false, so applications may keep a copy of the password, and lock the account with it after a "+
			"rotation. Give them the new password from `vault read MOUNT/creds/"+s.Integration.Name+"`")
	}
	return warnings
}

// unknownVersion is a versionBefore for addRotationOutcome that equals no credential version. It makes that method ignore whether the
// version has changed, and judge the rotation by its phase and outcome alone.
const unknownVersion = -1

// addRotationOutcome marks a finished rotation in the answer, or warns that the rotation failed, is unfinished or was already running.
func (b *backend) addRotationOutcome(answer *logical.Response, name string, versionBefore int, outcome rotation.Outcome, rotateErr error) {
	markRotated(answer, outcome)
	markDenied(answer, outcome.Denial)

	snapshot, _ := b.cache.Snapshot(name)
	phase := snapshot.Integration.Rotation.Phase
	sameVersion := snapshot.Integration.CredentialVersion == versionBefore

	switch {
	case errors.Is(rotateErr, rotation.ErrRunning):
		answer.AddWarning("a rotation is already running, so no second one was started")
	case outcome.Failure != account.NoFailure:
		why := wording.RotationFailureText(snapshot, outcome.Failure, clock.Now())
		setButUntested := phase == account.PhaseUnverified && snapshot.Integration.Rotation.NewPasswordRefusals == 0
		if setButUntested {
			why = "Oracle reported that it set the new password, but no login could test it"
		}
		why = failureWithDetail(why, outcome)

		owner := account.PasswordOwner{Kind: account.OwnerIntegration, Name: name}
		answer.AddWarning("not rotated: " + why + wording.RotationFailureAdvice(owner, outcome.Failure, snapshot.Integration))
		if outcome.Denial != lockout.Allowed {
			answer.AddWarning("no login was sent, because " + wording.DenialText(lockout.Decision{Denial: outcome.Denial, Until: outcome.RetryAt}))
		}
	case phase == account.PhaseIdle && sameVersion && len(snapshot.StandbyLacks()) > 0:
		answer.AddWarning("not rotated, because the standby account " + wording.MissingAccessText(snapshot.StandbyLacks()) + ". The standby " +
			"account keeps its new password. To make that account current anyway, rotate again")
	case phase != account.PhaseIdle || sameVersion:
		answer.AddWarning("the rotation continues: to see its progress, run `vault read -field=rotation_phase MOUNT/status/" + name + "`")
	}
}
