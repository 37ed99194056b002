package account_test

import (
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestRemovingDirectoryIsAlternativeToItsRepair(t *testing.T) {
	t.Parallel()
	for _, state := range []account.DirectoryState{account.DirectoryRejected, account.DirectoryUnreachable} {
		for _, refusals := range []int{2, lockout.MaxInARow} {
			s := snapshotWith(changes{withRefusals(refusals)})
			d := account.Directory{Name: "pod", ID: s.Integration.ID, Kind: oracle.FusionDirectory, User: "ADMIN", PasswordsMayHaveEnded: true}
			health := account.Health{State: state, Detail: "HTTP 401"}

			message := account.DirectoryStatusOf(d, health, s.Ledger, s.Policy, accounttest.Start.Add(account.Day)).Message
			_, rest, _ := strings.Cut(message, "delete it")
			if !strings.Contains(rest, "Otherwise") || accounttest.Words(message) > accounttest.MaxWords {
				t.Errorf("%s after %d refusals: got %q, want two alternatives in at most %d words", state, refusals, message, accounttest.MaxWords)
			}
		}
	}
}
