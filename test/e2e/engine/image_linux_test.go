//go:build e2e

package engine_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// imageCommit is the commit that the plugin in a test's image reports.
const imageCommit = "c0ffee"

// image is an unpacked image of the plugin.
type image struct {
	version    string
	entrypoint string // the program's path on this machine
}

// buildImage makes a release for this platform in the shell's clone, and unpacks the plugin's image into a temporary directory.
func buildImage(t *testing.T, clone shell, version string) image {
	t.Helper()
	out := shell{t, t.TempDir(), os.Environ()}
	clone.with("OUT=" + out.dir).run(`go run -C tools/release . -compare=false -out "$OUT" -only linux_` + runtime.GOARCH +
		" -version " + version + " -commit " + imageCommit + " -time 2026-11-20T12:00:00Z")
	out.run("grep oci.tar SHA256SUMS | sha256sum --check && tar -xf vault-plugin-secrets-oracle-financials_*.oci.tar")

	type descriptor struct{ Digest string }
	blob := func(d descriptor) string {
		return filepath.Join(out.dir, "blobs", strings.Replace(d.Digest, ":", "/", 1))
	}
	var tags, platforms struct{ Manifests []descriptor }
	e2etest.MustDo(t, json.Unmarshal(e2etest.ReadAll(t, filepath.Join(out.dir, "index.json")), &tags))
	e2etest.MustDo(t, json.Unmarshal(e2etest.ReadAll(t, blob(tags.Manifests[0])), &platforms))
	var manifest struct {
		Config descriptor
		Layers []descriptor
	}
	e2etest.MustDo(t, json.Unmarshal(e2etest.ReadAll(t, blob(platforms.Manifests[0])), &manifest))
	var settings struct{ Config struct{ Entrypoint []string } }
	e2etest.MustDo(t, json.Unmarshal(e2etest.ReadAll(t, blob(manifest.Config)), &settings))

	root := shell{t, t.TempDir(), os.Environ()}
	for _, layer := range manifest.Layers {
		root.with("LAYER=" + blob(layer)).run(`tar -xzf "$LAYER"`)
	}
	return image{version, filepath.Join(root.dir, settings.Config.Entrypoint[0])}
}

// runInitContainer runs the image's program with the arguments of the shipped init container. The directory dir stands for the volume.
func (i image) runInitContainer(t *testing.T, dir string) {
	t.Helper()
	type volumeMount struct {
		Name string `yaml:"name"`
		Path string `yaml:"mountPath"`
	}

	var values struct {
		Server struct {
			InitContainers []struct {
				Args   []string      `yaml:"args"`
				Mounts []volumeMount `yaml:"volumeMounts"`
			} `yaml:"extraInitContainers"`
			Mounts []volumeMount `yaml:"volumeMounts"`
		} `yaml:"server"`
	}

	text := e2etest.ReadAll(t, "../../../deploy/kubernetes/vault-values.yaml")
	e2etest.MustDo(t, yaml.Unmarshal(text, &values))
	container := values.Server.InitContainers[0]
	volume := container.Mounts[0]
	if values.Server.Mounts[0] != (volumeMount{volume.Name, podPluginDir}) ||
		!strings.Contains(string(text), `plugin_directory = "`+podPluginDir+`"`) {
		t.Fatalf("the values do not make the init container's volume Vault's plugin directory %s", podPluginDir)
	}

	args := strings.ReplaceAll(strings.Join(container.Args, " "), volume.Path, `"$VOLUME"`)
	shell{t, "/", []string{"PROGRAM=" + i.entrypoint, "VOLUME=" + dir}}.run(`"$PROGRAM" ` + args)
}
