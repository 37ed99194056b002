package backend

import (
	"context"
	"slices"
	"time"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// policyField describes one field of a policy.
//
// To add a field, declare it in account.Policy, with a default in DefaultPolicy and bounds in Validate, and add a row to policyRows.
// Include it in CheckScheduleKey if it affects check times, or in RotationScheduleKey if it affects rotation times. Then run make docs
// and update the list in test/e2e/engine/openapi_test.go. Only mutually exclusive fields need code in policy_merge.go.
type policyField struct {
	name         string
	valuePointer func(*account.Policy) any // returns a pointer to the field
	omitZero     bool                      // if true, responses omit the field when its value is zero
	description  string
}

// policyRows returns a policyField for each field of a policy. The unnamed boolean in each row is policyField.omitZero.
func policyRows() []policyField {
	return []policyField{
		{
			"check_period", func(p *account.Policy) any { return &p.CheckPeriod }, true,
			"Interval between checks, at least 1m (default 15m). Cannot be combined with check_schedule.",
		},
		{
			"check_schedule", func(p *account.Policy) any { return &p.CheckSchedule }, true,
			"Times of the checks, as a five-field cron expression in UTC, such as 0 6 * * 1-5. Cannot be combined with check_period.",
		},
		{
			"password_max_age", func(p *account.Policy) any { return &p.PasswordMaxAge }, false,
			"Age at which Oracle expires the password (default 90d), or 0 for never. Fusion's Security Console shows this age in the user's " +
				"category. If the policy named default has a shorter age, a new policy starts with that age.",
		},
		{
			"client_secret_max_age", func(p *account.Policy) any { return &p.ClientSecretMaxAge }, true,
			"Age at which you want to replace the client secret of an integration or directory (default 0: no limit). The status begins to warn " +
				"when less than expiry_warning is left.",
		},
		{
			"expiry_warning", func(p *account.Policy) any { return &p.ExpiryWarning }, false,
			"How long before its expiry a password is shown as expiring (default 14d). If the identity domain warns earlier, the engine uses the " +
				"domain's period.",
		},
		{
			"failure_threshold", func(p *account.Policy) any { return &p.FailureThreshold }, false,
			"How many checks in a row must fail to reach Oracle before the integration is shown as unreachable (default 3).",
		},
		{
			"login_failure_budget", func(p *account.Policy) any { return &p.LoginFailureBudget }, false,
			"How many failed logins in a row the engine may cause, 1 or 2 (default 2).",
		},
		{
			"operator_login_budget", func(p *account.Policy) any { return &p.OperatorLoginBudget }, false,
			"How many more failed logins operators may cause within operator_login_window, 1 or 2 (default 2).",
		},
		{
			"operator_login_window", func(p *account.Policy) any { return &p.OperatorLoginWindow }, false,
			"Time window of operator_login_budget, at least 1m (default 1h).",
		},
		{
			"hold_period", func(p *account.Policy) any { return &p.HoldPeriod }, false,
			"How long the engine waits after a failed login before it tries once more, at least 1m (default 24h). With 0, the engine does not " +
				"try again. If an identity domain shows that more than three attempts are left, the engine waits at most an hour.",
		},
		{
			"unlock_delay", func(p *account.Policy) any { return &p.UnlockDelay }, false,
			"How long the engine waits to log in again after a directory shows an unlock (default 1h, 0 allowed). Oracle's API can reject the " +
				"right password for a while after an unlock.",
		},
		{
			"rotation_period", func(p *account.Policy) any { return &p.RotationPeriod }, true,
			"Interval between rotations, at least 1m (default 0: none). Writing this field clears rotation_schedule.",
		},
		{
			"rotation_schedule", func(p *account.Policy) any { return &p.RotationSchedule }, true,
			"Times of the rotations, as a five-field cron expression in UTC, such as 0 2 1 * * (default: none). Writing it clears rotation_period.",
		},
		{
			"rotation_window", func(p *account.Policy) any { return &p.RotationWindow }, true,
			"How late a rotation may still start after its time in rotation_schedule, at least 1h. A rotation that misses this window waits for " +
				"the next scheduled time (default: no window, so a missed rotation runs late).",
		},
		{
			"rotate_before_expiry", func(p *account.Policy) any { return &p.RotateBeforeExpiry }, false,
			"Rotate the password this long before it expires, at least 1m (default 0: the expiry causes no rotation). Must be shorter than password_max_age.",
		},
		{
			"disable_automated_rotation", func(p *account.Policy) any { return &p.DisableAutomatedRotation }, false,
			"Stop all scheduled rotations (default false). rotate/ still works.",
		},
		{
			"password_policy", func(p *account.Policy) any { return &p.PasswordPolicy }, true,
			"Name of the Vault password policy (sys/policies/password/) that generates new passwords (default: the built-in generator).",
		},
		{
			"password_length", func(p *account.Policy) any { return &p.PasswordLength }, false,
			"Length of passwords from the built-in generator, 16 to 64 (default 24).",
		},
	}
}

// kind returns the field's type in Vault's framework.
func (f policyField) kind() framework.FieldType {
	switch f.valuePointer(&account.Policy{}).(type) {
	case *time.Duration:
		return framework.TypeDurationSecond
	case *int:
		return framework.TypeInt
	case *bool:
		return framework.TypeBool
	}
	return framework.TypeString
}

// merge applies the request's value to p. Null restores the default, and an omitted field is unchanged.
func (f policyField) merge(p *account.Policy, sent fields) {
	byDefault := account.DefaultPolicy()
	switch target := f.valuePointer(p).(type) {
	case *time.Duration:
		mergeField(sent, f, target, &byDefault)
	case *int:
		mergeField(sent, f, target, &byDefault)
	case *bool:
		mergeField(sent, f, target, &byDefault)
	case *string:
		mergeField(sent, f, target, &byDefault)
	}
}

func mergeField[T any](sent fields, f policyField, target *T, byDefault *account.Policy) {
	usual, _ := f.valuePointer(byDefault).(*T)
	applyField(sent, f.name, target, *usual)
}

// read returns the field's value in p, or nil if the response should omit the field.
func (f policyField) read(p account.Policy) any {
	switch value := f.valuePointer(&p).(type) {
	case *time.Duration:
		if *value != 0 || !f.omitZero {
			return seconds(*value)
		}
	case *int:
		return *value
	case *bool:
		return *value
	case *string:
		if *value != "" || !f.omitZero {
			return *value
		}
	}

	return nil
}

func policyFields() map[string]*framework.FieldSchema {
	all := map[string]*framework.FieldSchema{"durations": durationsSummaryField()}
	for _, f := range policyRows() {
		all[f.name] = &framework.FieldSchema{Type: f.kind(), Description: f.description}
	}
	return all
}

func pathPolicies(b *backend) *framework.Path {
	content := policyFields()
	fields := policyFields()
	fields["name"] = nameField("policy")
	write := func(verb, summary string) *framework.PathOperation {
		return newOperation(b.policyWrite, activeNode, verb, "policy", summary, emptyOrWarningResponses())
	}

	// OpenAPI shows create and update as one POST with a single summary, so the summary must describe both.
	const summary = "Create or change a policy. Omitted fields keep their values."
	return &framework.Path{
		Pattern:        nounPolicies + "/" + namePattern + "$",
		Fields:         fields,
		ExistenceCheck: existenceCheck(b, b.cache.Policy),
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.CreateOperation: write("create", summary),
			logical.UpdateOperation: write("update", summary),
			logical.PatchOperation:  write("patch", "Change a policy. null restores a field's default."),
			logical.ReadOperation: newOperation(b.policyRead, anyNode, "read", "policy",
				"Read a policy.", responses("The policy.", content)),
			logical.DeleteOperation: newOperation(b.policyDelete, activeNode, "delete", "policy",
				"Delete a policy that no integration or directory uses.", emptyOrWarningResponses()),
		},
		HelpSynopsis: "Times of checks and rotations, expiry warnings, and the limits for failed logins.",
		HelpDescription: `
The policy "default" always exists, and deleting it restores its default values. Changes take
effect at once.

A policy rotates passwords only if it has rotation_period, rotation_schedule or
rotate_before_expiry. If the policy has several of these fields, the earliest time applies. A
manual rotation restarts rotation_period. If the policy has rotation_period but no
rotate_before_expiry, the engine rotates a manually stored password at least three days before
it expires.

To spread the load, integrations with the same policy rotate at slightly different times. If
Vault was down when a rotation was due, the engine rotates once soon afterwards, unless
rotation_window has ended.

On Vault Enterprise, the engine also registers rotation_period and rotation_schedule with
Vault's rotation manager. If the registration fails, the write returns a warning, and the
engine's own schedule still rotates the passwords.

    vault write oracle-financials/policies/critical check_period=5m expiry_warning=21d
    vault patch oracle-financials/integrations/gl-prod policy=critical
    vault write oracle-financials/policies/prod rotate_before_expiry=14d
    vault write oracle-financials/policies/sundays rotation_schedule="0 3 * * 0" rotation_window=2h
    vault write oracle-financials/policies/nightly check_schedule="30 2 * * *"
    vault read oracle-financials/policies/default
`,
	}
}

