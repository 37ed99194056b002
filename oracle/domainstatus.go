package oracle

import (
	"slices"
	"time"
)

// Upper limits for numbers from a directory. A larger value is a placeholder or a mistake, and is treated as unknown.
const (
	maxLoginCount = 1_000_000
	maxDays       = 36_500 // a hundred years; Oracle's service accounts often have 9,999 days

	maxPassword   = 500 // longest password that a policy may allow (OCI IAM, modify a custom password policy)
	maxCharacters = 256 // distinct characters in a set; a keyboard has about 100
)

const day = 24 * time.Hour

// statusFromDomain converts an identity domain's user to a UserStatus. It leaves the field Rules zero.
func statusFromDomain(user object, auth credential) UserStatus {
	state := user.object(userState)
	password := user.object(passwordState)
	lock := state.object("locked")

	status := UserStatus{
		Found:            Yes,
		ID:               pathSafeID(user, "id", auth),
		Active:           user.tristate("active"),
		Locked:           lock.tristate("on"),
		Expired:          passwordExpired(lock, password),
		MustChange:       password.tristate("mustChange"),
		CannotExpire:     password.tristate("cantExpire"),
		PasswordSetAt:    password.instant("lastSuccessfulSetDate"),
		FailedLoginCount: loginCount(state, "loginAttempts"),
		LastLogin:        state.instant("lastSuccessfulLoginDate"),
	}
	if status.Locked == Yes { // otherwise the date and reason may describe an earlier lock
		status.LockedSince = lock.instant("lockDate")
		status.LockReason = lockReason(lock)
	}

	return status
}

// passwordExpired reports whether the password has expired. It returns Yes if the lock's "expired" attribute is true, and otherwise the
// password's attribute. The lock's attribute is not enough, because it stays false until the user's next login (OCI SDK, ExtUserState).
func passwordExpired(lock, password object) Tristate {
	if lock.tristate("expired") == Yes {
		return Yes
	}
	return password.tristate("expired")
}

// lockReason reads locked.reason (OCI SDK, ExtUserState).
func lockReason(lock object) LockReason {
	code, known := lock.number("reason")
	if !known {
		return LockReasonNotKnown
	}

	return map[int64]LockReason{
		0: LockedByPassword,
		1: LockedByAdministrator,
		2: LockedByReset,
		3: LockedByMFA,
		4: LockedByFederatedMFA,
		5: LockedByDatabaseLogin,
	}[code]
}

// rulesFrom parses a password policy (OCI SDK, identity_domains PasswordPolicy). A zero disables expiry or locking (OCI IAM,
// Managing Password Policies).
func rulesFrom(policy object) PasswordAndLockRules {
	rules := PasswordAndLockRules{
		MaxAge:              duration(policy, "passwordExpiresAfter", day),
		ExpiryWarningPeriod: duration(policy, "passwordExpireWarning", day),
		LockAfter:           loginCount(policy, "maxIncorrectAttempts"),
		LockDuration:        duration(policy, "lockoutDuration", time.Minute),
	}
	if asked := passwordRulesFrom(policy); asked != (PasswordRules{}) {
		rules.Password = &asked
	}
	if rules.LockDuration != nil && *rules.LockDuration == 0 { // the documented minimum is 5 minutes, so 0 has no known meaning
		rules.LockDuration = nil
	}

	rules.WasReadButEmpty = rules == PasswordAndLockRules{}
	return rules
}

// passwordRulesFrom parses a policy's requirements for new passwords (OCI SDK, identity_domains PasswordPolicy). It skips the
// dictionary rule. It skips the list of forbidden words, which could contain a credential. It also skips the rule against using a
// user's attributes in the password, because the engine does not know the values of those attributes.
func passwordRulesFrom(policy object) PasswordRules {
	return PasswordRules{
		MinLength:        charCount(policy, "minLength"),
		MaxLength:        charCount(policy, "maxLength"),
		MinLower:         charCount(policy, "minLowerCase"),
		MinUpper:         charCount(policy, "minUpperCase"),
		MinDigits:        charCount(policy, "minNumerals"),
		MinSpecial:       charCount(policy, "minSpecialChars"),
		MaxSpecial:       charCount(policy, "maxSpecialChars"),
		MinAlphas:        charCount(policy, "minAlphas"),
		MinAlphanumerics: charCount(policy, "minAlphaNumerals"),
		MinUnique:        charCount(policy, "minUniqueChars"),
		MaxRepeated:      charCount(policy, "maxRepeatedChars"),
		MinNew:           charCount(policy, "distinctCharacters"),
		StartsWithLetter: policy.tristate("startsWithAlphabet") == Yes,
		AllowedChars:     characterSet(policy, "allowedChars"),
		ForbiddenChars:   characterSet(policy, "disallowedChars"),
		RequiredChars:    characterSet(policy, "requiredChars"),
		NoUsername:       policy.tristate("userNameDisallowed") == Yes,
		NoNames:          policy.tristate("firstNameDisallowed") == Yes || policy.tristate("lastNameDisallowed") == Yes,
	}
}

// charCount returns a number of characters, or 0 if it is missing or out of range.
func charCount(o object, name string) int {
	value, known := o.number(name)
	if !known || value < 0 || value > maxPassword {
		return 0
	}
	return int(value)
}

// characterSet returns the distinct characters of a JSON string member, or "" if there are too many. It sorts the characters, which
// scrambles any credential that the server may have echoed in the string.
func characterSet(o object, name string) string {
	set := []rune(o.text(name))
	slices.Sort(set)
	set = slices.Compact(set)
	if len(set) > maxCharacters {
		return ""
	}
	return string(set)
}

// loginCount returns a number of logins, or nil if it is missing or out of range.
func loginCount(o object, name string) *int {
	value, known := o.number(name)
	if !known || value < 0 || value > maxLoginCount {
		return nil
	}
	return new(int(value))
}

// duration returns an integer member multiplied by unit, or nil if it is missing or out of range.
func duration(o object, name string, unit time.Duration) *time.Duration {
	value, known := o.number(name)
	if !known || value < 0 || value > int64(maxDays*day/unit) {
		return nil
	}
	return new(time.Duration(value) * unit)
}
