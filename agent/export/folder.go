package export

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

const (
	eventsFile    = "events.csv"
	inventoryFile = "inventory.csv"
	summaryFile   = "summary.csv"
	jsonFile      = "export.json"
)

// Files returns the names of the files of an export.
func Files() []string { return []string{eventsFile, inventoryFile, summaryFile, jsonFile} }

// WriteFolder writes the export to dir, which it creates if necessary. It writes temporary files and renames them once all are
// complete. An interrupted export therefore leaves no truncated file and does not overwrite an earlier export.
//
// It replaces an earlier export only if the new one has all of its mounts, periods, pods, users and events.
func (e Exporter) WriteFolder(ctx context.Context, dir string) ([]Summary, error) {
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return nil, fmt.Errorf("create the folder: %w", err)
	}
	if err := e.CheckFolder(ctx, dir); err != nil {
		return nil, err
	}

	files := map[string]*os.File{}
	defer func() {
		for _, file := range files {
			// Clean up the temporary file. If it has been renamed, Close and Remove fail harmlessly.
			_ = file.Close()
			_ = os.Remove(file.Name())
		}
	}()

	for _, name := range Files() {
		file, err := os.CreateTemp(dir, "."+name+".*")
		if err != nil {
			return nil, fmt.Errorf("create %s: %w", name, err)
		}
		files[name] = file
	}

	summaries, err := e.Write(ctx, func(name string) io.Writer { return files[name] })
	for _, file := range files {
		err = cmp.Or(err, file.Sync(), file.Close())
	}
	if err != nil {
		return nil, err
	}

	if err := checkReplacement(dir, files[jsonFile].Name()); err != nil {
		return nil, err
	}

	for _, name := range Files() {
		if err := os.Rename(files[name].Name(), filepath.Join(dir, name)); err != nil {
			return nil, fmt.Errorf("replace %s: %w: export into a new, dated folder", name, err)
		}
	}
	return summaries, nil
}

// CheckFolder returns those refusals of WriteFolder that need no comparison of events. Unless pods are selected, it reads only the
// start of the audit record, the whole of which can take an hour.
func (e Exporter) CheckFolder(ctx context.Context, dir string) error {
	earlier, err := readFolder(dir)
	if err != nil || len(earlier.summaries) == 0 {
		return err
	}

	var next []Summary
	for _, mount := range e.Mounts {
		record := pager{engine: e.Engine, mount: mount.Path, limit: minPageSize}
		page, err := record.read(ctx, "")
		if err != nil {
			return fmt.Errorf("export %s: %w", mount.Path, err)
		}
		summary, err := e.newSummary(mount, page.CompleteSince)
		if err != nil {
			return fmt.Errorf("export %s: %w", mount.Path, err)
		}
		scope, err := e.readScope(ctx, mount)
		if err != nil {
			return fmt.Errorf("export %s: %w", mount.Path, err)
		}
		summary.Pods = scope.pods(nil)
		next = append(next, summary)
	}
	return lossError(dir, missingCoverage(earlier.summaries, next))
}

// checkReplacement returns an error unless the export whose JSON file is at nextPath has all the evidence in dir. It reads dir again,
// because another export may have ended there meanwhile.
func checkReplacement(dir, nextPath string) error {
	earlier, err := readFolder(dir)
	if err != nil || len(earlier.summaries) == 0 {
		return err
	}

	next, err := readFile(nextPath, decodeContents)
	if err != nil {
		return fmt.Errorf("read the new export: %w", err)
	}
	return lossError(dir, missingEvidence(earlier, next))
}

// lossError returns the refusal of an export that lacks what missing describes, or nil if missing is empty.
func lossError(dir, missing string) error {
	if missing == "" {
		return nil
	}
	return refusal(dir, errors.New("the new export does not have "+missing))
}

func refusal(dir string, cause error) error {
	return fmt.Errorf("nothing was written, because that could destroy earlier evidence in %s (%w): export into a new, dated folder", dir, cause)
}

// readFolder returns the contents of the export in dir, which are empty if there is none. It returns a refusal if a CSV file is not
// the one that was written with the JSON file, because it may then have other events or somebody's notes.
func readFolder(dir string) (contents, error) {
	c, err := readFile(filepath.Join(dir, jsonFile), decodeContents)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return contents{}, refusal(dir, err)
	}

	for _, name := range []string{eventsFile, inventoryFile, summaryFile} {
		switch sum, err := readFile(filepath.Join(dir, name), digestOf); {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return contents{}, refusal(dir, err)
		case sum != c.csvSums[name]:
			return contents{}, refusal(dir, fmt.Errorf("%s was changed, or has no matching %s", name, jsonFile))
		}
	}
	return c, nil
}

func readFile[T any](path string, read func(io.Reader) (T, error)) (result T, err error) {
	file, err := os.Open(path) //nolint:gosec // the operator names the folder
	if err != nil {
		return result, err
	}
	defer file.Close() //nolint:errcheck // it was only read
	return read(file)
}

func digestOf(file io.Reader) (digest, error) {
	sum := sha256.New()
	_, err := io.Copy(sum, file)
	return digest(sum.Sum(nil)), err
}