func pathPoliciesList(b *backend) *framework.Path {
	return listPath(nounPolicies, "List the policies.", b.policyList)
}

func (b *backend) policyList(_ context.Context, _ request) (*logical.Response, error) {
	return logical.ListResponse(b.cache.WithUnreadableNames(store.KindPolicy, b.cache.PolicyNames())), nil
}

func (b *backend) policyRead(_ context.Context, req request) (*logical.Response, error) {
	p, found := b.cache.Policy(req.name)
	if !found {
		return nil, usererror.UnknownPolicy(req.name)
	}

	data := map[string]any{}
	for _, f := range policyRows() {
		if value := f.read(p); value != nil {
			data[f.name] = value
		}
	}
	return &logical.Response{Data: withDurationsSummary(policyFields(), data)}, nil
}

func (b *backend) policyWrite(ctx context.Context, req request) (*logical.Response, error) {
	before := expiriesOf(accountsOfPolicy(b.cache, req.name))
	warnings, err := b.store.ChangePolicy(ctx, req.name, func(old account.Policy, found bool) (account.Policy, []string, error) {
		return b.policyAfterWrite(ctx, req, old, found)
	})
	if err != nil {
		return nil, err
	}
	if !req.fields.hasValue("password_max_age") {
		warnings = append(warnings, postponedExpiryWarnings(before, accountsOfPolicy(b.cache, req.name))...)
	}

	var answer *logical.Response
	if hasRotationScheduleField(req.fields) {
		answer = b.syncRotationManager(ctx, req)
	}
	return withWarnings(answer, warnings), nil
}

