package plugin

import (
	"errors"
	"os"
	"path/filepath"
)

// CopyTo copies the running program into dir, and returns the copy's path. The plugin's image needs this, because it contains no cp.
//
// The file's name ends with the version, so that the old and the new plugin can share a directory during an upgrade. The file appears by
// a rename, so Vault never starts half a program, and a copy that is running can be replaced.
func CopyTo(dir string) (string, error) {
	self, err := os.Executable()
	if err != nil {
		return "", err
	}

	program, err := os.ReadFile(self) //nolint:gosec // G304: the running program
	if err != nil {
		return "", err
	}

	file, err := os.CreateTemp(dir, ".copy-*")
	if err != nil {
		return "", err
	}
	defer os.Remove(file.Name()) //nolint:errcheck // the file is gone after the rename

	_, err = file.Write(program)
	if err := errors.Join(err, file.Chmod(0o755), file.Sync(), file.Close()); err != nil {
		return "", err
	}

	path := filepath.Join(dir, Name+"-"+Version().Version)
	return path, os.Rename(file.Name(), path)
}
