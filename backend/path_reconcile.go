package backend

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/input"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// actionRelease is the reconcile action that logs in once, to end a hold on the account's logins or to continue a rotation.
const actionRelease = "release"

func reconcileActions() []string {
	actions := []string{actionRelease}
	for _, action := range account.ReconcileActions() {
		actions = append(actions, string(action))
	}
	return actions
}

func reconcileFields(noun string) map[string]*framework.FieldSchema {
	var allowed []any
	for _, action := range reconcileActions() {
		allowed = append(allowed, action)
	}

	return map[string]*framework.FieldSchema{
		"name": nameField(noun),
		"action": {
			Type:          framework.TypeString,
			AllowedValues: allowed,
			Description: "What to do. Required. release ends the hold and logs in once. use_current, use_pending and use_previous tell the " +
				"engine which of its stored passwords is valid. adopt stores a password that somebody set by hand.",
		},
		"password": {
			Type:         framework.TypeString,
			Description:  "For adopt: the password that is valid in Oracle. It may be the password that is already stored. Write-only.",
			DisplayAttrs: &framework.DisplayAttributes{Name: "Password", Sensitive: true},
		},
		"count_reset": {
			Type: framework.TypeBool,
			Description: "Confirm that Oracle has reset this user's failed-login counter to 0 (default false). That happens when the account is " +
				"locked and unlocked, or when somebody signs in with the right password. The engine then forgets the failed logins that " +
				"applications reported, and all other failed logins that are older than operator_login_window.",
		},
	}
}

func pathReconcile(b *backend) *framework.Path {
	fields := reconcileFields("integration")
	fields["account"] = &framework.FieldSchema{
		Type:          framework.TypeString,
		AllowedValues: []any{string(account.SideCurrent), string(account.SideStandby)},
		Description:   "For a pair: the account to reconcile, current (default) or standby.",
	}

	fields["dry_run"] = &framework.FieldSchema{
		Type:        framework.TypeBool,
		Description: "For release: only test whether the lockout guard allows the login (default false).",
	}

	return &framework.Path{
		Pattern: nounReconcile + "/" + namePattern + "$",
		Fields:  fields,
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.UpdateOperation: newOperation(b.reconcile, primaryNode, "reconcile", "integration",
				"Release a hold or name the valid password, and return the status.",
				responses("The status after the change.", statusSchema())),
		},
		HelpSynopsis: "Release a hold, tell the engine which password is valid, or store a password that somebody set by hand.",
		HelpDescription: `
After a failed login, the engine stops logging in, because about five failures lock the
account. Look at the account in Fusion first. If the stored password is right, use
action=release. The engine then logs in once, which counts against operator_login_budget, and
resumes if Oracle accepts the login. For about an hour after an unlock, Oracle's API can reject
the right password. The engine then tries once more when unlock_delay is over.

After four failed logins in a row, including those that a proxy reported, no action sends a
login, and the engine does not try again. Lock and unlock the account or sign in once with
the right password, then add count_reset=true.

In the state unresolved, it is unclear which password is valid after a rotation, and the engine
keeps every password that may be valid. Name the valid password with use_current, use_pending,
use_previous or adopt. Each of these actions logs in once, and changes nothing if Oracle rejects
the password.

    vault write oracle-financials/reconcile/gl-prod action=release
    vault write oracle-financials/reconcile/gl-prod action=use_pending
    vault write oracle-financials/reconcile/gl-prod action=adopt password=@password.txt
    vault write oracle-financials/reconcile/gl-prod action=use_current account=standby
    vault write oracle-financials/reconcile/gl-prod action=release count_reset=true
`,
	}
}

// checkReconcilable returns an error if the integration has no login to which the action could apply.
func checkReconcilable(s account.Snapshot, action string) error {
	name := s.Integration.Name
	switch {
	case s.Integration.Watched && s.Unreadable == nil: // a release repairs a damaged count of failed logins, and then sends no login
		return errWatched(name)
	case action == actionRelease:
		return nil
	case s.TokenLoginKind() == account.LoginByClientSecret:
		return usererror.New(usererror.NoPassword,
			"this integration has a client secret: to store a new one, run `vault patch MOUNT/integrations/%s client_secret=@FILE`", name)
	case s.Integration.NoPassword:
		return usererror.New(usererror.NoPassword,
			"this integration has no password to reconcile: to give it one again, run `vault patch MOUNT/integrations/%s password=@FILE`", name)
	}
	return nil
}

