// Package switches holds a setting for everything that is not known about a real pod, with its default.
package switches

import "time"

// Switches hold what is not known about a real pod, one field per question. The zero value is the default pod;
// the default stands in each comment. Durations are measured on the pod's clock. The JSON names are those of the
// control port.
//
// Where the questions come from, in the order of the fields:
//   - How logins lock, and what counts, is documented for no REST API; the figures are those of Oracle Customer Connect,
//     thread 829584. What happens to a user who must change his password is not told either.
//   - The life, complexity and history of passwords are settings of a Security Console user category, which no REST API of
//     Fusion tells. The defaults are those that administrators describe; forbidden characters and a minimum age were not
//     found.
//   - The Password Expiry Report is documented (Oracle Applications, Password Expiry Report: it resets passwords past their
//     date, evaluated in UTC); whether a password is refused before the report ran is not.
//   - The bodies of errors differ between Oracle's REST guides and what clients report, and the order of 401 and 404, the
//     privileges of the catalogue and of describe, a bare ledgerBalances and the largest page are told nowhere.
//   - SCIM (Oracle Applications REST guide, Reset User Password, Disable a User) leaves open what a caller without the
//     privilege gets, whether "active" mirrors a lock, and whether a new password unlocks, has to be changed, or has any
//     effect where the login store is elsewhere.
//   - Maintenance has no documented form, location-based access is 401 or 403 (Oracle Integration, ERP adapter
//     prerequisites), and no rate limit of a pod is published, nor a Retry-After of a domain's 429.
//   - The rules of a domain's password policy have a sentence each (OCI SDK, identity_domains PasswordPolicy), which can be
//     read in more than one way.
//   - Access by tokens: that password logins end is said by customers alone. Oracle's pages tell the form of assertions, and
//     neither how a domain refuses one nor what becomes of locked users; on the audience, the life of a token, where a
//     certificate has to be, and what a client may do without a user, pages and guides differ.
//   - An identity domain is the login store of environments made after 6 April 2025 or upgraded since, and of no others (OCI,
//     Fusion Applications identity upgrade).
type Switches struct {
	// LockThreshold is the number of refused logins in a row that lock a user; 0 = DefaultLockThreshold.
	LockThreshold int `json:"lock_threshold"`
	// NeverLocks lets no number of refused logins lock a user; an administrator still can. Default: LockThreshold rules. A
	// domain's policy may say so by a threshold of 0.
	NeverLocks bool `json:"never_locks"`
	// LockDuration is the life of a lock; 0 = DefaultLockDuration.
	LockDuration time.Duration `json:"lock_duration"`
	// APILockLag is how long after an administrator's unlock the API still refuses; 0 = DefaultAPILockLag.
	APILockLag time.Duration `json:"api_lock_lag"`
	// NoAPILockLag makes an unlock effective at once. Default: the lag applies.
	NoAPILockLag bool `json:"no_api_lock_lag"`
	// LagAfterTimedUnlock lets the lag follow a lock that ended by itself, too. Default: only an administrator's.
	LagAfterTimedUnlock bool `json:"lag_after_timed_unlock"`
	// LockEndsAtLogin keeps a lock whose time is over, with its count, until somebody logs in, whatever becomes of that login;
	// until then the domain and SCIM show it. Default: it ends by time.
	LockEndsAtLogin bool `json:"lock_ends_at_login"`
	// LockedLoginsExtendLock starts a lock anew with each login against it. Default: the lock ends when it would.
	LockedLoginsExtendLock bool `json:"locked_logins_extend_lock"`
	// LockedLoginsUncounted keeps logins against a lock, or in its lag, out of the count of failed logins. Default: they
	// count, and those in the lag can lock again.
	LockedLoginsUncounted bool `json:"locked_logins_uncounted"`
	// OnlyWrongPasswordsCount keeps every refusal of the right password (expired, disabled, locked, lag, to be changed)
	// out of the count of failed logins. Default: every refusal counts.
	OnlyWrongPasswordsCount bool `json:"only_wrong_passwords_count"`
	// MustChangeAccepted lets a user who has to change his password use the API. Default: 401.
	MustChangeAccepted bool `json:"must_change_accepted"`

	// PasswordMaxAge is the life of the passwords of users created without one of their own, and what the domain's policy
	// says; 0 = DefaultPasswordMaxAge; NeverExpires = no end.
	PasswordMaxAge time.Duration `json:"password_max_age"`
	// PasswordExpireWarning is how long before its end the domain's policy warns of an expiry; 0 = DefaultExpireWarning.
	PasswordExpireWarning time.Duration `json:"password_expire_warning"`
	// PasswordPolicy is the complexity that SCIM, userAccounts and the domain ask for; empty = PolicySimple.
	PasswordPolicy PasswordPolicy `json:"password_policy"`
	// PasswordMinLength is the least number of characters under PolicyCustom; 0 = 8.
	PasswordMinLength int `json:"password_min_length"`
	// PasswordHistory refuses a user's last so many passwords, the current one included: 1 is "Disallow last password".
	// Default 0: any password may come again. At most 24.
	PasswordHistory int `json:"password_history"`
	// PasswordMinAge refuses a change of a password younger than this. Default 0: no minimum age.
	PasswordMinAge time.Duration `json:"password_min_age"`
	// ForbiddenCharacters refuses a password that holds one of them; a list as those of a domain's policy, which tells it.
	// Default: none; no Oracle list was found.
	ForbiddenCharacters string `json:"forbidden_characters"`

	// ExpiredAcceptedUntilReport accepts an expired password until the Password Expiry Report has replaced it.
	// Default: an expired password is refused at once.
	ExpiredAcceptedUntilReport bool `json:"expired_accepted_until_report"`
	// ExpiryReportOff makes RunExpiryReport do nothing, as on a pod where nobody scheduled it. Default: it runs.
	ExpiryReportOff bool `json:"expiry_report_off"`
	// DailyExpiryReport runs the report by itself at each midnight UTC. Default: only on demand.
	DailyExpiryReport bool `json:"daily_expiry_report"`

	// ForbiddenBody is the form of a 403: BodyADF (default when empty), BodyEmpty, BodyPlain or BodyHTML. SCIM, which is
	// no ADF service, answers its own Errors object in place of BodyADF.
	ForbiddenBody BodyForm `json:"forbidden_body"`
	// ErrorBodyWithoutAccept answers errors in ADF's structured form to every client. Default: only to one whose Accept
	// header names application/vnd.oracle.adf.error+json, or that asks for version 4 or later of the REST framework; the
	// others get plain text.
	ErrorBodyWithoutAccept bool `json:"error_body_without_accept"`
	// ResourceBeforeLogin answers 404 for an unknown resource without looking at the password.
	// Default: 404 only after an accepted login.
	ResourceBeforeLogin bool `json:"resource_before_login"`
	// CatalogueWithoutLogin serves the version catalogue at the context root to anyone. Default: needs a login.
	CatalogueWithoutLogin bool `json:"catalogue_without_login"`
	// DescribeWithoutPrivilege lets a user read {resource}/describe of a module he may not use. Default: 403.
	DescribeWithoutPrivilege bool `json:"describe_without_privilege"`
	// BareFinderEmpty answers a query-driven resource (ledgerBalances) without a finder by an empty 200.
	// Default: 400.
	BareFinderEmpty bool `json:"bare_finder_empty"`
	// PageLimit is the largest page; a larger limit is clamped to it; 0 = DefaultPageLimit.
	PageLimit int `json:"page_limit"`

	// ScimWithoutPrivilege401 answers a SCIM caller without the privilege by 401, though his login was accepted.
	// Default: 403.
	ScimWithoutPrivilege401 bool `json:"scim_without_privilege_401"`
	// SelfChangeWithoutPrivilege lets a user without the privilege look himself up in SCIM and set his own password.
	// Default: no; no such self-service was found.
	SelfChangeWithoutPrivilege bool `json:"self_change_without_privilege"`
	// ActiveFlipsOnLock shows a locked user as "active": false in SCIM, and lets "active": true unlock him, as one public
	// test suite does. Default: SCIM shows no lock, and "active" is the suspension alone.
	ActiveFlipsOnLock bool `json:"active_flips_on_lock"`
	// PatchUnlocks makes a password that is set over SCIM, userAccounts or the domain lift a lock as Unlock does (with
	// its lag), and clear the count. Default: lock and count stay.
	PatchUnlocks bool `json:"patch_unlocks"`
	// ResetForcesChange makes a password that another sets over SCIM, userAccounts or the domain one that has to be
	// changed. Default: it can be used as it is, as two published vault integrations do.
	ResetForcesChange bool `json:"reset_forces_change"`
	// ScimPasswordIgnored answers 200 to a password set over SCIM and changes nothing, as a pod may whose login store is
	// elsewhere. Default: the password is set.
	ScimPasswordIgnored bool `json:"scim_password_ignored"`
	// PasswordDelay is how long the pod goes on taking the password before, and refuses the new one, after SCIM, userAccounts
	// or the domain said that one is set. Default 0: the new one is good at once.
	PasswordDelay time.Duration `json:"password_delay"`
	// ScimRefusalText describes a password that SCIM refuses, whatever for; empty = DefaultScimRefusalText.
	ScimRefusalText string `json:"scim_refusal_text"`

	// Maintenance is how the whole pod, and not the domain, answers; empty = MaintenanceOff. Faults come before it.
	Maintenance Maintenance `json:"maintenance"`
	// LocationAccess is location-based access control with the caller's address not listed; empty = LocationOff.
	LocationAccess LocationAccess `json:"location_access"`
	// LocationAccessCountsLogin spends a login before location-based access refuses. Default: the password is not looked
	// at.
	LocationAccessCountsLogin bool `json:"location_access_counts_login"`
	// RateLimit is how many requests the pod answers in one second of its clock; the others get 429 before their login.
	// Default 0: no limit; Oracle publishes no figure for a pod.
	RateLimit int `json:"rate_limit"`
	// RateLimitEvery answers 429 to every so many-th request to the pod. Default 0: none.
	RateLimitEvery int `json:"rate_limit_every"`
	// DomainRateLimit is how many requests the identity domain answers in one second of the pod's clock. Default 0: no
	// limit. A domain of the type Oracle Apps has 50 (40 for tokens).
	DomainRateLimit int `json:"domain_rate_limit"`
	// RetryAfter is the header of that name in every 429 and in a 503 of Maintenance. Default: no header.
	RetryAfter string `json:"retry_after"`

	// DomainNotLoginStore makes the identity domain one that the pod does not log in with: it has its own copy of each
	// account, as it was created, sees none of the pod's logins and changes, and a password set there has no effect on the
	// pod. Default: one account for both.
	DomainNotLoginStore bool `json:"domain_not_login_store"`
	// EmptyListOmitted leaves Resources out of the answer where no user matches, at the pod and in the domain, as RFC 7644,
	// 3.4.2 permits. Default: an empty list.
	EmptyListOmitted bool `json:"empty_list_omitted"`
	// CommaIsCharacter takes each character of the lists in a domain's policy (requiredChars and its like) for one that is
	// meant. Default: commas separate them where they stand between all of them.
	CommaIsCharacter bool `json:"comma_is_character"`
	// RepeatedInARow lets maxRepeatedChars count the characters of one run. Default: all that are the same in the password.
	RepeatedInARow bool `json:"repeated_in_a_row"`
	// UniqueIsDifferent lets minUniqueChars count the different characters. Default: those that occur once.
	UniqueIsDifferent bool `json:"unique_is_different"`
	// DomainPolicyUnreadable answers 403 to reads of the domain's password policies. Default: they can be read.
	DomainPolicyUnreadable bool `json:"domain_policy_unreadable"`
	// TokenLifetime is the life of an access token that a client gets for itself; 0 = DefaultTokenLifetime.
	TokenLifetime time.Duration `json:"token_lifetime"`

	// PasswordLoginsEnded refuses every login by password at the pod, that of an administrator too, by the usual 401, and
	// counts none. Default: passwords log in.
	PasswordLoginsEnded bool `json:"password_logins_ended"`
	// BearerRefusalsCount counts a refused access token as a refused login of the user whom it names. Default: it counts
	// towards nothing.
	BearerRefusalsCount bool `json:"bearer_refusals_count"`
	// LockedUserTokenRefused refuses the tokens of a locked user, and for the API's lag after an unlock. Default: a token that
	// was issued lives on, as one test of a pod with a JWT of its own showed.
	LockedUserTokenRefused bool `json:"locked_user_token_refused"`
	// ClientCredentialsForFusion lets a token that a client got for itself act as the user whose name is the client's id.
	// Default: the domain issues it, and the pod refuses it.
	ClientCredentialsForFusion bool `json:"client_credentials_for_fusion"`
	// DomainAudience is whom an assertion has to be meant for: AudienceDomain or AudienceGeneric; empty = either.
	DomainAudience Audience `json:"domain_audience"`
	// DomainLockedUserGetsToken issues tokens of locked users. Default: an assertion that names one is refused.
	DomainLockedUserGetsToken bool `json:"domain_locked_user_gets_token"`
	// DomainTokenLife is the life of every token for the pod, as a setting of its resource; 0 = until the assertion ends, at
	// least a minute and at most an hour.
	DomainTokenLife time.Duration `json:"domain_token_life"`
	// DomainErrorForm is how an assertion is refused: ErrorFormBare, or empty = JSON with an error code.
	DomainErrorForm ErrorForm `json:"domain_error_form"`
	// PartnerCertificateEnough takes an assertion whose certificate the domain trusts, though its application does not have it.
	// Default: it has to be at both places.
	PartnerCertificateEnough bool `json:"partner_certificate_enough"`
	// DomainTokensPerMinute is how many token requests the domain answers in any 60 seconds. Default 0: no limit. A domain of the
	// type Oracle Apps has 1,000.
	DomainTokensPerMinute int `json:"domain_tokens_per_minute"`
	// PartnerCertificateLimit is how many trusted partner certificates the domain holds. Default 0: no limit. A domain of the type
	// Oracle Apps has 20.
	PartnerCertificateLimit int `json:"partner_certificate_limit"`
	// ConsoleReplacesCertificate makes a certificate that a person assigns to an application replace its others. The API still adds.
	// Default: both add.
	ConsoleReplacesCertificate bool `json:"console_replaces_certificate"`
}
