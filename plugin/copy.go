package plugin

import (
	"os"
	"path/filepath"

	"github.com/natefinch/atomic"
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

	program, err := os.Open(self) //nolint:gosec // G304: the running program
	if err != nil {
		return "", err
	}
	defer program.Close() //nolint:errcheck // opened for reading

	path := filepath.Join(dir, Name+"-"+Version().Version)
	if err := atomic.WriteFile(path, program); err != nil {
		return "", err
	}
	return path, os.Chmod(path, 0o755) //nolint:gosec // G302: Vault may run as another user
}