// policyAfterWrite returns the policy that results from a write, with warnings about its effect on the integrations that use it.
func (b *backend) policyAfterWrite(ctx context.Context, req request, old account.Policy, found bool) (account.Policy, []string, error) {
	if !found && req.Operation == logical.PatchOperation {
		return old, nil, usererror.UnknownPolicy(req.name)
	}

	next := mergePolicy(old, req.fields)
	if err := next.Validate(); err != nil {
		return old, nil, usererror.BadRequest("%v", err)
	}

	warnings, err := b.tryPasswordPolicy(ctx, req.fields)
	if err != nil {
		return old, nil, err
	}

	if !found && !req.fields.hasValue("password_max_age") {
		byDefault, _ := b.cache.Policy(store.DefaultPolicyName)
		warnings = append(warnings, capNewPolicyMaxAge(&next, byDefault.PasswordMaxAge)...)
	}
	if req.fields.hasValue("rotation_schedule") {
		warnings = append(warnings, account.RotationCronWarnings(next.RotationSchedule)...)
	}
	if next.RotationScheduleKey() != "" && (hasRotationScheduleField(req.fields) || req.fields.hasValue("rotate_before_expiry")) {
		warnings = append(warnings, unrotatedWarnings(b.cache, req.name)...)
	}
	if due := rotationsMadeDue(b.cache, req.name, next); len(due) > 0 {
		warnings = append(warnings, "the policy rotates the passwords of "+usererror.SomeOf(due)+" now"+ownCopyAdvice(soleNameOrPlaceholder(due)))
	}
	if singleAccounts := singleAccountsGainingSchedule(b.cache, req.name, next); len(singleAccounts) > 0 {
		warnings = append(warnings, singleAccountRotationWarning(singleAccounts...))
	}

	return next, slices.Concat(warnings, lifetimeOverrideWarnings(b.cache, req.name, next), ineffectiveScheduleWarnings(b.cache, req.name, next)), nil
}

func (b *backend) policyDelete(ctx context.Context, req request) (*logical.Response, error) {
	before := expiriesOf(accountsOfPolicy(b.cache, req.name))
	if err := b.store.RemovePolicy(ctx, req.name); err != nil {
		return nil, err
	}
	return withWarnings(b.syncRotationManager(ctx, req), postponedExpiryWarnings(before, accountsOfPolicy(b.cache, req.name))), nil
}
