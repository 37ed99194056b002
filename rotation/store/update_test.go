package store

import (
	"slices"
	"testing"
)

// A directory refers to a policy, and an integration to both. If their writes locked these two in different orders, they could deadlock.
func TestPolicyIsLockedBeforeDirectory(t *testing.T) {
	t.Parallel()
	integration := IntegrationEntry{Policy: "p", Directory: "d", Signer: "s"}
	got := inLockOrder(append(integration.References(), IntegrationRef("i")))
	if want := []Reference{IntegrationRef("i"), PolicyRef("p"), DirectoryRef("d"), SignerRef("s")}; !slices.Equal(got, want) {
		t.Errorf("a write of an integration locks %v, want %v", got, want)
	}
	directory := DirectoryEntry{Policy: "p"}
	got = inLockOrder(append([]Reference{DirectoryRef("d")}, directory.References()...))
	if want := []Reference{PolicyRef("p"), DirectoryRef("d")}; !slices.Equal(got, want) {
		t.Errorf("a write of a directory locks %v, want %v", got, want)
	}
}
