package main

import (
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/output"
)

func TestSweepProgressCountsAllMounts(t *testing.T) {
	t.Parallel()
	var screen strings.Builder
	report := sweepProgress(output.NewProgress(&screen, 80, 0))
	report(estate.SweepProgress{Mount: "of", Due: 4, Remaining: 3})
	report(estate.SweepProgress{Mount: "og", Due: 6, Remaining: 6})
	report(estate.SweepProgress{Mount: "of", Due: 4, Remaining: 0})
	var counts []string
	for _, line := range strings.Split(screen.String(), "\r\x1b[K")[2:] {
		_, count, _ := strings.Cut(line, "] ")
		counts = append(counts, count)
	}

	if got := strings.Join(counts, " "); got != "1/4 1/10 4/10" {
		t.Errorf("%s, want 1/4 1/10 4/10", got)
	}
}
