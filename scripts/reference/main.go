// Command reference generates pages of docs/ from the code: paths.md and openapi.json from the engine's schema, and codes.md from the
// lists of states, reasons and exit codes. A test of this package fails if one of them is stale.
//
//	go run ./scripts/reference
package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
)

func main() {
	root := flag.String("root", ".", "where the source tree is")
	flag.Parse()
	if err := write(*root); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// page is one generated file. Its path is relative to the source tree.
type page struct {
	path string
	text []byte
}

// pages generates all pages.
func pages(root string) ([]page, error) {
	engine, err := loadEngine()
	if err != nil {
		return nil, err
	}

	specification, err := engine.openAPI()
	if err != nil {
		return nil, err
	}

	codes, err := codesPage(root)
	if err != nil {
		return nil, err
	}

	return []page{
		{filepath.Join("docs", "paths.md"), []byte(engine.pathsPage())},
		{filepath.Join("docs", "openapi.json"), specification},
		{filepath.Join("docs", "codes.md"), []byte(codes)},
	}, nil
}

func write(root string) error {
	all, err := pages(root)
	if err != nil {
		return err
	}
	for _, p := range all {
		if err := os.WriteFile(filepath.Join(root, p.path), p.text, 0o644); err != nil { //nolint:gosec // a page for everybody
			return fmt.Errorf("write a page: %w", err)
		}
	}
	return nil
}
