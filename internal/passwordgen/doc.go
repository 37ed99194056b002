// Package passwordgen generates passwords for Oracle users, and validates those from a Vault password policy.
//
// The caller obtains the rules from the directory, runs any Vault password policy and stores the result.
//
// Invariant: a generated password depends only on the operating system's randomness, is chosen uniformly among those of its alphabet that
// satisfy the rules, and passes Check.
//
//	password, err := passwordgen.Password(passwordgen.Rules{Length: 24, Username: "INT_GL", MinDigits: 4})
package passwordgen
