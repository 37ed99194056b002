package setup

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/natefinch/atomic"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/importer"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// The names in the agent's folder. The unit and the script in deploy/systemd rely on them.
const (
	roleIDFile       = "role-id"
	secretIDFile     = "secret-id"
	smtpPasswordFile = "smtp-password"
	vaultCAFile      = "vault-ca.pem"
	environmentFile  = "environment"
	stateFolder      = "state"
)

// maxMountLength keeps the names of the files and of the service below the 255 bytes that Linux and systemd allow.
const maxMountLength = 128

// mountSuffix returns the ending that sets the names for a mount apart from those for the default mount.
func mountSuffix(mount string) string {
	if mount == config.Defaults().Mounts[0] {
		return ""
	}
	return "-" + importer.Slug(mount)
}

func (r *run) defaultConfigFile() string { return "agent" + mountSuffix(r.Mount) + ".yaml" }

// folder returns the folder for the agent's secrets and state, such as agent.d for agent.yaml.
func (r *run) folder() string { return strings.TrimSuffix(r.ConfigFile, ".yaml") + ".d" }

func (r *run) file(name string) string { return filepath.Join(r.folder(), name) }

// save creates a file in the agent's folder, unless it exists.
func (r *run) save(name string, content secret.Value) error {
	if err := os.MkdirAll(r.folder(), 0o700); err != nil {
		return err
	}
	return createFile(r.file(name), content.Reveal())
}

// createFile writes a file that only its owner can read, unless it exists. The file appears whole or not at all.
func createFile(path, content string) error {
	if exists(path) {
		return nil
	}
	if err := atomic.WriteFile(path, strings.NewReader(content)); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// checkWritable returns the reason why no file can be created in a directory, or nil.
func checkWritable(directory string) error {
	file, err := os.CreateTemp(directory, ".setup-*")
	if err != nil {
		return errors.Unwrap(err)
	}
	return errors.Join(file.Close(), os.Remove(file.Name()))
}