// reconcile releases a hold on an account's logins, or stores the password that an operator names as valid.
func (b *backend) reconcile(ctx context.Context, req request) (*logical.Response, error) {
	action := get(req.fields, "action", "")
	if !slices.Contains(reconcileActions(), action) {
		return nil, errUnknownAction()
	}
	side := account.Side(get(req.fields, "account", string(account.SideCurrent)))
	if side != account.SideCurrent && side != account.SideStandby {
		return nil, usererror.BadRequest("account must be current or standby")
	}

	snapshot, found := b.cache.Snapshot(req.name)
	if !found {
		return nil, usererror.UnknownIntegration(req.name)
	}
	if err := checkReconcilable(snapshot, action); err != nil {
		return nil, err
	}

	reconciled := snapshot
	if side == account.SideStandby {
		if snapshot.Standby == nil {
			return nil, usererror.BadRequest("this integration has no standby account: omit account")
		}
		reconciled = *snapshot.Standby
	}

	if get(req.fields, "dry_run", false) {
		if err := dryRunRelease(req.fields, reconciled, side); err != nil {
			return nil, err
		}
		return b.statusOf(req)
	}

	// Apply count_reset first: it drops recorded failed logins, for which the lockout guard could otherwise deny the login below.
	if get(req.fields, "count_reset", false) {
		done, err := b.engine.RecordCountReset(ctx, reconciled.Integration.Account(), reconciled.Policy)
		if err != nil {
			return nil, err
		}
		defer done()
	}
	if action == actionRelease {
		return b.release(ctx, req, snapshot, side)
	}

	// The actions other than release name the valid password, which the engine tests with one login.
	owner := account.PasswordOwner{Kind: account.OwnerIntegration, Name: req.name}
	options, err := parseReconcileOptions(req.fields, owner, side)
	if err != nil {
		return nil, err
	}
	options.Actor = req.actor
	dateRemark, err := b.reconcilePassword(ctx, owner, options, snapshot.Integration.ServerURL)
	if err != nil {
		return nil, err
	}

	answer, err := b.statusOf(req)
	if err != nil {
		return nil, err
	}

	after, _ := b.cache.Snapshot(req.name)
	sameVersion := after.Integration.CredentialVersion == snapshot.Integration.CredentialVersion
	adoptedStoredPassword := options.Action == account.Adopt && side == account.SideCurrent && sameVersion
	if adoptedStoredPassword {
		answer = withWarnings(answer, samePasswordWarnings(after, clock.Now()))
	}

	// dateRemark is about the password of the reconciled account, so its warning needs the snapshot of that account.
	if side == account.SideStandby && after.Standby != nil {
		after = *after.Standby
	}
	return withWarnings(answer, accountDateWarnings(dateRemark, after)), nil
}

// dryRunRelease performs the dry run of action=release: it returns an error if the lockout guard would deny the login.
func dryRunRelease(f fields, snapshot account.Snapshot, side account.Side) error {
	if get(f, "action", "") != actionRelease {
		return usererror.BadRequest("dry_run is allowed only with action=release")
	}

	if decision := snapshot.AllowRelease(get(f, "count_reset", false), clock.Now()); decision.Denial != lockout.Allowed {
		owner := account.PasswordOwner{Kind: account.OwnerIntegration, Name: snapshot.Integration.Name}
		return usererror.LoginDenied(decision.Denial, "no login would be sent, because %s", wording.DenialTextFor(owner, decision, side))
	}
	return nil
}

// parseReconcileOptions parses the request's fields action and password, with which an operator tells the engine which password is valid.
func parseReconcileOptions(f fields, owner account.PasswordOwner, side account.Side) (account.ReconcileOptions, error) {
	action := account.ReconcileAction(get(f, "action", ""))
	sent := get(f, "password", "")
	switch {
	case !slices.Contains(account.ReconcileActions(), action):
		return account.ReconcileOptions{}, errUnknownAction()
	case action == account.Adopt && sent == "":
		return account.ReconcileOptions{}, usererror.BadRequest("action=adopt needs password. To log in with the stored password instead, run "+
			"`%s`. If the stored password is wrong and nobody knows the valid one, set a new password in Fusion, "+
			"and adopt the new password", wording.ReleaseCommand(owner, side))
	case action != account.Adopt && sent != "":
		return account.ReconcileOptions{}, usererror.BadRequest("password is allowed only with action=adopt")
	}
	return account.ReconcileOptions{Action: action, Side: side, Password: secret.New(sent)}, input.CheckSecret("password", sent)
}

