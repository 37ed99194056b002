package podtest

import (
	"fmt"
	"os"

	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// passwordFile holds the passwords that a directory has taken or may have taken, one a line and the newest last.
type passwordFile struct {
	file   *os.File
	size   int64 // of these lines
	added  int64 // the size of the line whose result is awaited
	unsure bool  // the last line may not be the user's password
}

// createPasswordFile refuses a file that exists, because it may hold the only copy of a password, or be the report.
func createPasswordFile(path string) (*passwordFile, error) {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600) //nolint:gosec // G304: the user names it
	if err != nil {
		return nil, fmt.Errorf("create the file for new passwords, which must not exist yet: %w", withoutPath(err))
	}
	return &passwordFile{file: file}, nil
}

// add returns when the password is on the disk.
func (f *passwordFile) add(password secret.Value) error {
	n, err := f.file.WriteAt([]byte(password.Reveal()+"\n"), f.size)
	f.added = int64(n)
	if err == nil {
		err = f.file.Sync()
	}
	if err != nil {
		f.keepOrRemove(oracle.SetNotDone)
	}
	return err
}

// keepOrRemove keeps the added password, unless the directory certainly did not take it.
func (f *passwordFile) keepOrRemove(result oracle.PasswordSetResult) {
	if result == oracle.SetAccepted || result == oracle.SetUnknown {
		f.size += f.added
		f.unsure = result == oracle.SetUnknown
		return
	}
	f.unsure = f.file.Truncate(f.size) != nil
}

// close removes a file without passwords, so that the next run can create it, and returns what to tell the user.
func (f *passwordFile) close() string {
	_ = f.file.Close() // every line has been synced
	switch {
	case f.size == 0:
		_ = os.Remove(f.file.Name())
		return "The user's password was not changed.\n"
	case f.unsure:
		return fmt.Sprintf("The user's password may have changed: it is the last line of %s,\nor else the password before it.\n", f.file.Name())
	}
	return fmt.Sprintf("The user's password was changed: it is the last line of %s.\n", f.file.Name())
}
