package patch

import (
	"slices"

	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file applies watch_only. The word is not stored, because an entry without any login can only be a watched user. So the rules here
// must ensure that no other write leaves an entry without a login.

// watches reports whether the integration is a watched user after the write. One stays so until a write has a password, or withdraws the word.
func (d *integrationDraft) watches() bool {
	if word := d.patch.WatchOnly; word.Sent {
		return word.Value
	}
	return d.old.Watched() && !d.patch.Password.HasValue()
}

// checkWatchOnly returns an error if the write would turn a stored login into a watched user, or has a field that a watched user cannot have.
func (d *integrationDraft) checkWatchOnly() error {
	p := d.patch
	if !d.watches() {
		return nil
	}
	if !d.creates() && !d.old.Watched() {
		return usererror.BadRequest("watch_only=true would discard the login that this integration holds, and a directory already shows its "+
			"locks and expiry. Omit watch_only. If nobody needs the stored login, first run `vault delete MOUNT/integrations/%s`", p.Name)
	}

	for _, excluded := range []struct {
		field string
		sent  bool
	}{
		{"password", p.Password.HasValue()},
		{"standby account", p.StandbyUsername.Value != "" || !p.StandbyPassword.Value.IsZero()},
		{"signer", p.Signer.Value != ""},
		{"client secret", p.Client.hasAnyRequiredField()},
		{"proxy_url", p.ProxyURL.Value != ""},
		{"password_set_time", !p.PasswordSetTime.Value.IsZero()},
		{"self_managed=true", p.SelfManaged.Value},
		{"auto_rotate=true", p.AutoRotate.Value},
	} {
		switch {
		case !excluded.sent:
		case p.WatchOnly.Sent:
			return usererror.BadRequest("a watched user has no %s: omit either that field or watch_only=true", excluded.field)
		default:
			return usererror.BadRequest("this is a watched user, which has no %s: to give it a login, send its password, "+
				"or watch_only=false with a signer or a client secret", excluded.field)
		}
	}
	return nil
}

// applyWatchOnly completes a watched user, or one that the write gives a login.
func (d *integrationDraft) applyWatchOnly() error {
	e := &d.Entry
	switch {
	case d.watches() && e.Directory == "":
		return usererror.BadRequest("a watched user needs directory, the identity domain that shows its locks and expiry: " +
			"to see the names, run `vault list MOUNT/directories`")

	case d.watches():
		// Somebody else holds the password, so no schedule may rotate it, even after a later write has stored it.
		e.NoAutoRotate = true
		if e.Disabled && !d.old.Disabled {
			d.warn("disabling a watched user stops no application, because none gets its login from Vault: deactivate the user in Fusion instead")
		}

	case d.old.Watched():
		d.ModulesAssumed = !d.patch.Modules.HasValue() && slices.Equal(e.Modules, []oracle.Module{defaultModule})
		if e.NoPassword && e.Signer != "" {
			d.warn("the user now has only tokens, so the expiry of its password is no longer reported, and the commands replace and recover will " +
				"invalidate that password. If somebody still uses the password, delete this integration, watch the user again, and give Vault's " +
				"applications a user of their own")
		}
	}
	return nil
}
