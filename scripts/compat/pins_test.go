package main

import (
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"
)

func realPins(t *testing.T) []pin {
	t.Helper()
	pins, err := readPins(filepath.Join("..", ".."))
	if err != nil {
		t.Fatal(err)
	}
	return pins
}

// Each folder is named after the minor version that it pins, and each minor version is pinned once.
func TestEachFolderPinsTheMinorItIsNamedAfter(t *testing.T) {
	t.Parallel()
	pins := realPins(t)
	if len(pins) < 3 {
		t.Errorf("%d Vaults are pinned, want two older ones at least", len(pins))
	}
	for i, p := range pins {
		if p.dir != "tools/vault" && path.Base(p.dir) != p.minor() || i > 0 && p.minor() == pins[i-1].minor() {
			t.Errorf("%s pins Vault %s, want a %s, and each minor version once", p.dir, p.version, path.Base(p.dir))
		}
	}
}

func TestChoosePins(t *testing.T) {
	t.Parallel()
	pins := []pin{{"tools/vault", "1.21.1"}, {"tools/compat/1.20", "1.20.3"}, {"tools/compat/1.9", "1.9.0"}}
	for _, test := range []struct {
		name, only, want string
	}{
		{"all, when none is named", "", "1.21.1 1.20.3 1.9.0"},
		{"those that are named", "1.9, 1.20", "1.9.0 1.20.3"},
		{"unknown version", "1.2", "nothing pins"},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			got, err := choosePins(pins, test.only)
			var versions []string
			for _, p := range got {
				versions = append(versions, p.version)
			}
			if err != nil {
				versions = []string{err.Error()}
			}
			if text := strings.Join(versions, " "); !strings.HasPrefix(text, test.want) {
				t.Errorf("got %q, want %q", text, test.want)
			}
		})
	}
}

func TestModuleWithoutVaultIsRejected(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	dir := filepath.Join(root, "tools", "vault")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module m\n\nrequire github.com/hashicorp/vault/api v1.20.0\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if pins, err := readPins(root); err == nil || !strings.Contains(err.Error(), "names no version") {
		t.Errorf("got %v and %v, want an error that says that there is no version", pins, err)
	}
}
