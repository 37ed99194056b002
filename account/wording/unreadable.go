package wording

import "vault-plugin-secrets-oracle-financials/account"

// unreadable returns the whole diagnosis of an integration that needs an entry which storage cannot read. No other repair applies until
// that entry is back.
func (t messageInput) unreadable() diagnosis {
	e := t.Unreadable
	own := e.Path == t.target().entryPath

	effect := unknownEffect
	if own {
		effect = "Applications get no credential."
	}

	if !e.Damaged {
		return because("Vault's storage cannot read "+e.What+", so the engine cannot run checks or rotations.").withEffect(effect).
			do("Look for the cause in Vault's log. The engine reads the entry again each minute. If the error lasts for ten minutes, `"+
				t.Mount.Read("status/"+t.Integration.Name)+"` says how to fix the entry.", action{})
	}

	d := because(sentence(e.What + " is damaged in Vault's storage, so the engine cannot run checks or rotations")).withEffect(effect)
	if e.LedgerOwner != (account.PasswordOwner{}) {
		target := ownerTarget(e.LedgerOwner, e.LedgerSide)
		target.mount = t.Mount
		return d.do(countResetStep, target.releaseWithCountReset()).withAdminRequiredNotice(t.Mount)
	}

	step := "Restore the entry from a backup. If you have no backup, run the command to delete the entry, and then write it again."
	switch {
	case own:
		step += " If the engine had generated the password, set a new password in Fusion."
	case e.Path == "config":
		step += " Write the config at once, because the default audit_retention may delete old audit events meanwhile."
	}
	return d.do(step, unclassifiedAction(t.Mount.Delete(e.Path))).withAdminRequiredNotice(t.Mount)
}
