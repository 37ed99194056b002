package output

import "vault-plugin-secrets-oracle-financials/account"

// DescribePhase describes a rotation phase. It returns "" if no rotation is in progress.
func DescribePhase(phase account.RotationPhase) string {
	switch phase {
	case account.PhaseIdle, "":
		return ""
	case account.PhasePrepared:
		return "the new password is stored, but not sent to Oracle yet (prepared)"
	case account.PhaseSent:
		return "the new password was sent to Oracle (sent)"
	case account.PhaseUnverified:
		return "Oracle accepted the new password, but no login has verified it yet (unverified)"
	case account.PhaseUnresolved:
		return "it is not known which password is current, and an operator must find out (unresolved)"
	}

	return PrintableLine(string(phase))
}
