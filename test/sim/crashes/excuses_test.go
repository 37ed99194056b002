//go:build sim

package crashes_test

import (
	"context"
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// charges returns the charges in the user's ledger.
func (tr *trial) charges(name string) []lockout.Charge {
	under := tr.base
	keys, err := logical.CollectKeysWithPrefix(context.Background(), under, "ledger/")
	mounttest.Must(tr.T, err)
	for _, key := range keys {
		entry, err := under.Get(context.Background(), key)
		mounttest.Must(tr.T, err)
		if user, ledger, found := mounttest.DecodeLedger(entry); found && strings.EqualFold(mounttest.UserOf(user), name) {
			return ledger.Charges
		}
	}
	return nil
}

// excuse returns why an operator is needed, if the protocol allows that, and otherwise "". It does if the engine's budget was
// spent on logins of which at least one was unanswered, and no directory counts failed logins.
func (tr *trial) excuse(name string) string {
	refused, unanswered := 0, 0
	for _, charge := range tr.charges(name) {
		switch {
		case charge.By != lockout.ByEngine:
		case charge.State == lockout.ChargeRefused:
			refused++
		default:
			unanswered++
		}
	}

	switch {
	case tr.way == mounttest.ThroughDomain, refused+unanswered < account.DefaultPolicy().LoginFailureBudget:
		return ""
	case refused == 1 && unanswered == 1:
		return "one refused and one unanswered"
	case refused == 0 && unanswered == 2:
		return "two unanswered"
	}
	return ""
}

// callOperator follows the advice in the status, if the mount has not recovered by itself. It returns the excuse for that, and
// records a failure if there is none.
func (tr *trial) callOperator() string {
	why := tr.problem()
	if why == "" {
		return ""
	}

	excuse := ""
	h, _, _ := tr.readEntry("integration/gl")
	for _, name := range []string{h.target().Username, h.Username, mounttest.AdminUser} {
		if excuse == "" {
			excuse = tr.excuse(name)
		}
	}

	if excuse == "" {
		tr.failf("without an excuse: %s", why)
		return ""
	}

	for range 2 {
		tr.advance(2 * time.Hour)
		if tr.followDirectory()+tr.follow() == "" {
			break
		}
	}

	tr.advance(7 * time.Hour)
	return excuse
}

// followDirectory is like follow, for the directory's own password.
func (tr *trial) followDirectory() string {
	d, _, found := tr.readEntry("directory/idm")
	if !found || tr.way == mounttest.ThroughDomain {
		return ""
	}
	shown := tr.Read("directories/idm")
	if shown["rotation_phase"] == "idle" && shown["state"] == "ok" {
		return ""
	}

	live, message := tr.live(mounttest.AdminUser), mounttest.AdviceOf(shown)
	command, _ := mounttest.ParseCommand(mounttest.VaultAction(shown))
	asksForSecret := command.Path == "directories/idm" && command.Secret != ""

	for _, action := range d.validActions(d.storedUser, live) {
		switch {
		case action == actWrite || (action == "release" && asksForSecret):
			_, _ = tr.Do(logical.PatchOperation, "directories/idm", map[string]any{"password": live})
			return actWrite
		case strings.Contains(message, action):
			data := map[string]any{"action": action, "count_reset": strings.Contains(message, "count_reset=true")}
			if action == string(account.Adopt) {
				data["password"] = live
			}
			_, _ = tr.Do(logical.UpdateOperation, "directories/idm/reconcile", data)
			return action
		}
	}

	tr.failf("the directory needs one of %v, and the message does not tell: %s", d.validActions(d.storedUser, live), message)
	return ""
}
