package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// pin is a Vault version that a directory pins, either by a Go module or by a file that names a release.
type pin struct {
	dir     string // relative to the source tree
	version string // such as 1.20.3
}

// minor returns the minor version, such as 1.20.
func (p pin) minor() string { return p.version[:strings.LastIndex(p.version, ".")] }

// newerFirst orders pins numerically: 2.0, 1.21, 1.9.
func newerFirst(a, b pin) int {
	return slices.Compare(b.numbers(), a.numbers())
}

func (p pin) numbers() []int {
	var numbers []int
	for part := range strings.SplitSeq(p.version, ".") {
		n, _ := strconv.Atoi(part) // both patterns match only digits
		numbers = append(numbers, n)
	}
	return numbers
}

var (
	ofModule  = regexp.MustCompile(`(?m)^\s*github\.com/hashicorp/vault v(1\.\d+\.\d+)\b`)
	ofRelease = regexp.MustCompile(`^(\d+\.\d+\.\d+)\n$`)
)

// readPins finds every pinned Vault, the newest first.
func readPins(root string) ([]pin, error) {
	dirs, err := filepath.Glob(filepath.Join(root, "tools", "compat", "[0-9]*"))
	if err != nil {
		return nil, fmt.Errorf("find the pinned vaults: %w", err)
	}
	var pins []pin
	for _, dir := range append(dirs, filepath.Join(root, "tools", "vault")) {
		version, err := versionIn(dir)
		if err != nil {
			return nil, fmt.Errorf("find the pinned vaults, from the root of the source tree: %w", err)
		}
		below, err := filepath.Rel(root, dir)
		if err != nil {
			return nil, fmt.Errorf("find the pinned vaults: %w", err)
		}
		pins = append(pins, pin{dir: filepath.ToSlash(below), version: version})
	}
	slices.SortFunc(pins, newerFirst)
	return pins, nil
}

// versionIn returns the version that a directory pins. A module takes precedence, as in scripts/tool.sh.
func versionIn(dir string) (string, error) {
	file, pattern := filepath.Join(dir, "go.mod"), ofModule
	text, err := os.ReadFile(file)
	if errors.Is(err, os.ErrNotExist) {
		file, pattern = filepath.Join(dir, "release"), ofRelease
		text, err = os.ReadFile(file)
	}
	if err != nil {
		return "", err
	}
	found := pattern.FindSubmatch(text)
	if found == nil {
		return "", fmt.Errorf("%s names no version of Vault", file)
	}
	return string(found[1]), nil
}

// choosePins returns the pins for a comma-separated list of minor versions, or all pins if the list is empty.
func choosePins(pins []pin, only string) ([]pin, error) {
	if only == "" {
		return pins, nil
	}
	var picked []pin
	for minor := range strings.SplitSeq(only, ",") {
		i := slices.IndexFunc(pins, func(p pin) bool { return p.minor() == strings.TrimSpace(minor) })
		if i < 0 {
			var known []string
			for _, p := range pins {
				known = append(known, p.minor())
			}
			return nil, fmt.Errorf("nothing pins a Vault %q: choose of %s", minor, strings.Join(known, ", "))
		}
		picked = append(picked, pins[i])
	}
	return picked, nil
}
