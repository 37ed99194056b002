package account_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
)

// The benchmarks time the most frequent decisions. To compare two versions:
//
//	go test -run '^$' -bench . -count 10 ./account | tee new.txt; benchstat old.txt new.txt

func BenchmarkGuardDecision(b *testing.B) {
	refused := lockout.Charge{By: lockout.ByEngine, State: lockout.ChargeRefused}
	for name, ledger := range map[string]lockout.Ledger{
		"clean":               {},
		"refused once":        accounttest.Spent(refused),
		"refused three times": accounttest.Spent(refused, refused, refused),
	} {
		b.Run(name, func(b *testing.B) {
			policy := account.DefaultPolicy()
			b.ReportAllocs()
			for b.Loop() {
				lockout.Allow(ledger, policy.Limits, lockout.ByEngine, accounttest.Start.Add(time.Hour))
			}
		})
	}
}

func BenchmarkAdvance(b *testing.B) {
	snapshot := account.Snapshot{
		Integration: account.Integration{
			Name: "gl", ID: "id", ServerURL: "https://pod", Username: "API_GL", CredentialVersion: 1, Modified: accounttest.Start,
			CredentialStoredAt: accounttest.Start,
		},
		Policy: account.DefaultPolicy(), HostAllowed: true,
	}
	b.ReportAllocs()
	for b.Loop() {
		account.StateAt(snapshot, accounttest.Start.Add(time.Hour))
	}
}
