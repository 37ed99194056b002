package backend

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/rotation"
)

func pathCheck(b *backend) *framework.Path {
	return &framework.Path{
		Pattern: nounCheck + "/" + namePattern + "$",
		Fields: map[string]*framework.FieldSchema{
			"name": nameField("integration"),
			"least_privilege": {
				Type:        framework.TypeBool,
				Description: "Also query the modules that are not selected, and report those that the user can read (default false).",
			},
			"force": {
				Type: framework.TypeBool,
				Description: "Log in once even if the lockout guard has stopped the engine's logins (default false). " +
					"The login counts against operator_login_budget.",
			},
		},
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.UpdateOperation: newOperation(b.check, primaryNode, "check", "integration",
				"Check one integration now and return its status.", responses("The status after the check.", statusSchema())),
		},
		HelpSynopsis: "Check one integration now. The engine logs in once, and reads one row from each module.",
		HelpDescription: `
About five failed logins are assumed to lock an account. After one failed login, the engine
therefore waits for hold_period before it tries once more. During this wait, which is called a
hold, a check does not log in unless you send force=true. The check returns the status with a
warning instead.

If the integration has a directory, the engine asks the directory first. The engine does not log
in while one more failure would lock the account.

    vault write -f oracle-financials/check/gl-prod
    vault write oracle-financials/check/gl-prod least_privilege=true
    vault write oracle-financials/check/gl-prod force=true
`,
	}
}

func (b *backend) check(ctx context.Context, req request) (*logical.Response, error) {
	trigger := rotation.TriggerRequest
	if get(req.fields, "force", false) {
		trigger = rotation.TriggerForce
	}
	return b.checkNow(ctx, req, rotation.CheckRequest{Trigger: trigger, LeastPrivilege: get(req.fields, "least_privilege", false)})
}

// checkNow runs a check that an operator requested and returns the status.
func (b *backend) checkNow(ctx context.Context, req request, check rotation.CheckRequest) (*logical.Response, error) {
	check.Name = req.name
	check.Actor = req.actor
	by := check.Trigger.Initiator()

	before, found := b.cache.Snapshot(req.name)
	if before.Unreadable != nil {
		answer, err := b.statusOf(req)
		if err == nil {
			markCheckInconclusive(answer, "no check was made, because storage cannot read "+before.Unreadable.What)
		}
		return answer, err
	}

	// A pair rotates its standby, so its current account can be checked during a rotation. A single account cannot.
	if found && before.Integration.Rotation.MayHaveChangedPassword() && before.Standby == nil {
		return b.resumeRotation(ctx, req, by)
	}

	began := clock.Now()
	decision, err := b.engine.Check(ctx, check)
	if err != nil {
		return nil, err
	}

	answer, err := b.statusOf(req)
	if err != nil {
		return nil, err
	}

	// The status alone does not show whether this check produced it, so warn if the check had no result or was refused.
	snapshot, _ := b.cache.Snapshot(req.name)
	markDenied(answer, decision.Denial)
	if why := noResultText(snapshot, check.SideToRelease, decision, began); why != "" {
		markCheckInconclusive(answer, why)
	} else if by == lockout.ByOperator && snapshot.LastLoginRefused(check.SideToRelease) {
		answer.AddWarning("Oracle rejected the login (HTTP 401), and about five failed logins lock the account. Do not run this command again. " +
			"Follow the message in the status instead")
	}
	if warning := wording.TokenCheckTimeoutWarning(snapshot, began); warning != "" {
		answer.AddWarning(warning)
	}

	return answer, nil
}

// noResultText says why a check that began at the given time has left a credential unverified, or returns "". An empty side means that the
// check was for every account of the integration s.
func noResultText(s account.Snapshot, side account.Side, decision lockout.Decision, began time.Time) string {
	if decision.Denial == lockout.Allowed {
		return wording.InconclusiveCheckText(s, side, began)
	}

	// Without a side, the advice only says to read the status. For a single account it can name the command that repairs it.
	if s.Standby == nil {
		side = account.SideCurrent
	}
	owner := account.PasswordOwner{Kind: account.OwnerIntegration, Name: s.Integration.Name}
	return "no login was sent, because " + wording.DenialTextFor(owner, decision, side)
}

// markCheckInconclusive records in the response that a requested check had no result: it sets no_result for programs, and adds why as a warning.
func markCheckInconclusive(answer *logical.Response, why string) {
	answer.Data["no_result"] = true
	answer.AddWarning(why)
}

// markDenied sets the field denial in the response, if the lockout guard has denied the request's login.
func markDenied(answer *logical.Response, denial lockout.Denial) {
	addTexts(answer.Data, map[string]string{"denial": string(denial)})
}

// resumeRotation continues an unfinished rotation and returns the status. It runs instead of a requested check, because the rotation verifies
// the password anyway.
func (b *backend) resumeRotation(ctx context.Context, req request, by lockout.Initiator) (*logical.Response, error) {
	owner := account.PasswordOwner{Kind: account.OwnerIntegration, Name: req.name}
	outcome, err := b.engine.Resume(ctx, owner, rotation.RotateOptions{By: by, Actor: req.actor})
	if err != nil && !errors.Is(err, rotation.ErrRunning) {
		return nil, err
	}
	answer, statusErr := b.statusOf(req)
	if statusErr == nil && (err != nil || outcome.Failure != account.NoFailure) {
		decision := lockout.Decision{Denial: cmp.Or(outcome.Denial, lockout.DenyRotationUnderWay), Until: outcome.RetryAt}
		markDenied(answer, decision.Denial)
		markCheckInconclusive(answer, "no check was made, because "+wording.DenialTextFor(owner, decision, ""))
	}
	return answer, statusErr
}
