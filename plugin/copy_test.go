package plugin

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
)

// Kubernetes may run an init container again, on a volume that already has the file.
func TestCopyReplacesDamagedFile(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	want := filepath.Join(dir, Name+"-"+Version().Version)
	if err := os.WriteFile(want, []byte("damaged"), 0o400); err != nil {
		t.Fatal(err)
	}
	if path, err := CopyTo(dir); err != nil || path != want {
		t.Fatalf("CopyTo returned %q and %v, want %q", path, err, want)
	}

	program, err := os.ReadFile(os.Args[0])
	if err != nil {
		t.Fatal(err)
	}
	if copied, err := os.ReadFile(want); err != nil || !bytes.Equal(copied, program) {
		t.Errorf("the copy differs from the program (%v)", err)
	}

	// Vault may run as another user than the init container.
	if info, err := os.Stat(want); err != nil || info.Mode() != 0o755 {
		t.Errorf("the copy is %v (%v), want the mode 0755", info, err)
	}
}

func TestFailedCopyLeavesNoFile(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()

	// A directory with the copy's name makes the rename fail.
	if err := os.Mkdir(filepath.Join(dir, Name+"-"+Version().Version), 0o700); err != nil {
		t.Fatal(err)
	}

	for _, target := range []string{dir, filepath.Join(dir, "missing")} {
		if _, err := CopyTo(target); err == nil {
			t.Errorf("the copy to %s returned no error", target)
		}
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) != 1 {
		t.Errorf("the directory has %v (%v), want no new file", files, err)
	}
}
