package store_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// Earlier releases did not store when a directory's password was set.
func TestDirectoryPasswordOfEarlierReleaseDatesFromLastWrite(t *testing.T) {
	t.Parallel()
	entry := store.DirectoryEntry{Kind: oracle.FusionDirectory, Modified: time.Date(2026, 3, 2, 6, 0, 0, 0, time.UTC)}
	if got := entry.EffectivePasswordSetTime(); !got.Equal(entry.Modified) {
		t.Errorf("got %v, want %v", got, entry.Modified)
	}
}
