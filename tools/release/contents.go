package main

import (
	"fmt"
	"io/fs"
	"path/filepath"
)

// pages returns the files and directories of the source tree that an archive includes, for those who install the programs.
func pages() []string {
	return []string{"LICENSE", "README.md", "CHANGELOG.md", "SECURITY.md", "docs", "deploy"}
}

// pack writes the archive of each target into a directory, with the pages from source.
func (r release) pack(source, into string) (archives []entry, err error) {
	for _, t := range r.targets {
		files, err := r.contents(t, source)
		if err != nil {
			return nil, err
		}
		for i := range files {
			files[i].name = t.folder(r.version) + "/" + files[i].name
		}

		name := t.archive(r.version)
		archive := entry{name, filepath.Join(into, name), 0o644}
		if err := pack(archive.from, files, r.at); err != nil {
			return nil, err
		}
		archives = append(archives, archive)
	}

	return archives, nil
}

// contents returns the files of a target's archive. The programs are in bin, as after make build, so that the pages' commands
// also work in an unpacked archive.
func (r release) contents(t target, source string) ([]entry, error) {
	var files []entry
	for _, program := range programs() {
		files = append(files, entry{"bin/" + t.file(program), filepath.Join(r.out, t.String(), t.file(program)), 0o755})
	}

	files = append(files, r.terms()...)
	for _, page := range pages() {
		err := filepath.WalkDir(filepath.Join(source, page), func(path string, file fs.DirEntry, err error) error {
			if err != nil || file.IsDir() || filepath.Ext(path) == ".go" {
				return err
			}
			name, err := filepath.Rel(source, path)
			mode := fs.FileMode(0o644)
			if filepath.Ext(path) == ".sh" {
				mode = 0o755
			}
			files = append(files, entry{filepath.ToSlash(name), path, mode})
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("collect the pages: %w", err)
		}
	}

	if err := r.adaptPages(source, files); err != nil {
		return nil, err
	}

	text, err := sums(files)
	if err != nil {
		return nil, err
	}

	list, err := r.note(sumsFile, text)
	return append(files, list), err
}

// note creates a file that exists only in the archive.
func (r release) note(name, text string) (entry, error) {
	return entry{name, filepath.Join(r.scratch, name), 0o644}, write(r.scratch, name, text)
}
