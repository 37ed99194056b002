package crashes_test

import (
	"slices"
	"strings"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// The advice that messages give besides the actions of reconcile.
const (
	actCheck = "check"
	actWrite = "write"
)

// follow acts as an operator who reads the status, looks at the account in Oracle, and states which password is valid. It returns
// the action, or "" if there is nothing to do.
func (tr *trial) follow() string {
	status := tr.Read("status/gl")
	h, _, _ := tr.readEntry("integration/gl")
	user, keys, shown := "current", h.storedUser, status
	if h.Standby != nil && (h.Rotation.Turn.Phase != "" || mounttest.LoginAccepted(status)) {
		user, keys, shown = "standby", *h.Standby, status["standby"].(map[string]any)
	}
	live := tr.live(keys.Username)
	if h.Rotation.Turn.Phase == "" && mounttest.LoginAccepted(shown) && live == keys.Password {
		return ""
	}

	message := mounttest.AdviceOf(status) + " " + mounttest.AdviceOf(shown)
	for _, action := range h.validActions(keys, live) {
		if offers(message, action) {
			tr.needsCountReset = strings.Contains(message, "count_reset=true")
			tr.perform(action, user, live)
			return action
		}
	}

	tr.failf("a person would have to say one of %v, and the message does not tell: %s", h.validActions(keys, live), message)
	return ""
}

// offers reports whether the advice for gl names an action.
func offers(advice, action string) bool {
	if action == actWrite { // the word alone would match every "vault write"
		return slices.ContainsFunc(mounttest.CommandsIn(advice), func(c mounttest.Command) bool {
			return c.Path == "integrations/gl" && c.Secret != ""
		})
	}
	return strings.Contains(advice, action) && strings.Contains(advice, "/gl")
}

func (tr *trial) perform(action, user, live string) {
	switch {
	case action == actCheck:
		_, _ = tr.Do(logical.UpdateOperation, "check/gl", nil)
		return
	case action == actWrite && user == "standby":
		_, _ = tr.Do(logical.PatchOperation, "integrations/gl", map[string]any{"standby_password": live})
		return
	case action == actWrite:
		_, _ = tr.Do(logical.PatchOperation, "integrations/gl", map[string]any{"password": live})
		return
	}

	data := map[string]any{"action": action, "count_reset": tr.needsCountReset}
	if tr.way == mounttest.AsPair {
		data["account"] = user
	}
	if action == string(account.Adopt) {
		data["password"] = live
	}
	_, _ = tr.Do(logical.UpdateOperation, "reconcile/gl", data)
}

// validActions returns the actions that are correct for an account whose valid password is live, the simplest first.
func (h storedEntry) validActions(keys storedUser, live string) []string {
	under := h.Rotation.Turn.Phase != ""
	kept := slices.ContainsFunc(keys.Candidates, func(c storedCandidate) bool { return c.Password == live })
	switch {
	case under && live == h.Rotation.Turn.Password:
		return []string{string(account.UsePending), "release"}
	case under && live == keys.Password:
		return []string{string(account.UseCurrent), "release"}
	case live == keys.Password:
		return []string{"release", actCheck}
	case kept:
		return []string{string(account.UsePending), string(account.Adopt)}
	case live == keys.Previous:
		return []string{string(account.UsePrevious), string(account.Adopt)}
	case under:
		return []string{string(account.Adopt)}
	}

	return []string{actWrite}
}
