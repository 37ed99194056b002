package account_test

import (
	"strings"
	"testing"
	"time"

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

// An outage rejects a fusion directory along with its users.
func TestActionForRejectedDirectory(t *testing.T) {
	t.Parallel()
	const release, store = "action=release", "vault patch"
	now := accounttest.Start.Add(time.Hour)

	for name, tt := range map[string]struct {
		directory account.Directory
		refusals  int
		want      string
	}{
		"the first rejection": {account.Directory{Kind: oracle.FusionDirectory}, 1, release},
		"the second":          {account.Directory{Kind: oracle.FusionDirectory}, 2, store},
		"an expired password": {account.Directory{Kind: oracle.FusionDirectory, Password: account.PasswordAge{Expiry: now}}, 1, store},
		"near the deadline":   {account.Directory{Kind: oracle.FusionDirectory, PasswordsMayHaveEnded: true}, 1, store},
		"an identity domain":  {account.Directory{Kind: oracle.IdentityDomain}, 1, store},
	} {
		s := snapshotWith(changes{withRefusals(tt.refusals)})
		tt.directory.ID = s.Integration.ID
		got := account.DirectoryStatusOf(tt.directory, account.Health{State: account.DirectoryRejected}, s.Ledger, s.Policy, now)
		if !strings.Contains(got.Action, tt.want) {
			t.Errorf("%s: got the action %q, want %q", name, got.Action, tt.want)
		}
	}
}
