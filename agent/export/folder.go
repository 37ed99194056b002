package export

import (
	"cmp"
	"context"
	"fmt"
	"io"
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
func (e Exporter) WriteFolder(ctx context.Context, dir string) ([]Summary, error) {
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return nil, fmt.Errorf("create the folder: %w", err)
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

	for _, name := range Files() {
		if err := os.Rename(files[name].Name(), filepath.Join(dir, name)); err != nil {
			return nil, fmt.Errorf("replace %s: %w: close programs that have it open, and export again", name, err)
		}
	}
	return summaries, nil
}
