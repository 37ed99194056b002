package main

import (
	"archive/tar"
	"archive/zip"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"
)

// entry is a file of an archive.
type entry struct {
	name string
	from string // path of the file on disk
	mode os.FileMode
}

// pack writes an archive that depends only on its entries and the given time. It has no owners and no file times, and a fixed order.
func pack(path string, entries []entry, at time.Time) (err error) {
	file, err := os.Create(path)
	if err != nil {
		return fmt.Errorf("pack: %w", err)
	}
	defer func() {
		if closed := file.Close(); err == nil {
			err = closed
		}
	}()

	if strings.HasSuffix(path, ".zip") {
		return packZip(file, entries, at)
	}
	if strings.HasSuffix(path, ".tar") {
		return packTar(file, entries, at)
	}

	compressed := gzip.NewWriter(file) // the best compression takes three times as long and saves only one percent
	return errors.Join(packTar(compressed, entries, at), compressed.Close())
}

func packTar(to io.Writer, entries []entry, at time.Time) error {
	archive := tar.NewWriter(to)
	return errors.Join(addFiles(archive, entries, at), archive.Close())
}

func addFiles(archive *tar.Writer, entries []entry, at time.Time) error {
	for _, e := range entries {
		text, err := os.ReadFile(e.from)
		if err != nil {
			return fmt.Errorf("pack: %w", err)
		}

		header := &tar.Header{
			Name:    e.name,
			Mode:    int64(e.mode),
			Size:    int64(len(text)),
			ModTime: at,
			Format:  tar.FormatUSTAR,
		}
		if err := archive.WriteHeader(header); err != nil {
			return fmt.Errorf("pack %s: %w", e.name, err)
		}
		if _, err := archive.Write(text); err != nil {
			return fmt.Errorf("pack %s: %w", e.name, err)
		}
	}

	return nil
}

func packZip(to io.Writer, entries []entry, at time.Time) error {
	archive := zip.NewWriter(to)
	for _, e := range entries {
		text, err := os.ReadFile(e.from)
		if err != nil {
			return fmt.Errorf("pack: %w", err)
		}

		header := &zip.FileHeader{Name: e.name, Method: zip.Deflate, Modified: at}
		header.SetMode(e.mode)
		into, err := archive.CreateHeader(header)
		if err != nil {
			return fmt.Errorf("pack %s: %w", e.name, err)
		}
		if _, err := into.Write(text); err != nil {
			return fmt.Errorf("pack %s: %w", e.name, err)
		}
	}

	return archive.Close()
}
