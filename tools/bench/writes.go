package main

import (
	"context"
	"math"

	"vault-plugin-secrets-oracle-financials/tools/bench/faketime"
)

// measureWrites counts a day's writes to storage in fake time. At this size, each mount of the test has 20 integrations.
func (b *bench) measureWrites(ctx context.Context) error {
	daily, err := runInFakeTime[faketime.DailyWrites](ctx, b, "TestDailyWrites", 1000)
	if err != nil {
		return err
	}

	for name, writes := range map[string]faketime.Writes{"Alone": daily.Alone, "Domain": daily.Domain, "Signer": daily.Signer} {
		b.set("writes"+name, math.Round(writes.PerIntegration))
		b.set("sharedWrites"+name, math.Round(writes.Shared))
	}
	return nil
}
