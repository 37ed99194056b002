// Package switches defines the simulator's settings and their defaults. Each covers an unknown behaviour of a real pod.
package switches

import "time"

// Switches selects how the simulator behaves where the behaviour of a real pod is unknown. Each field covers one open question. The
// zero value selects all defaults. Durations are measured on the pod's clock. The control port uses the JSON names.
//
// Sources and open questions:
//   - No REST API documents lockout or which logins count towards it. The figures come from Oracle Customer Connect, thread 829584.
//     The effect of a required password change is also undocumented.
//   - Password lifetime, complexity and history are settings of a Security Console user category, which no Fusion REST API exposes.
//     The defaults follow administrators' descriptions. No source was found for forbidden characters or a minimum age.
//   - The Password Expiry Report resets passwords past their expiry date, evaluated in UTC (Oracle Applications, Password Expiry
//     Report). Whether an expired password is refused before the report runs is undocumented.
//   - Oracle's REST guides and reports from clients disagree on error bodies. No source covers the order of 401 and 404, the
//     privileges for the catalogue and describe, ledgerBalances without a finder, or the maximum page size.
//   - The SCIM pages (Oracle Applications REST guide, Reset User Password, Disable a User) do not give the response to a caller
//     without the privilege, or say whether "active" reflects a lock. Nor do they say whether a new password unlocks the user, must
//     be changed, or has any effect if the login store is elsewhere.
//   - Location-based access returns 401 or 403 (Oracle Integration, ERP adapter prerequisites). Maintenance responses, a pod's rate
//     limit and the Retry-After header of a domain's 429 are undocumented.
//   - Each rule of a domain's password policy is documented in one ambiguous sentence (OCI SDK, identity_domains PasswordPolicy).
//   - Only customers report that password logins will end. Oracle documents the format of assertions, but not how a domain refuses
//     one or treats locked users. Sources disagree on the audience, the token lifetime, where a certificate must be registered, and
//     the rights of a client without a user.
//   - An identity domain is the login store only for environments created after 6 April 2025 or upgraded since (OCI, Fusion
//     Applications identity upgrade).
type Switches struct {
	// LockThreshold is the number of consecutive refused logins that locks a user. Zero means DefaultLockThreshold.
	LockThreshold int `json:"lock_threshold"`
	// NeverLocks disables lockout, as a domain's policy may do with a threshold of 0. An administrator can still lock a user.
	NeverLocks bool `json:"never_locks"`
	// LockDuration is how long a lock lasts. Zero means DefaultLockDuration.
	LockDuration time.Duration `json:"lock_duration"`
	// APILockLag is how long the API keeps refusing logins after an administrator unlocks a user. Zero means DefaultAPILockLag.
	APILockLag time.Duration `json:"api_lock_lag"`
	// NoAPILockLag disables APILockLag, so that an unlock takes effect immediately.
	NoAPILockLag bool `json:"no_api_lock_lag"`
	// LagAfterTimedUnlock also applies APILockLag after a lock expires. By default it applies only after an administrator's unlock.
	LagAfterTimedUnlock bool `json:"lag_after_timed_unlock"`
	// LockEndsAtLogin keeps an expired lock and its failure count until the next login attempt. Until then, the domain and SCIM show
	// the lock. By default a lock ends as soon as it expires.
	LockEndsAtLogin bool `json:"lock_ends_at_login"`
	// LockedLoginsExtendLock restarts a lock whenever the locked user tries to log in.
	LockedLoginsExtendLock bool `json:"locked_logins_extend_lock"`
	// LockedLoginsUncounted excludes logins during a lock or APILockLag from the failure count. By default they count, so logins
	// shortly after an unlock can lock the user again.
	LockedLoginsUncounted bool `json:"locked_logins_uncounted"`
	// OnlyWrongPasswordsCount counts only wrong passwords towards a lock. By default every refused login counts.
	OnlyWrongPasswordsCount bool `json:"only_wrong_passwords_count"`
	// MustChangeAccepted accepts logins with a password that must be changed. By default they get 401.
	MustChangeAccepted bool `json:"must_change_accepted"`

	// PasswordMaxAge is the default password lifetime for new users, and the value in the domain's policy. It may be NeverExpires.
	// Zero means DefaultPasswordMaxAge.
	PasswordMaxAge time.Duration `json:"password_max_age"`
	// PasswordExpireWarning is the warning period before expiry in the domain's policy. Zero means DefaultExpireWarning.
	PasswordExpireWarning time.Duration `json:"password_expire_warning"`
	// PasswordPolicy is the complexity that SCIM, userAccounts and the domain require. The default is PolicySimple.
	PasswordPolicy PasswordPolicy `json:"password_policy"`
	// PasswordMinLength is the minimum length under PolicyCustom. Zero means 8.
	PasswordMinLength int `json:"password_min_length"`
	// PasswordHistory is the number of recent passwords, including the current one, that cannot be reused. It ranges from 0 to 24; 1
	// corresponds to Oracle's "Disallow last password".
	PasswordHistory int `json:"password_history"`
	// PasswordMinAge is how old a password must be before it can be changed.
	PasswordMinAge time.Duration `json:"password_min_age"`
	// ForbiddenCharacters lists characters that passwords must not contain, such as "#,@". The domain's policy shows the list as
	// disallowedChars. It is empty by default, because no list from Oracle was found.
	ForbiddenCharacters string `json:"forbidden_characters"`

	// ExpiredAcceptedUntilReport accepts an expired password until the Password Expiry Report has replaced it.
	// Default: an expired password is refused at once.
	ExpiredAcceptedUntilReport bool `json:"expired_accepted_until_report"`
	// ExpiryReportOff makes RunExpiryReport do nothing, as on a pod where the report is not scheduled.
	ExpiryReportOff bool `json:"expiry_report_off"`
	// DailyExpiryReport runs the Password Expiry Report every midnight UTC. By default it runs only on demand.
	DailyExpiryReport bool `json:"daily_expiry_report"`

	// ForbiddenBody is the body format of a 403. The default is BodyADF. The SCIM API is not built on Oracle's ADF framework, so for
	// BodyADF it uses its own JSON error format.
	ForbiddenBody BodyForm `json:"forbidden_body"`
	// ErrorBodyWithoutAccept sends structured ADF errors to every client. By default a client gets plain text, unless it accepts
	// application/vnd.oracle.adf.error+json or requests version 4 or later of the REST framework.
	ErrorBodyWithoutAccept bool `json:"error_body_without_accept"`
	// ResourceBeforeLogin returns 404 for an unknown resource before checking the password. By default the login comes first.
	ResourceBeforeLogin bool `json:"resource_before_login"`
	// CatalogueWithoutLogin serves the list of API versions at /fscmRestApi/resources and every {resource}/describe without a login,
	// as one demonstration pod was reported to do.
	CatalogueWithoutLogin bool `json:"catalogue_without_login"`
	// DescribeWithoutPrivilege lets users read {resource}/describe without the module's privilege. By default they get 403.
	DescribeWithoutPrivilege bool `json:"describe_without_privilege"`
	// BareFinderEmpty returns an empty list instead of 400 if a request omits the "finder" parameter that its resource requires.
	BareFinderEmpty bool `json:"bare_finder_empty"`
	// PageLimit is the maximum page size; larger limits are reduced to it. Zero means DefaultPageLimit.
	PageLimit int `json:"page_limit"`

	// ScimWithoutPrivilege401 returns 401 instead of 403 to an authenticated SCIM caller who lacks the privilege.
	ScimWithoutPrivilege401 bool `json:"scim_without_privilege_401"`
	// SelfChangeWithoutPrivilege lets users without the SCIM privilege read their own account and set their own password. No evidence
	// of such self-service was found.
	SelfChangeWithoutPrivilege bool `json:"self_change_without_privilege"`
	// ActiveFlipsOnLock shows a locked user as "active": false in SCIM, and lets "active": true unlock the user, as one public test
	// suite assumes. By default "active" is false only for suspended users.
	ActiveFlipsOnLock bool `json:"active_flips_on_lock"`
	// PatchUnlocks unlocks a user and clears the failure count when a password is set through SCIM, userAccounts or the domain. As
	// after any unlock, logins are still refused for APILockLag.
	PatchUnlocks bool `json:"patch_unlocks"`
	// ResetForcesChange requires users to change a password that another caller set through SCIM, userAccounts or the domain. By
	// default the password works as it is, which two published vault integrations rely on.
	ResetForcesChange bool `json:"reset_forces_change"`
	// ScimPasswordIgnored makes SCIM answer 200 to a password change without applying it, as a pod might if another service checks
	// its logins.
	ScimPasswordIgnored bool `json:"scim_password_ignored"`
	// PasswordDelay is how long a password set through SCIM, userAccounts or the domain takes to become effective. Until then, the
	// pod accepts only the previous password.
	PasswordDelay time.Duration `json:"password_delay"`
	// ScimRefusalText is the error message for every password that SCIM refuses. The default is DefaultScimRefusalText.
	ScimRefusalText string `json:"scim_refusal_text"`

	// Maintenance puts the pod, but not the domain, into maintenance. Injected faults take precedence. The default is MaintenanceOff.
	Maintenance Maintenance `json:"maintenance"`
	// LocationAccess simulates location-based access control that blocks every caller's IP address. The default is LocationOff.
	LocationAccess LocationAccess `json:"location_access"`
	// LocationAccessCountsLogin checks the password, which counts as a login, before location-based access refuses the request.
	LocationAccessCountsLogin bool `json:"location_access_counts_login"`
	// Firewall makes Oracle's firewall answer every request to the pod with 403, before the password is checked. It is off by default.
	Firewall Firewall `json:"firewall"`
	// RateLimit is the number of requests per second that the pod serves. Further requests get 429 before authentication. Zero means
	// no limit; Oracle publishes no figure for a pod.
	RateLimit int `json:"rate_limit"`
	// RateLimitEvery, if set to n, answers every nth request to the pod with 429.
	RateLimitEvery int `json:"rate_limit_every"`
	// DomainRateLimit is the number of requests per second that the domain serves. Zero means no limit. A real domain of the type
	// "Oracle Apps" allows 50 requests, or 40 token requests, per second.
	DomainRateLimit int `json:"domain_rate_limit"`
	// RetryAfter, if set, is the Retry-After header of every 429, and of a 503 during maintenance.
	RetryAfter string `json:"retry_after"`

	// DomainNotLoginStore gives the domain a separate copy of each account, made at creation. The domain then does not see the pod's
	// logins and changes, and a password set in the domain has no effect on the pod.
	DomainNotLoginStore bool `json:"domain_not_login_store"`
	// EmptyListOmitted omits the "Resources" field from all empty SCIM lists, as RFC 7644, 3.4.2 permits.
	EmptyListOmitted bool `json:"empty_list_omitted"`
	// CommaIsCharacter treats commas as ordinary characters in the password policy's lists, such as requiredChars. By default commas
	// are separators if every second character is a comma, as in "#,@,!".
	CommaIsCharacter bool `json:"comma_is_character"`
	// RepeatedInARow makes maxRepeatedChars count consecutive occurrences of a character. By default it counts all occurrences.
	RepeatedInARow bool `json:"repeated_in_a_row"`
	// UniqueIsDifferent makes minUniqueChars count distinct characters. By default it counts the characters that occur once.
	UniqueIsDifferent bool `json:"unique_is_different"`
	// DomainPolicyUnreadable answers 403 to reads of the domain's password policies.
	DomainPolicyUnreadable bool `json:"domain_policy_unreadable"`
	// PolicyWithoutExpiry omits passwordExpiresAfter from the domain's policy, and takes the place of PasswordMaxAge with NeverExpires.
	PolicyWithoutExpiry bool `json:"policy_without_expiry"`
	// TokenLifetime is the lifetime of a token from the client_credentials grant. Zero means DefaultTokenLifetime.
	TokenLifetime time.Duration `json:"token_lifetime"`

	// PasswordLoginsEnded makes the pod refuse all password logins, even an administrator's, with the usual 401. These refusals do
	// not count towards a lock.
	PasswordLoginsEnded bool `json:"password_logins_ended"`
	// BearerRefusalsCount counts a refused access token as a failed login of the token's user.
	BearerRefusalsCount bool `json:"bearer_refusals_count"`
	// LockedUserTokenRefused refuses a user's tokens during a lock and during APILockLag. By default issued tokens keep working, as a
	// JWT did in one test of a real pod.
	LockedUserTokenRefused bool `json:"locked_user_token_refused"`
	// ClientCredentialsEnded makes the pod refuse tokens from the client_credentials grant with the usual 401, although the domain
	// still issues them. By default such a token acts as the user whose name equals the client ID.
	ClientCredentialsEnded bool `json:"client_credentials_ended"`
	// DomainAudience is the audience that assertions must have: AudienceDomain or AudienceGeneric. By default both are accepted.
	DomainAudience Audience `json:"domain_audience"`
	// DomainLockedUserGetsToken issues tokens for locked users. By default the domain refuses their assertions.
	DomainLockedUserGetsToken bool `json:"domain_locked_user_gets_token"`
	// DomainTokenLife fixes the lifetime of tokens for the pod, like the setting on the pod's resource in a real domain. If it is
	// zero, a token expires with its assertion, but lasts at least a minute and at most an hour.
	DomainTokenLife time.Duration `json:"domain_token_life"`
	// DomainErrorForm is the format of the response to a refused assertion. The default is JSON with an error code.
	DomainErrorForm ErrorForm `json:"domain_error_form"`
	// PartnerCertificateEnough accepts a trusted partner certificate even if it is not assigned to the application.
	PartnerCertificateEnough bool `json:"partner_certificate_enough"`
	// DomainTokensPerMinute is the number of token requests that the domain serves in any 60 seconds. Zero means no limit. A real
	// domain of the type "Oracle Apps" allows 1,000.
	DomainTokensPerMinute int `json:"domain_tokens_per_minute"`
	// PartnerCertificateLimit is the maximum number of trusted partner certificates in the domain. Zero means no limit. A real domain
	// of the type "Oracle Apps" allows 20.
	PartnerCertificateLimit int `json:"partner_certificate_limit"`
	// ConsoleReplacesCertificate makes Domain.AssignCertificate, which simulates Oracle's web console, replace an application's
	// existing certificates. Assigning a certificate through the HTTP API never replaces any.
	ConsoleReplacesCertificate bool `json:"console_replaces_certificate"`

	// DomainRefusesOr answers 400 to a search for users whose filter has the operator "or". Oracle documents that operator.
	DomainRefusesOr bool `json:"domain_refuses_or"`
	// DomainIgnoresFilterWithOr answers such a search with all users, as if it had no filter.
	DomainIgnoresFilterWithOr bool `json:"domain_ignores_filter_with_or"`
}
