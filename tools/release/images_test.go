package main

import (
	"archive/tar"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/match"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"github.com/google/go-containerregistry/pkg/v1/validate"
)

// These tests pack short texts in place of programs. TestUpgradeByImages in test/e2e/engine runs the real plugin from its image.

func TestImagesHaveProgramOfTheirPlatform(t *testing.T) {
	t.Parallel()
	out := packFakeImages(t)
	for _, program := range []string{plugin, agent} {
		for _, arch := range []string{"amd64", "arm64"} {
			config, files := openImage(t, out, program, arch)
			file := files[config.Entrypoint[0]]
			if file.text != "linux_"+arch+"/"+program || file.Typeflag != tar.TypeReg || file.Mode != 0o755 {
				t.Errorf("the image of %s for %s starts %+v", program, arch, file)
			}
			if config.User != "65532:65532" {
				t.Errorf("the image of %s runs as %q", program, config.User)
			}
			if files["/licenses/LICENSE"].text == "" || files["/licenses/"+noticesFile].text == "" {
				t.Errorf("the image of %s lacks a licence", program)
			}
		}
	}
}

func TestPluginIsWhereOpenBaoLooks(t *testing.T) {
	t.Parallel()
	name := regexp.MustCompile(`binary_name += "(.+)"`).FindStringSubmatch(read(t, "../../docs/examples/openbao", "plugin.hcl"))
	if _, files := openImage(t, packFakeImages(t), plugin, "amd64"); name == nil || files["/"+name[1]].text != "linux_amd64/"+plugin {
		t.Errorf("the image lacks the manual's %q", name)
	}
}

// The tests in tools/chart compare the Containerfile with the agent's chart.
func TestAgentImageMatchesContainerfile(t *testing.T) {
	t.Parallel()
	config, files := openImage(t, packFakeImages(t), agent, "amd64")
	_, stage, found := strings.Cut(read(t, "../../deploy/container", "Containerfile"), "\nFROM scratch\n")
	if !found {
		t.Fatal("the Containerfile has no stage without a base image")
	}

	for line := range strings.Lines(strings.ReplaceAll(stage, "\\\n", "")) {
		instruction, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		args := strings.Fields(rest)
		matches := true
		switch instruction {
		case "COPY":
			_, matches = files[args[len(args)-1]]
		case "ENV":
			matches = !slices.ContainsFunc(args, func(variable string) bool { return !slices.Contains(config.Env, variable) })
		case "EXPOSE":
			_, matches = config.ExposedPorts[rest+"/tcp"]
		case "USER":
			matches = config.User == rest
		case "ENTRYPOINT":
			matches = fmt.Sprintf("%q", config.Entrypoint) == rest
		case "CMD":
			matches = fmt.Sprintf("%q", config.Cmd) == rest
		}

		if !matches {
			t.Errorf("the image differs from %s", line)
		}
	}

	if state := files[agentStateDir]; fmt.Sprintf("%d:%d", state.Uid, state.Gid) != config.User || state.Mode != 0o700 {
		t.Errorf("the state directory is %+v, want one that only the agent can use", state.Header)
	}

	roots := files["/"+rootsFile].text
	if !x509.NewCertPool().AppendCertsFromPEM([]byte(roots)) || strings.Count(roots, "BEGIN CERTIFICATE") < 50 {
		t.Error("the image lacks the public root certificates")
	}
}

func TestImagesAreReproducible(t *testing.T) {
	t.Parallel()
	first := packFakeImages(t)
	synctest.Test(t, func(t *testing.T) { // the clock shows another year here
		unlike, err := differences(first, packFakeImages(t), []string{plugin + fakeImageSuffix, agent + fakeImageSuffix})
		if err != nil || len(unlike) > 0 {
			t.Errorf("two builds differ in %v (%v)", unlike, err)
		}
	})
}

const fakeImageSuffix = "_1.2.3+local.oci.tar"

// packFakeImages returns a directory with both images. Each program in them is a text that names its platform.
func packFakeImages(t *testing.T) string {
	t.Helper()
	r := release{
		build: build{version: "v1.2.3+local"}, at: time.Date(2026, 11, 20, 11, 0, 0, 0, time.UTC),
		source: "../..", out: t.TempDir(), scratch: t.TempDir(), targets: targets(),
	}
	for _, file := range append(r.built(), r.terms()...) {
		must(t, os.MkdirAll(filepath.Dir(file.from), 0o700))
		must(t, os.WriteFile(file.from, []byte(file.name), 0o600))
	}

	_, err := r.packImages()
	must(t, err)
	return r.out
}

type imageFile struct {
	tar.Header
	text string
}

// openImage validates a program's archive in out, and returns the settings and the files of its image for one architecture.
func openImage(t *testing.T, out, program, arch string) (v1.Config, map[string]imageFile) {
	t.Helper()
	dir := t.TempDir()
	must(t, exec.CommandContext(t.Context(), "tar", "-xf", filepath.Join(out, program+fakeImageSuffix), "-C", dir).Run())
	top, err := layout.ImageIndexFromPath(dir)
	must(t, err)
	must(t, validate.Index(top))
	tags, err := top.IndexManifest()
	must(t, err)
	if len(tags.Manifests) != 1 || tags.Manifests[0].Annotations["org.opencontainers.image.ref.name"] != "v1.2.3_local" {
		t.Fatalf("the archive has %+v, want one entry with the version as its tag", tags.Manifests)
	}
	index, err := top.ImageIndex(tags.Manifests[0].Digest)
	must(t, err)
	images, err := partial.FindImages(index, match.Platforms(v1.Platform{OS: "linux", Architecture: arch}))
	if err != nil || len(images) != 1 {
		t.Fatalf("%d images for %s (%v), want one", len(images), arch, err)
	}
	config, err := images[0].ConfigFile()
	must(t, err)

	content := mutate.Extract(images[0])
	defer content.Close()
	archive, files := tar.NewReader(content), map[string]imageFile{}
	for {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return config.Config, files
		}
		must(t, err)
		text, err := io.ReadAll(archive)
		must(t, err)
		files[filepath.Join("/", header.Name)] = imageFile{*header, string(text)}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
