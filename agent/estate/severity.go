package estate

import "vault-plugin-secrets-oracle-financials/account"

// Severities returns the severities from worst to best.
func Severities() []account.Severity {
	return []account.Severity{account.SeverityCritical, account.SeverityWarning, account.SeverityUnknown, account.SeverityOK}
}

// CompareSeverities returns a positive number if a is worse than z, a negative number if it is better, and otherwise zero.
// An unrecognized severity counts as unknown.
func CompareSeverities(a, z account.Severity) int { return rank(z) - rank(a) }

// NormalizeSeverity returns severity, or unknown if the agent does not recognize it.
func NormalizeSeverity(severity account.Severity) account.Severity {
	return Severities()[rank(severity)]
}

// rank returns the index of severity in Severities. It uses a switch because sorting a large list calls it about 100,000 times.
func rank(severity account.Severity) int {
	switch severity {
	case account.SeverityCritical:
		return 0
	case account.SeverityWarning:
		return 1
	case account.SeverityUnknown:
	case account.SeverityOK:
		return 3
	}
	return 2
}

// Worst returns the worst severity of the statuses and services, or ok if there are none.
func Worst(statuses []Status, services ...SignerOrDirectoryStatus) account.Severity {
	worst := rank(account.SeverityOK)
	for _, status := range statuses {
		worst = min(worst, rank(status.Severity))
	}
	for _, service := range services {
		worst = min(worst, rank(service.Severity))
	}
	return Severities()[worst]
}

// NeedsAttention reports whether severity is warning or critical. A directory or signer that has not been used yet has the severity
// unknown, and so needs no attention.
func NeedsAttention(severity account.Severity) bool {
	return CompareSeverities(severity, account.SeverityWarning) >= 0
}
