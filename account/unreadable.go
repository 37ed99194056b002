package account

import "time"

// An UnreadableEntry is a stored entry that an integration needs, and that Vault's storage cannot read. The integration is neither checked
// nor rotated meanwhile.
type UnreadableEntry struct {
	What    string    // such as "the policy monthly"
	Path    string    // the path below the mount that deletes the entry, or empty if it has none
	Since   time.Time // when this process first failed to read it
	Damaged bool      // false while the error may pass
	// LedgerOwner and LedgerSide name the account if the entry is its ledger.
	LedgerOwner PasswordOwner
	LedgerSide  Side
}
