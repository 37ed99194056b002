package plugin

import (
	"crypto/sha256"
	"encoding/hex"
	"os"
	"strings"
	"testing"
)

func TestVersionWithoutCommitUsesChecksum(t *testing.T) {
	t.Parallel()
	program, err := os.ReadFile(os.Args[0])
	if err != nil {
		t.Fatal(err)
	}
	sum := sha256.Sum256(program)
	if v := Version(); v.Name != Name || v.Version != "v0.1.0-dev+dirty."+hex.EncodeToString(sum[:4]) {
		t.Errorf("the version is %+v", v)
	}
}

func TestVersionNamesTheSDK(t *testing.T) {
	t.Parallel()
	if got := Version().SDKVersion; !strings.HasPrefix(got, "v0.") {
		t.Errorf("got %q, want the version of %s", got, sdkModule)
	}
}