func errUnknownAction() error {
	return usererror.BadRequest("action is required and must be one of %s", strings.Join(reconcileActions(), ", "))
}

// reconcilePassword logs in with the password that the operator named. If Oracle accepts the password, reconcilePassword stores it and
// returns a remark on how its date was determined. Otherwise the error explains why nothing changed.
func (b *backend) reconcilePassword(
	ctx context.Context, owner account.PasswordOwner, o account.ReconcileOptions, serverURL string,
) (account.DateRemark, error) {
	result, err := b.engine.Reconcile(ctx, owner, o)
	return result.PasswordDateRemark, reconcileError(result, err, owner, o, serverURL)
}

// reconcileError returns the error for a result of Reconcile, or nil if the password was stored.
func reconcileError(result rotation.ReconcileResult, err error, owner account.PasswordOwner, o account.ReconcileOptions, serverURL string) error {
	switch {
	case errors.Is(err, rotation.ErrRunning), errors.Is(err, store.ErrConcurrentChange):
		return usererror.New(usererror.RotationOpen, "nothing changed, because a rotation is running. Try again when `vault read MOUNT/%s` shows "+
			"that it has ended", owner.StatusPath())
	case err != nil:
		return err
	case result.ChosenPasswordMissing:
		return usererror.New(usererror.NoPassword, "nothing changed, because the engine has no such password. For the next step, run `vault read "+
			"MOUNT/%s`, or set a password by hand in Oracle and send it with action=adopt", owner.StatusPath())
	case result.Decision.Denial != lockout.Allowed && result.CanUseWriteInstead:
		// The login to test a new password was denied. The advice can offer a write with verify_connection=false, which needs no login.
		return usererror.LoginDenied(result.Decision.Denial, "nothing changed and no login was sent, because %s",
			wording.AdoptionDenialText(owner, result.Decision, o.Side))
	case result.Decision.Denial != lockout.Allowed:
		return usererror.LoginDenied(result.Decision.Denial, "nothing changed and no "+
			"login was sent, because %s", wording.DenialTextFor(owner, result.Decision, o.Side))
	}

	// The lockout guard allowed the login, so the error depends on Oracle's response.
	switch result.Findings.Login {
	case oracle.LoginAccepted:
		return nil
	case oracle.LoginRefused:
		return usererror.New(usererror.LoginRefused, "%s", wording.Paragraph(
			"nothing changed, because Oracle rejected this password (HTTP 401).",
			wording.Quote(result.Findings.Cause.Detail),
			"About five failed logins lock the account, so look at it in Fusion before you try again.",
			"After an unlock, wait an hour, then run `vault read MOUNT/"+owner.StatusPath()+"`"))
	case oracle.LoginUnanswered:
		return usererror.New(usererror.LoginUnanswered, "nothing changed, because %s Oracle may have received the login, "+
			"so it counts against operator_login_budget.",
			wording.PodUnreachableMessage(result.Findings, serverURL))
	case oracle.LoginUnproved: // handled by the return statement after the switch
	}

	return usererror.ThrottledIf(result.Findings.Cause.Throttled(),
		usererror.New(usererror.Unreachable, "nothing changed, because %s", wording.PodUnreachableMessage(result.Findings, serverURL)))
}

// release handles action=release. If the account has an unfinished rotation, release continues the rotation. Otherwise it runs a check with
// the stored password. The login counts against operator_login_budget.
func (b *backend) release(ctx context.Context, req request, snapshot account.Snapshot, side account.Side) (*logical.Response, error) {
	if _, sent := req.fields["password"]; sent {
		return nil, usererror.BadRequest("password is allowed only with action=adopt")
	}

	// A pair's rotation changes its standby.
	rotatingSide := account.SideCurrent
	if snapshot.Standby != nil {
		rotatingSide = account.SideStandby
	}
	if !snapshot.Integration.Rotation.MayHaveChangedPassword() || side != rotatingSide {
		return b.checkNow(ctx, req, rotation.CheckRequest{Trigger: rotation.TriggerRelease, SideToRelease: side})
	}

	owner := account.PasswordOwner{Kind: account.OwnerIntegration, Name: req.name}
	outcome, err := b.engine.Resume(ctx, owner, rotation.RotateOptions{By: lockout.ByOperator, Actor: req.actor})
	if err != nil && !errors.Is(err, rotation.ErrRunning) {
		return nil, err
	}

	answer, statusErr := b.statusOf(req)
	if statusErr == nil {
		b.addRotationOutcome(answer, req.name, unknownVersion, outcome, err)
	}
	return answer, statusErr
}
