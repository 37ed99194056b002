package crashes_test

import (
	"context"
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// charges are what stands against an account.
func (tr *trial) charges(name string) []account.Charge {
	under := tr.under()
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

// excuse says why a person is needed, where that is one of the exceptions of the protocol: the engine's budget went
// for logins of which at least one was not answered, and no directory counts them. Empty: there is no excuse.
func (tr *trial) excuse(name string) string {
	refused, unanswered := 0, 0
	for _, charge := range tr.charges(name) {
		switch {
		case charge.By != account.ByEngine:
		case charge.State == account.ChargeRefused:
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

// person does what the message says, where the protocol leaves the rest to people. It gives their excuse.
func (tr *trial) person() string {
	why := tr.unrest()
	if why == "" {
		return ""
	}
	excuse := ""
	h, _, _ := tr.owner("integration/gl")
	for _, name := range []string{h.target().Username, h.Username, mounttest.AdminUser} {
		if excuse == "" {
			excuse = tr.excuse(name)
		}
	}
	if excuse == "" {
		tr.loss("without an excuse: %s", why)
		return ""
	}
	for range 2 {
		tr.passes(2 * time.Hour)
		if tr.followDirectory()+tr.follow() == "" {
			break
		}
	}
	tr.passes(7 * time.Hour)
	return excuse
}
