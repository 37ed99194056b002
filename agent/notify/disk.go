package notify

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/gofrs/flock"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// Disk stores one file. Write replaces it atomically and durably.
type Disk interface {
	Read() ([]byte, error) // returns fs.ErrNotExist before the first write
	Write(data []byte) error
	// SetAside renames an unreadable file and returns its new name.
	SetAside() (name string, err error)
}

const (
	fileName           = "notifications.json"
	tempSuffix         = ".tmp"
	unreadableFileName = fileName + ".bad"
	lockFileName       = "agent.lock"
)

// maxFileBytes limits the state file, so that reading it cannot exhaust the agent's memory at every start. A file grows by about 0.7 to 1 kB
// for each problem and receiver, so 50,000 of those fit. At the limit, the agent still fits into the 512 MiB of its Helm chart.
const maxFileBytes = 48 << 20

var errTooLarge = fmt.Errorf("it is larger than the limit of %d MiB", maxFileBytes>>20)

// lockWait is how long Lock waits for an agent that is still stopping. A script or Kubernetes may start the next one without waiting.
const lockWait = 2 * time.Second

// maxUnreadableFiles is how many unreadable state files SetAside keeps. Once that many exist, SetAside overwrites the newest of them.
const maxUnreadableFiles = 10

// staleTempAge is the age at which a temporary file is assumed to be left over from a killed process.
const staleTempAge = time.Minute

// folderMode keeps the record of notifications private.
const folderMode = 0o700

// Dir is a Disk in a folder, which is created if necessary. Agents that share a folder would overwrite each other's state, so each
// calls Lock first.
type Dir string

var _ Disk = Dir("")

// ErrDirInUse is the error of Dir.Lock if another process has the lock.
var ErrDirInUse = errors.New("another agent uses this folder")

// Lock reserves the folder until unlock is called or the process ends, however it ends. The file stays, because a second process could lock
// a new file while a third still has the deleted one.
func (d Dir) Lock(ctx context.Context) (unlock func(), err error) {
	if err := os.MkdirAll(string(d), folderMode); err != nil {
		return nil, err
	}

	ctx, cancel := context.WithTimeout(ctx, lockWait)
	defer cancel()
	lock := flock.New(d.path(lockFileName))
	_, err = lock.TryLockContext(ctx, lockWait/20)
	switch {
	case err != nil && ctx.Err() != nil: // the wait has ended
		return nil, ErrDirInUse
	case err != nil:
		return nil, err
	}
	return func() { _ = lock.Unlock() }, nil
}

// Read implements Disk. It does not read a file of more than maxFileBytes.
func (d Dir) Read() ([]byte, error) {
	info, err := os.Stat(d.path(fileName))
	switch {
	case err != nil:
		return nil, err
	case info.Size() > maxFileBytes:
		return nil, errTooLarge
	}
	return os.ReadFile(d.path(fileName))
}

// Write implements Disk. It refuses data that Read would refuse, so that the next start still has the last state that fitted.
//
// It does not use atomic.WriteFile, which would keep a looser mode of the old file, and whose temporary files cannot be told from backups.
func (d Dir) Write(data []byte) error {
	if len(data) > maxFileBytes {
		return errTooLarge
	}
	if err := os.MkdirAll(string(d), folderMode); err != nil {
		return err
	}

	d.removeStaleTempFiles(clock.Now())
	temp, err := os.CreateTemp(string(d), fileName+".*"+tempSuffix)
	if err != nil {
		return err
	}

	err = writeSyncAndClose(temp, data)
	if err == nil {
		err = os.Rename(temp.Name(), d.path(fileName))
	}

	if err != nil {
		return errors.Join(err, os.Remove(temp.Name()))
	}
	return d.sync()
}

// removeStaleTempFiles removes stale temporary files. It ignores errors, because they must not prevent a write.
func (d Dir) removeStaleTempFiles(now time.Time) {
	entries, _ := os.ReadDir(string(d))
	for _, entry := range entries {
		if name := entry.Name(); !strings.HasPrefix(name, fileName+".") || !strings.HasSuffix(name, tempSuffix) {
			continue
		}
		if info, err := entry.Info(); err == nil && now.Sub(info.ModTime()) > staleTempAge {
			_ = os.Remove(d.path(entry.Name()))
		}
	}
}

// SetAside implements Disk.
func (d Dir) SetAside() (name string, err error) {
	name = d.path(unreadableFileName)
	for n := 1; n < maxUnreadableFiles && exists(name); n++ {
		name = d.path(fmt.Sprintf("%s.%d", unreadableFileName, n))
	}
	if err := os.Rename(d.path(fileName), name); err != nil {
		return "", err
	}
	return name, d.sync()
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

func (d Dir) path(name string) string { return filepath.Join(string(d), name) }

// sync makes a rename durable. Windows cannot sync a folder.
func (d Dir) sync() error {
	if runtime.GOOS == "windows" {
		return nil
	}
	folder, err := os.Open(string(d))
	if err != nil {
		return err
	}
	return errors.Join(folder.Sync(), folder.Close())
}

// writeSyncAndClose writes and syncs data. It always closes the file.
func writeSyncAndClose(file *os.File, data []byte) error {
	_, err := file.Write(data)
	if err == nil {
		err = file.Sync()
	}
	return errors.Join(err, file.Close())
}

// NopDisk is a Disk that stores nothing, for an agent without a state_dir.
type NopDisk struct{}

var _ Disk = NopDisk{}

// Read implements Disk.
func (NopDisk) Read() ([]byte, error) { return nil, fs.ErrNotExist }

// Write implements Disk.
func (NopDisk) Write([]byte) error { return nil }

// SetAside implements Disk.
func (NopDisk) SetAside() (string, error) { return "", nil }

// load reads the stored state. If the file is unusable, load renames it and returns an empty state with a warning for the log. If
// the rename fails too, mustRename is true.
func load(disk Disk) (state State, warning string, mustRename bool) {
	data, err := disk.Read()
	if errors.Is(err, fs.ErrNotExist) {
		return State{}, "", false
	}

	failedStep := "read"
	if err == nil {
		failedStep = "used"
		state, err = decode(data)
	}
	if err == nil {
		return state, "", false
	}

	problem := fmt.Sprintf("the record of sent notifications cannot be %s (%v)", failedStep, err)
	newName, err := disk.SetAside()
	if err != nil {
		return State{}, fmt.Sprintf("%s or renamed: check state_dir: %v", problem, err), true
	}
	return State{}, fmt.Sprintf("%s: it was renamed to %s, and all open problems are sent again", problem, newName), false
}

// setAsideOnWriteDisk is a Disk that renames an unreadable state file before the first write, so that the file is not overwritten.
type setAsideOnWriteDisk struct {
	Disk
	mustRename bool
}

// Write implements Disk.
func (d *setAsideOnWriteDisk) Write(data []byte) error {
	if d.mustRename {
		if _, err := d.SetAside(); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("rename the unreadable record: %w", err)
		}
		d.mustRename = false
	}
	return d.Disk.Write(data)
}
