package main

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// packOCI writes an OCI image layout as a tar file. The layout has one tag, which names an index with an image for each target.
func (r release) packOCI(file string, img image, targets []target) error {
	var index v1.ImageIndex = empty.Index
	for _, t := range targets {
		built, err := r.buildImage(img, t)
		if err != nil {
			return err
		}
		platform := &v1.Platform{OS: t.os, Architecture: t.arch}
		index = mutate.AppendManifests(index, mutate.IndexAddendum{Add: built, Descriptor: v1.Descriptor{Platform: platform}})
	}

	dir := filepath.Join(r.scratch, "oci", img.program)
	written, err := layout.Write(dir, empty.Index)
	if err != nil {
		return err
	}

	tag := strings.ReplaceAll(r.version, "+", "_") // a tag cannot contain a plus sign
	if err := written.AppendIndex(index, layout.WithAnnotations(map[string]string{"org.opencontainers.image.ref.name": tag})); err != nil {
		return err
	}

	var files []entry
	err = fs.WalkDir(os.DirFS(dir), ".", func(name string, found fs.DirEntry, err error) error {
		if err == nil && !found.IsDir() {
			files = append(files, entry{name, filepath.Join(dir, name), 0o644})
		}
		return err
	})
	if err != nil {
		return err
	}

	return pack(file, files, r.at)
}

// buildImage returns the image for one target.
func (r release) buildImage(img image, t target) (v1.Image, error) {
	config := img.config
	config.User = fmt.Sprintf("%d:%[1]d", imageUser)
	config.Labels = map[string]string{
		"org.opencontainers.image.title":       img.program,
		"org.opencontainers.image.description": img.description,
		"org.opencontainers.image.version":     r.version,
		"org.opencontainers.image.revision":    r.commit,
		"org.opencontainers.image.created":     r.time,
	}

	created := v1.Time{Time: r.at}
	base := mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON)
	base, err := mutate.ConfigFile(base, &v1.ConfigFile{
		OS:           t.os,
		Architecture: t.arch,
		Created:      created,
		Config:       config,
		RootFS:       v1.RootFS{Type: "layers"},
	})
	if err != nil {
		return nil, err
	}

	layer, err := r.buildLayer(img, t)
	if err != nil {
		return nil, err
	}
	return mutate.Append(base, mutate.Addendum{Layer: layer, History: v1.History{Created: created, CreatedBy: "make release"}})
}

// buildLayer returns the image's only layer. It lists every directory, because runtimes differ in the mode that they give a missing one.
func (r release) buildLayer(img image, t target) (v1.Layer, error) {
	program := entry{strings.TrimPrefix(img.config.Entrypoint[0], "/"), filepath.Join(r.out, t.String(), img.program), 0o755}
	files := append([]entry{program}, img.files...)
	stateDir := strings.TrimPrefix(img.stateDir, "/")
	dirs := withParents(stateDir)
	for _, file := range files {
		dirs = append(dirs, withParents(path.Dir(file.name))...)
	}
	slices.Sort(dirs)

	var content bytes.Buffer
	archive := tar.NewWriter(&content)
	for _, dir := range slices.Compact(dirs) {
		header := &tar.Header{Typeflag: tar.TypeDir, Name: dir + "/", Mode: 0o755, ModTime: r.at}
		if dir == stateDir {
			header.Mode = 0o700
			header.Uid = imageUser
			header.Gid = imageUser
		}
		if err := archive.WriteHeader(header); err != nil {
			return nil, err
		}
	}
	if err := errors.Join(addFiles(archive, files, r.at), archive.Close()); err != nil {
		return nil, err
	}
	open := func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(content.Bytes())), nil }
	return tarball.LayerFromOpener(open, tarball.WithMediaType(types.OCILayer), tarball.WithCompressedCaching)
}

// withParents returns a relative directory and those above it, without the root.
func withParents(dir string) []string {
	var dirs []string
	for dir = path.Clean(dir); dir != "."; dir = path.Dir(dir) {
		dirs = append(dirs, dir)
	}
	return dirs
}
