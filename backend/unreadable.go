package backend

import (
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// checkReadable refuses a request about an entry that storage cannot read, because the cache has an outdated copy of it or none. The entry
// can still be listed and deleted, and status and check report it.
func (b *backend) checkReadable(req *logical.Request) error {
	if req.Operation == logical.DeleteOperation || req.Operation == logical.ListOperation {
		return nil
	}

	noun, name := nounAndName(req.Path)
	switch noun {
	case nounIntegrations, nounHistory, nounReconcile:
		return b.cache.CheckReadable(store.IntegrationRef(name))
	case nounRotate, "retire":
		return b.cache.CheckNeedsReadable(name)
	case nounDirectories:
		return b.cache.CheckReadable(store.DirectoryRef(name))
	case nounSigners:
		return b.cache.CheckReadable(store.SignerRef(name))
	case nounPolicies:
		return b.cache.CheckReadable(store.PolicyRef(name))
	case "config":
		return b.cache.CheckReadable(store.ConfigRef())
	}
	return nil
}

// unreadableStatus returns the status of an integration that needs an unreadable entry. It leaves out all that a stand-in for that entry
// could falsify, such as the expiry.
func unreadableStatus(s account.Snapshot, entry store.IntegrationEntry, seq int64, now time.Time) map[string]any {
	verdict := wording.Explain(s, now)
	data := map[string]any{
		"state":       string(verdict.State),
		"severity":    string(verdict.Severity),
		"reason":      string(verdict.Reason),
		"confidence":  string(verdict.Confidence),
		"state_since": clock.Stamp(s.Unreadable.Since),
		"event_seq":   seq,
		"held":        s.Unreadable.LedgerSide == account.SideCurrent && s.Unreadable.LedgerOwner.Kind == account.OwnerIntegration,
		"username":    entry.Username,
		"server_url":  entry.ServerURL,
	}
	addAdvice(data, verdict.Advice)
	addDescriptiveFields(data, entry)

	if entry.ServerURL != "" { // the integration's own entry has been read
		data["credential_version"] = entry.CredentialVersion
		data["access"] = string(s.AccessKind())
		data["rotation_phase"] = string(s.Integration.Rotation.Phase)
		addTimes(data, map[string]time.Time{"last_check_time": s.EffectiveRecord().LastCheck, "last_success_time": s.EffectiveRecord().LastSuccess})
	}
	return data
}
