package export

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// Gaps lists the times for which the audit record may lack events.
type Gaps []account.AuditRecordGap

// with returns gaps with gap added. It merges gaps that overlap and have the same reason, because one restore of Vault's storage can cause a
// gap to be recorded for every user.
func (gaps Gaps) with(gap account.AuditRecordGap) Gaps {
	i := slices.IndexFunc(gaps, func(g account.AuditRecordGap) bool {
		return g.Reason == gap.Reason && !g.From.After(gap.To) && !gap.From.After(g.To)
	})
	if i < 0 {
		return append(gaps, gap)
	}
	gaps[i].From = clock.Earlier(gaps[i].From, gap.From)
	gaps[i].To = clock.Later(gaps[i].To, gap.To)
	return gaps
}

func (gaps Gaps) overlap(from, to time.Time) bool {
	return slices.ContainsFunc(gaps, func(g account.AuditRecordGap) bool { return !g.From.After(to) && !g.To.Before(from) })
}

// String returns the gaps as one line.
func (gaps Gaps) String() string {
	texts := make([]string, len(gaps))
	for i, g := range gaps {
		texts[i] = fmt.Sprintf("%s to %s (%s)", clock.Stamp(g.From), clock.Stamp(g.To), g.Reason)
	}
	return strings.Join(texts, "; ")
}

// auditLimitationTexts returns what the engine cannot see. Every summary has it, so that whoever signs the export knows its limits.
func auditLimitationTexts() []string {
	return []string{
		"A restore of Vault's storage loses the events since its snapshot. It shows as a gap only if Oracle then contradicts a stored password or key",
		"Events that storage refused until the engine stopped are lost, unless they changed an entry",
		"Locks and passwords that were set elsewhere are recorded only if an identity domain shows them in a lookup",
		"What else others do in Oracle is not recorded, apart from changes of roles that a fusion directory shows",
		"Without an identity domain, the age of a password before Vault held it is an operator's statement",
		"A user that an integration no longer has gets no verdict, although its password may still work",
		"Reads of passwords and tokens are in Vault's audit log",
	}
}
