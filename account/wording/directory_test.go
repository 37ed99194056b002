package wording_test

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestRemovingDirectoryIsAlternativeToItsRepair(t *testing.T) {
	t.Parallel()
	for _, state := range []account.DirectoryState{account.DirectoryRejected, account.DirectoryUnreachable} {
		for _, refusals := range []int{2, lockout.MaxInARow} {
			s := snapshotWith(changes{accounttest.WithRefusals(refusals)})
			d := account.Directory{Name: "pod", ID: s.Integration.ID, Kind: oracle.FusionDirectory, UserOrClientID: "ADMIN", PasswordsMayHaveEnded: true}
			health := account.DirectoryHealth{State: state, Detail: "HTTP 401"}

			message := wording.DirectoryStatusOf(d, health, s.Ledger, s.Policy, accounttest.Start.Add(account.Day)).Message
			_, removal, _ := strings.Cut(message, "Only if Oracle has announced")
			if !strings.Contains(removal, "delete it") || accounttest.Words(message) > accounttest.MaxWords {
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
		"an expired password": {account.Directory{Kind: oracle.FusionDirectory, PasswordExpiry: account.ExpiryTimes{Expiry: now}}, 1, store},
		"near the deadline":   {account.Directory{Kind: oracle.FusionDirectory, PasswordsMayHaveEnded: true}, 1, store},
		"an identity domain":  {account.Directory{Kind: oracle.IdentityDomain}, 1, store},
	} {
		s := snapshotWith(changes{accounttest.WithRefusals(tt.refusals)})
		tt.directory.ID = s.Integration.ID
		got := wording.DirectoryStatusOf(tt.directory, account.DirectoryHealth{State: account.DirectoryRejected}, s.Ledger, s.Policy, now)
		if !strings.Contains(got.RepairCommand, tt.want) {
			t.Errorf("%s: got the action %q, want %q", name, got.RepairCommand, tt.want)
		}
	}
}

func TestDirectoryStatusOf(t *testing.T) {
	t.Parallel()
	fusion := account.Directory{Name: "idm", LoginRevision: 1, Kind: oracle.FusionDirectory, URL: "https://pod.example", UserOrClientID: "ADMIN"}
	domain := fusion
	domain.Kind = oracle.IdentityDomain
	of := func(s account.DirectoryState) account.DirectoryHealth {
		return account.DirectoryHealth{LoginRevision: 1, State: s, LastSuccess: accounttest.Start, Detail: "HTTP 401"}
	}
	byDefault := account.DefaultPolicy()
	noSecondTry := byDefault
	noSecondTry.HoldPeriod = 0

	tests := map[string]struct {
		directory account.Directory
		health    account.DirectoryHealth
		ledger    lockout.Ledger
		policy    account.Policy
		state     account.DirectoryState
		says      string
	}{
		"never asked": {fusion, account.DirectoryHealth{}, lockout.Ledger{}, byDefault, account.DirectoryUnchecked, "not been queried yet"},
		"asked of another secret": {
			fusion,
			account.DirectoryHealth{LoginRevision: 0, State: account.DirectoryOK},
			lockout.Ledger{},
			byDefault,
			account.DirectoryUnchecked, "not been queried yet",
		},
		"answers": {fusion, of(account.DirectoryOK), lockout.Ledger{}, byDefault, account.DirectoryOK, "The directory works."},
		"refused, and held": {
			fusion, of(account.DirectoryRejected), accounttest.Spent(accounttest.EngineRefused), byDefault, account.DirectoryHeld,
			"until 2026-03-03T06:00:00Z",
		},
		"held for a person": {
			fusion, of(account.DirectoryRejected), accounttest.Spent(accounttest.EngineRefused), noSecondTry,
			account.DirectoryHeld, "has stopped logging in.",
		},
		"held, and never asked": {
			fusion,
			account.DirectoryHealth{},
			accounttest.Spent(accounttest.EngineUnanswered, accounttest.EngineUnanswered, accounttest.EngineUnanswered), byDefault,
			account.DirectoryHeld, "has stopped logging in.",
		},
		"refused, and not held": {
			fusion, of(account.DirectoryRejected),
			lockout.Ledger{},
			byDefault, account.DirectoryRejected,
			"Oracle rejected the login of the directory's user ADMIN (HTTP 401)",
		},
		"forbidden by Fusion": {
			fusion, of(account.DirectoryForbidden),
			lockout.Ledger{},
			byDefault, account.DirectoryForbidden,
			"ASE_REST_SERVICE_ACCESS_IDENTITY_INTEGRATION_PRIV",
		},
		"forbidden by the domain": {domain, of(account.DirectoryForbidden), lockout.Ledger{}, byDefault, account.DirectoryForbidden, "User Administrator"},
		"not reached":             {domain, of(account.DirectoryUnreachable), lockout.Ledger{}, byDefault, account.DirectoryUnreachable, "pod.example"},
	}

	for name, tt := range tests {
		got := wording.DirectoryStatusOf(tt.directory, tt.health, tt.ledger, tt.policy, accounttest.Start.Add(time.Minute))
		if got.State != tt.state || !strings.Contains(got.Message, tt.says) || !strings.HasSuffix(got.Message, ".") {
			t.Errorf("%s: %+v", name, got)
		}
		if held := tt.state == account.DirectoryHeld; held == got.HeldSince.IsZero() {
			t.Errorf("%s: held since %v", name, got.HeldSince)
		}
		if known := tt.health.LoginRevision == 1; known == got.LastSuccess.IsZero() {
			t.Errorf("%s: last success %v", name, got.LastSuccess)
		}
	}
}
